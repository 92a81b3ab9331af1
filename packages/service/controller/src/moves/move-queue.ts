/**
 * Takes moves from request to report: queued, admitted, checked at their turn, carried out, verified.
 *
 *   request ─▶ waiting ─▶ (admit: pure) ─▶ running ─▶ over
 *   running ─▶ interrupted (Trunkline died, a host is silent, the database failed) ─▶ both hosts are asked ─▶ over
 *
 * INVARIANTS
 * - A VM has at most one admitted move (running or interrupted).
 * - A move holds its slots on hosts and links from its admission until its last pass; an unsettled one keeps them.
 * - A move that is checked while an earlier one switches over or is verified begins only after that one has succeeded.
 * - A move is in the journal before its request is answered.
 * - A move does not begin after its task or the parent of its task was cancelled.
 */
import { setMaxListeners } from "node:events";
import { budgetPaths } from "@trunkline/fabric";
import { CopyCurve, initialState, isOver } from "@trunkline/migration";
import type { PathFinder } from "@trunkline/fabric";
import { TrunklineError, countText, holdsMemory, messageOf, networkOf, taskId, defined } from "@trunkline/model";
import { refuseReadOnly } from "@trunkline/ports";
import { admit, isQuietVm, alreadyMigrating } from "@trunkline/scheduler";
import type { HostName, MoveId, MoveReport, MoveRequest, Network, Snapshot, WaitReason } from "@trunkline/model";
import type { JournalMove, Store } from "@trunkline/ports";
import { replaceLeftover } from "../disks/leftovers.ts";
import { filesLeftBy, noteLeftover } from "../disks/note-leftover.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { linkUserOf } from "./judge-move.ts";
import type { AutomationPolicy, JudgedMove } from "./judged-move.ts";
import type { DirtyRateWatch } from "../facts/dirty-rate-watch.ts";
import type { PacketTests } from "../facts/network/packet-tests.ts";
import { executeMove, cancelledReport, endBeforeTransfer, runningOn } from "./execute-move.ts";
import type { ExecuteOptions } from "./execute-move.ts";
import type { RunningBatches } from "../state/running-batches.ts";
import type { RunningMove, UnfinishedMoves, WaitingMove } from "../state/unfinished-moves.ts";
import type { MoveEvents } from "../state/move-events.ts";
import type { OtherWork } from "../state/other-work.ts";
import type { RateLimiter } from "./copy/rate-limiter.ts";
import { LeftDescriptions } from "./left-descriptions.ts";
import { SettleController } from "./settle-controller.ts";
import { Signal } from "../concurrency/signal.ts";
import { controllerLimits } from "../limits.ts";
import type { LeftFile, MoveObserver } from "../state/move-observer.ts";
import { executeManagedMove } from "./managed/execute-managed.ts";
import { foreignMoves } from "./managed/foreign-moves.ts";
import type { JudgedManagedMove } from "./managed/judge-managed.ts";
import type { TaskLog } from "../state/task-log.ts";
import { withSlots } from "./with-slots.ts";
import { tryRead } from "../concurrency/try-read.ts";

const limits = {
  /** Maximum number of waiting moves. A longer queue indicates a client error. */
  waitingMoves: 10_000,
  /** Retry delay for a move that had not begun when the store failed. */
  storeRetryMs: 5_000,
  /** Time for cancelled moves to end when the controller stops. It fits into `TimeoutStopSec` of the systemd unit. */
  stopMs: 20_000,
  /** Time for the remaining moves to close their connections. */
  leaveMs: 5_000,
} as const;

export interface MoveQueueOptions {
  readonly world: InformedWorld;
  readonly store: Store;
  readonly snapshot: () => Snapshot;
  readonly maxMoves: number;
  readonly storeProblem?: () => string | undefined;
  /** Never rejects. */
  readonly refreshHosts: (hosts: readonly HostName[]) => Promise<void>;
  readonly dirtyRate: DirtyRateWatch;
  readonly vlanProofs: PacketTests;
  readonly rates: RateLimiter;
  readonly moveEvents: MoveEvents;
  readonly taskLog: TaskLog;
  readonly unfinished: UnfinishedMoves;
  /** Running batches. A move of a batch waits in cases in which a single move is refused. */
  readonly batches: RunningBatches;
  /** Resolves when the batches have cancelled the waiting moves that a failed move rules out. Never rejects. */
  readonly settleBatches: () => Promise<void>;
  readonly policy: AutomationPolicy;
  /** True if the reason for an automatic migration has ended since it was planned. */
  readonly isObsolete?: (request: MoveRequest) => Promise<boolean>;
  readonly setNames: ExecuteOptions["setNames"];
  readonly otherWork: OtherWork;
  readonly onReport: (report: MoveReport, request: MoveRequest) => void;
}

