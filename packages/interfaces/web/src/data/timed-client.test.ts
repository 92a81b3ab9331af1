import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { Client } from "@trunkline/api";
import { timedClient } from "./timed-client.ts";

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

/** Rejects like `fetch`: with the reason of the abort. */
const silent = {
  call: async (_id: string, _input: unknown, { signal }: { readonly signal: AbortSignal }) =>
    await new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason as Error))),
} as unknown as Client;

it("reports a request without an answer as a timeout with an error code", async () => {
  const request = timedClient(silent, 60_000)
    .call("rules.list", {})
    .catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await request).toMatchObject({
    code: "service.timeout",
    message: "the server did not answer within 60 s",
  });
});

it("passes on the reason of callers that cancel their request", async () => {
  const stop = new AbortController();
  const request = timedClient(silent)
    .call("rules.list", {}, { signal: stop.signal })
    .catch((error: unknown) => error);
  stop.abort(new Error("left"));
  expect(await request).toEqual(new Error("left"));
  expect(vi.getTimerCount()).toBe(0);
});

it("reports unexpected errors with an error code", async () => {
  const broken = { call: async () => await Promise.reject(new TypeError("x is not iterable")) } as unknown as Client;
  await expect(timedClient(broken).call("rules.list", {})).rejects.toMatchObject({ code: "internal.defect" });
});
