/**
 * Decides which of several controllers with different stores leads their hosts. Pure.
 *
 * DUTIES OF THE CALLER
 * In each round, write the own mark with a higher counter to each host, and only then read the other marks there.
 *
 * INVARIANTS
 * - A controller begins to lead only if it has written its claim and then found no other claim and no leader. So of two
 *   controllers that claim a host together, at least one finds the other.
 * - A mark ends only if a host that answers shows no renewal for `endMs` of the reader's own time. A host that has
 *   failed ends no mark.
 */
import { markKeyOf } from "@trunkline/model";
import type { ControllerMark, HostName, OtherMark } from "@trunkline/model";

export const markLimits = {
  renewMs: 10_000,
  /** A leader that has renewed no mark for this time must claim again. Well below `endMs`. */
  leadMs: 30_000,
  /** Exceeds a restart of the controller, and a change of the leader among controllers that share a database. */
  endMs: 60_000,
  /** The time that a mark reports is older than the reader's by up to a round and its answers. */
  seniorMs: 20_000,
} as const;

interface MarkOnHost {
  /** At the first reading of this process. */
  readonly firstCounter: number | undefined;
  readonly counter: number;
  /** Since when the host answers without a renewal. Undefined: it did not answer in the last round. */
  readonly quietSinceMs: number | undefined;
  readonly isPresent: boolean;
}

export interface WatchedMark {
  /** The newest renewal on any host. */
  readonly mark: ControllerMark;
  readonly hosts: ReadonlyMap<HostName, MarkOnHost>;
  /** The reader has seen the controller lead, so a stop may be the beginning of its restart. */
  readonly hasLed: boolean;
  readonly hasEnded: boolean;
}

/** The other marks on each host of the inventory. Undefined: the host gave no answer. */
export type MarkReadings = ReadonlyMap<HostName, readonly ControllerMark[] | undefined>;

/** Returns what an earlier process of the reader knew. Each of these marks counts until a host ends it. */
export const watchedFrom = (stored: readonly OtherMark[]): readonly WatchedMark[] =>
  [...Map.groupBy(stored, ({ mark }) => markKeyOf(mark)).values()].flatMap((own) => {
    const { mark } = own[0] ?? {};
    if (mark === undefined) return [];
    const onHost = { firstCounter: undefined, counter: mark.counter, quietSinceMs: undefined, isPresent: true };
    return [{ mark, hosts: new Map(own.map(({ host }) => [host, onHost])), hasLed: true, hasEnded: false }];
  });

export function watchedAfter(
  before: readonly WatchedMark[],
  readings: MarkReadings,
  nowMs: number,
): readonly WatchedMark[] {
  const known = new Map(before.map((one) => [markKeyOf(one.mark), one]));
  for (const mark of [...readings.values()].flatMap((marks) => marks ?? []))
    if (!known.has(markKeyOf(mark)))
      known.set(markKeyOf(mark), { mark, hosts: new Map(), hasLed: false, hasEnded: false });
  const after = [...known.values()].map((watched) => withReadings(watched, readings, nowMs));
  // An ended mark stays known while a host may still have it, so that it does not count as new.
  return after.filter(({ hosts, hasEnded }) => [...hosts.values()].some(({ isPresent }) => isPresent || !hasEnded));
}

function withReadings(before: WatchedMark, readings: MarkReadings, nowMs: number): WatchedMark {
  const key = markKeyOf(before.mark);
  const hosts = new Map<HostName, MarkOnHost>();
  let { mark } = before;
  for (const [host, marks] of readings) {
    const [last, found] = [before.hosts.get(host), marks?.find((one) => markKeyOf(one) === key)];
    if (found !== undefined && found.counter > mark.counter) mark = found;
    if (found !== undefined && found.counter !== last?.counter) {
      const { counter } = found;
      hosts.set(host, { firstCounter: last?.firstCounter ?? counter, counter, quietSinceMs: nowMs, isPresent: true });
    } else if (last !== undefined && marks === undefined) hosts.set(host, { ...last, quietSinceMs: undefined });
    // A mark that a boot has erased may be renewed in the next moment, so it ends like one that stands still.
    else if (last !== undefined)
      hosts.set(host, { ...last, quietSinceMs: last.quietSinceMs ?? nowMs, isPresent: found !== undefined });
  }
  // A host that has missed more than the last round says nothing: the other controller may no longer reach it.
  const isQuiet = ({ counter, quietSinceMs = nowMs }: MarkOnHost): boolean =>
    counter >= mark.counter - 1 && nowMs - quietSinceMs >= markLimits.endMs;
  const hasEnded = (before.hasEnded && mark === before.mark) || [...hosts.values()].some(isQuiet);
  const hasLed = mark.role === "leads" || (mark.role === "stopped" && before.hasLed);
  return { mark, hosts, hasLed, hasEnded };
}

/** The largest number of renewals that the reader has seen on one host. */
export const renewalsOf = ({ hosts }: WatchedMark): number =>
  Math.max(0, ...[...hosts.values()].map(({ counter, firstCounter = counter }) => counter - firstCounter));

/**
 * True for the mark of an earlier process of the reader's store, which has lost the store's lease. That process may
 * still complete one round. If it continues, it runs on a clone of the store's machine.
 */
export const isInherited = (watched: WatchedMark, own: ControllerMark): boolean =>
  watched.mark.store === own.store && renewalsOf(watched) < 2;

export interface MarkStep {
  readonly role: ControllerMark["role"];
  /** The controller that keeps this one from leading. */
  readonly rival?: WatchedMark;
}

/** @param own the mark that was written before the readings. */
export function nextMarkStep(own: ControllerMark, watched: readonly WatchedMark[]): MarkStep {
  const live = watched.filter((one) => !one.hasEnded && !isInherited(one, own));
  const leaders = live.filter(({ hasLed }) => hasLed);
  if (own.role === "leads") {
    // Two leaders meet if a host gets into both inventories, or if a network is repaired. Without a clear first one, both
    // claim again.
    const rival = leaders.find(({ mark }) => own.ledMs <= mark.ledMs + markLimits.seniorMs);
    return rival === undefined ? { role: "leads" } : { role: "claims", rival };
  }
  const claims = live.filter(({ mark }) => mark.role === "claims");
  const first = leaders[0] ?? claims.find(({ mark }) => markKeyOf(mark) < markKeyOf(own));
  if (first !== undefined) return { role: "waits", rival: first };
  // The other controller may not have seen this claim. Its next mark shows whether it leads or waits.
  if (claims[0] !== undefined) return { role: "claims", rival: claims[0] };
  return { role: own.role === "claims" ? "leads" : "claims" };
}
