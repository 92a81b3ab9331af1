/**
 * Migrates three VMs on three real hosts as one batch. VMs on full hosts swap through the third host, or are refused if
 * this host is full as well. Batches respect dependencies, stop after a failure, and continue after a controller crash.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { hostName } from "@trunkline/model";
import type { Batch, BatchPlan } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import type { Ended } from "./testing/command.fixture.ts";
import { expectRunsOnceOn } from "./testing/faults.fixture.ts";
import { readHistories } from "./testing/move-history.fixture.ts";
import { placesFor, smallGuestXml, virsh } from "./testing/second-opinion.fixture.ts";
import { startService } from "./testing/service.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `batch${process.pid}`;
const topology = fileURLToPath(new URL("testing/three-tight-hosts.yaml", import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "tl-batch-"));
const state = join(folder, "state");
const vms = ["vm1", "vm2", "vm3"] as const;

let lab: Lab;

const command = async (...args: readonly string[]) =>
  await new RunningCommand(["batch", ...args, "--json", "--lab", name, "--state", state]).ended;
const places = async (): Promise<readonly string[]> =>
  await Promise.all(vms.map(async (vm) => (await placesFor(lab, vm))[0]));
/** @throws with the whole answer if it contains no batch. */
function batchOf(ended: Ended): Batch {
  const { batch } = ended.json as { readonly batch?: Batch };
  if (batch === undefined) throw new Error(`no batch: ${JSON.stringify(ended.json)}\n${ended.stderr}`);
  return batch;
}
const linesOf = ({ steps }: Batch): readonly string[] =>
  steps.map((step) => `${step.name} ${step.source}>${step.target} ${step.state}`);

async function expectEachOnce(expected: readonly string[]): Promise<void> {
  expect(await places()).toEqual(expected);
  for (const [at, vm] of vms.entries()) await expectRunsOnceOn(lab, expected[at] ?? "", vm);
}

