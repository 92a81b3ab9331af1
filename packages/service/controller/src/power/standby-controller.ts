/**
 * Puts hosts into standby and wakes them. Each host has a stored record, and a pure function calculates its next state
 * and action.
 *
 * Invariants:
 * - The record is stored before the action. After a crash, the host is observed again.
 * - Steps of the same host never run in parallel, and each uses new observations.
 * - The host accepts no VMs until it is awake again and its network was checked.
 */
import {
  askedToWake,
  cancelledStandby,
  neverSlept,
  nextStandbyStep,
  powerActor,
  whyServing,
  withPart,
} from "@trunkline/scheduler";
import type { StandbyAction, StandbyStatus, StandbyStep } from "@trunkline/scheduler";
import { TrunklineError, commandLine, defined, listText, messageOf, openStandbyTask } from "@trunkline/model";
import type { HostName, HostStandby, PowerAutomation, Snapshot, StandbyPhase, TaskRecord } from "@trunkline/model";
import { momentOf } from "@trunkline/ports";
import type { ServiceLog } from "@trunkline/ports";
import type { AfterStep } from "../concurrency/reconciler.ts";
import { judgePower } from "../hosts/judge-power.ts";
import { networkProblem, vlansOf } from "../network/network-problem.ts";
import { vmsHeldBy } from "../state/vms-with-memory.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import type { MaintenanceController } from "../maintenance/maintenance-controller.ts";
import type { MoveQueue } from "../moves/move-queue.ts";
import { assertOwnMachine } from "../hosts/own-machine.ts";
import type { HostServicesReader } from "../hosts/host-services.ts";
import { canSleepAndWake } from "./power-plan.ts";
import { TaskRunner } from "../tasks/runner.ts";
import type { Decision } from "../tasks/runner.ts";
import { notCancellable } from "../tasks/tasks.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { ReadinessLoop } from "../readiness/readiness-loop.ts";

const limits = {
  powerAskMs: 5_000,
} as const;

export interface StandbyControllerOptions {
  readonly world: InformedWorld;
  readonly snapshot: () => Snapshot;
  readonly refreshHosts: (hosts: readonly HostName[]) => Promise<void>;
  readonly networksAt: ReadinessLoop["networksAt"];
  readonly intents: CurrentIntents;
  readonly moves: MoveQueue;
  readonly maintenance: MaintenanceController;
  readonly log: ServiceLog;
  readonly power: PowerPlanner;
  readonly isOffByOrder: (host: HostName) => boolean;
}

interface PowerPlanner {
  readonly services: HostServicesReader;
  /** Why the host must stay on; null: it may sleep. */
  readonly against: (host: HostName) => Promise<string | null>;
  readonly whyNotEmptied: (host: HostName, signal: AbortSignal) => Promise<string | null>;
  readonly rested: (host: HostName) => void;
  readonly wakeMs: (host: HostName) => number;
}

interface SleepOptions {
  /** Wakes the host immediately after it has gone into standby. */
  readonly wakesNext?: boolean;
  /** Ignores services that the host provides to other machines. */
  readonly isForced?: boolean;
  readonly parent?: string;
  readonly reason?: string;
}

const laterAgain = { waitMs: limits.powerAskMs } as const;

interface Given {
  readonly refusal: StandbyStatus["refusal"];
}

export class StandbyController {
  readonly #options: StandbyControllerOptions;
  readonly #runner: TaskRunner<HostName, HostStandby>;
  readonly #given = new Map<HostName, Given>();
  readonly #abortController = new AbortController();

