/**
 * Puts unused hosts into standby and wakes them when they are needed. A pure function plans the changes, and the
 * standby controller carries them out.
 *
 * Invariants:
 * - No host is put into standby while automation is paused. Hosts are still woken, because that is safe.
 * - If the VMs of a host cannot move elsewhere, the host is skipped for an hour, or until one of them has left.
 */
import { setMaxListeners } from "node:events";
import {
  DemandHistory,
  LoadHistory,
  outlookOf,
  planPower,
  powerActor,
  previewStandby,
  whyNotWithout,
} from "@trunkline/scheduler";
import type { Outlook, PowerInput } from "@trunkline/scheduler";
import { messageOf, countText } from "@trunkline/model";
import type {
  EnergyFigures,
  HostName,
  HostObservation,
  HostStandby,
  PowerOverview,
  Snapshot,
  StandbyPreview,
  VmId,
} from "@trunkline/model";
import type { Store, ServiceLog } from "@trunkline/ports";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import { EnergyMeter } from "./energy-meter.ts";
import { HostServicesReader } from "../hosts/host-services.ts";
import type { MaintenanceController } from "../maintenance/maintenance-controller.ts";
import type { MoveQueue } from "../moves/move-queue.ts";
import { StandbyController } from "./standby-controller.ts";
import { canSleepAndWake, gatherPower } from "./power-plan.ts";
import type { PowerConfig } from "./power-plan.ts";
import { controllerLimits } from "../limits.ts";
import { repeat, momentOf, timelineOf } from "@trunkline/ports";
import type { ReadinessLoop } from "../readiness/readiness-loop.ts";
import { vmsInCooldown } from "../balance/balance-plan.ts";
import type { BalanceSettings } from "../balance/balance-loop.ts";

const limits = {
  powerRetryMs: 3_600_000,
} as const;

export interface PowerLoopOptions {
  /** Why this controller must leave the hosts to another one. null: it need not. */
  readonly whyPassive: () => string | null;
  readonly world: InformedWorld;
  readonly store: Store;
  readonly intents: CurrentIntents;
  readonly snapshot: () => Snapshot;
  readonly refreshHosts: (hosts: readonly HostName[]) => Promise<void>;
  readonly moves: MoveQueue;
  readonly maintenance: MaintenanceController;
  readonly networksAt: ReadinessLoop["networksAt"];
  readonly config: PowerConfig;
  readonly policy?: Pick<BalanceSettings, "restMs">;
  readonly log: ServiceLog;
  readonly isUpdating: () => boolean;
  readonly isOffByOrder: (host: HostName) => boolean;
  readonly isKeptOn: (host: HostName) => boolean;
}

export class PowerLoop {
  readonly controller: StandbyController;
  readonly services: HostServicesReader;
  readonly #options: PowerLoopOptions;
  readonly #loads = new LoadHistory(controllerLimits.powerWatchMs);
  readonly #abortController = new AbortController();
  readonly #stuck = new Map<
    HostName,
    { readonly why: string; readonly untilMs: number; readonly vms: readonly VmId[] }
  >();
  #demand = new DemandHistory(demandSettings);
  #meter: EnergyMeter;
  #watching: Promise<void> | undefined;

  constructor(options: PowerLoopOptions) {
    this.#options = options;
    this.#meter = new EnergyMeter(options.config, options.world.clock.timestamp());
    this.services = new HostServicesReader(
      options.world,
      options.snapshot,
      () => options.config.harmlessServices ?? [],
    );
    this.controller = new StandbyController({ ...options, power: this });
  }

  async load(): Promise<void> {
    const ledger = await this.#options.store.intents.powerLedger();
    if (ledger === undefined) return;
    this.#demand = DemandHistory.from(ledger.demand, demandSettings);
    this.#meter = new EnergyMeter(this.#options.config, ledger.energy.since, ledger.energy);
  }

  start(): void {
    this.controller.start();
    this.#watching ??= this.#watch();
  }

  async stop(): Promise<void> {
    this.#abortController.abort();
    await this.#watching;
    await this.controller.stop();
  }

  energy(): EnergyFigures {
    return this.#meter.figures();
  }

