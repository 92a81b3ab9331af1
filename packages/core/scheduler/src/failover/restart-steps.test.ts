import { hostName, calendar } from "@trunkline/model";
import type { VmRestart } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { at } from "../evacuation/snapshot.fixture.ts";
import { beginRestart, nextRestartStep, retriedRestart, spentHosts } from "./restart-steps.ts";
import type { RestartStatus } from "./restart-steps.ts";

const [h1, h2, h3] = [hostName("h1"), hostName("h2"), hostName("h3")];
const begun = beginRestart({ vm: vmNumber(1), name: "vm1", memoryMiB: 512, from: h1 }, at(0));

const defaultStatus: Omit<RestartStatus, "at"> = {
  timeline: calendar,
  automation: "automatic",
  home: "off",
  runsOn: null,
  startsOn: null,
  startingForMs: 0,
  leftOn: [],
  endedOn: [],
  isMoving: false,
  mayRunOn: null,
  obstacle: null,
  onTarget: "stopped",
  outcome: "under-way",
  startsAfter: [],
  place: h2,
  placeWhy: "most free capacity",
};

/** Applies the status changes at the given seconds. Returns phase and target after each; `!` marks a start. */
function play(changes: Readonly<Record<number, Partial<RestartStatus>>>, from = begun): readonly string[] {
  let restart: VmRestart = from;
  let observed = defaultStatus;
  return Object.entries(changes).map(([second, change]) => {
    observed = { ...observed, ...change };
    const step = nextRestartStep(restart, { ...observed, at: at(Number(second)) });
    ({ restart } = step);
    return `${restart.phase} ${restart.target ?? "-"}${step.starts ? " !" : ""}`;
  });
}

const refused = (why: string, isLocked = false): Partial<RestartStatus> => ({ outcome: { why, isLocked } });

