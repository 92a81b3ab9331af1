/** Configures the leases of hosts: `trunkline failover prepare`. */
import { TrunklineError, hostObject, messageOf, taskId } from "@trunkline/model";
import type { BackedUpVm, HostLease, HostName, LeaseSetup, Snapshot } from "@trunkline/model";
import { noShell, sharedLimits, watchdogTrialS } from "@trunkline/ports";
import type { Definitions, LeaseInstaller, World } from "@trunkline/ports";
import type { LeaseChange } from "../../plane/control-plane.ts";
import type { HostLeases } from "../host-leases.ts";
import { planLease } from "./plan-lease.ts";
import type { LeasePlan } from "./plan-lease.ts";
import { otherStorageText } from "./storage-of-vms.ts";
import { folderOf, identifyFiles } from "../../facts/disks/identify-files.ts";
import type { TaskLog } from "../../state/task-log.ts";

const limits = {
  /** Shorter than the time limit of requests. */
  answerMs: 15_000,
  resultMs: 60_000,
  /** The default of sanlock. A shorter time would reset hosts while a disk array fails over. */
  ioTimeoutS: 10,
  watchdogPollMs: 2_000,
  /** Number of unanswered queries after which a host counts as silent. A busy host may miss one. */
  silentPolls: 3,
} as const;

export interface LeaseSetupsOptions {
  readonly world: Pick<World, "leaseInstaller" | "clock" | "inventory" | "files">;
  readonly definitions: Pick<Definitions, "find">;
  readonly snapshot: () => Snapshot;
  readonly leases: HostLeases;
  readonly taskLog: TaskLog;
  readonly stopSignal: AbortSignal;
}

interface Planned {
  readonly plan: LeasePlan;
  readonly path: string;
}

interface Task {
  readonly action: LeaseChange["action"];
  readonly actor: string;
  readonly result: Promise<LeaseSetup>;
  readonly isOver: boolean;
  readonly validUntilMs: number;
}

const titles = { prepare: "Set up lease", undo: "Remove lease", "try-watchdog": "Try watchdog" } as const;

export class LeaseSetups {
  readonly #options: LeaseSetupsOptions;
  /** Dry runs have their own tasks, so that a real request never gets the result of a dry run. */
  readonly #tasks = { real: new Map<HostName, Task>(), dry: new Map<HostName, Task>() };
  readonly #given = new Map<HostName, number>();

  constructor(options: LeaseSetupsOptions) {
    this.#options = options;
  }

  /**
   * Continues in the background if it takes long. The next call with the same action returns or throws the result.
   * Clients poll with dry runs, because these cannot start the change a second time.
   * @throws host.unknown, lease.refused, host.unreachable.
   */
  async change(host: HostName, change: LeaseChange, actor: string, signal: AbortSignal): Promise<LeaseSetup> {
    const { clock } = this.#options.world;
    const { real, dry } = this.#tasks;
    const isPoll = (task: Task | undefined): boolean => task?.action === change.action && task.actor === actor;
    const tasks = !change.dryRun || isPoll(this.#unlessOutdated(real.get(host), change)) ? real : dry;
    const task = this.#unlessOutdated(tasks.get(host), change) ?? this.#begin(host, change, actor);
    if (task.action !== change.action)
      throw refused(host, [`the task "${titles[task.action]}" is still running; try again when it has ended`]);
    tasks.set(host, task);
    await Promise.race([task.result.catch(() => undefined), clock.sleep(limits.answerMs, signal)]);
    if (!task.isOver) return { ...nothing(host), state: "working" };
    tasks.delete(host);
    return { ...(await task.result), isDryRun: tasks === dry };
  }

  #unlessOutdated(task: Task | undefined, { action }: LeaseChange): Task | undefined {
    const nowMs = this.#options.world.clock.nowMs();
    return task?.isOver === true && (task.action !== action || nowMs > task.validUntilMs) ? undefined : task;
  }

