/** `now`: demand stays as in the last 15 minutes. `day`, `week`: it changes as it did a day or a week ago. */
export type Forecaster = "now" | "day" | "week";

export class ErrorRecord {
  readonly lead: number;
  readonly #kept: number;
  readonly #squares = new Map<Forecaster, number>();
  /** Errors of the combined forecast, newest last. Positive if demand was higher than expected. */
  #errors: number[] = [];
  #sorted: Float64Array | undefined;

  constructor(lead: number, kept: number) {
    this.lead = lead;
    this.#kept = kept;
  }

  get measured(): number {
    return Math.min(this.#kept, this.#errors.length);
  }

  learn(forecasts: Readonly<Record<Forecaster, number>>, actual: number): void {
    if (Number.isNaN(actual) || Number.isNaN(forecasts.now)) return;
    this.#errors.push(actual - this.mix(forecasts));
    this.#sorted = undefined;
    if (this.#errors.length > 2 * this.#kept) this.#errors = this.#errors.slice(-this.#kept);
    for (const method of methods) {
      const error = actual - forecasts[method];
      if (Number.isNaN(error)) continue;
      const before = this.#squares.get(method);
      this.#squares.set(method, before === undefined ? error ** 2 : before + (error ** 2 - before) * errorWeight);
    }
  }

  /** Leaves out methods without data. `now` always has data. */
  mix(forecasts: Readonly<Record<Forecaster, number>>): number {
    const weights = this.weights();
    let [sum, weight] = [0, 0];
    for (const method of methods) {
      if (Number.isNaN(forecasts[method])) continue;
      sum += weights[method] * forecasts[method];
      weight += weights[method];
    }
    return weight === 0 ? forecasts.now : sum / weight;
  }

  /** Inverse of the fourth power of the error: half the error gives sixteen times the weight. */
  weights(): Readonly<Record<Forecaster, number>> {
    const earned = (method: Forecaster): number => {
      const square = this.#squares.get(method);
      return square === undefined ? 0 : 1 / Math.max(square, minSquare) ** 2;
    };
    const [now, day, week] = [earned("now"), earned("day"), earned("week")];
    const all = now + day + week;
    return all === 0 ? { now: 1, day: 0, week: 0 } : { now: now / all, day: day / all, week: week / all };
  }

  /** Forecast error that only the share `seldom` of all steps exceeds. */
  exceededBy(seldom: number): number {
    const sorted = this.#inOrder();
    return sorted[Math.min(sorted.length - 1, Math.ceil((1 - seldom) * sorted.length))] ?? 0;
  }

  medianError(): number | null {
    const absoluteErrors = this.#inOrder()
      .map((error) => Math.abs(error))
      .sort();
    return absoluteErrors[Math.floor(absoluteErrors.length / 2)] ?? null;
  }

  #inOrder(): Float64Array {
    return (this.#sorted ??= Float64Array.from(this.#errors.slice(-this.#kept)).sort());
  }
}

const methods = ["now", "day", "week"] as const satisfies readonly Forecaster[];
const minSquare = 1e-9;
/** Weight of each new error. With steps of five minutes, an error from two days ago counts a third. */
const errorWeight = 1 / 576;
