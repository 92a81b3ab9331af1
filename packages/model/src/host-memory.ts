import type { HostObservation } from "./records/host.ts";

/** Used share of the memory that VMs may use. null: unknown. */
export function memoryUsedRatio({ figures }: Pick<HostObservation, "figures">): number | null {
  return figures === null || figures.memoryMiB === 0 ? null : 1 - figures.memoryFreeMiB / figures.memoryMiB;
}

/** Share of the memory that is configured for running VMs. It limits how many VMs can start. null: unknown. */
export function memoryAssignedRatio({ figures }: Pick<HostObservation, "figures">): number | null {
  if (figures?.memoryAssignedMiB === undefined || figures.memoryMiB === 0) return null;
  return figures.memoryAssignedMiB / figures.memoryMiB;
}

/** Memory that is left for further VMs. undefined: unknown. */
export function memoryLeftMiB({ figures }: Pick<HostObservation, "figures">): number | undefined {
  if (figures === null) return undefined;
  const { memoryMiB, memoryFreeMiB, memoryAssignedMiB = 0 } = figures;
  return Math.max(0, Math.min(memoryMiB - memoryAssignedMiB, memoryFreeMiB));
}
