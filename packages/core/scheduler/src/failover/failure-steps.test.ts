import { hostName, calendar } from "@trunkline/model";
import type { HostFailure } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { at } from "../evacuation/snapshot.fixture.ts";
import type { PowerControl } from "../power/steps.ts";
import { beginFailure, confirmedOff, isProvenOff, nextFailureStep, resumedFailure } from "./failure-steps.ts";
import type { FailureStatus } from "./failure-steps.ts";
import { noLease } from "./judge-lease.ts";

const ipmi: PowerControl = { method: "ipmi", can: ["tell", "cut", "wake"] };
const redfish: PowerControl = { method: "redfish", can: ["tell", "cut", "wake"] };
const known = { host: hostName("h1"), vms: [vmNumber(1)], isPowerTrusted: true };

const defaultStatus: Omit<FailureStatus, "at"> = {
  timeline: calendar,
  automation: "automatic",
  answers: false,
  hasRestarted: false,
  power: "on",
  powerWhy: "ipmi says on",
  controls: [ipmi, redfish],
  lease: noLease,
  signs: [],
  witnesses: 2,
  against: null,
  refusal: null,
  waiting: 3,
  oldCopies: 0,
};

/** Applies the status changes at the given seconds. Returns the phase and action after each. */
function play(
  changes: Readonly<Record<number, Partial<FailureStatus>>>,
  from: HostFailure = beginFailure(known, at(0)),
): readonly string[] {
  let failure: HostFailure | null = from;
  let observed = defaultStatus;
  return Object.entries(changes).map(([second, change]) => {
    if (failure === null) return "over";
    observed = { ...observed, ...change };
    const step = nextFailureStep(failure, { ...observed, at: at(Number(second)) });
    failure = step.failure;
    const actionText =
      step.action === null ? "" : ` ${step.action.kind} ${"method" in step.action ? step.action.method : ""}`;
    return `${failure?.phase ?? "up"}${actionText}`.trim();
  });
}

const off = { power: "off", powerWhy: "ipmi says off" } as const;
const inPhase = (phase: HostFailure["phase"], change: Partial<HostFailure> = {}): HostFailure => ({
  ...beginFailure(known, at(0)),
  phase,
  ...change,
});

describe("a silent host", () => {
  it("is only watched at first, and recovers when it answers", () => {
    expect(play({ 5: off, 14: off })).toEqual(["silent", "silent"]);
    expect(play({ 14: {}, 40: {}, 50: { answers: true } })).toEqual(["silent", "suspect", "up"]);
  });

  it("gets its VMs back before it recovers if it was off", () => {
    const back = { answers: true, hasRestarted: true };
    expect(play({ 40: {}, 50: back, 51: {}, 60: { waiting: 0 } })).toEqual(["suspect", "returning", "returning", "up"]);
  });

  it("counts as off after two consistent readings of its power control", () => {
    expect(play({ 16: off, 18: {}, 22: {} })).toEqual(["suspect", "suspect", "fenced"]);
    expect(play({ 16: off, 18: { power: "on" }, 22: off, 25: {}, 28: {} })).toEqual([
      "suspect",
      "suspect",
      "suspect",
      "suspect",
      "fenced",
    ]);
  });

  it("is not proven off by an untested power control", () => {
    const doubtful = beginFailure({ ...known, isPowerTrusted: false }, at(0));
    const observed = { 16: off, 30: {}, 61: {}, 600: {} };
    expect(play(observed, doubtful)).toEqual(["suspect", "suspect", "unproven", "unproven"]);
  });

  it("keeps its VMs while another host can reach it, whatever its power control says", () => {
    const signs = ["h2 reaches it in the migration network"];
    expect(play({ 16: { ...off, signs }, 22: {}, 61: {} })).toEqual(["unproven", "unproven", "unproven"]);
    expect(play({ 61: { signs }, 90: {} })).toEqual(["unproven", "unproven"]);
  });

  it("is not proven off by a power control that reported off while it ran, when the other hosts fail too", () => {
    const signs = ["h2 reaches it in the migration network"];
    const blind = { signs: [], witnesses: 0 };
    expect(play({ 16: { ...off, signs }, 22: {}, 70: blind, 600: {} })).toEqual(Array(4).fill("unproven"));
  });

  it("is proven off if it lost its power between a ping and the reading of its power control", () => {
    const signs = ["h2 reaches it in the migration network"];
    const observed = { 16: { signs }, 40: off, 42: { signs: [] }, 48: {} };
    expect(play(observed)).toEqual(["unproven", "unproven", "suspect", "fenced"]);
  });

  it("needs confirmation by a person unless failover is automatic", () => {
    expect(play({ 16: { ...off, automation: "manual" }, 22: {} })).toEqual(["suspect", "unproven"]);
    expect(play({ 61: { automation: "manual" } })).toEqual(["unproven"]);
    const confirmed = confirmedOff(inPhase("unproven"), "ann", at(70));
    expect(isProvenOff(confirmed)).toBe(true);
    expect(play({ 71: { automation: "manual", power: "unknown" } }, confirmed)).toEqual(["fenced"]);
  });
});

