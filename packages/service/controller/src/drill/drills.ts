/** Proves a cluster without touching its VMs: runs the harmless tests, and then the tour of a throw-away VM. */
import {
  TrunklineError,
  asSentence,
  countText,
  drillVmId,
  isDrillVm,
  messageOf,
  newTask,
  taskId,
} from "@trunkline/model";
import type {
  CheckResult,
  Drill,
  DrillHost,
  HostName,
  HostObservation,
  Snapshot,
  TaskFields,
  TaskRecord,
} from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { DrillGuests, ServiceLog, TaskRecords } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { defaultMoveOptions, moveVerdicts } from "../moves/planned-verdict.ts";
import type { VerdictOptions } from "../moves/planned-verdict.ts";
import type { FabricAccess } from "../network/fabric-view.ts";
import type { ReadinessPlane } from "../plane/control-plane.ts";
import type { DrillPlane, DrillSpec } from "../plane/drill-plane.ts";
import type { TaskLog } from "../state/task-log.ts";
import { endOf, tiesOf, withMatrix, withResult, withVms } from "./judge-hosts.ts";
import { guestFor, leftOutOf, sampleOf } from "./plan-drill.ts";
import { Tour } from "./tour.ts";
import type { TourOptions } from "./tour.ts";

export interface DrillsOptions extends Pick<TourOptions, "moves" | "refreshHosts"> {
  readonly world: InformedWorld;
  readonly cluster: ClusterView;
  readonly fabric: FabricAccess;
  readonly readiness: ReadinessPlane;
  readonly context: () => VerdictOptions;
  readonly tasks: Pick<TaskRecords, "newest">;
  readonly taskLog: TaskLog;
  readonly log: ServiceLog;
}

interface Running {
  readonly abort: AbortController;
  readonly ended: Promise<void>;
  cancelledBy: string | null;
}

const taskStates = { passed: "completed", incomplete: "completed", cancelled: "cancelled" } as const;

export class Drills implements DrillPlane {
  readonly #options: DrillsOptions;
  #latest: Drill | undefined;
  #running: Running | undefined;

  constructor(options: DrillsOptions) {
    this.#options = options;
  }