  constructor(options: StandbyControllerOptions) {
    this.#options = options;
    this.#runner = new TaskRunner({
      clock: options.world.clock,
      log: options.log,
      subject: (host) => `the power change of ${host}`,
      retryMs: limits.powerAskMs,
      current: (host) => options.intents.standbys.get(host),
      decide: async (standby, signal) => await this.#decide(standby, signal),
      save: async (standby) => await this.#put(standby),
    });
  }

  /** Continues the standby changes of an earlier process. */
  start(): void {
    const { intents, world } = this.#options;
    const known = new Set(world.inventory.hosts.map(({ name }) => name));
    for (const { host } of intents.standbys.all()) if (known.has(host)) this.#drive(host);
  }

  async stop(): Promise<void> {
    this.#abortController.abort();
    await this.#runner.stop();
  }

  phaseOf(host: HostName): StandbyPhase {
    return this.#options.intents.standbys.get(host)?.phase ?? "awake";
  }

  /** If libvirt answers on a host in standby, the host was woken outside Trunkline. */
  heard(host: HostName): void {
    const phase = this.phaseOf(host);
    if (phase === "asleep" || phase === "lost") this.#drive(host);
  }

  async putToSleep(
    host: HostName,
    by: string,
    { wakesNext = false, isForced = false, parent, reason }: SleepOptions = {},
  ): Promise<HostStandby> {
    const before = this.known(host);
    if (before.phase !== "awake")
      throw new TrunklineError("host.not-awake", `${host} has been ${before.phase} since ${before.since}`, {
        details: { host },
      });
    if (!canSleepAndWake(this.#options.world, host))
      throw new TrunklineError("power.no-way", `no power control can turn ${host} off and wake it`);
    const { power } = this.#options;
    // Automation has planned the migrations already, and an update has emptied the host.
    const isByUser = by !== powerActor && parent === undefined;
    const against =
      (await power.against(host)) ?? (isByUser ? await power.whyNotEmptied(host, this.#abortController.signal) : null);
    if (against !== null)
      throw new TrunklineError("power.needed", `${host} must stay on: ${against}`, {
        hint: `See the reasons with: ${commandLine`trunkline standby explain ${host}`}`,
      });
    const serving = isForced
      ? null
      : whyServing(await this.#options.power.services.ask(host, this.#abortController.signal));
    if (serving !== null)
      throw new TrunklineError("power.needed", `${host} must stay on: ${serving}`, {
        hint: "To turn the host off anyway, use: trunkline host standby --force, or `force` in the API.",
      });
    const vlans = await vlansOf(this.#options.world, host, this.#abortController.signal);
    const at = this.#options.world.clock.timestamp();
    const figures = this.#options.snapshot().hosts.find(({ name }) => name === host)?.figures ?? before.size;
    const standby: HostStandby = {
      ...before,
      phase: "emptying",
      since: at,
      asked: { by, at, ...defined({ parent, reason }) },
      wakesNext,
      isForced,
      why: null,
      orders: [],
      staysInMaintenance: this.#options.intents.evacuations.get(host) !== undefined,
      size: figures,
      vlans,
      networks: undefined,
    };
    // A parallel request may have started the standby during the checks.
    if (this.known(host) !== before && this.known(host).phase !== "awake") return this.known(host);
    await this.#put(standby);
    this.#drive(host);
    return standby;
  }

  /** Wakes a host or cancels its standby. Idempotent. */
  async wake(host: HostName, by: string, parent?: string, reason?: string): Promise<HostStandby> {
    const { intents, maintenance, world, snapshot } = this.#options;
    const { after, isCancelled } = await this.#runner.change(async () => {
      const before = this.known(host);
      const seen = snapshot().hosts.find(({ name }) => name === host);
      const asked = { by, at: world.clock.timestamp(), ...defined({ parent, reason }) };
      // A host that reboots for an update is silent, but needs no wake-up.
      const isRebooting = before.phase === "awake" && this.#options.isOffByOrder(host);
      const next = askedToWake(before, asked, seen?.reach.kind === "unreachable" && !isRebooting);
      const wasEmptying = before.phase === "emptying";
      if (wasEmptying) await intents.hosts.change(host, (record) => withPart(record, "standby", next), by);
      else if (next !== before) await this.#put(next);
      return { after: next, isCancelled: wasEmptying };
    });
    if (isCancelled) await maintenance.cancelMoves(host);
    this.#drive(host);
    return after;
  }

  /** See `WakeFor`. */
  async wakeFor(hosts: readonly HostName[], vmName: string): Promise<TrunklineError> {
    for (const host of new Set(hosts)) {
      const { phase, wakesNext } = this.known(host);
      if (phase !== "asleep" && phase !== "emptying" && (phase !== "turning-off" || wakesNext)) continue;
      this.#options.log.info(`power: waking ${host}: ${vmName} needs it`, { host });
      await this.wake(host, powerActor);
    }
    const message = `Trunkline is waking ${listText([...new Set(hosts)])} from standby for ${vmName}`;
    return new TrunklineError("host.waking", message, { details: { hosts } });
  }

  /** Keeps a host on while it is still being emptied. @throws task.not-cancellable, store.failed. */
  async cancelStandby(host: HostName, task: TaskRecord, by: string): Promise<void> {
    const { intents, maintenance, world } = this.#options;
    if (task.parent !== null)
      throw notCancellable(
        task,
        "it is part of an update",
        `Cancel its parent: ${commandLine`trunkline task cancel ${task.parent}`}`,
      );
    await this.#runner.change(async () => {
      const standby = this.known(host);
      if (standby.phase !== "emptying")
        throw notCancellable(task, `${host} is ${standby.phase}, and a power command cannot be taken back`);
      const awake = cancelledStandby(standby, { by, at: world.clock.timestamp() });
      await intents.hosts.change(host, (record) => withPart(record, "standby", awake), by);
    });
    await maintenance.cancelMoves(host);
    this.#drive(host);
  }

  async setAutomation(host: HostName, automation: PowerAutomation | null, by: string): Promise<HostStandby> {
    const standby = { ...this.known(host), automation };
    await this.#put(standby);
    this.#options.log.info(`${by} sets the power automation of ${host} to ${automation ?? "the cluster's"}`, { host });
    return standby;
  }

  async forget(host: HostName): Promise<void> {
    await this.#options.intents.standbys.remove(host);
  }

  known(host: HostName): HostStandby {
    return this.#options.intents.standbys.get(host) ?? neverSlept(host, this.#options.world.clock.timestamp());
  }

  #drive(host: HostName): void {
    this.#runner.wake(host);
  }

  async #decide(before: HostStandby, signal: AbortSignal): Promise<Decision<HostStandby>> {
    const { host, phase } = before;
    if (phase === "awake") {
      this.#options.power.rested(host);
      return { next: before, act: () => "rest" };
    }
    // The host's own VMs can send packets to it only after they have left.
    if (
      phase === "emptying" &&
      before.networks === undefined &&
      this.#options.intents.evacuations.get(host)?.state === "done"
    ) {
      const tested = await this.#options.networksAt(host, signal);
      const networks = tested.flatMap(({ name, state }) => (state === "ok" ? [name] : []));
      const stoppedVms = this.#options.snapshot().vms.filter((vm) => vm.host === host && vm.power === "shutoff");
      return { next: { ...before, networks, stoppedVms }, act: () => "again" };
    }
    const { standby, action } = await this.#nextStep(before, signal);
    // Otherwise the host would count as unreachable until its next survey, and requests that wait for it would fail.
    if (phase === "checking" && standby.phase === "awake") await this.#options.refreshHosts([host]);
    const act = async (): Promise<AfterStep> => {
      if (action !== null) await this.#carryOut(standby, action, signal);
      if (action === null && standby === before && standby.phase === "asleep") return "rest";
      return this.phaseOf(host) === phase ? laterAgain : "again";
    };
    return { next: standby, act };
  }

  /** Checks the services first, so that libvirt's list of running VMs is the newest information. */
  async #nextStep(before: HostStandby, signal: AbortSignal): Promise<StandbyStep> {
    const step = nextStandbyStep(before, await this.#observe(before, signal));
    if (step.action?.kind !== "ask-services") return step;
    const services = await this.#options.power.services.ask(before.host, signal);
    return nextStandbyStep(before, { ...(await this.#observe(before, signal)), services });
  }

  async #observe(standby: HostStandby, signal: AbortSignal): Promise<StandbyStatus> {
    const { world, intents, power, moves } = this.#options;
    const { host, phase } = standby;
    const paths = world.power(host);
    const evacuation = intents.evacuations.get(host);
    const isEmptying = phase === "emptying";
    // A host that returns after a failure may start VMs until its failure has ended.
    const isFailing = intents.failures.get(host) !== undefined;
    const stuck = evacuation?.vms
      .filter(({ state }) => state === "stuck")
      .map(({ name, why }) => `${name}: ${why ?? "?"}`);
    const [running, readings, objection] = await Promise.all([
      isEmptying && (evacuation?.state !== "done" || isFailing)
        ? null
        : vmsHeldBy(world, moves.unfinished, host, signal),
      isEmptying
        ? []
        : Promise.all(paths.filter(({ can }) => can.includes("tell")).map(async (path) => await path.read(signal))),
      isEmptying ? power.against(host) : null,
    ]);
    const hostUuid = standby.size?.hostUuid;
    const libvirt = { answers: running !== null, hostUuid };
    const given = this.#given.get(host);
    return {
      ...momentOf(world.clock),
      evacuation: evacuation === undefined || evacuation.state === "cancelled" ? "none" : evacuation.state,
      ...(stuck === undefined || stuck.length === 0 ? {} : { stuckWhy: stuck.join("; ") }),
      running,
      power: judgePower(readings, libvirt).power,
      controls: paths,
      against: objection,
      hasOrdered: given !== undefined,
      refusal: given?.refusal ?? null,
      ...(phase === "checking" && running !== null
        ? {
            network:
              (await networkProblem(world, host, standby.vlans, signal)) ?? (await this.#lostNetwork(standby, signal)),
          }
        : {}),
      wakeMs: power.wakeMs(host),
    };
  }

  async #lostNetwork({ host, networks = [] }: HostStandby, signal: AbortSignal): Promise<string | null> {
    if (networks.length === 0) return null;
    const lost = (await this.#options.networksAt(host, signal)).find(
      ({ state, name, aliases }) => state === "missing" && [name, ...aliases].some((one) => networks.includes(one)),
    );
    return lost === undefined ? null : `${lost.label} reached ${host} before the standby, but not now: ${lost.message}`;
  }

  async #carryOut(standby: HostStandby, action: StandbyAction, signal: AbortSignal): Promise<void> {
    const { host, asked } = standby;
    const { maintenance, log } = this.#options;
    switch (action.kind) {
      case "empty":
        await maintenance.emptyForStandby(host, asked?.by ?? powerActor, openStandbyTask(standby)?.id);
        return;
      case "release":
        await maintenance.cancelMoves(host);
        return;
      case "turn-off":
      case "wake":
        log.info(`${action.kind === "wake" ? "waking" : "turning off"} ${host} with ${action.method}`, { host });
        this.#given.set(host, { refusal: await this.#order(host, action, signal) });
        return;
      case "ask-services":
      case "look-at-network":
        return;
    }
  }

  /** Returns the reason if the power command failed. `isSure` is false if the command may have arrived. */
  async #order(
    host: HostName,
    action: Extract<StandbyAction, { readonly method: string }>,
    signal: AbortSignal,
  ): Promise<StandbyStatus["refusal"]> {
    const path = this.#options.world.power(host).find(({ method }) => method === action.method);
    if (path === undefined)
      return { why: `the power control ${action.method} was removed from the inventory`, isSure: true };
    try {
      await assertOwnMachine(this.#options.world, path, this.known(host).size?.hostUuid, signal);
      if (action.kind === "wake") await path.powerOn(signal);
      else await path.powerOff(action.how, signal);
      return null;
    } catch (error) {
      if (signal.aborted) throw error;
      const isSure = error instanceof TrunklineError && error.code !== "power.unreachable";
      return { why: messageOf(error), isSure };
    }
  }

  async #put(standby: HostStandby): Promise<void> {
    const { host, phase } = standby;
    const before = this.phaseOf(host);
    await this.#options.intents.standbys.put(standby);
    if (phase !== before) this.#given.delete(host);
  }
}
