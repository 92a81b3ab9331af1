/**
 * Divides a VLAN into the parts between which no frame can pass, and ranks them. The first is the main part. Ports with
 * unknown VLANs count as open, so only proven gaps and missing links separate two parts.
 */
import { append } from "@trunkline/model";
import { isRoutedAcross } from "../across-sites.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { isMemberUp } from "../gateway/election.ts";
import { segmentMembers } from "../layer-two/members.ts";
import { componentsOf, domainTopology } from "../layer-two/segment-topology.ts";
import type { VlanDomain } from "../layer-two/vlan-domain.ts";
import { routersIn } from "../path/routers.ts";

export interface VlanPart {
  /** Sorted by name. */
  readonly devices: readonly string[];
  /** The device that stands for the part in searches and messages. */
  readonly anchor: string;
  readonly hasGateway: boolean;
  /** Connects hosts with a machine outside the hosts, which may be a gateway that nobody has described. */
  readonly hasOutsider: boolean;
  /** False for a host whose links all lack the VLAN. */
  readonly isAttached: boolean;
  readonly weight: number;
}

export interface VlanParts {
  readonly main: VlanPart | undefined;
  readonly possiblePart: (device: string) => VlanPart;
  /** The devices to which known ports connect the device. */
  readonly certainPart: (device: string) => VlanPart;
  /** The number of known machines in the VLAN at each device. */
  readonly members: ReadonlyMap<string, number>;
}

const tables = memoTable<VlanParts>("parts of VLANs");

/** @param host if LISP routes the VLAN between sites, only the site of this host counts. */
export function vlanParts(index: FabricIndex, domain: VlanDomain, host?: string): VlanParts {
  const { segment } = domain;
  if (host === undefined || segment === undefined || index.fabric.hostRoutes.length === 0)
    return index.remember(tables, domain, () => findParts(index, domain, () => true));
  return index.remember(tables, `${segment}\n${index.siteOf(host) ?? ""}`, () =>
    findParts(index, domain, (device) => !isRoutedAcross(index, segment, host, device)),
  );
}

/** Negative if `left` has the better claim to be the main part. A part never falls back by gaining a device. */
export const byRank = (left: VlanPart, right: VlanPart): number =>
  Number(right.hasGateway) - Number(left.hasGateway) ||
  Number(right.hasOutsider) - Number(left.hasOutsider) ||
  Number(right.isAttached) - Number(left.isAttached) ||
  right.weight - left.weight ||
  right.devices.length - left.devices.length ||
  ((left.devices[0] ?? "") < (right.devices[0] ?? "") ? -1 : 1);

function findParts(index: FabricIndex, domain: VlanDomain, counts: (device: string) => boolean): VlanParts {
  const { edges, components } = domainTopology(index, domain);
  const { members, outsiders, gateways } = membersOf(index, domain);
  const isHost = (device: string): boolean => index.device(device)?.kind === "host";
  const partOf = (devices: readonly string[]): VlanPart => {
    const inside = new Set(devices);
    // A host with a link into another part reaches both, and would hide the gap between them.
    const isInside = (device: string): boolean =>
      !isHost(device) || index.linksOf(device).every(({ far }) => inside.has(far.device));
    const anchor =
      devices.find((device) => gateways.has(device)) ??
      devices.find((device) => outsiders.has(device)) ??
      devices.find((device) => members.has(device) && isInside(device)) ??
      devices.find((device) => !isHost(device) && index.device(device)?.mlag === undefined) ??
      devices.find(isInside);
    return {
      devices,
      anchor: anchor ?? devices[0] ?? "",
      hasGateway: gateways.has(anchor ?? ""),
      hasOutsider: devices.some(isHost) && devices.some((device) => outsiders.has(device)),
      isAttached: devices.length > 1 || !devices.some(isHost),
      weight: devices.reduce((sum, device) => sum + (members.has(device) ? 1 + (members.get(device) ?? 0) : 0), 0),
    };
  };
  const partsOf = (groups: readonly (readonly string[])[]): readonly VlanPart[] => {
    const linked = new Set(groups.flat());
    const alone = [...members.keys()].flatMap((device) => (linked.has(device) ? [] : [[device]]));
    return [...groups, ...alone]
      .map((devices) => devices.filter(counts))
      .filter((devices) => devices.length > 0)
      .map(partOf)
      .sort(byRank);
  };
  const finder = (parts: readonly VlanPart[]): VlanParts["certainPart"] => {
    const table = new Map<string, VlanPart>();
    for (const part of parts) for (const device of part.devices) table.set(device, part);
    return (device) => table.get(device) ?? partOf([device]);
  };
  const certain = partsOf(components);
  const certainPart = finder(certain);
  const withBestAnchor = (part: VlanPart): VlanPart => ({
    ...part,
    anchor: (certain.find(({ anchor }) => part.devices.includes(anchor)) ?? part).anchor,
  });
  const possible = edges.every(({ carries }) => carries === "yes")
    ? certain
    : partsOf(
        componentsOf(
          index,
          edges.map((edge) => ({ ...edge, carries: "yes" })),
          [],
        ),
      ).map(withBestAnchor);
  return {
    main: possible.find(({ isAttached, weight }) => isAttached || weight > 0),
    possiblePart: possible === certain ? certainPart : finder(possible),
    certainPart,
    members,
  };
}

function membersOf(index: FabricIndex, { segment, vlanAt }: VlanDomain) {
  const { endpoints, infrastructure } = segmentMembers(index, segment ?? "");
  const members = new Map<string, number>([...[...infrastructure].map((device) => [device, 0] as const), ...endpoints]);
  const outsiders = new Set([...endpoints.keys()].filter((device) => index.device(device)?.kind !== "host"));
  for (const [device, byVlan] of portsInUse(index)) {
    const ports = byVlan.get(vlanAt(device) ?? 0);
    if (ports === undefined) continue;
    const machines = ports.filter((use) => use === "machine").length;
    members.set(device, Math.max(machines, members.get(device) ?? 0));
    if (machines > 0 && index.device(device)?.kind !== "host") outsiders.add(device);
  }
  const described = index.gatewaysIn(segment ?? "").flatMap((gateway) => gateway.members.filter(isMemberUp));
  const routers =
    described.length > 0 || segment === undefined
      ? described.map(({ device }) => device)
      : routersIn(index, segment).filter((device) => index.device(device)?.kind !== "external");
  return { members, outsiders, gateways: new Set(routers) };
}

type PortUses = ReadonlyMap<number, readonly ("machine" | "link")[]>;
const uses = memoTable<ReadonlyMap<string, PortUses>>("access ports and ports with learned addresses");

function portsInUse(index: FabricIndex): ReadonlyMap<string, PortUses> {
  return index.remember(uses, "", () => {
    const table = new Map<string, PortUses>();
    for (const { name, kind, ports } of index.fabric.devices) {
      const linked = new Set(index.linksOf(name).map(({ near }) => near.port));
      const byVlan = new Map<number, ("machine" | "link")[]>();
      for (const { name: port, vlans, vlansInUse = [] } of ports) {
        // Addresses that a switch has learned over a link belong to members elsewhere.
        const learned = kind !== "host" && linked.has(port) ? [] : vlansInUse;
        const isLink = linked.has(port) || (kind === "host" && vlans.kind !== "access");
        for (const vlan of vlans.kind === "access" ? [vlans.tag] : learned)
          append(byVlan, vlan, isLink ? "link" : "machine");
      }
      if (byVlan.size > 0) table.set(name, byVlan);
    }
    return table;
  });
}
