/**
 * Measures the traffic on a move's links with the switches' counters. Other traffic is included. Uses the sending end of a link, else the receiving end.
 * Missing answers are reported as unknown, not as zero.
 */
import type { LinkTraffic } from "@trunkline/model";
import type { PortCounters, World } from "@trunkline/ports";

/** Reads the counters now. @returns a function that reads them again and returns the difference. Neither rejects. */
export async function startMeter(
  world: World,
  links: readonly LinkTraffic[],
  signal: AbortSignal,
): Promise<(signal: AbortSignal) => Promise<readonly LinkTraffic[]>> {
  const before = await readCounters(world, links, signal);
  return async (later) => {
    const after = await readCounters(world, links, later);
    return links.map((link) => {
      const [first, last] = [carriedBytes(before, link), carriedBytes(after, link)];
      // A lower value means that the switch has reset its counters.
      const isUsable = first !== undefined && last !== undefined && last >= first;
      return { ...link, measuredBytes: isUsable ? last - first : null };
    });
  };
}

export const hasLiveCounters = (world: World, { from, to }: Pick<LinkTraffic, "from" | "to">): boolean =>
  world.virtualSwitches().some(({ name }) => name === from || name === to);

export type Readings = ReadonlyMap<string, readonly PortCounters[]>;

export async function readCounters(
  world: World,
  links: readonly LinkTraffic[],
  signal: AbortSignal,
): Promise<Readings> {
  const wanted = new Set(links.flatMap(({ from, to }) => [from, to]));
  const switches = world.virtualSwitches().filter((device) => wanted.has(device.name));
  const read = await Promise.all(
    switches.map(async (device) => [device.name, await device.counters(signal).catch(() => [])] as const),
  );
  return new Map(read);
}

/** Bytes sent in this direction since the switch reset its counters. */
export function carriedBytes(
  readings: Readings,
  { link, from, to }: Pick<LinkTraffic, "link" | "from" | "to">,
): number | undefined {
  const counted = (device: string): PortCounters | undefined => {
    const port = portOf(link, device);
    return readings.get(device)?.find((counters) => counters.port === port);
  };
  return counted(from)?.sentBytes ?? counted(to)?.receivedBytes;
}

const portOf = (link: string, device: string): string | undefined =>
  link
    .split("--")
    .find((end) => end.startsWith(`${device}/`))
    ?.slice(device.length + 1);
