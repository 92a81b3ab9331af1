import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { assumedPace, paceOf } from "./pace.ts";
import type { FinishedMove, Pace } from "./pace.ts";
import { predict } from "./predict.ts";
import type { PredictionInput } from "./predict.ts";

const MiB = 1024 * 1024;
const input = (change: Partial<PredictionInput> = {}): PredictionInput => ({
  memoryInUseBytes: undefined,
  memoryMiB: 1024,
  history: [],
  rateBps: undefined,
  maxDowntimeMs: 300,
  ...change,
});
const move = (change: Partial<FinishedMove> = {}): FinishedMove => ({
  bytesSent: 450_000_000,
  totalMs: 5_600,
  downtimeMs: 80,
  rounds: 4,
  phases: { preparing: 1_000, copying: 4_400, switching: 200 },
  copy: {
    firstRoundBytes: 400_000_000,
    firstRoundMs: 4_000,
    memoryInUseBytes: 430_000_000,
    dirtied: [{ overMs: 4_000, bytes: 40_000_000 }],
  },
  isLatest: true,
  ...change,
});
const known: Pace = { ...assumedPace, rateBps: 800e6, moves: 5, unboundMoves: 5 };

describe("a prediction with disks", () => {
  const disks = { capacityBytes: 8_000e6, allocatedBytes: 1_000e6, largestBytes: 6_000e6 };
  const plain = predict(input({ rateBps: 1e9 }));
  const addedMs = (change: Partial<PredictionInput>): number =>
    predict(input({ rateBps: 1e9, ...change })).totalMs - plain.totalMs;

  it("includes the data of the disks, and one second for each GB of zeros", () => {
    expect(predict(input({ rateBps: 1e9, disks })).bytes - plain.bytes).toBe(1_000e6);
    expect(addedMs({ disks })).toBe(8_000 + 7_000);
  });

  it("takes as long as the largest disk if it were full, if libvirt has a rate limit", () => {
    expect(addedMs({ disks: { ...disks, boundBps: 1e9 } })).toBe(48_000);
  });
});

describe("a prediction without history", () => {
  it("adds one round trip to the downtime, unless finished moves between the hosts include it", () => {
    const downtimeOf = (change: Partial<PredictionInput>): number =>
      predict(input({ rateBps: 1e9, ...change })).downtimeMs;
    expect(downtimeOf({ roundTripMs: 150 })).toBe(downtimeOf({}) + 150);
    expect(downtimeOf({ roundTripMs: 150, pace: known })).toBe(downtimeOf({ pace: known }));
  });

  it("is the transfer time plus the costs of starting and stopping", () => {
    const prediction = predict(input({ memoryInUseBytes: 125_000_000, rateBps: 1e9, dirtied: [still] }));
    const { prepareMs, stopMs, closeMs } = assumedPace;
    expect(prediction).toMatchObject({ bytes: 125_000_000, rounds: 3, converges: true, verdict: "converges" });
    expect(prediction.totalMs).toBe(1000 + prepareMs + stopMs + closeMs);
    // The rest after the last interval of the rate limit takes a quarter of a second to send.
    expect(prediction.downtimeMs).toBe(stopMs + 250);
  });

  it("names the source of each input", () => {
    expect(predict(input()).basis).toBe(
      "all 1024 MiB of its memory; 8 MiB/s changed (assumed); 1000 Mbit/s (assumed); assumed time for start and switchover",
    );
    const measured = input({ memoryInUseBytes: 200 * MiB, rateBps: 5e8, dirtied: [{ overMs: 1000, bytes: 4 * MiB }] });
    expect(predict(measured).basis).toBe(
      "200 MiB resident; 4.0 MiB/s changed (measured); 500 Mbit/s as the limit of the slowest link or of the migration; assumed time for start and switchover",
    );
  });

  it("uses the memory in use, not the maximum", () => {
    expect(predict(input({ memoryInUseBytes: 1e8 })).totalMs).toBeLessThan(predict(input()).totalMs);
  });

  it("predicts no end if memory is dirtied faster than it is sent", () => {
    const busy = [{ overMs: 1000, bytes: 50 * MiB }];
    expect(predict(input({ rateBps: 100e6, dirtied: busy }))).toMatchObject({
      converges: false,
      verdict: "does-not-converge",
    });
    expect(predict(input({ rateBps: 450e6, dirtied: busy })).verdict).toBe("uncertain");
    expect(predict(input({ rateBps: 2e9, dirtied: busy })).verdict).toBe("converges");
  });

  it("predicts an end with auto-converge that plain pre-copy does not have", () => {
    const busy = input({ rateBps: 100e6, dirtied: [{ overMs: 1000, bytes: 16 * MiB }], memoryMiB: 256 });
    expect(predict(busy).converges).toBe(false);
    expect(predict({ ...busy, autoConverge: { initial: 20, increment: 10 } }).converges).toBe(true);
  });
});

