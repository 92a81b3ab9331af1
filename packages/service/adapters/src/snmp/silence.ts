/**
 * Finds out why an agent does not reply. SNMP never reports a wrong community, privacy passphrase or context. Two more
 * requests distinguish most causes: every SNMPv3 agent answers engine discovery, and an unencrypted request needs no
 * privacy passphrase. Both read only the device type.
 */
import { TrunklineError } from "@trunkline/model";
import type { SnmpAccess } from "@trunkline/model";
import { scalars } from "./columns.ts";
import { openSession } from "./session.ts";
import type { SessionLevel } from "./session.ts";
import { snmpLimits } from "./limits.ts";

export async function explainSilence(access: SnmpAccess, signal: AbortSignal): Promise<TrunklineError> {
  const { address, port, login } = access;
  const where = `${address}, port ${port},`;
  const isThere = await probe(access, "noAuthNoPriv", signal);
  if (!isThere.hasMetEngine) {
    return new TrunklineError("switch.silent", `${where} does not answer SNMP`, {
      hint: `Check the address${login.version === "2c" ? ", the community" : ", that SNMP v3 is enabled there"}, and that the switch's access list for SNMP allows this machine.`,
    });
  }
  if (login.version === "2c") {
    return new TrunklineError("switch.refused", `${where} supports SNMP, but rejects this community`, {
      hint: "Compare the community with the configuration of the switch (show snmp community). An access list may also block this machine.",
    });
  }
  const context = login.context === undefined ? "the default context" : `the context "${login.context}"`;
  const unencrypted = await probe(access, "authNoPriv", signal);
  const checkPrivacy =
    "Check the passphrase in --v3-priv-file, and the protocol (--v3-priv-protocol) against: show snmp user";
  switch (unencrypted.answer) {
    case "objects":
      return new TrunklineError("switch.refused", `${where} cannot decrypt the requests of "${login.user}"`, {
        hint: checkPrivacy,
      });
    case "refusal":
      return new TrunklineError(
        "switch.refused",
        `${where} accepts the user "${login.user}", but the privacy passphrase is wrong, or there is no data in ${context}`,
        { hint: `${checkPrivacy}. Check --v3-context against: show snmp context` },
      );
    case "silence":
      return new TrunklineError(
        "switch.refused",
        `${where} supports SNMP v3, but the user "${login.user}" does not exist, or may not read any data in ${context}`,
        { hint: "Check the user and the permissions of its group: show snmp user, show snmp group" },
      );
  }
}

interface Probed {
  readonly hasMetEngine: boolean;
  readonly answer: "objects" | "refusal" | "silence";
}

async function probe(access: SnmpAccess, level: SessionLevel, signal: AbortSignal): Promise<Probed> {
  const none = { protocol: "sha", passphrase: "" } as const;
  const nobody = {
    version: "3",
    user: "",
    authentication: none,
    privacy: { protocol: "aes", passphrase: "" },
  } as const;
  const login = access.login.version === "3" ? access.login : nobody;
  const session = await openSession({ ...access, login }, { timeoutMs: snmpLimits.snmpProbeMs, level });
  try {
    const { kind } = await session.get(scalars.sysObjectID, signal);
    return { hasMetEngine: session.hasMetEngine(), answer: kind === "error" ? "refusal" : kind };
  } catch {
    signal.throwIfAborted();
    return { hasMetEngine: session.hasMetEngine(), answer: "refusal" };
  } finally {
    session.close();
  }
}
