/**
 * Starts and stops VMs.
 *
 * Invariants:
 * - A VM starts only if no host runs it and no silent host may run it.
 * - No start or resume gives a disk a second writer.
 * - If a definition moves to another host, it is removed from the old host before the VM starts.
 * - A start or power-off that has been sent has one time limit, which grows with the VM.
 * - Actions on the same VM never run in parallel, nor during a queued or running migration of it.
 */
import { commandLine, pauseKindOf, powerTimeoutMs, TrunklineError } from "@trunkline/model";
import { otherRunningCopy, errorOfRefusal, pausedByMigration, throwIfRefused, vmRefusal } from "@trunkline/scheduler";
import type {
  HostName,
  Snapshot,
  StartPlan,
  VmDescription,
  VmId,
  VmObservation,
  VmPowerResult,
  Refusal,
  VmAction,
} from "@trunkline/model";
import { sharedLimits, unlessAborted } from "@trunkline/ports";
import type { Store, ServiceLog, Hypervisor } from "@trunkline/ports";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { Activities } from "../state/activities.ts";
import type { Failover } from "../failover/failover.ts";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";
import type { MovePlane } from "../plane/control-plane.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { findDefinitionBackup } from "../definitions/find-definition-backup.ts";
import {
  backupOn,
  defineFromBackup,
  storeReplaced,
  whyNotElsewhere,
  whyNotOnTarget,
} from "../definitions/start-from-backup.ts";
import type { BackupOnHost } from "../definitions/start-from-backup.ts";
import { moveDefinitionWithFiles } from "../definitions/vm-files.ts";
import type { PlacementTracker } from "./placement-tracker.ts";
import type { VmPowerRequest } from "../plane/vm-plane.ts";
import { NewerImageSearch } from "../definitions/newer-images.ts";
import type { WakeFor } from "../state/wake-for.ts";
import { needsMigration, refusalOf } from "./start-planner.ts";
import type { StartPlanner } from "./start-planner.ts";
import type { VmDefinitions } from "./vm-definitions.ts";
import { activeCopy, refuseManagedVm } from "./find-copy.ts";
import { readRenames } from "../facts/read-renames.ts";
import { readVmParts } from "../facts/vm-parts.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";

const limits = {
  movePollMs: 200,
} as const;

export interface VmPowerOptions {
  readonly world: InformedWorld;
  readonly store: Pick<Store, "definitions" | "journal" | "disks">;
  readonly log: ServiceLog;
  readonly cluster: ClusterView;
  readonly snapshot: () => Snapshot;
  /** Updates the snapshot for these hosts. Hosts that do not answer remain unchanged. */
  readonly refreshHosts: (hosts: readonly HostName[]) => Promise<void>;
  readonly unfinished: UnfinishedMoves;
  readonly isAsleep: (host: HostName) => boolean;
  readonly failover: Pick<
    Failover,
    "audit" | "autostarts" | "isOffNow" | "startedByHand" | "guard" | "requestStop" | "unobservedRun"
  >;
  readonly wakeFor: WakeFor;
  readonly planner: StartPlanner;
  readonly definitions: Pick<VmDefinitions, "readDefinition" | "catchUp">;
  readonly moves: Pick<MovePlane, "request" | "find">;
  readonly placements: PlacementTracker;
  /** Aborts when the controller stops. */
  readonly stopSignal: AbortSignal;
  readonly activities: Activities;
}

export class VmPower {
  readonly #options: VmPowerOptions;
  readonly #busy = new Set<VmId>();

  constructor(options: VmPowerOptions) {
    this.#options = options;
  }

  async power(vm: VmId, request: VmPowerRequest, actor: string, signal: AbortSignal): Promise<VmPowerResult> {
    await this.#options.cluster.observe(signal);
    await unlessAborted(this.#options.unfinished.afterReported(vm), signal);
    refuseManagedVm(this.#options.world, vm, "its power");
    this.#options.log.info(`${actor} requests ${request.action} of VM ${vm}`, { vm });
    return await this.#alone(vm, request.action, async () => {
      const { placements } = this.#options;
      if (request.action === "start") {
        const result = await this.#start(vm, request.host, actor, signal);
        placements.started(result, actor);
        return result;
      }
      if (request.action === "resume") return await this.#resume(vm, signal);
      const result = await this.#stop(vm, { ...request, action: request.action }, signal);
      if (request.action === "reboot" || request.action === "reset") placements.restarted(vm);
      return result;
    });
  }

