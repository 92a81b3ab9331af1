/**
 * Generates the CPU demand of VMs per minute: a base level, a daily cycle, quieter weekends and noise. Optional spikes
 * raise the demand of all VMs of one application (a sixth of the VMs) by at least half.
 */
import type { SeededRandom } from "@trunkline/simulator";
import type { VmSize } from "../drs-day/workload.ts";

interface LoadProfile extends VmSize {
  readonly level: number;
  readonly swing: number;
  readonly peakMinute: number;
  readonly weekend: number;
  readonly application: number;
}

export class WeekWorkload {
  readonly vms: readonly VmSize[];
  readonly demand: Float64Array;
  readonly #profiles: readonly LoadProfile[];
  readonly #noise: Float64Array;
  readonly #random: SeededRandom;
  readonly #spikes: { untilMinute: number; times: number }[];
  readonly #hasSpikes: boolean;
  #minute = -1;

  constructor(vmCount: number, random: SeededRandom, hasSpikes: boolean) {
    this.#random = random;
    this.#hasSpikes = hasSpikes;
    this.#profiles = Array.from({ length: vmCount }, () => randomProfile(random));
    this.vms = this.#profiles.map(({ vcpus, memoryMiB }) => ({ vcpus, memoryMiB }));
    this.#noise = new Float64Array(vmCount);
    this.#spikes = Array.from({ length: applications }, () => ({ untilMinute: 0, times: 1 }));
    this.demand = new Float64Array(vmCount);
  }

  get sum(): number {
    return this.demand.reduce((sum, threads) => sum + threads, 0);
  }

  advance(): void {
    this.#minute += 1;
    const random = this.#random;
    if (this.#hasSpikes)
      for (const spike of this.#spikes) {
        if (this.#minute < spike.untilMinute) continue;
        spike.times = 1;
        if (random.next() >= spikesPerMinute) continue;
        spike.times = 1.5 + random.next();
        spike.untilMinute = this.#minute + 10 + Math.floor(50 * random.next());
      }
    const isWeekend = Math.floor(this.#minute / dayMinutes) % 7 >= 5;
    for (const [vm, { vcpus, level, swing, peakMinute, weekend, application }] of this.#profiles.entries()) {
      const noise = noiseKept * (this.#noise[vm] ?? 0) + noiseAdded * (2 * random.next() - 1);
      this.#noise[vm] = noise;
      const day = Math.cos((2 * Math.PI * (this.#minute - peakMinute)) / dayMinutes);
      const usual = level * (1 + swing * day) * (isWeekend ? weekend : 1) * (this.#spikes[application]?.times ?? 1);
      this.demand[vm] = vcpus * Math.min(1, Math.max(leastRatio, usual * (1 + noise)));
    }
  }
}

function randomProfile(random: SeededRandom): LoadProfile {
  const vcpus = [2, 2, 4, 4, 8][Math.floor(random.next() * 5)] ?? 2;
  return {
    vcpus,
    memoryMiB: vcpus * 2_048,
    level: 0.1 + 0.35 * random.next(),
    swing: 0.5 + 0.4 * random.next(),
    peakMinute: 60 * (12 + 4 * random.next()),
    weekend: 0.4 + 0.3 * random.next(),
    application: Math.floor(random.next() * applications),
  };
}

export const dayMinutes = 1_440;
const applications = 6;
const spikesPerMinute = 1 / (2 * dayMinutes);
const [noiseKept, noiseAdded] = [0.8, 0.15];
const leastRatio = 0.01;
