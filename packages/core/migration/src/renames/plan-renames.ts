/**
 * Decides which networks and images of a VM get other names on a target, from the request and from the names that both
 * hosts remember. The usual checks then judge the VM with these names.
 */
import {
  commandLine,
  grouped,
  isSameImageName,
  listText,
  networkNameOf,
  replacedStart,
  translatedPath,
} from "@trunkline/model";
import type {
  CheckResult,
  DiskBacking,
  HostNames,
  MoveOptions,
  NicSource,
  Renames,
  VmDescription,
  VmDisk,
} from "@trunkline/model";
import type { Known } from "../checks/known.ts";
import type { HostNetworking } from "../checks/network/nic-facts.ts";
import { whyNotConnectable, whyNotOffered, whyUnlisted, withNamesOf } from "./network-renames.ts";

export interface RequestedNames extends Pick<MoveOptions, "networks" | "storage"> {
  /** The options may be meant for other VMs of a batch, so this VM need not have all their networks and disks. */
  readonly isForSeveral?: boolean;
}

export interface RenameFacts {
  readonly vm: VmDescription;
  readonly target: string;
  readonly requested: RequestedNames;
  readonly sourceNames: HostNames;
  readonly targetNames: HostNames;
  /** The NICs of both definitions and of all snapshots. */
  readonly nics: readonly NicSource[];
  /** The same for images that have a path on the source. */
  readonly images: readonly { readonly image: DiskBacking; readonly path: string }[];
  readonly networking: HostNetworking;
  readonly pools: Known<readonly TargetPool[]>;
}

interface TargetPool {
  readonly name: string;
  readonly type: string;
  readonly path: string | undefined;
  readonly isActive: boolean;
}

export interface PlannedRenames {
  /** Undefined: the VM keeps all its names. */
  readonly renames: Renames | undefined;
  readonly checks: readonly CheckResult[];
}

export function planRenames(facts: RenameFacts): PlannedRenames {
  const { nics, sourceNames, targetNames, requested } = facts;
  const networking = withNamesOf(facts.networking, nics, sourceNames, targetNames, requested.networks);
  const networks = networking.renames?.networks ?? [];
  const { images, checks } = planImages(facts);
  return {
    renames: networks.length + images.length === 0 ? undefined : { networks, images },
    checks: [...unusedOptions(facts), ...networkBlocks({ ...facts, networking }), ...checks],
  };
}

function unusedOptions({ vm, nics, requested }: RenameFacts): readonly CheckResult[] {
  const { networks = [], storage = [], isForSeveral } = requested;
  const about = { severity: isForSeveral === true ? "warn" : "block", subject: vm.name } as const;
  const names = [...new Set(nics.flatMap((nic) => networkNameOf(nic) ?? []))];
  const disks = vm.disks.filter(isWritable).map(({ target }) => target);
  const lacks = (what: string, own: readonly string[]): string =>
    `${vm.name} has no ${what}; it has ${listText(own) || "none"}`;
  return [
    ...networks
      .filter(({ from, to }) => names.every((name) => replacedStart(name, [[from, to]]) === undefined))
      .map(({ from }): CheckResult => ({
        ...about,
        rule: "network-name",
        message: lacks(`network ${from}`, names),
        fix: "correct --network",
      })),
    ...storage
      .flatMap(({ disk }) => (disk === undefined || disks.includes(disk) ? [] : [disk]))
      .map((disk): CheckResult => ({
        ...about,
        rule: "disk-place",
        message: lacks(`writable disk ${disk}`, disks),
        fix: "correct --storage",
      })),
  ];
}

function networkBlocks({ vm, target, networking }: RenameFacts): readonly CheckResult[] {
  const missing = (networking.renames?.networks ?? []).flatMap(({ to }) => whyNotOffered(target, to, networking) ?? []);
  const unfit = vm.nics.flatMap((nic) => {
    const why = whyNotConnectable(nic, networking);
    return why === undefined ? [] : [`the NIC ${nic.mac} cannot get its network on ${target}: ${why}`];
  });
  const fix = `choose another network with --network, or correct the names that ${target} remembers`;
  // A person may know the networks of a host that cannot list them.
  const rule = unfit.length === 0 && whyUnlisted(networking) !== undefined ? "network-mapping" : "network-name";
  return [...missing, ...unfit].map((message) => ({
    rule,
    severity: "block",
    subject: vm.name,
    message,
    fix,
  }));
}

