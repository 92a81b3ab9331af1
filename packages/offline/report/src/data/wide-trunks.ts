/**
 * Lists the VLANs that trunks carry without a known use. Between switches, a VLAN is unused only if nothing in the
 * whole input uses it, because spanning tree or a failure may lead it over any link. A port of a host needs the
 * networks of that host's cluster.
 */
import {
  listed,
  memberDevices,
  networkVlan,
  parseVlans,
  passing,
  pvidOf,
  rangeText,
  sprawlReport,
  vlansIn,
} from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import { hostGroups } from "./host-groups.ts";
import type { ReportSources, SourcePlace } from "./sources.ts";

/** A trunk of a switch that allows VLANs without a known use. */
export interface WideTrunk {
  readonly device: string;
  /** The link group, or the port if it is in none. */
  readonly port: string;
  readonly allowsAll: boolean;
  readonly allowed: number;
  readonly unused: number;
  /** The unused VLANs as ranges, such as `40,100-199`. Null if the trunk allows all and its switch lists none. */
  readonly unusedVlans: string | null;
  readonly place?: SourcePlace;
}

export function wideTrunks(index: FabricIndex, sources: ReportSources): readonly WideTrunk[] {
  const anywhere = new Set([...vlansOfMembers(index), ...vlansOfSwitches(sources)]);
  const ofHosts = new Map<string, ReadonlySet<number>>();
  for (const { hosts } of hostGroups(index)) {
    const vlans = new Set(hosts.flatMap((host) => vlansOfHost(index, sources, host)));
    for (const host of hosts) ofHosts.set(host, vlans);
    for (const vlan of vlans) anywhere.add(vlan);
  }
  const trunks = new Map<string, WideTrunk>();
  for (const { end, allowed, inUse, neededByPolicy, removable } of sprawlReport(index).ports) {
    const port = index.port(end);
    if (
      removable === 0 ||
      port?.vlans.kind !== "trunk" ||
      port.isRouted === true ||
      index.device(end.device)?.kind === "host"
    )
      continue;
    const link = index.linksOf(end.device).find(({ near }) => near.port === end.port);
    if (link?.farPort?.vlans.kind === "unknown") continue;
    const name = port.lagInterface ?? port.lag ?? port.name;
    const carried = port.vlans.trunks === "all" ? index.device(end.device)?.vlans : port.vlans.trunks;
    const [own, used] = [
      new Set([...inUse, ...neededByPolicy, port.vlans.native]),
      ofHosts.get(link?.far.device ?? "") ?? anywhere,
    ];
    const unused = carried?.filter((vlan) => !own.has(vlan) && !used.has(vlan));
    const count = unused?.length ?? allowed - new Set([...own, ...used]).size;
    if (count <= 0) continue;
    trunks.set(`${end.device}/${name}`, {
      device: end.device,
      port: name,
      allowsAll: port.vlans.trunks === "all",
      allowed,
      unused: count,
      unusedVlans: unused === undefined ? null : rangeText(unused),
      place: sources.places.get(end.device)?.ports.get(end.port)?.vlans,
    });
  }
  return [...trunks.values()].sort((left, right) => right.unused - left.unused);
}

const vlansOfMembers = (index: FabricIndex): readonly number[] =>
  index.fabric.segments.flatMap(({ name, vlan, vlanBySite = {} }) =>
    memberDevices(index, name).size === 0 ? [] : [vlan, ...Object.values(vlanBySite)],
  );

/** Uses that make no member of a segment: management addresses, phones, and the site VLAN of OTV. */
function vlansOfSwitches({ switches }: ReportSources): readonly number[] {
  return [...(switches?.configs.values() ?? [])]
    .flatMap(({ otvSiteVlan = 0, interfaces }) => [
      otvSiteVlan,
      ...[...interfaces.values()].flatMap(({ vlan, vlans }) =>
        vlans.kind === "access" ? [vlans.tag, vlans.voice ?? 0] : (vlan ?? []),
      ),
    ])
    .filter((vlan) => vlan > 0);
}

/** Every port group counts, because a stopped VM or a template may use it. */
function vlansOfHost(index: FabricIndex, { rows }: ReportSources, host: string): readonly number[] {
  const { networks, interfaces = [], migration } = index.device(host) ?? {};
  const offered = (): readonly number[] => {
    const links = index.linksOf(host);
    return links.length === 0
      ? listed("all")
      : links.flatMap(({ farPort }) => (farPort === undefined ? [] : listed(passing(farPort.vlans))));
  };
  // The export does not show all port groups of this host.
  if (networks === undefined && rows.has(host)) return offered();
  const nics = [
    ...index.endpointsAt(host).flatMap((endpoint) => endpoint.nics),
    ...interfaces,
    ...(migration === undefined ? [] : [migration]),
  ];
  return [
    ...nics.flatMap(({ segment }) => index.vlanOf(segment, host) ?? []),
    ...(networks ?? []).flatMap(({ vlan, policy }) => {
      if (vlan === networkVlan.untagged)
        return index.linksOf(host).flatMap(({ farPort }) => (farPort && pvidOf(farPort.vlans)) ?? []);
      if (vlan !== networkVlan.all) return [vlan];
      const bits = parseVlans(policy?.["vlans"] ?? "");
      return bits === undefined ? offered() : vlansIn(bits);
    }),
  ];
}