  async setAutostart(vm: VmId, isOn: boolean, actor: string, signal: AbortSignal): Promise<void> {
    await this.#options.cluster.observe(signal);
    await unlessAborted(this.#options.unfinished.afterReported(vm), signal);
    refuseManagedVm(this.#options.world, vm, "its autostart");
    this.#options.log.info(`${actor} turns autostart of VM ${vm} ${isOn ? "on" : "off"}`, { vm });
    await this.#alone(vm, "autostart", async () => {
      const copy = activeCopy(this.#options.snapshot(), vm, "stopped");
      await this.#options.failover.autostarts.set(copy, isOn, signal);
      // libvirt sends no event for this change, and a failover decides by the saved definition.
      await this.#options.definitions.readDefinition(copy.host, vm, signal);
    });
  }

  /** True while a start or stop of the VM is under way. */
  isSwitching(vm: VmId): boolean {
    return this.#busy.has(vm);
  }

  /** Checks the disks once more, because another start may have taken one since the plan. */
  async #asOnlyWriter(
    { id, host }: Pick<VmObservation, "id" | "host">,
    act: (description: VmDescription) => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    const { world, failover } = this.#options;
    const description = await world.hypervisor(host).describeVm(id, signal);
    if (description === undefined) throw new TrunklineError("vm.unknown", `${host} no longer has the VM ${id}`);
    const writer = await failover.guard.writerOn(host, description, signal);
    await failover.guard.allow(writer, async () => await act(description), signal);
  }

  async #start(vm: VmId, host: HostName | undefined, actor: string, signal: AbortSignal): Promise<VmPowerResult> {
    const { world, snapshot, refreshHosts, failover } = this.#options;
    // Read the VM's hosts again, because another tool may have started the VM.
    await refreshHosts(snapshot().vms.flatMap((copy) => (copy.id === vm ? [copy.host] : [])));
    // The VM may have stopped right after a migration, before its definition was read on the target.
    await this.#options.definitions.catchUp(vm, signal);
    const plan = await this.#options.planner.plan(vm, host, signal, this.#options.wakeFor);
    const onFailedHost = snapshot().vms.find(
      ({ id, host: home, isLastSeen }) => id === vm && home === plan.definitionFrom && isLastSeen,
    );
    if (onFailedHost !== undefined && !(await failover.isOffNow(onFailedHost.host, signal)))
      throw refusalOf({ kind: "doubt", name: plan.name, hosts: [onFailedHost.host] }, vm);
    const stranded = onFailedHost ?? (await this.#options.planner.missingCopy(vm));
    const backup = await this.#backupElsewhere(plan, stranded !== undefined, signal);
    if (backup !== undefined) await defineFromBackup(this.#options, backup, signal);
    else if (plan.definitionFrom !== null) await this.#moveDefinition(plan, plan.definitionFrom, actor, signal);
    const hypervisor = world.hypervisor(plan.host);
    const start = async (description: VmDescription): Promise<void> =>
      await this.#untilDone(
        hypervisor,
        description,
        "running",
        async (limit) => await hypervisor.start(vm, limit),
        signal,
      );
    await this.#asOnlyWriter({ id: vm, host: plan.host }, start, signal);
    if (stranded !== undefined) await failover.startedByHand(stranded, plan.host);
    const warned = plan.warnings === undefined ? {} : { warnings: plan.warnings };
    const done = { vm, name: plan.name, host: plan.host, action: "start", why: plan.why, ...warned } as const;
    return await this.#after(done, stranded === undefined ? (plan.definitionFrom ?? plan.host) : plan.host);
  }

