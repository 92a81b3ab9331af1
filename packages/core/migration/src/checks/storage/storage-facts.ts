import type { CheckResult, DiskCopy, DiskPlace, NewImage, OfflineCopy, StorageCopy } from "@trunkline/model";
import type { CopySize } from "../../disk-plan/size.ts";
import type { Known } from "../known.ts";

/**
 * Compares an image of the source with the image under the same name on the target. `unknown`: it may be the VM's own
 * file. `isLocal`: the source has the image on a file system of its own.
 */
export type ImageIdentity =
  | { readonly kind: "same"; readonly by: string }
  /** Another image with the same content. This is sufficient if nothing writes to it. */
  | { readonly kind: "copy"; readonly by: string }
  | { readonly kind: "different"; readonly by: string; readonly isLocal?: true }
  /** The target has no file or device with this name. This was checked with sufficient permissions. */
  | { readonly kind: "absent"; readonly by: string; readonly isLocal?: true }
  | { readonly kind: "unknown"; readonly why: string };

export interface DiskProof {
  readonly target: string;
  readonly opens: Known<boolean>;
  readonly why: string;
  /** The disk's own image first, then its backing chain, nearest first. */
  readonly layers: readonly LayerProof[];
}

export interface LayerProof {
  readonly image: string;
  readonly found: ImageIdentity;
  /** The file has a new path, and the image above it does not lead there. It counts as absent, although it may exist. */
  readonly isUnlinked?: true;
}

export interface StorageFacts {
  readonly copy: StorageCopy;
  /** The writable disks that are files, and the devices that have a place on the target. */
  readonly disks: readonly LocalDisk[];
  readonly arriving: readonly ArrivingDisk[];
}

export interface ArrivingDisk {
  readonly vmName: string;
  readonly path: string;
  readonly fileSystem: string;
  readonly bytes: number;
}

export interface DiskRoom {
  readonly pool: string;
  /** ID of the file system, volume group or thin pool. Storage pools with the same ID share their free space. */
  readonly fileSystem: string;
  /** Free space without the reserve. */
  readonly availableBytes: number;
  readonly hasFile: boolean;
  /** Only in a volume group: the size of a new volume is a multiple of this. Absent: unknown. */
  readonly extentBytes?: number | undefined;
}

export interface DiskUsers {
  readonly vms: readonly { readonly name: string; readonly host: string }[];
  readonly unasked: readonly { readonly host: string; readonly why: string }[];
  /** The image is on a file system that several hosts can mount at the same time. Absent: unknown. */
  readonly mayBeShared?: boolean;
}

/** Everything that needs a file or volume, on all hosts. */
export interface FileNeeds extends DiskUsers {
  /** Holders of QEMU's locks, and the watchers of an RBD image. */
  readonly openedBy: Known<readonly string[]>;
  /** Snapshots of an RBD image. Every clone of the image needs one of them. */
  readonly cephSnapshots: readonly string[];
}

/** A range of a disk in bytes, without `end`. */
export interface Extent {
  readonly start: number;
  readonly end: number;
}

export interface ImageLayout {
  readonly format: string;
  readonly capacityBytes: number;
  readonly backing: { readonly path: string; readonly format: string | undefined } | undefined;
  /** External data file of a qcow2 image. */
  readonly dataFile: string | undefined;
  readonly snapshots: readonly string[];
  /** The parts that the image itself holds, in ascending order. */
  readonly extents: Known<readonly Extent[]>;
}

/** The existing image into which an incremental copy would write. */
export interface TargetImage {
  readonly needs: FileNeeds;
  readonly source: Known<ImageLayout>;
  readonly target: Known<ImageLayout>;
  /** On the target, the backing files of both images are the same file, or neither image has one. */
  readonly hasSameBacking: boolean;
  /** The store lists the file as a leftover of this VM, and the file has not changed since. */
  readonly isLeftover: boolean;
  readonly isLive: boolean;
}

export interface LocalDisk {
  /** Only for an incremental copy. */
  readonly existing?: TargetImage | undefined;
  readonly target: string;
  readonly path: string;
  readonly to: DiskPlace;
  /** Part of the old file or device that contains the image. Absent: all of it. */
  readonly slice?: OfflineCopy["slice"];
  /** Only if the VM is off. */
  readonly offline?: OfflineCopy | undefined;
  /** Both are from `describeNewImage`. */
  readonly image?: NewImage | undefined;
  readonly imageChecks?: readonly CheckResult[];
  readonly sourceFile?: DiskCopy["sourceFile"];
  readonly users: DiskUsers;
  readonly size: Known<CopySize>;
  /** Free space on the target. null: no storage pool of the target contains the folder. */
  readonly room: Known<DiskRoom | null>;
  /** Set if the new place has a file that this VM has left there. */
  readonly leftover?: OwnLeftover | undefined;
  /** Other hosts reach the old image, but not the new one. */
  readonly leavesSharedStorage?: boolean;
}

export interface OwnLeftover {
  readonly id: string;
  readonly bytes: number;
  /** An empty list is the proof that the copy may replace the file. */
  readonly reasonsToKeep: readonly string[];
}
