/**
 * Calculates the rate of each concurrent move after every stream has a path: weighted max-min over the bandwidth that
 * flows leave. The limit of a move applies to all its streams together. The budget of a link applies to all moves in
 * one direction.
 */
import type { LinkTable } from "./link-table.ts";
import { maxMin, stoppedByCap, stoppedByNothing } from "./max-min.ts";
import type { FairFlow } from "./max-min.ts";
import type { MoveBandwidths } from "./move-room.ts";
import type { RoutedMove } from "./move-streams.ts";

/** The limiting factor of a move or flow. "cap" is the requested maximum. */
export type LimitedBy = `link:${string}` | `budget:${string}` | "cap" | "shares" | "window" | "nothing";

export interface StreamRate {
  readonly bps: number;
  readonly limitedBy: LimitedBy;
}

export interface RoutedStream {
  readonly move: RoutedMove & { readonly kind: "laid" };
  readonly path: readonly number[];
}

interface Resource {
  readonly bps: number;
  readonly limitedBy: LimitedBy;
}

/** @returns rates in the order of the streams. Streams with the same `move` object belong together. */
export function streamRates(
  table: LinkTable,
  roomOf: MoveBandwidths,
  streams: readonly RoutedStream[],
): readonly StreamRate[] {
  const problem = new Resources(table, roomOf);
  const flows = streams.map((stream) => problem.flowOf(stream));
  const resources = problem.resources;
  const { ratesBps, stoppedBy } = maxMin(
    flows,
    resources.map(({ bps }) => bps),
  );
  return streams.map((_, at) => {
    const by = stoppedBy[at] ?? stoppedByNothing;
    const limitedBy =
      by === stoppedByCap ? "window" : by === stoppedByNothing ? "nothing" : (resources[by]?.limitedBy ?? "nothing");
    return { bps: ratesBps[at] ?? 0, limitedBy };
  });
}

class Resources {
  readonly resources: Resource[] = [];
  readonly #table: LinkTable;
  readonly #roomOf: MoveBandwidths;
  readonly #byDirection = new Map<number, number>();
  readonly #byBudget = new Map<number, number>();
  readonly #byMove = new Map<RoutedMove, number>();

  constructor(table: LinkTable, roomOf: MoveBandwidths) {
    this.#table = table;
    this.#roomOf = roomOf;
  }

  flowOf({ move, path }: RoutedStream): FairFlow {
    const crossed: number[] = [];
    for (const direction of path) {
      const { link = "", moveBudgetBps } = this.#table.directions[direction] ?? {};
      crossed.push(numbered(this.#byDirection, direction, this.resources, () => this.#linkResource(direction, link)));
      if (moveBudgetBps === undefined) continue;
      const budget: Resource = { bps: moveBudgetBps, limitedBy: `budget:${link}` };
      crossed.push(numbered(this.#byBudget, direction, this.resources, () => budget));
    }
    const { maxRateBps } = move.move;
    if (maxRateBps !== undefined) {
      const own: Resource = { bps: maxRateBps, limitedBy: "cap" };
      crossed.push(numbered(this.#byMove, move, this.resources, () => own));
    }
    return {
      ...crossingsOf(crossed),
      weight: move.move.weight ?? 1,
      capBps: move.windowBps,
    };
  }

  #linkResource(direction: number, link: string): Resource {
    const { bps, by } = this.#roomOf(direction);
    return { bps, limitedBy: by === "shares" ? by : `link:${link}` };
  }
}

function crossingsOf(crossed: readonly number[]): Pick<FairFlow, "path" | "shares"> {
  const times = new Map<number, number>();
  for (const resource of crossed) times.set(resource, (times.get(resource) ?? 0) + 1);
  const path = [...times.keys()];
  return times.size === crossed.length ? { path } : { path, shares: [...times.values()] };
}

function numbered<Key>(numbers: Map<Key, number>, key: Key, resources: Resource[], make: () => Resource): number {
  const known = numbers.get(key);
  if (known !== undefined) return known;
  const made = resources.push(make()) - 1;
  numbers.set(key, made);
  return made;
}

/**
 * Returns the streams with uncertain rates and the reasons: streams over a link with unknown capacity, and all streams
 * that share a link with them.
 */
export function uncertainStreams(
  table: LinkTable,
  roomOf: MoveBandwidths,
  streams: readonly RoutedStream[],
): ReadonlyMap<RoutedStream, readonly string[]> {
  const uncertainties = new Map<RoutedStream, readonly string[]>();
  const byDirection = new Map<number, RoutedStream[]>();
  for (const stream of streams)
    for (const direction of stream.path) {
      const sharing = byDirection.get(direction) ?? [];
      byDirection.set(direction, sharing);
      sharing.push(stream);
      const { link, from, to } = table.directions[direction] ?? { link: "", from: "", to: "" };
      if (uncertainties.has(stream) || roomOf(direction).isCapacityKnown) continue;
      uncertainties.set(stream, [`the capacity of ${link} from ${from} to ${to} is unknown`]);
    }
  // Iterating over a Map includes entries that are added during the loop.
  for (const [stream, why] of uncertainties)
    for (const direction of stream.path)
      for (const other of byDirection.get(direction) ?? [])
        if (!uncertainties.has(other)) uncertainties.set(other, why);
  return uncertainties;
}
