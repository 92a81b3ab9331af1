import { normalize } from "node:path";
import { known, unknown } from "@trunkline/migration";
import type { DiskProof, Known, LayerProof } from "@trunkline/migration";
import { renamedDisk, renamedImage } from "@trunkline/model";
import type { Renames, VmDisk } from "@trunkline/model";
import type { HostFiles } from "@trunkline/ports";
import { compareBackings } from "./disk-compare.ts";
import { nameOf, pathOf } from "./disk-identity.ts";
import { iscsiUriOf, isCephImage } from "./network-disks.ts";
import type { PoolProofs } from "./pool-proofs.ts";
import { noShell } from "@trunkline/ports";

/** The ways to the images of both hosts. */
export interface DiskAccess {
  readonly source: HostFiles | undefined;
  readonly target: HostFiles | undefined;
  /** Absent if the answer is for a restart after a failure, in which the source cannot take part. */
  readonly pools?: PoolProofs | undefined;
}

export async function tryDisk(
  { source, target, pools }: DiskAccess,
  disk: VmDisk,
  signal: AbortSignal,
  renames?: Renames,
): Promise<DiskProof> {
  const isWritten = disk.device !== "cdrom" && !disk.isReadOnly;
  const layers = [disk.backing, ...(disk.backingChain ?? [])];
  const [opened, ...proofs] = await Promise.all([
    openedBy(target, renamedDisk(disk, renames), signal),
    ...layers.map(async (backing, at): Promise<LayerProof> => {
      const [renamed, isTop] = [renamedImage(backing, renames), isWritten && at === 0];
      const found = await compareBackings([source, backing], [target, renamed], isTop, signal);
      // An unknown medium blocks nothing, so it justifies no test volume.
      const better = disk.device === "cdrom" ? undefined : pools?.improve(found, [backing, renamed], isTop, signal);
      return { image: nameOf(renamed), found: (await better) ?? found };
    }),
  ]);
  return { target: disk.target, ...opened, layers: await withRecordedChain(target, { disk, renames }, proofs, signal) };
}

/** An image contains the path of its backing file. This path is not renamed, so it must lead to the same file on the target. */
export async function withRecordedChain(
  files: HostFiles | undefined,
  { disk, renames }: { readonly disk: VmDisk; readonly renames: Renames | undefined },
  layers: readonly LayerProof[],
  signal: AbortSignal,
): Promise<readonly LayerProof[]> {
  const renamed = renamedDisk(disk, renames);
  if (renamed === disk || layers.length < 2) return layers;
  const path = await pathOf(files, renamed.backing, signal);
  const read =
    (typeof path === "string" ? await files?.readImage(path, disk.format, signal) : undefined) ??
    unknown("it has no path there");
  const recorded = read.known ? read.value.backingChain.map((image) => normalize(nameOf(image))) : [];
  const by = read.known
    ? `the image itself names ${recorded.join(", ") || "no backing file"}`
    : `the backing files that the image itself names cannot be opened there: ${read.why}`;
  return layers.map((layer, at) => {
    const isMissing = layer.found.kind === "absent" || layer.found.kind === "different";
    if (at === 0 || isMissing || recorded[at - 1] === normalize(layer.image)) return layer;
    return { ...layer, found: { kind: "absent", by }, isUnlinked: true };
  });
}

/** Opens the disk on the target, while the source may write to it. */
export async function openedBy(
  files: HostFiles | undefined,
  disk: VmDisk,
  signal: AbortSignal,
): Promise<Pick<DiskProof, "opens" | "why">> {
  const error = await whyNotOpened(files, disk, signal);
  return error.known
    ? { opens: known(error.value === null), why: error.value ?? "" }
    : { opens: error, why: error.why };
}

async function whyNotOpened(
  files: HostFiles | undefined,
  disk: VmDisk,
  signal: AbortSignal,
): Promise<Known<string | null>> {
  if (isCephImage(disk.backing)) {
    const access = (await files?.openCephImage(disk.backing, signal)) ?? unknown(noShell);
    return access.known ? known(access.value.kind === "opens" ? null : access.value.why) : access;
  }
  const location = locationOf(disk);
  if (location === undefined) return unknown("this kind of disk cannot be tested");
  return (await files?.tryOpen(location, disk.format, signal)) ?? unknown(noShell);
}

function locationOf({ backing }: VmDisk): string | undefined {
  switch (backing.kind) {
    case "file":
    case "block":
      return backing.path;
    case "network": {
      const [host] = backing.hosts;
      if (backing.hasSecret || host === undefined) return undefined;
      const authority = host.port === undefined ? host.name : `${host.name}:${host.port}`;
      return backing.protocol === "nbd" ? `nbd://${authority}/${backing.name}` : iscsiUriOf(backing);
    }
    case "volume":
    case "empty":
      return undefined;
  }
}
