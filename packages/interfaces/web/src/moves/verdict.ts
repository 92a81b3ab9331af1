import { canBeAccepted } from "@trunkline/migration";
import { unknownsOf } from "@trunkline/model";
import type { MovePreview, Unknown } from "@trunkline/model";
import { plural } from "../show/units.ts";

export const obstacleOf = ({ checks, failure }: MovePreview): string | undefined =>
  checks.find(({ severity }) => severity === "block")?.message ?? failure?.message;

/** True if the user cannot override the checks that block this host. */
export const isOutOfReach = ({ checks, failure }: MovePreview): boolean => {
  const blocks = checks.filter(({ severity }) => severity === "block");
  return blocks.length === 0 ? failure !== null : blocks.some(({ rule }) => !canBeAccepted(rule));
};

export function verdictOf(report: MovePreview): string {
  const obstacle = obstacleOf(report);
  if (obstacle !== undefined) return obstacle;
  const warnings = report.checks.filter(({ severity }) => severity === "warn").length;
  const counted = warnings === 0 ? [] : [plural(warnings, "warning")];
  return ["Compatible", ...counted, ...unknownLabels(unknownsOf([report]))].join(", ");
}

/** Names what is unknown about reachability and data, short enough for a table cell. */
export const unknownLabels = (unknowns: readonly Unknown[] = []): readonly string[] =>
  unknowns.flatMap(({ topic }) => (topic === "other" ? [] : [`${topic} unknown`]));
