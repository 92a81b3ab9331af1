/**
 * Estimates how long many migrations take together: as long as the busiest host or the limit of the cluster requires.
 * Network paths are left out, so that the estimate is fast for thousands of VMs.
 */
import type { HostName, VmObservation } from "@trunkline/model";
import { limits } from "../limits.ts";

export interface BulkPace {
  readonly durationMs: (vm: VmObservation) => number;
  readonly atOnce: number;
  readonly budgetOf: (host: HostName) => { readonly in?: number; readonly out?: number } | undefined;
}

export class BulkDuration {
  readonly #pace: BulkPace;
  readonly #outMs = new Map<HostName, number>();
  readonly #inMs = new Map<HostName, number>();
  #longestMs = 0;
  #sumMs = 0;

  constructor(pace: BulkPace) {
    this.#pace = pace;
  }

  add(vm: VmObservation, target: HostName): void {
    const ms = this.#pace.durationMs(vm);
    this.#outMs.set(vm.host, (this.#outMs.get(vm.host) ?? 0) + ms);
    this.#inMs.set(target, (this.#inMs.get(target) ?? 0) + ms);
    this.#longestMs = Math.max(this.#longestMs, ms);
    this.#sumMs += ms;
  }

  totalMs(): number {
    const { atOnce, budgetOf } = this.#pace;
    let total = Math.max(this.#longestMs, this.#sumMs / atOnce);
    for (const [host, ms] of this.#outMs) total = Math.max(total, ms / (budgetOf(host)?.out ?? limits.movesOut));
    for (const [host, ms] of this.#inMs) total = Math.max(total, ms / (budgetOf(host)?.in ?? limits.movesIn));
    return Math.round(total);
  }
}
