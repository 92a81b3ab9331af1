/** Interface of a benchmark. Each folder of testing/bench/src whose index.ts exports `description` and `run` is a benchmark. */

export interface BenchOptions {
  readonly quick: boolean;
  readonly args: Readonly<Record<string, string>>;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
}

export interface BenchResult {
  /** Measured values for programs. Names include units. */
  readonly figures: Readonly<Record<string, unknown>>;
  readonly bars: readonly Bar[];
  readonly table: string;
}

export interface Bar {
  readonly what: string;
  readonly value: number;
  readonly unit: string;
  readonly limit: number;
  readonly holds: boolean;
}

export interface Benchmark {
  readonly description: string;
  run(options: BenchOptions): Promise<BenchResult>;
}

/** Exit code if only limits are exceeded that depend on the speed of the machine. */
export const slowExitCode = 3;

/** Lost data, wrong results and VMs that run twice have the limit 0. A slow machine is no excuse for them. */
export function exitCodeOf(bars: readonly Bar[]): number {
  const exceeded = bars.filter(({ holds }) => !holds);
  if (exceeded.length === 0) return 0;
  return exceeded.every(({ limit }) => limit !== 0) ? slowExitCode : 1;
}

/** NaN (not measured) never satisfies the limit. */
export function atMost(what: string, value: number, unit: string, limit: number): Bar {
  return { what, value, unit, limit, holds: value <= limit };
}

export function atLeast(what: string, value: number, unit: string, limit: number): Bar {
  return { what: `${what} (at least)`, value, unit, limit, holds: value >= limit };
}
