import { importError, isInSubnet, macText, withoutUnitZero } from "@trunkline/fabric";
import {
  at,
  entriesOf,
  isAbsent,
  isMapping,
  itemsOf,
  maybeFlag,
  maybeNumber,
  maybeText,
  textOf,
  vlanOf,
} from "../source.ts";
import type { Source } from "../source.ts";
import type {
  NetlabGateway,
  NetlabInterface,
  NetlabLink,
  NetlabNode,
  NetlabPortVlans,
  NetlabTopology,
  NetlabVlan,
} from "./topology.ts";

const transformedHint = "Import the output of netlab create -o yaml, not the topology file that you wrote.";

export function readTopology(root: Source): NetlabTopology {
  if (isAbsent(at(root, "nodes"))) throw importError("nodes", "is missing", transformedHint);
  return {
    modules: itemsOf(at(root, "module")).map(textOf),
    // VLANs without a number are numbered by each node, for example the default VLAN of a bridge.
    vlans: readVlans(at(root, "vlans"), (vlan) => !isAbsent(at(vlan, "id"))),
    nodes: new Map(entriesOf(at(root, "nodes")).map(([name, source]) => [name, readNode(name, source)])),
    links: itemsOf(at(root, "links")).map(readLink),
    vrrpGroup: maybeNumber(under(root, "gateway", "vrrp", "group")),
  };
}

function readVlans(source: Source, isMeant: (vlan: Source) => boolean = () => true): ReadonlyMap<string, NetlabVlan> {
  const vlans = entriesOf(source).filter(([, vlan]) => isMeant(vlan));
  return new Map(
    vlans.map(([name, vlan]) => [
      name,
      {
        path: vlan.path,
        vlan: vlanOf(at(vlan, "id")),
        vni: maybeNumber(at(vlan, "vni")),
        vrf: maybeText(at(vlan, "vrf")),
        mode: maybeText(at(vlan, "mode")),
        subnets: prefixesOf(at(vlan, "prefix")),
        stpPriority: maybeNumber(under(vlan, "stp", "priority")),
      },
    ]),
  );
}

function readNode(name: string, node: Source): NetlabNode {
  if (isAbsent(at(node, "interfaces"))) throw importError(`${node.path}.interfaces`, "is missing", transformedHint);
  const stp = at(node, "stp");
  const role = maybeText(at(node, "role"));
  const statics = itemsOf(under(node, "routing", "static"));
  const routes = statics.flatMap(readRoute);
  const transport = maybeText(under(node, "evpn", "transport")) ?? "vxlan";
  const extended = (key: string): readonly string[] =>
    transport === "vxlan" ? [] : itemsOf(under(node, "evpn", key)).map(textOf);
  const interfaces = withGroupTrunks(itemsOf(at(node, "interfaces")).map(readInterface));
  return {
    path: node.path,
    name,
    role,
    device: maybeText(at(node, "device")),
    vlans: readVlans(at(node, "vlans")),
    interfaces: role === "host" ? interfaces.map((port) => withNextHop(port, routes)) : interfaces,
    mtu: maybeNumber(at(node, "mtu")),
    vtep: maybeText(under(node, "vxlan", "vtep")),
    vxlanVlans: itemsOf(under(node, "vxlan", "vlans")).map(textOf),
    hasEvpn: !isAbsent(at(node, "evpn")),
    hasSymmetricVrf: entriesOf(at(node, "vrfs")).some(([, vrf]) => !isAbsent(under(vrf, "evpn", "transit_vni"))),
    vrrpGroup: maybeNumber(under(node, "gateway", "vrrp", "group")),
    stp: isAbsent(stp)
      ? undefined
      : {
          isEnabled: maybeFlag(at(stp, "enable")) ?? true,
          ...given("protocol", maybeText(at(stp, "protocol"))),
          ...given("priority", maybeNumber(at(stp, "priority"))),
        },
    routes,
    oddRoutes: statics.filter((route) => readRoute(route).length === 0 && !isDiscarding(route)).length,
    discards: statics.filter(isDiscarding).flatMap((route) =>
      ["ipv4", "ipv6"].flatMap((family) => {
        const prefix = addressOf(at(route, family));
        return prefix === undefined ? [] : [{ prefix, ...given("vrf", maybeText(at(route, "vrf"))) }];
      }),
    ),
    modules: itemsOf(at(node, "module")).map(textOf),
    vrfs: entriesOf(at(node, "vrfs")).map(([name]) => name),
    leakingVrfs: leakingVrfsOf(at(node, "vrfs")),
    evpnOver: { transport, vlans: extended("vlans"), vrfs: extended("vrfs") },
  };
}

