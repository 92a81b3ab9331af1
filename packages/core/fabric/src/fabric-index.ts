/**
 * Lookup tables for one fabric: objects by name, links by device, endpoints by device and segment, segments by address.
 *
 * Invariants:
 * - Functions are pure for callers: equal arguments give equal results. `remember` only caches.
 * - Lists are sorted by name or link ID, so results do not depend on the order of the document.
 * - An index belongs to one fabric value. Use a `Placement` argument to move endpoints, and a new index for another
 *   fabric.
 */
import { append } from "@trunkline/model";
import type { IpAddress } from "./address/ip.ts";
import { parseAddress, parsePrefix, prefixKey, prefixOf } from "./address/ip.ts";
import type { Cluster, Device, Endpoint, Fabric, Flow, Gateway, Link, Port, Segment, Service, Site } from "./fabric.ts";
import { linkId } from "./migration-path.ts";
import type { PlannedMove } from "./traffic-path.ts";
import type { FabricEnd } from "./ports.ts";

/** A link as seen by the device at one end. Capacity and latency apply to the direction from `near` to `far`. */
export interface LinkView {
  readonly id: string;
  readonly link: Link;
  readonly near: FabricEnd;
  readonly far: FabricEnd;
  readonly nearPort: Port | undefined;
  readonly farPort: Port | undefined;
  readonly capacityBps?: number;
  readonly latencyUs?: number;
  /** True if the devices are in different sites. False if a site is unknown. */
  readonly isBetweenSites: boolean;
}

/** Key of a cache table in an index. Define one constant per cached function, next to that function. */
export interface MemoTable<Value> {
  readonly about: string;
  /** Never set. Ties the key to the type of the cached values. */
  readonly holds?: Value;
}

export const memoTable = <Value>(about: string): MemoTable<Value> => ({ about });

export interface FabricIndex {
  readonly fabric: Fabric;
  readonly site: (name: string) => Site | undefined;
  readonly segment: (name: string) => Segment | undefined;
  readonly device: (name: string) => Device | undefined;
  readonly port: (end: FabricEnd) => Port | undefined;
  readonly gateway: (name: string) => Gateway | undefined;
  readonly service: (name: string) => Service | undefined;
  readonly endpoint: (name: string) => Endpoint | undefined;
  readonly flow: (name: string) => Flow | undefined;
  readonly cluster: (name: string) => Cluster | undefined;
  readonly siteOf: (device: string) => string | undefined;
  readonly link: (id: string) => Link | undefined;
  readonly linksOf: (device: string) => readonly LinkView[];
  readonly linkFrom: (id: string, fromDevice: string) => LinkView | undefined;
  readonly endpointsIn: (segment: string) => readonly Endpoint[];
  readonly endpointsAt: (device: string) => readonly Endpoint[];
  readonly gatewaysIn: (segment: string) => readonly Gateway[];
  readonly servicesOf: (cluster: string) => readonly Service[];
  /** VLAN number of the segment at the device. Undefined if the segment does not exist in the device's site. */
  readonly vlanOf: (segment: string, device: string) => number | undefined;
  /** Segments that use the VLAN number at the device. More than one only if the document assigns a number twice. */
  readonly segmentsOfVlan: (vlan: number, device: string) => readonly Segment[];
  /** Segments with the longest prefix that contains the address. More than one only if VRFs reuse addresses. */
  readonly segmentsOfAddress: (address: string) => readonly Segment[];
  readonly devicesOfAddress: (address: string) => readonly string[];
  /**
   * Caches the result of `make` by name. The result may depend only on the fabric and the name. An object key is
   * compared by identity, which is faster than a long name.
   */
  readonly remember: <Value>(table: MemoTable<Value>, name: string | object, make: () => Value) => Value;
}

/** Endpoints whose device differs from the document: endpoint name to device name. */
export type Placement = ReadonlyMap<string, string>;

export const placementOf = (moves: readonly PlannedMove[]): Placement =>
  new Map(moves.map(({ endpoint, target }) => [endpoint, target]));

export function attachedTo(index: FabricIndex, placement: Placement | undefined, endpoint: string): string | undefined {
  return placement?.get(endpoint) ?? index.endpoint(endpoint)?.device;
}

export function indexFabric(fabric: Fabric): FabricIndex {
  let index = knownIndexes.get(fabric);
  if (index === undefined) knownIndexes.set(fabric, (index = newIndex(fabric)));
  return index;
}

