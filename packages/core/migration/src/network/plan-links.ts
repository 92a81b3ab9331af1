/** Predicts the load of the links before, during and after one or several migrations. */
import { indexFabric, loadOverTime } from "@trunkline/fabric";
import type { Fabric, TimedMove } from "@trunkline/fabric";
import { fewerPoints } from "@trunkline/model";
import type { PlannedLink, PlannedMove, Prediction } from "@trunkline/model";

export type ScheduledMove = Pick<PlannedMove, "vm" | "name" | "target" | "predicted"> &
  Pick<TimedMove, "startMs" | "wave">;

interface LoadingMove extends Pick<TimedMove, "source" | "target" | "startMs" | "wave"> {
  readonly name: string;
  readonly predicted: Pick<Prediction, "bytes" | "totalMs">;
}

const limits = { chartedLinks: 2, pointsPerLink: 60 } as const;

/** Returns each direction of a link whose load changes, the busiest first. */
export function planLinks(fabric: Fabric, moves: readonly LoadingMove[]): readonly PlannedLink[] {
  const timed = moves.flatMap(
    ({ name, source, target, predicted: { bytes, totalMs }, startMs, wave }): readonly TimedMove[] =>
      bytes > 0 && totalMs > 0
        ? [{ endpoint: name, source, target, bytes, maxRateBps: (bytes * 8_000) / totalMs, startMs, wave }]
        : [],
  );
  if (timed.length === 0) return [];
  const links = loadOverTime(indexFabric(fabric), { moves: timed, threshold: Infinity, keepsPoints: true }).links.map(
    ({
      link,
      from,
      to,
      capacityBps,
      baseBps,
      peakBps,
      afterBps,
      isBaseUnknown,
      afterUnknown,
      points = [],
    }): PlannedLink => ({
      link,
      from,
      to,
      capacityBps: capacityBps ?? null,
      beforeBps: isBaseUnknown === true ? null : baseBps,
      peakBps,
      afterBps: isBaseUnknown === true || afterUnknown !== undefined ? null : afterBps,
      points: points.map((point) => (isBaseUnknown === true ? { ...point, otherBps: null } : point)),
    }),
  );
  const ratioOf = ({ peakBps, capacityBps }: PlannedLink): number => peakBps / (capacityBps ?? Infinity);
  const sorted = links.toSorted((one, other) => ratioOf(other) - ratioOf(one) || other.peakBps - one.peakBps);
  const charted = sorted
    .filter(({ points }) => points?.some(({ migrationsBps }) => migrationsBps > 0))
    .slice(0, limits.chartedLinks);
  return sorted.map((planned) => {
    const { points = [], ...link } = planned;
    return charted.includes(planned) ? { ...link, points: fewerPoints(points, limits.pointsPerLink) } : link;
  });
}

/** Lasting change of the traffic between the sites, on the links whose load is known. */
export function addedBetweenSitesBps(fabric: Fabric, links: readonly PlannedLink[]): number {
  const index = indexFabric(fabric);
  const changes = links
    .filter(({ link, from }) => index.linkFrom(link, from)?.isBetweenSites === true)
    .map(({ beforeBps, afterBps }) => (beforeBps === null || afterBps === null ? 0 : afterBps - beforeBps));
  return Math.round(changes.reduce((sum, bps) => sum + bps, 0));
}
