/** Judges whether the copy of a disk fits into its new place, for disk moves and migrations. */
import { commandLine, sizeText } from "@trunkline/model";
import type { CheckOutcome, DiskRoomForecast } from "@trunkline/model";

/** Share of a pool that stays free, because other VMs stop when their pool is full. */
const reserve = 0.05;

export const reservedBytes = (capacityBytes: number): number => capacityBytes * reserve;

export function judgeRoom(
  host: string,
  pool: string,
  { neededBytes, fullBytes, availableBytes, promisedBytes }: DiskRoomForecast,
): CheckOutcome {
  const fix = roomFix(host, pool);
  const needs = `the disk needs ${sizeText(neededBytes)} of the ${sizeText(availableBytes)} that are free in ${pool}`;
  if (availableBytes < neededBytes) return { severity: "block", message: `${needs}, less a reserve of 5 %`, fix };
  if (availableBytes < fullBytes)
    return { severity: "warn", message: `${needs}, but ${sizeText(fullBytes)} if the guest fills the disk`, fix };
  if (availableBytes < fullBytes + promisedBytes)
    return { severity: "warn", message: `${needs}, but not all disks of the pool can grow to their full size`, fix };
  return { severity: "pass", message: needs };
}

export const roomFix = (host: string, pool: string): string =>
  `free space on ${host}: ${commandLine`virsh vol-list ${pool} --details`}`;

/** Says why a copy counts with the full size of its disk. */
export const withSizeDoubt = (outcome: CheckOutcome, why: string | undefined): CheckOutcome =>
  why === undefined
    ? outcome
    : { ...outcome, message: `${outcome.message}. Its full size counts, because its data was not measured: ${why}` };
