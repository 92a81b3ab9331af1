/**
 * Finds the users of a file or volume on all hosts, under any path that leads to it.
 *
 * Invariant: Trunkline overwrites or deletes a disk image, or advises this, only if `whyNeeded` finds no reason in the
 * result of `readFileNeeds`.
 */
import { basename } from "node:path";
import { known, unknown } from "@trunkline/migration";
import type { DiskUsers, FileNeeds, Known } from "@trunkline/migration";
import type { HostName, ImageObservation, NetworkBacking, VmId } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { Inode, World } from "@trunkline/ports";
import { forEachHost } from "../../concurrency/for-each-host.ts";
import { tryRead } from "../../concurrency/try-read.ts";
import { compareImages } from "./disk-compare.ts";
import { isLocalType } from "./disk-place.ts";
import { namedImages, neededImages } from "./host-images.ts";
import type { HostImages, ImageSurvey } from "./host-images.ts";
import { identifyFiles } from "./identify-files.ts";

export interface HostFile {
  readonly host: HostName;
  readonly path: string;
  /** Only for an RBD image. */
  readonly ceph?: NetworkBacking | undefined;
  /** The VM whose disk the file is to become. Its old definition on the file's host does not count. */
  readonly writtenFor?: VmId;
}

/** @param survey a result of `neededImages` that several questions share. Never rejects. */
export async function readFileNeeds(
  world: World,
  file: HostFile,
  signal: AbortSignal,
  survey: ImageSurvey = neededImages(world),
): Promise<FileNeeds> {
  const { path, ceph, writtenFor } = file;
  const ask: ImageSurvey = async (host) =>
    without(await survey(host, signal), host === file.host ? writtenFor : undefined);
  const users = await usersOf(world, file, ask, signal);
  const files = world.files(file.host);
  if (ceph !== undefined) {
    const use = (await files?.cephImageUse(ceph, signal)) ?? unknown(noShell);
    if (!use.known) return { ...users, openedBy: use, cephSnapshots: [] };
    const { watchers, snapshots } = use.value;
    return {
      ...users,
      openedBy: known(watchers.map((address) => `the Ceph client ${address}`)),
      cephSnapshots: snapshots,
    };
  }
  // The test takes QEMU's locks for a moment, which could keep a known user from starting.
  const isLocked = users.vms.length > 0 ? known(false) : ((await files?.isLocked(path, signal)) ?? unknown(noShell));
  return {
    ...users,
    openedBy: isLocked.known ? known(isLocked.value ? ["a program"] : []) : isLocked,
    cephSnapshots: [],
  };
}

export interface UsedDisk extends Pick<HostFile, "host" | "path"> {
  /** VM whose use does not count. */
  readonly id: VmId;
}

/** Finds other VMs whose definitions name a disk that stays as it is. After a copy, the VMs would have separate disks. */
export async function otherUsersOf(world: World, disk: UsedDisk, signal: AbortSignal): Promise<DiskUsers> {
  const ask: ImageSurvey = async (host) =>
    without(await namedImages(world, host, signal, host === disk.host ? undefined : basename(disk.path)), disk.id);
  return await usersOf(world, disk, ask, signal);
}

/**
 * Finds other VMs of a host that use the file of a VM's UEFI variables. Asks no other host, because a failover cannot
 * wait for the failed one. Compares only paths if the login user may not look into libvirt's folder.
 */
export async function usersOfVariables(
  world: World,
  file: UsedDisk,
  images: Promise<HostImages>,
  signal: AbortSignal,
): Promise<DiskUsers> {
  const { host, id } = file;
  const read = await tryRead(images);
  if (!read.known) return { vms: [], unasked: [{ host, why: read.why }] };
  return { ...(await usersOn(host, without(read.value, id), await onOwnHost(world, file, signal))), unasked: [] };
}

const without = (images: HostImages, id: VmId | undefined): HostImages =>
  id === undefined ? images : { ...images, uses: images.uses.filter(({ vm }) => vm !== id) };

