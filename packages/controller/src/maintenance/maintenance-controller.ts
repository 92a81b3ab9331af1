/**
 * Evacuates hosts for maintenance. A pure function calculates the next state and the migrations to request.
 *
 * Invariants:
 * - The state is stored before its migrations are requested. After a restart, queued migrations are reused.
 * - Steps of the same host never run in parallel.
 */
import {
  KnownVerdicts,
  enterMaintenance,
  evacuationQuestions,
  evacuationStepQuestions,
  nextEvacuationSteps,
  planEvacuation,
  powerActor,
  networkActor,
  withAwayVms,
  withCutOff,
  withEvacuation,
  withPart,
  withUpdateHold,
  withoutHold,
} from "@trunkline/scheduler";
import type {
  EvacuationInput,
  EvacuationMove,
  EvacuationOptions,
  OtherWork,
  PlacementQuestion,
  VerdictOf,
  WantedMove,
} from "@trunkline/scheduler";
import { assert, messageOf } from "@trunkline/model";
import type {
  Evacuation,
  EvacuationPlan,
  HostName,
  HostRecord,
  MoveId,
  MoveOptions,
  NetworkLoss,
  Snapshot,
  VmId,
} from "@trunkline/model";
import type { Store, World, ServiceLog } from "@trunkline/ports";
import { Reconciler } from "../concurrency/reconciler.ts";
import type { MaintenanceOptions } from "../plane/control-plane.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import type { MoveQueue } from "../moves/move-queue.ts";
import { endOf } from "../moves/move-end.ts";
import { chooseVm } from "../state/choose-vm.ts";
import { moveRequest } from "../moves/move-request.ts";
import { planMoves } from "../moves/plan-moves.ts";
import type { PlanInput } from "../moves/plan-moves.ts";
import { defaultMoveOptions, moveVerdicts } from "../moves/planned-verdict.ts";
import type { EvacuationMethods, VerdictOptions } from "../moves/planned-verdict.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { EvacuationWork } from "./evacuation-work.ts";
import type { EvacuationWorkOptions } from "./evacuation-work.ts";

const limits = {
  /** Maximum time to check the migrations of an evacuation in advance. Each migration is checked again before it starts. */
  evacuationJudgeMs: 60_000,
  /** Interval of the steps while guests shut down or start. */
  workMs: 5_000,
} as const;

export interface MaintenanceControllerOptions extends EvacuationWorkOptions {
  readonly world: World;
  readonly store: Store;
  readonly intents: CurrentIntents;
  readonly snapshot: () => Snapshot;
  readonly moves: MoveQueue;
  readonly unfinished: UnfinishedMoves;
  readonly context: () => VerdictOptions;
  readonly log: ServiceLog;
  /** Queued migrations of a service continue after a restart. */
  readonly outlivesProcess: boolean;
}

export interface PreviewDetails {
  /** Hosts that a VM gets only if no other can take it. */
  readonly lastChoices?: readonly HostName[];
  /** Changes the results of checks. */
  readonly verdicts?: (verdictOf: VerdictOf) => VerdictOf;
}

export class MaintenanceController {
  readonly #options: MaintenanceControllerOptions;
  readonly #loop: Reconciler<HostName>;
  readonly #verdicts = new Map<HostName, KnownVerdicts>();
  readonly #work: EvacuationWork;

  constructor(options: MaintenanceControllerOptions) {
    this.#options = options;
    this.#work = new EvacuationWork(options);
    this.#loop = new Reconciler({
      clock: options.world.clock,
      step: async (host) => ((await this.#step(host)) ? { waitMs: limits.workMs } : "rest"),
      onFailure: (host, error) => {
        options.log.warn(`could not continue the evacuation of ${host}: ${messageOf(error)}`, { host });
        return "rest";
      },
    });
  }

  async stop(): Promise<void> {
    await this.#loop.stop();
  }

