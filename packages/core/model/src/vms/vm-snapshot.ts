import type { HostName, MoveId, VmId } from "../ids.ts";
import type { VmCheckpoint } from "../records/move.ts";
import type { DiskBacking } from "../records/vm-details.ts";
import type { NicSource, Renames } from "../records/renames.ts";

export interface VmSnapshot {
  readonly name: string;
  readonly parent?: string;
  readonly isCurrent: boolean;
  /** False: all data is in the images of the VM's disks. */
  readonly isExternal: boolean;
  /** Targets of the disks that the snapshot covers. */
  readonly disks: readonly string[];
  /** Targets of the disks that the snapshot leaves out. A revert attaches the images that they had then. Absent: none. */
  readonly otherDisks?: readonly string[];
  /** Files of an external snapshot: images and saved memory. */
  readonly files: readonly string[];
  /** The NICs and images that the definitions in the snapshot name. Absent: not read. */
  readonly uses?: NamedParts;
  /** Changes that `xml` still needs, oldest first, because the VM has moved to hosts with other names. */
  readonly renames?: readonly Renames[];
  /** libvirt's record of the snapshot, with masked passwords. */
  readonly xml: string;
}

export interface NamedParts {
  readonly nics: readonly NicSource[];
  readonly images: readonly DiskBacking[];
}

/** Descriptions that libvirt does not migrate. They are stored from before the migration until a host has them again. */
export interface CarriedDescriptions {
  readonly move: MoveId;
  readonly vm: VmId;
  readonly vmName: string;
  readonly source: HostName;
  readonly readAt: string;
  /** Parents first, like `checkpoints`. */
  readonly snapshots: readonly VmSnapshot[];
  /** Names of snapshots whose data is only on the source. */
  readonly onSourceOnly: readonly string[];
  readonly checkpoints: readonly VmCheckpoint[];
  /** Changes that the snapshots need once the VM has left the source. */
  readonly renames?: Renames | undefined;
}

/** What a disk image records itself. libvirt reports backing images only for running VMs, and only its own snapshots. */
export interface ImageContents {
  /** Nearest first. */
  readonly backingChain: readonly DiskBacking[];
  /** Further files in which images of the chain keep their data: data files of qcow2, and extents of VMDK. */
  readonly dataFiles?: readonly string[];
  /** Size of the disk in the guest. */
  readonly capacityBytes?: number | undefined;
  /** Only for qcow2: the options of `qemu-img create` that differ from its defaults, such as `cluster_size=4096`. */
  readonly options?: readonly string[];
  /** Names of the snapshots inside the image, without those of its backing images. */
  readonly snapshots: readonly string[];
}
