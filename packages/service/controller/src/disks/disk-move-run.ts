/** Runs one disk move: gives events to the state machine, stores each state, then carries out its effect. */
import { isDiskMoveAtSwitch, isDiskMoveCancellable, isDiskMoveOver, stepDiskMove } from "@trunkline/migration";
import type { DiskMoveEffect, DiskMoveEvent } from "@trunkline/migration";
import type { DiskMoveReport, MoveFailure } from "@trunkline/model";
import { msSince } from "@trunkline/ports";
import type { DiskCopyProgress, JournalDiskMove } from "@trunkline/ports";
import { DiskCopyPace } from "./disk-copy-pace.ts";
import { DiskEffects } from "./disk-move-effects.ts";
import type { DiskEffectsOptions } from "./disk-move-effects.ts";
import type { JudgedDiskMove } from "./disk-move-judge.ts";
import { diskMoveReport } from "./disk-move-report.ts";
import { DiskRoomWatch } from "./disk-room-watch.ts";
import { DiskWriteWatch } from "./disk-write-watch.ts";

export interface DiskMoveRunOptions extends Omit<DiskEffectsOptions, "request" | "copies" | "isSwitchOrdered"> {
  readonly move: JournalDiskMove;
  /** Absent if another process began the disk move. */
  readonly judged?: JudgedDiskMove;
  readonly onProgress: (progress: DiskCopyProgress) => void;
}

export class DiskMoveRun {
  move: JournalDiskMove;
  readonly #options: DiskMoveRunOptions;
  readonly #effects: DiskEffects;
  readonly #room: DiskRoomWatch;
  readonly #writes: DiskWriteWatch;
  readonly #pace: DiskCopyPace;
  #progress: DiskCopyProgress | undefined;
  #cancel: (DiskMoveEvent & { readonly kind: "cancel-requested" }) | undefined;

  constructor(options: DiskMoveRunOptions) {
    const { move, onProgress } = options;
    this.#options = options;
    this.move = move;
    this.#pace = new DiskCopyPace(options.world, move.request, options.judged === undefined);
    const copies = (progress: DiskCopyProgress): void => {
      this.#progress = progress;
      onProgress(progress);
    };
    const isSwitchOrdered = (): boolean => "attempt" in this.move.state && this.move.state.attempt > 0;
    this.#effects = new DiskEffects({ ...options, request: move.request, copies, isSwitchOrdered });
    this.#room = new DiskRoomWatch(options.world, move.request.host, [move.request.plan.to]);
    this.#writes = new DiskWriteWatch(options.world, move.request);
  }

  /** @returns false if the VM may already use the new image. */
  cancel(failure?: MoveFailure): boolean {
    if (!isDiskMoveCancellable(this.move.state)) return false;
    this.#cancel ??= { kind: "cancel-requested", failure };
    this.#effects.wake();
    return true;
  }

  /** Queries the host at once, because something has changed there. */
  wake(): void {
    this.#effects.wake();
  }

  /** @throws host.unreachable, host.failed. */
  async limitRate(rateBps: number): Promise<void> {
    await this.#pace.ask(rateBps, this.move.state.phase === "copying", this.#options.signal);
  }

  /** Resolves with the report. Rejects if the controller stops or the store fails: then another run continues. */
  async toEnd(first: DiskMoveEvent): Promise<DiskMoveReport> {
    let event = first;
    for (;;) {
      this.#options.signal.throwIfAborted();
      if (!isDiskMoveAtSwitch(this.move.state)) this.#options.leaving.throwIfAborted();
      this.#cancelLate();
      if (this.move.state.phase === "copying") {
        const failure = await this.#room.observe(this.#options.signal);
        if (failure !== undefined) this.cancel(failure);
      }
      if (this.move.state.phase === "copying" && this.move.request.plan.offline === undefined) {
        await this.#pace.observe(this.#progress, this.#options.signal);
        if (await this.#writes.observe(this.#progress, this.#options.signal)) await this.#take({ kind: "outrun" });
      }
      if (this.#cancel !== undefined) {
        const cancel = this.#cancel;
        this.#cancel = undefined;
        await this.#take(cancel);
      }
      const effect = await this.#take(event);
      if (this.move.report !== null) return this.move.report;
      event = effect === undefined ? { kind: "tried" } : await this.#effects.run(effect, this.#pace.order);
    }
  }

  #cancelLate(): void {
    const { request, steps, state } = this.move;
    const begun = steps.find(({ phase }) => phase === "copying");
    if (request.deadlineMs === undefined || begun === undefined || state.phase !== "copying") return;
    if (msSince(this.#options.world.clock, begun.at) < request.deadlineMs) return;
    const message = `the copy did not end within ${request.deadlineMs / 1_000} s. The VM still uses its old disk`;
    this.cancel({ code: "move.deadline", message });
  }

  async #take(event: DiskMoveEvent): Promise<DiskMoveEffect | undefined> {
    const { state, effects } = stepDiskMove(this.move.state, event);
    if (state !== this.move.state) {
      const { world, store, judged } = this.#options;
      const at = world.clock.timestamp();
      const asked = this.move.request;
      const isSynchronous = "synchronousWrites" in state && state.synchronousWrites === "used";
      const request = isSynchronous ? { ...asked, plan: { ...asked.plan, synchronousWrites: true } } : asked;
      const steps = [...this.move.steps, { at, event: event.kind, phase: state.phase }];
      const { pauseMs } = this.#effects;
      const { fullSpeedMs } = this.#pace;
      const reportInput = { request, state, judged, steps, pauseMs, fullSpeedMs };
      const report = isDiskMoveOver(state) ? diskMoveReport(reportInput) : null;
      const next = { ...this.move, request, state, steps, changedAt: at, report };
      await store.disks.putMove(next);
      this.move = next;
    }
    return effects[0];
  }
}
