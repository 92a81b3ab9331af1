/**
 * Monitors a copy and controls its switch-over through the downtime limit and post-copy. If the hand-over of frames needs it, the limit stays too low
 * for a switch-over until frames go to both hosts.
 */
import {
  DowntimeLadder,
  EndlessWatch,
  StallWatch,
  heldDowntimeMs,
  holdLeftMs,
  isRateInflated,
  isRelayEnding,
  linkLimitMs,
  remeasureMs,
  usualDowntimeMs,
} from "@trunkline/migration";
import type { CopyCurve, CopyTracer } from "@trunkline/migration";
import type { MoveRequest } from "@trunkline/model";
import type { Clock, FrameHandover, Hypervisor, TransferProgress, World } from "@trunkline/ports";
import { unlessAborted } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import type { MoveObserver } from "../../state/move-observer.ts";
import { sentBytes } from "./sent-bytes.ts";
import { moveLimits } from "../limits.ts";

const limits = {
  progressMs: 250,
  shortestPauseMs: 5,
  /** Maximum delay of the switch-over while switches install the frame rules. This normally takes milliseconds. */
  shareFramesMs: 2_000,
} as const;

export interface CopyWatch {
  readonly tracer: CopyTracer;
  readonly curve: CopyCurve;
  observe: () => void;
  /** Called when the guest may be paused before the next poll. */
  readonly nearEnd: () => void;
}

export interface SteeredCopy {
  readonly world: World;
  readonly request: MoveRequest;
  readonly handover: FrameHandover | undefined;
  readonly observer: MoveObserver;
  readonly askForPostCopy: () => void;
  /** While this is true, the guest must stay on the source. */
  readonly mustWait?: () => boolean;
  readonly endCopy: (why: "endless" | "stalled") => void;
}

/**
 * Polls the progress with a timeout, because the source may hang during its last pass. Also polls when a round begins: later predictions use the figures of
 * the previous round.
 */
export async function steerCopy(copy: SteeredCopy, watch: CopyWatch, signal: AbortSignal): Promise<void> {
  const { world, request, observer } = copy;
  const source = world.hypervisor(request.source);
  const steer = new Steering(source, copy, watch.nearEnd);
  const endless = new EndlessWatch();
  const stall = new StallWatch();
  // A peer-to-peer migration reports no progress until the target has started QEMU.
  let last = request.driver === "client" ? { atMs: world.clock.nowMs(), elapsedMs: 0, sentBytes: 0 } : undefined;
  while (!signal.aborted) {
    const roundBegan = new AbortController();
    watch.observe = () => {
      roundBegan.abort();
    };
    const bounded = AbortSignal.any([signal, world.clock.deadline(moveLimits.progressDeadlineMs)]);
    const progress = await source.progress(request.vm, bounded);
    if (progress !== undefined && !signal.aborted) {
      watch.tracer.observe(progress);
      watch.curve.observe(progress);
      observer.progress(progress);
      await (copy.mustWait?.() === true ? steer.hold(bounded) : steer.observe(progress, bounded));
      // Compression by a relay does not make later rounds faster.
      const memorySentBytes = (isRelayed(request) ? progress.pageBytes : undefined) ?? progress.memorySentBytes;
      if (endless.observe({ ...progress, memorySentBytes }, watch.tracer.firstRoundBytes)) copy.endCopy("endless");
      last = { atMs: world.clock.nowMs(), elapsedMs: progress.elapsedMs, sentBytes: sentBytes(progress) };
    }
    // A source whose last pass is blocked answers no query, so its silence counts as a stall too.
    if (last !== undefined && stall.observe({ ...last, elapsedMs: last.elapsedMs + world.clock.nowMs() - last.atMs }))
      copy.endCopy("stalled");
    try {
      await world.clock.sleep(steer.takePauseMs(), AbortSignal.any([signal, roundBegan.signal]));
    } catch {
      // The wait was aborted because the move is over or a new round began.
    }
  }
}

const isRelayed = ({ plan }: MoveRequest): boolean => plan?.transport === "relay";

/** Limits the wait for switches, so that an unresponsive switch does not delay the switch-over. */
export async function sendToBothInTime(handover: FrameHandover, clock: Clock, signal: AbortSignal): Promise<void> {
  const bounded = AbortSignal.any([signal, clock.deadline(limits.shareFramesMs)]);
  try {
    await unlessAborted(handover.sendToBoth(bounded), bounded);
  } catch {
    // Ignore the error: the frame rules are installed again when the guest is paused.
  }
}

/**
 * Sets the downtime limit only while the copy runs, because libvirt then restores QEMU's own limit afterwards. A limit that is set before the copy would
 * remain if this process died, and later copies could not end (both observed with libvirt 9.0).
 */
