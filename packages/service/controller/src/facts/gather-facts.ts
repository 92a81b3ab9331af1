import { isDeepStrictEqual } from "node:util";
import { known, unknown, withArrivingNics } from "@trunkline/migration";
import type {
  DiskProof,
  Known,
  MigrationNetworkFacts,
  MoveFacts,
  PlannedRenames,
  RequestedNames,
  StreamFacts,
} from "@trunkline/migration";
import { TrunklineError, remembered } from "@trunkline/model";
import type {
  DomainState,
  HostFacts,
  HostName,
  MoveDriver,
  MoveRequest,
  StorageCopy,
  VmDescription,
  VmId,
  VmSummary,
} from "@trunkline/model";
import type { Hypervisor, World } from "@trunkline/ports";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { compareCpu } from "./host/compare-cpu.ts";
import { tryDisk } from "./disks/disk-proofs.ts";
import { PoolProofs } from "./disks/pool-proofs.ts";
import { fabricNow } from "../network/fabric-now.ts";
import type { Placements } from "../network/fabric-now.ts";
import { hostNeedsFound } from "./host/host-needs.ts";
import { hostSettings } from "./host/host-settings.ts";
import { readingOnce } from "./host/read-once.ts";
import { inspectDisks } from "./disks/local-disks.ts";
import type { LateFacts } from "./network/inspect-nics.ts";
import { overNetwork, testMigrationPath } from "./network/migration-path.ts";
import type { StoredDisks } from "./disks/local-disks.ts";
import { usersOfVariables } from "./disks/disk-users.ts";
import { namedImages } from "./disks/host-images.ts";
import { inspectNics } from "./network/inspect-nics.ts";
import type { PlanView } from "./network/plan-network.ts";
import { readFabric } from "../network/read-fabric.ts";
import { readLinuxHosts } from "../network/read-hosts.ts";
import { inspectSnapshots } from "./disks/inspect-snapshots.ts";
import { tryRead } from "../concurrency/try-read.ts";
import { inspectNextStart } from "./next-start.ts";
import { asItWouldStart, lostInRestart, readVmParts, unstoredDisks } from "./vm-parts.ts";
import type { VmParts } from "./vm-parts.ts";
import type { PacketTests } from "./network/packet-tests.ts";
import { readRenames } from "./read-renames.ts";

const limits = {
  /** Attempts to read a VM's state from a host that answers other queries. */
  observeTries: 4,
} as const;

export interface MoveQuestion {
  readonly vm: VmSummary;
  readonly target: HostName;
  readonly driver: MoveDriver;
  readonly copyStorage?: { readonly copy: StorageCopy; readonly records: StoredDisks };
  readonly requested?: RequestedNames | undefined;
  readonly stream?: StreamFacts;
  readonly alongside: readonly MoveRequest[];
  readonly placements: Placements;
  readonly vlanProofs: PacketTests;
  readonly planView?: PlanView;
  /** The evacuation or batch of the migration. */
  readonly task?: string | undefined;
  readonly mayListenLate?: boolean;
  /** The facts predict a restart after a failure of the VM's host. */
  readonly isForRestart?: boolean;
  readonly memoryOvercommit?: number | undefined;
  /** Stored data of the VM, set if its host does not answer. */
  readonly kept?: {
    readonly description: VmDescription;
    readonly planned: PlannedRenames;
    readonly disks: Promise<readonly DiskProof[]>;
    readonly lostInRestart?: readonly string[] | undefined;
  };
}

