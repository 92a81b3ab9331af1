/**
 * Turns the measurements of a fabric into flows, gateways and uplinks. Loads, placement and the rules about traffic use
 * the result. The rules about connectivity do not, so a sample can neither cause nor lift a block.
 */
import { unreadSwitches } from "@trunkline/model";
import type { FoundGateway } from "@trunkline/model";
import { indexFabric, memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Device, Endpoint, Fabric, Gateway, HostCard, Link, MeasuredVm, Nic, Port } from "../fabric.ts";
import { measuredFlows } from "./measured-flows.ts";

const merged = new WeakMap<Fabric, Fabric>();

/** Returns the same fabric if the measurements add nothing. Described flows and gateways take precedence. */
export function withTraffic(fabric: Fabric): Fabric {
  if (fabric.measured === undefined || fabric.measured.isMerged === true) return fabric;
  let whole = merged.get(fabric);
  if (whole === undefined) {
    whole = withSamples(withUplinks(fabric, fabric.measured.cards), indexFabric(fabric));
    if (whole !== fabric) whole = { ...whole, measured: { ...fabric.measured, isMerged: true } };
    merged.set(fabric, whole);
  }
  return whole;
}

export function trafficIndex(index: FabricIndex): FabricIndex {
  const whole = withTraffic(index.fabric);
  return whole === index.fabric ? index : indexFabric(whole);
}

/** Cached by list, because many fabrics share the VMs of one snapshot. */
const vmTables = new WeakMap<readonly MeasuredVm[], ReadonlyMap<string, MeasuredVm>>();

export function measuredVm({ fabric: { measured } }: FabricIndex, name: string): MeasuredVm | undefined {
  if (measured === undefined) return undefined;
  if (!vmTables.has(measured.vms)) vmTables.set(measured.vms, new Map(measured.vms.map((vm) => [vm.name, vm])));
  return vmTables.get(measured.vms)?.get(name);
}

const cardTables = memoTable<ReadonlyMap<string, readonly HostCard[]>>("cards by host");

export const cardsOfHost = (index: FabricIndex, host: string): readonly HostCard[] =>
  index
    .remember(cardTables, "", () => Map.groupBy(index.fabric.measured?.cards ?? [], ({ device }) => device))
    .get(host) ?? [];

/** The link of a card whose switch is not read. */
export const uplinkOf = ({ device, port, capacityBps, load }: HostCard): Link => ({
  a: { device, port },
  b: { device: unreadSwitches, port: `${device}.${port}` },
  origin: "observed",
  capacityBps,
  measured: load,
});

/** Returns the uplinks of all hosts without a known cable. */
export function unreadUplinks({ links }: Fabric, cards: readonly HostCard[]): readonly Link[] {
  const cabled = new Set(links.flatMap(({ a, b }) => [a.device, b.device]));
  return cards.filter(({ device }) => !cabled.has(device)).map(uplinkOf);
}

function withUplinks(fabric: Fabric, cards: readonly HostCard[]): Fabric {
  const links = unreadUplinks(fabric, cards);
  if (links.length === 0) return fabric;
  const why = "the switch is not read; add it with trunkline network switch add";
  const ports = links.map(({ b }): Port => ({ name: b.port, vlans: { kind: "unknown", why } }));
  const switches: Device = { name: unreadSwitches, kind: "switch", ports, unread: why };
  return { ...fabric, devices: [...fabric.devices, switches], links: [...fabric.links, ...links] };
}

function withSamples(fabric: Fabric, described: FabricIndex): Fabric {
  const { vms = [], gateways: found = [] } = fabric.measured ?? {};
  if (vms.every(({ peers }) => peers === undefined)) return fabric;
  const segments = new Map(fabric.segments.map((segment) => [segment.name, segment]));
  const segmentAt = (vlan: number, device: string): string => {
    const name = described.segmentsOfVlan(vlan, device)[0]?.name ?? `vlan-${vlan}`;
    if (!segments.has(name)) segments.set(name, { name, vlan, subnets: [] });
    return name;
  };
  const hasUnread = fabric.devices.some(({ name }) => name === unreadSwitches);
  const gateways = found.flatMap((one) => {
    const located = one.devices.filter((device) => described.device(device) !== undefined);
    const devices = located.length === 0 && hasUnread ? [unreadSwitches] : located;
    if (one.vlan === null || devices[0] === undefined) return [];
    const segment = segmentAt(one.vlan, devices[0]);
    return described.gatewaysIn(segment).length > 0 ? [] : [gatewayOf(one, segment, devices)];
  });
  const bySegment = Map.groupBy(gateways, ({ segment }) => segment);
  const { flows, outsiders, toGateway } = measuredFlows(described, vms, segmentAt);
  const endpoints = new Map([...outsiders, ...fabric.endpoints].map((endpoint) => [endpoint.name, endpoint]));
  for (const { name, host, nics = [], peers } of vms) {
    const endpoint: Endpoint = endpoints.get(name) ?? {
      name,
      kind: "vm",
      device: host,
      nics: nics.map(({ vlan, ...nic }) => ({ ...nic, segment: segmentAt(vlan, host), addresses: [] })),
    };
    const withGateway = (nic: Nic): Nic => {
      const possible = bySegment.get(nic.segment) ?? [];
      if (possible.length < 2) return nic;
      const [used] = (peers ?? []).flatMap(({ nextHop }) => possible.filter(({ mac }) => mac === nextHop));
      return used === undefined ? nic : { ...nic, gateway: used.name };
    };
    endpoints.set(name, { ...endpoint, nics: endpoint.nics.map(withGateway), toGateway: toGateway.get(name) });
  }
  return {
    ...fabric,
    segments: [...segments.values()],
    gateways: [...fabric.gateways, ...gateways],
    endpoints: [...endpoints.values()],
    flows: [...fabric.flows, ...flows],
  };
}

/** Stands for an address that no hello names. It shows only the family. */
const unspecified = { 4: "0.0.0.0", 6: "::" } as const;

export const gatewayAddressText = ({ address, mac }: Gateway): string =>
  address === unspecified[4] || address === unspecified[6] ? (mac ?? address) : address;

/** An address that several switches have at their own edge is reached at the nearest one, like an anycast gateway. */
function gatewayOf(
  { mac, family, protocol, group, address }: FoundGateway,
  segment: string,
  devices: readonly string[],
): Gateway {
  return {
    name: `${segment}-${mac}`,
    segment,
    kind: devices.length > 1 ? "anycast" : (protocol ?? "static"),
    address: address ?? unspecified[family],
    mac,
    group: group ?? undefined,
    members: devices.map((device) => ({ device, isIncumbent: true })),
    isFound: true,
  };
}
