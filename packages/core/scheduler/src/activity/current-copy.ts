/** Decides on which host a VM is, if several hosts list it. Pure. */
import { pauseKindOf } from "@trunkline/model";
import type { HostName, PowerState, VmId, VmObservation } from "@trunkline/model";

type Copy = Pick<VmObservation, "id" | "host" | "power" | "reason" | "isLastSeen">;

/** The hosts of a migration that has begun. */
export interface MoveHosts {
  readonly source: HostName;
  readonly target: HostName;
}

/** Returns the copy whose guest runs, or ran last. During the switch-over both copies pause, and the source counts. */
export function currentCopy<Vm extends Copy>(copies: readonly Vm[], move?: MoveHosts): Vm | undefined {
  if (copies.length < 2) return copies[0];
  const isTarget = ({ host }: Copy): number => Number(host === move?.target);
  return copies.toSorted((one, other) => rankOf(one) - rankOf(other) || isTarget(one) - isTarget(other))[0];
}

const powerRanks: Readonly<Record<PowerState, number>> = { running: 0, paused: 1, other: 2, crashed: 3, shutoff: 100 };
const inTransitRank = 4;
const lastSeenRank = 10;

const isInTransit = (copy: Copy): boolean => pauseKindOf(copy) === "in-transit";

const rankOf = (copy: Copy): number =>
  (isInTransit(copy) ? inTransitRank : powerRanks[copy.power]) + (copy.isLastSeen ? lastSeenRank : 0);

/** Leaves out the second copy of each migrating VM. Every other second copy stays, because it needs attention. */
export function withoutMigrationCopies<Vm extends Copy>(
  vms: readonly Vm[],
  moves: ReadonlyMap<VmId, MoveHosts>,
): readonly Vm[] {
  const migrating = new Set([...moves.keys(), ...vms.filter(isInTransit).map(({ id }) => id)]);
  if (migrating.size === 0) return vms;
  const copies = Map.groupBy(
    vms.filter(({ id }) => migrating.has(id)),
    ({ id }) => id,
  );
  return vms.filter((vm) => {
    const move = moves.get(vm.id);
    const current = currentCopy(copies.get(vm.id) ?? [], move);
    if (current === undefined || current === vm) return true;
    if (current.isLastSeen || vm.isLastSeen || vm.reason === "postcopy-failed") return true;
    const isOfOwnMove = (vm.host === move?.source || vm.host === move?.target) && vm.power !== "running";
    // Another tool may migrate the VM, too.
    const isOfForeignMove = isInTransit(vm) && current.power === "running";
    return !isOfOwnMove && !isOfForeignMove;
  });
}
