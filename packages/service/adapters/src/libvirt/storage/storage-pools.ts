import {
  domainState,
  find,
  imagePathsIn,
  listDomainsFlags,
  parseDomain,
  parseOnlyDisks,
  parseStoragePool,
  parseStorageVolume,
  parseXml,
  pausedReason,
  readDisks,
  remoteErrorCode,
  storagePoolState,
} from "@trunkline/libvirt";
import type { Connection, PoolDescription, ProcedureResult } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import type { DiskBacking, SizedDisk } from "@trunkline/model";
import type {
  ImageUser,
  StallTest,
  StoragePoolReading,
  StorageVolume,
  VmDiskError,
  VmDisks,
  WantedVolumes,
} from "@trunkline/ports";
import { sizesOf } from "./block-sizes.ts";
import { diskOf, networkBackingOf } from "./describe-disks.ts";
import { backgroundTurn } from "../background-turn.ts";
import { eachOf } from "../each-of.ts";
import { remoteCodeOf } from "../errors.ts";
import { imagesInUse, imagesOf, resolveSource } from "./images-in-use.ts";
import { refreshPool } from "./refresh-pool.ts";

type Pool = ProcedureResult<"connectListAllStoragePools">["pools"][number];
type Domain = ProcedureResult<"connectListAllDomains">["domains"][number];

/** Images in these pools are raw, and libvirt connects to the storage for each of them. */
const remoteRawTypes: ReadonlySet<string> = new Set(["rbd", "iscsi-direct"]);

export async function storagePoolsOf(
  connection: Connection,
  volumes: WantedVolumes | undefined,
  signal: AbortSignal,
): Promise<readonly StoragePoolReading[]> {
  const { pools } = await connection.call("connectListAllStoragePools", { needResults: 1, flags: 0 }, { signal });
  return await eachOf(pools, async (pool) => {
    try {
      return [await readPool(connection, pool, volumes, signal)];
    } catch (error) {
      if (remoteCodeOf(error) === remoteErrorCode.noStoragePool) return [];
      throw error;
    }
  });
}

async function readPool(
  connection: Connection,
  pool: Pool,
  volumes: WantedVolumes | undefined,
  signal: AbortSignal,
): Promise<StoragePoolReading> {
  const describe = async (): Promise<PoolDescription> =>
    parseStoragePool((await connection.call("storagePoolGetXmlDesc", { pool, flags: 0 }, { signal })).xml);
  const { state } = await connection.call("storagePoolGetInfo", { pool }, { signal });
  const isActive = state === storagePoolState.running;
  let described = await describe();
  const { name, type, path } = described;
  const isWanted =
    typeof volumes === "object" ? volumes.of.some((one) => one === name || one === path) : volumes !== "none";
  const listsVolumes = isActive && isWanted && !remoteRawTypes.has(type);
  const isRefreshed = typeof volumes === "object" ? volumes.isRefreshed === true : volumes === "refreshed";
  if (listsVolumes && isRefreshed) {
    await refreshPool(connection, pool, signal);
    described = await describe();
  }
  const { ceph, ...figures } = described;
  return {
    ...figures,
    ...(ceph === undefined ? {} : { ceph: networkBackingOf(ceph) }),
    path,
    isActive,
    volumes: listsVolumes ? await volumesOf(connection, pool, signal) : [],
  };
}

async function volumesOf(connection: Connection, pool: Pool, signal: AbortSignal): Promise<readonly StorageVolume[]> {
  const all = { pool, needResults: 1, flags: 0 };
  const { volumes } = await connection.call("storagePoolListAllVolumes", all, { signal });
  return await eachOf(volumes, async (volume) => {
    try {
      const { xml } = await connection.call("storageVolGetXmlDesc", { volume, flags: 0 }, { signal });
      const { format, ...described } = parseStorageVolume(xml);
      return [{ ...described, format }];
    } catch (error) {
      if (remoteCodeOf(error) === remoteErrorCode.noStorageVolume) return [];
      throw error;
    }
  });
}

export async function diskErrorsOf(connection: Connection, signal: AbortSignal): Promise<readonly VmDiskError[]> {
  const paused = await domainsWith(connection, listDomainsFlags.paused, signal);
  return await eachOf(paused, async (dom) => {
    const { state, reason } = await connection.call("domainGetState", { dom, flags: 0 }, { signal });
    if (state !== domainState.paused || reason !== pausedReason.ioError) return [];
    const { errors } = await connection.call(
      "domainGetDiskErrors",
      { dom, maxErrors: disksAtMost, flags: 0 },
      { signal },
    );
    return errors.map(({ disk, error }): VmDiskError => ({
      vm: vmId(dom.uuid),
      target: disk,
      reason: error === noSpace ? "no-space" : "failed",
    }));
  });
}

/** REMOTE_DOMAIN_DISK_ERRORS_MAX of libvirt's remote_protocol.x. */
const disksAtMost = 256;
/** VIR_DOMAIN_DISK_ERROR_NO_SPACE. */
const noSpace = 2;

