import { holdsMemory } from "@trunkline/model";
import type { HostObservation, PoolStatus, PoolUse, ResourcePool, Snapshot, VmObservation } from "@trunkline/model";
import { sumOf } from "../sum-of.ts";
import { entitlementsOf } from "./entitlement.ts";
import type { Asking, Entitlements } from "./entitlement.ts";
import { reservedBy } from "./reserve.ts";
import type { Resource } from "./shares.ts";

/** Capacity of all hosts that have ever reported it, including hosts that sleep or are in maintenance. */
export const capacityOf = (hosts: readonly HostObservation[]): Readonly<Record<Resource, number>> => ({
  cpu: sumOf(hosts, ({ figures }) => figures?.cpuThreads ?? 0),
  memory: sumOf(hosts, ({ figures }) => figures?.memoryMiB ?? 0),
});

export function poolStatusesOf({
  pools = [],
  hosts,
  vms,
}: Pick<Snapshot, "pools" | "hosts" | "vms">): readonly PoolStatus[] {
  const running = [...new Map(vms.filter(holdsMemory).map((vm) => [vm.id, vm])).values()];
  const capacity = capacityOf(hosts);
  const useOf = (resource: Resource): ((pool: ResourcePool) => PoolUse) => {
    const asking = running.map((vm) => askingOf(vm, resource));
    const due = entitlementsOf(pools, asking, capacity[resource], resource);
    const demands = new Map(asking.map(({ id, demand }) => [id, demand]));
    return (pool) => poolUse(pool, pools, resource, { due, demandOf: (vm) => demands.get(vm.id) ?? 0 });
  };
  const [cpu, memory] = [useOf("cpu"), useOf("memory")];
  return pools.map((pool) => ({ pool, cpu: cpu(pool), memory: memory(pool) }));
}

function poolUse(
  pool: ResourcePool,
  pools: readonly ResourcePool[],
  resource: Resource,
  { due, demandOf }: { readonly due: Entitlements; readonly demandOf: (vm: ResourcePool["vms"][number]) => number },
): PoolUse {
  const demandIn = ({ name, vms }: ResourcePool): number =>
    sumOf(vms, demandOf) +
    sumOf(
      pools.filter(({ parent }) => parent === name),
      demandIn,
    );
  return {
    reserved: reservedBy(pool, pools, resource),
    demand: demandIn(pool),
    entitlement: due.pools.get(pool.name) ?? 0,
  };
}

/** An unknown CPU use counts as full use. Memory is always needed as a whole. */
function askingOf({ id, vcpus, cpuUsedRatio, memoryMiB }: VmObservation, resource: Resource): Asking {
  if (resource === "memory") return { id, size: memoryMiB, demand: memoryMiB };
  return { id, size: vcpus, demand: vcpus * (cpuUsedRatio ?? 1) };
}
