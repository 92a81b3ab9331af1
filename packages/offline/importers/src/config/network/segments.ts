/**
 * Creates a segment for each VLAN, and finds the segment of each interface with an address. A routed link gets an unused
 * VLAN number from the top of the range, like the internal VLAN of a routed port.
 */
import { hasVlan, isInSubnet, networkOf, segmentName, vlanMax, vlanRange, vlansIn } from "@trunkline/fabric";
import type { Segment } from "@trunkline/fabric";
import { append, defined, remembered } from "@trunkline/model";
import type { InterfaceConfig } from "../switch-config.ts";
import type { Cabling } from "./cabling.ts";
import type { Peers } from "./pairs.ts";
import type { Sites } from "./sites.ts";
import type { Switch } from "./switches.ts";

export interface Attachment {
  readonly owner: Switch;
  readonly config: InterfaceConfig;
  readonly segment: Segment;
}

export interface SegmentTable {
  readonly segments: readonly Segment[];
  /** The interfaces with addresses whose segment is known. */
  readonly attachments: readonly Attachment[];
  /** Interfaces with addresses that belong to no segment. */
  readonly unplaced: readonly Addressed[];
}

interface Addressed {
  readonly owner: Switch;
  readonly config: InterfaceConfig;
  readonly subnets: readonly string[];
}

export function segmentTable(switches: readonly Switch[], peers: Peers, sites: Sites, cabling: Cabling): SegmentTable {
  const addressed = addressedInterfaces(switches, peers);
  const vlans = vlanNumbers(switches, addressed, cabling);
  const users = new Map<number, Switch[]>();
  for (const one of switches) for (const vlan of vlansOf(one)) append(users, vlan, one);
  const byVlan = Map.groupBy(addressed, (one) => vlans.get(one));
  const taken = new Set<string>();
  const segments: Segment[] = [];
  const attachments: Attachment[] = [];
  for (const vlan of [...new Set([...users.keys(), ...vlans.values()])].toSorted((a, b) => a - b)) {
    const interfaces = byVlan.get(vlan) ?? [];
    for (const part of partsBySite(interfaces, sites)) {
      const isIn = (one: Switch): boolean => part === undefined || part.includes(sites.get(one) ?? "");
      const own = interfaces.filter(({ owner }) => isIn(owner));
      const owners = (users.get(vlan) ?? []).filter(isIn);
      const settings = owners.flatMap(({ config }) => config.vlans.get(vlan) ?? []);
      const isRouted = owners.length === 0 && own.every(({ config }) => config.role !== "subinterface");
      const wanted = isRouted
        ? [...new Set(own.map(({ owner }) => owner.name))].slice(0, 2).join("-").slice(0, 100)
        : (commonest(settings.map(({ name }) => name)) ?? `vlan-${vlan}`);
      let name = segmentName(wanted);
      for (let number = 1; taken.has(name); number += 1)
        name = segmentName(`${wanted.slice(0, 100)}-${vlan}${number === 1 ? "" : `-${number}`}`);
      taken.add(name);
      const vni = commonest(
        settings.map((setting) => setting.vni).filter((number = 0) => number > 0 && number < 2 ** 24),
      );
      const vrf = commonest(own.map(({ config }) => (config.vrf === "default" ? undefined : config.vrf)));
      const segment = defined({
        name,
        vlan,
        sites: part,
        vni,
        vrf,
        subnets: withoutNested([...new Set(own.flatMap(({ subnets }) => subnets))]),
      });
      segments.push(segment);
      for (const { owner, config } of own) attachments.push({ owner, config, segment });
    }
  }
  return { segments, attachments, unplaced: addressed.filter((one) => !vlans.has(one)) };
}

const lengthOf = (subnet: string): number => Number(subnet.split("/")[1]);

/** A secondary subnet inside the primary one adds no address to the segment. */
const withoutNested = (subnets: readonly string[]): readonly string[] =>
  subnets.filter((inner) => !subnets.some((outer) => lengthOf(outer) < lengthOf(inner) && isInSubnet(inner, outer)));

/**
 * Maximum length of a trunk's list from which VLANs are inferred. Longer lists allow ranges for later use, and do not
 * show which VLANs exist.
 */
const listedVlansMax = 512;

/** Returns the VLANs that a switch defines. If its configuration does not show them, its ports do. */
function vlansOf({ config }: Switch): ReadonlySet<number> {
  const vlans = new Set(config.vlans.keys());
  const lists = new Set<string>();
  for (const { role, vlan, vlans: own } of config.interfaces.values()) {
    if (role === "svi" && vlan !== undefined) vlans.add(vlan);
    if (config.showsAllVlans) continue;
    if (own.kind === "access") vlans.add(own.tag);
    if (own.kind !== "trunk" || lists.has(own.allowed.toString(32))) continue;
    lists.add(own.allowed.toString(32));
    const listed = vlansIn(own.allowed);
    if (listed.length <= listedVlansMax) for (const number of listed) vlans.add(number);
  }
  return vlans;
}

