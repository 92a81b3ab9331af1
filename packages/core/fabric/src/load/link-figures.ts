/** The load of each link and direction on the map: that of `linkLoads`, and the traffic of running migrations. */
import { linkId } from "../migration-path.ts";
import { linkLoads } from "./link-load.ts";
import { memoryPath } from "../path/memory-path.ts";
import type { Crossing, Path } from "../traffic-path.ts";
import type { FabricIndex, Placement } from "../fabric-index.ts";

/** null: unknown. The ratio refers to the capacity of the link and can exceed 1. */
export interface OneDirection {
  readonly bps: number | null;
  readonly ratio: number | null;
  /** The part of `bps` that running migrations send. Absent: none uses the link. */
  readonly migrationsBps?: number;
  /** The migrations send more than the link's budget allows. */
  readonly isOverBudget?: true;
}

export interface LinkOnMap {
  readonly id: string;
  readonly a: string;
  readonly b: string;
  readonly isUp: boolean;
  readonly capacityBps: number | null;
  readonly aToB: OneDirection;
  readonly bToA: OneDirection;
}

export interface Stream {
  readonly source: string;
  readonly target: string;
  readonly rateBps: number;
}

export interface NetworkNow {
  /** VMs that are on another host than in the fabric, for example during a replay. */
  readonly placement: Placement;
  readonly streams: readonly Stream[];
}

interface RunningMove {
  readonly request: Pick<Stream, "source" | "target">;
  readonly progress: { readonly rateBps?: number | undefined } | null;
}

export const streamsOf = (moves: readonly RunningMove[]): readonly Stream[] =>
  moves.flatMap(({ request: { source, target }, progress }) =>
    progress?.rateBps === undefined ? [] : [{ source, target, rateBps: progress.rateBps }],
  );

/** A copy exceeds its limit for moments, because QEMU sends in bursts. */
const budgetTolerance = 1.25;

/** The share of the capacity that counts as a problem. Migrations within their budget give way to other traffic. */
export function troublingRatio({ bps, ratio, migrationsBps = 0, isOverBudget }: OneDirection): number | null {
  if (bps === null || ratio === null || bps === 0 || isOverBudget === true) return ratio;
  return (ratio * (bps - migrationsBps)) / bps;
}

export function linksOnMap(
  index: FabricIndex,
  { placement = new Map(), streams = [] }: Partial<NetworkNow> = {},
): readonly LinkOnMap[] {
  const arrived = [...placement].map(([endpoint, target]) => ({ endpoint, target }));
  const loads = new Map(linkLoads(index, { arrived }).links.map((load) => [keyOf(load.link, load.from), load]));
  const moved = new Map<string, number>();
  for (const { source, target, rateBps } of streams)
    for (const { link, from, share } of possibleCrossings(memoryPath(index, source, target)))
      moved.set(keyOf(link, from), (moved.get(keyOf(link, from)) ?? 0) + rateBps * share);
  return index.fabric.links.map((link): LinkOnMap => {
    const id = linkId(link);
    const oneWay = (from: string): OneDirection => {
      const [load, reported] = [loads.get(keyOf(id, from)), moved.get(keyOf(id, from))];
      const capacityBps = index.linkFrom(id, from)?.capacityBps;
      // Migrations report their rates at different moments, so the sum can exceed the capacity while their shares change.
      const moves = reported && Math.min(reported, capacityBps ?? Infinity);
      const others = load?.isBaseUnknown === true ? undefined : load?.afterBps;
      const bps =
        others === undefined
          ? (moves ?? null)
          : Math.max(others, Math.min(others + (moves ?? 0), capacityBps ?? Infinity));
      return {
        bps,
        ratio: bps === null || capacityBps === undefined ? null : bps / capacityBps,
        ...(moves !== undefined && { migrationsBps: (bps ?? 0) - (others ?? 0) }),
        ...((moves ?? 0) > budgetTolerance * (link.moveBudget?.rateBps ?? Infinity) && { isOverBudget: true }),
      };
    };
    return {
      id,
      a: link.a.device,
      b: link.b.device,
      isUp: link.isUp !== false,
      capacityBps: link.capacityBps ?? null,
      aToB: oneWay(link.a.device),
      bToA: oneWay(link.b.device),
    };
  });
}

export interface BusyLink {
  readonly link: string;
  readonly from: string;
  readonly to: string;
  readonly bps: number;
  readonly ratio: number;
  readonly hasMigration: boolean;
}

/** Share of its capacity from which a link is busy. Load bars change their colour at the same value. */
const busyRatio = 0.75;

/** Returns the fuller direction of each busy link, the fullest first. */
export const busyLinks = (links: Iterable<LinkOnMap>): readonly BusyLink[] =>
  [...links]
    .flatMap(({ id: link, a, b, aToB, bToA }) => {
      const isFromA = (troublingRatio(aToB) ?? 0) >= (troublingRatio(bToA) ?? 0);
      const [direction, from, to] = isFromA ? ([aToB, a, b] as const) : ([bToA, b, a] as const);
      const { ratio, bps, migrationsBps } = direction;
      if (ratio === null || bps === null || (troublingRatio(direction) ?? 0) < busyRatio) return [];
      return [{ link, from, to, bps, ratio, hasMigration: migrationsBps !== undefined }];
    })
    .toSorted((one, other) => other.ratio - one.ratio);

const keyOf = (link: string, from: string): string => `${link}\u0000${from}`;

export function possibleCrossings(path: Path): readonly Crossing[] {
  if (path.kind === "open") return path.paths.flatMap((branch) => possibleCrossings(branch.path));
  return path.kind === "unknown" ? [] : path.legs.flatMap((leg) => leg.crossings);
}
