/** Checks and predicts a migration in the cluster of a manager. */
import { indexFabric } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import {
  acceptBlocks,
  checkManagedMove,
  checkManagedNetwork,
  memoryPathBps,
  predictManagedMove,
  checkFollower,
  checkManagedDisks,
  copiedBytes,
  groupChecks,
  haPartners,
  managedCpuChecks,
} from "@trunkline/migration";
import { TrunklineError, holdsMemory } from "@trunkline/model";
import type { ManagedVm, ManagerReading, MoveRequest, CheckResult, HostName } from "@trunkline/model";
import { managedError } from "@trunkline/ports";
import type { Journal, ManagedCluster } from "@trunkline/ports";
import type { ManagedCopy, NodeTests } from "@trunkline/migration";
import { evpnMoves } from "../../facts/network/evpn-moves.ts";
import type { TaggedVm } from "../../facts/network/evpn-moves.ts";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import { readEvpnTables } from "../../network/evpn-tables.ts";
import { askManagedFabric } from "../../network/fabric-view.ts";
import type { FabricAnswer } from "../../plane/control-plane.ts";
import { checkPlacement } from "../check-placement.ts";
import type { JudgedMove, MoveContext } from "../judged-move.ts";
import { nodeTests, testedCluster } from "../../knowledge/tested-clusters.ts";
import { testNodesFor, testNodesOnce } from "../../readiness/test-nodes.ts";
import type { TestedCluster } from "../../knowledge/tested-clusters.ts";

const limits = {
  /** Finished migrations of the source from which the rate is learned. */
  earlierMoves: 20,
  precheckMs: 15_000,
} as const;

export interface JudgedManagedMove extends Pick<
  JudgedMove,
  "request" | "checks" | "predicted" | "network" | "blockedForMs"
> {
  readonly fabric: Fabric;
  readonly vm: ManagedVm;
}

/** @throws manager.unknown if the manager was removed. */
export function clusterOfMove(world: InformedWorld, { manager, vmName }: MoveRequest): ManagedCluster {
  const cluster = world.managedClusters?.().find(({ added }) => added.name === manager?.name);
  if (cluster !== undefined) return cluster;
  throw new TrunklineError("manager.unknown", `the manager ${manager?.name ?? ""} of ${vmName} was removed`);
}

/** The moves of a plan share one fabric. */
const fabrics = new WeakMap<object, WeakMap<ManagerReading, Promise<FabricAnswer>>>();

