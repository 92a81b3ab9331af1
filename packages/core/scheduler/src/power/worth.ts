/** Energy that a sleep saves and costs, and CPU demand that may be unmet because of it. */
import type { Expectation } from "../forecast/demand-history.ts";
import { limits } from "../limits.ts";
import { wattsOf } from "./settings.ts";
import type { PowerFigures } from "./settings.ts";

export interface Worth {
  readonly sleepMs: number;
  readonly savesJ: number;
  readonly costsJ: number;
  readonly riskThreadS: number;
}

export interface Sleep {
  readonly figures: PowerFigures;
  readonly movedMiB: number;
  readonly leftThreads: number;
  readonly highRatio: number;
  readonly steps: readonly Expectation[];
  readonly leastMs: number;
}

export function worthOf({ figures, movedMiB, leftThreads, highRatio, steps, leastMs }: Sleep): Worth {
  const needed = steps.find(({ high }) => high > leftThreads * highRatio)?.afterMs;
  const sleepMs = Math.max(0, needed ?? steps.at(-1)?.afterMs ?? leastMs);
  const { idleWatts, asleepWatts, wakeMs } = figures;
  // Shutting down and booting draw as much power as full load.
  const switchingJ = (wattsOf(figures, 1) * 2 * wakeMs) / msPerS;
  return {
    sleepMs,
    savesJ: ((idleWatts - asleepWatts) * sleepMs) / msPerS,
    costsJ: switchingJ + (movedMiB / copiedMiBps) * moveWatts,
    riskThreadS: riskOf(
      steps.filter(({ afterMs }) => afterMs <= Math.min(sleepMs, limits.sleepRiskMs)),
      leftThreads,
      wakeMs,
    ),
  };
}

/**
 * Expected unmet demand. Demand above the forecast is assumed to be distributed exponentially, scaled so that it
 * exceeds `high` as often as the forecast says. Unmet demand lasts until a host has woken.
 */
function riskOf(steps: readonly Expectation[], leftThreads: number, wakeMs: number): number {
  let risk = 0;
  let beforeMs = 0;
  for (const { afterMs, value, high } of steps) {
    const scale = (high - value) / -Math.log(limits.excessDemandShare);
    const excess =
      value >= leftThreads
        ? value - leftThreads + scale
        : scale * Math.exp((value - leftThreads) / Math.max(epsilon, scale));
    risk += (excess * Math.min(wakeMs, afterMs - beforeMs)) / msPerS;
    beforeMs = afterMs;
  }
  return risk;
}

const msPerS = 1_000;
const epsilon = 1e-9;
/** Rough figures for a migration over a 10 Gbit/s network: copy rate, and power for the CPU time on both hosts. */
const copiedMiBps = 1_000;
const moveWatts = 30;
