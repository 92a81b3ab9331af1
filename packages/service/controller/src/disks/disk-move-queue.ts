/**
 * Takes disk moves from request to report. They share the admission of migrations (`moves/move-queue.ts`), so that a VM
 * has one job at a time. A copy continues on its host while no controller runs, and the next controller adopts it.
 */
import { isDiskMoveInDoubt, isDiskMoveOver } from "@trunkline/migration";
import type { DiskMoveEvent } from "@trunkline/migration";
import { TrunklineError, commandLine, isBlocked, messageOf, taskId } from "@trunkline/model";
import type {
  DiskMovePrediction,
  DiskMoveReport,
  DiskMoveRequest,
  HostName,
  MoveFailure,
  MoveId,
  Snapshot,
  VmId,
  VmObservation,
  WaitReason,
} from "@trunkline/model";
import type { DiskCopyProgress, JournalDiskMove, Store, World } from "@trunkline/ports";
import type { MoveInFlight, MoveWaiting } from "@trunkline/scheduler";
import { Signal } from "../concurrency/signal.ts";
import { chooseVm } from "../state/choose-vm.ts";
import type { MoveEvents } from "../state/move-events.ts";
import type { OtherWork } from "../state/other-work.ts";
import type { DiskEffectsOptions } from "./disk-move-effects.ts";
import { judgeDiskMove } from "./disk-move-judge.ts";
import type { JudgedDiskMove } from "./disk-move-judge.ts";
import type { DiskMoveQueueStatus } from "../plane/disk-move-plane.ts";
import { diskMoveReport, refusalOf } from "./disk-move-report.ts";
import { DiskMoveRun } from "./disk-move-run.ts";
import type { TaskLog } from "../state/task-log.ts";
import type { DiskJob } from "../state/activities.ts";

const limits = {
  retryMs: 15_000,
  /** Time for a paused guest to be switched and resumed before the controller stops. */
  switchMs: 15_000,
  /** Time for a command to finish disk moves that another process left. */
  settleMs: 45_000,
  settlePollMs: 200,
} as const;

export interface DiskMoveQueueOptions extends Pick<DiskEffectsOptions, "disksChange" | "readDefinition"> {
  readonly world: World;
  readonly store: Store;
  readonly snapshot: () => Snapshot;
  readonly moveEvents: MoveEvents;
  readonly taskLog: TaskLog;
}

interface Waiting {
  readonly move: JournalDiskMove;
  readonly sequence: number;
  waitsFor: readonly WaitReason[];
}

interface Running {
  move: JournalDiskMove;
  run: DiskMoveRun | undefined;
  isCancelled: boolean;
  predicted: DiskMovePrediction | null;
  progress: DiskCopyProgress | null;
  maxRateBps: number | undefined;
}

export class DiskMoveQueue implements OtherWork {
  /** Sent when a disk move was requested or has ended, because other work may then start. */
  readonly changed = new Signal<void>();
  readonly #options: DiskMoveQueueOptions;
  readonly #waiting = new Map<MoveId, Waiting>();
  readonly #running = new Map<MoveId, Running>();
  readonly #underWay = new Set<Promise<void>>();
  readonly #leaving = new AbortController();
  readonly #abortController = new AbortController();
  #count = 0;

  constructor(options: DiskMoveQueueOptions) {
    this.#options = options;
  }

