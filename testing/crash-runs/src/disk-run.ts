/**
 * Moves disks of running and stopped VMs in virtual time with a seed. Controllers are killed at any record and call, hosts lose
 * their power, daemons and emulators die, starts hang and fail, and persons move disks with virsh. At the end everything responds again, and
 * the records are compared with the cluster.
 * Invariants in addition to those that the simulator checks at every instant (`stale-disk`, `split-disk`,
 * `removed-in-use`, `wrong-disk`, `runs-twice`):
 * - `called-unused`: `disk leftovers` gives no reason to keep an image that alone has the last writes of a VM.
 * - `left-over`: at the end nobody uses an image, and it is not listed as left behind.
 * - `lost-description`: the host of a VM does not know a snapshot or checkpoint, or a disk move has lost its data.
 * - `untrue`: the record of a disk's last move names another image than the VM uses.
 * - `down`: at the end a VM is off or paused, although nothing prevents it from running.
 * - `unsettled`: at the end a disk move is unfinished.
 */
import { Service } from "@trunkline/controller";
import { silentLog } from "@trunkline/ports";
import type { JournalDiskMove, Store } from "@trunkline/ports";
import type { OpenStore } from "@trunkline/store";
import { TrunklineError, hostName, messageOf } from "@trunkline/model";
import { SeededRandom, SimulatedCluster, VirtualClock, storeOfProcess } from "@trunkline/simulator";
import type { Call, CallFault, SimulatedProcess } from "@trunkline/simulator";
import { limits } from "./limits.ts";
import { callsOfDisks, drawDiskScenario } from "./disk-scenario.ts";
import type { DiskFault, DiskScenario, PlannedDiskMove, PlannedMigration } from "./disk-scenario.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun } from "./run-log.ts";
import type { KillPoint, KillPointWatch } from "./kill-points.ts";

export interface DiskRunChanges extends Partial<DiskScenario> {
  /** Replaces the random kill points. No answers are lost then. */
  readonly killPoints?: readonly KillPoint[];
  /** The controller does not record the images that disk moves leave behind, to test the invariants. */
  readonly forgetsLeftovers?: boolean;
  /** The journal loses the snapshots and checkpoints that a migration carries, to test the invariants. */
  readonly forgetsDescriptions?: boolean;
}

export async function diskRun(seed: number, changes: DiskRunChanges = {}): Promise<CrashRun> {
  return await new Run(seed, changes).toEnd();
}

class Run {
  readonly #clock = new VirtualClock();
  readonly #run: RunLog;
  readonly #random: SeededRandom;
  readonly #scenario: DiskScenario;
  readonly #changes: DiskRunChanges;
  readonly #cluster: SimulatedCluster;
  readonly #dueFaults: DiskFault[];
  readonly #plannedMoves: PlannedDiskMove[];
  readonly #migrations: PlannedMigration[];
  readonly #foreign = new Set<string>();
  #faultsEndMs = 0;
  #lastRequestMs = 0;

  constructor(seed: number, changes: DiskRunChanges) {
    this.#run = new RunLog(seed, this.#clock);
    this.#random = new SeededRandom(seed);
    this.#changes = changes;
    this.#scenario = { ...drawDiskScenario(seed, this.#random), ...changes };
    this.#cluster = new SimulatedCluster({ ...this.#scenario.spec, seed, clock: this.#clock });
    this.#dueFaults = [...this.#scenario.faults];
    this.#plannedMoves = [...this.#scenario.moves];
    this.#migrations = [...this.#scenario.migrations];
    for (const name of this.#scenario.autostarted) {
      const { id } = this.#cluster.vm(name);
      this.#cluster.hosts.find(({ definitions }) => definitions.has(id))?.autostarted.add(id);
    }
    for (const host of this.#cluster.hosts)
      host.startHangsMs = ({ name }) => {
        const { startHangsMs } = this.#scenario;
        if (startHangsMs === undefined || "hanging start" in this.#run.outcomes) return undefined;
        this.#run.log(`the start of ${name} hangs on ${host.name}`);
        this.#run.outcomes["hanging start"] = 1;
        return startHangsMs;
      };
  }

  async toEnd(): Promise<CrashRun> {
    let diskMoves = 0;
    const run = await this.#run.toEnd(this.#cluster, {
      lead: async (store, onSuccessor) => {
        diskMoves = await this.#lead(store, onSuccessor);
      },
    });
    return { ...run, moves: run.moves + diskMoves };
  }

