/**
 * Ensures that each port has one cable and valid VLANs, and that all ports of a link group lead to
 * one neighbour. Two switches connected to the same link group are marked as an MLAG pair, because no other
 * switches accept such a group.
 */
import { append } from "@trunkline/model";
import type { Device, Fabric, Link, Port } from "../../fabric.ts";
import { linkId } from "../../migration-path.ts";
import type { FabricEnd, PortVlans } from "../../ports.ts";
import { isVlan } from "../addresses.ts";
import { sortedBy } from "../import-result.ts";
import type { NoteList } from "../import-result.ts";

const mtuMin = 68;
const mtuMax = 65_535;

export function withValidCabling(fabric: Fabric, notes: NoteList): Fabric {
  const plugged = onePlugAPort(fabric, notes);
  const kept = endsOf(plugged);
  const lost = new Set([...endsOf(fabric)].filter((end) => !kept.has(end)));
  const devices = plugged.devices.map((device) => ({
    ...device,
    ports: device.ports.map((port) => {
      const isLost = lost.has(text({ device: device.name, port: port.name }));
      return { ...validPort(port), ...(isLost ? { hasUnknownCable: true as const } : {}) };
    }),
  }));
  return withValidGroups({ ...plugged, devices: withPairs({ ...plugged, devices }, notes) }, notes);
}

const endsOf = ({ links }: Fabric): ReadonlySet<string> =>
  new Set(links.filter(({ a, b }) => a.device !== b.device).flatMap(({ a, b }) => [text(a), text(b)]));

function onePlugAPort(fabric: Fabric, notes: NoteList): Fabric {
  const sites = new Map(fabric.devices.map(({ name, site }) => [name, site] as const));
  const domains = new Map(fabric.devices.map(({ name, mlag }) => [name, mlag] as const));
  const ids = new Set<string>();
  const counts = new Map<string, string[]>();
  const apart = fabric.links.filter((link) => {
    const id = linkId(link);
    const isLoop = link.a.device === link.b.device;
    if (isLoop) notes.add(text(link.a), "is connected to its own device; left out");
    if (isLoop || ids.has(id)) return false;
    ids.add(id);
    for (const end of [link.a, link.b]) append(counts, text(end), id);
    return true;
  });
  const links = apart.flatMap((link): readonly Link[] => {
    const crowded = [link.a, link.b].filter((end) => (counts.get(text(end))?.length ?? 0) > 1);
    for (const end of crowded)
      notes.add(
        text(end),
        `has ${counts.get(text(end))?.length ?? 0} neighbours, so an unknown device must be in between; no link was added`,
      );
    if (crowded.length > 0) return [];
    const { kind, ...rest } = link;
    const [siteA, siteB] = [sites.get(link.a.device), sites.get(link.b.device)];
    const isWithin = kind === "dci" && siteA !== undefined && siteA === siteB;
    const isUnpaired =
      kind === "peer-link" && (domains.get(link.a.device) ?? "a") !== (domains.get(link.b.device) ?? "b");
    return [kind === undefined || isWithin || isUnpaired ? rest : { ...rest, kind }];
  });
  return { ...fabric, links };
}

/** Switches report VLAN 0 or 4095 for ports without a VLAN. */
function validPort(port: Port): Port {
  const { mtu, ...rest } = port;
  const isMtu = mtu !== undefined && Number.isInteger(mtu) && mtu >= mtuMin && mtu <= mtuMax;
  return { ...rest, vlans: validVlans(port.vlans), ...(isMtu ? { mtu } : {}) };
}

function validVlans(vlans: PortVlans): PortVlans {
  switch (vlans.kind) {
    case "access":
      return isVlan(vlans.tag)
        ? vlans
        : { kind: "unknown", why: `an access port of VLAN ${vlans.tag}, which is not a valid number` };
    case "trunk": {
      const { native, trunks } = vlans;
      const list = trunks === "all" ? trunks : validList(trunks);
      if (native === undefined || !isVlan(native)) return { kind: "trunk", trunks: list };
      return { ...vlans, trunks: list };
    }
    case "unknown":
      return { kind: "unknown", why: vlans.why.replaceAll(/\p{C}/gu, " ").slice(0, 1000) };
  }
}

/** Thousands of ports can share one list of thousands of VLANs. */
const validLists = new WeakMap<readonly number[], readonly number[]>();

function validList(trunks: readonly number[]): readonly number[] {
  const list = validLists.get(trunks) ?? [...new Set(trunks.filter(isVlan))].toSorted((a, b) => a - b);
  validLists.set(trunks, list);
  return list;
}

