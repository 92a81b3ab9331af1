/** Converts the virtual switches and uplinks of a managed host into a device of the fabric. */
import { defined } from "@trunkline/model";
import type { ManagedHost, ManagedNetwork, ManagedUplink, ManagerReading } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import type { Device, ObservedBridge, Port } from "../fabric.ts";
import type { PortVlans } from "../ports.ts";
import { pendingText } from "./nic-places.ts";

/** @param wiring has the host's cables. @param understood the networks that at least one host understands. */
export function hostDevice(
  wiring: FabricIndex,
  { product }: ManagerReading,
  host: ManagedHost,
  understood: ReadonlyMap<string, ManagedNetwork>,
): Device {
  const { name, network } = host;
  const links = new Map(wiring.linksOf(name).map((view) => [view.near.port, view]));
  // A described link may end at a bond instead of its cards.
  const portName = (card: string): string => {
    const bond = network.uplinks.find((uplink) => uplink.name === card)?.bond;
    return bond !== undefined && links.has(bond) && !links.has(card) ? bond : card;
  };
  const described = wiring.device(name);
  const ports = new Map<string, Port>();
  for (const uplink of network.uplinks) {
    const port = portName(uplink.name);
    const link = links.get(port);
    if (uplink.isUp === false && ports.has(port)) continue;
    const farLag = link?.farPort?.lag;
    const farGroup = link && farLag && `${wiring.device(link.far.device)?.mlag ?? link.far.device}:${farLag}`;
    ports.set(
      port,
      defined({
        name: port,
        vlans: vlansOf(uplink, host),
        knowledge: uplink.basis === "earlier" ? ("assumed" as const) : ("observed" as const),
        hasOwnVlans: uplink.hasOwnVlans,
        mtu: uplink.mtu,
        bridge: uplink.switch,
        bridgeKind: bridgeKindOf(uplink, network.networks),
        lag: port === uplink.bond ? undefined : (uplink.bond ?? (product === "vsphere" ? farGroup : undefined)),
        subinterfaces: uplink.subinterfaces,
        isEnabled: uplink.isUp === false ? false : undefined,
        hasUnknownCable: link === undefined && uplink.isUp !== false ? (true as const) : undefined,
      }),
    );
  }
  const networks = network.networks.flatMap((own): readonly ObservedBridge[] => {
    if (own.unknown === undefined) return [bridgeOf(own, portName)];
    const elsewhere = understood.get(own.name);
    if (elsewhere === undefined) return [];
    // VMs of other hosts use the network, so it must be neither missing nor proven here.
    const port = `uplink of ${own.name}`;
    ports.set(port, { name: port, vlans: { kind: "unknown", why: own.unknown }, hasUnknownCable: true });
    return [bridgeOf({ ...elsewhere, active: [port], standby: [] }, (same) => same)];
  });
  for (const port of links.keys()) {
    if (ports.has(port)) continue;
    const why = `${name} has no virtual switch with the uplink ${port}`;
    ports.set(port, { name: port, vlans: { kind: "unknown", why }, bridge: "no virtual switch" });
  }
  const site = described?.site ?? [...links.values()].map(({ far }) => wiring.siteOf(far.device)).find(Boolean);
  const { networks: _networks, bridges: _bridges, ovsdb: _ovsdb, ...kept } = described ?? {};
  return {
    ...kept,
    name,
    kind: "host",
    platform: product === "proxmox" ? "proxmox" : "esxi",
    ports: [...ports.values()],
    ...defined({ site }),
    ...(network.unknown === undefined && { networks }),
    ...(network.unknown === undefined && product === "proxmox" && { bridges: networks }),
    ...(network.unknown !== undefined && ports.size === 0 && { ports: [unreadPort(network.unknown)] }),
  };
}

const unreadPort = (why: string): Port => ({ name: "uplink", vlans: { kind: "unknown", why }, hasUnknownCable: true });

function vlansOf({ trunks, native, basis }: ManagedUplink, { name, network }: ManagedHost): PortVlans {
  if (network.unknown !== undefined) return { kind: "unknown", why: network.unknown };
  if (network.pendingChanges === "included" && basis !== "kernel") return { kind: "unknown", why: pendingText(name) };
  if (trunks === undefined) return { kind: "unknown", why: "the settings of the uplink are not understood" };
  return { kind: "trunk", trunks, ...defined({ native }) };
}

function bridgeKindOf(uplink: ManagedUplink, networks: readonly ManagedNetwork[]): Port["bridgeKind"] {
  const own = networks.filter((network) => network.switch === uplink.switch);
  if (own.some(({ traditional }) => traditional !== undefined)) return "traditional";
  const kinds = own.map(({ kind }) => kind);
  if (kinds.includes("open-vswitch")) return "open-vswitch";
  return kinds.includes("distributed-port-group") ? "distributed" : undefined;
}

function bridgeOf(network: ManagedNetwork, portName: (card: string) => string): ObservedBridge {
  const active = [...new Set(network.active.map(portName))];
  const standby = network.standby.map(portName).filter((port) => !active.includes(port));
  const { name, vlan, defaultVlan } = network;
  return { name, vlan, bridge: network.switch, uplinks: { active, standby }, ...defined({ defaultVlan }) };
}
