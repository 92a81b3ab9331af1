/** The load of each link and direction on the map: that of `linkLoads`, and the traffic of running migrations. */
import { linkId, linkLoads, memoryPath } from "@trunkline/fabric";
import type { Crossing, FabricIndex, Placement, Path } from "@trunkline/fabric";

/** null: unknown. The ratio refers to the capacity of the link and can exceed 1. */
export interface OneDirection {
  readonly bps: number | null;
  readonly ratio: number | null;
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
  /** False during a replay, whose migrations are not in the port counters. */
  readonly isNow: boolean;
}

export const hasFlows = (index: FabricIndex): boolean => index.fabric.flows.length > 0;

export const measuredLinks = (index: FabricIndex): number =>
  index.fabric.links.filter(({ measured }) => measured !== undefined).length;

export function linksOnMap(index: FabricIndex, { placement, streams, isNow }: NetworkNow): readonly LinkOnMap[] {
  const arrived = [...placement].map(([endpoint, target]) => ({ endpoint, target }));
  const loads = new Map(linkLoads(index, { arrived }).links.map((load) => [keyOf(load.link, load.from), load]));
  const moved = new Map<string, number>();
  for (const { source, target, rateBps } of streams)
    for (const { link, from, share } of crossingsOf(memoryPath(index, source, target)))
      moved.set(keyOf(link, from), (moved.get(keyOf(link, from)) ?? 0) + rateBps * share);
  return index.fabric.links.map((link): LinkOnMap => {
    const id = linkId(link);
    const oneWay = (from: string): OneDirection => {
      const [load, reported] = [loads.get(keyOf(id, from)), moved.get(keyOf(id, from))];
      const capacityBps = index.linkFrom(id, from)?.capacityBps;
      // Migrations report their rates at different moments, so the sum can exceed the capacity while their shares change.
      const moves = reported && Math.min(reported, capacityBps ?? Infinity);
      const others = load?.isBaseUnknown === true ? undefined : load?.afterBps;
      // The counters include a running migration, unless it has just started.
      const isCounted = isNow && link.measured !== undefined;
      const bps =
        others === undefined ? (moves ?? null) : isCounted ? Math.max(others, moves ?? 0) : others + (moves ?? 0);
      return { bps, ratio: bps === null || capacityBps === undefined ? null : bps / capacityBps };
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

const keyOf = (link: string, from: string): string => `${link}\u0000${from}`;

export function crossingsOf(path: Path): readonly Crossing[] {
  if (path.kind === "open") return path.paths.flatMap((branch) => crossingsOf(branch.path));
  return path.kind === "unknown" ? [] : path.legs.flatMap((leg) => leg.crossings);
}