  get isPossible(): boolean {
    return this.#options.world.drillGuests !== undefined;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  async plan({ hosts: names, memoryMiB }: DrillSpec, signal: AbortSignal): Promise<Drill> {
    const { world, cluster, fabric } = this.#options;
    this.#guests();
    await cluster.observe(signal);
    for (const name of names) world.hypervisor(name);
    const snapshot = cluster.own();
    const wanted = snapshot.hosts.filter(({ name }) => names.length === 0 || names.includes(name));
    const leftOut = leftOutOf(wanted);
    const hosts = wanted.filter(({ name }) => !leftOut.some(({ host }) => host === name));
    if (hosts.length < 2)
      throw refused(`a drill needs two libvirt hosts that take VMs, but finds ${countText(hosts.length, "host")}`);
    const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.questionMs)]);
    const asked = hosts.filter(({ reach, figures }) => reach.kind === "up" && figures?.arch === "x86_64");
    const [offers, { placed }] = await Promise.all([
      Promise.all(asked.map(async ({ name }) => await tryRead(world.hypervisor(name).offers("x86_64", bounded)))),
      fabric.known.descriptions.read(snapshot, signal, "none"),
    ]);
    const running = new Set(runningOn(snapshot, hosts).map(({ id }) => id));
    return {
      id: taskId("drill", world.clock.timestamp()),
      state: "planned",
      step: "nothing was changed",
      guest: guestFor(
        asked,
        offers.flatMap((offer) => (offer.known ? [offer.value] : [])),
        memoryMiB,
      ),
      hosts: hosts.map((host) => ({ host: host.name, proven: [], findings: obstaclesOf(host) })),
      leftOut,
      checkedVms: sampleOf(placed.filter(({ vm }) => running.has(vm.id))).map(({ vm }) => vm.name),
      tiedVms: [],
    };
  }

  async start(spec: DrillSpec, actor: string, signal: AbortSignal): Promise<Drill> {
    const { taskLog, world } = this.#options;
    const plan = await this.plan(spec, signal);
    if (this.isRunning) throw refused("another drill is running");
    const task: TaskFields = {
      id: plan.id,
      kind: "drill",
      actor,
      title: "Run drill",
      requestedAt: world.clock.timestamp(),
    };
    const abort = new AbortController();
    const stored = taskLog.write({ tasks: [newTask(task, task.requestedAt)] });
    this.#latest = { ...plan, state: "running", step: "testing networks and settings" };
    this.#running = { abort, cancelledBy: null, ended: this.#run(task, stored, abort.signal) };
    await stored;
    return this.latest();
  }

  latest(): Drill {
    if (this.#latest !== undefined) return this.#latest;
    throw new TrunklineError("drill.unknown", "no drill has run since the controller started");
  }

  async lastTask(): Promise<TaskRecord | undefined> {
    return await this.#options.tasks.newest("drill");
  }

  cancel(actor: string): void {
    if (this.#running === undefined) return;
    this.#running.cancelledBy ??= actor;
    this.#running.abort.abort();
  }

  async stop(): Promise<void> {
    this.cancel("trunkline");
    await this.#running?.ended;
  }

  #guests(): DrillGuests {
    const { drillGuests } = this.#options.world;
    if (drillGuests === undefined) throw refused("a drill needs real hosts, and these are simulated");
    return drillGuests;
  }

  /** Never rejects. */
  async #run(task: TaskFields, stored: Promise<void>, signal: AbortSignal): Promise<void> {
    const { taskLog, world, log } = this.#options;
    let end: Pick<Drill, "state" | "step">;
    try {
      await stored;
      await this.#test(signal);
      await this.#tour(task, signal);
      end = endOf(this.latest());
    } catch (error) {
      end = { state: "failed", step: `the drill could not go on: ${messageOf(error)}` };
    }
    if (signal.aborted) end = { state: "cancelled", step: "the drill was cancelled" };
    const state = end.state in taskStates ? taskStates[end.state as keyof typeof taskStates] : "failed";
    const how = {
      state,
      isProblem: state === "failed" || end.state === "incomplete",
      result: asSentence(end.step),
    } as const;
    const ended = newTask(
      { ...task, ...how, cancelledBy: this.#running?.cancelledBy ?? null },
      world.clock.timestamp(),
    );
    await taskLog
      .write({ tasks: [ended] })
      .catch((error: unknown) => log.warn(`could not store the end of the drill: ${messageOf(error)}`));
    [this.#latest, this.#running] = [{ ...this.latest(), ...end }, undefined];
  }

  async #test(signal: AbortSignal): Promise<void> {
    const { readiness, fabric, context } = this.#options;
    const { hosts, checkedVms } = this.latest();
    const up = hosts
      .filter(({ findings }) => !findings.some(({ severity }) => severity === "block"))
      .map(({ host }) => host);
    await readiness.test(signal);
    const { matrix } = await fabric.readWithHosts(signal);
    this.#latest = { ...this.latest(), step: `checking the migrations of ${countText(checkedVms.length, "VM")}` };
    const now = context();
    const verdicts = moveVerdicts(now, defaultMoveOptions, "operator");
    const questions = runningOn(
      now.snapshot,
      up.map((name) => ({ name })),
    )
      .filter(({ name }) => checkedVms.includes(name))
      .flatMap((vm) => up.flatMap((target) => (target === vm.host ? [] : [{ vm, target }])));
    await verdicts.ask(questions, signal);
    const moves = questions.map(({ vm, target }) => ({
      vm: vm.name,
      target,
      checks: verdicts.of(vm.id, target)?.checks ?? [],
    }));
    const tiedVms = tiesOf(moves);
    for (const host of up) this.#change(host, (row) => withVms(withMatrix(row, matrix), moves, tiedVms));
    this.#latest = { ...this.latest(), tiedVms };
  }

  async #tour(task: TaskFields, signal: AbortSignal): Promise<void> {
    const { world, cluster } = this.#options;
    const { guest, hosts } = this.latest();
    const fit = cluster
      .own()
      .hosts.filter((one) => hosts.some(({ host }) => host === one.name) && obstaclesOf(one).length === 0);
    if (guest === null) {
      const message = "QEMU offers no machine type for a PC";
      for (const { name } of fit) this.#change(name, (row) => withResult(row, undefined, [untested(name, message)]));
      return;
    }
    const id = drillVmId(world.random.uuid());
    await new Tour({
      ...this.#options,
      guests: this.#guests(),
      vm: { ...guest, id, name: `trunkline-drill-${id.slice(-8)}` },
      task,
      say: (step) => (this.#latest = { ...this.latest(), step }),
      change: (host, change) => this.#change(host, change),
      signal,
    }).run(fit.map(({ name }) => name));
  }

  #change(host: HostName, change: (row: DrillHost) => DrillHost): void {
    const drill = this.latest();
    this.#latest = { ...drill, hosts: drill.hosts.map((row) => (row.host === host ? change(row) : row)) };
  }
}

const refused = (why: string): TrunklineError => new TrunklineError("drill.refused", why);

const untested = (subject: HostName, message: string): CheckResult => ({
  rule: "drill.refused",
  severity: "unknown",
  subject,
  message,
});

const runningOn = ({ vms }: Snapshot, hosts: readonly Pick<HostObservation, "name">[]): Snapshot["vms"] =>
  vms.filter(
    (vm) => vm.power === "running" && !vm.isLastSeen && !isDrillVm(vm.id) && hosts.some(({ name }) => name === vm.host),
  );

function obstaclesOf({ name, reach, figures }: HostObservation): readonly CheckResult[] {
  if (reach.kind === "unreachable")
    return [
      { rule: "host.unreachable", severity: "block", subject: name, message: reach.why, fix: "trunkline doctor" },
    ];
  return figures?.arch === "x86_64" ? [] : [untested(name, "the drill's guest needs an x86-64 host")];
}
