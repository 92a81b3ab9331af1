/**
 * Looks for signs that a definition does not name the newest images of its VM. libvirt sends no event for an external
 * snapshot, a controller misses what happens while it is down, and a host that loses its power can lose its last change
 * of a definition. A start from such a definition would drop the guest's last writes.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { remembered, renameOfImage, renamedImage } from "@trunkline/model";
import type {
  BackedUpImage,
  BackedUpVm,
  DiskBacking,
  HostName,
  ImageObservation,
  ImagePlace,
  Renames,
  Snapshot,
  VmDescription,
  VmDisk,
} from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { HostFiles, Inode, Overlay, World } from "@trunkline/ports";
import { nameOf, pathOf } from "../facts/disks/disk-identity.ts";
import { isLocalType } from "../facts/disks/disk-place.ts";
import { folderOf } from "../facts/disks/identify-files.ts";
import { namesIn, writtenDisks } from "./images-of-run.ts";
import { UnobservedChanges } from "./unobserved-changes.ts";

const limits = {
  /** An overlay can be this much older than its backing file, because QEMU flushes that file during the snapshot. */
  overlayLeadS: 5,
} as const;

type ImageWorld = Pick<World, "hypervisor" | "files" | "clock">;

export interface PlannedStart {
  readonly host: HostName;
  /** The definition from which the host would start the VM. */
  readonly definition: VmDescription;
  readonly kept: BackedUpVm | undefined;
  /** The names that the images of `kept` have on the host. */
  readonly renames?: Renames | undefined;
  readonly snapshot: Snapshot;
}

/** One search reads each folder only once, for all VMs. Use a new one right before a start. */
export class NewerImageSearch {
  readonly unobserved: UnobservedChanges;
  readonly #world: ImageWorld;
  readonly #overlays = new Map<string, Promise<Known<readonly Overlay[]>>>();
  readonly #backingInodes = new Map<string, Promise<Known<ReadonlyMap<string, Inode>>>>();
  readonly #closedPools = new Map<string, Promise<Known<readonly Overlay[]>>>();
  readonly #pools = new Map<HostName, Promise<readonly string[]>>();

  constructor(world: ImageWorld) {
    this.#world = world;
    this.unobserved = new UnobservedChanges(world);
  }

