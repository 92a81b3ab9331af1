/**
 * Tests failover in virtual time with a seed. Hosts fail with their VMs, some during a move. Some hosts are only
 * unreachable, some management controllers report a wrong state, and some starts hang and fail. Controllers are killed at random moments,
 * and their time of day steps. At the end everything responds again, and the records are compared with the cluster.
 * Invariants in addition to the simulator's own checks, above all `runs-twice`:
 * - `unproven`: a host was considered off, but was on, and was not reset since it last renewed its lease.
 * - `cut-alive`: the power of a host was cut, or its reset requested, although others could see that the host was alive.
 * - `cut-early`: that happened before the host had been silent for the whole wait.
 * - `two-controllers`: a second controller with another store has changed a host or a VM.
 * - `wrong-disk`: a VM started from a disk that is not its own newest disk.
 * - `down`: at the end a VM does not run although every host responds and has room.
 * - `left-over`: at the end a host still has the definition of a VM that runs elsewhere. libvirt keeps definitions with
 *   snapshots, but they must not start with their host.
 * - `unsettled`: at the end a host is still recorded as failed.
 * - `forgotten`: a VM waits for its start, but the data about the VM is gone.
 */
import { nothingKnown, Service } from "@trunkline/controller";
import { hostName, messageOf, TrunklineError } from "@trunkline/model";
import type { HostFailure, VmRestart } from "@trunkline/model";
import { silentLog, storeWith } from "@trunkline/ports";
import type { Store } from "@trunkline/ports";
import { changesIn, SeededRandom, SimulatedCluster, storeOfProcess, VirtualClock } from "@trunkline/simulator";
import type { LeaseSpec, SimulatedProcess } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import type { OpenStore } from "@trunkline/store";
import { fenceAfterMs } from "@trunkline/scheduler";
import { drawFailoverScenario, withCephClusters } from "./failover-scenario.ts";
import type { FailoverFault, FailoverScenario } from "./failover-scenario.ts";
import type { KillPoint, KillPointWatch } from "./kill-points.ts";
import { withLargeVms } from "./large-vms.ts";
import { limits } from "./limits.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun } from "./run-log.ts";
import { withOwn } from "./with-own.ts";
import { stepClockUntil } from "./clock-steps.ts";
import { startService } from "./start-service.ts";

export interface FailoverOverrides {
  readonly killPoints?: readonly KillPoint[];
  readonly faults?: readonly FailoverFault[];
  readonly sleeps?: FailoverScenario["sleeps"];
  /** An operator confirms that silent hosts are off without checking, to test the invariants. */
  readonly isReckless?: boolean;
  /** Nobody confirms that hosts are off. */
  readonly isUnattended?: boolean;
  /** The controller treats disks with equal paths as the same disk, to test the invariants. */
  readonly trustsPaths?: boolean;
  /** The store loses that the lease of this host was released, to test the invariants. */
  readonly forgetsReleaseOf?: string;
  /** Leases of all hosts, which then have no power control. Default: some runs have hosts with leases. */
  readonly leases?: LeaseSpec | "none";
  /** Disables lost and delayed answers and events, for time measurements. */
  readonly isPunctual?: boolean;
  /** Default: in some runs with random faults, a restart hangs and fails. */
  readonly hasHangingStart?: boolean;
  readonly hasLargeVms?: boolean;
}

export async function failoverRun(seed: number, given: FailoverOverrides = {}): Promise<CrashRun> {
  return await new Run(seed, given).toEnd();
}

class Run {
  readonly #seed: number;
  readonly #given: FailoverOverrides;
  readonly #clock = new VirtualClock();
  readonly #run: RunLog;
  readonly #random: SeededRandom;
  readonly #scenario: FailoverScenario;
  readonly #cluster: SimulatedCluster;
  /**
   * Delays answers and loses events in some runs. Uses a separate random sequence, so that the rest of the run stays
   * the same.
   */
  readonly #slow: SeededRandom | undefined;
  readonly #restarted = new Set<string>();
  readonly #starting = new Set<string>();
  readonly #newFailureOf = changesIn("failure");
  readonly #troubleSinceMs = new Map<string, number>();
  /** True once a controller has run long enough to lead the hosts. */
  #hasLed = false;
  #endsMs = 0;