function planImages(facts: RenameFacts): Pick<Renames, "images"> & Pick<PlannedRenames, "checks"> {
  const { vm, target, sourceNames, targetNames } = facts;
  const places = vm.disks.filter(isWritable).flatMap((disk) => requestedPlace(facts, disk) ?? []);
  const chosen = new Map(places.flatMap((place) => ("to" in place ? [[place.from, place.to] as const] : [])));
  const placed = facts.images.map(({ image, path }) => ({
    image,
    path,
    to: chosen.get(path) ?? translatedPath(path, sourceNames, targetNames),
  }));
  const collisions = [...grouped(placed, ({ path, to }) => to ?? path)].flatMap(([to, sharing]) => {
    const paths = [...new Set(sharing.map(({ path }) => path))];
    if (paths.length === 1) return [];
    return placeBlock(
      vm.name,
      `${listText(paths)} would have the same path ${to} on ${target}`,
      "choose separate places with --storage DISK=PLACE",
    );
  });
  const images = placed.flatMap(({ image, path, to }) => {
    if (to === undefined) return [];
    const renamed = imageAt(facts, image, to);
    return to === path && isSameImageName(renamed, image) ? [] : [{ from: image, to: renamed, path: to }];
  });
  return { images, checks: [...places.filter((place) => "rule" in place), ...collisions] };
}

/** A volume stays a volume if a pool of the target has its new folder. */
function imageAt({ pools }: RenameFacts, image: DiskBacking, path: string): DiskBacking {
  const volume = fileNameOf(path);
  const pool = pools.known ? pools.value.find((one) => one.isActive && `${one.path}/${volume}` === path) : undefined;
  if (image.kind === "volume" && pool !== undefined) return { kind: "volume", pool: pool.name, volume };
  return { kind: isDevice(image, path) ? "block" : "file", path };
}

/** @returns the paths on both hosts, or the reason why the disk cannot go there. Undefined if the request has no place for it. */
function requestedPlace(
  { vm, target, requested: { storage = [] }, images, pools }: RenameFacts,
  { target: disk, backing }: VmDisk,
): { readonly from: string; readonly to: string } | CheckResult | undefined {
  const place = placeOfDisk(storage, disk);
  if (place === undefined) return undefined;
  const block = (message: string, fix: string): CheckResult => placeBlock(`${vm.name}/${disk}`, message, fix);
  const afterwards = commandLine`trunkline disk move ${vm.name} ${disk} --to ${place}`;
  const from = images.find(({ image }) => isSameImageName(image, backing))?.path;
  if (from === undefined || isDevice(backing, from))
    return block(
      `${disk} is not known to be a file, and Trunkline copies only files during a migration`,
      `if ${target} shares this disk, name only the others with --storage DISK=PLACE, and after the migration: ${afterwards}. Otherwise make it a file first: ${commandLine`trunkline disk move ${vm.name} ${disk} --to FOLDER`}`,
    );
  if (!pools.known)
    return block(`${target} does not list its storage pools: ${pools.why}`, `on ${target}: virsh pool-list`);
  const named = pools.value.filter(({ name, path }) => name === place || path === place.replace(/(.)\/$/, "$1"));
  const pool = named.find(({ isActive }) => isActive) ?? named[0];
  if (pool === undefined ? place.startsWith("/dev/") : !isPoolOfFiles(pool.type))
    return block(
      `${place} on ${target} is ${pool === undefined ? "a block device" : `a pool of the type ${pool.type}`}. During a migration, Trunkline copies disks only into files; libvirt could also write to a volume that exists`,
      `take two steps: migrate with --storage and a pool that has a folder, or without it if ${target} shares the disk. Then: ${afterwards}`,
    );
  if (pool?.isActive === true && pool.path !== undefined) return { from, to: `${pool.path}/${fileNameOf(from)}` };
  const usable = pools.value.filter(({ isActive, type }) => isActive && isPoolOfFiles(type)).map(({ name }) => name);
  const create = commandLine`virsh pool-define-as NAME dir --target ${place.startsWith("/") ? place : "FOLDER"}`;
  return block(
    `${target} has no active storage pool ${place}; it has ${listText(usable) || "none"}`,
    `on ${target}: ${pool === undefined ? `${create} && virsh pool-start NAME` : commandLine`virsh pool-start ${pool.name}`}`,
  );
}

export const placeOfDisk = (storage: NonNullable<MoveOptions["storage"]>, disk: string): string | undefined =>
  (storage.find((one) => one.disk === disk) ?? storage.find((one) => one.disk === undefined))?.to;

export const isPoolOfFiles = (type: string): boolean => ["dir", "fs", "netfs", "vstorage"].includes(type);

const placeBlock = (subject: string, message: string, fix: string): CheckResult => ({
  rule: "disk-place",
  severity: "block",
  subject,
  message,
  fix,
});

const isDevice = ({ kind }: DiskBacking, path: string): boolean =>
  kind === "block" || (kind === "volume" && path.startsWith("/dev/"));
const isWritable = ({ device, isReadOnly }: VmDisk): boolean => device === "disk" && !isReadOnly;
const fileNameOf = (path: string): string => path.slice(path.lastIndexOf("/") + 1);
