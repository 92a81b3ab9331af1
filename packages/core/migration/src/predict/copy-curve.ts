/** Records the progress of a copy for a chart: a limited number of evenly spaced points. */
import type { CopyPoint } from "@trunkline/model";
import { limits } from "../limits.ts";

type CurveSample = Omit<CopyPoint, "dirtyRateBps"> & { readonly dirtyRateBps?: number | undefined };

export class CopyCurve {
  #points: CopyPoint[] = [];
  #samples = 0;
  #every = 1;
  #last: CopyPoint | undefined;

  observe(sample: CurveSample): void {
    const { elapsedMs, memoryRemainingBytes, memorySentBytes, round, dirtyRateBps } = sample;
    const known = { elapsedMs, memoryRemainingBytes, memorySentBytes, round };
    this.#last = dirtyRateBps === undefined ? known : { ...known, dirtyRateBps };
    if (this.#samples % this.#every === 0) this.#points.push(this.#last);
    this.#samples += 1;
    if (this.#points.length <= limits.curvePoints) return;
    this.#points = this.#points.filter((_, at) => at % 2 === 0);
    this.#every *= 2;
  }

  points(): readonly CopyPoint[] {
    return this.#last === undefined || this.#last === this.#points.at(-1)
      ? [...this.#points]
      : [...this.#points, this.#last];
  }
}
