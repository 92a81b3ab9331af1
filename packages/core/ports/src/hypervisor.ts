/**
 * Access to the hypervisor of one host.
 *
 * Duties of an implementation:
 * 1. Query the host on each call. Do not cache VM data between calls.
 * 2. Reject with `host.unreachable` if the host does not answer. Only `domainState` returns this as a value.
 * 3. Reject with `host.failed` and the host's own message if the host returns an error.
 * 4. Every call honours its signal and has its own timeout, except `Transfer.perform…`, which last as long as the
 *    migration.
 * 5. Queries work during a transfer of the same host.
 */
import type { CpuComparison, HostProcessor, ImageFile, RunningEmulator } from "@trunkline/migration";
import type {
  ConsoleKind,
  ControllerMark,
  CpuControl,
  CpuDefinition,
  DirtySample,
  DiskBacking,
  Encryption,
  DomainState,
  GuestSigns,
  GuestSupport,
  HostEquipment,
  HostFacts,
  HostName,
  HugePages,
  NewImage,
  PowerReason,
  Renames,
  StorageCopy,
  TransferFigures,
  TransferPlan,
  Version,
  VirtualNetwork,
  VmDescription,
  VmDisk,
  VmId,
  VmSummary,
} from "@trunkline/model";
import type { DiskJobs } from "./disk-jobs.ts";
import type { PoolFolder, StoragePools } from "./storage-pools.ts";
import type { VmConsoleLine } from "./vm-console.ts";
import type { VmSnapshots } from "./vm-snapshots.ts";

/** Missing methods are not supported by the host. */
export interface Hypervisor extends Partial<DiskJobs>, Partial<StoragePools>, Partial<VmSnapshots> {
  readonly host: HostName;
  readonly uri: string;

  listVms(signal: AbortSignal): Promise<readonly VmSummary[]>;
  /**
   * Returns the host and all its VMs with their counters, using a fixed number of requests. Data that is constant while
   * a VM runs comes from `known`. The caller removes a VM from `known` when an event reports a change.
   */
  survey(known: ReadonlyMap<VmId, VmSummary>, signal: AbortSignal): Promise<HostSurvey>;
  /**
   * True if the host answers but libvirt is still probing its emulators, or waits for a VM. The survey can then take 30
   * seconds. Missing method: never.
   */
  isBusy?(): boolean;
  domainState(vm: VmId, signal: AbortSignal): Promise<DomainState>;
  /** @param priority "background" lets all other work of this process go first. */
  describeVm(vm: VmId, signal: AbortSignal, priority?: "background"): Promise<VmDescription | undefined>;
  facts(signal: AbortSignal): Promise<HostFacts>;
  offers(arch: string, signal: AbortSignal): Promise<EmulatorOffer>;
  compareCpu(vm: VmDescription, signal: AbortSignal): Promise<CpuComparison>;
  /** Undefined if the hypervisor has no model for the host's processor. */
  processor?(guests: GuestKind, signal: AbortSignal): Promise<HostProcessor | undefined>;
  /** Returns the best CPU that this host and the given processors, which have its vendor, can all offer. */
  commonCpu?(guests: GuestKind, processors: readonly HostProcessor[], signal: AbortSignal): Promise<CpuDefinition>;
  /** Asks the VM's QEMU process. Do not call this for a VM that is off or has a job. */
  runningEmulator?(vm: VmId, signal: AbortSignal): Promise<RunningEmulator>;

  networks(signal: AbortSignal): Promise<readonly VirtualNetwork[]>;
  equipment(vm: VmDescription, signal: AbortSignal): Promise<HostEquipment>;
  /** Returns vendor and model of the host's processor. Undefined if the hypervisor does not know the model. */
  cpuModel?(signal: AbortSignal): Promise<string | undefined>;
  guestSupport?(signal: AbortSignal): Promise<GuestSupport>;
  /**
   * Returns the guest's IP addresses without prefix length, from the guest agent, DHCP leases or the host's ARP table.
   * Empty if unknown.
   */
  guestAddresses(vm: VmId, signal: AbortSignal): Promise<readonly string[]>;
  /** Lists the NICs of a running VM whose drivers report the guest's VLANs. */
  guestVlans?(vm: VmId, signal: AbortSignal): Promise<readonly RegisteredVlans[]>;

