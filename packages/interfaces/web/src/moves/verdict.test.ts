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
  expect(verdictOf(report(check("pass", "it fits")))).toEqual({ severity: "pass", text: "compatible" });
  expect(verdictOf(report(check("pass", "it fits"), detour))).toEqual({ severity: "warn", text: "longer paths" });
  expect(verdictOf(report(detour, check("warn", "full link", "move-bandwidth"))).text).toBe("longer paths, 1 warning");
});

it("an incompatible host shows the reason, and can be selected only if the check can be overridden", () => {
  const rule = check("block", "rule licence says that vpn must run on ada", "placement-rules");
  expect(verdictOf(report(check("warn", "full link"), rule))).toEqual({
    severity: "block",
    text: "Blocked by a placement rule",
  });
  expect(isOutOfReach(report(rule))).toBe(false);
  expect(isOutOfReach(report(rule, check("block", "it may run twice", "vm-location")))).toBe(true);
});

it("a compatible host names what is unknown about the network and the data", () => {
  const unknowns = (["vlan-heard", "disk-reachable", "cpu-compatible"] as const).map((rule) =>
    check("unknown", "no shell", rule),
  );
  expect(verdictOf(report(...unknowns))).toEqual({ severity: "unknown", text: "network unknown, data unknown" });
});
