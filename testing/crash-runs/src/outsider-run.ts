/**
 * Tests in virtual time what the controller makes of things that happen beside it. An outsider doubles, kills, saves and
 * renames VMs, shuts hosts down and changes addresses. Healthy twins of these acts, an operator and kills of the
 * controller are mixed in. outsider-judge.ts has the invariants in addition to the simulator's own.
 */
import type { Service } from "@trunkline/controller";
import { hostName } from "@trunkline/model";
import type { VmId } from "@trunkline/model";
import { SeededRandom, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { Copy, Host } from "@trunkline/simulator";
import type { OpenStore } from "@trunkline/store";
import { followAdvice } from "./follow-advice.ts";
import { JudgedControllers, refusalOf } from "./judged-controllers.ts";
import { withLargeVms } from "./large-vms.ts";
import { OutsiderJudge, isReachable } from "./outsider-judge.ts";
import { drawOutsiderScenario } from "./outsider-scenario.ts";
import type { OutsiderScenario } from "./outsider-scenario.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun, Stage } from "./run-log.ts";
import { VirshUser } from "./virsh-user.ts";

const episodes = 4;
const usualMove = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
/** A little more than the minute within which an alarm is due. */
const watchMs = 80_000;

/** @param hasLargeVms the operator then also follows the advice of alarms. */
export async function outsiderRun(seed: number, hasLargeVms = false): Promise<CrashRun> {
  const clock = new VirtualClock();
  const [run, random] = [new RunLog(seed, clock), new SeededRandom(seed)];
  const scenario = { ...drawOutsiderScenario(random), followsAdvice: hasLargeVms };
  const spec = hasLargeVms ? withLargeVms(scenario.spec, seed) : scenario.spec;
  for (const { name, startMs } of spec.vms)
    if (startMs !== undefined) run.log(`${name} starts in ${Math.round(startMs)} ms`);
  const cluster = new SimulatedCluster({ ...spec, seed, clock });
  return await run.toEnd(cluster, {
    lead: async (store, onSuccessor) =>
      await new Site({ clock, run, random, cluster, onSuccessor }, scenario, store).live(),
  });
}

class Site {
  readonly #stage: Stage;
  readonly #scenario: OutsiderScenario;
  readonly #judge: OutsiderJudge;
  readonly #user: VirshUser;
  readonly #controllers: JudgedControllers;
  #names = 0;

  /** Acts that take a moment, so that several can happen together. */
  readonly #acts: readonly (() => Promise<void> | void)[] = [
    () => this.#startOldDefinition(),
    () => this.#startOldDefinition(),
    async () => await this.#copy(),
    async () => await this.#copy(),
    () => this.#stop("SIGKILL"),
    () => this.#stop("SIGTERM"),
    () => this.#stop(this.#oneOf(["shutDownGuest", "destroy", "save"] as const)),
    async () => await this.#rename(),
    async () => await this.#migrate(),
    async () => await this.#migrateWithVirsh(),
    async () => await this.#requestStart(this.#oneOf(this.#stage.cluster.vms).id),
  ];

  /** Stories that begin while all hosts answer. */
  readonly #stories: readonly (() => Promise<void>)[] = [
    async () => await this.#loseHost("power cut"),
    async () => await this.#loseHost("host shutdown"),
    async () => await this.#loseHost("host shutdown"),
    async () => await this.#loseHost(this.#oneOf(["isolation", "reinstall"] as const)),
    async () => await this.#cutManagement(),
    async () => await this.#rebootQuickly(),
    async () => await this.#shutSiteDown(),
    async () => await this.#rebootInMaintenance(),
    async () => await this.#killRepeatedly(),
    async () => await this.#loseHostAfterPlannedStop(),
  ];

  constructor(stage: Stage, scenario: OutsiderScenario, store: OpenStore) {
    const { cluster, random, run, clock } = stage;
    this.#stage = stage;
    this.#scenario = scenario;
    this.#user = new VirshUser(cluster, random, run);
    this.#judge = new OutsiderJudge(cluster, run, () => clock.nowMs());
    this.#controllers = new JudgedControllers(stage, { store, judge: this.#judge, automation: scenario.automation });
  }

  async live(): Promise<void> {
    const { cluster, random, run } = this.#stage;
    const { automation, autostarted, resuming, spec } = this.#scenario;
    run.event(`failover ${automation}`, `locks: ${spec.locksFiles}; libvirt-guests: ${resuming.join(" ") || "-"}`);
    for (const host of resuming) cluster.host(host).resumesGuests = true;
    for (const vm of autostarted) {
      await this.#user.act("autostart", vm);
      this.#judge.autostarted.add(cluster.vm(vm).id);
    }
    const running = this.#controllers.run();
    await this.#pass(30_000);
    for (let episode = 0; episode < episodes; episode += 1) {
      this.#controllers.stepsToLive = random.next() < 0.3 ? 1 + random.below(10) : Infinity;
      if (random.next() < 0.2) this.#controllers.kill(random.next() * 60_000);
      if (random.next() < 0.5) await this.#oneOf(this.#stories)();
      else {
        for (let count = 1 + random.below(3); count > 0; count -= 1) await this.#act();
        await this.#watch();
      }
      await this.#repair();
    }
    this.#controllers.stop();
    await running;
  }

  async #act(): Promise<void> {
    await this.#oneOf(this.#acts)();
    await this.#pass(this.#stage.random.next() ** 3 * 20_000);
  }

  /** Waits until an alarm is due. The next controller must often find the same problem again. */
  async #watch(): Promise<void> {
    await this.#controllers.runFor(watchMs);
    if (this.#scenario.followsAdvice === true && this.#stage.random.next() < 0.7) await this.#followAlarms();
    if (this.#stage.random.next() < 0.75) return;
    this.#controllers.kill(0);
    await this.#controllers.runFor(watchMs);
  }

  async #followAlarms(): Promise<void> {
    const hands = {
      ...this.#stage,
      judge: this.#judge,
      start: async (vm: VmId) => await this.#requestStart(vm),
    };
    await this.#controllers.ask("read alarms", "-", async ({ alarms }) => {
      await followAdvice(await alarms.list(never()), hands);
    });
  }

  #startOldDefinition(): void {
    const { cluster, run } = this.#stage;
    const { id, name } = this.#oneOf(cluster.vms);
    const host = this.#pick(cluster.hosts.filter((one) => isReachable(one) && !one.copies.has(id)));
    if (host === undefined) return;
    this.#judge.tampered.add(id);
    run.event("old definition", `${name} on ${host.name}`);
    this.#logRefusal(cluster.outsider.startOldDefinition(id, host.name));
  }

  async #copy(): Promise<void> {
    const { cluster, run, random } = this.#stage;
    const original = this.#oneOf(cluster.vms);
    const host = this.#pick(cluster.hosts.filter(isReachable));
    if (host === undefined) return;
    const isNameFree = [...host.definitions.values(), ...host.copies.values()].every(
      ({ vm }) => vm.name !== original.name,
    );
    const name = isNameFree && random.next() < 0.5 ? original.name : this.#newName("copy");
    const { id } = cluster.outsider.defineCopy(original.id, host.name, name);
    this.#judge.tampered.add(id).add(original.id);
    run.event("copy", `${original.name} as ${name} on ${host.name}`);
    await this.#pass(random.next() * 10_000);
    if (random.next() < 0.5) await this.#requestStart(id);
    else if (isReachable(host)) this.#logRefusal(cluster.outsider.start(id, host.name));
  }

  #stop(how: "SIGKILL" | "SIGTERM" | "shutDownGuest" | "destroy" | "save", copy = this.#pick(this.#running())): void {
    if (copy === undefined) return;
    const { cluster, run } = this.#stage;
    const { vm, host } = copy;
    run.event(how, `${vm.name} on ${host.name}`);
    if (how === "SIGKILL" || how === "SIGTERM") cluster.outsider.killQemu(vm.id, host.name, how);
    else cluster.outsider[how](vm.id, host.name);
  }

  async #rename(): Promise<void> {
    const { cluster, run, random } = this.#stage;
    const copy = this.#pick(this.#running());
    if (copy === undefined) return;
    const { vm, host } = copy;
    this.#stop("shutDownGuest", copy);
    await this.#pass(random.next() * 10_000);
    const name = this.#newName("renamed");
    run.event("rename", `${vm.name} to ${name}`);
    this.#logRefusal(cluster.outsider.rename(vm.id, host.name, name));
    this.#logRefusal(cluster.outsider.start(vm.id, host.name));
  }

  async #migrate(): Promise<void> {
    const vm = this.#pick(this.#running())?.vm;
    if (vm !== undefined)
      await this.#controllers.ask(
        "migrate",
        vm.name,
        async ({ moves }) => await moves.request({ ...usualMove, vm: vm.id }, "ann"),
      );
  }

  async #migrateWithVirsh(): Promise<void> {
    const { run, random } = this.#stage;
    const vm = this.#pick(this.#running())?.vm;
    if (vm === undefined) return;
    const action = random.next() < 0.7 ? "migrate-persistent" : "migrate";
    if (action === "migrate") this.#judge.tampered.add(vm.id);
    run.event("virsh migrate", vm.name);
    await this.#user.act(action, vm.id).catch((error: unknown) => this.#logRefusal(refusalOf(error)));
  }

  async #requestStart(id: VmId): Promise<void> {
    const { cluster, random } = this.#stage;
    const { requested } = this.#judge;
    const place = random.next() < 0.3 ? { host: hostName(this.#oneOf(cluster.hosts).name) } : {};
    await this.#controllers.ask("vm start", cluster.vm(id).name, async ({ vms }) => {
      requested.add(id);
      await vms.power(id, { action: "start", ...place }, "ann", never()).finally(() => requested.delete(id));
    });
  }

  async #loseHost(
    how: "power cut" | "host shutdown" | "isolation" | "reinstall",
    host = this.#usedHost(),
  ): Promise<void> {
    const { cluster, run, random } = this.#stage;
    const { name } = host;
    run.event(how, name);
    if (how === "power cut") cluster.turnOff(name);
    else if (how === "reinstall") cluster.outsider.reinstall(name);
    else if (how === "host shutdown") await this.#shutDown(host, 1_000 + random.below(55_000));
    else {
      this.#judge.isolated.add(name);
      cluster.cutManagement(name, true);
      cluster.setLink(name, "s1", false);
    }
    if (random.next() < 0.3) await this.#act();
    await this.#watch();
    if (host.power !== "on" && how !== "reinstall" && random.next() < 0.5)
      await this.#controllers.ask(
        "confirm-off",
        name,
        async ({ failover }) => await failover.confirmOff(hostName(name), "ann", false, never()),
      );
    await this.#pass(random.next() * 150_000);
    if (random.next() < 0.5) await this.#requestStart(this.#oneOf(cluster.vms).id);
    if (host.power === "on" || random.next() < 0.6) return;
    // A script on the host starts its old definitions at boot.
    cluster.supply(name).turnOn();
    while (!host.answers) await this.#pass(1_000).then(() => cluster.supply(name).turnOn());
    for (const id of [...host.definitions.keys()].filter((vm) => !host.copies.has(vm))) {
      this.#judge.tampered.add(id);
      this.#logRefusal(cluster.outsider.start(id, name));
    }
    await this.#watch();
  }

  async #shutDown(host: Host, offAfterMs: number): Promise<void> {
    const { cluster, random, run } = this.#stage;
    const guests = random.next() < (host.resumesGuests ? 0.7 : 0.2) ? "save" : "shutdown";
    run.log(`${host.name} stops its guests by ${guests}`);
    for (const { vm } of host.copies.values()) if (random.next() < 0.1) cluster.hangGuest(host.name, vm.id);
    cluster.outsider.shutDownHost(host.name, { guests, offAfterMs });
    while (host.power === "on") await this.#pass(1_000);
    run.log(`${host.name} is off`);
  }

  async #loseHostAfterPlannedStop(): Promise<void> {
    const copy = this.#pick(this.#running());
    this.#stop(this.#oneOf(["shutDownGuest", "destroy", "save"] as const), copy);
    await this.#pass(this.#stage.random.next() * 600_000);
    await this.#loseHost("power cut", copy?.host);
  }

  /** The host stays healthy, but often has an address that the inventory does not know. */
  async #cutManagement(): Promise<void> {
    const { cluster, run, random } = this.#stage;
    const { name } = this.#usedHost();
    if (random.next() < 0.8) {
      run.event("new address", name);
      cluster.outsider.changeAddress(name, "10.20.0.99");
      await this.#controllers.runFor(random.next() < 0.8 ? watchMs : random.next() * watchMs);
    }
    run.event("management cut", name);
    cluster.cutManagement(name, true);
    if (random.next() < 0.3) this.#controllers.kill(random.next() * 20_000);
    await this.#controllers.runFor(2 * watchMs);
  }

  async #rebootQuickly(): Promise<void> {
    const { cluster, run } = this.#stage;
    const { name } = this.#usedHost();
    run.event("quick reboot", name);
    cluster.turnOff(name);
    this.#judge.rebootsQuickly(name);
    cluster.supply(name).turnOn();
    await this.#controllers.runFor(2 * watchMs);
    if (this.#scenario.automation === "automatic") this.#judge.judgeHomeStarts();
  }

  async #shutSiteDown(): Promise<void> {
    const { cluster, run, random } = this.#stage;
    run.event("site shutdown");
    this.#judge.isSiteShuttingDown = true;
    await Promise.all(
      cluster.hosts.map(async (host) => {
        await this.#pass(random.next() * 100_000);
        await this.#shutDown(host, 1_000 + random.below(14_000));
      }),
    );
    this.#judge.isSiteShuttingDown = false;
    if (random.next() < 0.6) this.#controllers.kill(random.next() * 120_000);
    await Promise.all(
      cluster.hosts.map(async ({ name }) => {
        await this.#pass(30_000 + random.next() * 60_000);
        cluster.supply(name).turnOn();
      }),
    );
    await this.#watch();
  }

  async #rebootInMaintenance(): Promise<void> {
    const { cluster, random } = this.#stage;
    const host = this.#usedHost();
    const name = hostName(host.name);
    const { maintenance } = this.#judge.fates;
    const persist = async (what: string, request: (service: Service) => Promise<unknown>): Promise<boolean> => {
      for (;;) {
        await this.#controllers.runFor(5_000);
        const result = await this.#controllers.ask(what, name, request);
        if (result !== "unanswered") return result === "done";
      }
    };
    if (!(await persist("maintenance", async ({ hosts }) => await hosts.enterMaintenance(name, "ann")))) return;
    maintenance.add(name);
    await this.#controllers.runFor(40_000);
    // An administrator starts a VM there for a test, or a VM could not leave.
    if (random.next() < 0.3) for (const vm of host.definitions.keys()) this.#startIfOff(vm, host);
    await this.#shutDown(host, 10_000);
    await this.#pass(random.next() * 100_000);
    cluster.supply(name).turnOn();
    await this.#watch();
    await persist("maintenance ends", async ({ hosts }) => await hosts.exitMaintenance(name, "ann"));
    maintenance.delete(name);
  }

  async #killRepeatedly(): Promise<void> {
    const { random } = this.#stage;
    const id = this.#pick(this.#running())?.vm.id;
    for (let kills = 0; kills < 5; kills += 1) {
      const copy = this.#running().find(({ vm }) => vm.id === id);
      if (copy === undefined) break;
      this.#stop("SIGKILL", copy);
      await this.#pass(30_000 + random.next() * 60_000);
      if (random.next() < 0.3) this.#controllers.kill(0);
    }
    await this.#watch();
  }

  /** Brings all hosts back. Most doubled VMs are ended, and most stopped VMs are started. */
  async #repair(): Promise<void> {
    const { cluster, run, random } = this.#stage;
    const { fates, isolated } = this.#judge;
    run.log("all hosts are repaired");
    for (const { name, spec } of cluster.hosts) {
      cluster.cutManagement(name, false);
      cluster.setLink(name, "s1", true);
      cluster.outsider.changeAddress(name, spec.migration?.address ?? "");
    }
    // A power order that is under way may still turn a host off.
    const isBack = (host: Host): boolean => host.answers && host.uptimeMs > 30_000;
    do {
      for (const { name } of cluster.hosts) cluster.supply(name).turnOn();
      await this.#pass(10_000);
    } while (!cluster.hosts.every(isBack));
    isolated.clear();
    if (random.next() < 0.3) await this.#watch();
    for (const copy of this.#running())
      if (fates.rivalsOf(copy).length > 0 && random.next() < 0.8) this.#stop("destroy", copy);
    for (const { id } of cluster.vms) {
      const stop = fates.stopOf(id);
      if (stop === undefined || random.next() < 0.3) continue;
      if (random.next() < 0.6) await this.#requestStart(id);
      else this.#startIfOff(id, stop.copy.host);
    }
    await this.#pass(20_000);
  }

  #startIfOff(id: VmId, host: Host): void {
    const { cluster } = this.#stage;
    if (cluster.copiesOf(id).length === 0) this.#logRefusal(cluster.outsider.start(id, host.name));
  }

  async #pass(ms: number): Promise<void> {
    await this.#stage.clock.sleep(ms, never());
  }

  #logRefusal(refusal: string | undefined): void {
    if (refusal !== undefined) this.#stage.run.log(`libvirt refuses: ${refusal}`);
  }

  /** The outsider needs the management network too. */
  #running(): readonly Copy[] {
    return this.#judge.fates.copies().filter(({ power, host }) => power === "running" && isReachable(host));
  }

  #usedHost(): Host {
    return this.#pick(this.#running())?.host ?? this.#oneOf(this.#stage.cluster.hosts);
  }

  #newName(prefix: string): string {
    this.#names += 1;
    return `${prefix}${this.#names}`;
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items.length === 0 ? undefined : this.#oneOf(items);
  }

  #oneOf<Item>(items: readonly Item[]): Item {
    return items[this.#stage.random.below(items.length)] as Item;
  }
}

const never = (): AbortSignal => new AbortController().signal;
