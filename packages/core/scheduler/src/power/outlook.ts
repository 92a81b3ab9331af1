/**
 * Expected demand and its uncertainty, from measured demand and the forecast. Decides about waking hosts and putting
 * them to sleep.
 */
import type { PowerOutlook } from "@trunkline/model";
import type { DemandHistory, Expectation } from "../forecast/demand-history.ts";
import { limits } from "../limits.ts";

export interface Outlook extends PowerOutlook {
  readonly steps: readonly Expectation[];
}

export interface OutlookInput {
  readonly history: DemandHistory;
  readonly nowThreads: number;
  readonly wakeMs: number;
  readonly sleepWindowMs: number;
}

export function outlookOf({ history, nowThreads, wakeMs, sleepWindowMs }: OutlookInput): Outlook {
  const forecast = history.forecast(limits.powerHorizonMs, limits.excessDemandShare);
  const recentPeak = Math.max(nowThreads, history.peak(sleepWindowMs) ?? nowThreads);
  const riseThreads = history.rise(wakeMs, excessRiseShare, recentPeak);
  if (forecast === undefined) {
    const basis = "no history yet: assuming 50 % more than the current demand";
    const most = nowThreads * factorWithoutHistory;
    return { nowThreads, soonThreads: nowThreads, laterThreads: most, riseThreads, basis, steps: [] };
  }
  const { steps, weights, errorRatio, measured } = forecast;
  const highest = (ms: number): number =>
    Math.max(...steps.filter(({ afterMs }, index) => index === 0 || afterMs <= ms).map(({ high }) => high));
  const percent = (ratio: number): string => `${Math.round(ratio * 100)} %`;
  const accuracy =
    errorRatio === null
      ? "accuracy not measured yet"
      : `the last ${measured} forecasts were typically off by ${percent(errorRatio)}`;
  const weightsText = `${percent(weights.now)} from the current demand, ${percent(weights.day)} from yesterday, ${percent(weights.week)} from last week`;
  const hours = Math.round(limits.powerHorizonMs / 3_600_000);
  return {
    nowThreads,
    soonThreads: Math.max(nowThreads, highest(wakeTimesAhead * wakeMs)),
    laterThreads: Math.max(recentPeak, highest(limits.shortestSleepMs)),
    riseThreads,
    basis: `${hours}-hour forecast (${accuracy}), ${weightsText}`,
    steps,
  };
}

/** Share of steps in which demand may rise by more than the reserve: one step in three or four days. */
const excessRiseShare = 0.001;
const factorWithoutHistory = 1.5;
/**
 * How far to look ahead before waking a host, as a multiple of the wake time. A woken host helps only after VMs have
 * moved there.
 */
const wakeTimesAhead = 2;
