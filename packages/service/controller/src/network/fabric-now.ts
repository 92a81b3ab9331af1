/**
 * Merges the fabric document, the inventory, the data of switches and hosts, the hosts of VMs and their traffic. Pure.
 *
 * Data from a switch takes precedence for its ports. Everything that cannot be queried comes from the document, such as
 * sites and gateways. Without a document, the inventory's hosts, switches and links form the fabric.
 */
import { defined } from "@trunkline/model";
import { emptyFabric, endName, indexFabric, isSamePortVlans, linkId, withManagedCluster } from "@trunkline/fabric";
import type { Device, Endpoint, Fabric, FabricDevice, Link, Nic, Port, Segment } from "@trunkline/fabric";
import { withConnectedNics } from "@trunkline/migration";
import type { Inventory, LinkOrigin, MigrationEndpoint, Snapshot, VmDescription } from "@trunkline/model";
import { withAssumedPorts } from "./assumed-ports.ts";
import { withLinuxHost } from "./linux-host.ts";
import type { LoadOfLink } from "./port-loads.ts";
import type { FabricReading } from "./read-fabric.ts";
import type { HostReadings } from "./read-hosts.ts";
import { placedNics } from "./vm-endpoints.ts";
import type { PlacedNic } from "./vm-endpoints.ts";
import { withLearned } from "./measurements.ts";
import type { Counters } from "./measurements.ts";
import type { Learned } from "../knowledge/knowledge.ts";

/** Current host of each VM by name, and the measured traffic of links and VMs. */
export interface Placements extends Pick<ReadonlyMap<string, string>, "get">, Counters {}

export interface FabricParts {
  readonly document: Fabric | undefined;
  readonly inventory: Inventory;
  readonly reading: FabricReading;
  readonly placements: Placements;
  /** VMs that were just read. Their NICs take precedence over the document. */
  readonly vms?: readonly VmDescription[];
  /** Hosts whose Linux bridges were just read. The ports of other such hosts are assumed. */
  readonly hosts?: HostReadings;
}

export function fabricNow(parts: FabricParts): Fabric {
  const { document = emptyFabric, inventory, reading, placements, vms = [], hosts } = parts;
  const links = linksOf(document, inventory, reading, placements.loadOf);
  const devices = withHosts(withAssumedPorts(devicesOf(document, inventory, reading), links), links, parts);
  const described = describedVms({ ...document, devices, links }, vms, placements, hosts);
  const used = [
    ...described.flatMap(({ nics }) => nics.map(({ vlan }) => vlan)),
    ...devices.flatMap(({ bridges, ports }) =>
      bridges === undefined ? [] : ports.flatMap((port) => port.vlansInUse ?? []),
    ),
  ];
  const segments = segmentsOf(document, inventory, used, reading);
  const migrationInterfaces = new Map<string, MigrationEndpoint | undefined>(
    inventory.hosts.map((host) => [host.name, host.migration]),
  );
  const withMigrationInterfaces = devices.map((device) =>
    withMigrationInterface(device, migrationInterfaces.get(device.name), segments),
  );
  const placed = document.endpoints.map((endpoint): Endpoint => {
    const host = endpoint.kind === "vm" ? placements.get(endpoint.name) : undefined;
    return host === undefined || host === endpoint.device ? endpoint : movedTo(endpoint, host);
  });
  const endpoints = vms.length === 0 ? placed : withDescribed(placed, described, devices, segments);
  const fabric = withManagedClusters(
    { ...document, devices: withMigrationInterfaces, links, segments, endpoints },
    parts,
  );
  return withLearned(fabric, withSampledNodes(reading), withSampledGuests(placements, reading), vms);
}

/** The cards of a cluster with samples lead to its gateways, even if no switch is read. */
function withSampledNodes({ managed = [], learned = {} }: FabricReading): Learned {
  const cards = managed
    .filter(({ vms }) => vms.some(({ name }) => learned.traffic?.vms.has(name) === true))
    .flatMap(({ hosts }) => hosts)
    .flatMap(({ name: device, network }) =>
      network.uplinks.map(({ name: port }) => ({ device, port, carriesVms: true, carriesMigrations: true })),
    );
  return cards.length === 0 ? learned : { ...learned, cards: [...(learned.cards ?? []), ...cards] };
}

