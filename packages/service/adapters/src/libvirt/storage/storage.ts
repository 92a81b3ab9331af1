import { basename, dirname } from "node:path";
import {
  buildXml,
  domByUuid,
  element,
  find,
  numberParam,
  parseDomain,
  parseStoragePool,
  parseXml,
  remoteErrorCode,
  statsFlags,
  statsGroups,
  storagePoolState,
  stringParam,
  textOf,
} from "@trunkline/libvirt";
import type { Connection, ProcedureResult, TypedParam, XmlElement } from "@trunkline/libvirt";
import type { ImageFile } from "@trunkline/migration";
import type { VmId } from "@trunkline/model";
import type { DiskSize, NewVolume, StorageRoom } from "@trunkline/ports";
import { remoteCodeOf } from "../errors.ts";
import { refreshPool } from "./refresh-pool.ts";

export async function diskSizes(
  connection: Connection,
  vm: VmId,
  disks: readonly string[],
  signal: AbortSignal,
): Promise<readonly DiskSize[] | undefined> {
  const dom = domByUuid(vm);
  return await unless(remoteErrorCode.noDomain, async () => {
    const spec = { doms: [dom], stats: statsGroups.block, flags: statsFlags.backing };
    const [stats, ...infos] = await Promise.all([
      connection.call("connectGetAllDomainStats", spec, { signal }),
      ...disks.map(async (path) => await sizeOf(connection, vm, path, signal)),
    ]);
    const below = bytesBelow(stats.records[0]?.params ?? []);
    return infos.map((info, at): DiskSize => {
      const target = disks[at] ?? "";
      const [capacityBytes, allocatedBytes] = [Number(info.capacityBytes), Number(info.allocationBytes)];
      return { target, capacityBytes, allocatedBytes, belowBytes: below.get(target) ?? 0 };
    });
  });
}

/** libvirt looks up the volume of a disk only when it starts the VM, so it knows no size of such a disk before. */
async function sizeOf(
  connection: Connection,
  vm: VmId,
  disk: string,
  signal: AbortSignal,
): Promise<{ readonly capacityBytes: bigint; readonly allocationBytes: bigint }> {
  const dom = domByUuid(vm);
  try {
    return await connection.call("domainGetBlockInfo", { dom, path: disk, flags: 0 }, { signal });
  } catch (error) {
    if (remoteCodeOf(error) === undefined) throw error;
    const { xml } = await connection.call("domainGetXmlDesc", { dom, flags: 0 }, { signal });
    const source = parseDomain(xml).disks.find(({ target }) => target === disk)?.source;
    if (source?.kind !== "volume") throw error;
    const { pool } = await connection.call("storagePoolLookupByName", { name: source.pool }, { signal });
    const { volume } = await connection.call("storageVolLookupByName", { pool, name: source.volume }, { signal });
    return await connection.call("storageVolGetInfo", { volume }, { signal });
  }
}

/**
 * Adds up the image sizes of each disk's backing chain, by target name. Each image has its own record, the top image
 * first (virConnectGetAllDomainStats).
 */
export function bytesBelow(params: readonly TypedParam[]): ReadonlyMap<string, number> {
  const below = new Map<string, number>();
  for (let at = 0; at < (numberParam(params, "block.count") ?? 0); at += 1) {
    const target = stringParam(params, `block.${at}.name`) ?? "";
    const bytes = numberParam(params, `block.${at}.physical`) ?? 0;
    const soFar = below.get(target);
    below.set(target, soFar === undefined ? 0 : soFar + bytes);
  }
  return below;
}

/** Refreshes the pool first, because libvirt does not notice files that were added by hand. */
export async function roomFor(
  connection: Connection,
  path: string,
  signal: AbortSignal,
): Promise<StorageRoom | undefined> {
  return await unless(remoteErrorCode.noStoragePool, async () => {
    const folder = { path: dirname(path) };
    const { pool } = await connection.call("storagePoolLookupByTargetPath", folder, { signal });
    const before = await connection.call("storagePoolGetInfo", { pool }, { signal });
    if (before.state !== storagePoolState.running) return undefined;
    await refreshPool(connection, pool, signal);
    const { capacityBytes, availableBytes } = await connection.call("storagePoolGetInfo", { pool }, { signal });
    const volume = await volumeAt(connection, path, signal);
    const room = { pool: pool.name, capacityBytes: Number(capacityBytes), availableBytes: Number(availableBytes) };
    if (volume === undefined) return { ...room, hasFile: false };
    const size = await connection.call("storageVolGetInfo", { volume }, { signal });
    const file = { capacityBytes: Number(size.capacityBytes), allocatedBytes: Number(size.allocationBytes) };
    return { ...room, hasFile: true, file };
  });
}

/**
 * Creates a sparse image. libvirt would allocate the whole capacity for a disk copy, but uses an existing image as it
 * stands (qemuMigrationDstPrecreateDisk in src/qemu/qemu_migration.c).
 */
