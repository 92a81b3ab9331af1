/**
 * Keeps room for the bursts of large VMs, because a host is overloaded for minutes before a migration can help. In a
 * cluster with such VMs, the search mostly counts hosts that a burst would fill, and no longer evens out moderate loads.
 * The score that users see stays the same. The constants are tuned with `bench drs-day`. Pure.
 */
import type { VmId } from "@trunkline/model";
import { pointsLost } from "./points-lost.ts";

export interface Bursts {
  /** How far the demand of each VM may rise at once, as a share of its vCPUs. */
  readonly ofVms: ReadonlyMap<VmId, number>;
  /** Highest demand of all VMs together in the last days. */
  readonly peakThreads: number;
}

/** Each ratio is relative to the threads of all hosts that accept VMs. */
export interface ClusterLoad {
  readonly cpuRatio: number;
  readonly peakRatio: number;
  readonly reserveRatio: number;
}

/** A burst of a quarter of a host reserves half of its size. Smaller bursts hardly count. */
const reserveFactor = 8.5;
/** Bursts of several VMs seldom coincide. */
const maxReserveRatio = 0.3;
/** Share of the cluster's threads from which the reserves have their full effect. */
const notableReserveRatio = 0.005;
/**
 * Maximum weight of the risk in the score. The rest is the usual score, so that the high thresholds still even out all
 * loads.
 */
const maxRiskShare = 0.8;
/** A host is at risk if its demand and reserves exceed the cluster's peak, within these limits. */
const riskyRatios = { abovePeak: 0.01, min: 0.77, max: 0.85 } as const;
const riskPoints = 320;
/** So high that no host is overloaded to keep a reserve on another one. */
const overloadPoints = 330;
/**
 * Load from which a cluster counts as crowded. A fuller cluster has hardly any room for reserves, and more migrations
 * would not create it.
 */
const crowdedRatio = 0.82;
const crowdedDamping = 100;
const minCrowdedFactor = 0.2;
/** Between these loads of the cluster, the usual score takes over, because no host has room for a reserve. */
const fullRatios = { from: 0.91, to: 0.95 } as const;

/** @param burstThreads how far the VM's demand may rise at once. */
export const reserveThreadsOf = (burstThreads: number, hostThreads: number): number =>
  burstThreads * Math.min(1, reserveFactor * (burstThreads / hostThreads) ** 2);

export class BurstRisk {
  readonly #share: number;
  readonly #points: number;
  readonly #riskyRatio: number;

  constructor({ cpuRatio, peakRatio, reserveRatio }: ClusterLoad) {
    this.#riskyRatio = Math.min(riskyRatios.max, Math.max(riskyRatios.min, peakRatio + riskyRatios.abovePeak));
    const room = Math.min(1, above(fullRatios.to, cpuRatio) / (fullRatios.to - fullRatios.from));
    this.#share = maxRiskShare * room * Math.min(1, reserveRatio / notableReserveRatio);
    this.#points = riskPoints * Math.max(minCrowdedFactor, 1 / (1 + crowdedDamping * above(cpuRatio, crowdedRatio)));
  }

  /** Points that a VM loses on a host. Without bursts in the cluster, these are the points of `pointsLost`. */
  lossOf(cpuRatio: number, memoryRatio: number, reserveRatio: number): number {
    const lost = pointsLost(cpuRatio, memoryRatio);
    if (this.#share === 0) return lost;
    const risk = above(Math.min(1, cpuRatio) + Math.min(maxReserveRatio, reserveRatio), this.#riskyRatio);
    const ofCpu = this.#points * risk * risk + overloadPoints * above(cpuRatio, 1);
    return lost + this.#share * (Math.max(ofCpu, pointsLost(0, memoryRatio)) - lost);
  }
}

const above = (ratio: number, limit: number): number => Math.max(0, ratio - limit);
