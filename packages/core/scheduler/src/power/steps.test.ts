import { hostName, calendar } from "@trunkline/model";
import type { HostStandby } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { at } from "../evacuation/snapshot.fixture.ts";
import { askedToWake, neverSlept, nextStandbyStep } from "./steps.ts";
import type { PowerControl, StandbyStatus, StandbyStep } from "./steps.ts";

const ipmi: PowerControl = { method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] };
const lan: PowerControl = { method: "wake-on-lan", can: ["wake"] };

const status = (second: number, change: Partial<StandbyStatus> = {}): StandbyStatus => ({
  at: at(second),
  timeline: calendar,
  evacuation: "none",
  running: null,
  power: "unknown",
  controls: [ipmi, lan],
  against: null,
  services: { kind: "nothing" },
  hasOrdered: true,
  refusal: null,
  wakeMs: 60_000,
  ...change,
});

const inPhase = (phase: HostStandby["phase"], change: Partial<HostStandby> = {}): HostStandby => ({
  ...neverSlept(hostName("h1"), at(0)),
  phase,
  asked: { by: "dpm", at: at(0) },
  ...change,
});
const ordered = (second: number, method: PowerControl["method"] = "ipmi") => ({
  method,
  at: at(second),
  isRefused: false,
});
const brief = ({ standby, action }: StandbyStep): string =>
  `${standby.phase} ${action === null ? "-" : "method" in action ? `${action.kind} ${action.method}` : action.kind}`;
const next = (standby: HostStandby, observed: StandbyStatus): string => brief(nextStandbyStep(standby, observed));

describe("a host that is put to sleep", () => {
  it("is emptied, and turned off only when its own libvirt lists no VM", () => {
    const emptying = inPhase("emptying");
    expect(next(emptying, status(1))).toBe("emptying empty");
    expect(next(emptying, status(1, { evacuation: "running" }))).toBe("emptying -");
    expect(next(emptying, status(1, { evacuation: "done", running: null }))).toBe("emptying -");
    expect(next(emptying, status(1, { evacuation: "done", running: ["vm1"] }))).toBe("awake release");
    expect(next(emptying, status(1, { evacuation: "done", running: [] }))).toBe("turning-off turn-off ipmi");
    expect(next(emptying, status(1, { evacuation: "done", running: [], against: "it is needed" }))).toBe(
      "awake release",
    );
    expect(next(emptying, status(1, { evacuation: "stuck", running: ["vm1"] }))).toBe("awake release");
  });

  it("is asleep when it is off and silent, or after a long silence if its power state cannot be read", () => {
    const turningOff = inPhase("turning-off", { orders: [ordered(0)] });
    expect(next(turningOff, status(5, { running: [], power: "on" }))).toBe("turning-off -");
    expect(next(turningOff, status(5, { power: "unknown" }))).toBe("turning-off -");
    expect(next(turningOff, status(5, { running: [], power: "off" }))).toBe("turning-off -");
    expect(next(turningOff, status(5, { power: "off" }))).toBe("asleep -");
    const unreadablePower = { controls: [{ method: "suspend", can: ["shut-down"] }, lan] } as const;
    expect(next(turningOff, status(5, unreadablePower))).toBe("turning-off -");
    expect(next(turningOff, status(500, unreadablePower))).toBe("asleep -");
  });

  it("accepts VMs again only when no order to turn off can take effect late", () => {
    const turningOff = inPhase("turning-off", { orders: [ordered(0)] });
    const on = { running: [], power: "on" } as const;
    const refused = nextStandbyStep(turningOff, status(5, { ...on, refusal: { why: "no right to", isSure: true } }));
    expect(refused).toMatchObject({
      standby: { phase: "awake", lastExit: { outcome: "failed" } },
      action: { kind: "release" },
    });
    expect(next(turningOff, status(5, { ...on, refusal: { why: "silent", isSure: false } }))).toBe("turning-off -");
    expect(next(turningOff, status(5, { running: ["vm9"], power: "on" }))).toBe("turning-off -");
    // After a crash it is unknown whether the order was sent, so it is sent again by the same power control.
    expect(next(turningOff, status(5, { ...on, hasOrdered: false }))).toBe("turning-off turn-off ipmi");
  });
});

