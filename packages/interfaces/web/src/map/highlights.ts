/** Chooses the highlights of the map: missing networks, trombones, migrations and full links. Everything else stays grey. */
import { busyLinks, flowPath, linkId, memoryPath, possibleCrossings } from "@trunkline/fabric";
import type { FabricIndex, Flow, Placement, TrombonePath, LinkOnMap } from "@trunkline/fabric";
import { migrationNetworkId } from "@trunkline/migration";
import { listText, rateText } from "@trunkline/model";
import type { NetworkMatrix } from "@trunkline/model";
import { limits } from "../limits.ts";
import { lackingPorts } from "../network/vlan-carriage.ts";
import { percent, plural } from "../show/units.ts";
import { networkLink, segmentOf } from "./drawing.ts";

export interface Highlight {
  readonly kind: "missing" | "trombone" | "copy" | "flow" | "full";
  /** A missing network cuts off no VM. Its label and its host then have the colour of its alarm, a warning. */
  readonly isWarning?: boolean;
  readonly links: readonly string[];
  /** Arrows on the links, pointing away from the sender. */
  readonly arrows?: readonly { readonly link: string; readonly from: string }[];
  /** Two hosts. They are joined by a curve if the map has none of the links. */
  readonly ends?: readonly [string, string];
  /** The label is on `link`, or below `device` if the map lacks this link. */
  readonly label?: { readonly lines: readonly string[]; readonly link?: string | undefined; readonly device: string };
  readonly vms?: readonly string[];
  readonly devices?: readonly string[];
}

export function missingNetworks(index: FabricIndex, matrix: NetworkMatrix | undefined): readonly Highlight[] {
  return (matrix?.networks ?? []).flatMap((network) => {
    const cells = network.cells.filter(({ state, vms }) => state === "missing" && vms.length > 0);
    const segment = cells.length === 0 ? undefined : segmentOf(index, network);
    const ports = segment === undefined ? new Map<string, string>() : lackingPorts(index, segment);
    return cells.map(({ host, cutOff = [] }): Highlight => {
      const own = linksOfHost(index, host);
      const faulty = own.filter((link) => ports.has(link));
      const port = ports.get(faulty[0] ?? "");
      const lines =
        port === undefined
          ? [network.label, `does not reach ${host}`]
          : [`${network.label} missing`, `on port ${port}`];
      const links = [...(faulty.length > 0 ? faulty : own), networkLink(network, host)];
      return {
        kind: "missing",
        isWarning: cutOff.length === 0,
        links,
        label: { lines, device: host },
        devices: [host],
      };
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
      ...possibleCrossings(forward).map((one) => ({ ...one, bps: one.share * flow.rateBps })),
      ...possibleCrossings(reverse).map((one) => ({ ...one, bps: one.share * (flow.reverseRateBps ?? 0) })),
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
    arrows: crossings,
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
    ...[...Map.groupBy(far, ({ link }) => link)].map(([link, own]): Highlight => {
      const lines = [`${rateText(own.reduce((sum, { bps }) => sum + bps, 0))} between the sites`, "in total"];
      return { kind: "trombone", links: [], label: { lines, link, device: own[0]?.from ?? "" } };
    }),
  ];
}

/** The largest measured flows between VMs on different hosts, for a map that knows no paths. */
export function measuredFlows(
  index: FabricIndex,
  placement: Placement,
  matrix: NetworkMatrix | undefined,
): readonly Highlight[] {
  const vms = index.fabric.measured?.vms ?? [];
  const hosts = new Map(vms.map(({ name, host }) => [name, placement.get(name) ?? host]));
  // The samples do not say which network a VM with several of them has used.
  const linkOf = (vm: string, host: string): readonly string[] => {
    const own = matrix?.networks.filter((network) => network.vms.includes(vm)) ?? [];
    return own.length === 1 ? own.map((network) => networkLink(network, host)) : [];
  };
  const pairs = vms.flatMap(({ name, peers = [] }) =>
    peers.flatMap(({ kind, name: peer, sentBps, receivedBps }) => {
      const [from, to] = [hosts.get(name), hosts.get(peer)];
      if (kind !== "vm" || from === undefined || to === undefined || from === to) return [];
      return [
        {
          title: [name, peer].toSorted().join(" ↔ "),
          vms: [name, peer] as const,
          ends: [from, to] as const,
          bps: sentBps + receivedBps,
        },
      ];
    }),
  );
  return [...new Map(pairs.map((pair) => [pair.title, pair])).values()]
    .toSorted((one, other) => other.bps - one.bps)
    .slice(0, limits.labelsOnMap)
    .map(({ title, vms: pair, ends, bps }) => ({
      kind: "flow",
      links: [...linkOf(pair[0], ends[0]), ...linkOf(pair[1], ends[1])],
      vms: pair,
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
  return [...Map.groupBy(copies, ({ source }) => source).values()].flatMap((own) =>
    own.map(({ name, source, target, note = "" }, at): Highlight => {
      const targets = at === 0 ? [...new Set(own.map((copy) => copy.target))] : [];
      const to = targets.length > 2 ? plural(targets.length, "host") : listText(targets);
      const text = own.length === 1 ? `${name} → ${target} ${note}` : `${own.length} VMs migrate\nto ${to}`;
      // The map draws either switch links or links to the migration network.
      const arrows = [
        ...possibleCrossings(memoryPath(index, source, target)),
        { link: networkLink({ id: migrationNetworkId }, source), from: source },
        { link: networkLink({ id: migrationNetworkId }, target), from: "" },
      ];
      return {
        kind: "copy",
        links: arrows.map(({ link }) => link),
        arrows,
        ends: [source, target],
        vms: [name],
        ...(at === 0 && { label: { lines: [text.trim()], device: source } }),
      };
    }),
  );
}

export const fullLinks = (index: FabricIndex, links: Iterable<LinkOnMap>): readonly Highlight[] =>
  busyLinks(links)
    .slice(0, limits.labelsOnMap)
    .map(({ link, from, to, ratio, hasMigration }) => {
      const isUplink = [from, to].some((device) => index.device(device)?.kind === "host");
      const label = { lines: [`${isUplink ? "Uplink" : "Link"} ${percent(ratio)} full`], link, device: from };
      return { kind: "full", links: [link], arrows: hasMigration ? [] : [{ link, from }], label };
    });
