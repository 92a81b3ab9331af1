/**
 * Runs one action on many VMs, a few at a time. Migrations use the normal queue with its budgets and checks.
 *
 * INVARIANTS
 * - The store contains a VM as begun before its action begins. After a crash, no reboot or power-off is repeated.
 * - An action that may have been carried out, but has no known result, is reported as failed.
 * - A cancellation is in the record before it is answered. After that, no further VM begins.
 */
import { bulkMigrationsAtOnce, nextBulkStep, planBulk, withBulkResults, hostsWithSlots } from "@trunkline/scheduler";
import type { Activities } from "../state/activities.ts";
import type { BulkChoice, BulkPace, BulkResult } from "@trunkline/scheduler";
import {
  afterWaking,
  assert,
  countText,
  messageOf,
  moveId,
  taskId,
  taskOfBulk,
  TrunklineError,
  vmId,
  vmsNamed,
  bulkTitles,
} from "@trunkline/model";
import type {
  BulkAction,
  BulkPlan,
  BulkRecord,
  BulkStep,
  BulkTask,
  ErrorCode,
  MoveId,
  Snapshot,
  VmId,
  CurrentTask,
  VmObservation,
} from "@trunkline/model";
import { uriOfHost, timelineOf } from "@trunkline/ports";
import type { ServiceLog, Store, TaskChange, World } from "@trunkline/ports";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { BulkPlane, BulkSpec, MovePlane } from "../plane/control-plane.ts";
import { endWithSkip } from "../moves/move-end.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { bulkPaceOf } from "./bulk-pace.ts";
import type { VmPlane } from "../plane/vm-plane.ts";
import type { TaskLog } from "../state/task-log.ts";
import { TaskRunner } from "../tasks/runner.ts";
import type { Decision } from "../tasks/runner.ts";
import type { MoveQueue } from "../moves/move-queue.ts";
import type { AfterStep } from "../concurrency/reconciler.ts";

const limits = {
  paceMoves: 50,
  /** Maximum time of one power action, including the search for a host. */
  powerActionMs: 120_000,
  /** Pause between two steps, so that one write stores the results of several VMs. */
  gatherMs: 100,
  storeRetryMs: 5_000,
  stopMs: 10_000,
  /** Time that a guest has to shut down, as in evacuations and updates. */
  guestShutdownMs: 300_000,
  shutdownPollMs: 1_000,
} as const;

export interface BulkTasksOptions {
  readonly stopSignal: AbortSignal;
  readonly world: Pick<World, "clock" | "random" | "hypervisor" | "inventory" | "managedClusters">;
  readonly store: Pick<Store, "intents" | "journal" | "tasks">;
  readonly cluster: Pick<ClusterView, "requireReady">;
  readonly snapshot: () => Snapshot;
  readonly unfinished: UnfinishedMoves;
  readonly activities: Activities;
  readonly moves: Pick<MovePlane, "request">;
  readonly queue: Pick<MoveQueue, "withdrawn">;
  readonly vms: Pick<VmPlane, "power">;
  readonly taskLog: TaskLog;
  readonly log: ServiceLog;
  readonly maxMoves: number;
  /** The cluster's setting for concurrent migrations of one host. */
  readonly concurrent: number | undefined;
  /** True for the service. A command can cancel the tasks of the service, but does not continue them. */
  readonly outlivesProcess: boolean;
}

interface RunningTask {
  record: BulkRecord;
  readonly vms: readonly VmId[];
  /** Open steps that this process has begun. */
  readonly begun: Set<VmId>;
  /** Results of open steps that the record does not contain yet. */
  readonly results: Map<VmId, BulkResult>;
}

export class BulkTasks implements BulkPlane {
  readonly #options: BulkTasksOptions;
  readonly #running = new Map<string, RunningTask>();
  readonly #powerActions = new Set<Promise<void>>();
  readonly #runner: TaskRunner<string, BulkRecord>;

