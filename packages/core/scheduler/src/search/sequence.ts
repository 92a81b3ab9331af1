/**
 * Orders moves so that each is allowed when it starts. Of the allowed moves, the one that helps most goes first, so
 * that an interrupted plan has done the better part. If all moves wait for each other's room, one VM goes to a third
 * host temporarily. Pure.
 */
import type { ScoreTable } from "./score-table.ts";
import { TopGains } from "./top-gains.ts";

export interface Step {
  readonly vm: number;
  readonly source: number;
  readonly target: number;
  readonly isTemporary: boolean;
  readonly score: number;
}

export interface Sequence {
  readonly steps: readonly Step[];
  /** VMs that cannot reach their host, even with a detour. */
  readonly stuck: readonly number[];
}

/**
 * @param table the placement before the first step. Contains the placement after the last step afterwards.
 * @param wanted host of each VM.
 */
export function sequence(table: ScoreTable, wanted: Int32Array): Sequence {
  const waiting = new Waiting(table, wanted);
  const detoured = new Set<number>();
  const steps: Step[] = [];
  const go = (vm: number, target: number): void => {
    const source = table.hostOf(vm);
    table.place(vm, target);
    const isTemporary = target !== wanted[vm];
    if (isTemporary) detoured.add(vm);
    waiting.moved(vm, source);
    steps.push({ vm, source, target, isTemporary, score: table.score() });
  };
  while (waiting.vms.size > 0) {
    const vm = waiting.best();
    if (vm !== undefined) {
      go(vm, wanted[vm] ?? 0);
      continue;
    }
    const detour = detourOf(table, wanted, waiting.vms, detoured);
    if (detour === undefined) break;
    go(detour.vm, detour.target);
  }
  return { steps, stuck: [...waiting.vms] };
}

/**
 * VMs that still have to move, and the gain of each. A gain is calculated again after a move from or to the VM's source
 * or target. Rules and sums over all hosts can change it as well. So the chosen VM is always evaluated again, and so are
 * all VMs before none counts as movable.
 */
class Waiting {
  readonly vms: Set<number>;
  readonly #table: ScoreTable;
  readonly #wanted: Int32Array;
  /** VMs that had to move at the beginning. `#gains` and `#byHost` use their positions in this list. */
  readonly #all: number[] = [];
  readonly #gains: TopGains;
  readonly #byHost = new Map<number, number[]>();

  constructor(table: ScoreTable, wanted: Int32Array) {
    this.#table = table;
    this.#wanted = wanted;
    for (let vm = 0; vm < table.vmCount; vm += 1) if (table.hostOf(vm) !== wanted[vm]) this.#all.push(vm);
    this.vms = new Set(this.#all);
    this.#gains = new TopGains(this.#all.length);
    this.#all.forEach((vm, at) => {
      this.#link(table.hostOf(vm), at);
      this.#link(wanted[vm] ?? 0, at);
      this.#evaluate(at);
    });
  }

  best(): number | undefined {
    const best = this.#bestAllowed();
    if (best !== undefined) return best;
    for (const at of this.#all.keys()) this.#evaluate(at);
    return this.#bestAllowed();
  }

  moved(vm: number, source: number): void {
    const target = this.#table.hostOf(vm);
    if (target === this.#wanted[vm]) this.vms.delete(vm);
    else this.#link(target, this.#all.indexOf(vm));
    for (const at of this.#byHost.get(source) ?? []) this.#evaluate(at);
    for (const at of this.#byHost.get(target) ?? []) this.#evaluate(at);
  }

  #link(host: number, at: number): void {
    const linked = this.#byHost.get(host);
    if (linked === undefined) this.#byHost.set(host, [at]);
    else linked.push(at);
  }

  #bestAllowed(): number | undefined {
    for (let at = this.#gains.top(); at >= 0; at = this.#gains.top())
      if (this.#evaluate(at) > -Infinity) return this.#all[at];
    return undefined;
  }

  #evaluate(at: number): number {
    const vm = this.#all[at] ?? 0;
    const target = this.#wanted[vm] ?? 0;
    const table = this.#table;
    const gain = table.hostOf(vm) === target ? -Infinity : table.score() - table.scoreAfter(vm, target);
    this.#gains.set(at, gain);
    return gain;
  }
}

/** Finds a temporary host for one VM so that another one can move. Each VM takes at most one detour, so this ends. */
function detourOf(
  table: ScoreTable,
  wanted: Int32Array,
  waiting: ReadonlySet<number>,
  detoured: ReadonlySet<number>,
): { readonly vm: number; readonly target: number } | undefined {
  for (const vm of waiting) {
    if (detoured.has(vm)) continue;
    const source = table.hostOf(vm);
    for (let target = 0; target < table.hostCount; target += 1) {
      if (target === source || table.scoreAfter(vm, target) === Infinity) continue;
      table.place(vm, target);
      const helps = canGo(table, wanted, waiting, vm);
      table.place(vm, source);
      if (helps) return { vm, target };
    }
  }
  return undefined;
}

function canGo(table: ScoreTable, wanted: Int32Array, waiting: ReadonlySet<number>, except: number): boolean {
  for (const vm of waiting) if (vm !== except && table.scoreAfter(vm, wanted[vm] ?? 0) < Infinity) return true;
  return false;
}
