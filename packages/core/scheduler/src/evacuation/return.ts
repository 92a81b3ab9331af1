/** VMs that left a host because of maintenance or a failover, and which of them can return. Pure. */
import { failoverTaskId, holdsMemory } from "@trunkline/model";
import type { AwayVm, AwayVms, HostRecord, Snapshot } from "@trunkline/model";
import { limits } from "../limits.ts";
import { RuleIndex } from "../rules/rule-index.ts";

/**
 * Remembers which VMs the evacuation has moved, or is still moving. Call this before maintenance ends, which deletes the
 * evacuation.
 */
export function withAwayVms(record: HostRecord, at: string): HostRecord {
  const { host, evacuation, holds } = record;
  if (
    evacuation === undefined ||
    !holds.some(({ by, kind }) => ["operator", "update", "network"].includes(by) && kind === "maintenance")
  )
    return record;
  const left = evacuation.vms.flatMap(({ vm, name, state, target, move, isOff, diskMoves }): readonly AwayVm[] => {
    // An entry still waits between the request of its migration and the next step.
    const isLeaving = state === "moved" || state === "moving" || (state === "waiting" && move !== null);
    return isLeaving && target !== null ? [{ vm, name, host: target, isOff, diskMoves }] : [];
  });
  // VMs of an earlier maintenance that have not returned yet.
  const known = new Set(left.map(({ vm }) => vm));
  const earlier = isCurrent(record.away, at) ? record.away.vms.filter(({ vm }) => !known.has(vm)) : [];
  const vms = [...left, ...earlier];
  return { ...record, away: vms.length === 0 ? undefined : { host, since: at, vms } };
}

/** Remembers a VM that the failover of this host has restarted on another one. */
export function withRestartedVm(record: HostRecord, restarted: AwayVm, at: string): HostRecord {
  const { host, failure, away } = record;
  if (failure === undefined) return record;
  const failover = failoverTaskId(failure);
  const earlier = away?.failover === failover ? away.vms.filter(({ vm }) => vm !== restarted.vm) : [];
  return { ...record, away: { host, since: at, failover, vms: [...earlier, restarted] } };
}

const isCurrent = (away: AwayVms | undefined, at: string): away is AwayVms =>
  away !== undefined && Date.parse(at) - Date.parse(away.since) < limits.returnMs;

/**
 * Omits VMs that were stopped or moved since, because somebody may want them where they are, and VMs that a rule keeps
 * away from the host.
 */
export function returnableVms(away: AwayVms | undefined, snapshot: Snapshot, at: string): readonly AwayVm[] {
  if (!isCurrent(away, at)) return [];
  const present = new Map(
    snapshot.vms.flatMap((vm) => (vm.isLastSeen ? [] : [[`${vm.id} ${vm.host}`, holdsMemory(vm)] as const])),
  );
  const brokenBefore = new Set(brokenRules(snapshot, away, []));
  let left = away.vms.filter(({ vm, host, isOff }) => {
    const isActive = present.get(`${vm} ${host}`);
    return isActive === true || (isActive === false && isOff === true);
  });
  // VMs return together, so a rule is judged by where all of them would be.
  for (;;) {
    const broken = brokenRules(snapshot, away, left).filter((name) => !brokenBefore.has(name));
    const rules = snapshot.rules.filter(({ name }) => broken.includes(name));
    const staying = new Set(rules.flatMap(({ vms }) => vms.map(({ id }) => id)));
    const next = left.filter(({ vm }) => !staying.has(vm));
    if (next.length === left.length) return left;
    left = next;
  }
}

function brokenRules(snapshot: Snapshot, { host }: AwayVms, returned: readonly AwayVm[]): readonly string[] {
  const arrivals = returned.map(({ vm }) => ({ vm, target: host, memoryMiB: 0 }));
  return new RuleIndex(snapshot, arrivals)
    .statuses()
    .flatMap(({ rule, state }) => (rule.level === "must" && state === "broken" ? [rule.name] : []));
}