interface Start {
  readonly rateBps: number | undefined;
  readonly remark: string | undefined;
  readonly source: HostName;
  readonly isQuiet: boolean;
}

export class MoveQueue {
  readonly unfinished: UnfinishedMoves;
  /** Sent when a move is over and the snapshot shows its result, because other moves may then start. */
  readonly freed = new Signal<void>();
  readonly #options: MoveQueueOptions;
  readonly #settling: SettleController;
  readonly #left: LeftDescriptions;
  readonly #abortController = new AbortController();
  readonly #underWay = new Set<Promise<void>>();
  readonly #withdrawals = new Set<Promise<void>>();
  #admits = false;
  #paths: { readonly network: Network; readonly find: PathFinder } | undefined;
  #timer: AbortController | undefined;

  constructor(options: MoveQueueOptions) {
    this.#options = options;
    this.unfinished = options.unfinished;
    options.rates.leaveRoomFor(() => options.otherWork.inFlight());
    this.#settling = new SettleController({
      ...options,
      journal: options.store.journal,
      fileLeft: this.#fileLeft,
      leave: this.#abortController.signal,
    });
    this.#left = new LeftDescriptions({ ...options, journal: options.store.journal });
    setMaxListeners(controllerLimits.concurrentQuestions, this.#abortController.signal);
  }

  readonly #fileLeft = async (file: LeftFile): Promise<void> => {
    await noteLeftover(this.#options.world, this.#options.store.disks, file);
  };

  async load(as: "service" | "command"): Promise<void> {
    const { journal } = this.#options.store;
    for (const move of await journal.unreported()) {
      const isKnown = this.#isKnown(move.request);
      // Handling disk files can take minutes, and failover must not wait for that.
      if (isKnown && filesLeftBy(move.request).length > 0) this.#settling.take(move);
      else await this.#settling.addMissingReport({ ...move, predicted: null }, isKnown);
    }
    for (const move of await journal.unfinished()) {
      if (!this.#isOurs(move, as)) continue;
      await this.#left.adopt(move.request);
      if (move.state.phase === "queued" && move.request.asked.outlivesProcess) this.unfinished.enqueue(move);
      else this.#settling.take(move);
      // A manager continues its migration without the controller, so a stored cancellation is repeated.
      const { id, manager } = move.request;
      if (manager !== undefined && this.#options.taskLog.isCancelled(taskId("move", id))) await this.cancel(id);
    }
    await this.#left.find();
  }

  /**
   * @param mayFollow false refuses the request if the VM has a pending move to another host.
   * @throws vm.busy, queue.full, store.failed.
   */
  async request(request: MoveRequest, mayFollow = true): Promise<void> {
    const { store, world } = this.#options;
    refuseReadOnly(world, request.target);
    // The space that the store has reserved is for failover.
    const problem = this.#options.storeProblem?.();
    if (problem !== undefined) throw new TrunklineError("store.failed", `no migration starts, because ${problem}`);
    if (!mayFollow) this.#refuseOtherTarget(request);
    if (this.unfinished.waiting.size >= limits.waitingMoves)
      throw new TrunklineError(
        "queue.full",
        `the queue is full: ${this.unfinished.waiting.size} migrations are waiting`,
      );
    this.unfinished.entering.add(request);
    try {
      await store.journal.addMove(request, initialState(request.driver));
      this.unfinished.enqueue({ request, createdAt: world.clock.timestamp() });
    } finally {
      this.unfinished.entering.delete(request);
    }
    this.pump();
  }

  /**
   * True if this process is responsible for the move. The journal may contain moves of other clusters, and a command
   * must not take over the service's queue.
   */
  #isOurs({ request, state }: JournalMove, as: "service" | "command"): boolean {
    const isQueued = state.phase === "queued" && request.asked.outlivesProcess;
    return this.#isKnown(request) && !isOver(state) && !(isQueued && as === "command");
  }

  #isKnown({ manager, sourceUri, targetUri }: MoveRequest): boolean {
    const { world } = this.#options;
    const uris = world.inventory.hosts.map((host) => host.uri);
    return manager === undefined
      ? uris.includes(sourceUri) && uris.includes(targetUri)
      : world.managedClusters?.().some(({ added }) => added.name === manager.name) === true;
  }

  /**
   * A second move to the same host is accepted, and takes effect only if the first one fails.
   * @throws vm.busy.
   */
  #refuseOtherTarget({ vm, vmName, target, choice }: MoveRequest): void {
    // Waiting automatic moves do not prevent users from moving the VM.
    const waiting = [...this.unfinished.entering, ...[...this.unfinished.waiting.values()].map((move) => move.request)];
    const binding = [...this.unfinished.admitted(), ...waiting.filter(({ asked }) => asked.origin === "operator")];
    const other = binding.find((move) => move.vm === vm && (move.target !== target || choice !== undefined));
    if (other === undefined) return;
    const { code, message, hint } = alreadyMigrating(vmName, other);
    const details = { moveId: other.id, source: other.source, target: other.target };
    throw new TrunklineError(code, message, { details, ...defined({ hint }) });
  }

  /** @returns false if the move can no longer be cancelled. A running copy ends shortly afterwards. */
  async cancel(id: MoveId): Promise<boolean> {
    const waiting = this.unfinished.waiting.get(id);
    if (waiting === undefined) {
      const interrupted = this.unfinished.interrupted.get(id);
      const running = this.unfinished.running.get(id) ?? (interrupted?.request.manager && interrupted);
      const hasBegun = this.unfinished.running.get(id)?.hasBegun !== false;
      if (running === undefined || (hasBegun && running.request.manager?.isHaManaged === true)) return false;
      running.cancel.abort();
      return true;
    }
    this.unfinished.waiting.delete(id);
    try {
      const snapshot = this.#options.snapshot();
      const request = { ...waiting.request, source: sourceOf(snapshot.vms, waiting.request) };
      const isOnItsWay = this.unfinished.admitted().some((placed) => placed.vm === waiting.request.vm);
      const report = cancelledReport(request, isOnItsWay ? null : runningOn(snapshot, request));
      this.#announceReport(
        await endBeforeTransfer(this.#options.store.journal, { kind: "cancel-requested" }, report),
        waiting.request,
      );
    } catch (error) {
      this.unfinished.waiting.set(id, waiting);
      throw error;
    }
    this.pump();
    this.freed.emit();
    return true;
  }

  /** Resolves when the queued moves of all cancelled tasks have ended. */
  async withdrawn(): Promise<void> {
    this.#withdrawCancelled();
    await Promise.all(this.#withdrawals);
  }

  #withdrawCancelled(): void {
    const { taskLog, world, moveEvents } = this.#options;
    const isCancelled = ({ id, asked }: MoveRequest): boolean => taskLog.isCancelled(taskId("move", id), asked.parent);
    for (const { request, isQueued, cancel } of this.unfinished.running.values())
      if (isQueued && isCancelled(request)) cancel.abort();
    const nowMs = world.clock.nowMs();
    for (const move of this.unfinished.waiting.values()) {
      if (!isCancelled(move.request) || move.notBeforeMs > nowMs) continue;
      const failed = (error: unknown): void => {
        moveEvents.warn(`could not cancel the migration of ${move.request.vmName}: ${messageOf(error)}`, move.request);
        move.notBeforeMs = world.clock.nowMs() + limits.storeRetryMs;
      };
      const work = this.cancel(move.request.id).then(() => undefined, failed);
      this.#withdrawals.add(work);
      this.#track(work.finally(() => this.#withdrawals.delete(work)));
    }
  }

  async reprioritise(id: MoveId, priority: number): Promise<boolean> {
    const waiting = this.unfinished.waiting.get(id);
    if (waiting === undefined) return false;
    await this.#amend(waiting, { ...waiting.request, asked: { ...waiting.request.asked, priority } });
    return true;
  }

  async limitRate(id: MoveId, maxRateBps: number): Promise<boolean> {
    const waiting = this.unfinished.waiting.get(id);
    if (waiting !== undefined) await this.#amend(waiting, { ...waiting.request, maxRateBps });
    // The move may have started while the store was written.
    const running = this.unfinished.running.get(id);
    if (running !== undefined) {
      running.maxRateBps = maxRateBps;
      if (running.hasBegun) this.#options.rates.bound(linkUserOf(running.request, []), maxRateBps);
    }
    return waiting !== undefined || running !== undefined;
  }

  async #amend(waiting: WaitingMove, request: MoveRequest): Promise<void> {
    const { id } = request;
    await this.#options.store.journal.amend(id, request);
    if (this.unfinished.waiting.get(id) === waiting) this.unfinished.waiting.set(id, { ...waiting, request });
    this.pump();
  }

  /** The caller must call `pump` afterwards. */
  hostCameBack(host: HostName): void {
    this.#settling.hostCameBack(host);
    this.#left.hostCameBack();
  }

  /** Called after all hosts were observed. */
  open(): void {
    this.#admits = true;
    this.pump();
  }

  /** Starts every move that may start now. Called after every change. */
  pump(): void {
    if (this.#abortController.signal.aborted) return;
    this.#settle();
    if (this.#admits) {
      this.#withdrawCancelled();
      for (const work of this.#left.begin()) this.#track(work);
      this.#admitDue();
    }
    this.#pumpLater();
  }

  /** Resolves after both hosts of every interrupted move were asked once. */
  async settleAllInterrupted(): Promise<void> {
    this.#settle();
    await Promise.all(this.#underWay);
  }

  /** Resolves when the running moves are over or the signal aborts. */
  async drain(timeout: AbortSignal): Promise<void> {
    this.#admits = false;
    const isOut = new Promise<void>((resolve) => {
      if (timeout.aborted) resolve();
      timeout.addEventListener("abort", () => resolve(), { once: true });
    });
    await Promise.race([Promise.all(this.#underWay), isOut]);
  }

  /** Cancels moves where possible. A move that does not end in time stays in the journal, and the next start settles it. */
  async stop(): Promise<void> {
    this.#admits = false;
    for (const move of [...this.unfinished.running.values(), ...this.unfinished.interrupted.values()])
      move.cancel.abort();
    const { clock } = this.#options.world;
    await this.drain(clock.deadline(limits.stopMs));
    this.#abortController.abort(new Error("the controller stops, and finds out the result at its next start"));
    await this.drain(clock.deadline(limits.leaveMs));
  }

  #settle(): void {
    for (const work of this.#settling.begin()) this.#track(work.then(async () => await this.#left.find()));
  }

  #admitDue(): void {
    const { world, snapshot, maxMoves, otherWork } = this.#options;
    const nowMs = world.clock.nowMs();
    const due = [...this.unfinished.waiting.values()].filter((move) => move.notBeforeMs <= nowMs);
    const others = otherWork.waiting();
    if (due.length + others.length === 0) return;
    const seen = snapshot();
    const network = networkOf(seen);
    // Searches the VMs once, because there may be 100,000.
    const wanted = new Set(due.map(({ request }) => request.vm));
    const vms = seen.vms.filter(({ id }) => wanted.has(id));
    const quiet = new Set(vms.filter((vm) => holdsMemory(vm) && isQuietVm(vm)).map(({ id }) => id));
    const isQuiet = ({ vm, memoryMiB }: MoveRequest): boolean => quiet.has(vm) || memoryMiB === 0;
    const slotUsers = [
      ...due.map(({ request }) => ({ ...request, isQuiet: isQuiet(request) })),
      ...[...this.unfinished.running.values()].map((move) => ({ ...move.request, isQuiet: move.isQuiet })),
    ];
    const verdict = admit({
      waiting: [
        ...due.map((move) => ({ ...move, request: { ...move.request, source: sourceOf(vms, move.request) } })),
        ...others,
      ],
      inFlight: [
        ...this.unfinished.inFlight(),
        ...otherWork.inFlight(),
        ...foreignMoves(world, this.unfinished.admitted()),
      ],
      network: networkOf(withSlots(this.#options, seen, slotUsers)),
      automation: seen.automation,
      pathOf: this.#pathFinder(network),
    });
    for (const { id, waitsFor } of verdict.waiting) {
      this.#setWaitReasons(id, waitsFor);
      otherWork.setWaitReasons(id, waitsFor);
    }
    for (const { id, rateBps, remark } of verdict.start) {
      if (otherWork.start(id, rateBps)) continue;
      const move = this.unfinished.waiting.get(id);
      if (move === undefined) continue;
      if (this.unfinished.admitted().length >= maxMoves) {
        const message = `the cluster is at its limit of ${countText(maxMoves, "migration")}`;
        this.#setWaitReasons(id, [{ kind: "turn", subject: "cluster", message }]);
        continue;
      }
      this.#start(move, { rateBps, remark, source: sourceOf(vms, move.request), isQuiet: isQuiet(move.request) });
    }
  }

  #pathFinder(network: Network): PathFinder {
    const before = this.#paths?.network;
    if (this.#paths === undefined || before?.hosts !== network.hosts || before.links !== network.links)
      this.#paths = { network, find: budgetPaths(network, this.#options.world.knowledge.fabric) };
    return this.#paths.find;
  }

  #setWaitReasons(id: MoveId, waitsFor: WaitingMove["waitsFor"]): void {
    const move = this.unfinished.waiting.get(id);
    if (move !== undefined) move.waitsFor = waitsFor;
  }

  #start(waiting: WaitingMove, { rateBps, remark, source, isQuiet }: Start): void {
    const request = { ...waiting.request, source };
    const share = rateBps === undefined ? {} : { shareBps: rateBps };
    const running: RunningMove = {
      request,
      ...share,
      cancel: new AbortController(),
      progress: null,
      predicted: null,
      curve: new CopyCurve(),
      hasBegun: false,
      isQueued: true,
      isQuiet,
    };
    this.unfinished.waiting.delete(request.id);
    this.unfinished.running.set(request.id, running);
    this.#track(this.#execute(waiting, running, remark));
  }

  async #execute(waiting: WaitingMove, running: RunningMove, remark: string | undefined): Promise<void> {
    const { batches, dirtyRate, moveEvents, refreshHosts, rates, store } = this.#options;
    const { request, cancel } = running;
    let correct: JudgedMove["correct"];
    const events = moveEvents.observerOf(request, (progress) => {
      running.progress = progress;
      running.curve.observe(progress);
      running.predicted = correct?.(progress) ?? running.predicted;
      return running.predicted?.totalMs;
    });
    const queuesAdded = (ports: readonly string[]): void => rates.queuesAdded(request.source, ports);
    const [success, ended] = [Promise.withResolvers<boolean>(), Promise.withResolvers<undefined>()];
    const phase: typeof events.phase = (name, state) => {
      running.isQueued &&= state.phase === "queued";
      events.phase(name, state);
      const { isTrial, manager, plan } = running.request;
      const isEnding = state.phase === "switching" && plan?.postCopy === undefined;
      const hasArrived = state.phase === "announcing" || state.phase === "completed";
      const mayFollow = (isEnding || hasArrived) && isTrial !== true && manager === undefined;
      const hasHeldSlot = running.succeeds === undefined;
      running.succeeds = mayFollow ? success.promise : undefined;
      if (mayFollow && hasArrived) rates.release(request.id);
      if (mayFollow && hasHeldSlot) this.pump();
      // The next move returns to the queue, because finding out the result may take long.
      if (!mayFollow && !hasHeldSlot) success.resolve(false);
    };
    const observer: MoveObserver = {
      ...events,
      phase,
      queuesAdded,
      fileLeft: this.#fileLeft,
      replaceLeftover: async (id, signal) =>
        await replaceLeftover(this.#options, id, (text) => events.remark(text), signal),
    };
    if (remark !== undefined) observer.remark(remark);
    let mayStopBatch = false;
    let hasSucceeded = false;
    try {
      const options: ExecuteOptions = {
        ...this.#options,
        world: moveEvents.worldOf(this.#options.world, request),
        journal: store.journal,
        request,
        shareBps: running.shareBps,
        alongside: () => this.unfinished.admittedBefore(request.id),
        observer,
        cancel: cancel.signal,
        planned: () => batches.planned(),
        earlierSucceeded: this.#earlierSucceeded(request),
        waits: batches.owns(request.id),
        onBegin: (judged) => {
          running.request = judged.request;
          running.predicted = judged.predicted;
          running.hasBegun = true;
          correct = judged.correct;
          // Without the late measurement, the first prediction stays.
          if (judged.refined !== undefined)
            void tryRead(judged.refined).then((refined) => {
              if (refined.known) running.predicted = refined.value.predicted;
            });
          const user = linkUserOf(judged.request, judged.network.links);
          rates.begin(user, judged.request.plan?.rateBps, judged.facts.fabric);
          if (running.maxRateBps !== undefined) rates.bound(linkUserOf(judged.request, []), running.maxRateBps);
        },
        signal: this.#abortController.signal,
      };
      const onManagedBegin = ({ request: judged, predicted }: JudgedManagedMove): void => {
        running.request = judged;
        running.predicted = predicted;
        running.hasBegun = true;
      };
      const report = await (request.manager === undefined
        ? executeMove(options)
        : executeManagedMove({ ...options, onBegin: onManagedBegin }));
      if ("postponedMs" in report) {
        this.#waitAgain(waiting, { subject: request.vmName, message: report.why }, report.postponedMs);
        return;
      }
      mayStopBatch = report.outcome !== "completed" || report.reached === false;
      hasSucceeded = !mayStopBatch;
      if (report.outcome !== "unsettled") running.ends = ended.promise;
      this.#announceReport(report, running.request);
      if (report.outcome === "unsettled") await this.#settling.takeInterrupted(request.id, running.request);
    } catch (error) {
      // The store failed, or this is a defect. If the transfer had begun, both hosts are asked; otherwise the move returns to the queue.
      moveEvents.warn(
        `the migration of ${request.vmName} to ${request.target} was interrupted: ${messageOf(error)}`,
        request,
      );
      // An earlier attempt may have stored the end of the move, but not its report.
      const hasEnded = error instanceof TrunklineError && error.code === "move.not-waiting";
      if (running.hasBegun || hasEnded) await this.#settling.takeInterrupted(request.id, running.request);
      else this.#waitAgain(waiting, { subject: "store", message: messageOf(error) }, limits.storeRetryMs);
    } finally {
      if (hasSucceeded) success.resolve(true);
      else running.succeeds = undefined;
      // The move ends only after the snapshot shows the VM's new host, because the VM's next move starts there.
      if (running.hasBegun) await refreshHosts([running.request.source, running.request.target]);
      success.resolve(false);
      if (mayStopBatch && batches.owns(request.id)) await this.#options.settleBatches();
      dirtyRate.forget(request.vm);
      rates.end(request.id);
      this.unfinished.running.delete(request.id);
      ended.resolve(undefined);
      await this.#left.find();
    }
  }

  /** A VM that is cut off bans its target, and may stop its batch. */
  async #earlierSucceeded({ source, target, asked: { parent } }: MoveRequest): Promise<boolean> {
    const related = [...this.unfinished.running.values()].filter(
      ({ request }) =>
        request.source === source ||
        request.target === target ||
        (parent !== undefined && request.asked.parent === parent),
    );
    return (await Promise.all(related.flatMap(({ succeeds }) => succeeds ?? []))).every(Boolean);
  }

  #waitAgain(waiting: WaitingMove, why: Pick<WaitReason, "subject" | "message">, pauseMs: number): void {
    const waitsFor = [{ kind: "turn", ...why }] as const;
    const notBeforeMs = this.#options.world.clock.nowMs() + pauseMs;
    this.unfinished.waiting.set(waiting.request.id, { ...waiting, waitsFor, notBeforeMs });
  }

  #announceReport(report: MoveReport, request: MoveRequest): void {
    this.#options.moveEvents.report(report, request);
    this.#options.onReport(report, request);
  }

  #track(work: Promise<void>): void {
    this.#underWay.add(work);
    void work.finally(() => {
      this.#underWay.delete(work);
      this.pump();
      this.freed.emit();
    });
  }

  #pumpLater(): void {
    this.#timer?.abort();
    const { clock } = this.#options.world;
    const times = [
      ...[...this.unfinished.waiting.values()].map((move) => move.notBeforeMs),
      ...[...this.unfinished.interrupted.values()].filter((move) => !move.isBeingSettled).map((move) => move.againAtMs),
      ...this.#left.times(),
    ].filter((time) => time > clock.nowMs());
    if (times.length === 0) return;
    const timer = new AbortController();
    this.#timer = timer;
    const signal = AbortSignal.any([timer.signal, this.#abortController.signal]);
    clock.sleep(Math.min(...times) - clock.nowMs(), signal).then(
      () => this.pump(),
      () => undefined,
    );
  }
}

function sourceOf(vms: Snapshot["vms"], request: MoveRequest): HostName {
  const holding = vms.filter((vm) => vm.id === request.vm && vm.power !== "shutoff");
  // Current observations take precedence over the last state of an unreachable host.
  const seen = holding.filter((vm) => !vm.isLastSeen);
  const known = seen.length === 0 ? holding : seen;
  return (known.find((vm) => vm.host === request.source) ?? known[0])?.host ?? request.source;
}