  async overview(): Promise<PowerOverview> {
    await this.#askServices();
    const plan = {
      ...planPower(await this.#input(await this.#justBalanced())),
      assumptions: this.#meter.assumptions(),
    };
    const { intents, world } = this.#options;
    const known = new Set(world.inventory.hosts.map(({ name }) => name));
    return { plan, energy: this.energy(), hosts: intents.standbys.all().filter(({ host }) => known.has(host)) };
  }

  /** Returns the reason why this host must stay awake, or null. */
  async against(host: HostName): Promise<string | null> {
    if (this.#options.isKeptOn(host)) return "hosts are being updated";
    return whyNotWithout(await this.#input(), host) ?? this.#options.whyPassive();
  }

  /** Checks the migrations of the host's VMs. Returns the first VM that cannot leave with its reason, or null. */
  async whyNotEmptied(host: HostName, signal: AbortSignal): Promise<string | null> {
    const { blocked } = await this.#options.maintenance.preview(host, {}, signal, { isForStandby: true });
    const [first] = blocked;
    if (first === undefined) return null;
    const others = blocked.length === 1 ? "" : ` (and ${countText(blocked.length - 1, "other VM")})`;
    return `${first.name}${others} cannot leave: ${first.why}`;
  }

  async preview(host: HostName, action: StandbyPreview["action"], signal: AbortSignal): Promise<StandbyPreview> {
    const { snapshot, world } = this.#options;
    const standby = this.controller.known(host);
    return previewStandby({
      host,
      action,
      phase: standby.phase,
      lastExit: standby.lastExit,
      vms: snapshot().vms.filter((vm) => vm.host === host && vm.power !== "shutoff"),
      controls: world.power(host),
      against:
        standby.phase === "awake" ? ((await this.against(host)) ?? (await this.whyNotEmptied(host, signal))) : null,
      services: await this.services.ask(host, signal),
    });
  }

  wakeMs(host: HostName): number {
    return this.#meter.figuresOf(this.#observed(host), this.#standbyOf(host)).wakeMs;
  }

  rested(host: HostName): void {
    const standby = this.#standbyOf(host);
    if (standby?.phase !== "awake" || standby.why === null) return;
    this.#stuck.set(host, {
      why: standby.why,
      vms: this.#vmsOn(host),
      untilMs: this.#options.world.clock.nowMs() + limits.powerRetryMs,
    });
  }

  async #watch(): Promise<void> {
    const { world, config, log } = this.#options;
    const { signal } = this.#abortController;
    setMaxListeners(controllerLimits.concurrentQuestions, signal);
    const poll = async (): Promise<void> => {
      await this.#note(signal);
      await this.#switch();
    };
    const onError = (error: unknown): void =>
      log.warn(`could not plan the power states of the hosts: ${messageOf(error)}`);
    await repeat(poll, { clock: world.clock, signal, pauseMs: config.intervalMs, isLater: true, onError });
  }

  async #note(signal: AbortSignal): Promise<void> {
    const { world, store } = this.#options;
    const snapshot = this.#options.snapshot();
    const atMs = Date.parse(snapshot.takenAt);
    this.#loads.add(snapshot);
    this.#demand.add(atMs, threadsAsked(this.#loads.smooth(snapshot)));
    await this.#meter.read(world, snapshot, (host) => this.#standbyOf(host), signal);
    if (!this.#meter.isWorthWriting(world.clock.nowMs())) return;
    await store.intents.putPowerLedger({ demand: this.#demand.store(), energy: this.#meter.figures() });
  }

  async #switch(): Promise<void> {
    const { config, log } = this.#options;
    const { controller } = this;
    if (config.automation === "off") return;
    await this.#askServices();
    const input = await this.#input(await this.#justBalanced());
    const isPaused = input.snapshot.automation.paused || this.#options.isUpdating();
    let emptying = input.snapshot.hosts.filter(({ name }) => controller.phaseOf(name) === "emptying").length;
    for (const { host, action, reason } of planPower(input).actions) {
      if (input.hosts.get(host)?.automation !== "automatic") continue;
      if (action === "standby" && (isPaused || emptying >= controllerLimits.emptiedAtOnce)) continue;
      log.info(`power: ${action === "wake" ? "waking" : "putting to sleep"} ${host}: ${reason.message}`, { host });
      try {
        if (action === "wake") await controller.wake(host, powerActor, undefined, reason.message);
        else await controller.putToSleep(host, powerActor, { reason: reason.message });
      } catch (error) {
        log.info(`power: could not change ${host}: ${messageOf(error)}`, { host });
        continue;
      }
      if (action === "standby") emptying += 1;
    }
  }

  async #askServices(): Promise<void> {
    const { world, snapshot } = this.#options;
    const candidates = snapshot().hosts.filter(
      ({ name, reach }) =>
        reach.kind === "up" && this.controller.phaseOf(name) === "awake" && canSleepAndWake(world, name),
    );
    await this.services.refresh(
      candidates.map(({ name }) => name),
      this.#abortController.signal,
    );
  }

