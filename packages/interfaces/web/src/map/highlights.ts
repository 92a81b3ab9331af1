/** What stands out on the map: missing networks, trombones, migrations and full links. Everything else stays grey. */
import { flowPath, linkId, memoryPath } from "@trunkline/fabric";
import type { FabricIndex, Flow, Placement, TrombonePath } from "@trunkline/fabric";
import { grouped, rateText } from "@trunkline/model";
import type { NetworkMatrix } from "@trunkline/model";
import { bandOf } from "../controls/load-bar.tsx";
import { limits } from "../limits.ts";
import { lackingPorts } from "../network/vlan-carriage.ts";
import { percent } from "../show/units.ts";
import { networkLink, segmentOf } from "./drawing.ts";
import { crossingsOf } from "./link-figures.ts";
import type { LinkOnMap } from "./link-figures.ts";

export interface Highlight {
  readonly kind: "missing" | "trombone" | "copy" | "flow" | "full";
  readonly links: readonly string[];
  /** Two hosts. They are joined by a curve if the map has none of the links. */
  readonly ends?: readonly [string, string];
  /** The label is on `link`, or below `device` if the map lacks this link. */
  readonly label?: { readonly lines: readonly string[]; readonly link?: string | undefined; readonly device: string };
  readonly vms?: readonly string[];
  readonly devices?: readonly string[];
}

export function missingNetworks(index: FabricIndex, matrix: NetworkMatrix | undefined): readonly Highlight[] {
  return (matrix?.networks ?? []).flatMap((network) => {
    const hosts = network.cells
      .filter(({ state, vms }) => state === "missing" && vms.length > 0)
      .map(({ host }) => host);
    const segment = hosts.length === 0 ? undefined : segmentOf(index, network);
    const ports = segment === undefined ? new Map<string, string>() : lackingPorts(index, segment);
    return hosts.map((host): Highlight => {
      const own = linksOfHost(index, host);
      const faulty = own.filter((link) => ports.has(link));
      const port = ports.get(faulty[0] ?? "");
      const lines = [`${network.label} missing`, port === undefined ? `on ${host}` : `on port ${port}`];
      const links = [...(faulty.length > 0 ? faulty : own), networkLink(network, host)];
      return { kind: "missing", links, label: { lines, device: host }, devices: [host] };
    });
  });
}

export const linksOfHost = (index: FabricIndex, host: string): readonly string[] =>
  index.fabric.links.filter(({ a, b }) => a.device === host || b.device === host).map(linkId);

function routeOf(index: FabricIndex, flow: Flow, placement: Placement) {
  const { forward, reverse } = flowPath(index, flow, placement);
  return {
    gateways: forward.kind === "known" ? forward.waypoints.filter(({ role }) => role === "gateway") : [],
    crossings: [
      ...crossingsOf(forward).map((one) => ({ ...one, bps: one.share * flow.rateBps })),
      ...crossingsOf(reverse).map((one) => ({ ...one, bps: one.share * (flow.reverseRateBps ?? 0) })),
    ],
  };
}

export function tromboneOf(
  index: FabricIndex,
  { flows, from, to, bps }: TrombonePath,
  placement: Placement,
): Highlight {
  const routes = flows.slice(0, limits.flowsOnMap).map((flow) => routeOf(index, flow, placement));
  const crossings = routes.flatMap((route) => route.crossings);
  const link = crossings.find((one) => one.from === from && one.to === to)?.link;
  return {
    kind: "trombone",
    links: crossings.map((one) => one.link),
    label: { lines: [`Trombone: ${rateText(bps)}`, "to the gateway and back"], link, device: from },
    vms: flows.flatMap((flow) => [flow.from, flow.to]),
    devices: routes.flatMap(({ gateways }) => gateways.map(({ device }) => device)),
  };
}

/** The paths of these flows. Those between the sites stand out, with their sum on each link between the sites. */
export function trafficOf(index: FabricIndex, flows: readonly Flow[], placement: Placement): readonly Highlight[] {
  const routes = flows.map((flow) => ({ flow, ...routeOf(index, flow, placement) }));
  const far = routes.flatMap(({ crossings }) => crossings.filter(({ isBetweenSites }) => isBetweenSites));
  return [
    ...routes.map(({ flow, crossings, gateways }): Highlight => {
      const links = crossings.map(({ link }) => link);
      return crossings.some(({ isBetweenSites }) => isBetweenSites)
        ? { kind: "trombone", links, vms: [flow.from, flow.to], devices: gateways.map(({ device }) => device) }
        : { kind: "flow", links };
    }),
    ...[...grouped(far, ({ link }) => link)].map(([link, own]): Highlight => {
      const lines = [`${rateText(own.reduce((sum, { bps }) => sum + bps, 0))} between the sites`, "in total"];
      return { kind: "trombone", links: [], label: { lines, link, device: own[0]?.from ?? "" } };
    }),
  ];
}

/** The largest measured flows between VMs on different hosts, for a map that knows no paths. */
export function measuredFlows(index: FabricIndex, placement: Placement): readonly Highlight[] {
  const vms = index.fabric.measured?.vms ?? [];
  const hosts = new Map(vms.map(({ name, host }) => [name, placement.get(name) ?? host]));
  const pairs = vms.flatMap(({ name, peers = [] }) =>
    peers.flatMap(({ kind, name: peer, sentBps, receivedBps }) => {
      const [from, to] = [hosts.get(name), hosts.get(peer)];
      if (kind !== "vm" || from === undefined || to === undefined || from === to) return [];
      return [{ title: [name, peer].toSorted().join(" ↔ "), ends: [from, to] as const, bps: sentBps + receivedBps }];
    }),
  );
  return [...new Map(pairs.map((pair) => [pair.title, pair])).values()]
    .toSorted((one, other) => other.bps - one.bps)
    .slice(0, limits.labelsOnMap)
    .map(({ title, ends, bps }) => ({
      kind: "flow",
      links: [],
      ends,
      label: { lines: [`${title}: ${rateText(bps)}`], device: ends[0] },
    }));
}

export interface Copy {
  readonly name: string;
  readonly source: string;
  readonly target: string;
  readonly note?: string;
}

/** A band on the links of each migration. The migrations from one host share a label. */
export function copiesOf(index: FabricIndex, copies: readonly Copy[]): readonly Highlight[] {
  return [...grouped(copies, ({ source }) => source).values()].flatMap((own) =>
    own.map(({ name, source, target, note = "" }, at): Highlight => {
      const text = own.length === 1 ? `${name} → ${target} ${note}` : `${own.length} VMs migrate from ${source}`;
      return {
        kind: "copy",
        links: crossingsOf(memoryPath(index, source, target)).map(({ link }) => link),
        ends: [source, target],
        vms: [name],
        ...(at === 0 && { label: { lines: [text.trim()], device: source } }),
      };
    }),
  );
}

export function fullLinks(links: Iterable<LinkOnMap>): readonly Highlight[] {
  return [...links]
    .flatMap(({ id, a, aToB, bToA }) => {
      const { ratio, bps } = (aToB.ratio ?? 0) > (bToA.ratio ?? 0) ? aToB : bToA;
      return ratio === null || bps === null || bandOf(ratio) === "low" ? [] : [{ id, a, ratio, bps }];
    })
    .toSorted((one, other) => other.ratio - one.ratio)
    .slice(0, limits.labelsOnMap)
    .map(({ id, a, ratio, bps }) => ({
      kind: "full",
      links: [id],
      label: {
        lines: [`Link ${percent(ratio)} full`, `${rateText(bps)} of ${rateText(bps / ratio)}`],
        link: id,
        device: a,
      },
    }));
}
