/**
 * The network as decisions use it: hosts, and the links between hosts and switches. Each polling cycle merges the
 * data of the switches, the fabric document and the inventory.
 */
import type { Inventory } from "./inventory.ts";
import type { MeasuredLoad, NetworkLink } from "./records/network.ts";
import type { Snapshot } from "./records/snapshot.ts";

/** An inventory is a valid network, too. It is used if no switch was read. */
export interface Network {
  readonly hosts: Inventory["hosts"];
  readonly links: readonly NetworkLink[];
}

/** Stands for all switches that Trunkline does not read. The uplinks of hosts without a known cable end there. */
export const unreadSwitches = "unread-switches";

const isCable = ({ b }: NetworkLink): boolean => b.device !== unreadSwitches;

/** Omits the links to `unreadSwitches`, because they prove no path. */
export function networkOf({ inventory, links = inventory.links }: Pick<Snapshot, "inventory" | "links">): Network {
  return { hosts: inventory.hosts, links: links.every(isCable) ? links : links.filter(isCable) };
}

/** Returns the traffic of one direction without Trunkline's own migrations. undefined: unknown. */
export function otherTrafficBps(measured: MeasuredLoad | undefined, isFromA: boolean): number | undefined {
  const [allBps, ownBps = 0] = isFromA
    ? [measured?.fromABps, measured?.migrationsFromABps]
    : [measured?.fromBBps, measured?.migrationsFromBBps];
  return typeof allBps === "number" ? allBps - ownBps : undefined;
}
