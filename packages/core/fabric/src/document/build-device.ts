import type { Device, NamedNetwork, Port, SpanningTree } from "../fabric.ts";
import type { PortVlans } from "../ports.ts";
import { defined } from "@trunkline/model";
import type { DevicePart, PortPart } from "./device-schema.ts";
import type { VlanResolver } from "./resolve-vlans.ts";
import { parseVlanKey } from "./vlan-list.ts";
import type { VlanItem } from "./vlan-list.ts";

export const missingInDocument = "missing in the document";

export function buildDevice(part: DevicePart, mtu: number | undefined, resolver: VlanResolver): Device {
  const { migration, vtep } = part;
  return defined({
    name: part.name,
    kind: part.kind,
    site: part.site,
    platform: part.platform,
    bridge: part.bridge,
    ovsdb: part.ovsdb,
    isComplete: part.complete,
    unread: part.unread,
    vlans: part.vlans && resolver.all(part.vlans, part.site).vlans,
    mlag: part.mlag,
    spanningTree: part.spanningTree && buildSpanningTree(part.spanningTree, part.site, resolver),
    ports: (part.ports ?? []).map((port) => buildPort(port, part.site, mtu, resolver)),
    interfaces: part.interfaces?.map(defined),
    routes: part.routes?.map(defined),
    discards: part.discards?.map(defined),
    vtep:
      vtep &&
      defined({
        ...vtep,
        vlans: vtep.vlans && resolver.all(vtep.vlans, part.site).vlans,
        islands: vtep.islands?.map((island) => ({ ...island, vlans: resolver.all(island.vlans, part.site).vlans })),
      }),
    migration,
    networks: part.networks?.map((network): NamedNetwork =>
      defined({
        ...network,
        vlan: only(network.vlan, part.site, resolver),
        uplinks: network.uplinks && defined(network.uplinks),
      }),
    ),
    announces: part.announces,
    shaping: part.shaping?.map((traffic) =>
      defined({
        name: traffic.class,
        reservationBps: traffic.reservation,
        shares: traffic.shares,
        limitBps: traffic.limit,
      }),
    ),
  });
}

function buildPort(part: PortPart, site: string | undefined, mtu: number | undefined, resolver: VlanResolver): Port {
  const own = part.mtu ?? mtu;
  return defined({
    name: part.name,
    vlans: portVlans(part, site, resolver),
    mtu: own === "unknown" ? undefined : own,
    isEnabled: part.enabled,
    lag: part.lag,
    lagInterface: part.lagInterface,
    bridge: part.bridge,
    isRouted: part.routed,
    hasUnknownCable: part.cable === "unknown" ? (true as const) : undefined,
    hints: part.hints && defined({ ...part.hints, neighbour: part.hints.neighbour && defined(part.hints.neighbour) }),
    knowledge: part.knowledge,
  });
}

function portVlans(part: PortPart, site: string | undefined, resolver: VlanResolver): PortVlans {
  if (part.access !== undefined) return { kind: "access", tag: only(part.access, site, resolver) };
  if (part.trunk === undefined) return { kind: "unknown", why: part.unread ?? missingInDocument };
  const trunks = part.trunk === "all" ? part.trunk : resolver.all(part.trunk, site).vlans;
  const native = part.native && only(part.native, site, resolver);
  return defined({
    kind: "trunk",
    trunks,
    native,
    isNativeTagged: native !== undefined && part.nativeTagged === true ? true : undefined,
  } as const);
}

function buildSpanningTree(
  part: NonNullable<DevicePart["spanningTree"]>,
  site: string | undefined,
  resolver: VlanResolver,
): SpanningTree {
  const byVlan = Object.entries(part.priorityByVlan ?? {}).flatMap(([key, priority]) => {
    const item = parseVlanKey(key);
    return item === undefined ? [] : [[only(item, site, resolver), priority] as const];
  });
  return defined({
    mode: part.mode,
    priority: part.priority,
    priorityByVlan: part.priorityByVlan && Object.fromEntries(byVlan),
    instances: part.instances?.map((instance) =>
      defined({ ...instance, vlans: resolver.all(instance.vlans, site).vlans }),
    ),
    mac: part.mac,
    costMethod: part.costMethod,
  });
}

/** Returns the number of a single VLAN. Earlier checks have rejected items that cannot be resolved. */
function only(item: VlanItem, site: string | undefined, resolver: VlanResolver): number {
  return resolver.one(item, site).vlans[0] ?? 0;
}
