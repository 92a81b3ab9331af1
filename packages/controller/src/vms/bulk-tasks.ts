/**
 * Runs one action on many VMs, a few at a time. Migrations use the normal queue with its budgets and checks.
 *
 * INVARIANTS
 * - The store contains a VM as begun before its action begins. After a crash, no reboot or power-off is repeated.
 * - An action that may have been carried out, but has no known result, is reported as failed.
 */
import { setMaxListeners } from "node:events";
import { planBulk } from "@trunkline/scheduler";
import type { BulkChoice, BulkPace } from "@trunkline/scheduler";
import { TrunklineError, countText, grouped, messageOf, moveId, vmId, vmsNamed } from "@trunkline/model";
import type {
  BulkAction,
  BulkFailure,
  BulkPlan,
  BulkRecord,
  BulkStep,
  BulkTask,
  ErrorCode,
  MoveId,
  Snapshot,
  VmId,
} from "@trunkline/model";
import { uriOfHost } from "@trunkline/ports";
import type { ServiceLog, Store, World } from "@trunkline/ports";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { BulkPlane, BulkSpec, MovePlane } from "../plane/control-plane.ts";
import { controllerLimits } from "../limits.ts";
import { endOf } from "../moves/move-end.ts";
import type { MoveEvents } from "../state/move-events.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { bulkPaceOf } from "./bulk-pace.ts";
import type { VmPlane } from "../plane/vm-plane.ts";

const limits = {
  migrationsAtOnce: 32,
  paceMoves: 50,
  /** Starting many VMs at the same time would slow down all of them. */
  powerActionsAtOnce: 16,
  powerActionMs: 120_000,
  migrationPollMs: 1_000,
  gatherMs: 100,
  storeRetryMs: 5_000,
  stopMs: 10_000,
  failures: 200,
} as const;

export interface BulkTasksOptions {
  readonly world: Pick<World, "clock" | "random" | "hypervisor" | "inventory" | "managedClusters">;
  readonly store: Pick<Store, "intents" | "journal">;
  readonly cluster: Pick<ClusterView, "requireReady">;
  readonly snapshot: () => Snapshot;
  readonly unfinished: UnfinishedMoves;
  readonly moves: Pick<MovePlane, "request" | "cancel">;
  readonly vms: Pick<VmPlane, "power">;
  readonly moveEvents: Pick<MoveEvents, "publish">;
  readonly log: ServiceLog;
  readonly maxMoves: number;
}

interface RunningTask {
  record: BulkRecord;
  readonly vms: readonly VmId[];
  readonly migrations: Map<VmId, MoveId>;
  cancelledBy: string | null;
  readonly cancel: AbortController;
}

export class BulkTasks implements BulkPlane {
  readonly #options: BulkTasksOptions;
  readonly #running = new Map<string, RunningTask>();
  readonly #work = new Set<Promise<void>>();
  readonly #abortController = new AbortController();

