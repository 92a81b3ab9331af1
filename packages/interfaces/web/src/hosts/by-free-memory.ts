import { memoryLeftMiB } from "@trunkline/model";
import type { HostObservation } from "@trunkline/model";

/**
 * Sorts hosts by the memory for further VMs, highest first. Memory is rounded to steps, so that small changes do not reorder the rows.
 */
export const byFreeMemory = (one: HostObservation, other: HostObservation): number =>
  freeStepsOf(other) - freeStepsOf(one) || one.name.localeCompare(other.name);

const stepMiB = 8_192;
const freeStepsOf = (host: HostObservation): number => Math.round((memoryLeftMiB(host) ?? 0) / stepMiB);
