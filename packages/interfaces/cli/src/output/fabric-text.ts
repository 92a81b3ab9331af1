import { hopLines } from "@trunkline/fabric";
import type {
  FailureEffect,
  FindingFigure,
  FindingSeverity,
  FlowPath,
  SprawlReport,
  Path,
  Waypoint,
} from "@trunkline/fabric";
import { listText, tableLines } from "@trunkline/model";
import type { ShownFinding } from "../fabric/findings-of.ts";
import { duration, percent, rate } from "./units.ts";
import { colours } from "./colours.ts";
import type { Lines } from "./lines.ts";

const marks: Readonly<Record<FindingSeverity, string>> = {
  block: colours.red("BLOCK"),
  warn: colours.yellow("warn "),
  info: colours.cyan("info "),
};

export function findingLines(findings: readonly ShownFinding[]): Lines {
  return findings.flatMap((finding, at) => [
    `${marks[finding.severity]}  ${finding.rule.padEnd(20)} ${finding.message}${finding.certainty === "unknown" ? " (not certain)" : ""}`,
    ...(finding.figures ?? []).map((figure) => `       ${figureText(figure)}`),
    ...fixLines(finding, findings.slice(0, at)),
  ]);
}

export function moveFindingLines(findings: readonly ShownFinding[]): Lines {
  const caused = findings.filter(({ isAboutMove }) => isAboutMove === true);
  const others = findings.filter(({ isAboutMove }) => isAboutMove !== true);
  return [
    caused.length === 0 ? "the migration causes no problems in the known part of the fabric" : findingLines(caused),
    ...(others.length === 0 ? [] : ["", "problems that also exist without the migration:", findingLines(others)]),
  ];
}

/** Omits settings that the fix of an earlier finding contains, so that they are not entered twice. */
function fixLines({ fix, changes }: ShownFinding, earlier: readonly ShownFinding[]): readonly string[] {
  if (fix === null) return [];
  const first = earlier.find((other) => `\n${other.fix ?? ""}\n`.includes(`\n${fix}\n`));
  const lines = changes.length > 0 && first !== undefined ? [`as above for: ${first.message}`] : fix.split("\n");
  return lines.map((line, at) => `       ${at === 0 ? "fix: " : "     "}${line}`);
}

export function effectLines(failed: string, effects: readonly FailureEffect[]): Lines {
  if (effects.length === 0) return `nothing would fail without ${failed}, as far as the fabric is known`;
  return effects.map(
    ({ severity, certainty, kind, message }) =>
      `${marks[severity]}  ${kind.padEnd(16)} ${message}${certainty === "unknown" ? " (not certain)" : ""}`,
  );
}

function figureText({ name, before, after, unit }: FindingFigure): string {
  const [was, is] = [before, after].map((value) => (value === undefined ? "–" : quantity(value, unit)));
  return before === undefined
    ? `${name}: ${is}`
    : after === undefined
      ? `${name}: ${was}`
      : `${name}: ${was} before, ${is} after`;
}

function quantity(value: number, unit: FindingFigure["unit"]): string {
  switch (unit) {
    case "bps":
      return rate(value);
    case "us":
      return `${(value / 1000).toFixed(1)} ms`;
    case "ms":
      return duration(value);
    case "bytes":
      return `${value} bytes`;
    case "ratio":
      return percent(value);
    case "count":
      return String(value);
  }
}

export interface PathView {
  readonly forward: readonly Waypoint[];
  readonly reverse: readonly Waypoint[];
  /** Share of packets that use each link. The share is below 1 if there are several paths. */
  readonly crossings: Readonly<Record<string, { readonly forward: number; readonly reverse: number }>>;
  /** Sum of both directions. Null if the latency of a link is unknown. */
  readonly latencyMs: number | null;
  readonly isAsymmetric: FlowPath["isAsymmetric"];
  readonly siteCrossings: FlowPath["siteCrossings"];
  readonly paths: { readonly forward: Path; readonly reverse: Path };
  /** Former name of `paths`, kept for compatibility. */
  readonly ways: PathView["paths"];
}

