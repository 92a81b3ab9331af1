import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { HostName, HostNetwork } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";

const limits = {
  /** Age at which a host's network is read again. Cards are rarely replugged. */
  hostNetworkMs: 300_000,
} as const;

/** Failed reads are not cached. */
export async function networkOfHost(
  world: InformedWorld,
  host: HostName,
  signal: AbortSignal,
): Promise<Known<HostNetwork>> {
  const { hostNetworks } = world.knowledge;
  const last = hostNetworks.get(host);
  const nowMs = world.clock.nowMs();
  if (last !== undefined && nowMs - last.atMs < limits.hostNetworkMs) return known(last.network);
  const reader = world.network(host);
  const network = reader === undefined ? unknown(noShell) : await tryRead(reader.configuration(signal));
  if (network.known) hostNetworks.set(host, { atMs: nowMs, network: network.value });
  return network;
}

/** Returns the last reading regardless of its age, because a silent host cannot be read again. */
export const lastNetworkOf = ({ knowledge }: InformedWorld, host: HostName): HostNetwork | undefined =>
  knowledge.hostNetworks.get(host)?.network;

/** Adds a reading of an earlier process, which only `lastNetworkOf` returns. */
export function rememberNetwork({ knowledge }: InformedWorld, host: HostName, network: HostNetwork): void {
  if (!knowledge.hostNetworks.has(host)) knowledge.hostNetworks.set(host, { atMs: -Infinity, network });
}
