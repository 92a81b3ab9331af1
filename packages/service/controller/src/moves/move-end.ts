import type { CheckResult, MoveReport } from "@trunkline/model";
import type { JournalMove } from "@trunkline/ports";
import type { MoveEnd } from "@trunkline/scheduler";

/** @returns null while the move is unfinished or its result is unknown. */
export function endOf({ report, changedAt }: JournalMove): MoveEnd | null {
  if (report === null || report.outcome === "unsettled") return null;
  const { outcome, reached, evidence } = report;
  if (reached !== false) return { outcome, at: changedAt, why: reasonOf(report) };
  const finding = evidence.filter(({ rule }) => rule === "reached");
  return { outcome, at: changedAt, why: textOf(finding), isCutOff: true };
}

function reasonOf({ checks, failure }: MoveReport): string | null {
  const blocks = checks.filter((check) => check.severity === "block");
  return blocks.length === 0 ? (failure?.message ?? null) : textOf(blocks);
}

const textOf = (checks: readonly CheckResult[]): string =>
  checks.map(({ message, fix }) => (fix === undefined ? message : `${message} (fix: ${fix})`)).join("; ");
