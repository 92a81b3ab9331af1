/**
 * Weight of each VM's CPU demand: its entitlement if all VMs are busy, divided by its part without pools. So shares,
 * limits and reservations matter only if CPUs are overcommitted. Pure.
 */
import type { ResourcePool, VmId, VmObservation } from "@trunkline/model";
import { sumOf } from "../sum-of.ts";
import { entitlementsOf } from "./entitlement.ts";

/**
 * @param threads of all hosts. @returns the weight of each VM; empty without pools, because then all VMs count the
 * same.
 */
export function demandWeightsOf(
  pools: readonly ResourcePool[],
  vms: readonly VmObservation[],
  threads: number,
): ReadonlyMap<VmId, number> {
  if (pools.length === 0) return new Map();
  const asking = vms.map(({ id, vcpus }) => ({ id, size: vcpus, demand: vcpus }));
  const due = entitlementsOf(pools, asking, threads, "cpu").vms;
  const part = Math.min(
    1,
    threads /
      Math.max(
        1,
        sumOf(vms, ({ vcpus }) => vcpus),
      ),
  );
  return new Map(vms.map(({ id, vcpus }) => [id, Math.max(minDemandWeight, (due.get(id) ?? 0) / (vcpus * part))]));
}

const minDemandWeight = 0.05;