export async function gatherFacts(
  world: InformedWorld,
  spec: MoveQuestion,
  signal: AbortSignal,
): Promise<MoveFacts & LateFacts> {
  const sourceName = spec.vm.host;
  // A host that does not answer may be missing in the inventory.
  const source = spec.kept === undefined ? world.hypervisor(sourceName) : undefined;
  const target = world.hypervisor(spec.target);
  const { kept } = spec;
  const silence = `${sourceName} does not answer`;
  const answering = [kept === undefined ? sourceName : undefined, spec.target] as const;
  const once = readingOnce(world, spec.planView?.settings ?? spec.task);
  const sourceFiles = kept === undefined ? once.files(sourceName) : undefined;
  const seen = kept === undefined ? spec.planView?.described.get(spec.vm.id) : undefined;
  const switches = spec.planView?.reading ?? readFabric(world, signal, { freshAt: [sourceName, spec.target] });
  const running = descriptionOf(spec.vm, kept?.description ?? seen, source, signal);
  const allParts = running.then(async (vm) =>
    kept === undefined ? await partsOf(world, spec, vm, signal) : undefined,
  );
  const readParts =
    spec.isForRestart === true ? allParts.then((all) => all && { ...all, current: asItWouldStart(all) }) : allParts;
  const described =
    spec.isForRestart === true ? readParts.then(async (all) => all?.current ?? (await running)) : running;
  const { requested, copyStorage } = spec;
  const ends = { source: sourceName, target: spec.target, requested, records: copyStorage?.records, reading: switches };
  const planned =
    kept === undefined ? readRenames(world, ends, async () => await readParts, signal) : Promise.resolve(kept.planned);
  // The test of the VLANs takes longest, so it starts first.
  const nicFacts = inspectNics(
    world,
    {
      vm: described,
      source: sourceName,
      target: spec.target,
      reading: switches,
      renames: planned.then(({ renames }) => renames),
      vlanProofs: spec.vlanProofs,
      mayListenLate: spec.mayListenLate,
      isPlanned: spec.planView !== undefined,
      ...(kept === undefined ? {} : { sourceIsSilent: silence }),
    },
    signal,
  );
  // Prevents an unhandled rejection if `described` fails first.
  nicFacts.catch(() => undefined);
  const [parts, whole, plain, { renames, places, checks: renameChecks }] = await Promise.all([
    readParts,
    allParts,
    described,
    planned,
  ]);
  const vm = parts?.current ?? plain;

  const frozen =
    vm.hasAgent === true && spec.vm.power === "running" ? source?.isGuestFrozen?.(vm.id, signal) : undefined;
  const isGuestFrozen = frozen && tryRead(frozen);
  const pools = source === undefined || spec.isForRestart === true ? undefined : new PoolProofs(source, target);
  const access = { source: sourceFiles, target: once.files(spec.target), pools };
  const [
    sourceState,
    targetState,
    sourceHost,
    targetHost,
    offer,
    cpu,
    reading,
    document,
    disks,
    hostNeeds,
    pathToTarget,
    nics,
    equipment,
    settings,
    snapshots,
    nextStart,
    variablesUsers,
    emulator,
  ] = await Promise.all([
    source === undefined ? ({ kind: "unreachable", why: silence } as const) : observeOn(source, vm.id, signal),
    observeOn(target, vm.id, signal),
    source === undefined ? unknown(silence) : once.earlierFacts(sourceName, signal),
    hostFactsOf(target, spec.planView, signal),
    tryRead(target.offers(vm.arch, signal)),
    compareCpu(world, [source, target], vm, signal, spec.planView),
    switches,
    spec.planView?.document ?? tryRead(world.fabricDocument()),
    kept?.disks ?? Promise.all(vm.disks.map(async (disk) => await tryDisk(access, disk, signal, renames))),
    hostNeedsFound(world, answering, vm, signal),
    kept === undefined ? pathOf(once, spec, signal) : noMigrationNetwork(silence),
    nicFacts,
    tryRead(target.equipment(vm, signal)),
    hostSettings(once, answering, vm, spec.stream, signal, renames),
    parts === undefined || vm.snapshotCount === 0 ? undefined : inspectSnapshots(parts, access, signal, renames),
    parts && inspectNextStart(world, parts, [sourceName, spec.target], signal, renames),
    variablesUsersOf(world, spec, vm, signal),
    spec.vm.power === "shutoff" ? undefined : emulatorOf(source, vm, signal),
  ]);

  const copies = { vm, summary: spec.vm, renames, places, target: spec.target, alongside: spec.alongside };
  const storage = copyStorage && (await inspectDisks(world, { ...copyStorage, ...copies }, signal));
  const targetInventory = hostOf(world, spec.target);
  const budget = targetInventory?.memoryMiB;
  const over = overNetwork(document.known ? document.value : undefined, world.inventory, pathToTarget);
  const isMainNetwork = over.inventory === world.inventory;
  const drawn = spec.planView?.described.get(vm.id);
  const isDrawn = kept === undefined ? drawn !== undefined : isDeepStrictEqual(drawn?.nics, vm.nics);
  const shared = isMainNetwork && isDrawn ? spec.planView?.fabric : undefined;
  const placed = new Set(targetHost.known ? targetHost.value.vms.map((other) => other.id) : []);
  const facts: MoveFacts & LateFacts = {
    vm,
    source: sourceName,
    target: spec.target,
    driver: spec.driver,
    renames,
    renameChecks,
    requestedNetworks: spec.requested?.networks,
    inventory: world.inventory,
    manageVmsOf: world.inventory.manageVmsOf ?? [],
    sourceState,
    targetState,
    emulator,
    sourceHost:
      sourceHost.known && emulator?.known === true
        ? known({ ...sourceHost.value, hypervisorVersion: emulator.value.version })
        : sourceHost,
    targetHost,
    targetMachines: offer,
    cpu,
    targetMemoryMiB:
      budget === undefined ? (targetHost.known ? known(targetHost.value.memoryMiB) : targetHost) : known(budget),
    memoryOvercommit: spec.memoryOvercommit,
    isGuestFrozen: await isGuestFrozen,
    // The target already lists the VM of a move whose copy has begun.
    inFlight: spec.alongside
      .filter((other) => other.target === spec.target && other.vm !== vm.id && !placed.has(other.vm))
      .map(({ vmName, memoryMiB }) => ({ vmName, memoryMiB })),
    disks,
    storage,
    variablesUsers,
    snapshots,
    images: parts?.images,
    nextStart,
    lostInRestart: whole === undefined ? kept?.lostInRestart : lostInRestart(whole),
    unstoredDisks: whole && unstoredDisks(whole).map((disk) => disk.target),
    ...hostNeeds,
    equipment,
    stream: spec.stream,
    settings,
    fabric:
      shared ??
      fabricNow({
        ...over,
        reading,
        placements: { ...spec.placements, get: (name) => (name === vm.name ? sourceName : spec.placements.get(name)) },
        vms: [vm],
        hosts: await readLinuxHosts(
          world,
          kept === undefined ? [sourceName, spec.target] : [spec.target],
          switches,
          signal,
        ),
      }),
    ...(document.known ? {} : { fabricProblem: document.why }),
    migrationNetwork: pathToTarget,
    ...nics,
  };
  return { ...facts, fabric: withArrivingNics(facts.fabric, facts) };
}

