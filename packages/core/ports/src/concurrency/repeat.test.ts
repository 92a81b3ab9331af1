import { expect, it } from "vitest";
import { repeat } from "./repeat.ts";

function optionsFor(end: AbortController, pauses: number[]) {
  const errors: unknown[] = [];
  const clock = {
    sleep: async (ms: number, signal: AbortSignal) => {
      pauses.push(ms);
      signal.throwIfAborted();
    },
  };
  return { clock, signal: end.signal, onError: (error: unknown) => void errors.push(error), errors };
}

it("repeat continues after an error, and ends without an error when the signal aborts", async () => {
  const [end, pauses] = [new AbortController(), [] as number[]];
  const options = optionsFor(end, pauses);
  let runs = 0;
  await repeat(
    () => {
      runs += 1;
      if (runs === 3) end.abort();
      if (runs !== 2) throw new Error(`run ${runs}`);
    },
    { ...options, pauseMs: () => runs * 10 },
  );
  expect(runs).toBe(3);
  expect(pauses).toEqual([10, 20, 30]);
  expect(options.errors).toEqual([new Error("run 1")]);
});

it("repeat can pause before the first run, and runs nothing if the signal aborts during this pause", async () => {
  const [end, pauses] = [new AbortController(), [] as number[]];
  end.abort();
  let runs = 0;
  await repeat(() => (runs += 1), { ...optionsFor(end, pauses), pauseMs: 5, isLater: true });
  expect([runs, pauses]).toEqual([0, [5]]);
});
