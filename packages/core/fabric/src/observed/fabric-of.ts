/**
 * Creates a fabric from observations. Devices that sent nothing are missing. Neighbours report only some of their
 * VLANs, so the VLANs of their ports stay unknown, with the reported VLANs in the reason.
 */
import { remembered } from "@trunkline/model";
import { emptyFabric } from "../fabric.ts";
import type { Device, DeviceKind, Fabric, Link, Port, Segment, Gateway, GatewayMember } from "../fabric.ts";
import { rangeText } from "../fix/vlan-sets.ts";
import { noteList, sortedFabric, sortedBy } from "../imports/import-result.ts";
import type { ImportResult, NoteList } from "../imports/import-result.ts";
import { sanitizeFabric } from "../imports/sound/sanitize-fabric.ts";
import { linkId } from "../migration-path.ts";
import type { FabricEnd, PortVlans } from "../ports.ts";
import { ofKind } from "./diff-fabric.ts";
import { endText, latestBy, lookupOf } from "./lookup.ts";
import { deviceNamed, portNamed } from "../names.ts";
import type { NeighborSeen, Observation, PortSeen, GatewayHello } from "./observation.ts";
import { isVlan, isSameAddress } from "../imports/addresses.ts";
import { activeRouters } from "./active-gateways.ts";

/**
 * Notes list observations that could not be used. The result does not depend on the order of the observations.
 *
 * @param document An existing description of the network. It provides names of devices, ports and segments, and the
 * VLAN of untagged frames.
 */
export function fabricOf(seen: readonly Observation[], document: Fabric = emptyFabric): ImportResult {
  const described = new Map(document.devices.map((device) => [device.name, device] as const));
  const observations = withPortVlans(
    seen.map((one) => atKnownPlace(one, described)),
    document,
  );
  const notes = noteList();
  const devices = new Map<string, Draft>();
  const neighbors = latestBy(ofKind(observations, "neighbor"), ({ where, protocol, names, ports }) =>
    [endText(where), protocol, names[0] ?? "", ports[0] ?? ""].join("\u0000"),
  );
  for (const port of latestBy(ofKind(observations, "port"), ({ where }) => endText(where)))
    addPort(devices, port, described);
  for (const { where } of observations)
    if (where.port !== undefined) addSilentPort(devices, { device: where.device, port: where.port }, described);
  const links = linksOf(devices, sortedBy(neighbors, neighborKey), described, notes);
  const drafted: Fabric = { ...emptyFabric, devices: [...devices.values()].map(deviceOf), links };
  const segments = observedSegments(drafted, observations, notes).map((segment) => knownSegment(segment, document));
  const { gateways, routers } = observedGateways(drafted, segments, observations, notes);
  const macs = new Set(
    [...ofKind(observations, "mac-entry"), ...ofKind(observations, "announcement")].map(({ mac }) => mac),
  );
  if (macs.size > 0)
    notes.add(
      "",
      `${macs.size} MAC addresses were found, but not the names of their machines: add the machines to the document`,
    );
  const fabric = { ...drafted, segments, gateways, devices: [...drafted.devices, ...routers] };
  return { fabric: sortedFabric(sanitizeFabric(fabric, notes)), notes: notes.sorted() };
}

interface Draft extends Omit<Device, "ports"> {
  readonly ports: Map<string, Port>;
}

const deviceOf = ({ ports, ...rest }: Draft): Device => ({ ...rest, ports: [...ports.values()] });

type Described = ReadonlyMap<string, Device>;

function atKnownPlace<One extends Observation>(one: One, described: Described): One {
  const { device, port } = one.where;
  const name = deviceNamed([...described.keys()], [device]);
  if (name === undefined) return one;
  const ports = described.get(name)?.ports.map((known) => known.name) ?? [];
  const where = port === undefined ? { device: name } : { device: name, port: portNamed(ports, [port]) ?? port };
  return { ...one, where };
}

function addPort(devices: Map<string, Draft>, observed: PortSeen, described: Described): void {
  const { device, port } = observed.where;
  const known = devices.get(device) ?? {
    name: device,
    kind: described.get(device)?.kind ?? observed.deviceKind ?? "switch",
    ports: new Map<string, Port>(),
  };
  devices.set(device, {
    ...known,
    ...(observed.bridge === undefined ? {} : { bridge: observed.bridge }),
    ...(observed.ovsdb === undefined ? {} : { ovsdb: observed.ovsdb, platform: "open-vswitch" }),
  });
  known.ports.set(port, {
    name: port,
    vlans: observed.vlans ?? { kind: "unknown", why: "its VLANs were not read" },
    mtu: observed.mtu,
    ...(observed.vlans === undefined ? {} : { knowledge: "observed" }),
  });
}