/** Safe as a cache because a fabric value is immutable. */
const knownIndexes = new WeakMap<Fabric, FabricIndex>();

function newIndex(fabric: Fabric): FabricIndex {
  const sites = byName(fabric.sites);
  const segments = byName(fabric.segments);
  const devices = byName(fabric.devices);
  const gateways = byName(fabric.gateways);
  const services = byName(fabric.services);
  const endpoints = byName(fabric.endpoints);
  const flows = byName(fabric.flows);
  const clusters = byName(fabric.clusters);
  const ports = new Map(
    fabric.devices.map((device) => [device.name, new Map(device.ports.map((port) => [port.name, port]))]),
  );
  const siteOf = (device: string): string | undefined => devices.get(device)?.site;
  const portAt = (end: FabricEnd): Port | undefined => ports.get(end.device)?.get(end.port);
  const { links, views, viewsByDevice } = linkTables(fabric.links, siteOf, portAt);
  const sortedEndpoints = sorted(fabric.endpoints);
  const endpointsByDevice = Map.groupBy(sortedEndpoints, ({ device }) => device);
  const endpointsBySegment = new Map<string, Endpoint[]>();
  for (const endpoint of sortedEndpoints)
    for (const segment of new Set(endpoint.nics.map((nic) => nic.segment)))
      append(endpointsBySegment, segment, endpoint);
  const gatewaysBySegment = Map.groupBy(sorted(fabric.gateways), ({ segment }) => segment);
  const servicesByCluster = Map.groupBy(sorted(fabric.services), ({ cluster }) => cluster);
  const segmentsByVlan = vlanTable(fabric);
  const memory = new Map<MemoTable<unknown>, Map<string | object, unknown>>();
  const answering = once(() => answeringDevices(fabric));
  const longestPrefix = once(() => prefixTable(fabric.segments));

  return {
    fabric,
    site: (name) => sites.get(name),
    segment: (name) => segments.get(name),
    device: (name) => devices.get(name),
    port: portAt,
    gateway: (name) => gateways.get(name),
    service: (name) => services.get(name),
    endpoint: (name) => endpoints.get(name),
    flow: (name) => flows.get(name),
    cluster: (name) => clusters.get(name),
    siteOf,
    link: (id) => links.get(id),
    linksOf: (device) => viewsByDevice.get(device) ?? [],
    linkFrom: (id, fromDevice) => views.get(id)?.get(fromDevice),
    endpointsIn: (segment) => endpointsBySegment.get(segment) ?? [],
    endpointsAt: (device) => endpointsByDevice.get(device) ?? [],
    gatewaysIn: (segment) => gatewaysBySegment.get(segment) ?? [],
    servicesOf: (cluster) => servicesByCluster.get(cluster) ?? [],
    vlanOf: (name, device) => {
      const segment = segments.get(name);
      return segment === undefined || !devices.has(device) ? undefined : vlanIn(segment, siteOf(device));
    },
    segmentsOfVlan: (vlan, device) => segmentsByVlan.get(siteOf(device))?.get(vlan) ?? [],
    segmentsOfAddress: (text) => {
      const address = parseAddress(text);
      return address === undefined ? [] : longestPrefix()(address);
    },
    devicesOfAddress: (text) => {
      const address = parsePrefix(text);
      return address === undefined ? [] : (answering().get(prefixKey(address)) ?? []);
    },
    remember: <Value>(table: MemoTable<Value>, name: string | object, make: () => Value): Value => {
      let answers = memory.get(table);
      if (answers === undefined) memory.set(table, (answers = new Map()));
      // The cast is safe: only the code below writes to a table, with the value type of its key.
      const known = answers.get(name);
      if (known !== undefined || answers.has(name)) return known as Value;
      const made = make();
      answers.set(name, made);
      return made;
    },
  };
}

/** On a device without a site, every segment exists with its default VLAN number. */
function vlanIn(segment: Segment, site: string | undefined): number | undefined {
  if (site === undefined) return segment.vlan;
  if (segment.sites !== undefined && !segment.sites.includes(site)) return undefined;
  const bySite = segment.vlanBySite;
  return bySite !== undefined && Object.hasOwn(bySite, site) ? bySite[site] : segment.vlan;
}

type Named = { readonly name: string };

const sorted = <Thing extends Named>(things: readonly Thing[]): readonly Thing[] =>
  things.toSorted((left, right) => (left.name < right.name ? -1 : 1));

