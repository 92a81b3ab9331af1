/**
 * Decides which hosts to wake and which to put into standby, and explains why the others stay as they are. Each change is
 * tried in a simulation of the whole cluster with the score of load balancing. Current demand is enough to wake a host.
 * A host sleeps only if recent demand and the forecast for the coming hours allow it. Pure: no host is queried.
 *
 * INVARIANTS
 * - After all actions, the awake hosts can carry the expected demand, even if `failoverHosts` of them fail.
 * - A plan that wakes a host puts no other host to sleep.
 * - Only hosts that woke successfully the last time are put to sleep.
 */
import { otherManager, otherManagerText } from "@trunkline/migration";
import { calendar } from "@trunkline/model";
import type {
  FleetFigures,
  HeldHost,
  HostName,
  HostObservation,
  PowerAction,
  PowerPlan,
  Snapshot,
  StandbyReason,
  StandbyPhase,
  Moment,
  Timeline,
} from "@trunkline/model";
import { clusterOf } from "../balance/cluster.ts";
import type { BalanceCluster, ClusterInput } from "../balance/cluster.ts";
import { limits } from "../limits.ts";
import { Fleet, maxMemoryRatio } from "./fleet.ts";
import type { FleetDemand } from "./fleet.ts";
import { isExpectedAwake } from "./expected-awake.ts";
import type { Outlook } from "./outlook.ts";
import { wattsOf } from "./settings.ts";
import type { PoweredHost, PowerFigures, PowerSettings } from "./settings.ts";
import { WhatIf } from "./what-if.ts";
import { whyAwake, whyNotWoken } from "./why-not.ts";
import { worthOf } from "./worth.ts";
import { RestartRoom } from "./restart-room.ts";
import { withGroups } from "../balance/vm-groups.ts";
import { asIfAwake } from "../host/availability.ts";
import { minGainByThreshold } from "../balance/rounds.ts";

export interface PowerInput extends ClusterInput {
  readonly settings: PowerSettings;
  readonly outlook: Outlook;
  /** Absent in plans without a controller. */
  readonly timeline?: Timeline;
  readonly hosts: ReadonlyMap<HostName, PoweredHost>;
  /** Reason to keep all hosts awake, such as the schedule; null: none. */
  readonly allAwake: string | null;
  /** Set while VMs wait for a host. No host enters standby then. */
  readonly waiting?: string | undefined;
}

export function planPower(input: PowerInput): PowerPlan {
  return new Planner(input).plan();
}

/**
 * Why this host must stay on, whether or not it accepts VMs; null: it may be turned off. Checked again before turning
 * it off.
 */
export function whyNotWithout(input: PowerInput, host: HostName): string | null {
  return new Planner(input).whyNotWithout(host);
}

/** Replaces the advice to test the host, because the test would be refused. */
const untestable = (refusal: string): StandbyReason => ({
  kind: "not-proven",
  message: `it has never been woken successfully, and cannot be tested at the moment: ${refusal}`,
});

class Planner {
  readonly #input: PowerInput;
  readonly #cluster: BalanceCluster;
  readonly #fleet: Fleet;
  readonly #restarts: RestartRoom;
  readonly #now: Moment;
  readonly #actions: PowerAction[] = [];
  readonly #held = new Map<HostName, StandbyReason>();
  /** Hosts with VMs of another management system, running or not, and the reason to keep them awake. */
  readonly #managed: ReadonlyMap<HostName, string>;

  constructor(input: PowerInput) {
    this.#input = input;
    this.#now = { at: input.snapshot.takenAt, timeline: input.timeline ?? calendar };
    this.#managed = managedHosts(input.snapshot);
    const hosts = input.snapshot.hosts.map((host) => this.#asIfAwake(host));
    this.#cluster = withGroups(clusterOf({ ...input, snapshot: { ...input.snapshot, hosts } }), new Map());
    this.#restarts = new RestartRoom(input.snapshot, input.arrivals, input.settings.failoverHosts);
    const awake = this.#cluster.hosts.map(({ name, closed }) => closed === null && this.#phaseOf(name) === "awake");
    this.#fleet = new Fleet(this.#cluster.hosts, awake, input.settings);
  }

  #ageMs(since = longAgo): number {
    return this.#now.timeline.msBetween(since, this.#now.at);
  }

  whyNotWithout(name: HostName): string | null {
    const { hosts, outlook } = this.#input;
    const needed = hosts.get(name)?.needed;
    if (needed?.kind === "needed") return needed.message;
    const managed = this.#managed.get(name);
    if (managed !== undefined) return managed;
    const host = this.#cluster.hosts.findIndex((known) => known.name === name);
    return this.#fleet.shortage(this.#demand(outlook.soonThreads), host)?.message ?? null;
  }

