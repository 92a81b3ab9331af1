/** Reads the Linux bridges of hosts for the fabric. Hosts with an Open vSwitch in the inventory are read as switches. */
import type { HostName } from "@trunkline/model";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { networkingOf } from "./host-bridges.ts";
import type { NetworkingReading, StartedReading } from "./host-bridges.ts";

export type HostReadings = ReadonlyMap<string, NetworkingReading>;

export async function readLinuxHosts(
  world: InformedWorld,
  hosts: readonly HostName[],
  reading: StartedReading,
  signal: AbortSignal,
): Promise<HostReadings> {
  const switched = new Set(world.virtualSwitches().map(({ name }) => name));
  const known = new Set(world.inventory.hosts.map(({ name }) => name));
  const asked = hosts.filter((host) => known.has(host) && !switched.has(host) && world.network(host) !== undefined);
  return new Map(
    await Promise.all(asked.map(async (host) => [host, await networkingOf(world, host, reading, signal)] as const)),
  );
}
