/**
 * Earlier states of the map, reconstructed from the history of migrations. Other changes, such as a VM that was stopped
 * and started on another host, are not included.
 */
import type { AnswerOf } from "@trunkline/api";
import type { CopyPoint, HostName, VmId, VmObservation } from "@trunkline/model";

export type MoveNow = AnswerOf<"moves.show">;

/** Milliseconds since 1970. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** Start and end of a finished migration. undefined: it never started. */
export function spanOf({ changedAt, report }: MoveNow): Span | undefined {
  const moveMs = report?.measured?.moveMs;
  const to = Date.parse(changedAt);
  return moveMs === undefined ? undefined : { from: to - moveMs, to };
}

export interface PastState {
  readonly vms: readonly VmObservation[];
  readonly moves: readonly MoveNow[];
}

/** @param past finished migrations, in any order. @param at milliseconds since 1970. */
export function stateAt(vms: readonly VmObservation[], past: readonly MoveNow[], at: number): PastState {
  const hostOf = new Map<VmId, HostName>();
  // At time `at`, a VM was on the source host of its next migration. This migration is applied last.
  const later = past
    .filter(({ changedAt, report }) => report?.outcome === "completed" && Date.parse(changedAt) > at)
    .toSorted((one, other) => Date.parse(other.changedAt) - Date.parse(one.changedAt));
  for (const { request } of later) hostOf.set(request.vm, request.source);
  return {
    vms: vms.map((vm) => ({ ...vm, host: hostOf.get(vm.id) ?? vm.host })),
    moves: past.flatMap((move) => {
      const span = spanOf(move);
      return span === undefined || at < span.from || at >= span.to ? [] : [underWay(move, at - span.from)];
    }),
  };
}

const bytesPerMiB = 2 ** 20;
const bitsPerByte = 8;

function underWay(move: MoveNow, elapsedMs: number): MoveNow {
  const { measured } = move.report ?? {};
  const total = move.request.memoryMiB * bytesPerMiB;
  const before: CopyPoint = { elapsedMs: 0, memoryRemainingBytes: total, memorySentBytes: 0, round: 1 };
  const { memoryRemainingBytes, memorySentBytes, round } =
    measured?.curve?.findLast((point) => point.elapsedMs <= elapsedMs) ?? before;
  const rateBps =
    measured?.bytesSent === undefined ? undefined : (measured.bytesSent * bitsPerByte * 1_000) / measured.moveMs;
  return {
    ...move,
    state: { phase: "copying", driver: move.request.driver, cancelRequested: false },
    progress: {
      elapsedMs,
      memoryTotalBytes: total,
      memoryRemainingBytes,
      memorySentBytes,
      round,
      rateBps,
    },
  };
}

/** Returns a time in the middle of the next or previous migration. */
export function neighbourMove(
  past: readonly MoveNow[],
  at: number,
  direction: "next" | "previous",
): number | undefined {
  const middles = past
    .flatMap((move) => spanOf(move) ?? [])
    .map(({ from, to }) => Math.round((from + to) / 2))
    .toSorted((one, other) => one - other);
  return direction === "next" ? middles.find((middle) => middle > at) : middles.findLast((middle) => middle < at);
}