  plan(): PowerPlan {
    const { outlook, settings, snapshot } = this.#input;
    const before = this.#figures(this.#whatIf(outlook.soonThreads));
    // The plan changes the simulated hosts, so this comes first.
    const refusals = new Map(
      snapshot.hosts.map(({ name }) => [name, this.#phaseOf(name) === "awake" ? this.whyNotWithout(name) : null]),
    );
    const woken = this.#wake();
    const after = woken ?? this.#putToSleep();
    for (const { name } of this.#cluster.hosts) this.#explain(name);
    return {
      takenAt: snapshot.takenAt,
      automation: settings.automation,
      outlook: {
        nowThreads: outlook.nowThreads,
        soonThreads: outlook.soonThreads,
        laterThreads: outlook.laterThreads,
        riseThreads: outlook.riseThreads,
        basis: outlook.basis,
      },
      before,
      after: after === undefined ? before : this.#figures(after),
      actions: this.#actions,
      held: [...this.#held].map(([host, reason]): HeldHost => {
        const refusal = refusals.get(host) ?? null;
        const known = reason.kind === "not-proven" && refusal !== null ? untestable(refusal) : reason;
        return { host, phase: this.#phaseOf(host), reason: known, refusal };
      }),
      assumptions: [],
    };
  }

  #wake(): WhatIf | undefined {
    const { outlook, allAwake } = this.#input;
    const asleep = this.#cluster.hosts.flatMap(({ name }, host) => (this.#phaseOf(name) === "asleep" ? [host] : []));
    const demand = this.#demand(outlook.soonThreads);
    const trial = this.#whatIf(outlook.soonThreads);
    // Waking hosts count as awake, so that no other host is woken for the same demand.
    for (const [host, { name }] of this.#cluster.hosts.entries()) {
      if (!isExpectedAwake(this.#input.hosts.get(name), this.#now)) continue;
      this.#fleet.set(host, true);
      trial.fill(host);
      this.#restarts.wake(name);
    }
    const able = asleep.filter((host) => this.#canWake(host)).toSorted((one, other) => this.#byWake(one, other));
    let count = 0;
    for (const host of able) {
      const reason = this.#whyNeeded(host) ?? this.#whyWake(demand, trial, host, allAwake);
      if (reason === undefined) continue;
      this.#fleet.set(host, true);
      this.#restarts.wake(this.#nameOf(host));
      const vms = trial.fill(host);
      const { figures } = this.#poweredAt(host);
      const costsJ = (wattsOf(figures, 1) * figures.wakeMs) / msPerS;
      this.#actions.push({ ...noSavings, host: this.#nameOf(host), action: "wake", reason, costsJ, vms });
      count += 1;
    }
    const isShort = allAwake === null && this.#fleet.shortage(demand) !== undefined;
    return count > 0 || isShort ? trial : undefined;
  }

  /** Returns a reason if another device needs this host and no awake host can replace it. */
  #whyNeeded(host: number): StandbyReason | undefined {
    const needed = this.#input.hosts.get(this.#nameOf(host))?.needed;
    return needed?.kind === "needed" ? { kind: "needed", message: needed.message } : undefined;
  }

  #whyWake(demand: FleetDemand, trial: WhatIf, host: number, allAwake: string | null): StandbyReason | undefined {
    if (allAwake !== null) return { kind: "schedule", message: allAwake };
    const shortage = this.#fleet.shortage(demand);
    if (shortage !== undefined) return shortage;
    return this.#restarts.whyWake(this.#nameOf(host)) ?? this.#whyRelieve(trial, host);
  }

  /**
   * A single host can be overloaded while the cluster has enough capacity. Waking a host helps if no awake host can
   * take its VMs.
   */
  #whyRelieve(trial: WhatIf, woken: number): StandbyReason | undefined {
    const { awake } = this.#fleet;
    for (const [host, { name }] of this.#cluster.hosts.entries()) {
      const ratio = trial.cpuRatioOf(host);
      if (awake[host] !== 1 || ratio <= this.#maxHostCpuRatio) continue;
      const others = this.#leastBusyExcept(trial, host);
      if (others >= 0 && trial.gainOf(host, others) >= minReliefGain) continue;
      awake[woken] = 1;
      const gain = trial.gainOf(host, woken);
      awake[woken] = 0;
      if (gain < minReliefGain) continue;
      const message = `the CPU demand on ${name} is ${Math.round(ratio * 100)} % of its threads, and no other awake host can take enough of it`;
      return { kind: "relief", message };
    }
    return undefined;
  }

  #leastBusyExcept(trial: WhatIf, excluded: number): number {
    let [best, least] = [-1, Infinity];
    for (const host of this.#cluster.hosts.keys())
      if (host !== excluded && this.#fleet.awake[host] === 1 && trial.cpuRatioOf(host) < least)
        [best, least] = [host, trial.cpuRatioOf(host)];
    return best;
  }

  #putToSleep(): WhatIf | undefined {
    const { outlook, settings, allAwake } = this.#input;
    const woken = this.#justWoken();
    if (woken !== undefined) {
      for (const { name } of this.#cluster.hosts) if (this.#phaseOf(name) === "awake") this.#held.set(name, woken);
      return undefined;
    }
    const demand = this.#demand(outlook.laterThreads + sleepMargin * outlook.riseThreads);
    const busyRatio = demand.threads / Math.max(1, this.#fleet.threads);
    const open = this.#cluster.hosts.flatMap(({ name }, host) => {
      if (this.#fleet.awake[host] !== 1) return [];
      const why = this.#whyNeverSleeps(name, host, busyRatio, allAwake);
      if (why !== undefined) this.#held.set(name, why);
      return why === undefined ? [host] : [];
    });
    if (open.length === 0) return undefined;
    const trial = this.#whatIf(outlook.laterThreads);
    const load = this.#memoryByHost();
    for (const host of open.toSorted((one, other) => (load[one] ?? 0) - (load[other] ?? 0) || one - other)) {
      const name = this.#nameOf(host);
      const why = this.#tryToSleep(trial, host, demand);
      if (why !== undefined) this.#held.set(name, why);
      if (this.#actions.length >= limits.powerActions) break;
      if (demand.threads / Math.max(1, this.#fleet.threads) >= settings.lowRatio) break;
    }
    return this.#actions.length === 0 ? undefined : trial;
  }

  /** Rising demand may continue to rise, so no host enters standby for a while after another one woke. */
  #justWoken(): StandbyReason | undefined {
    const { hosts, settings, waiting } = this.#input;
    if (waiting !== undefined) return { kind: "under-way", message: waiting };
    for (const { host, standby } of hosts.values()) {
      // A failed network check lasts until a person repairs the network, so the plan does not wait for that host.
      if (standby?.phase === "waking" || (standby?.phase === "checking" && standby.why === null))
        return {
          kind: "under-way",
          message: `${host} is being woken; no other host enters standby until it is ready`,
        };
      const wokeMs = this.#ageMs(standby?.lastExit?.at);
      if (standby?.lastExit?.outcome !== "succeeded" || wokeMs >= settings.sleepWindowMs) continue;
      const minutes = [wokeMs, settings.sleepWindowMs].map((ms) => Math.round(ms / 60_000));
      return {
        kind: "rested",
        message: `${host} ${minutes[0] === 0 ? "has just woken" : `woke ${minutes[0]} min ago`}; no host enters standby within ${minutes[1]} min`,
      };
    }
    return undefined;
  }

  /** @returns why the host stays awake; undefined: the plan puts it to sleep. */
  #tryToSleep(trial: WhatIf, host: number, demand: FleetDemand): StandbyReason | undefined {
    const { outlook, settings } = this.#input;
    const shortage = this.#fleet.shortage(demand, host);
    if (shortage !== undefined) return shortage;
    this.#fleet.set(host, false);
    const emptied = trial.empty(host);
    if (emptied.kind === "held") {
      this.#fleet.set(host, true);
      return { kind: "evacuation", message: `${emptied.vm} cannot leave: ${emptied.why}` };
    }
    const { figures } = this.#poweredAt(host);
    const worth = worthOf({
      figures,
      movedMiB: emptied.memoryMiB,
      leftThreads: this.#fleet.threads,
      highRatio: settings.highRatio,
      steps: outlook.steps,
      leastMs: limits.shortestSleepMs,
    });
    const why = whyNotWorth(worth, this.#fleet.threads) ?? this.#restarts.tryToSleep(this.#nameOf(host), emptied.moves);
    if (why !== undefined) {
      emptied.undo();
      this.#fleet.set(host, true);
      return why;
    }
    const busy = `${Math.round((100 * demand.threads) / Math.max(1, this.#fleet.threads))} %`;
    const reason = {
      kind: "idle",
      message: `without it, the others are ${busy} busy with the expected demand`,
    } as const;
    this.#actions.push({ host: this.#nameOf(host), action: "standby", reason, vms: emptied.moves.length, ...worth });
    return undefined;
  }

  #whyNeverSleeps(name: HostName, host: number, busyRatio: number, allAwake: string | null): StandbyReason | undefined {
    const { settings } = this.#input;
    if (allAwake !== null) return { kind: "schedule", message: allAwake };
    const hostReason = whyAwake(this.#input.hosts.get(name), settings, this.#now);
    if (hostReason !== undefined) return hostReason;
    const managed = this.#managed.get(name);
    if (managed !== undefined) return { kind: "evacuation", message: managed };
    const held = this.#cluster.left.find((left) => left.host === host);
    if (held !== undefined) return { kind: "evacuation", message: `${held.vm.name} is not migrated: ${held.why}` };
    if (busyRatio < settings.lowRatio) return undefined;
    const [ratio, low] = [busyRatio, settings.lowRatio].map((each) => `${Math.round(each * 100)} %`);
    const message = `the awake hosts are ${ratio} busy with the expected demand; below ${low}, some may enter standby`;
    return { kind: "load", message };
  }

  #explain(name: HostName): void {
    if (this.#held.has(name) || this.#actions.some(({ host }) => host === name)) return;
    const powered = this.#input.hosts.get(name);
    const phase = this.#phaseOf(name);
    const observed = this.#input.snapshot.hosts.find((host) => host.name === name);
    const closed = this.#cluster.hosts.find((host) => host.name === name)?.closed ?? null;
    if (phase === "asleep") this.#held.set(name, whyNotWoken(powered) ?? notNeeded);
    else if (phase !== "awake") this.#held.set(name, { kind: "under-way", message: `it is ${phaseText[phase]}` });
    else if (closed !== null || observed?.reach.kind !== "up")
      this.#held.set(name, { kind: "unknown-state", message: closed ?? `${name} does not answer` });
    else this.#held.set(name, this.#actions.some(({ action }) => action === "wake") ? wakesOthers : betterOthers);
  }

  /** Counts every host that is on, also one that accepts no VMs: it uses power, and its VMs still run there. */
  #figures(trial: WhatIf): FleetFigures {
    const { outlook } = this.#input;
    const on = { hosts: 0, threads: 0, memoryMiB: 0 };
    let watts = 0;
    for (const [host, { name, threads, assignableMiB }] of this.#cluster.hosts.entries()) {
      const { figures } = this.#poweredAt(host);
      const isOn = this.#fleet.awake[host] === 1 || this.#isOnButClosed(name);
      watts += isOn ? wattsOf(figures, trial.cpuRatioOf(host)) : figures.asleepWatts;
      if (!isOn) continue;
      on.hosts += 1;
      on.threads += threads;
      on.memoryMiB += assignableMiB;
    }
    return {
      awakeHosts: on.hosts,
      cpuRatio: on.threads === 0 ? 0 : outlook.nowThreads / on.threads,
      memoryRatio: on.memoryMiB === 0 ? 0 : this.#demand(0).memoryMiB / on.memoryMiB,
      score: trial.score(),
      watts,
    };
  }

  /** A silent host counts as on, because its VMs count, too. */
  #isOnButClosed(name: HostName): boolean {
    const phase = this.#phaseOf(name);
    const isPlannedOff = this.#actions.some(({ host, action }) => host === name && action === "standby");
    return !isPlannedOff && (phase === "awake" || phase === "emptying" || phase === "checking");
  }

  #whatIf(threads: number): WhatIf {
    const factor = threads / Math.max(epsilon, this.#input.outlook.nowThreads);
    return new WhatIf(this.#cluster, this.#fleet.awake, Math.max(1, factor), this.#maxHostCpuRatio, maxMemoryRatio);
  }

  /** Maximum CPU use of a single host. It may be far above the mean. */
  get #maxHostCpuRatio(): number {
    return (1 + this.#input.settings.highRatio) / 2;
  }

  #demand(threads: number): FleetDemand {
    return { threads, riseThreads: this.#input.outlook.riseThreads, memoryMiB: this.#cluster.assignedMiB };
  }

  #memoryByHost(): Float64Array {
    const sums = new Float64Array(this.#cluster.hosts.length);
    for (const { host, memoryMiB } of this.#cluster.vms) sums[host] = (sums[host] ?? 0) + memoryMiB;
    return sums;
  }

  #canWake(host: number): boolean {
    return whyNotWoken(this.#input.hosts.get(this.#nameOf(host))) === undefined;
  }

  /**
   * Sorts hosts to wake: first those that wake without an operator, then those that slept least often today, then those
   * with the most threads per watt. Equal hosts take turns.
   */
  #byWake(one: number, other: number): number {
    const manual = (host: number): number =>
      Number(this.#input.hosts.get(this.#nameOf(host))?.automation !== "automatic");
    const slept = (host: number): number => this.#input.hosts.get(this.#nameOf(host))?.standby?.slept.length ?? 0;
    const sinceMs = (host: number): number => -this.#ageMs(this.#input.hosts.get(this.#nameOf(host))?.standby?.since);
    const threadsPerWatt = (host: number): number =>
      (this.#cluster.hosts[host]?.threads ?? 0) / Math.max(1, this.#poweredAt(host).figures.peakWatts);
    return (
      manual(one) - manual(other) ||
      slept(one) - slept(other) ||
      threadsPerWatt(other) - threadsPerWatt(one) ||
      sinceMs(one) - sinceMs(other) ||
      one - other
    );
  }

  #poweredAt(host: number): { readonly figures: PowerFigures } {
    return this.#input.hosts.get(this.#nameOf(host)) ?? { figures: unknownFigures };
  }

  #nameOf(host: number): HostName {
    return this.#cluster.hosts[host]?.name ?? ("" as HostName);
  }

  #phaseOf(host: HostName): StandbyPhase {
    return this.#input.hosts.get(host)?.standby?.phase ?? "awake";
  }

  #asIfAwake(host: HostObservation): HostObservation {
    const powered = this.#input.hosts.get(host.name);
    const standby = powered?.standby;
    if (host.figures === null || standby === undefined) return host;
    if (standby.phase !== "asleep" && !isExpectedAwake(powered, this.#now)) return host;
    return standby.staysInMaintenance ? { ...asIfAwake(host), maintenance: host.maintenance } : asIfAwake(host);
  }
}

function managedHosts({ vms, inventory }: Snapshot): ReadonlyMap<HostName, string> {
  const hosts = new Map<HostName, string>();
  for (const vm of vms) {
    const manager = otherManager(vm, inventory);
    if (manager === undefined || hosts.has(vm.host)) continue;
    hosts.set(vm.host, `${vm.name} cannot leave: ${otherManagerText(manager)}`);
  }
  return hosts;
}

/** A sleep must save more energy than it costs, and leave hardly any demand unmet. */
function whyNotWorth(
  { savesJ, costsJ, sleepMs, riskThreadS }: ReturnType<typeof worthOf>,
  threads: number,
): StandbyReason | undefined {
  const minutes = Math.round(sleepMs / 60_000);
  const kilojoules = (joules: number): string => `${Math.round(joules / 1_000)} kJ`;
  if (sleepMs < limits.shortestSleepMs || savesJ < costsJ * minSavingsRatio)
    return {
      kind: "worth",
      message: `it would be needed again in ${minutes} min; standby saves ${kilojoules(savesJ)} and costs ${kilojoules(costsJ)}`,
    };
  const maxRiskThreadS = (threads * Math.min(sleepMs, limits.sleepRiskMs) * maxUnmetShare) / msPerS;
  if (riskThreadS <= maxRiskThreadS) return undefined;
  const message = `before it could be woken again, VMs might lack ${riskThreadS.toFixed(1)} thread-seconds of CPU time; the maximum is ${maxRiskThreadS.toFixed(1)}`;
  return { kind: "forecast", message };
}

const phaseText: Readonly<Record<StandbyPhase, string>> = {
  awake: "awake",
  emptying: "being emptied before its standby",
  "turning-off": "being turned off",
  asleep: "asleep",
  waking: "being woken",
  checking: "awake, and its network is being checked",
  lost: "not answering after an attempt to wake it",
};

const notNeeded: StandbyReason = { kind: "not-needed", message: "the awake hosts are sufficient" };
const betterOthers: StandbyReason = { kind: "not-needed", message: "other hosts are easier to put into standby" };
const wakesOthers: StandbyReason = { kind: "load", message: "other hosts are being woken" };
const noSavings = { sleepMs: null, savesJ: 0, riskThreadS: 0 } as const;
const unknownFigures: PowerFigures = { idleWatts: 0, peakWatts: 0, asleepWatts: 0, wakeMs: 0 };

const longAgo = "1970-01-01T00:00:00.000Z";
const msPerS = 1_000;
const epsilon = 1e-9;
/** Minimum gain of the score. Load balancing requires the same gain for a move at its default threshold. */
const minReliefGain = minGainByThreshold[3];
/** Share of a sudden rise that must not wake the host again. The more the demand jumps, the later hosts sleep (`bench traces`). */
const sleepMargin = 0.25;
const minSavingsRatio = 2;
const maxUnmetShare = 0.0001;