  #begin(host: HostName, change: LeaseChange, actor: string): Task {
    const { stopSignal, world, taskLog } = this.#options;
    const work = async (): Promise<LeaseSetup> => await this.#carryOut(host, change, stopSignal);
    const requestedAt = world.clock.timestamp();
    const fields = { id: taskId("lease", host, requestedAt), title: titles[change.action], object: hostObject(host) };
    const result = change.dryRun ? work() : taskLog.run({ ...fields, kind: "lease", actor, requestedAt }, work);
    const task = { action: change.action, actor, result, isOver: false, validUntilMs: 0 };
    const end = (): void => {
      task.isOver = true;
      task.validUntilMs = world.clock.nowMs() + limits.resultMs;
    };
    result.then(end, end);
    return task;
  }

  async #carryOut(host: HostName, { action, path, dryRun }: LeaseChange, signal: AbortSignal): Promise<LeaseSetup> {
    if (action === "prepare" && !dryRun) return await this.#prepare(host, path, signal);
    if (action === "prepare") return await this.#setupOf(host, await this.#planned(host, path, signal), signal);
    if (action === "undo") return await this.#undo(host, dryRun, signal);
    return await this.#tryWatchdog(host, dryRun, signal);
  }

  async #prepare(host: HostName, path: string | undefined, signal: AbortSignal): Promise<LeaseSetup> {
    let planned = await this.#planned(host, path, signal);
    refuseIf(host, planned.plan.obstacles);
    if (planned.plan.packages.length > 0) {
      await this.#installer(host).install(planned.plan.packages, signal);
      // The packages bring configuration files that need changes.
      planned = await this.#planned(host, path, signal);
      refuseIf(host, planned.plan.obstacles);
    }
    const { plan } = planned;
    await this.#installer(host).write(plan.files, signal);
    await this.#installer(host).join({ path: planned.path, ioTimeoutS: limits.ioTimeoutS }, plan.createsLeases, signal);
    return await this.#setupOf(host, planned, signal);
  }

  async #undo(host: HostName, dryRun: boolean, signal: AbortSignal): Promise<LeaseSetup> {
    const undo = async (): Promise<LeaseSetup["changes"]> => await this.#installer(host).undo(dryRun, signal);
    const changes = await (dryRun ? undo() : this.#options.leases.leave(host, undo));
    if (!dryRun) this.#given.delete(host);
    return { ...nothing(host), changes };
  }

  /**
   * Stops the process that keeps the watchdog from firing. The host must then reset itself.
   * @throws lease.refused unless the host is empty and in maintenance, or if its watchdog does not fire.
   */
  async #tryWatchdog(host: HostName, dryRun: boolean, signal: AbortSignal): Promise<LeaseSetup> {
    const { snapshot, leases, world } = this.#options;
    const { hosts, vms } = snapshot();
    const observed = hosts.find(({ name }) => name === host);
    if (observed?.maintenance !== "in" || vms.some((vm) => vm.host === host && vm.power !== "shutoff"))
      throw refused(host, ["only an empty host in maintenance can try its watchdog, because the host restarts"]);
    const lease = await this.#heldLease(host, signal);
    if (lease === undefined) throw refused(host, ["the host has no lease"]);
    const setup: LeaseSetup = { ...nothing(host), state: "ready", why: lease.problem };
    if (dryRun) return setup;
    const installer = this.#installer(host);
    const bootId = await installer.tryWatchdog(signal);
    const beganMs = world.clock.nowMs();
    const untilMs = beganMs + watchdogTrialS * 1_000;
    let answeredMs = beganMs;
    let missed = 0;
    while (answeredMs < untilMs) {
      const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.shellMs)]);
      const answer = await installer.bootId(bounded).catch(() => undefined);
      signal.throwIfAborted();
      missed = answer === undefined ? missed + 1 : 0;
      if (answer === bootId) answeredMs = world.clock.nowMs();
      if (missed >= limits.silentPolls || (answer !== undefined && answer !== bootId)) {
        await leases.keep({ ...(leases.get(host) ?? lease), watchdogTriedAt: world.clock.timestamp() });
        const seconds = Math.round((answeredMs - beganMs) / 1_000);
        return { ...setup, state: "none", warnings: [`its watchdog reset ${host} after about ${seconds} s`] };
      }
      await world.clock.sleep(limits.watchdogPollMs, signal);
    }
    throw refused(host, [
      `its watchdog did not reset it within ${watchdogTrialS} s, so its lease is no proof. Reboot the host to start wdmd and sanlock again`,
    ]);
  }

  async #planned(host: HostName, given: string | undefined, signal: AbortSignal): Promise<Planned> {
    const known = this.#options.leases.all();
    const others = known.flatMap((lease) => (lease.host === host ? [] : [lease.host]));
    const path = given ?? known.find((lease) => lease.path !== undefined)?.path;
    if (path === undefined)
      throw refused(host, ["name the storage for the leases, which all hosts share: --path /dev/vg/leases"]);
    const installer = this.#installer(host);
    const survey = await installer.survey(path, signal);
    const settings = { number: this.#numberOf(host, survey.configuredNumber), path, ioTimeoutS: limits.ioTimeoutS };
    const plan = planLease(survey, { ...settings, others }, installer.filesFor(survey, settings));
    const other = plan.obstacles.length === 0 ? await this.#whyOtherStorage(host, path, signal) : undefined;
    if (other === undefined) return { path, plan };
    // Leases that are in use must stay open to further hosts and to upgrades.
    const isInUse = known.some((lease) => lease.path === path);
    return { path, plan: isInUse ? { ...plan, warnings: [...plan.warnings, other] } : { ...plan, obstacles: [other] } };
  }

  async #whyOtherStorage(host: HostName, path: string, signal: AbortSignal): Promise<string | undefined> {
    const { world, definitions, snapshot } = this.#options;
    const [file, folder] = await identifyFiles(world.files(host), [path, folderOf(path)], signal);
    const present = new Set(snapshot().vms.map(({ id }) => id));
    const vms: BackedUpVm[] = [];
    for (const vm of present) {
      const kept = await definitions.find(vm);
      if (kept !== undefined) vms.push(kept);
    }
    return otherStorageText(path, (file?.place.kind === "absent" ? folder : file)?.place, vms);
  }

  /** Two hosts with the same number could not both join. */
  #numberOf(host: HostName, kept: number | undefined): number {
    const own = this.#options.leases.get(host)?.number ?? this.#given.get(host) ?? kept;
    const leases = this.#options.leases.all().map((lease) => [lease.host, lease.number] as const);
    const taken = [...leases, ...this.#given].flatMap(([other, number]) => (other === host ? [] : [number]));
    const number = own === undefined || taken.includes(own) ? Math.max(0, ...taken) + 1 : own;
    this.#given.set(host, number);
    return number;
  }

  async #setupOf(host: HostName, { plan, path }: Planned, signal: AbortSignal): Promise<LeaseSetup> {
    const { leases } = this.#options;
    const own = await this.#heldLease(host, signal);
    const seenBy = own === undefined ? [] : await leases.seenBy(own, signal);
    return {
      host,
      path,
      state: own === undefined ? (plan.files.length === 0 && !plan.createsLeases ? "joining" : "none") : "ready",
      why: own?.problem ?? null,
      seenBy,
      packages: plan.packages,
      changes: plan.changes,
      createsLeases: plan.createsLeases,
      obstacles: plan.obstacles,
      warnings: plan.warnings,
    };
  }

  async #heldLease(host: HostName, signal: AbortSignal): Promise<HostLease | undefined> {
    this.#installer(host);
    const reading = await this.#options.leases.learnNow(host, signal).catch((error: unknown) => {
      const isRefusal = !(error instanceof TrunklineError) || error.code === "host.failed";
      throw signal.aborted || !isRefusal ? error : refused(host, [messageOf(error)]);
    });
    return reading?.state === "held" ? reading.own : undefined;
  }

  #installer(host: HostName): LeaseInstaller {
    const { world } = this.#options;
    const declared = world.inventory.hosts.find(({ name }) => name === host);
    if (declared === undefined)
      throw new TrunklineError("host.unknown", `there is no host ${host}`, { details: { host } });
    // Lab hosts share the software and the watchdog of this machine.
    if (declared.software === "none") throw refused(host, ["the inventory excludes its software (software: none)"]);
    const found = world.leaseInstaller(host);
    if (found === undefined) throw refused(host, [noShell]);
    return found;
  }
}

const nothing = (host: HostName): LeaseSetup => ({
  host,
  path: null,
  state: "none",
  why: null,
  seenBy: [],
  packages: [],
  changes: [],
  obstacles: [],
  warnings: [],
});

function refuseIf(host: HostName, obstacles: readonly string[]): void {
  if (obstacles.length > 0) throw refused(host, obstacles);
}

const refused = (host: HostName, reasons: readonly string[]): TrunklineError =>
  new TrunklineError("lease.refused", `${host}: ${reasons.join("; ")}`, { details: { host } });