  /** A command leaves the queue of the service alone, but adopts running copies. */
  async load(as: "service" | "command"): Promise<void> {
    const { world, store } = this.#options;
    const uris = new Set(world.inventory.hosts.map(({ uri }) => uri));
    for (const move of await store.disks.unfinishedMoves()) {
      if (!uris.has(move.request.hostUri)) continue;
      if (move.state.phase !== "queued") this.#begin(move, "restarted");
      else if (!move.request.asked.outlivesProcess || this.#isCancelled(move))
        await this.#end(move, { phase: "cancelled" });
      else if (as === "service") this.#enqueue(move);
    }
  }

  /** @throws vm.busy, store.failed. */
  async request(move: JournalDiskMove): Promise<void> {
    const { vm, vmName, disk } = move.request;
    const other = this.#all().find(({ request }) => request.vm === vm && request.disk === disk);
    if (other !== undefined)
      throw new TrunklineError("vm.busy", `${disk} of ${vmName} is already being moved to ${other.request.to}`, {
        hint: `Cancel that disk move first: ${commandLine`trunkline migration cancel ${other.request.id}`}`,
        details: { moveId: other.request.id },
      });
    await this.#options.store.disks.putMove(move);
    if (this.#isCancelled(move)) await this.#end(move, { phase: "cancelled" });
    else this.#enqueue(move);
    this.changed.emit();
  }

  /** Ends the queued disk moves of cancelled tasks. If the store fails, the next controller ends them. */
  withdrawCancelled(): void {
    for (const { move } of this.#waiting.values())
      if (this.#isCancelled(move))
        this.cancel(move.request.id).catch((error: unknown) => {
          this.#options.moveEvents.warn(`could not cancel a disk move: ${messageOf(error)}`, move.request);
        });
  }

  /** The cancellation of a parent ends only disk moves that have not begun. */
  #isCancelled({ request: { id, asked }, state }: JournalDiskMove): boolean {
    return this.#options.taskLog.isCancelled(
      taskId("disk-move", id),
      state.phase === "queued" ? asked.parent : undefined,
    );
  }

  /** @returns false if the disk move can no longer be cancelled. */
  async cancel(id: MoveId): Promise<boolean> {
    const waiting = this.#waiting.get(id);
    if (waiting !== undefined) {
      this.#waiting.delete(id);
      await this.#end(waiting.move, { phase: "cancelled" });
      this.changed.emit();
      return true;
    }
    const running = this.#running.get(id);
    if (running === undefined) return false;
    running.isCancelled = true;
    return running.run?.cancel() ?? true;
  }

  async reprioritise(id: MoveId, priority: number): Promise<boolean> {
    return await this.#amend(id, ({ asked, ...request }) => ({ ...request, asked: { ...asked, priority } }));
  }

  async limitRate(id: MoveId, maxRateBps: number): Promise<boolean> {
    const running = this.#running.get(id);
    if (running === undefined) return await this.#amend(id, (request) => ({ ...request, maxRateBps }));
    running.maxRateBps = Math.min(maxRateBps, running.move.shareBps ?? Infinity);
    await running.run?.limitRate(running.maxRateBps);
    return true;
  }

  queueStatusOf({ request }: { readonly request: Pick<DiskMoveRequest, "id" | "maxRateBps"> }): DiskMoveQueueStatus {
    const running = this.#running.get(request.id);
    return {
      waitsFor: this.#waiting.get(request.id)?.waitsFor ?? [],
      maxRateBps: running?.maxRateBps ?? request.maxRateBps ?? null,
      progress: running?.progress ?? null,
      predicted: running?.predicted ?? null,
    };
  }

  /** Returns the unfinished disk move of a VM, which may also wait. */
  ofVm(vm: VmId): JournalDiskMove | undefined {
    return this.#all().find(({ request }) => request.vm === vm);
  }

  /** Running disk moves come last, so that they replace the queued ones of their VM in an index. */
  jobs(): readonly DiskJob[] {
    const queued = [...this.#waiting.values()].toReversed().map(({ move: { request }, waitsFor }): DiskJob => {
      const why = waitsFor[0]?.message ?? null;
      return { vm: request.vm, host: request.host, request, phase: "queued", why, progress: null };
    });
    const running = [...this.#running.values()].map(({ move: { request }, progress }): DiskJob => {
      const ratio = progress === null ? null : progress.copiedBytes / Math.max(1, progress.totalBytes);
      return { vm: request.vm, host: request.host, request, phase: "running", why: null, progress: ratio };
    });
    return [...queued, ...running];
  }

  onHost(host: HostName): readonly JournalDiskMove[] {
    return this.#all().filter(({ request }) => request.host === host);
  }

