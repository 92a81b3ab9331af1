import { expect, test } from "vitest";
import type { Finding } from "@trunkline/fabric";
import { compareFindings } from "./compare-findings.ts";

const finding = (rule: Finding["rule"], message: string, severity: Finding["severity"], ...subjects: string[]) =>
  ({ rule, message, severity, subjects, certainty: "yes", evidence: [] }) satisfies Finding;

test("a finding whose figures change is neither resolved nor new, and notes are no problems", () => {
  const before = [
    finding("vlan-path", "VLAN 40 is missing", "block", "rack-b/to-2"),
    finding("single-point", "8 endpoints depend on one link", "warn", "rack-a", "rack-b"),
  ];
  const after = [
    finding("single-point", "9 endpoints depend on one link", "warn", "rack-b", "rack-a"),
    finding("trombone-egress", "1 endpoint uses another site's gateway", "info", "gw"),
  ];
  const { gone, added } = compareFindings(before, after);
  expect([gone.map(({ rule }) => rule), added]).toEqual([["vlan-path"], []]);
});
