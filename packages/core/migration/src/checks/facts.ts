/**
 * The input of the checks. It is collected beforehand, so that the checks are pure functions. A missing fact contains
 * the reason.
 */
import type { Fabric } from "@trunkline/fabric";
import type {
  CheckResult,
  DomainState,
  HostEquipment,
  HostFacts,
  HostPath,
  ImageContents,
  Inventory,
  MoveDriver,
  MoveOptions,
  NetworkFilter,
  Renames,
  Version,
  VmDescription,
  VmSnapshot,
} from "@trunkline/model";
import type { Known } from "./known.ts";
import type { ClosedPorts } from "./network/network-tools.ts";
import type { BridgePath, GuestTraffic, HostNetworking, NetworkMatch, VlanProof } from "./network/nic-facts.ts";
import type { SelinuxDenial } from "./storage/selinux.ts";
import type { DiskProof, DiskUsers, ImageIdentity, StorageFacts } from "./storage/storage-facts.ts";

export interface MoveFacts {
  readonly vm: VmDescription;
  readonly source: string;
  readonly target: string;
  readonly driver: MoveDriver;
  /** What has another name on the target. `vm` has the names of the source. Absent: nothing. */
  readonly renames?: Renames | undefined;
  /** Why parts of the VM cannot get the names that they need. */
  readonly renameChecks?: readonly CheckResult[];
  readonly requestedNetworks?: MoveOptions["networks"];
  /** Has the names that the hosts remember. */
  readonly inventory?: Inventory;
  readonly networkMatches?: readonly NetworkMatch[];
  /** Set if Trunkline itself runs in this VM. `hasPeerUri`: the source can reach the target's libvirt. */
  readonly controllerVm?: { readonly hasPeerUri: boolean; readonly isLocked: boolean };
  /** Set if libvirt on the source will log in to the target. */
  readonly peer?: { readonly uri: string; readonly login: Known<PeerLogin> };
  readonly manageVmsOf?: readonly string[];
  readonly sourceState: DomainState;
  readonly targetState: DomainState;
  /** The QEMU process of the VM. Absent if the VM is off or has a job. */
  readonly emulator?: Known<RunningEmulator> | undefined;
  /** Has the version of `emulator` if that is known, because an upgrade does not replace running processes. */
  readonly sourceHost: Known<HostFacts>;
  readonly targetHost: Known<HostFacts>;
  readonly targetMachines: Known<{ readonly machines: readonly string[]; readonly accelerators: readonly string[] }>;
  readonly cpu: Known<CpuComparison>;
  readonly targetMemoryMiB: Known<number>;
  /** Absent: 1. */
  readonly memoryOvercommit?: number | undefined;
  /** Absent: the guest has no agent, or does not run. */
  readonly isGuestFrozen?: Known<boolean> | undefined;
  readonly inFlight: readonly { readonly vmName: string; readonly memoryMiB: number }[];
  readonly disks: readonly DiskProof[];
  /** Facts for copying disks. Set if the move copies disks that the target does not share. */
  readonly storage?: StorageFacts;
  /** Other VMs of the target that use the file of this VM's UEFI variables. Absent if the VM has no such file. */
  readonly variablesUsers?: DiskUsers | undefined;
  /** Absent if the VM has no snapshots. */
  readonly snapshots?: Known<SnapshotFacts>;
  /** Metadata in the image of each disk, by target. Read if the VM is off, or if the move copies disks. */
  readonly images?: ReadonlyMap<string, Known<ImageContents>> | undefined;
  /** Absent if the stored definition needs nothing that the running VM does not. */
  readonly nextStart?: Known<NextStartFacts> | undefined;
  /** Parts that a restart from the stored definition loses, each as a sentence. */
  readonly lostInRestart?: readonly string[] | undefined;
  /** Targets of the disks and media that only the running VM has. */
  readonly unstoredDisks?: readonly string[] | undefined;
  readonly equipment: Known<HostEquipment>;
  readonly targetListening: Known<{
    readonly addresses: readonly string[];
    readonly ports: readonly number[];
    readonly udpPorts?: readonly number[];
  }>;
  readonly targetVsockIds?: Known<readonly number[]>;
  readonly sharedFolders?: readonly { readonly path: string; readonly found: ImageIdentity }[];
  readonly virtiofsd?: Readonly<Record<"source" | "target", Known<Virtiofsd>>>;
  /** Free memory, including caches that can be freed. */
  readonly targetAvailableMiB: Known<number>;
  readonly targetFullFolders?: Known<readonly string[]>;
  readonly hostFiles: readonly HostPathFound[];
  readonly sourceNetworking: HostNetworking;
  readonly targetNetworking: HostNetworking;
  /** The fabric document, the state of the switches, and the current hosts of the VMs. */
  readonly fabric: Fabric;
  readonly fabricProblem?: string;
  readonly migrationNetwork: MigrationNetworkFacts;
  readonly stream?: StreamFacts;
  /** Absent: the settings were not read. */
  readonly settings?: HostSettings;
  readonly vlanProofs: readonly VlanProof[];
  readonly guestTraffic?: readonly GuestTraffic[];
  readonly bridgePaths?: readonly BridgePath[];
  /** Absent if the VM has no network filters, or if the source does not answer. */
  readonly sourceFilters?: Known<readonly NetworkFilter[]> | undefined;
}