export async function vmDisksOf(
  connection: Connection,
  signal: AbortSignal,
  isStalled?: StallTest,
): Promise<readonly VmDisks[]> {
  const [domains, snapshots, checkpoints] = await Promise.all([
    domainsWith(connection, 0, signal),
    countsOf(connection, "snapshots", signal),
    countsOf(connection, "checkpoints", signal),
  ]);
  const vms = await eachOf(domains, async (dom) => {
    const xml = await ifPresent(async () => {
      return (await connection.call("domainGetXmlDesc", { dom, flags: 0 }, { signal })).xml;
    });
    if (xml === undefined) return [];
    await backgroundTurn();
    const disks = readDisks(find(parseOnlyDisks(xml), "devices")).map(async (disk) => ({
      ...diskOf(disk),
      backing: await resolveSource(connection, disk.source, signal),
    }));
    return [{ dom, disks: await Promise.all(disks) }];
  });
  // QEMU asks the storage for the sizes of all disks of a VM, and freezes the guest while the storage stalls.
  const harmless = vms.map(async ({ dom, disks }) => {
    const images = disks.flatMap(({ backing, backingChain = [] }) => [backing, ...backingChain]);
    const hasImage = images.some(({ kind }) => kind !== "empty");
    if (!hasImage || images.some(mayBeRemote)) return [];
    const hasGuest = dom.id >= 0;
    const mayStall = isStalled !== undefined && ((await isStalled(images)) ?? hasGuest);
    return mayStall ? [] : [dom];
  });
  const sizes = await sizesOf(connection, (await Promise.all(harmless)).flat(), signal);
  return vms.map(({ dom, disks }) => ({
    vm: vmId(dom.uuid),
    name: dom.name,
    disks: disks.map((disk): SizedDisk => ({
      ...disk,
      ...(sizes.get(dom.uuid)?.get(disk.target) ?? { capacityBytes: null, allocatedBytes: null }),
    })),
    snapshotCount: snapshots === undefined ? null : (snapshots.get(dom.uuid) ?? 0),
    checkpointCount: checkpoints === undefined ? null : (checkpoints.get(dom.uuid) ?? 0),
  }));
}

/** A volume of a network pool has a path outside the file system, or none while its pool is not active. */
const mayBeRemote = (backing: DiskBacking): boolean =>
  backing.kind !== "empty" && !("path" in backing && backing.path.startsWith("/"));

const saved = {
  snapshots: { flag: listDomainsFlags.hasSnapshot, list: "domainListAllSnapshots" },
  checkpoints: { flag: listDomainsFlags.hasCheckpoint, list: "domainListAllCheckpoints" },
} as const;

/** Undefined if libvirt does not know the flag (checkpoints before 5.6). */
async function countsOf(
  connection: Connection,
  kind: keyof typeof saved,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, number> | undefined> {
  try {
    const domains = await domainsWith(connection, saved[kind].flag, signal);
    const counts = await eachOf(domains, async (dom) => {
      const args = { dom, needResults: 0, flags: 0 };
      const answer = await ifPresent(async () => await connection.call(saved[kind].list, args, { signal }));
      return [[dom.uuid, answer?.ret ?? 0] as const];
    });
    return new Map(counts);
  } catch (error) {
    if (remoteCodeOf(error) === undefined) throw error;
    return undefined;
  }
}

/** Ignores checkpoints. Their old definitions name images, but their bitmaps have moved on with the disks. */
export async function imageUsersOf(connection: Connection, signal: AbortSignal): Promise<readonly ImageUser[]> {
  const [vms, withSnapshots] = await Promise.all([
    imagesInUse(connection, undefined, signal),
    domainsWith(connection, listDomainsFlags.hasSnapshot, signal),
  ]);
  const all = { needResults: 1, flags: 0 };
  const listed = await eachOf(withSnapshots, async (dom) => {
    const answer = await ifPresent(
      async () => await connection.call("domainListAllSnapshots", { dom, ...all }, { signal }),
    );
    return (answer?.snapshots ?? []).map((snapshot) => ({
      name: `the snapshot ${snapshot.name} of ${dom.name}`,
      vm: vmId(dom.uuid),
      read: async () => await connection.call("domainSnapshotGetXmlDesc", { snapshot, flags: 0 }, { signal }),
    }));
  });
  const described = await eachOf(listed, async ({ name, vm, read }) => {
    const snapshot = parseXml((await read()).xml);
    const domain = find(snapshot, "domain");
    const reverted = await imagesOf(connection, { stored: domain && parseDomain(domain) }, signal);
    const named = imagePathsIn(snapshot)
      .filter((path) => !reverted.images.some((image) => "path" in image && image.path === path))
      .map((path) => ({ kind: "file", path }) as const);
    return [{ name, vm, ...reverted, images: [...reverted.images, ...named] }];
  });
  return [...vms, ...described, ...(await savedUsersOf(connection, signal))];
}

/** A saved VM resumes with the disks that it had while it ran, even if its definition does not name them. */
async function savedUsersOf(connection: Connection, signal: AbortSignal): Promise<readonly ImageUser[]> {
  return await eachOf(await domainsWith(connection, listDomainsFlags.managedSave, signal), async (dom) => {
    const { xml } = await connection.call("domainManagedSaveGetXmlDesc", { dom, flags: 0 }, { signal });
    const used = await imagesOf(connection, { stored: parseDomain(xml) }, signal);
    return [{ name: `the saved memory of ${dom.name}`, vm: vmId(dom.uuid), ...used }];
  });
}

const domainsWith = async (connection: Connection, flags: number, signal: AbortSignal): Promise<readonly Domain[]> =>
  (await connection.call("connectListAllDomains", { needResults: 1, flags }, { signal })).domains;

async function ifPresent<T>(ask: () => Promise<T>): Promise<T | undefined> {
  try {
    return await ask();
  } catch (error) {
    if (remoteCodeOf(error) === remoteErrorCode.noDomain) return undefined;
    throw error;
  }
}