/** A snapshot lacks containers, and may lack the VMs of managers. */
function withSampledGuests(counters: Counters, { managed = [], learned }: FabricReading): Counters {
  const guests = managed.flatMap(({ vms }) => vms.filter(({ name }) => learned?.traffic?.vms.has(name) === true));
  if (guests.length === 0) return counters;
  const { vms = [] } = counters;
  const listed = new Set(vms.map(({ name }) => name));
  const others = guests.filter(({ name, power }) => power === "running" && !listed.has(name));
  return { ...counters, vms: [...vms, ...others.map(({ name, host }) => ({ name, host, rates: null }))] };
}

/** A VM that was just read from libvirt takes precedence over a managed VM with the same name. */
function withManagedClusters(own: Fabric, { reading: { managed = [] }, vms = [] }: FabricParts): Fabric {
  if (managed.length === 0) return own;
  const described = new Set(vms.map(({ name }) => name));
  return managed.reduce((fabric, reading) => {
    const others = reading.vms.filter(({ name }) => !described.has(name));
    return withManagedCluster(fabric, { ...reading, vms: others }).fabric;
  }, own);
}

/** Returns the current host of each VM. If a VM is migrating, the host that runs it counts. */
export function placementsOf(snapshot: Snapshot): Placements {
  let placements = knownPlacements.get(snapshot);
  if (placements === undefined) {
    const running = snapshot.vms.filter((vm) => vm.power === "running" && !vm.isLastSeen);
    const hosts = new Map<string, string>(running.map((vm) => [vm.name, vm.host]));
    const loads = new Map(snapshot.links?.map((link) => [linkId(link), link.measured]));
    const vms = running.map(({ name, host, txBps, rxBps }) => ({
      name,
      host,
      rates: txBps === null || rxBps === null ? null : { sentBps: txBps, receivedBps: rxBps },
    }));
    placements = { vms, get: (vm) => hosts.get(vm), loadOf: (link) => loads.get(linkId(link)) };
    knownPlacements.set(snapshot, placements);
  }
  return placements;
}

/** Placements are cached by snapshot, because a plan needs them for each migration. */
const knownPlacements = new WeakMap<Snapshot, Placements>();

/** Drops the port, which belongs to the previous host. */
function movedTo({ port: _port, ...endpoint }: Endpoint, device: string): Endpoint {
  return { ...endpoint, device };
}

function devicesOf(document: Fabric, inventory: Inventory, reading: FabricReading): readonly Device[] {
  const read = new Map(reading.devices.map((device) => [device.name, device]));
  const hosts = new Set<string>(inventory.hosts.map((host) => host.name));
  const described = new Set(document.devices.map((device) => device.name));
  const { physical } = reading;
  const unread =
    document === emptyFabric ? { unread: "gateways and routes are known only from a fabric document" } : {};
  const undescribed = [...inventory.hosts, ...inventory.switches, ...physical.values()]
    .filter(({ name }) => !described.has(name))
    .map(({ name }): Device => ({ name, kind: hosts.has(name) ? "host" : "switch", ports: [], ...unread }));
  return [...document.devices, ...undescribed].map((device) => {
    const seen = read.get(device.name);
    if (seen === undefined) return device;
    const own = physical.get(device.name);
    const platform = own === undefined ? "open-vswitch" : (device.platform ?? own.platform);
    const base: Device = {
      ...device,
      ...(platform === undefined ? {} : { platform }),
      ...(seen.bridge === undefined ? {} : { bridge: seen.bridge }),
      ...(seen.ovsdb === undefined ? {} : { ovsdb: seen.ovsdb }),
    };
    const ports = portsOf(device, seen, reading.silent.has(device.name) ? "document" : "switch");
    const earlier = [
      ...(reading.silent.has(device.name) ? seen.ports : []),
      ...(reading.earlierPorts?.get(device.name) ?? []),
    ];
    return { ...base, ports: withEarlier(ports, earlier) };
  });
}

