/** VMs of each host as linked lists, so that a move takes only a few steps. */
import type { ScoreTable } from "./score-table.ts";

export class VmsByHost {
  readonly #first: Int32Array;
  readonly #next: Int32Array;
  readonly #previous: Int32Array;

  constructor(table: ScoreTable) {
    this.#first = new Int32Array(table.hostCount).fill(none);
    this.#next = new Int32Array(table.vmCount).fill(none);
    this.#previous = new Int32Array(table.vmCount).fill(none);
    for (let vm = table.vmCount - 1; vm >= 0; vm -= 1) this.#add(vm, table.hostOf(vm));
  }

  *of(host: number): Iterable<number> {
    for (let vm = this.first(host); vm >= 0; vm = this.next(vm)) yield vm;
  }

  first(host: number): number {
    return this.#first[host] ?? none;
  }

  next(vm: number): number {
    return this.#next[vm] ?? none;
  }

  move(vm: number, source: number, target: number): void {
    const [before, after] = [this.#previous[vm] ?? none, this.next(vm)];
    if (before >= 0) this.#next[before] = after;
    else this.#first[source] = after;
    if (after >= 0) this.#previous[after] = before;
    this.#add(vm, target);
  }

  #add(vm: number, host: number): void {
    const after = this.first(host);
    this.#first[host] = vm;
    this.#next[vm] = after;
    this.#previous[vm] = none;
    if (after >= 0) this.#previous[after] = vm;
  }
}

const none = -1;
