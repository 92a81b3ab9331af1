import type { DomainState } from "@trunkline/model";
import { expect, it } from "vitest";
import { limits } from "../limits.ts";
import { domainState } from "./domain-state.fixture.ts";
import { settleIdle } from "./settle-idle.ts";
import type { SettleContext, SettleVerdict } from "./settle.ts";

const context: SettleContext = { mayRunOnTarget: true, ranOnTarget: false, transferIsOurs: false, attempt: 0 };

type Row = readonly [source: string, target: string, verdict: SettleVerdict["kind"]];

const paused: readonly Row[] = [
  ["paused/user", "absent", "stayed"],
  ["absent", "paused/user", "moved"],
  ["paused/user", "paused/user", "release-source"],
  ["paused/user", "running/unpaused", "release-source"],
  ["paused/user", "paused/migration", "wait"],
  ["paused/user", "unreachable", "wait"],
  ["running/unpaused", "paused/user", "stuck"],
];

it.each(paused)("a VM that was paused: (%s, %s) is %s", (source, target, verdict) => {
  expect(settleIdle("paused", domainState(source), domainState(target), context).kind).toBe(verdict);
});

it("removes a paused VM's unfinished copy that stays on the target", () => {
  const unfinished = { ...context, mayRunOnTarget: false, attempt: limits.reconcileMaxPolls };
  const verdict = settleIdle("paused", domainState("paused/user"), domainState("paused/migration"), unfinished);
  expect(verdict.kind).toBe("discard-target");
});

const off: readonly Row[] = [
  ["shutoff", "absent", "stayed"],
  ["absent", "shutoff", "moved"],
  ["shutoff", "shutoff", "discard-target"],
  ["shutoff", "running/booted", "release-source"],
  ["running/booted", "shutoff", "discard-target"],
  ["running/booted", "running/booted", "stuck"],
  ["absent", "absent", "nowhere"],
  ["unreachable", "shutoff", "wait"],
  ["shutoff", "unreachable", "wait"],
];

it.each(off)("a VM that was off: (%s, %s) is %s", (source, target, verdict) => {
  expect(settleIdle("off", domainState(source), domainState(target), context).kind).toBe(verdict);
});

it("a stopped VM stays on its source if the target cannot remove its definition, or never got one", () => {
  const kindWith = (source: string, target: DomainState) =>
    settleIdle("off", domainState(source), target, context).kind;
  const kept = { kind: "present", power: "shutoff", reason: "other", job: "none", whyNotRemoved: "read-only" } as const;
  const silent = { kind: "unreachable", why: "timeout", gotNoDefinition: true } as const;
  expect([kindWith("shutoff", kept), kindWith("shutoff", silent)]).toEqual(["stayed", "stayed"]);
  expect(kindWith("shutoff", { ...kept, power: "running" })).toBe("release-source");
  expect(kindWith("absent", silent)).toBe("wait");
});