class Steering {
  readonly #source: Hypervisor;
  readonly #clock: Clock;
  readonly #request: MoveRequest;
  readonly #handover: FrameHandover | undefined;
  readonly #ladder: DowntimeLadder | undefined;
  /** True until frames go to both hosts. QEMU must not pause the guest earlier. */
  #isHeld: boolean;
  /** True while the relay may compress, and QEMU has no limit of its own. */
  #isBehindRelay: boolean;
  /** When QEMU's limit to the rate of the link ends. */
  #linkLimitEndMs = Infinity;
  #pauseMs: number = limits.progressMs;
  #round = { number: 0, beganMs: 0 };
  readonly #nearEnd: () => void;
  /** Downtime limit that was set last. Undefined while QEMU uses its own limit. */
  #appliedMs: number | undefined;
  readonly #askForPostCopy: (() => void) | undefined;

  constructor(source: Hypervisor, { world, request, handover, askForPostCopy }: SteeredCopy, nearEnd: () => void) {
    this.#nearEnd = nearEnd;
    this.#source = source;
    this.#clock = world.clock;
    this.#request = request;
    this.#handover = handover;
    this.#isBehindRelay = isRelayed(request);
    const { plan } = request;
    if (plan?.downtimeRises === true) this.#ladder = new DowntimeLadder(plan.maxDowntimeMs, plan.firstDowntimeMs);
    this.#isHeld = handover?.needsHold === true && plan !== undefined;
    if (plan?.postCopy === "after-first-round") this.#askForPostCopy = askForPostCopy;
  }

  async observe(progress: TransferProgress, signal: AbortSignal): Promise<void> {
    const { elapsedMs, round, memoryRemainingBytes } = progress;
    const isTime = this.#askForPostCopy !== undefined && round > 1;
    if (this.#mustTakeOverLimit(progress) && !isTime) return await this.#holdForRelay(progress, signal);
    if (elapsedMs >= this.#linkLimitEndMs) await this.#forgetLink(signal);
    this.#ladder?.observe(elapsedMs, round, memoryRemainingBytes);
    if (round !== this.#round.number) this.#round = { number: round, beganMs: elapsedMs };
    const leftMs = holdLeftMs(progress, elapsedMs - this.#round.beganMs, this.#limitMs ?? usualDowntimeMs());
    // Without the hold, QEMU may pause the guest before the next poll.
    if (isTime || leftMs <= (this.#isHeld ? 0 : limits.progressMs)) this.#nearEnd();
    if (this.#isHeld && (isTime || leftMs === 0)) {
      if (this.#handover !== undefined) await sendToBothInTime(this.#handover, this.#clock, signal);
      this.#isHeld = false;
    }
    if (this.#isHeld) this.#pauseMs = Math.min(limits.progressMs, Math.max(limits.shortestPauseMs, Math.ceil(leftMs)));
    if (isTime) this.#askForPostCopy?.();
    await this.#apply(this.#isHeld ? heldDowntimeMs : this.#limitMs, signal);
  }

  async hold(signal: AbortSignal): Promise<void> {
    await this.#apply(heldDowntimeMs, signal);
  }

  /** Only QEMU lifts a rate limit for the pause, and compression makes the link seem faster to QEMU than it is. */
  #mustTakeOverLimit(progress: TransferProgress): boolean {
    return this.#isBehindRelay && (this.#request.plan?.rateBps !== undefined || isRateInflated(progress));
  }

  async #holdForRelay(progress: TransferProgress, signal: AbortSignal): Promise<void> {
    await this.hold(signal);
    if (!isRelayEnding(progress)) return;
    this.#nearEnd();
    try {
      await this.#source.tune(this.#request.vm, { isEnding: true }, signal);
      await this.#clock.sleep(remeasureMs, signal);
      this.#isBehindRelay = false;
      this.#linkLimitEndMs = progress.elapsedMs + linkLimitMs;
      this.#pauseMs = 0;
    } catch {
      // Ignore the error: either the copy is over, or the next poll tries again.
    }
  }

  async #forgetLink(signal: AbortSignal): Promise<void> {
    if ((await tryRead(this.#source.tune(this.#request.vm, { forgetsLink: true }, signal))).known)
      this.#linkLimitEndMs = Infinity;
  }

  /** Time until the next poll. It is shorter than usual if the last poll expects the end of the hold. */
  takePauseMs(): number {
    const pauseMs = this.#pauseMs;
    this.#pauseMs = limits.progressMs;
    return pauseMs;
  }

  get #limitMs(): number | undefined {
    return this.#ladder?.limitMs ?? this.#request.plan?.maxDowntimeMs;
  }

  async #apply(maxDowntimeMs: number | undefined, signal: AbortSignal): Promise<void> {
    if (maxDowntimeMs === undefined || maxDowntimeMs === this.#appliedMs) return;
    try {
      await this.#source.tune(this.#request.vm, { maxDowntimeMs }, signal);
      this.#appliedMs = maxDowntimeMs;
    } catch {
      // Ignore the error: either the copy is over, or the next poll sets the limit again.
    }
  }
}
