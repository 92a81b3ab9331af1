import { throwIfRefused, wouldStopController } from "@trunkline/scheduler";
import type { VmSummary } from "@trunkline/model";
import type { World } from "@trunkline/ports";

/** True if this controller runs inside the VM. */
export const isOwnVm = (
  { ownMachine }: Pick<World, "ownMachine">,
  { id, macs }: Pick<VmSummary, "id" | "macs">,
): boolean => ownMachine?.productUuid === id || macs.some((mac) => ownMachine?.macs?.includes(mac) === true);

/** @throws vm.runs-trunkline, because nothing would finish the work or start the VM again. */
export function refuseToStopOwnVm(
  world: Pick<World, "ownMachine">,
  vm: Pick<VmSummary, "id" | "macs" | "name" | "host">,
): void {
  if (isOwnVm(world, vm)) throwIfRefused(wouldStopController(vm));
}
