/**
 * Checks whether all reservations fit at once. A pool covers the reservations of its members. If it may expand, it
 * takes more from its parent, and at last from the cluster. Pure.
 */
import type { ResourcePool } from "@trunkline/model";
import { sumOf } from "../sum-of.ts";
import type { Resource } from "./shares.ts";

export interface Shortage {
  /** The pool; null: the cluster itself. */
  readonly pool: string | null;
  readonly resource: Resource;
  readonly reserved: number;
  readonly available: number;
}

export function reservedBy(pool: ResourcePool, pools: readonly ResourcePool[], resource: Resource): number {
  return Math.max(pool[resource].reservation, reservedWithin(pool, pools, resource));
}

/**
 * @param capacity of the whole cluster. @returns each pool whose members reserve more than is available, and the
 * cluster if it is too small.
 */
export function shortagesOf(
  pools: readonly ResourcePool[],
  capacity: Readonly<Record<Resource, number>>,
): readonly Shortage[] {
  return resources.flatMap((resource) => {
    const short = pools.flatMap((pool): readonly Shortage[] => {
      const { reservation, limit } = pool[resource];
      const reserved = reservedWithin(pool, pools, resource);
      const available = Math.min(pool.isExpandable ? Infinity : reservation, limit ?? Infinity);
      return reserved > available ? [{ pool: pool.name, resource, reserved, available }] : [];
    });
    const top = pools.filter(({ parent }) => parent === null);
    const reserved = sumOf(top, (pool) => reservedBy(pool, pools, resource));
    const available = capacity[resource];
    return reserved > available ? [...short, { pool: null, resource, reserved, available }] : short;
  });
}

function reservedWithin(pool: ResourcePool, pools: readonly ResourcePool[], resource: Resource): number {
  const inner = pools.filter(({ parent }) => parent === pool.name);
  return sumOf(pool.vms, (vm) => vm[resource].reservation) + sumOf(inner, (each) => reservedBy(each, pools, resource));
}

const resources = ["cpu", "memory"] as const satisfies readonly Resource[];
