/** Reads the file systems, volume groups and block devices of one host. */
import type { Known } from "@trunkline/migration";

export interface StorageSpace {
  readonly capacityBytes: number;
  readonly freeBytes: number;
}

export interface HostStorage {
  /** Returns a text that is equal for all folders of one file system on this host. */
  fileSystemId(folder: string, signal: AbortSignal): Promise<Known<string>>;
  /** Counts blocks reserved for root as used, because QEMU usually runs as another user. */
  fileSystemSpace(folder: string, signal: AbortSignal): Promise<Known<StorageSpace>>;
  volumeGroup(name: string, signal: AbortSignal): Promise<Known<StorageSpace & { readonly uuid: string }>>;
  deviceBytes(path: string, signal: AbortSignal): Promise<Known<number>>;
  /** Returns the kinds of partition tables, file systems, volume groups and encryption that a device contains. */
  signatures(path: string, signal: AbortSignal): Promise<Known<readonly string[]>>;
}
