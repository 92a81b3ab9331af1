import { basename, dirname, join } from "node:path";
import { known, placeOfDisk, unknown } from "@trunkline/migration";
import type { ArrivingDisk, DiskRoom, LocalDisk, StorageFacts } from "@trunkline/migration";
import { namesOfHost, renameOfImage, renamedDisk, translatedPath } from "@trunkline/model";
import type {
  DiskCopy,
  HostName,
  MoveRequest,
  Renames,
  StorageCopy,
  VmDescription,
  VmDisk,
  VmId,
} from "@trunkline/model";
import type { DiskRecords, DiskSize, HostFiles, JournalDiskMove, StorageRoom, World } from "@trunkline/ports";
import { pathOf } from "./disk-identity.ts";
import { readDiskSizes } from "./stalled-storage.ts";
import { usableRoomFor } from "./usable-room.ts";
import { otherUsersOf } from "./disk-users.ts";
import { neededImages } from "./host-images.ts";
import { readTargetImage } from "./target-image.ts";
import { tryRead } from "../../concurrency/try-read.ts";

type DiskBytes = Extract<LocalDisk["size"], { known: true }>["value"];

export type StoredDisks = Pick<DiskRecords, "leftovers" | "unfinishedMoves">;

export interface DiskQuestion {
  readonly records: StoredDisks;
  readonly copy: StorageCopy;
  readonly vm: VmDescription;
  readonly renames?: Renames | undefined;
  readonly source: HostName;
  readonly target: HostName;
  readonly alongside: readonly MoveRequest[];
  /** QEMU copies the disks, because the VM runs. Default: no. */
  readonly isLive?: boolean;
}

export async function inspectDisks(
  world: World,
  { copy, vm, renames, source, target, alongside, records, isLive = false }: DiskQuestion,
  signal: AbortSignal,
): Promise<StorageFacts> {
  const files = await filesOf(world.files(source), vm, signal);
  const names = files.map((file) => file.target);
  const [diskMoves, leftovers] = await Promise.all([
    records.unfinishedMoves(),
    copy === "incremental" ? records.leftovers() : [],
  ]);
  const [sizes, arriving] = await Promise.all([
    tryRead(readDiskSizes(world, { host: source, vm, targets: names }, signal)),
    arrivingOn(world, { host: target, except: vm.id, migrations: alongside, diskMoves }, signal),
  ]);
  const overwritten = { vm: vm.id, source, target, isLive, leftovers, survey: neededImages(world) };
  const disks = files.map(async ({ disk, ...file }): Promise<LocalDisk> => {
    const size = sizes.known ? sizes.value?.find((one) => one.target === file.target) : undefined;
    const targetPath = renameOfImage(disk.backing, renames)?.path;
    const isMapped = isLive && disk.format === "qcow2";
    const [room, users, share, existing] = await Promise.all([
      tryRead(roomOn(world, target, targetPath ?? file.path, signal)),
      otherUsersOf(world, { id: vm.id, host: source, path: file.path }, signal),
      isMapped ? world.files(source)?.mappedShare(file.path, signal) : undefined,
      copy === "incremental"
        ? readTargetImage(
            world,
            { ...overwritten, disk: renamedDisk(disk, renames), path: file.path, targetPath },
            signal,
          )
        : undefined,
    ]);
    // QEMU copies all clusters that a qcow2 image maps, even if the file has holes there.
    const mappedBytes = share?.known === true ? Math.ceil(share.value * (size?.capacityBytes ?? 0)) : 0;
    const holeBytes = Math.max(0, mappedBytes - (size?.allocatedBytes ?? 0));
    return {
      ...file,
      targetPath,
      ...(holeBytes === 0 ? {} : { holeBytes }),
      size:
        size === undefined
          ? sizes.known
            ? unknown("the host did not report the size of the disk")
            : sizes
          : known(sent(copy, { ...size, allocatedBytes: size.allocatedBytes + holeBytes })),
      room: room.known ? known(room.value ?? null) : room,
      users,
      existing,
    };
  });
  return { copy, disks: await Promise.all(disks), arriving };
}

/** Returns the written disks that are files, also as volumes of a storage pool. */
export async function filesOf(
  files: HostFiles | undefined,
  { disks }: VmDescription,
  signal: AbortSignal,
): Promise<readonly { readonly target: string; readonly path: string; readonly disk: VmDisk }[]> {
  const found = disks.map(async (disk) => {
    const { target, device, isReadOnly, backing } = disk;
    if (device !== "disk" || isReadOnly) return [];
    if (backing.kind === "file") return [{ target, path: backing.path, disk }];
    const path = backing.kind === "volume" ? await pathOf(files, backing, signal) : undefined;
    return typeof path === "string" && !path.startsWith("/dev/") ? [{ target, path, disk }] : [];
  });
  return (await Promise.all(found)).flat();
}

