/**
 * Starts and stops VMs, opens their consoles and reads their details.
 *
 * Invariants:
 * - A VM starts only if no host runs it and no silent host may run it.
 * - No start or resume gives a disk a second writer.
 * - If a definition moves to another host, it is removed from the old host before the VM starts.
 * - Actions on the same VM never run in parallel, nor during a queued or running migration of it.
 */
import { TrunklineError, commandLine, holdsMemory, messageOf, propertiesOf } from "@trunkline/model";
import { otherRunningCopy, startPlaceOf } from "@trunkline/scheduler";
import type { Arrival, StartAnswer } from "@trunkline/scheduler";
import type {
  ConsoleKind,
  DiskMoveRequest,
  HostName,
  KeptDefinition,
  KeptDefinitionEntry,
  BackedUpVm,
  PowerReason,
  SecondDefinition,
  Snapshot,
  StartPlan,
  VmDetails,
  VmId,
  VmObservation,
  VmPlacements,
  VmPowerResult,
  SizedDisk,
  VmDescription,
  VmDisk,
} from "@trunkline/model";
import { sharedLimits, managedError } from "@trunkline/ports";
import { freeMemoryOf } from "../facts/host/free-memory.ts";
import type { HypervisorEvent, Store, VmConsoleLine, World, ServiceLog, Hypervisor } from "@trunkline/ports";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { Failover } from "../failover/failover.ts";
import { GuestAddressCache } from "../hosts/guest-address-cache.ts";
import { guestByAddress } from "../facts/network/guest-by-address.ts";
import { blocksOn, blocksText, defaultMoveOptions } from "../moves/planned-verdict.ts";
import type { Verdicts } from "../moves/planned-verdict.ts";
import type { MovePlane } from "../plane/control-plane.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { DefinitionBackup } from "../definitions/definition-backup.ts";
import { findDefinitionBackup } from "../definitions/find-definition-backup.ts";
import { defineFromBackup, storeReplaced, whyNotElsewhere, whyNotOnTarget } from "../definitions/start-from-backup.ts";
import { moveDefinitionWithFiles } from "../definitions/vm-files.ts";
import { readDiskSizes } from "../facts/disks/stalled-storage.ts";
import { readVmParts } from "../facts/vm-parts.ts";
import { withNewPasswords } from "../definitions/new-passwords.ts";
import type { PlacementTracker } from "./placement-tracker.ts";
import { checkDisksOfStart } from "./start-disks.ts";
import type { StartOnHost } from "./start-disks.ts";
import { secondWriterError } from "../failover/audit/start-guard.ts";
import type { SecondDefinitions } from "../definitions/second-definitions.ts";
import type { VmPlane, VmPowerRequest } from "../plane/vm-plane.ts";
import { NewerImageSearch } from "../definitions/newer-images.ts";
import type { WakeFor } from "../state/wake-for.ts";

const limits = {
  movePollMs: 200,
} as const;

export interface VmControllerOptions {
  readonly world: World;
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
    | "automation"
    | "autostarts"
    | "lostWith"
    | "mayBeLostWith"
    | "warningsOfStart"
    | "isOff"
    | "isOffNow"
    | "whyHeld"
    | "startedByHand"
    | "guard"
    | "missingVms"
    | "requestStop"
  >;
  readonly second: SecondDefinitions;
  readonly wakeFor: WakeFor;
  readonly startVerdicts: (purpose: "start" | "restart") => Verdicts;
  readonly moves: Pick<MovePlane, "request" | "find">;
  readonly placements: PlacementTracker;
  readonly diskMoveOf: (vm: VmId) => Pick<DiskMoveRequest, "id" | "vmName" | "disk" | "to"> | undefined;
}

export class VmController implements VmPlane {
  readonly #options: VmControllerOptions;
  readonly #busy = new Set<VmId>();
  readonly #addresses: GuestAddressCache;
  readonly #definitions: DefinitionBackup;
  #keepsDefinitions = false;

  constructor(options: VmControllerOptions) {
    this.#options = options;
    this.#addresses = new GuestAddressCache(options.world);
    const { world, store, failover, second } = options;
    const bringAutostart = async (): Promise<readonly VmId[]> =>
      (await store.journal.unfinished()).flatMap(({ request }) => (request.autostart === true ? [request.vm] : []));
    const lostWith = (vm: VmId): HostName | undefined => failover.mayBeLostWith(vm);
    this.#definitions = new DefinitionBackup(world, store.definitions, lostWith, second, bringAutostart);
  }

