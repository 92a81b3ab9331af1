import { canBeAccepted } from "@trunkline/migration";
import { networkFacts, unknownsOf } from "@trunkline/model";
import type { CheckResult, MovePreview, Severity, Unknown } from "@trunkline/model";
import { plural } from "../show/units.ts";
import { shortCheck } from "../show/short-text.ts";
import { groupWarnings } from "./group-warnings.ts";

export const obstacleOf = ({ checks, failure }: MovePreview): string | undefined =>
  checks.find(({ severity }) => severity === "block")?.message ?? failure?.message;

/** True if the user cannot override the checks that block this host. */
export const isOutOfReach = ({ checks, failure }: MovePreview): boolean => {
  const blocks = checks.filter(({ severity }) => severity === "block");
  return blocks.length === 0 ? failure !== null : blocks.some(({ rule }) => !canBeAccepted(rule));
};

/** The warnings and unknown results that no tile sums up. */
export function otherWarnings(report: MovePreview): readonly CheckResult[] {
  const covered = new Set(networkFacts(report).flatMap(({ covers }) => covers));
  return report.checks.filter(
    (check) => (check.severity === "warn" || check.severity === "unknown") && !covered.has(check),
  );
}

/** The most important result for a target, short enough for a table cell. */
export function verdictOf(report: MovePreview): { readonly severity: Severity; readonly text: string } {
  const [vlan, , gateway] = networkFacts(report);
  const block = report.checks.find(({ severity }) => severity === "block");
  const obstacle =
    vlan.severity === "block" ? vlan.figure : block === undefined ? obstacleOf(report) : shortCheck(block);
  if (obstacle !== undefined) return { severity: "block", text: obstacle };
  const others = otherWarnings(report);
  const count = groupWarnings(others.filter(({ severity }) => severity === "warn")).length;
  const warnings = [
    ...(gateway.severity === "warn" ? [gateway.figure] : []),
    ...(count > 0 ? [plural(count, "warning")] : []),
  ];
  const text = [...warnings, ...unknownLabels(unknownsOf([report]))].join(", ");
  if (warnings.length > 0) return { severity: "warn", text };
  return others.length > 0
    ? { severity: "unknown", text: text || "not all checked" }
    : { severity: "pass", text: "compatible" };
}

export function headlineOf(report: MovePreview): string {
  const { severity, text } = verdictOf(report);
  if (severity === "block") return `Not possible: ${text}.`;
  if (report.predicted?.converges === false) return "Possible, but the copy would not finish.";
  if (unknownLabels(unknownsOf([report])).length > 0 || severity === "unknown")
    return "Possible, but not everything could be checked.";
  if (severity === "pass") return `Ready to migrate to ${report.target}.`;
  const [vlan, , gateway] = networkFacts(report);
  return gateway.covers.length > 0 && vlan.severity === "pass"
    ? "Possible, but its traffic takes a longer path."
    : "Possible, with warnings.";
}

/** Names what is unknown about reachability and data, short enough for a table cell. */
export const unknownLabels = (unknowns: readonly Unknown[] = []): readonly string[] =>
  unknowns.flatMap(({ topic }) => (topic === "other" ? [] : [`${topic} unknown`]));
