/**
 * Rule single-point: links whose failure alone cuts endpoints off. Reported per link between switches, and once for all
 * hosts with a single uplink. For moves, reported if the VM loses redundancy.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { bridgeName, carryGraph } from "./carry-graph.ts";
import type { Finding } from "./finding.ts";
import { hiddenBypass } from "./gateways/hidden-bypass.ts";
import type { MoveSituation } from "./situation.ts";
import { soleLinksOf, solePaths } from "./sole-paths.ts";
import { countText, listText } from "../words.ts";
import { ordered } from "./ordered.ts";

interface SoleLink {
  readonly link: string;
  readonly segments: string[];
  readonly endpoints: Set<string>;
}

export function singlePointState(index: FabricIndex): readonly Finding[] {
  const links = new Map<string, SoleLink>();
  for (const { name: segment } of ordered(index).segments)
    for (const [link, devices] of solePaths(index, segment)) {
      const sole = links.get(link) ?? { link, segments: [], endpoints: new Set<string>() };
      links.set(link, sole);
      sole.segments.push(segment);
      for (const device of devices)
        for (const { name, nics } of index.endpointsAt(device))
          if (nics.some((nic) => nic.segment === segment)) sole.endpoints.add(name);
    }
  const all = [...links.values()]
    .filter(({ endpoints }) => endpoints.size > 0)
    .toSorted((a, b) => (a.link < b.link ? -1 : 1));
  const uplinks = all.filter(({ link }) => hostOf(index, link) !== undefined);
  const between = all.filter(({ link }) => hostOf(index, link) === undefined);
  return [...between.map((sole) => linkFinding(index, sole)), ...uplinkFinding(index, uplinks), ...cableFinding(index)];
}

/** Without described VMs, reports hosts with only one described link. The hosts may have more links. */
function cableFinding(index: FabricIndex): readonly Finding[] {
  if (index.fabric.endpoints.length > 0) return [];
  const cables = ordered(index).devices.flatMap(({ name, kind }) => {
    const [cable, ...others] = kind === "host" ? index.linksOf(name).filter(({ link }) => link.isUp !== false) : [];
    return cable === undefined || others.length > 0 ? [] : [{ host: name, link: cable.id }];
  });
  const hosts = cables.map(({ host }) => host);
  if (hosts.length === 0) return [];
  return [
    {
      rule: "single-point",
      severity: "info",
      certainty: "unknown",
      subjects: hosts,
      message: `${listText(hosts)} ${hosts.length === 1 ? "has only one known uplink" : "have only one known uplink each"}: if it fails, the VMs of ${hosts.length === 1 ? "the" : "that"} host are isolated`,
      figures: [{ name: "hosts with one known uplink", before: hosts.length, unit: "count" }],
      evidence: cables.map(({ link }) => link),
      advice: "give the hosts a second uplink",
    },
  ];
}

function hostOf(index: FabricIndex, id: string): string | undefined {
  const link = index.link(id);
  return [link?.a.device, link?.b.device].find(
    (device) => device !== undefined && index.device(device)?.kind === "host",
  );
}

/** Defined only if every segment on the link may have a second path over unknown cables. */
function bypassOf(index: FabricIndex, { link, segments }: Omit<SoleLink, "endpoints">): string | undefined {
  const isOpen = segments.every((segment) => hiddenBypass(index, segment, [link]) !== undefined);
  return isOpen ? hiddenBypass(index, segments[0] ?? "", [link]) : undefined;
}

function linkFinding(index: FabricIndex, { link, segments, endpoints }: SoleLink): Finding {
  const vlans = segments
    .flatMap((segment) => index.segment(segment)?.vlan ?? [])
    .sort((a, b) => a - b)
    .join(", ");
  const bypass = bypassOf(index, { link, segments });
  return {
    rule: "single-point",
    severity: "warn",
    certainty: bypass === undefined ? "yes" : "unknown",
    subjects: [link, ...segments.toSorted()],
    message: `${segments.length === 1 ? "VLAN" : "VLANs"} ${vlans} ${segments.length === 1 ? "depends" : "depend"} on the single link ${link}: its failure isolates ${countText(endpoints.size, "endpoint")}`,
    figures: [{ name: "endpoints behind one link", before: endpoints.size, unit: "count" }],
    evidence: [`endpoints: ${listText([...endpoints].sort())}`, ...(bypass === undefined ? [] : [bypass])],
    advice: "carry these VLANs over a second link too",
  };
}

