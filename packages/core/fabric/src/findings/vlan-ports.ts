/** Lists all ports that carry a VLAN, and the links where the VLAN stops because only one end carries it. */
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import type { Port } from "../fabric.ts";
import { bridgeTable } from "../layer-two/bridges.ts";
import { forwardingTrees } from "../layer-two/forwarding-trees.ts";
import { isForeignUplink } from "../layer-two/host-networks.ts";
import { lacksVlan, passage } from "../layer-two/passage.ts";
import { domainAt, domainOfSegment } from "../layer-two/vlan-domain.ts";
import type { VlanDomain } from "../layer-two/vlan-domain.ts";
import { carries, endName, tagSent, untaggedVlan } from "../ports.ts";
import { ordered } from "./ordered.ts";
import { gapText } from "./gaps.ts";

export interface VlanPort {
  readonly device: string;
  readonly port: string;
  readonly vlan: number;
  /** "native" means untagged on a trunk. */
  readonly mode: "tagged" | "untagged" | "native" | "unknown";
  readonly knowledge: "config" | "observed" | "assumed" | "unread";
  readonly link?: string;
}

export interface VlanStop {
  readonly link: string;
  readonly why: string;
}

export interface VlanReport {
  /** Names of the segments with this VLAN. Empty if no segment is described. */
  readonly segments: readonly string[];
  readonly ports: readonly VlanPort[];
  readonly stops: readonly VlanStop[];
}

export function vlanReport(index: FabricIndex, vlan: number | string): VlanReport {
  const domains =
    typeof vlan === "string"
      ? [domainOfSegment(index, vlan)]
      : [...new Set(ordered(index).devices.map(({ name }) => domainAt(index, vlan, name)))];
  return {
    segments: domains.flatMap(({ segment }) => segment ?? []),
    ports: domains.flatMap((domain) => portsOf(index, domain)),
    stops: domains.flatMap((domain) => stopsOf(index, domain)),
  };
}

function portsOf(index: FabricIndex, domain: VlanDomain): readonly VlanPort[] {
  return ordered(index).devices.flatMap((device) => {
    const vlan = domain.vlanAt(device.name);
    if (vlan === undefined || lacksVlan(index, domain, device.name)) return [];
    const links = new Map(index.linksOf(device.name).map((view) => [view.near.port, view]));
    return device.ports.flatMap((port): readonly VlanPort[] => {
      if (carries(port.vlans, vlan) === "no" || port.isEnabled === false) return [];
      const view = links.get(port.name);
      if (view !== undefined && isForeignUplink(index, view, vlan)) return [];
      const link = view?.id;
      const own = {
        device: device.name,
        port: port.name,
        vlan,
        mode: modeOf(port, vlan),
        knowledge: knowledgeOf(port),
      };
      return [link === undefined ? own : { ...own, link }];
    });
  });
}

function modeOf({ vlans }: Port, vlan: number): VlanPort["mode"] {
  if (vlans.kind === "unknown") return "unknown";
  if (untaggedVlan(vlans) !== vlan) return tagSent(vlans, vlan) === 0 ? "untagged" : "tagged";
  return vlans.kind === "trunk" ? "native" : "untagged";
}

const knowledgeOf = ({ vlans, knowledge = "config" }: Port): VlanPort["knowledge"] =>
  vlans.kind === "unknown" ? "unread" : knowledge;

function stopsOf(index: FabricIndex, domain: VlanDomain): readonly VlanStop[] {
  const { blocked } = forwardingTrees(index, domain);
  const closed = new Set(bridgeTable(index).bundles.flatMap(({ bundle }) => (blocked.has(bundle) ? bundle.links : [])));
  return ordered(index).links.flatMap((link) => {
    const view = index.linksOf(link.a.device).find((candidate) => candidate.link === link);
    if (view === undefined) return [];
    const why = stopAt(index, domain, view, closed);
    return why === undefined ? [] : [{ link: view.id, why }];
  });
}

function stopAt(
  index: FabricIndex,
  domain: VlanDomain,
  view: LinkView,
  closed: ReadonlySet<string>,
): string | undefined {
  const sides = [
    { end: view.near, port: view.nearPort },
    { end: view.far, port: view.farPort },
  ];
  const carrying = sides.filter(({ end, port }) => {
    const vlan = domain.vlanAt(end.device);
    return vlan !== undefined && port !== undefined && carries(port.vlans, vlan) === "yes";
  });
  if (carrying.length === 0) return undefined;
  const off = sides.find(({ port }) => port?.isEnabled === false);
  if (off !== undefined) return `${endName(off.end)} is switched off`;
  if (view.link.isUp === false) return "the link is down";
  const foreign = sides.find(({ end }) => domain.vlanAt(end.device) === undefined);
  if (foreign !== undefined)
    return `${domain.name} does not exist in ${index.siteOf(foreign.end.device) ?? "the site"}, the site of ${foreign.end.device}`;
  const lacking = sides.find(({ end }) => lacksVlan(index, domain, end.device));
  if (lacking !== undefined) return `the VLAN is not in the VLAN database of ${lacking.end.device}`;
  for (const end of [view, index.linkFrom(view.id, view.far.device) ?? view])
    if (isForeignUplink(index, end, domain.vlanAt(end.near.device) ?? 0))
      return `no network of ${end.near.device} uses ${end.near.port} for this VLAN`;
  const found = passage(index, domain, view);
  if (found === undefined) return "the ends use different numbers for the VLAN";
  const [gap] = found.gaps;
  if (gap !== undefined) return gapText(index, gap);
  return closed.has(view.id) ? "spanning tree blocks the link" : undefined;
}
