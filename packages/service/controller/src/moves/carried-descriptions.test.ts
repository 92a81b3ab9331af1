import type { ReadSnapshot } from "@trunkline/ports";
import { describe, expect, it } from "vitest";
import { withKnowledge } from "../knowledge/knowledge.ts";
import { runStateMachine } from "./copy/run-state-machine.ts";
import type { MoveRun } from "./copy/run-state-machine.ts";
import { scriptedWorld } from "./scripted-world.fixture.ts";
import type { Script, ScriptedWorld } from "./scripted-world.fixture.ts";
import { noteDefinition } from "./stored-definition.ts";
import { settleInterrupted } from "./copy/transfer-and-verify.ts";

const never = new AbortController().signal;
const observer = { phase: () => undefined, progress: () => undefined, remark: () => undefined };

const snapshot = (name: string, change: Partial<ReadSnapshot> = {}): ReadSnapshot => ({
  name,
  isCurrent: false,
  isExternal: false,
  disks: ["vda"],
  files: [],
  xml: `<domainsnapshot><name>${name}</name><graphics passwd='*****'/></domainsnapshot>`,
  passwords: ["geheim"],
  ...change,
});
const snapshots = [snapshot("clean"), snapshot("patched", { parent: "clean", isCurrent: true })];
const checkpoints = ["full", "monday"].map((name) => ({ name, xml: `<${name}/>` }));

async function begin(scripted: ScriptedWorld, onSourceOnly: readonly string[] = []) {
  const { world, journal, request: asked } = scripted;
  const described = { snapshotCount: 1, hasCheckpoints: true, onSourceOnly };
  return await noteDefinition(world, journal, { ...asked, isPersistent: true }, described);
}

async function move(script: Script, onSourceOnly?: readonly string[]): Promise<ScriptedWorld & { run: MoveRun }> {
  const scripted = scriptedWorld(script);
  const { world, journal } = scripted;
  const noted = await begin(scripted, onSourceOnly);
  const none = { verification: undefined, handover: undefined };
  return { ...scripted, run: await runStateMachine({ world, journal, ...noted, ...none, observer, cancel: never }) };
}

const about = (calls: readonly string[]): readonly string[] =>
  calls.filter((call) => /^(?:forget|snapshot|checkpoint|begin)/.test(call));

describe("snapshots of a migrated VM", () => {
  it("are in the journal without passwords before they leave the source, and are restored with their parents first", async () => {
    let journal = "";
    const scripted = scriptedWorld({
      snapshots,
      before: (call) => {
        if (call.startsWith("forget")) journal = JSON.stringify([...scripted.carried.values()]);
      },
    });
    const noted = await begin(scripted);
    const none = { verification: undefined, handover: undefined };
    const run = await runStateMachine({ ...scripted, ...noted, ...none, observer, cancel: never });
    expect(about(scripted.calls)).toEqual([
      "forget clean, patched on h1@preparing/begin",
      "begin@preparing/begin",
      "snapshot clean on h2@announcing",
      "snapshot patched on h2@announcing",
    ]);
    expect(journal).toContain("patched");
    expect(journal).not.toContain("geheim");
    expect(run.definition).toMatchObject([{ rule: "snapshots", severity: "pass" }]);
    expect(scripted.carried.size).toBe(0);
    const [, current] =
      (await scripted.world.hypervisor(noted.request.target).snapshots?.(noted.request.vm, never)) ?? [];
    expect(current).toMatchObject({ name: "patched", isCurrent: true, passwords: ["geheim"] });
  });

  it("return to the source if another process finds that the migration never began", async () => {
    const scripted = scriptedWorld({ snapshots });
    const { world, journal } = scripted;
    const { request } = await begin(scripted);
    await world.hypervisor(request.source).forgetSnapshots?.(request.vm, ["clean", "patched"], never);
    const state = { phase: "preparing", driver: "client", step: "begin", cancelRequested: false } as const;
    const report = await settleInterrupted(
      withKnowledge(world),
      journal,
      { request, state, predicted: null },
      observer,
      {
        cancel: never,
      },
    );
    expect(report.evidence).toMatchObject([{ rule: "snapshots", severity: "pass" }]);
    expect(about(scripted.calls).slice(1)).toEqual(["snapshot clean on h1@failed", "snapshot patched on h1@failed"]);
    expect(scripted.carried.size).toBe(0);
  });

  it("stay in the journal if the target refuses them, and the report names them", async () => {
    const { run, carried } = await move({ snapshots, failing: { "snapshot patched on h2": "no room" } });
    expect(run.definition).toMatchObject([{ rule: "snapshots", severity: "warn" }]);
    expect(run.definition[0]?.message).toMatch(/1 snapshot of vm1: patched\..* no room/);
    expect([...carried.values()].map((one) => one.snapshots.map(({ name }) => name))).toEqual([["patched"]]);
  });

  it("are not listed on the target if their data is only on the source", async () => {
    const { calls, carried } = await move({ snapshots }, ["patched"]);
    expect(about(calls).slice(2)).toEqual(["snapshot clean on h2@announcing"]);
    expect(carried.size).toBe(0);
  });

  it("prevent the migration if they cannot be saved", async () => {
    const { run, calls } = await move({ snapshots, failing: { "list snapshots": "access denied" } });
    expect(run.state).toMatchObject({ phase: "failed", runsOn: "source" });
    expect(JSON.stringify(run.state)).toContain("access denied");
    expect(about(calls)).toEqual([]);
  });
});

describe("checkpoints of a migrated VM", () => {
  it("are restored on the target, where existing ones are not created again", async () => {
    const [first] = checkpoints;
    const target = first === undefined ? [] : [first];
    const { run, calls, carried } = await move({ checkpoints: { source: checkpoints, target } });
    expect(about(calls).slice(1)).toEqual(["checkpoint monday on h2@announcing"]);
    expect(run.definition).toMatchObject([{ rule: "checkpoints", severity: "pass" }]);
    expect(carried.size).toBe(0);
  });

  it("lead to a warning that asks for a full backup if a disk has lost its changes", async () => {
    const failing = { "checkpoint full on h2": "vda lacks its bitmap" };
    const { run, carried } = await move({ checkpoints: { source: checkpoints, target: [] }, failing });
    expect(run.definition).toMatchObject([{ rule: "checkpoints", severity: "warn" }]);
    expect(run.definition[0]?.message).toContain("vda lacks its bitmap");
    expect(run.definition[0]?.fix).toContain("full backup");
    expect(carried.size).toBe(0);
  });
});
