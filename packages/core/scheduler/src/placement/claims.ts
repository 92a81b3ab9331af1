/**
 * Adds up what the moves of a plan take besides ordinary memory: huge pages of each size, room in storage pools, and
 * paths. Pure. Ordinary memory has its own sums, because it may be overcommitted.
 */
import { roomFix } from "@trunkline/migration";
import { hugePageSizeKiB, memoryText, sizeText } from "@trunkline/model";
import type { CheckResult, HostName, HostObservation, VmObservation } from "@trunkline/model";

export interface Supply {
  /** Equal for all claims that compete with each other. */
  readonly key: string;
  /** The amount that the claims may take together. */
  readonly size: number;
  /** Returns the block for VMs that need more than is left. @param who begins a sentence, such as "web needs". */
  readonly refusal: (who: string, needed: number, left: number) => CheckResult;
}

export interface Claim {
  readonly supply: Supply;
  readonly amount: number;
}

export const noClaims: readonly Claim[] = [];

export class Claims {
  readonly #taken: Map<string, number>;

  constructor(earlier?: Claims) {
    this.#taken = new Map(earlier === undefined ? undefined : earlier.#taken);
  }

  take(claims: readonly Claim[]): void {
    for (const { supply, amount } of claims) this.#taken.set(supply.key, this.#takenOf(supply) + amount);
  }

  release(claims: readonly Claim[]): void {
    for (const { supply, amount } of claims) this.#taken.set(supply.key, this.#takenOf(supply) - amount);
  }

  left(supply: Supply): number {
    return supply.size - this.#takenOf(supply);
  }

  /** True if a supply of these claims has given more than it has. */
  areOverdrawn(claims: readonly Claim[]): boolean {
    return claims.some(({ supply }) => this.left(supply) < 0);
  }

  /** Returns the sum of the claims on the first supply that is too small. @param released claims that end before. */
  lacking(claims: readonly Claim[], released = noClaims): Claim | undefined {
    for (const { supply } of claims) {
      const amount = amountOf(claims, supply);
      if (amount > 0 && amount > this.left(supply) + amountOf(released, supply)) return { supply, amount };
    }
    return undefined;
  }

  refusal(claims: readonly Claim[], who: string): CheckResult | undefined {
    const claim = this.lacking(claims);
    return claim?.supply.refusal(who, claim.amount, Math.max(0, this.left(claim.supply)));
  }

  #takenOf({ key }: Supply): number {
    return this.#taken.get(key) ?? 0;
  }
}

function amountOf(claims: readonly Claim[], { key }: Supply): number {
  let sum = 0;
  for (const { supply, amount } of claims) if (supply.key === key) sum += amount;
  return sum;
}

export type PagedVm = Pick<VmObservation, "memoryMiB" | "hasHugePages" | "hugePageKiB">;

/** Returns no claim if the host's huge pages are unknown. Only the checks of each move judge them then. */
export function pageClaims(vm: PagedVm, { name, figures }: HostObservation): readonly Claim[] {
  const pools = vm.hasHugePages === true ? figures?.hugePages : undefined;
  if (pools === undefined) return noClaims;
  const pageKiB = hugePageSizeKiB(
    vm.hugePageKiB,
    pools.map((pool) => pool.pageKiB),
  );
  const supply: Supply = {
    key: `pages ${pageKiB} ${name}`,
    size: pools.find((pool) => pool.pageKiB === pageKiB)?.memoryMiB ?? 0,
    refusal: (who, needed, left) => ({
      rule: "huge-pages",
      severity: "block",
      subject: name,
      message: `${name} has ${memoryText(left)} left in huge pages${pageKiB === undefined ? "" : ` of ${pageKiB} KiB`} after all planned arrivals, but ${who} ${memoryText(needed)}`,
      fix: `reserve more on ${name}: virsh allocpages --help`,
    }),
  };
  const pageMiB = (pageKiB ?? 1024) / 1024;
  return [{ supply, amount: Math.ceil(vm.memoryMiB / pageMiB) * pageMiB }];
}

export interface DiskNeeds {
  readonly host: HostName;
  readonly pool: string;
  /** Equal for all pools that share their free space, on any host. */
  readonly storage: string;
  /** Free space without the reserve. */
  readonly availableBytes: number;
  readonly bytes: number;
  readonly paths: readonly string[];
}

/** A path is a supply for one disk. No move releases these claims, because the old images stay. */
export function diskClaims({ host, pool, storage, availableBytes, bytes, paths }: DiskNeeds): readonly Claim[] {
  const about = { severity: "block", subject: host } as const;
  const room: Supply = {
    key: `room ${storage}`,
    size: availableBytes,
    refusal: (who, needed, left) => ({
      ...about,
      rule: "disk-room",
      message: `the storage pool ${pool} of ${host} has ${sizeText(left)} left after all planned copies, but ${who} ${sizeText(needed)}`,
      fix: roomFix(host, pool),
    }),
  };
  const supplyAt = (path: string): Supply => ({
    key: `path ${storage} ${path}`,
    size: 1,
    refusal: (who) => ({
      ...about,
      rule: "disk-copy",
      message: `${who} the path ${path} on ${host}, to which the plan copies another disk`,
      fix: "move one of the disks to another storage pool",
    }),
  });
  return [...paths.map((path) => ({ supply: supplyAt(path), amount: 1 })), { supply: room, amount: bytes }];
}