export function pathView({ forward, reverse, isAsymmetric, siteCrossings }: FlowPath): PathView {
  const crossings: Record<string, { forward: number; reverse: number }> = {};
  for (const [direction, flowPath] of [
    ["forward", forward],
    ["reverse", reverse],
  ] as const)
    for (const { link, share } of crossingsOf(flowPath))
      (crossings[link] ??= { forward: 0, reverse: 0 })[direction] += share;
  const paths = { forward, reverse };
  return {
    forward: waypointsOf(forward),
    reverse: waypointsOf(reverse),
    crossings,
    latencyMs: latencyMs(forward, reverse),
    isAsymmetric,
    siteCrossings,
    paths,
    ways: paths,
  };
}

const waypointsOf = (flowPath: Path): readonly Waypoint[] => ("waypoints" in flowPath ? flowPath.waypoints : []);

const crossingsOf = (flowPath: Path): readonly { readonly link: string; readonly share: number }[] =>
  "legs" in flowPath ? flowPath.legs.flatMap((leg) => leg.crossings) : [];

function latencyMs(forward: Path, reverse: Path): number | null {
  if (forward.kind !== "known" || reverse.kind !== "known") return null;
  if (!forward.latencyUs.known || !reverse.latencyUs.known) return null;
  return (forward.latencyUs.value + reverse.latencyUs.value) / 1000;
}

export function pathText(path: FlowPath): Lines {
  const view = pathView(path);
  const links = Object.entries(view.crossings);
  return [
    "outbound",
    ...hopLines(path.forward).map((line) => `  ${line}`),
    "inbound",
    ...hopLines(path.reverse).map((line) => `  ${line}`),
    ...(links.length === 0
      ? []
      : [
          "",
          tableLines(links, [
            { title: "LINK", value: ([link]) => link },
            { title: "OUTBOUND", value: ([, { forward }]) => String(Number(forward.toFixed(3))), isNumber: true },
            { title: "INBOUND", value: ([, { reverse }]) => String(Number(reverse.toFixed(3))), isNumber: true },
          ]),
          "",
        ]),
    `site crossings: ${path.siteCrossings.forward} outbound, ${path.siteCrossings.reverse} inbound` +
      (path.isAsymmetric === "yes" ? "; the two directions take different paths" : ""),
    `round trip over the links: ${view.latencyMs === null ? "unknown" : `${view.latencyMs.toFixed(2)} ms`}`,
  ];
}

/** @param commands remove the VLANs that are proven to be unused. */
export function sprawlText(
  { ports, instancesBefore, instancesAfter }: SprawlReport,
  commands: readonly string[],
): Lines {
  if (ports.length === 0) return "no trunk has a list of allowed VLANs";
  const wide = ports.filter(({ removable }) => removable > 0);
  const trees = instancesBefore === 0 ? "" : `; spanning-tree instances ${instancesBefore} -> ${instancesAfter}`;
  const doubts = Map.groupBy(wide, ({ doubt }) => doubt);
  return [
    tableLines(ports, [
      { title: "TRUNK", value: ({ end }) => `${end.device}/${end.port}` },
      { title: "KEEP", value: ({ keptVlans }) => keptVlans || "none" },
      { title: "NO KNOWN USE", value: ({ unusedVlans }) => unusedVlans || "none" },
      {
        title: "REMOVAL",
        value: ({ removable, doubt }) => (removable === 0 ? "" : doubt === undefined ? "proven" : "not proven"),
      },
    ]),
    `${wide.length} of ${ports.length} trunks allow VLANs without a known use${trees}`,
    [...doubts].flatMap(([doubt, own]) =>
      doubt === undefined
        ? []
        : [`not proven for ${listText(own.map(({ end }) => `${end.device}/${end.port}`))}: ${doubt}`],
    ),
    commands.length === 0
      ? []
      : ["", "These commands cut nothing, also for stopped VMs and failover:", commands.map((line) => `  ${line}`)],
  ];
}