const byName = <Thing extends Named>(things: readonly Thing[]): ReadonlyMap<string, Thing> =>
  new Map(things.map((thing) => [thing.name, thing]));

function once<Value>(make: () => Value): () => Value {
  let made: { readonly value: Value } | undefined;
  return () => (made ??= { value: make() }).value;
}

function linkTables(
  list: readonly Link[],
  siteOf: (device: string) => string | undefined,
  portAt: (end: FabricEnd) => Port | undefined,
): {
  readonly links: ReadonlyMap<string, Link>;
  readonly views: ReadonlyMap<string, ReadonlyMap<string, LinkView>>;
  readonly viewsByDevice: ReadonlyMap<string, readonly LinkView[]>;
} {
  const links = new Map<string, Link>();
  const views = new Map<string, ReadonlyMap<string, LinkView>>();
  for (const link of list) {
    const id = linkId(link);
    const [siteA, siteB] = [siteOf(link.a.device), siteOf(link.b.device)];
    const isBetweenSites = siteA !== undefined && siteB !== undefined && siteA !== siteB;
    links.set(id, link);
    const forward = view(id, link, isBetweenSites, portAt, true);
    const back = view(id, link, isBetweenSites, portAt, false);
    // A cable from a device to itself has only one view.
    views.set(
      id,
      new Map([
        [link.b.device, back],
        [link.a.device, forward],
      ]),
    );
  }
  const inOrder = [...views]
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .flatMap(([, ends]) => [...ends.values()]);
  return { links, views, viewsByDevice: Map.groupBy(inOrder, ({ near }) => near.device) };
}

function view(
  id: string,
  link: Link,
  isBetweenSites: boolean,
  portAt: (end: FabricEnd) => Port | undefined,
  isForward: boolean,
): LinkView {
  const [near, far] = isForward ? [link.a, link.b] : [link.b, link.a];
  const capacityBps = isForward ? link.capacityBps : (link.capacityBackBps ?? link.capacityBps);
  const latencyUs = isForward ? link.latencyUs : (link.latencyBackUs ?? link.latencyUs);
  return {
    id,
    link,
    near,
    far,
    nearPort: portAt(near),
    farPort: portAt(far),
    isBetweenSites,
    capacityBps,
    latencyUs,
  };
}

function vlanTable({ sites, devices, segments }: Fabric) {
  const places = new Set([undefined, ...sites.map(({ name }) => name), ...devices.map(({ site }) => site)]);
  const inOrder = sorted(segments);
  return new Map([...places].map((site) => [site, Map.groupBy(inOrder, (segment) => vlanIn(segment, site))]));
}

function prefixTable(segments: readonly Segment[]): (address: IpAddress) => readonly Segment[] {
  const holders = new Map<string, Segment[]>();
  const lengths = new Set<number>();
  for (const segment of sorted(segments))
    for (const subnet of new Set(segment.subnets)) {
      const prefix = parsePrefix(subnet);
      if (prefix === undefined) continue;
      lengths.add(prefix.length);
      const sharing = holders.get(prefixKey(prefix));
      if (sharing === undefined) holders.set(prefixKey(prefix), [segment]);
      else if (!sharing.includes(segment)) sharing.push(segment);
    }
  const longestFirst = [...lengths].toSorted((left, right) => right - left);
  return (address) => {
    for (const length of longestFirst) {
      const found = holders.get(prefixKey(prefixOf(address, length)));
      if (found !== undefined && length <= (address.version === 4 ? 32 : 128)) return found;
    }
    return [];
  };
}

function answeringDevices(fabric: Fabric): ReadonlyMap<string, readonly string[]> {
  const table = new Map<string, string[]>();
  const add = (text: string | undefined, device: string): void => {
    const address = text === undefined ? undefined : parsePrefix(text.split("/")[0] ?? "");
    if (address !== undefined) append(table, prefixKey(address), device);
  };
  for (const device of fabric.devices) {
    for (const { address } of device.interfaces ?? []) add(address, device.name);
    add(device.vtep?.address, device.name);
    add(device.migration?.address, device.name);
  }
  for (const gateway of fabric.gateways)
    for (const member of gateway.members) {
      add(gateway.address, member.device);
      add(member.address, member.device);
    }
  return new Map([...table].map(([key, devices]) => [key, [...new Set(devices)].toSorted()]));
}
