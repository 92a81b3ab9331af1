import type { MoveId } from "@trunkline/model";
import type { JournalMove } from "@trunkline/ports";

/**
 * Returns the finished moves that ran beside no other one. The others shared a link, so their rate does not show how
 * fast a host is.
 * @param planned the move that is being checked, which has sent nothing yet.
 */
export function loneMoves(moves: readonly JournalMove[], planned: MoveId): readonly JournalMove[] {
  const spans = moves
    .filter(({ request, state }) => request.id !== planned && state.phase !== "queued")
    .map((move) => ({ move, ...spanOf(move) }));
  return spans
    .filter((one) => !spans.some((other) => other !== one && other.fromMs < one.toMs && one.fromMs < other.toMs))
    .flatMap(({ move }) => (move.report === null ? [] : [move]));
}

/** The start of a running move is not stored, so the time of its request counts. */
function spanOf({ createdAt, changedAt, report }: JournalMove): { readonly fromMs: number; readonly toMs: number } {
  if (report === null) return { fromMs: Date.parse(createdAt), toMs: Infinity };
  const toMs = Date.parse(changedAt);
  return { fromMs: toMs - (report.measured?.moveMs ?? 0), toMs };
}