  async #lead(first: OpenStore, onSuccessor: (store: OpenStore) => void): Promise<number> {
    let store = first;
    for (const fault of this.#dueFaults) if ("ms" in fault.at) void this.#inject(fault, fault.at.ms);
    for (const killPoint of this.#changes.killPoints ?? this.#drawKillPoints()) {
      const isDead = new AbortController();
      const { process } = await this.#begin(store, killPoint, () => isDead.abort());
      const lifeMs = killPoint.kind === "time" ? killPoint.afterMs : lifeOfControllerMs;
      await this.#clock.sleep(lifeMs, isDead.signal).catch(() => undefined);
      process.kill();
      await this.#clock.sleep(this.#random.next() * limits.simulatedPauseMs, never());
      store = store.successor();
      onSuccessor(store);
    }
    const { service } = await this.#begin(store, undefined, () => undefined);
    await this.#settle(store);
    await this.#judgeLeftovers(service);
    await this.#removeLeftovers(service, store);
    // A removal can trigger a fault.
    if (this.#clock.nowMs() < this.#faultsEndMs) await this.#settle(store);
    await service.stop(AbortSignal.abort());
    return await this.#judge(store);
  }

  async #begin(
    store: OpenStore,
    killPoint: KillPoint | undefined,
    onDeath: () => void,
  ): Promise<{ readonly process: SimulatedProcess; readonly service: Service }> {
    const { process, watch } = this.#run.nextController(this.#cluster, killPoint, onDeath);
    this.#cluster.hooks.onCall = (call) => this.#onCall(call, process, watch);
    const watched = this.#watchedStore(store, process, watch);
    const service = new Service({
      world: process.world,
      store: watched,
      as: "service",
      observeIntervalMs: limits.simulatedObserveMs,
      maxMoves: limits.simulatedMoves,
      log: silentLog,
    });
    const life = service.start().then(() => {
      void this.#operate(service, process);
      void this.#cleanUp(service, watched, process);
    });
    life.catch((error: unknown) => {
      if (process.isAlive) this.#run.violate("unsettled", `a controller failed: ${messageOf(error)}`);
    });
    return { process, service };
  }

  #watchedStore(store: OpenStore, process: SimulatedProcess, watch: KillPointWatch): Store {
    return storeOfProcess(store, process, {
      putMove: ({ request, state }) => {
        this.#run.log(`${request.vmName} ${request.disk} to ${request.to}: ${textOf(state)}`);
        watch.record(state.phase);
      },
      putLeftover: ({ id }) => {
        if (this.#changes.forgetsLeftovers === true) void store.disks.removeLeftover(id);
      },
      putCarried: ({ move }) => {
        if (this.#changes.forgetsDescriptions === true) void store.journal.removeCarried(move);
      },
    });
  }

  #onCall(call: Call, process: SimulatedProcess, watch: KillPointWatch): CallFault | undefined {
    if (call.process === process.name) watch.call(call.name, call.when);
    const due = this.#dueFaults.find(({ at }) => "call" in at && at.call === call.name && at.when === call.when);
    if (due !== undefined) void this.#inject(due, 0);
    if (this.#changes.killPoints !== undefined || this.#clock.nowMs() > limits.simulatedFaultsMs) return undefined;
    return this.#random.next() < lostAnswerRatio ? "lose" : undefined;
  }

  async #inject(fault: DiskFault, inMs: number): Promise<void> {
    const { kind, vm, forMs, lagMs } = fault;
    const at = this.#dueFaults.indexOf(fault);
    if ("call" in fault.at) this.#dueFaults.splice(at, 1);
    this.#faultsEndMs = Math.max(this.#faultsEndMs, this.#clock.nowMs() + inMs + lagMs + forMs);
    await this.#clock.sleep(inMs + lagMs, never());
    if (kind === "visited" || kind === "written" || kind === "filled") return await this.#byOutsider(fault);
    const { id } = this.#cluster.vm(vm);
    const { hosts } = this.#cluster;
    const running = hosts.find(({ copies }) => copies.has(id));
    const host = running ?? (this.#hasNeverRun(vm) ? hosts.find(({ definitions }) => definitions.has(id)) : undefined);
    if (host === undefined) return;
    this.#run.log(`fault: ${kind} at ${vm} on ${host.name}`);
    if (kind === "emulator") this.#cluster.killEmulator(host.name, vm);
    else if (kind === "started") {
      if (running === undefined)
        this.#run.log(`virsh start ${vm}: ${this.#cluster.tryStart(vm, host.name) ?? "started"}`);
    } else if (kind === "switched" || kind === "removed") {
      if (running !== undefined) this.#byHand(kind, vm, host.name);
    } else {
      if (kind === "power") this.#cluster.turnOff(host.name);
      else if (kind === "daemon-hangs") this.#cluster.hangDaemon(host.name);
      else this.#cluster.killDaemon(host.name);
      if (kind === "both") this.#cluster.killEmulator(host.name, vm);
      await this.#clock.sleep(forMs, never());
      this.#repair(host.name);
    }
  }

  /** The outsider leaves a VM alone that runs, or that two hosts define. */
  async #byOutsider({ kind, vm, forMs }: DiskFault): Promise<void> {
    const { hosts, outsider } = this.#cluster;
    if (kind === "filled") {
      this.#run.log("a backup fills the pools of the hosts");
      const deletions = hosts.map(({ name }) => outsider.fillPool(name, "own", filledFreeShare));
      await this.#clock.sleep(forMs, never());
      for (const deleteFile of deletions) deleteFile();
      return;
    }
    const { id } = this.#cluster.vm(vm);
    const [host, ...others] = hosts.filter(({ definitions }) => definitions.has(id));
    if (host === undefined || others.length > 0 || this.#cluster.copiesOf(vm).length > 0) return;
    const refusal = kind === "written" ? outsider.writeImage(vm, host.name, "vda") : outsider.start(vm, host.name);
    this.#run.log(`fault: ${kind} at ${vm} on ${host.name}: ${refusal ?? "done"}`);
    const outcome = `${kind} ${refusal === undefined ? "done" : "refused"}`;
    this.#run.outcomes[outcome] = (this.#run.outcomes[outcome] ?? 0) + 1;
    if (kind === "written" || refusal !== undefined) return;
    await this.#clock.sleep(forMs, never());
    outsider.shutDownGuest(vm, host.name);
  }

  #hasNeverRun(vm: string): boolean {
    return this.#cluster.historyOf(vm).length === 0;
  }

