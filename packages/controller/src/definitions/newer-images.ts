/**
 * Looks for signs that a definition does not name the newest images of its VM. libvirt sends no event for an external
 * snapshot, a controller misses what happens while it is down, and a host that loses its power can lose its last change
 * of a definition. A start from such a definition would drop the guest's last writes.
 */
import type { Known } from "@trunkline/migration";
import { remembered } from "@trunkline/model";
import type { BackedUpVm, DiskBacking, HostName, ImagePlace, Snapshot, VmDescription, VmDisk } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { HostFiles, Overlay, World } from "@trunkline/ports";
import { nameOf, pathOf } from "../facts/disk-identity.ts";
import { folderOf } from "../facts/identify-files.ts";
import { namesIn, writtenDisks } from "./images-of-run.ts";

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
  readonly snapshot: Snapshot;
}

/** One search reads each folder only once, for all VMs. Use a new one right before a start. */
export class NewerImageSearch {
  readonly #world: ImageWorld;
  readonly #overlays = new Map<string, Promise<Known<readonly Overlay[]>>>();
  readonly #pools = new Map<HostName, Promise<readonly string[]>>();

  constructor(world: ImageWorld) {
    this.#world = world;
  }

  /** @returns null if nothing points to a newer image. @throws host.unreachable, host.failed. */
  async whyOutdated(start: PlannedStart, signal: AbortSignal): Promise<string | null> {
    const files = this.#world.files(start.host);
    const reasons = await Promise.all([
      ...writtenDisks(start.definition).map(async (disk) => {
        const image = await locate(files, disk.backing, signal);
        return (
          (await whyReplaced(files, { disk, image }, start.kept, signal)) ??
          (files === undefined ? null : await this.#whyOverlaid(files, { disk, image }, start, signal))
        );
      }),
      this.#whyDefinedOtherwise(start, signal),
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
    const found = await Promise.all(
      [...new Set([...own, ...pools])].map(
        async (folder) =>
          await remembered(this.#overlays, `${host} ${folder}`, async () => await files.overlaysIn(folder, signal)),
      ),
    );
    if (own.length > 0 && found[0]?.known === false) return unchecked(found[0].why);
    // An overlay that was committed and left behind is older than the last write to its backing file.
    // Other images have no such time, so the last read of the running VM counts.
    const usedAt = kept?.lastRun?.at;
    const sinceS = modifiedS(place) ?? (usedAt === undefined ? 0 : Date.parse(usedAt) / 1_000);
    const recent = found
      .flatMap((one) => (one.known ? one.value : []))
      .filter((one) => one.modifiedS >= sinceS - limits.overlayLeadS);
    const backingFiles = [
      ...new Set(recent.flatMap(({ backing }) => (backing?.startsWith("/") === true ? [backing] : []))),
    ];
    const inodes =
      path === undefined || backingFiles.length === 0 ? undefined : await files.inodes([path, ...backingFiles], signal);
    if (inodes?.known === false) return unchecked(inodes.why);
    const idOf = (file = ""): string | undefined => inodes?.value.get(file)?.id;
    const below = new Set(kept?.disks?.flatMap(({ images }) => images.map((one) => one.path)));
    const newer = recent.find(({ path: file, backing }) =>
      backing === undefined
        ? path !== undefined && file !== path && !below.has(file) && stemOf(file) === stemOf(path)
        : (idOf(path) !== undefined && idOf(backing) === idOf(path)) || namesNetworkImage(backing, disk.backing),
    );
    return newer === undefined
      ? null
      : `${newer.path} may have newer data than the disk ${disk.target}, ${nameOf(disk.backing)}, as after an external snapshot`;
  }

  async #poolFolders(host: HostName, signal: AbortSignal): Promise<readonly string[]> {
    const pools = (await this.#world.hypervisor(host).storagePools?.(this.#bounded(signal), "none")) ?? [];
    return pools.flatMap(({ path, isActive }) =>
      isActive && path !== undefined && !path.startsWith("/dev") ? [path] : [],
    );
  }

  /** A definition with an image that the controller has never seen counts as newer, unless its file is older. */
  async #whyDefinedOtherwise(
    { host: own, definition, kept, snapshot }: PlannedStart,
    signal: AbortSignal,
  ): Promise<string | null> {
    const known = new Set([
      ...writtenDisks(definition).map(({ backing }) => nameOf(backing)),
      ...namesIn(kept?.lastRun),
    ]);
    for (const { id, host, power, isLastSeen } of snapshot.vms) {
      if (id !== definition.id || power !== "shutoff" || isLastSeen) continue;
      const stored = await this.#world.hypervisor(host).storedDefinition(id, this.#bounded(signal));
      for (const { target, backing } of stored === undefined ? [] : writtenDisks(stored.description)) {
        if (known.has(nameOf(backing))) continue;
        const twin = definition.disks.find((disk) => disk.target === target);
        const ownS = twin && (await this.#modifiedOn(own, twin.backing, signal));
        const otherS = await this.#modifiedOn(host, backing, signal);
        if ((otherS ?? Infinity) >= (ownS ?? 0) - limits.overlayLeadS)
          return `${host} has a definition of the VM that may be newer: its disk ${target} is ${nameOf(backing)}`;
      }
    }
    return null;
  }

  async #modifiedOn(host: HostName, backing: DiskBacking, signal: AbortSignal): Promise<number | undefined> {
    return modifiedS((await locate(this.#world.files(host), backing, signal)).place);
  }

  #bounded(signal: AbortSignal): AbortSignal {
    return AbortSignal.any([signal, this.#world.clock.deadline(sharedLimits.questionMs)]);
  }
}

interface LocatedImage {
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
  const ownS = modifiedS(image.place) ?? 0;
  const used = kept?.lastRun?.inUse[disk.target];
  if (used !== undefined && kept?.lastRun?.older.includes(name) === true) {
    const { place } = await locate(files, used, signal);
    if (place?.kind !== "absent" && (modifiedS(place) ?? Infinity) >= ownS)
      return `the VM last used ${nameOf(used)} as its disk ${disk.target}, but its definition contains ${name}`;
  }
  const [top, ...below] = kept?.disks?.find(({ target }) => target === disk.target)?.images ?? [];
  if (top === undefined || nameOf(top.backing) !== name) return null;
  for (const { backing, image: before } of below) {
    const nowS = modifiedS((await locate(files, backing, signal)).place) ?? 0;
    if (nowS > (modifiedS(before?.place) ?? Infinity) && nowS > ownS)
      return `the backing file ${nameOf(backing)} is newer than the disk ${disk.target}, ${name}, as after a commit`;
  }
  return null;
}

async function locate(files: HostFiles | undefined, backing: DiskBacking, signal: AbortSignal): Promise<LocatedImage> {
  const path = await pathOf(files, backing, signal);
  if (typeof path !== "string") return { place: path?.place };
  return { path, place: (await files?.identify([path], signal))?.[0]?.place };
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
