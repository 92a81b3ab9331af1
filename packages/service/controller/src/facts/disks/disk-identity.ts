import { unknown } from "@trunkline/migration";
import type {
  DiskBacking,
  ImageObservation,
  BackedUpDisk,
  BackedUpImage,
  VmDescription,
  VmDisk,
} from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { HostFiles } from "@trunkline/ports";
import { folderOf, identifyFiles } from "./identify-files.ts";
import { isWrittenTo } from "./disk-place.ts";
import { placeOfNetworkDisk, placeOfNetworkVolume } from "./network-disks.ts";

/**
 * @param stored the definition that the next start uses.
 * @param running undefined if the VM is stopped. libvirt knows backing chains only for running VMs.
 */
export async function identifyDisks(
  files: HostFiles | undefined,
  stored: VmDescription,
  running: VmDescription | undefined,
  signal: AbortSignal,
): Promise<readonly BackedUpDisk[]> {
  return await Promise.all(
    stored.disks.map(async (disk): Promise<BackedUpDisk> => {
      const inUse = running?.disks.find(({ target }) => target === disk.target);
      const isSameImage = inUse !== undefined && nameOf(inUse.backing) === nameOf(disk.backing);
      const chain = (isSameImage ? inUse.backingChain : undefined) ?? disk.backingChain ?? [];
      const doubt = uncertaintyOf(disk, inUse, running);
      return {
        target: disk.target,
        images: await Promise.all(
          [disk.backing, ...chain].map(async (backing) => await identifyImage(files, backing, signal)),
        ),
        doubt,
      };
    }),
  );
}

/**
 * Returns why the stored definition may name an older image than the one in use. A start from that image would roll the
 * VM back.
 */
function uncertaintyOf(
  stored: VmDisk,
  inUse: VmDisk | undefined,
  running: VmDescription | undefined,
): string | undefined {
  const { target, backing } = stored;
  if (!isWrittenTo(stored) || inUse === undefined) return undefined;
  if (running?.needs?.blockJobs.includes(target) === true) return `a copy or commit of the disk ${target} was running`;
  const [before, now] = [nameOf(backing), nameOf(inUse.backing)];
  return before === now
    ? undefined
    : `the VM used ${now} as its disk ${target}, but its stored definition contains ${before}`;
}

async function identifyImage(
  files: HostFiles | undefined,
  backing: DiskBacking,
  signal: AbortSignal,
): Promise<BackedUpImage> {
  const place = await pathOf(files, backing, signal);
  if (place === undefined) return { backing };
  if (typeof place !== "string") return { backing, image: place };
  const [image, folder] = await identifyFiles(files, [place, folderOf(place)], signal);
  return {
    backing,
    path: place,
    image,
    folder,
  };
}

/**
 * @returns the path in the host's file system, or the observation of an image without such a path. Undefined if the
 * definition alone identifies the image.
 */
export async function pathOf(
  files: HostFiles | undefined,
  backing: DiskBacking,
  signal: AbortSignal,
): Promise<string | ImageObservation | undefined> {
  switch (backing.kind) {
    case "file":
    case "block":
      return backing.path;
    case "volume": {
      const path = (await files?.volumePath(backing.pool, backing.volume, signal)) ?? unknown(noShell);
      if (!path.known) return { place: { kind: "unseen", why: path.why } };
      if (path.value === null)
        return { place: { kind: "absent", by: `its storage pool ${backing.pool} has no such volume` } };
      return path.value.startsWith("/") ? path.value : { place: placeOfNetworkVolume(path.value) };
    }
    case "network": {
      const place = await placeOfNetworkDisk(files, backing, signal);
      return place && { place };
    }
    case "empty":
      return undefined;
  }
}

export function nameOf(backing: DiskBacking): string {
  switch (backing.kind) {
    case "file":
    case "block":
      return backing.path;
    case "network":
      return `${backing.protocol}:${backing.name}`;
    case "volume":
      return `${backing.pool}/${backing.volume}`;
    case "empty":
      return "empty";
  }
}
