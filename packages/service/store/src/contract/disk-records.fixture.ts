import { describe, expect, it } from "vitest";
import { hostName, moveId } from "@trunkline/model";
import type { DiskLeftover } from "@trunkline/model";
import type { MovePage } from "@trunkline/ports";
import { diskMoveOf, requestOf } from "../sqlite/store.fixture.ts";
import { eachWithStore } from "./database.fixture.ts";
import type { NewDatabase } from "./database.fixture.ts";

export function diskRecordsSuite(create: NewDatabase): void {
  const opened = eachWithStore(create);
  const ids = async (page: Partial<MovePage>): Promise<readonly string[]> =>
    (await opened.store.disks.pageMoves({ limit: 9, ...page })).map(({ request }) => request.id);

  describe("disk moves", () => {
    it("keep their newest state, and are listed newest first, but unfinished ones oldest first", async () => {
      for (const id of ["b2", "b3", "a1"]) await opened.store.disks.putMove(diskMoveOf(id));
      const ended = diskMoveOf("b3", { state: { phase: "cancelled" } });
      await opened.store.disks.putMove(ended);
      await opened.restart();
      expect(await opened.store.disks.findMove(moveId("b3"))).toEqual(ended);
      expect(await opened.store.disks.findMove(moveId("b4"))).toBeUndefined();
      expect(await ids({})).toEqual(["a1", "b3", "b2"]);
      expect(await ids({ limit: 1, after: moveId("a1") })).toEqual(["b3"]);
      expect(await ids({ idPrefix: "b" })).toEqual(["b3", "b2"]);
      expect(await ids({ isOver: true })).toEqual(["b3"]);
      expect((await opened.store.disks.unfinishedMoves()).map(({ request }) => request.id)).toEqual(["b2", "a1"]);
      await expect(ids({ after: moveId("b4") })).rejects.toMatchObject({ code: "move.unknown" });
    });

    it("are found by VM and host", async () => {
      const { vm } = requestOf("a");
      await opened.store.disks.putMove(diskMoveOf("a"));
      await opened.store.disks.putMove(diskMoveOf("b", { host: hostName("h2"), vmName: "db" }));
      expect(await ids({ vm: vm.toUpperCase() })).toEqual(["b", "a"]);
      expect(await ids({ vm: "db" })).toEqual(["b"]);
      expect(await ids({ host: hostName("h1") })).toEqual(["a"]);
    });

    it("write an event with each state", async () => {
      await opened.store.disks.putMove(diskMoveOf("a"));
      const failure = { code: "move.failed", message: "the pool is full" };
      await opened.store.disks.putMove(diskMoveOf("a", { state: { phase: "failed", uses: "old", failure } }));
      expect((await opened.store.events.since(0, 9)).map(({ event }) => event)).toMatchObject([
        { kind: "disk-move", move: "a", disk: "vda", to: "fast", phase: "queued", why: null },
        { kind: "disk-move", phase: "failed", why: "the pool is full" },
      ]);
    });
  });

  it("images that moves left behind stay in the list until they are removed", async () => {
    const { vm, vmName, source: host } = requestOf("a");
    const leftover = (id: string, bytes: number): DiskLeftover => ({
      id,
      host,
      path: `/vms/${id}.qcow2`,
      vm,
      vmName,
      leftAt: "now",
      bytes,
      replacedBy: { host, path: "/fast/vm1.qcow2" },
    });
    for (const one of [leftover("b", 1), leftover("a", 1), leftover("b", 2)]) await opened.store.disks.putLeftover(one);
    await opened.restart();
    expect(await opened.store.disks.leftovers()).toEqual([leftover("a", 1), leftover("b", 2)]);
    await opened.store.disks.removeLeftover("a");
    expect(await opened.store.disks.leftovers()).toEqual([leftover("b", 2)]);
  });
}
