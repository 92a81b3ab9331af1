/** Points for a host on which a VM runs worse, whatever its load. Pure. */
import type { HostObservation, VmObservation } from "@trunkline/model";

/** Penalty for a VM that fits into one NUMA node now, but not on the target, where half of its memory is remote. */
const numaPoints = 15;
const slowDisksPoints = 25;

export interface Hardware {
  /** Size of one NUMA node in the host's own threads; infinite if the host has only one node. */
  readonly node: { readonly threads: number; readonly memoryMiB: number };
  /** Why disks are slower here than on other hosts; null: they are not, or it is unknown. */
  readonly slowDisks: string | null;
}

export function hardwareOf({ figures, slowDisks }: HostObservation): Hardware {
  const { cpuThreads = 1, memoryMiB = 1, numaNodes = 1 } = figures ?? {};
  const share = numaNodes > 1 ? 1 / numaNodes : Infinity;
  return { node: { threads: cpuThreads * share, memoryMiB: memoryMiB * share }, slowDisks: slowDisks ?? null };
}

/** @param source undefined for VMs that do not run. */
export function hardwarePoints(vms: readonly VmObservation[], source: Hardware | undefined, target: Hardware): number {
  const fit = ({ node }: Hardware): boolean =>
    vms.every(({ vcpus, memoryMiB }) => vcpus <= node.threads && memoryMiB <= node.memoryMiB);
  const isSplit = !fit(target) && (source === undefined || fit(source));
  const isSlower = target.slowDisks !== null && (source?.slowDisks ?? null) === null;
  return (isSplit ? numaPoints : 0) + (isSlower ? slowDisksPoints : 0);
}
