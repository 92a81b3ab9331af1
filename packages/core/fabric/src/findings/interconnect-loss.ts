/**
 * Rule interconnect-loss: effects of losing the connection between two sites. Gateways become active in both sites,
 * clusters with shared sessions split, and endpoints lose gateways or entry points in the other site. Uses the graph of
 * all links that carry a segment, including blocked links, because spanning tree would open them. Only gateway
 * elections have to be repeated.
 */
import { remembered } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { gatewayChoice } from "../gateway/choice.ts";
import { activesIn, electGateway, isMemberUp } from "../gateway/election.ts";
import { bridgeTable } from "../layer-two/bridges.ts";
import { disjointSets } from "../layer-two/cycles.ts";
import type { DisjointSets } from "../layer-two/cycles.ts";
import { areJoined } from "../layer-two/segment-parts.ts";
import { limits } from "../limits.ts";
import { linkId } from "../migration-path.ts";
import { bothText, countText, listText } from "../words.ts";
import { bridgeName, carryGraph, otherEnd, overlayHub } from "./carry-graph.ts";
import type { CarryEdge } from "./carry-graph.ts";
import type { Finding } from "./finding.ts";
import { hiddenBypass } from "./gateways/hidden-bypass.ts";
import { gatewaysOfNic } from "../gateway/nic-gateway.ts";
import { ordered } from "./ordered.ts";

interface SitePair {
  readonly sites: readonly [string, string];
  readonly links: readonly string[];
}

export function interconnectLoss(index: FabricIndex): readonly Finding[] {
  return sitePairs(index)
    .slice(0, limits.sitePairsLost)
    .flatMap((pair) => lossFinding(index, pair));
}

function sitePairs(index: FabricIndex): readonly SitePair[] {
  const pairs = new Map<string, { readonly sites: readonly [string, string]; readonly links: string[] }>();
  for (const link of ordered(index).links) {
    const [one, other] = [index.siteOf(link.a.device), index.siteOf(link.b.device)];
    if (one === undefined || other === undefined || one === other || link.isUp === false) continue;
    const sites = one < other ? ([one, other] as const) : ([other, one] as const);
    remembered(pairs, sites.join("\u0000"), () => ({ sites, links: [] })).links.push(linkId(link));
  }
  return [...pairs]
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .map(([, { sites, links }]) => ({ sites, links: links.sort() }));
}

/**
 * Parts of a segment that a device is connected to after the loss. Two devices reach each other if they have a part in
 * common.
 */
type Parts = (segment: string, device: string) => ReadonlySet<string>;

function partsWithout(index: FabricIndex, { links }: SitePair): Parts {
  const lost = new Set(links);
  const sites = disjointSets<string>();
  for (const link of ordered(index).links) {
    const [one, other] = [index.siteOf(link.a.device), index.siteOf(link.b.device)];
    if (one !== undefined && other !== undefined && link.isUp !== false && !lost.has(linkId(link)))
      sites.join(one, other);
  }
  // Tunnels work only between connected sites.
  const hub = (bridge: string): string => `${overlayHub} ${sites.find(index.siteOf(firstDevice(index, bridge)) ?? "")}`;
  const isLost = ({ links: own }: CarryEdge): boolean => own.length > 0 && own.every((id) => lost.has(id));
  const tables = new Map<string, DisjointSets<string>>();
  const partsOf = (segment: string): DisjointSets<string> => {
    const known = tables.get(segment);
    if (known !== undefined) return known;
    const parts = disjointSets<string>();
    for (const edge of carryGraph(index, segment).core)
      if (!isLost(edge)) parts.join(edge.a, edge.b === overlayHub ? hub(edge.a) : edge.b);
    tables.set(segment, parts);
    return parts;
  };
  return (segment, device) => {
    const node = bridgeName(index, device);
    const parts = partsOf(segment);
    const own = carryGraph(index, segment).attachments.get(node);
    const reached =
      own === undefined ? [node] : own.filter((edge) => !isLost(edge)).map((edge) => otherEnd(edge, node));
    return new Set([device, ...reached.map((bridge) => parts.find(bridge))]);
  };
}

const firstDevice = (index: FabricIndex, bridge: string): string =>
  index.device(bridge) === undefined
    ? (bridgeTable(index).bridges.find(({ name }) => name === bridge)?.devices[0] ?? bridge)
    : bridge;

interface Consequence {
  readonly text: string;
  readonly subjects: readonly string[];
  readonly isCertain: boolean;
}

function lossFinding(index: FabricIndex, pair: SitePair): readonly Finding[] {
  const parts = partsWithout(index, pair);
  const found = [
    ...twoActives(index, pair, parts),
    ...splitClusters(index, pair),
    ...withoutGateway(index, pair, parts),
    ...behindTheOtherEntry(index, pair),
  ];
  if (found.length === 0) return [];
  return [
    {
      rule: "interconnect-loss",
      severity: "warn",
      certainty: found.some(({ isCertain }) => isCertain) ? "yes" : "unknown",
      subjects: [...pair.links, ...new Set(found.flatMap(({ subjects }) => subjects))],
      message: `if ${listText(pair.links)} between ${pair.sites.join(" and ")} fails: ${found.map(({ text }) => text).join("; ")}`,
      evidence: found.map(({ text, subjects }) => `${text}: ${listText(subjects)}`),
      advice:
        "give each site its own gateway and its own route for incoming traffic; add a second link between the sites that cannot fail together with the first",
    },
  ];
}