  constructor(seed: number, given: FailoverOverrides) {
    this.#run = new RunLog(seed, this.#clock);
    this.#seed = seed;
    this.#given = given;
    this.#random = new SeededRandom(seed);
    const scenario = drawFailoverScenario(seed, this.#random, given.leases);
    const sleeps = given.sleeps ?? (given.faults === undefined ? scenario.sleeps : []);
    const isRandom = given.faults === undefined && given.isPunctual !== true;
    const small = isRandom ? withCephClusters(scenario.spec, new SeededRandom(seed + 3 * apart)) : scenario.spec;
    if (small !== scenario.spec) this.#run.outcomes["RBD disks"] = 1;
    const spec = given.hasLargeVms === true ? withLargeVms(small, seed) : small;
    this.#scenario = { ...scenario, spec, faults: given.faults ?? scenario.faults, sleeps };
    this.#cluster = new SimulatedCluster({ ...this.#scenario.spec, seed, clock: this.#clock });
    const slow = new SeededRandom(seed + apart);
    this.#slow = slow.next() < slowRuns && given.isPunctual !== true ? slow : undefined;
    for (const name of this.#scenario.autostarted) {
      const vm = this.#cluster.vm(name);
      this.#cluster.hosts.find(({ definitions }) => definitions.has(vm.id))?.autostarted.add(vm.id);
    }
    for (const { name } of this.#cluster.hosts) this.#watch(name);
    for (const name of this.#scenario.misreportingHosts) this.#cluster.supply(name).reportsOff = true;
    this.#endsMs = Math.max(...this.#scenario.faults.map(({ atMs, forMs }) => atMs + forMs));
    this.#hangOneStart(new SeededRandom(seed + 2 * apart));
  }

  /** Only one restart hangs, because a VM whose starts hang on two hosts rightly waits for a person. */
  #hangOneStart(random: SeededRandom): void {
    const { hasHangingStart, faults, isPunctual } = this.#given;
    const isDrawn = random.next() < hangingRuns && faults === undefined && isPunctual !== true;
    let isDue = hasHangingStart ?? isDrawn;
    for (const host of this.#cluster.hosts)
      host.startHangsMs = ({ name }) => {
        if (!isDue || !this.#starting.has(name) || this.#clock.nowMs() >= this.#endsMs) return undefined;
        isDue = false;
        this.#run.log(`the start of ${name} hangs on ${host.name}`);
        this.#run.outcomes["hanging start"] = 1;
        return random.next() * longestHangMs;
      };
  }

  async toEnd(): Promise<CrashRun> {
    return await this.#run.toEnd(this.#cluster, {
      lead: async (store, onSuccessor) => await this.#lead(store, onSuccessor),
    });
  }

  async #lead(first: OpenStore, onSuccessor: (store: OpenStore) => void): Promise<void> {
    let store = first;
    const begin = (killPoint: KillPoint | undefined, onDeath: () => void) => {
      const { process, watch } = this.#run.nextController(this.#cluster, killPoint, onDeath);
      // The store labels its records with the clock of its process.
      store = store.successor(process.world.clock);
      onSuccessor(store);
      return { process, service: this.#begin(store, process, watch) };
    };
    for (const fault of this.#scenario.faults) void this.#inject(fault);
    if (this.#given.faults === undefined && this.#given.isPunctual !== true) {
      const stage = { clock: this.#clock, cluster: this.#cluster, run: this.#run };
      void this.#runOtherInstallation(new SeededRandom(this.#seed + 5 * apart));
      void stepClockUntil(this.#endsMs, { ...stage, random: new SeededRandom(this.#seed + 4 * apart) });
    }
    for (const killPoint of this.#given.killPoints ?? this.#drawKillPoints()) {
      const isDead = new AbortController();
      const { process } = begin(killPoint, () => isDead.abort());
      const leftMs = Math.max(0, this.#endsMs - this.#clock.nowMs());
      const lifeMs = killPoint.kind === "time" ? Math.min(killPoint.afterMs, leftMs) : leftMs;
      await this.#clock.sleep(lifeMs, isDead.signal).catch(() => undefined);
      process.kill();
      await this.#clock.sleep(this.#random.next() * limits.simulatedPauseMs, never());
    }
    const { service } = begin(undefined, () => undefined);
    await this.#clock.sleep(Math.max(0, this.#endsMs - this.#clock.nowMs()), never());
    await this.#settle(store);
    await service.stop(AbortSignal.abort());
  }

  /**
   * Starts a controller with another store. The first one is never down for as long as its mark lasts, so the second
   * one must never act.
   */
  async #runOtherInstallation(random: SeededRandom): Promise<void> {
    if (random.next() >= otherControllerRuns) return;
    do await this.#clock.sleep(otherStartsMs * random.next(), never());
    while (!this.#hasLed && this.#clock.nowMs() < this.#endsMs);
    this.#run.event("other controller");
    this.#cluster.hooks.markDelayMs = () => (random.next() < slowEvents ? random.next() * longestDelayMs : 0);
    const store = await openStore({ path: ":memory:", clock: this.#clock });
    const { process } = startService(this.#cluster, store, { name: otherName, machine: otherName, failover });
    await this.#clock.sleep(Math.max(0, this.#endsMs - this.#clock.nowMs()), never());
    process.kill();
    await store.close();
  }

  #begin(store: OpenStore, process: SimulatedProcess, watch: KillPointWatch): Service {
    this.#cluster.hooks.onCall = (call) => {
      if (call.process === otherName && actions.has(call.name))
        this.#run.violate("two-controllers", `the second controller has sent ${call.name} to ${call.host}`);
      if (call.process === otherName) return undefined;
      if (call.process === process.name) watch.call(call.name, call.when);
      if (this.#clock.nowMs() >= this.#endsMs || this.#given.isPunctual === true) return undefined;
      return this.#random.next() < lostRatio ? "lose" : this.#delay(slowAnswers);
    };
    this.#cluster.hooks.onEvent = () => {
      if (this.#clock.nowMs() >= this.#endsMs || this.#slow === undefined) return undefined;
      return this.#slow.next() < lostEvents ? "lose" : this.#delay(slowEvents);
    };
    const { trustsPaths, forgetsReleaseOf: forgotten } = this.#given;
    const careless = forgotten === undefined ? store : forgetting(store, forgotten);
    const own = trustsPaths === true ? trustingPaths(store) : careless;
    const service = new Service({
      world: process.world,
      store: storeOfProcess(own, process, {
        putHostRecord: (record) => {
          const failure = this.#newFailureOf(record);
          if (failure === undefined) return;
          this.#judgeFailure(failure);
          watch.record(failure.phase);
        },
        putRestart: (restart) => {
          this.#logRestart(restart);
          watch.record(restart.phase);
        },
      }),
      as: "service",
      observeIntervalMs: limits.simulatedObserveMs,
      maxMoves: limits.simulatedMoves,
      failover,
      log: silentLog,
    });
    const life = service.start().then(() => {
      void this.#operate(service, process);
      void process.world.clock.sleep(leadsAfterMs, never()).then(() => (this.#hasLed = true));
    });
    life.catch((error: unknown) => {
      if (process.isAlive) this.#run.violate("unsettled", `a controller failed: ${messageOf(error)}`);
    });
    return service;
  }

  #delay(ratio: number): { readonly delayMs: number } | undefined {
    if (this.#slow === undefined || this.#slow.next() >= ratio) return undefined;
    return { delayMs: this.#slow.next() * longestDelayMs };
  }

  /**
   * Simulates the operator: requests moves, and confirms that hosts without power are off when the controller has
   * waited long enough. A host that boots after a reset has power.
   */
  async #operate(service: Service, process: SimulatedProcess): Promise<void> {
    const { clock } = process.world;
    for (const { vm, target, atMs } of this.#scenario.moves) void this.#ask(service, process, vm, target, atMs);
    for (const { host, atMs } of this.#scenario.sleeps) void this.#putToSleep(service, process, host, atMs);
    while (process.isAlive && this.#given.isUnattended !== true) {
      await clock.sleep(personMs, never());
      for (const { host, phase } of service.failover.status().hosts)
        if (this.#given.isReckless === true || (phase === "unproven" && !this.#cluster.supply(host).isOn)) {
          this.#run.log(`ann confirms that ${host} is off`);
          await service.failover
            .confirmOff(host, "ann", this.#given.isReckless === true, never())
            .catch((error: unknown) => {
              this.#run.log(`refused: ${messageOf(error)}`);
            });
        }
    }
  }

  async #putToSleep(service: Service, process: SimulatedProcess, host: string, atMs: number): Promise<void> {
    if (atMs < this.#clock.nowMs()) return;
    await process.world.clock.sleep(atMs - this.#clock.nowMs(), never());
    try {
      await service.hosts.changePower(hostName(host), "standby", "ann");
      this.#run.log(`${host} is put to sleep`);
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
      this.#run.log(`refused: ${host} to sleep: ${error.code}`);
    }
  }

  async #ask(service: Service, process: SimulatedProcess, vm: string, target: string, atMs: number): Promise<void> {
    if (atMs < this.#clock.nowMs()) return;
    await process.world.clock.sleep(atMs - this.#clock.nowMs(), never());
    const spec = {
      vm,
      target: hostName(target),
      driver: "client",
      mode: "auto",
      handover: false,
      priority: 0,
      queue: true,
    } as const;
    try {
      await service.moves.request(spec, "ann");
      this.#run.log(`requested: ${vm} to ${target}`);
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
      this.#run.log(`refused: ${vm} to ${target}: ${error.code}`);
    }
  }

  async #inject({ host, kind, atMs, forMs, controller, losesLease }: FailoverFault): Promise<void> {
    const supply = this.#cluster.supply(host);
    await this.#clock.sleep(atMs, never());
    this.#troubleSinceMs.getOrInsert(host, atMs);
    this.#run.log(
      `${host}: ${kind} for ${Math.round(forMs / 1_000)} s, with ${this.#vmsOn(host).join(", ") || "no VM"}`,
    );
    if (kind === "dies" || kind === "dies-with-its-controller") this.#cluster.turnOff(host);
    // If others can see that the host is alive, its management controller may report any state.
    const isSeen = kind === "cut-off" || kind === "hangs";
    if (isSeen && controller === "says-off") supply.reportsOff = true;
    if (kind === "dies-with-its-controller" || (isSeen && controller === "silent"))
      for (const { method } of this.#cluster.host(host).spec.power ?? []) supply.silent.add(method);
    if (kind === "cut-off" || kind === "isolated") this.#cluster.cutManagement(host, true);
    if (kind === "isolated") {
      supply.excuse = `${host} was cut off from every network at ${Math.round(atMs)} ms`;
      this.#cluster.setLink(host, "s1", false);
    }
    if (kind === "hangs") this.#cluster.hangDaemon(host);
    if (losesLease === true || kind === "no-storage") this.#cluster.cutLeases(host, true);
    await this.#clock.sleep(forMs, never());
    if (kind === "no-storage") this.#cluster.cutLeases(host, false);
    else this.#repair(host);
  }

  #repair(host: string): void {
    const supply = this.#cluster.supply(host);
    this.#run.log(`${host} is repaired`);
    supply.silent.clear();
    supply.reportsOff = false;
    this.#cluster.cutManagement(host, false);
    this.#cluster.cutLeases(host, false);
    this.#cluster.setLink(host, "s1", true);
    // An order based on earlier observations may still be on its way.
    const { excuse } = supply;
    void this.#clock.sleep(lastPollMs, never()).then(() => {
      if (supply.excuse === excuse) supply.excuse = undefined;
    });
    if (this.#cluster.host(host).power === "on") this.#cluster.startDaemon(host);
    else supply.turnOn();
  }

  async #settle(store: OpenStore): Promise<void> {
    this.#run.log("all faults are repaired");
    const untilMs = this.#clock.nowMs() + limits.simulatedSettleMs;
    let open: readonly string[];
    let isFirst = true;
    do {
      // Repair hosts again that are off, because a controller may have cut their power just before the first repair.
      for (const { name, power } of this.#cluster.hosts) if (power === "off" || isFirst) this.#repair(name);
      isFirst = false;
      await this.#clock.sleep(limits.simulatedObserveMs, never());
      open = await this.#openOnes(store);
    } while (open.length > 0 && this.#clock.nowMs() < untilMs);
    for (const why of open) this.#run.violate(why.startsWith("vm") ? "down" : "unsettled", why);
    // Hosts that are emptied to sleep move their VMs, too.
    const moves = await store.journal.pageMoves({ isOver: true, limit: limits.simulatedMoves });
    const interrupted = moves.filter(({ report }) => report?.outcome !== "completed").map(({ request }) => request.vm);
    for (const { name, id } of this.#cluster.vms) {
      // Definitions that a move leaves behind belong to the record of that move. Older definitions have to be removed
      // manually.
      if (interrupted.includes(id) || this.#cluster.hosts.some((host) => host.hasOldDisks(id))) continue;
      if (!this.#restarted.has(name) || this.#scenario.moves.some(({ vm }) => vm === name)) continue;
      const defined = this.#cluster.hosts.filter(({ name: host, definitions, descriptions, autostarted }) => {
        const isKept = (descriptions.get(id)?.snapshots.length ?? 0) > 0 && !autostarted.has(id);
        return definitions.has(id) && (!isKept || this.#cluster.runningOn(name).includes(host));
      });
      if (defined.length > 1)
        this.#run.violate("left-over", `${name} is defined on ${defined.map((host) => host.name).join(" and ")}`);
    }
  }

  async #openOnes({ intents, journal }: OpenStore): Promise<readonly string[]> {
    const failures = (await intents.hostRecords()).flatMap(({ host, failure, standby }) => [
      ...(failure === undefined ? [] : [`${host} is still ${failure.phase}: ${failure.why ?? "-"}`]),
      ...(standby?.phase === "emptying" ? [`${host} is still being emptied: ${standby.why ?? "-"}`] : []),
    ]);
    const restarts = (await intents.restarts()).map(
      ({ name, phase, why, oldCopies }) => `${name} is still ${phase}, with ${oldCopies.join(", ")}: ${why ?? "-"}`,
    );
    const down = this.#cluster.vms
      .filter(({ name }) => this.#cluster.runningOn(name).length === 0)
      .map(({ name }) => `${name} not running: ${this.#cluster.copiesOf(name).join(", ")}`);
    const moves = (await journal.unfinished()).map(({ request }) => `the move of ${request.vmName} has not ended`);
    return [...failures, ...restarts, ...down, ...moves];
  }

  #judgeFailure({ host, phase, proof, why }: HostFailure): void {
    this.#run.log(`${host} is ${phase}${why === null ? "" : `: ${why}`}`);
    this.#run.outcomes[phase] = (this.#run.outcomes[phase] ?? 0) + 1;
    const { power, lease } = this.#cluster.host(host);
    const wasReset = proof?.by === "lease" && lease?.hasEnded === true;
    if (phase === "fenced" && proof !== null && power === "on" && !wasReset)
      this.#run.violate("unproven", `${host} is on, but is recorded as off: ${proof.name}`);
  }

  #logRestart({ name, phase, from, target, why }: VmRestart): void {
    if (phase === "starting") this.#restarted.add(name);
    if (phase === "starting") this.#starting.add(name);
    else this.#starting.delete(name);
    if (why === nothingKnown)
      this.#run.violate("forgotten", `${name} waits for its restart, but the data about it is gone`);
    this.#run.log(`${name} from ${from} is ${phase} ${target ?? ""}${why === null ? "" : `: ${why}`}`);
    this.#run.outcomes[`vm ${phase}`] = (this.#run.outcomes[`vm ${phase}`] ?? 0) + 1;
  }

  /** Checks the invariants at the moment when a power order turns this host off, or its reset is requested. */
  #watch(name: string): void {
    const supply = this.#cluster.supply(name);
    const judge = (excuse: string | undefined): void => {
      const there = this.#vmsOn(name);
      const silentMs = this.#clock.nowMs() - (this.#troubleSinceMs.get(name) ?? -Infinity);
      if (there.length > 0 && silentMs < fenceAfterMs)
        this.#run.violate("cut-early", `${name} was fenced ${Math.round(silentMs)} ms after its first fault`);
      if (there.length > 0 && excuse === undefined)
        this.#run.violate(
          "cut-alive",
          `${there.join(", ")} ran on ${name}, although other hosts could see that it was running`,
        );
    };
    supply.onOff = (excuse) => {
      this.#run.log(`the power of ${name} is cut`);
      judge(excuse);
    };
    supply.host.onResetRequest = () => {
      this.#run.log(`${name} is asked to reset itself`);
      this.#run.outcomes["reset"] = (this.#run.outcomes["reset"] ?? 0) + 1;
      judge(supply.excuse);
      return () => {
        this.#run.log(`the watchdog resets ${name}`);
        supply.host.turnOff("off", `${name} was asked to reset itself`);
        supply.turnOn();
      };
    };
  }

  #vmsOn(host: string): readonly string[] {
    return [...this.#cluster.host(host).copies.values()].map(({ vm }) => vm.name);
  }

  #drawKillPoints(): readonly KillPoint[] {
    return Array.from({ length: this.#random.below(3) }, (): KillPoint => {
      const kind = this.#random.next();
      if (kind < 0.6) return { kind: "record", number: 1 + this.#random.below(10) };
      const name = (["start-vm", "define", "undefine", "power-off", "destroy", "power-read"] as const)[
        this.#random.below(6)
      ];
      const when = this.#random.next() < 0.6 ? "after" : "before";
      return { kind: "call", name: name ?? "start-vm", when, number: 1 + this.#random.below(3) };
    });
  }
}

/** Makes every disk of a saved definition look like a disk that all hosts share under the same path. */
function trustingPaths(store: OpenStore): Store {
  const find: OpenStore["definitions"]["find"] = async (vm) => {
    const kept = await store.definitions.find(vm);
    return kept && { ...kept, disks: (kept.disks ?? []).map(({ target }) => ({ target, images: [anywhere] })) };
  };
  return storeWith(store, { definitions: withOwn(store.definitions, "find", find) });
}

function forgetting(store: OpenStore, host: string): Store {
  const putHostRecord: OpenStore["intents"]["putHostRecord"] = async ({ lease, ...record }, change) => {
    if (lease === undefined || record.host !== host) {
      await store.intents.putHostRecord(lease === undefined ? record : { ...record, lease }, change);
      return;
    }
    const { releasedAt: _, ...kept } = lease;
    await store.intents.putHostRecord({ ...record, lease: kept }, change);
  };
  return storeWith(store, { intents: withOwn(store.intents, "putHostRecord", putHostRecord) });
}

const anywhere = {
  backing: { kind: "network", protocol: "rbd", name: "any", hosts: [{ name: "192.0.2.1" }], hasSecret: false },
} as const;

/** One signal per wait, because waits of killed processes never end. */
const never = (): AbortSignal => new AbortController().signal;
const failover = { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] } as const;
const otherName = "other-installation";
const otherControllerRuns = 0.2;
const otherStartsMs = 20_000;
const leadsAfterMs = 5_000;
const actions: ReadonlySet<string> = new Set(["start-vm", "define", "undefine", "destroy", "autostart", "power-off"]);
const lostRatio = 0.002;
const apart = 2_000_003;
const slowRuns = 0.5;
const hangingRuns = 0.3;
/** As long as QEMU waits for silent Ceph monitors. */
const longestHangMs = 300_000;
const slowAnswers = 0.03;
const slowEvents = 0.2;
const lostEvents = 0.3;
const longestDelayMs = 4_000;
/** Checks before a power cut take up to 5 s. Then the order is on its way. */
const lastPollMs = 5_500;
const personMs = 60_000;