/** Includes the file system, because several pools may share it. */
export async function roomOn(
  world: World,
  host: HostName,
  path: string,
  signal: AbortSignal,
): Promise<(DiskRoom & Pick<StorageRoom, "file">) | undefined> {
  const [room, device] = await Promise.all([
    usableRoomFor(world, host, path, signal),
    world.storage(host)?.fileSystemId(dirname(path), signal),
  ]);
  return room === undefined
    ? undefined
    : { ...room, fileSystem: device?.known === true ? device.value : `pool ${room.pool}` };
}

export interface OtherCopies {
  readonly host: HostName;
  readonly except: VmId;
  readonly migrations: readonly MoveRequest[];
  readonly diskMoves: readonly JournalDiskMove[];
}

/**
 * Returns the space on a host that the migrations and disk moves of other VMs still need. Skips copies whose disks are
 * unknown. They are checked later against the remaining space.
 */
export async function arrivingOn(
  world: World,
  { host, except, migrations, diskMoves }: OtherCopies,
  signal: AbortSignal,
): Promise<readonly ArrivingDisk[]> {
  const migrated = migrations
    .filter(({ target, vm, copyStorage }) => target === host && vm !== except && copyStorage !== undefined)
    .map(async (move) => {
      const planned = await tryRead(plannedDisks(world, move, signal));
      return planned.known ? planned.value.map((disk) => ({ ...disk, vmName: move.vmName })) : [];
    });
  const moved = diskMoves
    .filter(({ request }) => request.host === host && request.vm !== except && request.plan.to.kind === "file")
    .map(({ request: { vmName, plan } }) => ({ vmName, path: plan.to.path, allocatedBytes: plan.allocatedBytes }));
  const copies = [...(await Promise.all(migrated)).flat(), ...moved];
  const disks = copies.map(async ({ vmName, path, allocatedBytes }): Promise<readonly ArrivingDisk[]> => {
    const room = await tryRead(roomOn(world, host, path, signal));
    if (!room.known || room.value === undefined) return [];
    const { fileSystem, file } = room.value;
    const bytes = Math.max(0, allocatedBytes - (file?.allocatedBytes ?? 0));
    return [{ vmName, path, fileSystem, bytes }];
  });
  return (await Promise.all(disks)).flat();
}

/** Returns the copy with the path of its new file. */
export const onTarget = (disk: DiskCopy): DiskCopy => ({ ...disk, path: disk.targetPath ?? disk.path });

/** A move that is still being checked has no plan and may copy all its files. */
async function plannedDisks(
  world: World,
  { vm, source, target: host, plan, storage = [], copyStorage = "full" }: MoveRequest,
  signal: AbortSignal,
): Promise<readonly { readonly path: string; readonly allocatedBytes: number }[]> {
  if (plan !== undefined) return (plan.disks ?? []).map(onTarget);
  const described = await world.hypervisor(source).describeVm(vm, signal);
  if (described === undefined) return [];
  const files = await filesOf(world.files(source), described, signal);
  const targets = files.map(({ target }) => target);
  const sizes = await readDiskSizes(world, { host: source, vm: described, targets }, signal);
  const pools = storage.length === 0 ? [] : await world.hypervisor(host).storagePools?.(signal, "none");
  return files.flatMap(({ target, path: own }) => {
    const place = placeOfDisk(storage, target);
    const folder = pools?.find(({ name }) => name === place)?.path ?? place;
    const remembered = translatedPath(own, namesOfHost(world.inventory, source), namesOfHost(world.inventory, host));
    const path = folder === undefined ? (remembered ?? own) : join(folder, basename(own));
    const size = sizes?.find((one) => one.target === target);
    return size === undefined ? [] : [{ path, allocatedBytes: sent(copyStorage, size).allocatedBytes }];
  });
}

/** A full copy includes the template's data. An incremental copy uses the template on the target. */
function sent(copy: StorageCopy, { capacityBytes, allocatedBytes, belowBytes }: DiskSize): DiskBytes {
  const bytes = copy === "full" ? allocatedBytes + belowBytes : allocatedBytes;
  return { capacityBytes, allocatedBytes: Math.min(bytes, Math.max(capacityBytes, allocatedBytes)) };
}
