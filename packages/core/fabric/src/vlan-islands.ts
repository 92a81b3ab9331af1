/**
 * Finds pairs of hosts between which no VM can move, because no VLAN in use on the first host reaches the second. The
 * result needs no VM data, which avoids checking each VM against each host in large networks. Ports with unknown VLANs
 * may carry any VLAN.
 */
import { indexFabric } from "./fabric-index.ts";
import type { Fabric, Port } from "./fabric.ts";
import { carries } from "./ports.ts";

/**
 * @param vlansOfHost VLANs of the host's own interfaces, which no VM uses.
 * @returns Function that is true if every VM on `from` would lose its current layer-2 peers on `to`. A VM without a
 * connected port is treated like the other VMs of its host.
 */
export function hostsApart(
  fabric: Fabric,
  vlansOfHost: (host: string) => readonly number[],
): (from: string, to: string) => boolean {
  const index = indexFabric(fabric);
  const mayCarry = (port: Port | undefined, vlan: number): boolean =>
    port === undefined || carries(port.vlans, vlan) !== "no";

  const islandFrom = (start: string, vlan: number | undefined): ReadonlySet<string> => {
    const island = new Set([start]);
    for (const device of island)
      for (const { far, nearPort, farPort } of index.linksOf(device))
        if (vlan === undefined || (mayCarry(nearPort, vlan) && mayCarry(farPort, vlan))) island.add(far.device);
    return island;
  };
  const islands = new Map<string, ReadonlySet<string>>();
  const islandOf = (device: string, vlan: number | undefined): ReadonlySet<string> => {
    const known = islands.get(`${vlan} ${device}`);
    if (known !== undefined) return known;
    const island = islandFrom(device, vlan);
    for (const member of island) islands.set(`${vlan} ${member}`, island);
    return island;
  };

  const isPlugged = ({ vlans }: Port, vlan: number): boolean => vlans.kind === "access" && vlans.tag === vlan;
  const hasPeers = (island: ReadonlySet<string>, vlan: number): boolean => {
    let members = 0;
    for (const device of island)
      for (const port of index.device(device)?.ports ?? []) if (isPlugged(port, vlan) && ++members > 1) return true;
    return false;
  };
  /** Segments whose VMs stay reachable in another site because LISP follows them. */
  const across = new Set(fabric.hostRoutes.filter(({ mode }) => mode === "lisp-across").map(({ segment }) => segment));
  const isFollowed = (device: string, vlan: number): boolean =>
    across.size > 0 && index.segmentsOfVlan(vlan, device).some(({ name }) => across.has(name));
  /**
   * Devices reachable through each VLAN in use on the device. Undefined if a VLAN is unknown, has no other members, or
   * belongs to a segment that LISP follows.
   */
  const inUse = (name: string): readonly ReadonlySet<string>[] | undefined => {
    const device = index.device(name);
    const uplinks = new Set(index.linksOf(name).map(({ near }) => near.port));
    const hostVlans = [...vlansOfHost(name)];
    const vlans = new Set<number>();
    for (const port of device?.ports ?? []) {
      // An Open vSwitch bridge has a local port with its own name (ovs-vswitchd.conf.db(5)).
      if (uplinks.has(port.name) || port.name === device?.bridge) continue;
      if (port.vlans.kind !== "access") return undefined;
      const place = hostVlans.indexOf(port.vlans.tag);
      if (place < 0) vlans.add(port.vlans.tag);
      else hostVlans.splice(place, 1);
    }
    if ([...vlans].some((vlan) => isFollowed(name, vlan))) return undefined;
    const found = [...vlans].map((vlan) => ({ vlan, island: islandOf(name, vlan) }));
    return found.length > 0 && found.every(({ vlan, island }) => hasPeers(island, vlan))
      ? found.map(({ island }) => island)
      : undefined;
  };
  const used = new Map<string, readonly ReadonlySet<string>[] | undefined>();
  return (from, to) => {
    if (!used.has(from)) used.set(from, inUse(from));
    const reached = used.get(from);
    return reached !== undefined && islandOf(from, undefined).has(to) && !reached.some((island) => island.has(to));
  };
}
