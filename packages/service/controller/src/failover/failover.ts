/**
 * Watches that every VM which should run runs exactly once, and restarts VMs that have crashed or whose host has failed.
 * Every step is stored, so that a restarted controller can continue.
 */
import { setMaxListeners } from "node:events";
import {
  failoverReserve,
  isProvenOff,
  planVerdict,
  protectionVerdict,
  whyConfirmed,
  otherControllerVerdict,
} from "@trunkline/scheduler";
import type { ReserveChange } from "@trunkline/scheduler";
import { isNamed, messageOf } from "@trunkline/model";
import type {
  FailoverAutomation,
  FailoverPlan,
  FailoverReserve,
  FailoverStatus,
  HostName,
  HostObservation,
  LastSeenVm,
  LeaseSetup,
  MoveReport,
  MoveRequest,
  PlannedMove,
  Rule,
  Snapshot,
  StatusVerdict,
  VmAudit,
  VmId,
  VmObservation,
  VmRestart,
} from "@trunkline/model";
import { unobservedRunOf } from "../definitions/unobserved-changes.ts";
import type { UnobservedRun } from "../definitions/unobserved-changes.ts";
import { AuditWatch } from "./audit/audit-watch.ts";
import { OpenDisks } from "./audit/open-disks.ts";
import { StartGuard } from "./audit/start-guard.ts";
import { restartCrashedVms } from "./crashed-vms.ts";
import { HostStarters } from "./host-starters.ts";
import { observationOf } from "./last-seen.ts";
import { ran } from "./stops.ts";
import { ranksOf } from "./restart-order.ts";
import type { FailoverPlane, LeaseChange, RetryConsent } from "../plane/control-plane.ts";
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
import { repeat, refuseManaged, timelineOf } from "@trunkline/ports";
import type { HypervisorEvent } from "@trunkline/ports";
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
  readonly #starters: HostStarters;
  readonly autostarts: Autostarts;
  readonly disks: OpenDisks;
  readonly guard: StartGuard;
  readonly audits: AuditWatch;
  readonly #abortController = new AbortController();
  #isLoaded = false;
  #watching: Promise<void> | undefined;

  constructor(options: FailoverOptions) {
    this.#options = options;
    setMaxListeners(controllerLimits.concurrentQuestions, this.#abortController.signal);
    const seen = new LastSeenTracker(options.store.definitions, timelineOf(options.world.clock));
    this.#seen = seen;
    this.#boots = new HostBoots({ ...options, seen, restarts: () => this.#vms });
    const isBootVerified = (host: HostName): boolean => this.#boots.isVerified(host);
    const isOff = (host: HostName): boolean => this.isOff(host);
    const disks = new OpenDisks(options.world);
    const guard = new StartGuard({ ...options, seen, disks, isOff });
    const starters = new HostStarters(options);
    [this.disks, this.guard, this.#starters] = [disks, guard, starters];
    this.audits = new AuditWatch({ ...options, seen, disks, isOff });
    this.#vms = new VmRestarts({
      ...options,
      seen,
      guard,
      starters,
      isBootVerified,
      isOff,
      isOffNow: async (host, signal) => await this.#hosts.isOffNow(host, signal),
    });
    this.#hosts = new HostFailures({ ...options, seen, restarts: this.#vms });
    this.#guests = new GuestMonitor(options);
    const { world, snapshot } = options;
    this.#setups = new LeaseSetups({
      world,
      snapshot,
      definitions: options.store.definitions,
      leases: this.#hosts.leases,
      taskLog: options.taskLog,
      stopSignal: this.#abortController.signal,
    });
    this.autostarts = new Autostarts({ ...options, seen, isBootHandled: isBootVerified });
    this.#plans = new FailoverPlans({
      ...options,
      autostarts: this.autostarts,
      seen,
      guard,
      starters,
      isBootVerified,
      tryFencing: async (host, signal) => await this.#hosts.tryFencing(host, signal),
    });
  }

  /** Emits when restart plans have been made, on which the verdict depends. */
  get planned(): FailoverPlans["planned"] {
    return this.#plans.planned;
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
    const { intents, marks, storeProblem } = this.#options;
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
        audit: this.audits.current(),
        storeProblem: storeProblem(),
        otherController: marks.other,
        unmarked: marks.unmarked().map(({ host }) => host),
        ...dryRun,
      }),
    };
  }

  async checkedStatus(): Promise<FailoverStatus> {
    await this.#options.storedVms.read();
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
    const { marks, storeProblem } = this.#options;
    const verdict = otherControllerVerdict(marks.other) ?? planVerdict(plan, automation, snapshot, storeProblem());
    return { ...plan, verdict };
  }

  get automation(): FailoverAutomation {
    return this.#options.config.automation;
  }

  /** Returns the capacity after an evacuation of the host. undefined: Trunkline would not restart its VMs anyway. */
  capacityWithout(
    host: HostName,
    moves: readonly PlannedMove[],
    others?: readonly HostName[],
  ): StatusVerdict | undefined {
    const isOwn = this.#options.world.inventory.hosts.some(({ name }) => name === host);
    return this.automation === "off" || !isOwn
      ? undefined
      : this.#reserve({ without: { host, others, moves } }).verdict;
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

  async audit(signal: AbortSignal): Promise<VmAudit> {
    return this.#options.outlivesProcess ? this.audits.current() : await this.audits.check(signal);
  }

  /** Returns the VMs that their hosts have lost, as they were last observed. */
  async missingVms(): Promise<readonly VmObservation[]> {
    await this.#seen.load();
    const at = this.#options.world.clock.timestamp();
    return this.#seen
      .all()
      .flatMap((vm) => (isWithoutCopy(vm) ? [{ ...observationOf(vm, at), power: "shutoff" }] : []));
  }

  /** Records that a user wants the VM to stop, before the request reaches its host. */
  async requestStop(vm: VmId, stop: () => Promise<void>): Promise<void> {
    await this.#seen.load();
    const record = async (stopRequestedAt: string | undefined): Promise<void> =>
      // A store that fails must not keep a user from stopping a VM.
      await this.#seen.change(vm, { stopRequestedAt }).catch(() => undefined);
    await record(this.#options.world.clock.timestamp());
    await stop().catch(async (error: unknown) => {
      await record(undefined);
      throw error;
    });
  }

  withoutOldCopies(snapshot: Snapshot): Snapshot {
    const { restarts } = this.#options.intents;
    const isOld = ({ id, host, isLastSeen }: VmObservation): boolean => {
      const restart = isLastSeen ? restarts.get(id) : undefined;
      return restart?.phase === "running" && restart.wasFoundRunning !== true && restart.oldCopies.includes(host);
    };
    return snapshot.vms.some(isOld) ? { ...snapshot, vms: snapshot.vms.filter((vm) => !isOld(vm)) } : snapshot;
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

  /** Like `lostWith`, but also returns the VM's last host if it has lost the VM, or may have booted unnoticed. */
  mayBeLostWith(vm: VmId): HostName | undefined {
    const last = this.#seen.get(vm);
    if (last === undefined) return this.lostWith(vm);
    const isOpen = ran(last) && !this.#boots.isVerified(last.host);
    return this.lostWith(vm) ?? (isOpen || last.isMissing === true ? last.host : undefined);
  }

  /** Returns the open restart of a VM whose host is proven off. */
  waitingRestart(vm: VmId): VmRestart | undefined {
    const restart = this.#options.intents.restarts.get(vm);
    return restart !== undefined && restart.phase !== "running" && this.isOff(restart.from) ? restart : undefined;
  }

  unobservedRun(vm: VmId, host: HostName): UnobservedRun | undefined {
    return unobservedRunOf(vm, [this.#options.intents.failures.get(host)]);
  }

  async whyHeld(vm: VmId, from: HostName): Promise<string | null> {
    return await whyHeld({ ...this.#options, seen: this.#seen, starters: this.#starters }, { vm, from });
  }

  async moved({ runsOn }: MoveReport, { vm }: MoveRequest): Promise<void> {
    const { log, world } = this.#options;
    if (runsOn === null) return;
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

  onHostEvent(host: HostName, event: HypervisorEvent): void {
    const { world, moves } = this.#options;
    if (event.kind === "connection-lost") {
      this.#boots.connectionLost(host);
      this.#starters.readAgain(host);
      this.#plans.facts.outdate(host);
      this.disks.outdate(host);
    } else if (event.kind === "stopped") {
      this.guard.stopped(host, event.vm);
      // The copy that is destroyed after a broken migration may be the last one.
      const isLost = event.reason === "destroyed" && moves.unfinished.admitted().some(({ vm }) => vm === event.vm);
      const end = { host, reason: isLost ? "other" : event.reason, at: world.clock.timestamp() } as const;
      if (!event.byMigration) this.#seen.heard(event.vm, end);
    } else if (event.kind === "started" || event.kind === "changed" || event.kind === "disks-changed") {
      if (event.kind === "started") this.#seen.heard(event.vm, undefined);
      this.disks.outdate(host, event.vm);
    }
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
  async retry(vms: readonly string[], consent: RetryConsent, actor: string): Promise<FailoverStatus> {
    const accepts = consent.acceptOutdated === true ? ", and accepts outdated data" : "";
    this.#options.log.info(`${actor} retries the restart of ${vms.join(", ")}${accepts}`);
    await this.#vms.retry(vms, consent);
    return this.status();
  }

  async cancel(vm: string, actor: string): Promise<FailoverStatus> {
    this.#options.log.info(`${actor} cancels the restart of ${vm}`);
    const isWaiting = this.#vms.open().some((one) => one.phase !== "running" && (one.vm === vm || one.name === vm));
    if (isWaiting || !((await this.autostarts.forgetLost(vm)) || (await this.#dismiss(vm)))) await this.#vms.cancel(vm);
    return this.status();
  }

  /** Accepts that a VM is off, has crashed or ran twice. @returns false if the audit has no such finding. */
  async #dismiss(wanted: string): Promise<boolean> {
    const { down, damaged } = this.audits.current();
    const stopped = new Set(down.flatMap(({ vm, cause }) => (cause === "silent" || cause === "migration" ? [] : [vm])));
    const vms = this.#seen
      .all()
      .filter((vm) => (stopped.has(vm.id) || damaged.includes(vm)) && this.lostWith(vm.id) === undefined)
      .filter(({ id, name }) => id === wanted || isNamed(name, [wanted]));
    for (const { id } of vms) {
      if (stopped.has(id)) await this.#seen.leaveOff(id);
      await this.#seen.change(id, { crashes: undefined, endedCopy: undefined });
    }
    return vms.length > 0;
  }

  async #watch(): Promise<void> {
    const { world, log } = this.#options;
    const { signal } = this.#abortController;
    const poll = async (): Promise<void> => {
      if (!this.#isLoaded) {
        await this.#seen.load();
        await this.#hosts.start();
        this.#isLoaded = true;
        void this.audits.watch(signal);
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
    const { snapshot, intents } = this.#options;
    const automation = intents.wantedAutomation();
    const takenDownSince = ({ holds = [] }: HostObservation): string | undefined =>
      holds.find(({ by, kind }) => kind === "maintenance" && by !== "network")?.since ??
      (automation.paused ? automation.since : undefined);
    // A failure must begin with the stops that were heard before its host fell silent.
    await this.#seen.settleStops({ hosts: snapshot().hosts, ...this.#inDoubt(), takenDownSince });
    await this.#hosts.observe(signal);
    await this.#boots.observe(signal);
    this.#starters.observe(signal);
    const { failing, between } = this.#inDoubt();
    await this.#seen.note(snapshot(), failing, between);
    const observed = new Set(snapshot().hosts.map(({ name }) => name));
    const isWaiting = (vm: VmId): boolean => (intents.restarts.get(vm)?.phase ?? "running") !== "running";
    await this.#seen.markUnverified(({ id, host }) => !observed.has(host) && !isWaiting(id));
    await restartCrashedVms({ ...this.#options, seen: this.#seen, restarts: this.#vms, failing });
    await this.#vms.observe(signal);
  }

  /** Returns the hosts that may have booted, and the VMs that need their records even if their last host answers. */
  #inDoubt(): { readonly failing: ReadonlySet<HostName>; readonly between: ReadonlySet<VmId> } {
    const { snapshot, intents, moves } = this.#options;
    const hosts = snapshot().hosts.map(({ name }) => name);
    const waiting = intents.restarts.all().filter(({ phase }) => phase !== "running");
    return {
      failing: new Set(
        hosts.filter((host) => intents.failures.get(host) !== undefined || !this.#boots.isVerified(host)),
      ),
      between: new Set([...moves.unfinished.admitted(), ...waiting].map(({ vm }) => vm)),
    };
  }
}

/** A transient VM has no definition on its host once it has stopped. */
const isWithoutCopy = ({ isMissing, persistent, stop }: LastSeenVm): boolean =>
  isMissing === true || (!persistent && stop !== undefined && stop.cause !== "orderly");
