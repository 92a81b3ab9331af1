/** A controller and the simulated cluster that it runs. Stories act on both, as an administrator and as bad luck. */
import { LiveConfig, readConfig } from "@trunkline/config";
import type { ServiceConfig } from "@trunkline/config";
import { Service, defaultMoveOptions } from "@trunkline/controller";
import { TrunklineError, hostName } from "@trunkline/model";
import type { HostName, HostStandby, MoveReport, VmObservation } from "@trunkline/model";
import type { Clock, World } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, storyCluster } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";

export const actor = "demo";
const limits = { pollMs: 500, waitMs: 300_000 } as const;
const spec = storyCluster();

export const newCluster = (clock: Clock): SimulatedCluster => new SimulatedCluster({ ...spec, seed: 1, clock });

/** Shortens the waits of the automation from minutes to seconds, because a person is watching. */
export const impatient = (config: ServiceConfig): ServiceConfig => ({
  ...config,
  balance: { ...config.balance, intervalMs: 5_000, watchMs: 10_000, restMs: 2_000, forecastMs: 0 },
  power: { ...config.power, intervalMs: 3_000, sleepWindowMs: 10_000, sleepsPerDay: 24, wakeMs: 20_000 },
  alarms: { ...config.alarms, intervalMs: 5_000 },
});

