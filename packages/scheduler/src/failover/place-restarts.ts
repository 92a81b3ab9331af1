/**
 * Chooses start hosts for VMs of failed hosts. All of them must fit together, and a host boots only a few at a time.
 * Pure.
 */
import type { CheckResult, HostName, Snapshot, VmId, VmObservation, VmRestart } from "@trunkline/model";
import type { Arrival } from "../evacuation/arrival.ts";
import { noPrediction } from "../placement/place-vms.ts";
import { limits } from "../limits.ts";
import { placeByPriority } from "./place-by-priority.ts";
import { spentHosts } from "./restart-steps.ts";

export interface RestartPlaces {
  readonly snapshot: Snapshot;
  readonly arrivals: readonly Arrival[];
  readonly starting: readonly Arrival[];
  /** Waiting VMs in start order, each with its last observation. */
  readonly lost: readonly {
    readonly restart: VmRestart;
    readonly vm: VmObservation;
    /** True if the VM does not depend on another waiting VM. */
    readonly isNext: boolean;
    readonly refusals?: ReadonlyMap<HostName, string>;
  }[];
  readonly ranks?: ReadonlyMap<VmId, number>;
}

export interface RestartPlace {
  readonly host: HostName | null;
  readonly why: string;
  /** No running host can take the VM. */
  readonly isBlocked?: true;
  /** A host in standby that the VM waits for. */
  readonly wakes?: HostName | undefined;
}

export function placeRestarts({
  snapshot,
  arrivals,
  starting,
  lost,
  ranks,
}: RestartPlaces): ReadonlyMap<VmId, RestartPlace> {
  const exhaustedHosts = new Map(lost.map(({ restart }) => [restart.vm, spentHosts(restart)]));
  const refusals = new Map(lost.map(({ restart, refusals: refused }) => [restart.vm, refused]));
  const checksOf = (vm: VmId, host: HostName): readonly CheckResult[] => {
    const why = exhaustedHosts.get(vm)?.includes(host) === true ? failedOften : refusals.get(vm)?.get(host);
    return why === undefined ? [] : [{ rule: "restart", severity: "block", subject: host, message: why }];
  };
  const otherVms = snapshot.vms.filter(({ id, isLastSeen }) => !isLastSeen && !exhaustedHosts.has(id));
  const others = [...arrivals.filter(({ vm }) => !exhaustedHosts.has(vm)), ...starting];
  const { moves, blocked } = placeByPriority(
    lost.map(({ vm }) => vm),
    {
      snapshot: { ...snapshot, vms: otherVms },
      arrivals: others,
      ranks,
      verdictOf: (vm, host) => ({ checks: checksOf(vm, host), predicted: noPrediction }),
    },
  );
  const targets = new Map(moves.map((move) => [move.vm, move]));
  const places = new Map<VmId, RestartPlace>(
    blocked.map(({ vm, why, wakes }) => [vm, { host: null, why, wakes, isBlocked: true }]),
  );
  const startsByHost = new Map<HostName, number>();
  const count = (host: HostName): number => startsByHost.get(host) ?? 0;
  for (const { target } of starting) startsByHost.set(target, count(target) + 1);
  for (const { restart, isNext } of lost) {
    const move = targets.get(restart.vm);
    if (move === undefined) continue;
    const { target, reason } = move;
    const canStart = count(target) < limits.startsAtOnce;
    const waiting = {
      host: null,
      why: `waiting for other starts: ${target} starts ${limits.startsAtOnce} VMs at a time`,
    };
    places.set(restart.vm, canStart ? { host: target, why: reason } : waiting);
    if (canStart && isNext) startsByHost.set(target, count(target) + 1);
  }
  return places;
}

const failedOften = `starting it there failed ${limits.startsPerHost} times, or hung`;
