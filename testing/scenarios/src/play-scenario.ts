/**
 * Plays a scenario: runs the whole controller on a simulated cluster in virtual time. The log contains the events, the
 * controller's decisions with reasons, and the final state. The log is the same for each run.
 */
import { Service } from "@trunkline/controller";
import { openStore } from "@trunkline/store";
import type { OpenStore } from "@trunkline/store";
import type { ServiceLog } from "@trunkline/ports";
import { hostName, messageOf, table } from "@trunkline/model";
import type { BalancePlan, ClusterEvent, HostPressure, MoveReport, Snapshot } from "@trunkline/model";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { SimulatedProcess, ClusterSpec } from "@trunkline/simulator";
import { firstPlaceOf } from "@trunkline/scheduler";
import type { Arrival } from "@trunkline/scheduler";
import { paths, provenRecord, simulationLimits } from "@trunkline/crash-runs";
import { forbiddenMoves, stateDifferences } from "./expectations.ts";
import type { Expectations, ObservedState } from "./expectations.ts";
import type { Scenario } from "./read-scenario.ts";
import type { ScenarioCluster, ScenarioEvent } from "./scenario-schema.ts";
import { minutesOf } from "./time-of-day.ts";

function clusterSpecOf({ cluster: { hosts, vms }, fabric }: Scenario): ClusterSpec {
  return {
    hosts: hosts.map(({ name, cpuThreads, memoryMiB, serves }, at) => ({
      name,
      cpuThreads,
      memoryMiB,
      ownCpuRatio: 0,
      power: [paths.ipmi],
      processes: serves ?? [],
      hidesProcesses: serves === undefined,
      migration: { address: `10.20.0.${at + 1}`, vlan: migrationVlan },
    })),
    switches: [
      {
        name: "switch",
        ports: hosts.map(({ name, vlans }) => ({
          name: `to-${name}`,
          vlans: { kind: "trunk", trunks: vlans === undefined ? "all" : [...vlans, migrationVlan] },
        })),
      },
    ],
    links: hosts.map(({ name, uplinkBps }) => ({
      a: { device: name, port: "up0" },
      b: { device: "switch", port: `to-${name}` },
      rateBps: uplinkBps,
      capacityBps: uplinkBps,
    })),
    vms: vms.map(({ vlan, ...vm }) => ({
      ...vm,
      nics: [{ vlans: [vlan] }],
      workingSetMiB: Math.min(vm.memoryMiB, workingSetMiB),
      dirtyRateBps,
    })),
    fabric,
  };
}

const migrationVlan = 20;
/** Low write rate of guests, so that copies end quickly. */
const workingSetMiB = 64;
const dirtyRateBps = 50e6;

export interface PlayedScenario {
  readonly log: readonly string[];
  readonly moves: readonly PlayedMove[];
  /** Violated invariants of the simulator, and must rules that are broken at the end. */
  readonly violations: readonly string[];
  /** Differences from the expectations in the options. */
  readonly unmet: readonly string[];
}

export interface PlayedMove {
  readonly atMs: number;
  readonly report: MoveReport;
}

export interface Playback {
  readonly clock: VirtualClock;
  readonly cluster: SimulatedCluster;
  readonly stopped: ReadonlySet<string>;
}

export interface PlayOptions {
  /** Seeds the identifiers and call latencies of the simulated cluster. */
  readonly seed?: number;
  readonly expected?: Expectations | undefined;
  readonly watch?: (playback: Playback) => void;
}

export async function playScenario(scenario: Scenario, options: PlayOptions = {}): Promise<PlayedScenario> {
  const clock = new VirtualClock({ epoch: `${day}T${scenario.cluster.begins}:00.000Z` });
  const store = await openStore({ path: ":memory:", clock });
  try {
    const play = new Play(scenario, clock, store, options.seed ?? 1);
    options.watch?.(play);
    return await clock.run(play.toEnd(options.expected));
  } finally {
    await store.close();
  }
}

class Play implements Playback {
  readonly clock: VirtualClock;
  readonly cluster: SimulatedCluster;
  readonly stopped = new Set<string>();
  readonly #scenario: Scenario;
  readonly #store: OpenStore;
  readonly #process: SimulatedProcess;
  readonly #service: Service;
  readonly #log: string[] = [];
  readonly #moves: PlayedMove[] = [];
  readonly #unmet: string[] = [];
  /** Hosts that stopped responding. The first answer of a host is not logged. */
  readonly #silent = new Set<string>();
  /** Hosts that lost power, unlike sleeping hosts. */
  readonly #failed = new Set<string>();

