/**
 * Predicts a migration that a manager carries out. A manager reveals no dirty rate, so the result is a wide range from
 * the size of the memory and the rate of the path.
 */
import { countText, sizeText } from "@trunkline/model";
import type { ManagedVm, Measured, Prediction } from "@trunkline/model";

/** No production cluster was measured, so these values are assumptions. */
const assumed = {
  rateBps: 1e9,
  /** Time for starting the VM on the target and for cleaning up. */
  fixedMs: 3_000,
  /** Sent bytes relative to the memory in use: few pages are sent twice, or many. */
  bytesRatio: { low: 0.5, high: 2 },
  /** Proxmox VE begins with a limit of 100 ms, and doubles it while the copy makes no progress. */
  downtimeMs: { low: 10, likely: 100, high: 1_600 },
} as const;

export interface ManagedPredictionInput {
  readonly vm: Pick<ManagedVm, "memoryMiB" | "memoryInUseMiB">;
  /** Size of the disks that are copied in full. */
  readonly diskBytes?: number;
  /** Rate limit that the manager honours. */
  readonly limitBps: number | undefined;
  /** Capacity of the slowest link whose capacity is known. */
  readonly pathBps: number | undefined;
  /** Completed migrations without a rate limit from the same source. */
  readonly earlier: readonly Pick<Measured, "moveMs" | "bytesSent">[];
}

export function predictManagedMove({
  vm,
  diskBytes = 0,
  limitBps,
  pathBps,
  earlier,
}: ManagedPredictionInput): Prediction {
  // A running VM uses some memory, so 0 means that the manager has not measured it.
  const inUseMiB = vm.memoryInUseMiB === 0 ? null : vm.memoryInUseMiB;
  const memoryBytes = Math.round((inUseMiB ?? vm.memoryMiB) * 2 ** 20);
  const bytes = memoryBytes + diskBytes;
  const rates = earlier
    .flatMap(({ moveMs, bytesSent = 0 }) =>
      bytesSent > 0 && moveMs > assumed.fixedMs ? [(bytesSent * 8_000) / (moveMs - assumed.fixedMs)] : [],
    )
    .toSorted((one, other) => one - other);
  const learnedBps = rates[Math.floor(rates.length / 2)];
  const openBps = learnedBps ?? pathBps ?? assumed.rateBps;
  const isLimited = limitBps !== undefined && limitBps < openBps;
  const rateBps = isLimited ? limitBps : openBps;
  const source =
    learnedBps === undefined
      ? pathBps === undefined
        ? "assumed"
        : "capacity of the path"
      : `median of ${countText(rates.length, "earlier migration")}`;
  const msOf = (sent: number): number => Math.round(assumed.fixedMs + (sent * 8_000) / rateBps);
  // The manager does not report how much of a disk is allocated.
  const range = { low: memoryBytes * assumed.bytesRatio.low, high: memoryBytes * assumed.bytesRatio.high + diskBytes };
  const { low, likely, high } = assumed.downtimeMs;
  return {
    totalMs: msOf(bytes),
    downtimeMs: likely,
    bytes,
    rounds: 1,
    converges: true,
    basis: `rough estimate: ${inUseMiB === null ? "all memory" : "the memory in use"}${diskBytes === 0 ? "" : ` and ${sizeText(diskBytes)} of disks`} at ${Math.round(rateBps / 1e6)} Mbit/s (${isLimited ? "the limit" : source}); the manager reports no dirty rate`,
    ranges: { totalMs: { low: msOf(range.low), high: msOf(range.high) }, downtimeMs: { low, high }, bytes: range },
    verdict: "uncertain",
    ...(isLimited ? { limitedBy: "bound" as const } : {}),
  };
}