async function usersOf(world: World, file: HostFile, ask: ImageSurvey, signal: AbortSignal): Promise<DiskUsers> {
  const [seen] = await identifyFiles(world.files(file.host), [file.path], signal);
  const askHost = async (host: HostName): Promise<DiskUsers> => {
    const images = await ask(host, signal);
    const isFile =
      host === file.host ? await onOwnHost(world, file, signal) : onOtherHost(world, { ...file, seen }, host, signal);
    // RBD images and LUNs are compared only by name, not by server.
    return await usersOn(host, images, async (path, inode) =>
      path.startsWith("/") && file.path.startsWith("/") ? await isFile(path, inode) : known(path === file.path),
    );
  };
  const hosts = new Set([file.host, ...world.inventory.hosts.map(({ name }) => name)]);
  const found: DiskUsers[] = [];
  await forEachHost([...hosts].entries(), async ([at, host]) => {
    const users = await tryRead(askHost(host));
    found[at] = users.known ? users.value : { vms: [], unasked: [{ host, why: users.why }] };
  });
  return {
    vms: found.flatMap(({ vms }) => vms),
    unasked: found.flatMap(({ unasked }) => unasked),
    mayBeShared: mayBeShared(seen),
  };
}

/** Tests whether a path of a host leads to the file in question. @param inode undefined if the host has no such path. */
type IsFile = (path: string, inode: Known<Inode | undefined>) => Known<boolean> | Promise<Known<boolean>>;

async function usersOn(host: HostName, { uses, inodes }: HostImages, isFile: IsFile): Promise<DiskUsers> {
  const [same, doubts] = [new Set<string>(), new Set<string>()];
  for (const path of new Set(uses.flatMap(({ paths }) => paths))) {
    const found = await isFile(path, inodes.known ? known(inodes.value.get(path)) : inodes);
    if (!found.known) doubts.add(found.why);
    else if (found.value) same.add(path);
  }
  return {
    vms: uses.filter(({ paths }) => paths.some((path) => same.has(path))).map(({ name }) => ({ name, host })),
    unasked: [...doubts].map((why) => ({ host, why })),
  };
}

/** Without a shell, only equal paths count. `readFileNeeds` then cannot test the locks, so it proves nothing. */
async function onOwnHost(world: World, file: HostFile, signal: AbortSignal): Promise<IsFile> {
  const own = file.path.startsWith("/") ? await world.files(file.host)?.inodes([file.path], signal) : undefined;
  return (path, inode) => {
    if (path === file.path || own === undefined) return known(path === file.path);
    if (!own.known) return own;
    return inode.known ? known(inode.value !== undefined && inode.value.id === own.value.get(file.path)?.id) : inode;
  };
}

function onOtherHost(
  world: World,
  { seen, ...file }: HostFile & { readonly seen: ImageObservation | undefined },
  host: HostName,
  signal: AbortSignal,
): IsFile {
  const [own, other] = [world.files(file.host), world.files(host)];
  return async (path, inode) => {
    if (own === undefined || other === undefined || seen === undefined) return unknown(noShell);
    if (seen.place.kind === "unseen") return unknown(seen.place.why);
    if (!inode.known) return inode;
    if (inode.value === undefined)
      return path === file.path && mayBeShared(seen) !== false
        ? unknown(`a VM names ${path}, but its storage is not available there`)
        : known(false);
    const likeness =
      path === file.path ? "likely" : likenessOf(seen, inode.value, basename(path) === basename(file.path));
    if (likeness === "none") return known(false);
    const found = await compareImages([own, file.path], [other, path], true, signal);
    return found.kind === "unknown" && likeness === "likely"
      ? unknown(`${path} may be the same file: ${found.why}`)
      : known(found.kind === "same");
  };
}

/**
 * Selects the images of another host that need a full comparison. A `likely` image counts unless it is proven to
 * differ. A `possible` one counts only if it is proven to be the same, because equal inodes also occur by chance.
 */
function likenessOf(
  { place }: ImageObservation,
  { file }: Inode,
  hasSameName: boolean,
): "likely" | "possible" | "none" {
  if (place.kind === "device" && file === undefined) return hasSameName ? "likely" : "possible";
  if (place.kind !== "file" || file === undefined) return "none";
  const hasSameSize = file.bytes === place.bytes;
  if (file.inode === place.inode) return hasSameSize ? "likely" : "possible";
  // A share that Trunkline can name has the same inodes on all hosts. Other file systems may number files per host.
  return place.mount?.share === undefined && hasSameSize && file.modifiedS === place.modifiedS ? "likely" : "none";
}

function mayBeShared(seen: ImageObservation | undefined): boolean | undefined {
  const type = seen?.place.kind === "file" ? seen.place.mount?.type : undefined;
  return type === undefined ? undefined : !isLocalType(type);
}
