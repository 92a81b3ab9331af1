/**
 * Restarts VMs of failed hosts on other hosts, each exactly once. Every step is stored, so that a restarted controller
 * can continue.
 */
import { setMaxListeners } from "node:events";
import { failoverReserve, isProvenOff, planVerdict, protectionVerdict, whyConfirmed } from "@trunkline/scheduler";
import type { ReserveChange } from "@trunkline/scheduler";
import { messageOf } from "@trunkline/model";
import type {
  FailoverAutomation,
  FailoverPlan,
  FailoverReserve,
  FailoverStatus,
  HostName,
  LastSeenVm,
  LeaseSetup,
  MoveReport,
  MoveRequest,
  PlannedMove,
  Rule,
  Verdict,
  VmId,
  VmObservation,
} from "@trunkline/model";
import { ran, shouldRun } from "./last-seen.ts";
import { ranksOf } from "./restart-order.ts";
import type { FailoverPlane, LeaseChange } from "../plane/control-plane.ts";
import { Autostarts } from "./autostarts.ts";
import type { FailoverOptions } from "./failover-options.ts";
import { GuestMonitor } from "./guest-monitor.ts";
import { HostFailures } from "./host-failures.ts";
import type { PowerProblem } from "./host-power.ts";
import { LastSeenTracker } from "./last-seen-tracker.ts";
import { LeaseSetups } from "./lease-setup/lease-setups.ts";
import { whyHeld } from "./start-elsewhere.ts";
import { VmRestarts } from "./vm-restarts.ts";
import { controllerLimits } from "../limits.ts";
import { repeat, refuseManaged } from "@trunkline/ports";
import { FailoverPlans } from "./failover-plans.ts";
import { HostBoots } from "./host-boots.ts";

const limits = {
  restartPollMs: 1_000,
} as const;

export class Failover implements FailoverPlane {
  readonly #options: FailoverOptions;
  readonly #seen: LastSeenTracker;
  readonly #hosts: HostFailures;
  readonly #vms: VmRestarts;
  readonly #boots: HostBoots;
  readonly #plans: FailoverPlans;
  readonly #guests: GuestMonitor;
  readonly #setups: LeaseSetups;
  readonly autostarts: Autostarts;
  readonly #abortController = new AbortController();
  #isLoaded = false;
  #watching: Promise<void> | undefined;