function leakingVrfsOf(vrfs: Source): readonly string[] {
  return entriesOf(vrfs).flatMap(([name, vrf]) => {
    const [imported, exported] = ["import", "export"].map((key) => itemsOf(at(vrf, key)).map(textOf));
    return imported?.every((target) => exported?.includes(target)) === true ? [] : [name];
  });
}

function readRoute(route: Source): NetlabNode["routes"] {
  const nextVrf = at(at(route, "nexthop"), "vrf");
  if (nextVrf.value !== undefined && maybeText(nextVrf) !== maybeText(at(route, "vrf"))) return [];
  return ["ipv4", "ipv6"].flatMap((family) => {
    const prefix = addressOf(at(route, family));
    const via = addressOf(under(route, "nexthop", family));
    return prefix === undefined || via === undefined ? [] : [{ prefix, via }];
  });
}

const isDiscarding = (route: Source): boolean => !isAbsent(at(at(route, "nexthop"), "discard"));

/** Hosts without a gateway use their static routes. With several next hops in a subnet, the gateway is unknown. */
function withNextHop(port: NetlabInterface, routes: NetlabNode["routes"]): NetlabInterface {
  if (port.gateway !== undefined) return port;
  const own = port.addresses.flatMap((address) => {
    const hops = new Set(routes.map(({ via }) => via).filter((via) => isInSubnet(via, address)));
    return hops.size === 1 ? [...hops] : [];
  });
  if (own.length === 0) return port;
  const none = { protocol: undefined, mac: undefined, group: undefined, priority: undefined, preempts: undefined };
  return { ...port, gateway: { ...none, path: port.path, addresses: own } };
}

/** A link group with VLAN subinterfaces has no VLAN list, so the subinterfaces provide the VLANs. */
function withGroupTrunks(interfaces: readonly NetlabInterface[]): readonly NetlabInterface[] {
  return interfaces.map((group) => {
    if (group.type !== "lag" || group.vlans.access !== undefined || group.vlans.trunk !== undefined) return group;
    const trunk = interfaces.flatMap(({ type, parent, vlans, sviVlan }) =>
      type === "vlan_member" && parent === group.ifname ? (vlans.access ?? sviVlan ?? []) : [],
    );
    return trunk.length === 0 ? group : { ...group, vlans: { ...group.vlans, trunk } };
  });
}

function readInterface(source: Source): NetlabInterface {
  const vlan = at(source, "vlan");
  const lag = at(source, "lag");
  return {
    path: source.path,
    type: maybeText(at(source, "type")),
    ifindex: maybeNumber(at(source, "ifindex")),
    // On Junos, netlab names a port with unit 0 in the node, but without a unit in the link.
    ifname: withoutUnitZero(textOf(at(source, "ifname"))),
    linkindex: maybeNumber(at(source, "linkindex")),
    addresses: addressesOf(source),
    mac: macText(maybeText(at(source, "mac_address")) ?? ""),
    mtu: maybeNumber(at(source, "mtu")),
    vlans: readPortVlans(vlan),
    parent: maybeText(at(source, "parent_ifname")),
    vrf: maybeText(at(source, "vrf")),
    sviVlan: maybeText(at(vlan, "name")) ?? maybeText(at(source, "vlan_name")),
    lag: {
      ...given("number", maybeNumber(at(lag, "ifindex"))),
      ...given("parent", maybeNumber(at(lag, "_parentindex"))),
      ...given("peerGroup", peerGroupOf(lag)),
      isMlag: at(lag, "_mlag").value === true || at(lag, "mlag").value === true,
    },
    gateway: readGateway(at(source, "gateway")),
  };
}

function readGateway(source: Source): NetlabGateway | undefined {
  if (!isMapping(source)) return undefined;
  return {
    path: source.path,
    protocol: maybeText(at(source, "protocol")),
    addresses: addressesOf(source),
    mac: macText(maybeText(under(source, "anycast", "mac")) ?? ""),
    group: maybeNumber(under(source, "vrrp", "group")),
    priority: maybeNumber(under(source, "vrrp", "priority")),
    preempts: maybeFlag(under(source, "vrrp", "preempt")),
  };
}

