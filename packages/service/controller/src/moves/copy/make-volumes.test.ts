import type { DiskCopy, StorageCopy } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { runStateMachine } from "./run-state-machine.ts";
import { scriptedWorld } from "../scripted-world.fixture.ts";
import type { Script } from "../scripted-world.fixture.ts";

const path = "/vms/web1.qcow2";
const size = { format: "qcow2", capacityBytes: 2 ** 31, allocatedBytes: 2 ** 19 };
const disk: DiskCopy = { target: "vda", path, ...size, isNewOnTarget: true };

async function move(disks: readonly DiskCopy[], copyStorage: StorageCopy, script: Script = {}) {
  const { world, journal, request, calls } = scriptedWorld(script);
  const plan = { mode: "precopy", maxDowntimeMs: 300, downtimeRises: true, disks } as const;
  const run = await runStateMachine({
    world,
    journal,
    request: { ...request, copyStorage, plan },
    verification: undefined,
    handover: undefined,
    observer: { phase: () => undefined, remark: () => undefined, progress: () => undefined },
    cancel: new AbortController().signal,
  });
  return { phase: run.state.phase, volumes: [...run.volumes], calls };
}

describe("images for copied disks", () => {
  it("are created after the journal contains them, and before the first libvirt call of the transfer", async () => {
    const { phase, volumes, calls } = await move([disk], "full");
    expect([phase, volumes]).toEqual(["completed", [[path, "made"]]]);
    expect(calls.slice(0, 2)).toEqual([`make ${path}@preparing/begin`, "begin@preparing/begin"]);
  });

  it("are not created for an incremental copy, nor if the file may already exist on the target", async () => {
    expect((await move([disk], "incremental")).volumes).toEqual([]);
    expect((await move([{ target: "vda", path, ...size }], "full")).volumes).toEqual([]);
  });

  it("end the migration if the target refuses to create them, because libvirt would overwrite the existing file", async () => {
    const { phase, volumes, calls } = await move([disk], "full", {
      failing: { [`make ${path}`]: "it exists already" },
    });
    expect([phase, volumes]).toEqual(["failed", [[path, "refused"]]]);
    expect(calls.some((call) => /^(?:begin|prepare)@/.test(call))).toBe(false);
  });
});
