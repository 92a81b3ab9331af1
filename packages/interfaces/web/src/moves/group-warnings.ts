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
  "trombone-egress": (vms) => `Traffic from ${vms} will use the link between the sites`,
  "trombone-ingress": (vms) => `Traffic to ${vms} will use the link between the sites`,
  "chatty-peers": (vms) => `${vms} will run in another site than the VMs with which they exchange most traffic`,
  "single-point": (vms) => `${vms} will depend on a single network path`,
};

export function groupWarnings(checks: readonly CheckResult[]): readonly WarningGroup[] {
  const groups = new Map<string, CheckResult[]>();
  for (const check of checks) {
    const key = `${check.severity} ${check.rule}`;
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
  const text = texts[rule];
  if (text !== undefined) return text(plural(vms, "VM"));
  return members.length === 1 ? message : `${message} (and ${plural(members.length - 1, "similar message")})`;
}
