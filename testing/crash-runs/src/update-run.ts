/**
 * Tests host updates in virtual time with a seed. Controllers are killed at random moments, installations and reboots
 * fail, hosts lose power, and VMs are started on empty hosts. Some runs update several hosts at once or hosts in
 * standby, shut VMs down, or are stopped. An operator repairs the faults and continues the run.
 * Invariants in addition to the simulator's own checks:
 * - `vm-on-updating`: an installation or a reboot began while a VM was on the host.
 * - `too-many-away`: more hosts were being updated at a time than the operator allowed.
 * - `went-on`: a host began its installation after another one had failed, and no operator had continued.
 * - `installed-twice`, `rebooted-twice`: a host was installed or rebooted more than once.
 * - `older-qemu`: a VM migrated to an older QEMU.
 * - `vm-stopped`: a VM was shut down that the operator had not named, or while its host was not being emptied.
 * - `left-awake`: at the end a host that was in standby is on.
 * - `not-home`: at the end a VM is not on its host, or a VM that was off was started.
 * - `left-closed`: at the end a host accepts no VMs, or a VM has lost its autostart.
 * - `unsettled`: the run did not end, although everything responds.
 */
import { Service } from "@trunkline/controller";
import { silentLog } from "@trunkline/ports";
import type { JournalMove } from "@trunkline/ports";
import type { OpenStore } from "@trunkline/store";
import { TrunklineError, hostName, messageOf } from "@trunkline/model";
import type { UpdateRun } from "@trunkline/model";
import { SeededRandom, SimulatedCluster, VirtualClock, storeOfProcess } from "@trunkline/simulator";
import type { Call, SimulatedProcess } from "@trunkline/simulator";
import { limits } from "./limits.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun } from "./run-log.ts";
import type { KillPoint } from "./kill-points.ts";
import { drawUpdateScenario } from "./update-scenario.ts";
import type { UpdateScenario } from "./update-scenario.ts";

export interface UpdateOverrides {
  readonly killPoint?: KillPoint;
  /** Replaces the stage that the seed would draw. */
  readonly scenario?: UpdateScenario;
  /** Called with each record. Tests use it to act against an invariant. */
  readonly onRecord?: (run: UpdateRun, cluster: SimulatedCluster, service: Service) => void;
}

export async function updateRun(seed: number, given: UpdateOverrides = {}): Promise<CrashRun> {
  return await new Run(seed, given).toEnd();
}

class Run {
  readonly #given: UpdateOverrides;
  readonly #clock = new VirtualClock();
  readonly #run: RunLog;
  readonly #random: SeededRandom;
  readonly #scenario: UpdateScenario;
  readonly #cluster: SimulatedCluster;
  readonly #homes: ReadonlyMap<string, string>;
  readonly #byHand = new Map<string, number>();
  readonly #injected = new Set<string>();
  readonly #restarts = new Map<string, number>();
  /** Hosts that may install, because they reached this phase before any host failed. */
  readonly #admitted = new Set<string>();
  #wasStopped = false;
  readonly #completed = new AbortController();
  #updates: UpdateRun | undefined;

