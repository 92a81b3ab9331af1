/** Reads the storage pools of a host, and which of them share a file system or folder with other pools. */
import { groupAt, isPoolOfFiles } from "@trunkline/migration";
import { remembered } from "@trunkline/model";
import type { FolderProof, HostName, ImageObservation, NetworkBacking } from "@trunkline/model";
import type { CephImages, CephPoolSpace, StoragePoolReading, World } from "@trunkline/ports";
import { identifyFiles } from "../facts/disks/identify-files.ts";

export interface HostPool extends Pick<StoragePoolReading, "name" | "type" | "path" | "isActive" | "ceph"> {
  readonly host: HostName;
  /** Undefined: the host did not report it. */
  readonly capacityBytes: number | undefined;
  readonly freeBytes: number | undefined;
  /** Identifies the file system or volume group. Equal on all hosts that share it. */
  readonly space: string;
  /** Folder in `space`. Equal on all hosts that share it. */
  readonly folder: string;
}

export async function poolsOn(world: World, host: HostName, signal: AbortSignal): Promise<readonly HostPool[]> {
  const readings = (await world.hypervisor(host).storagePools?.(signal, "none")) ?? [];
  const cephSpaceOf = cephSpaceReader(world.files(host), signal);
  return await Promise.all(
    readings.map(
      async ({
        name,
        type,
        path,
        ceph,
        isActive,
        capacityBytes,
        availableBytes,
        isSpaceUnknown,
      }): Promise<HostPool> => {
        const own = { host, name, type, path, isActive };
        const id = `${host}/${name}`;
        if (!isActive) return { ...own, capacityBytes: undefined, freeBytes: undefined, space: id, folder: id };
        const reported = {
          capacityBytes: isSpaceUnknown === true ? undefined : capacityBytes,
          freeBytes: isSpaceUnknown === true || lunTypes.has(type) ? undefined : availableBytes,
          space: id,
          folder: id,
        };
        if (ceph !== undefined) return { ...own, ceph, ...cephFigures(ceph, await cephSpaceOf(ceph)) };
        if (path === undefined) return { ...own, ...reported };
        if (type === "logical") return { ...own, ...reported, ...(await groupOf(world, host, path, signal)) };
        return isPoolOfFiles(type)
          ? { ...own, ...reported, ...(await folderFigures(world, host, path, signal)) }
          : { ...own, ...reported };
      },
    ),
  );
}

/** Looks at the folders of these pools on another host, which may have no pool for them. */
export async function sameFoldersOn(
  world: World,
  host: HostName,
  pools: readonly HostPool[],
  signal: AbortSignal,
): Promise<readonly HostPool[]> {
  const files = pools.filter(({ type }) => isPoolOfFiles(type));
  const found = await identifyFiles(
    world.files(host),
    files.map(({ path = "" }) => path),
    signal,
  );
  return files.flatMap((pool, at) => {
    const folder = found[at];
    const place = folder === undefined ? {} : placeOf(folder);
    return place.folder === undefined ? [] : [{ ...pool, ...place, host }];
  });
}

/** These pools list the LUNs of a storage system, and always report that nothing is free. */
const lunTypes = new Set(["iscsi", "iscsi-direct", "scsi", "mpath"]);

/** Reads the file system itself, because libvirt updates the figures of a pool only when the pool is refreshed. */
async function folderFigures(
  world: World,
  host: HostName,
  path: string,
  signal: AbortSignal,
): Promise<Partial<HostPool>> {
  const [space, [folder]] = await Promise.all([
    world.storage(host)?.fileSystemSpace(path, signal),
    identifyFiles(world.files(host), [path], signal),
  ]);
  return { ...(space?.known === true ? space.value : {}), ...(folder === undefined ? {} : placeOf(folder)) };
}

/** Asks only once for all pools of a cluster, because Ceph's tools need seconds of processor time to start. */
function cephSpaceReader(files: CephImages | undefined, signal: AbortSignal) {
  const answers = new Map<string, ReturnType<CephImages["cephPoolSpaces"]>>();
  return async (pool: NetworkBacking): Promise<CephPoolSpace | undefined> => {
    if (files === undefined) return undefined;
    const cluster = JSON.stringify([pool.hosts, pool.cephClient]);
    const spaces = await remembered(answers, cluster, async () => await files.cephPoolSpaces(pool, signal));
    return spaces.known ? spaces.value.get(pool.name) : undefined;
  };
}

/** libvirt's figures count the raw space of all replicas and ignore the quota, so only Ceph's own ones are used. */
function cephFigures(
  pool: NetworkBacking,
  read: CephPoolSpace | undefined,
): Pick<HostPool, "capacityBytes" | "freeBytes" | "space" | "folder"> {
  if (read === undefined) {
    const space = `Ceph ${pool.hosts
      .map(({ name }) => name)
      .toSorted()
      .join(",")} ${pool.name}`;
    return { capacityBytes: undefined, freeBytes: undefined, space, folder: space };
  }
  const { fsid, usedBytes, freeBytes } = read;
  const space = `Ceph ${fsid} ${pool.name}`;
  return { capacityBytes: usedBytes + freeBytes, freeBytes, space, folder: space };
}

async function groupOf(world: World, host: HostName, path: string, signal: AbortSignal): Promise<Partial<HostPool>> {
  const groups = await world.storage(host)?.volumeGroups(signal);
  const group = groups?.known === true ? groupAt(groups.value, path) : undefined;
  if (group === undefined) return {};
  const { capacityBytes, freeBytes, uuid } = group;
  return { capacityBytes, freeBytes, space: uuid, folder: uuid };
}

function placeOf({ bootId, place }: ImageObservation): Partial<Pick<HostPool, "space" | "folder">> {
  if (place.kind !== "file") return {};
  const share = place.mount?.share ?? (bootId === undefined ? undefined : `${bootId} ${place.device}`);
  return share === undefined ? {} : { space: share, folder: `${share} ${place.inode}` };
}

/** Merges file systems that look different on each host, but whose folders were proven to be shared. */
export function withProofs(pools: readonly HostPool[], proofs: readonly FolderProof[]): readonly HostPool[] {
  const merged = new Map<string, string>();
  for (const { hosts, hasEqualInodes } of proofs) {
    const [first, ...others] = hosts.map(({ observation }) => placeOf(observation).space);
    if (first === undefined || !hasEqualInodes) continue;
    for (const other of others)
      if (other !== undefined && other !== first) merged.set(other, merged.get(first) ?? first);
  }
  return pools.map((pool) => {
    const space = merged.get(pool.space);
    return space === undefined ? pool : { ...pool, space, folder: pool.folder.replace(pool.space, () => space) };
  });
}
