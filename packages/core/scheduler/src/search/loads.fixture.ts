/**
 * The smallest possible table for the search: hosts with a capacity, VMs with a size, and the sum of squared loads as
 * score.
 */
import * as fc from "fast-check";
import { improveByGain } from "./improve.ts";
import type { SearchGoals } from "./improve.ts";
import { inOrder } from "./in-order.ts";
import { placementOf } from "./placement.ts";
import type { ScoreTable } from "./score-table.ts";
import type { Sequence } from "./sequence.ts";

export interface Loads {
  readonly capacities: readonly number[];
  readonly sizes: readonly number[];
  readonly hosts: readonly number[];
}

export class LoadsTable implements ScoreTable {
  readonly vmCount: number;
  readonly hostCount: number;
  readonly used: number[];
  readonly #loads: Loads;
  readonly #hosts: number[];

  constructor(loads: Loads) {
    this.#loads = loads;
    this.vmCount = loads.sizes.length;
    this.hostCount = loads.capacities.length;
    this.#hosts = [...loads.hosts];
    this.used = loads.capacities.map((_, host) =>
      loads.sizes.reduce((sum, size, vm) => sum + (loads.hosts[vm] === host ? size : 0), 0),
    );
  }

  get placement(): readonly number[] {
    return [...this.#hosts];
  }

  hostOf(vm: number): number {
    return this.#hosts[vm] ?? -1;
  }

  score(): number {
    return this.used.reduce((sum, load) => sum + load * load, 0);
  }

  scoreAfter(vm: number, target: number): number {
    const size = this.#loads.sizes[vm] ?? 0;
    const [left, taken] = [this.used[this.hostOf(vm)] ?? 0, this.used[target] ?? 0];
    if (taken + size > (this.#loads.capacities[target] ?? 0)) return Infinity;
    return this.score() - left ** 2 - taken ** 2 + (left - size) ** 2 + (taken + size) ** 2;
  }

  scoreAfterSwap(vm: number, other: number): number {
    const more = (this.#loads.sizes[other] ?? 0) - (this.#loads.sizes[vm] ?? 0);
    const [host, elsewhere] = [this.hostOf(vm), this.hostOf(other)];
    const [own, theirs] = [(this.used[host] ?? 0) + more, (this.used[elsewhere] ?? 0) - more];
    if (own > (this.#loads.capacities[host] ?? 0) || theirs > (this.#loads.capacities[elsewhere] ?? 0)) return Infinity;
    return this.score() - (own - more) ** 2 - (theirs + more) ** 2 + own ** 2 + theirs ** 2;
  }

  /** The decrease for the VM's own host. */
  mostGain(vm: number): number {
    const [load, size] = [this.used[this.hostOf(vm)] ?? 0, this.#loads.sizes[vm] ?? 0];
    return load ** 2 - (load - size) ** 2;
  }

  /** Prefers hosts with a low load, whether or not a VM fits there. */
  preference(host: number): number {
    return -(this.used[host] ?? 0);
  }

  place(vm: number, host: number): void {
    const size = this.#loads.sizes[vm] ?? 0;
    this.used[this.hostOf(vm)] = (this.used[this.hostOf(vm)] ?? 0) - size;
    this.used[host] = (this.used[host] ?? 0) + size;
    this.#hosts[vm] = host;
  }

  isWithinCapacity(): boolean {
    return this.used.every((load, host) => load <= (this.#loads.capacities[host] ?? 0));
  }
}

export interface Planned extends Sequence {
  readonly scoreBefore: number;
  readonly scoreAfter: number;
  readonly table: LoadsTable;
}

/** Plans like load balancing: a placement first, then the order of moves. */
export function planned(loads: Loads, { minGain = 0, ...goals }: PlannedGoals = {}): Planned {
  const [wanted] = improveByGain(new LoadsTable(loads), { ...goals, minGains: [minGain], surely: 0 });
  const table = new LoadsTable(loads);
  const scoreBefore = table.score();
  const ordered = inOrder(table, wanted ?? placementOf(table));
  return { ...ordered, scoreBefore, scoreAfter: table.score(), table };
}

type PlannedGoals = Pick<SearchGoals, "maxMoves" | "evaluations"> & { readonly minGain?: number };

/** `slack` is the free capacity of each host. */
export const anyLoads: fc.Arbitrary<Loads> = fc
  .record({ hostCount: fc.integer({ min: 1, max: 6 }), slack: fc.integer({ min: 0, max: 12 }) })
  .chain(({ hostCount, slack }) =>
    fc
      .array(fc.record({ size: fc.integer({ min: 1, max: 9 }), host: fc.nat(hostCount - 1) }), { maxLength: 14 })
      .map((vms) => ({
        sizes: vms.map(({ size }) => size),
        hosts: vms.map(({ host }) => host),
        capacities: Array.from(
          { length: hostCount },
          (_, host) => slack + vms.reduce((sum, vm) => sum + (vm.host === host ? vm.size : 0), 0),
        ),
      })),
  );
