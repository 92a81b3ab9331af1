/** Chooses hosts for VMs of a failed host. If there is no room for all, VMs with a priority get it first. Pure. */
import type { Snapshot, VmId, VmObservation } from "@trunkline/model";
import type { Arrival } from "../evacuation/arrival.ts";
import type { HostOrder, Placement, VerdictOf } from "../placement/place-vms.ts";
import { Rooms } from "../placement/rooms.ts";
import { placeVms } from "../placement/place-vms.ts";

export interface PriorityPlacement {
  /** The cluster without the VMs to place. */
  readonly snapshot: Snapshot;
  readonly arrivals: readonly Arrival[];
  readonly verdictOf: VerdictOf;
  readonly isUnlikely?: HostOrder["isUnlikely"];
  /** Lower ranks get room first. VMs without a rank come last. */
  readonly ranks: ReadonlyMap<VmId, number> | undefined;
}

export function placeByPriority(vms: readonly VmObservation[], given: PriorityPlacement): Placement {
  const { snapshot, arrivals, verdictOf, ranks } = given;
  const together = placeVms(vms, () => new Rooms(snapshot, arrivals, vms), verdictOf, given);
  if (together.questions.length > 0 || !together.blocked.some(({ vm }) => ranks?.has(vm) === true)) return together;
  const rankOf = ({ id }: VmObservation): number => ranks?.get(id) ?? Number.MAX_SAFE_INTEGER;
  const memories = new Map(
    vms.map(({ id, memoryMiB, hasHugePages, hugePageKiB }) => [id, { memoryMiB, hasHugePages, hugePageKiB }]),
  );
  const placed: Placement[] = [];
  for (const rank of [...new Set(vms.map(rankOf))].toSorted((one, other) => one - other)) {
    const earlier = placed
      .flatMap(({ moves, blocked }) => [
        ...moves,
        ...blocked.flatMap(({ vm, wakes }) => (wakes === undefined ? [] : [{ vm, target: wakes }])),
      ])
      .map(({ vm, target }) => ({ vm, target, memoryMiB: 0, ...memories.get(vm) }));
    const group = vms.filter((vm) => rankOf(vm) === rank);
    placed.push(placeVms(group, () => new Rooms(snapshot, [...arrivals, ...earlier], group), verdictOf, given));
  }
  return {
    moves: placed.flatMap(({ moves }) => moves),
    blocked: placed.flatMap(({ blocked }) => blocked),
    questions: placed.flatMap(({ questions }) => questions),
  };
}
