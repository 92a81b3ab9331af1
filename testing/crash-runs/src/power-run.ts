/**
 * Tests standby in virtual time with a seed. Demand changes, controllers are killed at random moments, management
 * controllers stop responding, and hosts fail to wake or fail during the change. At the end all faults are repaired,
 * all hosts are needed, and the records are compared with the cluster.
 * Invariants in addition to the simulator's own checks:
 * - `vm-on-sleeper`: a host was turned off while a VM was on the host.
 * - `reserve`: a host was turned off, and the others could not hold all VMs after one more failure.
 * - `needed`: a host was turned off that was the only gateway, storage or path for a running workload.
 * - `serves`: a host was turned off although other machines depend on the host, or although this is unknown.
 * - `unsettled`: at the end a host is neither awake nor recorded as failed, although everything responds.
 * - `untrue`: the record of a host differs from its actual state.
 */
import { readConfig } from "@trunkline/config";
import { Service } from "@trunkline/controller";
import { silentLog } from "@trunkline/ports";
import type { OpenStore } from "@trunkline/store";
import { hostName, messageOf } from "@trunkline/model";
import type { HostStandby } from "@trunkline/model";
import { SeededRandom, SimulatedCluster, changesIn, storeOfProcess, VirtualClock } from "@trunkline/simulator";
import type { SimulatedProcess } from "@trunkline/simulator";
import { limits } from "./limits.ts";
import { busyThreads, drawPowerScenario, provenRecord, quietThreads } from "./power-scenario.ts";
import type { PowerScenario } from "./power-scenario.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun } from "./run-log.ts";
import type { KillPoint } from "./kill-points.ts";

export interface PowerOverrides {
  /** Replaces the kill point from the seed. The first controller runs until this point. */
  readonly killPoint?: KillPoint;
  /** No host has a fault, so that a host passes through all phases of standby. */
  readonly hasHealthyHosts?: boolean;
  /** Besides the faults of the seed, the first wake-up of every host fails. */
  readonly failsToWake?: boolean;
  /** An operator turns off a host with a VM and a host that serves others, to test the invariants. */
  readonly isReckless?: boolean;
}

export async function powerRun(seed: number, given: PowerOverrides = {}): Promise<CrashRun> {
  return await new Run(seed, given).toEnd();
}

class Run {
  readonly #given: PowerOverrides;
  readonly #clock = new VirtualClock();
  readonly #run: RunLog;
  readonly #random: SeededRandom;
  readonly #scenario: PowerScenario;
  readonly #cluster: SimulatedCluster;
  readonly #newStandbyOf = changesIn("standby");

