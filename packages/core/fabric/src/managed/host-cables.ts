/**
 * Finds the switch port of each uplink of managed hosts. What a host hears by CDP or LLDP replaces a described link,
 * because a description may be out of date. The neighbour tables of switches fill the remaining gaps.
 */
import { defined } from "@trunkline/model";
import type { ManagedHost, ManagedNeighbour, ManagedUplink } from "@trunkline/model";
import type { Device, Fabric, Link, Port, PortHint } from "../fabric.ts";
import { macText } from "../imports/addresses.ts";
import { deviceName } from "../imports/sound/clean-names.ts";
import { linkId } from "../migration-path.ts";
import { deviceNamed, portNamed } from "../names.ts";
import { endName } from "../ports.ts";
import type { FabricEnd, PortVlans } from "../ports.ts";
import { listed } from "../fix/vlan-sets.ts";

/** Returns the fabric with the hosts' cables, and with the switches and ports that only the hosts know. */
export function withHostCables(base: Fabric, hosts: readonly ManagedHost[], hints: readonly PortHint[]): Fabric {
  const devices = new Map(base.devices.map((device) => [device.name, device]));
  const hostNames = new Set<string>(hosts.map(({ name }) => name));
  const links = new Map(base.links.map((link) => [linkId(link), link]));
  const linkAt = new Map(base.links.flatMap((link) => [link.a, link.b].map((end) => [endName(end), link] as const)));
  const plug = (link: Link): void => {
    if (links.has(linkId(link))) return;
    for (const end of [link.a, link.b]) {
      const replaced = linkAt.get(endName(end));
      if (replaced !== undefined) links.delete(linkId(replaced));
      linkAt.set(endName(end), link);
    }
    links.set(linkId(link), link);
  };
  const received = new Set<string>();
  for (const { name: host, network } of hosts)
    for (const { name: port, neighbour } of network.uplinks) {
      if (neighbour === undefined) continue;
      const near = { device: host, port };
      const { far, isKnown } = farEndOf(neighbour, devices, hints);
      if (hostNames.has(far.device) || (!isKnown && linkAt.has(endName(near)))) continue;
      // Several hosts hear the same port if a switch without CDP or LLDP is between them.
      if (received.has(endName(far))) continue;
      received.add(endName(far));
      if (!isKnown) devices.set(far.device, withUnknownPort(devices.get(far.device), far));
      plug({ a: near, b: far, source: neighbour.protocol, origin: "observed" });
    }
  for (const hint of hints) {
    const near = uplinkNamedBy(hint, hosts);
    if (near === undefined || linkAt.has(endName(near)) || linkAt.has(endName(hint))) continue;
    plug({ a: near, b: { device: hint.device, port: hint.port }, ...defined({ source: hint.neighbour?.source }) });
  }
  for (const { name: host, network } of hosts)
    for (const uplink of network.uplinks) {
      const [near, vlans] = [{ device: host, port: uplink.name }, vlansSeenBy(uplink)];
      if (vlans === undefined) continue;
      const link = linkAt.get(endName(near));
      const far =
        link === undefined
          ? { device: `switch-of-${host}`, port: `to-${uplink.name}` }
          : link.a.device === host
            ? link.b
            : link.a;
      if (link === undefined) plug({ a: near, b: far, origin: "observed" });
      const known = devices.get(far.device);
      const device = known?.ports.some(({ name }) => name === far.port) === true ? known : withUnknownPort(known, far);
      const ports = device.ports.map((port): Port =>
        port.name === far.port && port.vlans.kind === "unknown" ? { ...port, vlans, knowledge: "assumed" } : port,
      );
      devices.set(far.device, { ...device, ports });
    }
  for (const { name: device, network } of hosts)
    for (const { name: port, speedBps } of network.uplinks) {
      const link = linkAt.get(endName({ device, port }));
      if (link === undefined || speedBps === undefined || !links.has(linkId(link))) continue;
      links.set(linkId(link), { ...link, capacityBps: link.capacityBps ?? speedBps });
    }
  return { ...base, devices: [...devices.values()], links: [...links.values()] };
}

/**
 * Returns what CDP and the health check show of a switch port that was not read. As assumed VLANs, they prove a gap but
 * no passage.
 */
function vlansSeenBy({ neighbour, health, heardVlans = [] }: ManagedUplink): PortVlans | undefined {
  const missing = new Set(health?.untrunked.filter((vlan) => vlan > 0 && !heardVlans.includes(vlan)));
  const native = neighbour?.nativeVlan;
  // The native VLAN may be tagged as well, which CDP does not show.
  const isTagged = native !== undefined && [...heardVlans, ...(health?.trunked ?? [])].includes(native);
  if (missing.size === 0 && (native === undefined || isTagged)) return undefined;
  const trunks = missing.size === 0 ? "all" : listed("all").filter((vlan) => !missing.has(vlan));
  return { kind: "trunk", trunks, ...defined({ native: isTagged ? undefined : native }) };
}

function farEndOf(
  { names, ports }: ManagedNeighbour,
  devices: ReadonlyMap<string, Device>,
  hints: readonly PortHint[],
): { readonly far: FabricEnd; readonly isKnown: boolean } {
  const device = deviceNamed([...devices.keys()], names) ?? deviceName(names[0] ?? "");
  const described = new Set(
    hints.flatMap((hint) => (hint.device === device && ports.includes(hint.description ?? "") ? [hint.port] : [])),
  );
  const port =
    portNamed(devices.get(device)?.ports.map(({ name }) => name) ?? [], ports) ??
    (described.size === 1 ? [...described][0] : undefined);
  return { far: { device, port: port ?? ports[0] ?? "unnamed" }, isKnown: port !== undefined };
}

/** A switch that only the hosts know has further cables, which may lead to any other switch. */
function withUnknownPort(known: Device | undefined, { device, port }: FabricEnd): Device {
  const vlans = { kind: "unknown", why: "only a host's CDP or LLDP data names the port" } as const;
  const others: Port = { name: "other ports", vlans, hasUnknownCable: true };
  const base = known ?? { name: device, kind: "switch", ports: [others], unread: "the switch was not read" };
  return { ...base, ports: [...base.ports, { name: port, vlans }] };
}

/** ESXi and lldpd send the card's MAC address as the ID of their port. */
function uplinkNamedBy({ neighbour }: PortHint, hosts: readonly ManagedHost[]): FabricEnd | undefined {
  if (neighbour === undefined) return undefined;
  const { device, port = "" } = neighbour;
  const mac = macText(port);
  const name = deviceNamed(
    hosts.map((host) => host.name),
    [device],
  );
  for (const host of hosts) {
    const cards = host.network.uplinks;
    const byMac = mac === undefined ? undefined : cards.find((card) => card.mac === mac)?.name;
    const names = host.name === name ? cards.map((card) => card.name) : [];
    const found = name === undefined || host.name === name ? (byMac ?? portNamed(names, [port])) : undefined;
    if (found !== undefined) return { device: host.name, port: found };
  }
  return undefined;
}
