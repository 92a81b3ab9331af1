import { virtualMacText } from "@trunkline/packets";
import { isLeaf } from "./compile-evpn.ts";
import { switchBridgeName } from "./compile-linux-bridges.ts";
import { isInSubnet, withPrefixLength } from "./ipv4.ts";
import { inIpv6, inIpv6WithPrefix, ipv6Name } from "./ipv6.ts";
import type { InIpv6 } from "./ipv6.ts";
import type {
  GatewayMemberPlan,
  GatewayPlan,
  HostRoutePlan,
  InterfacePlan,
  NicGatewayPlan,
  RoutePlan,
  RouterPlan,
} from "./lab-plan.ts";
import { internalPortName, known } from "./lookup.ts";
import type { Lookup } from "./lookup.ts";
import type { GatewaySpec, HostRoutesSpec, InterfaceSpec, RouteSpec } from "./routing-schema.ts";
import { isLeafSwitch } from "./schema.ts";

const DEFAULT_PRIORITY = 100;
const DEFAULT_WEIGHT = 100;

export function compileRouters(lookup: Lookup): readonly RouterPlan[] {
  const { switches, routers } = lookup.topology;
  const forwarding = [
    ...switches.map((spec) => ({
      ...spec,
      deviceOf: (vlanId: number) =>
        isLeafSwitch(spec) ? routerPort(lookup, spec.name, vlanId) : internalPortName(vlanId),
    })),
    ...routers.map((spec) => ({ ...spec, deviceOf: (vlanId: number) => routerPort(lookup, spec.name, vlanId) })),
  ];
  return forwarding
    .filter(({ interfaces }) => interfaces.length > 0)
    .map(({ name, interfaces, routes, deviceOf }) => ({
      node: lookup.node(name),
      interfaces: interfaces.map((spec) => compileInterface(lookup, spec, deviceOf)),
      routes: routes.flatMap(({ prefix, via, metric }: RouteSpec) =>
        [{ prefix, via }, ...routeInIpv6(lookup, { prefix, via })].map((route) => ({
          ...route,
          ...(metric === undefined ? {} : { metric }),
        })),
      ),
    }));
}

/** Adds the same route for IPv6 if the next hop and the target have IPv6 subnets. */
function routeInIpv6(lookup: Lookup, { prefix, via }: Pick<RouteSpec, "prefix" | "via">): readonly RoutePlan[] {
  const segments = Object.keys(lookup.topology.vlans).map(lookup.segment);
  const transit = segments.find(({ subnet }) => isInSubnet(via, subnet));
  const { address6 } = transit === undefined ? {} : inIpv6(transit, via);
  const prefix6 = prefix === "0.0.0.0/0" ? "::/0" : segments.find(({ subnet }) => subnet === prefix)?.subnet6;
  return address6 === undefined || prefix6 === undefined ? [] : [{ prefix: prefix6, via: address6 }];
}

function compileInterface(
  lookup: Lookup,
  { segment: name, address }: InterfaceSpec,
  deviceOf: (vlanId: number) => string,
): InterfacePlan {
  const segment = lookup.segment(name);
  return {
    segment,
    device: deviceOf(segment.vlanId),
    address,
    prefixedAddress: withPrefixLength(address, segment.subnet),
    ...prefixed6(inIpv6WithPrefix(segment, address)),
  };
}

const prefixed6 = ({ address6 }: InIpv6): Pick<InterfacePlan, "prefixedAddress6"> =>
  address6 === undefined ? {} : { prefixedAddress6: address6 };

function routerPort(lookup: Lookup, router: string, vlanId: number): string {
  const ends = lookup.topology.links.flatMap((link) => [link.a, link.b]);
  const end = ends.find(
    ({ device, access }) => device === router && access !== undefined && lookup.segment(access).vlanId === vlanId,
  );
  return known(end, router).port;
}

/** With IPv6, a VRRP gateway consists of two virtual routers with different MACs (RFC 9568, 7.3). */
export function compileGateways(lookup: Lookup, routers: readonly RouterPlan[]): readonly GatewayPlan[] {
  const gateways = lookup.topology.gateways.map((spec) => compileGateway(lookup, spec, routers));
  return gateways.flatMap((gateway) => [gateway, ...ipv6Gateway(gateway)]);
}

function ipv6Gateway(gateway: GatewayPlan): readonly GatewayPlan[] {
  const { segment, members } = gateway;
  const { address6 } = inIpv6(segment, gateway.address);
  if (gateway.kind !== "vrrp" || address6 === undefined) return [];
  return [
    {
      ...gateway,
      name: ipv6Name(gateway.name),
      address: address6,
      mac: virtualMacText({ protocol: "vrrp", family: 6, group: gateway.group }),
      members: members.map((member) => {
        const { address6: own = "" } = inIpv6(segment, member.address);
        const { address6: prefixed = "" } = inIpv6WithPrefix(segment, member.address);
        return { ...member, address: own, prefixedAddress: prefixed, virtualDevice: `${member.virtualDevice}v6` };
      }),
    },
  ];
}

