import type { DomainState, MoveRequest } from "@trunkline/model";
import type { Journal, World } from "@trunkline/ports";
import { expect, it } from "vitest";
import { shellPorts } from "../../../../adapters/src/host/shell-ports.ts";
import { withRunTraces } from "./run-traces.ts";

const second = (at: number): string => new Date(at * 1_000).toISOString();
const paused: DomainState = { kind: "present", power: "paused", reason: "migration", job: "none" };
const stopped: DomainState = { kind: "present", power: "shutoff", reason: "other", job: "none" };
const none: DomainState = { kind: "absent" };

/** The migration began at 100 s, and the current time is 200 s. */
async function answersWith(source: DomainState, target: DomainState, output: string | undefined, third = none) {
  const world = {
    clock: { timestamp: () => second(200), deadline: () => new AbortController().signal },
    inventory: { hosts: ["h1", "h2", "h3"].map((name) => ({ name })) },
    hypervisor: () => ({ domainState: async () => await Promise.resolve(third) }),
    ...shellPorts(() =>
      output === undefined
        ? undefined
        : { run: async () => await Promise.resolve({ status: 0, stdout: output, stderr: "" }) },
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
  const request = { id: "m", vmName: "vm", source: "h1", target: "h2", isPersistent: true } as MoveRequest;
  return await withRunTraces(world, journal, request, { source, target }, signal);
}

const targetState = async (source: DomainState, target: DomainState, uptime: string | undefined) =>
  (await answersWith(source, target, uptime)).target;

it("a target without the VM is reported as rebooted if it has booted since the migration began", async () => {
  const off = { kind: "absent", wasHostOff: true };
  expect(await targetState(paused, none, "60.31 200.10\n")).toEqual(off);
  expect(await targetState(paused, stopped, "60.31 200.10\n")).toEqual(stopped);
  expect(await targetState(paused, none, "150.00 500.00\n")).toEqual(none);
  expect(await targetState(paused, none, undefined)).toEqual(none);
  expect(await targetState(paused, none, "cat: /proc/uptime: Permission denied")).toEqual(none);
});

it("a target is not reported as rebooted if it has a copy of the VM, or if the source continues", async () => {
  const runs: DomainState = { kind: "present", power: "running", reason: "migrated", job: "none" };
  expect(await targetState(paused, runs, "1.00 1.00\n")).toEqual(runs);
  expect(await targetState(runs, none, "1.00 1.00\n")).toEqual(none);
});

const logLine = (text: string): string => `2027-01-10 06:00:00.123+0000: ${text}\n`;

it.each([
  [logLine("starting up libvirt version: 9.0.0") + logLine("shutting down, reason=shutdown"), "shutdown"],
  [logLine("shutting down, reason=migrated"), "migrated"],
  [logLine("shutting down, reason=shutdown") + logLine("starting up libvirt version: 9.0.0"), undefined],
  [logLine("shutting down, reason=migrated") + logLine("shutting down, reason=destroyed"), undefined],
])("only the last end in QEMU's log counts: %s", async (log, loggedEnd) => {
  expect((await answersWith(paused, none, log)).traces).toEqual({ isPersistent: true, loggedEnd });
});

it("finds the VM on a third host, but not an old definition there", async () => {
  expect((await answersWith(paused, none, undefined, paused)).traces?.thirdHost).toBe("h3");
  expect((await answersWith(paused, none, undefined, stopped)).traces?.thirdHost).toBeUndefined();
});
