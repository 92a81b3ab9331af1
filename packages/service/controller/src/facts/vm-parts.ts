/**
 * Describes everything that a VM consists of. Migrations, disk moves, the definition backup and starts on another host
 * read the VM here, so that none of them overlooks a part.
 */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { countText, memoryText } from "@trunkline/model";
import type { ImageContents, VmDescription, VmDisk, VmSnapshot, VmSummary } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { HostFiles, Hypervisor, StoredDefinition, World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { nameOf, pathOf } from "./disks/disk-identity.ts";
import { isWrittenTo } from "./disks/disk-place.ts";

export interface VmParts {
  readonly isOff: boolean;
  /** The running definition, or the stored one if the VM is off. Its disks and media have their backing chains. */
  readonly current: VmDescription;
  /** The definition for the next start, with backing chains. It names UEFI variables, TPM state and saved memory. */
  readonly stored: Known<StoredDefinition | undefined>;
  /** The images of `current` that were read, by the target of their disk. */
  readonly images: ReadonlyMap<string, Known<ImageContents>>;
  /** The snapshots that libvirt lists, parents first, without passwords. */
  readonly snapshots: Known<readonly VmSnapshot[]>;
}

export interface PartsQuestion {
  readonly vm: Pick<VmSummary, "id" | "host" | "power">;
  /** The result of `describeVm`, if the caller has it. */
  readonly described?: VmDescription | undefined;
  /**
   * Selects the images to read. Default: those that QEMU has not opened, because libvirt knows the backing chains of the
   * others. A caller that copies an open image must read it too, to find the snapshots in it.
   */
  readonly readsImage?: ((disk: VmDisk, isOpen: boolean) => boolean) | undefined;
}

/** @returns undefined if the host has no such VM. @throws host.unreachable, host.failed. */
export async function readVmParts(
  world: Pick<World, "hypervisor" | "files">,
  { vm, described, readsImage = (_disk, isOpen) => !isOpen }: PartsQuestion,
  signal: AbortSignal,
): Promise<VmParts | undefined> {
  const hypervisor = world.hypervisor(vm.host);
  const [current, stored] = await Promise.all([
    described ?? hypervisor.describeVm(vm.id, signal),
    tryRead(hypervisor.storedDefinition(vm.id, signal)),
  ]);
  if (current === undefined) return undefined;
  const isOff = vm.power === "shutoff";
  const definition = stored.known ? stored.value : undefined;
  const inUse = new Map(isOff ? [] : current.disks.map((disk) => [nameOf(disk.backing), disk]));
  const disks = new Map(
    [...(definition?.description.disks ?? []), ...current.disks].map((disk) => [nameOf(disk.backing), disk]),
  );
  const wanted = [...disks].filter(([name, disk]) => hasContents(disk) && readsImage(disk, inUse.has(name)));
  const [snapshots, ...read] = await Promise.all([
    snapshotsOf(hypervisor, current, signal),
    ...wanted.map(async ([name, disk]) => [name, await contentsOf(world.files(vm.host), disk, signal)] as const),
  ]);
  const contents = new Map(read);
  const withChain = (disk: VmDisk): VmDisk => {
    const name = nameOf(disk.backing);
    const image = contents.get(name);
    const chain = inUse.has(name)
      ? inUse.get(name)?.backingChain
      : image?.known === true
        ? image.value.backingChain
        : [];
    // A definition may name the chain itself, and libvirt then ignores the one in the image.
    return chain === undefined || chain.length <= (disk.backingChain?.length ?? 0)
      ? disk
      : { ...disk, backingChain: chain };
  };
  const withChains = (description: VmDescription): VmDescription => ({
    ...description,
    disks: description.disks.map(withChain),
  });
  return {
    isOff,
    current: withChains(current),
    stored:
      definition === undefined ? stored : known({ ...definition, description: withChains(definition.description) }),
    images: new Map(
      current.disks.flatMap(({ target, backing }) => {
        const image = contents.get(nameOf(backing));
        return image === undefined ? [] : [[target, image] as const];
      }),
    ),
    snapshots,
  };
}

/** A raw image has neither backing images nor snapshots. Network disks have no path to read. */
const hasContents = ({ format, backing }: VmDisk): boolean =>
  format !== "raw" && backing.kind !== "empty" && backing.kind !== "network";

async function contentsOf(
  files: HostFiles | undefined,
  { backing, format }: VmDisk,
  signal: AbortSignal,
): Promise<Known<ImageContents>> {
  if (files === undefined) return unknown(noShell);
  const path = await pathOf(files, backing, signal);
  if (typeof path === "string") return await files.readImage(path, format, signal);
  return unknown(path?.place.kind === "unseen" ? path.place.why : "the disk has no path");
}

async function snapshotsOf(
  hypervisor: Hypervisor,
  { id, snapshotCount }: VmDescription,
  signal: AbortSignal,
): Promise<Known<readonly VmSnapshot[]>> {
  if (snapshotCount === 0) return known([]);
  if (hypervisor.snapshots === undefined) return unknown(`libvirt on ${hypervisor.host} cannot report them`);
  const read = await tryRead(hypervisor.snapshots(id, signal));
  return read.known ? known(read.value.map((snapshot) => ({ ...snapshot, passwords: undefined }))) : read;
}

/** Reduces a running VM to the parts that its stored definition has too, and gives it the stored size. */
export function asItWouldStart({ current, stored }: VmParts): VmDescription {
  const next = stored.known ? stored.value?.description : undefined;
  if (next === undefined) return current;
  const common = <Item>(itemsOf: (vm: VmDescription) => readonly Item[], keyOf: (item: Item) => string): Item[] => {
    const kept = new Set(itemsOf(next).map(keyOf));
    return itemsOf(current).filter((item) => kept.has(keyOf(item)));
  };
  const references = common(
    ({ needs }) => needs?.references ?? [],
    ({ kind, value }) => `${kind} ${value}`,
  );
  return {
    ...current,
    memoryMiB: next.memoryMiB,
    vcpus: next.vcpus,
    onlineVcpus: next.onlineVcpus,
    // Another image of a writable disk is no loss, but a reason to hold the VM.
    disks: common(
      ({ disks }) => disks,
      (disk) => (isWrittenTo(disk) ? disk.target : `${disk.target} ${nameOf(disk.backing)}`),
    ),
    nics: common(
      ({ nics }) => nics,
      ({ mac }) => mac,
    ),
    hostFiles: common(
      ({ hostFiles }) => hostFiles,
      ({ path }) => path,
    ),
    hostDevices: common(({ hostDevices }) => hostDevices, String),
    ...(next.needs && { needs: { ...next.needs, references } }),
  };
}

/** Returns the disks and media that only the running VM has. */
export function unstoredDisks(parts: VmParts): readonly VmDisk[] {
  const { disks } = asItWouldStart(parts);
  return parts.current.disks.filter((disk) => disk.backing.kind !== "empty" && !disks.includes(disk));
}

/** Describes the parts that a restart from the stored definition loses, for example after a host failure. */
export function lostInRestart(parts: VmParts): readonly string[] {
  const [{ current }, next] = [parts, asItWouldStart(parts)];
  const devices = [
    ...unstoredDisks(parts).map(({ target, backing }) => `disk ${target} (${nameOf(backing)})`),
    ...current.nics.filter((nic) => !next.nics.includes(nic)).map(({ mac }) => `NIC ${mac}`),
    ...current.hostDevices.filter((device) => !next.hostDevices.includes(device)).map((device) => `device ${device}`),
  ];
  const sizeOf = ({ memoryMiB, vcpus, onlineVcpus = vcpus }: VmDescription): string =>
    `${memoryText(memoryMiB)} and ${countText(onlineVcpus, "vCPU")}`;
  return [
    ...devices.map(
      (device) =>
        `the ${device} is missing after a restart, because it was attached without --config and is not in the stored definition`,
    ),
    ...(sizeOf(next) === sizeOf(current)
      ? []
      : [`the VM runs with ${sizeOf(current)}, but restarts with the ${sizeOf(next)} of its stored definition`]),
    // QEMU writes the bitmaps of checkpoints to the image only when it ends normally.
    ...(current.hasCheckpoints === true
      ? ["the VM's checkpoints do not survive a host failure, so its next backup must then be a full one"]
      : []),
  ];
}

/**
 * Returns the stored definition of a running VM, reduced to the disks, media, NICs, files and devices that the VM does not
 * use now. Undefined: the next start needs nothing else.
 */
export function neededAtNextStart({ isOff, current, stored }: VmParts): VmDescription | undefined {
  const next = stored.known ? stored.value?.description : undefined;
  if (isOff || next === undefined) return undefined;
  const added = <Item>(itemsOf: (vm: VmDescription) => readonly Item[], keyOf: (item: Item) => string): Item[] => {
    const used = new Set(itemsOf(current).map(keyOf));
    return itemsOf(next).filter((item) => !used.has(keyOf(item)));
  };
  const lists = {
    disks: added(
      ({ disks }) => disks.filter(({ backing }) => backing.kind !== "empty"),
      ({ backing }) => nameOf(backing),
    ),
    nics: added(
      ({ nics }) => nics,
      ({ network, bridge, device }) => network ?? bridge ?? device ?? "",
    ),
    hostFiles: added(
      ({ hostFiles }) => hostFiles,
      ({ path }) => path,
    ),
    hostDevices: added(({ hostDevices }) => hostDevices, String),
  };
  const references = added(
    ({ needs }) => needs?.references ?? [],
    ({ kind, value }) => `${kind} ${value}`,
  );
  const isSame = [...Object.values(lists), references].every((list) => list.length === 0);
  return isSame ? undefined : { ...next, ...lists, needs: next.needs && { ...next.needs, references } };
}
