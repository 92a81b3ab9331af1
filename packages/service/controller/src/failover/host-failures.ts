/**
 * Handles failed hosts. Each failure is a stored record, and a pure function calculates its next state and action.
 *
 * Invariants:
 * - The record is stored before the power is cut or a reset is requested. After a crash, the host is observed again.
 * - The VMs of a host have restart records before the host counts as off.
 * - If the host answers, earlier observations are discarded. It is queried again right before its power is cut.
 */
import { otherManager } from "@trunkline/migration";
import {
  beginFailure,
  confirmedOff,
  fencingObstacle,
  isProvenOff,
  nextFailureStep,
  noLease,
  resumedFailure,
} from "@trunkline/scheduler";
import type { FailureAction, FailureStatus, LeaseVerdict } from "@trunkline/scheduler";
import { TrunklineError, failoverTaskId, messageOf } from "@trunkline/model";
import type { HostFailure, HostName, HostProtection, Snapshot, VmId, VmSummary } from "@trunkline/model";
import { msSince, momentOf } from "@trunkline/ports";
import { Reconciler } from "../concurrency/reconciler.ts";
import type { AfterStep } from "../concurrency/reconciler.ts";
import { whyNotFenced } from "./why-not-fenced.ts";
import { hasStartedSince } from "../hosts/host-uptime.ts";
import type { SignsOfLife } from "../hosts/ping-from-peers.ts";
import { vmsWithMemory } from "../state/vms-with-memory.ts";
import type { FailoverOptions } from "./failover-options.ts";
import { HostLeases } from "./host-leases.ts";
import { LeaseOutages } from "./lease-outages.ts";
import { HostPowerReader } from "./host-power.ts";
import type { PowerProblem, PowerEvidence } from "./host-power.ts";
import type { LastSeenTracker } from "./last-seen-tracker.ts";
import { mayStartWithHost } from "./start-elsewhere.ts";
import { protectionOf } from "./protection.ts";
import type { FencingDryRun } from "./protection.ts";
import type { VmRestarts } from "./vm-restarts.ts";
import { Witnesses } from "./witnesses.ts";
import { failoverLimits } from "./limits.ts";
import { endsUnobservedRun, runsUnobserved, withUnobserved } from "./unobserved-vms.ts";
import { lostWithHost, ran } from "./stops.ts";

const limits = {
  failurePollMs: 2_000,
  /** Time within which the snapshot shows a host that has answered as reachable again. */
  staleSnapshotMs: 20_000,
} as const;

export interface HostFailuresOptions extends FailoverOptions {
  readonly seen: LastSeenTracker;
  readonly restarts: VmRestarts;
}

interface OthersAnswer {
  readonly word: Pick<PowerEvidence, "power" | "why">;
  readonly life: SignsOfLife;
  readonly lease: LeaseVerdict;
}

const whileAnswering: OthersAnswer = {
  word: { power: "on", why: "libvirt on the host answers" },
  life: { signs: [], witnesses: 0, whyBlind: null },
  lease: noLease,
};

const soon = { waitMs: limits.failurePollMs } as const;

export class HostFailures {
  readonly #options: HostFailuresOptions;
  readonly #loop: Reconciler<HostName>;
  readonly #power: HostPowerReader;
  readonly leases: HostLeases;
  readonly #outages: LeaseOutages;
  readonly #witnesses: Witnesses;
  /** Error of the last power command to each host. Null if the command succeeded. */
  readonly #given = new Map<HostName, FailureStatus["refusal"]>();

  /** When each host last ended its failure by an answer, while the snapshot still showed the host as silent. */
  readonly #answered = new Map<HostName, { readonly silentSince: string; readonly at: string }>();
  readonly #answerCounts = new Map<HostName, number>();

