/**
 * Pre-copy in QEMU: rounds of memory while the guest runs, then a last one while it is stopped.
 *
 * The first round sends the memory in use. Each further round sends what was dirtied during the one before, at most the
 * working set (Clark et al., "Live Migration of Virtual Machines", NSDI 2005, section 3). The guest is stopped when the
 * rest fits into the downtime limit at the rate of the last round. A guest that dirties memory faster is never stopped,
 * unless auto-converge slows it down.
 */
import { defined } from "@trunkline/model";
import { CpuThrottle } from "@trunkline/migration";
import type { AutoConverge } from "@trunkline/model";
import type { TransferBounds, TransferProgress } from "@trunkline/ports";
import type { Timers } from "../clock/timers.ts";
import { pace } from "../limits.ts";
import type { Stream, Wire } from "../network/wire.ts";

export interface PreCopyOptions {
  readonly path: readonly number[];
  readonly maxRateBps: number;
  readonly maxDowntimeMs: number;
  readonly autoConverge?: AutoConverge;
  readonly memoryInUseBytes: number;
  /** Applies to the first round. Pages that the guest changes are incompressible. Default: 1. */
  readonly compressionRatio?: number;
  readonly dirtiedBytes: (ms: number) => number;
}

export interface PreCopyListener {
  round(round: number): void;
  /** The guest must stop now. The last pages and the device state follow. */
  lastPass(): void;
  sent(): void;
}

export class PreCopy {
  readonly #timers: Timers;
  readonly #wire: Wire;
  readonly #options: PreCopyOptions;
  readonly #cpuThrottle: CpuThrottle;
  #bounds: Required<Pick<TransferBounds, "maxRateBps" | "maxDowntimeMs">>;
  readonly #listener: PreCopyListener;
  readonly #startedMs: number;
  #stream: Stream | undefined;
  #cancel: () => void = () => undefined;
  #isStopped = false;
  #isLastPass = false;
  #finishedBytes = 0;
  #roundSinceMs: number;
  #lastRateBps: number | undefined;
  round = 0;

  constructor(timers: Timers, wire: Wire, options: PreCopyOptions, listener: PreCopyListener) {
    this.#timers = timers;
    this.#wire = wire;
    this.#options = options;
    this.#cpuThrottle = new CpuThrottle(options.autoConverge);
    this.#bounds = { maxRateBps: options.maxRateBps, maxDowntimeMs: options.maxDowntimeMs };
    this.#listener = listener;
    this.#startedMs = timers.nowMs();
    this.#roundSinceMs = this.#startedMs;
    this.#sendRound(options.memoryInUseBytes / (options.compressionRatio ?? 1));
  }

  get sentBytes(): number {
    const current = this.#stream;
    return this.#finishedBytes + (current === undefined ? 0 : current.bytes - this.#wire.leftOf(current));
  }

  get elapsedMs(): number {
    return this.#timers.nowMs() - this.#startedMs;
  }

  /** The rest of this round, and the memory dirtied since it began. */
  get remainingBytes(): number {
    const left = this.#stream === undefined ? 0 : this.#wire.leftOf(this.#stream);
    return left + this.#dirtied(this.#timers.nowMs() - this.#roundSinceMs);
  }

  tune(bounds: TransferBounds): void {
    this.#bounds = { ...this.#bounds, ...defined(bounds) };
    if (this.#stream !== undefined && !this.#isLastPass) this.#wire.setCap(this.#stream, this.#bounds.maxRateBps);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
    if (this.#stream !== undefined) this.#wire.stop(this.#stream);
    this.#stream = undefined;
  }

  progress(memoryTotalBytes: number): TransferProgress {
    const { round, sentBytes } = this;
    const { memoryInUseBytes, compressionRatio = 1 } = this.#options;
    const savedBytes = Math.min(sentBytes, memoryInUseBytes / compressionRatio) * (compressionRatio - 1);
    const rateBps = this.#lastRateBps ?? this.#stream?.rateBps;
    return {
      elapsedMs: Math.round(this.elapsedMs),
      memoryTotalBytes,
      memoryRemainingBytes: Math.round(this.#stream === undefined ? 0 : this.#wire.leftOf(this.#stream)),
      memorySentBytes: Math.round(sentBytes),
      pageBytes: Math.round(sentBytes + savedBytes),
      rateBps,
      round,
      ...(this.#cpuThrottle.throttle > 0 && { throttle: this.#cpuThrottle.throttle }),
      dirtyRateBps: round < 2 ? undefined : this.#dirtied(msPerS) * bitsPerByte,
    };
  }

  #sendRound(bytes: number): void {
    this.round += 1;
    this.#roundSinceMs = this.#timers.nowMs();
    this.#listener.round(this.round);
    this.#send(bytes, this.#bounds.maxRateBps, () => {
      this.#endRound(bytes);
    });
  }

  #endRound(bytes: number): void {
    const tookMs = this.#timers.nowMs() - this.#roundSinceMs;
    const dirtied = this.#dirtied(tookMs);
    this.#cpuThrottle.observe(tookMs, dirtied, bytes);
    const bytesPerMs = tookMs === 0 ? Number.POSITIVE_INFINITY : bytes / tookMs;
    if (tookMs > 0) this.#lastRateBps = bytesPerMs * bitsPerByte * msPerS;
    if (dirtied / bytesPerMs > this.#bounds.maxDowntimeMs) {
      this.#sendRound(dirtied);
      return;
    }
    this.round += 1;
    this.#isLastPass = true;
    this.#listener.lastPass();
    // The rate limit does not apply while the guest is stopped (QEMU, migration_completion).
    this.#send(dirtied, unlimitedBps, () => {
      this.#cancel = this.#timers.after(pace.deviceStateMs, () => {
        if (!this.#isStopped) this.#listener.sent();
      });
    });
  }

  /** A throttled guest dirties less memory in the same time. */
  #dirtied(ms: number): number {
    return this.#options.dirtiedBytes(ms * this.#cpuThrottle.guestShare);
  }

  #send(bytes: number, capBps: number, sent: () => void): void {
    this.#stream = this.#wire.send(this.#options.path, capBps, bytes, () => {
      if (this.#isStopped) return;
      this.#finishedBytes += bytes;
      this.#stream = undefined;
      sent();
    });
  }
}

/**
 * Rate of an unlimited transfer. It exceeds the capacity of all links, but is finite, so that a path without links also
 * takes time.
 */
export const unlimitedBps = 400e9;
const bitsPerByte = 8;
const msPerS = 1000;
