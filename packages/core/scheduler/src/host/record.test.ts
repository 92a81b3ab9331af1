/** Properties of a host's holds. While a host has a hold, it accepts no VMs. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { holdKinds, holdOwners, hostName, calendar } from "@trunkline/model";
import type { FailurePhase, HostHold, HostObservation, HostRecord, StandbyPhase } from "@trunkline/model";
import { at, host as observed } from "../evacuation/snapshot.fixture.ts";
import { beginFailure } from "../failover/failure-steps.ts";
import { neverSlept } from "../power/steps.ts";
import { refuseHeld, whyHeld, whyUnavailable } from "./availability.ts";
import { hostStateOf, withHold, withoutHold } from "./record.ts";
import { enterMaintenance, recordEvents, withEvacuation, withPart } from "./step.ts";

const moment = (second: number) => ({ at: at(second), timeline: calendar });
const host = hostName("h1");
const empty: HostRecord = { host, holds: [] };
const hold = (by: HostHold["by"], kind: HostHold["kind"], change: Partial<HostHold> = {}): HostHold => ({
  by,
  kind,
  actor: by,
  why: `${by} says so`,
  fix: `ask ${by}`,
  since: at(0),
  until: null,
  ...change,
});
const someHold = fc.tuple(fc.constantFrom(...holdOwners), fc.constantFrom(...holdKinds)).map((key) => hold(...key));
const someHolds = fc.uniqueArray(someHold, { selector: ({ by, kind }) => `${by} ${kind}` });
const withAll = (holds: readonly HostHold[]): HostRecord => holds.reduce(withHold, empty);
const inState = (record: HostRecord, second = 0): HostObservation => ({
  ...observed("h1", 8_192),
  ...hostStateOf(record, moment(second)),
});
const standby = (phase: StandbyPhase) => ({ ...neverSlept(host, at(0)), phase });
const failure = (phase: FailurePhase) => ({
  ...beginFailure({ host, vms: [], isPowerTrusted: true }, at(0)),
  phase,
});

describe("holds", () => {
  it("do not depend on the order in which they were added", async () => {
    const both = someHolds.chain((holds) =>
      fc.tuple(fc.constant(holds), fc.shuffledSubarray([...holds], { minLength: holds.length })),
    );
    await fc.assert(
      fc.property(both, ([holds, shuffled]) => {
        expect(withAll(shuffled)).toEqual(withAll(holds));
      }),
    );
  });

  it("are removed only by their owner, and the host accepts VMs when none is left", async () => {
    await fc.assert(
      fc.property(someHolds, someHold, (holds, { by, kind }) => {
        const isOther = (other: HostHold): boolean => other.by !== by || other.kind !== kind;
        const left = withoutHold(withAll(holds), by, kind);
        expect(left.holds).toEqual(withAll(holds.filter(isOther)).holds);
        expect(whyHeld(inState(left)) === undefined).toBe(!holds.some(isOther));
      }),
    );
  });

  it("of power management and failover follow the states of the host, and do not change other holds", async () => {
    const phases = fc.constantFrom<StandbyPhase[]>(
      "awake",
      "emptying",
      "turning-off",
      "asleep",
      "waking",
      "checking",
      "lost",
    );
    const failures = fc.constantFrom<(FailurePhase | "none")[]>("none", "silent", "fencing", "fenced", "returning");
    const others = someHolds.map((holds) => holds.filter(({ by }) => by === "operator" || by === "quarantine"));
    await fc.assert(
      fc.property(others, fc.array(fc.tuple(phases, failures), { minLength: 1 }), (holds, steps) => {
        let record = withAll(holds);
        for (const [phase, failed] of steps) {
          record = withPart(record, "standby", standby(phase));
          record = withPart(record, "failure", failed === "none" ? undefined : failure(failed));
          const owners = new Set(record.holds.map(({ by }) => by));
          const isHeld = failed === "fencing" || failed === "returning";
          expect([owners.has("power"), owners.has("failover")]).toEqual([phase !== "awake", isHeld]);
          expect(record.holds.filter(({ by }) => by === "operator" || by === "quarantine")).toEqual(
            withAll(holds).holds,
          );
        }
      }),
    );
  });

  it("end at their end time", () => {
    const record = withAll([hold("quarantine", "quarantine", { until: at(60) })]);
    expect(inState(record, 59).quarantine).toMatchObject({ by: "quarantine", until: at(60) });
    expect(inState(record, 60)).toMatchObject({ quarantine: undefined, holds: [] });
  });
});

describe("maintenance", () => {
  it("by an operator outlasts the standby of the host, also if the operator is called dpm", () => {
    const sleeping = withEvacuation(withPart(empty, "standby", standby("asleep")), "dpm", at(1));
    expect(withPart(sleeping, "standby", standby("awake"))).toMatchObject({ holds: [], evacuation: undefined });
    const both = enterMaintenance(sleeping, "dpm", at(2));
    expect(both.standby).toMatchObject({ phase: "asleep", staysInMaintenance: true });
    const awake = withPart(both, "standby", standby("awake"));
    expect(hostStateOf(awake, moment(3))).toMatchObject({ maintenance: "entering", holds: [{ by: "operator" }] });
    expect(withoutHold(awake, "operator", "maintenance")).toMatchObject({ holds: [], evacuation: undefined });
  });

  it("cancels a standby that only empties the host, and keeps the evacuation", () => {
    const emptying = withEvacuation(withPart(empty, "standby", standby("emptying")), "dpm", at(1));
    const entered = enterMaintenance(emptying, "ann", at(2));
    expect(entered.holds).toMatchObject([{ by: "operator", actor: "ann" }]);
    expect(entered.standby?.phase).toBe("awake");
    expect(entered.evacuation).toBe(emptying.evacuation);
  });

  it("has an evacuation only while the host has a hold", () => {
    const entered = enterMaintenance(empty, "ann", at(1));
    const left = withoutHold(entered, "operator", "maintenance");
    expect(withPart(left, "evacuation", entered.evacuation)).toBe(left);
  });
});

describe("the reason why a host accepts no VMs", () => {
  it("comes with the command that ends the first hold: the host is woken before its maintenance ends", () => {
    const both = enterMaintenance(withPart(empty, "standby", standby("asleep")), "ann", at(0));
    expect(whyHeld(inState(both))).toMatchObject({ rule: "target-maintenance", fix: "trunkline host wake h1" });
    const awake = withPart(both, "standby", standby("awake"));
    expect(whyHeld(inState(awake))).toMatchObject({ fix: "trunkline host maintenance exit h1" });
  });

  it("recommends to wait for holds that Trunkline ends by itself", () => {
    const returning = inState(withPart(empty, "failure", failure("returning")));
    expect(returning.quarantine).toMatchObject({ by: "trunkline", until: null });
    expect(whyHeld(returning)?.fix).toMatch(/^wait: Trunkline removes these copies/);
    expect(() => refuseHeld(returning)).toThrow(expect.objectContaining({ code: "host.in-quarantine" }) as Error);
  });

  it("is also found in snapshots of earlier versions, which have no holds", () => {
    const quarantine = { host, since: at(0), by: "ann", reason: "memory errors", until: null };
    expect(whyHeld(observed("h1", 8_192, { maintenance: "in" }))?.rule).toBe("target-maintenance");
    expect(whyHeld({ ...observed("h1", 8_192), quarantine })).toMatchObject({
      message: "h1 is in quarantine and accepts no VMs: memory errors",
      fix: "trunkline host quarantine exit h1",
    });
  });

  it("is the silence of the host, if the host is silent and has holds", () => {
    const silent = {
      ...observed("h1", 8_192, { reach: "unreachable" }),
      ...hostStateOf(withAll([hold("operator", "maintenance")]), moment(0)),
    };
    expect(whyUnavailable(silent)?.rule).toBe("target-reachable");
    expect(whyUnavailable(observed("h1", 8_192))).toBeUndefined();
  });
});

it("each change of a host record is published once", () => {
  const kinds = (before: HostRecord, after: HostRecord): readonly string[] =>
    recordEvents(before, after, at(0)).map(({ kind }) => kind);
  const entered = enterMaintenance(empty, "ann", at(0));
  expect(kinds(empty, entered)).toEqual(["evacuation", "maintenance"]);
  expect(kinds(entered, entered)).toEqual([]);
  expect(kinds(entered, empty)).toEqual(["maintenance", "evacuation"]);
  expect(kinds(empty, withAll([hold("operator", "quarantine")]))).toEqual(["quarantine"]);
  expect(kinds(empty, withPart(empty, "standby", standby("awake")))).toEqual([]);
  expect(kinds(empty, withPart(empty, "standby", standby("emptying")))).toEqual(["standby"]);
  expect(kinds(empty, withPart(empty, "failure", failure("silent")))).toEqual([]);
  expect(kinds(empty, withPart(empty, "failure", failure("returning")))).toEqual(["host-failure"]);
});
