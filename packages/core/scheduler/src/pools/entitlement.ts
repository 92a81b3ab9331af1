/**
 * Calculates how much of one resource each VM and each pool is entitled to. The capacity is divided among pools and VMs
 * at the top, and the part of each pool among its members. Pure.
 *
 * INVARIANTS
 * - No VM gets more than its demand or its limit, and all together get no more than the capacity.
 * - Reservations are met up to the demand, if all of them passed the check in reserve.ts.
 */
import type { ResourcePool, VmId } from "@trunkline/model";
import { sumOf } from "../sum-of.ts";
import { divide } from "./divide.ts";
import type { Claimant } from "./divide.ts";
import { sharesOf, defaultClaim } from "./shares.ts";
import type { Resource } from "./shares.ts";

export interface Asking {
  readonly id: VmId;
  /** vCPUs or MiB of the VM. The value of its share level depends on this. */
  readonly size: number;
  readonly demand: number;
}

export interface Entitlements {
  readonly vms: ReadonlyMap<VmId, number>;
  readonly pools: ReadonlyMap<string, number>;
}

interface Node extends Claimant {
  readonly members: readonly Node[];
  readonly onPart: (part: number) => void;
}

/** @param pools a tree by `parent`. VMs without a pool are at the top. */
export function entitlementsOf(
  pools: readonly ResourcePool[],
  asking: readonly Asking[],
  capacity: number,
  resource: Resource,
): Entitlements {
  const [ofVms, ofPools] = [new Map<VmId, number>(), new Map<string, number>()];
  const known = new Map(asking.map((vm) => [vm.id, vm]));
  const vmNode = (vm: Asking, claim = defaultClaim): Node => {
    const most = Math.min(vm.demand, claim.limit ?? Infinity);
    const shares = sharesOf(claim, resource, vm.size);
    const onPart = (part: number): void => void ofVms.set(vm.id, part);
    return { shares, least: Math.min(claim.reservation, most), most, members: [], onPart };
  };
  const poolNode = (pool: ResourcePool): Node => {
    const members = [
      ...pool.vms.flatMap((member) => {
        const vm = known.get(member.id);
        return vm === undefined ? [] : [vmNode(vm, member[resource])];
      }),
      ...pools.filter(({ parent }) => parent === pool.name).map(poolNode),
    ];
    const claim = pool[resource];
    const most = Math.min(
      sumOf(members, (member) => member.most),
      claim.limit ?? Infinity,
    );
    const kept = Math.max(
      claim.reservation,
      sumOf(members, (member) => member.least),
    );
    const onPart = (part: number): void => void ofPools.set(pool.name, part);
    return { shares: sharesOf(claim, resource), least: Math.min(kept, most), most, members, onPart };
  };
  const pooled = new Set(pools.flatMap(({ vms }) => vms.map(({ id }) => id)));
  const top = [
    ...pools.filter(({ parent }) => parent === null).map(poolNode),
    ...asking.filter(({ id }) => !pooled.has(id)).map((vm) => vmNode(vm)),
  ];
  handOut(capacity, top);
  return { vms: ofVms, pools: ofPools };
}

function handOut(amount: number, nodes: readonly Node[]): void {
  const parts = divide(amount, nodes);
  for (const [index, { members, onPart }] of nodes.entries()) {
    const part = parts[index] ?? 0;
    onPart(part);
    if (members.length > 0) handOut(part, members);
  }
}
