/** Keeps the counters of each link for an hour, and answers what migrations and other traffic did to the link. */
import { endName, linkId } from "@trunkline/fabric";
import { fewerPoints, mergedCurves, migratedBytesOf, peakPointOf, totalBpsOf } from "@trunkline/model";
import type { LinkCurve, LinkPoint, MigratedLoad, MoveId, NetworkLink, PortRef, SlotLoad } from "@trunkline/model";
import { copyStepMs, linkPoints } from "./link-points.ts";
import type { Span } from "./link-points.ts";
import { spanOf } from "./migration-traffic.ts";
import type { Copy, MigrationTraffic } from "./migration-traffic.ts";
import type { DeviceLoads } from "./port-loads.ts";

const limits = {
  keptMs: 3_600_000,
  /** Time without a reading after which the other end of a link is used: three regular readings. */
  silentMs: 45_000,
  /** Time before and after a copy that its chart shows. */
  marginMs: 2 * copyStepMs,
  /** Longest wait for the counters after a copy. Switches can be read minutes apart. */
  lateMs: 300_000,
  curvesPerMove: 4,
  pointsPerCurve: 120,
} as const;

interface LinkReading extends Span {
  /** The end whose counters were read. */
  readonly sender: string;
  readonly sentBps: number;
  readonly receivedBps: number;
}

interface Track {
  link: NetworkLink;
  readings: LinkReading[];
  /** The one device whose counters are used, because the readings of both ends overlap. */
  source?: Pick<DeviceLoads, "device" | "isLive">;
  /** The points before this time belong to slots that have ended. */
  closedMs: number;
}

export class LinkRecord {
  readonly #migrations: MigrationTraffic;
  readonly #stored = new WeakSet<Copy>();
  #tracks: ReadonlyMap<string, Track> = new Map();
  #byEnd: ReadonlyMap<string, Track> = new Map();

  constructor(migrations: MigrationTraffic) {
    this.#migrations = migrations;
  }