function compileGateway(lookup: Lookup, spec: GatewaySpec, routers: readonly RouterPlan[]): GatewayPlan {
  const segment = lookup.segment(spec.segment);
  const virtualDevice = `gw${segment.vlanId}-${"group" in spec ? spec.group : 0}`;
  const common = {
    name: spec.name,
    segment,
    address: spec.address,
    ...(spec.kind === "vrrp" || spec.kind === "hsrp" || spec.kind === "glbp" ? {} : inIpv6(segment, spec.address)),
    intendedActive: spec.intendedActive,
    members: spec.members.map((member) => compileMember(lookup, spec, member, routers, virtualDevice)),
  };
  switch (spec.kind) {
    case "vrrp":
      return {
        ...common,
        kind: "vrrp",
        group: spec.group,
        mac: virtualMacText({ protocol: "vrrp", family: 4, group: spec.group }),
        helloMs: spec.helloMs,
      };
    case "hsrp":
      return {
        ...common,
        kind: "hsrp",
        version: spec.version,
        group: spec.group,
        mac: virtualMacText({ protocol: "hsrp", version: spec.version, family: 4, group: spec.group }),
        helloMs: spec.helloMs,
        holdMs: spec.holdMs,
        password: spec.password,
        authentication: spec.authentication,
      };
    case "glbp": {
      const { group, helloMs, holdMs, balancing, forwarderDelayMs, redirectMs, timeoutMs } = spec;
      const times = { helloMs, holdMs, forwarderDelayMs, redirectMs, timeoutMs };
      return { ...common, kind: "glbp", group, balancing, ...times };
    }
    case "mlag":
    case "anycast":
      return { ...common, kind: spec.kind, mac: spec.mac };
    case "static":
      return { ...common, kind: "static" };
  }
}

function compileMember(
  lookup: Lookup,
  gateway: GatewaySpec,
  member: GatewaySpec["members"][number],
  routers: readonly RouterPlan[],
  virtualDevice: string,
): GatewayMemberPlan {
  // The default of VRRP is to preempt (RFC 9568, 6.1), that of HSRP is not to.
  const shared = {
    priority: member.priority ?? DEFAULT_PRIORITY,
    preempts: member.preempts ?? gateway.kind === "vrrp",
    weight: member.weight ?? DEFAULT_WEIGHT,
  };
  if (isLeaf(lookup.topology, member.device)) {
    const bridge = switchBridgeName(lookup.segment(gateway.segment).vlanId);
    const { address } = gateway;
    const prefixedAddress = withPrefixLength(address, lookup.segment(gateway.segment).subnet);
    const node = lookup.node(member.device);
    return { node, device: bridge, address, prefixedAddress, virtualDevice: bridge, ...shared };
  }
  const router = routers.find(({ node }) => node.name === member.device);
  const own = known(
    router?.interfaces.find(({ segment }) => segment.name === gateway.segment),
    member.device,
  );
  return {
    node: lookup.node(member.device),
    device: own.device,
    address: own.address,
    prefixedAddress: own.prefixedAddress,
    virtualDevice,
    ...shared,
  };
}

export function nicGateway(
  gateways: readonly GatewayPlan[],
  nic: { readonly segment: string; readonly gateway?: string | undefined },
): NicGatewayPlan | undefined {
  const candidates = gateways.filter(({ segment, address }) => segment.name === nic.segment && !address.includes(":"));
  const chosen =
    nic.gateway === undefined
      ? candidates.length === 1
        ? candidates[0]
        : undefined
      : candidates.find(({ name }) => name === nic.gateway);
  if (chosen === undefined) return undefined;
  const { name, address, address6 } = chosen;
  return { name, address, address6 };
}

export function compileHostRoutes(lookup: Lookup, routers: readonly RouterPlan[]): readonly HostRoutePlan[] {
  const pure = routers.filter(({ node }) => node.kind === "router");
  return lookup.topology.hostRoutes.map((policy): HostRoutePlan => ({
    segment: lookup.segment(policy.segment),
    mode: policy.mode,
    ingress: policy.ingress.map(({ site, metric }) => ({ site, metric })),
    // With EVPN and LISP, routers learn host routes themselves.
    routers: policy.mode !== "route-injection" ? [] : pure.flatMap((router) => holderOf(router, policy, routers)),
  }));
}

/**
 * A router gets the host routes if it directly reaches a device with an interface in the segment. That device is the
 * next hop for its site.
 */
function holderOf(
  router: RouterPlan,
  policy: HostRoutesSpec,
  routers: readonly RouterPlan[],
): HostRoutePlan["routers"] {
  const owners = routers.filter(({ interfaces }) => interfaces.some(({ segment }) => segment.name === policy.segment));
  const viaBySite: Record<string, string> = {};
  for (const owner of owners) {
    const { site } = owner.node;
    const near = owner.interfaces.find(({ address }) =>
      router.interfaces.some(({ segment }) => isInSubnet(address, segment.subnet)),
    );
    if (site !== undefined && near !== undefined) viaBySite[site] ??= near.address;
  }
  return Object.keys(viaBySite).length === 0 ? [] : [{ node: router.node, viaBySite }];
}
