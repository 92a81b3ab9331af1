import type { Client } from "@trunkline/api";
import { expect, it, onTestFinished, vi } from "vitest";
import { withWaitingNotes } from "./waiting-notes.ts";

it.each([
  [100, []],
  [5_000, [expect.stringMatching(/^waiting for the load of the hosts/)]],
])("two requests of %i ms are explained at most once", async (answerMs, expected) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const slow = { call: async () => await vi.advanceTimersByTimeAsync(answerMs) } as unknown as Client;
  const notes: string[] = [];
  const client = withWaitingNotes(slow, (note) => void notes.push(note));
  for (const threshold of [1, 2] as const)
    await client.call("balance.show", { query: { threshold } }, { signal: new AbortController().signal });
  await vi.runAllTimersAsync();
  expect(notes).toEqual(expected);
});