  /** Something has changed on the host, or the host answers again. */
  heard(host: HostName): void {
    for (const { move, run } of this.#running.values()) if (move.request.host === host) run?.wake();
  }

  /** Resolves when the adopted disk moves have ended, or only wait for their copies. */
  async settled(): Promise<void> {
    const { clock } = this.#options.world;
    const untilMs = clock.nowMs() + limits.settleMs;
    const isOpen = ({ move, run, progress }: Running): boolean => {
      const { state, request } = run?.move ?? move;
      // A complete copy keeps a stopped VM from starting, until its disk is switched.
      if (state.phase === "copying") return request.plan.offline !== undefined && progress?.isReady !== false;
      return state.phase !== "unsettled" || state.isPausedByUs;
    };
    while (clock.nowMs() < untilMs && [...this.#running.values()].some(isOpen))
      await clock.sleep(limits.settlePollMs, this.#leaving.signal);
  }

  /** Running copies continue on their hosts. Paused guests are resumed first. */
  async stop(): Promise<void> {
    this.#leaving.abort();
    for (const { run } of this.#running.values()) run?.wake();
    const done = Promise.all(this.#underWay);
    const timeout = new AbortController();
    const { clock } = this.#options.world;
    await Promise.race([done, clock.sleep(limits.switchMs, timeout.signal).catch(() => undefined)]);
    timeout.abort();
    this.#abortController.abort();
    await done;
  }

  waiting(): readonly MoveWaiting[] {
    return [...this.#waiting.values()].map(({ move, sequence }) => ({
      request: { ...this.#claimOf(move), asked: move.request.asked },
      askedAt: move.createdAt,
      sequence,
    }));
  }

  inFlight(): readonly MoveInFlight[] {
    return [...this.#running.values()].map(({ move, run, maxRateBps }) => ({
      ...this.#claimOf(run?.move ?? move),
      maxRateBps,
    }));
  }

  start(id: MoveId, rateBps: number | undefined): boolean {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return false;
    this.#waiting.delete(id);
    const { move } = waiting;
    const isLimitedByLink = rateBps !== undefined && rateBps !== move.request.maxRateBps;
    const granted = { ...move, request: { ...move.request, maxRateBps: rateBps }, shareBps: rateBps };
    this.#begin(isLimitedByLink ? granted : move, "start");
    return true;
  }

  setWaitReasons(id: MoveId, waitsFor: readonly WaitReason[]): void {
    const waiting = this.#waiting.get(id);
    if (waiting !== undefined) waiting.waitsFor = waitsFor;
  }

  #all(): readonly JournalDiskMove[] {
    return [...this.#running.values(), ...this.#waiting.values()].map(({ move }) => move);
  }

  #enqueue(move: JournalDiskMove): void {
    this.#count += 1;
    this.#waiting.set(move.request.id, { move, sequence: this.#count, waitsFor: [] });
  }

  #claimOf({ request, state, links = [] }: JournalDiskMove): MoveInFlight {
    const { id, vm, vmName, maxRateBps, plan } = request;
    const host = this.#find(vm)?.host ?? request.host;
    const pools = [plan.from, plan.to].flatMap(({ pool }) => pool ?? []);
    const used = isDiskMoveInDoubt(state) ? { pools: [] } : { pools, links };
    return { id, vm, vmName, source: host, target: host, maxRateBps, ...used };
  }

  #find(vm: VmId): VmObservation | undefined {
    try {
      return chooseVm(this.#options.snapshot(), vm, undefined);
    } catch {
      return undefined;
    }
  }

  async #amend(
    id: MoveId,
    change: (request: JournalDiskMove["request"]) => JournalDiskMove["request"],
  ): Promise<boolean> {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return false;
    const move = { ...waiting.move, request: change(waiting.move.request) };
    await this.#options.store.disks.putMove(move);
    if (this.#waiting.get(id) === waiting) this.#waiting.set(id, { ...waiting, move });
    this.changed.emit();
    return true;
  }

  #begin(move: JournalDiskMove, as: "start" | "restarted"): void {
    const running: Running = {
      move,
      run: undefined,
      isCancelled: this.#isCancelled(move),
      predicted: null,
      progress: null,
      maxRateBps: move.request.maxRateBps,
    };
    this.#running.set(move.request.id, running);
    const work = this.#execute(running, as).finally(() => {
      this.#running.delete(move.request.id);
      this.#underWay.delete(work);
      if (!this.#abortController.signal.aborted) this.changed.emit();
    });
    this.#underWay.add(work);
  }

  /** Never rejects. After an error of the store or of a host, continues from the journal. */
  async #execute(running: Running, as: "start" | "restarted"): Promise<void> {
    const { world, store, moveEvents } = this.#options;
    const { signal } = this.#leaving;
    let next = as;
    while (!signal.aborted)
      try {
        const { id, vmName, disk, to } = running.move.request;
        const report = next === "start" ? await this.#carryOut(running) : await this.#continue(running);
        const why = report.failure === null ? "" : `, ${report.failure.message}`;
        moveEvents.log(`move of disk ${disk} of ${vmName} to ${to}: ${report.outcome}${why}`, id);
        return;
      } catch (error) {
        if (signal.aborted) return;
        moveEvents.warn(`the move of a disk was interrupted: ${messageOf(error)}`, running.move.request);
        await world.clock.sleep(limits.retryMs, signal).catch(() => undefined);
        const stored = await store.disks.findMove(running.move.request.id).catch(() => undefined);
        if (stored === undefined) continue;
        if (isDiskMoveOver(stored.state)) return;
        running.move = stored;
        next = stored.state.phase === "queued" ? "start" : "restarted";
      }
  }

  async #carryOut(running: Running): Promise<DiskMoveReport> {
    const { world, store, snapshot } = this.#options;
    const { request } = running.move;
    let judged: JudgedDiskMove;
    let vm: VmObservation;
    try {
      vm = chooseVm(snapshot(), request.vm, undefined);
      const question = { ...request, by: request.asked.by };
      judged = await judgeDiskMove({ world, store, snapshot: snapshot() }, vm, question, this.#leaving.signal);
      // The VM may have crashed, and the copy would keep it from being restarted.
      if (judged.plan.offline !== undefined && request.plan.offline === undefined)
        throw new TrunklineError("vm.not-running", `${vm.name} has stopped since the disk move was requested`);
    } catch (error) {
      this.#leaving.signal.throwIfAborted();
      if (!(error instanceof TrunklineError) || error.code === "store.failed") throw error;
      const failure: MoveFailure = { code: error.code, message: error.message, details: error.details };
      return await this.#end(running.move, { phase: "refused", failure });
    }
    running.predicted = judged.predicted;
    const { plan, checks, makesVolume } = judged;
    const current = { ...request, plan, host: vm.host, hostUri: world.hypervisor(vm.host).uri };
    running.move = { ...running.move, request: { ...current, maxRateBps: running.maxRateBps } };
    if (isBlocked(checks))
      return await this.#end(running.move, { phase: "refused", failure: refusalOf(checks) }, judged);
    if (running.isCancelled || this.#isCancelled(running.move))
      return await this.#end(running.move, { phase: "cancelled" }, judged);
    const start = { kind: "start", volume: makesVolume ? "new" : "given", pauses: request.pause } as const;
    return await this.#runOf(running, judged, start);
  }

  async #continue(running: Running): Promise<DiskMoveReport> {
    return await this.#runOf(running, undefined, { kind: "restarted" });
  }

  async #runOf(running: Running, judged: JudgedDiskMove | undefined, first: DiskMoveEvent): Promise<DiskMoveReport> {
    const { world, moveEvents } = this.#options;
    const { request } = running.move;
    const { signal } = this.#abortController;
    const begunMs = world.clock.nowMs();
    const run = new DiskMoveRun({
      ...this.#options,
      move: running.move,
      judged,
      signal,
      leaving: this.#leaving.signal,
      onProgress: (progress) => {
        running.progress = progress;
        moveEvents.copies(request.id, world.clock.nowMs() - begunMs, progress);
      },
    });
    running.run = run;
    if (running.isCancelled) run.cancel();
    const events = await world
      .hypervisor(request.host)
      .watch((event) => {
        if ("vm" in event && event.vm === request.vm) run.wake();
      }, signal)
      .catch(() => () => undefined);
    try {
      return await run.toEnd(first);
    } finally {
      events();
      running.run = undefined;
      running.move = run.move;
    }
  }

  async #end(
    move: JournalDiskMove,
    state: Extract<JournalDiskMove["state"], { readonly phase: "cancelled" | "refused" }>,
    judged?: JudgedDiskMove,
  ): Promise<DiskMoveReport> {
    const { world, store } = this.#options;
    const at = world.clock.timestamp();
    const steps = [...move.steps, { at, event: state.phase, phase: state.phase }];
    const report = diskMoveReport({ request: move.request, state, judged, steps });
    await store.disks.putMove({ ...move, state, steps, changedAt: at, report });
    return report;
  }
}