/** @throws vm.unknown, manager.unknown, manager.unreachable, host.managed. */
export async function judgeManagedMove(
  world: InformedWorld,
  journal: Journal,
  asked: MoveRequest,
  context: Pick<MoveContext, "snapshot" | "alongside" | "planned" | "shareBps" | "planView">,
  signal: AbortSignal,
): Promise<JudgedManagedMove> {
  const cluster = clusterOfMove(world, asked);
  const { added, reading, silence } = cluster;
  const { snapshot, planView } = context;
  const { target } = asked;
  if (reading === undefined)
    throw new TrunklineError(
      "manager.unreachable",
      `${added.name} has not been read: ${silence?.why ?? "no answer yet"}`,
    );
  const vm = reading.vms.find(({ id }) => id === asked.vm);
  if (vm === undefined) throw new TrunklineError("vm.unknown", `${added.name} no longer has the VM ${asked.vmName}`);
  if (vm.power === "shutoff" && asked.allowOffline === true)
    throw managedError(cluster, vm.name, "migrations of VMs that are off");

  const shared = (planView && fabrics.get(planView)) ?? new WeakMap<ManagerReading, Promise<FabricAnswer>>();
  const freshAt = planView === undefined ? [vm.host, target] : [];
  const fabricAnswer = shared.get(reading) ?? askManagedFabric(world, snapshot, { reading, freshAt }, signal);
  if (planView !== undefined) fabrics.set(planView, shared.set(reading, fabricAnswer));
  const others = context.alongside.filter((other) => other.vm !== vm.id);
  const arrivals = others.filter((other) => other.target === target);
  const partners = haPartners(reading, vm);
  const followers = partners.filter(({ host }) => host !== target);
  const group = [vm, ...followers];
  const { checks: ofEquipment, copies } = checkEquipment(reading, group, asked, arrivals);
  const timeout = AbortSignal.any([signal, world.clock.deadline(limits.precheckMs)]);
  const keys = [vm, ...partners].map(({ key }) => key);
  const precheck = async (guest: ManagedVm): Promise<readonly CheckResult[]> => {
    const own = ofEquipment.get(guest) ?? [];
    if (silence !== undefined || guest.isContainer === true) return own;
    // Local disks that already block need not be reported by the manager again.
    const copiesDisks =
      copies.has(guest) ||
      own.some(
        ({ rule, severity, subject }) => rule === "disk-reachable" && severity === "block" && subject === guest.name,
      );
    const move = {
      vm: guest.key,
      source: guest.host,
      target,
      partners: keys,
      copiesDisks,
      targetStorage: asked.storage?.[0]?.to,
    };
    return [...(await cluster.manager().precheck(move, timeout)), ...own];
  };
  const nodes = testedCluster(cluster);
  const [{ fabric, documentProblem }, [verdict = [], ...verdicts], earlier, tests] = await Promise.all([
    fabricAnswer,
    Promise.all(group.map(precheck)),
    journal.pageMoves({ host: vm.host, isOver: true, limit: limits.earlierMoves }),
    nodes && packetTests(world, nodes, { guests: group, target, isPlanned: planView !== undefined }, signal),
  ]);

  const disks = [...copies.values()].flat();

  const limitBps = context.shareBps ?? asked.maxRateBps;
  const rateBps = vm.isHaManaged ? undefined : limitBps;
  const predicted = predictManagedMove({
    vm: memoryOf(vm, followers),
    diskBytes: copiedBytes(disks),
    limitBps: rateBps,
    pathBps: memoryPathBps(fabric, vm.host, target),
    earlier: earlier.flatMap(({ request, report }) =>
      request.source === vm.host && showsRate(request) && report?.outcome === "completed"
        ? (report.measured ?? [])
        : [],
    ),
  });
  const arriving = [
    ...arrivals,
    ...arrivals.flatMap(({ manager }) => manager?.partners ?? []),
    ...followers.map(arrivalOf(target)),
  ];
  const arrivingMiB = [...new Map(arriving.map((one) => [one.vm, one.memoryMiB]))].reduce(
    (sum, [id, memoryMiB]) => sum + (id === vm.id ? 0 : memoryMiB),
    0,
  );
  const facts = {
    reading,
    vm,
    target,
    fabric,
    fabricProblem: documentProblem,
    tests,
    silence: silence?.why,
    arrivingMiB,
    limitBps,
  };
  const { checks: ofNetwork, network } = checkManagedNetwork(facts, predicted.bytes);
  const counted = await evpnMoves(
    world,
    { vm: taggedNics(fabric, vm), fabric, source: vm.host, target },
    async (macs) => await readEvpnTables(world.evpnSwitches?.() ?? [], macs, signal),
  );
  const placementOf = (guest: ManagedVm): readonly CheckResult[] => {
    const carried = group.filter((other) => other !== guest).map(arrivalOf(target));
    return checkPlacement(context, { vm: guest, target, request: asked, carried });
  };
  const ofFollowers = followers.flatMap((follower, at) => {
    const own = { ...facts, vm: follower };
    return checkFollower(own, vm, [
      ...(verdicts[at] ?? []),
      ...checkManagedNetwork(own, 0).checks,
      ...placementOf(follower).filter(({ subject }) => subject !== target),
    ]);
  });
  const found = checkManagedMove(facts, [
    ...verdict,
    ...ofNetwork,
    ...counted.checks,
    ...placementOf(vm),
    ...groupChecks(vm, followers, target),
    ...ofFollowers,
  ]);
  const checks = acceptBlocks(found, asked, asked.asked.by);
  const isBlockedByCount = checks.every(({ rule, severity }) => severity !== "block" || rule === "evpn-moves");
  const request: MoveRequest = {
    ...asked,
    source: vm.host,
    memoryMiB: vm.memoryMiB,
    ...(vm.power === "paused" && { guest: "paused" }),
    manager: {
      name: added.name,
      vm: vm.key,
      isHaManaged: vm.isHaManaged,
      ...(rateBps !== undefined && { rateBps }),
      ...(copies.size > 0 && { disks }),
      ...(partners.length > 0 && {
        partners: partners.map(({ id, key, name, host: source, memoryMiB }) => ({
          vm: id,
          key,
          name,
          source,
          memoryMiB,
        })),
      }),
    },
  };
  const blockedForMs = isBlockedByCount ? counted.blockedForMs : undefined;
  return { request, vm, fabric, checks, predicted, network, blockedForMs };
}

