import { expect, it } from "vitest";
import { hostName } from "./ids.ts";
import { keptPlaces, spanReaching, vmHistorySlots } from "./vm-history.ts";

const quarterMs = 900_000;
const at = (quarters: number): string => new Date(quarters * quarterMs).toISOString();
const load = (quarters: number) => ({ at: at(quarters), cpuRatio: 0.5, memoryRatio: null, rxBps: null, txBps: null });
const [h1, h2] = [hostName("h1"), hostName("h2")];
const moved = { host: h2, from: h1, at: at(1.5), cause: "migration", by: "ann", why: null } as const;
const input = { span: "day", sinceMs: 0, untilMs: 4 * quarterMs, loads: [0, 1, 3].map(load), hostNow: h2 } as const;

it("each slot has its hosts and tasks, and a slot without readings has neither figures nor a host", () => {
  const tasks = [{ at: at(2.1) }, { at: at(1.5) }];
  const slots = vmHistorySlots({ ...input, places: [moved], tasks });
  expect(slots.map(({ cpuRatio, hosts, tasks: own }) => [cpuRatio, hosts, own.length])).toEqual([
    [0.5, [h1], 0],
    [0.5, [h1, h2], 1],
    [null, [], 1],
    [0.5, [h2], 0],
  ]);
});

it("the host is unknown for a time whose places are no longer kept", () => {
  const places = Array.from({ length: keptPlaces }, () => moved);
  expect(vmHistorySlots({ ...input, places, tasks: [] })[0]?.hosts).toEqual([]);
});

it("uses the shortest slots that reach back far enough", () => {
  expect([24, 25, 168, 172].map((hours) => spanReaching(hours * 4 * quarterMs))).toEqual([
    "day",
    "week",
    "week",
    "month",
  ]);
});
