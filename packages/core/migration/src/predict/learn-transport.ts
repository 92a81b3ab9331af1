/** Learns from finished migrations how well a VM's memory compresses. */
import type { FinishedMove } from "./pace.ts";
import type { Compression } from "./predict.ts";

/** In smaller copies, the start of the threads and the guest's kernel decide the result. */
const leastBytes = 64 * 1024 * 1024;
const leastMs = 500;

/** Programs, texts and databases compress by 2.5 to 3.5 with zstd at level 1 (bench transfer). */
const assumedRatio = 2;

/** @param history migrations of the VM, newest first. The newest counts, because the memory of a VM changes. */
export function compressionRatioOf(history: readonly FinishedMove[]): Pick<Compression, "ratio" | "source"> {
  const [ratio] = history.flatMap(({ copy }) =>
    copy?.compressedBytes === undefined || copy.firstRoundBytes < leastBytes || copy.firstRoundMs < leastMs
      ? []
      : copy.firstRoundBytes / copy.compressedBytes,
  );
  return ratio === undefined
    ? { ratio: assumedRatio, source: "assumed" }
    : { ratio: Math.max(1, ratio), source: "as in its last migration" };
}
