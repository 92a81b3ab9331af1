/** Marks for the layers of the map: links that carry a VLAN, gateways that hosts use, and the path of a flow. */
import {
  flowImpact,
  flowPath,
  gatewayChoice,
  hopLines,
  indexFabric,
  vlanReport,
  possibleCrossings,
} from "@trunkline/fabric";
import type { FabricIndex, Flow, FlowPath, PlannedMove, Placement } from "@trunkline/fabric";
import { carriageOf, lackingPorts } from "../network/vlan-carriage.ts";
import type { Carriage } from "../network/vlan-carriage.ts";
import { linkNames } from "../network/link-names.ts";

export type LinkMark = Carriage | "before" | "after" | "both" | "elsewhere";

export const markTexts: Readonly<Record<LinkMark, string>> = {
  on: "Carries the VLAN",
  half: "Missing on one end",
  spare: "On one end only, not needed",
  off: "Does not carry the VLAN",
  unknown: "Unknown",
  before: "Now",
  after: "After the migration",
  both: "Now and after",
  elsewhere: "Not on the path",
};

export interface LayerMarks {
  readonly links: ReadonlyMap<string, LinkMark>;
  readonly devices: ReadonlyMap<string, string>;
  readonly lines: readonly string[];
}

/** @param wanted name of a segment, or a VLAN number such as "120" or "VLAN 120". */
export function segmentNamed({ fabric: { segments } }: FabricIndex, wanted: string): string | number | undefined {
  if (segments.some(({ name }) => name === wanted)) return wanted;
  const vlan = Number(/^\s*(?:vlan\s*)?(\d{1,4})\s*$/i.exec(wanted)?.[1]);
  if (!(vlan >= 1 && vlan <= 4_094)) return undefined;
  return segments.find((segment) => segment.vlan === vlan)?.name ?? vlan;
}

/** Marks the links of a VLAN that has no segment. */
export function unnamedVlanMarks({ fabric }: FabricIndex, vlan: number): LayerMarks {
  const name = `VLAN ${vlan}`;
  const index = indexFabric({ ...fabric, segments: [...fabric.segments, { name, vlan, subnets: [] }] });
  const links = carriageOf(index, name, false);
  const names = linkNames(fabric.links);
  const carrying = [...links.values()].filter((mark) => mark === "on").length;
  const stops = vlanReport(index, name).stops.map(({ link, why }) => `${names.get(link) ?? link}: ${why}`);
  const summary = `${carrying} of ${links.size} links carry ${name}; no known segment uses it`;
  return { links, devices: new Map(), lines: [summary, ...stops] };
}

export function vlanMarks(index: FabricIndex, segment: string): LayerMarks {
  const links = carriageOf(index, segment);
  const names = linkNames(index.fabric.links);
  const members = index.endpointsIn(segment);
  const devices = new Map<string, string>();
  for (const device of new Set(members.map((endpoint) => endpoint.device))) {
    const count = members.filter((endpoint) => endpoint.device === device).length;
    devices.set(device, `${count} in ${segment}`);
  }
  return {
    links,
    devices,
    lines: [
      `${[...links.values()].filter((mark) => mark === "on").length} of ${links.size} links carry ${segment}`,
      ...[...lackingPorts(index, segment)].flatMap(([link, port]) =>
        links.get(link) === "half" ? [`${names.get(link)}: missing on ${port}`] : [],
      ),
    ],
  };
}

/** Determines which gateway the VMs of each host use to leave the segment. */
export function gatewayMarks(index: FabricIndex, segment: string): LayerMarks {
  const { links } = vlanMarks(index, segment);
  const [gateway] = index.gatewaysIn(segment);
  if (gateway === undefined) return { links, devices: new Map(), lines: [`${segment} has no gateway`] };
  const devices = new Map(gateway.members.map(({ device }) => [device, "standby"]));
  const lines: string[] = [];
  for (const { name } of index.fabric.devices.filter(({ kind }) => kind === "host")) {
    const choice = gatewayChoice(index, gateway, name);
    const by =
      choice.kind === "known"
        ? choice.device
        : choice.kind === "one-of"
          ? choice.candidates.map(({ device }) => device).join(" or ")
          : choice.kind;
    devices.set(name, `gateway ${by}`);
    lines.push(`${name} uses gateway ${by} for ${segment}${choice.kind === "known" ? "" : `: ${choice.why}`}`);
    if (choice.kind === "known") devices.set(choice.device, `active for ${segment}`);
  }
  return { links, devices, lines };
}