  storedDefinition(vm: VmId, signal: AbortSignal): Promise<StoredDefinition | undefined>;
  /** Sets whether the VM starts with the host. Fails for a VM without a definition. */
  setAutostart(vm: VmId, isOn: boolean, signal: AbortSignal): Promise<void>;
  /** Lists the VMs that start with their host. libvirt sends no event when this changes. */
  autostartedVms?(signal: AbortSignal): Promise<ReadonlySet<VmId>>;

  /** Adds a definition in the format of `storedDefinition`, or replaces the VM's definition. */
  define(xml: string, signal: AbortSignal, renames?: Renames): Promise<void>;
  /**
   * Removes the definition of a stopped VM, but keeps its other files on the host. Does nothing if there is no
   * definition.
   */
  undefine(vm: VmId, signal: AbortSignal): Promise<void>;

  start(vm: VmId, signal: AbortSignal): Promise<void>;
  /** Asks the guest to shut down, which can take time or be ignored. Fails if the VM is not running. */
  shutDown(vm: VmId, signal: AbortSignal): Promise<void>;
  reboot(vm: VmId, signal: AbortSignal): Promise<void>;
  /**
   * Turns off a VM at a user's request. Fails if the VM is not running. Use `destroy` for copies that a migration left
   * behind.
   */
  powerOff(vm: VmId, signal: AbortSignal): Promise<void>;
  openConsole(vm: VmId, kind: ConsoleKind, signal: AbortSignal): Promise<VmConsoleLine | undefined>;
  /**
   * Returns the guest's operating system from the guest agent or the definition. Undefined if both do not report it.
   * Missing method: not supported.
   */
  guestSystem?(vm: VmId, signal: AbortSignal): Promise<string | undefined>;
  guestSigns?(vm: VmId, signal: AbortSignal): Promise<GuestSigns>;
  /** Asks the guest agent whether the file systems are frozen. Fails if the agent does not answer. */
  isGuestFrozen?(vm: VmId, signal: AbortSignal): Promise<boolean>;
  /**
   * Sets CPU shares and limit of a running VM until it stops. A migration keeps them.
   * @param control null restores what the VM had before the first call.
   */
  controlCpu?(vm: VmId, control: CpuControl | null, signal: AbortSignal): Promise<void>;
  /** Fails if the VM is not running. */
  diskWaits?(vm: VmId, signal: AbortSignal): Promise<DiskWaits>;
  /** Resets the VM without asking the guest. Fails if the VM is not running. Available together with `guestSigns`. */
  reset?(vm: VmId, signal: AbortSignal): Promise<void>;

  diskSizes(vm: VmId, disks: readonly string[], signal: AbortSignal): Promise<readonly DiskSize[] | undefined>;
  /** Returns the space for a file at this path. Undefined if no active storage pool contains its folder. */
  roomFor(path: string, signal: AbortSignal): Promise<StorageRoom | undefined>;
  /** Looks into a folder through its storage pool. A folder without one gets a transient pool during the work. */
  inFolder<T>(folder: string, work: (folder: PoolFolder) => Promise<T>, signal: AbortSignal): Promise<T>;
  /**
   * Returns the images of all running and defined VMs. `fileName` excludes VMs whose definition does not contain this
   * file name.
   */
  imagesInUse(signal: AbortSignal, fileName?: string): Promise<readonly VmImages[]>;
  /**
   * Returns the paths of images that running VMs write to, without asking QEMU or the storage. libvirt sends no event for an
   * external snapshot, after which a VM writes to another image. Busy VMs can be missing.
   * @param only limits the answer to these VMs, because each takes one call.
   */
  activeImages(signal: AbortSignal, only?: ReadonlySet<VmId>): Promise<ReadonlyMap<VmId, readonly string[]>>;
  /**
   * Returns the disks that these VMs have open, without asking QEMU or the storage. VMs that are off, absent or busy are
   * missing.
   */
  openDisks(vms: readonly VmId[], signal: AbortSignal): Promise<ReadonlyMap<VmId, readonly VmDisk[]>>;
  /** Creates an empty image, sparse except in a volume group. Fails if the file exists. */
  createVolume(volume: NewVolume, signal: AbortSignal): Promise<void>;
  /** Needs no access of the login to the file. Returns undefined if no storage pool contains it. */
  describeVolume?(path: string, signal: AbortSignal): Promise<ImageFile | undefined>;
  /** Deletes a volume. Does nothing if it does not exist. The caller must ensure that the volume is not in use. */
  removeVolume(path: string, signal: AbortSignal): Promise<void>;