function addSilentPort(devices: Map<string, Draft>, { device, port }: FabricEnd, described: Described): void {
  const known = devices.get(device) ?? {
    name: device,
    kind: described.get(device)?.kind ?? "switch",
    ports: new Map<string, Port>(),
  };
  devices.set(device, known);
  if (!known.ports.has(port))
    known.ports.set(port, { name: port, vlans: { kind: "unknown", why: "its VLANs were not read" } });
}

function withPortVlans(observations: readonly Observation[], document: Fabric): readonly Observation[] {
  const { vlanOf } = lookupOf(document);
  return observations.map((one) => {
    if (one.kind !== "gateway-hello" && one.kind !== "announcement") return one;
    const vlan = vlanOf(one.where, one.vlan);
    return vlan === undefined ? one : { ...one, vlan };
  });
}

/**
 * Returns the document's segment with this VLAN number. If several segments use the number, returns the observed
 * segment.
 */
function knownSegment(segment: Segment, { segments }: Fabric): Segment {
  const [known, another] = segments.filter(({ vlan }) => vlan === segment.vlan);
  if (known === undefined || another !== undefined) return segment;
  const { sites: _sites, vlanBySite: _numbers, ...rest } = known;
  return rest;
}

function linksOf(
  devices: Map<string, Draft>,
  neighbors: readonly NeighborSeen[],
  described: Described,
  notes: NoteList,
): readonly Link[] {
  const links = new Map<string, Link>();
  // LLDP and CDP can use different names for one port. The first name reported for a device at a port is used.
  const received = new Map<string, string>();
  for (const neighbor of neighbors) {
    const name =
      deviceNamed([...described.keys()], neighbor.names) ??
      deviceNamed([...devices.keys()], neighbor.names) ??
      neighbor.names[0] ??
      neighbor.mac;
    const [wanted] = neighbor.ports;
    if (name === undefined || wanted === undefined) {
      notes.add(endText(neighbor.where), "has a neighbour that does not report its name or port; no link was added");
      continue;
    }
    const inDocument = described.get(name);
    const known = devices.get(name) ?? {
      name,
      kind: inDocument?.kind ?? kindOf(neighbor),
      ports: new Map<string, Port>(),
    };
    devices.set(name, known);
    const spot = `${endText(neighbor.where)} ${name}`;
    const port =
      received.get(spot) ??
      portNamed(inDocument?.ports.map((one) => one.name) ?? [], neighbor.ports) ??
      portNamed([...known.ports.keys()], neighbor.ports) ??
      wanted;
    received.set(spot, port);
    const before = known.ports.get(port);
    if (before === undefined || before.vlans.kind === "unknown") known.ports.set(port, farPort(port, neighbor, before));
    const link = { a: neighbor.where, b: { device: name, port } };
    if (!links.has(linkId(link))) links.set(linkId(link), link);
  }
  return [...links.values()];
}

function farPort(name: string, neighbor: NeighborSeen, before: Port | undefined): Port {
  const mtu = neighbor.mtu ?? before?.mtu;
  return { ...before, name, vlans: partOf(neighbor, before), mtu };
}

/**
 * Neighbours may report only some VLANs of the port, so the result is "unknown" with the reported VLANs in the reason.
 */
function partOf(neighbor: NeighborSeen, before: Port | undefined): PortVlans {
  const parts = [
    ...(neighbor.vlanNames.length === 0
      ? []
      : [`at least VLAN ${rangeText(neighbor.vlanNames.map(({ vlan }) => vlan))}`]),
    ...(neighbor.untaggedVlan === undefined || neighbor.untaggedVlan === 0
      ? []
      : [`untagged VLAN ${neighbor.untaggedVlan}`]),
  ];
  if (parts.length === 0) return before?.vlans ?? { kind: "unknown", why: "it does not report its VLANs" };
  return { kind: "unknown", why: `${neighbor.protocol.toUpperCase()} reports ${parts.join(", ")}` };
}

function kindOf({ roles }: NeighborSeen): DeviceKind {
  if (roles.includes("bridge")) return "switch";
  if (roles.includes("router")) return "router";
  return roles.includes("station") ? "host" : "switch";
}

const neighborKey = (neighbor: NeighborSeen): string =>
  [
    endText(neighbor.where),
    neighbor.protocol === "lldp" ? "0" : "1",
    neighbor.names[0] ?? "",
    neighbor.ports[0] ?? "",
  ].join("\u0000");

