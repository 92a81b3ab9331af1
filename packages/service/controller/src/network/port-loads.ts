/** Measures port loads from counters. The load of a device that does not answer is unknown, never zero. */
import type {
  InventoryLink,
  LossRatios,
  MeasuredLoad,
  PhysicalPortCounters,
  PortLoad,
  PortRef,
} from "@trunkline/model";
import type { World, Counted } from "@trunkline/ports";
import { loadsBetween } from "@trunkline/ports";

const limits = {
  /** Minimum time between two readings for the history. A shorter one gives no usable rate. */
  shortestMs: 1_000,
  /**
   * The counters belong to an unknown moment between question and answer. Two readings must be this many times as far
   * apart, because a slow answer would show a peak that never was.
   */
  answerTimes: 20,
  /** A time that is long enough in any case, just below that between the regular readings. */
  longestMs: 14_000,
  /** The counters bridge readings that have failed. After this time, their average says too little. */
  gapMs: 300_000,
} as const;

export interface DeviceLoads {
  readonly device: string;
  /** The counters can be read at any time, unlike those of a physical switch. */
  readonly isLive?: boolean | undefined;
  readonly at: string;
  readonly since?: string | undefined;
  readonly loads: readonly PortLoad[];
}

/** @returns undefined if neither end of the link has a known load. */
export type LoadOfLink = (link: Pick<InventoryLink, "a" | "b">) => MeasuredLoad | undefined;

export class PortMeter {
  readonly #world: World;
  readonly #counted = new Map<string, Counted>();
  /** Like `#counted`, but also with the readings of `sample`. */
  readonly #sampled = new Map<string, Counted & { readonly answerMs: number }>();
  readonly #onLoads: (loads: DeviceLoads) => void;

  /** @param onLoads gets the loads of a device since its last reading of either kind. */
  constructor(world: World, onLoads: (loads: DeviceLoads) => void = () => undefined) {
    this.#world = world;
    this.#onLoads = onLoads;
  }

  /** Reads some devices between the regular readings, whose results do not change by this. Never rejects. */
  async sample(devices: ReadonlySet<string>, signal: AbortSignal): Promise<void> {
    const readers = [...this.#readers()].filter(([device]) => devices.has(device));
    await Promise.allSettled(readers.map(async ([device, reader]) => await this.#read(device, reader, signal)));
  }

  /**
   * Reads the counters. The first call returns only the loads of physical switches, because the others need two
   * readings.
   */
  async observe(signal: AbortSignal): Promise<LoadOfLink> {
    const world = this.#world;
    const switched = new Set(world.virtualSwitches().map(({ name }) => name));
    const found = await Promise.all([
      ...[...this.#readers()].map(async ([device, reader]) => await this.#count(device, reader, signal)),
      ...(world.physicalSwitches?.() ?? []).map(async (device): Promise<DeviceLoads | undefined> => {
        const { name, readAt, loads, loadsSince } = await device.status(signal);
        if (readAt === null || switched.has(name)) return undefined;
        const read = { device: name, at: readAt, since: loadsSince, loads };
        this.#onLoads(read);
        return read;
      }),
    ]);
    return loadOfLink(found.flatMap((one) => one ?? []));
  }

  #readers(): ReadonlyMap<string, CounterReader> {
    const world = this.#world;
    const readers = new Map<string, CounterReader>(world.virtualSwitches().map((device) => [device.name, device]));
    for (const { name } of world.inventory.hosts) {
      const reader = readers.has(name) ? undefined : world.network(name);
      if (reader !== undefined) readers.set(name, reader);
    }
    return readers;
  }

  async #count(device: string, reader: CounterReader, signal: AbortSignal): Promise<DeviceLoads | undefined> {
    const before = this.#counted.get(device);
    this.#counted.delete(device);
    try {
      const now = await this.#read(device, reader, signal);
      this.#counted.set(device, now);
      return before && { device, at: now.at, since: before.at, loads: loadsBetween(before, now) };
    } catch {
      return undefined;
    }
  }

  async #read(device: string, reader: CounterReader, signal: AbortSignal): Promise<Counted & { readonly at: string }> {
    const { clock } = this.#world;
    const askedMs = clock.nowMs();
    const now = { counters: await reader.counters(signal), atMs: clock.nowMs(), at: clock.timestamp() };
    const [before, answerMs] = [this.#sampled.get(device), now.atMs - askedMs];
    const exactMs = Math.min(limits.longestMs, limits.answerTimes * Math.max(answerMs, before?.answerMs ?? 0));
    if (before !== undefined && now.atMs - before.atMs < Math.max(limits.shortestMs, exactMs)) return now;
    this.#sampled.set(device, { ...now, answerMs });
    if (before !== undefined && now.atMs - before.atMs <= limits.gapMs)
      this.#onLoads({ device, isLive: true, at: now.at, since: before.at, loads: loadsBetween(before, now) });
    return now;
  }
}

interface CounterReader {
  counters(signal: AbortSignal): Promise<readonly PhysicalPortCounters[]>;
}

/** If both ends measure the same direction, the later reading counts. */
export function loadOfLink(devices: readonly DeviceLoads[]): LoadOfLink {
  const ports = new Map(
    devices.flatMap(({ device, at, since, loads }) =>
      loads.map((load) => [endKey({ device, port: load.port }), { ...load, at, since }] as const),
    ),
  );
  const lossOf = (end: PortRef): LossRatios => ports.get(endKey(end)) ?? {};
  const direction = (from: PortRef, to: PortRef) => {
    const [sender, receiver] = [ports.get(endKey(from)), ports.get(endKey(to))];
    if (sender !== undefined && (receiver === undefined || receiver.at <= sender.at))
      return { ...sender, bps: sender.sentBps };
    return receiver && { ...receiver, bps: receiver.receivedBps };
  };
  return ({ a, b }) => {
    const [there, back] = [direction(a, b), direction(b, a)];
    const [measuredAt] = [there, back].flatMap((one) => one?.at ?? []).toSorted();
    const [since] = [there, back].flatMap((one) => one?.since ?? []).toSorted();
    return measuredAt === undefined
      ? undefined
      : {
          fromABps: there?.bps ?? null,
          fromBBps: back?.bps ?? null,
          measuredAt,
          since,
          ...worse(lossOf(a), lossOf(b)),
        };
  };
}

/** Returns the larger ratio, because both ends may count the same faulty frames. */
function worse(left: LossRatios, right: LossRatios): LossRatios {
  const errorRatio = Math.max(left.errorRatio ?? 0, right.errorRatio ?? 0);
  const dropRatio = Math.max(left.dropRatio ?? 0, right.dropRatio ?? 0);
  return { ...(errorRatio > 0 && { errorRatio }), ...(dropRatio > 0 && { dropRatio }) };
}

const endKey = ({ device, port }: PortRef): string => `${device}\u0000${port}`;