  constructor(options: BulkTasksOptions) {
    this.#options = options;
    this.#runner = new TaskRunner({
      clock: options.world.clock,
      log: options.log,
      subject: (id) => `the task ${id}`,
      retryMs: limits.storeRetryMs,
      current: (id) => this.#running.get(id)?.record,
      decide: async (record) => await this.#decide(record),
      save: async (record) => await this.#put(record),
    });
  }

  /** Loads the tasks of an earlier process, which continue with the next `pump`. */
  async load(): Promise<void> {
    if (!this.#options.outlivesProcess) return;
    for (const [record, vms] of await this.#options.store.intents.runningBulkTasks()) {
      // Earlier versions did not store the ID of a migration, so such steps have no known result either.
      const begun = record.open.filter(({ move }) => move === undefined);
      const unknown = begun.filter(({ askedAt }) => askedAt === undefined);
      const results = new Map<VmId, BulkResult>(unknown.map(({ vm }) => [vm, unknownResult]));
      this.#running.set(record.task.id, { record, vms, begun: new Set(begun.map(({ vm }) => vm)), results });
    }
  }

  /** The tasks continue with the next process. Power actions that have begun get some time to end. */
  async stop(): Promise<void> {
    await this.#runner.stop();
    if (this.#running.size === 0) return;
    const ended = new AbortController();
    const timeout = this.#options.world.clock.sleep(limits.stopMs, ended.signal).catch(() => undefined);
    await Promise.race([Promise.all(this.#powerActions), timeout]);
    ended.abort();
    for (const task of this.#running.values())
      if (task.results.size > 0)
        await this.#runner.change(async () => await this.#put(withBulkResults(task.record, task.results)));
  }

  pump(): void {
    for (const id of this.#running.keys()) this.#runner.wake(id);
  }

  async preview(spec: BulkSpec): Promise<BulkPlan> {
    const { store, snapshot, maxMoves, concurrent } = this.#options;
    if (spec.action !== "migrate") return this.#choose(spec).plan;
    const recent = await store.journal.pageMoves({ isOver: true, limit: limits.paceMoves });
    // Leaves out the additional slots of quiet VMs: they share one link, so they hardly shorten the copies.
    const hosts = hostsWithSlots(snapshot(), [], concurrent);
    return this.#choose(spec, bulkPaceOf(hosts, recent, Math.min(maxMoves, bulkMigrationsAtOnce))).plan;
  }

  async request(spec: BulkSpec, actor: string): Promise<BulkTask> {
    const { cluster, world, store, log } = this.#options;
    cluster.requireReady();
    const { vms } = this.#choose(spec);
    const { action, target, options, mayVanish } = spec;
    const task: BulkTask = {
      id: world.random.uuid(),
      action,
      target: target ?? null,
      requestedBy: actor,
      requestedAt: world.clock.timestamp(),
      endedAt: null,
      state: "running",
      vms: vms.length,
      done: 0,
      failed: 0,
      failures: [],
    };
    log.info(`${actor} requests ${action} of ${countText(vms.length, "VM")}`);
    const record = { task, options, mayVanish, next: 0, open: [] };
    const ids = vms.map(({ id }) => id);
    await this.#store(record, true, async (change) => await store.intents.addBulkTask(record, ids, change));
    this.#running.set(task.id, { record, vms: ids, begun: new Set(), results: new Map() });
    this.#runner.wake(task.id);
    return task;
  }

  async cancel(id: string, actor: string): Promise<BulkTask> {
    const { store, queue } = this.#options;
    const cancelled = await this.#runner.change(async () => {
      const record = this.#running.get(id)?.record ?? (await store.intents.findBulkTask(id));
      if (record === undefined) throw new TrunklineError("bulk.unknown", `there is no task ${id}`);
      const { state, cancelledBy = actor } = record.task;
      if (state !== "running")
        throw new TrunklineError("bulk.over", `the task ${id} is ${state} and can no longer be cancelled`);
      const task = { ...record.task, cancelledBy };
      await this.#put({ ...record, task });
      return task;
    });
    await queue.withdrawn();
    this.#runner.wake(id);
    return cancelled;
  }

  async find(id: string): Promise<BulkTask> {
    const record = this.#running.get(id)?.record ?? (await this.#options.store.intents.findBulkTask(id));
    if (record !== undefined) return record.task;
    throw new TrunklineError("bulk.unknown", `there is no task ${id}`);
  }

  async list(limit: number): Promise<readonly BulkTask[]> {
    const stored = await this.#options.store.intents.listBulkTasks(limit);
    return stored.map(({ task }) => this.#running.get(task.id)?.record.task ?? task);
  }

  /** Returns the VMs that running tasks have not finished. */
  *unfinishedVms(): Iterable<readonly [VmId, CurrentTask]> {
    for (const { record, vms } of this.#running.values()) {
      const { id, action, cancelledBy } = record.task;
      const title = bulkTitles[action];
      const task = { id: taskId("bulk", id), kind: "bulk", why: null, progress: null } as const;
      const waiting = { ...task, label: "Queued", text: `Queued in "${title}"`, isWaiting: true };
      const begun = { ...task, label: doings[action], text: `${doings[action]} in "${title}"`, isWaiting: false };
      for (const vm of cancelledBy === undefined ? vms.slice(record.next) : []) yield [vm, waiting];
      for (const { vm } of record.open) yield [vm, begun];
    }
  }

  #choose({ action, vms, target, mayVanish, options }: BulkSpec, pace?: BulkPace): BulkChoice {
    const { world, snapshot, unfinished } = this.#options;
    if (target !== undefined) uriOfHost(world, target);
    const seen = snapshot();
    const ids = idsOf(vms, seen);
    const mayBeOff = options.allowOffline;
    const arrivals = unfinished.all();
    const view = this.#options.activities.now();
    const factsOf = (vm: VmObservation) => view.factsOf(vm);
    return planBulk({ action, vms: ids, target, mayVanish, mayBeOff, factsOf, snapshot: seen, arrivals, pace });
  }

  async #decide(record: BulkRecord): Promise<Decision<BulkRecord>> {
    const { id, action } = record.task;
    const task = this.#running.get(id);
    assert(task !== undefined, "a task with a current record runs");
    for (const { vm, move } of record.open) if (move !== undefined) await this.#readResult(task, vm, move);
    this.#watchShutdowns(task);
    const next = nextBulkStep(record, {
      at: this.#options.world.clock.timestamp(),
      results: task.results,
      stepsOf: (from, until) => this.#stepsOf(action, task.vms.slice(from, until)),
    });
    const act = (): AfterStep => {
      const open = new Set(next.open.map(({ vm }) => vm));
      for (const vm of task.begun) {
        if (open.has(vm)) continue;
        task.begun.delete(vm);
        task.results.delete(vm);
      }
      const due = next.open.filter(({ vm }) => !task.begun.has(vm));
      for (const step of due) this.#begin(task, step);
      if (due.length > 0) return { waitMs: limits.gatherMs };
      return next.open.some(({ askedAt }) => askedAt !== undefined) ? { waitMs: limits.shutdownPollMs } : "rest";
    };
    return { next, act };
  }

  /** A request to shut down is not its result: a guest may take minutes, or ignore it. */
  #watchShutdowns({ record, results }: RunningTask): void {
    const { activities, world } = this.#options;
    const { cancelledBy } = record.task;
    const view = activities.now();
    for (const { vm, askedAt } of record.open) {
      if (askedAt === undefined) continue;
      const copy = view.copyOf(vm);
      const waitedMs = timelineOf(world.clock).waitedMs(askedAt, world.clock.timestamp());
      // A transient VM disappears when it stops.
      if (copy === undefined || (copy.power === "shutoff" && !copy.isLastSeen)) results.set(vm, null);
      else if (cancelledBy !== undefined) results.set(vm, { kind: "skipped", by: cancelledBy });
      else if (waitedMs >= limits.guestShutdownMs)
        results.set(vm, `the guest has not shut down within ${limits.guestShutdownMs / 60_000} min`);
    }
  }

  /** The migration of a step may have been requested, and may even have ended, before this process began. */
  async #readResult({ record, begun, results }: RunningTask, vm: VmId, id: MoveId): Promise<void> {
    const { unfinished, store } = this.#options;
    const isOpen = unfinished.waiting.has(id) || unfinished.running.has(id) || unfinished.interrupted.has(id);
    const move = isOpen || results.has(vm) ? undefined : await store.journal.findMove(id);
    if (isOpen || move !== undefined) begun.add(vm);
    const end = move === undefined ? null : await endWithSkip(store, move);
    if (end === null) return;
    const by = end.outcome === "cancelled" ? (end.skippedBy ?? record.task.cancelledBy) : undefined;
    if (by !== undefined) return void results.set(vm, { kind: "skipped", by });
    const isDone = end.outcome === "completed" && end.isCutOff !== true;
    results.set(vm, isDone ? null : (end.why ?? `the migration was ${end.outcome}`));
  }

  #begin(running: RunningTask, { vm, move }: BulkStep): void {
    const { id } = running.record.task;
    const ended = (result: BulkResult): void => {
      running.results.set(vm, result);
      this.#runner.wake(id);
    };
    running.begun.add(vm);
    if (move !== undefined) {
      this.#migrate(running.record, vm, move).then(
        () => this.#runner.wake(id),
        (error: unknown) => {
          const by = running.record.task.cancelledBy;
          const isCancelled = by !== undefined && error instanceof TrunklineError && error.code === "move.cancelled";
          ended(isCancelled ? { kind: "skipped", by } : messageOf(error));
        },
      );
      return;
    }
    const isShutdown = running.record.task.action === "shutdown";
    const action: Promise<void> = this.#power(running.record, vm)
      .then(
        () => ended(isShutdown ? { kind: "asked", at: this.#options.world.clock.timestamp() } : null),
        (error: unknown) => ended(messageOf(error)),
      )
      .finally(() => this.#powerActions.delete(action));
    this.#powerActions.add(action);
  }

  #stepsOf(action: BulkAction, ids: readonly VmId[]): readonly BulkStep[] {
    if (ids.length === 0) return [];
    const wanted = new Set(ids);
    const names = new Map(
      this.#options.snapshot().vms.flatMap(({ id, name }) => (wanted.has(id) ? [[id, name] as const] : [])),
    );
    const newMove = () => ({ move: moveId(this.#options.world.random.uuid()) });
    return ids.map((vm) => ({ vm, name: names.get(vm) ?? vm, ...(action === "migrate" ? newMove() : {}) }));
  }

  async #migrate({ task, options }: BulkRecord, vm: VmId, id: MoveId): Promise<void> {
    if (task.cancelledBy !== undefined) throw new TrunklineError("move.cancelled", "the migration was cancelled");
    const spec = { ...options, id, vm, target: task.target ?? undefined, parent: taskId("bulk", task.id) };
    await this.#whenAwake(task, async () => await this.#options.moves.request(spec, task.requestedBy));
  }

  async #power({ task, mayVanish }: BulkRecord, vm: VmId): Promise<void> {
    const { vms, world } = this.#options;
    if (task.action === "migrate") return;
    try {
      const request = { action: task.action, mayVanish };
      await this.#whenAwake(
        task,
        async () => await vms.power(vm, request, task.requestedBy, world.clock.deadline(limits.powerActionMs)),
      );
    } catch (error) {
      if (!(error instanceof TrunklineError) || error.code !== reached[task.action]) throw error;
    }
  }

  async #whenAwake({ id }: BulkRecord["task"], request: () => Promise<unknown>): Promise<void> {
    const { world, stopSignal } = this.#options;
    await afterWaking(request, async (ms) => {
      await world.clock.sleep(ms, stopSignal);
      if (this.#running.get(id)?.record.task.cancelledBy !== undefined)
        throw new TrunklineError("move.cancelled", "the task was cancelled while a host was waking for it");
    });
  }

  async #put(record: BulkRecord): Promise<void> {
    const { id, state } = record.task;
    const { intents } = this.#options.store;
    await this.#store(record, state !== "running", async (change) => await intents.putBulkTask(record, change));
    const running = this.#running.get(id);
    if (running !== undefined) running.record = record;
    if (state !== "running") this.#running.delete(id);
  }

  /** @param hasEvent true at the begin and the end. Events for each of thousands of VMs would push others out of the log. */
  async #store({ task }: BulkRecord, hasEvent: boolean, save: (change: TaskChange) => Promise<void>): Promise<void> {
    const events = hasEvent ? [{ kind: "bulk-task", task } as const] : [];
    await this.#options.taskLog.write({ tasks: [taskOfBulk(task)], events }, save);
  }
}