function readLink(source: Source): NetlabLink {
  const { path } = source;
  const lag = at(source, "lag");
  if (!isMapping(source) || isAbsent(at(source, "interfaces")))
    throw importError(path, "has no list of interfaces", transformedHint);
  return {
    path,
    index: maybeNumber(at(source, "linkindex")) ?? Number(/\d+/.exec(path)?.[0] ?? 0) + 1,
    type: maybeText(at(source, "type")),
    bridge: maybeText(at(source, "bridge")),
    ends: itemsOf(at(source, "interfaces")).map((end) => ({
      path: end.path,
      node: textOf(at(end, "node")),
      ifindex: maybeNumber(at(end, "ifindex")),
      ifname: maybeText(at(end, "ifname")),
      vlans: readPortVlans(at(end, "vlan")),
      mode: maybeText(under(end, "vlan", "mode")) ?? maybeText(at(end, "_vlan_mode")),
      isRouted: [at(end, "ipv4"), at(end, "ipv6")].some(({ value }) => value === true || typeof value === "string"),
    })),
    subnets: prefixesOf(at(source, "prefix")),
    bandwidthKbps: maybeNumber(at(source, "bandwidth")),
    delayUs: delayOf(under(source, "tc", "delay")),
    rateKbps: maybeNumber(under(source, "tc", "rate")),
    lagParent: maybeNumber(at(lag, "_parentindex")),
    // All links after the first refer to the group of the first link.
    peerGroup: peerGroupOf(lag) ?? maybeNumber(under(source, "lag", "_peerlink")),
  };
}

/** A trunk is a mapping by VLAN name, or a list in old releases and manual files. */
function readPortVlans(vlan: Source): NetlabPortVlans {
  const trunk = at(vlan, "trunk");
  return {
    access: maybeText(at(vlan, "access")),
    trunk: isAbsent(trunk)
      ? undefined
      : isMapping(trunk)
        ? entriesOf(trunk).map(([name]) => name)
        : itemsOf(trunk).map(textOf),
    native: maybeText(at(vlan, "native")),
  };
}

/** Only peer links have a mapping here. Other links have a flag or nothing. */
function peerGroupOf(lag: Source): number | undefined {
  const mlag = at(lag, "mlag");
  return isMapping(mlag) ? maybeNumber(at(mlag, "peergroup")) : undefined;
}

/**
 * `ipv4: true` means unnumbered, `false` means no address, and a length without an address (24) refers to the VLAN's
 * prefix.
 */
function addressesOf(source: Source): readonly string[] {
  return [at(source, "ipv4"), at(source, "ipv6")].flatMap((field) => addressOf(field) ?? []);
}

function addressOf(field: Source): string | undefined {
  return typeof field.value === "string" && /[.:]/.test(field.value) ? field.value : undefined;
}

function prefixesOf(prefix: Source): readonly string[] {
  if (typeof prefix.value === "string") return [prefix.value];
  return isMapping(prefix) ? addressesOf(prefix) : [];
}

/** netem notation: milliseconds if there is no unit. */
function delayOf(source: Source): number | undefined {
  const text = maybeText(source);
  if (text === undefined) return undefined;
  const { amount, unit } = /^(?<amount>\d+(?:\.\d+)?)\s*(?<unit>us|ms|s)?$/.exec(text)?.groups ?? {};
  if (amount === undefined) throw importError(source.path, `is ${JSON.stringify(text)}, which is not a delay`);
  return Math.round(Number(amount) * (unit === "s" ? 1_000_000 : unit === "us" ? 1 : 1000));
}

function under(source: Source, ...keys: readonly string[]): Source {
  return keys.reduce(
    (place, key) => (isAbsent(place) || isMapping(place) ? at(place, key) : absent(place, key)),
    source,
  );
}

/** netlab may write a flag instead of a mapping, such as `gateway: true`. Flags have no fields. */
function absent(source: Source, key: string): Source {
  return { value: undefined, path: `${source.path}.${key}` };
}

function given<K extends string, V>(key: K, value: V | undefined): { readonly [P in K]?: V } {
  return value === undefined ? {} : ({ [key]: value } as { readonly [P in K]?: V });
}
