import type { CheckResult } from "@trunkline/model";

/** The warning for a disk that goes from shared to local storage, in disk moves and migrations. */
export const failoverEnds = (vm: string, disk: string, host: string): CheckResult => ({
  rule: "disk-failover",
  severity: "warn",
  subject: `${vm}/${disk}`,
  message: `failover ends for ${vm}: ${disk} leaves shared storage, so no other host can restart the VM if ${host} fails`,
  fix: "to keep failover, choose a storage pool that other hosts share",
});
