import { hash } from "node:crypto";
import { known, unknown } from "@trunkline/migration";
import type { ImageFile } from "@trunkline/migration";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { ImageContents, ImageMount, ImagePlace } from "@trunkline/model";
import { unidentified } from "@trunkline/ports";
import type { FirmwareFiles, FirmwareReading, HostFiles, HostStorage, ImageCopyState, Inode } from "@trunkline/ports";
import { defaultEpoch } from "../../clock/virtual-clock.ts";
import type { Host } from "../../host/host.ts";
import { ImageCopy } from "../../host/image-copy.ts";
import { folderOf, poolKind, poolNameOf, poolsOf } from "../../host/storage.ts";
import type { DiskImage } from "../../host/storage.ts";
import { simulatedCephImages } from "./ceph-images.ts";
import { notSimulated } from "./host-line.ts";
import type { HostLine } from "./host-line.ts";

export const simulatedFiles = (line: HostLine): HostFiles => ({
  identify: async (paths, signal) => {
    try {
      const host = await line.reach(signal);
      const places = paths.map((path) => placeOf(host, path));
      // A real host reads the mount of a file in a second round trip.
      if (places.some(({ kind }) => kind === "file")) await line.reach(signal);
      return places.map((place) => ({ bootId: host.bootId, place }));
    } catch (error) {
      return unidentified(paths, messageOf(error));
    }
  },
  inodes: async (paths, signal) =>
    await line.ask<ReadonlyMap<string, Inode>>(signal, (host) => {
      const inodes = paths.flatMap((path) => {
        const place = placeOf(host, path);
        if (place.kind !== "file") return [];
        const { device, inode, bytes, modifiedS = 0 } = place;
        return [[path, { id: `${device}:${inode}`, file: { inode, bytes, modifiedS } }] as const];
      });
      return known(new Map(inodes));
    }),
  imageLayout: async (_path, _format, signal) => await line.lacks("the clusters of images", signal),
  overlaysIn: async (folder, signal) =>
    await line.ask(signal, ({ shared, spec }) =>
      known(
        shared.storage
          .imagesIn(spec, poolNameOf(folder))
          .flatMap(([path, { backing }]) => (backing === undefined ? [] : [{ path, backing }])),
      ),
    ),
  isSymlink: async (_path, signal) => {
    await line.reach(signal);
    return false;
  },
  volumePath: async (_pool, _volume, signal) => await line.lacks("disks of the type volume", signal),
  ...simulatedCephImages(line),
  storageAnswers: async (_location, signal) => await line.ask(signal, () => known(true)),
  imageSize: async (location, _format, signal) =>
    await line.ask(signal, (host) => {
      const image = imageAt(host, location);
      if (image === undefined) return unknown(missing(location));
      return known({ capacityBytes: image.capacityBytes, allocatedBytes: image.heldBytes, belowBytes: 0 });
    }),
  mappedData: async ({ from: { path } }, signal) =>
    await line.ask(signal, (host) => {
      const bytes = imageAt(host, path)?.heldBytes;
      return bytes === undefined ? unknown(missing(path)) : known({ bytes, ownBytes: bytes, holeBytes: 0 });
    }),
  describeFiles: async (paths, signal) =>
    await line.ask<readonly ImageFile[]>(signal, (host) => {
      const images = paths.flatMap((path) => imageAt(host, path) ?? []);
      if (images.length < paths.length) return unknown(missing(paths.join(" or ")));
      const ofRoot = { mode: 0o600, userId: 0, groupId: 0 };
      return known(images.map(({ heldBytes }) => ({ ...ofRoot, bytes: heldBytes, allocatedBytes: heldBytes })));
    }),
  findAccount: async (_kind, _keys, signal) => await line.lacks("users and groups", signal),
  tryFolder: async (_folder, _format, signal) => await line.ask(signal, () => known({ canPreallocate: true })),
  formatImage: async (_image, _options, signal) => {
    await line.reach(signal);
    throw new TrunklineError("host.failed", notSimulated("options of images"));
  },
  preallocate: async (path, bytes, signal) =>
    await line.ask<true>(signal, (host) => {
      const image = imageAt(host, path);
      if (image === undefined) return unknown(missing(path));
      image.heldBytes = Math.max(image.heldBytes, bytes);
      return known(true);
    }),
  canCopyImage: async ({ source }, signal) =>
    await line.ask<true>(signal, (host) =>
      source === undefined || imageAt(host, source.from.path) !== undefined
        ? known(true)
        : unknown(missing(source.from.path)),
    ),
  startImageCopy: async (order, signal) => {
    const { imageCopies, shared, spec } = await line.reach(signal);
    if (imageCopies.has(order.id)) throw new TrunklineError("host.failed", `the copy ${order.id} exists`);
    const peer = line.hosts().find((host) => "address" in order && host.migrationAddress === order.address);
    const peers = [...(peer?.imageCopies.values() ?? [])].filter((job) => job !== undefined);
    imageCopies.set(order.id, new ImageCopy(shared, spec, order, peers));
  },
  imageCopy: async (id, signal) =>
    await line.ask<ImageCopyState>(signal, ({ imageCopies }) => known(imageCopies.get(id)?.ask() ?? { kind: "none" })),
  endImageCopy: async (id, signal) => {
    const { imageCopies } = await line.reach(signal);
    imageCopies.get(id)?.end();
    imageCopies.set(id, undefined);
  },
  checksum: async (path, _patience, signal) => {
    const image = imageAt(await line.reach(signal), path);
    return image && `${image.holds}@${image.writtenMs}`;
  },
  tryOpen: async (location, _format, signal) =>
    await line.ask(signal, (host) => known(imageAt(host, location) === undefined ? missing(location) : null)),
  readImage: async (path, _format, signal) =>
    await line.ask<ImageContents>(signal, (host) => {
      const image = imageAt(host, path);
      return image === undefined
        ? unknown(missing(path))
        : known({ backingChain: [], capacityBytes: image.capacityBytes, snapshots: image.snapshots ?? [] });
    }),
  isLocked: async (path, signal) =>
    await line.ask(signal, (host) => {
      const image = imageAt(host, path);
      return image === undefined ? unknown(missing(path)) : known(host.shared.disks.isOpen(image));
    }),
  flush: async (_path, signal) => await line.ask<true>(signal, () => known(true)),
  flushDefinitions: async (signal) =>
    await line.ask<true>(signal, (host) => {
      host.syncDefinitions();
      return known(true);
    }),
  createMarker: async (folder, signal) => {
    const { shared, spec } = await line.reach(signal);
    return shared.storage.addMarker(spec, folder);
  },
  findMarker: async (path, signal) => {
    const { shared, spec } = await line.reach(signal);
    const inode = shared.storage.markerInode(spec, path);
    return inode === undefined ? { isFound: false } : { isFound: true, inode: String(inode) };
  },
  removeMarker: async (path) => {
    const { shared, spec } = await line.reach(new AbortController().signal);
    shared.storage.removeMarker(spec, path);
  },
});

