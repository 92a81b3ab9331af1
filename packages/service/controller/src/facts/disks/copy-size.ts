/** Measures how much data the copy of a disk writes, for disk moves and migrations. */
import { copySize, known, unknown } from "@trunkline/migration";
import type { CopyMethod, CopySize, Known, MappedData } from "@trunkline/migration";
import type { OfflineCopy } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { DiskImageRef, DiskSize, HostFiles } from "@trunkline/ports";

export interface SizeQuestion {
  readonly from: DiskImageRef;
  readonly slice: OfflineCopy["slice"];
  readonly method: CopyMethod;
  readonly reported: DiskSize;
}

export async function measureCopy(
  files: HostFiles | undefined,
  question: SizeQuestion,
  signal: AbortSignal,
): Promise<CopySize> {
  const { from, slice, method, reported } = question;
  const capacityBytes = slice !== undefined && from.format === "raw" ? slice.bytes : reported.capacityBytes;
  const mapped = await mappedDataOf(files, { ...question, reported: { ...reported, capacityBytes } }, signal);
  return copySize({ ...reported, capacityBytes, method, format: from.format, mapped });
}

async function mappedDataOf(
  files: HostFiles | undefined,
  { from, slice, method, reported }: SizeQuestion,
  signal: AbortSignal,
): Promise<Known<MappedData>> {
  const only = (bytes: number): Known<MappedData> => known({ bytes, ownBytes: bytes, holeBytes: 0 });
  const hasPath = from.path.startsWith("/");
  // A device or LUN has no holes.
  if (from.format === "raw" && (from.kind !== "file" || !hasPath)) return only(reported.capacityBytes);
  if (!hasPath) return unknown("the image has no path");
  // For a VM that is off, libvirt reports the blocks of the file.
  if (files === undefined) return method === "file" ? only(reported.allocatedBytes) : unknown(noShell);
  return await files.mappedData({ from, slice, method: method === "file" ? "file" : "convert" }, signal);
}
