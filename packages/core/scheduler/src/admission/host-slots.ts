/**
 * Chooses the number of concurrent migrations for hosts without a limit of their own. More migrations hide the start
 * and the checks of each other, but each gets less of the link, so a busy guest keeps its hosts at the lowest number.
 */
import type { HostName, InventoryHost, Snapshot, VmId, VmObservation } from "@trunkline/model";
import { limits } from "../limits.ts";

/** Guests that use at most this share of their processors write little memory. */
export const lowCpuRatio = 0.5;

/** vSphere allows the same numbers ("Limits on Simultaneous Migrations" in vCenter Server and Host Management). */
const slotsOfLinks = [
  { bps: 10e9, slots: 8 },
  { bps: 1e9, slots: 4 },
] as const;

/** A migration waits for its link, its checks or the other host for about half of its time. */
const slotsPerIdleThread = 2;

export interface SlotUser {
  readonly vm: VmId;
  readonly source: HostName;
  readonly target: HostName;
  readonly isQuiet: boolean;
  /** Rate of the slowest link between both hosts, if it is known. */
  readonly pathBps: number | undefined;
}

export const isQuietVm = ({ power, cpuUsedRatio }: VmObservation): boolean =>
  power !== "running" || (cpuUsedRatio ?? Infinity) <= lowCpuRatio;

/**
 * Returns the inventory's hosts with the limits that apply to these moves.
 * @param fixed the cluster's setting; 0: follow links and processors.
 */
export function hostsWithSlots(snapshot: Snapshot, moves: readonly SlotUser[], fixed = 0): readonly InventoryHost[] {
  const slots = new Map<HostName, number>();
  for (const { source, target, isQuiet, pathBps = 0 } of moves) {
    const ofLink = isQuiet ? (slotsOfLinks.find(({ bps }) => pathBps >= bps)?.slots ?? 0) : 0;
    for (const host of [source, target]) slots.set(host, Math.min(ofLink, slots.get(host) ?? Infinity));
  }
  const idle = idleThreads(snapshot, new Set(moves.map(({ vm }) => vm)));
  return snapshot.inventory.hosts.map((host) => {
    const most = Math.min(slots.get(host.name) ?? 0, Math.round((idle.get(host.name) ?? 0) * slotsPerIdleThread));
    const chosen = (least: number): number => (fixed > 0 ? fixed : Math.max(least, most));
    const { in: into = chosen(limits.movesIn), out = chosen(limits.movesOut) } = host.moveBudget ?? {};
    return { ...host, moveBudget: { in: into, out } };
  });
}

/**
 * The load of a migrating VM includes the migration, so it counts only up to that of a quiet guest. A VM that has just
 * arrived counts from its second reading on.
 */
function idleThreads({ hosts, vms }: Snapshot, moving: ReadonlySet<VmId>): ReadonlyMap<HostName, number> {
  const idle = new Map(hosts.map(({ name, figures }) => [name, figures?.cpuThreads ?? 0]));
  for (const { id, host, vcpus, cpuUsedRatio } of vms) {
    const ratio = Math.min(cpuUsedRatio ?? 0, moving.has(id) ? lowCpuRatio : Infinity);
    idle.set(host, (idle.get(host) ?? 0) - vcpus * ratio);
  }
  return idle;
}
