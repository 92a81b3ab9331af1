/**
 * Switch ports lose and regain VLANs, a host fails and the controller dies, also during long copies. The matrix, the
 * checks, running copies and restarts must agree about each network at all times.
 */
import { defaultMoveOptions } from "@trunkline/controller";
import { hostName, messageOf } from "@trunkline/model";
import type { HostName, MatrixCell } from "@trunkline/model";
import { SeededRandom, SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import type { OpenStore } from "@trunkline/store";
import { paths } from "./power-scenario.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun, Stage } from "./run-log.ts";
import { defaultSettings, startService } from "./start-service.ts";
import type { TestService } from "./start-service.ts";

const [migrationVlan, vlans] = [20, [30, 31]];
const limits = {
  steps: 9,
  tickS: 5,
  /** A switch-over that has passed its last look at the record is not taken back. */
  graceMs: 2_000,
  startS: 60,
} as const;
const never = new AbortController().signal;

export async function agreementRun(seed: number): Promise<CrashRun> {
  const clock = new VirtualClock();
  const [run, random] = [new RunLog(seed, clock), new SeededRandom(seed)];
  const spec = drawCluster(random);
  const cluster = new SimulatedCluster({ ...spec, seed, clock });
  return await run.toEnd(cluster, {
    lead: async (store, onSuccessor) =>
      await new Story({ clock, run, random, cluster, onSuccessor }, spec, store).play(),
    onMoves: (moves) => {
      for (const { report } of moves) if (report !== null) run.event(report.failure?.code ?? report.outcome);
    },
  });
}

/** The copies take one to two minutes. Each VLAN has two VMs, so that some always stay behind. */
function drawCluster(random: SeededRandom): ClusterSpec {
  const names = Array.from({ length: 3 + random.below(2) }, (_, at) => `h${at + 1}`);
  return {
    hosts: names.map((name, at) => ({
      name,
      memoryMiB: 131_072,
      cpuThreads: 16,
      power: [paths.ipmi],
      migration: { address: `10.20.0.${at + 1}`, vlan: migrationVlan },
    })),
    ...oneSwitch(names, 1e9),
    vms: [...vlans, ...vlans].map((vlan, at) => ({
      name: `vm${at + 1}`,
      host: at < vlans.length ? "h1" : "h2",
      memoryMiB: 1_024 * (6 + random.below(6)),
      persistent: true,
      cpuDemand: 0.1,
      dirtyRateBps: random.below(2) * 1e7,
      trafficBps: 5e6,
      nics: [{ vlans: [vlan] }],
    })),
  };
}

class Story {
  readonly #stage: Stage;
  readonly #hosts: readonly HostName[];
  readonly #vlanOf: ReadonlyMap<string, number>;
  readonly #readsSwitches: boolean;
  /** The VLANs that ports lack, with the time since which the matrix shows it. */
  readonly #gaps = new Map<string, number>();
  /** Since when the matrix shows each other VLAN as working. */
  readonly #working = new Map<string, number>();
  readonly #places = new Map<string, string | undefined>();
  #store: OpenStore;
  #controller: TestService;

  constructor(stage: Stage, { hosts, vms }: ClusterSpec, store: OpenStore) {
    this.#stage = stage;
    this.#hosts = hosts.map(({ name }) => hostName(name));
    this.#vlanOf = new Map(vms.map(({ name, nics }) => [name, nics?.[0]?.vlans[0] ?? 0]));
    this.#readsSwitches = stage.random.next() < 0.3;
    this.#store = store;
    this.#controller = this.#start();
  }

  async play(): Promise<void> {
    const { random } = this.#stage;
    await this.#controller.started;
    await this.#pass(30);
    for (let step = 0; step < limits.steps; step += 1) {
      const kind = random.below(6);
      if (kind < 2) await this.#migrate();
      else if (kind < 4) await this.#changePort();
      else await (kind === 4 ? this.#compare() : this.#restart());
      await this.#pass(random.below(50));
    }
    await this.#failAndRepair();
    this.#controller.process.kill();
  }

  #start(): TestService {
    const { cluster, run } = this.#stage;
    run.lives += 1;
    return startService(cluster, this.#store, {
      name: `controller-${run.lives}`,
      readsSwitches: this.#readsSwitches,
      failover: { ...defaultSettings.failover, automation: "manual" },
      log: { info: (text) => run.log(text), warn: (text) => run.log(text) },
    });
  }

  /** A gap that the old controller has shown may not have been stored yet. */
  async #restart(): Promise<void> {
    this.#controller.process.kill();
    this.#stage.run.event("controller killed");
    this.#store = this.#store.successor();
    this.#stage.onSuccessor(this.#store);
    for (const gap of this.#gaps.keys()) this.#gaps.set(gap, Infinity);
    this.#controller = this.#start();
    await this.#controller.started;
  }

  #pick<T>(all: readonly T[]): T {
    return all[this.#stage.random.below(all.length)] as T;
  }

  /** Every second migration loses its VLAN at the target during the copy. */
  async #migrate(): Promise<void> {
    const { run, random, cluster } = this.#stage;
    const [vm, vlan] = this.#pick([...this.#vlanOf]);
    const target = this.#pick(this.#hosts.filter((host) => !cluster.runningOn(vm).includes(host)));
    run.log(`migrate ${vm} to ${target}`);
    await this.#controller.service.moves
      .request({ ...defaultMoveOptions, vm: cluster.vm(vm).id, target }, "test")
      .catch((error: unknown) => run.log(messageOf(error)));
    if (random.below(2) === 0) return;
    await this.#pass(5 + random.below(30));
    this.#setPort(target, vlan, false);
  }

  async #changePort(): Promise<void> {
    const [host, vlan] = [this.#pick(this.#hosts), this.#pick(vlans)];
    this.#setPort(host, vlan, this.#gaps.has(`${host} ${vlan}`));
    if (this.#stage.random.below(2) === 0) await this.#meanwhile(this.#controller.service.readiness.test(never));
  }

  #setPort(host: HostName, vlan: number, isCarried: boolean): void {
    const gap = `${host} ${vlan}`;
    if (isCarried === !this.#gaps.has(gap)) return;
    if (isCarried) this.#gaps.delete(gap);
    else this.#gaps.set(gap, Infinity);
    this.#working.delete(gap);
    const carried = vlans.filter((one) => !this.#gaps.has(`${host} ${one}`));
    this.#stage.cluster.outsider.setTrunk("s1", `to-${host}`, [migrationVlan, ...carried]);
    this.#stage.run.event(isCarried ? "port repaired" : "port broken", gap);
  }

  async #cells(): Promise<ReadonlyMap<string, MatrixCell>> {
    const { matrix } = await this.#controller.service.fabric.health();
    return new Map(
      (matrix?.networks ?? []).flatMap(({ id, cells }) =>
        cells.map((cell) => [`${cell.host} ${id.split(" ").at(-1)}`, cell] as const),
      ),
    );
  }

  /** A dry run that packets refuse must show in the matrix at once, unless the fault lies at the VM's own host. */
  async #compare(): Promise<void> {
    const { run, cluster } = this.#stage;
    const [vm, vlan] = this.#pick([...this.#vlanOf]);
    const [source] = cluster.runningOn(vm);
    const target = this.#pick(this.#hosts.filter((host) => host !== source));
    const spec = { ...defaultMoveOptions, vm: cluster.vm(vm).id, target };
    const preview = await this.#meanwhile(this.#controller.service.moves.preview(spec, never).catch(() => undefined));
    const block = preview?.checks.find(({ rule, severity }) => rule === "vlan-heard" && severity === "block");
    if (block === undefined || this.#gaps.has(`${source} ${vlan}`)) return;
    run.event("dry run blocked", `${vm} to ${target}`);
    if ((await this.#cells()).get(`${target} ${vlan}`)?.state === "ok") run.violate("disagreement", block.message);
  }

  /** A dry run finds the gap from the host that then fails, so the same test can never disprove it. */
  async #failAndRepair(): Promise<void> {
    const { run, random, cluster } = this.#stage;
    const { service } = this.#controller;
    for (let round = 0; round < 60 && service.moves.unfinished.all().length > 0; round += 1) await this.#pass(10);
    const [vm, vlan] = this.#pick([...this.#vlanOf]);
    const [home] = cluster.runningOn(vm).map(hostName);
    if (home === undefined) return;
    // A restart waits only for a gap that is certain, so a further host keeps the VLAN. A rule keeps the VM off it.
    const witness = this.#pick(this.#hosts.filter((host) => host !== home));
    const others = this.#hosts.filter((host) => host !== home && host !== witness);
    await service.rules.add({ name: "witness", kind: "off", level: "must", vms: [vm], hosts: [witness] }, "test");
    for (const host of this.#hosts) this.#setPort(host, vlan, true);
    await service.readiness.test(never);
    for (const host of others) this.#setPort(host, vlan, false);
    for (const target of others)
      await service.moves
        .preview({ ...defaultMoveOptions, vm: cluster.vm(vm).id, target }, never)
        .catch(() => undefined);
    await service.readiness.test(never);
    const repair = async (): Promise<void> => {
      for (const host of others) this.#setPort(host, vlan, true);
      await service.readiness.test(never);
    };
    const isEarly = random.below(2) === 0;
    if (isEarly) await repair();
    cluster.turnOff(home);
    run.event("host failed", home);
    await this.#stage.clock.sleep(90_000, never);
    await service.failover.confirmOff(home, "test", false, never);
    if (!isEarly) {
      await this.#stage.clock.sleep(30_000, never);
      const [early] = cluster.runningOn(vm);
      if (early === undefined) run.event("restart waits", vm);
      else run.violate("known-gap", `${vm} was restarted on ${early}, which lacks VLAN ${vlan}`);
      await repair();
    }
    await this.#stage.clock.sleep(limits.startS * 1_000, never);
    if (cluster.runningOn(vm).length === 0) run.violate("stays-down", `${vm} waits for VLAN ${vlan} after its repair`);
  }

  async #meanwhile<T>(work: Promise<T>): Promise<T> {
    const state = { isDone: false };
    const result = work.finally(() => (state.isDone = true));
    result.catch(() => undefined);
    for (let second = 0; second < 300 && !state.isDone; second += 1) await this.#pass(1);
    return await result;
  }

  async #pass(seconds: number): Promise<void> {
    const { clock, run, cluster } = this.#stage;
    for (let second = 0; second < seconds; second += 1) {
      await clock.sleep(1_000, never);
      for (const [vm, vlan] of this.#vlanOf) {
        const [host] = cluster.runningOn(vm);
        const knownMs = clock.nowMs() - (this.#gaps.get(`${host} ${vlan}`) ?? Infinity);
        const before = this.#places.get(vm) ?? host;
        // A VM loses nothing while it is cut off, or is not known to be connected again.
        const workedMs = clock.nowMs() - (this.#working.get(`${before} ${vlan}`) ?? Infinity);
        const hasLost = host !== before && Math.min(knownMs, workedMs) > limits.graceMs + 1_000;
        if (hasLost) run.violate("known-gap", `${vm} has switched over to ${host}, ${knownMs} ms after the alarm`);
        this.#places.set(vm, host ?? before);
      }
      if (second % limits.tickS !== 0) continue;
      const cells = await this.#cells();
      for (const [cell, { state }] of cells)
        if (state !== "ok" || this.#gaps.has(cell)) this.#working.delete(cell);
        else if (!this.#working.has(cell)) this.#working.set(cell, clock.nowMs());
      for (const [gap, sinceMs] of this.#gaps)
        this.#gaps.set(gap, cells.get(gap)?.state === "missing" ? Math.min(sinceMs, clock.nowMs()) : Infinity);
    }
  }
}