  async preview(
    host: HostName,
    options: MaintenanceOptions,
    signal: AbortSignal,
    { lastChoices, verdicts = (of) => of }: PreviewDetails = {},
  ): Promise<EvacuationPlan> {
    const { context, unfinished } = this.#options;
    const { movesStopped } = options;
    const asked = (input: PlanInput): EvacuationInput => ({
      ...input,
      host,
      movesStopped,
      lastChoices,
      verdictOf: verdicts(input.verdictOf),
    });
    const evacuation: EvacuationMethods = { shutDown: new Set(this.#named(options)), keepsDisks: new Set() };
    return await planMoves(
      { ...context(), arrivals: unfinished.all(), copiesDisks: true, evacuation },
      { options: { ...defaultMoveOptions, allowOffline: movesStopped }, origin: "evacuation" },
      {
        questions: (input) => evacuationQuestions(asked(input)),
        plan: (input) => planEvacuation(asked(input)),
        movesOf: ({ waves }) => waves.flat(),
      },
      signal,
    );
  }

  /** @throws vm.unknown, vm.ambiguous. */
  async enter(host: HostName, actor: string, asked: MaintenanceOptions = {}): Promise<Evacuation> {
    const shutDown = this.#named(asked);
    const options: EvacuationOptions = {
      copiesDisks: true,
      ...(asked.movesStopped === true ? { movesStopped: true } : {}),
      ...(shutDown.length > 0 ? { shutDown } : {}),
    };
    const { evacuation } = await this.#begin(host, (record, at) => enterMaintenance(record, actor, at, options));
    assert(evacuation !== undefined, "a host in maintenance has an evacuation");
    return evacuation;
  }

  #named({ shutDown = [] }: MaintenanceOptions): readonly VmId[] {
    const snapshot = this.#options.snapshot();
    return shutDown.map((vm) => chooseVm(snapshot, vm, undefined).id);
  }

  async emptyForStandby(host: HostName): Promise<void> {
    await this.#begin(host, (record, at) => withEvacuation(record, powerActor, at));
  }

  /** @param lastChoices hosts that a VM gets only if no other can take it. */
  async emptyForUpdate(host: HostName, actor: string, lastChoices: readonly HostName[]): Promise<void> {
    await this.#begin(host, (record, at) => withUpdateHold(record, actor, at, lastChoices));
  }

  async endUpdate(host: HostName): Promise<void> {
    await this.#end(host, (record) => withoutHold(record, "update", "maintenance"));
  }

  async emptyCutOff(loss: NetworkLoss): Promise<void> {
    await this.#begin(loss.host, (record, at) => withCutOff(record, loss, at));
  }

  async endNetworkLoss(host: HostName): Promise<void> {
    await this.#end(host, (record) => withPart(record, "networkLoss", undefined), networkActor);
  }

  async #end(host: HostName, end: (record: HostRecord) => HostRecord, by?: string): Promise<void> {
    const { intents, world } = this.#options;
    await intents.hosts.change(host, (record) => end(withAwayVms(record, world.clock.timestamp())), by);
    await this.cancelMoves(host);
  }

