/** Chooses the new place of a disk in a folder or volume group, for disk moves and migrations. */
import type { DiskPlace } from "@trunkline/model";

export interface PlacePool {
  readonly name: string;
  readonly type: string;
  readonly path: string | undefined;
  readonly isActive: boolean;
}

export interface VolumeGroup {
  readonly name: string;
  readonly uuid: string;
  readonly capacityBytes: number;
  readonly freeBytes: number;
  /** The size of each logical volume is a multiple of this. */
  readonly extentBytes: number;
  readonly volumes: readonly LogicalVolume[];
}

export interface LogicalVolume {
  readonly name: string;
  /** Its device below /dev/GROUP and below /dev/mapper. */
  readonly paths: readonly string[];
  readonly bytes: number;
  /** Less than `bytes` only for a thin volume or thin pool. */
  readonly usedBytes: number;
  /** Only for a thin volume. */
  readonly thinPool?: string | undefined;
  /** Only for a thin pool. Without zeroing, a new volume shows old data beside its first writes (lvmthin(7)). */
  readonly isZeroing?: boolean | undefined;
}

export interface NamedPool<Pool> {
  readonly pool: Pool;
  readonly thinPool?: string | undefined;
}

export interface PlaceQuestion {
  readonly from: Pick<DiskPlace, "kind" | "path">;
  readonly vm: string;
  readonly disk: string;
  /** Format of a new file. A logical volume is always raw, because libvirt creates no qcow2 image there. */
  readonly format: string;
  /** Names that the new image must not have. */
  readonly taken: ReadonlySet<string>;
  /** A file keeps its name in a folder, and a logical volume in a volume group, unless the name is taken. */
  readonly keepsName?: boolean;
}

export const isPoolOfFiles = (type: string): boolean => ["dir", "fs", "netfs", "vstorage"].includes(type);

/** True for the types of pools in which libvirt can create the new image of a disk. */
export const takesNewImages = (type: string): boolean => isPoolOfFiles(type) || type === "logical";

/** @param place the name or folder of a pool. An LVM pool may be followed by a thin pool, as in `vg/data`. */
export function findPool<Pool extends PlacePool>(pools: readonly Pool[], place: string): NamedPool<Pool> | undefined {
  const named = (text: string): Pool | undefined => {
    const found = pools.filter(({ name, path }) => name === text || path === text.replace(/(.)\/$/, "$1"));
    return found.find(({ isActive }) => isActive) ?? found[0];
  };
  const pool = named(place);
  if (pool !== undefined) return { pool };
  const [, group, thinPool] = /^([^/]+)\/([^/]+)$/.exec(place) ?? [];
  const logical = group === undefined ? undefined : named(group);
  return logical?.type === "logical" ? { pool: logical, thinPool } : undefined;
}

export function placeIn(
  { pool, thinPool }: NamedPool<PlacePool>,
  { from, vm, disk, format, taken, keepsName = false }: PlaceQuestion,
): DiskPlace {
  const kind = pool.type === "logical" ? "block" : "file";
  const own = fileNameOf(from.path);
  const isKept = keepsName && kind === from.kind && !taken.has(own);
  const name = isKept ? own : freeName(own, vm, disk, kind === "block" ? "" : `.${format}`, taken);
  const place = { pool: pool.name, kind, path: `${pool.path ?? ""}/${name}` } as const;
  if (kind === "file") return { ...place, format };
  return { ...place, format: "raw", ...(thinPool === undefined ? {} : { thinPool }) };
}

/**
 * Keeps the name of the old image if possible. AppArmor lets QEMU open images with the usual endings.
 * @param ending empty for a logical volume or RBD image, whose name may contain only some characters (lvm(8)).
 */
export function freeName(old: string, vm: string, disk: string, ending: string, taken: ReadonlySet<string>): string {
  const own = /^(.+)\.(?:qcow2|raw|img)$/s.exec(old)?.[1] ?? `${vm}-${disk}`;
  const stem = own.startsWith(vm) ? vm + own.slice(vm.length).replace(/-\d+$/, "") : own;
  const allowed = ending === "" ? stem.replaceAll(/[^\w+.-]/g, "-").replace(/^-/, "_") : stem;
  for (let number = 1; ; number += 1) {
    const name = `${allowed}${number === 1 ? "" : `-${number}`}${ending}`;
    if (!taken.has(name)) return name;
  }
}

export function findVolume(
  groups: readonly VolumeGroup[],
  path: string,
): { readonly group: VolumeGroup; readonly volume: LogicalVolume } | undefined {
  return groups
    .flatMap((group) => group.volumes.map((volume) => ({ group, volume })))
    .find(({ volume }) => volume.paths.includes(path));
}

export const groupAt = (groups: readonly VolumeGroup[], folder: string | undefined): VolumeGroup | undefined =>
  groups.find(({ name }) => `/dev/${name}` === folder);

export const thinPoolsOf = ({ volumes }: VolumeGroup): readonly LogicalVolume[] =>
  volumes.filter(({ isZeroing }) => isZeroing !== undefined);

export const fileNameOf = (path: string): string => path.slice(path.lastIndexOf("/") + 1);

export const folderOf = (path: string): string => path.slice(0, Math.max(1, path.lastIndexOf("/")));