export const simulatedStorage = (line: HostLine): HostStorage => ({
  fileSystemId: async (folder, signal) =>
    await line.ask(signal, (host) => {
      const place = placeOf(host, folder);
      return place.kind === "file" ? known(place.device) : unknown(missing(folder));
    }),
  fileSystemSpace: async (folder, signal) =>
    await line.ask(signal, (host) => {
      if (placeOf(host, folder).kind !== "file") return unknown(missing(folder));
      const { capacityBytes, availableBytes } = host.shared.storage.room(host.spec, poolNameOf(folder));
      return known({ capacityBytes, freeBytes: availableBytes });
    }),
  volumeGroups: async (signal) => await line.ask(signal, () => known([])),
  createThinVolume: async (_path, _thinPool, _bytes, signal) => await refuseVolume(line, signal),
  removeThinVolume: async (_path, signal) => await refuseVolume(line, signal),
  deviceBytes: async (_path, signal) => await line.lacks("block devices", signal),
  signatures: async (_path, signal) => await line.lacks("block devices", signal),
});

async function refuseVolume(line: HostLine, signal: AbortSignal): Promise<never> {
  await line.reach(signal);
  throw new TrunklineError("host.failed", notSimulated("volume groups"));
}

export function simulatedFirmware(line: HostLine): FirmwareFiles {
  const read = async (path: string, ifMissing: "absent" | "failed", signal: AbortSignal): Promise<FirmwareReading> => {
    const base64 = imageAt(await line.reach(signal), path)?.holds;
    return base64 === undefined ? { kind: ifMissing, why: missing(path) } : { kind: "read", base64 };
  };
  const write = async (path: string, base64: string, signal: AbortSignal): Promise<string | null> => {
    const { shared, spec } = await line.reach(signal);
    if (poolKind(spec, path) === undefined) return missing(folderOf(poolNameOf(path)));
    shared.storage.writeState(spec, path, base64);
    return null;
  };
  return {
    readUefiVariables: async (path, signal) => await read(path, "absent", signal),
    writeUefiVariables: async ({ path, base64 }, signal) => await write(path, base64, signal),
    readTpmState: async (path, signal) => await read(path, "failed", signal),
    writeTpmState: write,
    checksums: async (paths, signal) =>
      await line.ask<ReadonlyMap<string, string | null>>(signal, (host) =>
        known(new Map(paths.map((path) => [path, checksumOf(imageAt(host, path))]))),
      ),
  };
}

const checksumOf = (file: DiskImage | undefined): string | null =>
  file === undefined ? null : hash("sha256", file.holds);

const imageAt = ({ shared, spec }: Host, path: string): DiskImage | undefined => shared.storage.find(spec, path);

const unixTime = (ms: number): number => Math.floor((Date.parse(defaultEpoch) + ms) / 1_000);

const missing = (path: string): string => `${path} does not exist`;

function placeOf(host: Host, path: string): ImagePlace {
  if (!path.startsWith("/")) return { kind: "unseen", why: "this kind of storage has no path" };
  const fileSystem = fileSystemOf(host, poolNameOf(path));
  const marker = host.shared.storage.markerInode(host.spec, path);
  const image = marker === undefined ? imageAt(host, path) : { inode: marker, writtenMs: host.shared.timers.nowMs() };
  if (fileSystem === undefined || (image === undefined && path.split("/").length > poolDepth))
    return { kind: "absent", by: "no such file or directory" };
  const modifiedS = unixTime(image?.writtenMs ?? 0);
  return { kind: "file", ...fileSystem, inode: String(image?.inode ?? folderInode), bytes: 0, modifiedS };
}

/** Each pool has a file system of its own: a share of one NFS server, or a disk of the host. */
function fileSystemOf(
  { spec }: Host,
  pool: string,
): { readonly device: string; readonly mount: ImageMount } | undefined {
  const folder = folderOf(pool);
  const at = poolsOf(spec).indexOf(pool);
  switch (poolKind(spec, folder)) {
    case "shared":
      return {
        device: String(firstShare + at),
        mount: { type: "nfs4", source: `nas:${folder}`, share: `NFS nas:${folder}` },
      };
    case "local":
      return { device: String(firstDisk + at), mount: { type: "ext4", source: `/dev/disk${at}` } };
    case undefined:
      return undefined;
  }
}

/** Device numbers. */
const firstShare = 52;
const firstDisk = 2_048;
const folderInode = 2;
const poolDepth = 3;
