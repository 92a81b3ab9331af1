/** Turns records of the journal into the figures from which predictions learn. */
import type { FinishedMove } from "@trunkline/migration";
import type { HostName, MoveRequest } from "@trunkline/model";
import type { JournalMove } from "@trunkline/ports";

const limits = {
  historyMoves: 5,
  /** Finished moves between two hosts, of any VM, from which their pace is estimated. */
  paceMoves: 20,
} as const;

export const historyOf = (moves: readonly FinishedMove[]): readonly FinishedMove[] =>
  moves.slice(0, limits.historyMoves);

export const recentOf = (moves: readonly FinishedMove[]): readonly FinishedMove[] => moves.slice(0, limits.paceMoves);

/** Returns the wanted moves, each with the mean number of moves that ran at the same time. */
export function finishedBeside(
  moves: readonly JournalMove[],
  isWanted: (move: JournalMove) => boolean,
): readonly FinishedMove[] {
  const spans = moves.filter(({ state }) => state.phase !== "queued").map((move) => ({ move, ...spanOf(move) }));
  return spans
    .filter(({ move }) => isWanted(move))
    .flatMap(({ move, fromMs, toMs }) => {
      const sharedMs = spans.reduce(
        (sum, other) => sum + Math.max(0, Math.min(toMs, other.toMs) - Math.max(fromMs, other.fromMs)),
        0,
      );
      return finished(move).map((one) => ({ ...one, sharedBy: Math.max(1, sharedMs / Math.max(1, toMs - fromMs)) }));
    });
}

/** The start of a running move is not stored, so the time of its request counts. */
function spanOf({ createdAt, changedAt, report }: JournalMove): { readonly fromMs: number; readonly toMs: number } {
  if (report === null) return { fromMs: Date.parse(createdAt), toMs: Infinity };
  const toMs = Date.parse(changedAt);
  return { fromMs: toMs - (report.measured?.moveMs ?? 0), toMs };
}

export function isSamePath({ request }: JournalMove, wanted: MoveRequest): boolean {
  const pair = new Set<string>([wanted.source, wanted.target]);
  return pair.has(request.source) && pair.has(request.target);
}

/** @param runsOn the VM's current host, which shows whether the QEMU process of this move still runs. */
export function finished({ request, report }: JournalMove, runsOn?: HostName): readonly FinishedMove[] {
  const measured = report?.measured;
  if (report?.outcome !== "completed" || measured?.bytesSent === undefined || measured.downtimeMs === undefined)
    return [];
  const { bytesSent, downtimeMs, moveMs, rounds, phases, copy } = measured;
  const waitedMs = request.plan?.portWaitMs ?? 0;
  return [
    {
      bytesSent,
      downtimeMs,
      totalMs: moveMs - waitedMs,
      rounds: rounds ?? 1,
      phases: waitedMs === 0 ? phases : { ...phases, preparing: (phases["preparing"] ?? waitedMs) - waitedMs },
      ...rateBoundOf(request),
      ...(request.plan?.downtimeRises === false ? { maxDowntimeMs: request.plan.maxDowntimeMs } : {}),
      isLatest: request.target === runsOn,
      copy,
      memoryMiB: request.memoryMiB,
      connections: request.plan?.connections,
      isRelayed: request.plan?.transport === "relay",
    },
  ];
}

export function rateBoundOf({ plan, maxRateBps }: MoveRequest): Pick<FinishedMove, "maxRateBps"> {
  const bps = plan?.rateBps ?? maxRateBps;
  return bps === undefined ? {} : { maxRateBps: bps };
}
