import type { PoolVm, ResourceClaim, ResourcePool } from "@trunkline/model";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { defaultClaim } from "./shares.ts";

const defaultClaims = { cpu: defaultClaim, memory: defaultClaim };

export const claim = (change: Partial<ResourceClaim> = {}): ResourceClaim => ({ ...defaultClaims.cpu, ...change });

/** @param cpu claim of the member. Its memory claim is the default. */
export const member = (number: number, cpu: Partial<ResourceClaim> = {}): PoolVm => ({
  ...defaultClaims,
  id: vmNumber(number),
  name: `vm${number}`,
  cpu: claim(cpu),
});

export const pool = (
  name: string,
  vms: readonly PoolVm[],
  change: Partial<Omit<ResourcePool, "name" | "vms">> = {},
): ResourcePool => ({ ...defaultClaims, name, parent: null, isExpandable: true, vms, ...change });
