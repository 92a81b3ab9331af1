/**
 * Migrates several VMs as one request. Each batch is a record in the store. The pure function `nextBatchTransition` decides which moves to request and which to
 * cancel. The moves use the normal queue, with its budgets and checks.
 *
 * INVARIANTS
 * - The record contains a move's ID before the move is requested. A move that is missing in the journal is requested again.
 * - A cancellation is in the record before it is answered.
 */
import { batchId, listText, moveId, taskId, taskOfBatch, TrunklineError } from "@trunkline/model";
import type { Batch, BatchId, BatchPlan, MoveId, MoveOrigin, Snapshot } from "@trunkline/model";
import { refuseReadOnly } from "@trunkline/ports";
import type { ServiceLog, Store, World } from "@trunkline/ports";
import { batchQuestions, cancelledBatch, nextBatchTransition, planBatch, withShownTargets } from "@trunkline/scheduler";
import type { BatchInput, BatchMove, BatchRequest, PlacedSpec } from "@trunkline/scheduler";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { BatchPlane, BatchSpec } from "../plane/control-plane.ts";
import { RecentPreviews } from "../state/recent-previews.ts";
import type { PreviewedMoves } from "../state/recent-previews.ts";
import type { RunningBatches } from "../state/running-batches.ts";
import type { TaskLog } from "../state/task-log.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { TaskRunner } from "../tasks/runner.ts";
import type { Decision } from "../tasks/runner.ts";
import { batchOf, placedRequests } from "./batch-request.ts";
import { endWithSkip } from "./move-end.ts";
import type { MoveQueue } from "./move-queue.ts";
import { moveRequest } from "./move-request.ts";
import { planMoves } from "./plan-moves.ts";
import type { PlanInput } from "./plan-moves.ts";
import type { VerdictOptions } from "./planned-verdict.ts";
import type { WakeFor } from "../state/wake-for.ts";

export interface BatchControllerOptions {
  readonly world: World;
  readonly store: Store;
  readonly snapshot: () => Snapshot;
  readonly cluster: ClusterView;
  readonly batches: RunningBatches;
  readonly moves: MoveQueue;
  readonly unfinished: UnfinishedMoves;
  readonly context: () => VerdictOptions;
  readonly taskLog: TaskLog;
  readonly log: ServiceLog;
  readonly wakeFor: WakeFor;
  /** True for the service, whose batches continue after a restart. A command's batches end with the command. */
  readonly outlivesProcess: boolean;
}

export type BatchCause = Pick<Batch, "origin" | "parent" | "returnsTo">;

export class BatchController implements BatchPlane {
  readonly #options: BatchControllerOptions;
  readonly #running: RunningBatches;
  readonly #runner: TaskRunner<BatchId, Batch>;
  readonly #previews: RecentPreviews;
  readonly #refused = new Map<MoveId, string>();

