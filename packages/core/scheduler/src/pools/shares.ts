/**
 * Values of the share levels, the same as in vSphere. They depend on the size of the VM. A pool counts as a VM with 4
 * vCPUs and 16 GiB.
 */
import type { ResourceClaim, ResourceClaims, ShareLevel } from "@trunkline/model";

export type Resource = keyof ResourceClaims;

const perUnit: Readonly<Record<Resource, Readonly<Record<ShareLevel, number>>>> = {
  cpu: { low: 500, normal: 1_000, high: 2_000 },
  memory: { low: 5, normal: 10, high: 20 },
};

const poolSize: Readonly<Record<Resource, number>> = { cpu: 4, memory: 16_384 };

/** @param size vCPUs or MiB of a VM; absent: a pool. */
export function sharesOf({ shares }: ResourceClaim, resource: Resource, size = poolSize[resource]): number {
  return typeof shares === "number" ? shares : perUnit[resource][shares] * Math.max(size, 1);
}

export const defaultClaim: ResourceClaim = { shares: "normal", reservation: 0, limit: null };
