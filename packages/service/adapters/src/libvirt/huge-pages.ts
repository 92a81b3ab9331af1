/** Follows the huge pages of a host, which an administrator can reserve and release at any time. */
import { parseCapabilities } from "@trunkline/libvirt";
import type { Connection, NumaCell } from "@trunkline/libvirt";
import { holdsMemory, hugePageSizeKiB } from "@trunkline/model";
import type { HugePages, VmSummary } from "@trunkline/model";
import { freePagesOf } from "./equipment.ts";
import { remoteCodeOf } from "./errors.ts";

const limits = {
  /** A host without huge pages is asked for new ones in only one of this many surveys. */
  surveysWithoutPages: 6,
} as const;

/** MiB by the size of a page in KiB. */
type BySize = ReadonlyMap<number, number>;

export class HugePageReader {
  readonly #connection: Connection;
  #cells: readonly NumaCell[];
  #surveys = 0;

  constructor(connection: Connection, cells: readonly NumaCell[]) {
    this.#connection = connection;
    this.#cells = cells;
  }

  get cells(): readonly NumaCell[] {
    return this.#cells;
  }

  /** Memory in all huge pages, used and free. */
  get reservedMiB(): number {
    return this.#cells.reduce((sum, cell) => sum + cell.hugePagesMiB, 0);
  }

  /** @returns undefined if the host was not asked, or cannot count its free pages. */
  async askFree(signal: AbortSignal): Promise<BySize | undefined> {
    this.#surveys += 1;
    if (this.reservedMiB === 0 && this.#surveys % limits.surveysWithoutPages !== 0) return undefined;
    const free = new Map<number, number>();
    try {
      // Sequential calls, because libvirt serves only five calls per connection at a time.
      for (const { id, hugePages } of this.#cells) {
        const pageSizesKiB = hugePages.map(({ sizeKiB }) => sizeKiB);
        const { freePages } = await freePagesOf(this.#connection, { id, pageSizesKiB }, signal);
        for (const { sizeKiB, count } of freePages) add(free, sizeKiB, (sizeKiB * count) / 1024);
      }
    } catch (error) {
      if (remoteCodeOf(error) === undefined) throw error;
      return undefined;
    }
    return free;
  }

  /** Returns the pages that are free or belong to a VM. Other programs, such as DPDK, use the rest. */
  async forVms(
    free: BySize | undefined,
    vms: readonly VmSummary[],
    signal: AbortSignal,
  ): Promise<readonly HugePages[]> {
    const known = this.#reserved();
    if (free === undefined) return [...known].map(([pageKiB, memoryMiB]) => ({ pageKiB, memoryMiB }));
    const usable = new Map(free);
    for (const vm of vms) {
      const sizeKiB = vm.hasHugePages === true ? hugePageSizeKiB(vm.hugePageKiB, [...known.keys()]) : undefined;
      if (sizeKiB !== undefined && holdsMemory(vm)) add(usable, sizeKiB, vm.memoryMiB);
    }
    // Either the host has reserved more, or a VM that starts has not taken its pages yet.
    if ([...known].some(([sizeKiB, memoryMiB]) => (usable.get(sizeKiB) ?? 0) > memoryMiB)) {
      const { xml } = await this.#connection.call("connectGetCapabilities", undefined, { signal });
      this.#cells = parseCapabilities(xml).numaCells;
    }
    return [...this.#reserved()].map(([pageKiB, memoryMiB]) => ({
      pageKiB,
      memoryMiB: Math.min(memoryMiB, usable.get(pageKiB) ?? 0),
    }));
  }

  #reserved(): BySize {
    const reserved = new Map<number, number>();
    for (const { sizeKiB, count } of this.#cells.flatMap(({ hugePages }) => hugePages))
      add(reserved, sizeKiB, (sizeKiB * count) / 1024);
    return reserved;
  }
}

function add(sums: Map<number, number>, sizeKiB: number, memoryMiB: number): void {
  sums.set(sizeKiB, (sums.get(sizeKiB) ?? 0) + memoryMiB);
}
