/**
 * Finds the active router of a redundancy group from captured hellos, and detects two active routers (split). A router
 * counts as gone after its hold time without a hello. The split is certain if a hello of one router arrives between two
 * hellos of the other within the hold time. The split is possible if the routers are heard at different places at about
 * the same time.
 */
import { endText } from "./lookup.ts";
import type { GatewayHello } from "./observation.ts";

export interface ActiveRouters {
  readonly last: GatewayHello;
  readonly actives: readonly GatewayHello[];
  readonly isSplit: "yes" | "no" | "unknown";
}

export function activeRouters(hellos: readonly GatewayHello[]): ActiveRouters | undefined {
  const active = hellos.filter(({ state }) => state === "active").toSorted(byTime);
  const last = active.at(-1);
  if (last === undefined) return undefined;
  const bySource = [...Map.groupBy(active, ({ source }) => source).entries()].toSorted(([a], [b]) => (a < b ? -1 : 1));
  const certain = new Set<string>();
  const possible = new Set<string>();
  const steppedDown = lastSteps(hellos);
  for (const [index, [first, own]] of bySource.entries())
    for (const [second, other] of bySource.slice(index + 1)) {
      if (isInterleaved(own, other) || isInterleaved(other, own))
        for (const source of [first, second]) certain.add(source);
      else if (isAboutTheSameTime(own, other, steppedDown)) for (const source of [first, second]) possible.add(source);
    }
  const lastOf = (sources: ReadonlySet<string>): readonly GatewayHello[] =>
    bySource.flatMap(([source, own]) => (sources.has(source) ? (own.at(-1) ?? []) : []));
  if (certain.size > 0) return { last, actives: lastOf(certain), isSplit: "yes" };
  if (possible.size > 0) return { last, actives: lastOf(possible), isSplit: "unknown" };
  return { last, actives: [last], isSplit: "no" };
}

function isInterleaved(own: readonly GatewayHello[], other: readonly GatewayHello[]): boolean {
  return own.some((hello, index) => {
    const next = own[index + 1];
    if (next === undefined || next.atMs - hello.atMs >= hello.holdMs) return false;
    const between = other[firstAfter(other, hello.atMs)];
    return between !== undefined && between.atMs < next.atMs;
  });
}

/**
 * Two routers heard at the same place one after the other are a normal takeover. A router that stepped down is ignored.
 */
function isAboutTheSameTime(
  own: readonly GatewayHello[],
  other: readonly GatewayHello[],
  steppedDown: ReadonlyMap<string, number>,
): boolean {
  const follows = (first: readonly GatewayHello[], second: readonly GatewayHello[]): boolean =>
    first.some((earlier) => {
      if ((steppedDown.get(earlier.source) ?? Number.NEGATIVE_INFINITY) >= earlier.atMs) return false;
      for (let index = firstAfter(second, earlier.atMs - 1); index < second.length; index += 1) {
        const later = second[index];
        if (later === undefined || later.atMs - earlier.atMs > earlier.holdMs) return false;
        if (endText(later.where) !== endText(earlier.where)) return true;
      }
      return false;
    });
  return follows(own, other) || follows(other, own);
}

function lastSteps(hellos: readonly GatewayHello[]): ReadonlyMap<string, number> {
  const last = new Map<string, number>();
  for (const { source, state, atMs } of hellos)
    if (state !== "active") last.set(source, Math.max(atMs, last.get(source) ?? Number.NEGATIVE_INFINITY));
  return last;
}

function firstAfter(hellos: readonly GatewayHello[], atMs: number): number {
  let [low, high] = [0, hellos.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((hellos[middle]?.atMs ?? Number.POSITIVE_INFINITY) > atMs) high = middle;
    else low = middle + 1;
  }
  return low;
}

const byTime = (left: GatewayHello, right: GatewayHello): number =>
  left.atMs - right.atMs || (left.source < right.source ? -1 : left.source > right.source ? 1 : 0);
