/** Runs the power planner, evacuations and the balancer like the controller, for a simulated cluster. */
import { readConfig } from "@trunkline/config";
import { controllerLimits } from "@trunkline/controller";
import { cpuDemandRatio } from "@trunkline/model";
import type { HostName, HostStandby, PowerAction, Snapshot, StandbyPhase } from "@trunkline/model";
import { LoadHistory, noPrediction, outlookOf, placeVms, planPower, Rooms } from "@trunkline/scheduler";
import type { DemandHistory, PoweredHost, PowerFigures, PowerSettings } from "@trunkline/scheduler";
import { hostNumber, indexOfHost, indexOfVm } from "../cluster-snapshot.ts";
import { OurPolicy, policyInput } from "../drs-day/our-policy.ts";
import type { MovingCluster } from "../drs-day/our-policy.ts";

const { watchMs } = readConfig().balance;

export interface PowerManagerOptions {
  /** undefined: all hosts stay on. */
  readonly settings: PowerSettings | undefined;
  readonly hosts: readonly { readonly figures: PowerFigures; readonly isAsleep?: boolean }[];
  readonly demand: DemandHistory;
  readonly emptiedAtOnce: number;
}

export class PowerManager {
  readonly wakes: number[];
  plans = 0;
  planMs = 0;
  readonly #cluster: MovingCluster;
  readonly #options: PowerManagerOptions;
  readonly #loads = LoadHistory.forBalance(watchMs);
  readonly #recent = new LoadHistory(controllerLimits.powerWatchMs);
  readonly #balance = new OurPolicy("demand");
  readonly #hosts: PoweredHostWithStandby[];

  constructor(cluster: MovingCluster, options: PowerManagerOptions) {
    this.#cluster = cluster;
    this.#options = options;
    this.wakes = options.hosts.map(() => 0);
    this.#hosts = options.hosts.map(({ figures, isAsleep }, index) => {
      const host = hostNumber(index);
      const standby = { ...provenHost(host), phase: isAsleep === true ? "asleep" : "awake" } as const;
      const abilities = { automation: "automatic", hasPowerControl: true, needed: null } as const;
      return { host, standby, figures, services: { kind: "nothing" }, ...abilities };
    });
  }

  phaseOf(host: number): StandbyPhase {
    return this.#hosts[host]?.standby.phase ?? "awake";
  }

  observe(observed: Snapshot): void {
    this.#loads.add(observed);
    this.#recent.add(observed);
    this.#options.demand.add(Date.parse(observed.takenAt), demandOf(observed));
  }

  /** Wakes hosts, and requests the moves that empty others. */
  manage(observed: Snapshot): void {
    const { settings } = this.#options;
    this.observe(observed);
    this.#advance(observed);
    if (settings === undefined) return;
    this.#plan(this.#recent.smooth(this.#withPower(observed)), settings);
    // Hosts without VMs, and those that need no time to wake, change their phase at once.
    this.#advance(observed);
    this.#empty(this.#withPower(observed));
  }

  balance(observed: Snapshot): void {
    if (this.#cluster.isMoving) return;
    this.#cluster.request(this.#balance.plan(policyInput(this.#withPower(observed), this.#loads, this.#cluster)));
  }

  #plan(snapshot: Snapshot, settings: PowerSettings): void {
    const before = performance.now();
    const outlook = outlookOf({
      history: this.#options.demand,
      nowThreads: demandOf(snapshot),
      wakeMs: Math.max(...this.#hosts.map(({ figures }) => figures.wakeMs)),
      sleepWindowMs: settings.sleepWindowMs,
    });
    const hosts = new Map(this.#hosts.map((one) => [one.host, one]));
    const input = { snapshot, settings, outlook, hosts, arrivals: [], resting: new Map(), allAwake: null };
    const { actions } = planPower(input);
    this.planMs += performance.now() - before;
    this.plans += 1;
    let emptying = this.#hosts.filter(({ standby }) => standby.phase === "emptying").length;
    for (const { host, action } of actions) {
      if (action === "standby" && emptying >= this.#options.emptiedAtOnce) continue;
      if (action === "standby") emptying += 1;
      this.#begin(indexOfHost(host), action, snapshot.takenAt);
    }
  }

  #begin(host: number, action: PowerAction["action"], since: string): void {
    this.#set(host, { phase: action === "standby" ? "emptying" : "waking", since });
    if (action === "wake") this.wakes[host] = (this.wakes[host] ?? 0) + 1;
  }

  #advance({ vms, takenAt: at }: Snapshot): void {
    const occupied = new Set(vms.map(({ host }) => host));
    for (const [index, { standby, figures }] of this.#hosts.entries()) {
      const { phase, host, slept, since } = standby;
      if (phase === "emptying" && !occupied.has(host) && !this.#cluster.isMoving)
        this.#set(index, { phase: "asleep", since: at, slept: [...slept.filter((each) => isToday(each, at)), at] });
      if (phase !== "waking" || Date.parse(at) - Date.parse(since) < figures.wakeMs) continue;
      const lastExit = { outcome: "succeeded", at, tookMs: figures.wakeMs, method: "ipmi", why: null } as const;
      this.#set(index, { phase: "awake", since: at, lastExit });
    }
  }

  #empty(observed: Snapshot): void {
    if (this.#cluster.isMoving) return;
    const leaving = observed.vms.filter(({ host }) => this.phaseOf(indexOfHost(host)) === "emptying");
    if (leaving.length === 0) return;
    const { moves } = placeVms(
      leaving,
      () => new Rooms(observed, [], leaving),
      () => ({ checks: [], predicted: noPrediction }),
    );
    this.#cluster.request(moves.map(({ vm, target }) => ({ vm: indexOfVm(vm), target: indexOfHost(target) })));
  }

  #withPower(snapshot: Snapshot): Snapshot {
    const reach = { kind: "unreachable", since: snapshot.takenAt, why: "it sleeps" } as const;
    return {
      ...snapshot,
      hosts: snapshot.hosts.map((host, index) => {
        const phase = this.phaseOf(index);
        if (phase === "awake") return host;
        return phase === "emptying" ? { ...host, maintenance: "entering" } : { ...host, maintenance: "in", reach };
      }),
    };
  }

  #set(host: number, change: Partial<HostStandby>): void {
    const before = this.#hosts[host];
    if (before !== undefined) this.#hosts[host] = { ...before, standby: { ...before.standby, ...change } };
  }
}

type PoweredHostWithStandby = PoweredHost & { readonly standby: HostStandby };

const demandOf = ({ vms }: Snapshot): number => vms.reduce((sum, vm) => sum + vm.vcpus * (cpuDemandRatio(vm) ?? 0), 0);

const isToday = (at: string, now: string): boolean => Date.parse(now) - Date.parse(at) < 86_400_000;

export const provenHost = (host: HostName): HostStandby => ({
  host,
  phase: "awake",
  since: longAgo,
  asked: null,
  wakesNext: false,
  why: null,
  orders: [],
  staysInMaintenance: false,
  size: null,
  vlans: [],
  lastExit: { outcome: "succeeded", at: longAgo, tookMs: 0, method: "ipmi", why: null },
  slept: [],
  automation: null,
});

const longAgo = new Date(0).toISOString();
