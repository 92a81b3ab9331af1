/** Decides what encrypts a migration. Clear text is never the result of a lack, unless the policy allows this. */
import type { CheckResult, Encryption, EncryptionPolicy } from "@trunkline/model";

export interface EncryptionQuestion {
  readonly policy: EncryptionPolicy;
  /** Why the hosts cannot run the relay. */
  readonly relayProblem?: string | undefined;
  /** libvirt on a host refuses migrations without QEMU's own TLS. */
  readonly forcesTls?: boolean;
}

export type Refusal = Pick<CheckResult, "rule" | "message" | "fix">;

/** QEMU's certificates are tried only on request, because nothing shows beforehand whether the hosts have them. */
export function chooseEncryption({
  policy,
  relayProblem,
  forcesTls = false,
}: EncryptionQuestion): Encryption | Refusal {
  if (policy === "off") return "none";
  if (policy === "certificates" || forcesTls) return "qemu";
  if (relayProblem === undefined) return "relay";
  if (policy !== "on") return "qemu";
  return {
    rule: "stream-encrypted",
    message: `the migration cannot be encrypted: ${relayProblem}`,
    fix: "give both hosts a shell with python3; or use --tls certificates if QEMU has them; --tls off, or the setting migration.tls off, sends VMs in clear text",
  };
}
