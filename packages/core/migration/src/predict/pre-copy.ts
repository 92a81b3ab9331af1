/**
 * The rounds of a pre-copy, as QEMU makes them (migration/migration.c and migration/ram.c of 7.2; the loop of 9.0 is
 * the same).
 *
 * A round sends the memory that was dirty at its beginning, until the rest would fit into the downtime limit at the
 * current rate. Then QEMU reads the dirty bitmap again. If the dirty memory now fits, QEMU pauses the guest and sends
 * the rest as fast as the link allows. Otherwise, the next round begins. QEMU keeps its rate by pausing in each tenth
 * of a second after sending the allowed amount, and checks the rest only then. So rounds last whole tenths
 * (rate-shares.ts).
 *
 * Auto-converge throttles the guest: if it dirties more than a certain share of the sent memory in two measurements,
 * it loses a share of its CPU time. This share grows step by step.
 */
import { assert } from "@trunkline/model";
import type { AutoConverge } from "@trunkline/model";
import { limits } from "../limits.ts";
import { dirtiedWithin } from "./dirty-curve.ts";
import type { DirtyCurve } from "./dirty-curve.ts";
import { DowntimeLadder } from "./downtime-ladder.ts";
import { EndlessWatch } from "./endless-copy.ts";
import { RateShares } from "./rate-shares.ts";

/**
 * Models how much of a guest's memory is dirty in each round of a copy.
 *
 * QEMU sends pages in the order of their addresses, whether the guest uses them or not. If a round sends one third of
 * the dirty pages, one third of all memory was last sent in this round. Of memory with this age, the guest has
 * dirtied as much as it writes to within that time. The curve of dirtied memory over time is therefore sufficient,
 * without data about single pages.
 */
class CopiedMemory {
  readonly #bytes: number;
  readonly #dirty: DirtyCurve;
  /** Share of all memory that was never sent. */
  #unsent = 1;
  #parts: readonly Part[] = [];
  dirtyBytes: number;

  constructor(bytes: number, dirty: DirtyCurve) {
    this.#bytes = bytes;
    this.#dirty = dirty;
    this.dirtyBytes = bytes;
  }

  /**
   * Part of the dirty memory was sent, and QEMU reads the dirty bitmap again.
   *
   * @param ranMs running time of the guest during the round. @returns bytes that were clean before.
   */
  round(sentBytes: number, ranMs: number): number {
    const left = this.dirtyBytes - sentBytes;
    const leftShare = this.dirtyBytes === 0 ? 0 : left / this.dirtyBytes;
    this.#unsent *= leftShare;
    this.#parts = [
      // QEMU clears the dirty bitmap when a round begins, so all pages of the round have the same age.
      { share: 1 - leftShare, ageMs: ranMs },
      ...this.#parts.map(({ share, ageMs }) => ({ share: share * leftShare, ageMs: ageMs + ranMs })),
    ].filter(({ share }) => share > negligible);
    this.dirtyBytes = this.#parts.reduce(
      (sum, { share, ageMs }) => sum + share * Math.min(this.#bytes, dirtiedWithin(this.#dirty, ageMs)),
      this.#unsent * this.#bytes,
    );
    return Math.max(0, this.dirtyBytes - left);
  }
}

interface Part {
  readonly share: number;
  readonly ageMs: number;
}

const negligible = 1e-4;

export interface PreCopyInput {
  /** The memory that the first round sends: pages that are not empty. */
  readonly memoryBytes: number;
  /** The same memory before compression. Default: `memoryBytes`. */
  readonly usedBytes?: number;
  readonly dirty: DirtyCurve;
  readonly bytesPerMs: number;
  /** Rate while the guest is paused. The rate limit does not apply then. */
  readonly stoppedBytesPerMs: number;
  readonly maxDowntimeMs: number;
  /** The limit starts low and rises to `maxDowntimeMs` if necessary (downtime-ladder.ts). */
  readonly downtimeRises?: boolean;
  readonly firstDowntimeMs?: number;
  readonly autoConverge?: AutoConverge;
  /** Share of the available CPU time that the vCPUs use. Absent: all of it. */
  readonly cpuShare?: number;
  /** From the second round on, QEMU also checks the throttle within long rounds. */
  readonly checksWithinRounds?: boolean | undefined;
}

export interface PreCopyRun {
  readonly converges: boolean;
  readonly copyMs: number;
  readonly stoppedMs: number;
  readonly bytes: number;
  readonly rounds: number;
  readonly throttle: number;
}

