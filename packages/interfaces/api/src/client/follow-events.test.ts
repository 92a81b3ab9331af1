/** Follows the events of a service that sends "ready" and is then silent. */
import type { TrunklineError } from "@trunkline/model";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { limits } from "../limits.ts";
import { followEvents } from "./follow-events.ts";
import { strictReader } from "./strict-reader.ts";
import type { Transport } from "./transport.ts";

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

/** Each new connection reports the number of earlier connections as its last event. */
function silentAfterReady(): Transport & { readonly connections: () => number } {
  let connections = 0;
  return {
    name: "a silent service",
    connections: () => connections,
    send: async ({ signal }) => {
      const sequence = connections;
      connections += 1;
      return {
        status: 200,
        header: () => "text/event-stream",
        text: async () => "",
        chunks: async function* () {
          yield Buffer.from(`id: ${sequence}\nevent: ready\ndata: {"sequence":${sequence}}\n\n`);
          signal.throwIfAborted();
          await new Promise((_, reject) => {
            signal.addEventListener("abort", () => reject(signal.reason as Error));
          });
        },
      };
    },
  };
}

it("removes all timers when the caller aborts", async () => {
  const stop = new AbortController();
  const stream = followEvents({
    transport: silentAfterReady(),
    reader: strictReader,
    headers: {},
    signal: stop.signal,
  });
  expect(await stream.next()).toMatchObject({ value: { kind: "ready", sequence: 0 } });
  expect(vi.getTimerCount()).toBe(1);
  stop.abort();
  expect(vi.getTimerCount()).toBe(0);
});

it("opens a new connection after three missing heartbeats", async () => {
  const stop = new AbortController();
  const transport = silentAfterReady();
  const lost: TrunklineError[] = [];
  const onLost = (error: TrunklineError): void => void lost.push(error);
  const stream = followEvents({ transport, reader: strictReader, headers: {}, signal: stop.signal, onLost });
  await stream.next();
  const next = stream.next();
  await vi.advanceTimersByTimeAsync(limits.streamSilenceMs + limits.reconnectFirstMs);
  expect(await next).toMatchObject({ value: { kind: "ready", sequence: 1 } });
  expect(transport.connections()).toBe(2);
  expect(lost.map(({ message }) => message)).toEqual(["a silent service stopped answering"]);
  stop.abort();
  expect(await stream.next()).toMatchObject({ done: true });
  expect(vi.getTimerCount()).toBe(0);
});
