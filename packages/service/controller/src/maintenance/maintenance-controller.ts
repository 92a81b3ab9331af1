/**
 * Evacuates hosts for maintenance. A pure function calculates the next state and the migrations to request.
 *
 * Invariants:
 * - The state is stored before its migrations are requested. After a restart, queued migrations are reused.
 * - Steps of the same host never run in parallel.
 */
import { repeat, timelineOf } from "@trunkline/ports";
import {
  enterMaintenance,
  evacuationQuestions,
  evacuationStepQuestions,
  KnownVerdicts,
  networkActor,
  nextEvacuationSteps,
  planEvacuation,
  resumedEvacuation,
  withAwayVms,
  withCutOff,
  withEvacuation,
  withoutHold,
  withPart,
  withUpdateHold,
} from "@trunkline/scheduler";
import type {
  EvacuationInput,
  EvacuationMove,
  EvacuationOptions,
  UpdateEvacuation,
  OtherWork,
  PlacementQuestion,
  VerdictOf,
  WantedMove,
} from "@trunkline/scheduler";
import { assert, commandLine, defined, evacuationTaskId, holdsMemory, messageOf } from "@trunkline/model";
import type {
  EvacuatedVm,
  Evacuation,
  EvacuationPlan,
  HostName,
  HostRecord,
  MoveId,
  MoveOptions,
  NetworkLoss,
  Snapshot,
  TaskRecord,
  VmId,
} from "@trunkline/model";
import type { Store, World, ServiceLog } from "@trunkline/ports";
import type { MaintenanceOptions } from "../plane/control-plane.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import type { MoveQueue } from "../moves/move-queue.ts";
import { endOf, endWithSkip } from "../moves/move-end.ts";
import { refuseToStopOwnVm } from "../hosts/own-vm.ts";
import { chooseVm } from "../state/choose-vm.ts";
import { moveRequest } from "../moves/move-request.ts";
import { planMoves } from "../moves/plan-moves.ts";
import type { PlanInput } from "../moves/plan-moves.ts";
import { defaultMoveOptions, moveVerdicts } from "../moves/planned-verdict.ts";
import type { EvacuationMethods, VerdictOptions } from "../moves/planned-verdict.ts";
import { RecentPreviews } from "../state/recent-previews.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { EvacuationWork } from "./evacuation-work.ts";
import type { EvacuationWorkOptions } from "./evacuation-work.ts";
import { TaskRunner } from "../tasks/runner.ts";
import type { Decision } from "../tasks/runner.ts";
import { notCancellable } from "../tasks/tasks.ts";
import type { AfterStep } from "../concurrency/reconciler.ts";
import { withOwnSignal } from "../concurrency/own-signal.ts";
import type { WakeFor } from "../state/wake-for.ts";
import type { ClusterView } from "../hosts/cluster-view.ts";
import { PreviewedVerdicts } from "./previewed-verdicts.ts";

const limits = {
  /** Maximum time to check the migrations of an evacuation in advance. Each migration is checked again before it starts. */
  evacuationJudgeMs: 60_000,
  /** Interval of the steps while guests shut down or start. */
  workMs: 5_000,
  /** Interval at which VMs without a host are checked again. */
  retryMs: 30_000,
} as const;

export interface MaintenanceControllerOptions extends EvacuationWorkOptions {
  readonly world: World;
  readonly store: Store;
  readonly intents: CurrentIntents;
  readonly snapshot: () => Snapshot;
  readonly moves: MoveQueue;
  readonly unfinished: UnfinishedMoves;
  readonly cluster: Pick<ClusterView, "preparePlacement">;
  readonly wakeFor: WakeFor;
  readonly context: () => VerdictOptions;
  readonly log: ServiceLog;
  /** Queued migrations of a service continue after a restart. */
  readonly outlivesProcess: boolean;
  /** True if an update run no longer needs the host empty, and is about to end its hold. */
  readonly isReleasedByUpdate: (host: HostName) => boolean;
}

export interface PreviewDetails {
  /** Hosts that a VM gets only if no other can take it. */
  readonly lastChoices?: readonly HostName[];
  /** Changes the results of checks. */
  readonly verdicts?: (verdictOf: VerdictOf) => VerdictOf;
  /** Further hosts that the same request empties. */
  readonly others?: readonly HostName[];
  /** An evacuation for standby copies no disks. */
  readonly isForStandby?: boolean;
}