  constructor(options: HostFailuresOptions) {
    this.#options = options;
    this.#power = new HostPowerReader(
      options.world,
      options.intents.powerTrusts,
      async (host, signal) => (await vmsWithMemory(options.world, host, signal)) !== null,
    );
    const { world, intents, log } = options;
    this.leases = new HostLeases(world, intents.leases);
    this.#outages = new LeaseOutages({ world, known: intents.leases, leases: this.leases, log });
    this.#witnesses = new Witnesses(options);
    this.#loop = new Reconciler({
      clock: options.world.clock,
      step: async (host, signal) => await this.#step(host, signal),
      onFailure: (host, error) => {
        options.log.warn(`could not handle the failure of ${host}: ${messageOf(error)}`, { host });
        return soon;
      },
    });
  }

  async start(): Promise<void> {
    const { intents, world, snapshot } = this.#options;
    const known = new Set(world.inventory.hosts.map(({ name }) => name));
    const up = new Set(snapshot().hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : [])));
    for (const failure of intents.failures.all())
      if (known.has(failure.host)) {
        const at = world.clock.timestamp();
        const missed = runsUnobserved(failure) ? this.#vmsOf(failure) : [];
        const resumed = withUnobserved(resumedFailure(failure, at), missed, at);
        // The host may have returned while no controller ran, so the old confirmation is invalid.
        await intents.failures.put(up.has(failure.host) ? { ...resumed, proof: null } : resumed);
      } else await intents.failures.remove(failure.host);
    for (const part of [intents.powerTrusts, intents.leases, intents.addresses, intents.witnesses, intents.starters])
      for (const { host } of part.all()) if (!known.has(host)) await part.remove(host);
    this.#witnesses.load();
    for (const { host } of intents.failures.all()) {
      this.leases.wasSilent(host);
      void this.#loop.reconcile(host);
    }
  }

  async stop(): Promise<void> {
    await this.#loop.stop();
  }

  /** Creates records for silent hosts. Tests the power controls and witnesses of the others. */
  async observe(signal: AbortSignal): Promise<void> {
    const { snapshot, intents, config, isOffByOrder } = this.#options;
    if (this.#options.marks.whyPassive() === null)
      this.#outages.observe((host) => isOffByOrder(host) || isProvenOff(intents.failures.get(host)), signal);
    await this.leases.learn(snapshot(), (host) => intents.failures.get(host) !== undefined, signal);
    if (config.automation === "automatic") this.#witnesses.observe(signal);
    else await this.#witnesses.forget();
    if (config.automation === "off") return;
    for (const { name, reach } of snapshot().hosts) {
      if (reach.kind !== "unreachable" || intents.failures.get(name) !== undefined || isOffByOrder(name)) continue;
      const answered = this.#answered.get(name);
      const isSameSilence = answered?.silentSince === reach.since;
      // The snapshot may be older than the answer. If the silence lasts, the host has failed after the answer.
      if (isSameSilence && msSince(this.#options.world.clock, answered.at) < limits.staleSnapshotMs) continue;
      const begun = this.#begin(name);
      await intents.failures.put({ ...begun, silentSince: isSameSilence ? answered.at : reach.since });
      void this.#loop.reconcile(name);
    }
    this.#power.learn(snapshot(), signal);
  }

  /** Tests the witnesses of this healthy host at once. `protection` has the result. */
  async tryFencing(host: HostName, signal: AbortSignal): Promise<void> {
    await this.#witnesses.test(host, signal);
  }

  powerProblems(): readonly PowerProblem[] {
    return this.#power.problems();
  }

  protection(): readonly HostProtection[] {
    const { world, seen, config, snapshot } = this.#options;
    const leases = this.leases.all();
    const current = snapshot();
    const withVms = seen.all().flatMap((vm) => (ran(vm) ? [vm.host] : []));
    const open = current.hosts.filter(({ reach, maintenance }) => reach.kind === "up" && maintenance === "no");
    const used = new Set(config.automation === "automatic" ? [...withVms, ...open.map(({ name }) => name)] : []);
    return world.inventory.hosts.map(({ name: host }) => {
      const canCut = world.power(host).some(({ can }) => can.includes("cut"));
      const state = this.#power.isSilent(host) ? "silent" : this.#power.isTrusted(host) ? "trusted" : "untried";
      const fencing = used.has(host) ? this.#fencingOf(host, current) : undefined;
      return protectionOf({ host, power: canCut ? state : "none", lease: this.leases.get(host), leases, fencing });
    });
  }

  /** Predicts the conditions of a power cut or reset, for a time at which the host runs VMs. */
  #fencingOf(host: HostName, snapshot: Snapshot): FencingDryRun | "untested" {
    const test = this.#witnesses.resultOf(host);
    if (test === undefined) return "untested";
    const reach = { kind: "unreachable", since: snapshot.takenAt, why: "dry run" } as const;
    const hosts = snapshot.hosts.map((one) => (one.name === host ? { ...one, reach } : one));
    const against = this.#against(host, 1, { ...snapshot, hosts });
    return { obstacle: fencingObstacle({ ...test, against }), blindWitnesses: test.blindWitnesses };
  }

  heard(host: HostName): void {
    this.#answerCounts.set(host, this.#answerCount(host) + 1);
    if (!this.#power.isTrusted(host)) this.#power.testAgain(host);
    if (this.#options.intents.failures.get(host) !== undefined) void this.#loop.reconcile(host);
  }

  /** Queries the host again, because it may have been switched on since the last check. */
  async isOffNow(host: HostName, signal: AbortSignal): Promise<boolean> {
    const failure = this.#options.intents.failures.get(host);
    if (failure === undefined || !isProvenOff(failure)) return false;
    const [running, isOff] = await Promise.all([
      vmsWithMemory(this.#options.world, host, signal),
      this.#isProofValid(failure, signal),
    ]);
    return running === null && isOff;
  }

  async #isProofValid({ host, proof, silentSince }: HostFailure, signal: AbortSignal): Promise<boolean> {
    // A person's confirmation is enough, because a silent power control can take long to time out.
    if (proof?.by === "person") return true;
    if (proof?.by === "power") return (await this.#power.read(host, false, signal)).power === "off";
    return (await this.leases.judge(host, this.#options.snapshot(), silentSince, signal)).state === "dead";
  }

  async confirmOff(host: HostName, by: string, force: boolean, signal: AbortSignal): Promise<void> {
    const { world, intents, config, snapshot, restarts } = this.#options;
    if (config.automation === "off")
      throw new TrunklineError(
        "failover.off",
        `failover is off, so the VMs of ${host} are not restarted on other hosts`,
      );
    const alive = (why: string, hint?: string): TrunklineError =>
      new TrunklineError("failover.alive", `${host} may still be running: ${why}`, {
        details: { host },
        hint,
      });
    if ((await vmsWithMemory(this.#options.world, host, signal)) !== null) throw alive("libvirt on the host answers");
    const silentSince = intents.failures.get(host)?.silentSince ?? world.clock.timestamp();
    const [{ signs }, word, lease] = await Promise.all([
      this.#witnesses.signsOfLife(host, signal),
      this.#power.read(host, false, signal),
      this.leases.judge(host, snapshot(), silentSince, signal),
    ]);
    if (signs.length > 0) throw alive(signs.join("; "));
    if (lease.isLive === true && !force)
      throw alive(
        lease.state === "renewed" ? (lease.why ?? "it renews its lease") : "other hosts report its lease as live",
        "Wait until the lease has expired. Use --force only if you have checked on site that the host has no power.",
      );
    if (word.power === "on" && !force)
      throw alive(
        word.why,
        "Check whether the VMs of the host still run. Use --force only if you have checked on site that the host has no power.",
      );
    const failure = intents.failures.get(host) ?? this.#begin(host);
    await restarts.begin(failure, true);
    await this.#put(confirmedOff(failure, by, world.clock.timestamp()));
    void this.#loop.reconcile(host);
  }

  #begin(host: HostName): HostFailure {
    const { world, seen, moves } = this.#options;
    const moving = moves.unfinished.admitted().filter(({ source, target }) => source === host || target === host);
    const own = lostWithHost(seen.on(host)).filter((vm) => otherManager(vm, world.inventory) === undefined);
    const vms = [...new Set([...own.map(({ id }) => id), ...moving.map(({ vm }) => vm)])];
    const at = world.clock.timestamp();
    const failure = beginFailure({ host, vms, isPowerTrusted: this.#power.isTrusted(host) }, at);
    return withUnobserved(failure, this.#vmsOf(failure).filter(this.#options.mayHaveMissed), at);
  }

  /** Includes stopped VMs, because somebody may have started them unobserved. */
  #vmsOf({ host, vms }: HostFailure): readonly VmId[] {
    return [...vms, ...this.#options.seen.on(host).map(({ id }) => id)];
  }

  async #step(host: HostName, signal: AbortSignal): Promise<AfterStep> {
    const { intents, restarts } = this.#options;
    const before = intents.failures.get(host);
    if (before === undefined) return "rest";
    if (!this.#options.world.inventory.hosts.some(({ name }) => name === host)) {
      await intents.failures.remove(host);
      return "rest";
    }
    const answerCount = this.#answerCount(host);
    const { failure, action } = nextFailureStep(before, await this.#observe(before, signal));
    // The checks take seconds. The host may have returned in the meantime, or another controller may have been found.
    const isFencing = action !== null && action.kind !== "clear";
    if (isFencing && (await this.#isAlive(host, signal))) return "again";
    if (isFencing && this.#options.marks.whyPassive() !== null) return soon;
    if (this.#answerCount(host) !== answerCount || intents.failures.get(host) !== before) return "again";
    if (failure === null) {
      await this.#end(before);
      return "rest";
    }
    const wasOff = before.phase === "fenced" || before.phase === "emptied";
    if (!wasOff && before.phase !== failure.phase && (failure.phase === "fenced" || failure.phase === "returning"))
      await restarts.begin(failure, failure.phase === "fenced");
    if (JSON.stringify(failure) !== JSON.stringify(before)) await this.#put(failure);
    if (action !== null) await this.#carryOut(failure, action, signal);
    if (failure.phase !== before.phase) return "again";
    return failure.phase === "emptied" ? { waitMs: failoverLimits.failureCooldownMs } : soon;
  }

  #answerCount(host: HostName): number {
    return this.#answerCounts.get(host) ?? 0;
  }

  async #isAlive(host: HostName, signal: AbortSignal): Promise<boolean> {
    const [running, { signs }] = await Promise.all([
      vmsWithMemory(this.#options.world, host, signal),
      this.#witnesses.signsOfLife(host, signal),
    ]);
    return running !== null || signs.length > 0;
  }

  async #observe(failure: HostFailure, signal: AbortSignal): Promise<FailureStatus> {
    const { world, config, restarts } = this.#options;
    const { host, phase } = failure;
    const enough = new AbortController();
    const ask = async (): Promise<OthersAnswer> =>
      await this.#askOthers(failure, AbortSignal.any([signal, enough.signal]));
    // Queries run in parallel, because a host without power causes a timeout for each. An answer from libvirt aborts
    // the others.
    const asked = phase === "returning" ? undefined : ask();
    asked?.catch(() => undefined);
    const running = await vmsWithMemory(world, host, signal);
    const answers = running !== null;
    if (answers) await this.leases.hasAnswered(host);
    else this.leases.wasSilent(host);
    if (answers) enough.abort();
    const { word, life, lease } = answers ? whileAnswering : await (asked ?? ask());
    return {
      ...momentOf(world.clock),
      automation: config.automation,
      answers,
      hasRestarted: answers && (await this.#hasRestarted(failure, running, signal)),
      power: word.power,
      powerWhy: word.why,
      controls: world.power(host),
      ...life,
      lease,
      against:
        this.#against(host, failure.vms.filter((vm) => this.#mayRun(vm)).length) ?? this.#options.marks.whyPassive(),
      refusal: this.#given.get(host) ?? null,
      waiting: restarts.waitingOf(host),
      oldCopies: restarts.oldCopies.on(host).length,
    };
  }

  async #askOthers({ host, silentSince, orders }: HostFailure, signal: AbortSignal): Promise<OthersAnswer> {
    const { world, snapshot } = this.#options;
    // Renewals before a power cut do not show that the host still runs.
    const since = orders.findLast(({ isRefused }) => !isRefused)?.at ?? silentSince;
    const poll = async (): Promise<SignsOfLife> => await this.#witnesses.signsOfLife(host, signal);
    let polledMs = 0;
    const polling = poll().finally(() => {
      polledMs = world.clock.nowMs();
    });
    const [word, first, lease] = await Promise.all([
      this.#power.read(host, false, signal),
      polling,
      this.leases.judge(host, snapshot(), since, signal),
    ]);
    // The power control may have taken long to time out. The pings are then outdated.
    const life = world.clock.nowMs() - polledMs > limits.failurePollMs ? await poll() : first;
    return { word, lease, life };
  }

  /** True if VMs of the host wait for a restart, the host has rebooted, or none of its unhandled VMs kept running. */
  async #hasRestarted(failure: HostFailure, running: readonly VmSummary[], signal: AbortSignal): Promise<boolean> {
    const { world, config, restarts, moves } = this.#options;
    const { host, vms, silentSince } = failure;
    if (restarts.waitingOf(host) > 0) return true;
    if (config.automation !== "automatic") return false;
    const own = vms.filter((vm) => !restarts.isHandled(vm, failure) && this.#mayRun(vm));
    if (own.every((vm) => holds(running, vm))) return false;
    if ((await hasStartedSince(world, host, silentSince, signal)) === true) return true;
    // VMs with autostart and migrating VMs do not prove that the host kept running.
    const moving = new Set(moves.unfinished.admitted().map(({ vm }) => vm));
    for (const vm of own)
      if (holds(running, vm) && !moving.has(vm) && !(await mayStartWithHost(this.#options, vm))) return false;
    return true;
  }

  /** A host whose VMs have all stopped before it fell silent is shutting down or rebooting, so its power stays on. */
  #mayRun(vm: VmId): boolean {
    const { seen, intents } = this.#options;
    const { power, stop } = seen.get(vm) ?? {};
    const hasShutDown = power === "shutoff" && (stop?.cause === "orderly" || stop?.cause === "host");
    return !hasShutDown || intents.restarts.get(vm)?.phase === "starting";
  }

  #against(host: HostName, vms: number, snapshot = this.#options.snapshot()): string | null {
    const { intents, isOffByOrder } = this.#options;
    return whyNotFenced({
      host,
      snapshot,
      failures: intents.failures.all(),
      vms,
      isOffByOrder,
    });
  }

  async #carryOut({ host }: HostFailure, action: FailureAction, signal: AbortSignal): Promise<void> {
    const { log, restarts } = this.#options;
    if (action.kind === "clear") {
      await restarts.oldCopies.clear(host, signal);
      return;
    }
    try {
      if (action.kind === "reset") {
        log.warn(`${action.by} asks ${host} through the storage to reset itself`, { host });
        await this.leases.reset(host, action.by, signal);
      } else {
        log.warn(`cutting the power of ${host} with ${action.method}`, { host });
        await this.#power.cut(host, action.method, signal);
      }
      this.#given.set(host, null);
    } catch (error) {
      if (signal.aborted) throw error;
      const isSure = error instanceof TrunklineError && error.code !== "power.unreachable";
      this.#given.set(host, { why: messageOf(error), isSure });
    }
  }

  async #end(failure: HostFailure): Promise<void> {
    const { host, phase } = failure;
    const { intents, moveEvents, log } = this.#options;
    const reach = this.#options.snapshot().hosts.find(({ name }) => name === host)?.reach;
    if (reach?.kind === "unreachable")
      this.#answered.set(host, { silentSince: reach.since, at: this.#options.world.clock.timestamp() });
    const [away, stepOf] = [intents.away.get(host), failoverTaskId(failure)];
    if (away?.failover === stepOf) await intents.away.put({ ...away, since: this.#options.world.clock.timestamp() });
    await intents.failures.remove(host);
    this.#given.delete(host);
    if (phase === "silent") return;
    log.info(`${host} is running again`, { host });
    await moveEvents.publish({ kind: "host-failure", host, phase: "up", why: null, stepOf });
  }

  async #put(failure: HostFailure): Promise<void> {
    const { intents, world } = this.#options;
    const [before, now] = [intents.failures.get(failure.host), momentOf(world.clock)];
    const missed = before !== undefined && endsUnobservedRun(before, failure, now) ? this.#vmsOf(failure) : [];
    await intents.failures.put(withUnobserved(failure, missed, now.at));
    if (failure.phase !== "fencing") this.#given.delete(failure.host);
  }
}

const holds = (vms: readonly VmSummary[], id: VmSummary["id"]): boolean => vms.some((vm) => vm.id === id);