describe("a host on which other machines depend", () => {
  const empty = { evacuation: "done", running: [] } as const;
  const serving = [
    { kind: "serves", what: ["Ceph (ceph-osd)"] },
    { kind: "unknown", why: "connection refused" },
  ] as const;

  it("is checked for services right before it is turned off, and stays on if it has one or cannot be checked", () => {
    const emptying = inPhase("emptying");
    const { services: _, ...unasked } = status(1, empty);
    expect(next(emptying, unasked)).toBe("emptying ask-services");
    for (const services of serving) {
      const kept = nextStandbyStep(emptying, status(1, { ...empty, services }));
      expect(brief(kept)).toBe("awake release");
      expect(kept.standby.why).toContain("serves: nothing");
      expect(next({ ...emptying, isForced: true }, status(1, { ...empty, services }))).toBe(
        "turning-off turn-off ipmi",
      );
    }
  });

  it("gets no second order to turn off, and accepts VMs again only if the first order cannot take effect late", () => {
    const turningOff = inPhase("turning-off", { orders: [ordered(0)] });
    const on = { running: [], power: "on" } as const;
    const { services: _, ...unasked } = status(5, { ...on, hasOrdered: false });
    expect(next(turningOff, unasked)).toBe("turning-off ask-services");
    for (const services of serving) {
      expect(next(turningOff, status(5, { ...on, hasOrdered: false, services }))).toBe("turning-off -");
      const other: PowerControl = { method: "redfish", can: ["cut"] };
      const refused = { ...on, refusal: { why: "no right to", isSure: true }, controls: [ipmi, other], services };
      expect(next(turningOff, status(5, refused))).toBe("awake release");
    }
  });
});

describe("a host that wakes", () => {
  it("gets a second wake order from the next power control, and then counts as lost", () => {
    const waking = inPhase("waking", { orders: [] });
    expect(next(waking, status(1, { power: "off" }))).toBe("waking wake ipmi");
    const once = inPhase("waking", { orders: [ordered(0)] });
    expect(next(once, status(100))).toBe("waking -");
    expect(next(once, status(181))).toBe("waking wake wake-on-lan");
    expect(next(once, status(1, { refusal: { why: "no right to", isSure: true } }))).toBe("waking wake wake-on-lan");
    const twice = inPhase("waking", { orders: [ordered(0), ordered(181, "wake-on-lan")] });
    const given = nextStandbyStep(twice, status(400));
    expect(given.standby).toMatchObject({ phase: "lost", lastExit: { outcome: "failed", method: "wake-on-lan" } });
  });

  it("accepts VMs only after its network works as before", () => {
    const checking = inPhase("checking", { orders: [ordered(0)] });
    expect(next(checking, status(60, { running: [] }))).toBe("checking look-at-network");
    expect(next(checking, status(60, { running: [], network: "VLAN 10 is missing" }))).toBe("checking look-at-network");
    const late = nextStandbyStep(checking, status(400, { running: [], network: "VLAN 10 is missing" })).standby;
    expect(late).toMatchObject({ phase: "checking", lastExit: { outcome: "failed" } });
    const done = nextStandbyStep(checking, status(60, { running: [], network: null }));
    expect(done).toMatchObject({ standby: { phase: "awake", lastExit: { outcome: "succeeded", tookMs: 60_000 } } });
    expect(done.action).toEqual({ kind: "release" });
    expect(next(checking, status(60))).toBe("waking -");
  });

  it("keeps the result of its last wake-up if its clock or its button wakes it", () => {
    const earlier = { outcome: "succeeded", at: at(0), tookMs: 95_000, method: "ipmi", why: null } as const;
    for (const lastExit of [null, earlier]) {
      const checking = nextStandbyStep(inPhase("asleep", { lastExit }), status(43_200, { running: [] })).standby;
      const done = nextStandbyStep(checking, status(43_205, { running: [], network: null }));
      expect(brief(done)).toBe("awake release");
      expect(done.standby.lastExit).toEqual(lastExit);
    }
  });

  it("can be woken from any phase; if it is being turned off, it is woken as soon as it is off", () => {
    const asked = { by: "ann", at: at(9) };
    expect(askedToWake(inPhase("asleep"), asked, true)).toMatchObject({ phase: "waking", asked, orders: [] });
    expect(askedToWake(inPhase("awake"), asked, false).phase).toBe("awake");
    expect(askedToWake(inPhase("awake"), asked, true).phase).toBe("waking");
    const turning = askedToWake(inPhase("turning-off", { orders: [ordered(0)] }), asked, false);
    expect(turning).toMatchObject({ phase: "turning-off", wakesNext: true });
    const asleep = nextStandbyStep(turning, status(20, { power: "off" })).standby;
    expect(next(asleep, status(25, { power: "off" }))).toBe("waking -");
  });
});
