/**
 * Runs one task of one kind, may cancel it, and kills controllers at its records. Hosts have no faults here; the other
 * crash runs cover those.
 * Invariants:
 * - `after-cancel`: work began, or a cancelled disk copy was switched to, after the cancellation was stored.
 * - `task-lost`: a task is missing, has not ended, or has no event for its end.
 * - `task-untrue`: a task has the wrong kind, actor, parent or state, or does not name who cancelled it.
 */
import { Service } from "@trunkline/controller";
import {
  TrunklineError,
  evacuationTaskId,
  isTaskOpen,
  messageOf,
  taskId,
  taskOfDiskMove,
  taskOfMove,
} from "@trunkline/model";
import type { ClusterEvent, TaskRecord } from "@trunkline/model";
import { silentLog, storeWith } from "@trunkline/ports";
import type { Store, TaskChange } from "@trunkline/ports";
import { SeededRandom, SimulatedCluster, VirtualClock, storeOfProcess } from "@trunkline/simulator";
import type { SimulatedProcess } from "@trunkline/simulator";
import type { OpenStore } from "@trunkline/store";
import type { KillPoint, KillPointWatch } from "./kill-points.ts";
import { limits } from "./limits.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun } from "./run-log.ts";
import { preparer, requester, taskCluster, taskWork, workNames } from "./task-scenario.ts";
import type { TaskWork, WorkName } from "./task-scenario.ts";
import { withOwn } from "./with-own.ts";

export interface TaskPlan {
  readonly work: WorkName;
  /** A user cancels the task after this many records. Absent: never. */
  readonly cancelsAfter?: number;
  /** One controller dies at each point. `cancellation`: right after the cancellation was stored. */
  readonly killPoints: readonly (KillPoint | "cancellation")[];
  /** The store loses the cancellation of a bulk task, to test the invariants. */
  readonly forgets?: boolean;
}

const canceller = "bob";
const never = new AbortController().signal;
/** Time after the end of the task in which resumed work would show. */
const lingerMs = 15_000;

export async function taskRun(seed: number, plan = drawPlan(seed)): Promise<CrashRun> {
  return await new Run(seed, plan).toEnd();
}

function drawPlan(seed: number): TaskPlan {
  const random = new SeededRandom(seed);
  // Most kinds write fewer than 8 records, or about 40.
  const record = (): number => 1 + random.below(random.next() < 0.5 ? 8 : 40);
  const cancelsAfter = random.next() < 0.7 ? record() : undefined;
  const killPoints = Array.from({ length: 1 + random.below(3) }, (): KillPoint | "cancellation" => {
    const draw = random.next();
    if (draw < 0.35 && cancelsAfter !== undefined) return "cancellation";
    return draw < 0.8 ? { kind: "record", number: record() } : { kind: "time", afterMs: random.next() * 12_000 };
  });
  return { work: workNames[seed % workNames.length] ?? "migration", cancelsAfter, killPoints };
}

/** What had begun when the cancellation was stored. */
interface Cancellation {
  readonly begun: ReadonlySet<string>;
  readonly bulkVms: number;
  readonly updatedHosts: ReadonlySet<string>;
}

class Run {
  readonly #clock = new VirtualClock();
  readonly #run: RunLog;
  readonly #plan: TaskPlan;
  readonly #work: TaskWork;
  readonly #cluster: SimulatedCluster;
  /** Migrations and disk moves that have left the queue. */
  readonly #begun = new Set<string>();
  /** Hosts whose installation of updates has begun. */
  readonly #updatedHosts = new Set<string>();
  #bulkVms = 0;
  #records = 0;
  #root: string | undefined;
  #cancellation: Cancellation | undefined;
  #cancelAnswer: "accepted" | "refused" | undefined;

  constructor(seed: number, plan: TaskPlan) {
    this.#run = new RunLog(seed, this.#clock);
    this.#plan = plan;
    this.#work = taskWork[plan.work];
    this.#cluster = new SimulatedCluster({ ...taskCluster(this.#work), seed, clock: this.#clock });
  }

