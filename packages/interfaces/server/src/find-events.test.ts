import { expect, it } from "vitest";
import { hostName, moveId, vmId } from "@trunkline/model";
import type { ClusterEvent } from "@trunkline/model";
import { openStore } from "@trunkline/store";
import { frozenClock } from "../../../service/store/src/sqlite/store.fixture.ts";
import { findEvents } from "./find-events.ts";

const vm = vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef");
const silent = (host: string): ClusterEvent => ({
  kind: "host-reach",
  host: hostName(host),
  reach: { kind: "unreachable", since: "2026-03-01T12:00:00.000Z", why: "Connection refused" },
});
const remark = (at: number): ClusterEvent => ({
  kind: "move-remark",
  move: moveId(`m${at}`),
  vmName: "web-01",
  text: `remark ${at}`,
});

it("finds events by time, even if the clock was set back", async () => {
  const hours = ["10:00:00", "11:00:00", "10:59:58", "11:00:05", "12:00:00"];
  let appended = 0;
  const timestamp = (): string => `2026-03-01T${hours[appended] ?? ""}.000Z`;
  const store = await openStore({ path: ":memory:", clock: { ...frozenClock, timestamp } });
  for (; appended < hours.length; appended += 1) await store.events.append(remark(appended));
  const found = async (filter: Parameters<typeof findEvents>[1]) =>
    (await findEvents(store.events, filter, { before: undefined, limit: 10 })).events.map(({ sequence }) => sequence);
  expect(await found({ since: "2026-03-01T11:00:00Z" })).toEqual([5, 4, 2]);
  expect(await found({ since: "2026-03-01T12:00:00+01:00", until: "2026-03-01T12:00:00Z" })).toEqual([4, 2]);
  expect(await found({ until: "2026-03-01T11:00:00Z", words: "remark" })).toEqual([3, 1]);
  await store.close();
});

it("finds events by severity, object and words, newest first, and continues at the returned position", async () => {
  const store = await openStore({ path: ":memory:", clock: frozenClock });
  const { events } = store;
  await events.append(silent("h1"));
  for (let at = 1; at <= 700; at += 1) await events.append(remark(at));
  await events.append(silent("h2"));
  await events.append({ kind: "vm", vm, vmName: "db", host: hostName("h1"), change: "power", power: "running" });
  const numbers = async (filter: Parameters<typeof findEvents>[1], limit = 10, before?: number) => {
    const found = await findEvents(events, filter, { before, limit });
    return [...found.events.map(({ sequence }) => sequence), found.before];
  };
  expect(await numbers({ severity: "problem" })).toEqual([702, 1, null]);
  expect(await numbers({ severity: "problem" }, 1)).toEqual([702, 702]);
  expect(await numbers({ severity: "problem" }, 1, 702)).toEqual([1, null]);
  expect(await numbers({ about: "H1" })).toEqual([703, 1, null]);
  expect(await numbers({ words: "refused connection" })).toEqual([702, 1, null]);
  expect(await numbers({ words: "remark 33" }, 2)).toEqual([634, 534, 534]);
  // Field names are not searched.
  expect(await numbers({ words: "vmName" })).toEqual([null]);
  await store.close();
});
