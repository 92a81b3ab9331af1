/**
 * Merges two fabrics that describe the same network. Objects are matched by name (matched-names.ts), links by both
 * ends. Fields of the overlay take precedence, with a note if both have a value. Omitted, unknown or assumed values
 * never replace known values of the base.
 */
import type { Device, Endpoint, Fabric, Gateway, Link, Nic, Port } from "../fabric.ts";
import { linkId } from "../migration-path.ts";
import { noteList, sortedFabric } from "./import-result.ts";
import type { ImportResult } from "./import-result.ts";
import { withNamesOf } from "./matched-names.ts";
import { sanitizeFabric } from "./sound/sanitize-fabric.ts";
import { withUnread } from "./sound/unread.ts";
import { mergeFields, mergeKeyed } from "./merge-fields.ts";
import type { AddNote, MergeRules } from "./merge-fields.ts";

export function mergeFabrics(base: Fabric, other: Fabric): ImportResult {
  const notes = noteList();
  const add: AddNote = (path, message) => {
    notes.add(path, message);
  };
  const overlay = withNamesOf(base, other, add);
  const byName = ({ name }: { readonly name: string }): string => name;
  const sides = [base, overlay].map(({ devices }) => new Map(devices.map((device) => [device.name, device] as const)));
  const fabric: Fabric = {
    sites: mergeKeyed("sites", base.sites, overlay.sites, byName, {}, add),
    segments: mergeKeyed("segments", base.segments, overlay.segments, byName, {}, add),
    devices: mergeKeyed("devices", withoutUnread(base), withoutUnread(overlay), byName, deviceRules, add).map(
      (device) => withUnread(device, unreadOf(device.name, sides)),
    ),
    links: mergeKeyed(
      "links",
      unplugged(base.links, overlay.links, add),
      aligned(base.links, overlay.links, add),
      linkId,
      {},
      add,
    ),
    gateways: mergeKeyed("gateways", base.gateways, overlay.gateways, byName, gatewayRules, add),
    hostRoutes: mergeKeyed("hostRoutes", base.hostRoutes, overlay.hostRoutes, ({ segment }) => segment, {}, add),
    services: mergeKeyed("services", base.services, overlay.services, byName, {}, add),
    endpoints: mergeKeyed("endpoints", base.endpoints, overlay.endpoints, byName, endpointRules, add),
    flows: mergeKeyed("flows", base.flows, overlay.flows, byName, {}, add),
    clusters: mergeKeyed("clusters", base.clusters, overlay.clusters, byName, {}, add),
  };
  // Two valid fabrics may conflict after the merge, for example if a VLAN has two names.
  const preferred = new Set(base.segments.map(({ name }) => name));
  return { fabric: sortedFabric(sanitizeFabric(withKnownCables(fabric), notes, preferred)), notes: notes.sorted() };
}

const withoutUnread = ({ devices }: Fabric): readonly Device[] =>
  devices.map(({ unread: _missing, ...device }) => device);

/** A device is fully described if one document lists its addresses or routes and has no gaps. */
function unreadOf(name: string, tables: readonly ReadonlyMap<string, Device>[]): readonly string[] {
  const sides = tables.flatMap((devices) => devices.get(name) ?? []);
  const isDescribed = sides.some(
    ({ unread, interfaces, routes }) => unread === undefined && (interfaces ?? routes) !== undefined,
  );
  return isDescribed ? [] : sides.flatMap(({ unread }) => unread ?? []);
}

/** Clears the mark "unknown cable" of ports that have a link in the other document. */
export function withKnownCables(fabric: Fabric): Fabric {
  const linked = new Set(fabric.links.flatMap(({ a, b }) => [a, b].map(({ device, port }) => `${device}/${port}`)));
  const known = (device: string, { hasUnknownCable, ...port }: Port): Port =>
    hasUnknownCable === true && !linked.has(`${device}/${port.name}`) ? { ...port, hasUnknownCable } : port;
  return {
    ...fabric,
    devices: fabric.devices.map((device) => ({
      ...device,
      ports: device.ports.map((port) => known(device.name, port)),
    })),
  };
}

