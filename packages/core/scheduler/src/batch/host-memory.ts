/**
 * Memory left on each host while VMs move. The target needs a VM's memory from the start of the move, the source until
 * its end. So callers add arrivals first, and departures when they have ended.
 */
import type { HostName, MemoryLeft } from "@trunkline/model";

export interface MemoryUse {
  readonly source: HostName;
  readonly target: HostName;
  readonly memoryMiB: number;
  /** Memory that becomes free on the source. Unused memory of the VM is free already. */
  readonly freesMiB: number;
}

export class HostMemory {
  readonly #left: Map<HostName, MemoryLeft>;

  constructor(left: ReadonlyMap<HostName, MemoryLeft>) {
    this.#left = new Map(left);
  }

  copy(): HostMemory {
    return new HostMemory(this.#left);
  }

  leftMiB(host: HostName): number {
    const { capacityMiB, freeMiB } = this.left(host);
    return Math.min(capacityMiB, freeMiB);
  }

  left(host: HostName): MemoryLeft {
    return this.#left.get(host) ?? { capacityMiB: 0, freeMiB: 0 };
  }

  fits({ target, memoryMiB }: MemoryUse): boolean {
    return this.leftMiB(target) >= memoryMiB;
  }

  arrive({ target, memoryMiB }: MemoryUse): void {
    this.#change(target, -memoryMiB, -memoryMiB);
  }

  depart({ source, memoryMiB, freesMiB }: MemoryUse): void {
    this.#change(source, memoryMiB, freesMiB);
  }

  takeBack({ source, target, memoryMiB, freesMiB }: MemoryUse): void {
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
  return new Set(uses.map(({ target }) => target).filter((host) => full.leftMiB(host) < 0));
}
