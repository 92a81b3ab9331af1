/**
 * Updates hosts one after the other, or several at once. Each run is a stored record, and pure functions calculate its next state and
 * action.
 *
 * Invariants:
 * - The record is stored before the action. After a crash, the host is observed again.
 * - Only one run works, and its steps never run in parallel.
 */
import {
  continuedRun,
  hostToAdd,
  hostsWithoutWayBack,
  inUpdatePhase,
  isBootOverdue,
  isRebootingForUpdate,
  isUpdateDue,
  maySoonShutDown,
  nextHostUpdateStep,
  nextRunStep,
  releasedHost,
  remainingVms,
  runAfterSteps,
  stoppedRun,
  unconfirmedRemovals,
  waitingHost,
  whyNoNextHost,
  whyRefused,
  withHost,
  withoutReturn,
  beingUpdated,
  throwIfRefused,
} from "@trunkline/scheduler";
import type { UpdateAction, UpdateStatus } from "@trunkline/scheduler";
import {
  TrunklineError,
  commandLine,
  defined,
  holdsMemory,
  messageOf,
  taskId,
  taskOfUpdate,
  vmId,
  currentHostsOf,
  isRunOpen,
  isRunUnderWay,
} from "@trunkline/model";
import type {
  ClusterEvent,
  HostName,
  PendingUpdates,
  PlannedMove,
  Snapshot,
  UpdateOptions,
  UpdatePlan,
  UpdateRun,
  UpdatedHost,
  VmId,
  Moment,
} from "@trunkline/model";
import { msSince, momentOf, timelineOf } from "@trunkline/ports";
import type { ServiceLog, Store } from "@trunkline/ports";
import type { AfterStep } from "../concurrency/reconciler.ts";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import type { MaintenanceController } from "../maintenance/maintenance-controller.ts";
import type { StandbyController } from "../power/standby-controller.ts";
import { vmsHeldBy } from "../state/vms-with-memory.ts";
import type { VmReturns } from "../maintenance/vm-returns.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { refuseToStopOwnVm } from "../hosts/own-vm.ts";
import { chooseVm } from "../state/choose-vm.ts";
import type { VmPlane, VmPowerRequest } from "../plane/vm-plane.ts";
import { readHealth } from "./host-health.ts";
import { isOwnBoot, whyNotOwnHost } from "./own-host.ts";
import { powerToCycle, switchPower } from "./power-cycle.ts";
import { watchUpdates } from "./update-automation.ts";
import { UpdateChecks } from "./update-checks.ts";
import type { UpdateConfig } from "./update-config.ts";
import { UpdateHooks } from "./update-hooks.ts";
import { chooseHosts, mayJoin } from "./update-hosts.ts";
import type { UpdatePlane, UpdateSpec } from "../plane/update-plane.ts";
import { planUpdates } from "./update-plan.ts";
import { withoutUpdates } from "./without-updates.ts";
import type { TaskLog } from "../state/task-log.ts";
import { TaskRunner } from "../tasks/runner.ts";
import type { Decision } from "../tasks/runner.ts";

const limits = {
  stepMs: 5_000,
  healthMs: 60_000,
  /** While a host waits for an administrator's command or another package manager. */
  prepareAgainMs: 30_000,
  requestMs: 30_000,
  /** Longest wait for a silent host before VMs return. */
  silenceMs: 600_000,
  /** Runs that are searched at the start for one that urgent runs have deferred. */
  loadedRuns: 100,
} as const;

export interface UpdateControllerOptions {
  /** Why this controller must leave the hosts to another one. null: it need not. */
  readonly whyPassive: () => string | null;
  readonly world: InformedWorld;
  readonly store: Store;
  readonly intents: CurrentIntents;
  readonly cluster: ClusterView;
  readonly snapshot: () => Snapshot;
  readonly refreshHosts: (hosts: readonly HostName[]) => Promise<void>;
  readonly unfinished: UnfinishedMoves;
  readonly maintenance: MaintenanceController;
  readonly returns: VmReturns;
  readonly taskLog: TaskLog;
  readonly log: ServiceLog;
  readonly settings: UpdateConfig;
  readonly isOffByOrder: (host: HostName) => boolean;
  readonly standby: Pick<StandbyController, "phaseOf" | "wake" | "putToSleep">;
  /** Returns why the cluster needs the host, or null if it does not. */
  readonly whyNeeded: (host: HostName, moves: readonly PlannedMove[]) => Promise<string | null>;
  readonly power: VmPlane["power"];
  readonly onUpdated?: ((host: UpdatedHost) => void) | undefined;
}

