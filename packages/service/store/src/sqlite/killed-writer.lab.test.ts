import { describe, expect, it } from "vitest";
import { killWriters } from "./killed-writer.fixture.ts";

const rounds = 20;
/** Each writer compiles its sources first. */
const timeout = rounds * 60_000;

describe("a killed writer", () => {
  it("loses no acknowledged record, in twenty rounds on one store", { timeout }, async () => {
    const remains = await killWriters(rounds);
    expect(remains).toMatchObject({ lost: [], incomplete: [], events: { oldest: 1, newest: remains.found } });
    expect(remains.acknowledged).toBeGreaterThan(rounds);
    expect(remains.unacknowledged).toBeLessThanOrEqual(rounds);
  });
});
