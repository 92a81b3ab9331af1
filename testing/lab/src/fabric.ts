/**
 * Describes the lab as a Fabric (packages/core/fabric), so that tests can compare predictions with real traffic. The
 * description follows from the plan and the current host of each VM.
 *
 * Values that the lab does not configure (most latencies and capacities) are left out as unknown. Later changes, such
 * as cut links, filters or stopped gateways, are not included.
 */
import { writeFabricDocument } from "@trunkline/fabric";
import type {
  Device,
  Endpoint,
  Fabric,
  Gateway,
  GatewayMember,
  Link,
  LinkFilters,
  Nic,
  Port,
  PortVlans,
} from "@trunkline/fabric";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { rolesOf } from "./fabric-roles.ts";
import type {
  BridgePlan,
  CableEnd,
  CablePlan,
  GatewayMemberPlan,
  GatewayPlan,
  LabPlan,
  NodePlan,
  PortPlan,
  SanPlan,
  SegmentPlan,
  VmPlan,
  RouterPlan,
} from "./topology/lab-plan.ts";
import { inIpv6, ipv6Name } from "./topology/ipv6.ts";
import { BRIDGE } from "./world/open-vswitch.ts";

/** Default MTU of veth pairs and guest network cards. Only cables below tunnels have a different one. */
const ETHERNET_MTU = 1500;
/** Outer Ethernet, IPv4, UDP and VXLAN headers (RFC 7348, 5), and the VLAN tag of the inner frame. */
const VXLAN_OVERHEAD_BYTES = 14 + 20 + 8 + 8 + 4;

/** Current host by VM name. VMs without an entry run on the host of the plan. */
export type Placement = ReadonlyMap<string, string>;

/** The GLBP member that forwards a machine's traffic, by the machine's address. */
export type ForwarderByAddress = ReadonlyMap<string, string>;

export function labFabric(
  plan: LabPlan,
  placement: Placement = new Map(),
  forwarders: ForwarderByAddress = new Map(),
): Fabric {
  return {
    sites: plan.sites.map((name) => ({ name })),
    segments: plan.segments.map((segment) => ({
      name: segment.name,
      vlan: segment.vlanId,
      ...vniOf(plan, segment),
      subnets: [segment.subnet, ...(segment.subnet6 === undefined ? [] : [segment.subnet6])],
      mtu: ETHERNET_MTU,
    })),
    devices: [
      ...plan.bridges.map((bridge) => bridgeDevice(plan, bridge)),
      ...linuxDevices(plan, ETHERNET_MTU),
      ...pureRouters(plan),
    ],
    links: plan.cables.filter(({ a, b }) => isDevice(a.node) && isDevice(b.node)).map(fabricLink),
    gateways: plan.gateways.flatMap(fabricGateways),
    hostRoutes: plan.hostRoutes.map(({ segment, mode, ingress }) => ({ segment: segment.name, mode, ingress })),
    services: [],
    endpoints: endpoints(plan, placement, forwarders),
    flows: [],
    clusters: [{ name: "hosts", hosts: plan.hosts.map(({ node }) => node.name) }],
  };
}

function vniOf({ linuxBridges }: LabPlan, segment: SegmentPlan): { readonly vni?: number } {
  const joined = linuxBridges.find((bridge) => bridge.segment.name === segment.name && bridge.overlay !== undefined);
  return joined?.overlay === undefined ? {} : { vni: joined.overlay.vni };
}

export const fabricFileOf = (plan: LabPlan): string => join(plan.folder, "fabric.yaml");

/** Writes fabric.yaml. With `isFound`, leaves out what discovery reads from the switches. */
export function writeFabric(plan: LabPlan, fabric: Fabric, isFound: boolean): void {
  const file = fabricFileOf(plan);
  writeFileSync(file, writeFabricDocument(isFound ? rolesOf(fabric) : fabric), { mode: 0o600 });
}

function isDevice(node: NodePlan): boolean {
  return node.kind === "host" || node.kind === "switch" || node.kind === "router";
}

function bridgeDevice(plan: LabPlan, bridge: BridgePlan): Device {
  const { node } = bridge;
  const router = plan.routers.find((candidate) => candidate.node === node);
  const host = plan.hosts.find((candidate) => candidate.node === node);
  const mlag = plan.mlagDomains[node.name];
  return {
    name: node.name,
    kind: node.kind === "host" ? "host" : "switch",
    ...siteOf(node),
    ports: bridge.ports.map((port) => fabricPort(plan, node, port)),
    mlag,
    spanningTree: { mode: "off" },
    ...(router === undefined ? {} : routing(router)),
    ...(host === undefined ? {} : { migration: { segment: "migration", address: host.migrationAddress } }),
    platform: "open-vswitch",
    ovsdb: `unix:${bridge.databaseSocket}`,
    bridge: BRIDGE,
  };
}