/** A plan uses the last test of all nodes. A single migration gets a new one. */
async function packetTests(
  world: InformedWorld,
  nodes: TestedCluster,
  move: { readonly guests: readonly ManagedVm[]; readonly target: HostName; readonly isPlanned: boolean },
  signal: AbortSignal,
): Promise<NodeTests> {
  const since = world.clock.timestamp();
  await (move.isPlanned ? testNodesOnce(world, nodes, signal) : testNodesFor(world, nodes, move, signal));
  return nodeTests(world, nodes, move.isPlanned ? undefined : since);
}

const arrivalOf = (target: HostName) => (guest: ManagedVm) => ({
  vm: guest.id,
  target,
  memoryMiB: holdsMemory(guest) ? guest.memoryMiB : 0,
});

/** The manager reports only the memory that one VM has sent. */
const showsRate = ({ manager }: MoveRequest): boolean =>
  (manager?.rateBps ?? manager?.disks ?? manager?.partners) === undefined;

const memoryOf = (vm: ManagedVm, followers: readonly ManagedVm[]): ManagedVm =>
  followers.filter(holdsMemory).reduce(
    (sum, { memoryMiB, memoryInUseMiB }) => ({
      ...sum,
      memoryMiB: sum.memoryMiB + memoryMiB,
      memoryInUseMiB: sum.memoryInUseMiB && memoryInUseMiB && sum.memoryInUseMiB + memoryInUseMiB,
    }),
    vm,
  );

/** Checks the processors and disks of guests that move together. `copies` has those whose disks may be copied. */
export function checkEquipment(
  reading: ManagerReading,
  group: readonly ManagedVm[],
  asked: Pick<MoveRequest, "target" | "copyStorage" | "storage">,
  arrivals: readonly MoveRequest[],
) {
  const checks = new Map<ManagedVm, readonly CheckResult[]>();
  const copies = new Map<ManagedVm, readonly ManagedCopy[]>();
  // A migration that was admitted a moment ago has not been checked yet, so its request lacks the disks.
  const underWay = arrivals.flatMap((other): readonly ManagedCopy[] => {
    const unchecked = reading.vms.filter((vm) => vm.id === other.vm && !group.includes(vm));
    return other.manager?.disks ?? [...checkEquipment(reading, unchecked, other, []).copies.values()].flat();
  });
  for (const vm of group) {
    const [source, target] = [vm.host, asked.target].map((name) => reading.hosts.find((host) => host.name === name));
    if (source === undefined || target === undefined) continue;
    const arriving = [underWay, ...copies.values()].flat();
    const disks = checkManagedDisks({
      vm,
      source,
      target,
      arriving,
      isCopyRequested: asked.copyStorage !== undefined,
      targetStorage: asked.storage?.[0]?.to,
    });
    checks.set(vm, [...disks.checks, ...(holdsMemory(vm) ? managedCpuChecks(vm, source, target) : [])]);
    if (disks.copies !== undefined) copies.set(vm, disks.copies);
  }
  return { checks, copies };
}

/** Returns the NICs whose address and VLAN are known. */
export function taggedNics(fabric: Fabric, { name, host }: ManagedVm): TaggedVm {
  const index = indexFabric(fabric);
  const nics = (index.endpoint(name)?.nics ?? []).flatMap(({ mac, segment }) => {
    const vlan = index.vlanOf(segment, host);
    return mac === undefined || vlan === undefined ? [] : [{ mac, vlans: [vlan] }];
  });
  return { name, nics };
}
