/** Disk images of a cluster. As in reality, hosts may have different files at the same path. */
import { remembered } from "@trunkline/model";
import { cephPool, isCephPath } from "./ceph.ts";
import type { HostSpec } from "./spec.ts";
import { bytesOf } from "./spec.ts";

export interface DiskImage {
  readonly inode: number;
  /** Name of the disk whose data the image contains. Empty for a new image. */
  holds: string;
  readonly format: string;
  readonly capacityBytes: number;
  heldBytes: number;
  /** Path of the backing file. Absent: none. */
  readonly backing?: string | undefined;
  /** Names of the internal snapshots. Absent: none. */
  snapshots?: readonly string[];
  /** Time of the last guest write that the image contains. Undefined: the image is empty or incomplete. */
  writtenMs: number | undefined;
}

type Place = Pick<HostSpec, "name" | "pools" | "localPools" | "cephCluster">;

export class Storage {
  readonly #images = new Map<string, DiskImage>();
  /** Thousands of hosts can share a pool and ask for its free space. */
  readonly #pools = new Map<string, PoolFolder>();
  readonly #poolBytes: Readonly<Record<string, number>>;
  /** Inodes of the empty files with which hosts test whether they share a folder. */
  readonly #markers = new Map<string, number>();
  #count = 0;
  #markerCount = 0;

  constructor(poolBytes: Readonly<Record<string, number>> = {}) {
    this.#poolBytes = poolBytes;
  }

  write(host: Place, path: string, holds: string, size: Partial<DiskImage> = {}): DiskImage {
    const place = placeOf(host, path) ?? path;
    const pool = remembered(this.#pools, poolFolderOf(place), () => new PoolFolder());
    const figures = { inode: firstInode + this.#count, holds, ...usualSize, writtenMs: 0, ...size };
    const image = pool.add(place, figures);
    this.#count += 1;
    this.#images.set(place, image);
    return image;
  }

  /** Writes UEFI variables or TPM state. */
  writeState(host: Place, path: string, base64: string): void {
    const file = this.find(host, path) ?? this.write(host, path, "", { format: "raw", capacityBytes: 0, heldBytes: 0 });
    file.holds = base64;
  }

  find(host: Place, path: string): DiskImage | undefined {
    const place = placeOf(host, path);
    return place === undefined ? undefined : this.#images.get(place);
  }

  remove(host: Place, path: string): void {
    const place = placeOf(host, path) ?? path;
    this.#images.delete(place);
    this.#pools.get(poolFolderOf(place))?.remove(place);
  }

  /** @returns the path of a new marker; undefined if the host lacks the folder. */
  addMarker(host: Place, folder: string): string | undefined {
    this.#markerCount += 1;
    const path = `${folder}/.marker-${this.#markerCount}`;
    const place = placeOf(host, path);
    if (place === undefined) return undefined;
    this.#markers.set(place, firstMarkerInode + this.#markerCount);
    return path;
  }

  markerInode(host: Place, path: string): number | undefined {
    return this.#markers.get(placeOf(host, path) ?? path);
  }

  removeMarker(host: Place, path: string): void {
    this.#markers.delete(placeOf(host, path) ?? path);
  }

  /** Host is undefined for images that all hosts share. */
  all(): readonly { readonly host: string | undefined; readonly path: string; readonly image: DiskImage }[] {
    return [...this.#images].map(([place, image]) => {
      const at = place.indexOf("/");
      return { host: at === 0 || isCephPath(place) ? undefined : place.slice(0, at - 1), path: pathAt(place), image };
    });
  }

  imagesIn(host: Place, pool: string): readonly (readonly [path: string, image: DiskImage])[] {
    return [...(this.#poolOf(host, pool)?.images ?? [])].map(([place, image]) => [pathAt(place), image]);
  }

  room(host: Place, pool: string): { readonly capacityBytes: number; readonly availableBytes: number } {
    const capacityBytes = this.#poolBytes[pool] ?? usualPoolBytes;
    const heldBytes = this.#poolOf(host, pool)?.heldBytes ?? 0;
    return { capacityBytes, availableBytes: Math.max(0, capacityBytes - heldBytes) };
  }

  #poolOf(host: Place, pool: string): PoolFolder | undefined {
    const folder = placeOf(host, pool === cephPool ? `rbd:${pool}` : folderOf(pool));
    return folder === undefined ? undefined : this.#pools.get(folder);
  }
}

class PoolFolder {
  readonly images = new Map<string, DiskImage>();
  /** Sum of all images. */
  heldBytes = 0;

  add(place: string, figures: DiskImage): DiskImage {
    this.remove(place);
    let { heldBytes } = figures;
    this.heldBytes += heldBytes;
    const setHeld = (bytes: number): void => {
      if (this.images.get(place) === image) this.heldBytes += bytes - heldBytes;
      heldBytes = bytes;
    };
    const image: DiskImage = {
      ...figures,
      get heldBytes() {
        return heldBytes;
      },
      set heldBytes(bytes) {
        setHeld(bytes);
      },
    };
    this.images.set(place, image);
    return image;
  }

  remove(place: string): void {
    this.heldBytes -= this.images.get(place)?.heldBytes ?? 0;
    this.images.delete(place);
  }
}

/** Pools are folders of the second level, such as `/srv/san`. */
const poolFolderOf = (place: string): string =>
  isCephPath(place) ? place.replace(/\/[^@]*/, "") : place.split("/", 3).join("/");

const pathAt = (place: string): string =>
  isCephPath(place) ? place.replace(/@.*/, "") : place.slice(place.indexOf("/"));

export const poolsOf = ({ pools = defaultPools, localPools = [] }: Place): readonly string[] => [
  ...pools,
  ...localPools,
];

export const folderOf = (pool: string): string => `/srv/${pool}`;

export const poolNameOf = (path: string): string => (isCephPath(path) ? cephPool : (path.split("/")[2] ?? ""));

/** File system of a path: pools are folders of one NFS server, or of the host's own disk. */
export function poolKind(
  { pools = defaultPools, localPools = [] }: Place,
  path: string,
): "shared" | "local" | undefined {
  const pool = poolNameOf(path);
  if (localPools.includes(pool)) return "local";
  return pools.includes(pool) ? "shared" : undefined;
}

function placeOf(host: Place, path: string): string | undefined {
  if (isCephPath(path)) return host.cephCluster && `${path}@${host.cephCluster}`;
  const kind = poolKind(host, path);
  return kind === "local" ? `${host.name}:${path}` : kind && path;
}

const defaultPools: readonly string[] = ["san"];
const firstInode = 100;
const firstMarkerInode = 1_000_000;
const usualSize = { format: "qcow2", capacityBytes: bytesOf(8 * 1024), heldBytes: bytesOf(1024) } as const;
const usualPoolBytes = bytesOf(4 * 1024 * 1024);
