import { memoryLeftMiB } from "@trunkline/model";
import type { HostFigures, HostObservation } from "@trunkline/model";

export interface ClusterMemory {
  /** Number of hosts that accept VMs. The other fields refer to them. */
  readonly available: number;
  readonly allMiB: number;
  readonly usedMiB: number;
  /** Configured memory of the running VMs. */
  readonly assignedMiB: number;
  readonly freeMiB: number;
}

type Host = Pick<HostObservation, "figures" | "maintenance" | "quarantine" | "reach">;

const takingVms = (hosts: readonly Host[]) =>
  hosts.flatMap(({ figures, maintenance, quarantine, reach }) =>
    figures === null || maintenance !== "no" || quarantine !== undefined || reach.kind !== "up" ? [] : [figures],
  );

/** `used` is null while the CPU load of a host is unknown. */
export function threadsOf(hosts: readonly Host[]): { readonly all: number; readonly used: number | null } {
  const figures = takingVms(hosts);
  const used = figures.reduce<number | null>(
    (sum, { cpuUsedRatio, cpuThreads }) =>
      sum === null || cpuUsedRatio === null ? null : sum + cpuUsedRatio * cpuThreads,
    0,
  );
  return { all: figures.reduce((sum, { cpuThreads }) => sum + cpuThreads, 0), used };
}

export function memoryOf(hosts: readonly Host[]): ClusterMemory {
  const rooms = takingVms(hosts);
  const sum = (figureOf: (room: HostFigures) => number): number =>
    rooms.reduce((total, room) => total + figureOf(room), 0);
  const allMiB = sum(({ memoryMiB }) => memoryMiB);
  const freeMiB = sum((figures) => memoryLeftMiB({ figures }) ?? 0);
  return {
    available: rooms.length,
    allMiB,
    usedMiB: allMiB - sum(({ memoryFreeMiB }) => memoryFreeMiB),
    assignedMiB: sum(({ memoryAssignedMiB = 0 }) => memoryAssignedMiB),
    freeMiB,
  };
}
