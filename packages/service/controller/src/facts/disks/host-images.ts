/** Reads which images a host needs, and the files to which their paths lead. */
import { basename, dirname } from "node:path";
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { TrunklineError, remembered } from "@trunkline/model";
import type { DiskBacking, HostName, VmId } from "@trunkline/model";
import { noShell, sharedLimits } from "@trunkline/ports";
import type { HostFiles, ImageUser, Inode, StorageVolume, World } from "@trunkline/ports";
import { nameOf } from "./disk-identity.ts";
import { identifyFiles } from "./identify-files.ts";
import { isCephImage } from "./network-disks.ts";

const limits = {
  /** Timeout for all definitions, pools and backing chains of one host. */
  hostMs: 60_000,
} as const;

export interface ImageUse {
  /** For messages, such as `vm1` or `the snapshot before-upgrade of vm1`. */
  readonly name: string;
  readonly vm?: VmId;
  readonly paths: readonly string[];
}

export interface HostImages {
  readonly uses: readonly ImageUse[];
  readonly inodes: Known<ReadonlyMap<string, Inode>>;
}

/** @throws host.failed, host.unreachable. */
export type ImageSurvey = (host: HostName, signal: AbortSignal) => Promise<HostImages>;

/**
 * Returns the images that running and stored definitions name. This shows which VMs share a disk, but does not prove
 * that a file is unused.
 * @param fileName leaves out images with other names, which saves parsing most definitions.
 */
export async function namedImages(
  world: World,
  host: HostName,
  signal: AbortSignal,
  fileName?: string,
): Promise<HostImages> {
  const bounded =
    fileName === undefined ? signal : AbortSignal.any([signal, world.clock.deadline(sharedLimits.hostAnswerMs)]);
  const uses = (await world.hypervisor(host).imagesInUse(bounded, fileName)).map(({ name, vm, images }) => ({
    name,
    vm,
    paths: pathsOf(images).filter((path) => fileName === undefined || basename(path) === fileName),
  }));
  return await withInodes(world.files(host), uses, signal);
}

/**
 * Returns a survey that asks each host once. It includes snapshots, the backing chains of stopped VMs, and layered
 * images in storage pools that no VM uses.
 */
export function neededImages(world: World): ImageSurvey {
  const answers = new Map<HostName, Promise<HostImages>>();
  return async (host, signal) =>
    await remembered(
      answers,
      host,
      async () => await readNeeded(world, host, AbortSignal.any([signal, world.clock.deadline(limits.hostMs)])),
    );
}

async function readNeeded(world: World, host: HostName, signal: AbortSignal): Promise<HostImages> {
  const [hypervisor, files] = [world.hypervisor(host), world.files(host)];
  if (hypervisor.imageUsers === undefined) throw new Error("the host cannot list the users of a file");
  const users = await hypervisor.imageUsers(signal);
  const volumes = await volumesOn(world, host, signal);
  const uses: ImageUse[] = [];
  for (const user of users) {
    const below = await backingFilesOf(files, user, signal);
    uses.push({ name: user.name, vm: user.vm, paths: [...pathsOf(user.images), ...below] });
  }
  for (const { path, backing } of volumes.values())
    if (backing !== undefined) uses.push({ name: `the image ${path}`, paths: [backing] });
  return await withInodes(files, uses, signal);
}

async function withInodes(
  files: HostFiles | undefined,
  uses: readonly ImageUse[],
  signal: AbortSignal,
): Promise<HostImages> {
  const paths = [...new Set(uses.flatMap((use) => use.paths))].filter((path) => path.startsWith("/"));
  return {
    uses,
    inodes: paths.length === 0 ? known(new Map()) : ((await files?.inodes(paths, signal)) ?? unknown(noShell)),
  };
}

/** The volumes of a host's storage pools by path. Their backing files have absolute paths. */
type Volumes = ReadonlyMap<string, StorageVolume>;

async function volumesOn(world: World, host: HostName, signal: AbortSignal): Promise<Volumes> {
  const hypervisor = world.hypervisor(host);
  const listed = (await hypervisor.storagePools?.(signal, "none")) ?? [];
  // libvirt stops a pool if its storage fails during a refresh.
  const folders = await world.files(host)?.inodes(
    listed.flatMap(({ isActive, path }) => (isActive && path?.startsWith("/") === true ? path : [])),
    signal,
  );
  if (folders?.known === false)
    throw new TrunklineError("host.failed", `could not read a storage pool: ${folders.why}`);
  const volumes = ((await hypervisor.storagePools?.(signal, "refreshed")) ?? []).flatMap((pool) => pool.volumes);
  return new Map(
    volumes.map((volume) => {
      const { path, backing } = volume;
      return [
        path,
        backing?.startsWith("/") === false ? { ...volume, backing: `${dirname(path)}/${backing}` } : volume,
      ];
    }),
  );
}

/** Returns the backing files and data files that a definition may not name. @throws host.failed. */
async function backingFilesOf(
  files: HostFiles | undefined,
  { name, closedImages = [] }: ImageUser,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const readChain = async (path: string, format: string): Promise<readonly string[]> => {
    const image = (await files?.readImage(path, format, signal)) ?? unknown(noShell);
    if (image.known) return [...pathsOf(image.value.backingChain), ...(image.value.dataFiles ?? [])];
    if ((await identifyFiles(files, [path], signal))[0]?.place.kind === "absent") return [];
    throw new TrunklineError(
      "host.failed",
      `could not read the backing files of ${path}, a disk of ${name}: ${image.why}`,
    );
  };
  const found: string[] = [];
  for (const { path, format } of closedImages) found.push(...(await readChain(path, format)));
  return found;
}

const pathsOf = (images: readonly DiskBacking[]): readonly string[] =>
  images.flatMap((image) =>
    image.kind === "file" || image.kind === "block" || isCephImage(image) ? [nameOf(image)] : [],
  );
