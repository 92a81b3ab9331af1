import { join } from "node:path";
import { UNDERLAY_PREFIX } from "./check-link.ts";
import { hasTunnels, isRoutedPort } from "./compile-evpn.ts";
import { withPrefixLength } from "./ipv4.ts";
import { inIpv6WithPrefix, ipv6Name } from "./ipv6.ts";
import type {
  Attachment,
  BridgePlan,
  CableEnd,
  CablePlan,
  FilterKind,
  FilterPlan,
  PortPlan,
  UnderlayPlan,
} from "./lab-plan.ts";
import { internalPortName, known } from "./lookup.ts";
import type { Lookup } from "./lookup.ts";
import { interconnectSchema } from "./routing-schema.ts";
import type { FiltersSpec, InterfaceSpec } from "./routing-schema.ts";
import { VLAN_ROLES } from "./schema.ts";
import type { HostSpec, LinkEndSpec, LinkSpec } from "./schema.ts";

/** Each tunnel's underlay is a /30 of TEST-NET-1 (RFC 5737). */
const UNDERLAY_NETWORK = "192.0.2";
const UNDERLAY_ADDRESSES = 4;

export function compileBridges(lookup: Lookup): readonly BridgePlan[] {
  const tunnels = tunnelsOf(lookup.topology.links);
  const { hosts, switches } = lookup.topology;
  const names = [...hosts, ...switches].filter(({ network }) => network === "open-vswitch").map(({ name }) => name);
  return lookup.nodes
    .filter((node) => names.includes(node.name))
    .map((node): BridgePlan => {
      const ends = lookup.topology.links.flatMap((link) =>
        [link.a, link.b]
          .filter((end) => end.device === node.name)
          .map((end) => ({ end, tunnel: tunnels.get(end), link })),
      );
      const underlays = ends.flatMap(({ end, tunnel }, index): UnderlayPlan[] =>
        tunnel === undefined
          ? []
          : [{ bridge: `under${index}`, device: underlayDevice(end), address: `${tunnel.local}/30`, mtu: tunnel.mtu }],
      );
      return {
        node,
        ports: [
          ...ends.map(({ end, tunnel }) =>
            tunnel === undefined ? uplink(lookup, end) : tunnelPort(lookup, end, tunnel),
          ),
          ...internalPorts(lookup, node.name),
        ],
        underlays,
        database: join(node.folder, "ovs/conf.db"),
        databaseSocket: join(node.folder, "ovs/db.sock"),
        controlSocket: join(node.folder, "ovs/vs.ctl"),
      };
    });
}

export function compileCables(lookup: Lookup): readonly CablePlan[] {
  return lookup.topology.links.map((link, index): CablePlan => {
    const isTunnel = link.kind === "dci";
    const filters = link.filters === undefined ? undefined : filterPlan(lookup, link.filters);
    // Links between leaves need a larger MTU for the tunnel headers.
    const isUnderlay = [link.a, link.b].every(({ device }) => hasTunnels(lookup.topology, device));
    return {
      a: cableEnd(lookup, link.a, isTunnel),
      b: cableEnd(lookup, link.b, isTunnel),
      kind: link.kind,
      ...(isTunnel || isUnderlay ? { mtu: interconnect(link).underlayMtu } : {}),
      filters,
      capacityBps: link.capacityBps,
      ...(link.latencyMs === undefined
        ? {}
        : { latency: { ms: link.latencyMs, devices: [`delay${index}a`, `delay${index}b`] } }),
      moveBudget: link.moveBudget,
    };
  });
}

export function attachmentOf(lookup: Lookup, device: string, segment?: string): Attachment {
  const ends = lookup.topology.links.flatMap(({ a, b }) => [
    { own: a, other: b },
    { own: b, other: a },
  ]);
  const { other } = known(
    ends.find(({ own }) => own.device === device && (own.access === undefined || own.access === segment)),
    device,
  );
  return { device: other.device, port: other.port };
}

type Tunnel = { readonly local: string; readonly remote: string; readonly vni: number; readonly mtu: number };

function tunnelsOf(links: readonly LinkSpec[]): ReadonlyMap<LinkEndSpec, Tunnel> {
  const tunnels = links.filter((link) => link.kind === "dci");
  return new Map(
    tunnels.flatMap((link, index) => {
      const [one, other] = [1, 2].map((host) => `${UNDERLAY_NETWORK}.${index * UNDERLAY_ADDRESSES + host}`);
      const { vni, underlayMtu: mtu } = interconnect(link);
      const [a, b] = [known(one, "underlay"), known(other, "underlay")];
      return [
        [link.a, { local: a, remote: b, vni, mtu }],
        [link.b, { local: b, remote: a, vni, mtu }],
      ] as const;
    }),
  );
}