function withHosts(
  devices: readonly Device[],
  links: readonly Link[],
  { hosts, reading }: FabricParts,
): readonly Device[] {
  if (hosts === undefined || hosts.size === 0) return devices;
  const ends = Map.groupBy(
    links.flatMap(({ a, b }) => [a, b]),
    ({ device }) => device,
  );
  const switched = new Set(reading.devices.map(({ name }) => name));
  return devices.map((device) => {
    const read = switched.has(device.name) ? undefined : hosts.get(device.name);
    const hostLinks = read?.earlierLinks ?? (read?.links.known === true ? read.links.value : undefined);
    if (read === undefined || hostLinks === undefined) return device;
    const host = { links: hostLinks, networks: read.networks.known ? read.networks.value : [] };
    const merged = withLinuxHost(device, host, new Set(ends.get(device.name)?.map(({ port }) => port)));
    return read.earlierLinks === undefined ? merged : { ...merged, ports: merged.ports.map(assumed) };
  });
}

const assumed = (port: Port): Port => ({ ...port, knowledge: "assumed" });

/** An earlier reading of a port takes precedence over a document that contradicts it. */
function withEarlier(ports: readonly Port[], earlier: readonly Port[]): readonly Port[] {
  if (earlier.length === 0) return ports;
  const merged = new Map(ports.map((port) => [port.name, port]));
  for (const port of earlier.filter(({ vlans }) => vlans.kind !== "unknown")) {
    const known = merged.get(port.name);
    if (known === undefined || !isSamePortVlans(known.vlans, port.vlans))
      merged.set(port.name, assumed({ ...port, ...known, vlans: port.vlans }));
  }
  return [...merged.values()];
}

/** @param precedence source that takes precedence. The last answer of a silent switch is only an assumption. */
function portsOf(device: Device, seen: FabricDevice, precedence: "document" | "switch"): readonly Port[] {
  const documented = new Map(device.ports.map((port) => [port.name, port]));
  const observed = seen.ports.map((port): Port => {
    const known = documented.get(port.name);
    if (precedence === "document") return known ?? (port.vlans.kind === "unknown" ? port : assumed(port));
    // Routed ports have no VLAN in the switch's list.
    if (port.vlans.kind === "unknown" && known !== undefined) return { ...port, ...defined(known) };
    return { ...known, ...defined(port), knowledge: "observed" };
  });
  const names = new Set(seen.ports.map((port) => port.name));
  return [...observed, ...device.ports.filter((port) => !names.has(port.name))];
}

/**
 * Merges links from all sources. Precedence: document, inventory, discovery. Ignores discovered links whose ports
 * already have another link.
 */
function linksOf(
  document: Fabric,
  inventory: Inventory,
  { found }: FabricReading,
  loadOf: LoadOfLink | undefined,
): readonly Link[] {
  const links = new Map<string, Link>();
  const join = (origin: LinkOrigin, link: Link): void => {
    const known = links.get(linkId(link));
    links.set(linkId(link), { ...link, ...defined(known ?? { origin }) });
  };
  for (const link of document.links) join("document", link);
  for (const link of inventory.links) join("inventory", link);
  const taken = new Set([...links.values()].flatMap(({ a, b }) => [endName(a), endName(b)]));
  for (const link of found)
    if (links.has(linkId(link)) || [link.a, link.b].every((end) => !taken.has(endName(end)))) join("observed", link);
  return [...links.values()].map((link) => {
    const measured = loadOf?.(link);
    return measured === undefined ? link : { ...link, measured };
  });
}

/** Adds segments that the document lacks, with the VLAN names of the switches. */
function segmentsOf(
  document: Fabric,
  inventory: Inventory,
  used: readonly number[],
  reading: FabricReading,
): readonly Segment[] {
  const wanted = [...inventory.hosts.flatMap((host) => host.migration?.vlan ?? []), ...used];
  const known = new Set(
    document.segments.flatMap((segment) => [segment.vlan, ...Object.values(segment.vlanBySite ?? {})]),
  );
  const missing = [...new Set(wanted)].filter((vlan) => !known.has(vlan)).sort((a, b) => a - b);
  const segments = new Map<string, Segment>(document.segments.map((segment) => [segment.name, segment]));
  const add = (name: string, vlan: number): void => {
    if (!segments.has(name)) segments.set(name, { name, vlan, subnets: [] });
  };
  const named = new Map<number, string>();
  for (const { vlanNames } of reading.physical.values())
    for (const [vlan, name] of vlanNames) if (!named.has(vlan)) named.set(vlan, name);
  for (const vlan of missing) {
    const name = named.get(vlan);
    add(name === undefined || segments.has(name) ? `vlan-${vlan}` : name, vlan);
  }
  const numbered = new Set([...known, ...missing]);
  for (const [vlan, name] of named) if (!numbered.has(vlan)) add(name, vlan);
  return [...segments.values()];
}