  constructor(scenario: Scenario, clock: VirtualClock, store: OpenStore, seed: number) {
    this.#scenario = scenario;
    this.#store = store;
    this.clock = clock;
    this.cluster = new SimulatedCluster({ ...clusterSpecOf(scenario), seed, clock });
    this.#process = this.cluster.connect("controller");
    const { balance, power, admission } = scenario.config;
    this.#service = new Service({
      world: this.#process.world,
      store,
      as: "service",
      observeIntervalMs: simulationLimits.simulatedObserveMs,
      maxMoves: admission.maxMoves,
      balance,
      power,
      log: this.#serviceLog(),
      onReport: (report) => {
        this.#moves.push({ atMs: clock.nowMs(), report });
      },
    });
    store.events.onAppend(({ event }) => {
      const text = event.kind === "host-reach" ? this.#reachText(event) : evacuationText(event);
      if (text !== undefined) this.#logLine(text);
    });
  }

  async toEnd(expected: Expectations | undefined): Promise<PlayedScenario> {
    const { cluster, events, config } = this.#scenario;
    // Only hosts with a successful wake test are put to sleep, so all hosts get one in the past.
    for (const { name } of cluster.hosts) await this.#store.intents.putHostRecord(provenRecord(name, longAgo));
    await this.#service.start();
    for (const rule of cluster.rules) await this.#addRule(rule);
    const states = expected?.states ?? [];
    const times = new Set([...events, ...states].map(({ at = cluster.ends }) => at));
    for (const time of [...times].toSorted()) {
      await this.#sleepUntil(time);
      for (const state of states.filter(({ at = cluster.ends }) => at === time))
        this.#unmet.push(...stateDifferences(state, await this.#state()).map((text) => `${time} ${text}`));
      for (const event of events.filter(({ at }) => at === time)) await this.#inject(event);
    }
    await this.#sleepUntil(cluster.ends);
    const { threshold, maxMoves } = config.balance;
    const plan = await this.#service.balance.plan({ threshold, maxMoves }, never);
    const placed = cluster.vms.map(({ name }) => ({ name, hosts: this.cluster.runningOn(name) }));
    this.#log.push(...endText(cluster.ends, { plan, placed }));
    await this.#service.stop(AbortSignal.abort());
    const broken = plan.rules.filter(({ level, breaches }) => level === "must" && breaches.before > 0);
    const moves = this.#moves.map(({ atMs, report: { vm, source, target } }) => ({ atMs, vm, source, target }));
    return {
      log: this.#log,
      moves: this.#moves,
      unmet: [...this.#unmet, ...(expected === undefined ? [] : forbiddenMoves(expected, moves))],
      violations: [
        ...this.cluster.violations().map(({ law, message }) => `${law}: ${message}`),
        ...broken.map(({ name }) => `rule ${name} is broken in the end`),
      ],
    };
  }

  /** Takes the places of VMs and the power of hosts from the simulator, and holds and rules from the controller. */
  async #state(): Promise<ObservedState> {
    const rules = await this.#service.rules.list(never);
    const { hosts } = this.#service.cluster.snapshot();
    return {
      vms: new Map(this.#scenario.cluster.vms.map(({ name }) => [name, this.cluster.runningOn(name)])),
      hosts: new Map(
        hosts.map(({ name, holds }) => [
          name,
          this.cluster.host(name).power === "on" ? (holds?.[0]?.kind ?? "open") : "off",
        ]),
      ),
      rules: new Map(rules.map(({ rule, state }) => [rule.name, state])),
      migrations: this.#moves.length,
    };
  }

  async #inject(event: ScenarioEvent): Promise<void> {
    if (this.#isObsolete(event)) return;
    this.#logLine(`> ${eventText(event)}`);
    switch (event.kind) {
      case "load":
        for (const [vm, threads] of Object.entries(event.cpuDemand)) this.cluster.setCpuDemand(vm, threads);
        return;
      case "host-fails":
        this.#failed.add(event.host);
        this.cluster.turnOff(event.host);
        return;
      case "host-returns":
        this.#failed.delete(event.host);
        this.cluster.turnOn(event.host);
        return;
      case "daemon-hangs":
        this.cluster.hangDaemon(event.host);
        return;
      case "daemon-answers":
        this.cluster.startDaemon(event.host);
        return;
      case "vm-starts":
        this.#startVm(event.vm, event.host);
        return;
      case "vm-stops":
        this.stopped.add(event.vm);
        this.cluster.stopVm(event.vm);
        return;
      case "lost-vms-start":
        for (const { vm, host } of restartsOf(this.#lost(), this.#scenario.cluster, this.#service.cluster.snapshot())) {
          this.#logLine(`${vm} is started on ${host}`);
          this.#startVm(vm, host);
        }
        return;
      case "maintenance-begins":
        await this.#ask(async () => await this.#service.hosts.enterMaintenance(hostName(event.host), operator));
        return;
      case "maintenance-ends":
        await this.#ask(async () => await this.#service.hosts.exitMaintenance(hostName(event.host), operator));
        return;
      case "quarantine-begins":
      case "quarantine-ends": {
        const reason = event.kind === "quarantine-begins" ? event.reason : null;
        await this.#ask(async () => await this.#service.hosts.changeQuarantine(hostName(event.host), reason, operator));
        return;
      }
      case "rule-added":
        await this.#addRule(event.rule);
        return;
      case "rule-removed":
        await this.#ask(async () => {
          await this.#service.rules.remove(event.rule, operator);
        });
    }
  }

  /** True if the event has no effect: a sleeping host has no power to lose, and running VMs need no start. */
  #isObsolete(event: ScenarioEvent): boolean {
    if (event.kind === "lost-vms-start") return this.#lost().length === 0;
    if (event.kind === "host-returns") return !this.#failed.has(event.host);
    return event.kind === "host-fails" && this.cluster.host(event.host).power !== "on";
  }

  /** Does not start a VM that already runs, because the VM may have moved before its host failed. */
  #startVm(vm: string, host: string): void {
    this.stopped.delete(vm);
    const copies = this.cluster.copiesOf(vm);
    if (copies.length === 0) this.cluster.startVm(vm, host);
    else this.#logLine(`${vm} already exists on ${copies.join(", ")}`);
  }

  #lost(): readonly string[] {
    const { vms } = this.#scenario.cluster;
    return vms.flatMap(({ name }) => (this.stopped.has(name) || this.cluster.copiesOf(name).length > 0 ? [] : [name]));
  }

  async #addRule({ hosts, ...rule }: ScenarioCluster["rules"][number]): Promise<void> {
    await this.#ask(async () => {
      const { state, why } = await this.#service.rules.add({ ...rule, hosts: hosts.map(hostName) }, operator);
      if (state === "suspended") this.#logLine(`rule ${rule.name} is suspended: ${why.join("; ")}`);
    });
  }

  async #ask(spec: () => Promise<unknown>): Promise<void> {
    try {
      await spec();
    } catch (error) {
      this.#logLine(`refused: ${messageOf(error)}`);
    }
  }

  async #sleepUntil(time: string): Promise<void> {
    const untilMs = minutesOf(time) - minutesOf(this.#scenario.cluster.begins);
    await this.clock.sleep(Math.max(0, untilMs * 60_000 - this.clock.nowMs()), never);
  }

  #reachText({ host, reach }: Extract<ClusterEvent, { readonly kind: "host-reach" }>): string | undefined {
    if (reach.kind === "unreachable") {
      this.#silent.add(host);
      return `${host} does not answer: ${reach.why}`;
    }
    return this.#silent.delete(host) ? `${host} answers again` : undefined;
  }

  #serviceLog(): ServiceLog {
    return {
      info: (text) => {
        if (!text.includes(simulatorLimitation)) this.#logLine(text);
      },
      warn: (text) => {
        this.#logLine(`warning: ${text}`);
      },
    };
  }

  #logLine(text: string): void {
    this.#log.push(`${this.clock.timestamp().slice(11, 16)} ${text}`);
  }
}

