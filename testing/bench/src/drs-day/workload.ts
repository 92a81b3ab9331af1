/**
 * Generates the CPU demand of VMs per minute from a seed: a base level, a daily cycle, quieter weekends, bursts with a
 * heavy-tailed duration, and noise. All policies get the same demand.
 */
import type { SeededRandom } from "@trunkline/simulator";

export interface VmSize {
  readonly vcpus: number;
  readonly memoryMiB: number;
}

interface LoadProfile extends VmSize {
  /** Mean daily load relative to the VM's vCPUs. */
  readonly level: number;
  /** Amplitude of the daily cycle relative to `level`. */
  readonly swing: number;
  readonly peakMinute: number;
  /** Weekend load relative to the normal load. */
  readonly weekend: number;
}

interface State {
  burst: number;
  burstEndMinute: number;
  noise: number;
}

export class Workload {
  readonly vms: readonly VmSize[];
  readonly demand: Float64Array;
  readonly #profiles: readonly LoadProfile[];
  readonly #states: readonly State[];
  readonly #random: SeededRandom;
  #minute = -1;

  constructor(vmCount: number, random: SeededRandom) {
    this.#random = random;
    this.#profiles = Array.from({ length: vmCount }, () => randomProfile(random));
    this.vms = this.#profiles.map(({ vcpus, memoryMiB }) => ({ vcpus, memoryMiB }));
    this.#states = this.#profiles.map(() => ({ burst: 0, burstEndMinute: 0, noise: 0 }));
    this.demand = new Float64Array(vmCount);
  }

  advance(): void {
    this.#minute += 1;
    for (const [vm, profile] of this.#profiles.entries()) {
      const state = this.#states[vm];
      if (state !== undefined) this.demand[vm] = profile.vcpus * this.#ratioOf(profile, state);
    }
  }

  #ratioOf({ level, swing, peakMinute, weekend }: LoadProfile, state: State): number {
    const random = this.#random;
    if (this.#minute >= state.burstEndMinute) {
      state.burst = 0;
      if (random.next() < burstsPerMinute) {
        state.burst = burstLeast + (burstMost - burstLeast) * random.next();
        state.burstEndMinute = this.#minute + burstMinutes(random);
      }
    }
    state.noise = noiseKept * state.noise + noiseAdded * (2 * random.next() - 1);
    const day = Math.cos((2 * Math.PI * (this.#minute - peakMinute)) / dayMinutes);
    const isWeekend = Math.floor(this.#minute / dayMinutes) % 7 >= 5;
    const usual = level * (1 + swing * day) * (isWeekend ? weekend : 1);
    return Math.min(1, Math.max(leastRatio, usual + state.burst + state.noise));
  }
}

function randomProfile(random: SeededRandom): LoadProfile {
  const vcpus = drawn(vcpusOfVms, random);
  const memoryMiB = vcpus * drawn(memoryOfVcpu, random);
  // The product of two random numbers gives many VMs with a medium load and few busy ones.
  const level = levelMost * random.next() * (0.5 + 0.5 * random.next());
  const isNightly = random.next() < nightly;
  const hour = isNightly ? 2 + 2 * random.next() : 10 + 6 * random.next();
  const weekend = isNightly ? 1 : 0.5 + 0.4 * random.next();
  return { vcpus, memoryMiB, level, swing: swingMost * random.next(), peakMinute: 60 * hour, weekend };
}

/** Pareto distribution: most bursts last minutes, a few last hours. */
const burstMinutes = (random: SeededRandom): number =>
  Math.min(burstLongest, Math.ceil(burstShortest * (1 - random.next()) ** (-1 / burstTail)));

function drawn(shares: readonly (readonly [value: number, share: number])[], random: SeededRandom): number {
  let left = random.next();
  for (const [value, share] of shares) {
    left -= share;
    if (left < 0) return value;
  }
  return shares[0]?.[0] ?? 1;
}

export const dayMinutes = 1_440;

const vcpusOfVms = [
  [2, 0.4],
  [4, 0.35],
  [8, 0.2],
  [16, 0.05],
] as const;
const memoryOfVcpu = [
  [2_048, 0.35],
  [4_096, 0.45],
  [8_192, 0.2],
] as const;
const levelMost = 0.95;
const swingMost = 0.9;
const nightly = 0.2;
const burstsPerMinute = 3 / dayMinutes;
const [burstLeast, burstMost] = [0.2, 0.7];
const [burstShortest, burstLongest] = [8, 720];
const burstTail = 1.3;
const [noiseKept, noiseAdded] = [0.7, 0.06];
const leastRatio = 0.01;