  constructor(options: BulkTasksOptions) {
    this.#options = options;
    setMaxListeners(controllerLimits.concurrentQuestions, this.#abortController.signal);
  }

  /** Continues the tasks of an earlier process. */
  async load(): Promise<void> {
    for (const [record, vms] of await this.#options.store.intents.runningBulkTasks()) this.#begin(record, vms);
  }

  /** The tasks continue with the next process. Power actions that have begun get some time to end. */
  async stop(): Promise<void> {
    this.#abortController.abort();
    const ended = new AbortController();
    const timeout = this.#options.world.clock.sleep(limits.stopMs, ended.signal).catch(() => undefined);
    await Promise.race([Promise.all(this.#work), timeout]);
    ended.abort();
  }

  async preview(spec: BulkSpec): Promise<BulkPlan> {
    const { store, world, maxMoves } = this.#options;
    if (spec.action !== "migrate") return this.#choose(spec).plan;
    const recent = await store.journal.pageMoves({ isOver: true, limit: limits.paceMoves });
    return this.#choose(spec, bulkPaceOf(world, recent, Math.min(maxMoves, limits.migrationsAtOnce))).plan;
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
    await store.intents.addBulkTask(record, ids);
    this.#begin(record, ids);
    await this.#options.moveEvents.publish({ kind: "bulk-task", task });
    return task;
  }

  async cancel(id: string, actor: string): Promise<BulkTask> {
    const task = this.#running.get(id);
    if (task === undefined) {
      const { state } = await this.find(id);
      throw new TrunklineError("bulk.over", `the task ${id} is ${state} and can no longer be cancelled`);
    }
    task.cancelledBy = actor;
    task.cancel.abort();
    const { unfinished, moves } = this.#options;
    for (const move of task.migrations.values())
      if (unfinished.waiting.has(move)) await moves.cancel(move, actor).catch(() => undefined);
    return task.record.task;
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

  #choose({ action, vms, target, mayVanish, options }: BulkSpec, pace?: BulkPace): BulkChoice {
    const { world, snapshot, unfinished } = this.#options;
    if (target !== undefined) uriOfHost(world, target);
    const seen = snapshot();
    const ids = idsOf(vms, seen);
    const mayBeOff = options.allowOffline;
    const arrivals = unfinished.all();
    return planBulk({ action, vms: ids, target, mayVanish, mayBeOff, snapshot: seen, arrivals, pace });
  }

  #begin(record: BulkRecord, vms: readonly VmId[]): void {
    const task = { record, vms, migrations: new Map(), cancelledBy: null, cancel: new AbortController() };
    this.#running.set(record.task.id, task);
    const work = this.#run(task).catch((error: unknown) => {
      if (!this.#abortController.signal.aborted)
        this.#options.log.warn(`could not continue the task ${record.task.id}: ${messageOf(error)}`);
    });
    this.#work.add(work);
    void work.finally(() => this.#work.delete(work));
  }

  async #run(task: RunningTask): Promise<void> {
    const { clock } = this.#options.world;
    const { action } = task.record.task;
    const atOnce = action === "migrate" ? limits.migrationsAtOnce : limits.powerActionsAtOnce;
    const underWay = new Set<Promise<void>>();
    const cancelled = new Promise<void>((resolve) => {
      task.cancel.signal.addEventListener("abort", () => resolve(), { once: true });
    });
    const track = (step: BulkStep, isResumed: boolean): void => {
      const work: Promise<void> = this.#step(task, step, isResumed).finally(() => underWay.delete(work));
      underWay.add(work);
    };
    for (const step of task.record.open) track(step, true);
    while (!this.#abortController.signal.aborted) {
      const { next } = task.record;
      const free = task.cancelledBy === null ? Math.max(0, atOnce - underWay.size) : 0;
      const begun = this.#stepsOf(action, task.vms.slice(next, next + free));
      if (begun.length > 0) {
        task.record = { ...task.record, next: next + begun.length, open: [...task.record.open, ...begun] };
        await this.#put(task.record);
        for (const step of begun) track(step, false);
      }
      if (underWay.size === 0) break;
      await Promise.race([...underWay, cancelled]);
      await clock.sleep(limits.gatherMs, this.#abortController.signal).catch(() => undefined);
    }
    await Promise.all(underWay);
    if (this.#abortController.signal.aborted) await this.#put(task.record);
    else await this.#end(task);
  }

  async #end(task: RunningTask): Promise<void> {
    const { failed } = task.record.task;
    const state = task.cancelledBy !== null ? "cancelled" : failed > 0 ? "failed" : "completed";
    const ended = { ...task.record.task, state, endedAt: this.#options.world.clock.timestamp() } as const;
    task.record = { ...task.record, task: ended };
    await this.#put(task.record);
    this.#running.delete(ended.id);
    await this.#options.moveEvents.publish({ kind: "bulk-task", task: ended });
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

  /** Never rejects. While the controller stops, the step stays open. */
  async #step(task: RunningTask, step: BulkStep, isResumed: boolean): Promise<void> {
    let why: string | null;
    try {
      // Earlier versions did not store the ID of a migration.
      if (isResumed && step.move === undefined)
        why = "the controller was restarted before the result was known; check the VM";
      else if (step.move !== undefined) why = await this.#migrate(task, step.vm, step.move);
      else why = await this.#power(task, step.vm);
    } catch (error) {
      if (this.#abortController.signal.aborted && step.move !== undefined) return;
      why = messageOf(error);
    }
    task.migrations.delete(step.vm);
    task.record = withResult(task.record, step, why);
  }

  /** @returns null, or why the VM is not on another host. */
  async #migrate(running: RunningTask, vm: VmId, id: MoveId): Promise<string | null> {
    const { moves, store, unfinished } = this.#options;
    const { task, options } = running.record;
    const target = task.target ?? undefined;
    // The controller may have been restarted after the request.
    if ((await store.journal.findMove(id)) === undefined)
      await moves.request({ ...options, id, vm, target }, task.requestedBy);
    running.migrations.set(vm, id);
    // The task may have been cancelled during the search for a host.
    if (running.cancelledBy !== null && unfinished.waiting.has(id)) await moves.cancel(id, running.cancelledBy);
    return await this.#endOf(id);
  }

  async #endOf(id: MoveId): Promise<string | null> {
    const { unfinished, store, world } = this.#options;
    for (;;) {
      this.#abortController.signal.throwIfAborted();
      if (!unfinished.waiting.has(id) && !unfinished.running.has(id) && !unfinished.interrupted.has(id)) {
        const move = await store.journal.findMove(id);
        const end = move === undefined ? null : endOf(move);
        if (end?.outcome === "completed" && end.isCutOff !== true) return null;
        if (end !== null) return end.why ?? `the migration was ${end.outcome}`;
      }
      await world.clock.sleep(limits.migrationPollMs, this.#abortController.signal);
    }
  }

  async #power({ record }: RunningTask, vm: VmId): Promise<string | null> {
    const { vms, world } = this.#options;
    const { task, mayVanish } = record;
    if (task.action === "migrate") return null;
    try {
      const deadline = world.clock.deadline(limits.powerActionMs);
      await vms.power(vm, { action: task.action, mayVanish }, task.requestedBy, deadline);
      return null;
    } catch (error) {
      if (error instanceof TrunklineError && error.code === reached[task.action]) return null;
      throw error;
    }
  }

  /** Retries until the record is stored, because no step may begin before that. */
  async #put(record: BulkRecord): Promise<void> {
    const { store, world, log } = this.#options;
    for (;;)
      try {
        await store.intents.putBulkTask(record);
        return;
      } catch (error) {
        if (this.#abortController.signal.aborted) throw error;
        log.warn(`could not store the task ${record.task.id}: ${messageOf(error)}`);
        await world.clock.sleep(limits.storeRetryMs, this.#abortController.signal);
      }
  }
}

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

function withResult(record: BulkRecord, { vm, name }: BulkStep, why: string | null): BulkRecord {
  const { task } = record;
  const failures: readonly BulkFailure[] = why === null ? [] : [{ vm, name, why }];
  return {
    ...record,
    open: record.open.filter((step) => step.vm !== vm),
    task: {
      ...task,
      done: task.done + (why === null ? 1 : 0),
      failed: task.failed + failures.length,
      failures: [...task.failures, ...failures].slice(0, limits.failures),
    },
  };
}

const uuid = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

function idsOf(names: readonly string[], { vms }: Snapshot): readonly VmId[] {
  const byName = names.every((name) => uuid.test(name)) ? undefined : grouped(vms, ({ name }) => name);
  return names.map((name) => {
    if (uuid.test(name)) return vmId(name);
    const found = [...new Set((byName?.get(name) ?? vmsNamed(vms, name)).map(({ id }) => id))];
    const [id] = found;
    if (id === undefined) throw new TrunklineError("vm.unknown", `no host has a VM "${name}"`);
    if (found.length === 1) return id;
    throw new TrunklineError("vm.ambiguous", `${found.length} VMs match "${name}": ${found.join(", ")}`);
  });
}