describe("power fencing", () => {
  it("starts after a minute, tries each power control, and then needs a person", () => {
    expect(play({ 59: {}, 60: {}, 80: {}, 91: {}, 122: {}, 300: {} })).toEqual([
      "suspect",
      "fencing cut-power ipmi",
      "fencing",
      "fencing cut-power redfish",
      "unproven",
      "unproven",
    ]);
    expect(play({ 60: {}, 65: off, 71: {} })).toEqual(["fencing cut-power ipmi", "fencing", "fenced"]);
  });

  it("needs a witness, a power control that can cut, and no objection", () => {
    expect(play({ 60: { against: "two of four hosts fell silent together" } })).toEqual(["unproven"]);
    expect(play({ 60: { witnesses: 0 } })).toEqual(["unproven"]);
    expect(play({ 60: { controls: [{ method: "wake-on-lan", can: ["wake"] }] } })).toEqual(["unproven"]);
  });

  it("is not repeated while other hosts reach the host, or after it was turned on again", () => {
    const signs = ["h2 reaches it in the migration network"];
    expect(play({ 60: {}, 91: { signs } })).toEqual(["fencing cut-power ipmi", "unproven"]);
    expect(play({ 60: {}, 62: off, 64: { power: "on" }, 91: {} })).toEqual([
      "fencing cut-power ipmi",
      "fencing",
      "fencing",
      "unproven",
    ]);
  });

  it("waits while the host may be booting", () => {
    expect(play({ 16: off, 18: { power: "on" }, 100: {}, 620: {} })).toEqual([
      "suspect",
      "suspect",
      "unproven",
      "fencing cut-power ipmi",
    ]);
  });

  it("may take effect after the host has answered, and starts again after a controller restart", () => {
    const ordered = inPhase("fencing", { orders: [{ method: "ipmi", at: at(60), isRefused: false }] });
    expect(play({ 62: { answers: true }, 91: {} }, ordered)).toEqual(["fencing", "up"]);
    const observed = { 110: off, 116: {}, 122: {} };
    expect(play(observed, resumedFailure(inPhase("suspect", { seenOffSince: at(55) }), at(100)))).toEqual([
      "silent",
      "suspect",
      "fenced",
    ]);
    expect(play({ 110: {}, 159: {}, 160: {} }, resumedFailure(ordered, at(100)))).toEqual([
      "silent",
      "suspect",
      "fencing cut-power ipmi",
    ]);
    const wasOff = resumedFailure(inPhase("suspect", { seenOffSince: at(55) }), at(100));
    expect(play({ 110: {}, 160: {}, 699: {}, 700: {} }, wasOff)).toEqual([
      "silent",
      "unproven",
      "unproven",
      "fencing cut-power ipmi",
    ]);
  });
});