describe("a prediction from finished moves", () => {
  it("uses memory and writes of the VM's own moves, and the pace of moves between the hosts", () => {
    const history = [move()];
    const prediction = predict(input({ history, pace: paceOf(history), memoryInUseBytes: 430_000_000 }));
    expect(prediction.basis).toBe(
      "381 MiB of memory, as in its last migration; 9.5 MiB/s changed (learned from earlier migrations); 800 Mbit/s, as in earlier migrations; " +
        "time for start and switchover from 1 earlier migration between these hosts",
    );
    // The prediction reproduces the finished move: 400 MB at 100 MB/s, then the memory that was dirtied in four
    // seconds.
    expect(prediction.totalMs).toBeGreaterThan(5_000);
    expect(prediction.totalMs).toBeLessThan(6_200);
  });

  it("adds the growth of the QEMU process since then", () => {
    const history = [move()];
    const at = (memoryInUseBytes: number): number => predict(input({ history, memoryInUseBytes })).bytes;
    expect(at(530_000_000)).toBeGreaterThan(at(430_000_000) + 95_000_000);
    // Even if the process has shrunk since its arrival, all memory of the last move is sent.
    expect(at(330_000_000)).toBe(at(430_000_000));
  });

  it("does not compare the sizes of two processes", () => {
    const elsewhere = [move({ isLatest: false })];
    const at = (memoryInUseBytes: number): number => predict(input({ history: elsewhere, memoryInUseBytes })).bytes;
    expect(at(530_000_000)).toBe(at(430_000_000));
  });

  it("has narrower ranges than one without history", () => {
    const width = (change: Partial<PredictionInput>): number => {
      const { totalMs, ranges } = predict(input(change));
      return ((ranges?.totalMs.high ?? 0) - (ranges?.totalMs.low ?? 0)) / totalMs;
    };
    expect(width({ history: [move()], pace: paceOf([move()]) })).toBeLessThan(width({}) / 2);
  });

  it("names the limit of the transfer rate", () => {
    const far = { rateBps: 10e9, windowBps: 160e6 };
    const { totalMs } = predict(input({ rateBps: 160e6 }));
    expect(predict(input(far))).toMatchObject({ limitedBy: "window", totalMs });
    expect(predict(input({ ...far, rateBps: 100e6 })).limitedBy).toBe("bound");
    expect(predict(input({ ...far, rateBps: 100e6, isShare: true })).limitedBy).toBe("share");
    expect(predict(input()).limitedBy).toBeUndefined();
  });

  it("refuses a rate of zero", () => {
    expect(() => predict(input({ rateBps: 0 }))).toThrow("the transfer rate must be above zero");
  });
});

const still = { overMs: 1000, bytes: 0 };
const memoryMiB = fc.integer({ min: 0, max: 4_000_000 });
const rateBps = fc.integer({ min: 1_000, max: 400_000_000_000 });
const maxDowntimeMs = fc.integer({ min: 1, max: 10_000 });
const dirtied = fc.array(
  fc.record({ overMs: fc.integer({ min: 1, max: 60_000 }), bytes: fc.integer({ min: 0, max: 2 ** 36 }) }),
  { maxLength: 4 },
);

describe("for all inputs, a prediction", () => {
  it("has finite, whole figures within their ranges", async () => {
    await fc.assert(
      fc.property(
        memoryMiB,
        rateBps,
        maxDowntimeMs,
        dirtied,
        fc.boolean(),
        (memory, rate, downtime, samples, isKnown) => {
          const prediction = predict(
            input({
              memoryMiB: memory,
              rateBps: rate,
              maxDowntimeMs: downtime,
              dirtied: samples,
              ...(isKnown ? { pace: known } : {}),
            }),
          );
          const { totalMs, downtimeMs, bytes, rounds, ranges } = prediction;
          for (const figure of [totalMs, downtimeMs, bytes, rounds]) {
            expect(Number.isFinite(figure) && figure >= 0).toBe(true);
            expect(Number.isInteger(figure)).toBe(true);
          }
          for (const [figure, range] of [
            [totalMs, ranges?.totalMs],
            [downtimeMs, ranges?.downtimeMs],
            [bytes, ranges?.bytes],
          ] as const) {
            expect(range?.low).toBeLessThanOrEqual(figure);
            expect(range?.high).toBeGreaterThanOrEqual(figure);
          }
        },
      ),
    );
  });

  it("has a verdict that agrees with the expected result", async () => {
    await fc.assert(
      fc.property(memoryMiB, rateBps, maxDowntimeMs, dirtied, (memory, rate, downtime, samples) => {
        const { converges, verdict } = predict(
          input({ memoryMiB: memory, rateBps: rate, maxDowntimeMs: downtime, dirtied: samples }),
        );
        const allowed = { converges: [true], uncertain: [true, false], "does-not-converge": [false] };
        expect(allowed[verdict ?? "uncertain"]).toContain(converges);
      }),
    );
  });
});

it("ignores the resident size of a VM with huge pages", () => {
  for (const history of [[], [move()]])
    expect(predict(input({ history, memoryInUseBytes: 39 * MiB, hasHugePages: true }))).toEqual(
      predict(input({ history })),
    );
});