  constructor(seed: number, given: PowerOverrides) {
    this.#run = new RunLog(seed, this.#clock);
    this.#given = given;
    this.#random = new SeededRandom(seed);
    this.#scenario = drawPowerScenario(this.#random);
    this.#cluster = new SimulatedCluster({ ...this.#scenario.spec, seed, clock: this.#clock });
    for (const { name } of this.#cluster.hosts) this.#watch(name);
  }

  async toEnd(): Promise<CrashRun> {
    return await this.#run.toEnd(this.#cluster, {
      prepare: async ({ intents }) => {
        for (const record of this.#cluster.hosts.map(({ name }) => provenRecord(name, longAgo))) {
          await intents.putHostRecord(record);
          // A later write of another part of the record is no change of the standby.
          this.#newStandbyOf(record);
        }
      },
      lead: async (store, onSuccessor) => await this.#lead(store, onSuccessor),
    });
  }

  async #lead(first: OpenStore, onSuccessor: (store: OpenStore) => void): Promise<void> {
    let store = first;
    void this.#load();
    if (this.#given.isReckless === true)
      for (const host of new Set([this.#cluster.runningOn("vm1")[0] ?? "h1", ...this.#scenario.serving.keys()]))
        this.#cluster.supply(host).turnOff("cut");
    const { killPoint: given, hasHealthyHosts = false } = this.#given;
    if (this.#given.failsToWake === true)
      for (const { name } of this.#cluster.hosts) this.#cluster.supply(name).wakeFaults.push("no-start", "no-start");
    if (!hasHealthyHosts) void this.#break();
    for (const killPoint of [...(given === undefined ? this.#drawKillPoints() : [given]), untilFaultsEnd]) {
      const isDead = new AbortController();
      const { process } = await this.#begin(store, killPoint, () => {
        isDead.abort();
      });
      const longest =
        killPoint === untilFaultsEnd || killPoint === given
          ? Math.max(0, faultsMs - this.#clock.nowMs())
          : this.#random.next() * lifeMs;
      await this.#clock.sleep(longest, isDead.signal).catch(() => undefined);
      if (process.isAlive) this.#run.hits.push("at some time");
      process.kill();
      await this.#clock.sleep(this.#random.next() * limits.simulatedPauseMs, never);
      store = store.successor();
      onSuccessor(store);
    }
    const { service } = await this.#begin(store, undefined, () => undefined);
    this.#heal();
    await this.#clock.sleep(intervalMs, never);
    for (const { name } of this.#cluster.hosts) await service.hosts.changePower(hostName(name), "wake", "ann");
    await this.#settle(store);
    await service.stop(AbortSignal.abort());
  }

  async #begin(
    store: OpenStore,
    killPoint: KillPoint | undefined,
    onDeath: () => void,
  ): Promise<{ readonly process: SimulatedProcess; readonly service: Service }> {
    const { process, watch } = this.#run.nextController(this.#cluster, killPoint, onDeath);
    this.#cluster.hooks.onCall = (call) => {
      if (call.process === process.name) watch.call(call.name, call.when);
      if (this.#clock.nowMs() > faultsMs || !call.name.startsWith("power")) return undefined;
      return this.#random.next() < lostRatio ? "lose" : undefined;
    };
    const { power } = readConfig();
    const service = new Service({
      world: process.world,
      store: storeOfProcess(store, process, {
        putHostRecord: (record) => {
          const standby = this.#newStandbyOf(record);
          if (standby === undefined) return;
          const { host, phase, why } = standby;
          this.#run.log(`${host} is ${phase}${why === null ? "" : `: ${why}`}`);
          this.#run.outcomes[phase] = (this.#run.outcomes[phase] ?? 0) + 1;
          watch.record(phase);
        },
      }),
      as: "service",
      observeIntervalMs: limits.simulatedObserveMs,
      maxMoves: limits.simulatedMoves,
      power: {
        ...power,
        automation: killPoint === undefined ? "manual" : "automatic",
        sleepWindowMs: 0,
        intervalMs,
        sleepsPerDay: 48,
        wakeMs: 100_000,
      },
      log: silentLog,
    });
    service.start().catch((error: unknown) => {
      if (process.isAlive) this.#run.violate("unsettled", `a controller failed: ${messageOf(error)}`);
    });
    return { process, service };
  }

  async #load(): Promise<void> {
    await this.#clock.sleep(busyFromMs * (0.5 + this.#random.next()), never);
    this.#ask(busyThreads);
    await this.#clock.sleep(busyForMs * this.#random.next(), never);
    this.#ask(quietThreads);
  }

  #ask(threads: number): void {
    this.#run.log(`every VM needs ${threads} threads`);
    for (const { name } of this.#cluster.vms) this.#cluster.setCpuDemand(name, threads);
  }

  async #break(): Promise<void> {
    for (const { name, spec } of this.#cluster.hosts) {
      const supply = this.#cluster.supply(name);
      const draw = this.#random.next();
      if (draw < 0.15) supply.wakeFaults.push("no-start");
      else if (draw < 0.3) supply.wakeFaults.push("dies");
      else if (draw < 0.35) supply.wakeFaults.push("no-start", "no-start");
      if (draw < 0.35) this.#run.log(`${name} has wake-up faults: ${supply.wakeFaults.join(", ")}`);
      const [flowPath] = spec.power ?? [];
      if (flowPath === undefined || this.#random.next() >= silentRatio) continue;
      await this.#clock.sleep(this.#random.next() * (faultsMs / 10), never);
      this.#run.log(`the ${flowPath.method} controller of ${name} stops responding`);
      supply.silent.add(flowPath.method);
    }
  }

  #heal(): void {
    this.#run.log("all faults are repaired, and every host is needed");
    for (const { name } of this.#cluster.hosts) {
      const supply = this.#cluster.supply(name);
      supply.silent.clear();
      supply.wakeFaults.length = 0;
    }
    this.#ask(busyThreads);
  }

  async #settle({ intents }: OpenStore): Promise<void> {
    const untilMs = this.#clock.nowMs() + limits.simulatedSettleMs;
    let open: readonly HostStandby[] = [];
    do {
      await this.#clock.sleep(intervalMs, never);
      open = (await intents.hostRecords()).flatMap(({ standby = [] }) => standby).filter((one) => !isSettled(one));
    } while (open.length > 0 && this.#clock.nowMs() < untilMs);
    for (const { host, phase, why } of open)
      this.#run.violate("unsettled", `${host} is still ${phase}: ${why ?? "no reason"}`);
    for (const { host, holds, standby, evacuation } of await intents.hostRecords()) {
      const isOn = this.#cluster.host(host).power === "on";
      const phase = standby?.phase;
      if (phase === "awake" && !isOn) this.#run.violate("untrue", `${host} is recorded as awake, but is off`);
      if (phase === "asleep" && isOn) this.#run.violate("untrue", `${host} is recorded as asleep, but is on`);
      if (phase === "awake" && (holds.length > 0 || evacuation !== undefined))
        this.#run.violate("untrue", `${host} is awake, but accepts no VMs`);
    }
  }

  #watch(name: string): void {
    this.#cluster.supply(name).onOff = () => {
      const host = this.#cluster.host(name);
      this.#run.log(`${name} goes down`);
      const there = [...host.copies.values()].map(({ vm }) => vm.name);
      if (there.length > 0)
        this.#run.violate("vm-on-sleeper", `${there.join(", ")} is on ${name}, which is turned off`);
      const role = this.#scenario.needed.get(name);
      if (role !== undefined) this.#run.violate("needed", `${name} is turned off, but is the only ${role}`);
      const serves = this.#scenario.serving.get(name);
      if (serves !== undefined) this.#run.violate("serves", `${name} is turned off, although ${serves}`);
      const others = this.#cluster.hosts.filter((other) => other.name !== name && other.power === "on");
      const largest = Math.max(0, ...others.map(({ spec }) => spec.memoryMiB));
      const left = others.reduce((sum, { spec }) => sum + spec.memoryMiB, 0) - largest;
      const used = this.#cluster.vms.reduce((sum, { memoryMiB }) => sum + memoryMiB, 0);
      if (left < used)
        this.#run.violate(
          "reserve",
          `without ${name} and one failed host, ${left} MiB are left for VMs with ${used} MiB`,
        );
    };
  }

  #drawKillPoints(): readonly KillPoint[] {
    return Array.from({ length: 1 + this.#random.below(3) }, (): KillPoint => {
      const kind = this.#random.next();
      const number = 1 + this.#random.below(12);
      if (kind < 0.5) return { kind: "record", number };
      const name = (["power-off", "power-on", "list", "power-read"] as const)[this.#random.below(4)] ?? "power-off";
      const when = this.#random.next() < 0.5 ? "after" : "before";
      return { kind: "call", name, when, number: 1 + this.#random.below(4) };
    });
  }
}

/** True if the host is awake, or if the change failed for a reason that an operator has to check. */
const isSettled = ({ phase, lastExit, why }: HostStandby): boolean =>
  phase === "awake" ||
  (phase === "lost" && lastExit?.outcome === "failed") ||
  (phase === "turning-off" && why !== null);

/** The controller runs until all faults have ended and is then killed. */
const untilFaultsEnd: KillPoint = { kind: "time", afterMs: Infinity };

const never = new AbortController().signal;
const longAgo = "2025-01-01T00:00:00.000Z";
const intervalMs = 20_000;
const lifeMs = 400_000;
const faultsMs = 900_000;
const busyFromMs = 300_000;
const busyForMs = 400_000;
const lostRatio = 0.02;
const silentRatio = 0.25;