  constructor(options: FailoverOptions) {
    this.#options = options;
    setMaxListeners(controllerLimits.concurrentQuestions, this.#abortController.signal);
    const seen = new LastSeenTracker(options.store.definitions);
    this.#seen = seen;
    this.#boots = new HostBoots({ ...options, seen, restarts: () => this.#vms });
    const isBootVerified = (host: HostName): boolean => this.#boots.isVerified(host);
    this.#vms = new VmRestarts({
      ...options,
      seen,
      isBootVerified,
      isOff: (host) => this.isOff(host),
      isOffNow: async (host, signal) => await this.#hosts.isOffNow(host, signal),
    });
    this.#hosts = new HostFailures({ ...options, seen, restarts: this.#vms });
    this.#guests = new GuestMonitor(options);
    const { world, snapshot } = options;
    this.#setups = new LeaseSetups({
      world,
      snapshot,
      leases: this.#hosts.leases,
      taskLog: options.taskLog,
      stopSignal: this.#abortController.signal,
    });
    this.autostarts = new Autostarts({ ...options, seen, isBootHandled: isBootVerified });
    this.#plans = new FailoverPlans({
      ...options,
      seen,
      isBootVerified,
      tryFencing: async (host, signal) => await this.#hosts.tryFencing(host, signal),
    });
  }

  async load(): Promise<void> {
    await this.#seen.load();
    await this.#boots.load();
  }

  /** @param surveyed resolves after every host was surveyed once. */
  startAfter(surveyed: Promise<unknown>): void {
    const start = (): void => {
      if (!this.#abortController.signal.aborted) this.#watching ??= this.#watch();
    };
    surveyed.then(start, () => undefined);
  }

  async stop(): Promise<void> {
    this.#abortController.abort();
    await this.#watching;
    await this.#hosts.stop();
  }

  status(): FailoverStatus {
    const { intents, storeProblem } = this.#options;
    const { automation } = this;
    const [snapshot, protection, restarts] = [this.#options.snapshot(), this.#hosts.protection(), this.#vms.open()];
    const dryRun = this.#plans.dryRun();
    return {
      automation,
      hosts: intents.failures.all(),
      vms: restarts,
      protection,
      reserve: this.#reserve({ rules: snapshot.rules }),
      unprotected: dryRun.unprotected,
      verdict: protectionVerdict({
        automation,
        snapshot,
        protection,
        restarts,
        storeProblem: storeProblem(),
        ...dryRun,
      }),
    };
  }

  async checkedStatus(): Promise<FailoverStatus> {
    if (this.#isLoaded) await this.#plans.update(this.#abortController.signal);
    return this.status();
  }

  /** Predicts a failure of the host, and changes nothing. */
  async plan(host: HostName, signal: AbortSignal): Promise<FailoverPlan> {
    const placed = await this.#plans.of(host, signal);
    const { automation } = this;
    const [snapshot, protection] = [this.#options.snapshot(), this.#hosts.protection()];
    const plan = {
      ...placed,
      protection: protection.find((one) => one.host === host),
      confirmation: whyConfirmed(host, { automation, snapshot, protection }),
    };
    return { ...plan, verdict: planVerdict(plan, automation, snapshot, this.#options.storeProblem()) };
  }

  get automation(): FailoverAutomation {
    return this.#options.config.automation;
  }

  /** Returns the capacity after an evacuation of the host. undefined: Trunkline would not restart its VMs anyway. */
  capacityWithout(host: HostName, moves: readonly PlannedMove[]): Verdict | undefined {
    const isOwn = this.#options.world.inventory.hosts.some(({ name }) => name === host);
    return this.automation === "off" || !isOwn ? undefined : this.#reserve({ without: { host, moves } }).verdict;
  }

  #reserve(change: ReserveChange = {}): FailoverReserve {
    const { snapshot, reservedHosts, moves } = this.#options;
    return failoverReserve(snapshot(), reservedHosts(), {
      ...change,
      arrivals: moves.unfinished.all(),
      ranksOf: (vms) => this.#ranksOf(vms),
    });
  }

  /** Warns if VMs could restart with the present rules, but not with these. */
  warningsOfRules(rules: readonly Rule[]): readonly string[] {
    if (this.automation === "off") return [];
    const { warning } = this.#reserve({ rules });
    return warning === null || warning === this.#reserve({ rules: this.#options.snapshot().rules }).warning
      ? []
      : [warning];
  }

  /** Warns if the cluster could not restart all VMs after this start. */
  warningsOfStart(vm: VmId): readonly string[] {
    if (this.automation === "off") return [];
    const { warning } = this.#reserve({ starts: vm });
    return warning === null ? [] : [warning];
  }

  #ranksOf(vms: readonly VmObservation[]): ReadonlyMap<VmId, number> {
    return ranksOf(
      vms.map(({ id, name, memoryMiB }) => ({ vm: id, name, memoryMiB })),
      this.#options.config,
    );
  }

  powerProblems(): readonly PowerProblem[] {
    return this.#hosts.powerProblems();
  }

  expectedVms(): readonly LastSeenVm[] {
    return this.automation === "off" ? [] : this.#seen.all().filter(shouldRun);
  }

  lostAutostarts(): readonly LastSeenVm[] {
    return this.autostarts.lost();
  }

  /** Returns the host that failed with the VM, until the VM runs again. */
  lostWith(vm: VmId): HostName | undefined {
    const { restarts, failures } = this.#options.intents;
    const restart = restarts.get(vm);
    if (restart !== undefined) return restart.phase === "running" ? undefined : restart.from;
    return failures.all().find(({ vms }) => vms.includes(vm))?.host;
  }

  /** Like `lostWith`, but also returns the VM's last host while that host may have booted unnoticed. */
  mayBeLostWith(vm: VmId): HostName | undefined {
    const last = this.#seen.get(vm);
    const isOpen = last !== undefined && ran(last) && !this.#boots.isVerified(last.host);
    return this.lostWith(vm) ?? (isOpen && this.automation !== "off" ? last.host : undefined);
  }

  async whyHeld(vm: VmId, from: HostName): Promise<string | null> {
    return await whyHeld({ ...this.#options, seen: this.#seen }, { vm, from });
  }

  async moved({ runsOn }: MoveReport, { vm }: MoveRequest): Promise<void> {
    const { config, log, world } = this.#options;
    if (config.automation === "off" || runsOn === null) return;
    await this.#seen
      .came(vm, runsOn, world.clock.timestamp())
      .catch((error: unknown) => log.warn(messageOf(error), { vm }));
  }

  isOff(host: HostName): boolean {
    // The records of an earlier process must be loaded first.
    return this.#isLoaded && isProvenOff(this.#options.intents.failures.get(host));
  }

  /** Asks the host's power control or lease again. */
  async isOffNow(host: HostName, signal: AbortSignal): Promise<boolean> {
    return this.isOff(host) && (await this.#hosts.isOffNow(host, signal));
  }

  /** @param vm the stopped copy on the failed host. */
  async startedByHand(vm: VmObservation, target: HostName): Promise<void> {
    await this.#vms.startedByHand(vm, target);
  }

  connectionLost(host: HostName): void {
    this.#boots.connectionLost(host);
  }

  heard(host: HostName): void {
    if (this.#isLoaded) this.#hosts.heard(host);
  }

  async confirmOff(host: HostName, by: string, force: boolean, signal: AbortSignal): Promise<FailoverStatus> {
    this.#options.world.hypervisor(host);
    await this.#hosts.confirmOff(host, by, force, signal);
    return this.status();
  }

  async changeLease(host: HostName, change: LeaseChange, by: string, signal: AbortSignal): Promise<LeaseSetup> {
    const { log, world } = this.#options;
    refuseManaged(world, host, "fencing");
    if (!change.dryRun) log.info(`${by} changes the lease of ${host}: ${change.action}`, { host });
    return await this.#setups.change(host, change, by, signal);
  }

  /** @throws vm.unknown, store.failed. */
  async retry(vms: readonly string[], despiteAutostart: boolean, actor: string): Promise<FailoverStatus> {
    this.#options.log.info(`${actor} retries the restart of ${vms.join(", ")}`);
    await this.#vms.retry(vms, despiteAutostart);
    return this.status();
  }

  async cancel(vm: string, actor: string): Promise<FailoverStatus> {
    this.#options.log.info(`${actor} cancels the restart of ${vm}`);
    const isWaiting = this.#vms.open().some((restart) => restart.vm === vm || restart.name === vm);
    if (isWaiting || !(await this.autostarts.forgetLost(vm))) await this.#vms.cancel(vm);
    return this.status();
  }

  async #watch(): Promise<void> {
    const { world, log } = this.#options;
    const { signal } = this.#abortController;
    const poll = async (): Promise<void> => {
      if (!this.#isLoaded) {
        await this.#seen.load();
        await this.#hosts.start();
        this.#isLoaded = true;
        void this.autostarts.watch(signal);
        void this.#plans.watch(signal);
        void this.#guests.watch(signal);
      }
      await this.#observe(signal);
    };
    const onError = (error: unknown): void => log.warn(`could not handle failed hosts: ${messageOf(error)}`);
    await repeat(poll, { clock: world.clock, signal, pauseMs: limits.restartPollMs, onError });
  }

  async #observe(signal: AbortSignal): Promise<void> {
    const { snapshot, intents, moves, config } = this.#options;
    await this.#hosts.observe(signal);
    await this.#boots.observe(signal);
    // VMs that wait for a restart need their records even if their last host answers.
    const waiting = intents.restarts.all().flatMap(({ vm, phase }) => (phase === "running" ? [] : [vm]));
    const hosts = config.automation === "off" ? [] : snapshot().hosts.map(({ name }) => name);
    if (config.automation !== "off") {
      const failing = new Set(
        hosts.filter((host) => intents.failures.get(host) !== undefined || !this.#boots.isVerified(host)),
      );
      const moving = moves.unfinished.admitted().map(({ vm }) => vm);
      await this.#seen.note(snapshot(), failing, new Set<VmId>([...moving, ...waiting]));
    }
    const observed = new Set(hosts);
    await this.#seen.markUnverified(({ id, host }) => !observed.has(host) && !waiting.includes(id));
    await this.#vms.observe(signal);
  }
}
