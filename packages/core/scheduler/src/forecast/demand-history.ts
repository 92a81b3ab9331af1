/**
 * Demand of a cluster, a host or a VM over weeks in steps of equal length, and a forecast for the next hours. The
 * caller chooses the unit, and provides the time of each reading.
 *
 * The forecast combines three methods: demand stays as it is, changes like yesterday at this time, or changes like a
 * week ago. Each step is compared with its forecasts, and methods with smaller errors get more weight. The errors of
 * the combined forecast determine the uncertainty of the next ones.
 */
import { assert } from "@trunkline/model";
import type { StoredHistory } from "@trunkline/model";
import { limits } from "../limits.ts";
import { ErrorRecord } from "./error-record.ts";
import type { Forecaster } from "./error-record.ts";

export interface HistorySettings {
  /** Length of a step. Readings within a step are averaged. */
  readonly stepMs: number;
  /** How long steps are kept. The forecast from last week needs more than a week. */
  readonly keepMs: number;
}

export interface Expectation {
  readonly afterMs: number;
  readonly value: number;
  /**
   * Upper bound of the demand. According to past errors, demand exceeds this value only as often as `seldom` allows.
   */
  readonly high: number;
}

export interface Forecast {
  readonly steps: readonly Expectation[];
  readonly weights: Readonly<Record<Forecaster, number>>;
  /** Median error for the last of these steps, as a share of the mean demand; null: not measured yet. */
  readonly errorRatio: number | null;
  readonly measured: number;
}

interface Rise {
  readonly amount: number;
  /** Relative to the demand before the rise. */
  readonly ratio: number;
}

export class DemandHistory {
  readonly #settings: HistorySettings;
  readonly #perDay: number;
  readonly #errors: readonly ErrorRecord[];
  #values: number[] = [];
  #firstStep = 0;
  /** Results since the last step ended. */
  readonly #rises = new Map<string, Rise>();
  readonly #forecasts = new Map<string, Forecast | undefined>();
  #open: { readonly step: number; sum: number; count: number } | undefined;

  constructor(settings: HistorySettings) {
    assert(settings.stepMs > 0 && dayMs % settings.stepMs === 0, "a day is made of whole steps");
    this.#settings = settings;
    this.#perDay = dayMs / settings.stepMs;
    this.#errors = leadsOf(settings.stepMs).map((lead) => new ErrorRecord(lead, 7 * this.#perDay));
  }

  static from(stored: StoredHistory, settings: HistorySettings): DemandHistory {
    const history = new DemandHistory(settings);
    if (stored.stepMs !== settings.stepMs) return history;
    for (const [index, value] of stored.values.entries()) history.#close(stored.firstStep + index, value ?? Number.NaN);
    return history;
  }