  /** @returns null if nothing points to a newer image. @throws host.unreachable, host.failed. */
  async whyOutdated(planned: PlannedStart, signal: AbortSignal): Promise<string | null> {
    const start = { ...planned, kept: planned.kept && withRenamedImages(planned.kept, planned.renames) };
    const files = this.#world.files(start.host);
    const reasons = await Promise.all([
      ...writtenDisks(start.definition).map(async (disk) => {
        const image = await locate(files, disk.backing, signal);
        return (
          (await whyReplaced(files, { disk, image }, start.kept, signal)) ??
          (files === undefined ? null : await this.#whyOverlaid(files, { disk, image }, start, signal))
        );
      }),
      this.#whyDefinedOtherwise(planned, signal),
    ]);
    return reasons.find((why) => why !== null) ?? null;
  }

  /** Searches the folder of the image, where libvirt creates overlays by default, and the host's storage pools. */
  async #whyOverlaid(
    files: HostFiles,
    { disk, image }: LocatedDisk,
    { host, kept }: PlannedStart,
    signal: AbortSignal,
  ): Promise<string | null> {
    const { path, place } = image;
    const unchecked = (why: string): string =>
      `could not check whether the disk ${disk.target} has a newer image: ${why}`;
    if (path !== undefined && place?.kind === "unseen") return unchecked(place.why);
    const own = path !== undefined && place?.kind === "file" ? [folderOf(path)] : [];
    const pools = await remembered(this.#pools, host, async () => await this.#poolFolders(host, signal));
    const folders = [...new Set([...own, ...pools])];
    const found = await Promise.all(
      folders.map(async (folder) => {
        const key = `${host} ${folder}`;
        const listing = await remembered(this.#overlays, key, async () => await files.overlaysIn(folder, signal));
        if (listing.known || own.includes(folder)) return listing;
        const pool = { host, folder, why: listing.why, isLastHost: (kept?.host ?? host) === host };
        const ask = async () => await this.#inClosedPool(files, pool, signal);
        return await remembered(this.#closedPools, `${key} ${pool.isLastHost}`, ask);
      }),
    );
    const unlisted = found.find((listing) => !listing.known);
    if (unlisted !== undefined) return unchecked(unlisted.why);
    const overlays = found.flatMap((one) => (one.known ? one.value : []));
    const backingFiles = new Set(
      overlays.flatMap(({ backing }) => (backing?.startsWith("/") === true ? [backing] : [])),
    );
    const readBackings = async () => await files.inodes([...backingFiles], signal);
    const [ownInode, inodes] =
      path === undefined || backingFiles.size === 0
        ? []
        : await Promise.all([
            files.inodes([path], signal),
            remembered(this.#backingInodes, `${host} ${own.join()}`, readBackings),
          ]);
    if (ownInode?.known === false) return unchecked(ownInode.why);
    if (inodes?.known === false) return unchecked(inodes.why);
    const id = ownInode?.value.get(path ?? "")?.id;
    const below = new Set(kept?.disks?.flatMap(({ images }) => images.map((one) => one.path)));
    const above = overlays
      .filter(({ path: file, backing }) =>
        backing === undefined
          ? path !== undefined && file !== path && !below.has(file) && stemOf(file) === stemOf(path)
          : (id !== undefined && inodes?.value.get(backing)?.id === id) || namesNetworkImage(backing, disk.backing),
      )
      .map((one) => one.path);
    const observed = above.length === 0 ? [] : await files.identify(above, signal);
    // An overlay that was committed and left behind is older than the last write to its backing file.
    const newer = above.find((_, at) => olderByS(observed[at], image) <= limits.overlayLeadS);
    return newer === undefined
      ? null
      : `${newer} may have newer data than the disk ${disk.target}, ${nameOf(disk.backing)}, as after an external snapshot`;
  }

  /**
   * Asks libvirt for the overlays in a local pool that the login user may not read. Only the VM's last host can have a
   * new one there, so only its pool is refreshed. A shared pool stays unknown, because a refresh could stop it.
   */
  async #inClosedPool(
    files: HostFiles,
    { host, folder, why, isLastHost }: ClosedPool,
    signal: AbortSignal,
  ): Promise<Known<readonly Overlay[]>> {
    const place = (await files.identify([folder], signal))[0]?.place;
    if (place?.kind === "absent") return known([]);
    if (place?.kind !== "file" || !isLocalType(place.mount?.type ?? ""))
      return unknown(`${host} cannot list the storage pool in ${folder} (${why}). Repair or stop this pool`);
    const wanted = { of: [folder], isRefreshed: isLastHost };
    const pools = (await this.#world.hypervisor(host).storagePools?.(this.#bounded(signal), wanted)) ?? [];
    return known(
      pools.flatMap(({ volumes }) =>
        volumes.flatMap(({ path, backing }) => (backing === undefined ? [] : [{ path, backing }])),
      ),
    );
  }

  async #poolFolders(host: HostName, signal: AbortSignal): Promise<readonly string[]> {
    const pools = (await this.#world.hypervisor(host).storagePools?.(this.#bounded(signal), "none")) ?? [];
    return pools.flatMap(({ path, isActive }) =>
      isActive && path !== undefined && !path.startsWith("/dev") ? [path] : [],
    );
  }

  /** A definition with an image that the controller has never seen counts as newer, unless its file is older. */
  async #whyDefinedOtherwise(
    { host: own, definition, kept, renames, snapshot }: PlannedStart,
    signal: AbortSignal,
  ): Promise<string | null> {
    const seen = new Set([
      ...writtenDisks(definition).map(({ backing }) => nameOf(backing)),
      ...namesIn(kept?.lastRun),
    ]);
    for (const { id, host, power, isLastSeen } of snapshot.vms) {
      if (id !== definition.id || power !== "shutoff" || isLastSeen) continue;
      const stored = await this.#world.hypervisor(host).storedDefinition(id, this.#bounded(signal));
      for (const { target, backing } of stored === undefined ? [] : writtenDisks(stored.description)) {
        if (seen.has(nameOf(backing)) || (host === kept?.host && seen.has(nameOf(renamedImage(backing, renames)))))
          continue;
        const twin = definition.disks.find((disk) => disk.target === target);
        const image = twin && (await locate(this.#world.files(own), twin.backing, signal));
        const other = await locate(this.#world.files(host), backing, signal);
        if (olderByS(other, image) <= limits.overlayLeadS)
          return `${host} has a definition of the VM that may be newer: its disk ${target} is ${nameOf(backing)}`;
      }
    }
    return null;
  }

  #bounded(signal: AbortSignal): AbortSignal {
    return AbortSignal.any([signal, this.#world.clock.deadline(sharedLimits.questionMs)]);
  }
}

function withRenamedImages(kept: BackedUpVm, renames: Renames | undefined): BackedUpVm {
  if (renames === undefined) return kept;
  const { disks, lastRun } = kept;
  const names = new Map(renames.images.map(({ from, to }) => [nameOf(from), nameOf(to)]));
  const renamed = (image: BackedUpImage): BackedUpImage => {
    const found = renameOfImage(image.backing, renames);
    return found === undefined ? image : { ...image, backing: found.to, path: found.path };
  };
  return {
    ...kept,
    disks: disks?.map((disk) => ({ ...disk, images: disk.images.map(renamed) })),
    lastRun: lastRun && {
      inUse: Object.fromEntries(
        Object.entries(lastRun.inUse).map(([disk, image]) => [disk, renamedImage(image, renames)]),
      ),
      older: lastRun.older.map((name) => names.get(name) ?? name),
    },
  };
}

interface ClosedPool {
  readonly host: HostName;
  readonly folder: string;
  /** Why the login user could not list the folder. */
  readonly why: string;
  readonly isLastHost: boolean;
}

interface LocatedImage extends Pick<ImageObservation, "bootId"> {
  readonly path?: string;
  readonly place: ImagePlace | undefined;
}

interface LocatedDisk {
  readonly disk: VmDisk;
  readonly image: LocatedImage;
}

/** Finds a block job after which the VM wrote to another image: to a copy, or to a backing file after a commit. */
async function whyReplaced(
  files: HostFiles | undefined,
  { disk, image }: LocatedDisk,
  kept: BackedUpVm | undefined,
  signal: AbortSignal,
): Promise<string | null> {
  const name = nameOf(disk.backing);
  const used = kept?.lastRun?.inUse[disk.target];
  if (used !== undefined && nameOf(used) !== name && kept?.lastRun?.older.includes(name) === true) {
    const last = await locate(files, used, signal);
    if (last.place?.kind !== "absent" && olderByS(last, image) <= 0)
      return `the VM last used ${nameOf(used)} as its disk ${disk.target}, but its definition contains ${name}`;
  }
  const [top, ...below] = kept?.disks?.find(({ target }) => target === disk.target)?.images ?? [];
  if (top === undefined || nameOf(top.backing) !== name) return null;
  for (const { backing, image: before } of below) {
    const now = await locate(files, backing, signal);
    if ((modifiedS(now.place) ?? 0) > (modifiedS(before?.place) ?? Infinity) && olderByS(now, image) < 0)
      return `the backing file ${nameOf(backing)} may be newer than the disk ${disk.target}, ${name}, as after a commit`;
  }
  return null;
}

async function locate(files: HostFiles | undefined, backing: DiskBacking, signal: AbortSignal): Promise<LocatedImage> {
  const path = await pathOf(files, backing, signal);
  if (typeof path !== "string") return { place: path?.place };
  return { path, place: undefined, ...(await files?.identify([path], signal))?.[0] };
}

/**
 * Returns by how many seconds the first image is provably older than the second one. Each file server stamps files
 * with its own clock, and block devices and network images have no time, so only times of one file system prove this.
 */
function olderByS(first: LocatedImage | undefined, second: LocatedImage | undefined): number {
  const [one, other] = [first?.place, second?.place];
  if (one?.kind !== "file" || other?.kind !== "file") return -Infinity;
  const isOneShare = one.mount?.share !== undefined && one.mount.share === other.mount?.share;
  const isOneDevice = first?.bootId !== undefined && first.bootId === second?.bootId && one.device === other.device;
  return isOneShare || isOneDevice ? (other.modifiedS ?? -Infinity) - (one.modifiedS ?? Infinity) : -Infinity;
}

const modifiedS = (place: ImagePlace | undefined): number | undefined =>
  place?.kind === "file" ? place.modifiedS : undefined;

/** libvirt names an overlay like its backing file, with the name of the snapshot as the extension. */
const stemOf = (path: string): string => path.replace(/\.[^./]*$/, "");

/** QEMU names a network image by a URI or by JSON, in which the parts of libvirt's name are separate words. */
function namesNetworkImage(text: string, backing: DiskBacking): boolean {
  if (backing.kind !== "network" || text.startsWith("/")) return false;
  const wordsOf = (name: string): readonly string[] => name.match(/[\w.-]+/g) ?? [];
  return wordsOf(backing.name).every((word) => wordsOf(text).includes(word));
}
