import { describe, expect, it } from "vitest";
import { CopyTracer } from "./copy-trace.ts";
import type { CopySample } from "./copy-trace.ts";

const MiB = 1024 * 1024;
const traceOf = (samples: readonly CopySample[]): ReturnType<CopyTracer["trace"]> => {
  const tracer = new CopyTracer();
  for (const sample of samples) tracer.observe(sample);
  return tracer.trace();
};
const at = (elapsedMs: number, round: number, sentMiB: number, dirtyMiBps?: number): CopySample => ({
  elapsedMs,
  round,
  memorySentBytes: sentMiB * MiB,
  dirtyRateBps: dirtyMiBps === undefined ? undefined : dirtyMiBps * MiB * 8,
});

describe("a trace of a copy", () => {
  it("measures the first round with the first sample of the second", () => {
    const trace = traceOf([at(100, 0, 0), at(900, 1, 0), at(1900, 1, 50), at(4900, 2, 200, 8)]);
    expect(trace).toEqual({
      firstRoundBytes: 200 * MiB,
      firstRoundMs: 4000,
      dirtied: [{ overMs: 4000, bytes: 32 * MiB }],
    });
  });

  it("includes the time before the first sample", () => {
    const trace = traceOf([at(200, 1, 5), at(1900, 1, 100), at(4100, 2, 200, 8)]);
    expect(trace?.firstRoundMs).toBe(4000);
  });

  it("combines rounds until they last a second, as QEMU does", () => {
    const samples = [at(0, 1, 0), at(2000, 2, 100, 10), at(2400, 3, 110, 10), at(3100, 4, 120, 12)];
    expect(traceOf(samples)?.dirtied).toEqual([
      { overMs: 2000, bytes: 20 * MiB },
      { overMs: 1100, bytes: Math.round(12 * MiB * 1.1) },
    ]);
  });

  it("is undefined if the end of the first round was not sampled", () => {
    expect(traceOf([at(0, 1, 0), at(250, 1, 10)])).toBeUndefined();
    expect(traceOf([])).toBeUndefined();
  });

  it("ignores a late sample of an earlier round", () => {
    const samples = [at(0, 1, 0), at(2000, 3, 100, 10), at(1990, 2, 99, 10)];
    expect(traceOf(samples)?.dirtied).toHaveLength(1);
  });

  it("keeps only the first samples of a long copy", () => {
    const samples = [
      at(0, 1, 0),
      ...Array.from({ length: 100 }, (_, index) => at((index + 1) * 1500, index + 2, 100, 10)),
    ];
    expect(traceOf(samples)?.dirtied).toHaveLength(16);
  });
});
