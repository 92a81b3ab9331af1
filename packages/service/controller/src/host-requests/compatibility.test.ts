import type { CheckResult, CheckRule, Severity } from "@trunkline/model";
import { expect, test } from "vitest";
import { obstaclesOf } from "./compatibility.ts";

const check = (rule: CheckRule, severity: Severity, subject: string): CheckResult => ({
  rule,
  severity,
  subject,
  message: `${rule} of ${subject}`,
});

test("an obstacle for several VMs is listed once, with the message for the first VM, and the most severe ones come first", () => {
  const bridge = (name: string) => check("bridge-present", "block", name);
  expect(
    obstaclesOf([
      [{ name: "vm1" }, [check("cpu-compatible", "pass", "vm1"), check("convergence", "warn", "vm1")]],
      [{ name: "vm2" }, [bridge("vm2"), bridge("vm2, second card"), check("convergence", "unknown", "vm2")]],
      [{ name: "vm3" }, [bridge("vm3")]],
    ]),
  ).toEqual([
    { rule: "bridge-present", severity: "block", message: "bridge-present of vm2", vms: ["vm2", "vm3"] },
    { rule: "convergence", severity: "warn", message: "convergence of vm1", vms: ["vm1"] },
    { rule: "convergence", severity: "unknown", message: "convergence of vm2", vms: ["vm2"] },
  ]);
});
