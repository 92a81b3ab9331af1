/** Decides where the images of a VM are on a target, from the request and from the folders that both hosts remember. */
import { commandLine, isSameImageName, listText, translatedPath } from "@trunkline/model";
import type {
  CheckResult,
  DiskBacking,
  DiskPlace,
  HostNames,
  MoveOptions,
  Renames,
  VmDescription,
  VmDisk,
} from "@trunkline/model";
import type { Known } from "../checks/known.ts";
import {
  fileNameOf,
  findPool,
  findVolume,
  folderOf,
  groupAt,
  placeIn,
  takesNewImages,
  thinPoolsOf,
} from "../disk-plan/place.ts";
import type { LogicalVolume, NamedPool, PlacePool, VolumeGroup } from "../disk-plan/place.ts";

export interface RequestedNames extends Pick<MoveOptions, "networks" | "storage" | "copyStorage"> {
  /** The options may be meant for other VMs of a batch, so this VM need not have all their networks and disks. */
  readonly isForSeveral?: boolean;
}

export interface ImageFacts {
  readonly vm: VmDescription;
  readonly target: string;
  readonly requested: RequestedNames;
  readonly sourceNames: HostNames;
  readonly targetNames: HostNames;
  /** The images of both definitions and of all snapshots that have a path on the source. */
  readonly images: readonly { readonly image: DiskBacking; readonly path: string }[];
  readonly pools: Known<readonly PlacePool[]>;
  /** Absent if no disk is copied from or to a logical volume. */
  readonly groups?: Readonly<Record<"source" | "target", Known<readonly VolumeGroup[]>>> | undefined;
  /** Paths of the images that this VM has left on the target. */
  readonly leftovers?: readonly string[];
}

export interface PlannedImages extends Pick<Renames, "images"> {
  /** The places that were chosen for copies, by disk. Any other file is copied to its remembered or its own path. */
  readonly places: ReadonlyMap<string, DiskPlace>;
  readonly checks: readonly CheckResult[];
}

interface Choice {
  readonly disk: string;
  readonly from: string;
  readonly to: DiskPlace;
}

export function planImages(facts: ImageFacts): PlannedImages {
  const { vm, target, sourceNames, targetNames } = facts;
  const results = vm.disks.filter(isWritable).flatMap((disk) => chosenPlace(facts, disk) ?? []);
  const choices = results.filter((result) => "to" in result);
  const placed = facts.images.map(({ image, path }) => {
    const place = choices.find(({ from }) => from === path)?.to;
    return { image, path, place, to: place?.path ?? translatedPath(path, sourceNames, targetNames) };
  });
  const collisions = [...Map.groupBy(placed, ({ path, to }) => to ?? path)].flatMap(([to, sharing]) => {
    const paths = [...new Set(sharing.map(({ path }) => path))];
    if (paths.length === 1) return [];
    return placeBlock(
      vm.name,
      `${listText(paths)} would have the same path ${to} on ${target}`,
      "choose separate places with --storage DISK=PLACE",
    );
  });
  const images = placed.flatMap(({ image, path, place, to }) => {
    if (to === undefined) return [];
    const renamed = imageAt(facts, image, to, place);
    return to === path && isSameImageName(renamed, image) ? [] : [{ from: image, to: renamed, path: to }];
  });
  return {
    images,
    places: new Map(choices.map(({ disk, to }) => [disk, to])),
    checks: [...results.filter((result) => "rule" in result), ...collisions],
  };
}

/** A volume stays a volume if a pool of the target lists it. libvirt lists no thin logical volumes. */
function imageAt({ pools }: ImageFacts, image: DiskBacking, path: string, place: DiskPlace | undefined): DiskBacking {
  const volume = fileNameOf(path);
  const pool = pools.known ? pools.value.find((one) => one.isActive && `${one.path}/${volume}` === path) : undefined;
  if (image.kind === "volume" && pool !== undefined && place?.thinPool === undefined)
    return { kind: "volume", pool: pool.name, volume };
  return { kind: (place === undefined ? isDevice(image, path) : place.kind === "block") ? "block" : "file", path };
}

