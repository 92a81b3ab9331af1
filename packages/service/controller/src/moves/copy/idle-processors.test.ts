import { expect, it } from "vitest";
import type { MoveRequest, Snapshot, VmId } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { idleProcessorsOf } from "./idle-processors.ts";

const moveOf = (vm: string) => ({ vm, source: "h1", target: "h2" }) as MoveRequest;

/** Returns what h2 can spare. It has 10 threads, of which it uses 9, and its VM `db` waits for processors. */
async function idleOnTarget(moving: readonly string[], arrived: readonly string[], usedByDb = 0.5) {
  const snapshot = {
    hosts: ["h1", "h2"].map((name) => ({ name, figures: { cpuThreads: 10, cpuUsedRatio: 0.9 } })),
    vms: [{ id: "db", name: "db", host: "h2", power: "running", vcpus: 10, cpuUsedRatio: usedByDb, cpuWaitRatio: 0.3 }],
  } as unknown as Snapshot;
  const context = { snapshot, alongside: moving.map(moveOf) };
  const signal = new AbortController().signal;
  const [, target] = await idleProcessorsOf({} as World, context, moveOf("web"), arrived as readonly VmId[], signal);
  return target;
}

it("a VM that waits for processors is starved, unless it migrates or has just arrived", async () => {
  expect((await idleOnTarget(["mail"], []))?.starvedVm).toBe("db");
  expect((await idleOnTarget(["db"], []))?.starvedVm).toBeUndefined();
  expect((await idleOnTarget([], ["db"]))?.starvedVm).toBeUndefined();
});

it("migrations share what the guests leave", async () => {
  expect((await idleOnTarget([], []))?.count).toBe(0);
  expect((await idleOnTarget(["mail"], []))?.count).toBeCloseTo(2);
  expect((await idleOnTarget(["mail"], [], 0.9))?.count).toBe(0);
});
