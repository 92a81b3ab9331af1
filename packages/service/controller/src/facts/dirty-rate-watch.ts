/** Parallel requests for a VM share one measurement. */
import { firstSampleMs } from "@trunkline/migration";
import type { DirtySample, HostName, VmId } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { factLimits } from "./limits.ts";
import { sharedLimits } from "@trunkline/ports";

const limits = {
  dirtyRateSamples: 64,
  /** Maximum age of a long measurement for recommendations. */
  keptMs: 5 * 60_000,
} as const;

interface Measured {
  readonly sample: DirtySample;
  readonly atMs: number;
}

const isLong = ({ overMs }: DirtySample): boolean => overMs >= 2 * firstSampleMs;

export type DirtyRates = Pick<DirtyRateWatch, "samplesOf" | "recall" | "measure">;

export class DirtyRateWatch {
  /** End of the latest long measurement. */
  lastLongMs = -Infinity;
  readonly #world: World;
  readonly #measured = new Map<VmId, readonly Measured[]>();
  readonly #underWay = new Map<VmId, Promise<void>>();

  constructor(world: World) {
    this.#world = world;
  }

  samplesOf(vm: VmId): readonly DirtySample[] {
    const oldestMs = this.#world.clock.nowMs() - factLimits.dirtyRateFreshMs;
    return this.#kept(vm)
      .filter(({ atMs }) => atMs >= oldestMs)
      .map(({ sample }) => sample);
  }

  /** Also returns older samples if they took long to measure. A migration measures again before it begins. */
  recall(vm: VmId): readonly DirtySample[] {
    const kept = this.#kept(vm).map(({ sample }) => sample);
    return kept.some(isLong) ? kept : this.samplesOf(vm);
  }

  /** Returns the samples for a plan that is due at once. It waits only for short measurements that begin right away. */
  withoutWaiting(onSkipped: () => void): DirtyRates {
    const { clock } = this.#world;
    const lastStartMs = clock.nowMs() + firstSampleMs;
    const kept = (vm: VmId): readonly DirtySample[] => this.#kept(vm).map(({ sample }) => sample);
    const measure: DirtyRates["measure"] = async (host, vm, overMs, signal) => {
      if (kept(vm).length === 0 && clock.nowMs() < lastStartMs) return await this.measure(host, vm, overMs, signal);
      onSkipped();
      return kept(vm);
    };
    return { samplesOf: kept, recall: kept, measure };
  }

  #kept(vm: VmId): readonly Measured[] {
    const oldestMs = this.#world.clock.nowMs() - limits.keptMs;
    const kept = (this.#measured.get(vm) ?? []).filter(({ atMs }) => atMs >= oldestMs);
    if (kept.length === 0) this.#measured.delete(vm);
    return kept;
  }

  forget(vm: VmId): void {
    this.#measured.delete(vm);
  }

  /** Never rejects. */
  async measure(host: HostName, vm: VmId, overMs: number, signal: AbortSignal): Promise<readonly DirtySample[]> {
    const under = this.#underWay.get(vm);
    if (under === undefined) {
      const work = this.#measure(host, vm, overMs, signal).finally(() => this.#underWay.delete(vm));
      this.#underWay.set(vm, work);
      await work;
    } else {
      await under;
    }
    return this.samplesOf(vm);
  }

  async #measure(host: HostName, vm: VmId, overMs: number, signal: AbortSignal): Promise<void> {
    const { clock } = this.#world;
    const bounded = AbortSignal.any([signal, clock.deadline(overMs + sharedLimits.dirtyRateLateMs)]);
    try {
      const sample = await this.#world.hypervisor(host).measureDirtyRate(vm, overMs, bounded);
      if (sample === undefined) return;
      if (isLong(sample)) this.lastLongMs = clock.nowMs();
      const before = this.#measured.get(vm) ?? [];
      this.#measured.set(vm, [{ sample, atMs: clock.nowMs() }, ...before].slice(0, limits.dirtyRateSamples));
    } catch {
      // The migration checks report unreachable hosts and missing VMs.
    }
  }
}