describe("a VM whose host failed", () => {
  it("waits for a person if somebody has started and stopped it on its own host", () => {
    const stopped = { home: "answers", place: h1, wasStoppedAtHome: true } as const;
    expect(play({ 1: stopped })).toEqual(["given-up -"]);
    expect(play({ 1: stopped }, retriedRestart(begun, at(0), false))).toEqual(["starting h1 !"]);
  });

  it.each([
    ["the answer was lost", { outcome: "unknown" }],
    ["the start has succeeded", refused("the VM stopped immediately after its start")],
  ] as const)("stays off if somebody saved or destroyed it before it was seen running, and %s", (_when, result) => {
    expect(play({ 0: {}, 9: { ...result, onTarget: "ended" } })).toEqual(["starting h2 !", "running h2"]);
  });

  it("is started although its target reports an old copy, or a hanging start, as destroyed", () => {
    const ended = { outcome: "unknown", onTarget: "ended", startingForMs: 0 } as const;
    expect(play({ 0: { endedOn: [h2] }, 9: ended }).at(-1)).toBe("starting h2 !");
    expect(play({ 0: {}, 130: { onTarget: "starting", startingForMs: 125_000 }, 140: ended }).at(-1)).toBe(
      "starting h2 !",
    );
  });

  it("records paused copies of failed migrations as old copies", () => {
    const observed = { ...defaultStatus, at: at(1), runsOn: h2, leftOn: [h2, h3] };
    expect(nextRestartStep(begun, observed).restart).toMatchObject({ phase: "running", oldCopies: [h1, h3] });
  });

  it("applies the override of autostart to one failed host only", () => {
    const retried = retriedRestart({ ...begun, phase: "held" }, at(0), true);
    expect(retried).toMatchObject({ phase: "lost", despiteAutostart: true });
    const { restart } = nextRestartStep(retried, { ...defaultStatus, at: at(1) });
    const fallen = nextRestartStep(restart, { ...defaultStatus, at: at(2), onTarget: "off" }).restart;
    expect(fallen).toMatchObject({ phase: "lost", from: h2 });
    expect(fallen).not.toHaveProperty("despiteAutostart");
  });

  it("is held while failover is off, also if its host is back", () => {
    expect(play({ 1: { automation: "off" }, 2: { home: "answers" }, 3: { automation: "manual" } })).toEqual([
      "held -",
      "held -",
      "starting h2 !",
    ]);
    expect(play({ 1: { automation: "off" }, 2: { runsOn: h3 } })).toEqual(["held -", "running h3"]);
  });

  it("is not started while it is starting up on any host", () => {
    expect(play({ 1: { startsOn: h3 }, 2: { startsOn: null }, 3: { outcome: "unknown", startsOn: h3 } })).toEqual([
      "lost -",
      "starting h2 !",
      "starting h2",
    ]);
  });

  it("ends a start only after its timeout, which grows with the memory", () => {
    const starting = { ...begun, phase: "starting", target: h2 } as const;
    const status = { ...defaultStatus, at: at(1), onTarget: "starting", startingForMs: 130_000 } as const;
    expect(nextRestartStep(starting, status)).toMatchObject({ endsStart: true, restart: { phase: "starting" } });
    expect(nextRestartStep({ ...starting, memoryMiB: 65_536 }, status).endsStart).toBeUndefined();
  });

  it("does not repeat a slow start that failed without an answer", () => {
    const status = { ...defaultStatus, at: at(1), outcome: "unknown", startingForMs: 90_000 } as const;
    const { restart, starts } = nextRestartStep({ ...begun, phase: "starting", target: h2 }, status);
    expect([restart.phase, starts, spentHosts(restart)]).toEqual(["lost", false, [h2]]);
  });

  it("waits for the VMs that it depends on", () => {
    expect(play({ 1: { startsAfter: ["db1", "dns1"] }, 2: { startsAfter: [] } })).toEqual(["lost -", "starting h2 !"]);
    const { why } = nextRestartStep(begun, { ...defaultStatus, at: at(1), startsAfter: ["db1", "dns1"] }).restart;
    expect(why).toBe("it starts after db1, dns1");
  });

  it("starts once, and is running when its target reports it", () => {
    expect(play({ 1: {}, 2: {}, 3: { runsOn: h2, onTarget: "runs" }, 4: {} })).toEqual([
      "starting h2 !",
      "starting h2",
      "running h2",
      "running h2",
    ]);
  });

  it("does not start while its host is not proven off, during an unsettled migration, or with a missing requirement", () => {
    expect(play({ 1: { home: "unknown" } })).toEqual(["lost -"]);
    expect(play({ 1: { isMoving: true } })).toEqual(["lost -"]);
    expect(play({ 1: { mayRunOn: h3, home: "answers", place: h1 } })).toEqual(["lost -"]);
    expect(play({ 1: { obstacle: "its TPM is on h1 alone" }, 9: { home: "answers", place: h1 } })).toEqual([
      "held -",
      "starting h1 !",
    ]);
    expect(play({ 1: { runsOn: h3 } })).toEqual(["running h3"]);
  });

  it("tries another host only after the first one has reported that it does not run the VM", () => {
    const observed = {
      1: {},
      2: { outcome: "unknown", onTarget: "silent", place: h3 },
      60: {},
      61: { onTarget: "stopped" },
    };
    expect(play(observed as Parameters<typeof play>[0])).toEqual([
      "starting h2 !",
      "starting h2",
      "starting h2",
      "starting h2 !",
    ]);
    expect(play({ 1: {}, 2: { onTarget: "off", place: h3 }, 3: {} })).toEqual([
      "starting h2 !",
      "lost -",
      "starting h3 !",
    ]);
  });

  it("keeps its target if the failed host was not proven off right before the start", () => {
    expect(play({ 1: {}, 2: { outcome: "unknown", home: "unknown", place: h3 }, 3: {}, 9: { home: "off" } })).toEqual([
      "starting h2 !",
      "starting h2",
      "starting h2",
      "starting h2 !",
    ]);
  });

  it("is tried twice on each of two hosts, and then needs a person", () => {
    const fails = refused("no such bridge");
    const observed = {
      1: {},
      2: fails,
      5: {},
      13: {},
      14: {},
      45: { place: h3 },
      46: {},
      170: {},
      171: {},
      300: {},
      301: {},
    };
    expect(play(observed)).toEqual([
      "starting h2 !",
      "lost -",
      "lost -",
      "starting h2 !",
      "lost -",
      "starting h3 !",
      "lost -",
      "starting h3 !",
      "lost -",
      "given-up -",
      "given-up -",
    ]);
  });

  it("retries while the disk lock of the failed host exists, without counting attempts, until a timeout", () => {
    const locked = refused('Failed to get "write" lock', true);
    let restart = begun;
    let starts = 0;
    for (let second = 1; second < 400 && restart.phase !== "given-up"; second += 1) {
      const step = nextRestartStep(restart, { ...defaultStatus, ...locked, at: at(second) });
      ({ restart } = step);
      starts += Number(step.starts);
    }
    expect(restart).toMatchObject({ phase: "given-up", why: 'h2: Failed to get "write" lock' });
    expect(spentHosts(restart)).toEqual([]);
    expect(starts).toBeGreaterThan(20);
    expect(Date.parse(restart.since)).toBeGreaterThanOrEqual(Date.parse(at(180)));
  });
});