function interconnect(link: LinkSpec): NonNullable<LinkSpec["dci"]> {
  return link.dci ?? interconnectSchema.parse({});
}

function underlayDevice(end: LinkEndSpec): string {
  return `${UNDERLAY_PREFIX}${end.port}`;
}

function uplink(lookup: Lookup, end: LinkEndSpec): PortPlan {
  if (end.access !== undefined) {
    return { kind: "access", name: end.port, vlanId: lookup.segment(end.access).vlanId };
  }
  return { kind: "trunk", name: end.port, vlanIds: trunkOf(lookup, end) };
}

function tunnelPort(lookup: Lookup, end: LinkEndSpec, tunnel: Tunnel): PortPlan {
  return {
    kind: "tunnel",
    name: end.port,
    vlanIds: trunkOf(lookup, end),
    vni: tunnel.vni,
    localAddress: tunnel.local,
    remoteAddress: tunnel.remote,
  };
}

function trunkOf(lookup: Lookup, end: LinkEndSpec): readonly number[] {
  return (end.trunk ?? []).map((name) => lookup.segment(name).vlanId);
}

function internalPorts(lookup: Lookup, device: string): readonly PortPlan[] {
  const host = lookup.topology.hosts.find((candidate) => candidate.name === device);
  const layer3 = lookup.topology.switches.find((candidate) => candidate.name === device);
  const ownInterfaces = [...(host === undefined ? [] : hostInterfaces(host)), ...(layer3?.interfaces ?? [])];
  return ownInterfaces.map(({ segment: name, address }): PortPlan => {
    const segment = lookup.segment(name);
    const { vlanId, subnet } = segment;
    return {
      kind: "internal",
      name: internalPortName(vlanId),
      vlanId,
      address: withPrefixLength(address, subnet),
      ...inIpv6WithPrefix(segment, address),
    };
  });
}

export function hostInterfaces({ addresses }: HostSpec): readonly InterfaceSpec[] {
  return VLAN_ROLES.flatMap((segment) => {
    const address = addresses[segment];
    return address === undefined ? [] : [{ segment, address }];
  });
}

function cableEnd(lookup: Lookup, end: LinkEndSpec, isTunnel: boolean): CableEnd {
  return {
    node: lookup.node(end.device),
    port: end.port,
    device: isTunnel ? underlayDevice(end) : end.port,
    ...ownAddress(lookup, end),
    vlans:
      end.access !== undefined
        ? { kind: "access", vlanId: lookup.segment(end.access).vlanId }
        : end.trunk === undefined
          ? undefined
          : { kind: "trunk", vlanIds: trunkOf(lookup, end) },
  };
}

/**
 * The address of a cable's end that is not a switch port: at the SAN, a client, a router, or a host port without
 * bridge.
 */
function ownAddress(lookup: Lookup, end: LinkEndSpec): Pick<CableEnd, "address" | "address6"> {
  const { san, clients, routers, hosts, switches } = lookup.topology;
  const router = routers.find((candidate) => candidate.name === end.device);
  const host = hosts.find(({ name, network }) => name === end.device && network === "linux-bridges");
  const bridged = Object.values(host?.bridges ?? {});
  const ownInterfaces = [
    ...(san?.name === end.device ? [{ address: san.address, segment: "storage" }] : []),
    ...clients
      .filter((client) => client.name === end.device)
      .flatMap((client) => [{ segment: client.segment, address: client.address }, ...client.interfaces])
      .filter(({ segment }) => end.access === undefined || end.access === segment),
    ...(host === undefined ? [] : hostInterfaces(host)).filter(
      ({ segment }) => segment === end.access && !bridged.includes(segment),
    ),
    ...(router?.interfaces.filter(({ segment }) => segment === end.access) ?? []),
    ...(isRoutedPort(lookup.topology, end)
      ? switches.flatMap(({ name, interfaces }) =>
          name === end.device ? interfaces.filter(({ segment }) => segment === end.access) : [],
        )
      : []),
  ];
  const [own] = ownInterfaces;
  if (own === undefined) return { address: undefined };
  const segment = lookup.segment(own.segment);
  return { address: withPrefixLength(own.address, segment.subnet), ...inIpv6WithPrefix(segment, own.address) };
}

function filterPlan({ topology }: Lookup, filters: FiltersSpec): FilterPlan | undefined {
  const drops = (["hello", "virtualMac", "gatewayArp"] as const).filter((kind: FilterKind) => filters[kind] === "yes");
  if (drops.length === 0) return undefined;
  if (filters.gateways === undefined) return { drops };
  const gateways = filters.gateways.flatMap((name) => {
    const segment = topology.gateways.find((gateway) => gateway.name === name)?.segment ?? "";
    return topology.vlans[segment]?.subnet6 === undefined ? [name] : [name, ipv6Name(name)];
  });
  return { drops, gateways };
}
