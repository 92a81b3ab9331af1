import type { HostFigures, HostObservation } from "../records/host.ts";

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
  const { capacityMiB, freeMiB } = memoryRoom(figures, figures.memoryAssignedMiB ?? 0);
  return Math.max(0, Math.min(capacityMiB, freeMiB));
}

/** A VM fits on a host if all of its memory fits into both amounts. */
export interface MemoryLeft {
  /** Memory that may still be assigned to VMs. */
  readonly capacityMiB: number;
  /** Memory that nothing uses. */
  readonly freeMiB: number;
}

/** @param arrivingMiB memory of VMs that are on their way to the host, and do not use it yet. */
export const memoryRoom = (
  {
    memoryMiB,
    memoryFreeMiB,
    memoryOvercommit = 1,
  }: Pick<HostFigures, "memoryMiB" | "memoryFreeMiB" | "memoryOvercommit">,
  assignedMiB: number,
  arrivingMiB = 0,
): MemoryLeft => ({
  capacityMiB: Math.floor(memoryMiB * memoryOvercommit) - assignedMiB - arrivingMiB,
  freeMiB: memoryFreeMiB - arrivingMiB,
});

/** Returns the next step for a VM that does not fit. Offers overcommitment only if the memory is really free. */
export const memoryFix = (host: string, { freeMiB }: MemoryLeft, neededMiB: number): string =>
  freeMiB < neededMiB
    ? `first migrate a VM away from ${host}, or free memory there`
    : `first migrate a VM away from ${host}; or raise balance.memoryOvercommit if its VMs never use all of their memory`;