export async function createVolume(connection: Connection, volume: NewVolume, signal: AbortSignal): Promise<void> {
  const { pool } = await connection.call("storagePoolLookupByTargetPath", { path: dirname(volume.path) }, { signal });
  const { type } = parseStoragePool(
    (await connection.call("storagePoolGetXmlDesc", { pool, flags: 0 }, { signal })).xml,
  );
  // libvirt rounds a new image up to whole KiB, but resizes in sectors. QEMU copies only between equal sizes.
  const oddBytes = type === "logical" || volume.capacityBytes < kiB ? 0 : volume.capacityBytes % kiB;
  const create = async (permissions?: NewVolume["permissions"]): Promise<void> => {
    const xml = volumeXml({ ...volume, capacityBytes: volume.capacityBytes - oddBytes, permissions }, type);
    const created = await connection.call("storageVolCreateXml", { pool, xml, flags: 0 }, { signal });
    if (oddBytes === 0) return;
    try {
      const size = { ...created, capacityBytes: BigInt(volume.capacityBytes), flags: 0 };
      await connection.call("storageVolResize", size, { signal });
    } catch (error) {
      if (remoteCodeOf(error) !== undefined)
        await connection.call("storageVolDelete", { ...created, flags: 0 }, { signal });
      throw error;
    }
  };
  const { permissions } = volume;
  try {
    await create(permissions);
  } catch (error) {
    // Some file systems refuse another owner. libvirt has then removed the new file.
    if (permissions === undefined || remoteCodeOf(error) === undefined) throw error;
    await create();
  }
}

const kiB = 1_024;

/** Refreshes the pool, because libvirt's figures are as old as the last refresh. */
export async function describeVolume(
  connection: Connection,
  path: string,
  signal: AbortSignal,
): Promise<ImageFile | undefined> {
  await roomFor(connection, path, signal);
  const volume = await volumeAt(connection, path, signal);
  if (volume === undefined) return undefined;
  const xml = parseXml((await connection.call("storageVolGetXmlDesc", { volume, flags: 0 }, { signal })).xml);
  const [mode, owner, group] = ["mode", "owner", "group"].map((name) =>
    textOf(find(xml, "target", "permissions", name)),
  );
  if (mode === undefined || owner === undefined || group === undefined) return undefined;
  const bytesOf = (name: string): number => Number(textOf(find(xml, name)) ?? 0);
  const sizes = { bytes: bytesOf("physical"), allocatedBytes: bytesOf("allocation") };
  return { mode: Number.parseInt(mode, 8), userId: Number(owner), groupId: Number(group), ...sizes };
}

export function volumeXml({ path, format, capacityBytes, permissions }: NewVolume, poolType: string): string {
  // A sparse logical volume is a snapshot of one extent that never grows (formatstorage, "allocation").
  const allocatedBytes = poolType === "logical" ? capacityBytes : 0;
  // Only version 3 of qcow2 can mark clusters as zeros (qcow2_subcluster_zeroize in QEMU's block/qcow2-cluster.c).
  const compat = format === "qcow2" ? [element("compat", {}, ["1.1"])] : [];
  return buildXml(
    element("volume", {}, [
      element("name", {}, [basename(path)]),
      element("capacity", { unit: "bytes" }, [String(capacityBytes)]),
      element("allocation", { unit: "bytes" }, [String(allocatedBytes)]),
      element("target", {}, [
        element("format", { type: format }),
        ...compat,
        ...(permissions === undefined ? [] : [permissionsXml(permissions)]),
      ]),
    ]),
  );
}

function permissionsXml({ mode, userId, groupId }: NonNullable<NewVolume["permissions"]>): XmlElement {
  const id = (name: string, value: number | undefined) => (value === undefined ? [] : element(name, {}, [`${value}`]));
  const octal = element("mode", {}, [mode.toString(8).padStart(4, "0")]);
  return element("permissions", {}, [octal, id("owner", userId), id("group", groupId)].flat());
}

export async function removeVolume(connection: Connection, path: string, signal: AbortSignal): Promise<void> {
  if ((await roomFor(connection, path, signal))?.hasFile !== true) return;
  const volume = await volumeAt(connection, path, signal);
  if (volume !== undefined) await connection.call("storageVolDelete", { volume, flags: 0 }, { signal });
}

async function volumeAt(
  connection: Connection,
  path: string,
  signal: AbortSignal,
): Promise<ProcedureResult<"storageVolLookupByPath">["volume"] | undefined> {
  return await unless(
    remoteErrorCode.noStorageVolume,
    async () => (await connection.call("storageVolLookupByPath", { path }, { signal })).volume,
  );
}

async function unless<T>(code: number, ask: () => Promise<T>): Promise<T | undefined> {
  try {
    return await ask();
  } catch (error) {
    if (remoteCodeOf(error) === code) return undefined;
    throw error;
  }
}
