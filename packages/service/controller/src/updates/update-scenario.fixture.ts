/** Simulated hosts with waiting updates, and controllers for them that tests can kill and replace. */
import { deepStrictEqual, ok } from "node:assert";
import { hostName } from "@trunkline/model";
import type { UpdateOptions, UpdatePhase, UpdateRun } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch, storeOfProcess } from "@trunkline/simulator";
import type { ClusterSpec, HostSpec, SimulatedProcess } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import type { OpenStore } from "@trunkline/store";
import { Service } from "../index.ts";
import type { ServiceOptions } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

export const never: AbortSignal = new AbortController().signal;
export const options: UpdateOptions = { return: "home", reboot: "needed" };
export const plainVm = { memoryMiB: 1_024, dirtyRateBps: 50e6, workingSetMiB: 16, persistent: true };
export const powered = { power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }] } as const;

/** Installation and boot are short, but each spans several steps of a run and two polls of the host. */
const quickHost = { updates: { packages: 3, installMs: 20_000 }, bootMs: 30_000 };

/** Hosts `h1` to `hN` with three updates and two VMs each. */
export function clusterOf(count: number, host: Partial<HostSpec> = {}, rateBps = 10e9): ClusterSpec {
  const names = Array.from({ length: count }, (_, at) => `h${at + 1}`);
  return {
    hosts: plainHosts(names).map((plain) => ({ ...plain, ...quickHost, ...host })),
    ...oneSwitch(names, rateBps),
    vms: names.flatMap((name) => ["a", "b"].map((letter) => ({ ...plainVm, name: `${name}${letter}`, host: name }))),
  };
}

export interface StageOptions extends Partial<Pick<ServiceOptions, "failover" | "updates">> {
  /** Replaces parts of the world of each controller. */
  readonly world?: (world: World, cluster: SimulatedCluster) => Partial<World>;
}

/** Longer than any run of these tests. */
const timeoutMs = 7_200_000;

export class UpdateScenario {
  readonly clock: VirtualClock;
  readonly cluster: SimulatedCluster;
  readonly #options: StageOptions;
  #store: OpenStore;
  #controller: { readonly service: Service; readonly process: SimulatedProcess };
  #id = "";
  #record: UpdateRun | undefined;
  #onRecord: (() => void) | undefined;

  static async play(spec: ClusterSpec, act: (scenario: UpdateScenario) => Promise<void>, given: StageOptions = {}) {
    const clock = new VirtualClock();
    const cluster = new SimulatedCluster({ ...spec, seed: 1, clock });
    const scenario = new UpdateScenario(clock, cluster, await openStore({ path: ":memory:", clock }), given);
    await clock.run(
      (async () => {
        await scenario.service.start();
        await act(scenario);
        scenario.kill();
      })(),
    );
    await scenario.#store.close();
    deepStrictEqual(cluster.violations(), []);
  }

  private constructor(clock: VirtualClock, cluster: SimulatedCluster, store: OpenStore, given: StageOptions) {
    this.clock = clock;
    this.cluster = cluster;
    this.#store = store;
    this.#options = given;
    this.#controller = this.#connect();
  }

  get service(): Service {
    return this.#controller.service;
  }

  get store(): OpenStore {
    return this.#store;
  }

  kill(): void {
    this.#controller.process.kill();
  }

  /** Starts another controller. If the last one lives, it continues with a store that refuses it. */
  async takeOver(): Promise<void> {
    this.#store = this.#store.successor();
    this.#controller = this.#connect();
    await this.service.start();
  }

  async begin(hosts: readonly string[], change: Partial<UpdateOptions> = {}): Promise<UpdateRun> {
    const spec = { hosts: hosts.map(hostName), options: { ...options, ...change } };
    const run = await this.service.updates.begin(spec, "ann");
    this.#id = run.id;
    return run;
  }

  async proceed(): Promise<UpdateRun> {
    await this.service.updates.proceed(this.#id, "ann");
    return await this.rest();
  }

  async run(): Promise<UpdateRun> {
    return await this.service.updates.find(this.#id);
  }

  async until(isMet: () => boolean | Promise<boolean>, everyMs = 1_000): Promise<void> {
    for (const endMs = this.clock.nowMs() + timeoutMs; !(await isMet()); await this.clock.sleep(everyMs, never))
      if (this.clock.nowMs() > endMs) throw new Error(`timeout in this run: ${JSON.stringify(await this.run())}`);
  }

  /** Resolves when the phase is stored, before its first action. */
  async reaches(phase: UpdatePhase, host = "h1"): Promise<void> {
    const isReached = new AbortController();
    this.#onRecord = () => {
      if (this.#record?.hosts.some((one) => one.host === host && one.phase === phase) === true) isReached.abort();
    };
    this.#onRecord();
    await this.clock.sleep(timeoutMs, isReached.signal).catch(() => undefined);
    ok(isReached.signal.aborted, JSON.stringify(this.#record));
  }

  /** Waits until the run ends or needs an operator. */
  async rest(): Promise<UpdateRun> {
    await this.until(async () => (await this.run()).state !== "running", 5_000);
    return await this.run();
  }

  vmsOn(host: string): readonly string[] {
    return [...this.cluster.host(host).copies.values()].map(({ vm }) => vm.name).toSorted();
  }

  /** Number of installations and of boots. */
  countsOf(host: string): readonly [number, number] {
    return [this.cluster.packages(host).installations, this.cluster.supply(host).switched.on];
  }

  #connect() {
    const { world: parts, ...settings } = this.#options;
    const process = this.cluster.connect("controller");
    const replaced = Object.getOwnPropertyDescriptors(parts?.(process.world, this.cluster) ?? {});
    const world: World = Object.create(process.world, replaced);
    const store = storeOfProcess(this.#store, process, {
      putUpdateRun: (run) => {
        this.#record = run;
        this.#onRecord?.();
      },
    });
    const fixed = { as: "service", observeIntervalMs: 10_000, maxMoves: 4, log: silentLog } as const;
    return { process, service: new Service({ world, store, ...fixed, ...settings }) };
  }
}
