/**
 * Points that VMs lose on a host because of its load, from 0 up to 100 if the demand is twice the capacity. `contention` stands for demand that cannot be met,
 * `headroom` for missing reserves. Only the worst resource counts, not the average, because free memory does not help a
 * VM that waits for CPU. Pure.
 *
 * INVARIANT: for each resource, x · loss(x) is convex. So the loss is lowest if demand is spread evenly, which
 * `boundOf` relies on.
 */
import type { BalanceTerm } from "@trunkline/model";

export interface Loss {
  readonly contention: number;
  readonly headroom: number;
}

interface LossCurve {
  readonly freeRatio: number;
  readonly fullLoss: number;
}

/**
 * CPU demand comes in bursts, so points are lost above half of the threads. Assigned memory does not vary, so only the
 * last part is a reserve for new VMs.
 */
const lossCurves = { cpu: { freeRatio: 0.5, fullLoss: 20 }, memory: { freeRatio: 0.85, fullLoss: 20 } } as const;

/** Saved traffic counts only on hosts that keep this reserve of their memory. */
export const comfortMemoryRatio = lossCurves.memory.freeRatio;

/** @param cpuRatio demand divided by capacity. Above 1, demand cannot be met. */
export function lossOf(cpuRatio: number, memoryRatio: number): Loss {
  const [cpu, memory] = [lossBy(lossCurves.cpu, cpuRatio), lossBy(lossCurves.memory, memoryRatio)];
  return pointsOf(cpu) >= pointsOf(memory) ? cpu : memory;
}

export function pointsLost(cpuRatio: number, memoryRatio: number): number {
  return Math.max(pointsBy(lossCurves.cpu, cpuRatio), pointsBy(lossCurves.memory, memoryRatio));
}

/** Decides between hosts that cost the same otherwise: the one that keeps most of its scarcer resource wins. */
export const fullnessPoints = (cpuRatio: number, memoryRatio: number): number => 10 * Math.max(cpuRatio, memoryRatio);

/** Points of a VM on a host with more than its share of the memory, if memory is to be spread evenly. */
export const unevenPoints = (memoryRatio: number, meanRatio: number): number =>
  memoryRatio > meanRatio + evenRatio ? (60 * (memoryRatio - meanRatio - evenRatio)) / (meanRatio + evenRatio) : 0;

/** Hosts count as even within this distance from the mean. */
const evenRatio = 0.05;

/**
 * Lower bound for the loss of any placement: that of evenly spread demand.
 * @param minDemandWeight lowest weight of a unit of CPU demand, see `BalanceCluster`.
 */
export function boundOf(cpuRatio: number, memoryRatio: number, minDemandWeight = 1): number {
  return (minDemandWeight * pointsBy(lossCurves.cpu, cpuRatio) + pointsBy(lossCurves.memory, memoryRatio)) / 2;
}

const pointsOf = (loss: Readonly<Record<BalanceTerm, number>>): number => loss.contention + loss.headroom;

function lossBy(curve: LossCurve, ratio: number): Loss {
  const points = pointsBy(curve, ratio);
  const headroom = Math.min(points, curve.fullLoss);
  return { contention: points - headroom, headroom };
}

function pointsBy({ freeRatio, fullLoss }: LossCurve, ratio: number): number {
  if (ratio <= freeRatio) return 0;
  if (ratio <= 1) return fullLoss * ((ratio - freeRatio) / (1 - freeRatio)) ** 2;
  // Grows without limit. Otherwise, the planner would overload a busy host further to relieve others.
  return fullLoss + (100 - fullLoss) * (ratio - 1);
}
