import { bareAddress, isInSubnet } from "@trunkline/fabric";
import type { Device, DeviceInterface, Endpoint, Nic, Platform, Port, SpanningTree } from "@trunkline/fabric";
import { interfaceKey } from "./cabling.ts";
import type { Cabling } from "./cabling.ts";
import type { SegmentTable } from "./segments.ts";
import type { NetlabInterface, NetlabNode, NetlabTopology } from "./topology.ts";

/** Modules that learn routes. A router with static routes is assumed to have no learned routes. */
const routingProtocols: ReadonlySet<string> = new Set(["bgp", "eigrp", "isis", "ospf", "ripv2"]);

function unreadRoutes(node: NetlabNode, routes: NetlabNode["routes"]): string | undefined {
  const protocols = node.modules.filter((module) => routingProtocols.has(module));
  const tunnels = node.interfaces.filter(({ type }) => type === "tunnel").map(({ ifname }) => ifname);
  const missing = node.oddRoutes + node.routes.length - routes.length;
  const { transport, vrfs } = node.evpnOver;
  const reasons = [
    ...(node.leakingVrfs.length > 0 ? [`routes of other VRFs in ${node.leakingVrfs.join(", ")}`] : []),
    ...(missing > 0 ? [`${missing} static route${missing === 1 ? "" : "s"}`] : []),
    ...(routes.length > 0 && protocols.length > 0 ? [`routes that ${protocols.join(", ")} learns`] : []),
    ...(tunnels.length > 0 ? [`tunnels (${tunnels.join(", ")})`] : []),
    ...(vrfs.length > 0 ? [`EVPN over ${transport} for ${vrfs.join(", ")}`] : []),
    ...(node.modules.includes("mpls") && node.vrfs.length > 0 ? ["VRFs over MPLS"] : []),
  ];
  return reasons.length === 0 ? undefined : reasons.join("; ");
}

/** EVPN over MPLS or segment routing connects VLANs without a link. The import adds a port with an unknown cable. */
function unreadPorts(node: NetlabNode, segments: SegmentTable): readonly Port[] {
  const { transport, vlans } = node.evpnOver;
  if (vlans.length === 0) return [];
  const trunks = vlans.map((name) => segments.ofVlan(node, name, `${node.path}.evpn.vlans`).vlan);
  return [{ name: `evpn-${transport}`, vlans: { kind: "trunk", trunks }, hasUnknownCable: true }];
}

const platforms: Readonly<Partial<Record<string, Platform>>> = {
  eos: "eos",
  nxos: "nx-os",
  iosv: "ios",
  iosvl2: "ios",
  iol: "ios",
  ioll2: "ios",
  csr: "ios",
  cat8000v: "ios",
  vmx: "junos",
  vptx: "junos",
  vsrx: "junos",
  "vjunos-router": "junos",
  "vjunos-switch": "junos",
  frr: "linux-bridge",
};

export const isHost = (node: NetlabNode): boolean => node.role === "host";

export function deviceOf(node: NetlabNode, cabling: Cabling, segments: SegmentTable): Device {
  const ports = [...(cabling.ports.get(node.name) ?? []), ...unreadPorts(node, segments)];
  const interfaces = isHost(node) ? [] : interfacesOf(node, cabling, segments);
  const isSwitch = node.role === "bridge" || [...node.vlans.values()].some(({ mode }) => mode !== "route");
  const platform = node.device === undefined ? undefined : platforms[node.device];
  const peerGroup = node.interfaces.find(({ lag }) => lag.peerGroup !== undefined)?.lag.peerGroup;
  const routes = isHost(node) ? [] : routesOf(node, interfaces);
  const unread = isHost(node) ? undefined : unreadRoutes(node, routes);
  const tree = treeOf(node);
  return {
    name: node.name,
    kind: isHost(node) ? "host" : isSwitch ? "switch" : "router",
    ports,
    ...(node.vlans.size === 0 || isHost(node) ? {} : { vlans: definedVlans(node, cabling) }),
    ...(peerGroup === undefined ? {} : { mlag: `peergroup-${peerGroup}` }),
    spanningTree: tree,
    ...(interfaces.length === 0 ? {} : { interfaces }),
    ...(routes.length === 0 ? {} : { routes }),
    ...(node.discards.length === 0 || isHost(node) ? {} : { discards: node.discards }),
    unread,
    ...(node.vtep === undefined ? {} : { vtep: vtepOf(node, node.vtep) }),
    platform,
  };
}

