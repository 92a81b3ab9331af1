/**
 * Memory and other supplies left while VMs move. The target needs a VM's memory from the start of the move, the source until
 * its end. So callers add arrivals first, and departures when they have ended.
 */
import type { HostName, MemoryLeft } from "@trunkline/model";
import { Claims, noClaims } from "../placement/claims.ts";
import type { Claim } from "../placement/claims.ts";

export interface MemoryUse {
  readonly source: HostName;
  readonly target: HostName;
  readonly memoryMiB: number;
  /** Memory that becomes free on the source. Unused memory of the VM is free already. */
  readonly freesMiB: number;
  /** What the move takes besides ordinary memory, and what becomes free at its end. */
  readonly claims?: readonly Claim[] | undefined;
  readonly releases?: readonly Claim[] | undefined;
}

export class HostMemory {
  readonly claims: Claims;
  readonly #left: Map<HostName, MemoryLeft>;

  constructor(left: ReadonlyMap<HostName, MemoryLeft>, claims?: Claims) {
    this.claims = new Claims(claims);
    this.#left = new Map(left);
  }

  copy(): HostMemory {
    return new HostMemory(this.#left, this.claims);
  }

  leftMiB(host: HostName): number {
    const { capacityMiB, freeMiB } = this.left(host);
    return Math.min(capacityMiB, freeMiB);
  }

  left(host: HostName): MemoryLeft {
    return this.#left.get(host) ?? { capacityMiB: 0, freeMiB: 0 };
  }

  fits({ target, memoryMiB, claims = noClaims }: MemoryUse): boolean {
    return this.leftMiB(target) >= memoryMiB && this.claims.lacking(claims) === undefined;
  }

  /** True if the arrivals so far need more than there is of something that this move needs. */
  isOverdrawn({ target, claims = noClaims }: MemoryUse): boolean {
    return this.leftMiB(target) < 0 || this.claims.areOverdrawn(claims);
  }

  arrive({ target, memoryMiB, claims = noClaims }: MemoryUse): void {
    this.claims.take(claims);
    this.#change(target, -memoryMiB, -memoryMiB);
  }

  depart({ source, memoryMiB, freesMiB, releases = noClaims }: MemoryUse): void {
    this.claims.release(releases);
    this.#change(source, memoryMiB, freesMiB);
  }

  takeBack({ source, target, memoryMiB, freesMiB, claims = noClaims, releases = noClaims }: MemoryUse): void {
    this.claims.take(releases);
    this.claims.release(claims);
    this.#change(source, -memoryMiB, -freesMiB);
    this.#change(target, memoryMiB, memoryMiB);
  }

  #change(host: HostName, capacityMiB: number, freeMiB: number): void {
    const left = this.#left.get(host);
    if (left === undefined) return;
    this.#left.set(host, { capacityMiB: left.capacityMiB + capacityMiB, freeMiB: left.freeMiB + freeMiB });
  }
}

/** Hosts that can take all arriving VMs only if others leave first. The order of moves matters only there. */
export function tightHosts(uses: readonly MemoryUse[], memory: HostMemory): ReadonlySet<HostName> {
  const full = memory.copy();
  for (const use of uses) full.arrive(use);
  return new Set(uses.filter((use) => full.isOverdrawn(use)).map(({ target }) => target));
}
