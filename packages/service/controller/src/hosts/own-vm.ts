import type { VmSummary } from "@trunkline/model";
import type { World } from "@trunkline/ports";

/** True if this controller runs inside the VM. */
export const isOwnVm = (
  { ownMachine }: Pick<World, "ownMachine">,
  { id, macs }: Pick<VmSummary, "id" | "macs">,
): boolean => ownMachine?.productUuid === id || macs.some((mac) => ownMachine?.macs?.includes(mac) === true);