describe.skipIf(!isRoot)("batches on real hosts", () => {
  beforeAll(async () => {
    await labUp({ name, topology });
    lab = openLab(name);
  });

  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test("are refused if two VMs should swap hosts and no third host has room", async () => {
    const xml = join(folder, "giant.xml");
    writeFileSync(xml, smallGuestXml(lab, { name: "giant", memoryMiB: 96 }));
    await virsh(lab, "h3", "create", xml, "--paused");
    const planned = await command("run", "vm1=h2", "vm2=h1", "--dry-run");
    const refused = await command("run", "vm1=h2", "vm2=h1");
    await virsh(lab, "h3", "destroy", "giant");
    expect(planned.exitCode).toBe(1);
    const { plan } = planned.json as { readonly plan: BatchPlan };
    expect(plan.steps).toEqual([]);
    expect(plan.blocked.map((one) => one.why)).toEqual([
      expect.stringContaining("vm1 needs 128 MiB on h2, which has 64 MiB left until vm2 has left for h1"),
      expect.stringContaining("no other host has room for a detour"),
    ]);
    expect(refused).toMatchObject({ exitCode: 1, json: { error: { code: "batch.refused" } } });
    expect(await readHistories(state)).toEqual([]);
    await expectEachOnce(["h1", "h2", "h3"]);
  });

  test("swap two VMs through a third host, in the planned order", async () => {
    const { plan } = (await command("run", "vm2=h1", "vm1=h2", "--dry-run")).json as { readonly plan: BatchPlan };
    expect(plan.blocked).toEqual([]);
    const began = performance.now();
    const ended = await command("run", "vm1=h2", "vm2=h1");
    const tookMs = performance.now() - began;
    const batch = batchOf(ended);
    expect(ended.exitCode).toBe(0);
    expect(linesOf(batch)).toEqual(["vm1 h1>h3 moved", "vm2 h2>h1 moved", "vm1 h3>h2 moved"]);
    expect(plan.steps.map((step) => `${step.name} ${step.source}>${step.target}`)).toEqual([
      "vm1 h1>h3",
      "vm2 h2>h1",
      "vm1 h3>h2",
    ]);
    await expectEachOnce(["h2", "h1", "h3"]);
    process.stderr.write(`three moves: predicted ${plan.predictedMs} ms, ${Math.round(tookMs)} ms with all checks\n`);
  });

  test("migrate VMs one after the other if a file requests this", async () => {
    const file = join(folder, "batch.yaml");
    writeFileSync(file, "moves:\n  - { vm: vm3, target: h1, after: [vm2] }\n  - { vm: vm2 }\n");
    const ended = await command("run", "--file", file);
    expect(linesOf(batchOf(ended))).toEqual(["vm2 h1>h3 moved", "vm3 h3>h1 moved"]);
    await expectEachOnce(["h2", "h3", "h1"]);
    const [last, before] = (await readHistories(state)).slice(0, 2);
    const completed = before?.transitions.find(({ state: reached }) => reached.phase === "completed");
    expect([before?.request.vmName, last?.request.vmName]).toEqual(["vm2", "vm3"]);
    expect(last?.transitions[0]?.at.localeCompare(completed?.at ?? "")).toBe(1);
  });

  test("stop after the first failure, and give the reason for the remaining VMs", async () => {
    // The guest writes faster than this rate. On fast processors, throttling hardly slows it, and `auto` would refuse.
    const slow = ["--mode", "precopy", "--rate", "9M", "--deadline", "2"];
    const ended = await command("run", "vm3=h3", "vm1=h1", "--after", "vm1:vm3", ...slow);
    expect(ended.exitCode).toBe(1);
    const batch = batchOf(ended);
    expect(batch).toMatchObject({ state: "failed", calledOff: { kind: "failure" } });
    expect(linesOf(batch)).toEqual(["vm3 h1>h3 failed", "vm1 h2>h1 called-off"]);
    expect(batch.steps[0]?.why).toMatch(/deadline|2 s/);
    expect(batch.steps[1]).toMatchObject({ move: null, why: expect.stringContaining("because of vm3") });
    await expectEachOnce(["h2", "h3", "h1"]);
  });

  test("are continued by the next controller, and can be cancelled as a whole", async () => {
    const args = ["--lab", name];
    let service = await startService({ state, args });
    try {
      const moves = [
        { vm: "vm3", target: hostName("h3") },
        { vm: "vm1", target: hostName("h1"), after: ["vm3"] },
      ];
      const begun = await service.client.call("batches.create", { body: { moves } }, service.asked());
      const id = "id" in begun ? begun.id : undefined;
      if (id === undefined) throw new Error("a request for a batch was answered with a plan");
      await service.saw((event) => event.kind === "move-reported" && event.vmName === "vm3");
      await service.killed();
      service = await startService({ state, args });
      await service.saw((event) => event.kind === "batch" && event.batch.id === id && event.batch.state !== "running");
      const after = await service.client.call("batches.show", { params: { id } }, service.asked());
      expect(linesOf(after)).toEqual(["vm3 h1>h3 moved", "vm1 h2>h1 moved"]);
      await expectEachOnce(["h1", "h3", "h3"]);

      const body = { moves: [{ vm: "vm3", target: hostName("h2") }], maxRateBps: 9_000_000, mode: "precopy" as const };
      const second = await service.client.call("batches.create", { body }, service.asked());
      await service.saw((event) => event.kind === "move" && event.target === "h2" && event.phase === "copying");
      const cancelled = await command("cancel", "id" in second ? second.id : "");
      expect(cancelled).toMatchObject({ exitCode: 0, json: { batch: { calledOff: { kind: "cancel" } } } });
      await service.saw((event) => event.kind === "batch" && event.batch.state === "cancelled");
      await expectEachOnce(["h1", "h3", "h3"]);
      const listed = (await command("list")).json as { readonly batches: readonly Batch[] };
      expect(listed.batches.map((batch) => batch.state)).toEqual([
        "cancelled",
        "completed",
        "failed",
        "completed",
        "completed",
      ]);
    } finally {
      await service.stopped();
    }
  });
});