function twoActives(index: FabricIndex, { links }: SitePair, parts: Parts): readonly Consequence[] {
  const split = ordered(index).gateways.flatMap((gateway) => {
    const before = electGateway(index, gateway)?.components ?? [];
    if (before.length === 0) return [];
    // Gateway members stay in one election if they were in the same election before and are still connected.
    const domains = new Map(
      before.flatMap(({ members }, number) =>
        members.map((device) => {
          const own = [...parts(gateway.segment, device)].map((part) => `${number} ${part}`);
          return [device, new Set(own)] as const;
        }),
      ),
    );
    const actives = activesIn(gateway, domains);
    if (actives.length <= before.length) return [];
    const isCertain =
      before.every(({ certainty }) => certainty === "yes") && hiddenBypass(index, gateway.segment, links) === undefined;
    return [{ name: gateway.name, actives, isCertain }];
  });
  if (split.length === 0) return [];
  const actives = [...new Set(split.flatMap((gateway) => gateway.actives))].sort();
  return [
    {
      text: `${listText(actives)} are ${bothText(actives.length)} active for ${countText(split.length, "gateway")}`,
      subjects: [...split.map(({ name }) => name).sort(), ...actives],
      isCertain: split.some(({ isCertain }) => isCertain),
    },
  ];
}

function splitClusters(index: FabricIndex, { sites: [siteA, siteB] }: SitePair): readonly Consequence[] {
  const clusters = [...new Set(ordered(index).services.flatMap(({ cluster }) => cluster ?? []))].sort();
  const split = clusters.filter((cluster) => {
    const members = index
      .servicesOf(cluster)
      .filter(({ isStateful, syncsState }) => isStateful !== "no" && syncsState === "yes");
    const sites = new Set(members.map(({ device }) => index.siteOf(device)));
    return sites.has(siteA) && sites.has(siteB);
  });
  if (split.length === 0) return [];
  return [
    {
      text: `${countText(split.length, "cluster")} of stateful services ${split.length === 1 ? "is" : "are"} split (${listText(split)})`,
      subjects: split,
      isCertain: true,
    },
  ];
}

function withoutGateway(index: FabricIndex, { links }: SitePair, parts: Parts): readonly Consequence[] {
  const lost = new Set<string>();
  const endpoints = new Set<string>();
  for (const gateway of ordered(index).gateways) {
    const { segment } = gateway;
    const served = new Set(
      gateway.members
        .filter((member) => isMemberUp(member) && member.hasAddress !== "no")
        .flatMap(({ device }) => [...parts(segment, device)]),
    );
    for (const { name, device, nics, kind } of index.endpointsIn(segment)) {
      if (kind === "external" || [...parts(segment, device)].some((part) => served.has(part))) continue;
      const nic = nics.find((candidate) => gatewaysOfNic(index, candidate).includes(gateway));
      // An endpoint loses only a gateway that described links connect it to now.
      if (nic === undefined || !gateway.members.some((member) => areJoined(index, segment, device, member.device)))
        continue;
      if (gatewayChoice(index, gateway, device, nic).kind === "none") continue;
      lost.add(gateway.name);
      endpoints.add(name);
    }
  }
  const count = endpoints.size;
  if (count === 0) return [];
  return [
    {
      text: `${countText(count, "endpoint")} ${count === 1 ? "has" : "have"} no gateway`,
      subjects: [...lost].sort(),
      isCertain: [...lost].some((name) => hiddenBypass(index, index.gateway(name)?.segment ?? "", links) === undefined),
    },
  ];
}

/** Finds endpoints in one site whose prefix is best advertised by the other site: their incoming traffic is lost. */
function behindTheOtherEntry(index: FabricIndex, { sites: [siteA, siteB] }: SitePair): readonly Consequence[] {
  const counts = new Map<string, number>();
  const segments = new Set<string>();
  for (const { segment, mode, ingress } of ordered(index).hostRoutes) {
    if (mode !== "prefix") continue;
    const entry = ingress.toSorted((left, right) => (left.metric ?? 0) - (right.metric ?? 0))[0]?.site;
    if (entry !== siteA && entry !== siteB) continue;
    const other = entry === siteA ? siteB : siteA;
    const behind = index
      .endpointsIn(segment)
      .filter(({ device, kind }) => kind !== "external" && index.siteOf(device) === other);
    if (behind.length === 0) continue;
    counts.set(entry, (counts.get(entry) ?? 0) + behind.length);
    segments.add(segment);
  }
  return [...counts]
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .map(([entry, count]) => ({
      text: `incoming traffic for ${countText(count, "endpoint")} is lost, because it arrives in ${entry}`,
      subjects: [...segments].sort(),
      isCertain: true,
    }));
}