  /** Returns the hosts to which load balancing has just brought a VM. Standby would often send it straight back. */
  async #justBalanced(): Promise<readonly (readonly [HostName, string])[]> {
    const { store, world, policy, snapshot } = this.#options;
    const recent = await store.journal.summaries();
    const balanced = recent.filter(({ request }) => request.asked.origin === "drs");
    const resting = vmsInCooldown(balanced, momentOf(world.clock), policy?.restMs);
    return snapshot().vms.flatMap(({ id, name, host, power }) =>
      power === "running" && resting.has(id) ? [[host, `load balancing has just migrated ${name}`] as const] : [],
    );
  }

  async #input(held: readonly (readonly [HostName, string])[] = []): Promise<PowerInput> {
    const { world, moves, config } = this.#options;
    const nowMs = world.clock.nowMs();
    const stuck = [...this.#stuck].flatMap(([host, { why, untilMs, vms }]) =>
      untilMs > nowMs && vms.every((vm) => this.#vmsOn(host).includes(vm)) ? [[host, why] as const] : [],
    );
    const gathered = await gatherPower({
      world,
      config,
      snapshot: this.#loads.smooth(this.#options.snapshot()),
      standbyOf: (host) => this.#standbyOf(host),
      figuresOf: (host) => this.#meter.figuresOf(host, this.#standbyOf(host.name)),
      servicesOf: (host) => this.services.of(host),
      stuck: new Map([...held, ...stuck]),
    });
    return {
      ...gathered,
      timeline: timelineOf(world.clock),
      arrivals: moves.unfinished.all(),
      resting: new Map(),
      waiting: this.#waiting(),
      outlook: this.#outlook(gathered.snapshot),
    };
  }

  /** Otherwise, a host that was woken for a VM could fall asleep and be woken for it again. */
  #waiting(): string | undefined {
    const { restarts, evacuations } = this.#options.intents;
    const leaving = evacuations.all().flatMap(({ vms, isOptional }) => (isOptional === true ? [] : vms));
    const vm =
      restarts.all().find(({ phase }) => phase === "lost") ??
      leaving.find(
        ({ state, blockedSince }) => blockedSince !== undefined && (state === "waiting" || state === "stuck"),
      );
    return vm && `no host enters standby while ${vm.name} waits for a host`;
  }

  #vmsOn(host: HostName): readonly VmId[] {
    return this.#options.snapshot().vms.flatMap((vm) => (vm.host === host && vm.power !== "shutoff" ? [vm.id] : []));
  }

  #outlook(snapshot: Snapshot): Outlook {
    const { config } = this.#options;
    const wakes = snapshot.hosts.map((host) => this.#meter.figuresOf(host, this.#standbyOf(host.name)).wakeMs);
    const wakeMs = Math.max(config.wakeMs, ...wakes);
    const nowThreads = threadsAsked(snapshot);
    return outlookOf({ history: this.#demand, nowThreads, wakeMs, sleepWindowMs: config.sleepWindowMs });
  }

  #standbyOf(host: HostName): HostStandby | undefined {
    return this.#options.intents.standbys.get(host);
  }

  #observed(host: HostName): HostObservation | undefined {
    return this.#options.snapshot().hosts.find(({ name }) => name === host);
  }
}

/** Running VMs without a known load count with all their vCPUs. */
const threadsAsked = ({ vms }: Snapshot): number =>
  vms.reduce((sum, { power, vcpus, cpuUsedRatio }) => sum + (power === "running" ? vcpus * (cpuUsedRatio ?? 1) : 0), 0);

const demandSettings = { stepMs: 300_000, keepMs: 28 * 86_400_000 };