export function runPreCopy(input: PreCopyInput): PreCopyRun {
  const { memoryBytes, bytesPerMs, stoppedBytesPerMs, maxDowntimeMs, downtimeRises = false } = input;
  assert(bytesPerMs > 0 && stoppedBytesPerMs > 0, "the transfer rate must be above zero");
  const ladder = new DowntimeLadder(maxDowntimeMs, input.firstDowntimeMs);
  const limitMs = (): number => (downtimeRises ? ladder.limitMs : maxDowntimeMs);
  const cpu = new CpuThrottle(input.autoConverge, input.cpuShare);
  const memory = new CopiedMemory(memoryBytes, input.dirty);
  const shares = new RateShares(bytesPerMs, stoppedBytesPerMs);
  const endless = new EndlessWatch();
  let isCancelled = false;
  let [sent, copyMs, rounds] = [0, 0, 1];
  let [leastDirty, leastAt] = [Number.POSITIVE_INFINITY, rounds];
  while (memory.dirtyBytes > bytesPerMs * limitMs() && rounds < limits.predictedRounds) {
    const isChecked = input.checksWithinRounds === true && rounds > 1 && rounds < mostChecks && cpu.canGrow;
    const leftAtCheck = isChecked ? memory.dirtyBytes - bytesPerMs * checkMs : 0;
    const round = shares.send(memory.dirtyBytes, Math.max(bytesPerMs * limitMs(), leftAtCheck));
    const dirtied = memory.round(round.bytes, round.ms * cpu.guestShare);
    sent += round.bytes;
    copyMs += round.ms;
    rounds += 1;
    const hasSlowed = cpu.observe(round.ms, dirtied, round.bytes);
    isCancelled = endless.observe(
      { elapsedMs: copyMs, memorySentBytes: sent, throttle: cpu.throttle },
      input.usedBytes ?? memoryBytes,
    );
    if (isCancelled) break;
    const hasStepped = downtimeRises && ladder.observe(copyMs, rounds, memory.dirtyBytes);
    const mayChange = hasSlowed || cpu.canGrow || hasStepped || (downtimeRises && ladder.canGrow);
    if (mayChange || memory.dirtyBytes < leastDirty * progressRatio)
      [leastDirty, leastAt] = [memory.dirtyBytes, rounds];
    // The copy does not converge: each round dirties as much as the previous one.
    if (rounds - leastAt > roundsWithoutProgress) break;
  }
  return {
    converges: !isCancelled && memory.dirtyBytes <= bytesPerMs * limitMs(),
    copyMs,
    stoppedMs: memory.dirtyBytes / stoppedBytesPerMs,
    bytes: sent + memory.dirtyBytes,
    rounds: rounds + 1,
    throttle: cpu.throttle,
  };
}

/**
 * Sends one round. Then the guest continues on the target, and the memory that it dirtied is sent without a rate
 * limit.
 */
export function runPostCopy(input: PreCopyInput): PreCopyRun {
  const { memoryBytes, bytesPerMs, stoppedBytesPerMs, dirty } = input;
  assert(bytesPerMs > 0 && stoppedBytesPerMs > 0, "the transfer rate must be above zero");
  const roundMs = memoryBytes / bytesPerMs;
  const left = Math.min(memoryBytes, dirtiedWithin(dirty, roundMs));
  const copyMs = roundMs + left / stoppedBytesPerMs;
  return { converges: true, copyMs, stoppedMs: 0, bytes: memoryBytes + left, rounds: 2, throttle: 0 };
}

/**
 * Models how QEMU's auto-converge throttles a guest. Without settings, it never does. Throttling first takes the idle
 * time of a guest. The guest writes less only when it has less CPU time than it needs.
 */
export class CpuThrottle {
  readonly #settings: AutoConverge | undefined;
  readonly #cpuShare: number;
  #sinceSampleMs = 0;
  #dirtied = 0;
  #sent = 0;
  #times = 0;
  throttle = 0;

  constructor(settings: AutoConverge | undefined, cpuShare = 1) {
    assert(cpuShare > 0 && cpuShare <= 1, "the CPU share must be above 0 and at most 1");
    this.#settings = settings;
    this.#cpuShare = cpuShare;
  }

  get guestShare(): number {
    return Math.min(1, (1 - this.throttle / 100) / this.#cpuShare);
  }

  get canGrow(): boolean {
    return this.#settings !== undefined && this.throttle < throttleMax;
  }

  observe(ms: number, dirtied: number, sent: number): boolean {
    this.#sinceSampleMs += ms;
    this.#dirtied += dirtied;
    this.#sent += sent;
    if (this.#settings === undefined || this.#sinceSampleMs < pollMs) return false;
    const isTooMuch = this.#dirtied > (this.#sent * (this.#settings.share ?? defaultThrottleTrigger)) / 100;
    [this.#sinceSampleMs, this.#dirtied, this.#sent] = [0, 0, 0];
    this.#times = isTooMuch ? this.#times + 1 : this.#times;
    if (this.#times < readingsBeforeThrottle || !this.canGrow) return false;
    this.#times = 0;
    const { initial, increment } = this.#settings;
    this.throttle = Math.min(throttleMax, this.throttle === 0 ? initial : this.throttle + increment);
    return true;
  }
}

/** After this many rounds without a new minimum of dirty memory, the copy counts as not converging. */
const roundsWithoutProgress = 40;
const progressRatio = 0.9999;
/**
 * Percentage of the sent memory that a guest may dirty before it is throttled (QEMU's default for
 * `throttle-trigger-threshold`).
 */
export const defaultThrottleTrigger = 50;
/** QEMU throttles after two measurements above the threshold, a second apart, to 99 % at most (`max-cpu-throttle`). */
const readingsBeforeThrottle = 2;
const throttleMax = 99;
const pollMs = 1000;
/** Interval of the checks within a round (QEMU 10.0, migration/cpu-throttle.c). Each one counts as a new round. */
const checkMs = 5000;
/** Bounds the work of the model. The throttle needs only 18 checks to reach its maximum. */
const mostChecks = 200;
