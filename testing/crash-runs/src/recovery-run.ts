/**
 * Tests in virtual time that automatic failover keeps its promises. Hosts fail and reboot, the site loses its power and
 * boots in any order, the store is restored from a backup, a user works with virsh, and controllers are killed.
 * Invariants in addition to the simulator's own checks, above all `runs-twice` and `stale-disk`:
 * - `broken-promise`: the verdict was good, but a VM of the host that then failed did not restart.
 * - `down`: all faults are repaired, but a VM that should run does not. An alarm that names the VM excuses this only if
 *   the controller can have missed a change of the VM.
 * - `started`: a VM runs that a user has shut down, and that has no autostart.
 * - `unsettled`: all faults are repaired, but a task is open or a host is recorded as failed.
 */
import { Service } from "@trunkline/controller";
import { hostName, messageOf } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SeededRandom, SimulatedCluster, VirtualClock, changesIn, storeOfProcess } from "@trunkline/simulator";
import type { SimulatedProcess } from "@trunkline/simulator";
import { copyTables, markRestored, openStore } from "@trunkline/store";
import type { OpenStore } from "@trunkline/store";
import { limits } from "./limits.ts";
import { drawRecoveryScenario } from "./recovery-scenario.ts";
import type { RecoveryScenario } from "./recovery-scenario.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun, Stage } from "./run-log.ts";
import { VirshUser, virshActions } from "./virsh-user.ts";

/** Time within which a running controller notices what virsh has done. */
const noticeMs = 30_000;
/** Longest failover: a reset through the storage, and then the end of the lease. */
const recoveryMs = 900_000;
const pollMs = 5_000;

export async function recoveryRun(seed: number): Promise<CrashRun> {
  const clock = new VirtualClock();
  const [run, random] = [new RunLog(seed, clock), new SeededRandom(seed)];
  const scenario = drawRecoveryScenario(random);
  const cluster = new SimulatedCluster({ ...scenario.spec, seed, clock });
  return await run.toEnd(cluster, {
    lead: async (store, onSuccessor) =>
      await new Site({ clock, run, random, cluster, onSuccessor }, store).live(scenario),
  });
}

class Site {
  readonly #stage: Stage;
  readonly #user: VirshUser;
  /** VMs that have changed in a way that the controller can have missed. */
  readonly #missed = new Set<string>();
  /** The host on which each stopped VM was shut down. */
  readonly #stoppedOn = new Map<string, string>();
  /** The host of each VM in the restored backup. */
  readonly #backedUpOn = new Map<string, string | undefined>();
  readonly #newFailureOf = changesIn("failure");
  #store: OpenStore;
  #controller: { readonly process: SimulatedProcess; readonly service: Service } | undefined;
  /** The controller is killed after this number of further records. */
  #recordsToLive = Infinity;

  constructor(stage: Stage, store: OpenStore) {
    this.#stage = stage;
    this.#store = store;
    this.#user = new VirshUser(stage.cluster, stage.random, stage.run);
  }

