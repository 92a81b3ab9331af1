/**
 * Runs one move: gives events to the state machine, writes each state to the journal, then carries out its effects.
 *
 * INVARIANTS
 * - No effect runs whose state is not in the journal.
 * - Events are handled one at a time. Effects run beside the loop and end with an event, so a copy can be cancelled.
 */
import { setMaxListeners } from "node:events";
import { CopyCurve, CopyTracer, canGiveUp, initialState, isAtRest, isCancellable, step } from "@trunkline/migration";
import type { MoveEvent, MovePhase, MoveState } from "@trunkline/migration";
import type { CopyPoint, CopyTrace, MoveFailure, TransferFigures, VmDisk } from "@trunkline/model";
import type { FrameHandover, HypervisorEvent } from "@trunkline/ports";
import type { VerificationResult, Verification } from "../verify/verification.ts";
import { DiskRoomWatch } from "../../disks/disk-room-watch.ts";
import { placeOfCopy } from "../../facts/disks/planned-copies.ts";
import { EffectRunner } from "./effects.ts";
import type { EffectOptions } from "./effects.ts";
import type { VolumeOutcomes } from "./make-volumes.ts";
import type { MoveObserver } from "../../state/move-observer.ts";
import { sendToBothInTime, steerCopy } from "./steer-copy.ts";
import type { CopyWatch } from "./steer-copy.ts";
import { TargetStorage } from "./target-storage.ts";
import type { TargetWatch } from "./target-storage.ts";
import { controllerLimits } from "../../limits.ts";

/** Event queue for one reader. After `fail`, every `take` rejects. */
class Mailbox<T> {
  readonly #letters: T[] = [];
  #wake: (() => void) | undefined;
  #defect: { readonly error: unknown } | undefined;

  put(letter: T): void {
    this.#letters.push(letter);
    this.#wake?.();
  }

  fail(error: unknown): void {
    this.#defect ??= { error };
    this.#wake?.();
  }

