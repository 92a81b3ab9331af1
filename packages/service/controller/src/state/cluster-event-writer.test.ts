import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { ClusterEvent } from "@trunkline/model";
import type { EventLog } from "@trunkline/ports";
import { frozenClock } from "../../../store/src/sqlite/store.fixture.ts";
import { ClusterEventWriter } from "./cluster-event-writer.ts";
import { silentLog } from "@trunkline/ports";

const up = (host: string): ClusterEvent => ({ kind: "host-reach", host: hostName(host), reach: { kind: "up" } });

it("cluster events that arrive together are stored in one write, and then published in order", async () => {
  const written: number[] = [];
  const published: ClusterEvent[] = [];
  const events = { appendAll: async (some: readonly ClusterEvent[]) => void written.push(some.length) };
  const eventWriter = new ClusterEventWriter({
    clock: { ...frozenClock, sleep: async () => undefined },
    events: events as unknown as EventLog,
    log: silentLog,
  });
  eventWriter.written.listen((some) => void published.push(...some));
  const hosts = Array.from({ length: 300 }, (_, at) => up(`h${at}`));
  await eventWriter.add(hosts.slice(0, 1));
  expect(written).toEqual([1]);
  await Promise.all(hosts.slice(1).map(async (event) => await eventWriter.add([event])));
  expect(written).toEqual([1, 299]);
  expect(published).toEqual(hosts);
});

it("cluster events are published even if they could not be stored", async () => {
  const published: ClusterEvent[] = [];
  const events = { appendAll: async () => await Promise.reject(new Error("the disk is full")) };
  const warnings: string[] = [];
  const eventWriter = new ClusterEventWriter({
    clock: { ...frozenClock, sleep: async () => undefined },
    events: events as unknown as EventLog,
    log: { ...silentLog, warn: (text) => void warnings.push(text) },
  });
  eventWriter.written.listen((some) => void published.push(...some));
  await eventWriter.add([up("h1")]);
  expect(published).toEqual([up("h1")]);
  expect(warnings).toEqual(["could not store events: the disk is full"]);
});

it("waiting cluster events are stored when the controller stops", async () => {
  const written: ClusterEvent[] = [];
  const events = { appendAll: async (some: readonly ClusterEvent[]) => void written.push(...some) };
  const sleep = async (_: number, signal: AbortSignal): Promise<void> => {
    await new Promise((_resolve, reject) => {
      signal.addEventListener("abort", () => reject(new Error("over")));
    });
  };
  const eventWriter = new ClusterEventWriter({
    clock: { ...frozenClock, sleep },
    events: events as unknown as EventLog,
    log: silentLog,
  });
  await eventWriter.add([up("h1")]);
  void eventWriter.add([up("h2")]);
  await Promise.resolve();
  expect(written).toEqual([up("h1")]);
  await eventWriter.end();
  expect(written).toEqual([up("h1"), up("h2")]);
});
