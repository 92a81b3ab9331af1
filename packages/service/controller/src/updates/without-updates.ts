import type { HostUpdates } from "@trunkline/model";
import type { HostSoftware } from "@trunkline/ports";

export type HostNeeds = Omit<HostUpdates, "host" | "checkedAt" | "manager">;

/** Returns the needs of a host in a run that installs nothing. This works without a package repository. */
export async function withoutUpdates(software: HostSoftware, signal: AbortSignal): Promise<HostNeeds> {
  const [reboot, obstacles] = await Promise.all([software.rebootReasons(signal), software.obstacles(signal)]);
  return { updates: [], removes: [], onOldQemu: [], reboot, ...obstacles };
}