  constructor(options: BatchControllerOptions) {
    this.#options = options;
    this.#running = options.batches;
    this.#previews = new RecentPreviews(options.world.clock);
    this.#runner = new TaskRunner({
      clock: options.world.clock,
      log: options.log,
      subject: (id) => `the batch ${id}`,
      current: (id) => this.#running.get(id),
      decide: async (batch) => await this.#decide(batch),
      save: async (batch) => await this.#put(batch),
    });
  }

  /** Loads the unfinished batches of an earlier process. Batches of a command are cancelled because the command has ended. */
  async load(): Promise<void> {
    const { store, outlivesProcess } = this.#options;
    const known = new Set(this.#options.snapshot().inventory.hosts.map(({ name }) => name));
    for (const batch of await store.intents.runningBatches()) {
      const isOurs = batch.steps.every(
        ({ source, target }) => known.has(source) && (target === null || known.has(target)),
      );
      if (!isOurs || (batch.outlivesProcess && !outlivesProcess)) continue;
      if (batch.outlivesProcess) this.#running.set(batch.id, batch);
      else await this.#put(cancelledBatch(batch, "the end of the command that started it"));
    }
  }

  async stop(): Promise<void> {
    await this.#runner.stop();
  }

  async preview(spec: BatchSpec, signal: AbortSignal): Promise<BatchPlan> {
    await this.#options.cluster.observe(signal);
    const placed = placedRequests(this.#options.world, this.#options.snapshot(), spec);
    const plan = await this.#plan(placed, spec, { origin: "operator", shown: [] }, signal);
    const chosen = new Set(placed.flatMap(({ vm, target }) => (target === undefined ? [vm.id] : [])));
    const shown = plan.steps.filter(({ vm }) => chosen.has(vm));
    if (shown.length > 0) this.#previews.add(subjectOf(placed), shown);
    else this.#previews.take(subjectOf(placed));
    return plan;
  }

  async request(spec: BatchSpec, actor: string, signal: AbortSignal, cause: BatchCause = {}): Promise<Batch> {
    this.#options.cluster.requireReady();
    const { world, snapshot, outlivesProcess } = this.#options;
    const placed = placedRequests(world, snapshot(), spec);
    for (const { vm } of placed) refuseReadOnly(world, vm.host);
    const { origin = "operator" } = cause;
    const shown = (origin === "operator" ? this.#previews.get(subjectOf(placed)) : undefined) ?? [];
    const plan = await this.#plan(placed, spec, { origin, shown }, signal);
    const waiting = plan.blocked.filter(({ wakes }) => wakes !== undefined);
    if (waiting.length > 0)
      throw await this.#options.wakeFor(
        waiting.flatMap(({ wakes }) => wakes ?? []),
        listText(waiting.map(({ name }) => name)),
      );
    // Also before a refusal, so that the next request gets a new plan.
    this.#previews.take(subjectOf(placed));
    const id = batchId(world.random.uuid());
    const request = { ...cause, id, requestedBy: actor, requestedAt: world.clock.timestamp(), outlivesProcess };
    const batch = batchOf(spec, plan, placed, request);
    await this.#put(batch);
    this.pump();
    return batch;
  }

  async cancel(id: BatchId, actor: string): Promise<Batch> {
    const { moves } = this.#options;
    const { steps } = await this.#runner.change(async () => {
      const batch = await this.find(id);
      if (batch.state !== "running")
        throw new TrunklineError("batch.over", `batch ${id} is ${batch.state} and can no longer be cancelled`);
      // A command only stores the cancellation of a batch that the service continues.
      if (this.#running.has(id)) await this.#put(cancelledBatch(batch, actor));
      else await this.#store(cancelledBatch(batch, actor));
      return batch;
    });
    await moves.withdrawn();
    for (const { state, move } of steps) if (state === "moving" && move !== null) await moves.cancel(move);
    await this.#runner.settle(id);
    return await this.find(id);
  }

  /** @throws batch.unknown. */
  async find(id: BatchId): Promise<Batch> {
    const batch = this.#running.get(id) ?? (await this.#options.store.intents.findBatch(id));
    if (batch !== undefined) return batch;
    throw new TrunklineError("batch.unknown", `there is no batch ${id}`);
  }

  async list(limit: number): Promise<readonly Batch[]> {
    return await this.#options.store.intents.listBatches(limit);
  }

  pump(): void {
    for (const id of this.#running.keys()) this.#runner.wake(id);
  }

  /** Like `pump`, but resolves when no batch has a step that is due. */
  async settle(): Promise<void> {
    await Promise.all([...this.#running.keys()].map(async (id) => await this.#runner.settle(id)));
  }

  async #decide(before: Batch): Promise<Decision<Batch>> {
    const { moves, world } = this.#options;
    const newId = (): MoveId => moveId(world.random.uuid());
    const { batch, request, takeBack } = nextBatchTransition(before, await this.#movesOf(before), newId);
    const act = async (): Promise<"again" | "rest"> => {
      for (const one of request) await this.#ask(batch, one);
      // A move that has started since the decision continues.
      for (const move of takeBack) if (moves.unfinished.waiting.has(move)) await moves.cancel(move);
      return takeBack.length > 0 || request.some(({ move }) => this.#refused.has(move)) ? "again" : "rest";
    };
    return { next: batch, act };
  }

  async #ask(batch: Batch, { step, move, target }: BatchRequest): Promise<void> {
    const { world, moves, snapshot } = this.#options;
    const { requestedBy: by, origin = "operator", outlivesProcess, options } = batch;
    const asked = { by, origin, outlivesProcess, why: step.reason, parent: taskId("batch", batch.id) } as const;
    try {
      const copyStorage = step.copiedDiskBytes === undefined ? options.copyStorage : "full";
      const request = moveRequest(world, snapshot(), { ...options, copyStorage, vm: step.vm, target }, asked);
      await moves.request({ ...request, id: move, accepted: options.accept && (step.accepted ?? []) });
    } catch (error) {
      if (!(error instanceof TrunklineError) || error.code === "store.failed") throw error;
      this.#refused.set(move, error.message);
    }
  }

  async #put(batch: Batch): Promise<void> {
    await this.#store(batch);
    if (batch.state === "running") this.#running.set(batch.id, batch);
    else this.#forget(batch);
  }

  async #store(batch: Batch): Promise<void> {
    const { store, taskLog, world } = this.#options;
    const change = {
      tasks: [taskOfBatch(batch, world.clock.timestamp())],
      events: [{ kind: "batch", batch } as const],
    };
    await taskLog.write(change, async (all) => await store.intents.putBatch(batch, all));
  }

  #forget({ id, steps }: Batch): void {
    this.#running.delete(id);
    for (const { move } of steps) if (move !== null) this.#refused.delete(move);
  }

  async #movesOf({ steps }: Batch): Promise<readonly BatchMove[]> {
    const open = steps.flatMap(({ state, move }) => (state === "moving" ? (move ?? []) : []));
    const found = await Promise.all(open.map(async (id) => await this.#moveOf(id)));
    return found.flatMap((move) => move ?? []);
  }

  async #moveOf(id: MoveId): Promise<BatchMove | undefined> {
    const { store, moves } = this.#options;
    const why = this.#refused.get(id);
    if (why !== undefined) return { id, isWaiting: false, end: { outcome: "refused", why } };
    const move = await store.journal.findMove(id);
    if (move === undefined) return undefined;
    return { id, isWaiting: moves.unfinished.waiting.has(id), end: await endWithSkip(store, move) };
  }

  async #plan(
    placed: readonly PlacedSpec[],
    { options, copiesDisks }: BatchSpec,
    { origin, shown }: { readonly origin: MoveOrigin; readonly shown: PreviewedMoves },
    signal: AbortSignal,
  ): Promise<BatchPlan> {
    const { context, unfinished, cluster } = this.#options;
    const chosen = placed.filter(({ target }) => target === undefined);
    if (chosen.length > 0) await cluster.preparePlacement();
    const asked = (input: PlanInput): BatchInput => ({
      ...input,
      specs: placed,
      verdictOf: withShownTargets(shown, input.verdictOf),
    });
    return await planMoves(
      {
        ...context(),
        arrivals: unfinished.all(),
        waits: true,
        copiesDisks,
        choosesTarget: chosen.length === placed.length,
      },
      { options, origin },
      {
        questions: (input) => batchQuestions(asked(input)),
        plan: (input) => planBatch(asked(input)),
        movesOf: ({ steps }) => steps,
      },
      signal,
    );
  }
}

/** A request follows a dry run with the same VMs and the same requested targets. */
const subjectOf = (placed: readonly PlacedSpec[]): string =>
  placed
    .map(({ vm, target = "" }) => `${vm.id} ${vm.host} ${target}`)
    .toSorted()
    .join();
