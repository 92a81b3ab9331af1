/**
 * Decides whether a NIC is connected on a host: each of its active uplinks must carry its VLAN and lead to the main part
 * of the VLAN. One proven gap cuts the NIC off, whatever else is unknown.
 */
import { isRoutedAcross } from "../across-sites.ts";
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import { networkVlan } from "../fabric.ts";
import { bridgeTable } from "../layer-two/bridges.ts";
import { passesBundle } from "../layer-two/bundle-passage.ts";
import { isWayClear } from "../layer-two/clear-ways.ts";
import type { NicPlace } from "../layer-two/nic-exits.ts";
import { cachedReach } from "../layer-two/segment-reach.ts";
import type { SegmentReach } from "../layer-two/segment-reach.ts";
import { domainAt, domainOfSegment } from "../layer-two/vlan-domain.ts";
import type { VlanDomain } from "../layer-two/vlan-domain.ts";
import type { FabricEnd } from "../ports.ts";
import { judgeUplinks } from "./uplink-faults.ts";
import type { UplinkFault, UplinkVerdict } from "./uplink-faults.ts";
import { vlanParts } from "./vlan-parts.ts";
import { isForeignUplink } from "../layer-two/host-networks.ts";
import { shutPorts } from "./shut-ports.ts";

export interface NicInVlan {
  /** Without a network or bridge, the NIC may use any uplink of its host. */
  readonly nic: NicPlace;
  /** The name of a segment, or a VLAN number on the switches. */
  readonly vlan: string | number;
  /** The device that the NIC must reach. Default: one in the main part of the VLAN. */
  readonly peer?: string | undefined;
}

type Reach<Kind> = Extract<SegmentReach, { readonly kind: Kind }>;

export type NicFault =
  | ({ readonly kind: "uplink" | "site" | "shut" } & UplinkFault)
  | { readonly kind: "path"; readonly reach: Reach<"missing">; readonly peer: string; readonly isStandby: boolean };

export type NicDoubt =
  | ({ readonly kind: "uplink" } & UplinkVerdict["unknown"][number])
  | {
      readonly kind: "path";
      readonly reach: Reach<"unknown" | "disconnected">;
      readonly peer: string;
      /** The fault that cuts the NIC off, unless an undescribed link leads around it. */
      readonly suspect?: NicFault | undefined;
    }
  | { readonly kind: "assumed"; readonly port: FabricEnd }
  | { readonly kind: "no-member" };

export interface NicEvidence {
  readonly faults: readonly NicFault[];
  readonly doubts: readonly NicDoubt[];
  /** True if all active uplinks have a fault. Otherwise some of the NIC's traffic may arrive. */
  readonly isApart: boolean;
}

export interface NicState extends NicEvidence {
  readonly state: "connected" | "cut-off" | "unknown";
  readonly host: string;
  /** A device in the main part of the VLAN. */
  readonly main: string | undefined;
  /** Undefined if the host's uplinks are not assigned to the NIC's bridge. */
  readonly uplinks: UplinkVerdict | undefined;
  /** The host lacks the NIC's port group, or has it in another VLAN. Rule port-group reports this. */
  readonly portGroupProblem: string | undefined;
}

export const isActive = ({ isStandby }: { readonly isStandby: boolean }): boolean => !isStandby;

export const domainOf = (index: FabricIndex, vlan: NicInVlan["vlan"], host: string): VlanDomain =>
  typeof vlan === "string" ? domainOfSegment(index, vlan) : domainAt(index, vlan, host);