function uplinkFinding(index: FabricIndex, uplinks: readonly SoleLink[]): readonly Finding[] {
  if (uplinks.length === 0) return [];
  const hosts = [...new Set(uplinks.flatMap(({ link }) => hostOf(index, link) ?? []))].sort();
  const count = new Set(uplinks.flatMap(({ endpoints }) => [...endpoints])).size;
  return [
    {
      rule: "single-point",
      severity: "info",
      certainty: uplinks.some((uplink) => bypassOf(index, uplink) !== undefined) ? "unknown" : "yes",
      subjects: hosts,
      message:
        hosts.length === 1
          ? `${listText(hosts)} has a single uplink: its failure isolates ${countText(count, "endpoint")}`
          : `${listText(hosts)} have a single uplink each: a failure isolates the endpoints of that host, ${countText(count, "endpoint")} in all`,
      figures: [{ name: "hosts with a single uplink", before: hosts.length, unit: "count" }],
      evidence: uplinks.map(({ link }) => link),
      advice: "give the hosts a second uplink",
    },
  ];
}

/**
 * Returns the links whose failure cuts off a VM on the device. A host with one uplink depends on it even if no other
 * member of the segment is described. Undefined if no link connects the host to the segment.
 */
function linksReliedOn(index: FabricIndex, segment: string, device: string): readonly string[] | undefined {
  const sole = soleLinksOf(index, segment, device);
  const { core, attachments } = carryGraph(index, segment);
  const bridge = bridgeName(index, device);
  const uplinks = attachments.get(bridge) ?? core.filter(({ a, b }) => a === bridge || b === bridge);
  const [only, ...others] = uplinks.flatMap(({ links }) => links);
  if (only === undefined) return undefined;
  return sole.length === 0 && others.length === 0 ? [only] : sole;
}

export function singlePointMoves(index: FabricIndex, { moves }: MoveSituation): readonly Finding[] {
  return moves.flatMap(({ endpoint, source, target }) => {
    const segments = [...new Set(endpoint.nics.map(({ segment }) => segment))].sort();
    const worse = segments.flatMap((segment) => {
      const [before, after] = [source, target].map((device) => linksReliedOn(index, segment, device));
      return after !== undefined && before !== undefined && after.length > before.length
        ? [{ segment, links: after, before }]
        : [];
    });
    const [first] = worse;
    if (first === undefined) return [];
    const links = [...new Set(worse.flatMap((each) => each.links))].sort();
    const isProven = worse.some(({ segment, links: own }) =>
      own.some((link) => hiddenBypass(index, segment, [link]) === undefined),
    );
    const vlans = worse.map(({ segment }) => index.vlanOf(segment, target) ?? segment).join(", ");
    return [
      {
        rule: "single-point",
        severity: "warn",
        certainty: isProven ? "yes" : "unknown",
        subjects: [endpoint.name, target, ...links],
        message: `VLAN ${vlans} has only one path from ${target}: if ${listText(links, "or")} fails, ${endpoint.name} is isolated; on ${source} it ${first.before.length === 0 ? "has two paths" : "depends on fewer links"}`,
        figures: [
          {
            name: "single links it depends on",
            before: first.before.length,
            after: first.links.length,
            unit: "count",
          },
        ],
        evidence: worse.map(({ segment, links: own }) => `${segment}: ${own.join(", ")}`),
        advice: "choose a target with two uplinks, or carry the VLAN over a second link",
      } satisfies Finding,
    ];
  });
}
