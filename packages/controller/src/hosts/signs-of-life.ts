/**
 * Checks if a host with a silent libvirt is still alive. Other hosts may reach it even if its management network has
 * failed.
 */
import type { HostName, Snapshot } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { pingFromPeers } from "./ping-from-peers.ts";
import type { PeerPings } from "./ping-from-peers.ts";
import { sharedLimits } from "@trunkline/ports";

const limits = {
  witnesses: 3,
} as const;

export type SignsOfLife = PeerPings;

export async function signsOfLife(
  world: World,
  host: HostName,
  snapshot: Snapshot,
  signal: AbortSignal,
): Promise<SignsOfLife> {
  const others = snapshot.hosts
    .filter(({ name, reach }) => name !== host && reach.kind === "up")
    .map(({ name }) => name)
    .slice(0, limits.witnesses);
  // The timeout of a command excludes the login, which can take minutes on the connection to a host without power.
  const withLogin = AbortSignal.any([signal, world.clock.deadline(sharedLimits.shellMs)]);
  const [responds, fromOthers] = await Promise.all([
    world.system(host)?.responds(withLogin),
    pingFromPeers(world, host, others, signal),
  ]);
  signal.throwIfAborted();
  return { ...fromOthers, signs: [...(responds === true ? ["the host runs commands"] : []), ...fromOthers.signs] };
}
