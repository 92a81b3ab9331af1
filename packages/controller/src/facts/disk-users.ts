/** Finds other VMs that use a disk which a move would copy, on every host that may reach the disk. After the copy, the VMs would write to separate disks. */
import { basename } from "node:path";
import type { DiskUsers } from "@trunkline/migration";
import type { HostName, VmId } from "@trunkline/model";
import type { VmImages, World } from "@trunkline/ports";
import { compareImages } from "./disk-compare.ts";
import { identifyFiles } from "./identify-files.ts";
import { nameOf } from "./disk-identity.ts";
import { isCephImage } from "./network-disks.ts";
import { isLocalType } from "./disk-place.ts";
import { noShell, sharedLimits } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";

export interface UsedDisk {
  /** VM whose use does not count. */
  readonly id?: VmId;
  readonly host: HostName;
  readonly path: string;
  readonly overwrittenOn?: HostName;
}

/** Images of a VM, or of something else that needs them. */
export interface ImageUse extends Pick<VmImages, "name" | "images" | "closedImages"> {
  readonly vm?: VmId;
}

/** Returns the images in use on a host. With `fileName`, the result may omit images with other names. */
export type AskForImages = (host: HostName, signal: AbortSignal, fileName?: string) => Promise<readonly ImageUse[]>;

/** @param ask default: the images of VMs and of their stored definitions. */
export async function otherUsersOf(
  world: World,
  disk: UsedDisk,
  signal: AbortSignal,
  ask: AskForImages = async (host, ...question) => await world.hypervisor(host).imagesInUse(...question),
): Promise<DiskUsers> {
  const { host, path } = disk;
  const others = world.inventory.hosts.map(({ name }) => name).filter((name) => name !== host);
  const waiting = others.values();
  const found: DiskUsers[] = [];
  const askOneByOne = async (): Promise<void> => {
    for (const name of waiting) found.push(await usersElsewhere(world, { ...disk, ask }, name, signal));
  };
  const [own, mayBeShared] = await Promise.all([
    usersOnHost(world, { ...disk, ask }, signal),
    isOnSharedStorage(world, host, path, signal),
    ...Array.from({ length: Math.min(others.length, sharedLimits.hostsAskedAtOnce) }, askOneByOne),
  ]);
  return {
    vms: [own, ...found].flatMap(({ vms }) => vms),
    unasked: [own, ...found].flatMap(({ unasked }) => unasked),
    mayBeShared,
  };
}

interface Question extends UsedDisk {
  readonly ask: AskForImages;
}

/** Compares inodes, because links or other mounts may give the disk a second path on the VM's own host. */
async function usersOnHost(world: World, { id, host, path, ask }: Question, signal: AbortSignal): Promise<DiskUsers> {
  const asked = await tryRead(ask(host, signal));
  if (!asked.known) return { vms: [], unasked: [{ host, why: asked.why }] };
  const uses = asked.value
    .filter(({ vm }) => id === undefined || vm !== id)
    .map((one) => ({ ...one, paths: pathsOf(one) }));
  const others = [...new Set(uses.flatMap(({ paths }) => paths))].filter((one) => one !== path && one.startsWith("/"));
  const mayHaveAliases = others.length > 0 && path.startsWith("/");
  const aliases = mayHaveAliases ? await world.files(host)?.aliases(path, others, signal) : undefined;
  const same = new Set([path, ...(aliases?.known === true ? aliases.value : [])]);
  const users = uses.filter(({ paths }) => paths.some((one) => same.has(one)));
  const unasked =
    aliases?.known === false ? [{ host, why: `could not compare the paths of images: ${aliases.why}` }] : [];
  return { vms: users.map(({ name }) => ({ name, host })), unasked };
}

async function usersElsewhere(
  world: World,
  { id, host, path, overwrittenOn, ask }: Question,
  other: HostName,
  signal: AbortSignal,
): Promise<DiskUsers> {
  const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.hostAnswerMs)]);
  const fileName = basename(path);
  const asked = await tryRead(ask(other, bounded, fileName));
  if (!asked.known) return { vms: [], unasked: [{ host: other, why: asked.why }] };
  const candidates = asked.value.flatMap((one) =>
    id !== undefined && one.vm === id
      ? []
      : pathsOf(one).flatMap((image) => (basename(image) === fileName ? [{ ...one, image }] : [])),
  );
  const [source, target] = [world.files(host), world.files(other)];
  const users = await Promise.all(
    candidates.map(async ({ name, image }): Promise<DiskUsers> => {
      // RBD images and LUNs are compared only by name, not by server.
      if (!path.startsWith("/") || !image.startsWith("/"))
        return { vms: image === path ? [{ name, host: other }] : [], unasked: [] };
      if (other === overwrittenOn && image === path) return { vms: [{ name, host: other }], unasked: [] };
      if (source === undefined || target === undefined) return { vms: [], unasked: [{ host: other, why: noShell }] };
      const found = await compareImages([source, path], [target, image], true, signal);
      if (found.kind === "same") return { vms: [{ name, host: other }], unasked: [] };
      return { vms: [], unasked: found.kind === "unknown" ? [{ host: other, why: found.why }] : [] };
    }),
  );
  return { vms: users.flatMap(({ vms }) => vms), unasked: users.flatMap(({ unasked }) => unasked) };
}

async function isOnSharedStorage(
  world: World,
  host: HostName,
  path: string,
  signal: AbortSignal,
): Promise<boolean | undefined> {
  const [seen] = await identifyFiles(world.files(host), [path], signal);
  const type = seen?.place.kind === "file" ? seen.place.mount?.type : undefined;
  return type === undefined ? undefined : !isLocalType(type);
}

const pathsOf = ({ images }: ImageUse): readonly string[] =>
  images.flatMap((image) =>
    image.kind === "file" || image.kind === "block" || isCephImage(image) ? [nameOf(image)] : [],
  );