export function segmentAt(
  node: NetlabNode,
  port: NetlabInterface,
  cabling: Cabling,
  segments: SegmentTable,
): string | undefined {
  if (port.type === "loopback") return undefined;
  const name =
    port.type === "svi" ? port.sviVlan : port.type === "vlan_member" ? (port.vlans.access ?? port.sviVlan) : undefined;
  if (name !== undefined) return segments.ofVlan(node, name, port.path).segment;
  return cabling.untagged.get(interfaceKey(node.name, port.ifname))?.segment;
}

/** A host is also an endpoint with the same name, because traffic starts and ends there. */
export function endpointOf(
  node: NetlabNode,
  cabling: Cabling,
  segments: SegmentTable,
  gatewayOf: (segment: string, addresses: readonly string[], path: string) => string | undefined,
): Endpoint | undefined {
  const nics = node.interfaces.flatMap((port): readonly Nic[] => {
    const segment = segmentAt(node, port, cabling, segments);
    if (segment === undefined || port.addresses.length === 0) return [];
    const gateway =
      port.gateway === undefined ? undefined : gatewayOf(segment, port.gateway.addresses, port.gateway.path);
    return [
      {
        segment,
        mac: port.mac,
        addresses: port.addresses.map(bareAddress),
        gateway,
      },
    ];
  });
  return nics.length === 0 ? undefined : { name: node.name, kind: "server", device: node.name, nics };
}

function definedVlans(node: NetlabNode, cabling: Cabling): readonly number[] {
  const routed = (cabling.ports.get(node.name) ?? []).flatMap(({ vlans }) =>
    vlans.kind === "access" ? [vlans.tag] : [],
  );
  return [...new Set([...[...node.vlans.values()].map(({ vlan }) => vlan), ...routed])].toSorted((a, b) => a - b);
}

function interfacesOf(node: NetlabNode, cabling: Cabling, segments: SegmentTable): readonly DeviceInterface[] {
  return node.interfaces.flatMap((port) => {
    const segment = segmentAt(node, port, cabling, segments);
    if (segment === undefined) return [];
    return port.addresses.map((address) => ({
      segment,
      address,
      mac: port.mac,
    }));
  });
}

/** Skips routes whose next hop is not in the subnet of an interface. */
function routesOf(node: NetlabNode, interfaces: readonly DeviceInterface[]): NetlabNode["routes"] {
  return node.routes
    .map(({ prefix, via }) => ({ prefix, via: bareAddress(via) }))
    .filter(({ via }) => interfaces.some(({ address }) => isInSubnet(via, address)));
}

function vtepOf(node: NetlabNode, address: string): NonNullable<Device["vtep"]> {
  const bare = bareAddress(address);
  if (!node.hasEvpn) return { address: bare };
  return { address: bare, irb: node.hasSymmetricVrf ? "symmetric" : "asymmetric" };
}

const treeModes: Readonly<Partial<Record<string, SpanningTree["mode"]>>> = {
  stp: "rstp",
  rstp: "rstp",
  mstp: "mst",
  pvrst: "rpvst",
};

function treeOf(node: NetlabNode): SpanningTree | undefined {
  const { stp } = node;
  if (stp === undefined) return undefined;
  const mode = stp.isEnabled ? treeModes[stp.protocol ?? "stp"] : "off";
  const byVlan = [...node.vlans.values()].flatMap(({ vlan, stpPriority }) =>
    stpPriority === undefined ? [] : [[String(vlan), stpPriority] as const],
  );
  return {
    mode: mode ?? "rstp",
    priority: stp.priority,
    // Only the mode "rpvst" has a tree per VLAN, and therefore priorities per VLAN.
    ...(byVlan.length === 0 || mode !== "rpvst" ? {} : { priorityByVlan: Object.fromEntries(byVlan) }),
  };
}

export const understoodModules: ReadonlySet<string> = new Set([
  "vlan",
  "vrf",
  "vxlan",
  "evpn",
  "gateway",
  "lag",
  "stp",
  "routing",
]);

export function nodesOf(topology: NetlabTopology): readonly NetlabNode[] {
  return [...topology.nodes.values()];
}
