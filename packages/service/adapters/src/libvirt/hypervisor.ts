import {
  abortJobFlags,
  attribute,
  domByUuid,
  jobStatsFlags,
  numberParam,
  parseCapabilities,
  parseDomain,
  parseDomainCapabilities,
  parseXml,
  readReferences,
  remoteErrorCode,
  shutoffReason,
  statsGroups,
} from "@trunkline/libvirt";
import type { Connection, Dom, ProcedureArgs, ProcedureName, ProcedureResult } from "@trunkline/libvirt";
import type { CpuComparison, HostProcessor, RunningEmulator } from "@trunkline/migration";
import type { ImageFile } from "@trunkline/migration";
import { TrunklineError, messageOf, vmSummaryOf } from "@trunkline/model";
import type {
  ConsoleKind,
  CpuControl,
  CpuDefinition,
  DirtySample,
  GuestSigns,
  GuestSupport,
  HostEquipment,
  HostFacts,
  HostName,
  InventoryHost,
  JobKind,
  DomainState,
  Renames,
  TransferFigures,
  VirtualNetwork,
  VmCheckpoint,
  VmDescription,
  VmDisk,
  VmId,
  VmSummary,
  ControllerMark,
} from "@trunkline/model";
import type {
  DiskCopyOrder,
  DiskFlushes,
  DiskJobs,
  DiskPlaces,
  DiskSize,
  EmulatorOffer,
  GuestKind,
  HostSurvey,
  DiskWaits,
  Hypervisor,
  HypervisorEvent,
  ImageUser,
  NewVolume,
  ReadSnapshot,
  RegisteredVlans,
  StallTest,
  PoolFolder,
  StoragePoolReading,
  StoragePools,
  StorageRoom,
  StoredDefinition,
  StoredDiskChange,
  TransferBounds,
  TransferProgress,
  VmConsoleLine,
  VmDiskError,
  VmDisks,
  WantedVolumes,
  VmImages,
} from "@trunkline/ports";
import type { SshConnections } from "../ssh/ssh-connections.ts";
import { systemClock } from "../system/system-clock.ts";
import { withVlanOrigins, withoutTargetChoices } from "./target-choices.ts";
import { checkpointsOf, countCheckpoints, restoreCheckpoint } from "./storage/checkpoints.ts";
import { commonCpu, compareCpu, hostCpuOf, processorOf } from "./compare-cpu.ts";
import { backgroundTurn } from "./background-turn.ts";
import { withBusyCalls } from "./busy-calls.ts";
import { ConnectionHolder } from "./connection-holder.ts";
import { openConsole } from "./guest/consoles.ts";
import type { ConsoleHost } from "./guest/consoles.ts";
import { controlCpu } from "./cpu-control.ts";
import { defineVm, undefineVm } from "./definitions.ts";
import { assignedMiBOf, describe } from "./description.ts";
import { measureDirtyRate } from "./guest/dirty-rate.ts";
import { unreportedFreeBytes } from "./guest/free-memory.ts";
import {
  cancelDiskCopy,
  diskFlushes,
  diskPlaces,
  limitDiskCopy,
  startDiskCopy,
  reopenDisk,
  storeCopiedDisk,
  storeImage,
  storeLiveDisk,
  switchDisk,
  usesImage,
} from "./storage/disk-jobs.ts";
import { withDriverLinks } from "./driver-links.ts";
import { equipmentFor } from "./equipment.ts";
import { hostError, ifPresent, remoteCodeOf } from "./errors.ts";
import { figuresOf, progressOf } from "./figures.ts";
import { guestAddressesOf } from "./guest/guest-addresses.ts";
import { diskWaitsOf } from "./storage/disk-waits.ts";
import { guestSignsOf, isGuestFrozen, resetVm } from "./guest/guest-signs.ts";
import { guestSystemOf } from "./guest/guest-system.ts";
import { guestVlansOf } from "./guest/guest-vlans.ts";
import { imagesInUse } from "./storage/images-in-use.ts";
import { askMonitor } from "./monitor.ts";
import type { Ask } from "./monitor.ts";
import { networksOf } from "./networks.ts";
import { libvirtOf } from "./open-libvirt.ts";
import { jobOf, powerOf, reasonOf } from "./domain-state.ts";
import { activeImages, openDisks } from "./storage/active-images.ts";
import { createVolume, describeVolume, diskSizes, removeVolume, roomFor } from "./storage/storage.ts";
import { PoolFolders } from "./storage/pool-folders.ts";
import { forgetSnapshots, restoreSnapshot, snapshotsOf } from "./storage/snapshots.ts";
import { diskErrorsOf, imageUsersOf, storagePoolsOf, vmDisksOf } from "./storage/storage-pools.ts";
import { catchUp, resumeVm } from "./resume-vm.ts";
import { runningEmulatorOf } from "./running-emulator.ts";
import { destroyVm, startVm } from "./start-timeout.ts";
import { autostartedVms, storedDefinitionOf } from "./stored-definition.ts";
import { Surveyor } from "./survey.ts";
import { vmLayouts } from "./vm-figures.ts";
import { askJobName, askJobOfAny, isStartingUp } from "./vm-job.ts";
import type { Relay } from "../relay/relay.ts";
import { tuneTransfer } from "./tune-transfer.ts";
import { watchEvents } from "./watch-events.ts";
import { sharedLimits } from "@trunkline/ports";
import { renamedXml } from "./renamed-xml.ts";
import { removeMark, renewMark } from "./controller-marks.ts";

