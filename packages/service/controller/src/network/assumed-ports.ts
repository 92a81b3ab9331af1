/**
 * Assumes the VLANs of host ports that cannot be read. A plain Linux bridge accepts all VLANs, so its card carries
 * those of the connected switch port. Pure.
 */
import { append } from "@trunkline/model";
import type { Device, Link, Port, PortVlans } from "@trunkline/fabric";

export function withAssumedPorts(devices: readonly Device[], links: readonly Link[]): readonly Device[] {
  const unread = new Set(
    devices.flatMap(({ name, kind, ports }) => (kind === "host" && ports.length === 0 ? [name] : [])),
  );
  if (unread.size === 0) return devices;
  const ends = links.flatMap(({ a, b }) => [
    { own: a, far: b },
    { own: b, far: a },
  ]);
  const cables = ends.filter(({ own }) => unread.has(own.device));
  const switches = new Set(cables.map(({ far }) => far.device));
  const vlans = new Map<string, PortVlans>(
    devices
      .filter(({ name }) => switches.has(name))
      .flatMap(({ name, ports }) => ports.map((port) => [`${name}/${port.name}`, port.vlans])),
  );
  const assumed = new Map<string, Port[]>();
  for (const { own, far } of cables) {
    const carried = vlans.get(`${far.device}/${far.port}`);
    if (carried !== undefined && carried.kind !== "unknown")
      append(assumed, own.device, { name: own.port, vlans: carried, knowledge: "assumed" });
  }
  return devices.map((device) => ({ ...device, ports: assumed.get(device.name) ?? device.ports }));
}