function siteOf({ site }: NodePlan): { readonly site?: string } {
  return site === undefined ? {} : { site };
}

function fabricPort(plan: LabPlan, node: NodePlan, port: PortPlan): Port {
  switch (port.kind) {
    case "trunk":
      return { name: port.name, vlans: { kind: "trunk", trunks: port.vlanIds }, mtu: ETHERNET_MTU };
    case "access":
    case "internal":
      return { name: port.name, vlans: { kind: "access", tag: port.vlanId }, mtu: ETHERNET_MTU };
    case "tunnel": {
      const cable = plan.cables.find(({ a, b }) => [a, b].some((end) => end.node === node && end.port === port.name));
      const vlans = { kind: "trunk", trunks: port.vlanIds } as const;
      return { name: port.name, vlans, mtu: cable?.mtu ?? ETHERNET_MTU };
    }
  }
}

function pureRouters(plan: LabPlan): readonly Device[] {
  return plan.routers
    .filter(({ node }) => node.kind === "router")
    .map((router): Device => ({
      name: router.node.name,
      kind: "router",
      ...siteOf(router.node),
      ports: plan.cables
        .flatMap(({ a, b }) => [a, b])
        .filter((end) => end.node === router.node)
        .map((end) => ({ name: end.port, vlans: endVlans(end), mtu: ETHERNET_MTU })),
      ...routing(router),
    }));
}

function endVlans({ node, port, vlans }: CableEnd): PortVlans {
  if (vlans?.kind !== "access") throw new Error(`the port ${port} of ${node.name} is in no segment`);
  return { kind: "access", tag: vlans.vlanId };
}

function fabricLink({ a, b, kind, filters, capacityBps, latency, moveBudget }: CablePlan): Link {
  return {
    a: { device: a.node.name, port: a.port },
    b: { device: b.node.name, port: b.port },
    ...(kind === "wire" ? {} : { kind }),
    ...(kind === "dci"
      ? {
          dci: {
            technology: "vxlan" as const,
            overheadBytes: VXLAN_OVERHEAD_BYTES,
            floodsUnknownUnicast: "yes" as const,
            // Open vSwitch does not forward frames to 01:80:c2:00:00:0x by default (`forward-bpdu`).
            carriesBpdus: "no" as const,
          },
        }
      : {}),
    ...(capacityBps === undefined ? {} : { capacityBps, capacityBackBps: capacityBps }),
    ...(latency === undefined ? {} : { latencyUs: latency.ms * 1000 }),
    ...(filters === undefined ? {} : { filters: linkFilters(filters.drops, filters.gateways) }),
    ...(moveBudget === undefined ? {} : { moveBudget: moveBudget }),
  };
}

function linkFilters(drops: readonly string[], gateways: readonly string[] | undefined): LinkFilters {
  const isDropped = (kind: string) => (drops.includes(kind) ? "yes" : "no");
  return {
    hello: isDropped("hello"),
    virtualMac: isDropped("virtualMac"),
    gatewayArp: isDropped("gatewayArp"),
    gateways,
  };
}

/** A Fabric gateway has one address. An IPv6 address becomes a second gateway with the same members. */
function fabricGateways(gateway: GatewayPlan): readonly Gateway[] {
  const { address6, segment, members } = gateway;
  if (address6 === undefined) return [fabricGateway(gateway)];
  const inBoth = members.map((member) => ({ ...member, address: inIpv6(segment, member.address).address6 ?? "" }));
  return [
    fabricGateway(gateway),
    fabricGateway({ ...gateway, name: ipv6Name(gateway.name), address: address6, members: inBoth }),
  ];
}

function fabricGateway(gateway: GatewayPlan): Gateway {
  const isElected = gateway.kind === "vrrp" || gateway.kind === "hsrp" || gateway.kind === "glbp";
  return {
    name: gateway.name,
    segment: gateway.segment.name,
    kind: gateway.kind,
    address: gateway.address,
    ...("mac" in gateway ? { mac: gateway.mac } : {}),
    ...("group" in gateway ? { group: gateway.group } : {}),
    ...("helloMs" in gateway ? { helloMs: gateway.helloMs } : {}),
    ...("holdMs" in gateway ? { holdMs: gateway.holdMs } : {}),
    members: gateway.members.map((member) => fabricMember(member, gateway, isElected)),
    intendedActive: gateway.intendedActive,
  };
}

