/** Draws the topology: sites side by side, each with its rows of switches above its hosts. */
import type { FabricReport } from "./data/report.ts";
import type { TopologyLine, TopologyNode } from "./data/topology.ts";
import { markup } from "./markup.ts";
import type { Content, Markup } from "./markup.ts";
import { counted, empty, section, shortened, shortName, toneOf } from "./parts.ts";

const size = { width: 168, height: 62, across: 20, down: 64, frame: 18, title: 30, sites: 96, page: 1240 } as const;

interface Point {
  readonly x: number;
  readonly y: number;
}

interface Frame extends Point {
  readonly site: string;
  readonly width: number;
  readonly height: number;
}

interface Layout {
  /** The centre of each node. */
  readonly centres: ReadonlyMap<TopologyNode, Point>;
  readonly frames: readonly Frame[];
}

export function topologySection(report: FabricReport): Markup {
  const { nodes, edges } = report.topology;
  const lead =
    "Switch pairs (vPC, MLAG, VSX) are one box, and so are the hosts of a cluster on the same switches. Numbers in circles are problems.";
  if (nodes.length === 0) return section("topology", "Topology", lead, empty("No device is known."));
  const { centres, frames } = layoutOf(report);
  const right = Math.max(...frames.map((frame) => frame.x + frame.width));
  const isStacked = frames.some(({ y }) => y !== frames[0]?.y);
  const width = right + (isStacked ? size.sites / 2 : 2);
  const lineOf = (node: TopologyNode | undefined): number | undefined =>
    frames.find(({ site }) => site === node?.site)?.y;
  const height = Math.max(...frames.map((frame) => frame.y + frame.height)) + 2;
  const centreOf = (node: TopologyNode | undefined): Point => (node && centres.get(node)) ?? { x: 0, y: 0 };
  const curves = edges.map((edge) => ({
    edge,
    isBetweenSites: nodes[edge.a]?.site !== nodes[edge.b]?.site,
    ...(lineOf(nodes[edge.a]) === lineOf(nodes[edge.b])
      ? curveBetween(centreOf(nodes[edge.a]), centreOf(nodes[edge.b]), [...centres.values()])
      : curveAround(centreOf(nodes[edge.a]), centreOf(nodes[edge.b]), right + size.sites / 4)),
  }));
  const picture = markup`<svg viewBox="0 0 ${width} ${height}" width="${width}" role="img" aria-label="Topology of the network">${[
    frames.map(
      ({ site, x, y, width: across, height: down }) =>
        markup`<rect class="site" x="${x}" y="${y}" width="${across}" height="${down}" rx="10"/><text class="site-name" x="${x + 14}" y="${y + 21}">${site === "" ? frames.length > 1 && "Site unknown" : shortened(site, 24)}</text>`,
    ),
    curves.map(
      ({ edge, path, isBetweenSites }) =>
        markup`<path class="link ${toneOfFirst(report, edge.problems)}${isBetweenSites && " between"}${edge.isAssumed && " assumed"}" d="${path}"/>`,
    ),
    nodes.map((node) => box(report, node, centreOf(node))),
    curves.map(({ edge, middle }) => edgeLabel(report, edge, middle, edges.length)),
  ]}</svg>`;
  const legend = markup`<p class="legend"><span><i class="stroke"></i>cable, ×2 if several</span><span><i class="stroke between"></i>between sites</span><span><i class="stroke assumed"></i>inferred</span><span><i class="stroke block"></i>has a problem</span><span><b class="open">?</b> ports whose other end is unknown</span></p>`;
  return section("topology", "Topology", lead, markup`<figure>${picture}${legend}</figure>`);
}

function layoutOf({ topology: { nodes, edges } }: FabricReport): Layout {
  const sites = [...Map.groupBy(nodes, ({ site }) => site)].map(([site, members]) => {
    const rows = [...Map.groupBy(members, ({ row }) => row)].sort(([a], [b]) => b - a).map(([, row]) => row);
    const columns = Math.max(...rows.map(({ length }) => length));
    const width = columns * (size.width + size.across) - size.across + 2 * size.frame;
    return {
      site,
      rows,
      width,
      height: rows.length * (size.height + size.down) - size.down + size.title + 2 * size.frame,
    };
  });
  const centres = new Map<TopologyNode, Point>();
  const frames: Frame[] = [];
  let [x, y, bottom] = [1, 1, 0];
  for (const { site, rows, width, height } of sites) {
    if (x > 1 && x + width > size.page) [x, y] = [1, bottom + size.down / 2];
    frames.push({ site, x, y, width, height });
    for (const [level, row] of rows.entries()) {
      // Each node goes below its placed neighbours, which avoids most crossings.
      const pull = (node: TopologyNode): number => {
        const ends = edges.flatMap(({ a, b }) =>
          nodes[a] === node ? [nodes[b]] : nodes[b] === node ? [nodes[a]] : [],
        );
        // A node with a link to another site goes to the side of that site.
        const remote = ends.find((end) => end?.site !== site);
        if (remote !== undefined) return centres.has(remote) ? x : x + 2 * width;
        const placed = ends.flatMap((end) => (end?.site === site ? (centres.get(end)?.x ?? []) : []));
        return placed.length === 0 ? x + width : placed.reduce((sum, each) => sum + each, 0) / placed.length;
      };
      const inOrder = row.map((node) => ({ node, pull: pull(node) })).sort((a, b) => a.pull - b.pull);
      const step = (width - 2 * size.frame + size.across) / row.length;
      for (const [at, { node }] of inOrder.entries())
        centres.set(node, {
          x: Math.round(x + size.frame - size.across / 2 + step * (at + 0.5)),
          y: y + size.title + size.frame + level * (size.height + size.down) + size.height / 2,
        });
    }
    x += width + size.sites;
    bottom = Math.max(bottom, y + height);
  }
  return { centres, frames };
}

