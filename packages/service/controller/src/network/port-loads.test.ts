import { describe, expect, it } from "vitest";
import type { World } from "@trunkline/ports";
import { PortMeter, loadOfLink } from "./port-loads.ts";
import { loadsBetween } from "@trunkline/ports";

const { signal } = new AbortController();
const counted = (received: number, sent: number, more: { readonly bits?: 32 } = {}) => [
  { port: "Et1", receivedBytes: received, receivedFrames: 0, sentBytes: sent, sentFrames: 0, ...more },
];

describe("loads between two readings", () => {
  it.each([
    [
      "are in bits per second",
      counted(1_000, 0),
      counted(2_000, 500),
      [{ port: "Et1", receivedBps: 800, sentBps: 400 }],
    ],
    ["do not include a switch whose counters were reset", counted(5_000, 5_000), counted(10, 10), []],
    [
      "continue when a 32-bit counter overflows",
      counted(4_294_967_000, 0, { bits: 32 }),
      counted(704, 0, { bits: 32 }),
      [{ port: "Et1", receivedBps: 800, sentBps: 0 }],
    ],
    ["do not include a new port", [], counted(1, 1), []],
  ])("%s", (_, before, after, loads) => {
    expect(loadsBetween({ atMs: 0, counters: before }, { atMs: 10_000, counters: after })).toEqual(loads);
  });
});

describe("lost frames between two readings", () => {
  const port = (frames: number, errors: number, drops: number) => ({
    port: "Et1",
    receivedBytes: 0,
    receivedFrames: frames,
    sentBytes: 0,
    sentFrames: 0,
    faults: { errors, drops },
  });
  const between = (before: ReturnType<typeof port>, after: ReturnType<typeof port>) =>
    loadsBetween({ atMs: 0, counters: [before] }, { atMs: 1_000, counters: [after] })[0];

  it.each([
    ["are returned with the load", port(0, 7, 0), port(970, 17, 20), { errorRatio: 0.01, dropRatio: 0.02 }],
    ["are not returned if there are only a few frames", port(0, 0, 0), port(10, 9, 9), {}],
    ["are unknown if the counters were reset", port(0, 900, 0), port(1_000, 2, 50), {}],
  ])("%s", (_, before, after, loss) => {
    expect(between(before, after)).toEqual({ port: "Et1", receivedBps: 0, sentBps: 0, ...loss });
  });

  it("count once for a link, by the end with the higher ratio", () => {
    const [a, b] = [
      { device: "h1", port: "up0" },
      { device: "leaf1", port: "Et1" },
    ];
    const load = { sentBps: 1, receivedBps: 1 };
    const at = "2026-03-01T12:00:00.000Z";
    const loadOf = loadOfLink([
      { device: "h1", at, loads: [{ port: "up0", ...load, errorRatio: 0.1 }] },
      { device: "leaf1", at, loads: [{ port: "Et1", ...load, errorRatio: 0.3, dropRatio: 0.2 }] },
    ]);
    expect(loadOf({ a, b })).toMatchObject({ errorRatio: 0.3, dropRatio: 0.2 });
  });
});

describe("the load of a link", () => {
  const link = { a: { device: "h1", port: "up0" }, b: { device: "leaf1", port: "Et1" } };
  const host = { device: "h1", at: "2026-03-01T12:00:30.000Z", loads: [{ port: "up0", sentBps: 100, receivedBps: 7 }] };
  const leaf = {
    device: "leaf1",
    at: "2026-03-01T12:00:00.000Z",
    loads: [{ port: "Et1", sentBps: 9, receivedBps: 90 }],
  };

  it("comes from the end with the later reading", () => {
    expect(loadOfLink([host])(link)).toEqual({ fromABps: 100, fromBBps: 7, measuredAt: host.at });
    expect(loadOfLink([leaf])(link)).toEqual({ fromABps: 90, fromBBps: 9, measuredAt: leaf.at });
    expect(loadOfLink([leaf, host])(link)).toEqual(loadOfLink([host])(link));
  });

  it("is unknown if neither end has counters", () => {
    expect(loadOfLink([])(link)).toBeUndefined();
  });
});

it("a device that was silent has no load until it has answered twice", async () => {
  const clock = { ms: 0 };
  let answers: readonly (number | undefined)[] = [];
  const device = {
    name: "h1",
    counters: async () => {
      const [sentBytes] = answers;
      answers = answers.slice(1);
      if (sentBytes === undefined) throw new Error("silent");
      return await Promise.resolve([{ port: "up0", receivedBytes: 0, receivedFrames: 0, sentBytes, sentFrames: 0 }]);
    },
  };
  const world = {
    clock: { nowMs: () => clock.ms, timestamp: () => "2026-03-01T12:00:00.000Z" },
    inventory: { hosts: [{ name: "h1" }] },
    virtualSwitches: () => [device],
    network: () => undefined,
  } as unknown as World;
  const meter = new PortMeter(world);
  answers = [0, 1_000, undefined, 5_000, 6_000];
  const loads: (number | null | undefined)[] = [];
  for (let look = 0; look < 5; look += 1) {
    const loadOf = await meter.observe(signal);
    loads.push(loadOf({ a: { device: "h1", port: "up0" }, b: { device: "leaf1", port: "Et1" } })?.fromABps);
    clock.ms += 1_000;
  }
  expect(loads).toEqual([undefined, 8_000, undefined, undefined, 8_000]);
});