  async #begin(host: HostName, begin: (record: HostRecord, at: string) => HostRecord): Promise<HostRecord> {
    const { intents, world } = this.#options;
    const before = intents.evacuations.get(host);
    const record = await intents.hosts.change(host, (current) => begin(current, world.clock.timestamp()));
    if (record.evacuation !== before) this.#verdicts.delete(host);
    this.pump();
    return record;
  }

  async exit(host: HostName, by: string): Promise<void> {
    const evacuation = this.#options.intents.evacuations.get(host);
    await this.#end(host, (record) => withoutHold(record, "operator", "maintenance"), by);
    if (evacuation !== undefined) this.#work.startLeft(evacuation, by);
  }

  async cancelMoves(host: HostName): Promise<void> {
    const { intents, moves } = this.#options;
    if (intents.evacuations.get(host) !== undefined) return;
    this.#verdicts.delete(host);
    for (const { request } of moves.unfinished.waiting.values())
      if (request.asked.origin === "evacuation" && request.source === host) await moves.cancel(request.id);
  }

  pump(): void {
    for (const { host, state } of this.#options.intents.evacuations.all())
      if (state === "running") void this.#loop.reconcile(host);
  }

  /** @returns true if another step is due soon, because guests shut down or start. */
  async #step(host: HostName): Promise<boolean> {
    const { intents, snapshot, moves: queue, world, outlivesProcess } = this.#options;
    const before = intents.evacuations.get(host);
    if (before?.state !== "running") return false;
    const other = await this.#work.of(before);
    const verdictOf = await this.#judge(before, other);
    const seen = snapshot();
    const own = await this.#movesOf(before);
    const { evacuation: next, request, start } = nextEvacuationSteps(before, seen, own, verdictOf, other);
    const moves = request.flatMap(({ vm, target, copiesDisks, diskMoves, shutsDown }) => {
      if (diskMoves !== undefined || shutsDown === true) return [];
      const spec = {
        ...optionsOf(before),
        vm,
        target,
        copyStorage: copiesDisks === true ? ("full" as const) : undefined,
      };
      const asked = { by: before.requestedBy, origin: "evacuation", outlivesProcess } as const;
      return [moveRequest(world, seen, spec, asked)];
    });
    // A VM that is off may have moved before the next step, which then finds its migration by this ID.
    const idOf = new Map(moves.map(({ id, vm }) => [vm, id]));
    const vms = next.vms.map((entry) => ({ ...entry, move: idOf.get(entry.vm) ?? entry.move }));
    const evacuation = { ...next, vms };
    if (intents.evacuations.get(host) !== before) return false;
    if (JSON.stringify(evacuation) !== JSON.stringify(before)) await intents.evacuations.put(evacuation);
    if (intents.evacuations.get(host) === undefined) return false;
    for (const move of moves) await queue.request(move);
    return await this.#otherWork(evacuation, request, start);
  }

  async #otherWork(
    { host, requestedBy }: Evacuation,
    request: readonly WantedMove[],
    start: readonly WantedMove[],
  ): Promise<boolean> {
    const { intents } = this.#options;
    const stopping = request.filter(({ shutsDown }) => shutsDown === true);
    for (const wanted of request) {
      if (wanted.diskMoves === undefined) continue;
      const change = await this.#work.moveDisks(wanted, requestedBy);
      const current = intents.evacuations.get(host);
      if (current === undefined) return false;
      const vms = current.vms.map((entry) => (entry.vm === wanted.vm ? { ...entry, ...change } : entry));
      await intents.evacuations.put({ ...current, vms });
    }
    for (const wanted of stopping) await this.#work.shutDown(wanted, requestedBy);
    for (const wanted of start) await this.#work.start(wanted, requestedBy);
    return stopping.length + start.length > 0;
  }

  /** Checks the migrations in advance to avoid useless requests. Each migration is checked again before it starts. */
  async #judge(evacuation: Evacuation, other: OtherWork): Promise<VerdictOf> {
    const { world } = this.#options;
    const [now, own] = [this.#options.context(), await this.#movesOf(evacuation)];
    const known = this.#verdicts.get(evacuation.host) ?? new KnownVerdicts();
    this.#verdicts.set(evacuation.host, known);
    const { copiesDisks, vms } = evacuation;
    this.#work.forgetChanged(known, evacuation, now.snapshot);
    const ways: EvacuationMethods = {
      shutDown: new Set(evacuation.shutDown),
      keepsDisks: new Set(vms.flatMap(({ vm, keepsDisks }) => (keepsDisks === true ? [vm] : []))),
    };
    const context = { ...now, copiesDisks, evacuation: ways };
    const verdicts = moveVerdicts(context, optionsOf(evacuation), "evacuation", known);
    const questions = (): readonly PlacementQuestion[] =>
      evacuationStepQuestions(evacuation, now.snapshot, own, known.of, other);
    try {
      await verdicts.answer(questions, world.clock.deadline(limits.evacuationJudgeMs));
    } catch (error) {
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
    const { vm, target, memoryMiB } = move.request;
    return { id, vm, target, memoryMiB, end: endOf(move) };
  }
}

const optionsOf = ({ movesStopped, shutDown }: Evacuation): MoveOptions => ({
  ...defaultMoveOptions,
  allowOffline: movesStopped ?? (shutDown === undefined ? undefined : true),
});