/** Links between stacked sites run through the right margin, so that they cross no node. */
function curveAround(from: Point, to: Point, margin: number): { readonly path: string; readonly middle: Point } {
  const [start, end] = [from.y - size.height / 2, to.y - size.height / 2];
  return {
    path: `M${from.x} ${start}v-14H${margin}V${end - 14}H${to.x}v14`,
    middle: { x: margin, y: (start + end) / 2 },
  };
}

/** Links within a row arch over the nodes between their ends. */
function curveBetween(
  one: Point,
  other: Point,
  all: readonly Point[],
): { readonly path: string; readonly middle: Point } {
  const [from, to] = one.y < other.y || (one.y === other.y && one.x < other.x) ? [one, other] : [other, one];
  const x = (from.x + to.x) / 2;
  if (from.y !== to.y) {
    const [top, bottom] = [from.y + size.height / 2, to.y - size.height / 2];
    const shift = Math.max(-size.width / 3, Math.min(size.width / 3, (to.x - from.x) / 6));
    const [start, end] = [Math.round(from.x + shift), Math.round(to.x - shift)];
    return {
      path: `M${start} ${top}L${end} ${bottom}`,
      middle: { x: start + (end - start) * 0.6, y: top + (bottom - top) * 0.6 },
    };
  }
  const isFree =
    to.x - from.x > size.width + 2 * size.across &&
    !all.some((point) => point.y === from.y && point.x > from.x && point.x < to.x);
  if (isFree) return { path: `M${from.x} ${from.y}H${to.x}`, middle: { x, y: from.y } };
  const top = from.y - size.height / 2;
  return {
    path: `M${from.x} ${top}C${from.x} ${top - 40} ${to.x} ${top - 40} ${to.x} ${top}`,
    middle: { x, y: top - 30 },
  };
}

function toneOfFirst({ problems }: FabricReport, numbers: readonly number[]): string {
  const problem = problems[(numbers[0] ?? 0) - 1];
  return problem === undefined ? "" : toneOf(problem);
}

function box(report: FabricReport, node: TopologyNode, { x, y }: Point): Markup {
  const { kind, devices, unknownCables, problems } = node;
  const [left, top] = [x - size.width / 2, y - size.height / 2];
  const { names, detail } = labelsOf(node);
  const first = y + 4 - (names.length + (detail === "" ? 0 : 1) - 1) * 8;
  const isStack = kind === "group" || (kind === "hosts" && devices.length > 1);
  const outline = (shift: number): Markup =>
    markup`<rect class="${kind === "hosts" ? "hosts" : "switch"}" x="${left + shift}" y="${top + shift}" width="${size.width}" height="${size.height}" rx="7"/>`;
  return markup`<g><title>${devices.slice(0, 200).join(", ")}</title>${[
    isStack && outline(4),
    outline(0),
    names.map((name, at) => markup`<text class="name" x="${x}" y="${first + at * 16}">${shortened(name, 21)}</text>`),
    markup`<text class="detail" x="${x}" y="${first + names.length * 16}">${shortened(detail, 28)}</text>`,
    unknownCables > 0 &&
      markup`<rect class="open" x="${left - 6}" y="${top + size.height - 9}" width="${22 + 7 * String(unknownCables).length}" height="17" rx="8"/><text class="open" x="${left + 1}" y="${top + size.height + 4}">? ${unknownCables}</text>`,
    badges(report, problems, { x: left + size.width - 12 * Math.min(problems.length, 3), y: top }),
  ]}</g>\n`;
}

function labelsOf({ kind, devices, clusters, vms, isGateway }: TopologyNode): {
  readonly names: readonly string[];
  readonly detail: string;
} {
  const short = devices.map(shortName);
  const names = short.length > 2 ? [short[0] ?? "", `… ${short.at(-1)}`] : short;
  if (kind === "hosts") {
    const title = clusters.length > 1 ? counted(clusters.length, "cluster") : clusters[0];
    const hosts = devices.length > 2 ? counted(devices.length, "host") : title;
    return {
      names: devices.length > 2 && title !== undefined ? [title] : names,
      detail: [hosts, counted(vms, "VM")].filter(Boolean).join(" · "),
    };
  }
  const what = kind === "group" ? counted(devices.length, "device") : kind === "pair" && "pair";
  return { names, detail: [what, isGateway && "gateway"].filter(Boolean).join(" · ") };
}

function badges(report: FabricReport, numbers: readonly number[], { x, y }: Point): Content {
  const marked = numbers.length > 3 ? numbers.slice(0, 2) : numbers;
  const texts = [...marked.map(String), ...(marked.length < numbers.length ? ["…"] : [])];
  return texts.map((text, at) => {
    const centre = Math.round(x + (at - (texts.length - 1) / 2) * 23);
    return markup`<a href="#problem-${numbers[at]}"><circle class="badge ${toneOfFirst(report, numbers.slice(at))}" cx="${centre}" cy="${y}" r="11"/><text class="badge" x="${centre}" y="${y + 4}">${text}</text></a>`;
  });
}

/** Maximum number of lines that get a label. With more lines, the counts of cables would hide them. */
const labelledEdges = 40;

function edgeLabel(
  report: FabricReport,
  { links, technology, problems }: TopologyLine,
  middle: Point,
  edges: number,
): Content {
  const text = [technology?.toUpperCase(), links > 1 && edges <= labelledEdges && `×${links}`]
    .filter(Boolean)
    .join(" ");
  const y = middle.y + (problems.length > 0 ? -16 : 4);
  return [
    text !== "" && markup`<text class="cables" x="${middle.x}" y="${y}">${text}</text>`,
    badges(report, problems, middle),
  ];
}