/** `vm` contains only the things that the running VM does not use. */
export type NextStartFacts = Pick<MoveFacts, "vm" | "disks" | "equipment" | "hostFiles"> &
  Partial<Pick<MoveFacts, "targetListening" | "sharedFolders">>;

export interface SnapshotFacts {
  /** Parents first. */
  readonly found: readonly VmSnapshot[];
  /** Files of external snapshots that are not among the images of the VM's disks. */
  readonly files: readonly { readonly path: string; readonly isShared: Known<boolean> }[];
}

export interface HostPathFound extends HostPath {
  /**
   * True if the path exists on the target. For a file that will be created on the target: true if its folder exists.
   */
  readonly isThere: Known<boolean>;
  readonly sourceBytes?: number;
  readonly targetBytes?: number;
}

export interface Virtiofsd {
  readonly name: string;
  readonly canMigrate: boolean;
}

export interface CpuComparison {
  readonly verdict: "compatible" | "incompatible";
  readonly why: string;
  /** The features that the host lacks, if they are the reason. */
  readonly missing?: readonly string[] | undefined;
}

export interface RunningEmulator {
  readonly version: Version;
  /** QEMU's own reasons to refuse a migration. */
  readonly blockers: readonly string[];
}

export interface HostSettings {
  readonly imageMounts: readonly ImageMount[];
  /** Absent if the target has no shell, or if the VM has no image files. */
  readonly selinux?: Known<readonly SelinuxDenial[]> | undefined;
  /** Whether QEMU on the target may use userfaultfd. `by-device`: only through /dev/userfaultfd. Absent: not read. */
  readonly userfaultfd?: Known<"allowed" | "by-device" | "denied">;
  /** True if the qemu.conf of a host forbids the ciphers whose keys are renewed. Absent: not read. */
  readonly avoidsRekeying?: boolean | undefined;
  /** GnuTLS in the VM's QEMU and on the target. Read only for encrypted copies. */
  readonly gnuTls?: readonly [source: Known<Version>, target: Known<Version>] | undefined;
  /** The hosts' offsets from UTC, such as "+0900". Read only if the VM's clock has local time. */
  readonly utcOffsets?: readonly [source: Known<string>, target: Known<string>] | undefined;
}

export interface ImageMount {
  readonly disk: string;
  readonly path: string;
  readonly type: string;
  /** The folder is listed in `shared_filesystems` of libvirt's qemu.conf. */
  readonly isDeclared: Known<boolean>;
}

export interface StreamFacts {
  /** True if QEMU itself encrypts. */
  readonly isEncrypted: boolean;
  /** True if the relay keeps QEMU's connections open after a failure, until the migration is cancelled. */
  readonly isHeldByRelay?: boolean;
  readonly mayPostCopy: boolean;
  /** True if QEMU uses one connection. False: several connections (multifd). */
  readonly isSingleConnection: boolean;
}

export interface MigrationNetworkFacts {
  readonly sourceAddress: string | undefined;
  readonly targetAddress: string | undefined;
  readonly vlan: number | undefined;
  readonly reaches: Known<boolean>;
  /** Set if ping failed, so that a TCP connection decided `reaches`. */
  readonly pingFailure?: string;
  /** The source's MTU, if it exceeds 1500 bytes and ping could not test it. */
  readonly untestedBytes?: number;
  /** Size of packets that were lost without an error, although small ones arrived. */
  readonly lostBytes?: number;
  /**
   * True if the inventory names no migration addresses. Both addresses were then found on the hosts, in a network that
   * they share.
   */
  readonly isFound?: boolean;
  /** A faster shared network that is not used because it loses packets of this size. */
  readonly avoided?: { readonly targetAddress: string; readonly lostBytes: number };
  readonly rateBps?: number;
  /** Whether the firewall lets connections through to the first of libvirt's migration ports. Absent: not tested. */
  readonly isPortOpen?: Known<boolean>;
  /** The target's migration ports, if they differ from libvirt's default. */
  readonly ports?: { readonly first: number; readonly last: number };
  readonly closedPorts?: ClosedPorts;
  /** True if the tested port is from libvirt's default range, because the target's qemu.conf cannot be read. */
  readonly arePortsAssumed?: boolean;
  /** The only address at which the target accepts migrations (`migration_address` in qemu.conf). */
  readonly listenAddress?: string | undefined;
  /** True if the target does not have `targetAddress` itself, and so cannot listen there. */
  readonly isBehindNat?: boolean;
  /** True if `targetAddress` is from the target's qemu.conf. */
  readonly isConfigured?: boolean;
  readonly roundTripMs?: number;
  /** Set if the round-trip times vary widely, which indicates load and not distance. */
  readonly longestRoundTripMs?: number;
  /** How much one TCP connection may send without an acknowledgement, by the settings of both hosts. */
  readonly windowBytes?: number;
}

export type PeerLogin =
  | { readonly kind: "opened"; readonly hostUuid: string }
  | { readonly kind: "refused"; readonly why: string };
