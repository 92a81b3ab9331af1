import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { PlannedHostUpdate, Snapshot, UpdateRun } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import { manualUpdates } from "../default-settings.ts";
import { watchUpdates } from "./update-automation.ts";
import type { UpdatePlane, UpdateSpec } from "../plane/update-plane.ts";

const planned = (name: string, change: Partial<PlannedHostUpdate> = {}): PlannedHostUpdate => ({
  host: hostName(name),
  updates: 3,
  reboot: [],
  isDue: true,
  vms: [],
  emptyingMs: 0,
  problems: [],
  ...change,
});

const options = { return: "home", reboot: "needed" } as const;

/** @returns the runs that start within two hours, from midnight on a Thursday. */
async function startedRuns(hours: readonly string[], last?: Partial<UpdateRun>, paused = false) {
  const clock = new VirtualClock();
  const started: UpdateSpec[] = [];
  const updates = {
    list: async () => (started.length > 0 ? [{ state: "paused" }] : last === undefined ? [] : [{ options, ...last }]),
    preview: async () => ({
      hosts: [planned("h1"), planned("h2", { isDue: false }), planned("h3", { problems: ["-"] }), planned("h4")],
    }),
    begin: async (spec: UpdateSpec) => void started.push(spec),
  } as unknown as UpdatePlane;
  const inventory = { hosts: [{ name: "h4", software: { run: ["bootc", "upgrade"] } }] };
  const abortController = new AbortController();
  const snapshot = (): Snapshot => ({ automation: { paused } }) as unknown as Snapshot;
  const settings = { ...manualUpdates, automation: "automatic", hours } as const;
  await clock.run(
    (async () => {
      const watching = watchUpdates(
        { world: { clock, inventory } as unknown as World, snapshot, settings, updates, log: silentLog },
        abortController.signal,
      );
      await clock.sleep(7_200_000, abortController.signal);
      abortController.abort();
      await watching;
    })(),
  );
  return started;
}

it("updates start by themselves within their hours, for hosts without problems or update command, and pause after the first host", async () => {
  expect(await startedRuns(["thu 00:00-02:00"])).toEqual([
    { hosts: ["h1"], options: { pause: "first", return: "home", reboot: "needed" } },
  ]);
  expect(await startedRuns(["fri 00:00-02:00"])).toEqual([]);
});

it("updates do not start while automation is paused, after a run that needs an operator, or soon after the last", async () => {
  expect(await startedRuns([], undefined, true)).toEqual([]);
  expect(await startedRuns([], { state: "stopped", requestedAt: "2025-01-01T00:00:00Z" })).toEqual([]);
  expect(await startedRuns([], { state: "completed", requestedAt: "2025-12-31T20:00:00Z" })).toEqual([]);
  expect(await startedRuns([], { state: "completed", requestedAt: "2025-01-01T00:00:00Z" })).toHaveLength(1);
});

it("a reboot does not delay the updates", async () => {
  const reboot = { state: "completed", requestedAt: "2025-12-31T20:00:00Z" } as const;
  expect(await startedRuns([], { ...reboot, options: { ...options, install: false } })).toHaveLength(1);
});
