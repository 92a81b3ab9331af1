import { hostName } from "@trunkline/model";
import type { Snapshot, VmObservation } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { LeftDescriptions } from "./left-descriptions.ts";
import type { MoveEvents } from "../state/move-events.ts";
import { scriptedWorld } from "./scripted-world.fixture.ts";
import type { Script, ScriptedWorld } from "./scripted-world.fixture.ts";
import { UnfinishedMoves } from "../state/unfinished-moves.ts";

const full = { name: "full", xml: "<full/>" };

async function restored(
  copies: readonly Partial<VmObservation>[],
  script: Script = {},
  readAt = "2026-01-01T00:00:00Z",
): Promise<ScriptedWorld & { readonly remarks: readonly string[]; readonly left: LeftDescriptions }> {
  const scripted = scriptedWorld(script);
  const { world, journal, request } = scripted;
  const remarks: string[] = [];
  const vms = copies.map((copy) => ({ id: request.vm, power: "running", ...copy }));
  const hosts = [{ name: "h1", reach: { kind: "up" } }];
  const left = new LeftDescriptions({
    world,
    journal,
    snapshot: () => ({ vms, hosts }) as unknown as Snapshot,
    unfinished: new UnfinishedMoves(),
    moveEvents: { remark: (_: unknown, text: string) => remarks.push(text) } as unknown as MoveEvents,
  });
  await left.adopt({ ...request, checkpoints: [full] });
  for (const carried of scripted.carried.values()) await journal.putCarried({ ...carried, readAt });
  await left.find();
  await Promise.all(left.begin());
  return { ...scripted, remarks, left };
}

describe("descriptions that a migration could not restore", () => {
  it("are restored where the VM runs, not on a host with a stopped definition", async () => {
    const { calls, carried, remarks } = await restored([
      { host: hostName("h1"), power: "shutoff" },
      { host: hostName("h2") },
    ]);
    expect(calls).toEqual(["checkpoint full on h2@nothing"]);
    expect(carried.size).toBe(0);
    expect(remarks).toEqual([expect.stringContaining("1 checkpoint of vm1 restored on h2")]);
  });

  it("wait for a silent host that may run the VM", async () => {
    const silent = await restored([{ host: hostName("h1"), isLastSeen: true }, { host: hostName("h2") }]);
    expect([silent.calls, silent.carried.size]).toEqual([[], 1]);
    expect(silent.left.times()).toEqual([15_000]);
    silent.left.hostCameBack();
    expect(silent.left.times()).toEqual([0]);
  });

  it("are kept for 30 days if no host has the VM", async () => {
    expect((await restored([])).carried.size).toBe(1);
    expect((await restored([], {}, "2025-11-30T00:00:00Z")).carried.size).toBe(0);
  });
});
