import { describe, expect, it } from "vitest";
import { assumedPace, paceOf } from "./pace.ts";
import type { FinishedMove } from "./pace.ts";
import { predict } from "./predict.ts";

const move = (change: Partial<FinishedMove> = {}): FinishedMove => ({
  bytesSent: 500_000_000,
  totalMs: 6_000,
  downtimeMs: 120,
  rounds: 4,
  phases: { preparing: 900, copying: 4_800, switching: 300 },
  copy: { firstRoundBytes: 400_000_000, firstRoundMs: 4_000, dirtied: [] },
  ...change,
});

describe("the pace between two hosts", () => {
  it("is assumed without finished moves", () => {
    expect(paceOf([])).toBe(assumedPace);
  });

  it("does not learn a rate from a move that sent almost nothing", () => {
    const idle = move({ copy: { firstRoundBytes: 2 ** 20, firstRoundMs: 4_000, dirtied: [] } });
    expect(paceOf([idle]).rateBps).toBe(assumedPace.rateBps);
  });

  it("overrules the capacity of a link after two slow copies; one only widens the range", () => {
    const guest = { memoryInUseBytes: 8e9, memoryMiB: 8_192, history: [], rateBps: 10e9, maxDowntimeMs: 300 };
    const [one, two] = [[move()], [move(), move()]].map((moves) => predict({ ...guest, pace: paceOf(moves) }));
    expect(one?.totalMs).toBeLessThan(10_000);
    expect(one?.ranges?.totalMs.high).toBeGreaterThan(80_000);
    expect(two?.totalMs).toBeGreaterThan(80_000);
  });

  it("adds up the rates of copies that shared the link", () => {
    expect(paceOf([move({ sharedBy: 4 })]).rateBps).toBe(4 * paceOf([move()]).rateBps);
  });

  it("is made of medians", () => {
    const slow = move({ phases: { preparing: 9_000, copying: 1, switching: 120 } });
    const pace = paceOf([move(), slow, move({ downtimeMs: 90 })]);
    expect(pace).toMatchObject({ prepareMs: 900, stopMs: 90, closeMs: 180, moves: 3 });
  });

  it("distinguishes a slow path from a rate limit", () => {
    // The moves reached 800 Mbit/s. With a limit of 10 Gbit/s this is the rate of the path, with 820 Mbit/s that of
    // the limit.
    expect(paceOf([move({ maxRateBps: 10e9 })])).toMatchObject({ rateBps: 800e6, boundShare: 1, unboundMoves: 1 });
    expect(paceOf([move({ maxRateBps: 820e6 })])).toMatchObject({ boundShare: 800 / 820, unboundMoves: 0 });
    expect(paceOf([move()])).toMatchObject({ rateBps: 800e6, unboundMoves: 1 });
  });

  it.each([
    ["lowered to its rate", 10e9, 700e6, 0],
    ["lowered, but stayed far above its rate", 10e9, 5e9, 1],
    ["raised", 400e6, 820e6, 0],
  ])("learns no wrong rate from a move whose limit was %s", (_, maxRateBps, laterBps, unboundMoves) => {
    const limits = { lowestLimitBps: laterBps, highestLimitBps: laterBps };
    const copy = { firstRoundBytes: 400_000_000, firstRoundMs: 4_000, dirtied: [], ...limits };
    expect(paceOf([move({ maxRateBps, copy })])).toMatchObject({ boundShare: 1, unboundMoves });
  });

  it("separates the constant part of a pause from the time for the last pages", () => {
    // 100 Mbit/s while the guest runs. Its pause lasts 80 ms, plus the time for the rest at 400 Mbit/s.
    const moves = [100, 300, 500, 800, 1000].map((maxDowntimeMs) => {
      const leftBytes = 12_500 * (maxDowntimeMs - 50);
      return move({
        copy: { firstRoundBytes: 60_000_000, firstRoundMs: 4_800, dirtied: [] },
        maxRateBps: 100e6,
        maxDowntimeMs,
        downtimeMs: 80 + leftBytes / 50_000,
      });
    });
    const { stopMs, stoppedBps } = paceOf(moves);
    expect(stopMs).toBeGreaterThan(70);
    expect(stopMs).toBeLessThan(90);
    expect(stoppedBps / 400e6).toBeGreaterThan(0.8);
    expect(stoppedBps / 400e6).toBeLessThan(1.25);
  });

  it("ignores the rate of a round that is too short for the polling interval", () => {
    const short = move({ copy: { firstRoundBytes: 400_000_000, firstRoundMs: 40, dirtied: [] } });
    expect(paceOf([short])).toMatchObject({ unboundMoves: 0, rateBps: assumedPace.rateBps });
  });
});
