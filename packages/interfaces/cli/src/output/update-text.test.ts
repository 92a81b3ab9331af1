import { hostName } from "@trunkline/model";
import type { UpdateRun, UpdatedHost } from "@trunkline/model";
import { waitingHost } from "@trunkline/scheduler";
import { expect, it } from "vitest";
import { updateProgress, updateRunText } from "./update-text.ts";
import { terminalText } from "./lines.ts";

const at = "2026-03-01T10:00:00.000Z";

const runOf = (host: Partial<UpdatedHost>, run: Partial<UpdateRun> = {}): UpdateRun => ({
  id: "r1",
  requestedBy: "ann",
  requestedAt: at,
  options: { return: "home", reboot: "needed" },
  state: "running",
  why: null,
  stoppedBy: null,
  continuedAfter: 0,
  hosts: [{ ...waitingHost(hostName("h1"), at), ...host }],
  ...run,
});

const textOf = (host: Partial<UpdatedHost>, run: Partial<UpdateRun> = {}): string =>
  terminalText(updateRunText(runOf(host, run), Date.parse(at) + 180_000));

it("shows the time of the current phase, and no number of updates before they were read", () => {
  expect(textOf({ phase: "preparing" })).toMatch(/^h1 +preparing +– +– +– +3 min/m);
});

it("gives the reason of a failure once, with the path of the log", () => {
  const text = textOf(
    { phase: "failed", why: "no space", logFile: "/run/log" },
    { state: "stopped", why: "h1: no space" },
  );
  expect(text.match(/no space/g)).toHaveLength(1);
  expect(text).toContain("LOG  h1: /run/log");
});

it("does not take an order to reboot for a reboot", () => {
  expect(textOf({ phase: "rebooting", orders: [at] })).toMatch(/^h1 +rebooting +– +ordered /m);
  expect(textOf({ phase: "checking", orders: [at] })).toMatch(/^h1 +checking +– +yes /m);
});

it("expects as much time for each host as the plan assumes, less the phases that the current host has completed", () => {
  const hosts = [{ ...waitingHost(hostName("h1"), at), phase: "rebooting" as const }, waitingHost(hostName("h2"), at)];
  expect(updateProgress(runOf({}, { hosts }), undefined, Date.parse(at) + 180_000)).toEqual({
    ratio: 0.25,
    remainingMs: 22.5 * 60_000,
    activity: "0 of 2 hosts done, h1 rebooting",
  });
});
