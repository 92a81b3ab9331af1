import { describe, expect, it } from "vitest";
import { initialState, step } from "@trunkline/migration";
import { hostName, moveId, vmId } from "@trunkline/model";
import type { MovePage } from "@trunkline/ports";
import { reportFor, requestOf } from "../sqlite/store.fixture.ts";
import { eachWithStore } from "./database.fixture.ts";
import type { NewDatabase } from "./database.fixture.ts";

const queued = initialState("client");
const started = step(queued, { kind: "start" }).state;

export function journalSuite(create: NewDatabase): void {
  const opened = eachWithStore(create);
  const ids = async (page: MovePage): Promise<readonly string[]> =>
    (await opened.store.journal.pageMoves(page)).map((move) => move.request.id);

  describe("the journal", () => {
    it("pages from the newest migration on, even if all were requested in the same millisecond", async () => {
      for (const id of ["a", "b", "c", "d", "e"]) await opened.store.journal.addMove(requestOf(id), queued);
      expect(await ids({ limit: 2 })).toEqual(["e", "d"]);
      expect(await ids({ limit: 2, after: moveId("d") })).toEqual(["c", "b"]);
      expect(await ids({ limit: 2, after: moveId("b") })).toEqual(["a"]);
      expect(await ids({ limit: 2, after: moveId("a") })).toEqual([]);
      expect((await opened.store.journal.listMoves(3)).map((move) => move.request.id)).toEqual(["e", "d", "c"]);
    });

    it("throws for an unknown cursor instead of returning an empty page", async () => {
      await expect(ids({ limit: 2, after: moveId("never") })).rejects.toMatchObject({ code: "move.unknown" });
    });

    it("filters by VM, host and end", async () => {
      const vm = vmId("11111111-aaaa-4222-8333-abcdefabcdef");
      await opened.store.journal.addMove(requestOf("a"), queued);
      await opened.store.journal.addMove(requestOf("b", { vm, vmName: "vm2", target: hostName("h3") }), queued);
      await opened.store.journal.addMove(requestOf("c", { source: hostName("h3"), target: hostName("h1") }), queued);
      await opened.store.journal.append(moveId("b"), { kind: "cancel-requested" }, { phase: "cancelled" });
      expect(await ids({ limit: 9, vm: "vm1" })).toEqual(["c", "a"]);
      expect(await ids({ limit: 9, vm: vm.toUpperCase() })).toEqual(["b"]);
      expect(await ids({ limit: 9, host: hostName("h3") })).toEqual(["c", "b"]);
      expect(await ids({ limit: 1, host: hostName("h3") })).toEqual(["c"]);
      expect(await ids({ limit: 1, host: hostName("h3"), after: moveId("c") })).toEqual(["b"]);
      expect(await ids({ limit: 9, host: hostName("h1") })).toEqual(["c", "b", "a"]);
      expect(await ids({ limit: 9, isOver: true })).toEqual(["b"]);
      expect(await ids({ limit: 9, isOver: false })).toEqual(["c", "a"]);
      expect(await ids({ limit: 9, isOver: false, host: hostName("h3"), vm: "vm1", after: moveId("c") })).toEqual([]);
    });

    it("finds a move by the first characters of its ID", async () => {
      for (const id of ["a1f0", "a2f0", "b1f0"]) await opened.store.journal.addMove(requestOf(id), queued);
      expect(await ids({ limit: 9, idPrefix: "a" })).toEqual(["a2f0", "a1f0"]);
      expect(await ids({ limit: 9, idPrefix: "a1" })).toEqual(["a1f0"]);
      expect(await ids({ limit: 9, idPrefix: "1" })).toEqual([]);
    });

    it("returns a migration that matches a filter twice only once", async () => {
      const vm = vmId("11111111-aaaa-4222-8333-abcdefabcdef");
      const h1 = hostName("h1");
      await opened.store.journal.addMove(requestOf("a", { vm, vmName: vm, source: h1, target: h1 }), queued);
      expect(await ids({ limit: 9, vm, host: h1 })).toEqual(["a"]);
    });

    it("counts a refused migration as ended", async () => {
      const failure = { code: "move.refused", message: "no room" };
      await opened.store.journal.addMove(requestOf("a"), queued);
      await opened.store.journal.append(moveId("a"), { kind: "refused", failure }, { phase: "refused", failure });
      expect(await opened.store.journal.unfinished()).toEqual([]);
      expect(await ids({ limit: 9, isOver: true })).toEqual(["a"]);
    });

    it("drops the report of an unknown result when the migration ends", async () => {
      const { journal } = opened.store;
      const request = requestOf("a");
      await journal.addMove(request, queued);
      await journal.addReport(request.id, { ...reportFor(request), outcome: "unsettled" });
      await journal.append(request.id, { kind: "start" }, started);
      expect((await journal.findMove(request.id))?.report?.outcome).toBe("unsettled");
      await journal.append(request.id, { kind: "cancel-requested" }, { phase: "cancelled" });
      expect(await journal.unreported()).toMatchObject([{ request, report: null }]);
    });

    it("changes only waiting migrations", async () => {
      await opened.store.journal.addMove(requestOf("a"), queued);
      const changed = requestOf("a", { source: hostName("h7"), asked: { ...requestOf("a").asked, priority: 50 } });
      await opened.store.journal.amend(moveId("a"), changed);
      expect((await opened.store.journal.findMove(moveId("a")))?.request).toEqual(changed);
      expect(await ids({ limit: 9, host: hostName("h7") })).toEqual(["a"]);
      expect(await ids({ limit: 9, host: hostName("h1") })).toEqual([]);

      await opened.store.journal.append(moveId("a"), { kind: "start" }, started);
      await expect(opened.store.journal.amend(moveId("a"), requestOf("a"))).rejects.toMatchObject({
        code: "move.not-waiting",
      });
      await expect(opened.store.journal.amend(moveId("b"), requestOf("b"))).rejects.toMatchObject({
        code: "move.unknown",
      });
      expect((await opened.store.journal.findMove(moveId("a")))?.request).toEqual(changed);
    });

    it("keeps the descriptions that a migration carries until they are removed", async () => {
      const one = { vm: requestOf("a").vm, vmName: "vm1", source: hostName("h1"), readAt: "now", onSourceOnly: [] };
      const carried = { ...one, move: moveId("a"), snapshots: [], checkpoints: [{ name: "full", xml: "<full/>" }] };
      await opened.store.journal.putCarried({ ...carried, checkpoints: [] });
      await opened.store.journal.putCarried(carried);
      await opened.restart();
      expect(await opened.store.journal.carried()).toEqual([carried]);
      await opened.store.journal.removeCarried(moveId("a"));
      expect(await opened.store.journal.carried()).toEqual([]);
    });

    it("writes each record together with its event, or neither", async () => {
      const request = requestOf("a");
      await opened.store.journal.addMove(request, queued);
      await opened.store.journal.append(request.id, { kind: "start" }, started);
      await opened.store.journal.addReport(request.id, reportFor(request));
      const logged = await opened.store.events.since(0, 10);
      expect(logged.map(({ sequence, event }) => [sequence, event])).toEqual([
        [
          1,
          expect.objectContaining({ kind: "move", move: "a", vmName: "vm1", phase: "queued", step: null, why: null }),
        ],
        [2, expect.objectContaining({ kind: "move", phase: "preparing", step: "begin" })],
        [3, { kind: "move-reported", move: "a", vmName: "vm1", outcome: "completed" }],
      ]);

      await expect(opened.store.journal.addMove(request, queued)).rejects.toMatchObject({ code: "store.failed" });
      await expect(opened.store.journal.append(moveId("b"), { kind: "start" }, started)).rejects.toMatchObject({
        code: "move.unknown",
      });
      await expect(opened.store.journal.addReport(moveId("b"), reportFor(request))).rejects.toMatchObject({
        code: "move.unknown",
      });
      expect(await opened.store.events.range()).toEqual({ oldest: 1, newest: 3 });
      expect(await opened.store.journal.transitions(moveId("b"))).toEqual([]);
    });

    it("handles 200 concurrent writers, each with its transition and its event", async () => {
      const names = Array.from({ length: 20 }, (_, index) => `m${index}`);
      await Promise.all(names.map(async (id) => await opened.store.journal.addMove(requestOf(id), queued)));
      const sequences: number[] = [];
      opened.store.events.onAppend(({ sequence }) => sequences.push(sequence));
      await Promise.all(
        Array.from({ length: 200 }, async (_, index) => {
          const id = moveId(names[index % names.length] ?? "");
          await opened.store.journal.append(id, { kind: "start" }, started);
        }),
      );
      for (const id of names) {
        const transitions = await opened.store.journal.transitions(moveId(id));
        expect(transitions.map(({ state }) => state.phase)).toEqual(["queued", ...Array<string>(10).fill("preparing")]);
      }
      expect(sequences).toEqual(Array.from({ length: 200 }, (_, index) => index + 21));
      expect(await opened.store.events.range()).toEqual({ oldest: 1, newest: 220 });
    });
  });
}
