import { stripVTControlCharacters } from "node:util";
import { expect, it } from "vitest";
import { batchId, hostName, moveId, vmId } from "@trunkline/model";
import type { Batch, BatchPlan, BatchStep } from "@trunkline/model";
import { batchPlanText, batchText } from "./batch-text.ts";
import { terminalText } from "./lines.ts";

const id = vmId("6f1d9d1e-1111-4222-8333-000000000001");
const predicted = { totalMs: 2_000, downtimeMs: 100, bytes: 1, rounds: 1, converges: true, basis: "made up" };

it("the text of a batch plan lists blocked VMs first, and then the waves with the dependencies of each migration", () => {
  const step = { vm: id, source: hostName("h1"), target: hostName("h2"), predicted, reason: "asked for" };
  const plan: BatchPlan = {
    blocked: [{ vm: id, name: "vm9", candidates: [], why: "it does not run" }],
    steps: [
      { ...step, step: 0, name: "vm1", after: [], roomAfter: [], startMs: 0 },
      { ...step, step: 1, name: "vm2", after: [0], roomAfter: [0], startMs: 2_000 },
    ],
    waves: [[0], [1]],
    stays: [{ vm: id, name: "vm3", why: "it runs on h2 already" }],
    predictedMs: 4_000,
    network: [],
    unknowns: [{ topic: "network", rules: ["vlan-heard"], vms: ["vm1", "vm2"] }],
  };
  expect(stripVTControlCharacters(terminalText(batchPlanText(plan))).split("\n")).toEqual([
    "2 migrations, about 4 s, 1 VM blocked",
    "  BLOCKED  vm9: it does not run",
    "  wave 1",
    "    vm1 from h1 to h2, takes 2 s",
    "  wave 2",
    "    vm2 from h1 to h2, starts after 2 s, takes 2 s, after vm1",
    "  stays    vm3: it runs on h2 already",
    "  unknown  it is unknown whether the network reaches vm1, vm2 on the target (vlan-heard)",
  ]);
  expect(terminalText(batchPlanText(plan, true))).toContain("after vm1 (asked for)");
});

it("the text of a batch contains each step with its migration and reason, and the progress", () => {
  const step = (change: Partial<BatchStep>): BatchStep => ({
    step: 0,
    vm: id,
    name: "vm1",
    source: hostName("h1"),
    target: hostName("h2"),
    after: [],
    roomAfter: [],
    predictedMs: 2_000,
    state: "waiting",
    move: null,
    why: null,
    ...change,
  });
  const batch: Batch = {
    id: batchId("b1"),
    requestedBy: "ada",
    requestedAt: "now",
    onFailure: "stop",
    outlivesProcess: true,
    options: { driver: "client", mode: "auto", handover: true, priority: 0 },
    state: "failed",
    calledOff: { kind: "failure", why: "not started, because vm1 was not moved (it broke)" },
    predictedMs: 4_000,
    steps: [
      step({ state: "failed", move: moveId("m1"), why: "it broke" }),
      step({ step: 1, name: "vm2", state: "called-off", why: "not started" }),
      step({ step: 2, name: "vm3", state: "moved", target: hostName("h1"), why: "it runs on h1 already" }),
    ],
  };
  expect(terminalText(batchText(batch)).split("\n")).toEqual([
    "batch b1 failed: some VMs were not migrated, for the reasons below",
    "  not started, because vm1 was not moved (it broke)",
    "  failed    vm1 from h1 to h2 (migration m1): it broke",
    "  cancelled vm2 from h1 to h2: not started",
    "  migrated  vm3 on h1: it runs on h1 already",
    "  1 of 3 migrated, 1 failed, 1 cancelled",
  ]);
});