interface StageParts {
  readonly service: Service;
  readonly settings: LiveConfig;
  readonly cluster: SimulatedCluster;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export class Stage {
  readonly service: Service;
  readonly cluster: SimulatedCluster;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  isTidying = false;
  readonly #settings: LiveConfig;
  /** What an administrator reaches without Trunkline. */
  readonly #outside: World;
  readonly #waits = new Set<{ readonly what: string }>();
  #virshCount = 0;

  constructor(parts: StageParts) {
    this.service = parts.service;
    this.cluster = parts.cluster;
    this.clock = parts.clock;
    this.signal = parts.signal;
    this.#settings = parts.settings;
    this.#outside = parts.cluster.connect("virsh").world;
  }

  get awaited(): string | undefined {
    return [...this.#waits].at(-1)?.what;
  }

  get migrations(): number {
    return this.#virshCount + this.service.moves.unfinished.all().length;
  }

  get hosts(): readonly HostName[] {
    return this.cluster.inventory.hosts.map(({ name }) => name);
  }

  get runningVms(): readonly VmObservation[] {
    return this.service.cluster.snapshot().vms.filter(({ power, isLastSeen }) => power === "running" && !isLastSeen);
  }

  hostOf(vm: string): HostName | undefined {
    return this.runningVms.find(({ name }) => name === vm)?.host;
  }

  async standbys(): Promise<readonly HostStandby[]> {
    return await Promise.all(this.hosts.map(async (host) => await this.service.hosts.standby(host)));
  }

  /** Polls until `read` returns a value. */
  async until<T>(what: string, read: () => Promise<T | false | null | undefined>): Promise<T> {
    const wait = { what };
    this.#waits.add(wait);
    try {
      for (let waitedMs = 0; waitedMs < limits.waitMs; waitedMs += limits.pollMs) {
        const value = await read();
        if (value !== false && value !== null && value !== undefined) return value;
        await this.clock.sleep(limits.pollMs, this.signal);
      }
    } finally {
      this.#waits.delete(wait);
    }
    throw new TrunklineError("service.timeout", `the story waited in vain for ${what}`);
  }

  /** Like one `virsh migrate --live` for each VM and its target: no check, and no limit. */
  async virsh(...moves: readonly (readonly [string, string])[]): Promise<void> {
    const work = Promise.all(moves.map(async ([vm, target]) => await this.#migrateUnchecked(vm, target)));
    // The controller's regular readings are too rare to show these seconds on the map.
    await this.#repeatDuring("virsh", work, async () => await this.service.network.readAgain());
    await this.service.cluster.refresh(this.signal);
  }

  /** Also runs `step` for one interval after the work. */
  async #repeatDuring(what: string, work: Promise<unknown>, step: () => Promise<void>): Promise<void> {
    const end = { steps: Infinity };
    const repeated = this.until(what, async () => {
      await step();
      return (end.steps -= 1) === 0;
    });
    await Promise.all([work.finally(() => (end.steps = 2)), repeated]);
  }

  async #migrateUnchecked(name: string, to: string): Promise<void> {
    const { id: vm, host: source } = this.runningVms.find((one) => one.name === name) ?? {};
    const target = this.cluster.inventory.hosts.find((host) => host.name === to);
    if (vm === undefined || source === undefined || target === undefined)
      throw new TrunklineError("vm.unknown", `${name} does not run`);
    const ends = { targetAddress: target.migration?.address, targetPeerUri: target.peerUri };
    const options = { vm, vmName: name, isPersistent: true, ...ends };
    const transfer = await this.#outside.openTransfer(source, target.name, options, this.signal);
    this.#virshCount += 1;
    try {
      await transfer.performPeerToPeer(this.signal);
    } finally {
      this.#virshCount -= 1;
      await transfer.close();
    }
  }

  async migrate(vm: string, target: string): Promise<MoveReport> {
    const { moves, cluster } = this.service;
    const { request } = await moves.request(
      { ...defaultMoveOptions, vm, target: hostName(target), queue: true },
      actor,
    );
    const report = await this.until(`the migration of ${vm}`, async () => (await moves.find(request.id)).report);
    await cluster.refresh(this.signal);
    return report;
  }

  /** @param ratio 1 is the load of a working day. */
  setLoad(ratio: number): void {
    for (const { name, cpuDemand = 0 } of spec.vms) this.cluster.setCpuDemand(name, ratio * cpuDemand);
  }

  async withAutomatic(group: "balance" | "power" | "failover", work: () => Promise<void>): Promise<void> {
    await this.withSetting(`${group}.automation`, "automatic", work);
  }

  /** Afterwards, the setting has its default. */
  async withSetting(path: string, value: string | readonly string[], work: () => Promise<void>): Promise<void> {
    await this.#settings.change(path, value);
    try {
      await work();
    } finally {
      await this.#settings.change(path, null);
    }
  }

  /** Standby turns off only hosts that have passed this test. A test empties its host, so only hosts with one VM take it. */
  async testWakeUps(): Promise<void> {
    const { hosts } = this.service;
    for (const host of this.hosts.filter((name) => spec.vms.filter((vm) => vm.host === name).length === 1)) {
      if ((await hosts.standby(host)).lastExit !== null) continue;
      await hosts.changePower(host, "test-wake", actor);
      await this.until(`the wake-up of ${host}`, async () => {
        const { lastExit, phase } = await hosts.standby(host);
        return lastExit !== null && phase === "awake";
      });
      await this.service.cluster.refresh(this.signal);
    }
    await this.tidyUp();
  }

  /** True while VMs migrate, or hosts fall asleep or wake up. */
  async isBusy(): Promise<boolean> {
    const { moves } = this.service;
    const standbys = await this.standbys();
    return moves.unfinished.all().length > 0 || standbys.some(({ phase }) => phase !== "awake" && phase !== "asleep");
  }

  /** Undoes what earlier stories have done, so that they can play in any order. */
  async tidyUp(): Promise<void> {
    this.isTidying = true;
    try {
      await this.#tidyUp();
    } finally {
      this.isTidying = false;
    }
  }

  async #tidyUp(): Promise<void> {
    const { hosts, moves, cluster } = this.service;
    this.setLoad(1);
    await this.until("all hosts", async () => {
      const standbys = await this.standbys();
      for (const { host, phase } of standbys) if (phase === "asleep") await hosts.changePower(host, "wake", actor);
      const areUp = cluster.snapshot().hosts.every(({ reach }) => reach.kind === "up");
      return areUp && standbys.every(({ phase }) => phase === "awake") && moves.unfinished.all().length === 0;
    });
    for (const host of this.hosts)
      if ((await hosts.evacuation(host)) !== undefined) await hosts.exitMaintenance(host, actor);
    for (const { name, quarantine } of (await cluster.refresh(this.signal)).hosts)
      if (quarantine !== undefined) await hosts.changeQuarantine(name, null, actor);
    const away = spec.vms.filter(({ name, host }) => (this.hostOf(name) ?? host) !== host);
    await Promise.all(away.map(async ({ name, host }) => await this.migrate(name, host)));
  }
}

interface VirtualRun {
  /** The store's file, or ":memory:". */
  readonly path: string;
  /** Default: a fixed time, so that every run is the same. */
  readonly startsAt?: Date;
  readonly signal: AbortSignal;
  readonly adjust: (config: ServiceConfig) => ServiceConfig;
}

/** Runs `work` with a new cluster and controller, whose clock skips all waits. */
export async function inVirtualTime(
  { path, startsAt, signal, adjust }: VirtualRun,
  work: (stage: Stage, clock: VirtualClock) => Promise<void>,
): Promise<void> {
  const clock = new VirtualClock({ epoch: startsAt?.toISOString() });
  const [cluster, config] = [newCluster(clock), adjust(readConfig())];
  const store = await openStore({ path, clock });
  try {
    const settings = await LiveConfig.open(config, new Set(), store.intents, store.seals);
    const service = new Service({
      world: cluster.connect("controller").world,
      store,
      as: "service",
      observeIntervalMs: config.observe.intervalMs,
      maxMoves: config.admission.maxMoves,
      balance: settings.balance,
      power: settings.power,
      failover: settings.failover,
      alarms: { ...config.alarms, storageRatio: config.storage.fullRatio, senders: [] },
      log: { info: () => undefined, warn: () => undefined },
    });
    try {
      await clock.run(service.start());
      await clock.run(work(new Stage({ service, settings, cluster, clock, signal }), clock));
    } finally {
      await clock.run(service.stop(clock.deadline(limits.waitMs)));
    }
  } finally {
    await store.close();
  }
}
