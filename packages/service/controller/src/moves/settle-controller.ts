/**
 * Settles interrupted moves: their process died, the store failed, or a host was unreachable. Asks both hosts at increasing intervals until their answers are
 * conclusive. A move that was interrupted after its last state only gets its report.
 */
import { initialState, isOver } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { HostName, MoveId, MoveReport, MoveRequest } from "@trunkline/model";
import type { Journal, JournalMove } from "@trunkline/ports";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { MoveObserver } from "../state/move-observer.ts";
import { cleanUpDisks } from "./copy/clean-up-disks.ts";
import { settleInterrupted } from "./copy/transfer-and-verify.ts";
import { interruptedMove } from "../state/unfinished-moves.ts";
import type { InterruptedMove, UnfinishedMoves } from "../state/unfinished-moves.ts";
import type { MoveEvents } from "../state/move-events.ts";
import { runManagedMove } from "./managed/run-managed.ts";
import { reportOf } from "./report.ts";

const limits = {
  /** Delay before both hosts are asked again. When a host reconnects, its moves are due at once. */
  settleAgainMs: 15_000,
  /** While the answers stay the same, the delay between full attempts doubles, because each writes about sixty records. */
  settleAgainDoublings: 6,
} as const;

export interface SettleControllerOptions {
  readonly world: InformedWorld;
  readonly journal: Journal;
  readonly unfinished: UnfinishedMoves;
  readonly moveEvents: MoveEvents;
  readonly refreshHosts: (hosts: readonly HostName[]) => Promise<void>;
  readonly onReport: (report: MoveReport, request: MoveRequest) => void;
  readonly fileLeft: MoveObserver["fileLeft"];
  readonly leave: AbortSignal;
}

export class SettleController {
  readonly #options: SettleControllerOptions;
  /** The answers of both hosts before the last attempt, and when the next one is due if they stay the same. */
  readonly #attempts = new WeakMap<InterruptedMove, { readonly answers: string | undefined; readonly dueMs: number }>();

  constructor(options: SettleControllerOptions) {
    this.#options = options;
  }

  take(move: JournalMove): void {
    this.#options.unfinished.interrupted.set(move.request.id, interruptedMove(move));
  }

  /** Continues from the state in the journal. If the journal cannot be read now, it is read again before the hosts are asked. */
  async takeInterrupted(id: MoveId, request: MoveRequest): Promise<void> {
    const { journal, unfinished, moveEvents, world } = this.#options;
    const againAtMs = world.clock.nowMs() + limits.settleAgainMs;
    const unread = { request, state: initialState(request.driver), report: null, createdAt: "", changedAt: "" };
    try {
      const move = await journal.findMove(id);
      if (move !== undefined && !isReported(move))
        unfinished.interrupted.set(id, { ...interruptedMove(move), againAtMs });
    } catch (error) {
      moveEvents.warn(`could not read the journal: ${messageOf(error)}`, request);
      unfinished.interrupted.set(id, { ...interruptedMove(unread), againAtMs });
    }
  }

  /**
   * Removes or lists the disk files that a finished migration has left, and writes its report.
   * @param mayRemove false for a migration of another cluster, whose files must stay.
   */
  async addMissingReport(
    { request, state, predicted }: Pick<InterruptedMove, "request" | "state" | "predicted">,
    mayRemove: boolean,
  ): Promise<MoveReport> {
    const { world, journal, fileLeft } = this.#options;
    const after =
      mayRemove || state.phase === "completed"
        ? await cleanUpDisks(world, journal, request, { state, volumes: new Map() }, fileLeft)
        : [];
    const report = reportOf({ request, checks: [], predicted, state, after });
    await journal.addReport(request.id, report);
    return report;
  }

  hostCameBack(host: HostName): void {
    for (const move of this.#options.unfinished.interrupted.values())
      if (move.request.source === host || move.request.target === host) {
        move.againAtMs = 0;
        this.#attempts.delete(move);
      }
  }

  begin(): readonly Promise<void>[] {
    const nowMs = this.#options.world.clock.nowMs();
    const due = [...this.#options.unfinished.interrupted.values()].filter(
      (move) => !move.isBeingSettled && move.againAtMs <= nowMs,
    );
    return due.map(async (move) => {
      move.isBeingSettled = true;
      await this.#settle(move);
    });
  }

  async #settle(move: InterruptedMove): Promise<void> {
    const { unfinished, moveEvents, refreshHosts, world } = this.#options;
    const { request } = move;
    try {
      if (!(await this.#beginsAttempt(move))) return;
      const isSettled = await this.#ask(move);
      await refreshHosts([request.source, request.target]);
      if (isSettled) unfinished.interrupted.delete(request.id);
    } catch (error) {
      moveEvents.warn(
        `could not find out the result of the migration of ${request.vmName}: ${messageOf(error)}`,
        request,
      );
    } finally {
      move.againAtMs = world.clock.nowMs() + limits.settleAgainMs;
      move.isBeingSettled = false;
    }
  }

  async #ask(move: InterruptedMove): Promise<boolean> {
    const { journal, moveEvents, onReport } = this.#options;
    const { request } = move;
    // The journal may be newer than the state in memory.
    const stored = await journal.findMove(request.id);
    if (stored !== undefined && isReported(stored)) return true;
    move.state = stored?.state ?? move.state;
    const report = await (isOver(move.state) ? this.addMissingReport(move, true) : this.#resume(move));
    move.state = (await journal.findMove(request.id))?.state ?? move.state;
    moveEvents.report(report, request);
    onReport(report, request);
    return report.outcome !== "unsettled";
  }

  async #resume({ request, state, predicted, cancel: { signal: cancel } }: InterruptedMove): Promise<MoveReport> {
    const { world, journal, moveEvents, fileLeft, leave } = this.#options;
    const observer = { ...moveEvents.observerOf(request, () => undefined), fileLeft };
    observer.remark(
      `the migration ${request.id} of ${request.vmName} was interrupted in the phase ${state.phase}; checking ${request.manager === undefined ? "both hosts" : "its task"}`,
    );
    const run = { world, journal, observer, cancel, leave, request, checks: [], predicted };
    return await (request.manager === undefined
      ? settleInterrupted(world, journal, { request, state, predicted }, observer, { cancel, leave })
      : runManagedMove(run, state, { kind: "restarted" }));
  }

  async #beginsAttempt(move: InterruptedMove): Promise<boolean> {
    const last = this.#attempts.get(move);
    const answers = last === undefined ? undefined : await this.#answersOf(move.request);
    const nowMs = this.#options.world.clock.nowMs();
    if (last !== undefined && answers === last.answers && nowMs < last.dueMs) return false;
    const pauseMs = limits.settleAgainMs * 2 ** Math.min(move.tries, limits.settleAgainDoublings);
    move.tries += 1;
    this.#attempts.set(move, { answers, dueMs: nowMs + pauseMs });
    return true;
  }

  async #answersOf({ vm, source, target, manager }: MoveRequest): Promise<string | undefined> {
    if (manager !== undefined) return undefined;
    const { world, leave } = this.#options;
    const states = await Promise.all(
      [source, target].map(async (host) => await world.hypervisor(host).domainState(vm, leave)),
    );
    return JSON.stringify(states.map((state) => (state.kind === "unreachable" ? state.kind : state)));
  }
}

const isReported = ({ state, report }: JournalMove): boolean => isOver(state) && report !== null;