  async take(): Promise<T> {
    for (;;) {
      if (this.#defect !== undefined) throw this.#defect.error;
      const letter = this.#letters.shift();
      if (letter !== undefined) return letter;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}

/** Why Trunkline cancelled the move: its deadline passed, its copy did not converge, or the target received no more data or lost its storage or network. */
export type AutoCancelReason = "deadline" | "endless" | "stalled" | "storage" | "network";

const targetFaults: Readonly<Partial<Record<AutoCancelReason, string>>> = {
  stalled: "receives no more data",
  storage: "cannot read the VM's disks",
  network: "may have lost a network of the VM",
};

export interface MoveRun {
  readonly state: MoveState;
  readonly verified: VerificationResult | undefined;
  readonly definition: EffectRunner["definition"];
  readonly volumes: VolumeOutcomes;
  readonly figures: TransferFigures | undefined;
  readonly copy: CopyTrace | undefined;
  readonly curve: readonly CopyPoint[];
  readonly encryption: EffectRunner["encryption"];
  /** Set if the memory travelled without the transport of the plan. */
  readonly transportProblem?: string | undefined;
  readonly guardProblem?: string | undefined;
  readonly relayedBytes?: number | undefined;
  readonly autoCancelReason: AutoCancelReason | undefined;
  /** Set if the move was cancelled because a storage pool of the target was nearly full. */
  readonly roomFailure?: MoveFailure | undefined;
  /** Time from the first event to the end of Confirm, without the verification. */
  readonly moveMs: number;
  readonly phases: Readonly<Record<string, number>>;
}

export interface RunOptions extends EffectOptions {
  /** Forwards frames to the target during the switch-over. The caller removes the hand-over after the move. */
  readonly handover: FrameHandover | undefined;
  readonly observer: MoveObserver;
  /** Aborting requests a cancellation. The result still arrives when the move is over. */
  readonly cancel: AbortSignal;
  /** Aborting makes the run reject at once. The move is then settled from the journal, as after a crash. */
  readonly leave?: AbortSignal;
  /** The VM's disks, whose storage the target must keep during the copy. */
  readonly disks?: readonly VmDisk[];
  readonly network?: TargetWatch;
  readonly resumeFrom?: MoveState;
}

export async function runStateMachine(options: RunOptions): Promise<MoveRun> {
  const { world, journal, request, verification, observer } = options;
  const mailbox = new Mailbox<MoveEvent>();
  let verifying: Verification | undefined;
  verification?.then(
    (listening) => {
      verifying = listening;
    },
    () => undefined,
  );
  const effects = new EffectRunner(options);
  const abortController = new AbortController();
  setMaxListeners(controllerLimits.concurrentQuestions, abortController.signal);
  const timeline = new Timeline(() => world.clock.nowMs());
  const seen: Seen = {
    figures: undefined,
    tracer: new CopyTracer(request.plan?.transport === "zstd" || request.plan?.transport === "relay"),
    curve: new CopyCurve(),
    observe: () => undefined,
    nearEnd: () => {
      verifying?.watchClosely();
      options.handover?.expectPause();
    },
  };

  const stopWatching = await watchHosts(options, mailbox, seen, abortController.signal);
  const onCancel = (): void => {
    mailbox.put({ kind: "cancel-requested" });
    effects.cancelled.abort();
  };
  options.cancel.addEventListener("abort", onCancel, { once: true });
  const onLeave = (): void => mailbox.fail(options.leave?.reason);
  options.leave?.addEventListener("abort", onLeave, { once: true });
  const needs = new Map<AutoCancelReason, TargetWatch>([
    ["storage", new TargetStorage(world, request, options.disks ?? [])],
    ...(options.network === undefined ? [] : [["network", options.network] as const]),
  ]);
  const mustWait = (): boolean => effects.awaitsVerdict || [...needs.values()].some(({ isInDoubt }) => isInDoubt);

  const isCopying = (): boolean => state.phase === "copying";

  const askForPostCopy = (): void => {
    mailbox.put({ kind: "post-copy-requested" });
  };
  const autoCancel: { for?: MoveRun["autoCancelReason"]; room?: MoveFailure } = {};
  const endCopy = (why: AutoCancelReason): void => {
    const hasTargetFailed = why in targetFaults;
    if (hasTargetFailed && canGiveUp(state)) {
      autoCancel.for ??= why;
      mailbox.put({ kind: "target-given-up" });
      return;
    }
    // No post-copy to a failed target: the guest would wait forever for its memory pages or its disk.
    if (request.plan?.postCopy === "at-deadline" && state.phase === "copying" && !hasTargetFailed && !mustWait()) {
      void sendFramesToBoth().then(askForPostCopy);
      return;
    }
    if (autoCancel.for !== undefined || !isCancellable(state)) return;
    autoCancel.for = why;
    onCancel();
  };
  void whenTimeIsUp(options, abortController.signal).then((isUp) => {
    if (isUp) endCopy("deadline");
  });
  const watchRoom = async (): Promise<void> => {
    const places = (request.plan?.disks ?? []).map(placeOfCopy);
    const failure = await new DiskRoomWatch(world, request.target, places).untilFull(abortController.signal);
    if (failure === undefined || autoCancel.for !== undefined || !isCancellable(state)) return;
    autoCancel.room = failure;
    onCancel();
  };
  const sendFramesToBoth = async (): Promise<void> => {
    if (options.handover?.needsHold === true)
      await sendToBothInTime(options.handover, world.clock, abortController.signal);
  };

  let state = options.resumeFrom ?? initialState(request.driver);
  let poller: Promise<void> = Promise.resolve();
  let isPolling = false;
  mailbox.put(options.resumeFrom === undefined ? { kind: "start" } : { kind: "restarted" });
  if (options.cancel.aborted) onCancel();
  if (options.leave?.aborted === true) onLeave();
  try {
    // Runs at least once: an unsettled move counts as at rest, and `restarted` makes it ask both hosts again.
    do {
      const event = await mailbox.take();
      if (event.kind === "target-resumed") verifying?.guestResumed();
      if (event.kind === "cancel-requested" && !isCancellable(state))
        observer.remark("the migration is at its switchover and can no longer be cancelled");
      const next = step(state, event);
      if (next.state !== state || next.effects.length > 0) {
        if (next.state.phase !== state.phase) timeline.enter(next.state.phase);
        state = next.state;
        await journal.append(request.id, event, state);
        observer.phase(state.phase, state);
        if (event.kind === "target-given-up")
          observer.remark(
            `${request.target} ${targetFaults[autoCancel.for ?? "stalled"]}, so the migration is being cancelled`,
          );
      }
      for (const effect of next.effects)
        void effects.run(effect, abortController.signal).then(
          async (result) => {
            // The downtime limit cannot hold back a guest that writes no memory.
            for (const [why, need] of result?.kind === "performed" ? needs : [])
              if (canGiveUp(state) && need.isInDoubt) {
                observer.remark(`the switch-over waits for a test of the ${why} of ${request.target}`);
                if (await need.isLost()) endCopy(why);
              }
            if (result !== undefined) mailbox.put(result);
          },
          (error: unknown) => {
            mailbox.fail(error);
          },
        );
      if (state.phase === "copying" && !isPolling) {
        isPolling = true;
        watchRoom().catch((error: unknown) => mailbox.fail(error));
        if (request.guest === "off") continue;
        if (request.driver === "client") void options.handover?.prepare(abortController.signal);
        for (const [why, need] of needs)
          need
            .watch(() => endCopy(why), abortController.signal, isCopying)
            .catch((error: unknown) => mailbox.fail(error));
        poller = steerCopy({ ...options, askForPostCopy, endCopy, mustWait }, seen, abortController.signal);
      }
    } while (!isAtRest(state));
    timeline.leave();
    const { phases } = timeline;
    const { verified, definition, encryption, transportProblem, guardProblem, relayedBytes, volumes } = effects;
    const trace = seen.tracer.trace();
    // A copy without the planned compression must not teach that the memory is incompressible.
    const copy = trace && transportProblem !== undefined ? { ...trace, compressedBytes: undefined } : trace;
    const { figures } = seen;
    return {
      state,
      verified,
      definition,
      volumes,
      figures,
      copy,
      curve: seen.curve.points(),
      encryption,
      transportProblem,
      guardProblem,
      relayedBytes,
      autoCancelReason: autoCancel.for,
      roomFailure: autoCancel.room,
      moveMs: timeline.moveMs,
      phases,
    };
  } catch (error) {
    // The journal failed, or this is a defect: cancels the transfer if possible. If the target was told to run, it keeps the VM, the source stays paused, and
    // both hosts are asked later.
    if (!mayBeInPostCopy(state) && options.leave?.aborted !== true)
      await effects.run({ kind: "unwind" }, abortController.signal);
    throw error;
  } finally {
    abortController.abort();
    options.cancel.removeEventListener("abort", onCancel);
    options.leave?.removeEventListener("abort", onLeave);
    stopWatching();
    await Promise.all([effects.close(), poller]);
  }
}

/** True if the move may be in post-copy. Cancelling it then would destroy the copy with the newer memory. */
const mayBeInPostCopy = (state: MoveState): boolean => "postCopy" in state && state.postCopy === true;

/** @returns false if the move ended first or has no deadline. Settling an interrupted move has no deadline. */
async function whenTimeIsUp({ world, request, resumeFrom }: RunOptions, stopSignal: AbortSignal): Promise<boolean> {
  if (request.deadlineMs === undefined || resumeFrom !== undefined) return false;
  try {
    await world.clock.sleep(request.deadlineMs, stopSignal);
    return true;
  } catch {
    return false;
  }
}

interface Seen extends CopyWatch {
  figures: TransferFigures | undefined;
}

/** Subscribes to the events of both hosts. The move also works without events, because both hosts are asked at the end. */
async function watchHosts(
  { world, request, observer, handover }: RunOptions,
  mailbox: Mailbox<MoveEvent>,
  seen: Seen,
  signal: AbortSignal,
): Promise<() => void> {
  const stops = await Promise.all(
    (["source", "target"] as const).map(async (side) => {
      try {
        return await world.hypervisor(request[side]).watch((event) => {
          if (event.kind === "connection-lost") {
            observer.remark(`${request[side]}: ${event.why}`);
            return;
          }
          if (event.vm !== request.vm) return;
          if (handover !== undefined) steerFrames(handover, side, event, signal);
          // A copy that ends in its first round never reports a second round.
          if (side === "source" && event.kind === "suspended") seen.nearEnd();
          if (side === "source" && event.kind === "suspended" && event.byMigration)
            mailbox.put({ kind: "source-suspended" });
          if (side === "target" && event.kind === "resumed") mailbox.put({ kind: "target-resumed" });
          if (side === "source" && event.kind === "round") seen.observe();
          if (side === "source" && event.kind === "transfer-completed") seen.figures = event.figures;
        }, signal);
      } catch {
        observer.remark(`could not monitor ${request[side]}`);
        return () => undefined;
      }
    }),
  );
  return () => {
    for (const stop of stops) stop();
  };
}

/**
 * Controls the frame hand-over directly from host events, not through the journal: each millisecond may lose frames, and the hand-over does not affect where
 * the VM runs.
 */
function steerFrames(
  handover: FrameHandover,
  side: "source" | "target",
  event: HypervisorEvent,
  signal: AbortSignal,
): void {
  // QEMU has started on the target, so its port is on the switch. Only peer-to-peer migrations depend on this event.
  if (side === "target" && event.kind === "started") void handover.prepare(signal);
  if (side === "source" && event.kind === "suspended" && event.byMigration) void handover.sendToBoth(signal);
  if (side === "target" && event.kind === "resumed") handover.sendToTarget();
  if (side === "source" && event.kind === "resumed") handover.sendToSource();
}

/** Excludes the verification. */
class Timeline {
  readonly #nowMs: () => number;
  readonly #startedMs: number;
  readonly phases: Record<string, number> = {};
  #phase: string = "queued";
  #sinceMs: number;
  #movedMs: number | undefined;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#startedMs = nowMs();
    this.#sinceMs = this.#startedMs;
  }

  get moveMs(): number {
    return Math.round((this.#movedMs ?? this.#nowMs()) - this.#startedMs);
  }

  enter(phase: MovePhase): void {
    this.leave();
    this.#phase = phase;
    if (phase === "announcing") this.#movedMs ??= this.#nowMs();
  }

  leave(): void {
    const now = this.#nowMs();
    const spent = (this.phases[this.#phase] ?? 0) + now - this.#sinceMs;
    this.phases[this.#phase] = Math.round(spent * 10) / 10;
    this.#sinceMs = now;
  }
}