  #byHand(kind: "switched" | "removed", vm: string, host: string): void {
    const { disks, id } = this.#cluster.vm(vm);
    const [target, { path }] = [...disks][0] ?? ["vda", { path: "" }];
    // libvirt accepts no other job before it has stored the last switch.
    const isSwitching = this.#cluster.host(host).copies.get(id)?.disks.get(target)?.unrecorded !== undefined;
    if (kind === "removed") this.#cluster.removeImage(host, path);
    else if (isSwitching) this.#run.log(`refused: a copy of ${target} of ${vm} by hand`);
    else {
      const copy = path.replace(/(\.\w+)?$/, "-by-hand$1");
      for (const name of [path, copy, `${vm} ${target}`]) this.#foreign.add(name);
      this.#cluster.copyDisk(vm, copy, target);
      this.#cluster.host(host).syncDefinitions();
    }
  }

  #repair(host: string): void {
    if (this.#cluster.host(host).power === "on") this.#cluster.startDaemon(host);
    else this.#cluster.turnOn(host);
  }

  async #operate(service: Service, process: SimulatedProcess): Promise<void> {
    void this.#startStopped(service, process);
    for (const request of this.#migrations.splice(0)) void this.#migrate(service, process, request);
    while (process.isAlive && this.#plannedMoves.length > 0) {
      const [request] = this.#plannedMoves;
      if (request === undefined) break;
      await process.world.clock.sleep(request.afterMs, never());
      // The operator repeats a request if the controller dies before its answer.
      await this.#move(service, process, request);
      this.#plannedMoves.shift();
    }
  }

  async #move(service: Service, process: SimulatedProcess, requested: PlannedDiskMove): Promise<void> {
    const { afterMs: _, cancelledAfterMs, ...spec } = requested;
    const what = `${requested.vm} ${requested.disk} to ${requested.to}`;
    try {
      const { request } = await service.diskMoves.request({ ...spec, priority: 0 }, "ann", never());
      this.#run.log(`requested: ${what}${requested.pause ? "" : " without a pause"}`);
      if (cancelledAfterMs === undefined) return;
      void process.world.clock
        .sleep(cancelledAfterMs, never())
        .then(async () => await service.diskMoves.cancel(request.id, "ann"))
        .then(
          () => this.#run.log(`cancelled: ${what}`),
          () => undefined,
        );
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
      this.#run.log(`refused: ${what}: ${error.code}`);
    }
  }

  async #migrate(
    service: Service,
    process: SimulatedProcess,
    { vm, target, afterMs, ...copies }: PlannedMigration,
  ): Promise<void> {
    this.#lastRequestMs = Math.max(this.#lastRequestMs, this.#clock.nowMs() + afterMs);
    await process.world.clock.sleep(afterMs, never());
    const options = { driver: "client", mode: "auto", handover: false, priority: 0, queue: true } as const;
    const done = service.moves.request({ vm, target: hostName(target), ...options, ...copies }, "ann");
    await done.then(
      () => this.#run.log(`requested: migration of ${vm} to ${target}`),
      (error: unknown) => this.#run.log(`refused: migration of ${vm} to ${target}: ${messageOf(error)}`),
    );
  }

  /** The operator starts VMs that run nowhere, and lets the controller choose the host. */
  async #startStopped(service: Service, process: SimulatedProcess): Promise<void> {
    while (process.isAlive) {
      await process.world.clock.sleep(operatorMs, never());
      if (this.#clock.nowMs() < (this.#scenario.startsAfterMs ?? 0)) continue;
      for (const { id, name } of this.#cluster.vms.filter((vm) => this.#cluster.copiesOf(vm.name).length === 0))
        await service.vms.power(id, { action: "start" }, "ann", never()).then(
          ({ host }) => this.#run.log(`ann starts ${name} on ${host}`),
          (error: unknown) => this.#run.log(`${name} is not started: ${messageOf(error)}`),
        );
    }
  }

  async #cleanUp(service: Service, store: Store, process: SimulatedProcess): Promise<void> {
    while (process.isAlive && this.#scenario.removesLeftovers) {
      await process.world.clock.sleep(cleanUpMs, never());
      await this.#removeLeftovers(service, store);
    }
  }

  async #judgeLeftovers({ storage }: Service): Promise<void> {
    for (const { host, path, why } of await storage.leftovers(never())) {
      const { spec, shared } = this.#cluster.host(host);
      const image = shared.storage.find(spec, path);
      if (why.length === 0 && image !== undefined && shared.disks.loserOf(image) !== undefined)
        this.#run.violate("called-unused", `${path} on ${host} alone has the last writes, but is listed as unused`);
    }
  }

  /** The operator checks nothing, so only the controller's checks protect the images. */
  async #removeLeftovers({ storage }: Service, { disks }: Store): Promise<void> {
    if (!this.#scenario.removesLeftovers) return;
    for (const { id, path } of await disks.leftovers())
      try {
        await storage.removeLeftover(id, "ann", never());
        this.#run.log(`ann deletes ${path}`);
        this.#run.outcomes["leftover removed"] = (this.#run.outcomes["leftover removed"] ?? 0) + 1;
      } catch (error) {
        if (!(error instanceof TrunklineError)) throw error;
        this.#run.log(`refused: ${error.message}`);
      }
  }

  async #settle(store: OpenStore): Promise<void> {
    const untilMs = this.#clock.nowMs() + limits.simulatedSettleMs;
    do await this.#clock.sleep(limits.simulatedObserveMs, never());
    while (this.#clock.nowMs() < untilMs && ((await this.#isBusy(store)) || this.#clock.nowMs() < this.#faultsEndMs));
  }

  async #isBusy({ disks, journal }: OpenStore): Promise<boolean> {
    const down = this.#cluster.vms.filter(({ name }) => this.#cluster.runningOn(name).length === 0);
    const doubtful = await this.#vmsInDoubt(disks);
    const open = (await disks.unfinishedMoves()).filter((move) => !mayWait(move, doubtful));
    return (
      this.#plannedMoves.length + open.length + (await journal.unfinished()).length > 0 ||
      this.#clock.nowMs() <= this.#lastRequestMs ||
      this.#cluster.hasTransfer() ||
      down.some(({ name }) => !doubtful.has(name))
    );
  }

  async #vmsInDoubt(disks: Store["disks"]): Promise<ReadonlySet<string>> {
    return new Set((await disks.unfinishedMoves()).filter(isInDoubt).map(({ request }) => request.vmName));
  }

  async #judge({ disks, journal }: OpenStore): Promise<number> {
    const { outcomes } = this.#run;
    const moves = await disks.pageMoves({ limit: limits.simulatedMoves });
    const doubtful = await this.#vmsInDoubt(disks);
    for (const { request } of await journal.unfinished())
      this.#run.violate("unsettled", `the migration of ${request.vmName} has not ended`);
    for (const { request, state } of await journal.pageMoves({ limit: limits.simulatedMoves })) {
      if (request.plan?.disks === undefined) continue;
      const outcome = `copy ${state.phase}${request.guest === "off" ? " of a stopped VM" : ""}`;
      outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
    }
    const judged = new Set<string>();
    for (const move of moves) {
      const { request, state, report } = move;
      outcomes[`disk ${state.phase}`] = (outcomes[`disk ${state.phase}`] ?? 0) + 1;
      const { from, to, offline } = request.plan;
      const kind = offline ? "of a stopped VM" : (from.ceph ?? to.ceph) ? "with an RBD image" : undefined;
      if (kind !== undefined && state.phase === "completed")
        outcomes[`disk completed ${kind}`] = (outcomes[`disk completed ${kind}`] ?? 0) + 1;
      const disk = `${request.vmName} ${request.disk}`;
      if (report === null && !mayWait(move, doubtful))
        this.#run.violate("unsettled", `the move of ${disk} is ${textOf(state)}`);
      const used = this.#cluster.vm(request.vmName).disks.get(request.disk)?.path;
      const isComparable = !judged.has(disk) && !this.#foreign.has(disk) && report?.outcome !== "refused";
      if (isComparable && report !== null && report.uses !== null && report.uses !== used)
        this.#run.violate("untrue", `${disk} is ${used}, its record says ${report.uses}`);
      judged.add(disk);
    }
    for (const { name } of this.#cluster.vms)
      if (this.#cluster.runningOn(name).length === 0 && !doubtful.has(name))
        this.#run.violate("down", `${name} does not run: ${this.#cluster.copiesOf(name).join(", ") || "off"}`);
    this.#judgeDescriptions(moves);
    const left = new Set((await disks.leftovers()).map(({ path }) => path));
    const open = moves.filter(isInDoubt).flatMap(({ request: { plan } }) => [plan.from.path, plan.to.path]);
    for (const { host, path } of this.#cluster.unusedImages())
      if (!left.has(path) && !open.includes(path) && !this.#foreign.has(path))
        this.#run.violate("left-over", `${path} on ${host} is unused, but not listed as left behind`);
    return moves.length;
  }

  /** Snapshots are in the first image of vda. The bitmaps of checkpoints survive only copies to qcow2. */
  #judgeDescriptions(moves: readonly JournalDiskMove[]): void {
    for (const { name, snapshots = 0, checkpoints = 0 } of this.#scenario.spec.vms) {
      for (const lost of this.#cluster.lostDescriptions(name))
        this.#run.violate("lost-description", `${name}: ${lost}`);
      for (const { request, report } of moves) {
        const { vmName, disk, plan } = request;
        if (vmName !== name || report?.uses !== plan.to.path || report.outcome === "refused") continue;
        if (snapshots > 0 && disk === "vda")
          this.#run.violate("lost-description", `${name}: ${plan.to.path} does not contain the snapshots`);
        if (checkpoints > 0 && plan.from.format !== "raw" && plan.to.format === "raw")
          this.#run.violate("lost-description", `${name}: ${plan.to.path} does not contain the checkpoints`);
      }
    }
  }

  #drawKillPoints(): readonly KillPoint[] {
    return Array.from({ length: this.#random.below(4) }, (): KillPoint => {
      const kind = this.#random.next();
      if (kind < 0.5) return { kind: "record", number: 1 + this.#random.below(12) };
      if (kind > 0.9) return { kind: "time", afterMs: this.#random.next() * 20_000 };
      const name = callsOfDisks[this.#random.below(callsOfDisks.length)] ?? "switch-disk";
      return {
        kind: "call",
        name,
        when: this.#random.next() < 0.6 ? "after" : "before",
        number: 1 + this.#random.below(3),
      };
    });
  }
}

/** A VM that was switched without a pause, and then lost its emulator. Only a person can choose the image. */
const isInDoubt = ({ state, request }: JournalDiskMove): boolean =>
  state.phase === "unsettled" && state.needsPerson === true && !request.pause;

/** Other disk moves of such a VM wait, too. */
const mayWait = (move: JournalDiskMove, doubtful: ReadonlySet<string>): boolean =>
  isInDoubt(move) || (move.state.phase === "queued" && doubtful.has(move.request.vmName));

function textOf(state: JournalDiskMove["state"]): string {
  const why = "why" in state ? state.why : "failure" in state ? state.failure.message : null;
  return why === null ? state.phase : `${state.phase}, ${why}`;
}

const lostAnswerRatio = 0.01;
/** Less than the reserve of a pool. */
const filledFreeShare = 0.01;
const cleanUpMs = 9_000;
const operatorMs = 15_000;
const lifeOfControllerMs = 60_000;
const never = (): AbortSignal => new AbortController().signal;
