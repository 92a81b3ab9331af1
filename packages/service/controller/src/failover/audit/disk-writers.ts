/**
 * Finds disks with several writers. Only files have a lock that stops a second writer, and not on every file system.
 * Pure.
 */
import { append } from "@trunkline/model";
import type { BackedUpImage, DiskWriter, ImagePlace, NetworkBacking, SharedDisk } from "@trunkline/model";
import { nameOf } from "../../facts/disks/disk-identity.ts";
import { compare } from "../../facts/disks/disk-place.ts";
import { iscsiUriOf, iscsiUriOfVolume, isOwnAddress, nbdUriOf } from "../../facts/disks/network-disks.ts";

/** A disk that a VM may write to, as its host identifies the disk. */
export interface WrittenDisk extends Pick<BackedUpImage, "backing" | "path" | "image"> {
  readonly isShareable: boolean;
}

export interface Writer extends DiskWriter {
  readonly disks: readonly WrittenDisk[];
}

interface Use {
  readonly writer: Writer;
  readonly disk: WrittenDisk;
}

type Likeness = "same" | "maybe" | "different";

/** The uses of disks, grouped by keys. Two uses of one disk have a common key, but equal keys prove nothing. */
export type WriterIndex = ReadonlyMap<string, readonly Use[]>;

export function indexOfWriters(writers: readonly Writer[]): WriterIndex {
  const index = new Map<string, Use[]>();
  for (const writer of writers)
    for (const disk of writer.disks) for (const key of keysOf(disk)) append(index, key, { writer, disk });
  return index;
}

/** Returns the disks that `writer` would share with the VMs of the index. `writer` is the first writer of each. */
export function sharedWith(index: WriterIndex, writer: Writer): readonly SharedDisk[] {
  return writer.disks.flatMap((disk) => {
    const candidates = new Set(keysOf(disk).flatMap((key) => index.get(key) ?? []));
    const others = [...candidates].filter(
      (use) => use.writer.vm !== writer.vm && !(disk.isShareable && use.disk.isShareable),
    );
    const judged = others.map((use) => ({ ...use, likeness: likenessOf({ writer, disk }, use) }));
    const isProven = judged.some(({ likeness }) => likeness === "same");
    const found = judged.filter(({ likeness }) => likeness === (isProven ? "same" : "maybe"));
    if (found.length === 0) return [];
    const writers = [...new Set([writer, ...found.map((use) => use.writer)])];
    const image = disk.path ?? nameOf(disk.backing);
    return [{ image, isProven, writers: writers.map(({ vm, name, host }) => ({ vm, name, host })) }];
  });
}

/** Returns each shared disk once. */
export function sharedDisks(writers: readonly Writer[]): readonly SharedDisk[] {
  const index = indexOfWriters(writers);
  const found = new Map<string, SharedDisk>();
  for (const writer of writers)
    for (const shared of sharedWith(index, writer)) {
      // VMs with several common disks have one problem.
      const key = keyOfShared(shared);
      if (found.get(key)?.isProven !== true) found.set(key, shared);
    }
  return [...found.values()];
}

export const keyOfShared = ({ writers }: SharedDisk): string =>
  [...new Set(writers.map(({ vm }) => vm))].toSorted().join(" ");

function keysOf(disk: WrittenDisk): readonly string[] {
  const lun = lunOf(disk);
  const ofPlace = disk.image === undefined ? [] : keysOfPlace(disk.image.place);
  return [`name ${disk.path ?? nameOf(disk.backing)}`, ...(lun === undefined ? [] : [`lun ${lun}`]), ...ofPlace];
}

function keysOfPlace(place: ImagePlace): readonly string[] {
  switch (place.kind) {
    case "file":
      return [`inode ${place.inode}`];
    case "device":
      return [`device ${place.number}`, ...(place.ids?.disks ?? []).map((wwn) => `wwn ${wwn} ${place.ids?.part}`)];
    case "network":
      return [`network ${place.id}`];
    case "absent":
    case "unseen":
      return [];
  }
}

/** Returns target name and LUN of an iSCSI disk. Target names are unique worldwide (RFC 7143, 4.2.7.1). */
function lunOf({ backing, path, image }: WrittenDisk): string | undefined {
  const volume = image?.place.kind === "network" ? `ip-portal-iscsi-${image.place.id}` : fileNameOf(path ?? "");
  const uri = backing.kind === "network" ? iscsiUriOf(backing) : iscsiUriOfVolume(volume);
  return uri?.split("/").slice(-2).join("/");
}

const fileNameOf = (path: string): string => path.slice(path.lastIndexOf("/") + 1);

function likenessOf({ writer, disk }: Use, { writer: otherWriter, disk: other }: Use): Likeness {
  const isOneHost = writer.host === otherWriter.host;
  const lun = lunOf(disk);
  if (lun !== undefined && lun === lunOf(other)) return "same";
  const proof = disk.image && other.image && compare(disk.image, other.image);
  if (proof?.kind === "same") return "same";
  const [name, otherName] = [disk.path ?? nameOf(disk.backing), other.path ?? nameOf(other.backing)];
  const [place, otherPlace] = [disk.image?.place, other.image?.place];
  if (disk.backing.kind === "network" && other.backing.kind === "network") {
    if (name !== otherName || proof?.kind === "different") return "different";
    return likenessOfServers(disk.backing, other.backing, isOneHost);
  }
  // One side may have been identified in an earlier boot of the host.
  if (isOneHost && name === otherName) return "same";
  if (proof?.kind === "different") return "different";
  // The hosts cannot name the file system, as with GFS2, or one of them is the server of the other.
  if (place?.kind === "file" && otherPlace?.kind === "file" && place.inode === otherPlace.inode) {
    const [mount, otherMount] = [place.mount, otherPlace.mount];
    const isOneMount = mount?.type === otherMount?.type && mount?.source === otherMount?.source;
    if (name === otherName || (isOneMount && place.bytes === otherPlace.bytes)) return "same";
    return isOneMount || fileNameOf(name) === fileNameOf(otherName) ? "maybe" : "different";
  }
  if (place?.kind === "device" && otherPlace?.kind === "device" && place.ids && otherPlace.ids) {
    // A logical volume or a partition has a UUID, also on a disk without a WWN.
    const [part, otherPart] = [place.ids.part, otherPlace.ids.part];
    if (part !== otherPart) return "different";
    if (place.ids.disks.some((wwn) => otherPlace.ids?.disks.includes(wwn))) return "same";
  }
  return name === otherName ? "maybe" : "different";
}

/** Compares two network disks with the same name. */
function likenessOfServers(one: NetworkBacking, other: NetworkBacking, isOneHost: boolean): Likeness {
  const servers = (backing: NetworkBacking): readonly string[] =>
    // Each NBD port has its own exports. The other protocols have several ports for one service.
    backing.protocol === "nbd" ? [nbdUriOf(backing) ?? ""] : backing.hosts.map(({ name }) => name);
  const hosts = [...one.hosts, ...other.hosts].map(({ name }) => name);
  if (hosts.length === 0) return isOneHost ? "same" : "maybe";
  if (!isOneHost && hosts.every(isOwnAddress)) return "different";
  if (servers(one).some((server) => servers(other).includes(server))) return "same";
  if (one.protocol !== "nbd") return "maybe";
  // Names of exports are often equal, so only a host name that may stand for the other address leaves a doubt.
  const [port, otherPort] = [one, other].map((backing) => nbdUriOf(backing)?.split(":").at(-1));
  return port === otherPort && !hosts.every(isAddress) ? "maybe" : "different";
}

const isAddress = (name: string): boolean => /^[\d.]+$|:/.test(name);
