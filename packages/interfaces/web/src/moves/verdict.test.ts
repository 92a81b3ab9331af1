import type { CheckResult, CheckRule, MoveReport } from "@trunkline/model";
import { expect, it } from "vitest";
import { isOutOfReach, verdictOf } from "./verdict.ts";

const check = (
  severity: CheckResult["severity"],
  message: string,
  rule: CheckRule = "trombone-egress",
): CheckResult => ({
  rule,
  severity,
  subject: "web-01",
  message,
});
const report = (...checks: readonly CheckResult[]): MoveReport => ({ checks, failure: null }) as unknown as MoveReport;

it("a compatible host shows its number of warnings", () => {
  const detour = check("warn", "its traffic would go through the north site and back");
  expect(verdictOf(report(check("pass", "it fits")))).toBe("Compatible");
  expect(verdictOf(report(check("pass", "it fits"), detour))).toBe("Compatible, 1 warning");
  expect(verdictOf(report(detour, check("warn", "full link")))).toBe("Compatible, 2 warnings");
});

it("an incompatible host shows the reason, and can be selected only if the check can be overridden", () => {
  const rule = check("block", "rule licence says that vpn must run on ada", "placement-rules");
  expect(verdictOf(report(check("warn", "full link"), rule))).toBe(rule.message);
  expect(isOutOfReach(report(rule))).toBe(false);
  expect(isOutOfReach(report(rule, check("block", "it may run twice", "vm-location")))).toBe(true);
});

it("a compatible host names what is unknown about the network and the data", () => {
  const unknowns = (["vlan-heard", "disk-reachable", "cpu-compatible"] as const).map((rule) =>
    check("unknown", "no shell", rule),
  );
  expect(verdictOf(report(...unknowns))).toBe("Compatible, network unknown, data unknown");
});
