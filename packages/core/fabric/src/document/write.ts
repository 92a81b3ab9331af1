/**
 * Writes a fabric as a document that parseFabricDocument() reads back as the same fabric. VLANs are written as numbers,
 * never as segment names.
 */
import { defined } from "@trunkline/model";
import type {
  Endpoint,
  Fabric,
  Flow,
  Gateway,
  HostRoutePolicy,
  Link,
  Segment,
  Service,
  Device,
  NamedNetwork,
  Port,
  SpanningTree,
  TrafficClass,
} from "../fabric.ts";
import { flowName } from "./build.ts";
import { emitYaml } from "./emit.ts";
import type { Plain, PlainMap } from "./emit.ts";
import { formatRate, formatTimeUs } from "./units.ts";
import { missingInDocument } from "./build-device.ts";
import { contracted } from "./vlan-list.ts";

/** @param format JSON is for large fabrics: reading JSON is a hundred times faster. */
export function writeFabricDocument(fabric: Fabric, format: "yaml" | "json" = "yaml"): string {
  const document: PlainMap = Object.fromEntries(
    Object.entries({
      sites: fabric.sites.map(({ name }) => name),
      segments: fabric.segments.map(documentSegment),
      devices: fabric.devices.map(documentDevice),
      links: fabric.links.map(documentLink),
      gateways: fabric.gateways.map(documentGateway),
      hostRoutes: fabric.hostRoutes.map(documentHostRoute),
      services: fabric.services.map(documentService),
      endpoints: fabric.endpoints.map(documentEndpoint),
      flows: fabric.flows.map(documentFlow),
      clusters: fabric.clusters.map(({ name, hosts }) => ({ name, hosts })),
    }).filter(([, entries]) => entries.length > 0),
  );
  return format === "json" ? `${JSON.stringify(document)}\n` : emitYaml(document, new Set(["devices"]));
}

function documentSegment({ subnets, ...segment }: Segment): PlainMap {
  const { name, vlan, vlanBySite, sites, vni, vrf, mtu } = segment;
  return defined({ name, vlan, vlanBySite, sites, vni, vrf, subnets: unlessEmpty(subnets), mtu });
}

function documentLink(link: Link): PlainMap {
  const { a, b, kind, dci, filters, moveBudget } = link;
  return defined({
    a: `${a.device}/${a.port}`,
    b: `${b.device}/${b.port}`,
    kind: kind === "dci" && dci !== undefined ? undefined : kind,
    capacity: eachWay(link.capacityBps, link.capacityBackBps, formatRate),
    latency: eachWay(link.latencyUs, link.latencyBackUs, formatTimeUs),
    up: yesOrNo(link.isUp),
    source: link.source,
    knowledge: link.knowledge,
    dci: dci && defined({ ...dci }),
    filters: filters && defined({ ...filters }),
    moveBudget: moveBudget && defined({ moves: moveBudget.moves, rate: writtenRate(moveBudget.rateBps) }),
  });
}

function eachWay(
  forward: number | undefined,
  back: number | undefined,
  format: (value: number) => string | number,
): Plain | undefined {
  if (back === undefined) return forward === undefined ? undefined : format(forward);
  return defined({ forward: forward === undefined ? undefined : format(forward), back: format(back) });
}

function documentGateway(gateway: Gateway): PlainMap {
  const { name, segment, kind, address, mac, group, helloMs, holdMs, peerGateway, intendedActive, members } = gateway;
  return defined({
    name,
    segment,
    kind,
    address,
    mac,
    group,
    helloMs,
    holdMs,
    peerGateway,
    intendedActive,
    members: members.map(({ device, address, priority, weight, preempts, isUp, isIncumbent, hasAddress }) =>
      short(
        device,
        defined({
          device,
          address,
          priority,
          weight,
          preempts: yesOrNo(preempts),
          up: yesOrNo(isUp),
          incumbent: yesOrNo(isIncumbent),
          hasAddress,
        }),
      ),
    ),
  });
}

function documentHostRoute({ segment, mode, ingress, convergeMs }: HostRoutePolicy): PlainMap {
  const sites = ingress.map(({ site, metric }) => short(site, defined({ site, metric })));
  return defined({ segment, mode, ingress: sites, convergeMs });
}

function documentService({ name, kind, device, isStateful, cluster, syncsState }: Service): PlainMap {
  const stateful = isStateful === "unknown" ? undefined : isStateful;
  return defined({ name, kind, device, stateful, cluster, syncsState });
}

