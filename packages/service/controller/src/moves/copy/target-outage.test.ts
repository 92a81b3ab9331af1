import type { DomainState, MoveRequest } from "@trunkline/model";
import type { Journal, World } from "@trunkline/ports";
import { expect, it } from "vitest";
import { shellPorts } from "../../../../adapters/src/host/shell-ports.ts";
import { withOutage } from "./target-outage.ts";

const second = (at: number): string => new Date(at * 1_000).toISOString();
const paused: DomainState = { kind: "present", power: "paused", reason: "migration", job: "none" };
const stopped: DomainState = { kind: "present", power: "shutoff", reason: "other", job: "none" };
const none: DomainState = { kind: "absent" };

/** The migration began at 100 s, and the current time is 200 s. */
async function targetState(source: DomainState, target: DomainState, uptime: string | undefined): Promise<DomainState> {
  const world = {
    clock: { timestamp: () => second(200) },
    ...shellPorts(() =>
      uptime === undefined
        ? undefined
        : { run: async () => await Promise.resolve({ status: 0, stdout: uptime, stderr: "" }) },
    ),
  } as unknown as World;
  const journal = {
    transitions: async () =>
      await Promise.resolve([
        { at: second(10), event: null },
        { at: second(100), event: { kind: "start" } },
        { at: second(110), event: { kind: "begun" } },
      ]),
  } as unknown as Journal;
  const signal = new AbortController().signal;
  return await withOutage(world, journal, { id: "m", target: "h2" } as MoveRequest, { source, target }, signal);
}

it("a target without the VM is reported as rebooted if it has booted since the migration began", async () => {
  const off = { kind: "absent", wasHostOff: true };
  expect(await targetState(paused, none, "60.31 200.10\n")).toEqual(off);
  expect(await targetState(paused, stopped, "60.31 200.10\n")).toEqual(off);
  expect(await targetState(paused, none, "150.00 500.00\n")).toEqual(none);
  expect(await targetState(paused, none, undefined)).toEqual(none);
  expect(await targetState(paused, none, "cat: /proc/uptime: Permission denied")).toEqual(none);
});

it("a target is not reported as rebooted if it has a copy of the VM, or if the source continues", async () => {
  const runs: DomainState = { kind: "present", power: "running", reason: "migrated", job: "none" };
  expect(await targetState(paused, runs, "1.00 1.00\n")).toEqual(runs);
  expect(await targetState(runs, none, "1.00 1.00\n")).toEqual(none);
});
