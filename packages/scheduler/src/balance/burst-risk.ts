/**
 * Keeps room for the bursts of large VMs, because a host is overloaded for minutes before a migration can help. In a
 * cluster with such VMs, the search mostly counts hosts that a burst would fill, and no longer evens out moderate loads.
 * The score that users see stays the same. The constants are tuned with `bench drs-day`. Pure.
 */
import { pointsLost } from "./points-lost.ts";

/** A burst of a quarter of a host reserves half of its size. Smaller bursts hardly count. */
const reserveFactor = 8.5;
/** Bursts of several VMs seldom coincide. */
const maxReserveRatio = 0.3;
/** Share of the cluster's threads from which the reserves have their full effect. */
const notableReserveRatio = 0.005;
/** The rest is the usual score, so that the high thresholds still even out all loads. */
const maxRiskShare = 0.8;
/** Demand plus reserves from which a host is at risk. */
const riskyRatio = 0.81;
const riskPoints = 320;
/** So high that no host is overloaded to keep a reserve on another one. */
const overloadPoints = 330;
/** A fuller cluster has hardly any room for reserves, and more migrations would not create it. */
const crowdedRatio = 0.82;
const crowdedDamping = 100;
const minCrowdedFactor = 0.2;

/** @param burstThreads how far the VM's demand may rise at once. */
export const reserveThreadsOf = (burstThreads: number, hostThreads: number): number =>
  burstThreads * Math.min(1, reserveFactor * (burstThreads / hostThreads) ** 2);

export class BurstRisk {
  readonly #share: number;
  readonly #points: number;

  /** Both ratios are relative to the threads of all hosts that accept VMs. */
  constructor(cpuRatio: number, reserveRatio: number) {
    this.#share = maxRiskShare * Math.min(1, reserveRatio / notableReserveRatio);
    this.#points = riskPoints * Math.max(minCrowdedFactor, 1 / (1 + crowdedDamping * above(cpuRatio, crowdedRatio)));
  }

  /** Points that a VM loses on a host. Without bursts in the cluster, these are the points of `pointsLost`. */
  lossOf(cpuRatio: number, memoryRatio: number, reserveRatio: number): number {
    const lost = pointsLost(cpuRatio, memoryRatio);
    if (this.#share === 0) return lost;
    const risk = above(Math.min(1, cpuRatio) + Math.min(maxReserveRatio, reserveRatio), riskyRatio);
    const ofCpu = this.#points * risk * risk + overloadPoints * above(cpuRatio, 1);
    return lost + this.#share * (Math.max(ofCpu, pointsLost(0, memoryRatio)) - lost);
  }
}

const above = (ratio: number, limit: number): number => Math.max(0, ratio - limit);