function fabricMember(
  { node, address, priority, preempts, weight }: GatewayMemberPlan,
  gateway: GatewayPlan,
  isElected: boolean,
): GatewayMember {
  const own = gateway.kind === "anycast" && address === gateway.address ? {} : { address };
  return {
    device: node.name,
    ...own,
    ...(isElected ? { priority, preempts } : {}),
    ...(gateway.kind === "glbp" ? { weight } : {}),
  };
}

type NicPlan = Pick<VmPlan, "segment" | "address" | "address6" | "gateway">;

function endpoints(plan: LabPlan, placement: Placement, forwarders: ForwarderByAddress): readonly Endpoint[] {
  const nic = ({ segment, address, address6, gateway }: NicPlan): Nic => {
    const forwarder = forwarders.get(address);
    return {
      segment: segment.name,
      addresses: [address, ...(address6 === undefined ? [] : [address6])],
      gateway: gateway?.name,
      forwarder,
    };
  };
  return [
    ...plan.vms.map((vm): Endpoint => ({
      name: vm.name,
      kind: "vm",
      device: placement.get(vm.name) ?? vm.host,
      nics: [{ ...nic(vm), mac: vm.mac }],
      memoryMiB: vm.memoryMiB,
    })),
    ...plan.clients.map((client): Endpoint => ({
      name: client.node.name,
      // Clients behind a router are outside the lab's switched network.
      kind: [...plan.bridges, ...plan.linuxBridges].some(({ node }) => node.name === client.attachedTo.device)
        ? "server"
        : "external",
      ...client.attachedTo,
      nics: [nic(client)],
    })),
    ...(plan.san === undefined ? [] : [sanEndpoint(plan.san)]),
  ];
}

function sanEndpoint({ node, address, attachedTo }: SanPlan): Endpoint {
  return { name: node.name, kind: "server", ...attachedTo, nics: [{ segment: "storage", addresses: [address] }] };
}

function linuxDevices(plan: LabPlan, mtu: number): readonly Device[] {
  const nodes = new Set(plan.linuxBridges.map(({ node }) => node));
  return [...nodes].map((node) => linuxDevice(plan, node, mtu));
}

function linuxDevice(plan: LabPlan, node: NodePlan, mtu: number): Device {
  const bridges = plan.linuxBridges.filter((bridge) => bridge.node === node);
  const host = plan.hosts.find((candidate) => candidate.node === node);
  return {
    name: node.name,
    kind: host === undefined ? "switch" : "host",
    site: node.site,
    ports: portsOf(plan, node, mtu),
    spanningTree: { mode: "off" },
    ...leafRouting(plan, node),
    ...(host === undefined
      ? {}
      : {
          migration: { segment: "migration", address: host.migrationAddress },
          networks: bridges.map(({ name, segment }) => ({ name, vlan: segment.vlanId, bridge: name })),
        }),
    platform: "linux-bridge",
  };
}

function portsOf(plan: LabPlan, node: NodePlan, mtu: number): readonly Port[] {
  const router = plan.routers.find((candidate) => candidate.node === node);
  const isRouted = (port: string): boolean => router?.interfaces.some(({ device }) => device === port) === true;
  return plan.cables.flatMap((cable) =>
    [cable.a, cable.b].flatMap(({ node: at, port: name, vlans }): readonly Port[] =>
      at === node && vlans?.kind === "access"
        ? [
            {
              name,
              vlans: { kind: "access", tag: vlans.vlanId },
              mtu: cable.mtu ?? mtu,
              ...(isRouted(name) ? { isRouted: true } : {}),
            },
          ]
        : [],
    ),
  );
}

function routing({ interfaces, routes }: RouterPlan): Pick<Device, "interfaces" | "routes"> {
  return {
    interfaces: interfaces.flatMap(({ segment, prefixedAddress, prefixedAddress6 }) =>
      [prefixedAddress, ...(prefixedAddress6 === undefined ? [] : [prefixedAddress6])].map((address) => ({
        segment: segment.name,
        address,
      })),
    ),
    routes,
  };
}

function leafRouting(plan: LabPlan, node: NodePlan): Pick<Device, "vtep" | "interfaces" | "routes"> {
  const speaker = plan.speakers.find((candidate) => candidate.node === node);
  const router = plan.routers.find((candidate) => candidate.node === node);
  return {
    ...(speaker === undefined ? {} : { vtep: { address: speaker.loopback, irb: "symmetric" } }),
    ...(router === undefined ? {} : routing(router)),
  };
}