export class MaintenanceController {
  /** The evacuation plans that users were shown, by host. */
  readonly previews: RecentPreviews;
  readonly #options: MaintenanceControllerOptions;
  readonly #runner: TaskRunner<HostName, Evacuation>;
  readonly #verdicts = new Map<HostName, KnownVerdicts>();
  readonly #previewed: PreviewedVerdicts;
  readonly #work: EvacuationWork;
  /** Hosts of a request that has not closed all of its hosts yet. Their evacuations wait. */
  readonly #closing = new Set<HostName>();
  readonly #retriedMs = new Map<HostName, number>();

  constructor(options: MaintenanceControllerOptions) {
    this.#options = options;
    this.previews = new RecentPreviews(options.world.clock);
    this.#previewed = new PreviewedVerdicts(options.world.clock);
    this.#work = new EvacuationWork(options);
    this.#runner = new TaskRunner({
      clock: options.world.clock,
      log: options.log,
      subject: (host) => `the evacuation of ${host}`,
      current: (host) => {
        const evacuation = this.#wanted(host);
        return evacuation?.state === "running" && !this.#closing.has(host) ? evacuation : undefined;
      },
      decide: async (evacuation, signal) => await this.#decide(evacuation, signal),
      save: async (evacuation) => await options.intents.evacuations.put(evacuation),
    });
  }

  /** Cancels the queued migrations of evacuations that ended right before an earlier process died. */
  async load(): Promise<void> {
    const queued = [...this.#options.unfinished.waiting.values()].map(({ request }) => request);
    const hosts = queued.flatMap(({ asked, source }) => (asked.origin === "evacuation" ? [source] : []));
    for (const host of new Set(hosts)) await this.cancelMoves(host);
  }

  async stop(): Promise<void> {
    await this.#runner.stop();
  }

  async preview(
    host: HostName,
    options: MaintenanceOptions,
    signal: AbortSignal,
    { lastChoices, others, verdicts = (of) => of, isForStandby = false }: PreviewDetails = {},
  ): Promise<EvacuationPlan> {
    const { context, unfinished } = this.#options;
    await this.#options.cluster.preparePlacement();
    const { movesStopped } = options;
    const asked = (input: PlanInput): EvacuationInput => ({
      ...input,
      host,
      others,
      movesStopped,
      lastChoices,
      verdictOf: verdicts(input.verdictOf),
    });
    const evacuation: EvacuationMethods = { shutDown: new Set(this.#named(options)), keepsDisks: new Set() };
    const known = new KnownVerdicts();
    const plan = await planMoves(
      {
        ...context(),
        arrivals: unfinished.all(),
        evacuation,
        ...(isForStandby ? { isOptional: true } : { copiesDisks: true }),
      },
      { options: { ...defaultMoveOptions, allowOffline: movesStopped }, origin: "evacuation", known },
      {
        questions: (input) => evacuationQuestions(asked(input)),
        plan: (input) => planEvacuation(asked(input)),
        movesOf: ({ waves }) => waves.flatMap((moves, wave) => moves.map((move) => ({ ...move, wave }))),
      },
      signal,
    );
    if (!isForStandby) this.#previewed.add(host, known);
    return plan;
  }

  /** @throws vm.unknown, vm.ambiguous. */
  async enter(host: HostName, actor: string, asked: MaintenanceOptions = {}): Promise<Evacuation> {
    const shutDown = this.#named(asked);
    const options: EvacuationOptions = {
      copiesDisks: true,
      ...defined({ previewed: this.previews.take(host) }),
      ...(asked.movesStopped === true ? { movesStopped: true } : {}),
      ...(shutDown.length > 0 ? { shutDown } : {}),
    };
    const hasActiveVms = this.#options.snapshot().vms.some((vm) => vm.host === host && vm.power !== "shutoff");
    const enter = (record: HostRecord, at: string): HostRecord =>
      enterMaintenance(record, actor, at, options, hasActiveVms);
    const { evacuation } = await this.#begin(host, enter, actor);
    assert(evacuation !== undefined, "a host in maintenance has an evacuation");
    return evacuation;
  }

  /** Closes all hosts before any VM leaves, so that no VM goes from one of them to another. */
  async enterAll(hosts: readonly HostName[], actor: string, asked: MaintenanceOptions): Promise<readonly Evacuation[]> {
    const evacuations: Evacuation[] = [];
    for (const host of hosts) this.#closing.add(host);
    try {
      for (const host of hosts) evacuations.push(await this.enter(host, actor, asked));
    } finally {
      for (const host of hosts) this.#closing.delete(host);
      this.pump();
    }
    return evacuations;
  }

  #named({ shutDown = [] }: MaintenanceOptions): readonly VmId[] {
    const snapshot = this.#options.snapshot();
    const vms = shutDown.map((vm) => chooseVm(snapshot, vm, undefined));
    for (const vm of vms) refuseToStopOwnVm(this.#options.world, vm);
    return vms.map(({ id }) => id);
  }

  async emptyForStandby(host: HostName, actor: string, parent: string | undefined): Promise<void> {
    await this.#begin(host, (record, at) => withEvacuation(record, actor, at, { parent, isOptional: true }));
  }

  async emptyForUpdate(host: HostName, actor: string, options: UpdateEvacuation): Promise<void> {
    await this.#begin(host, (record, at) => withUpdateHold(record, actor, at, options));
  }

  /** @param by user who ends the update of the host early. */
  async endUpdate(host: HostName, by?: string): Promise<void> {
    await this.#end(host, (record) => withoutHold(record, "update", "maintenance"), by);
  }

  async emptyCutOff(loss: NetworkLoss): Promise<void> {
    await this.#begin(loss.host, (record, at) => withCutOff(record, loss, at));
  }

  async endNetworkLoss(host: HostName): Promise<void> {
    await this.#end(host, (record) => withPart(record, "networkLoss", undefined), networkActor);
  }

  async #end(host: HostName, end: (record: HostRecord) => HostRecord, by?: string): Promise<void> {
    const { intents, world } = this.#options;
    const change = (record: HostRecord): HostRecord => end(withAwayVms(record, world.clock.timestamp()));
    await this.#runner.change(async () => await intents.hosts.change(host, change, by));
    await this.cancelMoves(host);
  }

  async #begin(
    host: HostName,
    begin: (record: HostRecord, at: string) => HostRecord,
    by?: string,
  ): Promise<HostRecord> {
    const { intents, world } = this.#options;
    const before = intents.evacuations.get(host);
    const change = (current: HostRecord): HostRecord => begin(current, world.clock.timestamp());
    const record = await this.#runner.change(async () => await intents.hosts.change(host, change, by));
    if (record.evacuation !== before) this.#verdicts.delete(host);
    this.pump();
    return record;
  }

  async exit(host: HostName, by: string): Promise<void> {
    const evacuation = this.#options.intents.evacuations.get(host);
    await this.#end(host, (record) => withoutHold(record, "operator", "maintenance"), by);
    if (evacuation !== undefined) this.#work.startLeft(evacuation, by);
  }

  /**
   * Cancels an evacuation by ending the operator's maintenance. Queued migrations are cancelled, running ones finish.
   * @throws task.not-cancellable if standby, an update or a lost network also needs the host empty.
   */
  async cancelEvacuation(host: HostName, task: TaskRecord, by: string): Promise<void> {
    const { holds } = this.#options.intents.stateOf(host);
    const other = holds.find((hold) => hold.kind === "maintenance" && hold.by !== "operator");
    if (other === undefined) return await this.exit(host, by);
    const hint =
      task.parent === null
        ? `To end this: ${other.fix}`
        : `Cancel its parent: ${commandLine`trunkline task cancel ${task.parent}`}`;
    throw notCancellable(task, `${host} must be emptied: ${other.why}`, hint);
  }

  /** Cancels the migrations that have not begun, if the evacuation of the host is no longer wanted. */
  async cancelMoves(host: HostName): Promise<void> {
    const { moves } = this.#options;
    if (this.#wanted(host) !== undefined) return;
    this.#verdicts.delete(host);
    const { waiting, running } = moves.unfinished;
    const unbegun = [...waiting.values(), ...[...running.values()].filter(({ isQueued }) => isQueued)];
    const own = unbegun.filter(({ request }) => request.asked.origin === "evacuation" && request.source === host);
    await Promise.all([...own.map(async ({ request }) => await moves.cancel(request.id)), moves.withdrawn()]);
  }

  /** Checks that failed because a host was silent must not keep the VMs from moving after it answers again. */
  hostCameBack(): void {
    this.#verdicts.clear();
  }

  pump(): void {
    for (const { host, state } of this.#options.intents.evacuations.all())
      if (state === "running") this.#runner.wake(host);
  }

  /** Continues stuck evacuations as soon as a VM can leave. An update that has paused waits for a user instead. */
  async watchStuck(signal: AbortSignal): Promise<void> {
    const { intents, world, log } = this.#options;
    const poll = async (): Promise<void> => {
      for (const evacuation of intents.evacuations.all())
        if (
          intents
            .stateOf(evacuation.host)
            .holds.some(({ kind, by }) => kind === "maintenance" && (by === "operator" || by === "network"))
        )
          await withOwnSignal(signal, async (own) => await this.#resume(evacuation, own));
    };
    const onError = (error: unknown): void => log.warn(`could not check a stuck evacuation again: ${messageOf(error)}`);
    await repeat(poll, { clock: world.clock, signal, pauseMs: limits.retryMs, isLater: true, onError });
  }

  async #resume(stuck: Evacuation, signal: AbortSignal): Promise<void> {
    const { world, snapshot } = this.#options;
    const resumed = resumedEvacuation(stuck, world.clock.timestamp());
    if (resumed === undefined || snapshot().automation.paused) return;
    const other = { ...(await this.#work.of(resumed)), timeline: timelineOf(this.#options.world.clock) };
    const verdictOf = await this.#judge(resumed, other, signal);
    const { request, wake } = nextEvacuationSteps(resumed, snapshot(), await this.#movesOf(resumed), verdictOf, other);
    await this.#wake(wake, stuck);
    const hasLeft = ({ vm, state }: EvacuatedVm): boolean =>
      state !== "stuck" || !snapshot().vms.some((one) => one.id === vm && one.host === stuck.host && holdsMemory(one));
    if (request.length > 0 || stuck.vms.every((entry) => entry.shutDownAt === undefined && hasLeft(entry)))
      await this.#begin(stuck.host, (record) =>
        record.evacuation === stuck ? withPart(record, "evacuation", resumed) : record,
      );
  }

  async #wake(hosts: readonly HostName[], { host }: Evacuation): Promise<void> {
    if (hosts.length > 0 && this.#wanted(host) !== undefined)
      await this.#options.wakeFor(hosts, `the evacuation of ${host}`);
  }

  /** Returns the evacuation of the host, unless only an update holds the host and has released it. */
  #wanted(host: HostName): Evacuation | undefined {
    const { intents, isReleasedByUpdate } = this.#options;
    const isOnlyUpdate = intents.stateOf(host).holds.every(({ kind, by }) => kind !== "maintenance" || by === "update");
    return isOnlyUpdate && isReleasedByUpdate(host) ? undefined : intents.evacuations.get(host);
  }

  async #decide(before: Evacuation, signal: AbortSignal): Promise<Decision<Evacuation>> {
    const { snapshot, moves: queue, world, outlivesProcess } = this.#options;
    const other = { ...(await this.#work.of(before)), timeline: timelineOf(this.#options.world.clock) };
    const verdictOf = await this.#judge(before, other, signal);
    const seen = snapshot();
    const own = await this.#movesOf(before);
    const { evacuation: next, request, start, wake } = nextEvacuationSteps(before, seen, own, verdictOf, other);
    const moves = request.flatMap(({ vm, target, copiesDisks, diskMoves, shutsDown }) => {
      if (diskMoves !== undefined || shutsDown === true) return [];
      const spec = {
        ...optionsOf(before),
        vm,
        target,
        copyStorage: copiesDisks === true ? ("full" as const) : undefined,
      };
      const asked = {
        by: before.requestedBy,
        origin: "evacuation",
        outlivesProcess,
        parent: evacuationTaskId(before),
        ...defined({ isOptional: before.isOptional }),
      } as const;
      return [moveRequest(world, seen, spec, asked)];
    });
    // A VM that is off may have moved before the next step, which then finds its migration by this ID.
    const idOf = new Map(moves.map(({ id, vm }) => [vm, id]));
    const vms = next.vms.map((entry) => ({ ...entry, move: idOf.get(entry.vm) ?? entry.move }));
    const evacuation = { ...next, vms };
    const act = async (): Promise<AfterStep> => {
      for (const move of moves) if (this.#wanted(before.host) !== undefined) await queue.request(move);
      await this.cancelMoves(before.host);
      await this.#wake(wake, before);
      const isWaiting = vms.some(({ state, blockedSince }) => state === "waiting" && blockedSince !== undefined);
      return (await this.#otherWork(evacuation, request, start)) || isWaiting ? { waitMs: limits.workMs } : "rest";
    };
    return { next: evacuation, act };
  }

  /** @returns true if another step is due soon, because guests shut down or start. */
  async #otherWork(
    evacuation: Evacuation,
    request: readonly WantedMove[],
    start: readonly WantedMove[],
  ): Promise<boolean> {
    const { intents } = this.#options;
    const { host, requestedBy } = evacuation;
    const stopping = request.filter(({ shutsDown }) => shutsDown === true);
    for (const wanted of request) {
      if (wanted.diskMoves === undefined || this.#wanted(host) === undefined) continue;
      const change = await this.#work.moveDisks(wanted, requestedBy, evacuationTaskId(evacuation));
      const current = intents.evacuations.get(host);
      if (current === undefined) return false;
      const vms = current.vms.map((entry) => (entry.vm === wanted.vm ? { ...entry, ...change } : entry));
      await intents.evacuations.put({ ...current, vms });
    }
    for (const wanted of stopping) if (this.#wanted(host) !== undefined) await this.#work.shutDown(wanted, requestedBy);
    for (const wanted of start) await this.#work.start(wanted, requestedBy);
    return stopping.length + start.length > 0;
  }

  /** Checks the migrations in advance to avoid useless requests. Each migration is checked again before it starts. */
  async #judge(evacuation: Evacuation, other: OtherWork, signal: AbortSignal): Promise<VerdictOf> {
    const { world, cluster } = this.#options;
    await cluster.preparePlacement();
    const [now, own] = [this.#options.context(), await this.#movesOf(evacuation)];
    const known = this.#verdicts.get(evacuation.host) ?? this.#previewed.take(evacuation);
    this.#verdicts.set(evacuation.host, known);
    const { copiesDisks, vms, isOptional } = evacuation;
    if (world.clock.nowMs() - (this.#retriedMs.get(evacuation.host) ?? -Infinity) >= limits.retryMs) {
      this.#retriedMs.set(evacuation.host, world.clock.nowMs());
      for (const { vm, state, blockedSince } of vms)
        if (state === "waiting" && blockedSince !== undefined) known.forget(vm);
    }
    this.#work.forgetChanged(known, evacuation, now.snapshot, [...own, ...other.diskMoves]);
    const ways: EvacuationMethods = {
      shutDown: new Set(evacuation.shutDown),
      keepsDisks: new Set(vms.flatMap(({ vm, keepsDisks }) => (keepsDisks === true ? [vm] : []))),
    };
    const context = { ...now, copiesDisks, isOptional, evacuation: ways };
    const verdicts = moveVerdicts(context, optionsOf(evacuation), "evacuation", known);
    const questions = (): readonly PlacementQuestion[] =>
      evacuationStepQuestions(evacuation, now.snapshot, own, known.of, other);
    try {
      await verdicts.answer(questions, AbortSignal.any([signal, world.clock.deadline(limits.evacuationJudgeMs)]));
    } catch (error) {
      signal.throwIfAborted();
      const { host } = evacuation;
      this.#options.log.warn(
        `could not check all migrations of the evacuation of ${host} in advance: ${messageOf(error)}`,
        {
          host,
        },
      );
    }
    return known.of;
  }

  async #movesOf({ vms }: Evacuation): Promise<readonly EvacuationMove[]> {
    const current = this.#options.moves.unfinished.all().map((request): EvacuationMove => ({ ...request, end: null }));
    const open = new Set(current.map((move) => move.id));
    const named = vms.flatMap(({ move }) => (move === null || open.has(move) ? [] : [move]));
    const ended = await Promise.all(named.map(async (id) => await this.#ended(id)));
    return [...current, ...ended.flatMap((move) => move ?? [])];
  }

  async #ended(id: MoveId): Promise<EvacuationMove | undefined> {
    const move = await this.#options.store.journal.findMove(id);
    if (move === undefined) return undefined;
    const { vm, target, memoryMiB, asked } = move.request;
    const end = asked.origin === "evacuation" ? await endWithSkip(this.#options.store, move) : endOf(move);
    return { id, vm, target, memoryMiB, end };
  }
}

const optionsOf = ({ movesStopped, shutDown }: Evacuation): MoveOptions => ({
  ...defaultMoveOptions,
  allowOffline: movesStopped ?? (shutDown === undefined ? undefined : true),
});