/** @returns the reason if the disk cannot go to its place. Undefined if the request has no place for it. */
function chosenPlace(facts: ImageFacts, own: VmDisk): Choice | CheckResult | undefined {
  const { vm, target, requested, images, groups, leftovers = [] } = facts;
  const { target: disk, backing, format } = own;
  const from = images.find(({ image }) => isSameImageName(image, backing))?.path;
  const logical = groups?.source.known === true ? findVolume(groups.source.value, from ?? "") : undefined;
  const place = placeOfDisk(requested.storage ?? [], disk) ?? (logical && sameGroup(facts, logical));
  if (place === undefined) return undefined;
  const subject = `${vm.name}/${disk}`;
  const afterwards = commandLine`trunkline disk move ${vm.name} ${disk} --to ${place}`;
  if (from === undefined)
    return placeBlock(
      subject,
      `${disk} is not known to be a file or block device, and Trunkline copies only these during a migration`,
      `if ${target} shares this disk, name only the others with --storage DISK=PLACE, and after the migration: ${afterwards}. Otherwise make it a file first: ${commandLine`trunkline disk move ${vm.name} ${disk} --to FOLDER`}`,
    );
  const named = usablePool(facts, place, logical !== undefined, afterwards);
  if (!("pool" in named)) return placeBlock(subject, ...named);
  const source = isDevice(backing, from) ? "block" : "file";
  const question = { vm: vm.name, disk, format, keepsName: true };
  if (named.pool.type !== "logical")
    return { disk, from, to: placeIn(named, { ...question, from: { kind: source, path: from }, taken: new Set() }) };
  const group = groups?.target.known === true ? groupAt(groups.target.value, named.pool.path) : undefined;
  if (group === undefined) {
    const why = groups?.target.known === false ? groups.target.why : "LVM does not list it";
    return placeBlock(subject, `${target} cannot read the volume group of ${place}: ${why}`, `on ${target}: vgs`);
  }
  const thin = thinPoolFor(group, named, logical?.volume);
  if (!("pool" in thin)) return placeBlock(subject, ...thin);
  // Trunkline deletes no logical volume, so a VM that returns gets another name than the volume that it has left.
  const isLeft = ({ paths }: LogicalVolume): boolean => paths.some((path) => leftovers.includes(path));
  const taken = new Set(group.volumes.filter(isLeft).map(({ name }) => name));
  const old = { kind: source, path: logical?.volume.name ?? from } as const;
  return { disk, from, to: placeIn(thin, { ...question, from: old, taken, keepsName: logical !== undefined }) };
}

/** A full copy takes a logical volume into the group with the same name, unless both hosts share this group. */
function sameGroup(
  { requested, groups, sourceNames, targetNames }: ImageFacts,
  { group, volume }: NonNullable<ReturnType<typeof findVolume>>,
): string | undefined {
  const isShared = groups?.target.known === true && groups.target.value.some(({ uuid }) => uuid === group.uuid);
  if (requested.copyStorage !== "full" || isShared) return undefined;
  const path = `/dev/${group.name}/${volume.name}`;
  return folderOf(translatedPath(path, sourceNames, targetNames) ?? path);
}

type Refusal = readonly [message: string, fix: string];

function usablePool(
  { target, pools }: ImageFacts,
  place: string,
  isLogical: boolean,
  afterwards: string,
): NamedPool<PlacePool> | Refusal {
  if (!pools.known) return [`${target} does not list its storage pools: ${pools.why}`, `on ${target}: virsh pool-list`];
  const named = findPool(pools.value, place);
  const pool = named?.pool;
  const isGroup = isLogical && /^\/dev\/[^/]+$/.test(place);
  if (pool === undefined ? place.startsWith("/dev/") && !isGroup : !takesNewImages(pool.type))
    return [
      `${place} on ${target} is ${pool === undefined ? "a block device" : `a pool of the type ${pool.type}`}. During a migration, Trunkline copies disks only into folders and LVM pools`,
      `take two steps: migrate with --storage and such a pool, or without it if ${target} shares the disk. Then: ${afterwards}`,
    ];
  if (named !== undefined && pool?.isActive === true && pool.path !== undefined) return named;
  const usable = pools.value.filter(({ isActive, type }) => isActive && takesNewImages(type)).map(({ name }) => name);
  const create = isGroup
    ? commandLine`virsh pool-define-as NAME logical --source-name ${fileNameOf(place)} --target ${place}`
    : commandLine`virsh pool-define-as NAME dir --target ${place.startsWith("/") ? place : "FOLDER"}`;
  return [
    `${target} has no active storage pool ${place}; it has ${listText(usable) || "none"}`,
    `on ${target}: ${pool === undefined ? `${create} && virsh pool-start NAME` : commandLine`virsh pool-start ${pool.name}`}`,
  ];
}

/** A thin volume stays thin if the target's group has a thin pool. */
function thinPoolFor(
  group: VolumeGroup,
  { pool, thinPool }: NamedPool<PlacePool>,
  old: LogicalVolume | undefined,
): NamedPool<PlacePool> | Refusal {
  const names = thinPoolsOf(group).map(({ name }) => name);
  const wanted = thinPool ?? (names.length === 0 ? undefined : old?.thinPool);
  if (wanted === undefined || names.includes(wanted)) return { pool, thinPool: wanted };
  if (thinPool === undefined && names.length === 1) return { pool, thinPool: names[0] };
  return [
    `the volume group ${group.name} has no thin pool ${wanted}; it has ${listText(names) || "none"}`,
    `choose one with ${commandLine`--storage ${`${pool.name}/THIN_POOL`}`}`,
  ];
}

const placeOfDisk = (storage: NonNullable<MoveOptions["storage"]>, disk: string): string | undefined =>
  (storage.find((one) => one.disk === disk) ?? storage.find((one) => one.disk === undefined))?.to;

const placeBlock = (subject: string, message: string, fix: string): CheckResult => ({
  rule: "disk-place",
  severity: "block",
  subject,
  message,
  fix,
});

const isDevice = ({ kind }: DiskBacking, path: string): boolean =>
  kind === "block" || (kind === "volume" && path.startsWith("/dev/"));

export const isWritable = ({ device, isReadOnly }: VmDisk): boolean => device === "disk" && !isReadOnly;