  /**
   * Adds a controller's mark, or replaces the mark with the same key. Marks need no shell, and end with the daemon.
   * @returns the marks of other controllers, read after the write.
   */
  renewMark?(mark: ControllerMark, signal: AbortSignal): Promise<readonly ControllerMark[]>;
  /** Does nothing if the host has no mark with this key. */
  removeMark?(mark: ControllerMark, signal: AbortSignal): Promise<void>;

  progress(vm: VmId, signal: AbortSignal): Promise<TransferProgress | undefined>;
  tune(vm: VmId, bounds: TransferBounds, signal: AbortSignal): Promise<void>;
  /**
   * Measures for `overMs` milliseconds, or the closest time that the host supports, how much memory the guest changes.
   * Do not call this for a VM with a job, because the request would wait until the job ends.
   * @returns undefined if the hypervisor does not support the measurement.
   */
  measureDirtyRate(vm: VmId, overMs: number, signal: AbortSignal): Promise<DirtySample | undefined>;
  /**
   * Returns the resident memory that the guest does not use, and that free page reporting would give back to the host.
   * Undefined if the VM cannot use this feature, already does, or does not answer. Do not call this for a VM with a job.
   */
  unreportedFreeBytes?(vm: VmId, signal: AbortSignal): Promise<number | undefined>;
  lastTransfer(vm: VmId, signal: AbortSignal): Promise<TransferFigures | undefined>;

  watch(listener: (event: HypervisorEvent) => void, signal: AbortSignal): Promise<() => void>;

  /**
   * Sends reverse-ARP announcements for the VM's network interfaces from this host.
   * @param times Default: as often as after a migration. `once`: a single time, finished when the promise resolves.
   */
  announce(vm: VmId, signal: AbortSignal, times?: "once"): Promise<void>;
  abort(vm: VmId, signal: AbortSignal): Promise<void>;
  /**
   * Interrupts the connection of a post-copy migration so that it can be recovered over another connection. Fails if
   * there is no post-copy migration.
   */
  pausePostCopy(vm: VmId, signal: AbortSignal): Promise<void>;
  /** Resumes a paused VM, or wakes a sleeping guest. */
  resume(vm: VmId, signal: AbortSignal): Promise<void>;
  /** Sets the clock of a running guest through its agent, if the clock is late. Missing method: not supported. */
  catchUpClock?(vm: VmId, signal: AbortSignal): Promise<void>;
  /** Stops this host's copy of the VM without asking the guest. */
  destroy(vm: VmId, signal: AbortSignal): Promise<void>;

  close(): Promise<void>;
}

/** An empty `emulator` stands for the default of the host. */
export type GuestKind = Pick<VmDescription, "arch" | "accelerator" | "emulator">;

export interface RegisteredVlans {
  /** The NIC's current address, which the guest may have changed. */
  readonly mac: string;
  readonly vlans: readonly number[];
}

/** One reading of a host. Counters only increase while the VM runs on the host. The caller computes rates. */
export interface HostSurvey {
  readonly hostname: string;
  readonly hostUuid: string;
  readonly arch: string;
  readonly libvirtVersion: Version;
  readonly hypervisorVersion: Version;
  readonly cpuThreads: number;
  readonly threadsPerCore?: number;
  readonly numaNodes?: number;
  /** Busy time of all threads since the host started. Undefined if the host does not report it. */
  readonly cpuBusyNs: number | undefined;
  /** Time since the host started, estimated from its CPU times. Undefined if the host does not report them. */
  readonly uptimeMs?: number | undefined;
  readonly memoryMiB: number;
  readonly memoryFreeMiB: number;
  readonly hugePages?: readonly HugePages[];
  readonly vms: readonly VmSurvey[];
}

/** Totals of all disks of a VM since its process started. */
export interface DiskWaits {
  readonly requests: number;
  readonly waitedNs: number;
}

export interface VmSurvey extends VmSummary {
  readonly vcpus: number;
  readonly cpuTimeNs: number | undefined;
  /** Time in which the vCPUs were ready to run, but waited for a processor of the host. */
  readonly cpuWaitNs?: number | undefined;
  readonly memoryInUseMiB: number | undefined;
  readonly rxBytes: number | undefined;
  readonly txBytes: number | undefined;
}

