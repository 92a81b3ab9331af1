/**
 * Learns from the samples of a running copy how much the first round sent and how much the guest dirtied.
 *
 * QEMU reads its dirty bitmap between two rounds. If at least a second has passed since its last calculation, it
 * publishes the rate at which pages became dirty (migration_bitmap_sync in migration/ram.c, 7.2). Rate and time
 * together are one sample. Shorter rounds are combined until they last a second.
 */
import type { CopyTrace, DirtySample } from "@trunkline/model";

export interface CopySample {
  readonly elapsedMs: number;
  readonly memorySentBytes: number;
  readonly pageBytes?: number | undefined;
  /** Number of the current round, starting at 1. 0 before the first round. */
  readonly round: number;
  readonly dirtyRateBps: number | undefined;
}

export class CopyTracer {
  readonly #isCompressed: boolean;
  #started: { readonly bytes: number; readonly ms: number } | undefined;
  #round = 0;
  #sumsSinceMs = 0;
  #first: { readonly bytes: number; readonly sentBytes: number; readonly ms: number } | undefined;
  readonly #dirtied: DirtySample[] = [];

  constructor(isCompressed = false) {
    this.#isCompressed = isCompressed;
  }

  observe({ elapsedMs, memorySentBytes, pageBytes, round, dirtyRateBps }: CopySample): void {
    const bytes = this.#isCompressed ? (pageBytes ?? memorySentBytes) : memorySentBytes;
    if (round < 1) return;
    if (this.#started === undefined) [this.#started, this.#sumsSinceMs] = [{ bytes, ms: elapsedMs }, elapsedMs];
    const isNewRound = round > this.#round && this.#round > 0;
    this.#round = Math.max(this.#round, round);
    if (!isNewRound) return;
    this.#first ??= { bytes, sentBytes: memorySentBytes, ms: roundMs(this.#started, bytes, elapsedMs) };
    const overMs = elapsedMs - this.#sumsSinceMs;
    if (overMs < sumsMs || dirtyRateBps === undefined || this.#dirtied.length >= maxSamples) return;
    this.#dirtied.push({ overMs, bytes: Math.round((dirtyRateBps / bitsPerByte / msPerS) * overMs) });
    this.#sumsSinceMs = elapsedMs;
  }

  get firstRoundBytes(): number | undefined {
    return this.#first?.bytes;
  }

  trace(): CopyTrace | undefined {
    if (this.#first === undefined || this.#first.bytes <= 0) return undefined;
    return {
      firstRoundBytes: this.#first.bytes,
      ...(this.#isCompressed && { compressedBytes: this.#first.sentBytes }),
      firstRoundMs: this.#first.ms,
      dirtied: [...this.#dirtied],
    };
  }
}

/** The first sample comes when part of the round has been sent, so the time for this part is added. */
function roundMs(from: { readonly bytes: number; readonly ms: number }, bytes: number, ms: number): number {
  const seenBytes = bytes - from.bytes;
  return seenBytes <= 0 ? ms - from.ms : Math.round(((ms - from.ms) * bytes) / seenBytes);
}

const sumsMs = 1000;
const bitsPerByte = 8;
const msPerS = 1000;
/** Later samples of a long copy repeat the first ones. */
const maxSamples = 16;
