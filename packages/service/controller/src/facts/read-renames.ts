/** Reads the facts for `planRenames`. Asks no host if neither the request nor the two hosts have other names. */
import { known, planRenames } from "@trunkline/migration";
import type { PlannedRenames, RequestedNames } from "@trunkline/migration";
import { hasOwnNames, isSameImageName, namesOfHost } from "@trunkline/model";
import type { BackedUpVm, DiskBacking, HostName, NamedParts, VmDescription } from "@trunkline/model";
import { tryRead } from "../concurrency/try-read.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { networkingOf } from "../network/host-bridges.ts";
import type { StartedReading } from "../network/host-bridges.ts";
import { readFabric } from "../network/read-fabric.ts";
import { nameOf, pathOf } from "./disks/disk-identity.ts";
import type { VmParts } from "./vm-parts.ts";

interface RenameQuestion {
  readonly source: HostName;
  readonly target: HostName;
  readonly requested?: RequestedNames | undefined;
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
  const locate = async (volume: DiskBacking): Promise<string | undefined> => {
    const path = await pathOf(world.files(question.source), volume, signal);
    return typeof path === "string" ? path : undefined;
  };
  return await plan(world, question, { vm: current, others, locate }, signal);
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
  const locate = async (volume: DiskBacking) =>
    identified.find(({ backing }) => isSameImageName(backing, volume))?.path;
  return await plan(world, question, { vm, others, locate }, signal);
}

const mayRename = (
  { inventory }: Pick<InformedWorld, "inventory">,
  { source, target, requested }: RenameQuestion,
): boolean =>
  source !== target &&
  ((requested?.networks ?? requested?.storage) !== undefined ||
    [source, target].some((host) => hasOwnNames(namesOfHost(inventory, host))));

interface WholeVm {
  readonly vm: VmDescription;
  readonly others: readonly NamedParts[];
  /** Returns the path of a volume on the source. */
  readonly locate: (volume: DiskBacking) => Promise<string | undefined>;
}

async function plan(
  world: InformedWorld,
  { source, target, requested = {}, reading }: RenameQuestion,
  { vm, others, locate }: WholeVm,
  signal: AbortSignal,
): Promise<PlannedRenames> {
  const parts = [...others, partsNamedBy(vm)];
  const named = [...new Map(parts.flatMap(({ images }) => images).map((image) => [nameOf(image), image])).values()];
  const needsPools = requested.storage !== undefined || named.some(({ kind }) => kind === "volume");
  const listed = needsPools ? world.hypervisor(target).storagePools?.(signal, "none") : undefined;
  const [networking, pools, ...located] = await Promise.all([
    networkingOf(world, target, reading ?? readFabric(world, signal, { down: new Set([source]) }), signal),
    listed === undefined ? known([]) : tryRead(listed),
    ...named.map(async (image) => {
      const path = image.kind === "volume" ? await locate(image) : "path" in image ? image.path : undefined;
      return path === undefined ? [] : [{ image, path }];
    }),
  ]);
  return planRenames({
    vm,
    target,
    requested,
    sourceNames: namesOfHost(world.inventory, source),
    targetNames: namesOfHost(world.inventory, target),
    nics: parts.flatMap(({ nics }) => nics),
    images: located.flat(),
    networking,
    pools,
  });
}

const partsNamedBy = ({ nics, disks }: VmDescription): NamedParts => ({
  nics,
  images: disks.flatMap(({ backing, backingChain = [] }) => [backing, ...backingChain]),
});