/** Takes `vlans` and `knowledge` from the same source, because they belong together. */
function mergePort(path: string, base: Port, overlay: Port, add: AddNote): Port {
  const { vlans, knowledge, ...rest } = base;
  const { vlans: otherVlans, knowledge: otherKnowledge, ...otherRest } = overlay;
  const isWeaker = otherKnowledge === "assumed" && knowledge !== "assumed" && vlans.kind !== "unknown";
  const keepsBase = otherVlans.kind === "unknown" || isWeaker;
  const merged = mergeFields(path, rest, otherRest, {}, add);
  const chosen = keepsBase
    ? vlans
    : mergeFields(path, { vlans }, { vlans: otherVlans }, { atoms: new Set(["vlans"]) }, add).vlans;
  const how = keepsBase ? knowledge : otherKnowledge;
  return { ...merged, vlans: chosen, knowledge: how };
}

const deviceRules: MergeRules<Device> = {
  lists: {
    ports: (path, left, right, add) => mergeKeyed(path, left, right, ({ name }) => name, { merge: mergePort }, add),
    interfaces: (path, left, right, add) =>
      mergeKeyed(path, left ?? [], right ?? [], ({ segment, address }) => `${segment} ${address}`, {}, add),
    routes: (path, left, right, add) =>
      mergeKeyed(path, left ?? [], right ?? [], ({ prefix, via }) => `${prefix} ${via}`, {}, add),
    discards: (path, left, right, add) =>
      mergeKeyed(path, left ?? [], right ?? [], ({ prefix, vrf = "" }) => `${prefix} ${vrf}`, {}, add),
    networks: (path, left, right, add) => mergeKeyed(path, left ?? [], right ?? [], ({ name }) => name, {}, add),
    shaping: (path, left, right, add) => mergeKeyed(path, left ?? [], right ?? [], ({ name }) => name, {}, add),
  },
};

const gatewayRules: MergeRules<Gateway> = {
  lists: { members: (path, left, right, add) => mergeKeyed(path, left, right, ({ device }) => device, {}, add) },
};

const endpointRules: MergeRules<Endpoint> = { lists: { nics: mergeNics } };

function mergeNics(path: string, base: readonly Nic[], overlay: readonly Nic[], add: AddNote): readonly Nic[] {
  const left = [...overlay];
  const merged = base.map((nic) => {
    const index = left.findIndex((other) =>
      nic.mac === undefined || other.mac === undefined ? nic.segment === other.segment : nic.mac === other.mac,
    );
    const [other] = index < 0 ? [] : left.splice(index, 1);
    return other === undefined ? nic : mergeFields(`${path}.${nic.mac ?? nic.segment}`, nic, other, {}, add);
  });
  return [...merged, ...left];
}

/** A port has only one cable, so the overlay's link replaces the base's. */
function unplugged(base: readonly Link[], overlay: readonly Link[], add: AddNote): readonly Link[] {
  const used = new Map(
    overlay.flatMap((link) => [link.a, link.b].map(({ device, port }) => [`${device}/${port}`, linkId(link)] as const)),
  );
  return base.filter((link) => {
    const id = linkId(link);
    const other = [link.a, link.b]
      .map(({ device, port }) => used.get(`${device}/${port}`))
      .find((rival) => rival !== undefined && rival !== id);
    if (other !== undefined) add(`links.${id}`, `is replaced by ${other}, which uses the same port`);
    return other === undefined;
  });
}

function aligned(base: readonly Link[], overlay: readonly Link[], add: AddNote): readonly Link[] {
  const known = new Map(base.map((link) => [linkId(link), link] as const));
  return overlay.map((link) => {
    const other = known.get(linkId(link));
    const isTurned = other !== undefined && (other.a.device !== link.a.device || other.a.port !== link.a.port);
    return isTurned ? turned(link, add) : link;
  });
}

/** Swaps the ends of a link. A value without a reverse value applies to both directions. */
function turned(link: Link, add: AddNote): Link {
  const { a, b, capacityBps, capacityBackBps, latencyUs, latencyBackUs, ...rest } = link;
  if (
    (capacityBps === undefined && capacityBackBps !== undefined) ||
    (latencyUs === undefined && latencyBackUs !== undefined)
  )
    add(
      `links.${linkId(link)}`,
      "has a value for one direction only, seen from the other end than in the first document; it is used for both directions",
    );
  const [capacity, capacityBack] = swapped(capacityBps, capacityBackBps);
  const [latency, latencyBack] = swapped(latencyUs, latencyBackUs);
  return {
    ...rest,
    a: b,
    b: a,
    capacityBps: capacity,
    capacityBackBps: capacityBack,
    latencyUs: latency,
    latencyBackUs: latencyBack,
  };
}

function swapped(
  forward: number | undefined,
  back: number | undefined,
): readonly [number | undefined, number | undefined] {
  return back === undefined ? [forward, undefined] : [back, forward];
}
