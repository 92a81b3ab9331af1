import { expect, it } from "vitest";
import { initialState } from "@trunkline/migration";
import { assert, batchId, hostName, moveId, newTask, taskOfBatch } from "@trunkline/model";
import type { Batch, TaskFields } from "@trunkline/model";
import { diskMoveOf, reportFor, requestOf } from "../sqlite/store.fixture.ts";
import { eachWithStore } from "./database.fixture.ts";
import type { NewDatabase } from "./database.fixture.ts";

const [longAgo, future] = ["2020-01-01T00:00:00.000Z", "2999-01-01T00:00:00.000Z"];
const never = new AbortController().signal;

const taskOf = (id: string, fields: Partial<TaskFields> = {}, at = longAgo) =>
  newTask({ id, kind: "evacuation", actor: "ann", title: "Evacuate", requestedAt: longAgo, ...fields }, at);

const batchOf = (id: string, state: Batch["state"]): Batch => ({
  id: batchId(id),
  requestedBy: "ann",
  requestedAt: longAgo,
  onFailure: "stop",
  outlivesProcess: true,
  options: { driver: "client", mode: "auto", handover: false, priority: 0 },
  state,
  calledOff: null,
  predictedMs: 0,
  steps: [],
});

export function tasksSuite(create: NewDatabase): void {
  const opened = eachWithStore(create);
  const find = async (id: string) => (await opened.store.tasks.find([id]))[0];
  const add = async (id: string, parent?: string): Promise<void> => {
    const request = requestOf(id);
    await opened.store.journal.addMove({ ...request, asked: { ...request.asked, parent } }, initialState("client"));
  };
  const end = async (id: string): Promise<void> => {
    await opened.store.journal.append(moveId(id), { kind: "cancel-requested" }, { phase: "cancelled" });
    await opened.store.journal.addReport(moveId(id), { ...reportFor(requestOf(id)), outcome: "cancelled" });
  };

  it("a migration writes its task, which keeps the first cancellation until its end", async () => {
    await add("a", "batch:b");
    await opened.store.disks.putMove(diskMoveOf("d"));
    await opened.store.tasks.markCancelled("move:a", "bob");
    await opened.store.tasks.markCancelled("move:a", "eve");
    await opened.restart();
    expect(await opened.store.tasks.open()).toMatchObject([
      { id: "move:a", kind: "move", parent: "batch:b", actor: "test", state: "queued", cancelledBy: "bob" },
      { id: "disk-move:d", parent: null, cancelledBy: null },
    ]);
    await end("a");
    expect(await opened.store.tasks.children("batch:b")).toMatchObject([{ state: "cancelled", cancelledBy: "bob" }]);
    expect(await opened.store.tasks.open()).toHaveLength(1);
  });

  it("lists running tasks before queued ones, and cancels queued children with their parent", async () => {
    await add("a", "evacuation:1");
    await add("other");
    await opened.store.tasks.put({ tasks: [taskOf("evacuation:1", { cancelledBy: "bob" })], events: [] });
    expect(await opened.store.tasks.open(2)).toMatchObject([{ id: "evacuation:1" }, { cancelledBy: "bob" }]);
    expect((await find("move:other"))?.cancelledBy).toBeNull();
  });

  it("stores a record, its task and its event together or not at all", async () => {
    const { intents, events } = opened.store;
    const batch = batchOf("b", "running");
    const change = { tasks: [taskOfBatch(batch, longAgo)], events: [{ kind: "batch", batch } as const] };
    const broken = { ...change, tasks: [...change.tasks, { ...taskOf("x"), id: JSON.parse("null") as string }] };
    await expect(intents.putBatch(batch, broken)).rejects.toMatchObject({ code: "store.failed" });
    expect([await intents.runningBatches(), await opened.store.tasks.open(), await events.since(0, 9)]).toEqual([
      [],
      [],
      [],
    ]);
    await intents.putBatch(batch, change);
    await intents.putHostRecord({ host: hostName("h1"), holds: [] }, { tasks: [taskOf("evacuation:1")], events: [] });
    expect(await opened.store.tasks.open()).toMatchObject([{ id: "batch:b" }, { id: "evacuation:1" }]);
    expect(await events.since(0, 9)).toMatchObject([{ event: { kind: "batch" } }]);
  });

  it("keeps the summaries of migrations and disk moves current", async () => {
    const { journal, tasks, disks } = opened.store;
    const outcomes = async () =>
      (await journal.summaries()).map(({ request, report }) => [request.id, report?.reached]);
    for (const id of ["a", "b", "open"]) await add(id);
    await end("b");
    expect(await outcomes()).toEqual([["b", undefined]]);
    expect(await journal.summaries()).toBe(await journal.summaries());
    await end("a");
    await journal.addReport(moveId("b"), { ...reportFor(requestOf("b")), reached: false });
    expect(await outcomes()).toEqual([
      ["b", false],
      ["a", undefined],
    ]);
    await tasks.prune(future, ({ id }) => id === "move:a", never);
    expect(await outcomes()).toEqual([["a", undefined]]);
    expect(await disks.summaries()).toEqual([]);
    await disks.putMove(diskMoveOf("d"));
    expect(await disks.summaries()).toMatchObject([{ request: { id: "d" } }]);
  });

  it("reduces old migrations that nothing needs to their summary", async () => {
    const { journal, tasks, loads } = opened.store;
    const [passed, warning] = (["pass", "warn"] as const).map(
      (severity) => ({ rule: "runs-once", severity, subject: "web", message: "text" }) as const,
    );
    assert(passed !== undefined && warning !== undefined, "two checks");
    const choice = { why: "best", others: [{ host: hostName("h3"), canTake: true, why: [] }] };
    const curves = [{ link: "a--b", from: "a", to: "b", capacityBps: null, points: [] }];
    for (const id of ["old", "needed", "open"]) await add(id);
    for (const id of ["old", "needed"]) {
      await end(id);
      await journal.addReport(moveId(id), { ...reportFor(requestOf(id)), checks: [passed, warning], choice });
      await loads.putCurves(moveId(id), curves);
    }
    expect(await tasks.pruneDetails(longAgo, () => false, never)).toBe(0);
    expect(await tasks.pruneDetails(future, ({ id }) => id === "move:needed", never)).toBe(1);
    expect((await journal.findMove(moveId("old")))?.report).toEqual({
      ...reportFor(requestOf("old")),
      checks: [warning],
      choice: { why: "best", others: [] },
      isSummary: true,
    });
    expect([await journal.transitions(moveId("old")), await loads.curvesOf(moveId("old"))]).toEqual([[], undefined]);
    expect(await tasks.find(["move:old"])).toHaveLength(1);
    expect((await journal.findMove(moveId("needed")))?.report?.checks).toHaveLength(2);
    expect(await loads.curvesOf(moveId("needed"))).toEqual(curves);
    expect(await tasks.pruneDetails(future, ({ id }) => id === "move:needed", never)).toBe(0);
  });

  it("prunes only ended history that is old and not needed, also records without a task", async () => {
    const { journal, intents, tasks, disks } = opened.store;
    for (const id of ["ended", "needed", "open"]) await add(id);
    for (const id of ["ended", "needed"]) await end(id);
    await disks.putMove(diskMoveOf("open"));
    await intents.putBatch(batchOf("old", "completed"));
    await intents.putBatch(batchOf("open", "running"));
    const late = batchOf("late", "completed");
    await intents.putBatch(late, { tasks: [taskOfBatch(late, future)], events: [] });
    await tasks.put({ tasks: [taskOf("evacuation:1", { state: "completed" }), taskOf("evacuation:2")], events: [] });
    expect(await tasks.prune(longAgo, () => false, never)).toBe(0);
    expect(await tasks.prune(future, ({ id }) => id === "move:needed", never)).toBe(3);
    expect((await journal.listMoves(9)).map(({ request }) => request.id)).toEqual(["open", "needed"]);
    expect(await journal.transitions(moveId("ended"))).toEqual([]);
    expect((await intents.listBatches(9)).map(({ id }) => id)).toEqual(["late", "open"]);
    expect(await tasks.find(["move:ended", "evacuation:1"])).toEqual([]);
    expect((await tasks.open()).map(({ id }) => id)).toEqual(["evacuation:2", "move:open", "disk-move:open"]);
  });
}
