/**
 * Searches all stored events by time, severity, object and words. Words match only the values of an event, not the
 * names of its fields.
 */
import { setImmediate as turn } from "node:timers/promises";
import { severityOfEvent } from "@trunkline/model";
import type { ClusterEvent, EventSeverity, LoggedEvent } from "@trunkline/model";
import type { EventLog } from "@trunkline/ports";

const limits = {
  /** Maximum number of events per search, and batch size. Other requests run between the batches. */
  eventsSearched: 20_000,
  eventsSearchedAtOnce: 500,
  /** Tolerance for events that are out of order after a clock correction. */
  eventsOutOfOrderMs: 60_000,
} as const;

export interface EventFilter {
  readonly severity?: EventSeverity;
  readonly about?: string;
  /** All words must match. Case is ignored. */
  readonly words?: string;
  /** ISO 8601 with any offset. Includes events at `since` and excludes events at `until`. */
  readonly since?: string;
  readonly until?: string;
}

export interface FoundEvents {
  readonly events: readonly LoggedEvent[];
  /** Events before this number were not searched. Null if the search is complete. */
  readonly before: number | null;
}

export async function findEvents(
  log: EventLog,
  filter: EventFilter,
  { before, limit }: { readonly before: number | undefined; readonly limit: number },
): Promise<FoundEvents> {
  const { oldest, newest } = await log.range();
  if (oldest === 0) return { events: [], before: null };
  const sinceMs = filter.since === undefined ? Number.NEGATIVE_INFINITY : Date.parse(filter.since);
  const untilMs = filter.until === undefined ? Number.POSITIVE_INFINITY : Date.parse(filter.until);
  const matches = matcherOf(filter);
  const events: LoggedEvent[] = [];
  let end = before === undefined ? newest : Math.min(newest, before - 1);
  for (let scanned = 0; end >= oldest && scanned < limits.eventsSearched;) {
    const start = Math.max(oldest - 1, end - limits.eventsSearchedAtOnce);
    const batch = (await log.since(start, end - start)).toReversed();
    for (const event of batch) {
      end = event.sequence - 1;
      const atMs = Date.parse(event.at);
      if (atMs < sinceMs - limits.eventsOutOfOrderMs) return { events, before: null };
      if (atMs >= sinceMs && atMs < untilMs && matches(event.event)) events.push(event);
      if (events.length === limit) return { events, before: end >= oldest ? end + 1 : null };
    }
    if (batch.length === 0) end = start;
    scanned += batch.length;
    // Lets other requests run, because a search of a long log takes time.
    await turn();
  }
  return { events, before: end >= oldest ? end + 1 : null };
}

function matcherOf({ severity, about, words = "" }: EventFilter): (event: ClusterEvent) => boolean {
  const wanted = words
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== "");
  const object = about?.toLowerCase();
  return (event) => {
    if (severity !== undefined && severityOfEvent(event) !== severity) return false;
    if (object === undefined && wanted.length === 0) return true;
    const values = [...valuesOf(event)];
    if (object !== undefined && !values.includes(object)) return false;
    return wanted.every((word) => values.some((value) => value.includes(word)));
  };
}

export function* valuesOf(value: unknown): Iterable<string> {
  if (typeof value === "string") yield value.toLowerCase();
  else if (typeof value === "object" && value !== null) for (const each of Object.values(value)) yield* valuesOf(each);
}
