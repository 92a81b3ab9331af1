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

interface DeviceLoads {
  readonly device: string;
  readonly at: string;
  readonly since?: string | undefined;
  readonly loads: readonly PortLoad[];
}

/** @returns undefined if neither end of the link has a known load. */
export type LoadOfLink = (link: Pick<InventoryLink, "a" | "b">) => MeasuredLoad | undefined;

export class PortMeter {
  readonly #world: World;
  readonly #counted = new Map<string, Counted>();

  constructor(world: World) {
    this.#world = world;
  }

  /**
   * Reads the counters. The first call returns only the loads of physical switches, because the others need two
   * readings.
   */
  async observe(signal: AbortSignal): Promise<LoadOfLink> {
    const world = this.#world;
    const switches = world.virtualSwitches();
    const switched = new Set(switches.map(({ name }) => name));
    const found = await Promise.all([
      ...switches.map(async (device) => await this.#count(device.name, async () => await device.counters(signal))),
      ...world.inventory.hosts.map(async ({ name }) => {
        const reader = switched.has(name) ? undefined : world.network(name);
        return reader && (await this.#count(name, async () => await reader.counters(signal)));
      }),
      ...(world.physicalSwitches?.() ?? []).map(async (device): Promise<DeviceLoads | undefined> => {
        const { name, readAt, loads, loadsSince } = await device.status(signal);
        return readAt === null || switched.has(name)
          ? undefined
          : { device: name, at: readAt, since: loadsSince, loads };
      }),
    ]);
    return loadOfLink(found.flatMap((one) => one ?? []));
  }

  async #count(device: string, ask: () => Promise<readonly PhysicalPortCounters[]>): Promise<DeviceLoads | undefined> {
    const { clock } = this.#world;
    const before = this.#counted.get(device);
    this.#counted.delete(device);
    try {
      const now = { counters: await ask(), atMs: clock.nowMs(), at: clock.timestamp() };
      this.#counted.set(device, now);
      return before && { device, at: now.at, since: before.at, loads: loadsBetween(before, now) };
    } catch {
      return undefined;
    }
  }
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
