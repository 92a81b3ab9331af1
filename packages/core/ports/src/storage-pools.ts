import type { DiskBacking, NetworkBacking, SizedDisk, VmId } from "@trunkline/model";

/**
 * Selects the volumes that `storagePools` lists:
 * - `none` lists no volumes.
 * - `refreshed` refreshes all pools, and then lists their volumes.
 * - `of` selects pools by name or folder. With `isRefreshed`, libvirt refreshes these pools first.
 *
 * libvirt stops a pool if its storage fails during a refresh, so refresh a shared pool only at a user's request.
 */
export type WantedVolumes = "none" | "refreshed" | { readonly of: readonly string[]; readonly isRefreshed?: boolean };

export interface StoragePools {
  /** Figures and volumes are as old as the pool's last refresh. Omits the volumes of RBD and iscsi-direct pools. */
  storagePools(signal: AbortSignal, volumes?: WantedVolumes): Promise<readonly StoragePoolReading[]>;
  /** Returns the VMs that are paused because a disk has no room or failed. */
  diskErrors(signal: AbortSignal): Promise<readonly VmDiskError[]>;
  /**
   * Returns the disks of all VMs, running or not. Sizes are null if they were not reported, for VMs with network disks,
   * for VMs whose storage stalls, and for running VMs whose storage `isStalled` cannot test.
   */
  vmDisks(signal: AbortSignal, isStalled?: StallTest): Promise<readonly VmDisks[]>;
  /** Returns the images of VMs and of their stored definitions and snapshots. */
  imageUsers(signal: AbortSignal): Promise<readonly ImageUser[]>;
}

export interface PoolFolder {
  /** Makes libvirt list the folder again. */
  refresh(): Promise<void>;
  /** Undefined if the last listing lacks the file. */
  file(name: string): Promise<PoolFile | undefined>;
  /** Creates an empty volume with a random name, and removes it after the work. */
  withMarker<T>(work: (name: string) => Promise<T>): Promise<T>;
}

export interface PoolFile {
  /** Time of the last write by the clock of the storage. Undefined: not reported. */
  readonly modifiedNs: bigint | undefined;
}

/** Returns true if any of the images is on storage that does not answer, and undefined if one could not be tested. */
export type StallTest = (images: readonly DiskBacking[]) => Promise<boolean | undefined>;

export interface StoragePoolReading {
  readonly name: string;
  readonly type: string;
  /** Folder of the volumes. Undefined for pools without a folder. */
  readonly path: string | undefined;
  /** Only for RBD pools. Its name is that of the Ceph pool. */
  readonly ceph?: NetworkBacking;
  readonly isActive: boolean;
  readonly capacityBytes: number;
  readonly availableBytes: number;
  /** libvirt reported impossible figures. Both are then 0. */
  readonly isSpaceUnknown?: true;
  readonly volumes: readonly StorageVolume[];
}

export interface StorageVolume {
  readonly name: string;
  readonly path: string;
  readonly format: string | undefined;
  readonly capacityBytes: number;
  readonly allocatedBytes: number;
  /** Path of the image on which this one is layered. Absent: none. */
  readonly backing?: string;
}

export interface VmDiskError {
  readonly vm: VmId;
  readonly target: string;
  readonly reason: "no-space" | "failed";
}

export interface VmDisks {
  readonly vm: VmId;
  readonly name: string;
  readonly disks: readonly SizedDisk[];
  readonly snapshotCount: number | null;
  readonly checkpointCount: number | null;
}

export interface ImageUser {
  /** For messages, such as `vm1` or `the snapshot before-upgrade of vm1`. */
  readonly name: string;
  readonly vm: VmId;
  readonly images: readonly DiskBacking[];
  /** As in `VmImages`. */
  readonly closedImages?: readonly { readonly path: string; readonly format: string }[];
}
