/** Runs the story of cluster-life.ts on a simulated cluster from a seed. */
import { readConfig } from "@trunkline/config";
import { Service } from "@trunkline/controller";
import { hostName, messageOf } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { SeededRandom, SimulatedCluster, VirtualClock, oneSwitch, storeOfProcess } from "@trunkline/simulator";
import type { ClusterSpec, SimulatedProcess } from "@trunkline/simulator";
import type { OpenStore } from "@trunkline/store";
import { ClusterLife } from "./cluster-life.ts";
import type { LifeSite } from "./cluster-life.ts";
import { limits } from "./limits.ts";
import { busyThreads, paths, provenRecord, quietThreads } from "./power-scenario.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun, Stage } from "./run-log.ts";
import { VirshUser } from "./virsh-user.ts";

const hostMemoryMiB = 8_192;
const defaults = readConfig();
const never = (): AbortSignal => new AbortController().signal;

export async function lifeRun(seed: number): Promise<CrashRun> {
  const clock = new VirtualClock();
  const [run, random] = [new RunLog(seed, clock), new SeededRandom(seed)];
  const spec = drawCluster(random);
  const cluster = new SimulatedCluster({ ...spec, seed, clock });
  return await run.toEnd(cluster, {
    prepare: async (store) => {
      for (const { name } of spec.hosts)
        await store.intents.putHostRecord(provenRecord(name, new Date(0).toISOString()));
    },
    lead: async (store, onSuccessor) => {
      const site = new SimulatedSite({ clock, run, random, cluster, onSuccessor }, spec, store);
      await site.begin();
      await new ClusterLife(site, random, run).live(1 + random.below(2));
      site.kill();
    },
  });
}

/** vm1 and vm2 start on different hosts, vm3 and vm4 on the same one. vm1 may fill most of a host. */
function drawCluster(random: SeededRandom): ClusterSpec {
  const names = Array.from({ length: 3 + random.below(2) }, (_, at) => `h${at + 1}`);
  const ofPair = names[1 + random.below(names.length - 1)] ?? "h2";
  return {
    hosts: names.map((name, at) => ({
      name,
      memoryMiB: hostMemoryMiB,
      cpuThreads: 6,
      bootMs: 10_000 + random.below(20_000),
      power: [paths.ipmi],
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
    })),
    ...oneSwitch(names, 1e10),
    vms: ["h1", "h2", ofPair, ofPair].map((host, at) => ({
      name: `vm${at + 1}`,
      host,
      memoryMiB: at === 0 && random.next() < 0.3 ? 6_144 : 512 * (1 + random.below(4)),
      memoryInUseMiB: 64,
      vcpus: 4,
      cpuDemand: quietThreads,
      nics: [{ vlans: [10] }],
    })),
  };
}

class SimulatedSite implements LifeSite {
  readonly hosts: readonly string[];
  readonly hostMemoryMiB = hostMemoryMiB;
  readonly vms: LifeSite["vms"];
  readonly apart: readonly string[];
  readonly together: readonly string[];
  readonly #stage: Stage;
  readonly #user: VirshUser;
  readonly #engineer: World;
  #store: OpenStore;
  #controller: { readonly process: SimulatedProcess; readonly service: Service };

  constructor(stage: Stage, { hosts, vms }: ClusterSpec, store: OpenStore) {
    const { cluster, random, run } = stage;
    this.hosts = hosts.map(({ name }) => name);
    this.vms = vms;
    this.apart = random.next() < 0.6 ? ["vm1", "vm2"] : [];
    this.together = random.next() < 0.6 ? ["vm3", "vm4"] : [];
    this.#stage = stage;
    this.#store = store;
    this.#user = new VirshUser(cluster, random, run);
    this.#engineer = cluster.connect("engineer").world;
    this.#controller = this.#newController();
  }

  async begin(): Promise<void> {
    const { service } = this.#controller;
    await service.start();
    for (const kind of ["apart", "together"] as const)
      if (this[kind].length > 0)
        await service.rules.add({ name: kind, kind, level: "must", vms: this[kind], hosts: [] }, "ann");
  }

  kill(): void {
    this.#controller.process.kill();
  }

  async tick(): Promise<void> {
    await this.#stage.clock.sleep(5_000, never());
  }

  async hostsOf(vm: string): Promise<readonly string[]> {
    const { cluster } = this.#stage;
    return this.hosts.filter((host) => cluster.host(host).copies.has(cluster.vm(vm).id));
  }

  isOn(host: string): boolean {
    return this.#stage.cluster.host(host).power !== "off";
  }

  async setPower(host: string, isOn: boolean): Promise<void> {
    if (isOn) this.#stage.cluster.supply(host).turnOn();
    else this.#stage.cluster.turnOff(host);
  }

  async setBusy(isBusy: boolean): Promise<void> {
    for (const { name } of this.vms) this.#stage.cluster.setCpuDemand(name, isBusy ? busyThreads : quietThreads);
  }

  async setVlan(host: string, isPresent: boolean): Promise<void> {
    const trunk = (hasVlan: boolean) => ({ kind: "trunk", trunks: hasVlan ? "all" : [20] }) as const;
    const device = this.#engineer.virtualSwitches().find(({ name }) => name === "s1");
    await device?.setPortVlans(`to-${host}`, trunk(!isPresent), trunk(isPresent), never());
  }

  async setBackup(vm: string, host: string, isRunning: boolean): Promise<void> {
    const { cluster } = this.#stage;
    const copy = cluster.host(host).copies.get(cluster.vm(vm).id);
    if (copy?.job === (isRunning ? "none" : "other")) copy.job = isRunning ? "other" : "none";
  }

  async useVirsh(vm: string): Promise<void> {
    await this.#user.act(this.#stage.random.next() < 0.5 ? "snapshot" : "blockcopy", vm);
  }

  async setMaintenance(host: string, isWanted: boolean): Promise<void> {
    const { hosts } = this.#controller.service;
    await (isWanted ? hosts.enterMaintenance(hostName(host), "ann") : hosts.exitMaintenance(hostName(host), "ann"));
  }

  async restartController(): Promise<void> {
    this.kill();
    this.#controller = this.#newController();
    await this.#controller.service
      .start()
      .catch((error: unknown) => this.#stage.run.violate("unsettled", messageOf(error)));
  }

  async isProtected(): Promise<boolean> {
    return this.#controller.service.failover.status().verdict?.state === "good";
  }

  #newController() {
    const { cluster, run, onSuccessor } = this.#stage;
    this.#store = this.#store.successor();
    onSuccessor(this.#store);
    run.lives += 1;
    const process = cluster.connect(`controller-${run.lives}`);
    const service = new Service({
      world: process.world,
      store: storeOfProcess(this.#store, process, {
        putRestart: ({ name, phase, why }) => run.log(`${name} is ${phase}: ${why ?? "-"}`),
      }),
      as: "service",
      observeIntervalMs: limits.simulatedObserveMs,
      maxMoves: limits.simulatedMoves,
      balance: { ...defaults.balance, automation: "full", intervalMs: 20_000, watchMs: 20_000 },
      power: { ...defaults.power, automation: "automatic", intervalMs: 20_000, sleepWindowMs: 60_000 },
      failover: { ...defaults.failover, automation: "automatic" },
      log: { info: (text) => run.log(text), warn: (text) => run.log(text) },
    });
    return { process, service };
  }
}
