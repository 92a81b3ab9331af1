/** The figures that the load history records of a host and of a VM. Pure. */
import type { HostObservation, LoadFigures, VmId, VmObservation } from "@trunkline/model";

export type DiskLatencyOf = (vm: VmId) => number | undefined;

export const vmFiguresOf = (vm: VmObservation, latencyOf: DiskLatencyOf): LoadFigures => ({
  cpuRatio: vm.cpuUsedRatio,
  memoryRatio: vm.memoryInUseMiB === null ? null : vm.memoryInUseMiB / Math.max(1, vm.memoryMiB),
  rxBps: vm.rxBps,
  txBps: vm.txBps,
  cpuWaitRatio: vm.cpuWaitRatio ?? null,
  diskLatencyMs: latencyOf(vm.id) ?? null,
});

export function hostFiguresOf({ reach, figures }: HostObservation, vms: readonly VmObservation[]): LoadFigures {
  if (reach.kind !== "up" || figures === null) return { cpuRatio: null, memoryRatio: null, rxBps: null, txBps: null };
  const { cpuUsedRatio, memoryMiB, memoryFreeMiB } = figures;
  return {
    cpuRatio: cpuUsedRatio,
    memoryRatio: memoryMiB === 0 ? null : 1 - memoryFreeMiB / memoryMiB,
    rxBps: sumOf(vms.map(({ rxBps }) => rxBps)),
    txBps: sumOf(vms.map(({ txBps }) => txBps)),
  };
}

/** Null if no value is known. 0 for a host without VMs. */
function sumOf(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null);
  return values.length > 0 && known.length === 0 ? null : known.reduce((sum, value) => sum + value, 0);
}