export interface PathSpec {
  readonly from: string;
  readonly to: string;
  readonly placement: Placement;
  readonly move?: PlannedMove;
}

/** End of a path: a VM or another endpoint, or a device of the map to which exactly one endpoint other than VMs belongs. */
export function endpointNamed(index: FabricIndex, name: string): string | undefined {
  if (index.endpoint(name) !== undefined) return name;
  const [first, second] = index.fabric.endpoints.filter(({ device, kind }) => device === name && kind !== "vm");
  return second === undefined ? first?.name : undefined;
}

/** Why a typed name is no end of a path. undefined: the name is empty or correct. */
export function whyNoEnd(index: FabricIndex, name: string): string | undefined {
  if (name === "" || endpointNamed(index, name) !== undefined) return undefined;
  const kind = index.device(name)?.kind;
  if (kind === "host") return "This is a host. Select one of its VMs.";
  return kind === undefined ? "Not on the map" : `No traffic starts or ends at this ${kind}`;
}

const noPath: LayerMarks = { links: new Map(), devices: new Map(), lines: ["Select a source and a destination."] };

export function pathMarks(
  index: FabricIndex,
  { from: source, to: destination, placement, move }: PathSpec,
): LayerMarks {
  const [from, to] = [endpointNamed(index, source), endpointNamed(index, destination)];
  if (from === undefined || to === undefined || from === to) return noPath;
  const described = index.fabric.flows.find((flow) => flow.from === from && flow.to === to);
  const flow: Flow = described ?? { name: `${from} to ${to}`, from, to, rateBps: 0 };
  const now = [...placement].map(([endpoint, target]): PlannedMove => ({ endpoint, target }));
  const before = flowPath(index, flow, placement);
  if (move === undefined) return { links: marksOf(before), devices: new Map(), lines: linesOf("now", before) };
  const { after, stateLost, blackHole } = flowImpact(index, flow, [...now, move]);
  return {
    links: marksOf(before, after),
    devices: new Map([[move.target, `target of ${move.endpoint}`]]),
    lines: [
      crossingText(before, after),
      ...(stateLost === undefined ? [] : [`Sessions are lost: ${stateLost.message}`]),
      ...(blackHole.kind === "none" ? [] : [`Temporarily unreachable: ${blackHole.why}`]),
      ...linesOf("now", before),
      ...linesOf("after the migration", after),
    ],
  };
}

function marksOf(before: FlowPath, after?: FlowPath): ReadonlyMap<string, LinkMark> {
  const linksOf = (path: FlowPath): readonly string[] =>
    [path.forward, path.reverse].flatMap((flowPath) => possibleCrossings(flowPath).map(({ link }) => link));
  const marks = new Map<string, LinkMark>(linksOf(before).map((link) => [link, "before"]));
  for (const link of after === undefined ? [] : linksOf(after))
    marks.set(link, marks.get(link) === undefined || marks.get(link) === "after" ? "after" : "both");
  return marks;
}

function crossingText(before: FlowPath, after: FlowPath): string {
  const [was, is] = [before, after].map(({ siteCrossings: { forward, reverse } }) => forward + reverse);
  return `Site crossings per round trip: ${was} now, ${is} after the migration`;
}

const linesOf = (when: string, { forward, reverse }: FlowPath): readonly string[] => [
  `Outbound, ${when}:`,
  ...hopLines(forward).map((line) => `  ${line}`),
  `Inbound, ${when}:`,
  ...hopLines(reverse).map((line) => `  ${line}`),
];
