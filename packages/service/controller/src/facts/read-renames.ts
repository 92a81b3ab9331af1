/** Reads the facts for `planRenames`. Asks no host if nothing is copied, and no names of the request or hosts differ. */
import { planRenames } from "@trunkline/migration";
import type { PlannedRenames } from "@trunkline/migration";
import { hasOwnNames, isSameImageName, namesOfHost } from "@trunkline/model";
import type { BackedUpVm, DiskBacking, NamedParts, VmDescription } from "@trunkline/model";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { networkingOf } from "../network/host-bridges.ts";
import type { StartedReading } from "../network/host-bridges.ts";
import { readFabric } from "../network/read-fabric.ts";
import { readImageFacts } from "./disks/image-places.ts";
import type { ImageQuestion } from "./disks/image-places.ts";
import type { VmParts } from "./vm-parts.ts";

interface RenameQuestion extends Pick<ImageQuestion, "source" | "target" | "requested" | "records"> {
  readonly reading?: StartedReading | undefined;
}

const unchanged: PlannedRenames = { renames: undefined, checks: [] };

export async function readRenames(
  world: InformedWorld,
  question: RenameQuestion,
  read: () => Promise<VmParts | undefined>,
  signal: AbortSignal,
): Promise<PlannedRenames> {
  const parts = mayRename(world, question) ? await read() : undefined;
  if (parts === undefined) return unchanged;
  const { current, stored, snapshots } = parts;
  const others = [
    ...(stored.known && stored.value !== undefined ? [partsNamedBy(stored.value.description)] : []),
    ...(snapshots.known ? snapshots.value.flatMap(({ uses }) => uses ?? []) : []),
  ];
  return await plan(world, question, { vm: current, others }, signal);
}

/** For a start from the backup of a definition, which has the names of the host where it was read. Does not ask that host. */
export async function readRenamesOfBackup(
  world: InformedWorld,
  { host: source, description: vm, snapshots = [], disks = [], lastRun }: BackedUpVm,
  to: Pick<RenameQuestion, "target" | "reading">,
  signal: AbortSignal,
): Promise<PlannedRenames> {
  const question = { ...to, source };
  if (vm === undefined || !mayRename(world, question)) return unchanged;
  const identified = disks.flatMap(({ images }) => images);
  const images = [...identified.map(({ backing }) => backing), ...Object.values(lastRun?.inUse ?? {})];
  const others = [{ nics: [], images }, ...snapshots.flatMap(({ uses }) => uses ?? [])];
  const locate = (volume: DiskBacking) => identified.find(({ backing }) => isSameImageName(backing, volume))?.path;
  return await plan(world, question, { vm, others, locate }, signal);
}

const mayRename = (
  { inventory }: Pick<InformedWorld, "inventory">,
  { source, target, requested }: RenameQuestion,
): boolean =>
  source !== target &&
  ((requested?.networks ?? requested?.storage ?? requested?.copyStorage) !== undefined ||
    [source, target].some((host) => hasOwnNames(namesOfHost(inventory, host))));

interface WholeVm extends Pick<ImageQuestion, "vm" | "locate"> {
  readonly others: readonly NamedParts[];
}

async function plan(
  world: InformedWorld,
  question: RenameQuestion,
  { vm, others, locate }: WholeVm,
  signal: AbortSignal,
): Promise<PlannedRenames> {
  const { source, target, reading } = question;
  const [networking, facts] = await Promise.all([
    networkingOf(world, target, reading ?? readFabric(world, signal, { down: new Set([source]) }), signal),
    readImageFacts(world, { ...question, vm, locate, others: others.flatMap(({ images }) => images) }, signal),
  ]);
  return planRenames({ ...facts, nics: [...others.flatMap(({ nics }) => nics), ...vm.nics], networking });
}

const partsNamedBy = ({ nics, disks }: VmDescription): NamedParts => ({
  nics,
  images: disks.flatMap(({ backing, backingChain = [] }) => [backing, ...backingChain]),
});