const later = { waitMs: limits.stepMs } as const;

export class UpdateController implements UpdatePlane {
  readonly checks: UpdateChecks;
  readonly #options: UpdateControllerOptions;
  readonly #runner: TaskRunner<"run", UpdateRun>;
  /** The open run, or else the newest one. */
  #run: UpdateRun | undefined;
  /** A run that only waited when an urgent one began. It continues after that run. */
  #deferred: UpdateRun | undefined;
  /** Hosts whose last order was given by this process and answered. */
  readonly #ordered = new Set<HostName>();
  readonly #hooks: UpdateHooks;
  readonly #abortController = new AbortController();

  constructor(options: UpdateControllerOptions) {
    this.#options = options;
    this.checks = new UpdateChecks(options.world);
    this.#hooks = new UpdateHooks(options.world);
    this.#runner = new TaskRunner({
      clock: options.world.clock,
      log: options.log,
      subject: () => "the host updates",
      retryMs: limits.stepMs,
      current: () => (this.#run?.state === "running" ? this.#run : undefined),
      decide: async (run, signal) => await this.#decide(run, signal),
      save: async (run) => {
        await this.#put(run);
        this.#takeUpDeferred();
      },
    });
  }

  /** Call this before failover starts, which must know whether a silent host is rebooting. */
  async load(): Promise<void> {
    const runs = await this.#options.store.intents.listUpdateRuns(limits.loadedRuns);
    const unfinished = runs.filter((run) => isRunOpen(run) || this.#failedHostOf(run) !== undefined);
    // The hold of a host may belong to a run that is older than the last failure of this host.
    this.#run = unfinished.find((run) => currentHostsOf(run).length > 0) ?? unfinished[0] ?? runs[0];
    this.#deferred = runs.find((run) => run !== this.#run && isRunOpen(run));
  }

  start(): void {
    this.#runner.wake("run");
    void watchUpdates({ ...this.#options, updates: this }, this.#abortController.signal);
  }

  async stopSteps(): Promise<void> {
    this.#abortController.abort();
    await this.#runner.stop();
  }

  isUnderWay(): boolean {
    return this.#run !== undefined && isRunUnderWay(this.#run);
  }

  /** True while the host must stay on because hosts are updated. Hosts that were in standby return to it before that. */
  keepsOn(host: HostName): boolean {
    const updated = this.#run?.hosts.find((one) => one.host === host);
    const isReady = updated?.phase === "returning" || updated?.phase === "done";
    return this.isUnderWay() && !(isReady && updated.wasAsleep === true);
  }

  hasReleased(host: HostName): boolean {
    return this.#run?.hosts.some((one) => one.host === host && one.phase === "returning") === true;
  }

  get newest(): UpdateRun | undefined {
    return this.#run;
  }

  openRuns(): readonly UpdateRun[] {
    return [this.#run, this.#deferred].filter((run) => run !== undefined).filter(isRunOpen);
  }

  pending(): PendingUpdates {
    return this.checks.pending(this.#options.snapshot());
  }

  async preview(spec: UpdateSpec, signal: AbortSignal): Promise<UpdatePlan> {
    await this.#options.cluster.observe(signal);
    const chosen = await chooseHosts(this.#options, spec.hosts, signal);
    return await planUpdates(
      { ...this.#options, checks: this.checks, last: this.#run },
      chosen,
      this.#withVmIds(spec),
      signal,
    );
  }

  async begin(spec: UpdateSpec, actor: string): Promise<UpdateRun> {
    const { world, cluster } = this.#options;
    cluster.requireReady();
    this.#refuseSecondRun(spec);
    const { hosts, leftOut } = await chooseHosts(this.#options, spec.hosts, this.#abortController.signal);
    if (hosts.length === 0) {
      const reasons = (leftOut ?? []).map(({ why }) => why);
      throw new TrunklineError("update.refused", ["no host can be updated now", ...reasons].join("; "));
    }
    return await this.#change(async () => {
      this.#refuseSecondRun(spec);
      const at = world.clock.timestamp();
      const run: UpdateRun = {
        id: world.random.uuid(),
        requestedBy: actor,
        requestedAt: at,
        options: this.#withVmIds(spec),
        state: "running",
        why: null,
        stoppedBy: null,
        continuedAfter: 0,
        hosts: hosts.map((host) => waitingHost(host, at)),
        leftOut,
      };
      const [waiting] = this.openRuns();
      await this.#put(run, actor);
      this.#deferred = waiting;
      return run;
    });
  }

  #failedHostOf({ hosts }: UpdateRun): UpdatedHost | undefined {
    return hosts.find(({ host, phase }) => phase === "failed" && this.#isHeldForUpdate(host));
  }

  /** Continues the deferred run, unless the urgent one is open or has left a host out of service. */
  #takeUpDeferred(): void {
    const run = this.#run;
    if (this.#deferred === undefined || run === undefined) return;
    if (isRunOpen(run) || this.#failedHostOf(run) !== undefined) return;
    [this.#run, this.#deferred] = [this.#deferred, undefined];
    this.#runner.wake("run");
  }

  #refuseSecondRun({ options }: UpdateSpec): void {
    const last = this.#run;
    const isWaiting = last?.state === "running" && !isRunUnderWay(last) && this.#deferred === undefined;
    if (isWaiting && options.now !== true)
      throw new TrunklineError("update.running", `the update run ${last.id} is waiting`, {
        hint: "Go before it with --now (`now` in the API), or end it with: trunkline host update stop",
      });
    if (last !== undefined && isRunOpen(last) && !isWaiting)
      throw new TrunklineError("update.running", `the update run ${last.id} is ${last.state}`);
    const failed = last && this.#failedHostOf(last);
    if (failed === undefined) return;
    throw new TrunklineError("update.refused", `${failed.host} is still out of service after its failed update`, {
      hint: `Continue the last run with: trunkline host update continue; or take the host back with: ${commandLine`trunkline host maintenance exit ${failed.host}`}`,
    });
  }

  async proceed(id: string, actor: string): Promise<UpdateRun> {
    return await this.#change(async () => {
      const run = await this.#newest(id);
      if (run.state === "running" && run.stoppedBy === null) return run;
      if (run.state === "completed") throw new TrunklineError("update.over", `the update run ${id} is completed`);
      const after = continuedRun(run, this.#now());
      await this.#put(after, actor);
      // VMs that were started there since must leave, too.
      for (const current of currentHostsOf(after))
        if (current.phase === "emptying") await this.#empty(after, current, actor);
      return after;
    });
  }

  async stop(id: string, actor: string): Promise<UpdateRun> {
    return await this.#change(async () => {
      if (this.#deferred?.id === id) {
        const stopped = { ...this.#deferred, state: "stopped", stoppedBy: actor, why: `stopped by ${actor}` } as const;
        await this.#put(stopped, actor);
        return stopped;
      }
      const run = await this.#newest(id);
      if (!isRunOpen(run)) throw new TrunklineError("update.over", `the update run ${id} is ${run.state}`);
      const after = stoppedRun(run, actor, this.#now());
      await this.#put(after, actor);
      for (const { host } of currentHostsOf(after)) await this.#options.maintenance.cancelMoves(host);
      return after;
    });
  }

  async find(id: string): Promise<UpdateRun> {
    const run = this.#run?.id === id ? this.#run : await this.#options.store.intents.findUpdateRun(id);
    if (run === undefined) throw new TrunklineError("update.unknown", `there is no update run ${id}`);
    return run;
  }

  async list(limit: number): Promise<readonly UpdateRun[]> {
    const stored = await this.#options.store.intents.listUpdateRuns(limit);
    const current = this.#run;
    // A deferred run is older than the runs that went before it.
    if (current === undefined || !isRunOpen(current) || stored[0]?.id === current.id) return stored;
    return [current, ...stored.filter(({ id }) => id !== current.id)].slice(0, limit);
  }

  /**
   * Ends the hold of a failed host, because an operator ends its maintenance.
   * @throws update.refused if the host is being updated, or may still reboot.
   */
  async takeBack(host: HostName, actor: string, signal: AbortSignal): Promise<void> {
    await this.#change(async () => {
      const run = this.#run;
      const updated = run?.hosts.find((one) => one.host === host);
      if (run === undefined || updated === undefined || !this.#isHeldForUpdate(host)) return;
      if (updated.phase !== "failed") throwIfRefused(beingUpdated(host, run));
      if (updated.orders.length > 0 && (updated.failedIn === "rebooting" || updated.failedIn === "emptying")) {
        const bootId = await this.#options.world.software(host).bootId(signal);
        if (bootId === updated.before?.bootId)
          throw new TrunklineError("update.refused", `${host} was ordered to reboot and may still do so`, {
            hint: `Reboot it by hand, then continue with: ${commandLine`trunkline host update continue ${run.id}`}`,
          });
      }
      await this.#setAutostart(updated, true, signal);
      const done = { ...inUpdatePhase(updated, "done", this.#now()), autostarts: [], why: `taken back by ${actor}` };
      await this.#put(withHost(run, done), actor);
      await this.#options.maintenance.endUpdate(host, actor);
      if ((done.shutDown ?? []).length === 0) return;
      const { shutDown, why } = await this.#startVms(done, actor);
      await this.#put(withHost(run, { ...done, shutDown, why: why ?? done.why }), actor);
    });
  }

  /** @throws vm.unknown, vm.ambiguous, vm.transient. */
  #withVmIds({ options }: UpdateSpec): UpdateOptions {
    const shutDown = options.shutDown?.map((wanted) => {
      const vm = chooseVm(this.#options.snapshot(), wanted, undefined);
      const { id, name, persistent } = vm;
      refuseToStopOwnVm(this.#options.world, vm);
      if (persistent) return id;
      throw new TrunklineError(
        "vm.transient",
        `${name} has no stored definition, so it would be deleted when it stops`,
      );
    });
    return { ...options, shutDown };
  }

  #isHeldForUpdate(host: HostName): boolean {
    return this.#options.intents.stateOf(host).holds.some(({ by }) => by === "update");
  }

  async #newest(id: string): Promise<UpdateRun> {
    const run = await this.find(id);
    if (run.id === this.#run?.id) return run;
    throw new TrunklineError("update.over", `the update run ${id} is not the newest one`);
  }

  async #change<Result>(change: () => Promise<Result>): Promise<Result> {
    const result = await this.#runner.change(change);
    this.#takeUpDeferred();
    this.#runner.wake("run");
    return result;
  }

  async #put(run: UpdateRun, by?: string): Promise<void> {
    const { store, taskLog, onUpdated } = this.#options;
    const before = [this.#run, this.#deferred].find((known) => known?.id === run.id);
    const { id, state, why, requestedBy } = run;
    const changed = run.hosts.filter(({ host, phase, why: reason }) => {
      const earlier = before?.hosts.find((one) => one.host === host);
      // The event of a host that has ended counts as a task, so it is not repeated.
      const isNewReason = reason !== null && reason !== earlier?.why && phase !== "done" && phase !== "failed";
      return (earlier?.phase ?? "waiting") !== phase || (isNewReason && state === "running");
    });
    const common = { kind: "host-update", run: id, state } as const;
    const events = changed.map(({ host, phase, why: reason }): ClusterEvent => ({
      ...common,
      host,
      phase,
      why: reason,
      by: requestedBy,
    }));
    const task = taskOfUpdate(run, this.#now().at);
    if (before?.state !== state)
      events.push({ ...common, host: null, phase: null, why, by, taskId: isRunOpen(run) ? undefined : task.id });
    await taskLog.write({ tasks: [task], events }, async (change) => {
      await store.intents.putUpdateRun(run, change);
      if (this.#deferred?.id === run.id) this.#deferred = undefined;
      else this.#run = run;
    });
    for (const { host, phase, before: health } of changed)
      if (health !== null && phase !== "emptying") this.checks.forget(host);
    for (const updated of changed) if (updated.phase === "done" && updated.after !== null) onUpdated?.(updated);
  }

  async #decide(run: UpdateRun, signal: AbortSignal): Promise<Decision<UpdateRun>> {
    const current = currentHostsOf(run);
    if (current.length === 0) {
      const next = nextRunStep(run, this.#now(), await this.#heldBack(run));
      return {
        next,
        act: () => (next.state !== "running" ? "rest" : currentHostsOf(next).length === 0 ? later : "again"),
      };
    }
    const released = this.#released(run);
    if (released !== undefined) return { next: released, act: () => "again" };
    const { settings } = this.#options;
    const steps = await Promise.all(
      current.map(async (host) => nextHostUpdateStep(host, await this.#observe(run, host, signal), run, settings)),
    );
    const wouldAct = steps.some(({ action }) => action !== null);
    if (wouldAct && this.#options.whyPassive() !== null) return { next: run, act: () => later };
    const failed = steps.find(({ host }) => host.phase === "failed");
    // The failure is stored first, so that no other host begins its installation in the same step.
    if (failed !== undefined) return { next: withHost(run, failed.host), act: () => "again" };
    const next = runAfterSteps(run, steps);
    const act = async (): Promise<AfterStep> => {
      await Promise.all(
        steps.map(async ({ host, action }) => {
          if (action !== null) await this.#act(next, host, action, signal);
        }),
      );
      if (await this.#addHost(signal)) return "again";
      if (next.hosts.some(({ phase }, at) => phase !== run.hosts[at]?.phase)) return "again";
      return steps.every(({ host }) => host.phase === "preparing") ? { waitMs: limits.prepareAgainMs } : later;
    };
    return { next, act };
  }

  #now(): Moment {
    return momentOf(this.#options.world.clock);
  }

  /** When another host or its update fails, hosts that are being emptied take VMs again: their memory is needed. */
  #released(run: UpdateRun): UpdateRun | undefined {
    const isRebooting = (host: HostName): boolean =>
      run.hosts.some((one) => one.host === host && isRebootingForUpdate(one));
    const hasFailed =
      run.hosts.some(({ phase }) => phase === "failed") ||
      this.#options.intents.failures.all().some(({ host, phase }) => phase !== "silent" && !isRebooting(host));
    const hosts = hasFailed ? run.hosts.map((host) => releasedHost(host, this.#now())) : run.hosts;
    if (hosts.every((host, at) => host === run.hosts[at])) return undefined;
    this.#options.log.warn("a host has failed, so no further host is emptied for updates");
    return { ...run, hosts };
  }

  /** @returns true if the update of another host has begun beside the current ones. */
  async #addHost(signal: AbortSignal): Promise<boolean> {
    const run = this.#run;
    const next = run && hostToAdd(run);
    if (run === undefined || next === undefined || (await this.#heldBack(run)) !== null) return false;
    if (!(await mayJoin(this.#options, run, next.host, signal))) return false;
    return await this.#runner.replace("run", run, withHost(run, inUpdatePhase(next, "preparing", this.#now())));
  }

  /** Has no effect if the host has changed since it was read. @param pause why the run waits for an operator. */
  async #replaceHost(before: UpdatedHost, after: UpdatedHost, pause?: string): Promise<void> {
    await this.#runner.change(async () => {
      const run = this.#run;
      const now = run?.hosts.find(({ host }) => host === before.host);
      if (run === undefined || JSON.stringify(now) !== JSON.stringify(before)) return;
      const next = withHost(run, after);
      await this.#put(pause === undefined ? next : { ...next, state: "paused", why: pause });
    });
  }

  async #heldBack(run: UpdateRun): Promise<string | null> {
    const { snapshot, store, intents, isOffByOrder, unfinished, settings } = this.#options;
    return whyNoNextHost({
      timeline: timelineOf(this.#options.world.clock),
      ...settings,
      ...(run.options.now === true && { hours: [] }),
      run,
      alarms: await store.intents.alarms(),
      snapshot: snapshot(),
      failures: intents.failures.all().map(({ host }) => host),
      isOffByOrder,
      unsettled: unfinished.unsettled().map(({ vmName }) => vmName),
    });
  }

  async #observe(run: UpdateRun, updated: UpdatedHost, signal: AbortSignal): Promise<UpdateStatus> {
    const { world, intents, store, unfinished, settings, snapshot, isOffByOrder } = this.#options;
    const { host, phase, before } = updated;
    const evacuation = intents.evacuations.get(host);
    const software = world.software(host);
    const when = async <T>(isNeeded: boolean, ask: () => Promise<T>): Promise<T | null> => {
      if (!isNeeded) return null;
      return await ask().catch(() => {
        signal.throwIfAborted();
        return null;
      });
    };
    const isEmptied = phase === "emptying" && evacuation?.state === "done";
    const now = this.#now();
    const isOverdue = isBootOverdue(updated, settings, now);
    const power = await when(isOverdue, async () => await powerToCycle(world, snapshot(), updated, signal));
    const healthDeadline = AbortSignal.any([signal, world.clock.deadline(limits.healthMs)]);
    const installation = await when(phase === "installing", async () => await software.progress(run.id, signal));
    const isAccepted = updated.isAccepted === true && installation !== null && installation.kind !== "running";
    const isInstalled = isAccepted || installation?.kind === "succeeded";
    const mayReboot = isInstalled || phase === "rebooting" || (isEmptied && updated.packages.length === 0);
    const [preparation, bootId, reboot, obstacles, stillWaiting, health, autostarts, batch, hook] = await Promise.all([
      phase === "preparing" && this.#options.standby.phaseOf(host) === "awake"
        ? this.#prepare(run, host, signal)
        : null,
      when(phase === "installing" || phase === "rebooting", async () => await software.bootId(signal)),
      when(mayReboot && updated.orders.length === 0, async () => await software.rebootReasons(signal)),
      when(isInstalled || phase === "rebooting" || phase === "checking", async () => await software.obstacles(signal)),
      when(isAccepted, async () => (await software.waiting(signal)).updates.map(({ name }) => name)),
      when(phase === "checking", async () => await readHealth(world, host, before, healthDeadline)),
      when(isEmptied, async () => await this.#autostartsOn(host, signal)),
      when(
        updated.batch !== null,
        async () => updated.batch && ((await store.intents.findBatch(updated.batch)) ?? null),
      ),
      when(phase === "returning" && updated.autostarts.length === 0 && this.#isHeldForUpdate(host), async () => {
        return await this.#hooks.ask(settings.afterHost, host, signal);
      }),
    ]);
    const stuck = evacuation?.vms
      .filter(({ state }) => state === "stuck")
      .map(({ name, why }) => `${name}: ${why ?? "?"}`);
    // A host that returns after a failure may start VMs until its failure has ended.
    const isFailing = intents.failures.get(host) !== undefined;
    const isWoken = preparation !== null && updated.wasAsleep === true;
    const isBusy = isWoken || isEmptied || phase === "installing" || phase === "rebooting" || phase === "checking";
    return {
      ...now,
      power,
      preparation,
      standby: this.#options.standby.phaseOf(host),
      toShutDown: phase === "emptying" ? await this.#runningOf(run, host, signal) : [],
      remaining: evacuation && remainingVms(evacuation),
      isHeld: this.#isHeldForUpdate(host),
      evacuation: evacuation === undefined || evacuation.state === "cancelled" ? "none" : evacuation.state,
      ...(stuck === undefined || stuck.length === 0 ? {} : { stuckWhy: stuck.join("; ") }),
      silentHost: snapshot().hosts.find(({ name, reach }) => reach.kind === "unreachable" && !isOffByOrder(name))?.name,
      autostarts,
      bootId,
      installation,
      reboot,
      obstacles,
      stillWaiting,
      health,
      hook,
      hasOrdered: this.#ordered.has(host),
      batch,
      // The host is asked for its running VMs last, so that this is the newest information.
      running: isBusy && !isFailing ? await vmsHeldBy(world, unfinished, host, signal) : null,
    };
  }

  async #prepare(run: UpdateRun, host: HostName, signal: AbortSignal): Promise<UpdateStatus["preparation"]> {
    const { world, settings } = this.#options;
    const installs = run.options.install !== false;
    try {
      const software = world.software(host);
      const [updates, health] = await Promise.all([
        installs ? software.waiting(signal) : withoutUpdates(software, signal),
        readHealth(world, host, null, signal),
      ]);
      const isDue =
        isUpdateDue(updates, run.options) &&
        whyRefused(updates, run.options) === null &&
        unconfirmedRemovals(updates.removes, run.options).length === 0;
      const own = isDue && isOwnBoot(world, health.bootId) ? await whyNotOwnHost(world, signal) : null;
      if (own !== null) return own;
      const downloadError =
        isDue && installs ? await software.download(signal).then(() => undefined, messageOf) : undefined;
      signal.throwIfAborted();
      const command = isDue && downloadError === undefined ? settings.beforeHost : [];
      return { updates, health, ...defined({ downloadError }), hook: await this.#hooks.ask(command, host, signal) };
    } catch (error) {
      signal.throwIfAborted();
      return messageOf(error);
    }
  }

  /** VMs of the host that the operator wants to be shut down, and that still run. null: libvirt does not answer. */
  async #runningOf(
    { options: { shutDown = [] } }: UpdateRun,
    host: HostName,
    signal: AbortSignal,
  ): Promise<readonly VmId[] | null> {
    if (shutDown.length === 0) return [];
    const vms = await this.#options.world
      .hypervisor(host)
      .listVms(signal)
      .catch(() => null);
    return vms && vms.flatMap((vm) => (shutDown.includes(vm.id) && holdsMemory(vm) ? [vm.id] : []));
  }

  /** @returns why the request failed. null: it was carried out. */
  async #powerVm(vm: VmId, request: VmPowerRequest, actor: string): Promise<string | null> {
    const { power, world, log } = this.#options;
    const deadline = AbortSignal.any([this.#abortController.signal, world.clock.deadline(limits.requestMs)]);
    try {
      await power(vm, request, actor, deadline);
      return null;
    } catch (error) {
      const why = `could not ${request.action === "start" ? "start" : "shut down"} a VM: ${messageOf(error)}`;
      log.warn(why, { vm });
      return why;
    }
  }

  /** Starts the VMs that were shut down. Each stays in the record until it runs. */
  async #startVms(updated: UpdatedHost, actor: string): Promise<UpdatedHost> {
    const { refreshHosts, snapshot } = this.#options;
    const { host, shutDown = [], startsFailed = 0 } = updated;
    await refreshHosts([host]);
    const [left, problems]: [VmId[], string[]] = [[], []];
    for (const vm of shutDown) {
      const isRunning = snapshot().vms.some((copy) => copy.id === vm && !copy.isLastSeen && holdsMemory(copy));
      const why = isRunning ? null : await this.#powerVm(vm, { action: "start", host }, actor);
      if (why !== null) problems.push(why);
      if (why !== null || (isRunning && maySoonShutDown(updated, this.#now()))) left.push(vm);
    }
    if (problems.length === 0) return { ...updated, shutDown: left, why: null };
    return { ...updated, shutDown: left, startsFailed: startsFailed + 1, why: problems.join("; ") };
  }

  async #autostartsOn(host: HostName, signal: AbortSignal): Promise<readonly VmId[]> {
    const hypervisor = this.#options.world.hypervisor(host);
    const vms = (await hypervisor.listVms(signal)).filter(({ persistent }) => persistent);
    const definitions = await Promise.all(vms.map(async ({ id }) => await hypervisor.storedDefinition(id, signal)));
    return vms.flatMap(({ id }, at) => (definitions[at]?.isAutostarted === true ? [id] : []));
  }

  /** VMs that have left the host since keep the autostart of their new definition. */
  async #setAutostart({ host, autostarts }: UpdatedHost, isOn: boolean, signal: AbortSignal): Promise<void> {
    const hypervisor = this.#options.world.hypervisor(host);
    const present = new Set((await hypervisor.listVms(signal)).map(({ id }) => id));
    for (const vm of autostarts) if (present.has(vm)) await hypervisor.setAutostart(vm, isOn, signal);
  }

  /** Stores the error of an action as the host's reason. The next step repeats the action. */
  async #act(run: UpdateRun, updated: UpdatedHost, action: UpdateAction, signal: AbortSignal): Promise<void> {
    try {
      await this.#carryOut(run, updated, action, signal);
    } catch (error) {
      if (signal.aborted || !(error instanceof TrunklineError) || error.code === "store.failed") throw error;
      // A host that reboots may close the connection before it answers.
      const isExpected = action === "reboot" && error.code === "host.unreachable";
      await this.#replaceHost(updated, { ...updated, why: isExpected ? null : error.message });
      throw error;
    }
    if (action === "reboot" && updated.why !== null) await this.#replaceHost(updated, { ...updated, why: null });
  }

  async #carryOut(run: UpdateRun, updated: UpdatedHost, action: UpdateAction, signal: AbortSignal): Promise<void> {
    const { world, intents, maintenance, standby, log } = this.#options;
    const parent = taskId("update", run.id);
    const { host, before } = updated;
    switch (action) {
      case "wake":
        await standby.wake(host, run.requestedBy, parent);
        return;
      case "sleep":
        await standby.putToSleep(host, run.requestedBy, { isForced: true, parent }).catch(async (error: unknown) => {
          const { wasAsleep: _, ...awake } = updated;
          await this.#replaceHost(updated, { ...awake, why: `it stays on: ${messageOf(error)}` });
        });
        return;
      case "shut-down":
        // Only VMs in the stored record are started again.
        for (const vm of (await this.#runningOf(run, host, signal)) ?? [])
          if (updated.shutDown?.includes(vm) === true) await this.#powerVm(vm, { action: "shutdown" }, run.requestedBy);
        return;
      case "start-vms": {
        const tried = await this.#startVms(updated, run.requestedBy);
        // A start may be refused while another host is silent, so attempts during its reboot do not count.
        const counts = !run.hosts.some((other) => isRebootingForUpdate(other));
        await this.#replaceHost(updated, counts ? tried : { ...tried, startsFailed: updated.startsFailed ?? 0 });
        return;
      }
      case "empty":
        await this.#empty(run, updated, run.requestedBy);
        return;
      case "stop-autostart":
        await this.#setAutostart(updated, false, signal);
        return;
      case "install":
      case "reboot": {
        const own = before !== null && isOwnBoot(world, before.bootId) ? await whyNotOwnHost(world, signal) : null;
        if (before === null || own !== null)
          throw new TrunklineError("update.refused", own ?? "it was not read before");
        log.info(action === "install" ? `installing updates on ${host}` : `rebooting ${host}`, { host });
        this.#ordered.delete(host);
        const consent = { removes: updated.removes, acceptsLicenses: run.options.acceptLicenses };
        if (action === "install") await world.software(host).begin(run.id, before.bootId, signal, consent);
        else await world.software(host).reboot(before.bootId, signal);
        this.#ordered.add(host);
        return;
      }
      case "cut-power":
      case "power-on":
        log.warn(`${host} has not returned from its reboot, so it is turned ${action === "power-on" ? "on" : "off"}`);
        await switchPower(world, updated, action === "power-on" ? "wake" : "cut", signal);
        return;
      case "start-autostart":
        await this.#setAutostart(updated, true, signal);
        await this.#replaceHost(updated, { ...updated, autostarts: [] });
        return;
      case "open": {
        const isCutShort = intents.evacuations.get(host)?.state === "running";
        await maintenance.endUpdate(host, (isCutShort ? run.stoppedBy : null) ?? run.requestedBy);
        return;
      }
      case "return":
        await this.#return(run, updated, signal);
    }
  }

  async #empty(run: UpdateRun, { host, packages }: UpdatedHost, actor: string): Promise<void> {
    const { maintenance, snapshot } = this.#options;
    const waiting = run.hosts.flatMap((one) => (one.phase === "waiting" ? [one.host] : []));
    const next = waiting.slice(0, (run.options.atOnce ?? 1) - 1);
    const lastChoices = [...hostsWithoutWayBack(snapshot(), host, packages), ...next];
    await maintenance.emptyForUpdate(host, actor, {
      lastChoices,
      parent: taskId("update", run.id),
      stopsLast: run.options.shutDown?.map(vmId),
    });
  }

  /**
   * True while the update waits for a silent host. VMs on it cannot return and would be left out, which a short loss of
   * the connection must not cause.
   */
  async #awaitsSilentHost({ host, since }: UpdatedHost): Promise<boolean> {
    const { refreshHosts, snapshot, intents } = this.#options;
    if (msSince(this.#options.world.clock, since) >= limits.silenceMs) return false;
    const needed = new Set([host, ...(intents.away.get(host)?.vms ?? []).map((vm) => vm.host)]);
    await refreshHosts([...needed]);
    const hasFailed = (name: HostName): boolean => (intents.failures.get(name)?.phase ?? "silent") !== "silent";
    return snapshot().hosts.some(({ name, reach }) => needed.has(name) && reach.kind !== "up" && !hasFailed(name));
  }

  async #return(run: UpdateRun, updated: UpdatedHost, signal: AbortSignal): Promise<void> {
    const { returns, unfinished } = this.#options;
    const { host } = updated;
    if (unfinished.all().some(({ source }) => source === host)) return;
    if (await this.#awaitsSilentHost(updated)) return;
    const over = (why: string | null): UpdatedHost => withoutReturn(updated, why, this.#now());
    try {
      const batch = await returns.begin(host, run.requestedBy, signal, {
        origin: "update",
        parent: taskId("update", run.id),
      });
      await this.#replaceHost(updated, batch === null ? over(null) : { ...updated, batch: batch.id });
    } catch (error) {
      if (signal.aborted || !(error instanceof TrunklineError) || error.code === "store.failed") throw error;
      const why = `the VMs of ${host} did not return: ${error.message}`;
      // Other VMs may have the same problem if the first ones cannot return.
      const isFirst = updated.returnsFailed === undefined && updated.after !== null;
      await this.#replaceHost(updated, over(why), isFirst ? why : undefined);
    }
  }
}