  /** A link that is down keeps its readings for an hour. */
  follow(links: readonly NetworkLink[], nowMs: number): void {
    for (const track of this.#tracks.values())
      track.readings = track.readings.filter(({ toMs }) => nowMs - toMs < limits.keptMs);
    const tracks = new Map([...this.#tracks].filter(([, { readings }]) => readings.length > 0));
    const byEnd = new Map<string, Track>();
    for (const link of links) {
      const track = this.#tracks.get(linkId(link)) ?? { link, readings: [], closedMs: 0 };
      track.link = link;
      tracks.set(linkId(link), track);
      for (const end of [link.a, link.b]) byEnd.set(endName(end), track);
    }
    [this.#tracks, this.#byEnd] = [tracks, byEnd];
  }

  add({ device, isLive = false, at, since, loads }: DeviceLoads): void {
    if (since === undefined) return;
    const [fromMs, toMs] = [Date.parse(since), Date.parse(at)];
    for (const { port, sentBps, receivedBps } of loads) {
      const sender = endName({ device, port });
      const track = this.#byEnd.get(sender);
      if (track === undefined) continue;
      const isSource = track.source?.device === device;
      // The time of day has stepped back.
      if (isSource && toMs < readUntilMs(track)) {
        track.readings = track.readings.filter((reading) => reading.toMs <= fromMs);
        track.closedMs = Math.min(track.closedMs, fromMs);
      }
      const untilMs = readUntilMs(track);
      const isBetter = (isLive && track.source?.isLive !== true) || toMs - untilMs > limits.silentMs;
      if (toMs <= Math.max(fromMs, untilMs) || !(isSource || isBetter)) continue;
      track.source = { device, isLive };
      track.readings.push({ fromMs: Math.max(fromMs, untilMs), toMs, sender, sentBps, receivedBps });
    }
  }

  /** The devices that count the links of copies that run or have just ended, and that can be read at any time. */
  busyDevices(nowMs: number): ReadonlySet<string> {
    const running = [...this.#migrations.copies.values()].filter(
      (copy) => nowMs - spanOf(copy).toMs < limits.marginMs + copyStepMs,
    );
    const sources = running.flatMap(({ shares }) => shares.flatMap(({ link }) => this.#tracks.get(link)?.source ?? []));
    return new Set(sources.flatMap(({ device, isLive }) => (isLive ? [device] : [])));
  }

  /** The recent points of the direction that leaves this end. */
  pointsOf(link: string, from: PortRef, nowMs: number, withinMs: number = limits.keptMs): readonly LinkPoint[] {
    const track = this.#tracks.get(link);
    return track === undefined ? [] : this.#points(track, from, { fromMs: nowMs - withinMs, toMs: nowMs });
  }

  /** The fullest links of a migration of the last hour. */
  curvesOf(move: MoveId): readonly LinkCurve[] | undefined {
    const copy = this.#migrations.copies.get(move);
    if (copy === undefined) return undefined;
    const { fromMs, toMs } = spanOf(copy);
    const shown = { fromMs: fromMs - limits.marginMs, toMs: toMs + limits.marginMs };
    const curves = copy.shares.flatMap(({ link, from }): readonly LinkCurve[] => {
      const track = this.#tracks.get(link);
      if (track === undefined) return [];
      const { a, b, capacityBps = null } = track.link;
      const [near, far] = a.device === from ? [a, b] : [b, a];
      const points = this.#points(track, near, shown).map((point) => ({
        ...point,
        fromMs: Math.max(point.fromMs, shown.fromMs),
        toMs: Math.min(point.toMs, shown.toMs),
      }));
      return [{ link, from, to: far.device, capacityBps, points: fewerPoints(points, limits.pointsPerCurve) }];
    });
    return mergedCurves(curves).slice(0, limits.curvesPerMove);
  }

  /** Returns each finished migration once, as soon as the counters cover its copy. */
  takeFinished(nowMs: number): readonly MoveId[] {
    const finished = [...this.#migrations.copies.values()].filter((copy) => {
      if (!copy.hasEnded || this.#stored.has(copy)) return false;
      const endMs = spanOf(copy).toMs + limits.marginMs;
      const tracks = copy.shares.flatMap(({ link }) => this.#tracks.get(link) ?? []);
      return (
        nowMs - endMs > limits.lateMs || tracks.every((one) => one.source === undefined || readUntilMs(one) >= endMs)
      );
    });
    for (const copy of finished) this.#stored.add(copy);
    return finished.map(({ id }) => id);
  }

  /** The load since the last slot ended. `txBps` leaves the end that the link's ID names first. */
  openSlotOf(link: string, nowMs: number): SlotLoad | undefined {
    const track = this.#tracks.get(link);
    return track && this.#slotUntil(track, nowMs);
  }

  /** A slot ends with the newest reading, so that the next slot has the rest with its other traffic. */
  closeSlots(nowMs: number, isLast: boolean): ReadonlyMap<string, SlotLoad> {
    const loads = new Map<string, SlotLoad>();
    for (const [link, track] of this.#tracks) {
      const isRead = !isLast && nowMs - readUntilMs(track) < limits.lateMs;
      const endMs = isRead ? readUntilMs(track) : nowMs;
      const load = this.#slotUntil(track, endMs);
      if (load !== undefined) loads.set(link, load);
      track.closedMs = Math.max(track.closedMs, endMs);
    }
    return loads;
  }

  #slotUntil(track: Track, toMs: number): SlotLoad | undefined {
    const { link, closedMs: fromMs } = track;
    const [first, second] = endName(link.a) < endName(link.b) ? [link.a, link.b] : [link.b, link.a];
    const within = (end: PortRef): readonly LinkPoint[] =>
      this.#points(track, end, { fromMs, toMs }).map((point) => ({ ...point, fromMs: Math.max(fromMs, point.fromMs) }));
    const sent = within(first);
    if (sent.length === 0) return undefined;
    const [tx, rx] = [summaryOf(sent), summaryOf(within(second))];
    const none = { cpuRatio: null, memoryRatio: null };
    return {
      ...none,
      rxBps: rx.meanBps,
      txBps: tx.meanBps,
      peak: { ...none, rxBps: rx.peakBps, txBps: tx.peakBps },
      migrated: { rxBps: rx.migrated, txBps: tx.migrated },
    };
  }

  #points({ link, readings }: Track, from: PortRef, wanted: Span): readonly LinkPoint[] {
    const streamsFrom = ({ device }: PortRef) => this.#migrations.streamsOn(linkId(link), device);
    const name = endName(from);
    return linkPoints(
      {
        readings: readings.map((one) => ({ ...one, bps: one.sender === name ? one.sentBps : one.receivedBps })),
        streams: streamsFrom(from),
        copies: [link.a, link.b].flatMap(streamsFrom),
        capacityBps: link.capacityBps,
      },
      wanted,
    );
  }
}

const readUntilMs = ({ readings }: Track): number => readings.at(-1)?.toMs ?? -Infinity;

interface DirectionSummary {
  readonly meanBps: number | null;
  readonly peakBps: number | null;
  readonly migrated: MigratedLoad;
}

function summaryOf(points: readonly LinkPoint[]): DirectionSummary {
  const read = points.filter(({ otherBps }) => otherBps !== null);
  const sumOf = (of: (point: LinkPoint) => number): number =>
    read.reduce((sum, point) => sum + of(point) * (point.toMs - point.fromMs), 0);
  const peak = peakPointOf(points);
  return {
    meanBps: read.length === 0 ? null : sumOf(totalBpsOf) / sumOf(() => 1),
    peakBps: peak === undefined || peak.otherBps === null ? null : totalBpsOf(peak),
    migrated: { bytes: migratedBytesOf(points), atPeakBps: peak?.migrationsBps ?? 0 },
  };
}