function evacuationText(event: ClusterEvent): string | undefined {
  if (event.kind !== "evacuation" || event.evacuation.state === "running") return undefined;
  const { host, state, vms } = event.evacuation;
  if (state === "done") return `${host} is empty`;
  const left = vms.flatMap(({ name, why, state: how }) => (how === "stuck" ? [`${name}: ${why ?? "unknown"}`] : []));
  return `${host} cannot be emptied: ${left.join("; ")}`;
}

const never = new AbortController().signal;
const operator = "operator";
/** Every simulated move has this remark, because simulated switches support no hand-over. The log omits the remark. */
const simulatorLimitation = "simulated switches do not support forwarding packets";
/** Arbitrary date, because scenarios contain only times. */
const day = "2026-01-05";
const longAgo = "2025-12-01T00:00:00.000Z";

interface ScenarioEnd {
  readonly plan: BalancePlan;
  readonly placed: readonly { readonly name: string; readonly hosts: readonly string[] }[];
}

function endText(time: string, { plan, placed }: ScenarioEnd): readonly string[] {
  const { score, hosts, moves, rules, held } = plan;
  const on = (host: string): string =>
    placed.flatMap(({ name, hosts: on }) => (on.includes(host) ? [name] : [])).join(" ");
  const columns = [
    { title: "HOST", value: ({ host }: HostPressure) => host },
    { title: "CPU", value: ({ before }: HostPressure) => percent(before.cpuRatio), isNumber: true },
    { title: "MEMORY", value: ({ before }: HostPressure) => percent(before.memoryRatio), isNumber: true },
    { title: "VMS", value: ({ host }: HostPressure) => on(host) },
  ];
  const nowhere = placed.flatMap(({ name, hosts: on }) => (on.length === 0 ? [name] : []));
  return [
    `${time} end: score ${score.before.toFixed(1)} of 100; the best possible score is ${score.bound.toFixed(1)}`,
    ...table(hosts, columns)
      .split("\n")
      .map((line) => `      ${line}`),
    ...(nowhere.length === 0 ? [] : [`      not running: ${nowhere.join(" ")}`]),
    ...rules
      .filter(({ state }) => state !== "kept")
      .map(({ name, state, why }) => `      rule ${name} is ${state}: ${why.join("; ")}`),
    ...moves.map(({ name, source, target }) => `      recommended migration: ${name} from ${source} to ${target}`),
    ...held.map(({ host, why }) => `      held: ${host}: ${why}`),
  ];
}

