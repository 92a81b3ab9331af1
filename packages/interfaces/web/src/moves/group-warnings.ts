import { propertiesOf } from "@trunkline/model";
import type { CheckResult, Severity } from "@trunkline/model";
import { plural } from "../show/units.ts";

export interface WarningGroup {
  readonly rule: string;
  readonly severity: Severity;
  readonly text: string;
  readonly members: readonly CheckResult[];
}

const order: readonly Severity[] = ["block", "warn", "unknown", "pass"];

const texts: Readonly<Record<string, (vms: string) => string>> = {
  detour: (vms) => `The traffic of ${vms} will take a longer path`,
  "single-point": (vms) => `${vms} will depend on a single network path`,
};

/** Several rules report a detour or a missing VLAN, each from its own view. */
function causeOf(rule: string): string {
  const { answers } = propertiesOf(rule);
  return answers === "detour" || answers === "vlan" ? answers : rule;
}

export function groupWarnings(checks: readonly CheckResult[]): readonly WarningGroup[] {
  const groups = new Map<string, CheckResult[]>();
  for (const check of checks) {
    const key = `${check.severity} ${causeOf(check.rule)}`;
    const known = groups.get(key);
    if (known === undefined) groups.set(key, [check]);
    else known.push(check);
  }
  return [...groups.values()]
    .flatMap((members): readonly WarningGroup[] => {
      const [first] = members;
      return first === undefined
        ? []
        : [{ rule: first.rule, severity: first.severity, text: textOf(first, members), members }];
    })
    .toSorted((one, other) => order.indexOf(one.severity) - order.indexOf(other.severity));
}

function textOf({ rule, message }: CheckResult, members: readonly CheckResult[]): string {
  const vms = new Set(members.map(({ subject }) => subject)).size;
  const text = texts[causeOf(rule)];
  if (text !== undefined) return text(plural(vms, "VM"));
  return members.length === 1 ? message : `${message} (and ${plural(members.length - 1, "similar message")})`;
}
