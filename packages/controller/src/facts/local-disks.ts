import { dirname } from "node:path";
import { known, unknown } from "@trunkline/migration";
import type { ArrivingDisk, DiskRoom, LocalDisk, StorageFacts } from "@trunkline/migration";
import type { HostName, MoveRequest, StorageCopy, VmDescription } from "@trunkline/model";
import type { DiskSize, HostFiles, StorageRoom, World } from "@trunkline/ports";
import { pathOf } from "./disk-identity.ts";
import { readDiskSizes } from "./stalled-storage.ts";
import { usableRoomFor } from "./usable-room.ts";
import { otherUsersOf } from "./disk-users.ts";
import { tryRead } from "../concurrency/try-read.ts";

type DiskBytes = Extract<LocalDisk["size"], { known: true }>["value"];

export interface DiskQuestion {
  readonly copy: StorageCopy;
  readonly vm: VmDescription;
  readonly source: HostName;
  readonly target: HostName;
  readonly alongside: readonly MoveRequest[];
  /** QEMU copies the disks, because the VM runs. Default: no. */
  readonly isLive?: boolean;
}

export async function inspectDisks(
  world: World,
  { copy, vm, source, target, alongside, isLive = false }: DiskQuestion,
  signal: AbortSignal,
): Promise<StorageFacts> {
  const files = await filesOf(world.files(source), vm, signal);
  const names = files.map((file) => file.target);
  const others = alongside.filter((move) => move.target === target && move.vm !== vm.id);
  const [sizes, ...arriving] = await Promise.all([
    tryRead(readDiskSizes(world, { host: source, vm, targets: names }, signal)),
    ...others.map(async (move) => await stillToCopy(world, move, signal)),
  ]);
  const overwritten = copy === "incremental" ? { overwrittenOn: target } : {};
  const disks = files.map(async (file): Promise<LocalDisk> => {
    const size = sizes.known ? sizes.value?.find((one) => one.target === file.target) : undefined;
    const isMapped = isLive && vm.disks.some((disk) => disk.target === file.target && disk.format === "qcow2");
    const [room, users, share] = await Promise.all([
      tryRead(roomOn(world, target, file.path, signal)),
      otherUsersOf(world, { id: vm.id, host: source, path: file.path, ...overwritten }, signal),
      isMapped ? world.files(source)?.mappedShare(file.path, signal) : undefined,
    ]);
    // QEMU copies all clusters that a qcow2 image maps, even if the file has holes there.
    const mappedBytes = share?.known === true ? Math.ceil(share.value * (size?.capacityBytes ?? 0)) : 0;
    const holeBytes = Math.max(0, mappedBytes - (size?.allocatedBytes ?? 0));
    return {
      ...file,
      ...(holeBytes === 0 ? {} : { holeBytes }),
      size:
        size === undefined
          ? sizes.known
            ? unknown("the host did not report the size of the disk")
            : sizes
          : known(sent(copy, { ...size, allocatedBytes: size.allocatedBytes + holeBytes })),
      room: room.known ? known(room.value ?? null) : room,
      users,
    };
  });
  return { copy, disks: await Promise.all(disks), arriving: arriving.flat() };
}

/** Returns the written disks that are files, also as volumes of a storage pool. */
async function filesOf(
  files: HostFiles | undefined,
  { disks }: VmDescription,
  signal: AbortSignal,
): Promise<readonly { readonly target: string; readonly path: string }[]> {
  const found = disks.map(async ({ target, device, isReadOnly, backing }) => {
    if (device !== "disk" || isReadOnly) return [];
    if (backing.kind === "file") return [{ target, path: backing.path }];
    const path = backing.kind === "volume" ? await pathOf(files, backing, signal) : undefined;
    return typeof path === "string" && !path.startsWith("/dev/") ? [{ target, path }] : [];
  });
  return (await Promise.all(found)).flat();
}

/** Includes the file system, because several pools may share it. */
async function roomOn(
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

/** Skips moves whose disks are unknown. They are checked later against the remaining space. */
async function stillToCopy(world: World, move: MoveRequest, signal: AbortSignal): Promise<readonly ArrivingDisk[]> {
  if (move.copyStorage === undefined) return [];
  const planned = await tryRead(plannedDisks(world, move, signal));
  if (!planned.known) return [];
  const disks = planned.value.map(async ({ path, allocatedBytes }): Promise<readonly ArrivingDisk[]> => {
    const room = await tryRead(roomOn(world, move.target, path, signal));
    if (!room.known || room.value === undefined) return [];
    const { fileSystem, file } = room.value;
    const bytes = Math.max(0, allocatedBytes - (file?.allocatedBytes ?? 0));
    return [{ vmName: move.vmName, path, fileSystem, bytes }];
  });
  return (await Promise.all(disks)).flat();
}

/** A move that is still being checked has no plan and may copy all its files. */
async function plannedDisks(
  world: World,
  { vm, source, plan, copyStorage = "full" }: MoveRequest,
  signal: AbortSignal,
): Promise<readonly { readonly path: string; readonly allocatedBytes: number }[]> {
  if (plan !== undefined) return plan.disks ?? [];
  const described = await world.hypervisor(source).describeVm(vm, signal);
  if (described === undefined) return [];
  const files = await filesOf(world.files(source), described, signal);
  const targets = files.map(({ target }) => target);
  const sizes = await readDiskSizes(world, { host: source, vm: described, targets }, signal);
  return files.flatMap(({ target, path }) => {
    const size = sizes?.find((one) => one.target === target);
    return size === undefined ? [] : [{ path, allocatedBytes: sent(copyStorage, size).allocatedBytes }];
  });
}

/** A full copy includes the template's data. An incremental copy uses the template on the target. */
function sent(copy: StorageCopy, { capacityBytes, allocatedBytes, belowBytes }: DiskSize): DiskBytes {
  const bytes = copy === "full" ? allocatedBytes + belowBytes : allocatedBytes;
  return { capacityBytes, allocatedBytes: Math.min(bytes, Math.max(capacityBytes, allocatedBytes)) };
}
