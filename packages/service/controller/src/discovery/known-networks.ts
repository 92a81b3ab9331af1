import { unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { HostName, HostNetwork } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { noShell } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";

const limits = {
  /** Age at which a host's network is read again. Cards are rarely replugged. */
  hostNetworkMs: 300_000,
} as const;

interface Reading {
  readonly atMs: number;
  readonly network: Known<HostNetwork>;
}

const readings = new WeakMap<World, Map<HostName, Reading>>();

function readingsOf(world: World): Map<HostName, Reading> {
  const known = readings.get(world) ?? new Map<HostName, Reading>();
  readings.set(world, known);
  return known;
}

/** Failed reads are not cached. */
export async function networkOfHost(world: World, host: HostName, signal: AbortSignal): Promise<Known<HostNetwork>> {
  const known = readingsOf(world);
  const last = known.get(host);
  const nowMs = world.clock.nowMs();
  if (last !== undefined && nowMs - last.atMs < limits.hostNetworkMs) return last.network;
  const reader = world.network(host);
  const network = reader === undefined ? unknown(noShell) : await tryRead(reader.configuration(signal));
  if (network.known) known.set(host, { atMs: nowMs, network });
  return network;
}

/** Returns the last reading regardless of its age, because a silent host cannot be read again. */
export function lastNetworkOf(world: World, host: HostName): HostNetwork | undefined {
  const last = readings.get(world)?.get(host);
  return last?.network.known === true ? last.network.value : undefined;
}

/** Adds a reading of an earlier process, which only `lastNetworkOf` returns. */
export function rememberNetwork(world: World, host: HostName, network: HostNetwork): void {
  const known = readingsOf(world);
  if (!known.has(host)) known.set(host, { atMs: -Infinity, network: { known: true, value: network } });
}
