import { describe, expect, it, vi } from "vitest";
import { hostName } from "@trunkline/model";
import type { ClusterEvent } from "@trunkline/model";
import { frozenClock } from "../sqlite/store.fixture.ts";
import { eachWithStore } from "./database.fixture.ts";
import type { NewDatabase } from "./database.fixture.ts";

const added = (name: string): ClusterEvent => ({ kind: "host", host: hostName(name), change: "added" });

export function eventLogSuite(create: NewDatabase): void {
  const opened = eachWithStore(create, 1_000);

  describe("the event log", () => {
    it("returns the events after a sequence number, oldest first", async () => {
      const { events } = opened.store;
      expect(await events.range()).toEqual({ oldest: 0, newest: 0 });
      for (const name of ["a", "b", "c"]) await events.append(added(name));
      expect(await events.append(added("d"))).toEqual({
        sequence: 4,
        at: frozenClock.timestamp(),
        event: added("d"),
      });
      expect((await events.since(1, 2)).map(({ event }) => event)).toEqual([added("b"), added("c")]);
      expect(await events.since(4, 2)).toEqual([]);
      expect(await events.range()).toEqual({ oldest: 1, newest: 4 });
    });

    it("keeps only the newest events, and never reuses a sequence number", async () => {
      await opened.restart(3);
      const { events } = opened.store;
      for (let index = 0; index < 10; index += 1) await events.append(added(`h${index}`));
      expect(await events.range()).toEqual({ oldest: 8, newest: 10 });
      expect((await events.since(0, 100)).map(({ sequence }) => sequence)).toEqual([8, 9, 10]);
    });

    it("reduces the number of events to a smaller limit in small steps", async () => {
      for (let index = 0; index < 100; index += 1) await opened.store.events.append(added(`h${index}`));
      await opened.restart(5);
      const { events } = opened.store;
      await events.append(added("one"));
      expect(await events.range()).toEqual({ oldest: 33, newest: 101 });
      for (let index = 0; index < 3; index += 1) await events.append(added("more"));
      expect(await events.range()).toEqual({ oldest: 100, newest: 104 });
    });

    it("numbers events of one batch like single ones, and removes old events", async () => {
      const { events } = opened.store;
      const received: number[] = [];
      events.onAppend(({ sequence }) => received.push(sequence));
      await events.append(added("first"));
      const names = Array.from({ length: 600 }, (_, at) => `h${at}`);
      await events.appendAll(names.map(added));
      await events.appendAll([]);
      await events.append(added("last"));
      expect(received).toEqual(Array.from({ length: 602 }, (_, at) => at + 1));
      expect(await events.since(599, 10)).toMatchObject([
        { sequence: 600, event: { host: "h598" } },
        { sequence: 601, event: { host: "h599" } },
        { sequence: 602, event: { host: "last" } },
      ]);
    });

    it("calls listeners in order after the write, even if a listener appends an event", async () => {
      const { events } = opened.store;
      const received: string[] = [];
      const unsubscribe = events.onAppend(({ sequence, event }) => {
        received.push(`first ${sequence}`);
        if (event.kind === "host" && event.host === "a") void events.append(added("b"));
      });
      events.onAppend(({ sequence }) => received.push(`second ${sequence}`));
      await events.append(added("a"));
      await expect.poll(() => received).toEqual(["first 1", "second 1", "first 2", "second 2"]);
      unsubscribe();
      await events.append(added("c"));
      expect(received.slice(4)).toEqual(["second 3"]);
    });

    it("continues if a listener throws", async () => {
      const { events } = opened.store;
      const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
      const received: number[] = [];
      events.onAppend(() => {
        throw new Error("a defect");
      });
      events.onAppend(({ sequence }) => received.push(sequence));
      await expect(events.append(added("a"))).resolves.toMatchObject({ sequence: 1 });
      expect(received).toEqual([1]);
      expect(warned).toHaveBeenCalledOnce();
      warned.mockRestore();
    });
  });
}
