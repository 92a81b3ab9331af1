/**
 * Delays the restart of a VM on another host if the VM stopped before its host went down. The host may only be rebooting,
 * or the whole site may be shutting down, and the VM would then be chased from host to host. Pure.
 */
import { commandLine } from "@trunkline/model";
import type { HostBoot, HostFailure, HostName, LastSeenVm, Snapshot, VmRestart, Moment } from "@trunkline/model";
import { isOrderly } from "./stops.ts";

const limits = {
  /** Time without a shutdown or boot of any host. The hosts of a site react to a UPS within this time. */
  quietMs: 150_000,
  /** Longest wait for that quiet time, because guests on other hosts may keep stopping for their own reasons. */
  longestMs: 600_000,
} as const;

export interface ShutdownFacts extends Moment {
  readonly snapshot: Snapshot;
  readonly records: readonly LastSeenVm[];
  readonly failures: readonly HostFailure[];
  readonly boots: readonly HostBoot[];
  readonly isOffByOrder: (host: HostName) => boolean;
}

/** @returns the reason for waiting, or null. */
export function whyWaitAfterShutdown(restart: VmRestart, vm: LastSeenVm, facts: ShutdownFacts): string | null {
  const { at, timeline, snapshot, records, failures, boots, isOffByOrder } = facts;
  const failure = failures.find(({ host }) => host === restart.from);
  const isWanted = restart.isRetried === true || failure?.proof?.by === "person";
  if (vm.power !== "shutoff" || failure === undefined || isWanted) return null;
  const now = `Start it now with: ${commandLine`trunkline failover retry ${restart.name}`}`;
  const expected = snapshot.hosts.filter(({ name }) => !isOffByOrder(name));
  const down = expected.filter(({ reach }) => reach.kind === "unreachable").length;
  if (down >= 2 && down * 2 >= expected.length)
    return `${down} of ${expected.length} hosts are down, as in a shutdown of the site, so the VM waits for ${restart.from}. ${now}`;
  const changes = [
    ...failures.map(({ silentSince }) => silentSince),
    ...boots.flatMap(({ bootedAt }) => bootedAt ?? []),
    ...records.filter(isOrderly).map(({ stop }) => stop.at),
  ];
  const isQuiet = changes.every((time) => timeline.msBetween(time, at) >= limits.quietMs);
  return isQuiet || timeline.msBetween(restart.since, at) >= limits.longestMs
    ? null
    : `${restart.from} has shut down and may return, so the VM waits until no host has shut down or booted for ${limits.quietMs / 1_000} s. ${now}`;
}
