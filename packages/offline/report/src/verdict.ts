import type { FabricReport } from "./data/report.ts";
import { counted, numberText, toneOf } from "./parts.ts";
import type { Tone } from "./parts.ts";
import { skippedFiles } from "./data/sources.ts";

const stateNames = {
  ok: "ok",
  cut: "cut",
  standby: "cut on standby",
  undefined: "not defined",
  unknown: "unknown",
} as const;
type CountedState = keyof typeof stateNames;

export interface ReportVerdict {
  readonly tone: Tone | "ok";
  readonly headline: string;
  readonly critical: number;
  readonly warnings: number;
  /** VMs that at least one host of their cluster would cut off. */
  readonly restrictedVms: number;
  readonly skippedFiles: number;
  /** The cells of all matrices, with one cell for each host or switch of a shared column. */
  readonly cells: Readonly<Record<CountedState, number>>;
  /** The values of `--fail-on` for which the run fails. */
  readonly fails: Readonly<Record<"block" | "warn" | "never", boolean>>;
}

export function verdictOf(report: FabricReport): ReportVerdict {
  const { problems, clusters, files } = report;
  const [critical = 0, warnings = 0] = ["block", "warn"].map(
    (tone) => problems.filter((problem) => toneOf(problem) === tone).length,
  );
  const skipped = skippedFiles(files);
  const [tone, headline] = headlineOf(report, critical, warnings);
  const cells = cellCounts(report);
  const accepted = report.unreadCommands.filter(({ isAccepted }) => isAccepted).length;
  return {
    tone,
    headline: [
      headline,
      cellsText(cells),
      accepted > 0 && `${counted(accepted, "unread command was", "unread commands were")} accepted.`,
      skipped.length > 0 && `${counted(skipped.length, "file was", "files were")} skipped.`,
    ]
      .filter(Boolean)
      .join(" "),
    critical,
    warnings,
    restrictedVms: clusters.flatMap(({ cutOff }) => cutOff).reduce((sum, { vms }) => sum + vms.length, 0),
    skippedFiles: skipped.length,
    cells,
    fails: {
      block: critical > 0 || skipped.some(({ content }) => content !== "unrelated"),
      warn: critical + warnings + skipped.length + cells.unknown > 0,
      never: false,
    },
  };
}

function cellCounts({ clusters, switchVlans }: FabricReport): ReportVerdict["cells"] {
  const counts = { ok: 0, cut: 0, standby: 0, undefined: 0, unknown: 0 };
  for (const { columns, rows } of switchVlans === null ? clusters : [switchVlans])
    for (const { cells } of rows)
      for (const [at, { state }] of cells.entries()) if (state !== "absent") counts[state] += columns[at]?.length ?? 0;
  return counts;
}

function cellsText(cells: ReportVerdict["cells"]): string {
  const states: readonly CountedState[] = ["ok", "cut", "standby", "undefined", "unknown"];
  const parts = states
    .filter((state) => cells[state] > 0)
    .map((state) => `${numberText(cells[state])} ${stateNames[state]}`);
  return parts.length === 0 ? "" : `VLAN cells: ${parts.join(", ")}.`;
}

/** Gaps in the input that cannot hide a broken VLAN. */
const minorGaps: ReadonlySet<string> = new Set(["traffic", "link-speeds", "sites", "routes"]);

/** A report with open questions is never "ok". */
function headlineOf(
  { problems, clusters, unchecked, trombones }: FabricReport,
  critical: number,
  warnings: number,
): readonly [ReportVerdict["tone"], string] {
  const attention = `${counted(warnings, "warning needs", "warnings need")} attention`;
  if (critical > 0)
    return [
      "block",
      `${counted(critical, "critical problem cuts", "critical problems cut")} traffic${warnings === 0 ? "" : `, and ${attention}`}.`,
    ];
  if (warnings > 0) return ["warn", `No critical problem was found, but ${attention}.`];
  const possible = problems.filter(({ severity, certainty }) => severity !== "info" && certainty !== "yes").length;
  if (possible > 0)
    return [
      "warn",
      `No certain problem was found, but ${counted(possible, "possible problem needs", "possible problems need")} a check.`,
    ];
  const detour = trombones.find(({ doubt }) => doubt === undefined);
  if (detour !== undefined)
    return [
      "warn",
      `No critical problem was found, but traffic takes a detour ${detour.isWithinSite === true ? "to its gateway" : "through another site"}.`,
    ];
  const hasOpenCell = clusters.some(({ rows }) =>
    rows.some(({ cells }) => cells.some(({ state }) => state !== "ok" && state !== "absent")),
  );
  if (hasOpenCell || unchecked.some(({ kind }) => !minorGaps.has(kind)))
    return ["unknown", "No problem was found, but parts of the network could not be checked."];
  if (unchecked.length > 0 || problems.some((problem) => toneOf(problem) === "unknown"))
    return [
      "unknown",
      "No problem was found: every host reaches its VLANs. Link loads and routing are known only in part.",
    ];
  return ["ok", "No problem was found."];
}