  async toEnd(): Promise<CrashRun> {
    this.#run.log(`work: ${this.#plan.work}`);
    const run = await this.#run.toEnd(this.#cluster, {
      lead: async (store, onSuccessor) => await this.#lead(store, onSuccessor),
    });
    return { ...run, seen: { record: this.#records } };
  }

  async #lead(first: OpenStore, onSuccessor: (store: OpenStore) => void): Promise<void> {
    let store = first;
    for (const killPoint of [...this.#plan.killPoints, undefined]) {
      const isDead = new AbortController();
      const named = killPoint === "cancellation" ? undefined : killPoint;
      const { process, watch } = this.#run.nextController(this.#cluster, named, () => isDead.abort());
      const kill = (hit: string): void => {
        this.#run.hits.push(hit);
        this.#run.log(`killed: ${hit}`);
        process.kill();
        isDead.abort();
      };
      const service = this.#serviceOf(store, process, watch, killPoint === "cancellation" ? kill : undefined);
      // The start of a controller that is killed meanwhile never ends.
      await Promise.race([
        service.start(),
        this.#clock.sleep(limits.simulatedLifeMs, isDead.signal).catch(() => undefined),
      ]);
      if (this.#run.lives === 1)
        await this.#work.prepare?.(service, async (leastMs) => await this.#rest(first, leastMs));
      void this.#operate(service, process).catch((error: unknown) => this.#failed(process, error));
      await this.#untilEnd(store, named?.kind === "time" ? named.afterMs : limits.simulatedSettleMs, isDead.signal);
      if (killPoint === undefined) {
        await this.#clock.sleep(lingerMs, never);
        await this.#judge(store);
        process.kill();
        return;
      }
      if (process.isAlive) kill(named?.kind === "time" ? "at some time" : "missed");
      await this.#clock.sleep(limits.simulatedAskMs, never);
      store = store.successor();
      onSuccessor(store);
    }
  }

  #failed(process: SimulatedProcess, error: unknown): void {
    if (process.isAlive) this.#run.violate("unsettled", `a controller failed: ${messageOf(error)}`);
  }

  async #rest({ tasks }: Store, leastMs: number = limits.simulatedAskMs): Promise<void> {
    await this.#clock.sleep(leastMs, never);
    const untilMs = this.#clock.nowMs() + limits.simulatedSettleMs;
    while ((await tasks.open(1)).length > 0 && this.#clock.nowMs() < untilMs)
      await this.#clock.sleep(limits.simulatedAskMs, never);
  }

  async #untilEnd({ tasks }: Store, longestMs: number, isDead: AbortSignal): Promise<void> {
    const untilMs = this.#clock.nowMs() + longestMs;
    while (!isDead.aborted && this.#clock.nowMs() < untilMs) {
      await this.#clock
        .sleep(Math.min(limits.simulatedAskMs, untilMs - this.#clock.nowMs()), isDead)
        .catch(() => undefined);
      if (this.#root !== undefined && (await tasks.open(1)).length === 0) return;
    }
  }

  /** The user repeats a request or a cancellation that has left no record. */
  async #operate(service: Service, process: SimulatedProcess): Promise<void> {
    if (!process.isAlive) return;
    if (this.#root !== undefined) return await this.#cancelIfDue(service);
    try {
      await this.#work.request(service, this.#cluster);
    } catch (error) {
      // A simulated host cannot hold a lease, so that task fails.
      if (!(error instanceof TrunklineError) || this.#work.kind !== "lease") throw error;
    }
  }

  async #cancelIfDue({ tasks }: Service): Promise<void> {
    const { cancelsAfter = Infinity } = this.#plan;
    // Repeating a stored cancellation would hide that the next controller has lost it.
    if (
      this.#root === undefined ||
      (this.#cancelAnswer ?? this.#cancellation) !== undefined ||
      this.#records < cancelsAfter
    )
      return;
    try {
      await tasks.cancel(this.#root, canceller);
      this.#cancelAnswer = "accepted";
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
      this.#cancelAnswer = "refused";
      this.#run.log(`the cancellation is refused: ${error.message}`);
    }
  }

  #serviceOf(
    store: Store,
    process: SimulatedProcess,
    watch: KillPointWatch,
    killAtCancellation?: (hit: string) => void,
  ): Service {
    const record = (name: string, isCancellation = false): void => {
      this.#records += 1;
      this.#run.log(`record ${this.#records}: ${name}`);
      if (isCancellation && this.#cancellation === undefined) {
        this.#cancellation = {
          begun: new Set(this.#begun),
          bulkVms: this.#bulkVms,
          updatedHosts: new Set(this.#updatedHosts),
        };
        killAtCancellation?.("cancellation");
      }
      if (process.isAlive) watch.record(name);
      if (this.#records !== this.#plan.cancelsAfter) return;
      // The request arrives from outside, so the controller first finishes what it does without waiting.
      void process.world.clock
        .sleep(0, never)
        .then(async () => await this.#cancelIfDue(service))
        .catch((error: unknown) => this.#failed(process, error));
    };
    const stored = (...tasks: readonly TaskRecord[]): void => {
      const own = tasks.filter(({ actor }) => actor !== preparer);
      this.#root ??= own.find(({ parent }) => parent === null)?.id;
      const [task] = own;
      if (task !== undefined)
        record(
          `${task.kind} ${task.state}`,
          own.some(({ cancelledBy }) => cancelledBy === canceller),
        );
    };
    const changed = (_: unknown, change?: TaskChange): void => stored(...(change?.tasks ?? []));
    const journaled = (name: string): void => (this.#root === undefined ? undefined : record(name));
    const at = this.#clock.timestamp();
    const service: Service = new Service({
      world: process.world,
      store: storeOfProcess(this.#plan.forgets === true ? forgetful(store) : store, process, {
        addMove: (request, state) => stored(taskOfMove({ request, state, report: null, createdAt: at, changedAt: at })),
        append: (id, _, state) => {
          this.#begun.add(taskId("move", id));
          journaled(`move ${state.phase}`);
        },
        addReport: () => journaled("move reported"),
        putMove: (move) => {
          if (move.state.phase !== "queued") this.#begun.add(taskId("disk-move", move.request.id));
          stored(taskOfDiskMove(move));
        },
        markCancelled: () => record("cancellation", true),
        put: (change) => changed(undefined, change),
        putBatch: changed,
        putHostRecord: changed,
        removeHostRecord: changed,
        putRestart: ({ phase }) => journaled(`restart ${phase}`),
        addBulkTask: (bulk, _, change) => changed(bulk, change),
        putBulkTask: (bulk, change) => {
          this.#bulkVms = bulk.next;
          changed(bulk, change);
        },
        putUpdateRun: (run, change) => {
          for (const { host, phase } of run.hosts) if (phase === "installing") this.#updatedHosts.add(host);
          changed(run, change);
        },
      }),
      as: "service",
      observeIntervalMs: limits.simulatedObserveMs,
      maxMoves: limits.simulatedMoves,
      failover: { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] },
      log: silentLog,
    });
    return service;
  }

  async #judge(store: Store): Promise<void> {
    const { tasks, journal, disks } = store;
    for (const { id, state } of await tasks.open()) this.#run.violate("task-lost", `${id} is still ${state}`);
    const [root] = await tasks.find([this.#root ?? ""]);
    if (root === undefined) return this.#run.violate("task-lost", "the request has no task");
    const family = [root];
    for (const { id } of family) family.push(...(await tasks.children(id)));
    const byId = new Map(family.map((task) => [task.id, task]));
    this.#run.outcomes[`${root.kind} ${root.state}`] = 1;
    const untrue = (message: string): void => this.#run.violate("task-untrue", message);
    if (root.kind !== this.#work.kind) untrue(`${root.id} is not of the kind ${this.#work.kind}`);
    const page = { limit: limits.simulatedMoves };
    const recorded = [
      ...(await journal.pageMoves(page)).map(taskOfMove),
      ...(await disks.pageMoves(page)).map(taskOfDiskMove),
    ];
    for (const { id, actor, state } of recorded)
      if (actor !== preparer && byId.get(id)?.state !== state)
        untrue(`${id} is ${state}, but no such task is below ${root.id}`);
    const events = (await store.events.since(0, eventsRead)).map(({ event }) => event);
    for (const task of family) {
      this.#run.log(`task ${task.id} of ${task.actor} below ${task.parent ?? "none"}: ${task.state}, ${task.result}`);
      if (task.actor !== (this.#work.actor ?? requester)) untrue(`${task.id} names ${task.actor} as its actor`);
      if (!isTaskOpen(task) && !events.some((event) => reportsEnd(event, task)))
        this.#run.violate("task-lost", `no event ends ${task.id}`);
    }
    if (this.#cancelAnswer === "accepted" && this.#cancellation === undefined)
      untrue("an accepted cancellation was not stored");
    if (this.#cancellation !== undefined) await this.#judgeCancellation(store, family, this.#cancellation);
    else if (root.state === "cancelled" && root.kind !== "move")
      untrue(`${root.id} is cancelled, but nobody asked for that`);
  }

  async #judgeCancellation(store: Store, family: readonly TaskRecord[], before: Cancellation): Promise<void> {
    const late = (message: string): void => this.#run.violate("after-cancel", message);
    const [root] = family;
    if (root === undefined) return;
    if (root.cancelledBy !== canceller) this.#run.violate("task-untrue", `${root.id} does not name who cancelled it`);
    // A stopped update brings the VMs of its current host back.
    const returns = new Set(family.flatMap(({ id, kind }) => (root.kind === "update" && kind === "batch" ? [id] : [])));
    for (const { id, kind, state, parent } of family)
      if (
        (kind === "move" || kind === "disk-move") &&
        state === "completed" &&
        !before.begun.has(id) &&
        !returns.has(parent ?? "")
      )
        late(`${id} began after the cancellation`);
    if (root.kind === "disk-move" && root.state === "completed" && this.#cancelAnswer !== "refused")
      late(`${root.id} was completed`);
    const stopped = this.#cluster.vms.filter(({ name }) => this.#cluster.runningOn(name).length === 0).length;
    if (root.kind === "bulk" && stopped > before.bulkVms)
      late(`${stopped} VMs are off, but only ${before.bulkVms} had begun`);
    for (const host of this.#updatedHosts) if (!before.updatedHosts.has(host)) late(`${host} began its installation`);
    for (const { host, holds } of await store.intents.hostRecords())
      if (holds.length > 0) late(`${host} is still held: ${holds.map(({ why }) => why).join("; ")}`);
  }
}

const eventsRead = 1_000;

function reportsEnd(event: ClusterEvent, { id, state }: TaskRecord): boolean {
  if (event.kind === "task") return event.task.id === id && event.task.state === state;
  if (event.kind === "move-reported") return taskId("move", event.move) === id;
  if (event.kind === "disk-move") return taskId("disk-move", event.move) === id;
  if (event.kind === "batch") return taskId("batch", event.batch.id) === id && event.batch.state === state;
  if (event.kind === "bulk-task") return taskId("bulk", event.task.id) === id && event.task.state === state;
  return (
    event.kind === "evacuation" && evacuationTaskId(event.evacuation) === id && event.evacuation.state !== "running"
  );
}

/** Loses the cancellation in the record of a bulk task, as versions without tasks did. */
function forgetful(store: Store): Store {
  const putBulkTask: Store["intents"]["putBulkTask"] = async (bulk, change) =>
    await store.intents.putBulkTask({ ...bulk, task: { ...bulk.task, cancelledBy: undefined } }, change);
  return storeWith(store, { intents: withOwn(store.intents, "putBulkTask", putBulkTask) });
}
