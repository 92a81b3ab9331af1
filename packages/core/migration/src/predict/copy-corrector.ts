/** Replaces the expected rate and compression of a prediction with those that its running copy has reached. */
import type { CopySample } from "./copy-trace.ts";
import type { PredictionInput } from "./predict.ts";

/** In a shorter time, the start of QEMU's threads and of TCP decides the mean. */
const intervalMs = 2_000;

export class CopyCorrector {
  readonly #input: PredictionInput;
  /** libvirt's clock also counts the time before the copy, so the first sample is the start. */
  #first: CopySample | undefined;
  #dueMs = intervalMs;

  constructor(input: PredictionInput) {
    this.#input = input;
  }

  /** Returns a better input every two seconds of the first round. Copied disks share the path with it, and get none. */
  observe(sample: CopySample): PredictionInput | undefined {
    const input = this.#input;
    if (sample.round !== 1 || input.disks !== undefined) return undefined;
    const first = (this.#first ??= sample);
    const [passedMs, sentBytes] = [sample.elapsedMs - first.elapsedMs, sample.memorySentBytes - first.memorySentBytes];
    if (passedMs < this.#dueMs || sentBytes <= 0) return undefined;
    this.#dueMs = passedMs + intervalMs;
    const ratio = Math.max(1, (sample.pageBytes ?? 0) / sample.memorySentBytes);
    return {
      ...input,
      rateBps: undefined,
      windowBps: undefined,
      testedBps: (sentBytes * 8_000) / passedMs,
      compression: input.compression && { ...input.compression, ratio, source: "measured", bps: Infinity },
    };
  }
}
