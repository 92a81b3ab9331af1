import { TrunklineError } from "@trunkline/model";
import type { Snapshot, VmId, VmObservation } from "@trunkline/model";
import { managedError } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { currentCopy } from "@trunkline/scheduler";

export function refuseManagedVm(world: World, vm: VmId, what: string): void {
  for (const cluster of world.managedClusters?.() ?? []) {
    const found = cluster.reading?.vms.find(({ id }) => id === vm);
    if (found !== undefined) throw managedError(cluster, found.name, what);
  }
}

/** Returns the active copy of a VM. If all copies are shut off, returns one of them or throws. */
export function activeCopy({ vms }: Snapshot, vm: VmId, otherwise: "stopped" | "refused"): VmObservation {
  const copy = currentCopy(vms.filter(({ id }) => id === vm));
  if (copy === undefined) throw new TrunklineError("vm.unknown", `no host has a VM ${vm}`);
  if (copy.power !== "shutoff" || otherwise === "stopped") return copy;
  throw new TrunklineError("vm.not-running", `${copy.name} is not running`);
}
