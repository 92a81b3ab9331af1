/**
 * Tests migrations in a cluster of Proxmox VE in virtual time with a seed. Users request and cancel migrations, batches
 * and evacuations, and others migrate VMs with the manager. Controllers are killed, answers are lost, tasks fail, and
 * the manager falls silent or loses its quorum. The cluster has an HA group, local disks and pending network edits.
 * Invariants:
 * - `started-twice`: one migration has several tasks.
 * - `unrecorded`: a task was started before the journal had the intent, or an HA partner has moved without a record.
 * - `untrue`: the outcome of a migration contradicts what happened to the VM.
 * - `cut-off`: Trunkline migrated a VM, or made HA take its partner along, to a node that lacks its VLAN.
 * - `disk-copied`: a local disk was copied without a request or replica, or Trunkline's copies overfilled a storage.
 * - `no-alarm`: at the end, a VM is cut off and there is no alarm.
 * - `host-failed`: a host counts as unreachable, although only its manager was silent.
 * - `unsettled`: at the end a migration, batch or evacuation is not over, although the manager answers.
 */
import { Service } from "@trunkline/controller";
import { TrunklineError, hostName, messageOf } from "@trunkline/model";
import { silentLog, storeWith } from "@trunkline/ports";
import type { Journal, JournalMove } from "@trunkline/ports";
import { SeededRandom, SimulatedCluster, SimulatedManager, VirtualClock, storeOfProcess } from "@trunkline/simulator";
import type { ManagerFault, SimulatedProcess } from "@trunkline/simulator";
import type { OpenStore } from "@trunkline/store";
import type { ManagedVm } from "@trunkline/model";
import type { KillPoint } from "./kill-points.ts";
import { limits } from "./limits.ts";
import { editedNode, fullSpec, managerFabric, missingVlan, newManager, nodes, worldWith } from "./manager-scenario.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun } from "./run-log.ts";

export interface ManagerOverrides {
  /** The manager starts each migration twice, to test the invariants. */
  readonly repeatsStarts?: boolean;
}

export async function managerRun(seed: number, given: ManagerOverrides = {}): Promise<CrashRun> {
  return await new Run(seed, given).toEnd();
}

const faults: readonly ManagerFault[] = ["refused", "fails", "killed", "ha-idle", "ha-returns"];
const calls = ["manager-mark", "manager-start", "manager-follow", "manager-locate", "manager-cancel"] as const;
const plain = { driver: "client", mode: "auto", handover: true, priority: 0 } as const;
const never = new AbortController().signal;
const lifeMs = 45_000;
const lostRatio = 0.06;

const batches = [
  ["web", "db", "mail"],
  ["shop", "stock", "camera"],
  ["files", "logs", "git"],
];

const isCutOff = ({ nics }: Pick<ManagedVm, "nics">, node: string): boolean =>
  [missingVlan, editedNode].some(({ host, tag }) => host === node && tag === nics[0]?.tag);

class Run {
  readonly #given: ManagerOverrides;
  readonly #clock = new VirtualClock();
  readonly #run: RunLog;
  readonly #random: SeededRandom;
  readonly #cluster: SimulatedCluster;
  readonly #manager = new SimulatedManager(fullSpec, this.#clock);
  /** The marks that the journal has. */
  readonly #marks = new Map<string, string>();
  #hasFaults = true;

  constructor(seed: number, given: ManagerOverrides) {
    this.#run = new RunLog(seed, this.#clock);
    this.#given = given;
    this.#random = new SeededRandom(seed);
    this.#cluster = new SimulatedCluster({ hosts: [], vms: [], fabric: managerFabric, seed, clock: this.#clock });
  }