export class LibvirtHypervisor implements Hypervisor, DiskJobs, StoragePools {
  readonly host: HostName;
  readonly uri: string;
  readonly #relays = new Map<VmId, Relay>();
  readonly #folders = new PoolFolders();
  readonly #control: ConnectionHolder;
  /** Separate connection, so that a survey blocked by a stuck VM cannot delay the abort of a migration. */
  readonly #observation: ConnectionHolder;
  readonly #surveyor: Surveyor;
  readonly #facts: Surveyor;
  readonly #consoleHost: ConsoleHost;
  /** Every check of a VM asks for this long document, which rarely changes. */
  #capabilities: { readonly xml: string; readonly parsed: ReturnType<typeof parseCapabilities> } | undefined;

  constructor(host: InventoryHost, connections?: SshConnections, layouts = vmLayouts()) {
    this.host = host.name;
    this.uri = host.uri;
    const open = libvirtOf(host, connections);
    this.#consoleHost = { host, ssh: connections?.of(host), openLibvirt: open };
    this.#control = new ConnectionHolder(withBusyCalls(withDriverLinks(open)));
    this.#observation = new ConnectionHolder(open);
    this.#surveyor = new Surveyor(host.name, layouts);
    this.#facts = new Surveyor(host.name, layouts, this.#surveyor);
  }

