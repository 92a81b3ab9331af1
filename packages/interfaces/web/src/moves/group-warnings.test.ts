import type { CheckResult, CheckRule } from "@trunkline/model";
import { expect, it } from "vitest";
import { groupWarnings } from "./group-warnings.ts";

const warning = (rule: CheckRule, subject: string, severity: CheckResult["severity"] = "warn"): CheckResult => ({
  rule,
  severity,
  subject,
  message: `${subject} has a problem`,
});

it("shows one line for the same warning about several VMs, failed checks first", () => {
  const checks = [
    warning("trombone-egress", "web-01"),
    warning("mtu-path", "web-01"),
    warning("chatty-peers", "web-02"),
    warning("vlan-path", "web-03", "block"),
  ];
  expect(groupWarnings(checks).map(({ text, members }) => [text, members.length])).toEqual([
    ["web-03 has a problem", 1],
    ["The traffic of 2 VMs will take a longer path", 2],
    ["web-01 has a problem", 1],
  ]);
});
