/** Tells Trunkline's own migrations from the other traffic in the port counters. */
import { indexFabric, linkId, memoryPath, possibleCrossings, withTraffic } from "@trunkline/fabric";
import type { Fabric, FabricIndex } from "@trunkline/fabric";
import { remembered } from "@trunkline/model";
import type { MeasuredLoad, MoveId, MoveRequest, NetworkLink } from "@trunkline/model";

const limits = {
  /** Time after its last bytes for which a migration is kept: the hour that the charts show. */
  keptMs: 3_600_000,
  /** Minimum time between two kept samples of one migration. */
  sampleMs: 1_000,
} as const;

/** A full Ethernet frame has 1,514 bytes for 1,448 bytes of TCP data. */
export const wireRatio = 1_514 / 1_448;

interface Sample {
  readonly atMs: number;
  readonly bytes: number;
}

/** The part of a migration's data that crosses a link from one of its ends. */
interface Share {
  readonly link: string;
  readonly from: string;
  readonly share: number;
}

export interface Copy {
  readonly id: MoveId;
  readonly shares: readonly Share[];
  readonly samples: Sample[];
  hasEnded: boolean;
}

/** One migration on one direction of a link. */
export interface LinkStream {
  readonly fromMs: number;
  readonly toMs: number;
  bytesBetween(fromMs: number, toMs: number): number;
}

export const spanOf = ({ samples }: Copy): Pick<LinkStream, "fromMs" | "toMs"> => ({
  fromMs: samples[0]?.atMs ?? 0,
  toMs: samples.at(-1)?.atMs ?? 0,
});

export class MigrationTraffic {
  readonly copies = new Map<MoveId, Copy>();
  /** By link and sending device, since the start of this process. */
  readonly #sentBytes = new Map<string, number>();
  #fabric: Fabric | undefined;
  #index: FabricIndex | undefined;

  /** @param sample all bytes since the start of the copy, which was `elapsedMs` before. */
  note(request: MoveRequest, sample: Sample, elapsedMs: number): void {
    const { id } = request;
    const first = { atMs: sample.atMs - elapsedMs, bytes: 0 };
    const copy = remembered(this.copies, id, () => ({
      id,
      shares: this.#sharesOf(request),
      samples: [first],
      hasEnded: false,
    }));
    this.#add(copy, sample);
  }

  /** Adds the bytes that followed the last progress, at the mean rate of the copy. */
  end(id: MoveId, bytes: number | undefined, nowMs: number): void {
    const copy = this.copies.get(id);
    const last = copy?.samples.at(-1);
    if (copy === undefined || last === undefined) return;
    copy.hasEnded = true;
    if (bytes === undefined || bytes <= last.bytes) return;
    const { fromMs, toMs } = spanOf(copy);
    const restMs = Math.ceil(((bytes - last.bytes) * Math.max(1, toMs - fromMs)) / Math.max(1, last.bytes));
    this.#add(copy, { atMs: Math.min(nowMs, toMs + restMs), bytes });
  }

  sentBytes(link: string, from: string): number {
    return Math.round(this.#sentBytes.get(keyOf(link, from)) ?? 0);
  }

  streamsOn(link: string, from: string): readonly LinkStream[] {
    const streams: LinkStream[] = [];
    for (const copy of this.copies.values()) {
      const share = copy.shares.find((one) => one.link === link && one.from === from)?.share;
      if (share === undefined) continue;
      const bytesBetween = (fromMs: number, toMs: number): number =>
        share * (bytesUntil(copy.samples, toMs) - bytesUntil(copy.samples, fromMs));
      streams.push({ ...spanOf(copy), bytesBetween });
    }
    return streams;
  }

  /** Adds the rates of the migrations to the measured loads of the links. */
  addTo(links: readonly NetworkLink[], fabric: Fabric, nowMs: number): readonly NetworkLink[] {
    [this.#fabric, this.#index] = [fabric, undefined];
    for (const [id, copy] of this.copies) if (nowMs - spanOf(copy).toMs > limits.keptMs) this.copies.delete(id);
    if (this.copies.size === 0) return links;
    return links.map((link) => {
      const { measured, a, b } = link;
      if (measured?.since === undefined) return link;
      const [fromMs, toMs] = [Date.parse(measured.since), Date.parse(measured.measuredAt)];
      const ownBps = (from: string, allBps: MeasuredLoad["fromABps"]): number =>
        Math.min(allBps ?? 0, Math.round(wireRatio * rateOf(this.streamsOn(linkId(link), from), fromMs, toMs)));
      const [fromA, fromB] = [ownBps(a.device, measured.fromABps), ownBps(b.device, measured.fromBBps)];
      const own = { ...(fromA > 0 && { migrationsFromABps: fromA }), ...(fromB > 0 && { migrationsFromBBps: fromB }) };
      return { ...link, measured: { ...measured, ...own } };
    });
  }

  #add({ samples, shares }: Copy, sample: Sample): void {
    // The last progress of a copy can lack the bytes of its disks.
    const addedBytes = sample.bytes - (samples.at(-1)?.bytes ?? 0);
    if (addedBytes < 0) return;
    for (const { link, from, share } of shares)
      this.#sentBytes.set(keyOf(link, from), (this.#sentBytes.get(keyOf(link, from)) ?? 0) + share * addedBytes);
    if (sample.atMs - (samples.at(-2)?.atMs ?? -Infinity) < limits.sampleMs) samples.pop();
    samples.push(sample);
  }

  #sharesOf({ source, target }: MoveRequest): readonly Share[] {
    if (this.#fabric === undefined) return [];
    this.#index ??= indexFabric(withTraffic(this.#fabric));
    const crossings = possibleCrossings(memoryPath(this.#index, source, target));
    return [...new Map(crossings.map(({ link, from, share }) => [keyOf(link, from), { link, from, share }])).values()];
  }
}

const keyOf = (link: string, from: string): string => `${link}\u0000${from}`;

/** The mean rate of the streams in bits per second, without the headers of their frames. */
export function rateOf(streams: readonly LinkStream[], fromMs: number, toMs: number): number {
  let bytes = 0;
  for (const stream of streams)
    if (stream.fromMs < toMs && stream.toMs > fromMs) bytes += stream.bytesBetween(fromMs, toMs);
  return (bytes * 8_000) / Math.max(1, toMs - fromMs);
}

function bytesUntil(samples: readonly Sample[], atMs: number): number {
  const next = samples.findIndex((sample) => sample.atMs > atMs);
  const [before, after] = [samples.at(next < 0 ? -1 : next - 1), samples[next]];
  if (next === 0 || before === undefined) return 0;
  if (after === undefined) return before.bytes;
  return before.bytes + ((after.bytes - before.bytes) * (atMs - before.atMs)) / (after.atMs - before.atMs);
}