describe("a host that is proven off", () => {
  const fenced = inPhase("fenced", { seenOffSince: at(0), proof: { by: "power", name: "ipmi", at: at(5) } });

  it("loses its proof on any sign that it may be on", () => {
    for (const change of [{ power: "on" }, { power: "unknown" }, { ...off, signs: ["ssh answers"] }] as const) {
      const { failure } = nextFailureStep(fenced, { ...defaultStatus, ...change, at: at(9) });
      expect(failure).toMatchObject({ phase: "fenced", proof: null });
      expect(isProvenOff(failure ?? undefined)).toBe(false);
    }
    expect(isProvenOff(nextFailureStep(fenced, { ...defaultStatus, ...off, at: at(9) }).failure ?? undefined)).toBe(
      true,
    );
  });

  it("stays confirmed by a person until another host reaches it", () => {
    const confirmed = confirmedOff(inPhase("unproven"), "ann", at(70));
    const observed = { ...defaultStatus, power: "unknown", at: at(80) } as const;
    expect(isProvenOff(nextFailureStep(confirmed, observed).failure ?? undefined)).toBe(true);
    const alive = nextFailureStep(confirmed, { ...observed, signs: ["its shell answers"] });
    expect(isProvenOff(alive.failure ?? undefined)).toBe(false);
  });

  it("is emptied when none of its VMs waits for a restart, and returns after its old copies were removed", () => {
    const observed = { 10: off, 20: { waiting: 0 }, 90: { answers: true }, 91: { oldCopies: 2 }, 92: { oldCopies: 0 } };
    expect(play(observed, fenced)).toEqual(["fenced", "emptied", "returning", "returning clear", "up"]);
  });

  it("starts again as a silent host if it stops answering while it returns", () => {
    const returning = inPhase("returning");
    expect(play({ 10: { oldCopies: 1 }, 20: {} }, returning)).toEqual(["silent", "silent"]);
  });
});

describe("a host without network that renews its lease", () => {
  const renewed = { state: "renewed", why: "h2 sees it", reset: { by: hostName("h2"), withinS: 140 } } as const;
  const alone = { controls: [], power: "unknown", lease: renewed } as const;
  const dead = { lease: { state: "dead", why: "h2 reports it as dead" } } as const;

  it("is reset once through the storage, and is off only when its lease is dead", () => {
    expect(play({ 59: alone, 60: {}, 200: { lease: noLease }, 320: dead })).toEqual([
      "suspect",
      "fencing reset",
      "fencing",
      "fenced",
    ]);
    expect(play({ 60: alone, 400: {}, 402: {} })).toEqual(["fencing reset", "unproven", "unproven"]);
  });

  it.each<Partial<FailureStatus>>([
    { signs: ["h2 reaches the host"] },
    { witnesses: 0 },
    { against: "the host is in maintenance" },
    { automation: "manual" },
    { lease: { ...renewed, reset: "sanlk-resetd does not run" } },
  ])("is not reset with %j", (change) => {
    expect(play({ 60: { ...alone, ...change } })).toEqual(["unproven"]);
  });

  it("loses its power first, and is reset if no power control works or if one reports a wrong state", () => {
    expect(play({ 60: { lease: renewed }, 90: {}, 120: {}, 122: {} })).toEqual([
      "fencing cut-power ipmi",
      "fencing cut-power redfish",
      "unproven",
      "fencing reset",
    ]);
    expect(play({ 40: { ...off, lease: renewed }, 50: {}, 60: {} })).toEqual(["suspect", "suspect", "fencing reset"]);
  });

  it("stays failed while the reset may still happen, also for a controller that has restarted", () => {
    expect(play({ 60: alone, 70: { answers: true }, 200: {} })).toEqual(["fencing reset", "fencing", "up"]);
    const resumed = resumedFailure(inPhase("fencing", { reset: { ...renewed.reset, at: at(60) } }), at(70));
    expect(play({ 71: { ...alone, answers: true } }, resumed)).toEqual(["fencing"]);
    expect(play({ 130: alone }, resumed)).toEqual(["fencing reset"]);
  });
});
