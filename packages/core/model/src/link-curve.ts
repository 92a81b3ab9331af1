/** Calculations on the load of a link over time. */
import type { LinkCurve, LinkPoint } from "./records/traffic.ts";

/** A lower bound if the other traffic is not measured. */
export const totalBpsOf = ({ otherBps, migrationsBps }: LinkPoint): number => (otherBps ?? 0) + migrationsBps;

export const peakPointOf = (points: readonly LinkPoint[]): LinkPoint | undefined =>
  points.reduce<LinkPoint | undefined>(
    (peak, point) => (peak === undefined || totalBpsOf(point) > totalBpsOf(peak) ? point : peak),
    undefined,
  );

export const migratedBytesOf = (points: readonly LinkPoint[]): number =>
  Math.round(
    points.reduce((sum, { fromMs, toMs, migrationsBps }) => sum + (migrationsBps * (toMs - fromMs)) / 8_000, 0),
  );

/** Joins neighbours until about `most` points remain. Each joined point has the mean rates. Gaps stay. */
export function fewerPoints(points: readonly LinkPoint[], most: number): readonly LinkPoint[] {
  if (points.length <= most) return points;
  const stepMs = ((points.at(-1)?.toMs ?? 0) - (points[0]?.fromMs ?? 0)) / most;
  const fewer: LinkPoint[] = [];
  for (const point of points) {
    const last = fewer.at(-1);
    const isJoined =
      last?.toMs === point.fromMs &&
      last.toMs - last.fromMs < stepMs &&
      (last.otherBps === null) === (point.otherBps === null);
    if (isJoined) fewer[fewer.length - 1] = joined(last, point);
    else fewer.push(point);
  }
  return fewer;
}

function joined(first: LinkPoint, second: LinkPoint): LinkPoint {
  const share = (first.toMs - first.fromMs) / Math.max(1, second.toMs - first.fromMs);
  const mean = (one: number, other: number): number => Math.round(one * share + other * (1 - share));
  return {
    fromMs: first.fromMs,
    toMs: second.toMs,
    otherBps: first.otherBps === null ? null : mean(first.otherBps, second.otherBps ?? 0),
    migrationsBps: mean(first.migrationsBps, second.migrationsBps),
  };
}

/** Returns one curve for each direction, the fullest first. Of points that overlap, the earlier one counts. */
export function mergedCurves(curves: readonly LinkCurve[]): readonly LinkCurve[] {
  const merged = [...Map.groupBy(curves, ({ link, from }) => `${link} ${from}`).values()].flatMap((same) => {
    const points: LinkPoint[] = [];
    for (const point of same.flatMap((curve) => curve.points).toSorted((one, other) => one.fromMs - other.fromMs)) {
      const fromMs = Math.max(point.fromMs, points.at(-1)?.toMs ?? -Infinity);
      if (fromMs < point.toMs) points.push({ ...point, fromMs });
    }
    return same.slice(-1).map((curve) => ({ ...curve, points }));
  });
  const fullnessOf = ({ points, capacityBps }: LinkCurve): number =>
    points.reduce((most, point) => Math.max(most, totalBpsOf(point)), 0) / (capacityBps ?? Number.MAX_SAFE_INTEGER);
  return merged.toSorted((one, other) => fullnessOf(other) - fullnessOf(one));
}
