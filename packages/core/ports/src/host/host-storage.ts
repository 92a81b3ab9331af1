/** Reads the file systems, volume groups and block devices of one host, and manages its thin volumes. */
import type { Known, VolumeGroup } from "@trunkline/migration";

export interface StorageSpace {
  readonly capacityBytes: number;
  readonly freeBytes: number;
}

export interface HostStorage {
  /** Returns a text that is equal for all folders of one file system on this host. */
  fileSystemId(folder: string, signal: AbortSignal): Promise<Known<string>>;
  /** Counts blocks reserved for root as used, because QEMU usually runs as another user. */
  fileSystemSpace(folder: string, signal: AbortSignal): Promise<Known<StorageSpace>>;
  /** Empty if the host has no LVM. */
  volumeGroups(signal: AbortSignal): Promise<Known<readonly VolumeGroup[]>>;
  /**
   * libvirt can neither create nor delete a thin logical volume.
   * @param path /dev/GROUP/NAME. @throws host.failed, also if the volume exists; host.unreachable.
   */
  createThinVolume(path: string, thinPool: string, bytes: number, signal: AbortSignal): Promise<void>;
  /** @throws host.failed, also if the volume is open; host.unreachable. */
  removeThinVolume(path: string, signal: AbortSignal): Promise<void>;
  deviceBytes(path: string, signal: AbortSignal): Promise<Known<number>>;
  /** Returns the kinds of partition tables, file systems, volume groups and encryption that a device contains. */
  signatures(path: string, signal: AbortSignal): Promise<Known<readonly string[]>>;
}
