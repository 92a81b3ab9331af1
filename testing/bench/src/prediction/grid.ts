/**
 * Test cases with different guest memory, dirty rate, bandwidth and migration mode. A Halton sequence (Halton, 1960)
 * distributes them evenly over all dimensions.
 */
import type { MoveMode } from "@trunkline/model";

export interface GridCase {
  readonly number: number;
  /** Trunkline learns the transfer speed between the hosts from these cases. The others only test the prediction. */
  readonly isForLearning: boolean;
  readonly bufferMiB: number;
  readonly workingSetMiB: number;
  readonly dirtyMiBps: number;
  readonly rateMiBps: number;
  readonly maxDowntimeMs: number;
  readonly mode: MoveMode;
}

/** Sorts the cases of each half by memory size, because a guest never returns memory to its host. */
export function gridOf(count: number): readonly GridCase[] {
  const cases = Array.from({ length: count }, (_, at): GridCase => {
    const index = at + 1;
    const bufferMiB = Math.round(between(halton(index, 2), 24, 150));
    return {
      number: index,
      isForLearning: index % 2 === 0,
      bufferMiB,
      workingSetMiB: Math.max(1, Math.round(between(halton(index, 3) ** 2, 1, Math.min(bufferMiB, 72)))),
      dirtyMiBps: Math.round(between(halton(index, 5) ** 2, 0, 24)),
      rateMiBps: Math.round(between(halton(index, 7), 6, 24)),
      maxDowntimeMs: halton(index, 11) < 0.7 ? 300 : halton(index, 11) < 0.85 ? 100 : 800,
      mode: halton(index, 13) < 0.75 ? "precopy" : "auto-converge",
    };
  });
  const half = (isForLearning: boolean): readonly GridCase[] =>
    cases.filter((one) => one.isForLearning === isForLearning).toSorted((a, b) => a.bufferMiB - b.bufferMiB);
  return [...half(true), ...half(false)];
}

export function halton(index: number, base: number): number {
  let [rest, weight, value] = [index, 1 / base, 0];
  while (rest > 0) {
    value += (rest % base) * weight;
    rest = Math.floor(rest / base);
    weight /= base;
  }
  return value;
}

const between = (share: number, low: number, high: number): number => low + share * (high - low);