const doings: Readonly<Record<BulkAction, string>> = {
  migrate: "Migrating",
  start: "Starting",
  shutdown: "Shutting down",
  reboot: "Rebooting",
  reset: "Resetting",
  suspend: "Suspending",
  resume: "Resuming",
  "power-off": "Powering off",
};

const unknownResult = "the controller was restarted before the result was known; check the VM";

/** Errors which show that the VM already is in the requested state. */
const reached: Readonly<Record<Exclude<BulkTask["action"], "migrate">, ErrorCode | undefined>> = {
  start: "vm.running",
  shutdown: "vm.not-running",
  "power-off": "vm.not-running",
  reboot: undefined,
  reset: undefined,
  suspend: undefined,
  resume: "vm.running",
};

const uuid = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** @throws vm.unknown, vm.ambiguous. */
function idsOf(names: readonly string[], { vms }: Snapshot): readonly VmId[] {
  const byName = names.every((name) => uuid.test(name)) ? undefined : Map.groupBy(vms, ({ name }) => name);
  return names.map((name) => {
    if (uuid.test(name)) return vmId(name);
    const found = [...new Set((byName?.get(name) ?? vmsNamed(vms, name)).map(({ id }) => id))];
    const [id] = found;
    if (id === undefined) throw new TrunklineError("vm.unknown", `no host has a VM "${name}"`);
    if (found.length === 1) return id;
    throw new TrunklineError("vm.ambiguous", `${found.length} VMs match "${name}": ${found.join(", ")}`);
  });
}