  constructor(seed: number, given: UpdateOverrides) {
    this.#run = new RunLog(seed, this.#clock);
    this.#given = given;
    this.#random = new SeededRandom(seed);
    this.#scenario = given.scenario ?? drawUpdateScenario(this.#random, seed % 100 < largePercent);
    this.#cluster = new SimulatedCluster({ ...this.#scenario.spec, seed, clock: this.#clock });
    this.#homes = new Map(
      this.#cluster.vms.flatMap(({ name }) => this.#cluster.runningOn(name).map((host) => [name, host] as const)),
    );
    for (const name of this.#scenario.autostarted) this.#homeOf(name).autostarted.add(this.#cluster.vm(name).id);
    for (const { name } of this.#cluster.hosts) this.#watch(name);
  }

  async toEnd(): Promise<CrashRun> {
    return await this.#run.toEnd(this.#cluster, {
      lead: async (store, onSuccessor) => await this.#lead(store, onSuccessor),
      onMoves: (moves) => {
        for (const move of moves) this.#judgeMove(move);
      },
    });
  }

  #scaled(ms: number): number {
    return ms * (this.#scenario.timeRatio ?? 1);
  }

  #homeOf(stopped: string) {
    return this.#cluster.host(stopped.slice("off-".length));
  }

  async #lead(first: OpenStore, onSuccessor: (store: OpenStore) => void): Promise<void> {
    let store = first;
    for (const killPoint of this.#given.killPoint === undefined ? this.#drawKillPoints() : [this.#given.killPoint]) {
      const isDead = new AbortController();
      const { process, service } = await this.#begin(store, killPoint, () => {
        isDead.abort();
      });
      void this.#operate(service, process);
      const longestMs = killPoint.kind === "time" ? killPoint.afterMs : lifeMs;
      await this.#clock
        .sleep(longestMs, AbortSignal.any([isDead.signal, this.#completed.signal]))
        .catch(() => undefined);
      process.kill();
      await this.#clock.sleep(this.#random.next() * limits.simulatedPauseMs, never);
      store = store.successor();
      onSuccessor(store);
      if (this.#completed.signal.aborted) break;
    }
    const { service, process } = await this.#begin(store, undefined, () => undefined);
    void this.#operate(service, process);
    const untilMs = this.#clock.nowMs() + settleMs;
    while (this.#updates?.state !== "completed" && this.#clock.nowMs() < untilMs)
      await this.#clock.sleep(personMs, never);
    // The last host may still be on its way to standby.
    if (this.#scenario.asleep.length > 0) await this.#clock.sleep(standbyMs, never);
    await this.#judgeEnd(store);
    process.kill();
  }

  async #begin(
    store: OpenStore,
    killPoint: KillPoint | undefined,
    onDeath: () => void,
  ): Promise<{ readonly process: SimulatedProcess; readonly service: Service }> {
    const { process, watch } = this.#run.nextController(this.#cluster, killPoint, onDeath);
    this.#cluster.hooks.onCall = (call) => {
      if (call.process === process.name) watch.call(call.name, call.when);
      this.#judgeCall(call);
      const mayBeLost = killPoint !== undefined && lostCalls.has(call.name);
      return mayBeLost && this.#random.next() < lostRatio ? "lose" : undefined;
    };
    const service = new Service({
      world: process.world,
      store: storeOfProcess(store, process, {
        putUpdateRun: (run) => {
          this.#onUpdate(run);
          this.#given.onRecord?.(run, this.#cluster, service);
          watch.record(run.hosts.find(({ phase }) => !resting.has(phase))?.phase ?? run.state);
        },
      }),
      as: "service",
      observeIntervalMs: limits.simulatedObserveMs,
      maxMoves: limits.simulatedMoves,
      updates: { installMs: this.#scaled(200_000), bootMs: this.#scaled(300_000) },
      log: silentLog,
    });
    service.start().catch((error: unknown) => {
      if (process.isAlive) this.#run.violate("unsettled", `a controller failed: ${messageOf(error)}`);
    });
    return { process, service };
  }

  #onUpdate(run: UpdateRun): void {
    const away = run.hosts.filter(({ phase }) => !resting.has(phase)).length;
    if (away > this.#atOnce) this.#run.violate("too-many-away", `${away} hosts are being updated`);
    for (const { host, phase, why, wasAsleep, shutDown = [], powerCycle } of run.hosts) {
      if (this.#phaseOf(host) === phase) continue;
      this.#run.log(`${host} is ${phase}${why === null ? "" : `: ${why}`}`);
      this.#count(phase);
      if (this.#phaseOf(host) === "rebooting" && powerCycle !== undefined) this.#count("power-cycled");
      this.#admitted.delete(host);
      if (phase !== "installing") continue;
      if (run.hosts.every((one) => one.phase !== "failed")) this.#admitted.add(host);
      if (away > 1) this.#count("beside-another");
      if (wasAsleep === true) this.#count("from-standby");
      if (shutDown.length > 0) this.#count("with-shut-down");
      this.#inject(host);
    }
    if (this.#updates?.state !== run.state) this.#run.log(`the run is ${run.state}: ${run.why ?? "-"}`);
    this.#updates = run;
    if (run.state === "completed") this.#completed.abort();
  }

  #count(outcome: string): void {
    this.#run.outcomes[outcome] = (this.#run.outcomes[outcome] ?? 0) + 1;
  }

  #phaseOf(host: string): string | undefined {
    return this.#updates?.hosts.find((one) => one.host === host)?.phase;
  }

  get #atOnce(): number {
    return this.#scenario.options.atOnce ?? 1;
  }

  /** Faults begin with the installation of their host. */
  #inject(name: string): void {
    const fault = this.#scenario.faults.get(name);
    const packages = this.#cluster.packages(name);
    if (fault === undefined || this.#injected.has(name)) return;
    this.#injected.add(name);
    this.#run.log(`${name} has the fault ${fault}`);
    if (fault === "fails" || fault === "hangs" || fault === "old-kernel") packages.faults.add(fault);
    else if (fault === "never-boots") this.#cluster.supply(name).wakeFaults.push("no-start");
    else if (fault === "vm-started") this.#startByHand(name);
    else if (fault === "off")
      void this.#clock.sleep(this.#random.next() * this.#scaled(60_000), never).then(() => {
        this.#cluster.turnOff(name);
      });
  }

  #startByHand(name: string): void {
    const vm = `off-${name}`;
    if (this.#cluster.copiesOf(vm).length === 0) this.#cluster.startVm(vm, name);
  }

  async #operate(service: Service, process: SimulatedProcess): Promise<void> {
    const { clock } = process.world;
    for (;;) {
      await clock.sleep(personMs, never);
      const run = this.#updates;
      try {
        if (run === undefined) await this.#beginRun(service);
        else if (this.#isStopDue(run)) {
          this.#wasStopped = true;
          this.#run.log("ann stops the run");
          await service.updates.stop(run.id, "ann");
        } else if (run.state === "paused" || run.state === "stopped") {
          this.#repair();
          // A host that was off needs time to boot.
          await clock.sleep(this.#scaled(repairMs), never);
          await service.updates.proceed(run.id, "ann");
        }
      } catch (error) {
        if (!(error instanceof TrunklineError)) throw error;
        this.#run.log(`refused: ${error.message}`);
      }
    }
  }

  /** Puts the hosts of the stage into standby first. */
  async #beginRun({ hosts, updates }: Service): Promise<void> {
    for (const name of this.#scenario.asleep.map(hostName)) {
      const { phase } = await hosts.standby(name);
      if (phase === "awake") await hosts.changePower(name, "standby", "ann");
      if (phase !== "asleep") return;
    }
    await updates.begin({ hosts: [], options: this.#scenario.options }, "ann");
  }

  #isStopDue({ state, requestedAt }: UpdateRun): boolean {
    const passedMs = Date.parse(this.#clock.timestamp()) - Date.parse(requestedAt);
    return !this.#wasStopped && state === "running" && passedMs >= (this.#scenario.stopAfterMs ?? Infinity);
  }

  #repair(): void {
    this.#run.log("ann repairs all hosts");
    for (const { name, power } of this.#cluster.hosts) {
      const packages = this.#cluster.packages(name);
      const isHung = packages.faults.has("hangs") || packages.faults.has("old-kernel");
      packages.faults.clear();
      if (this.#cluster.copiesOf(`off-${name}`).length > 0) this.#cluster.stopVm(`off-${name}`);
      const isInStandby = this.#scenario.asleep.includes(name) && this.#phaseOf(name) !== "failed";
      if (isInStandby) continue;
      if (power === "off") this.#cluster.turnOn(name);
      else if (isHung && this.#cluster.host(name).copies.size === 0) {
        this.#byHand.set(name, (this.#byHand.get(name) ?? 0) + 1);
        this.#cluster.supply(name).restart();
      }
    }
  }

  #watch(name: string): void {
    const [host, packages, supply] = [
      this.#cluster.host(name),
      this.#cluster.packages(name),
      this.#cluster.supply(name),
    ];
    const judge = (what: string): void => {
      this.#run.log(`${name} begins to ${what}`);
      const present = [...host.copies.values()].map(({ vm }) => vm.name);
      if (present.length > 0)
        this.#run.violate("vm-on-updating", `${present.join(", ")} is on ${name}, which begins to ${what}`);
      const others = this.#cluster.hosts.flatMap((other) =>
        other !== host && this.#cluster.packages(other.name).isInstalling ? [other.name] : [],
      );
      if (others.length >= this.#atOnce)
        this.#run.violate("too-many-away", `${name} begins to ${what} while ${others.join(", ")} installs`);
    };
    packages.onInstall = () => {
      judge("install");
      if (packages.installations > 0) this.#run.violate("installed-twice", `${name} installs again`);
      const failed = this.#updates?.hosts.find((other) => other.phase === "failed" && other.host !== name);
      if (failed !== undefined && !this.#admitted.has(name))
        this.#run.violate("went-on", `${name} installs although ${failed.host} has failed`);
    };
    supply.onRestart = () => {
      judge("reboot");
      const earlier = this.#restarts.get(name) ?? 0;
      this.#restarts.set(name, earlier + 1);
      if (earlier > (this.#byHand.get(name) ?? 0)) this.#run.violate("rebooted-twice", `${name} reboots again`);
    };
  }

  #judgeCall({ name, when, host, vm }: Call): void {
    if (when !== "before") return;
    if (name === "power-off" && this.#phaseOf(host) === "rebooting" && this.#cluster.host(host).answers)
      this.#run.violate("rebooted-twice", `the power of ${host} is cut, although it has booted`);
    if (name !== "shut-down-vm" && name !== "power-off-vm") return;
    const stopped = this.#cluster.vms.find(({ id }) => id === vm)?.name ?? "";
    // A request may still be on its way when an operator stops the run.
    const isItsTurn = ["emptying", "returning"].includes(this.#phaseOf(host) ?? "");
    if (name === "power-off-vm" || !isItsTurn || this.#scenario.options.shutDown?.includes(stopped) !== true)
      this.#run.violate("vm-stopped", `${stopped} is stopped on ${host}`);
  }

  #judgeMove({ request, createdAt, state }: JournalMove): void {
    if (state.phase !== "completed") return;
    const startedMs = Date.parse(createdAt) - (Date.parse(this.#clock.timestamp()) - this.#clock.nowMs());
    const isNew = (name: string): boolean => {
      const { installedMs } = this.#cluster.packages(name);
      const wasNew = (this.#cluster.host(name).spec.updates?.packages ?? 0) === 0;
      return wasNew || (installedMs !== undefined && installedMs <= startedMs);
    };
    const { vmName, source, target } = request;
    if (isNew(source) && !isNew(target))
      this.#run.violate("older-qemu", `${vmName} migrated from ${source} to ${target}, which had an older QEMU`);
  }

  async #judgeEnd({ intents }: OpenStore): Promise<void> {
    if (this.#updates?.state !== "completed")
      this.#run.violate("unsettled", `the run is ${this.#updates?.state ?? "missing"}: ${this.#updates?.why ?? "-"}`);
    for (const [vm, home] of this.#homes) {
      // VMs that use a newer QEMU cannot return to a host whose installation failed.
      const isPinned = this.#scenario.options.shutDown?.includes(vm) === true;
      if (!isPinned && this.#cluster.packages(home).waiting().length > 0) continue;
      const places = this.#cluster.runningOn(vm);
      if (places.join() !== home)
        this.#run.violate("not-home", `${vm} is on ${places.join(", ") || "no host"}, not on ${home}`);
    }
    for (const { host, holds } of await intents.hostRecords())
      for (const { by, why } of holds)
        if (by !== "power" || !this.#scenario.asleep.includes(host))
          this.#run.violate("left-closed", `${host} accepts no VMs: ${why}`);
    for (const host of this.#scenario.asleep)
      if (this.#cluster.supply(host).isOn) this.#run.violate("left-awake", `${host} was in standby, but is on`);
    for (const vm of this.#scenario.autostarted) {
      if (this.#cluster.runningOn(vm).length > 0) this.#run.violate("not-home", `${vm} was off, but runs`);
      if (!this.#homeOf(vm).autostarted.has(this.#cluster.vm(vm).id))
        this.#run.violate("left-closed", `${vm} has lost its autostart`);
    }
  }

  #drawKillPoints(): readonly KillPoint[] {
    return Array.from({ length: 1 + this.#random.below(3) }, (): KillPoint => {
      const kind = this.#random.next();
      if (kind < 0.5) return { kind: "record", number: 1 + this.#random.below(20) };
      if (kind < 0.7) return { kind: "time", afterMs: this.#random.next() * lifeMs };
      const name = killableCalls[this.#random.below(killableCalls.length)] ?? "install";
      return {
        kind: "call",
        name,
        when: this.#random.next() < 0.5 ? "after" : "before",
        number: 1 + this.#random.below(3),
      };
    });
  }
}

const resting: ReadonlySet<string> = new Set(["waiting", "done", "failed"]);

const killableCalls = [
  "install",
  "reboot-host",
  "autostart",
  "list",
  "shut-down-vm",
  "start-vm",
  "power-off",
  "power-on",
] as const;

const never = new AbortController().signal;
const largePercent = 10;
const lifeMs = 400_000;
const personMs = 10_000;
const repairMs = 120_000;
const standbyMs = 120_000;
const settleMs = 6_000_000;
const lostRatio = 0.05;
/** Hosts that lose other answers come into quarantine, which keeps their VMs away. */
const lostCalls: ReadonlySet<string> = new Set(["software", "install", "reboot-host", "autostart"]);