  async #moveDefinition(
    { vm, name, host }: StartPlan,
    from: HostName,
    actor: string,
    signal: AbortSignal,
  ): Promise<void> {
    const { world, moves } = this.#options;
    const source = world.hypervisor(from);
    const [stored, described] = await Promise.all([source.storedDefinition(vm, signal), source.describeVm(vm, signal)]);
    await storeReplaced(this.#options, { vm, name }, host, signal);
    if (described === undefined || !needsMigration(described)) {
      const parts = async () =>
        await readVmParts(world, { vm: { id: vm, host: from, power: "shutoff" }, described }, signal);
      const {
        renames,
        checks: [block],
      } = await readRenames(world, { source: from, target: host }, parts, signal);
      if (block !== undefined)
        throw new TrunklineError("vm.no-place", `${name} was not moved to ${host}: ${block.message}`);
      await moveDefinitionWithFiles(world, [from, host], { id: vm, name, renames }, signal);
      if (stored?.isAutostarted === true) await world.hypervisor(host).setAutostart(vm, true, signal);
      return;
    }
    let move = await moves.request({ ...defaultMoveOptions, vm, target: host, allowOffline: true }, actor, signal);
    while (move.report === null) {
      await world.clock.sleep(limits.movePollMs, signal);
      move = await moves.find(move.request.id);
    }
    if (move.report.outcome !== "completed")
      throw new TrunklineError(
        "vm.no-place",
        `${name} was not moved to ${host}: ${move.report.failure?.message ?? move.report.outcome}`,
      );
  }

  /**
   * Returns the stored definition if the start needs it: the host's copy is outdated, or the VM's host has failed.
   * @throws vm.no-place if the host may lack the VM's disks.
   */
  async #backupElsewhere(
    { vm, name, host, definitionFrom }: StartPlan,
    isStranded: boolean,
    signal: AbortSignal,
  ): Promise<BackupOnHost | undefined> {
    const { store, world, snapshot, failover } = this.#options;
    const kept = await findDefinitionBackup(store, vm);
    if (kept === undefined || (!isStranded && kept.host === (definitionFrom ?? host))) return undefined;
    const backup = await backupOn(world, kept, host, signal);
    const unobserved = failover.unobservedRun(vm, kept.host);
    const check = { backup, unobserved, snapshot: snapshot(), search: new NewerImageSearch(world) };
    const why =
      kept.lacks[0] ??
      (await whyNotElsewhere(this.#options, kept, kept.host)) ??
      (await whyNotOnTarget(this.#options, check, signal));
    if (why === null) return backup;
    throw new TrunklineError(
      "vm.no-place",
      `${name} cannot start on ${host}, because the newest definition is from ${kept.host}: ${why}`,
    );
  }

  /** A suspended copy continues only if the VM cannot have run elsewhere since then. */
  async #resume(vm: VmId, signal: AbortSignal): Promise<VmPowerResult> {
    const { world, snapshot, refreshHosts, isAsleep } = this.#options;
    await refreshHosts(snapshot().vms.flatMap((copy) => (copy.id === vm ? [copy.host] : [])));
    const copy = activeCopy(this.#options.snapshot(), vm, "refused");
    const seen = snapshot();
    const asleep = new Set(seen.hosts.map(({ name }) => name).filter(isAsleep));
    const other = otherRunningCopy({ snapshot: seen, asleep }, copy);
    if (other !== undefined) throw refusalOf(other, vm);
    const hypervisor = world.hypervisor(copy.host);
    const state = await hypervisor.domainState(vm, signal);
    if (state.kind === "unreachable") throw new TrunklineError("host.unreachable", state.why);
    if (state.kind === "present" && state.power === "running") throw refusalOf({ ...copy, ...state, kind: "runs" }, vm);
    if (state.kind === "present" && pauseKindOf(state) === "in-transit")
      throw errorOfRefusal(pausedByMigration(copy.name));
    const crashed = (await this.#options.failover.audit(signal)).down.find((one) => one.vm === vm && one.pausedOn);
    if (crashed !== undefined)
      throw new TrunklineError(
        "vm.in-doubt",
        `${copy.name} also ran on ${crashed.host} until it stopped there, so the paused memory may be older than its disks`,
        { hint: `End the paused copy, and start the VM again: ${commandLine`trunkline vm power-off ${copy.name}`}` },
      );
    await this.#asOnlyWriter(copy, async () => await hypervisor.resume(vm, signal), signal);
    return await this.#after({ vm, name: copy.name, host: copy.host, action: "resume" }, copy.host);
  }

  async #stop(
    vm: VmId,
    {
      action,
      mayVanish = false,
    }: VmPowerRequest & { readonly action: Exclude<VmPowerRequest["action"], "start" | "resume"> },
    signal: AbortSignal,
  ): Promise<VmPowerResult> {
    const copy = activeCopy(this.#options.snapshot(), vm, "refused");
    const { name, host, persistent } = copy;
    const stops = action === "shutdown" || action === "power-off";
    if (!persistent && !mayVanish && stops)
      throw new TrunklineError(
        "vm.transient",
        `${name} has no stored definition, so it would be deleted when it stops`,
      );
    const hypervisor = this.#options.world.hypervisor(host);
    const { failover } = this.#options;
    if (action === "shutdown") await failover.requestStop(vm, async () => await hypervisor.shutDown(vm, signal));
    else if (action === "reboot") await hypervisor.reboot(vm, signal);
    else if (action === "reset") await resetOn(hypervisor, vm, signal);
    else if (action === "suspend") await suspendOn(hypervisor, vm, signal);
    else {
      const powerOff = async (limit: AbortSignal): Promise<void> => await hypervisor.powerOff(vm, limit);
      await failover.requestStop(vm, async () => await this.#untilDone(hypervisor, copy, "shutoff", powerOff, signal));
    }
    return await this.#after({ vm, name, host, action }, host);
  }

  /**
   * Gives a start or power-off the time limit of its VM instead of the caller's, because libvirt continues anyway. If the
   * answer is lost, the VM's state decides.
   */
  async #untilDone(
    hypervisor: Hypervisor,
    { id: vm, name, memoryMiB }: Pick<VmObservation, "id" | "name" | "memoryMiB">,
    wanted: "running" | "shutoff",
    act: (limit: AbortSignal) => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    const { world, stopSignal } = this.#options;
    signal.throwIfAborted();
    const limitMs = powerTimeoutMs(memoryMiB);
    const limit = world.clock.deadline(limitMs);
    try {
      await act(AbortSignal.any([stopSignal, limit]));
    } catch (error) {
      if (stopSignal.aborted || !(error instanceof TrunklineError) || error.code !== "host.unreachable") throw error;
      const state = await hypervisor.domainState(vm, world.clock.deadline(sharedLimits.hostAnswerMs));
      const power = state.kind === "present" ? state.power : state.kind === "absent" ? "shutoff" : undefined;
      if (power === wanted) return;
      if (power === undefined || !limit.aborted) throw error;
      const doing = wanted === "running" ? "started" : "stopped";
      throw new TrunklineError("vm.busy", `${name} has not ${doing} within ${Math.round(limitMs / 1000)} s`, {
        hint: `libvirt continues. See the state of the VM with: ${commandLine`trunkline vm show ${name}`}`,
      });
    }
  }

  async #after(done: Omit<VmPowerResult, "power">, before: HostName): Promise<VmPowerResult> {
    const { world, refreshHosts } = this.#options;
    const state = await world
      .hypervisor(done.host)
      .domainState(done.vm, world.clock.deadline(sharedLimits.hostAnswerMs));
    await refreshHosts([...new Set([done.host, before])]);
    return { ...done, power: state.kind === "present" ? state.power : state.kind === "absent" ? "shutoff" : "other" };
  }

  #refusalOf(vm: VmId, action: VmAction): Refusal | null {
    const view = this.#options.activities.now();
    const copy = view.copyOf(vm);
    return copy === undefined ? null : vmRefusal(view.factsOf(copy), action);
  }

  async #alone<T>(vm: VmId, action: VmAction, work: () => Promise<T>): Promise<T> {
    const { snapshot, refreshHosts, unfinished } = this.#options;
    const known = this.#refusalOf(vm, action);
    // Another tool may have changed the VM's state since the last reading.
    if (known !== null && known.code !== "vm.busy")
      await refreshHosts(snapshot().vms.flatMap((copy) => (copy.id === vm ? [copy.host] : [])));
    throwIfRefused(this.#refusalOf(vm, action));
    // No host lists a lost VM, or a transient one during its migration.
    if (this.#busy.has(vm) || unfinished.all().some((request) => request.vm === vm))
      throw new TrunklineError("vm.busy", `the VM ${vm} is being started, stopped or migrated`);
    this.#busy.add(vm);
    try {
      return await work();
    } finally {
      this.#busy.delete(vm);
    }
  }
}

async function resetOn(hypervisor: Hypervisor, vm: VmId, signal: AbortSignal): Promise<void> {
  if (hypervisor.reset === undefined)
    throw new TrunklineError("host.failed", `${hypervisor.host} does not support resetting a VM`, {
      hint: "Power the VM off and start it again.",
    });
  await hypervisor.reset(vm, signal);
}

async function suspendOn(hypervisor: Hypervisor, vm: VmId, signal: AbortSignal): Promise<void> {
  if (hypervisor.suspend === undefined)
    throw new TrunklineError("host.failed", `${hypervisor.host} does not support suspending a VM`);
  await hypervisor.suspend(vm, signal);
}