export interface StoredDefinition {
  readonly isAutostarted: boolean;
  readonly description: VmDescription;
  /** The VM's memory was saved when it was stopped, and is stored on the host. */
  readonly hasSavedMemory?: boolean;
  /** User settings by name, in a form that is the same for all libvirt releases. */
  readonly settings: Readonly<Record<string, string>>;
  /** Full libvirt XML with masked passwords. Missing if libvirt does not report whether consoles have a password. */
  readonly xml?: string;
  readonly uefiVariables?: string;
  /** Path of the state of an emulated TPM. */
  readonly tpmState?: string | undefined;
}

export interface EmulatorOffer {
  readonly machines: readonly string[];
  readonly accelerators: readonly string[];
  /** Equal for hosts whose CPUs have the same model, microcode and features. Absent: unknown. */
  readonly hostCpu?: string;
}

export interface DiskSize {
  readonly target: string;
  readonly capacityBytes: number;
  readonly allocatedBytes: number;
  /** Allocated size of the backing images. */
  readonly belowBytes: number;
}

export interface StorageRoom {
  readonly pool: string;
  readonly capacityBytes: number;
  readonly availableBytes: number;
  readonly hasFile: boolean;
  readonly file?: { readonly capacityBytes: number; readonly allocatedBytes: number };
}

export interface VmImages {
  readonly vm: VmId;
  readonly name: string;
  /**
   * Disks of the running VM and of its stored definition, with their backing images, and the UEFI variables. Volumes
   * have a path if libvirt reports it.
   */
  readonly images: readonly DiskBacking[];
  /**
   * Images of the stored definition that can have backing files and that the VM does not have open. libvirt reads
   * backing files at the start of a VM, so `images` may lack them. Absent: none.
   */
  readonly closedImages?: readonly { readonly path: string; readonly format: string }[];
}

export interface NewVolume {
  readonly path: string;
  /** Left out if the file system refuses them. */
  readonly permissions?: NewImage["permissions"];
  readonly format: string;
  readonly capacityBytes: number;
}

export interface TransferProgress {
  readonly elapsedMs: number;
  readonly memoryTotalBytes: number;
  readonly memoryRemainingBytes: number;
  /** Bytes on the links, after compression. */
  readonly memorySentBytes: number;
  /** Size of the sent pages before compression. Absent: not reported. */
  readonly pageBytes?: number | undefined;
  readonly rateBps: number | undefined;
  readonly round: number;
  readonly dirtyRateBps: number | undefined;
  /** Percentage of CPU time that auto-converge takes from the guest. Absent: none. */
  readonly throttle?: number | undefined;
  readonly disks?: { readonly totalBytes: number; readonly remainingBytes: number };
  /** Bytes of the disks on the links. Absent: they are not compressed. */
  readonly diskSentBytes?: number | undefined;
}

export type HypervisorEvent =
  | { readonly kind: "started" | "suspended" | "resumed"; readonly vm: VmId; readonly byMigration: boolean }
  /**
   * Only this event has the reason of a transient VM. It also reports a QEMU that a signal has ended as `crashed`, while
   * the VM's state says `shutdown` after SIGTERM.
   */
  | { readonly kind: "stopped"; readonly vm: VmId; readonly byMigration: boolean; readonly reason: PowerReason }
  /** The VM crashed, or its definition was added, changed or removed. Cached data of the VM is invalid. */
  | { readonly kind: "changed"; readonly vm: VmId }
  /** The VM uses different images, or its images are being copied. */
  | { readonly kind: "disks-changed"; readonly vm: VmId; readonly why: string }
  | { readonly kind: "round"; readonly vm: VmId; readonly round: number }
  | { readonly kind: "transfer-completed"; readonly vm: VmId; readonly figures: TransferFigures }
  | { readonly kind: "connection-lost"; readonly why: string };

export interface TransferBounds {
  readonly maxRateBps?: number;
  readonly maxDowntimeMs?: number;
  /** From now on, QEMU passes memory to a relay only as fast as the link could carry it uncompressed. */
  readonly isEnding?: boolean;
  /** From now on, only the rate limit applies to QEMU, and no longer the rate that the link has had. */
  readonly forgetsLink?: boolean;
}

