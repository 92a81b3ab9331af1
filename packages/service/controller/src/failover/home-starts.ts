/** Decides when and where a VM starts whose own host answers again. Hosts boot in any order after a power cut. Pure. */
import { isProvenOff, isWaiting, startsAtOnce } from "@trunkline/scheduler";
import type { HostFailure, HostName, LastSeenVm, Snapshot, VmRestart } from "@trunkline/model";
import { needsOf, ranksOf, restartOrder } from "./restart-order.ts";
import type { RestartRules } from "./restart-order.ts";

const limits = {
  /** Longest wait for the host of a VM that another VM needs. Servers take minutes to boot. */
  neededHostMs: 300_000,
  /** Longest wait for VMs that only have a higher priority. */
  priorityMs: 60_000,
} as const;

/**
 * Returns a function that says why a VM must wait for other VMs, or null.
 * @param expected VMs that should run, on hosts whose boot has not been checked yet.
 */
export function homeTurns(open: readonly VmRestart[], expected: readonly LastSeenVm[], rules: RestartRules): HomeTurn {
  const queued = new Set(open.map(({ vm }) => vm));
  const coming = expected.flatMap(({ id, name, memoryMiB }) => (queued.has(id) ? [] : [{ vm: id, name, memoryMiB }]));
  const ordered = restartOrder([...open.filter(isWaiting), ...coming], rules);
  const needs = needsOf(ordered, rules.startAfter);
  const ranks = ranksOf(ordered, rules);
  return (restart, waitedMs, startsOnHost) => {
    const rank = ranks.get(restart.vm) ?? Infinity;
    const earlier =
      (waitedMs < limits.neededHostMs ? needs.get(restart)?.[0] : undefined) ??
      (waitedMs < limits.priorityMs ? ordered.find(({ vm }) => (ranks.get(vm) ?? Infinity) < rank) : undefined);
    if (earlier !== undefined) return `it starts after ${earlier.name}`;
    return startsOnHost < startsAtOnce ? null : `waiting for other starts: a host starts ${startsAtOnce} VMs at a time`;
  };
}

export type HomeTurn = (restart: VmRestart, waitedMs: number, startsOnHost: number) => string | null;

/** Returns the VM's own host, unless a migration has moved its only definition to another host. */
export function homeOf({ id, host, persistent }: LastSeenVm, { vms }: Snapshot): HostName {
  const [only, other] = vms.filter((copy) => copy.id === id && copy.persistent && !copy.isLastSeen);
  return persistent && only !== undefined && other === undefined ? only.host : host;
}

/**
 * Returns a host that this controller has never read, and to which the VM may have moved meanwhile. A host without any
 * sign of life counts only for an unverified record, so that one dead server does not keep a whole site down.
 */
export function unreadHostOf(
  vm: LastSeenVm,
  { hosts }: Snapshot,
  failureOf: (host: HostName) => HostFailure | undefined,
): HostName | null {
  const unread = hosts.find(({ name, figures, maintenance }) => {
    if (figures !== null || name === vm.host) return false;
    if (vm.isUnverified === true) return true;
    const failure = failureOf(name);
    if (maintenance === "in" || isProvenOff(failure)) return false;
    return failure === undefined || failure.isAlive === true || failure.phase === "silent";
  });
  return unread?.name ?? null;
}
