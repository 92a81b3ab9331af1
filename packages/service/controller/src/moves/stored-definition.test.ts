import type { MoveState } from "@trunkline/migration";
import type { MoveRequest, VmDescription } from "@trunkline/model";
import type { StoredDefinition } from "@trunkline/ports";
import { describe, expect, it } from "vitest";
import { runStateMachine } from "./copy/run-state-machine.ts";
import type { MoveRun } from "./copy/run-state-machine.ts";
import { scriptedWorld } from "./scripted-world.fixture.ts";
import type { Script, ScriptedWorld } from "./scripted-world.fixture.ts";
import { noteDefinition } from "./stored-definition.ts";

const never = new AbortController().signal;
const observer = { phase: () => undefined, progress: () => undefined, remark: () => undefined };
const plain: StoredDefinition = {
  isAutostarted: false,
  description: {} as VmDescription,
  settings: { memory: "2048 MiB", "disk vda": "/srv/a b.qcow2" },
  xml: "<domain/>",
};
const onBoth = (stored: StoredDefinition): Script => ({ stored: { source: stored, target: stored } });

/** @returns the run, and the changed requests that were stored in the journal. */
async function move(
  scripted: ScriptedWorld,
  differences: Partial<MoveRequest> = {},
): Promise<{ readonly run: MoveRun; readonly amended: readonly MoveRequest[] }> {
  const amended: MoveRequest[] = [];
  const journal: ScriptedWorld["journal"] = {
    ...scripted.journal,
    amend: async (_id, request) => {
      amended.push(request);
      await Promise.resolve();
    },
  };
  const { world, request: asked } = scripted;
  const { request, before } = await noteDefinition(
    world,
    journal,
    { ...asked, isPersistent: true, ...differences },
    { snapshotCount: 0, onSourceOnly: [] },
  );
  const none = { verification: undefined, handover: undefined };
  return { run: await runStateMachine({ world, journal, request, before, ...none, observer, cancel: never }), amended };
}

describe("the stored definition of a migrated VM", () => {
  it("is not mentioned in the report if it is the same on the target", async () => {
    const { run, amended } = await move(scriptedWorld(onBoth(plain)));
    expect([run.state.phase, run.definition, amended]).toEqual(["completed", [], []]);
  });

  it("keeps autostart on the target, which the journal contains before the first call", async () => {
    const scripted = scriptedWorld(onBoth({ ...plain, isAutostarted: true }));
    const { run, amended } = await move(scripted);
    expect(amended).toMatchObject([{ autostart: true }]);
    expect(scripted.calls.slice(-2)).toEqual(["confirm@switching/confirm", "autostart on h2@announcing"]);
    expect(run.definition).toMatchObject([{ rule: "autostart", severity: "pass", subject: "vm1" }]);
  });

  it("keeps autostart on the target if another controller process finishes the migration", async () => {
    const scripted = scriptedWorld();
    await move(scripted, { isPersistent: false });
    const request = { ...scripted.request, isPersistent: true, autostart: true };
    const resumeFrom: MoveState = { phase: "announcing", attempt: 0, alarm: null, note: null };
    const none = { verification: undefined, handover: undefined };
    const { world, journal } = scripted;
    const run = await runStateMachine({ world, journal, request, ...none, observer, cancel: never, resumeFrom });
    expect([run.state.phase, scripted.calls.at(-1)]).toEqual(["completed", "autostart on h2@announcing"]);
    expect(run.definition).toMatchObject([{ rule: "autostart", severity: "pass" }]);
  });

  it("leads to a warning with the command if the target refuses autostart", async () => {
    const script = {
      ...onBoth({ ...plain, isAutostarted: true }),
      failing: { "autostart on h2": "no room for a link" },
    };
    const { run } = await move(scriptedWorld(script), { vmName: "shop 1" });
    expect(run.state.phase).toBe("completed");
    expect(run.definition).toMatchObject([{ severity: "warn", fix: "on h2: virsh autostart 'shop 1'" }]);
    expect(run.definition[0]?.message).toContain("no room for a link");
  });

  it("leads to a warning with all settings that differ on the target", async () => {
    const settings = { memory: "1024 MiB", "cdrom sda": "/srv/old.iso", "disk vda": "/srv/a b.qcow2" };
    const stored = { source: plain, target: { ...plain, settings } };
    const { run } = await move(scriptedWorld({ stored }));
    expect(run.definition).toMatchObject([
      { rule: "stored-definition", severity: "warn", fix: "on h2: virsh edit vm1" },
    ]);
    expect(run.definition[0]?.message).toContain(
      'memory was "2048 MiB" and is "1024 MiB"; cdrom sda was absent and is "/srv/old.iso"',
    );
  });

  it("is not read for a VM that has none", async () => {
    const scripted = scriptedWorld(onBoth({ ...plain, isAutostarted: true }));
    const { run, amended } = await move(scripted, { isPersistent: false });
    expect([run.definition, amended]).toEqual([[], []]);
    expect(scripted.calls.some((call) => call.startsWith("autostart"))).toBe(false);
  });
});
