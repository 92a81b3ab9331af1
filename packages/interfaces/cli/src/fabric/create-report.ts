import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { TrunklineError, commandLine } from "@trunkline/model";
import { counted, countsText, fabricReport, pageStart, placeText, reportPage, verdictOf } from "@trunkline/report";
import type { FabricReport } from "@trunkline/report";
import type { GlobalOptions } from "../context.ts";
import { exitCode, note, printJson, printText } from "../output/print.ts";
import { readInputs } from "./report-inputs.ts";
import type { Lines } from "../output/lines.ts";

export interface ReportOptions extends GlobalOptions {
  readonly out?: string;
  readonly force?: boolean;
  readonly vmotion?: string;
  readonly accept?: readonly string[];
  readonly failOn: "block" | "warn" | "never";
}

/** Problems in the terminal. The page has the others. */
const problemsPrinted = 10;

export async function createReport(paths: readonly string[], options: ReportOptions): Promise<void> {
  const { out, failOn } = options;
  if (out !== undefined && options.force !== true) demandReplaceable(out);
  const { fabric, sources } = await readInputs(paths, options);
  for (const { name, kind, why } of sources.files) if (kind === "unused") note(`${name} was not used: ${why}`);
  const report = fabricReport(fabric, sources);
  for (const accepted of options.accept ?? [])
    if (report.unreadCommands.every(({ command }) => command !== accepted))
      note(`no unread line has the command "${accepted}"; --accept needs a command as the report lists it`);
  const { headline, critical, warnings, restrictedVms, skippedFiles, cells, fails } = verdictOf(report);
  if (out !== undefined) writeFileSync(out, reportPage(report, new Date()));
  if (options.json === true)
    printJson({ summary: { headline, critical, warnings, restrictedVms, skippedFiles, cells }, ...report });
  else printText(summaryText(report, headline));
  note(out === undefined ? "add --out report.html for the whole report" : `the report was written to ${out}`);
  process.exitCode = fails[failOn] ? exitCode.failed : exitCode.success;
}

/** A nightly job replaces its last report. Other files are safe from a mistyped --out. */
function demandReplaceable(path: string): void {
  if (!existsSync(path)) return;
  if (statSync(path).isFile() && readFileSync(path, "utf8").startsWith(pageStart.toString())) return;
  throw new TrunklineError("usage.invalid", `${path} exists and is not an earlier report`, {
    hint: "Choose another name, or add --force.",
  });
}

function summaryText(report: FabricReport, headline: string): Lines {
  const { problems, trombones, unchecked, unreadCommands, files } = report;
  const serious = problems.filter(({ severity }) => severity !== "info");
  return [
    countsText(report).join(", "),
    headline,
    ...serious
      .slice(0, problemsPrinted)
      .flatMap(({ severity, certainty, message, places }) => [
        `${severity === "block" ? "BLOCK" : "warn "}  ${message}${certainty === "yes" ? "" : " (not certain)"}`,
        ...(places.length === 0 ? [] : [`       at ${places.map(placeText).join(", ")}`]),
      ]),
    ...(serious.length > problemsPrinted ? [`and ${counted(serious.length - problemsPrinted, "more problem")}`] : []),
    ...trombones
      .slice(0, problemsPrinted)
      .map(
        ({ vlans, site, routerSite, doubt, isWithinSite, crossing, routers }) =>
          `trombone: ${isWithinSite ? crossing?.from : site} reaches the gateway of ${counted(vlans.length, "VLAN")} ${isWithinSite ? `on ${routers.join(", ")}` : `in ${routerSite}`}${doubt === undefined ? "" : " (not certain)"}`,
      ),
    ...unchecked.map(({ what }) => `not checked: ${what}`),
    ...unreadCommands.map(({ command, isAccepted, places }) => {
      const lines = `${counted(places.length, "line")}, first at ${places.slice(0, 1).map(placeText).join("")}`;
      return isAccepted
        ? `accepted: "${command}", ${lines}`
        : `not understood: "${command}", ${lines}; if harmless, add ${commandLine`--accept ${command}`}`;
    }),
    ...files.flatMap(({ name, version }) => (version === undefined ? [] : [`judged: ${name} (${version})`])),
  ];
}