  get imagesChanged(): DefinitionBackup["imagesChanged"] {
    return this.#definitions.imagesChanged;
  }

  watchAddresses(signal: AbortSignal): void {
    void this.#addresses.watch(this.#options.snapshot, signal);
    void this.#options.placements.watch(signal);
  }

  keepDefinitions(signal: AbortSignal): void {
    const { snapshot, log, failover } = this.#options;
    this.#keepsDefinitions = true;
    void this.#definitions.watch(snapshot, (why) => log.warn(why), signal);
    const onError = (error: unknown): void => log.warn(`could not read the images of VMs: ${messageOf(error)}`);
    void this.#definitions.watchImages(snapshot, () => failover.automation !== "off", onError, signal);
  }

  heard(host: HostName, event: HypervisorEvent): void {
    if (!this.#keepsDefinitions) return;
    const { log } = this.#options;
    this.#definitions.heard(host, event).catch((error: unknown) => log.warn(messageOf(error), { host }));
  }

  /** Prevents starts on other hosts until the definition of the VM is read again. */
  async disksChange(host: HostName, vm: VmId, why: string): Promise<void> {
    await this.#definitions.heard(host, { kind: "disks-changed", vm, why });
  }

  /** Stores the definition of a running VM, so that another host can start it if its host fails now. */
  async readDefinition(host: HostName, vm: VmId, signal: AbortSignal): Promise<void> {
    const { hosts, vms } = this.#options.snapshot();
    const copy = vms.find((one) => one.id === vm && one.host === host);
    if (copy !== undefined && !copy.isLastSeen && copy.power !== "shutoff")
      await this.#definitions.readNow(copy, hosts, signal);
  }

  hasUnreadChange(vm: VmObservation): boolean {
    return this.#definitions.hasUnreadChange(vm);
  }

  hostCameBack(): void {
    this.#definitions.hostCameBack();
  }

  async definitions(): Promise<readonly KeptDefinitionEntry[]> {
    return await this.#options.store.definitions.list();
  }

  disksOf(vm: VmId): readonly VmDisk[] {
    return this.#definitions.disksOf(vm);
  }

  async definition(vm: VmId): Promise<KeptDefinition> {
    const kept = await this.#options.store.definitions.find(vm);
    if (kept !== undefined) {
      const { description: _, disks: __, snapshots: ___, lostInRestart: ____, lastRun: _____, ...definition } = kept;
      const replaced = (await this.#options.store.definitions.replaced(vm)).map(({ host, at, xml }) => ({
        host,
        at,
        xml,
      }));
      const xml = withNewPasswords(kept.xml, this.#options.world.random);
      return { ...definition, xml, ...(replaced.length === 0 ? {} : { replaced }) };
    }
    throw new TrunklineError("vm.unknown", `there is no stored copy of the definition of VM ${vm}`);
  }

  secondDefinitions(): readonly SecondDefinition[] {
    return this.#options.second.lasting();
  }

  async placements(vm: VmId): Promise<VmPlacements> {
    return await this.#options.placements.of(vm);
  }

  runningSince(vm: VmObservation): string | undefined {
    return this.#options.placements.runningSince(vm);
  }

  addresses(): ReadonlyMap<VmId, readonly string[]> {
    return this.#addresses.known();
  }