function withPairs(fabric: Fabric, notes: NoteList): readonly Device[] {
  const domains = new Map(
    fabric.devices.flatMap(({ name, mlag }) => (mlag === undefined ? [] : [[name, mlag] as const])),
  );
  const switches = new Set(
    fabric.devices.filter(({ kind }) => kind === "switch" || kind === "router").map(({ name }) => name),
  );
  for (const group of groupsOf(fabric)) {
    const far = [...new Set(group.far.map(({ device }) => device))].toSorted();
    const [first, second] = far;
    const isOfOne = group.ports.every(({ device }) => device === group.owner);
    const isPair = isOfOne && far.length === 2 && far.every((name) => switches.has(name) && !domains.has(name));
    if (!isPair || first === undefined || second === undefined) continue;
    const name = `${first}+${second}`;
    domains.set(first, name);
    domains.set(second, name);
    notes.add(
      `group ${group.name} of ${group.owner}`,
      `is connected to ${first} and ${second}, which are imported as an MLAG pair`,
    );
  }
  const sizes = new Map<string, number>();
  for (const domain of domains.values()) sizes.set(domain, (sizes.get(domain) ?? 0) + 1);
  return fabric.devices.map((device) => {
    const { mlag: _ignored, ...rest } = device;
    const domain = domains.get(device.name);
    if (domain === undefined) return rest;
    if ((sizes.get(domain) ?? 0) > 1) return { ...rest, mlag: domain };
    notes.add(device.name, `is the only known device of ${domain}; its MLAG domain is left out`);
    return rest;
  });
}

interface Group {
  readonly owner: string;
  readonly name: string;
  readonly ports: readonly { readonly device: string; readonly port: Port }[];
  readonly far: readonly FabricEnd[];
}

function groupsOf(fabric: Fabric): readonly Group[] {
  const far = new Map(fabric.links.flatMap(({ a, b }) => [[text(a), b] as const, [text(b), a] as const]));
  const groups = new Map<string, { owner: string; name: string; ports: { device: string; port: Port }[] }>();
  for (const device of fabric.devices)
    for (const port of device.ports) {
      if (port.lag === undefined) continue;
      const owner = device.mlag ?? device.name;
      const group = groups.get(`${owner}\u0000${port.lag}`) ?? { owner, name: port.lag, ports: [] };
      groups.set(`${owner}\u0000${port.lag}`, group);
      group.ports.push({ device: device.name, port });
    }
  return sortedBy([...groups], ([key]) => key).map(([, group]) => ({
    ...group,
    far: group.ports.flatMap(({ device, port }) => far.get(text({ device, port: port.name })) ?? []),
  }));
}

/** Checks the members and the neighbour of each link group. */
function withValidGroups(fabric: Fabric, notes: NoteList): Fabric {
  const domains = new Map(fabric.devices.map(({ name, mlag }) => [name, mlag ?? name] as const));
  const neighbours = ({ far }: Group): number => new Set(far.map(({ device }) => domains.get(device))).size;
  const apart = withPorts(fabric, (group) => {
    const isOfPair = new Set(group.ports.map(({ device }) => device)).size > 1;
    // In an MLAG pair, equal names mean the same group. These groups are different, so each gets the device name as
    // prefix.
    return isOfPair && neighbours(group) > 1
      ? (port, device) => ({ ...port, lag: `${device}:${group.name}` })
      : undefined;
  });
  return withPorts(apart, (group) => {
    if (neighbours(group) < 2) return undefined;
    notes.add(
      titleOf(group),
      "is connected to several devices that are not an MLAG pair; its ports are imported separately",
    );
    return ({ lag: _none, ...port }) => port;
  });
}

const titleOf = ({ name, owner }: Group): string => `group ${name} of ${owner}`;

function withPorts(
  fabric: Fabric,
  changeOf: (group: Group) => ((port: Port, device: string) => Port) | undefined,
): Fabric {
  const changes = new Map<string, Port>();
  for (const group of groupsOf(fabric)) {
    const change = changeOf(group);
    if (change === undefined) continue;
    for (const { device, port } of group.ports) changes.set(text({ device, port: port.name }), change(port, device));
  }
  const devices = fabric.devices.map((device) => ({
    ...device,
    ports: device.ports.map((port) => changes.get(text({ device: device.name, port: port.name })) ?? port),
  }));
  return { ...fabric, devices };
}

const text = ({ device, port }: FabricEnd): string => `${device}/${port}`;