  async live({ autostarted, allowedHosts }: RecoveryScenario): Promise<void> {
    const { random, cluster } = this.#stage;
    for (const vm of autostarted) await this.#user.act("autostart", vm);
    const { rules } = this.#service();
    await this.#pass(noticeMs);
    if (allowedHosts.length > 0)
      await rules.add(
        { name: "licence", kind: "on", level: "must", vms: ["vm1"], hosts: allowedHosts.map(hostName) },
        "ann",
      );
    for (let day = 0; day < 2; day += 1) {
      if (random.next() < 0.6) await this.#useVirsh(this.#oneOf(virshActions), this.#oneOf(cluster.vms).name);
      await this.#pass(noticeMs);
      const kind = random.next();
      if (kind < 0.4) await this.#failHost();
      else if (kind < 0.7) await this.#cutPower(cluster.hosts.map(({ name }) => name));
      else if (kind < 0.85) await this.#cutPower([this.#usedHost()]);
      else await this.#restore();
      if (!(await this.#settle())) break;
    }
    this.#kill();
  }

  async #failHost(): Promise<void> {
    const { random, cluster, run } = this.#stage;
    const host = this.#usedHost();
    const vms = this.#vmsOn(host);
    if (vms.length > 0 && random.next() < 0.3) await this.#changeUnnoticed("snapshot", this.#oneOf(vms));
    const { verdict } = this.#service().failover.status();
    this.#stage.run.event(`verdict ${verdict?.state}`, verdict?.summary);
    if (random.next() < 0.5) {
      this.#stage.run.event("power loss", host);
      this.#turnOff(host);
    } else {
      this.#stage.run.event("isolation", host);
      const supply = cluster.supply(host);
      supply.excuse = `${host} was isolated`;
      supply.host.onResetRequest = () => () => {
        this.#turnOff(host);
        supply.turnOn();
      };
      cluster.cutManagement(host, true);
      cluster.setLink(host, "s1", false);
    }
    this.#planKill();
    const waiting = (): readonly string[] =>
      vms.filter((vm) => !this.#missed.has(vm) && cluster.runningOn(vm).every((other) => other === host));
    await this.#until(async () => waiting().length === 0, verdict?.state === "good" ? recoveryMs : 3 * noticeMs);
    await this.#until(async () => this.#missed.size === 0, 3 * noticeMs);
    if (verdict?.state === "good")
      for (const vm of waiting()) run.violate("broken-promise", `${vm} did not restart after ${host} failed`);
  }

  /** The hosts lose their power, perhaps after a UPS has shut their guests down, and boot again. */
  async #cutPower(hosts: readonly string[]): Promise<void> {
    const { random, cluster } = this.#stage;
    const vms = hosts.flatMap((host) => this.#vmsOn(host));
    if (random.next() < 0.4) {
      for (const vm of vms) await this.#useVirsh("shutdown", vm);
      await this.#pass(pollMs);
    }
    if (random.next() < 0.7) {
      this.#kill();
      if (vms.length > 0 && random.next() < 0.3)
        await this.#changeUnnoticed(
          this.#oneOf(["snapshot", "migrate", "migrate-persistent"] as const),
          this.#oneOf(vms),
        );
    }
    this.#stage.run.event(hosts.length === 1 ? "reboot" : "site power cut", hosts.join(" "));
    for (const host of hosts) this.#turnOff(host);
    this.#planKill();
    const starts = [...hosts.map((host) => () => cluster.supply(host).turnOn()), () => void this.#service()];
    await Promise.all(
      starts.map(
        async (start, at) => await this.#pass(random.next() * (at < hosts.length ? 60_000 : 150_000)).then(start),
      ),
    );
  }

  async #restore(): Promise<void> {
    const { random, cluster, clock, onSuccessor } = this.#stage;
    this.#kill();
    const backup = await openStore({ path: ":memory:", clock });
    await copyTables(this.#store.access, backup.access);
    for (const { name } of cluster.vms) this.#backedUpOn.set(name, cluster.runningOn(name)[0]);
    this.#service();
    await this.#pass(noticeMs);
    const { name } = this.#oneOf(cluster.vms);
    await this.#useVirsh(this.#oneOf(["snapshot", "blockcopy", "migrate-persistent"] as const), name);
    await this.#pass(2 * noticeMs);
    if (random.next() < 0.7) await this.#failHost();
    if (random.next() < 0.5) await this.#useVirsh("shutdown", name);
    this.#kill();
    this.#stage.run.event("restore");
    await this.#store.close();
    await markRestored(backup, clock.timestamp());
    this.#store = backup;
    onSuccessor(backup);
    for (const vm of cluster.vms) this.#missed.add(vm.name);
    await this.#until(async () => false, 2 * noticeMs);
  }

  /** Repairs everything. @returns true if all VMs are as they should be, and no restart waits for a user. */
  async #settle(): Promise<boolean> {
    const { cluster, run } = this.#stage;
    const { stopped, autostarted } = this.#user;
    run.log("all faults are repaired");
    const down = () => cluster.vms.filter(({ name }) => !stopped.has(name) && cluster.runningOn(name).length === 0);
    let open: readonly (readonly [law: string, message: string])[] = [];
    await this.#until(async () => {
      for (const { name } of cluster.hosts) {
        cluster.cutManagement(name, false);
        cluster.setLink(name, "s1", true);
        cluster.supply(name).turnOn();
      }
      const { alarms, failover, cluster: view } = this.#service();
      const isBooting = cluster.hosts.some(({ answers, uptimeMs }) => !answers || uptimeMs < noticeMs);
      if (isBooting || !view.isOpen) {
        open = [["unsettled", "a host or the controller keeps starting"]];
        return false;
      }
      this.#recordsToLive = Infinity;
      const listed = down().some(({ name }) => this.#missed.has(name)) ? await alarms.list(never()) : [];
      const named = new Set(listed.flatMap(({ kind, vm }) => (kind === "vm-not-restarted" ? [vm] : [])));
      open = [
        ...down()
          .filter(({ id, name }) => !named.has(id) || !this.#missed.has(name))
          .map(({ name }) => ["down", `${name} does not run`] as const),
        ...failover.status().hosts.map(({ host, phase }) => ["unsettled", `${host} is still ${phase}`] as const),
        ...(await this.#store.tasks.open()).map(({ id }) => ["unsettled", `the task ${id} is open`] as const),
      ];
      return open.length === 0;
    }, recoveryMs);
    for (const [law, message] of open) run.violate(law, message);
    for (const vm of stopped)
      if (cluster.runningOn(vm).length > 0) {
        if (!autostarted.has(vm)) run.violate("started", `${vm} runs, although a user has shut it down`);
        stopped.delete(vm);
      }
    if (down().length > 0) this.#stage.run.event("held with an alarm");
    for (const vm of this.#missed) if (!this.#isStoppedElsewhere(vm)) this.#missed.delete(vm);
    return open.length === 0 && down().length === 0 && this.#service().failover.status().vms.length === 0;
  }

  /** Until such a VM runs, nothing proves that its definition is newer than the one in the restored backup. */
  #isStoppedElsewhere(vm: string): boolean {
    const host = this.#backedUpOn.get(vm);
    return host !== undefined && this.#user.stopped.has(vm) && this.#stoppedOn.get(vm) !== host;
  }

  async #useVirsh(...[action, vm]: Parameters<VirshUser["act"]>): Promise<void> {
    for (const host of this.#stage.cluster.runningOn(vm)) this.#stoppedOn.set(vm, host);
    await this.#user.act(action, vm);
  }

  async #changeUnnoticed(...[action, vm]: Parameters<VirshUser["act"]>): Promise<void> {
    this.#missed.add(vm);
    await this.#user.act(action, vm);
    await this.#pass(this.#stage.random.next() * 2 * pollMs);
  }

  /** The stopped VMs of the host should run after its next boot if they have autostart. */
  #turnOff(host: string): void {
    this.#stage.cluster.turnOff(host);
    for (const vm of this.#user.autostarted) if (this.#stoppedOn.get(vm) === host) this.#user.stopped.delete(vm);
  }

  /** Starts a controller unless one runs. */
  #service(): Service {
    if (this.#controller !== undefined) return this.#controller.service;
    const { cluster, run, onSuccessor } = this.#stage;
    this.#store = this.#store.successor();
    onSuccessor(this.#store);
    run.lives += 1;
    run.log("a controller starts");
    const process = cluster.connect(`controller-${run.lives}`);
    const recorded = (text: string | undefined): void => {
      if (text !== undefined) run.log(text);
      this.#recordsToLive -= 1;
      if (this.#recordsToLive === 0) this.#kill();
    };
    const service = new Service({
      world: process.world,
      store: storeOfProcess(this.#store, process, {
        putHostRecord: (record) => {
          const failure = this.#newFailureOf(record);
          recorded(failure && `${failure.host} is ${failure.phase}: ${failure.why ?? "-"}`);
        },
        putRestart: ({ name, from, phase, why }) => recorded(`${name} from ${from} is ${phase}: ${why ?? "-"}`),
      }),
      as: "service",
      observeIntervalMs: limits.simulatedObserveMs,
      maxMoves: limits.simulatedMoves,
      failover: { automation: "automatic", firstVms: ["vm3"], startAfter: ["vm1 after vm2"], monitoredVms: [] },
      log: silentLog,
    });
    service.start().catch((error: unknown) => {
      if (process.isAlive) run.violate("unsettled", `a controller failed: ${messageOf(error)}`);
    });
    this.#controller = { process, service };
    return service;
  }

  #planKill(): void {
    const { random } = this.#stage;
    this.#recordsToLive = random.next() < 0.5 ? 1 + random.below(12) : Infinity;
  }

  #kill(): void {
    this.#stage.run.log("the controller is killed");
    this.#controller?.process.kill();
    this.#controller = undefined;
  }

  /** Waits for the condition, and starts a new controller whenever one was killed. */
  async #until(isDone: () => Promise<boolean>, withinMs: number): Promise<void> {
    for (let waitedMs = 0; waitedMs < withinMs; waitedMs += pollMs) {
      this.#service();
      await this.#pass(pollMs);
      if (await isDone()) return;
    }
  }

  async #pass(ms: number): Promise<void> {
    await this.#stage.clock.sleep(ms, never());
  }

  #usedHost(): string {
    const { cluster } = this.#stage;
    return cluster.runningOn(this.#oneOf(cluster.vms).name)[0] ?? "h1";
  }

  #vmsOn(host: string): readonly string[] {
    return [...this.#stage.cluster.host(host).copies.values()].map(({ vm }) => vm.name);
  }

  #oneOf<Item>(items: readonly Item[]): Item {
    return items[this.#stage.random.below(items.length)] as Item;
  }
}

const never = (): AbortSignal => new AbortController().signal;
