/** Errors of the predictions for finished moves. They are relative to the measured value, except for the downtime. */
import type { Accuracy, ErrorSpread, Prediction } from "@trunkline/model";

export interface PredictedMove {
  readonly predicted: Pick<Prediction, "totalMs" | "downtimeMs" | "bytes" | "converges" | "ranges" | "verdict">;
  /** Measured values. null: the copy did not end and was cancelled. */
  readonly measured: { readonly totalMs: number; readonly downtimeMs: number; readonly bytes: number } | null;
}

export function accuracyOf(moves: readonly PredictedMove[]): Accuracy {
  const ended = moves.flatMap(({ predicted, measured }) =>
    measured === null || !predicted.converges ? [] : [{ predicted, measured }],
  );
  // The move of a stopped VM sends no bytes, and an error relative to zero is not a number.
  const shares = (figure: "totalMs" | "bytes"): ErrorSpread | null =>
    spread(
      ended
        .filter(({ measured }) => measured[figure] > 0)
        .map(({ predicted, measured }) => Math.abs(predicted[figure] - measured[figure]) / measured[figure]),
    );
  const ranged = ended.flatMap(({ predicted: { ranges }, measured: { totalMs } }) =>
    ranges === undefined ? [] : [totalMs >= ranges.totalMs.low && totalMs <= ranges.totalMs.high],
  );
  const right = moves.map(({ predicted, measured }) => predicted.converges === (measured !== null));
  return {
    moves: moves.length,
    total: shares("totalMs"),
    bytes: shares("bytes"),
    downtimeMs: spread(ended.map(({ predicted, measured }) => Math.abs(predicted.downtimeMs - measured.downtimeMs))),
    withinRange: shareOf(ranged),
    endForetold: shareOf(right),
    uncertain: shareOf(moves.map(({ predicted }) => predicted.verdict === "uncertain")),
  };
}

const spread = (values: readonly number[]): ErrorSpread | null =>
  values.length === 0 ? null : { median: quantile(values, 0.5), p90: quantile(values, 0.9) };

const shareOf = (answers: readonly boolean[]): number | null =>
  answers.length === 0 ? null : answers.filter(Boolean).length / answers.length;

/** Interpolates between neighbouring values (type 7 of Hyndman and Fan 1996). */
function quantile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  const place = (sorted.length - 1) * share;
  const below = sorted[Math.floor(place)] ?? Number.NaN;
  const above = sorted[Math.ceil(place)] ?? Number.NaN;
  return below + (above - below) * (place - Math.floor(place));
}