/** Creates segments from observed VLAN numbers. A segment gets its VLAN name from LLDP if the name is unique. */
function observedSegments(drafted: Fabric, observations: readonly Observation[], notes: NoteList): readonly Segment[] {
  const names = new Map<number, Set<string>>();
  const add = (vlan: number | undefined, name?: string): void => {
    if (vlan === undefined || !isVlan(vlan)) return;
    const known = remembered(names, vlan, () => new Set());
    if (name !== undefined && name !== "") known.add(name);
  };
  for (const device of drafted.devices)
    for (const { vlans } of device.ports) for (const vlan of listed(vlans)) add(vlan);
  for (const one of observations)
    switch (one.kind) {
      case "neighbor":
        add(one.untaggedVlan);
        for (const { vlan, name } of one.vlanNames) add(vlan, name);
        break;
      case "gateway-hello":
      case "announcement":
      case "mac-entry":
        add(one.vlan);
        break;
      case "port":
      case "mapping":
      case "vtp-domain":
        break;
    }
  const counts = new Map<string, number>();
  for (const known of names.values()) for (const name of known) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...names].map(([vlan, known]) => {
    if (known.size > 1)
      notes.add(
        `VLAN ${vlan}`,
        `is called ${[...known].toSorted().join(", ")}; these may be several segments with the same number`,
      );
    const [name] = known;
    const isUnique = known.size === 1 && name !== undefined && counts.get(name) === 1;
    return { name: isUnique ? name : `vlan-${vlan}`, vlan, subnets: [] };
  });
}

/** VLAN numbers that the port lists. A trunk that carries all VLANs lists none. */
function listed(vlans: PortVlans): readonly number[] {
  if (vlans.kind === "access") return [vlans.tag];
  if (vlans.kind === "unknown") return [];
  return [...(vlans.trunks === "all" ? [] : vlans.trunks), ...(vlans.native === undefined ? [] : [vlans.native])];
}

/**
 * Creates gateways from hellos. A router is named after its address unless LLDP or CDP gives a name for that address.
 */
interface ObservedGateways {
  readonly gateways: readonly Gateway[];
  readonly routers: readonly Device[];
}

function observedGateways(
  drafted: Fabric,
  segments: readonly Segment[],
  observations: readonly Observation[],
  notes: NoteList,
): ObservedGateways {
  const lookup = lookupOf(drafted);
  const neighbors = ofKind(observations, "neighbor");
  const routers = new Map<string, Device>();
  const deviceAt = (source: string, hellos: readonly GatewayHello[]): string => {
    const named = neighbors.find(({ addresses }) => addresses.some((address) => isSameAddress(address, source)));
    const candidates = drafted.devices.map(({ name }) => name);
    const known = named === undefined ? undefined : deviceNamed(candidates, named.names);
    if (known !== undefined) return known;
    const name = `router-${source}`;
    const where = [...new Set(hellos.filter((hello) => hello.source === source).map((hello) => endText(hello.where)))];
    routers.set(name, { name, kind: "router", ports: [] });
    notes.add(name, `was found at ${where.toSorted().join(", ")}; its name and its links are unknown`);
    return name;
  };
  const placed = ofKind(observations, "gateway-hello").flatMap((hello) => {
    const vlan = lookup.vlanOf(hello.where, hello.vlan);
    const segment = segments.find((candidate) => candidate.vlan === vlan);
    if (segment !== undefined) return [{ hello, segment }];
    notes.add(
      endText(hello.where),
      `received ${hello.protocol.toUpperCase()} group ${hello.group} untagged, but the VLAN is unknown; left out`,
    );
    return [];
  });
  const groups = Map.groupBy(placed, ({ hello, segment }) =>
    [segment.name, hello.protocol, hello.group].join("\u0000"),
  );
  const names = new Set<string>();
  const gateways = sortedBy([...groups], ([key]) => key).flatMap(([, group]) => {
    const hellos = group.map(({ hello }) => hello);
    const segment = group[0]?.segment.name ?? "";
    const [last] = latestBy(
      hellos.filter(({ addresses }) => addresses.length > 0),
      () => "",
    );
    const address = last?.addresses[0];
    if (last === undefined || address === undefined) return [];
    const active = activeRouters(hellos);
    const incumbent = active?.isSplit === "no" ? active.last.source : undefined;
    const members = latestBy(hellos, ({ source }) => deviceAt(source, hellos)).map((hello): GatewayMember => ({
      device: deviceAt(hello.source, hellos),
      address: hello.source,
      ...(hello.state === "resigned" ? {} : { priority: hello.priority }),
      ...(incumbent === hello.source ? { isIncumbent: true } : {}),
    }));
    const { protocol, group: number, helloMs, holdMs } = last;
    const plain = `${segment}-${address}`;
    const name = names.has(plain) ? `${plain}-${protocol}-${number}` : plain;
    names.add(name);
    return [{ name, segment, kind: protocol, address, group: number, helloMs, holdMs, members }];
  });
  return { gateways, routers: [...routers.values()] };
}