/** Leaves out the transfer networks between the switches of a pair, because all pairs may use the same addresses. */
function addressedInterfaces(switches: readonly Switch[], peers: Peers): readonly Addressed[] {
  return switches.flatMap((owner) =>
    [...owner.config.interfaces.values()].flatMap((config) => {
      if (config.isShutDown === true || !["svi", "port", "lag", "subinterface"].includes(config.role)) return [];
      const addresses = [...config.addresses, ...config.gateways.flatMap(({ address }) => address ?? [])];
      const subnets = [...new Set(addresses.flatMap((address) => networkOf(address) ?? []))].filter(
        (subnet) => !subnet.endsWith("/32"),
      );
      const isBetweenPeers =
        (peers.has(owner) || owner.config.pair !== undefined) &&
        (config.role === "svi" || owner.config.interfaces.get(config.parent ?? "")?.isPeerLink === true) &&
        config.gateways.length === 0 &&
        subnets.every((subnet) => /\/3[01]$/.test(subnet)) &&
        (peers.get(owner)?.config.interfaces.has(config.name) ?? true);
      return subnets.length === 0 || isBetweenPeers ? [] : [{ owner, config, subnets }];
    }),
  );
}

function vlanNumbers(
  switches: readonly Switch[],
  addressed: readonly Addressed[],
  cabling: Cabling,
): ReadonlyMap<Addressed, number> {
  const vlans = new Map<Addressed, number>();
  let used = 0n;
  for (const one of switches) for (const vlan of vlansOf(one)) used |= vlanRange(vlan);
  for (const { config } of addressed) if (config.vlan !== undefined) used |= vlanRange(config.vlan);
  let free = vlanMax;
  const keyOf = ({ config, subnets }: Addressed): string =>
    `${subnets[0]} ${config.role === "svi" || config.gateways.length > 0 ? "" : (config.vlan ?? "")}`;
  const farPorts = ({ owner, config }: Addressed) =>
    owner
      .portsNamed(config.role === "subinterface" ? (config.parent ?? "") : config.name)
      .flatMap((port) => cabling.farEnd(port) ?? []);
  for (const group of Map.groupBy(addressed, keyOf).values()) {
    const ofSvi = group.find(({ config }) => config.role === "svi")?.config.vlan;
    for (const one of group) {
      const { role, vlan } = one.config;
      const far = role === "svi" ? undefined : farPorts(one)[0]?.logical.vlans;
      const untagged = far?.kind === "access" ? far.tag : far?.kind === "trunk" ? far.native : undefined;
      // Tags between two routed ports are local to their link.
      const number =
        role === "svi"
          ? vlan
          : role === "subinterface"
            ? far?.kind === "routed"
              ? undefined
              : vlan
            : (untagged ?? ofSvi);
      if (
        number !== undefined &&
        (role !== "subinterface" || far !== undefined || !/\/3[01]$/.test(one.subnets[0] ?? ""))
      )
        vlans.set(one, number);
    }
    const routed = group.filter((one) => !vlans.has(one) && (one.config.role === "port" || one.config.role === "lag"));
    const isLinked = routed.some((one) => farPorts(one).length > 0);
    if (!isLinked && !routed.some(({ config }) => config.gateways.length > 0)) continue;
    const known = group.map((one) => vlans.get(one)).find((vlan) => vlan !== undefined);
    while (free > 1 && hasVlan(used, free)) free -= 1;
    if (known === undefined && free === 1) continue;
    for (const one of routed) vlans.set(one, known ?? free);
    if (known === undefined) free -= 1;
  }
  return vlans;
}

/**
 * Sites that use a VLAN number for different subnets have a segment each. Returns the sites of each segment, or one
 * undefined for a single segment in all sites.
 */
function partsBySite(interfaces: readonly Addressed[], sites: Sites): readonly (readonly string[] | undefined)[] {
  if (sites.size === 0 || interfaces.some(({ owner }) => !sites.has(owner))) return [undefined];
  const sitesOfSubnet = new Map<string, Set<string>>();
  for (const { owner, subnets } of interfaces)
    for (const subnet of subnets) remembered(sitesOfSubnet, subnet, () => new Set()).add(sites.get(owner) ?? "");
  let parts: (readonly string[])[] = [];
  for (const sharing of sitesOfSubnet.values()) {
    const touches = (part: readonly string[]): boolean => part.some((site) => sharing.has(site));
    parts = [
      ...parts.filter((part) => !touches(part)),
      [...new Set([...parts.filter(touches).flat(), ...sharing])].toSorted(),
    ];
  }
  return parts.length < 2 ? [undefined] : parts;
}

function commonest<Value>(values: readonly (Value | undefined)[]): Value | undefined {
  const groups = [
    ...Map.groupBy(
      values.filter((value) => value !== undefined),
      (value) => value,
    ),
  ];
  return groups.toSorted(([, left], [, right]) => right.length - left.length)[0]?.[0];
}
