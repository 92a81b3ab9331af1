import { hostName } from "@trunkline/model";
import type { CheckResult, DrillHost } from "@trunkline/model";
import { expect, it } from "vitest";
import { endOf, tiesOf, withMatrix, withVms } from "./judge-hosts.ts";

const [b, c] = [hostName("b"), hostName("c")];
const row = (more: Partial<DrillHost> = {}): DrillHost => ({ host: b, proven: [], findings: [], ...more });
const found = (rule: CheckResult["rule"], severity: CheckResult["severity"] = "block"): CheckResult => ({
  rule,
  severity,
  subject: "any",
  message: rule,
  fix: `fix ${rule}`,
});

it("a block on one target is the fault of that host, and is named once for all VMs", () => {
  const moves = ["web", "db"].flatMap((vm) => [
    { vm, target: b, checks: [found("cpu-compatible")] },
    { vm, target: c, checks: [] },
  ]);
  expect(tiesOf(moves)).toEqual([]);
  expect(withVms(row(), moves, [])).toMatchObject({ proven: [], findings: [{ rule: "cpu-compatible" }] });
  expect(withVms(row({ host: c }), moves, [])).toMatchObject({ proven: ["vms"], findings: [] });
});

it("a block on every target lies with the VM, and neither fails nor proves a host", () => {
  const moves = [b, c].map((target) => ({ vm: "web", target, checks: [found("disk-reachable")] }));
  const ties = tiesOf(moves);
  expect(ties).toMatchObject([{ subject: "web" }]);
  expect(withVms(row(), moves, ties)).toEqual(row());
});

it("a block on the only target fails that host", () => {
  const moves = [{ vm: "web", target: b, checks: [found("disk-reachable")] }];
  expect(withVms(row(), moves, tiesOf(moves)).findings).toHaveLength(1);
});

it.each([{ ...found("disk-reachable"), isLocalDisk: true }, found("host-device")])(
  "the block $rule of the VM itself does not fail its only target",
  (block) => {
    const moves = [{ vm: "web", target: b, checks: [block] }];
    expect(withVms(row(), moves, tiesOf(moves))).toEqual(row());
  },
);

it("networks that were not read prove nothing", () => {
  expect(withMatrix(row(), undefined).proven).toEqual([]);
});

it.each([
  [{ proven: ["migration", "cancel"] }, "passed"],
  [{ proven: ["migration"] }, "incomplete"],
  [{ proven: ["cancel"] }, "incomplete"],
  [{ proven: ["migration", "cancel"], findings: [found("vlan-trunked", "unknown")] }, "incomplete"],
  [{ proven: ["migration", "cancel"], findings: [found("vlan-trunked")] }, "failed"],
] as const)("a drill with the host %j ends as %s", (host, state) => {
  expect(endOf({ hosts: [row(host)] }).state).toBe(state);
});
