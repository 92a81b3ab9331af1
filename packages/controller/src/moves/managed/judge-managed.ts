/** Checks and predicts a migration in the cluster of a manager. */
import { indexFabric } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import {
  acceptBlocks,
  checkManagedMove,
  checkManagedNetwork,
  memoryTraffic,
  predictManagedMove,
} from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { ManagedVm, ManagerReading, MoveRequest } from "@trunkline/model";
import { managedError } from "@trunkline/ports";
import type { Journal, ManagedCluster, World } from "@trunkline/ports";
import { RuleIndex, whyHeld } from "@trunkline/scheduler";
import { evpnMoves } from "../../facts/evpn-moves.ts";
import type { TaggedVm } from "../../facts/evpn-moves.ts";
import { readEvpnTables } from "../../network/evpn-tables.ts";
import { askManagedFabric } from "../../network/fabric-view.ts";
import type { FabricAnswer } from "../../plane/control-plane.ts";
import { followersOf } from "../followers.ts";
import type { JudgedMove, MoveContext } from "../judged-move.ts";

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
export function clusterOfMove(world: World, { manager, vmName }: MoveRequest): ManagedCluster {
  const cluster = world.managedClusters?.().find(({ added }) => added.name === manager?.name);
  if (cluster !== undefined) return cluster;
  throw new TrunklineError("manager.unknown", `the manager ${manager?.name ?? ""} of ${vmName} was removed`);
}

/** The moves of a plan share one fabric. */
const fabrics = new WeakMap<object, WeakMap<ManagerReading, Promise<FabricAnswer>>>();

/** @throws vm.unknown, manager.unknown, manager.unreachable, host.managed. */
export async function judgeManagedMove(
  world: World,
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
  const move = { vm: vm.key, source: vm.host, target };
  const timeout = AbortSignal.any([signal, world.clock.deadline(limits.precheckMs)]);
  const [{ fabric, documentProblem }, verdict, earlier] = await Promise.all([
    fabricAnswer,
    silence === undefined ? cluster.manager().precheck(move, timeout) : [],
    journal.pageMoves({ host: vm.host, isOver: true, limit: limits.earlierMoves }),
  ]);

  const index = indexFabric(fabric);
  const limitBps = context.shareBps ?? asked.maxRateBps;
  const rateBps = vm.isHaManaged ? undefined : limitBps;
  const capacities = memoryTraffic(fabric, vm.host, target).flatMap(
    ({ link, from }) => index.linkFrom(link, from)?.capacityBps ?? [],
  );
  const predicted = predictManagedMove({
    vm,
    limitBps: rateBps,
    pathBps: capacities.length === 0 ? undefined : Math.min(...capacities),
    earlier: earlier.flatMap(({ request, report }) =>
      request.source === vm.host && request.manager?.rateBps === undefined && report?.outcome === "completed"
        ? (report.measured ?? [])
        : [],
    ),
  });
  const others = context.alongside.filter((other) => other.vm !== vm.id);
  const arrivingMiB = others.reduce((sum, other) => sum + (other.target === target ? other.memoryMiB : 0), 0);
  const facts = {
    reading,
    vm,
    target,
    fabric,
    fabricProblem: documentProblem,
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
  const rules = new RuleIndex(snapshot, [...followersOf(context, asked), ...others]);
  const host = snapshot.hosts.find(({ name }) => name === target);
  const held = host && whyHeld(host);
  const found = checkManagedMove(facts, [
    ...verdict,
    ...ofNetwork,
    ...counted.checks,
    ...rules.checks(vm, target, asked.asked.origin !== "operator"),
    ...(held === undefined ? [] : [held]),
  ]);
  const checks = acceptBlocks(found, asked.accept, asked.asked.by);
  const isBlockedByCount = checks.every(({ rule, severity }) => severity !== "block" || rule === "evpn-moves");
  const request: MoveRequest = {
    ...asked,
    source: vm.host,
    memoryMiB: vm.memoryMiB,
    ...(vm.power === "paused" && { guest: "paused" }),
    manager: { name: added.name, vm: vm.key, isHaManaged: vm.isHaManaged, ...(rateBps !== undefined && { rateBps }) },
  };
  const blockedForMs = isBlockedByCount ? counted.blockedForMs : undefined;
  return { request, vm, fabric, checks, predicted, network, blockedForMs };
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
