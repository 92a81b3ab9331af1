import { countText } from "./text/count-text.ts";
import { propertiesOf } from "./check-tables/rules.ts";
import type { CheckResult, Finding, Unknown } from "./records/check.ts";

export const isBlocked = (checks: readonly CheckResult[]): boolean =>
  checks.some((check) => check.severity === "block");

const isAbout = (topic: "network" | "data", { rule }: { readonly rule: string }): boolean =>
  propertiesOf(rule).topics.includes(topic);

/** True if the VM might crash, or lose its disks or connections. Load balancing and standby never take this risk. */
export const isRisk = ({ rule, severity }: CheckResult): boolean => propertiesOf(rule).risk === severity;

/** Returns the checks that report a risk, and the network checks that warn or are unknown. */
export const doubtsOf = (checks: readonly CheckResult[]): readonly CheckResult[] =>
  checks.filter(
    (check) =>
      isRisk(check) || ((check.severity === "unknown" || check.severity === "warn") && isAbout("network", check)),
  );

/** Returns the findings that a person has accepted. */
export const acceptedIn = (checks: readonly CheckResult[]): readonly Finding[] =>
  checks.flatMap(({ rule, subject, isAccepted }) => (isAccepted === true ? { rule, subject } : []));

/** Groups the unknown checks of VMs by their topic. Every summary that allows a move shows the result. */
export function unknownsOf(
  judged: readonly { readonly vm: string; readonly checks: readonly Pick<CheckResult, "rule" | "severity">[] }[],
): readonly Unknown[] {
  const found = judged.flatMap(({ vm, checks }) =>
    checks.filter(({ severity }) => severity === "unknown").map(({ rule }) => ({ vm, rule })),
  );
  const topics = [
    ["network", found.filter((one) => isAbout("network", one))],
    ["data", found.filter((one) => isAbout("data", one))],
    ["other", found.filter((one) => !isAbout("network", one) && !isAbout("data", one))],
  ] as const;
  return topics
    .filter(([, members]) => members.length > 0)
    .map(([topic, members]) => ({
      topic,
      rules: [...new Set(members.map(({ rule }) => rule))],
      vms: [...new Set(members.map(({ vm }) => vm))],
    }));
}

/** Returns a clause such as "it is unknown whether the network reaches web1 on the target (vlan-heard)", or "" for none. */
export function unknownsText(unknowns: readonly Unknown[]): string {
  const clauses = unknowns.map(({ topic, rules, vms }) => {
    const more = vms.length - namedVms;
    const names = `${vms.slice(0, namedVms).join(", ")}${more > 0 ? ` and ${countText(more, "more VM")}` : ""}`;
    const list = rules.join(", ");
    if (topic === "other") return `the result of a check of ${names} is unknown (${list})`;
    return topic === "network"
      ? `it is unknown whether the network reaches ${names} on the target (${list})`
      : `it is unknown whether the target has the data of ${names} (${list})`;
  });
  return clauses.join("; ");
}

/** Like `unknownsText`, for the checks of one VM. */
export const unknownChecksText = (checks: readonly CheckResult[], vm = "the VM"): string =>
  unknownsText(unknownsOf([{ vm, checks }]));

const namedVms = 5;

/** What a check has found, without its rule and subject. */
export type CheckOutcome = Pick<CheckResult, "severity" | "message" | "fix">;

/** Joins the fixes of results that must all be resolved. Undefined if none has a fix. */
export const jointFix = (checks: readonly CheckResult[]): string | undefined =>
  [...new Set(checks.flatMap(({ fix }) => fix ?? []))].join("; ") || undefined;
