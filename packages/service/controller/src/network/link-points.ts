/** Divides the counters of one direction of a link into migrations and other traffic. Pure. */
import type { LinkPoint } from "@trunkline/model";
import { rateOf, wireRatio } from "./migration-traffic.ts";
import type { LinkStream } from "./migration-traffic.ts";

/** Length of a point while a migration runs. */
export const copyStepMs = 2_000;

export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface Reading extends Span {
  readonly bps: number;
}

export interface DirectionFacts {
  /** Oldest first, without overlaps. */
  readonly readings: readonly Reading[];
  readonly streams: readonly LinkStream[];
  /** The times in which migrations used the link in either direction, so that both have the same points. */
  readonly copies: readonly Span[];
  readonly capacityBps: number | undefined;
}

const overlaps = (one: Span, other: Span): boolean => one.fromMs < other.toMs && one.toMs > other.fromMs;

/** Returns the points that overlap `wanted`. A time with neither a reading nor a migration has no point. */
export function linkPoints(
  { readings, streams, copies, capacityBps }: DirectionFacts,
  wanted: Span,
): readonly LinkPoint[] {
  const points: LinkPoint[] = [];
  const addUnread = (unread: Span): void => {
    if (unread.fromMs >= unread.toMs) return;
    for (const step of stepsOf(unread, copies))
      if (copies.some((copy) => overlaps(copy, step)))
        points.push({ ...step, otherBps: null, migrationsBps: Math.round(rateOf(streams, step.fromMs, step.toMs)) });
  };
  let [readUntilMs, quietBps] = [wanted.fromMs, 0];
  for (const reading of readings) {
    const payloadBps = rateOf(streams, reading.fromMs, reading.toMs);
    if (payloadBps === 0) quietBps = reading.bps;
    if (!overlaps(reading, wanted)) continue;
    addUnread({ fromMs: readUntilMs, toMs: reading.fromMs });
    readUntilMs = reading.toMs;
    const otherBps = otherBpsOf(reading.bps, payloadBps, quietBps);
    const scale = payloadBps === 0 ? 0 : (reading.bps - otherBps) / payloadBps;
    // Switches are read too rarely for a short migration. Its own progress shows when its bytes were sent.
    const isLong = reading.toMs - reading.fromMs > 2 * copyStepMs;
    for (const { fromMs, toMs } of isLong ? stepsOf(reading, copies) : [reading]) {
      const ceilingBps = Math.max(reading.bps, capacityBps ?? Infinity);
      const migrationsBps = Math.round(Math.min(ceilingBps, scale * rateOf(streams, fromMs, toMs)));
      points.push({
        fromMs,
        toMs,
        otherBps: Math.round(Math.min(otherBps, ceilingBps - migrationsBps)),
        migrationsBps,
      });
    }
  }
  addUnread({ fromMs: readUntilMs, toMs: wanted.toMs });
  return points.filter((point) => overlaps(point, wanted));
}

/**
 * The headers of a migration add between nothing and 4.6 % to the counters, depending on MTU and offloading. Within
 * this range, the other traffic is taken to be what it was before.
 */
function otherBpsOf(allBps: number, payloadBps: number, quietBps: number): number {
  const [leastBps, mostBps] = [allBps - wireRatio * payloadBps, allBps - payloadBps];
  return Math.max(0, leastBps, Math.min(mostBps, quietBps));
}

/** Cuts a span into steps while copies run. A cut near an end of the span would give a step too short for a rate. */
function stepsOf(span: Span, copies: readonly Span[]): readonly Span[] {
  const cuts = new Set<number>();
  for (const copy of copies.filter((one) => overlaps(one, span))) {
    const [firstMs, lastMs] = [Math.max(copy.fromMs, span.fromMs), Math.min(copy.toMs, span.toMs)];
    for (let atMs = firstMs - (firstMs % copyStepMs); atMs < lastMs + copyStepMs; atMs += copyStepMs)
      if (Math.min(atMs - span.fromMs, span.toMs - atMs) >= copyStepMs / 2) cuts.add(atMs);
  }
  const starts = [span.fromMs, ...[...cuts].toSorted((one, other) => one - other)];
  return starts.map((fromMs, index) => ({ fromMs, toMs: starts[index + 1] ?? span.toMs }));
}
