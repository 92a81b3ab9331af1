import type { CheckResult, MoveReport } from "@trunkline/model";
import type { JournalMove, Store } from "@trunkline/ports";
import type { MoveEnd } from "@trunkline/scheduler";
import { taskId } from "@trunkline/model";

/** @returns null while the move is unfinished or its result is unknown. */
export function endOf({ report, changedAt }: JournalMove): MoveEnd | null {
  if (report === null || report.outcome === "unsettled") return null;
  const { outcome, reached, evidence } = report;
  if (reached !== false) return { outcome, at: changedAt, why: reasonOf(report) };
  const finding = evidence.filter(({ rule }) => rule === "reached");
  return { outcome, at: changedAt, why: textOf(finding), isCutOff: true };
}

/** Like `endOf`, and names the user who cancelled this one migration of a group. */
export async function endWithSkip({ tasks }: Pick<Store, "tasks">, move: JournalMove): Promise<MoveEnd | null> {
  const end = endOf(move);
  if (end?.outcome !== "cancelled") return end;
  const [task] = await tasks.find([taskId("move", move.request.id)]);
  return { ...end, skippedBy: task?.cancelledBy ?? undefined };
}

function reasonOf({ checks, failure }: MoveReport): string | null {
  const blocks = checks.filter((check) => check.severity === "block");
  return blocks.length === 0 ? (failure?.message ?? null) : textOf(blocks);
}

const textOf = (checks: readonly CheckResult[]): string =>
  checks.map(({ message, fix }) => (fix === undefined ? message : `${message} (fix: ${fix})`)).join("; ");