async function descriptionOf(
  { id, name, host }: VmSummary,
  stored: VmDescription | undefined,
  source: Hypervisor | undefined,
  signal: AbortSignal,
): Promise<VmDescription> {
  const vm = stored ?? (await source?.describeVm(id, signal));
  if (vm === undefined) throw new TrunklineError("vm.unknown", `${name} left ${host} while its data was being read`);
  return vm;
}

/** A plan lists the VMs of each host once. It asks a host again only after a failure. */
async function hostFactsOf(
  host: Hypervisor,
  planView: PlanView | undefined,
  signal: AbortSignal,
): Promise<Known<HostFacts>> {
  const read = async () => await tryRead(host.facts(signal));
  const facts = await (planView?.hosts === undefined ? read() : remembered(planView.hosts, host.host, read));
  if (!facts.known) planView?.hosts?.delete(host.host);
  return facts;
}

/** A plan tests the path between two hosts once. */
async function pathOf(
  world: InformedWorld,
  { vm, target, alongside, planView }: MoveQuestion,
  signal: AbortSignal,
): Promise<MigrationNetworkFacts> {
  const test = async () => await testMigrationPath(world, [vm.host, target], alongside, signal);
  return await (planView?.paths === undefined ? test() : remembered(planView.paths, `${vm.host} ${target}`, test));
}

/** A plan reads the parts of a VM once for all targets. */
async function partsOf(
  world: InformedWorld,
  { vm, copyStorage, planView }: MoveQuestion,
  described: VmDescription,
  signal: AbortSignal,
): Promise<VmParts | undefined> {
  const copies = copyStorage !== undefined;
  const key = `${vm.id} ${vm.power} ${copies}`;
  const parts =
    planView?.parts?.get(key) ??
    readVmParts(world, { vm, described, readsImage: copies ? () => true : undefined }, signal);
  planView?.parts?.set(key, parts);
  return await parts;
}

/** Retries while the host answers other queries, because a busy VM delays only its own queries. */
async function observeOn(host: Hypervisor, vm: VmId, signal: AbortSignal): Promise<DomainState> {
  let domainState = await host.domainState(vm, signal);
  for (let tries = 1; domainState.kind === "unreachable" && tries < limits.observeTries; tries += 1) {
    if (!(await tryRead(host.facts(signal))).known) break;
    domainState = await host.domainState(vm, signal);
  }
  return domainState;
}

const hostOf = (world: InformedWorld, name: HostName): World["inventory"]["hosts"][number] | undefined =>
  world.inventory.hosts.find((host) => host.name === name);

/** A plan describes each VM once, and so asks its QEMU once for all targets. */
const emulators = new WeakMap<VmDescription, Promise<MoveFacts["emulator"]>>();

async function emulatorOf(
  source: Hypervisor | undefined,
  vm: VmDescription,
  signal: AbortSignal,
): Promise<MoveFacts["emulator"]> {
  if (source?.runningEmulator === undefined || vm.job !== "none") return undefined;
  const answer = emulators.get(vm) ?? tryRead(source.runningEmulator(vm.id, signal));
  emulators.set(vm, answer);
  return await answer;
}

const noMigrationNetwork = (why: string): MigrationNetworkFacts => ({
  sourceAddress: undefined,
  targetAddress: undefined,
  vlan: undefined,
  reaches: unknown(why),
});

async function variablesUsersOf(
  world: InformedWorld,
  { target: host, planView }: MoveQuestion,
  { id, variablesPath: path }: VmDescription,
  signal: AbortSignal,
): Promise<MoveFacts["variablesUsers"]> {
  if (path === undefined) return undefined;
  const read = async () => await namedImages(world, host, signal);
  const images = planView?.images === undefined ? read() : remembered(planView.images, host, read);
  return await usersOfVariables(world, { id, host, path }, images, signal);
}