  async toEnd(): Promise<CrashRun> {
    return await this.#run.toEnd(this.#cluster, {
      lead: async (store, onSuccessor) => await this.#lead(store, onSuccessor),
    });
  }

  async #lead(first: OpenStore, onSuccessor: (store: OpenStore) => void): Promise<void> {
    let store = first;
    const adding = this.#cluster.connect("command");
    const world = worldWith(this.#manager, adding);
    const command = new Service({
      world,
      store,
      as: "command",
      observeIntervalMs: 60_000,
      maxMoves: 1,
      log: silentLog,
    });
    await command.start();
    await command.managers.add(newManager, "ann", never);
    await command.stop(never);
    for (let lives = 1 + this.#random.below(3); lives > 0; lives -= 1) {
      const isDead = new AbortController();
      const { process, service, started } = this.#begin(store, this.#drawKillPoint(), () => isDead.abort());
      void started.then(async () => await this.#act(service, process));
      await this.#clock.sleep(this.#random.next() * lifeMs, isDead.signal).catch(() => undefined);
      if (process.isAlive) this.#run.hits.push("at some time");
      this.#judgeHosts(service);
      process.kill();
      await this.#clock.sleep(this.#random.next() * limits.simulatedPauseMs, never);
      store = store.successor();
      onSuccessor(store);
    }
    const { service, started } = this.#begin(store, undefined, () => undefined);
    await started;
    await this.#clock.sleep(this.#random.next() * lifeMs, never);
    this.#judgeHosts(service);
    this.#run.log("all faults end");
    this.#hasFaults = false;
    Object.assign(this.#manager, { isSilent: false, hasQuorum: true });
    await this.#settle(service);
    await this.#judge(service, store.journal);
    await service.stop(AbortSignal.abort());
  }

  #begin(
    store: OpenStore,
    killPoint: KillPoint | undefined,
    onDeath: () => void,
  ): { readonly process: SimulatedProcess; readonly service: Service; readonly started: Promise<void> } {
    const { process, watch } = this.#run.nextController(this.#cluster, killPoint, onDeath);
    this.#manager.onCall = (caller, name, when) => {
      if (caller !== process.name) return false;
      if (name === "manager-start" && when === "after") this.#judgeStart();
      watch.call(name, when);
      const isLost = this.#hasFaults && this.#random.next() < (name === "manager-start" ? 2 : 0.3) * lostRatio;
      if (isLost) this.#run.log(`${name}: the ${when === "before" ? "request" : "answer"} is lost`);
      return isLost;
    };
    const append: Journal["append"] = async (id, event, state) => {
      await store.journal.append(id, event, state);
      if (event.kind === "marked") this.#marks.set(event.mark, id);
      this.#run.log(`move ${id.slice(0, 8)}: ${event.kind}, ${state.phase}`);
      watch.record(state.phase);
    };
    const journal = new Proxy(store.journal, {
      get: (target, name): unknown => {
        const own: unknown = name === "append" ? append : Reflect.get(target, name);
        return typeof own === "function" ? own.bind(target) : own;
      },
    });
    const service = new Service({
      world: worldWith(this.#manager, process),
      store: storeOfProcess(storeWith(store, { journal }), process, {}),
      as: "service",
      observeIntervalMs: limits.simulatedObserveMs,
      maxMoves: limits.simulatedMoves,
      log: silentLog,
    });
    const started = service.start().catch((error: unknown) => {
      this.#run.violate("unsettled", `a controller failed: ${messageOf(error)}`);
    });
    return { process, service, started };
  }

  async #act(service: Service, process: SimulatedProcess): Promise<void> {
    for (let actions = 2 + this.#random.below(3); actions > 0; actions -= 1) {
      await this.#actOnce(service, process).catch((error: unknown) => {
        if (error instanceof TrunklineError) this.#run.log(`refused: ${error.message}`);
        else this.#run.violate("unsettled", `a request failed: ${messageOf(error)}`);
      });
      await process.world.clock.sleep(this.#random.next() * 6_000, never);
    }
  }

  async #actOnce(service: Service, { world }: SimulatedProcess): Promise<void> {
    const pick = <T>(items: readonly T[], otherwise: T): T => items[this.#random.below(items.length)] ?? otherwise;
    const names = fullSpec.vms.map(({ name }) => name);
    const [vm, target, draw] = [
      pick(this.#random.next() < 0.3 ? ["web", "wiki"] : names, "web"),
      hostName(pick(nodes, "pve2")),
      this.#random.next(),
    ];
    if (this.#random.next() < 0.4) this.#manager.faults.set(vm, pick(faults, "fails"));
    if (this.#random.next() < 0.3) {
      const { pendingEdits } = this.#manager;
      if (!pendingEdits.delete(editedNode.host)) pendingEdits.add(editedNode.host);
      this.#run.log(`the edit of ${editedNode.host} is ${pendingEdits.size > 0 ? "pending" : "reverted"}`);
    }
    const options = { ...plain, ...(this.#random.next() < 0.6 && { copyStorage: "full" as const }) };
    if (draw < 0.55) {
      const { request } = await service.moves.request({ ...options, vm, target, queue: true }, "ann");
      this.#run.log(
        `move ${request.id.slice(0, 8)}: ${vm} to ${target}, fault: ${this.#manager.faults.get(vm) ?? "none"}`,
      );
      if (this.#random.next() >= 0.35) return;
      await world.clock.sleep(
        this.#random.next() < 0.5 ? 6_600 + this.#random.next() * 1_400 : this.#random.next() * 9_000,
        never,
      );
      await service.moves.cancel(request.id, "ann");
    } else if (draw < 0.65) {
      this.#run.log(`a batch to ${target}`);
      const moves = pick(batches, []).map((name) => ({ vm: name, target, after: [] }));
      await service.batches.request({ moves, onFailure: "continue", options }, "ann", never);
    } else if (draw < 0.73) {
      this.#run.log(`${target} enters maintenance`);
      await service.hosts.enterMaintenance(target, "ann");
    } else if (draw < 0.87) {
      this.#run.log(`somebody else migrates ${vm} to ${target}: ${this.#manager.migrate(vm, target).kind}`);
    } else {
      const fault = draw < 0.95 ? { isSilent: true } : { hasQuorum: false };
      this.#run.log(`the manager ${"isSilent" in fault ? "falls silent" : "loses its quorum"}`);
      Object.assign(this.#manager, fault);
      this.#clock.after(this.#random.next() * 90_000, () =>
        Object.assign(this.#manager, { isSilent: false, hasQuorum: true }),
      );
    }
  }

  #drawKillPoint(): KillPoint {
    const draw = this.#random.next();
    if (draw < 0.4) return { kind: "record", number: 1 + this.#random.below(7) };
    if (draw < 0.6) return { kind: "call", name: "manager-start", when: "after", number: 1 };
    const name = calls[this.#random.below(calls.length)] ?? "manager-start";
    const when = this.#random.next() < 0.6 ? "after" : "before";
    return { kind: "call", name, when, number: 1 + this.#random.below(name === "manager-follow" ? 12 : 2) };
  }

  #judgeStart(): void {
    const task = this.#manager.ownTasks.at(-1);
    if (task === undefined) return;
    if (this.#given.repeatsStarts === true)
      this.#manager.tasks.push({ ...task, id: `${task.id} again`, state: "ended" });
    if (!this.#marks.has(task.mark ?? ""))
      this.#run.violate("unrecorded", `the journal lacks the intent of ${task.id}`);
  }

  #judgeHosts(service: Service): void {
    for (const { name, reach } of service.cluster.snapshot().hosts)
      if (reach.kind === "unreachable") this.#run.violate("host-failed", `${name} counts as unreachable: ${reach.why}`);
  }

  async #settle(service: Service): Promise<void> {
    const untilMs = this.#clock.nowMs() + limits.simulatedSettleMs;
    let open: readonly string[] = [];
    do {
      await this.#clock.sleep(12_000, never);
      const evacuations = await Promise.all(nodes.map(async (name) => await service.hosts.evacuation(hostName(name))));
      open = [
        ...service.moves.unfinished.all().map(({ vmName }) => `a migration of ${vmName}`),
        ...(await service.batches.list(10)).flatMap(({ state }) => (state === "running" ? ["a batch"] : [])),
        ...evacuations.flatMap((one) => (one?.state === "running" ? [`the evacuation of ${one.host}`] : [])),
        ...this.#manager.tasks.flatMap(({ id, state, copyEndsMs }) =>
          state !== "ended" && copyEndsMs > 0 ? [id] : [],
        ),
      ];
    } while (open.length > 0 && this.#clock.nowMs() < untilMs);
    for (const what of open) this.#run.violate("unsettled", `${what} is not over`);
  }

  async #judge(service: Service, journal: Journal): Promise<void> {
    const moves = await journal.listMoves(limits.simulatedMoves);
    for (const move of moves) this.#judgeMove(move, moves);
    await service.cluster.refresh(never);
    const alarms = await service.managers.alarms(never);
    for (const guest of fullSpec.vms.map(({ name }) => this.#manager.vm(name))) {
      const hasAlarm = alarms.some(({ kind, vm }) => kind === "vm-cut-off" && vm === guest.id);
      if (hasAlarm !== isCutOff(guest, guest.host))
        this.#run.violate(
          hasAlarm ? "untrue" : "no-alarm",
          `${guest.name} is on ${guest.host}; alarm: ${String(hasAlarm)}`,
        );
    }
    const { tasks, ownTasks } = this.#manager;
    const hasForeignCopy = tasks.some(
      (task) => !ownTasks.includes(task) && this.#manager.vm(task.vm).disks !== undefined,
    );
    for (const node of nodes)
      if (this.#manager.freeBytes(node) < 0 && !hasForeignCopy)
        this.#run.violate("disk-copied", `the storage of ${node} is overfilled`);
  }

  #judgeMove({ request, report }: JournalMove, all: readonly JournalMove[]): void {
    const { id, vmName, target } = request;
    const name = `move ${id.slice(0, 8)} of ${vmName}`;
    const outcome = report?.outcome ?? "unsettled";
    this.#run.outcomes[outcome] = (this.#run.outcomes[outcome] ?? 0) + 1;
    if (outcome === "unsettled") this.#run.violate("unsettled", `${name} has no outcome`);
    const { tasks, ownTasks } = this.#manager;
    const [task, second] = ownTasks.filter(({ mark }) => this.#marks.get(mark ?? "") === id);
    if (second !== undefined) this.#run.violate("started-twice", `${name} has the tasks ${task?.id} and ${second.id}`);
    const followers = task === undefined ? [] : tasks.filter(({ leader }) => leader === task);
    for (const guest of (task === undefined ? [] : [task, ...followers]).map(({ vm }) => this.#manager.vm(vm))) {
      if (isCutOff(guest, target)) this.#run.violate("cut-off", `${name} took ${guest.name} to ${target}`);
      if (guest.disks !== undefined && guest.replicas === undefined && request.copyStorage === undefined)
        this.#run.violate("disk-copied", `${name} was started without a request for a copy`);
    }

    for (const { rule, severity, subject } of report?.evidence ?? [])
      if (
        rule === "manager-group" &&
        severity === "pass" &&
        !all.some((one) => one.request.vmName === subject && one.request.target === target)
      )
        this.#run.violate("unrecorded", `${subject} followed ${name}, and has no record`);
    const moved = tasks.filter((one) => one.vm === this.#manager.vm(vmName).key && one.hasMoved);
    const observed = all.filter(
      ({ request: one }) => one.manager?.isObserved === true && one.vm === request.vm && one.target === target,
    );
    if (observed.length > moved.filter((one) => one.target === target && !ownTasks.includes(one)).length)
      this.#run.violate("untrue", `${vmName} has more records of foreign migrations to ${target} than there were`);
    // Somebody else may have moved the VM again before Trunkline located it.
    const next = task === undefined ? undefined : moved[moved.indexOf(task) + 1];
    if (task?.hasMoved === true && outcome !== "completed" && (next === undefined || ownTasks.includes(next)))
      this.#run.violate("untrue", `${name} is ${outcome}, but the VM has moved`);
    const isForeign = moved.some((one) => one.target === target && !ownTasks.includes(one));
    if (task?.hasMoved === false && outcome === "completed" && !isForeign)
      this.#run.violate("untrue", `${name} is completed, but the VM has not moved`);
  }
}
