import { step } from "@trunkline/migration";
import type { CheckResult, DomainState, IdleGuest } from "@trunkline/model";
import { expect, it } from "vitest";
import { reportOf } from "./report.ts";
import { scriptedWorld } from "./scripted-world.fixture.ts";

function runsOnce(target: DomainState, idle: { readonly guest?: IdleGuest } = {}): CheckResult | undefined {
  const { state } = step(
    { phase: "announcing", attempt: 0, alarm: null, note: null },
    { kind: "verified", source: { kind: "absent" }, target, ...idle },
  );
  const request = { ...scriptedWorld().request, ...idle };
  return reportOf({ request, checks: [], predicted: null, state }).evidence.find(({ rule }) => rule === "runs-once");
}

it("warns if a VM that ran before its migration is paused on the target", () => {
  const found = runsOnce({ kind: "present", power: "paused", reason: "io-error", job: "none" });
  expect(found?.severity).toBe("warn");
  expect(found?.message).toContain("is paused on h2 (io-error)");
});

it("passes if the VM runs on the target, or was paused before", () => {
  expect(runsOnce({ kind: "present", power: "running", reason: "migrated", job: "none" })?.severity).toBe("pass");
  const paused = { kind: "present", power: "paused", reason: "user", job: "none" } as const;
  expect(runsOnce(paused, { guest: "paused" })?.severity).toBe("pass");
});

it.each([
  [true, "cancelled", "off"],
  [false, "failed", undefined],
])("a VM that stops during the copy with hasShutDown %s gives the outcome %s", (hasShutDown, outcome, guest) => {
  const asking = step({ phase: "copying", driver: "client", cancelRequested: false }, { kind: "restarted" }).state;
  const source = { kind: "present", power: "shutoff", reason: "other", job: "none", hasShutDown } as const;
  const { state } = step(asking, { kind: "sighted", source, target: { kind: "absent" } });
  const report = reportOf({ request: scriptedWorld().request, checks: [], predicted: null, state });
  expect(report).toMatchObject({ outcome, guest, runsOn: null });
});