  async lookUpAddress(address: string, signal: AbortSignal): Promise<void> {
    const { world, snapshot } = this.#options;
    const isKnown = (): boolean =>
      [...this.#addresses.known().values()].some((addresses) => addresses.includes(address));
    const seen = snapshot();
    if (!isKnown()) await this.#addresses.round(seen, signal);
    if (isKnown() || signal.aborted) return;
    const found = await guestByAddress(world, seen, address, signal);
    if (found === undefined) return;
    this.#addresses.learn(found.id, found.host, [...(this.#addresses.known().get(found.id) ?? []), address]);
  }

  async details(vm: VmId, signal: AbortSignal): Promise<VmDetails> {
    await this.#options.cluster.observe(signal);
    this.#refuseManaged(vm, "its disks and devices");
    const { name, host } = this.#activeOr(vm, "stopped");
    const details = await gatherVmDetails(this.#options.world, host, vm, signal);
    if (details !== undefined) {
      this.#addresses.learn(vm, host, details.addresses);
      return (await this.#options.failover.autostarts.has(vm)) ? { ...details, isAutostarted: true } : details;
    }
    throw new TrunklineError("vm.unknown", `${name} is no longer on ${host}`);
  }

  /** @param wakeFor absent in a dry run. */
  async planStart(vm: VmId, host: HostName | undefined, signal: AbortSignal, wakeFor?: WakeFor): Promise<StartPlan> {
    const { world, store, snapshot, unfinished, isAsleep, startVerdicts, cluster } = this.#options;
    await cluster.observe(signal);
    this.#refuseManaged(vm, "its power");
    if (host !== undefined) world.hypervisor(host);
    await cluster.preparePlacement();
    const missing = await this.#missingCopy(vm);
    const others = (): readonly VmObservation[] => snapshot().vms.filter((copy) => copy.id !== vm || holdsMemory(copy));
    const seen =
      missing === undefined
        ? await this.#withoutOldCopies(vm, snapshot())
        : { ...snapshot(), vms: [...others(), missing] };
    const stranded = missing ?? this.#strandedCopy(vm, seen);
    const definition =
      stranded ?? seen.vms.find((copy) => copy.id === vm && !copy.isLastSeen && copy.power === "shutoff");
    const parts =
      definition?.isLastSeen === false
        ? await readVmParts(world, { vm: definition, readsImage: () => false }, signal)
        : undefined;
    let tie = stranded && ((await this.#options.failover.whyHeld(vm, stranded.host)) ?? undefined);
    const asleep = new Set(seen.hosts.map(({ name }) => name).filter(isAsleep));
    const judged = startVerdicts(stranded === undefined ? "start" : "restart");
    const arrivals: readonly Arrival[] = unfinished.all();
    const known = new Map<HostName, string | null>();
    for (;;) {
      const answer = startPlaceOf({
        vm,
        snapshot: seen,
        arrivals,
        asleep,
        failedHome: stranded?.host,
        verdictOf: (name) => known.get(name),
        host,
        tie,
      });
      if (answer.kind === "start") {
        // A VM whose host is off starts from its stored definition.
        const described = stranded === undefined ? parts?.current : (await store.definitions.find(vm))?.description;
        const start = described && { world, snapshot: seen, vm: described, host: answer.plan.host };
        const ofDisks = start === undefined ? [] : await checkDisksOfStart(start, signal);
        if (start !== undefined) await this.#refuseSecondWriter(start, signal);
        const warnings = [...ofDisks, ...this.#options.failover.warningsOfStart(vm)];
        return warnings.length === 0 ? answer.plan : { ...answer.plan, warnings };
      }
      if (answer.kind === "wake" && wakeFor !== undefined) throw await wakeFor([answer.host], answer.name);
      if (answer.kind !== "ask" || definition === undefined) throw refusalOf(answer, vm);
      const blocks = await blocksOn(judged, { vm: definition, target: answer.host }, signal);
      known.set(answer.host, blocksText(blocks));
      tie ??= blocks.find(({ rule }) => propertiesOf(rule).cause === "vm")?.message;
    }
  }

  async power(vm: VmId, request: VmPowerRequest, actor: string, signal: AbortSignal): Promise<VmPowerResult> {
    await this.#options.cluster.observe(signal);
    this.#refuseManaged(vm, "its power");
    this.#options.log.info(`${actor} requests ${request.action} of VM ${vm}`, { vm });
    return await this.#alone(vm, async () => {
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
    this.#refuseManaged(vm, "its autostart");
    this.#options.log.info(`${actor} turns autostart of VM ${vm} ${isOn ? "on" : "off"}`, { vm });
    await this.#alone(vm, async () => {
      const copy = this.#activeOr(vm, "stopped");
      if (!copy.persistent)
        throw new TrunklineError("vm.transient", `${copy.name} has no stored definition, so no host can start it`);
      await this.#options.failover.autostarts.set(copy, isOn, signal);
      // libvirt sends no event for this change, and a failover decides by the saved definition.
      await this.readDefinition(copy.host, vm, signal);
    });
  }

  async openConsole(vm: VmId, kind: ConsoleKind, signal: AbortSignal): Promise<VmConsoleLine> {
    this.#refuseManaged(vm, "its console");
    const { name, host } = this.#activeOr(vm, "refused");
    const line = await this.#options.world.hypervisor(host).openConsole(vm, kind, signal);
    if (line !== undefined) return line;
    const what = kind === "vnc" ? "VNC screen" : "serial port";
    throw new TrunklineError("console.none", `${name} has no ${what}`);
  }

  async #refuseSecondWriter({ vm, host }: StartOnHost, signal: AbortSignal): Promise<void> {
    const { guard } = this.#options.failover;
    const writer = await guard.writerOn(host, vm, signal);
    const why = await guard.whyNot(writer, signal);
    if (why !== null) throw secondWriterError(writer, why);
  }

  /** Checks the disks once more, because another start may have taken one since the plan. */
  async #asOnlyWriter(
    { id, host }: Pick<VmObservation, "id" | "host">,
    act: () => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    const { world, failover } = this.#options;
    const description = await world.hypervisor(host).describeVm(id, signal);
    if (description === undefined) throw new TrunklineError("vm.unknown", `${host} no longer has the VM ${id}`);
    await failover.guard.allow(await failover.guard.writerOn(host, description, signal), act, signal);
  }

  /** Returns the last observation of a VM that its host has lost. */
  async #missingCopy(vm: VmId): Promise<VmObservation | undefined> {
    const { failover, snapshot } = this.#options;
    const missing = (await failover.missingVms()).find(({ id }) => id === vm);
    const isBack = snapshot().vms.some(({ id, host }) => id === vm && host === missing?.host);
    return isBack ? undefined : missing;
  }

  #refuseManaged(vm: VmId, what: string): void {
    for (const cluster of this.#options.world.managedClusters?.() ?? []) {
      const found = cluster.reading?.vms.find(({ id }) => id === vm);
      if (found !== undefined) throw managedError(cluster, found.name, what);
    }
  }

