/**
 * Rule announce: after a migration, switches must learn the VM's new port. QEMU sends a reverse-ARP frame for this.
 * Without the frame, MAC tables point to the source host until the VM sends a frame itself. If an interconnect does not
 * flood unknown unicast, frames to the VM are lost until then.
 */
import type { FabricIndex } from "../fabric-index.ts";
import type { Link } from "../fabric.ts";
import { linkId } from "../migration-path.ts";
import { carryingLinks } from "./carry-graph.ts";
import type { Finding } from "./finding.ts";
import type { MoveSituation } from "./situation.ts";
import { listText } from "../words.ts";
import { ordered } from "./ordered.ts";

export function announceState(index: FabricIndex): readonly Finding[] {
  const silentHosts = ordered(index).devices.filter(({ kind, announces }) => kind === "host" && announces === "no");
  if (silentHosts.length === 0) return [];
  const segments = ordered(index).segments.flatMap(({ name }) => {
    const links = linksWithoutFlooding(index, name);
    return links.length === 0 ? [] : [{ name, links }];
  });
  const [first] = segments;
  if (first === undefined) return [];
  const hosts = silentHosts.map(({ name }) => name).toSorted();
  const closedLinks = [...new Set(segments.flatMap(({ links }) => links))].sort();
  return [
    {
      rule: "announce",
      severity: "warn",
      certainty: "yes",
      subjects: [...hosts, ...closedLinks],
      message: `${listText(hosts)} ${hosts.length === 1 ? "does" : "do"} not send reverse ARP after a migration, and ${listText(closedLinks)} ${closedLinks.length === 1 ? "does" : "do"} not flood unknown unicast: a VM migrated there is unreachable from the other site until it sends a packet`,
      evidence: segments.map(({ name, links }) => `${name} uses ${links.join(", ")}`),
      advice: "enable reverse ARP on the hosts, or let the VM send a packet right after the migration",
    },
  ];
}

function linksWithoutFlooding(index: FabricIndex, segment: string): readonly string[] {
  return interconnectsOf(index, segment).filter(blocksUnknownUnicast).map(linkId);
}

/** OTV does not flood unknown unicast by default. */
const blocksUnknownUnicast = ({ dci }: Link): boolean =>
  (dci?.floodsUnknownUnicast ?? (dci?.technology === "otv" ? "no" : "yes")) === "no";

export function interconnectsOf(index: FabricIndex, segment: string): readonly Link[] {
  return carryingLinks(index, segment).flatMap((id) => {
    const link = index.link(id);
    if (link === undefined) return [];
    const [a, b] = [index.siteOf(link.a.device), index.siteOf(link.b.device)];
    return a !== undefined && b !== undefined && a !== b ? [link] : [];
  });
}

export function announceMoves(index: FabricIndex, { moves }: MoveSituation): readonly Finding[] {
  return moves.flatMap(({ endpoint, source, target }): readonly Finding[] => {
    const announces = index.device(target)?.announces ?? "yes";
    if (announces === "yes") return [];
    const isBetweenSites = index.siteOf(source) !== index.siteOf(target);
    const crossed = isBetweenSites ? endpoint.nics.flatMap(({ segment }) => interconnectsOf(index, segment)) : [];
    const closedLinks = [...new Set(crossed.filter(blocksUnknownUnicast).map(linkId))].sort();
    const isKnown = announces === "no";
    const host = isKnown
      ? `${target} does not send reverse ARP after a migration`
      : `it is unknown whether ${target} sends reverse ARP after a migration`;
    const where =
      closedLinks.length === 0
        ? ""
        : ` and ${listText(closedLinks)} ${closedLinks.length === 1 ? "does" : "do"} not flood unknown unicast`;
    return [
      {
        rule: "announce",
        severity: isKnown ? "warn" : "info",
        certainty: isKnown ? "yes" : "unknown",
        subjects: [endpoint.name, target, ...closedLinks],
        message: `${host}${where}: ${endpoint.name} ${isKnown ? "is" : "may be"} unreachable until it sends a packet or the switches forget its old port`,
        evidence: [`reverse ARP on ${target}: ${announces}`],
        advice: `enable reverse ARP on ${target}, or let ${endpoint.name} send a packet right after the migration`,
      },
    ];
  });
}
