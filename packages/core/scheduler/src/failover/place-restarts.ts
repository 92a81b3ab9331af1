/**
 * Chooses start hosts for VMs of failed hosts. All of them must fit together, and a host boots only a few at a time.
 * Pure.
 */
import type { CheckResult, HostName, PlannedMove, Snapshot, VmId, VmObservation, VmRestart } from "@trunkline/model";
import type { Arrival } from "../evacuation/arrival.ts";
import { noPrediction } from "../placement/place-vms.ts";
import { Rooms } from "../placement/rooms.ts";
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
    /** Set if the failed host is back, and the VM was only migrating to it: the source of that migration. */
    readonly cameFrom?: HostName | undefined;
  }[];
  readonly ranks?: ReadonlyMap<VmId, number>;
}

export interface RestartPlace {
  readonly host: HostName | null;
  readonly why: string;
  /** A host in standby that the VM waits for. */
  readonly wakes?: HostName | undefined;
}

type Target = Pick<PlannedMove, "target" | "reason">;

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
  const targets = new Map<VmId, Target>(moves.map((move) => [move.vm, move]));
  for (const {
    restart: { from },
    vm,
    cameFrom,
  } of lost) {
    if (cameFrom === undefined || targets.has(vm.id) || checksOf(vm.id, from).length > 0) continue;
    // The failed host stays in quarantine while the VM waits, so it would never become a candidate.
    const hosts = snapshot.hosts.map((host) => ({ ...host, holds: host.holds?.filter(({ by }) => by !== "failover") }));
    const rooms = new Rooms(
      { ...snapshot, hosts, vms: otherVms },
      others,
      lost.map((one) => one.vm),
    );
    for (const other of lost) {
      const target = targets.get(other.vm.id)?.target;
      if (target !== undefined) rooms.place(other.vm, target);
    }
    if (rooms.candidateOn({ ...vm, host: cameFrom }, from) !== undefined)
      targets.set(vm.id, { target: from, reason: `${from} is back, and no other host can take the VM` });
  }
  const places = new Map<VmId, RestartPlace>(blocked.map(({ vm, why, wakes }) => [vm, { host: null, why, wakes }]));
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