  /** Removes outdated stopped copies. The host of the stored definition has the newest one. */
  async #withoutOldCopies(vm: VmId, seen: Snapshot): Promise<Snapshot> {
    const copies = seen.vms.filter(({ id }) => id === vm);
    if (copies.length < 2) return seen;
    const home = (await this.#options.store.definitions.find(vm))?.host;
    if (!copies.some(({ host }) => host === home)) return seen;
    const isOld = ({ id, host, power }: VmObservation): boolean => id === vm && host !== home && power === "shutoff";
    return { ...seen, vms: seen.vms.filter((copy) => !isOld(copy)) };
  }

  /** Returns the only copy of a VM that was stopped when its host failed, if this host is proven off. */
  #strandedCopy(vm: VmId, { vms }: Snapshot): VmObservation | undefined {
    const { failover } = this.#options;
    const [copy, other] = vms.filter(({ id }) => id === vm);
    if (copy === undefined || other !== undefined || !copy.isLastSeen || copy.power !== "shutoff") return undefined;
    return failover.isOff(copy.host) && failover.lostWith(vm) === undefined ? copy : undefined;
  }

  async #start(vm: VmId, host: HostName | undefined, actor: string, signal: AbortSignal): Promise<VmPowerResult> {
    const { world, snapshot, refreshHosts, failover } = this.#options;
    // Read the VM's hosts again, because another tool may have started the VM.
    await refreshHosts(snapshot().vms.flatMap((copy) => (copy.id === vm ? [copy.host] : [])));
    const plan = await this.planStart(vm, host, signal, this.#options.wakeFor);
    const onFailedHost = snapshot().vms.find(
      ({ id, host: home, isLastSeen }) => id === vm && home === plan.definitionFrom && isLastSeen,
    );
    if (onFailedHost !== undefined && !(await failover.isOffNow(onFailedHost.host, signal)))
      throw refusalOf({ kind: "doubt", name: plan.name, hosts: [onFailedHost.host] }, vm);
    const stranded = onFailedHost ?? (await this.#missingCopy(vm));
    const kept = await this.#backupElsewhere(plan, stranded !== undefined, signal);
    if (kept !== undefined) await defineFromBackup(this.#options, kept, plan.host, signal);
    else if (plan.definitionFrom !== null) await this.#moveDefinition(plan, plan.definitionFrom, actor, signal);
    const start = async (): Promise<void> => await world.hypervisor(plan.host).start(vm, signal);
    await this.#asOnlyWriter({ id: vm, host: plan.host }, start, signal);
    if (stranded !== undefined) await failover.startedByHand(stranded, plan.host);
    const warned = plan.warnings === undefined ? {} : { warnings: plan.warnings };
    const done = { vm, name: plan.name, host: plan.host, action: "start", why: plan.why, ...warned } as const;
    return await this.#after(done, stranded === undefined ? (plan.definitionFrom ?? plan.host) : plan.host);
  }

  /** Snapshots and checkpoints need the journal of a migration. Other VMs do not wait for the queue. */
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
    if (described?.snapshotCount === 0 && described.hasCheckpoints !== true) {
      await moveDefinitionWithFiles(world, [from, host], { id: vm, name }, signal);
      if (stored?.isAutostarted === true) await world.hypervisor(host).setAutostart(vm, true, signal);
      return;
    }
    // A migration would choose its source by itself, and might take an outdated definition.
    const other = this.#options.snapshot().vms.find((copy) => copy.id === vm && copy.host !== from);
    if (other !== undefined)
      throw new TrunklineError(
        "vm.no-place",
        `${name} has snapshots or checkpoints on ${from}, and another definition on ${other.host}`,
      );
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
   * Returns the stored definition if it is newer than the one that the start would use, or if that one is on a failed host.
   * @throws vm.no-place if the host may lack the VM's disks.
   */
  async #backupElsewhere(
    { vm, name, host, definitionFrom }: StartPlan,
    isStranded: boolean,
    signal: AbortSignal,
  ): Promise<BackedUpVm | undefined> {
    const { store, world, snapshot } = this.#options;
    const kept = await findDefinitionBackup(store, vm);
    if (kept === undefined || (!isStranded && kept.host === (definitionFrom ?? host))) return undefined;
    const why =
      kept.lacks[0] ??
      (await whyNotElsewhere(store, kept, kept.host)) ??
      (await whyNotOnTarget(this.#options, kept, host, signal)) ??
      (kept.description &&
        (await new NewerImageSearch(world).whyOutdated(
          { host, definition: kept.description, kept, snapshot: snapshot() },
          signal,
        ))) ??
      null;
    if (why === null) return kept;
    throw new TrunklineError(
      "vm.no-place",
      `${name} cannot start on ${host}, because the newest definition is from ${kept.host}: ${why}`,
    );
  }

  /** A suspended copy continues only if the VM cannot have run elsewhere since then. */
  async #resume(vm: VmId, signal: AbortSignal): Promise<VmPowerResult> {
    const { world, snapshot, refreshHosts, isAsleep } = this.#options;
    await refreshHosts(snapshot().vms.flatMap((copy) => (copy.id === vm ? [copy.host] : [])));
    const copy = this.#activeOr(vm, "refused");
    const seen = snapshot();
    const asleep = new Set(seen.hosts.map(({ name }) => name).filter(isAsleep));
    const other = otherRunningCopy({ snapshot: seen, asleep }, copy);
    if (other !== undefined) throw refusalOf(other, vm);
    const hypervisor = world.hypervisor(copy.host);
    const state = await hypervisor.domainState(vm, signal);
    if (state.kind === "unreachable") throw new TrunklineError("host.unreachable", state.why);
    if (state.kind === "present" && state.power === "running") throw refusalOf({ kind: "runs", ...copy }, vm);
    if (state.kind === "present" && pausedByMigration.has(state.reason))
      throw new TrunklineError(
        "vm.busy",
        `${copy.name} was paused by a migration, so it may have run on another host since then`,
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
    const { name, host, persistent } = this.#activeOr(vm, "refused");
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
    else await failover.requestStop(vm, async () => await hypervisor.powerOff(vm, signal));
    return await this.#after({ vm, name, host, action }, host);
  }

  async #after(done: Omit<VmPowerResult, "power">, before: HostName): Promise<VmPowerResult> {
    const { world, refreshHosts } = this.#options;
    const state = await world
      .hypervisor(done.host)
      .domainState(done.vm, world.clock.deadline(sharedLimits.hostAnswerMs));
    await refreshHosts([...new Set([done.host, before])]);
    return { ...done, power: state.kind === "present" ? state.power : state.kind === "absent" ? "shutoff" : "other" };
  }

  async #alone<T>(vm: VmId, work: () => Promise<T>): Promise<T> {
    const move = this.#options.unfinished.all().find((request) => request.vm === vm);
    if (move !== undefined) throw new TrunklineError("vm.busy", `${move.vmName} is being migrated to ${move.target}`);
    const disk = this.#options.diskMoveOf(vm);
    if (disk !== undefined)
      throw new TrunklineError("vm.busy", `${disk.disk} of ${disk.vmName} is being moved to ${disk.to}`, {
        hint: `Wait until this ends, or cancel it with: ${commandLine`trunkline migration cancel ${disk.id}`}`,
      });
    if (this.#busy.has(vm)) throw new TrunklineError("vm.busy", `the VM ${vm} is being started or stopped`);
    this.#busy.add(vm);
    try {
      return await work();
    } finally {
      this.#busy.delete(vm);
    }
  }

  /** Returns the active copy of a VM. If all copies are shut off, returns one of them or throws. */
  #activeOr(vm: VmId, otherwise: "stopped" | "refused"): VmObservation {
    const copies = this.#options.snapshot().vms.filter(({ id }) => id === vm);
    const fresh = copies.toSorted((one, other) => Number(one.isLastSeen) - Number(other.isLastSeen));
    const active = fresh.find(({ power }) => power !== "shutoff");
    const [first] = fresh;
    if (active !== undefined) return active;
    if (first === undefined) throw new TrunklineError("vm.unknown", `no host has a VM ${vm}`);
    if (otherwise === "stopped") return first;
    throw new TrunklineError("vm.not-running", `${first.name} is not running`);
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

const pausedByMigration: ReadonlySet<PowerReason> = new Set([
  "migration",
  "starting-up",
  "postcopy",
  "postcopy-failed",
]);

function refusalOf(answer: Exclude<StartAnswer, { readonly kind: "start" }>, vm: VmId): TrunklineError {
  switch (answer.kind) {
    case "runs":
      return answer.sleeps === true
        ? new TrunklineError("vm.running", `${answer.name} sleeps on ${answer.host}, which has its memory`, {
            hint: `Wake the guest with: ${commandLine`trunkline vm resume ${answer.name}`}`,
          })
        : new TrunklineError("vm.running", `${answer.name} already runs on ${answer.host}`);
    case "doubt": {
      const hosts = answer.hosts.join(", ");
      return new TrunklineError(
        "vm.in-doubt",
        `${answer.name} may be running on a host that does not answer: ${hosts}`,
        {
          details: { hosts: answer.hosts },
        },
      );
    }
    case "wake":
      return new TrunklineError("host.not-awake", `${answer.name} needs ${answer.host}, which is in standby`, {
        hint: "A start wakes the host first.",
      });
    case "nowhere": {
      const lines = answer.others.map(({ host, why }) => `\n  ${host}: ${why}`);
      return new TrunklineError("vm.no-place", `no host can start ${answer.name}:${lines.join("")}`);
    }
    case "ask":
    case "unknown":
      return new TrunklineError("vm.unknown", `no reachable host has a VM ${vm}`);
  }
}

/** Reads the details of a VM. Failed queries leave their fields empty. */
async function gatherVmDetails(
  world: World,
  host: HostName,
  vm: VmId,
  signal: AbortSignal,
): Promise<VmDetails | undefined> {
  const hypervisor = world.hypervisor(host);
  const description = await hypervisor.describeVm(vm, signal);
  if (description === undefined) return undefined;
  const targets = description.disks.filter(({ backing }) => backing.kind !== "empty").map(({ target }) => target);
  const [sizes, addresses, stored, system, freeMemory] = await Promise.all([
    readDiskSizes(world, { host, vm: description, targets, isOptional: true }, signal).catch(() => undefined),
    hypervisor.guestAddresses(vm, signal).catch(() => []),
    hypervisor.storedDefinition(vm, signal).catch(() => undefined),
    hypervisor.guestSystem?.(vm, signal).catch(() => undefined),
    freeMemoryOf(hypervisor, description, signal),
  ]);
  signal.throwIfAborted();
  const sized = (disk: VmDisk): SizedDisk => {
    const size = sizes?.find(({ target }) => target === disk.target);
    return { ...disk, capacityBytes: size?.capacityBytes ?? null, allocatedBytes: size?.allocatedBytes ?? null };
  };
  return {
    id: vm,
    name: description.name,
    host: hypervisor.host,
    guestSystem: system ?? null,
    arch: description.arch,
    machine: description.machine,
    firmware: description.firmwarePath === undefined && stored?.uefiVariables === undefined ? "BIOS" : "UEFI",
    cpuModel: description.cpuModel ?? null,
    disks: description.disks.map(sized),
    nics: description.nics,
    addresses: [...new Set(addresses)],
    isAutostarted: stored?.isAutostarted ?? null,
    consoles: consolesOf(description),
    ...(freeMemory !== undefined && { freeMemory }),
    snapshotCount: description.snapshotCount,
  };
}

function consolesOf({ needs }: VmDescription): readonly ConsoleKind[] {
  const hasScreen = needs?.consoles.some(({ kind }) => kind === "vnc") ?? false;
  return [...(hasScreen ? (["vnc"] as const) : []), ...(needs?.hasSerialPort === true ? (["serial"] as const) : [])];
}