function documentEndpoint({ name, kind, device, port, memoryMiB, nics }: Endpoint): PlainMap {
  const written = nics.map(({ segment, mac, addresses, network, gateway, forwarder }) =>
    defined({ segment, mac, addresses: unlessEmpty(addresses), network, gateway, forwarder }),
  );
  const unusual = kind === "vm" ? undefined : kind;
  return defined({ name, kind: unusual, device, port, memoryMiB, nics: unlessEmpty(written) });
}

function documentFlow(flow: Flow): PlainMap {
  const { from, to, state, via } = flow;
  const name = flow.name === flowName({ from, to }) ? undefined : flow.name;
  const [rate, reverseRate] = [formatRate(flow.rateBps), writtenRate(flow.reverseRateBps)];
  return defined({ name, from, to, rate, reverseRate, state, via, class: flow.trafficClass });
}

function short(name: string, entry: PlainMap): Plain {
  return Object.keys(entry).length === 1 ? name : entry;
}

function documentDevice(device: Device): PlainMap {
  const { name, kind, site, platform, bridge, ovsdb, mlag, vtep, migration, announces } = device;
  return defined({
    name,
    kind,
    site,
    platform,
    bridge,
    ovsdb,
    complete: yesOrNo(device.isComplete),
    unread: device.unread,
    vlans: device.vlans && contracted(device.vlans),
    mlag,
    spanningTree: device.spanningTree && documentSpanningTree(device.spanningTree),
    ports: unlessEmpty(device.ports.map(documentPort)),
    interfaces: device.interfaces?.map(({ segment, address, mac, network, mtu }) =>
      defined({ segment, address, mac, network, mtu }),
    ),
    routes: device.routes?.map(({ prefix, via, metric }) => defined({ prefix, via, metric })),
    discards: device.discards?.map(({ prefix, vrf }) => defined({ prefix, vrf })),
    vtep:
      vtep &&
      defined({
        address: vtep.address,
        irb: vtep.irb,
        vlans: vtep.vlans && contracted(vtep.vlans),
        islands: vtep.islands?.map((island) => ({ ...island, vlans: contracted(island.vlans) })),
      }),
    migration: migration && { segment: migration.segment, address: migration.address },
    networks: device.networks?.map(documentNetwork),
    announces,
    shaping: device.shaping?.map(documentTrafficClass),
  });
}

function documentPort(port: Port): PlainMap {
  const { name, vlans, mtu, isEnabled, lag, lagInterface, bridge, isRouted, hasUnknownCable, knowledge } = port;
  const access = vlans.kind === "access" ? vlans.tag : undefined;
  const trunk = vlans.kind === "trunk" ? (vlans.trunks === "all" ? "all" : contracted(vlans.trunks)) : undefined;
  const { native, isNativeTagged } = vlans.kind === "trunk" ? vlans : {};
  const unread = vlans.kind === "unknown" && vlans.why !== missingInDocument ? vlans.why : undefined;
  const [enabled, routed, nativeTagged] = [isEnabled, isRouted, isNativeTagged].map(yesOrNo);
  const cable = hasUnknownCable === true ? "unknown" : undefined;
  return defined({
    name,
    access,
    trunk,
    native,
    nativeTagged,
    unread,
    mtu,
    enabled,
    lag,
    lagInterface,
    bridge,
    routed,
    cable,
    hints:
      port.hints && defined({ ...port.hints, neighbour: port.hints.neighbour && defined({ ...port.hints.neighbour }) }),
    knowledge,
  });
}

function documentSpanningTree({ mode, priority, priorityByVlan, instances, mac, costMethod }: SpanningTree): Plain {
  const tree: PlainMap = defined({
    mode,
    priority,
    priorityByVlan,
    instances: instances?.map((instance) =>
      defined({ id: instance.id, vlans: contracted(instance.vlans), priority: instance.priority }),
    ),
    mac,
    costMethod,
  });
  return Object.keys(tree).length === 1 ? mode : tree;
}

function documentNetwork({ name, vlan, bridge, uplinks, policy }: NamedNetwork): PlainMap {
  return defined({ name, vlan, bridge, uplinks: uplinks && defined({ ...uplinks }), policy });
}

function documentTrafficClass({ name, reservationBps, shares, limitBps }: TrafficClass): PlainMap {
  return defined({ class: name, reservation: writtenRate(reservationBps), shares, limit: writtenRate(limitBps) });
}

function yesOrNo(flag: boolean | undefined): "yes" | "no" | undefined {
  if (flag === undefined) return undefined;
  return flag ? "yes" : "no";
}

function writtenRate(bps: number | undefined): string | number | undefined {
  return bps === undefined ? undefined : formatRate(bps);
}

function unlessEmpty<Item>(list: readonly Item[]): readonly Item[] | undefined {
  return list.length === 0 ? undefined : list;
}
