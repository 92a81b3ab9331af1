import { basename } from "node:path";
import type { FolderProof, HostName, ImageObservation } from "@trunkline/model";
import { askShell, inSystemPath } from "@trunkline/ports";
import type { HostShell, StoragePoolReading, World } from "@trunkline/ports";
import { inspectPaths, runAllowed } from "../facts/disk-look.ts";

export interface HostPool extends Pick<StoragePoolReading, "name" | "type" | "path" | "isActive"> {
  readonly host: HostName;
  readonly capacityBytes: number | undefined;
  readonly freeBytes: number | undefined;
  readonly space: string;
  /** Folder in `space`. Equal on all hosts that share it. */
  readonly folder: string;
}

interface Figures {
  readonly capacityBytes: number;
  readonly freeBytes: number;
}

export async function poolsOn(world: World, host: HostName, signal: AbortSignal): Promise<readonly HostPool[]> {
  const readings = (await world.hypervisor(host).storagePools?.(signal, "none")) ?? [];
  const shell = world.shell(host);
  return await Promise.all(
    readings.map(async ({ name, type, path, isActive, capacityBytes, availableBytes }): Promise<HostPool> => {
      const own = { host, name, type, path, isActive };
      const id = `${host}/${name}`;
      if (!isActive) return { ...own, capacityBytes: undefined, freeBytes: undefined, space: id, folder: id };
      const reported = { capacityBytes, freeBytes: availableBytes, space: id, folder: id };
      if (path === undefined) return { ...own, ...reported };
      if (type === "logical") return { ...own, ...reported, ...(await groupOf(shell, path, signal)) };
      return fileSystemTypes.has(type)
        ? { ...own, ...reported, ...(await folderFigures(shell, path, signal)) }
        : { ...own, ...reported };
    }),
  );
}

/** Looks at the folders of these pools on another host, which may have no pool for them. */
export async function sameFoldersOn(
  world: World,
  host: HostName,
  pools: readonly HostPool[],
  signal: AbortSignal,
): Promise<readonly HostPool[]> {
  const files = pools.filter(({ type }) => fileSystemTypes.has(type));
  const found = await inspectPaths(
    world.shell(host),
    files.map(({ path = "" }) => path),
    signal,
  );
  return files.flatMap((pool, at) => {
    const folder = found[at];
    const place = folder === undefined ? {} : placeOf(folder);
    return place.folder === undefined ? [] : [{ ...pool, ...place, host }];
  });
}

const fileSystemTypes = new Set(["dir", "fs", "netfs", "vstorage"]);

/** Reads the file system itself, because libvirt updates the figures of a pool only when the pool is refreshed. */
async function folderFigures(
  shell: HostShell | undefined,
  path: string,
  signal: AbortSignal,
): Promise<Partial<HostPool>> {
  const [figures, [folder]] = await Promise.all([
    askShell(shell, ["stat", "-f", "-L", "-c", "%S %b %a", path], signal, ({ stdout }) => fileSystemFigures(stdout)),
    inspectPaths(shell, [path], signal),
  ]);
  return { ...(figures.known ? figures.value : {}), ...(folder === undefined ? {} : placeOf(folder)) };
}

/** Counts blocks reserved for root as used, because QEMU usually runs as another user. */
export function fileSystemFigures(text: string): Figures | undefined {
  const [, size, blocks, free] = /^(\d+) (\d+) (\d+)$/.exec(text.trim()) ?? [];
  if (free === undefined) return undefined;
  return { capacityBytes: Number(size) * Number(blocks), freeBytes: Number(size) * Number(free) };
}

async function groupOf(shell: HostShell | undefined, path: string, signal: AbortSignal): Promise<Partial<HostPool>> {
  if (shell === undefined) return {};
  const fields = ["--noheadings", "--nosuffix", "--units", "b", "-o", "vg_size,vg_free,vg_uuid"];
  const answer = await runAllowed(shell, inSystemPath(["vgs", ...fields, basename(path)]), signal).catch(
    () => undefined,
  );
  const [, size, free, uuid] = /^\s*(\d+)\s+(\d+)\s+(\S+)\s*$/.exec(answer?.stdout ?? "") ?? [];
  if (uuid === undefined) return {};
  return { capacityBytes: Number(size), freeBytes: Number(free), space: uuid, folder: uuid };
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
