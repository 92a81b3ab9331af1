/** Converts data from switches to observations, which are compared with the fabric document. */
import type { FabricDevice, MacEntrySeen, PortSeen } from "@trunkline/fabric";
import type { MacEntry } from "@trunkline/ports";

export interface ReadingMoment {
  /** Time of the reading in milliseconds since 1970. */
  readonly atMs: number;
  readonly hosts: ReadonlySet<string>;
}

export function portObservations(
  devices: readonly FabricDevice[],
  { atMs, hosts }: ReadingMoment,
): readonly PortSeen[] {
  return devices.flatMap(({ name, bridge, ovsdb, ports }) =>
    ports
      .filter(({ vlans, mtu }) => vlans.kind !== "unknown" || mtu !== undefined)
      .map(({ name: port, vlans, mtu }) => ({
        kind: "port" as const,
        atMs,
        where: { device: name, port },
        vlans,
        mtu,
        deviceKind: hosts.has(name) ? ("host" as const) : ("switch" as const),
        bridge,
        ovsdb,
      })),
  );
}

export function macObservations(device: string, entries: readonly MacEntry[], atMs: number): readonly MacEntrySeen[] {
  return entries.map(({ mac, vlan, port }) => ({ kind: "mac-entry", atMs, where: { device, port }, mac, vlan }));
}
