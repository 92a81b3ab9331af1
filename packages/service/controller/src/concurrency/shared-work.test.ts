import { expect, test } from "vitest";
import { SharedWork } from "./shared-work.ts";

const never = new AbortController().signal;

/** Each round returns its number when the test calls its function in `ends`. */
function countedRounds() {
  const ends: ((failure?: Error) => void)[] = [];
  const work = async (): Promise<number> =>
    await new Promise<number>((resolve, reject) => {
      const number = ends.length + 1;
      ends.push((failure) => (failure === undefined ? resolve(number) : reject(failure)));
    });
  return { ends, work };
}

const settled = async (): Promise<void> => {
  for (let turn = 0; turn < 10; turn += 1) await Promise.resolve();
};

test("requests before the start of shared work get the same result, and later requests share the next round", async () => {
  const shared = new SharedWork<number>();
  const { ends, work } = countedRounds();
  const first = [shared.ask("a", work, never), shared.ask("a", work, never)];
  await settled();
  const second = [shared.ask("a", work, never), shared.ask("a", work, never)];
  await settled();
  expect(ends.length).toBe(1);
  ends[0]?.();
  expect(await Promise.all(first)).toEqual([1, 1]);
  await settled();
  expect(ends.length).toBe(2);
  ends[1]?.();
  expect(await Promise.all(second)).toEqual([2, 2]);
  const third = shared.ask("a", work, never);
  await settled();
  ends[2]?.();
  expect(await third).toBe(3);
});

test("shared work with another key does not wait, and a failed round does not affect the next one", async () => {
  const shared = new SharedWork<number>();
  const { ends, work } = countedRounds();
  const failing = shared.ask("a", work, never);
  const other = shared.ask("b", work, never);
  await settled();
  const next = shared.ask("a", work, never);
  ends[1]?.();
  expect(await other).toBe(2);
  ends[0]?.(new Error("the host is silent"));
  await expect(failing).rejects.toThrow("silent");
  await settled();
  ends[2]?.();
  expect(await next).toBe(3);
});

test("shared work continues while one of its callers waits, and is aborted when the last one leaves", async () => {
  const shared = new SharedWork<number>();
  const calls: string[] = [];
  const work = async (signal: AbortSignal): Promise<number> =>
    await new Promise<number>((_, reject) => {
      calls.push("begun");
      signal.addEventListener("abort", () => {
        calls.push("aborted");
        reject(new Error("aborted"));
      });
    });
  const [one, other, late] = [new AbortController(), new AbortController(), new AbortController()];
  const results = [one, other].map(async ({ signal }) => await shared.ask("a", work, signal).catch(() => "left"));
  await settled();
  const next = shared.ask("a", work, late.signal).catch(() => "left");
  one.abort();
  await settled();
  expect(calls).toEqual(["begun"]);
  // The only caller of the next round leaves, so this round never begins.
  late.abort();
  other.abort();
  expect(await Promise.all([...results, next])).toEqual(["left", "left", "left"]);
  await settled();
  expect(calls).toEqual(["begun", "aborted"]);
});
