import type { HostName, StandbyPhase, UpdateRun } from "@trunkline/model";
import { isRebootingForUpdate } from "../updates/host-steps.ts";

export interface HostOrders {
  readonly standby: StandbyPhase | undefined;
  /** The newest update run. */
  readonly updates: Pick<UpdateRun, "hosts"> | undefined;
}

/**
 * True if the host is expected to be silent, because it is in standby or reboots for an update. Failover, alarms and
 * power management all ask this function. A host that is still being emptied runs VMs and must answer.
 */
export function isOffByOrder(host: HostName, { standby = "awake", updates }: HostOrders): boolean {
  if (standby !== "awake" && standby !== "emptying") return true;
  return updates?.hosts.some((updated) => updated.host === host && isRebootingForUpdate(updated)) === true;
}