  async open(signal: AbortSignal): Promise<void> {
    const doing = "open a connection";
    await Promise.all(
      [this.#control, this.#observation].map(async (one) => await this.#connection(one, doing, signal)),
    );
  }

  isBusy(): boolean {
    return this.#surveyor.isBusy();
  }

  async listVms(signal: AbortSignal): Promise<readonly VmSummary[]> {
    return (await this.#surveyAgain("list its VMs", signal)).vms.map(vmSummaryOf);
  }

  /** Drops the connection after a timeout, because more calls would only queue up on the server. */
  async survey(known: ReadonlyMap<VmId, VmSummary>, signal: AbortSignal): Promise<HostSurvey> {
    const doing = "list its properties and VMs";
    const connection = await this.#connection(this.#observation, doing, signal);
    try {
      return await this.#surveyor.survey(connection, known, signal);
    } catch (error) {
      if (remoteCodeOf(error) === undefined) this.#observation.giveUp(connection);
      throw hostError(this.host, doing, error);
    }
  }

  async domainState(vm: VmId, signal: AbortSignal): Promise<DomainState> {
    const dom = domByUuid(vm);
    const bounded = AbortSignal.any([signal, systemClock.deadline(sharedLimits.hostAnswerMs)]);
    try {
      const connection = await this.#control.get(bounded);
      const state = await connection.call("domainGetState", { dom, flags: 0 }, { signal: bounded });
      const power = powerOf(state.state);
      const job = power === "shutoff" ? "none" : await askJobOfAny(connection, dom, bounded);
      const hasShutDown = power === "shutoff" && state.reason === shutoffReason.shutdown;
      return {
        kind: "present",
        power,
        reason: reasonOf(state.state, state.reason),
        job,
        ...(hasShutDown && { hasShutDown }),
      };
    } catch (error) {
      if (remoteCodeOf(error) === remoteErrorCode.noDomain) return { kind: "absent" };
      return { kind: "unreachable", why: messageOf(error) };
    }
  }

  async describeVm(vm: VmId, signal: AbortSignal, priority?: "background"): Promise<VmDescription | undefined> {
    const dom = domByUuid(vm);
    const doing = `describe VM ${vm}`;
    const askForJob = async (connection: Connection): Promise<JobKind> => await askJobOfAny(connection, dom, signal);
    const job = await ifPresent(async () => await this.#on(doing, signal, askForJob));
    if (job === undefined) return undefined;
    // libvirt 11.0 to 11.4 would delay the reply until the VM has arrived.
    if (job === "migration-in")
      throw new TrunklineError(
        "host.failed",
        `VM ${vm} is still migrating to ${this.host}, which can describe the VM only after the migration`,
      );
    const xml = await this.#ifPresent(doing, "domainGetXmlDesc", { dom, flags: 0 }, signal);
    if (xml === undefined) return undefined;
    if (priority === "background") await backgroundTurn();
    const document = parseXml(xml.xml);
    const domain = parseDomain(document);
    const args = { dom, needResults: 0, flags: 0 };
    // Questions to QEMU would wait until the VM has started.
    const isStarting =
      job === "other" && (await this.#on(doing, signal, async (line) => await isStartingUp(line, dom, signal)));
    const balloon = { doms: [dom], stats: statsGroups.balloon, flags: 0 };
    const [references, snapshots, checkpointCount, stats, ramBlockBytes] = await Promise.all([
      this.#on(doing, signal, async (line) => await withoutTargetChoices(line, dom, readReferences(document), signal)),
      this.#ask(doing, "domainListAllSnapshots", args, signal),
      this.#on(doing, signal, async (line) => await countCheckpoints(line, vm, signal)),
      isStarting ? undefined : this.#ask(doing, "connectGetAllDomainStats", balloon, signal),
      domain.type === "qemu" && !isStarting ? this.#ramBlockBytes(dom, signal) : undefined,
    ]);
    const rssKiB = numberParam(stats?.records[0]?.params ?? [], "balloon.rss");
    const assignedBytes = assignedMiBOf(domain) * 1024 * 1024;
    // The resident size leaves out huge pages.
    const residentBytes = rssKiB === undefined ? undefined : domain.hasHugePages ? assignedBytes : rssKiB * 1024;
    const jobName =
      job === "other" && !isStarting
        ? await this.#on(doing, signal, async (line) => await askJobName(line, dom, { signal }))
        : undefined;
    const described = describe(domain, references, {
      snapshotCount: snapshots.ret,
      ...(checkpointCount > 0 ? { hasCheckpoints: true } : {}),
      job,
      memoryInUseBytes: residentBytes === undefined ? undefined : Math.min(residentBytes, assignedBytes),
      ramBlockBytes,
    });
    // Only an active VM has an ID.
    const nics =
      attribute(document, "id") === undefined
        ? described.nics
        : await this.#on(doing, signal, async (line) => await withVlanOrigins(line, dom, described.nics, signal));
    return {
      ...described,
      nics,
      ...(jobName !== undefined && { jobName }),
      ...(domain.hasOpenAgent && { hasAgent: true }),
    };
  }

  async facts(signal: AbortSignal): Promise<HostFacts> {
    const survey = await this.#surveyAgain("list its properties", signal);
    return {
      host: this.host,
      hostname: survey.hostname,
      hostUuid: survey.hostUuid,
      hypervisorVersion: survey.hypervisorVersion,
      libvirtVersion: survey.libvirtVersion,
      memoryMiB: survey.memoryMiB,
      memoryFreeMiB: survey.memoryFreeMiB,
      arch: survey.arch,
      vms: survey.vms.map(vmSummaryOf),
    };
  }

  async cpuModel(signal: AbortSignal): Promise<string | undefined> {
    const { xml } = await this.#ask("describe its processor", "connectGetCapabilities", undefined, signal);
    const { cpuVendor, cpuModel } = parseCapabilities(xml);
    return cpuModel === undefined ? undefined : `${cpuVendor ?? ""} ${cpuModel}`.trim();
  }

  async guestSupport(signal: AbortSignal): Promise<GuestSupport> {
    const usual = { emulator: null, arch: null, machine: null, virtType: null, flags: 0 };
    const { xml } = await this.#ask("list its guest features", "connectGetDomainCapabilities", usual, signal);
    const { firmwares, tpmBackends, consoles } = parseDomainCapabilities(xml);
    return { firmware: firmwares, tpm: tpmBackends, consoles };
  }

  async offers(arch: string, signal: AbortSignal): Promise<EmulatorOffer> {
    const { xml } = await this.#ask("list its emulators", "connectGetCapabilities", undefined, signal);
    if (this.#capabilities?.xml !== xml) this.#capabilities = { xml, parsed: parseCapabilities(xml) };
    const capabilities = this.#capabilities.parsed;
    const guests = capabilities.guests.filter((guest) => guest.arch === arch);
    return {
      ...(guests.length === 0 ? {} : { hostCpu: hostCpuOf(capabilities) }),
      machines: guests.flatMap((guest) =>
        guest.machines.flatMap(({ name, canonical }) => (canonical === undefined ? [name] : [name, canonical])),
      ),
      accelerators: [...new Set(guests.flatMap((guest) => guest.domainTypes))],
    };
  }

  async compareCpu(vm: VmDescription, signal: AbortSignal): Promise<CpuComparison> {
    const doing = "compare the guest's CPU";
    return await this.#on(doing, signal, async (connection) => await compareCpu(connection, vm, signal));
  }

  async processor(guests: GuestKind, signal: AbortSignal): Promise<HostProcessor | undefined> {
    return await this.#on("describe its processor", signal, async (line) => await processorOf(line, guests, signal));
  }

  async commonCpu(
    guests: GuestKind,
    processors: readonly HostProcessor[],
    signal: AbortSignal,
  ): Promise<CpuDefinition> {
    const doing = "compute a common CPU model";
    return await this.#on(doing, signal, async (line) => await commonCpu(line, guests, processors, signal));
  }

  async runningEmulator(vm: VmId, signal: AbortSignal): Promise<RunningEmulator> {
    return await runningEmulatorOf(this.#asking("query the emulator", signal), domByUuid(vm));
  }

  async networks(signal: AbortSignal): Promise<readonly VirtualNetwork[]> {
    return await this.#on("list its networks", signal, async (connection) => await networksOf(connection, signal));
  }

  async equipment(vm: VmDescription, signal: AbortSignal): Promise<HostEquipment> {
    const doing = "list its equipment for the VM";
    return await this.#on(doing, signal, async (connection) => await equipmentFor(connection, vm, signal));
  }

  async guestAddresses(vm: VmId, signal: AbortSignal): Promise<readonly string[]> {
    const doing = "list the addresses of the VM";
    return await this.#on(doing, signal, async (connection) => await guestAddressesOf(connection, vm, signal));
  }

  async guestVlans(vm: VmId, signal: AbortSignal): Promise<readonly RegisteredVlans[]> {
    return await guestVlansOf(this.#asking("list the VLANs of the guest", signal), domByUuid(vm));
  }

  async storedDefinition(vm: VmId, signal: AbortSignal): Promise<StoredDefinition | undefined> {
    const doing = "read the stored definition of the VM";
    return await ifPresent(
      async () => await this.#on(doing, signal, async (connection) => await storedDefinitionOf(connection, vm, signal)),
    );
  }

  async checkpoints(vm: VmId, signal: AbortSignal): Promise<readonly VmCheckpoint[]> {
    const ask = async (connection: Connection): Promise<readonly VmCheckpoint[]> =>
      await checkpointsOf(connection, vm, signal);
    return await this.#on("list the VM's checkpoints", signal, ask);
  }

  async restoreCheckpoint(vm: VmId, checkpoint: VmCheckpoint, signal: AbortSignal): Promise<void> {
    const restore = async (line: Connection): Promise<void> => await restoreCheckpoint(line, vm, checkpoint, signal);
    await this.#on("restore a checkpoint", signal, restore);
  }

  async snapshots(vm: VmId, signal: AbortSignal): Promise<readonly ReadSnapshot[]> {
    return await this.#on("list the VM's snapshots", signal, async (line) => await snapshotsOf(line, vm, signal));
  }

  async forgetSnapshots(vm: VmId, names: readonly string[], signal: AbortSignal): Promise<void> {
    const forget = async (line: Connection): Promise<void> => await forgetSnapshots(line, this.host, vm, names, signal);
    await this.#on("remove the descriptions of the VM's snapshots", signal, forget);
  }

  async restoreSnapshot(vm: VmId, snapshot: ReadSnapshot, signal: AbortSignal): Promise<void> {
    const restore = async (line: Connection): Promise<void> => await restoreSnapshot(line, vm, snapshot, signal);
    await this.#on("restore a snapshot", signal, restore);
  }

  async setAutostart(vm: VmId, isOn: boolean, signal: AbortSignal): Promise<void> {
    const doing = isOn ? "enable autostart for the VM" : "disable autostart for the VM";
    await this.#ask(doing, "domainSetAutostart", { dom: domByUuid(vm), autostart: isOn ? 1 : 0 }, signal);
  }

  async define(xml: string, signal: AbortSignal, renames?: Renames): Promise<void> {
    await this.#on(
      "define the VM",
      signal,
      async (connection) => await defineVm(connection, renamedXml(xml, renames), signal),
    );
  }

  async undefine(vm: VmId, signal: AbortSignal): Promise<void> {
    const forget = async (connection: Connection): Promise<void> => await undefineVm(connection, this.host, vm, signal);
    await ifPresent(async () => await this.#on("remove the definition of the VM", signal, forget));
  }

  async start(vm: VmId, signal: AbortSignal): Promise<void> {
    const start = async (connection: Connection): Promise<void> => await startVm(connection, this.host, vm, signal);
    await this.#on("start the VM", signal, start);
  }

  async shutDown(vm: VmId, signal: AbortSignal): Promise<void> {
    await this.#ask("shut the guest down", "domainShutdown", { dom: domByUuid(vm) }, signal);
  }

  async reboot(vm: VmId, signal: AbortSignal): Promise<void> {
    await this.#ask("reboot the guest", "domainReboot", { dom: domByUuid(vm), flags: 0 }, signal);
  }

  async powerOff(vm: VmId, signal: AbortSignal): Promise<void> {
    await this.#on("power the VM off", signal, async (line) => await destroyVm(line, vm, signal));
  }

  async openConsole(vm: VmId, kind: ConsoleKind, signal: AbortSignal): Promise<VmConsoleLine | undefined> {
    try {
      return await openConsole(this.#consoleHost, vm, kind, signal);
    } catch (error) {
      throw hostError(this.host, "open the VM's console", error);
    }
  }

  async guestSystem(vm: VmId, signal: AbortSignal): Promise<string | undefined> {
    const doing = "read the operating system of the guest";
    return await this.#on(doing, signal, async (connection) => await guestSystemOf(connection, vm, signal));
  }

  async controlCpu(vm: VmId, control: CpuControl | null, signal: AbortSignal): Promise<void> {
    await this.#on("set CPU shares and limit", signal, async (line) => await controlCpu(line, vm, control, signal));
  }

  async diskWaits(vm: VmId, signal: AbortSignal): Promise<DiskWaits> {
    return await this.#on(
      "read the disk statistics of the VM",
      signal,
      async (line) => await diskWaitsOf(line, vm, signal),
    );
  }

  async isGuestFrozen(vm: VmId, signal: AbortSignal): Promise<boolean> {
    return await this.#on("ask the guest agent", signal, async (line) => await isGuestFrozen(line, vm, signal));
  }

  async guestSigns(vm: VmId, signal: AbortSignal): Promise<GuestSigns> {
    return await this.#on("read the state of the guest", signal, async (line) => await guestSignsOf(line, vm, signal));
  }

  async reset(vm: VmId, signal: AbortSignal): Promise<void> {
    await this.#on("reset the VM", signal, async (line) => await resetVm(line, this.host, vm, signal));
  }

  async diskSizes(vm: VmId, disks: readonly string[], signal: AbortSignal): Promise<readonly DiskSize[] | undefined> {
    const doing = "read the disk sizes of the VM";
    return await this.#on(doing, signal, async (connection) => await diskSizes(connection, vm, disks, signal));
  }

  async roomFor(path: string, signal: AbortSignal): Promise<StorageRoom | undefined> {
    const doing = "read its free space for a disk";
    return await this.#on(doing, signal, async (connection) => await roomFor(connection, path, signal));
  }

  async inFolder<T>(folder: string, work: (folder: PoolFolder) => Promise<T>, signal: AbortSignal): Promise<T> {
    return await this.#on(
      `look into ${folder}`,
      signal,
      async (connection) => await this.#folders.use(connection, folder, work, signal),
    );
  }

  async imagesInUse(signal: AbortSignal, fileName?: string): Promise<readonly VmImages[]> {
    const doing = "list the images of its VMs";
    return await this.#on(doing, signal, async (connection) => await imagesInUse(connection, fileName, signal));
  }

  async autostartedVms(signal: AbortSignal): Promise<ReadonlySet<VmId>> {
    return await this.#on("list its VMs with autostart", signal, async (line) => await autostartedVms(line, signal));
  }

  async renewMark(mark: ControllerMark, signal: AbortSignal): Promise<readonly ControllerMark[]> {
    return await this.#on("store the controller's mark", signal, async (line) => await renewMark(line, mark, signal));
  }

  async removeMark(mark: ControllerMark, signal: AbortSignal): Promise<void> {
    await this.#on("remove a controller's mark", signal, async (line) => await removeMark(line, mark, signal));
  }

  async activeImages(signal: AbortSignal, only?: ReadonlySet<VmId>): Promise<ReadonlyMap<VmId, readonly string[]>> {
    return await this.#on(
      "list the active images of its VMs",
      signal,
      async (connection) => await activeImages(connection, signal, only),
    );
  }

  async openDisks(vms: readonly VmId[], signal: AbortSignal): Promise<ReadonlyMap<VmId, readonly VmDisk[]>> {
    return await this.#on("list the open disks of its VMs", signal, async (line) => await openDisks(line, vms, signal));
  }

  async storagePools(signal: AbortSignal, volumes?: WantedVolumes): Promise<readonly StoragePoolReading[]> {
    const ask = async (connection: Connection): Promise<readonly StoragePoolReading[]> =>
      await storagePoolsOf(connection, volumes, signal);
    return await this.#on("list its storage pools", signal, ask);
  }

  async diskErrors(signal: AbortSignal): Promise<readonly VmDiskError[]> {
    const doing = "list the disk errors of its VMs";
    return await this.#on(doing, signal, async (connection) => await diskErrorsOf(connection, signal));
  }

  async vmDisks(signal: AbortSignal, isStalled?: StallTest): Promise<readonly VmDisks[]> {
    return await this.#on(
      "list the disks of its VMs",
      signal,
      async (line) => await vmDisksOf(line, signal, isStalled),
    );
  }

  async imageUsers(signal: AbortSignal): Promise<readonly ImageUser[]> {
    const ask = async (connection: Connection): Promise<readonly ImageUser[]> => await imageUsersOf(connection, signal);
    return await this.#on("list the users of disk images", signal, ask);
  }

  async createVolume(volume: NewVolume, signal: AbortSignal): Promise<void> {
    await this.#on(`create ${volume.path}`, signal, async (connection) => {
      await createVolume(connection, volume, signal);
    });
  }

  async describeVolume(path: string, signal: AbortSignal): Promise<ImageFile | undefined> {
    return await this.#on(
      `describe ${path}`,
      signal,
      async (connection) => await describeVolume(connection, path, signal),
    );
  }

  async removeVolume(path: string, signal: AbortSignal): Promise<void> {
    const doing = "remove the copy of a disk";
    await this.#on(doing, signal, async (connection) => {
      await removeVolume(connection, path, signal);
    });
  }

  async startDiskCopy(order: DiskCopyOrder, signal: AbortSignal): Promise<void> {
    const doing = `copy disk ${order.target} to ${order.to.path}`;
    await this.#on(doing, signal, async (connection) => await startDiskCopy(connection, order, signal));
  }

  async usesImage(vm: VmId, path: string, signal: AbortSignal): Promise<boolean> {
    const ask = async (connection: Connection): Promise<boolean> => await usesImage(connection, vm, path, signal);
    return await this.#on(`ask QEMU whether it uses ${path}`, signal, ask);
  }

  async diskFlushes(vm: VmId, target: string, signal: AbortSignal): Promise<DiskFlushes | undefined> {
    const ask = async (connection: Connection): Promise<DiskFlushes | undefined> =>
      await diskFlushes(connection, vm, target, signal);
    return await this.#on(`count the flushes of disk ${target}`, signal, ask);
  }

  async diskPlaces(vm: VmId, target: string, signal: AbortSignal): Promise<DiskPlaces | undefined> {
    const ask = async (connection: Connection): Promise<DiskPlaces | undefined> =>
      await diskPlaces(connection, vm, target, signal);
    return await ifPresent(async () => await this.#on(`report the images of disk ${target}`, signal, ask));
  }

  async limitDiskCopy(vm: VmId, target: string, rateBps: number, signal: AbortSignal): Promise<void> {
    const limit = async (connection: Connection): Promise<void> =>
      await limitDiskCopy(connection, vm, target, rateBps, signal);
    await this.#on(`limit the copy of disk ${target}`, signal, limit);
  }

  async cancelDiskCopy(vm: VmId, target: string, signal: AbortSignal): Promise<void> {
    const cancel = async (connection: Connection): Promise<void> =>
      await cancelDiskCopy(connection, vm, target, signal);
    await this.#on(`cancel the copy of disk ${target}`, signal, cancel);
  }

  async switchDisk(vm: VmId, target: string, signal: AbortSignal): Promise<void> {
    const change = async (connection: Connection): Promise<void> => await switchDisk(connection, vm, target, signal);
    await this.#on(`switch disk ${target} to its copy`, signal, change);
  }

  async storeLiveDisk(vm: VmId, target: string, signal: AbortSignal): Promise<void> {
    const store = async (connection: Connection): Promise<void> => await storeLiveDisk(connection, vm, target, signal);
    await this.#on(`store the new image of disk ${target}`, signal, store);
  }

  async storeUsedImage(change: StoredDiskChange, signal: AbortSignal): Promise<void> {
    const store = async (connection: Connection): Promise<void> => await storeImage(connection, change, signal);
    await this.#on(`store the new image of disk ${change.target}`, signal, store);
  }

  async reopenDisk(change: StoredDiskChange, signal: AbortSignal): Promise<void> {
    const reopen = async (connection: Connection): Promise<void> => await reopenDisk(connection, change, signal);
    await this.#on(`save and restore the VM with the new image of disk ${change.target}`, signal, reopen);
  }

  async storeCopiedDisk(change: StoredDiskChange, signal: AbortSignal): Promise<void> {
    const store = async (connection: Connection): Promise<void> => await storeCopiedDisk(connection, change, signal);
    await this.#on(`store the new image of disk ${change.target}`, signal, store);
  }

  async suspend(vm: VmId, signal: AbortSignal): Promise<void> {
    await this.#ask("pause the VM", "domainSuspend", { dom: domByUuid(vm) }, signal);
  }

  /** While the relay is open, `progress` and `tune` refer to its compressed stream. */
  sendsThrough(vm: VmId, relay: Relay): void {
    for (const [other, { isOpen }] of this.#relays) if (!isOpen) this.#relays.delete(other);
    this.#relays.set(vm, relay);
  }

  /** Returns the tap device of each NIC that has one, by its MAC address. Also answers during a migration. */
  async tapsOf(vm: VmId, signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
    const { xml } = await this.#ask("read the VM", "domainGetXmlDesc", { dom: domByUuid(vm), flags: 0 }, signal);
    const nics = parseDomain(xml).nics.filter(({ kind }) => ["bridge", "network", "ethernet"].includes(kind));
    return new Map(nics.flatMap(({ mac, target }) => (target === undefined ? [] : [[mac, target]])));
  }

  #relayOf(vm: VmId): Relay | undefined {
    const relay = this.#relays.get(vm);
    return relay?.isOpen === true ? relay : undefined;
  }

  async progress(vm: VmId, signal: AbortSignal): Promise<TransferProgress | undefined> {
    const args = { dom: domByUuid(vm), flags: 0 };
    try {
      const { type, params } = await (await this.#control.get(signal)).call("domainGetJobStats", args, { signal });
      if (jobOf(type, numberParam(params, "operation")) !== "migration-out") return undefined;
      return (await this.#relayOf(vm)?.onWire(progressOf(params), signal)) ?? progressOf(params);
    } catch {
      // Progress is for display only. The call can hang or fail while the source sends the last pages.
      return undefined;
    }
  }

  async tune(vm: VmId, bounds: TransferBounds, signal: AbortSignal): Promise<void> {
    const ask = this.#asking("change the limits of the migration", signal);
    await tuneTransfer(ask, domByUuid(vm), bounds, this.#relayOf(vm), signal);
  }

  async unreportedFreeBytes(vm: VmId, signal: AbortSignal): Promise<number | undefined> {
    return await unreportedFreeBytes(this.#asking("report the guest's free memory", signal), domByUuid(vm), signal);
  }

  async measureDirtyRate(vm: VmId, overMs: number, signal: AbortSignal): Promise<DirtySample | undefined> {
    const ask = this.#asking("measure how fast the guest changes its memory", signal);
    try {
      return await measureDirtyRate(ask, domByUuid(vm), overMs, signal);
    } catch (error) {
      if (error instanceof TrunklineError && inconclusiveCodes.has(remoteCodeOf(error.cause) ?? 0)) return undefined;
      throw error;
    }
  }

  async lastTransfer(vm: VmId, signal: AbortSignal): Promise<TransferFigures | undefined> {
    const args = { dom: domByUuid(vm), flags: jobStatsFlags.completed | jobStatsFlags.keepCompleted };
    const stats = await this.#ifPresent("read the statistics of the migration", "domainGetJobStats", args, signal);
    return stats === undefined || stats.params.length === 0 ? undefined : figuresOf(stats.params);
  }

  /**
   * Uses the migration connection if it is open, else the survey connection. So hosts without migrations need only one
   * connection.
   */
  async watch(listener: (event: HypervisorEvent) => void, signal: AbortSignal): Promise<() => void> {
    const connection =
      this.#control.standing ?? (await this.#connection(this.#observation, "receive its events", signal));
    return await watchEvents(connection, listener, signal);
  }

  async announce(vm: VmId, signal: AbortSignal, times?: "once"): Promise<void> {
    const ask = this.#asking("announce the VM", signal);
    const rounds = times === "once" ? { ...announcements, rounds: 1 } : announcements;
    const { error } = await askMonitor(ask, domByUuid(vm), "announce-self", rounds);
    if (error === undefined) return;
    throw new TrunklineError("host.failed", `${this.host} could not announce the VM: ${error.desc ?? ""}`);
  }

  async abort(vm: VmId, signal: AbortSignal): Promise<void> {
    await this.#ask("abort the migration", "domainAbortJob", { dom: domByUuid(vm) }, signal);
  }

  async pausePostCopy(vm: VmId, signal: AbortSignal): Promise<void> {
    const args = { dom: domByUuid(vm), flags: abortJobFlags.postCopy };
    await this.#ask("pause its post-copy", "domainAbortJobFlags", args, signal);
  }

  async catchUpClock(vm: VmId, signal: AbortSignal): Promise<void> {
    await this.#on(
      "set the guest's clock",
      signal,
      async (connection) => await catchUp(connection, domByUuid(vm), signal),
    );
  }

  async resume(vm: VmId, signal: AbortSignal): Promise<void> {
    await this.#on("resume the VM", signal, async (connection) => await resumeVm(connection, vm, signal));
  }

  async destroy(vm: VmId, signal: AbortSignal): Promise<void> {
    const destroy = async (line: Connection): Promise<void> => await destroyVm(line, vm, signal);
    await ifPresent(async () => await this.#on("stop its copy of the VM", signal, destroy));
  }

  async close(): Promise<void> {
    await Promise.all([this.#control.close(), this.#observation.close()]);
  }

  async #surveyAgain(doing: string, signal: AbortSignal): Promise<HostSurvey> {
    return await this.#on(doing, signal, async (connection) => await this.#facts.survey(connection, nobody, signal));
  }

  /** Actual size of the base memory in QEMU (QMP query-memory-size-summary). libvirt's XML rounds it to MiB. */
  async #ramBlockBytes(dom: Dom, signal: AbortSignal): Promise<number | undefined> {
    try {
      const ask = this.#asking("query the emulator", signal);
      const answer = await askMonitor<{ "base-memory"?: number }>(ask, dom, "query-memory-size-summary");
      return answer.return?.["base-memory"];
    } catch {
      return undefined;
    }
  }

  #asking(doing: string, signal: AbortSignal): Ask {
    return async (procedure, args) => await this.#ask(doing, procedure, args, signal);
  }

  async #connection(holder: ConnectionHolder, doing: string, signal: AbortSignal): Promise<Connection> {
    try {
      return await holder.get(signal);
    } catch (error) {
      throw hostError(this.host, doing, error);
    }
  }

  async #on<T>(doing: string, signal: AbortSignal, work: (connection: Connection) => Promise<T>): Promise<T> {
    try {
      return await work(await this.#control.get(signal));
    } catch (error) {
      throw hostError(this.host, doing, error);
    }
  }

  async #ask<P extends ProcedureName>(
    doing: string,
    procedure: P,
    args: ProcedureArgs<P>,
    signal: AbortSignal,
  ): Promise<ProcedureResult<P>> {
    try {
      const connection = await this.#control.get(signal);
      return await connection.call(procedure, args, { signal });
    } catch (error) {
      throw hostError(this.host, doing, error);
    }
  }

  async #ifPresent<P extends ProcedureName>(
    doing: string,
    procedure: P,
    args: ProcedureArgs<P>,
    signal: AbortSignal,
  ): Promise<ProcedureResult<P> | undefined> {
    return await ifPresent(async () => await this.#ask(doing, procedure, args, signal));
  }
}

const nobody: ReadonlyMap<VmId, VmSummary> = new Map();

/** Errors that mean that the VM does not run, or that QEMU or libvirt is too old. The host itself works. */
const inconclusiveCodes: ReadonlySet<number> = new Set([
  remoteErrorCode.operationInvalid,
  remoteErrorCode.operationUnsupported,
  remoteErrorCode.noDomain,
]);

/**
 * The same announcements as after a migration: five within 550 ms (QEMU, announce-self and the parameters announce-*).
 */
const announcements = { initial: 50, max: 550, rounds: 5, step: 100 } as const;
