import { callCounted, domByUuid, numberParam } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import type { VmId } from "@trunkline/model";
import type { DiskWaits } from "@trunkline/ports";

const requestKinds = ["rd", "wr", "flush"] as const;

/** Does not use the statistics of all domains, because they also read file sizes, which hangs while storage is down. */
export async function diskWaitsOf(connection: Connection, vm: VmId, signal: AbortSignal): Promise<DiskWaits> {
  // An empty path stands for the sum of all disks (virDomainBlockStatsFlags).
  const args = { dom: domByUuid(vm), path: "", flags: 0 };
  const { params } = await callCounted(connection, "domainBlockStatsFlags", args, { signal });
  const total = (figure: string): number =>
    requestKinds.reduce((sum, kind) => sum + (numberParam(params, `${kind}_${figure}`) ?? 0), 0);
  return { requests: total("operations"), waitedNs: total("total_times") };
}
