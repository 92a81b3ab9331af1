import { commandLine, holdsMemory, isBlocked, propertiesOf, jointFix } from "@trunkline/model";
import type { BlockedVm, CheckResult, HostName, StayOption, VmId, VmObservation } from "@trunkline/model";

type CandidateChecks = BlockedVm["candidates"];

const limits = {
  /** Maximum number of fixes in an obstacle. Further fixes are in the list of checks. */
  fixes: 3,
} as const;

/** A backup, a snapshot or a frozen guest. */
const jobRule = "job-in-progress";

/** True if the VM is blocked by something that no other host would change, so that waking one is useless. */
export const isBlockedEverywhere = ({ candidates }: Pick<BlockedVm, "candidates">): boolean =>
  candidates.some(({ checks }) => checks.some(({ rule }) => propertiesOf(rule).cause === "vm"));

/** Returns what the VM waits for, if its obstacle ends by itself. */
export function passingObstacle({ candidates, wakes, why }: BlockedVm): string | undefined {
  if (wakes !== undefined) return why;
  return candidates.find(({ checks }) => checks.length > 0 && checks.every(({ rule }) => rule === jobRule))?.checks[0]
    ?.message;
}

/** Returns one sentence. Hosts with the same obstacle are named together. */
export function whyNowhere({ name }: { readonly name: string }, candidates: CandidateChecks): string {
  if (candidates.length === 0) return `no other host could take ${name}`;
  const obstacles = new Map<string, { readonly message: string; readonly hosts: HostName[] }>();
  for (const { host, checks } of candidates) {
    const message = checks[0]?.message ?? "refused";
    const key = message.replaceAll(host, () => "*");
    const known = obstacles.get(key);
    if (known === undefined) obstacles.set(key, { message, hosts: [host] });
    else known.hosts.push(host);
  }
  const parts = [...obstacles.values()].map(({ message, hosts: [first = "", ...others] }) => {
    const isAboutHost = message.includes(first);
    if (isAboutHost) return others.length === 0 ? message : `${message} (the same applies to ${others.join(", ")})`;
    return obstacles.size === 1 ? message : `on ${[first, ...others].join(" and ")}, ${message}`;
  });
  return `no host can take ${name}: ${parts.join("; ")}`;
}

export function stayOptions(
  { id, name, host, power }: Pick<VmObservation, "id" | "name" | "host" | "power">,
  candidates: CandidateChecks,
  verdictOf: (vm: VmId, target: HostName) => { readonly afterShutDown?: readonly CheckResult[] } | undefined,
): readonly StayOption[] {
  const fixes = new Map<string, StayOption["kind"]>();
  for (const { checks } of candidates) {
    const fix = jointFix(checks);
    if (fix !== undefined) fixes.set(fix, checks[0]?.rule === "host-device" ? "detach" : "fix");
  }
  // A shutdown would end a backup.
  const hasJob = candidates.some(({ checks }) => checks.some(({ rule }) => rule === jobRule));
  const next = candidates.find((candidate) => {
    const checks = verdictOf(id, candidate.host)?.afterShutDown;
    return !hasJob && checks !== undefined && !isBlocked(checks);
  });
  const enter = commandLine`trunkline host maintenance enter ${host} --shut-down ${name}`;
  const end = holdsMemory({ power })
    ? "it stops when the host is turned off"
    : "it cannot start until the host is back";
  return [
    ...[...fixes].slice(0, limits.fixes).map(([text, kind]) => ({ kind, text })),
    ...(next === undefined
      ? []
      : [{ kind: "shut-down" as const, text: `shut ${name} down and start it on ${next.host}: ${enter}` }]),
    { kind: "leave", text: `leave ${name} on ${host}: ${end}` },
  ];
}