/** @param model the host on which the NIC is today. Its settings show which end of a cable is wrong. */
export function nicState(index: FabricIndex, { nic, vlan, peer }: NicInVlan, host: string, model?: string): NicState {
  const domain = domainOf(index, vlan, host);
  const number = domain.vlanAt(host);
  const uplinks = number === undefined ? undefined : judgeUplinks(index, { host, nic, vlan: number, model });
  const main = peer ?? vlanParts(index, domain, host).main?.anchor;
  const isAbsent = number === undefined && index.device(host) !== undefined;
  const { faults, doubts, isApart } = isAbsent
    ? absence(index, domain, host)
    : evidenceOf(index, domain, { host, uplinks }, main);
  const portGroupProblem = portGroupProblemOf(index, nic, host, number);
  const isCutOff = portGroupProblem !== undefined || faults.some(isActive);
  const state = isCutOff ? "cut-off" : doubts.length > 0 ? "unknown" : "connected";
  return { state, host, main, uplinks, portGroupProblem, faults, doubts, isApart };
}

type Start = Pick<NicState, "host" | "uplinks">;

function evidenceOf(index: FabricIndex, domain: VlanDomain, start: Start, main: string | undefined): NicEvidence {
  const { host, uplinks } = start;
  const { isAttached, hasGateway } = vlanParts(index, domain, host).possiblePart(host);
  const isAlone = main === undefined || (main === host && !isAttached && !hasGateway);
  const beyond =
    isAlone || (main === host && uplinks !== undefined)
      ? pathsToNeighbours(index, domain, start)
      : pathsTo(index, domain, start, main);
  if (uplinks !== undefined)
    return {
      faults: [...uplinks.faults.map((fault) => ({ kind: "uplink" as const, ...fault })), ...beyond.faults],
      doubts: [...uplinks.unknown.map((doubt) => ({ kind: "uplink" as const, ...doubt })), ...beyond.doubts],
      isApart: beyond.isApart && uplinks.unknown.every(({ link }) => link !== undefined),
    };
  if (isAlone || isAttached || beyond.doubts.length === 0) return beyond;
  // The way to the main part is unknown, but a gap at the host's own cables is proof enough.
  const own = index.linksOf(host).map(({ far }) => pathsTo(index, domain, start, far.device));
  return own.find(({ isApart }) => isApart) ?? beyond;
}

/** If the host itself stands for the main part, each uplink must still lead into its switch, which may lack or suspend the VLAN. */
function pathsToNeighbours(index: FabricIndex, domain: VlanDomain, start: Start): NicEvidence {
  const { host, uplinks } = start;
  if (uplinks === undefined) return { faults: [], doubts: [{ kind: "no-member" }], isApart: false };
  const { bridgeOf, bundlesOf } = bridgeTable(index);
  const own = bridgeOf(host);
  const passing = (own === undefined ? [] : bundlesOf(own))
    .filter((view) => passesBundle(index, domain, view) === "yes")
    .flatMap(({ bundle }) => bundle.links);
  const paths = uplinks.open
    .filter(({ link }) => !passing.includes(link.id))
    .map((exit) =>
      pathsTo(index, domain, { host, uplinks: { faults: [], unknown: [], open: [exit] } }, exit.link.far.device),
    );
  const faults = paths.flatMap((path) => path.faults);
  return {
    faults,
    doubts: paths.flatMap(({ doubts }) => doubts),
    isApart: faults.filter(isActive).length === exitsOf(start).filter(isActive).length,
  };
}

/** Returns the uplinks that may carry the NIC's frames to a known device. An exit without a link stands for any uplink. */
export function exitsOf({ uplinks }: Start): readonly { readonly link?: LinkView; readonly isStandby: boolean }[] {
  if (uplinks === undefined) return [{ isStandby: false }];
  return [
    ...uplinks.open,
    ...uplinks.unknown.flatMap(({ link }) => (link === undefined ? [] : [{ link, isStandby: false }])),
  ];
}

