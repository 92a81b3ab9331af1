/**
 * VMs in general terms instead of libvirt's numbers. `DomainState` is the state that a host reports, `VmDescription`
 * the configuration.
 */
import type { HostName, VmId } from "../ids.ts";
import type { Version } from "../records/host.ts";
import type { VmDisk, VmNic } from "../records/vm-details.ts";
import type { PowerReason, PowerState, VmObservation, VmSummary } from "../records/vm.ts";
import type { VmNeeds } from "./vm-needs.ts";
import type { HostPath } from "./vm-references.ts";

export type JobKind = "none" | "migration-out" | "migration-in" | "other";

/** One host's answer about one VM. `unreachable` never means `absent`. */
export type DomainState =
  | {
      readonly kind: "absent";
      /**
       * The host was off at some time since the move began, so nothing from before still runs there. Absent: no, or
       * unknown.
       */
      readonly wasHostOff?: boolean;
    }
  | {
      readonly kind: "present";
      readonly power: PowerState;
      readonly reason: PowerReason;
      readonly job: JobKind;
      /** The VM is off after an orderly shutdown. Absent: no, or unknown. */
      readonly hasShutDown?: boolean;
      /** Why the target of a stopped VM's move has repeatedly refused to remove its definition. */
      readonly whyNotRemoved?: string;
    }
  | {
      readonly kind: "unreachable";
      readonly why: string;
      /** The move of a stopped VM has never sent the definition to this target. Absent: it may have. */
      readonly gotNoDefinition?: true;
    };

/** Whether a QEMU process has the VM's memory and disks. Only the guest of a `running` VM executes. */
const occupiesHost: Readonly<Record<PowerState, boolean>> = {
  running: true,
  paused: true,
  crashed: true,
  shutoff: false,
  other: false,
};

export const holdsMemory = ({ power }: { readonly power: PowerState }): boolean => occupiesHost[power];

/**
 * The time limit of a start or a power-off: two minutes, and 1 s for each GiB. The kernel zeroes huge and preallocated
 * pages before QEMU answers, and frees them before it exits. libvirt's own limit of a start is 30 s and 1 s for each GiB.
 */
export const powerTimeoutMs = (memoryMiB: number): number => 120_000 + Math.ceil(memoryMiB / 1_024) * 1_000;

/** Clients wait this long for a start or power-off, which the controller limits by the VM's size. Enough for 24 TiB. */
export const longestPowerActionMs = 7 * 3_600_000;

/** Returns the VM with the memory that it needs after a restart. */
export const asRestarted = (vm: VmObservation): VmObservation =>
  vm.restartSize === undefined ? vm : { ...vm, hasHugePages: false, hugePageKiB: undefined, ...vm.restartSize };

/** Memory of the VM that is not in huge pages. */
export const ordinaryMemoryMiB = ({ hasHugePages, memoryMiB }: Pick<VmSummary, "hasHugePages" | "memoryMiB">): number =>
  hasHugePages === true ? 0 : memoryMiB;

/**
 * Returns the size of a VM's huge pages on a host that supports these sizes. Without a size in the definition, libvirt
 * uses the host's default: the smallest size. Undefined if the host supports none.
 */
export const hugePageSizeKiB = (wantedKiB: number | undefined, sizesKiB: readonly number[]): number | undefined =>
  wantedKiB !== undefined && wantedKiB > 0 ? wantedKiB : sizesKiB.length === 0 ? undefined : Math.min(...sizesKiB);

/** Copies the fields one by one, so that no additional field is stored or shown. */
export const vmSummaryOf = (vm: VmSummary): VmSummary => ({
  id: vm.id,
  name: vm.name,
  host: vm.host,
  ...(vm.manager === undefined ? undefined : { manager: vm.manager }),
  power: vm.power,
  reason: vm.reason,
  memoryMiB: vm.memoryMiB,
  macs: vm.macs,
  persistent: vm.persistent,
  ...(vm.hasHugePages === true ? { hasHugePages: true } : {}),
  ...(vm.hugePageKiB === undefined ? undefined : { hugePageKiB: vm.hugePageKiB }),
});

/** Where the VM runs, as proven by the answers of both hosts. */
export type VmLocation = "source" | "target" | "nowhere" | "unknown";

export interface VmDescription {
  readonly id: VmId;
  readonly name: string;
  readonly accelerator: string;
  readonly arch: string;
  readonly machine: string;
  readonly emulator: string;
  /** Without the part of virtio-mem devices that is neither requested nor in use. */
  readonly memoryMiB: number;
  readonly vcpus: number;
  /** Absent: all of `vcpus`. */
  readonly onlineVcpus?: number | undefined;
  /** The `<cpu>` element of the VM's definition. Only the hypervisor port interprets this XML. */
  readonly cpuXml: string | undefined;
  readonly cpuModel: string | undefined;
  /** CPU that the guest sees. Absent: the emulator's default CPU, or unknown. */
  readonly guestCpu?: GuestCpu;
  readonly disks: readonly VmDisk[];
  readonly nics: readonly VmNic[];
  /** File with the UEFI variables. Absent: the definition names none. */
  readonly variablesPath?: string | undefined;
  readonly hostDevices: readonly string[];
  readonly hostFiles: readonly HostPath[];
  readonly firmwarePath: string | undefined;
  /** Absent: not read. */
  readonly needs?: VmNeeds;
  readonly snapshotCount: number;
  readonly hasCheckpoints?: boolean;
  readonly job: JobKind;
  /** What a job of the kind `other` does, such as "backup". */
  readonly jobName?: string;
  /** The guest agent is connected. Absent: no. */
  readonly hasAgent?: true;
  /** Memory that the guest uses on the host; undefined: not reported. */
  readonly memoryInUseBytes: number | undefined;
  /** Size of the guest's RAM block in QEMU. Read only for guests under software emulation. */
  readonly ramBlockBytes: number | undefined;
  /** A test guest of `trunkline lab`. Absent: no. */
  readonly isLabGuest?: true;
}

export interface GuestCpu {
  /** libvirt's CPU mode. Only `custom` lists the guest's features. */
  readonly mode: string;
  readonly threadsPerSocket: number;
  readonly features: readonly string[];
  /** Features that the definition turns off. */
  readonly hiddenFeatures?: readonly string[];
}

export interface HostFacts {
  readonly host: HostName;
  readonly hostname: string;
  readonly hostUuid: string;
  readonly hypervisorVersion: Version;
  readonly libvirtVersion: Version;
  /** Memory of the host, without the part that is reserved for huge pages. */
  readonly memoryMiB: number;
  readonly memoryFreeMiB: number;
  readonly arch: string;
  readonly vms: readonly VmSummary[];
}

export interface GuestSigns {
  /** `absent`: the guest has no agent, or stopped it. */
  readonly agent: "answers" | "silent" | "absent";
  /** Bytes read, written and sent since the guest started; undefined: unknown. */
  readonly ioBytes: number | undefined;
}

export const versionText = (version: Version): string => `${version.major}.${version.minor}.${version.patch}`;

export function isOlder(version: Version, than: Version): boolean {
  if (version.major !== than.major) return version.major < than.major;
  if (version.minor !== than.minor) return version.minor < than.minor;
  return version.patch < than.patch;
}

/** CPU time that the VM used or waited for, as a share of its vCPUs. null: unknown. */
export const cpuDemandRatio = (vm: Pick<VmObservation, "cpuUsedRatio" | "cpuWaitRatio">): number | null =>
  vm.cpuUsedRatio === null ? null : Math.min(1, vm.cpuUsedRatio + (vm.cpuWaitRatio ?? 0));