export interface TransferOptions
  extends
    Pick<TransferBounds, "maxRateBps">,
    Pick<
      TransferPlan,
      "autoConverge" | "compress" | "connections" | "transport" | "targetAddress" | "isBehindNat" | "linkBps" | "ports"
    > {
  readonly vm: VmId;
  readonly vmName: string;
  /** True if the VM has a stored definition, which then moves from the source to the target. */
  readonly isPersistent: boolean;
  /** Memory of the VM. The timeout for its preparation on the target grows with the memory. */
  readonly memoryMiB?: number;
  /** URI of the target's libvirt as seen from the source. Only for peer-to-peer migration. */
  readonly targetPeerUri?: string;
  /** Changes of the running and the stored definition. The target never has a definition without them. */
  readonly renames?: Renames | undefined;
  /** Memory and disks go through the relay, which compresses them if it is the `transport`. Absent: QEMU sends them itself. */
  readonly relay?: { readonly encrypts: boolean };
  /** QEMU's own TLS, with the certificates of the hosts. */
  readonly tls?: StreamEncryption;
  /** Disks that are copied before memory. All other disks are on shared storage. */
  readonly disks?: {
    readonly copy: StorageCopy;
    readonly targets: readonly string[];
    /** During the copy, a write of the guest completes only after the target has stored it. */
    readonly synchronousWrites?: boolean;
  };
  /**
   * A guard on the source resumes the guest after a pause of this length without progress, unless `permit` has resolved.
   * Absent: no guard, and `finish` needs no permit.
   */
  readonly pauseLimitMs?: number;
  /** Prepares both hosts so that `startPostCopy` can be called during the copy. */
  readonly mayPostCopy?: boolean;
  /**
   * Recovers a failed post-copy migration: repeats the five phases over a new connection between the two existing
   * copies.
   */
  readonly recoversPostCopy?: boolean;
}

export interface StreamEncryption {
  /** False: the stream is unencrypted if a host has no certificates. All other TLS errors still fail the migration. */
  readonly isRequired: boolean;
  /** Expected name in the target's certificate. Default: the address or name that the stream is sent to. */
  readonly certificateName?: string;
}

/**
 * The five phases of one transfer. Only one owner calls them, one after the other.
 *
 * Duties: call `begin`, `prepare`, `perform`, `permit`, `finish` and `confirm` in this order. After any error, call `unwind`
 * once. `unwind` cancels the transfer and never rejects. It never starts the VM on the target, but can resume it on the
 * source. The decision table handles anything that `unwind` could not clean up. `finish` is the point of no return.
 *
 * Call `permit` and then `startPostCopy` while `perform` is pending. `perform` then resolves when the guest is stopped. `finish` resumes
 * the guest on the target and resolves after the last memory page arrived, without a timeout. Do not call `unwind`
 * after that, because it would stop the copy with the newer memory.
 */
export interface Transfer {
  begin(signal: AbortSignal): Promise<void>;
  prepare(signal: AbortSignal): Promise<void>;
  perform(signal: AbortSignal): Promise<void>;
  /**
   * Resolves if the target answers, and the guard will never resume the guest. May be repeated.
   * @throws move.pause-limit if the guard has cancelled the migration.
   */
  permit(signal: AbortSignal): Promise<void>;
  startPostCopy(signal: AbortSignal): Promise<void>;
  finish(signal: AbortSignal): Promise<void>;
  confirm(signal: AbortSignal): Promise<void>;
  performPeerToPeer(signal: AbortSignal): Promise<void>;
  /** Known after the copy has started. `why` explains a stream that is unencrypted although encryption was requested. */
  encryption(): { readonly by: Encryption; readonly why?: string | undefined };
  /** Why the memory travels without the requested `transport`. Missing or undefined: it is used. */
  transportProblem?(): string | undefined;
  /** Why the source has a shell but no guard. Missing or undefined: there is no such problem. */
  guardProblem?(): string | undefined;
  /** Bytes that a relay has put on the links. Missing or undefined: the hypervisor's figure is right. */
  relayedBytes?(): number | undefined;
  unwind(signal: AbortSignal): Promise<void>;
  /** Closes the connection to the target, whose libvirt then kills the waiting QEMU. Only before `finish`. Never rejects. */
  dropTarget(): Promise<void>;
  /** Resumes or removes the source's paused VM. Uses the transfer's own connection if it still holds the job. */
  resumeSource(signal: AbortSignal): Promise<void>;
  releaseSource(signal: AbortSignal): Promise<void>;
  close(): Promise<void>;
}