/** Follows each uplink to the peer. The host chooses among its uplinks, so one working path is not enough. */
export function pathsTo(index: FabricIndex, domain: VlanDomain, start: Start, peer: string): NicEvidence {
  const { host, uplinks } = start;
  const [faults, doubts]: [NicFault[], NicDoubt[]] = [[], []];
  if (isRoutedAcross(index, domain.segment ?? "", host, peer)) return { faults, doubts, isApart: false };
  const exits = exitsOf(start);
  for (const { link, isStandby } of exits) {
    const way = wayOf(index, domain, host, link);
    if (isWayClear(index, domain, way.from, peer, way.firstLink)) continue;
    const reach = cachedReach(index, domain, way.from, peer, way.firstLink);
    const faultOf = (found: SegmentReach | undefined): NicFault | undefined => {
      if (found?.kind === "missing") return { kind: "path", reach: found, peer, isStandby };
      const shut =
        found?.kind === "disconnected"
          ? shutPorts(index, domain.vlanAt(host) ?? 0, link?.far.device ?? host, peer)
          : undefined;
      return shut && { kind: "shut", ...shut, isStandby };
    };
    const fault = faultOf(reach);
    if (fault !== undefined) faults.push(fault);
    else if (isStandby || uplinks?.unknown.some((doubt) => doubt.link === link) === true) continue;
    else if (reach.kind === "unknown") doubts.push({ kind: "path", reach, peer, suspect: faultOf(reach.described) });
    else if (reach.kind === "disconnected") doubts.push({ kind: "path", reach, peer });
    else if (reach.kind === "reached")
      for (const port of reach.assumed)
        if (port.device !== peer || index.device(peer)?.kind === "switch") doubts.push({ kind: "assumed", port });
  }
  return { faults, doubts, isApart: faults.filter(isActive).length === exits.filter(isActive).length };
}

/** The host's own networks do not show the VLANs that a guest tags itself, so their way begins at the switch. */
function wayOf(
  index: FabricIndex,
  domain: VlanDomain,
  host: string,
  link: LinkView | undefined,
): { readonly from: string; readonly firstLink?: string | undefined } {
  return link !== undefined && isForeignUplink(index, link, domain.vlanAt(host) ?? 0)
    ? { from: link.far.device }
    : { from: host, firstLink: link?.id };
}

/**
 * Returns the devices that the frames of a connected NIC may pass: those of the path that proves the connection, and
 * those of the path that spanning tree and the underlay choose, if it is known.
 */
export function devicesOnWay(index: FabricIndex, vlan: NicInVlan["vlan"], state: NicState): ReadonlySet<string> {
  const { host, main = host, uplinks } = state;
  const domain = domainOf(index, vlan, host);
  const links = uplinks?.open.map(({ link }) => link) ?? index.linksOf(host);
  const devices = links.flatMap((link) => {
    const { from, firstLink } = wayOf(index, domain, host, link);
    const proof = cachedReach(index, domain, from, main, firstLink);
    if (proof.kind !== "reached") return [];
    const chosen = cachedReach(index, domain, link.far.device, main);
    return [link.far.device, ...proof.path, ...(chosen.kind === "reached" ? chosen.path : [])];
  });
  const whole = uplinks === undefined ? cachedReach(index, domain, host, main) : undefined;
  return new Set([...devices, ...(whole?.kind === "reached" ? whole.path : [])]);
}

function absence(index: FabricIndex, { name }: VlanDomain, host: string): NicEvidence {
  const problem = `${name} does not exist in ${index.siteOf(host) ?? "the site"}, the site of ${host}`;
  const advice = `extend ${name} to that site, or choose a target in one of its sites`;
  return {
    faults: [{ kind: "site", subject: host, problem, advice, repair: [], isStandby: false }],
    doubts: [],
    isApart: true,
  };
}

function portGroupProblemOf(
  index: FabricIndex,
  { network }: NicPlace,
  host: string,
  vlan: number | undefined,
): string | undefined {
  const networks = index.device(host)?.networks;
  if (network === undefined || networks === undefined) return undefined;
  const own = networks.find(({ name }) => name === network);
  if (own === undefined) return `the host has no port group "${network}"`;
  const isTagged = own.vlan !== networkVlan.untagged && own.vlan !== networkVlan.all;
  return isTagged && own.vlan !== vlan ? `port group "${network}" is VLAN ${own.vlan} on the host` : undefined;
}
