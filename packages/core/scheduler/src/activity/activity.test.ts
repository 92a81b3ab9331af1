import { describe, expect, it } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import type { HostObservation } from "@trunkline/model";
import { maintenanceHold, networkHold, updateHold } from "../host/record.ts";
import { currentCopy, withoutMigrationCopies } from "./current-copy.ts";
import { hostActivity } from "./host-activity.ts";

const [h1, h2] = [hostName("h1"), hostName("h2")];
const id = vmId("00000000-0000-4000-8000-000000000001");
const running = { id, host: h2, power: "running", reason: "booted", isLastSeen: false } as const;
const arriving = { ...running, host: h1, power: "paused", reason: "migration" } as const;
const move = { source: h2, target: h1 };

describe("the host of a migrating VM", () => {
  it.each([
    ["the target prepares", [{ ...arriving, reason: "starting-up" }, running], h2],
    ["the memory is copied", [arriving, running], h2],
    ["both copies pause", [arriving, { ...arriving, host: h2 }], h2],
    [
      "the target has resumed",
      [
        { ...arriving, host: h2 },
        { ...running, host: h1 },
      ],
      h1,
    ],
    ["the source has stopped", [{ ...running, power: "shutoff", reason: "migrated-away" }, arriving], h1],
  ] as const)("while %s", (_, copies, host) => {
    expect(currentCopy([...copies], move)?.host).toBe(host);
    expect(withoutMigrationCopies([...copies], new Map([[id, move]])).map((vm) => vm.host)).toEqual([host]);
  });

  it("is also known if another tool migrates it", () => {
    expect(withoutMigrationCopies([arriving, running], new Map())).toEqual([running]);
  });

  it.each([
    ["two running copies", [running, { ...running, host: h1 }]],
    ["a copy of a broken post-copy", [running, { ...arriving, reason: "postcopy-failed" }]],
    ["a copy whose source is silent", [{ ...running, isLastSeen: true }, arriving]],
    ["the only copy", [arriving]],
  ] as const)("does not hide %s", (_, vms) => {
    expect(withoutMigrationCopies([...vms], new Map([[id, move]]))).toEqual(vms);
  });
});

describe("an evacuated host", () => {
  const since = "2026-01-01T00:00:00.000Z";
  const own = maintenanceHold(h1, "ann", since);
  const host: HostObservation = {
    name: h1,
    uri: "qemu+ssh://h1/system",
    reach: { kind: "up" },
    observedAt: since,
    figures: null,
    maintenance: "in",
    holds: [own],
  };
  const powerOff = (change: Partial<HostObservation>, activeVms: readonly string[] = []) =>
    hostActivity({ host: { ...host, ...change }, tasks: [], vmTasks: [], activeVms, canSleepAndWake: true }).powerOff;

  it("may be powered off", () => {
    expect(powerOff({})).toEqual({ isSafe: true, advice: "You can service it or power it off." });
  });

  it.each<[string, Partial<HostObservation>]>([
    ["being updated", { holds: [updateHold("ann", since), own] }],
    ["in standby", { standby: { phase: "asleep", canWake: true, size: null } }],
    ["does not answer", { reach: { kind: "unreachable", since, why: "timeout" } }],
    ["VMs may return", { holds: [networkHold({ host: h1, bridges: ["br0"], since, worksSince: null })] }],
  ])("may not be powered off: %s", (reason, change) => {
    expect(powerOff(change)).toEqual({ isSafe: false, advice: expect.stringContaining(reason) });
  });

  it("may not be powered off after another tool has started VMs there", () => {
    expect(powerOff({}, ["web", "db"])).toEqual({ isSafe: false, advice: expect.stringContaining("VMs (web, db)") });
  });
});