const percent = (ratio: number): string => `${Math.round(ratio * 100)} %`;

function eventText(event: ScenarioEvent): string {
  switch (event.kind) {
    case "load":
      return `CPU demand in threads: ${demandText(event.cpuDemand)}`;
    case "host-fails":
      return `${event.host} loses power`;
    case "host-returns":
      return `${event.host} is back, without VMs`;
    case "daemon-hangs":
      return `libvirtd on ${event.host} hangs`;
    case "daemon-answers":
      return `libvirtd on ${event.host} answers again`;
    case "vm-starts":
      return `a user starts ${event.vm} on ${event.host}`;
    case "vm-stops":
      return `a user stops ${event.vm}`;
    case "lost-vms-start":
      return "the operator restarts the VMs that ended with their host";
    case "maintenance-begins":
      return `${event.host} enters maintenance`;
    case "maintenance-ends":
      return `${event.host} exits maintenance`;
    case "quarantine-begins":
      return `${event.host} enters quarantine: ${event.reason}`;
    case "quarantine-ends":
      return `${event.host} exits quarantine`;
    case "rule-added":
      return `rule ${event.rule.name} is added`;
    case "rule-removed":
      return `rule ${event.rule} is removed`;
  }
}

function demandText(cpuDemand: Readonly<Record<string, number>>): string {
  const amounts = [...new Set(Object.values(cpuDemand))];
  const askedBy = (amount: number): readonly string[] =>
    Object.entries(cpuDemand).flatMap(([vm, threads]) => (threads === amount ? [vm] : []));
  return amounts.map((amount) => `${amount} by ${askedBy(amount).join(" and ")}`).join(", ");
}

/**
 * Chooses new hosts for VMs that ended with their host. Simulates an operator who follows `trunkline vm place` but
 * skips hosts without the VM's VLAN.
 */
interface Restart {
  readonly vm: string;
  readonly host: string;
}

function restartsOf(lost: readonly string[], { hosts, vms }: ScenarioCluster, snapshot: Snapshot): Restart[] {
  const restarts: Restart[] = [];
  const arrivals: Arrival[] = [];
  for (const { name, memoryMiB, vcpus, vlan } of vms.filter((vm) => lost.includes(vm.name))) {
    const seen = snapshot.vms.find((vm) => vm.name === name);
    const place = firstPlaceOf(seen ?? { memoryMiB, vcpus }, snapshot, arrivals).hosts.find(({ host }) =>
      hosts.some((one) => one.name === host && (one.vlans ?? [vlan]).includes(vlan)),
    );
    if (place === undefined) continue;
    restarts.push({ vm: name, host: place.host });
    if (seen !== undefined) arrivals.push({ vm: seen.id, target: place.host, memoryMiB });
  }
  return restarts;
}