const vlanAt = (segment: Segment, site: string | undefined): number =>
  (site === undefined ? undefined : segment.vlanBySite?.[site]) ?? segment.vlan;

function segmentOf(segments: readonly Segment[], vlan: number, site: string | undefined): Segment | undefined {
  return segments.find(
    (segment) =>
      vlanAt(segment, site) === vlan &&
      (segment.sites === undefined || site === undefined || segment.sites.includes(site)),
  );
}

function withMigrationInterface(
  device: Device,
  migrationInterface: MigrationEndpoint | undefined,
  segments: readonly Segment[],
): Device {
  if (device.migration !== undefined || migrationInterface?.vlan === undefined) return device;
  const segment = segmentOf(segments, migrationInterface.vlan, device.site);
  return segment === undefined || migrationInterface.address === undefined
    ? device
    : { ...device, migration: { segment: segment.name, address: migrationInterface.address } };
}

interface DescribedVm {
  readonly vm: VmDescription;
  readonly host: string;
  readonly nics: readonly PlacedNic[];
}

function describedVms(
  wiring: Fabric,
  vms: readonly VmDescription[],
  placements: Placements,
  hosts: HostReadings | undefined,
): readonly DescribedVm[] {
  if (vms.length === 0) return [];
  const index = indexFabric({ ...wiring, endpoints: [], flows: [] });
  const documented = new Map(wiring.endpoints.map(({ name, device }) => [name, device]));
  return vms.map(withConnectedNics).flatMap((vm) => {
    const host = placements.get(vm.name) ?? documented.get(vm.name);
    return host === undefined ? [] : [{ vm, host, nics: placedNics(index, vm, host, hosts?.get(host)) }];
  });
}

/** Merges VMs: addresses and gateway come from the document, NICs from the hypervisor. */
function withDescribed(
  endpoints: readonly Endpoint[],
  vms: readonly DescribedVm[],
  devices: readonly Device[],
  segments: readonly Segment[],
): readonly Endpoint[] {
  const documented = new Map(endpoints.map((endpoint) => [endpoint.name, endpoint]));
  const sites = new Map(devices.map(({ name, site }) => [name, site]));
  const described = vms.map((one) => endpointOf(one, documented.get(one.vm.name), sites.get(one.host), segments));
  const names = new Set(described.map(({ name }) => name));
  return [...endpoints.filter(({ name }) => !names.has(name)), ...described];
}

function endpointOf(
  { vm, host, nics: placed }: DescribedVm,
  documented: Endpoint | undefined,
  site: string | undefined,
  segments: readonly Segment[],
): Endpoint {
  const nics = placed.flatMap(({ vlan, ...nic }): readonly Nic[] => {
    const segment = segmentOf(segments, vlan, site) ?? segmentOf(segments, vlan, undefined);
    const known = documented?.nics.find((other) => other.mac === nic.mac || other.segment === segment?.name);
    const name = known?.segment ?? segment?.name;
    return name === undefined ? [] : [{ addresses: [], ...known, ...nic, segment: name }];
  });
  // Only the document knows the segment of an untagged NIC behind a switch that cannot be read.
  const hasUnplaced = vm.nics.some(({ mac }) => placed.every((nic) => nic.mac !== mac));
  const unmatched = (documented?.nics ?? []).filter(({ segment }) => nics.every((nic) => nic.segment !== segment));
  const kept = hasUnplaced ? [...nics, ...unmatched] : nics;
  return { ...documented, name: vm.name, kind: "vm", device: host, nics: kept, memoryMiB: vm.memoryMiB };
}
