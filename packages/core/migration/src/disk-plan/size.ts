/** Calculates how a disk is copied and how much room the copy takes, for disk moves and migrations. */
import type { OfflineCopy } from "@trunkline/model";
import type { Known } from "../checks/known.ts";

/** The parts of a disk that an image and its backing files map to data. */
export interface MappedData {
  readonly bytes: number;
  /** Part of `bytes` that is in the image itself. */
  readonly ownBytes: number;
  /** Part of `bytes` that is a hole in its file, as in an image with preallocated metadata. */
  readonly holeBytes: number;
}

/** `mirror`: QEMU copies the disk of a running VM. `mirror-top`: the same without its backing files. */
export type CopyMethod = "mirror" | "mirror-top" | OfflineCopy["method"];

export interface SizeFacts {
  readonly method: CopyMethod;
  readonly format: string;
  readonly capacityBytes: number;
  /** Sizes of the files, according to libvirt. Compressed clusters count with their compressed size. */
  readonly allocatedBytes: number;
  readonly belowBytes: number;
  /** For the method `file`, this describes the file instead of the disk. */
  readonly mapped: Known<MappedData>;
}

export interface CopySize {
  readonly capacityBytes: number;
  /** Data that the copy writes. */
  readonly allocatedBytes: number;
  /** Part of `allocatedBytes` that takes no room in the old image. Absent: none. */
  readonly holeBytes?: number;
  /** Why the full size counts. Absent: the data was measured. */
  readonly doubt?: string;
}

/** A size that is not known is the full size. */
export function copySize({ method, format, capacityBytes, allocatedBytes, belowBytes, mapped }: SizeFacts): CopySize {
  // A file with snapshots may be larger than its disk.
  const fullBytes = method === "file" ? Math.max(capacityBytes, allocatedBytes) : capacityBytes;
  if (!mapped.known) return { capacityBytes, allocatedBytes: fullBytes, doubt: mapped.why };
  const { bytes, ownBytes, holeBytes } = mapped.value;
  if (method === "file") return { capacityBytes, allocatedBytes: bytes - holeBytes };
  if (method === "convert") return { capacityBytes, allocatedBytes: Math.min(fullBytes, bytes - holeBytes) };
  // QEMU copies holes that an image maps. Its newest clusters are in the file, but not yet in the tables on the storage.
  // For a raw image, libvirt reports the end of the last write instead of a size.
  const isTop = method === "mirror-top";
  const filesBytes = format === "raw" ? 0 : allocatedBytes + (isTop ? 0 : belowBytes);
  const copiedBytes = Math.min(fullBytes, Math.max(isTop ? ownBytes : bytes, filesBytes));
  const holes = holeBytes === 0 || isTop ? {} : { holeBytes };
  return { capacityBytes, allocatedBytes: copiedBytes, ...holes };
}
