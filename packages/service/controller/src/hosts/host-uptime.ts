/** libvirt does not report reboots of its host. */
import { msSince } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import type { HostName } from "@trunkline/model";

/** @param since ISO 8601 in UTC. @returns null if the uptime cannot be read. */
export async function hasStartedSince(
  world: World,
  host: HostName,
  since: string,
  signal: AbortSignal,
): Promise<boolean | null> {
  const uptime = await world.system(host)?.uptimeS(signal);
  if (uptime?.known !== true) return null;
  return uptime.value * 1_000 < msSince(world.clock, since);
}
