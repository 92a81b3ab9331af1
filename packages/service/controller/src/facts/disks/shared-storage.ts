/** Finds out whether a copy takes a disk away from storage that other hosts reach, which ends failover for its VM. */
import { dirname } from "node:path";
import { groupAt } from "@trunkline/migration";
import type { DiskPlace, HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { compare, isLocalType } from "./disk-place.ts";
import { identifyFiles } from "./identify-files.ts";

interface HostPlace extends Pick<DiskPlace, "kind" | "path"> {
  readonly host: HostName;
}

export async function leavesSharedStorage(
  world: World,
  from: HostPlace,
  to: HostPlace,
  signal: AbortSignal,
): Promise<boolean> {
  if (to.kind === "network") return false;
  return (await isShared(world, from, signal)) && !(await isShared(world, to, signal));
}

/** Looks at the folder of a file, because the new image does not exist yet. */
async function isShared(world: World, { host, kind, path }: HostPlace, signal: AbortSignal): Promise<boolean> {
  if (kind === "network" || !path.startsWith("/")) return true;
  const others = world.inventory.hosts.map(({ name }) => name).filter((name) => name !== host);
  const groupOn = async (name: HostName): Promise<string | undefined> => {
    const groups = await world.storage(name)?.volumeGroups(signal);
    return groups?.known === true ? groupAt(groups.value, dirname(path))?.uuid : undefined;
  };
  const group = kind === "block" ? await groupOn(host) : undefined;
  if (group !== undefined) return (await Promise.all(others.map(groupOn))).includes(group);
  const look = async (name: HostName) =>
    (await identifyFiles(world.files(name), [kind === "file" ? dirname(path) : path], signal))[0];
  const own = await look(host);
  if (own === undefined || own.place.kind === "unseen") return false;
  const type = own.place.kind === "file" ? own.place.mount?.type : undefined;
  if (type !== undefined && !isLocalType(type)) return true;
  const seen = await Promise.all(others.map(look));
  return seen.some((other) => other !== undefined && compare(own, other)?.kind === "same");
}