  store(): StoredHistory {
    const values = this.#values.map((value) => (Number.isNaN(value) ? null : Number(value.toPrecision(4))));
    return { stepMs: this.#settings.stepMs, firstStep: this.#firstStep, values };
  }

  /** Readings must be in order of time: one from before the current step is ignored. @param atMs since 1970. */
  add(atMs: number, value: number): void {
    const step = Math.floor(atMs / this.#settings.stepMs);
    if (this.#open !== undefined && step > this.#open.step) {
      this.#close(this.#open.step, this.#open.sum / this.#open.count);
      this.#open = undefined;
    }
    if (this.#open === undefined && step >= this.#nextStep) this.#open = { step, sum: 0, count: 0 };
    if (this.#open?.step !== step) return;
    this.#open.sum += value;
    this.#open.count += 1;
  }

  /** Highest step within this time before the end of the last step; null: unknown. */
  peak(windowMs: number): number | null {
    return this.percentile(1, windowMs);
  }

  /** @param ratio 0 to 1: share of the steps in the window with less demand. */
  percentile(ratio: number, windowMs: number): number | null {
    const steps = Math.max(1, Math.ceil(windowMs / this.#settings.stepMs));
    const known = this.#values.slice(-steps).filter((value) => !Number.isNaN(value));
    if (known.length === 0) return null;
    return known.toSorted((one, other) => one - other)[Math.ceil(ratio * known.length) - 1] ?? known[0] ?? null;
  }

  /**
   * @param seldom 0 to 1: how often demand may be above `high`.
   * @returns undefined until the first step has ended.
   */
  forecast(aheadMs: number, seldom: number): Forecast | undefined {
    const key = `${aheadMs} ${seldom}`;
    if (!this.#forecasts.has(key)) this.#forecasts.set(key, this.#forecastOf(aheadMs, seldom));
    return this.#forecasts.get(key);
  }

  #forecastOf(aheadMs: number, seldom: number): Forecast | undefined {
    const last = this.#nextStep - 1;
    if (this.#values.length === 0 || Number.isNaN(this.#at(last))) return undefined;
    const count = Math.min(limits.forecastSteps, Math.max(1, Math.ceil(aheadMs / this.#settings.stepMs)));
    const furthest = this.#errorsOf(count);
    const steps = Array.from({ length: count }, (_, index): Expectation => {
      const lead = index + 1;
      const errors = this.#errorsOf(lead);
      const value = Math.max(0, errors.mix(this.#forecastsAt(last, lead)));
      const uncertainty = value * initialUncertainty * Math.max(0, 1 - errors.measured / this.#perDay);
      const high = value + Math.max(uncertainty, errors.exceededBy(seldom));
      return { afterMs: lead * this.#settings.stepMs, value, high };
    });
    const mean = meanOf(this.#values.slice(-7 * this.#perDay));
    const error = furthest.medianError();
    return {
      steps,
      weights: furthest.weights(),
      errorRatio: error === null || mean === 0 ? null : error / mean,
      measured: furthest.measured,
    };
  }

  /**
   * Rise of demand within a time that only the share `seldom` of all rises exceeds. 0: unknown.
   * @param from demand before the rise. A low demand rises less, unless it has multiplied in the past.
   */
  rise(withinMs: number, seldom: number, from = Infinity): number {
    const key = `${withinMs} ${seldom}`;
    const { amount, ratio } = this.#rises.get(key) ?? this.#riseOf(withinMs, seldom);
    this.#rises.set(key, { amount, ratio });
    // The product is NaN if demand has risen from zero, and is zero now.
    return ratio * from < amount ? ratio * from : amount;
  }

  #riseOf(withinMs: number, seldom: number): Rise {
    const lead = Math.max(1, Math.ceil(withinMs / this.#settings.stepMs));
    const amounts: number[] = [];
    const ratios: number[] = [];
    let count = 0;
    for (let index = lead; index < this.#values.length; index += 1) {
      const before = this.#values[index - lead] ?? Number.NaN;
      const amount = (this.#values[index] ?? Number.NaN) - before;
      if (!Number.isNaN(amount)) count += 1;
      if (!(amount > 0)) continue;
      amounts.push(amount);
      ratios.push(amount / before);
    }
    const exceeding = count - Math.max(1, Math.ceil((1 - seldom) * count));
    const highest = (values: readonly number[]): number => new Float64Array(values).sort().at(-1 - exceeding) ?? 0;
    return { amount: highest(amounts), ratio: highest(ratios) };
  }

  get #nextStep(): number {
    return this.#firstStep + this.#values.length;
  }

  #close(step: number, value: number): void {
    this.#rises.clear();
    this.#forecasts.clear();
    if (this.#values.length === 0) this.#firstStep = step;
    const maxSteps = Math.ceil(this.#settings.keepMs / this.#settings.stepMs);
    // After a gap longer than `keepMs`, all old steps are outdated.
    if (step - this.#nextStep >= maxSteps) {
      this.#values = [];
      this.#firstStep = step;
    }
    while (this.#nextStep < step) this.#values.push(Number.NaN);
    this.#values.push(value);
    for (const errors of this.#errors) errors.learn(this.#forecastsAt(step - errors.lead, errors.lead), value);
    if (this.#values.length < maxSteps + this.#perDay) return;
    this.#values = this.#values.slice(this.#perDay);
    this.#firstStep += this.#perDay;
  }

  /** Forecast of each method at the end of step `at`, for `lead` steps later. NaN without data. */
  #forecastsAt(at: number, lead: number): Readonly<Record<Forecaster, number>> {
    const level = this.#level(at);
    const like = (days: number): number => {
      const then = at - days * this.#perDay;
      return level + this.#around(then + lead) - this.#level(then);
    };
    return { now: level, day: like(1), week: like(7) };
  }

  #level(step: number): number {
    return (3 * this.#at(step) + 2 * this.#valueOr(step - 1, step) + this.#valueOr(step - 2, step)) / 6;
  }

  /**
   * Average demand of a step and its two neighbours, so that the forecast does not repeat random peaks of yesterday.
   */
  #around(step: number): number {
    return (this.#valueOr(step - 1, step) + 2 * this.#at(step) + this.#valueOr(step + 1, step)) / 4;
  }

  #valueOr(step: number, other: number): number {
    const value = this.#at(step);
    return Number.isNaN(value) ? this.#at(other) : value;
  }

  #at(step: number): number {
    return this.#values[step - this.#firstStep] ?? Number.NaN;
  }

  #errorsOf(lead: number): ErrorRecord {
    const found = this.#errors.find((errors) => errors.lead >= lead) ?? this.#errors.at(-1);
    assert(found !== undefined, "some distance is followed");
    return found;
  }
}

/** Distances for which forecast errors are recorded. Each one costs time at every step. */
const leadsOf = (stepMs: number): readonly number[] => [
  ...new Set([1, 2, 3, 6, 12, 24, 48, 96, 144].map((times) => Math.max(1, Math.round((times * shortestMs) / stepMs)))),
];

function meanOf(values: readonly number[]): number {
  const known = values.filter((value) => !Number.isNaN(value));
  return known.reduce((sum, value) => sum + value, 0) / Math.max(1, known.length);
}

const dayMs = 86_400_000;
const shortestMs = 300_000;
/** Until errors of a whole day are known, demand may be 50 % higher than expected. */
const initialUncertainty = 0.5;
