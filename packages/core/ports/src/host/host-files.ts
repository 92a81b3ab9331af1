/** Identifies and tests the disk images of one host. Only the methods for markers, copies, new images and RBD images change one. */
import type { ImageLayout, Known, MappedData } from "@trunkline/migration";
import type { ImageContents, ImageObservation } from "@trunkline/model";
import type { DiskSize } from "../hypervisor.ts";
import type { CephImages } from "./ceph-images.ts";
import type { ImageCopies, ImageCopySource } from "./image-copies.ts";
import type { NewImages } from "./new-images.ts";
import type { QemuUserFiles } from "./qemu-user-files.ts";

export interface MarkerReading {
  /** Undefined if the host has no permission to look for the marker. */
  readonly isFound: boolean | undefined;
  readonly inode?: string;
}

export interface Inode {
  /** Equal for all paths of a host that lead to the same file or block device. */
  readonly id: string;
  /** Undefined for a block device. */
  readonly file: { readonly inode: string; readonly bytes: number; readonly modifiedS: number } | undefined;
}

/** A qcow2 image with a backing image. */
export interface Overlay {
  readonly path: string;
  /**
   * Absolute path of the backing file, or QEMU's name of a network image, which may contain a password. Undefined if the
   * file cannot be read, so that it may also be no overlay.
   */
  readonly backing: string | undefined;
}

export interface HostFiles extends CephImages, ImageCopies, NewImages {
  readonly asQemuUser?: QemuUserFiles;
  /** Returns one observation for each path, and follows symbolic links. Never rejects: the place is then `unseen`. */
  identify(paths: readonly string[], signal: AbortSignal): Promise<readonly ImageObservation[]>;
  /** Reads many paths at once, and follows symbolic links. Leaves out missing files. */
  inodes(paths: readonly string[], signal: AbortSignal): Promise<Known<ReadonlyMap<string, Inode>>>;
  /** Lists the overlays in a folder, without its subfolders. Omits overlays whose backing file is missing. */
  overlaysIn(folder: string, signal: AbortSignal): Promise<Known<readonly Overlay[]>>;
  /** Returns undefined if the test fails. */
  isSymlink(path: string, signal: AbortSignal): Promise<boolean | undefined>;
  /**
   * Returns the path of a volume in a storage pool of libvirt. Refreshes a pool that does not list the volume, because
   * another host may have created it, and libvirt starts a VM only with listed volumes.
   * @returns null if the pool has no such volume.
   */
  volumePath(pool: string, volume: string, signal: AbortSignal): Promise<Known<string | null>>;
  /**
   * Returns undefined if the file cannot be read.
   * @param patience `brief` gives up after 30 s, which is enough for a medium or a template. `long` waits ten minutes.
   */
  checksum(path: string, timeout: "brief" | "long", signal: AbortSignal): Promise<string | undefined>;
  /**
   * Opens an image read-only. It takes no lock, so it also works while a VM on another host writes to the image.
   * @param location a path, or a URI of QEMU such as `iscsi://…`.
   * @returns why the image cannot be opened; null if it can.
   */
  tryOpen(location: string, format: string, signal: AbortSignal): Promise<Known<string | null>>;
  /**
   * Reads the backing chain and the snapshots from an image, also while a VM uses it.
   * @param format from the VM's definition. It is never guessed, because a guest can write any header to a raw disk.
   * @param layers `top` leaves out the backing chain, and so works if a backing file is missing.
   */
  readImage(path: string, format: string, signal: AbortSignal, layers?: "top"): Promise<Known<ImageContents>>;
  /** @param format undefined detects the format. Only for an image that no guest uses. */
  imageLayout(path: string, format: string | undefined, signal: AbortSignal): Promise<Known<ImageLayout>>;
  /** Reads the sizes from the image instead of asking the QEMU that uses it. @param location as for `tryOpen`. */
  imageSize(location: string, format: string, signal: AbortSignal): Promise<Known<Omit<DiskSize, "target">>>;
  /**
   * Reads from the storage of an image past the host's cache, in a process of its own.
   * @param location as for `tryOpen`, or `nbd://HOST:PORT` or `nbd+unix:SOCKET`. For NBD, the
   * existing connections are examined instead.
   * @returns false if the storage does not answer within 10 s. An I/O error counts as an answer, unless `how` is given.
   */
  storageAnswers(location: string, signal: AbortSignal, how?: "without error"): Promise<Known<boolean>>;
  /** True if QEMU on any host has the file open, also as a backing image. */
  isLocked(path: string, signal: AbortSignal): Promise<Known<boolean>>;
  /** Reads the tables of an image and of its backing files, also while a VM uses it. Gives up after a minute. */
  mappedData(source: ImageCopySource, signal: AbortSignal): Promise<Known<MappedData>>;
  /** Writes the cached data of a file to its storage. */
  flush(path: string, signal: AbortSignal): Promise<Known<true>>;
  /** Writes libvirt's folder of VM definitions to disk. Gives up soon, because a paused guest waits for it. */
  flushDefinitions(signal: AbortSignal): Promise<Known<true>>;
  /**
   * Creates an empty file with a random name. Another host that finds this marker shares the folder.
   * @returns its path; undefined if the host may not write there.
   */
  createMarker(folder: string, signal: AbortSignal): Promise<string | undefined>;
  /** Tries for some seconds, because clients of a shared file system may see a new file late. */
  findMarker(path: string, signal: AbortSignal): Promise<MarkerReading>;
  /** Cannot be aborted, so that no marker remains. @param path a result of `createMarker`. */
  removeMarker(path: string): Promise<void>;
}

/** The observations of a host that could not be asked. */
export const unidentified = (paths: readonly string[], why: string): readonly ImageObservation[] =>
  paths.map(() => ({ bootId: undefined, place: { kind: "unseen", why } }));
