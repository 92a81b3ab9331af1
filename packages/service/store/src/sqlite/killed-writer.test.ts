import { describe, expect, it } from "vitest";
import { killWriters } from "./killed-writer.fixture.ts";

const rounds = 4;
/** Starting the programs of all rounds can take long on a busy machine. */
const timeoutMs = 240_000;

describe("a killed writer", () => {
  it("loses no acknowledged record, and leaves no incomplete one", { timeout: timeoutMs }, async () => {
    const remains = await killWriters(rounds);
    expect(remains).toMatchObject({ lost: [], incomplete: [], events: { oldest: 1, newest: remains.found } });
    expect(remains.acknowledged).toBeGreaterThan(rounds);
    expect(remains.unacknowledged).toBeLessThanOrEqual(rounds);
  });
});
