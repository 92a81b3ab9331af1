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
  readonly hasMigration?: true;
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
        ...(moves !== undefined && { hasMigration: true }),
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

/** Returns which share of a migration's data crosses a link from one of its ends. */
export function memoryShares(
  index: FabricIndex,
  { source, target }: Pick<Stream, "source" | "target">,
): (link: string, from: string) => number {
  const crossings = possibleCrossings(memoryPath(index, source, target));
  const shares = new Map(crossings.map(({ link, from, share }) => [keyOf(link, from), share]));
  return (link, from) => shares.get(keyOf(link, from)) ?? 0;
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
      const {
        ratio,
        bps,
        from,
        to,
        hasMigration = false,
      } = (aToB.ratio ?? 0) >= (bToA.ratio ?? 0) ? { ...aToB, from: a, to: b } : { ...bToA, from: b, to: a };
      return ratio === null || bps === null || ratio < busyRatio ? [] : [{ link, from, to, bps, ratio, hasMigration }];
    })
    .toSorted((one, other) => other.ratio - one.ratio);

const keyOf = (link: string, from: string): string => `${link}\u0000${from}`;

export function possibleCrossings(path: Path): readonly Crossing[] {
  if (path.kind === "open") return path.paths.flatMap((branch) => possibleCrossings(branch.path));
  return path.kind === "unknown" ? [] : path.legs.flatMap((leg) => leg.crossings);
}
