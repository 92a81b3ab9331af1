/** Checks and applies changes of the names that a host remembers. */
import { isPoolOfFiles, whyNotOffered } from "@trunkline/migration";
import { TrunklineError, listText, namesOfHost, translatedPath } from "@trunkline/model";
import type { HostName, HostNames, NameChanges } from "@trunkline/model";
import { tryRead } from "../concurrency/try-read.ts";
import { identifyFiles } from "../facts/disks/identify-files.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { networkingOf } from "../network/host-bridges.ts";
import { readFabric } from "../network/read-fabric.ts";

/**
 * @returns the changes with folders in place of pools, because a failed host cannot report the folders of its pools.
 * @throws host.invalid.
 */
export async function verifyNames(
  world: InformedWorld,
  host: HostName,
  { networks, storage }: NameChanges,
  signal: AbortSignal,
): Promise<NameChanges> {
  const wanted = networks.flatMap(({ own }) => own ?? []);
  if (wanted.length > 0) {
    const networking = await networkingOf(world, host, readFabric(world, signal, { freshAt: [host] }), signal);
    const [why] = wanted.flatMap((network) => whyNotOffered(host, { network }, networking) ?? []);
    if (why !== undefined) throw invalid(why);
  }
  const folders = storage.map(async ({ common, own }) => ({
    common: await commonFolder(world, host, common, signal),
    own: own === null ? null : await ownFolder(world, host, own, signal),
  }));
  return { networks, storage: await Promise.all(folders) };
}

/** @throws host.invalid. */
export function changedNames(host: HostName, before: HostNames, changes: NameChanges): HostNames {
  const changed = (kind: keyof HostNames): Record<string, string> => {
    const names = new Map(Object.entries(before[kind] ?? {}));
    for (const { common, own } of changes[kind]) {
      if (own !== null) names.set(common, own);
      else if (!names.delete(common)) throw invalid(`${host} has no name of its own for ${common}`);
    }
    return Object.fromEntries(names);
  };
  return { networks: changed("networks"), storage: changed("storage") };
}

async function ownFolder(world: InformedWorld, host: HostName, place: string, signal: AbortSignal): Promise<string> {
  const folder = asFolder(place) ?? (await folderOfPool(world, host, place, signal));
  if (folder === undefined) throw invalid(`${host} reports no storage pool ${place} with a folder`);
  const [seen] = await identifyFiles(world.files(host), [folder], signal);
  if (seen?.place.kind === "absent") throw invalid(`${host} has no folder ${folder}`);
  return folder;
}

async function commonFolder(world: InformedWorld, host: HostName, place: string, signal: AbortSignal): Promise<string> {
  const named = asFolder(place);
  if (named !== undefined) return named;
  const found = world.inventory.hosts
    .filter(({ name }) => name !== host)
    .map(async ({ name }) => {
      const folder = await folderOfPool(world, name, place, signal);
      return folder === undefined ? [] : [translatedPath(folder, namesOfHost(world.inventory, name), {}) ?? folder];
    });
  const [folder, ...others] = new Set((await Promise.all(found)).flat());
  if (folder === undefined) throw invalid(`no other host reports a storage pool ${place} with a folder`);
  if (others.length === 0) return folder;
  throw invalid(`the pool ${place} has the folders ${listText([folder, ...others])} on other hosts; name one of them`);
}

async function folderOfPool(
  world: InformedWorld,
  host: HostName,
  pool: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const pools = await tryRead(world.hypervisor(host).storagePools?.(signal, "none") ?? Promise.resolve([]));
  return pools.known ? pools.value.find(({ name, type }) => name === pool && isPoolOfFiles(type))?.path : undefined;
}

const asFolder = (place: string): string | undefined =>
  place.startsWith("/") ? place.replace(/(.)\/$/, "$1") : undefined;

const invalid = (message: string): TrunklineError =>
  new TrunklineError("host.invalid", message, { hint: "Nothing was changed. See: trunkline help other-names" });
