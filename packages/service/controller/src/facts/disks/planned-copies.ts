/** Plans the copy of each disk that a migration may take along: its new place, its method and its size. */
import { known, offlineCopyOf, unknown } from "@trunkline/migration";
import type { LocalDisk, PlannedImages } from "@trunkline/migration";
import { renameOfImage } from "@trunkline/model";
import type { DiskCopy, DiskPlace, HostName, StorageCopy, VmDescription, VmDisk } from "@trunkline/model";
import type { DiskImageRef, HostFiles, World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import { pathOf } from "./disk-identity.ts";
import { planNewImage } from "./plan-new-image.ts";
import { readDiskSizes } from "./stalled-storage.ts";

export interface CopyQuestion extends Partial<Pick<PlannedImages, "places" | "images">> {
  readonly copy: StorageCopy;
  readonly vm: VmDescription;
  readonly source: HostName;
  readonly target: HostName;
  /** QEMU copies the disks, because the VM runs. */
  readonly isLive: boolean;
}

export interface PlannedDisk extends Pick<LocalDisk, "to" | "slice" | "offline" | "image" | "imageChecks" | "size"> {
  readonly disk: VmDisk;
  readonly from: DiskImageRef;
}

export async function planCopies(
  world: World,
  { copy, vm, source, target, isLive, places, images = [] }: CopyQuestion,
  signal: AbortSignal,
): Promise<readonly PlannedDisk[]> {
  const files = world.files(source);
  const own = (await imagesOf(files, vm, signal)).filter(
    ({ disk, from }) => from.kind === "file" || places?.has(disk.target) === true,
  );
  const targets = own.map(({ disk }) => disk.target);
  const sizes = await tryRead(readDiskSizes(world, { host: source, vm, targets }, signal));
  const planned = own.map(async ({ disk, from }): Promise<PlannedDisk> => {
    const path = renameOfImage(disk.backing, { networks: [], images })?.path ?? from.path;
    const to = places?.get(disk.target) ?? { ...from, pool: null, path };
    const image = await tryRead(
      (async () => await world.hypervisor(source).diskPlaces?.(vm.id, disk.target, signal))(),
    );
    const slice = image.known ? image.value?.slice : undefined;
    const plan = { disk, from, to, slice, offline: offlineCopyOf({ from, to, slice, isLive }) };
    if (!sizes.known) return { ...plan, size: sizes };
    if (!image.known) return { ...plan, size: image };
    const reported = sizes.value?.find((size) => size.target === disk.target);
    if (reported === undefined) return { ...plan, size: unknown("the host did not report the size of the disk") };
    const about = { vmName: vm.name, disk: disk.target, source, target, isLive, isIncremental: copy === "incremental" };
    const { size, ...described } = await planNewImage(world, { ...about, from, to, slice, reported }, signal);
    return { ...plan, ...described, size: known(size) };
  });
  return await Promise.all(planned);
}

/** Returns the written disks that are files or block devices, also as volumes of a storage pool. */
export async function imagesOf(
  files: HostFiles | undefined,
  { disks }: VmDescription,
  signal: AbortSignal,
): Promise<readonly Pick<PlannedDisk, "disk" | "from">[]> {
  const found = disks.map(async (disk): Promise<readonly Pick<PlannedDisk, "disk" | "from">[]> => {
    const { device, isReadOnly, backing, format } = disk;
    if (device !== "disk" || isReadOnly) return [];
    if (backing.kind === "file" || backing.kind === "block") return [{ disk, from: { ...backing, format } }];
    const path = backing.kind === "volume" ? await pathOf(files, backing, signal) : undefined;
    if (typeof path !== "string") return [];
    return [{ disk, from: { kind: path.startsWith("/dev/") ? "block" : "file", path, format } }];
  });
  return (await Promise.all(found)).flat();
}

/** Records of earlier releases have no place, and copied only files. */
export const placeOfCopy = ({ to, path, targetPath = path, format = "raw" }: DiskCopy): DiskPlace =>
  to ?? { pool: null, kind: "file", path: targetPath, format };
