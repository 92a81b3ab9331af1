/** In a peer-to-peer migration, libvirt on the source logs in to the target, as root and without a terminal. */
import { commandLine } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";

export function peerUriOpens({ source, target, targetHost, peer }: MoveFacts): readonly CheckResult[] {
  if (peer === undefined) return [];
  const { uri, login } = peer;
  const about = { rule: "peer-uri", subject: `${source} to ${target}` } as const;
  const fix = `as root on ${source}, make this work without a question: ${commandLine`virsh -c ${uri} hostname`}`;
  if (!login.known)
    return [
      { ...about, severity: "unknown", message: `it is unknown whether ${source} can open ${uri}: ${login.why}`, fix },
    ];
  if (login.value.kind === "refused")
    return [{ ...about, severity: "block", message: `${source} cannot open ${uri}: ${login.value.why}`, fix }];
  if (targetHost.known && login.value.hostUuid !== targetHost.value.hostUuid)
    return [
      {
        ...about,
        severity: "block",
        message: `on ${source}, ${uri} leads to another host than ${target}`,
        fix: `correct it: ${commandLine`trunkline host set ${target} --peer-uri URI`}`,
      },
    ];
  return [{ ...about, severity: "pass", message: `${source} has opened libvirt on ${target} at ${uri}` }];
}
