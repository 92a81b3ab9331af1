import { hostName, moveId } from "@trunkline/model";
import type { MoveRequest } from "@trunkline/model";
import type { ManagedView } from "@trunkline/ports";
import type { MoveInFlight } from "@trunkline/scheduler";

/**
 * Returns the running migrations that somebody else has started in the clusters of managers. Their rate is unknown, so
 * each fills the links of its path.
 */
export function foreignMoves(world: ManagedView, own: readonly Pick<MoveRequest, "vm">[]): readonly MoveInFlight[] {
  return (world.managedClusters?.() ?? []).flatMap(({ reading, silence }) =>
    (silence === undefined ? (reading?.migrations ?? []) : [])
      .filter(({ vm }) => own.every((move) => move.vm !== vm))
      .map(({ task, vm, source, target, user }) => ({
        id: moveId(task),
        vm,
        vmName: `${reading?.vms.find(({ id }) => id === vm)?.name ?? vm}, started by ${user ?? "the manager"}`,
        source,
        target: target ?? hostName("an unknown host"),
      })),
  );
}
