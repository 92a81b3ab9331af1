/** Formats values for people. Unknown values are a dash, never zero. */
import pc from "picocolors";
import { countText, isBlocked, unknownChecksText, unknownsText } from "@trunkline/model";
import type {
  Accuracy,
  CheaperTime,
  CheckResult,
  MoveReport,
  NetworkReport,
  Prediction,
  Range,
  Severity,
  Unknown,
} from "@trunkline/model";

export const ms = (value: number | undefined): string => (value === undefined ? "–" : `${Math.round(value)} ms`);

export function roughly(valueMs: number): string {
  if (valueMs < 10_000) return ms(valueMs);
  return valueMs < 120_000 ? `${Math.round(valueMs / 1_000)} s` : `${Math.round(valueMs / 60_000)} min`;
}

export function mib(bytes: number | undefined): string {
  return bytes === undefined ? "–" : `${(bytes / 1024 / 1024).toFixed(1)} MiB`;
}

export function ago(at: string | number | null | undefined, now: string): string {
  if (typeof at !== "string") return "–";
  const seconds = Math.max(0, Math.round((Date.parse(now) - Date.parse(at)) / 1000));
  if (seconds < 60) return `${seconds} s ago`;
  if (seconds < 3600) return `${Math.round(seconds / 60)} min ago`;
  return `${Math.round(seconds / 3600)} h ago`;
}

export function mbit(bps: number | undefined): string {
  return bps === undefined ? "–" : `${Math.round(bps / 1e6)} Mbit/s`;
}

const marks: Readonly<Record<Severity, string>> = {
  pass: pc.green("pass   "),
  warn: pc.yellow("warn   "),
  block: pc.red("BLOCK  "),
  unknown: pc.cyan("unknown"),
};

export const predictedLine = (predicted: Prediction): string =>
  `  predicted: ${predictionText(predicted)} (${predicted.basis})`;

export function cheaperLine({ at, totalMs }: CheaperTime): string {
  const time = new Date(at).toTimeString().slice(0, "00:00".length);
  return `  at ${time} the VM is usually quiet, and the migration would take about ${roughly(totalMs)}`;
}

function predictionText({ totalMs, downtimeMs, bytes, converges, ranges }: Prediction): string {
  if (!converges) return "the copy would never finish: the guest changes memory faster than it is sent";
  const between = (range: Range | undefined, text: (value: number) => string): string =>
    range === undefined ? "" : ` (${text(range.low)} to ${text(range.high)})`;
  return [
    `${ms(totalMs)}${between(ranges?.totalMs, ms)} in total`,
    `${ms(downtimeMs)}${between(ranges?.downtimeMs, ms)} of downtime`,
    `${mib(bytes)}${between(ranges?.bytes, mib)}`,
  ].join(", ");
}

export function findingLines({ severity, rule, message, fix }: Omit<CheckResult, "subject">): readonly string[] {
  const line = `  ${marks[severity]}  ${rule.padEnd(18)} ${message}`;
  return fix === undefined || severity === "pass" ? [line] : [line, `${" ".repeat(11)}fix: ${fix}`];
}

export function checkLines(checks: readonly CheckResult[], all: boolean): string {
  const shown = all ? checks : checks.filter((check) => check.severity !== "pass");
  const lines = withoutEchoes(shown).flatMap(findingLines);
  const passed = checks.filter((check) => check.severity === "pass").length;
  const unknowns = isBlocked(checks) ? "" : unknownChecksText(checks);
  const summary = `  ${passed} of ${checks.length} checks pass${unknowns === "" ? "" : `; ${unknowns}`}`;
  return [...lines, ...(all ? [] : [summary])].join("\n");
}

export const unknownLines = (unknowns: readonly Unknown[] = []): readonly string[] =>
  unknowns.map((unknown) => `  ${marks.unknown}  ${unknownsText([unknown])}`);

/** The last line of a dry run that no check blocks. */
export function readyText({
  vm,
  source,
  target,
  checks,
}: Pick<MoveReport, "vm" | "source" | "target" | "checks">): string {
  if (source === target) return `${vm} already runs on ${target}`;
  const unknowns = unknownChecksText(checks, vm);
  return `${vm} can move to ${target}${unknowns === "" ? "" : `, but ${unknowns}`}; nothing was changed`;
}

/** Combines all unknown checks into one line if the target does not respond. */
function withoutEchoes(checks: readonly CheckResult[]): readonly CheckResult[] {
  const silence = checks.find(({ rule, severity }) => rule === "target-reachable" && severity === "block");
  const unasked = checks.filter(({ severity }) => severity === "unknown");
  // Combine the checks only if the target's VMs could not be listed. The rule "target-reachable" also blocks hosts that
  // respond but seem to be the same machine.
  if (silence === undefined || !unasked.some(({ rule }) => rule === "identity-collision")) return checks;
  const message = `${countText(unasked.length, "more check")} could not run, because ${silence.subject} does not answer`;
  const rest = { rule: silence.rule, severity: "unknown", subject: silence.subject, message } as const;
  return [...checks.filter(({ severity }) => severity !== "unknown"), rest];
}

export function reportText(report: MoveReport): string {
  const { measured, predicted } = report;
  const lines = [headline(report)];
  lines.push(...cutOffLines(report));
  if (report.failure !== null) lines.push(`  ${report.failure.message}`);
  if (measured !== null && report.outcome === "completed") {
    const pair = (label: string, was: string, expected: string | undefined): string =>
      `  ${label.padEnd(18)} ${was.padStart(12)}${expected === undefined ? "" : `   predicted ${expected}`}`;
    lines.push(pair("total", ms(measured.moveMs), predicted === null ? undefined : ms(predicted.totalMs)));
    lines.push(pair("downtime", ms(measured.downtimeMs), predicted === null ? undefined : ms(predicted.downtimeMs)));
    if (measured.clientGapMs !== undefined) lines.push(pair("client outage", ms(measured.clientGapMs), undefined));
    lines.push(pair("memory sent", mib(measured.bytesSent), predicted === null ? undefined : mib(predicted.bytes)));
    lines.push(pair("rounds", measured.rounds === undefined ? "–" : String(measured.rounds), undefined));
    if (measured.switchLearnedMs !== undefined)
      lines.push(pair("switches updated", ms(measured.switchLearnedMs), undefined));
  }
  if (report.network !== undefined) lines.push(...networkLines(report.network));
  if (report.evidence.length > 0) lines.push("verification:", checkLines(report.evidence, true));
  if (wasRecorded(report)) lines.push(pc.dim(`  details: trunkline move show ${report.moveId}`));
  return lines.join("\n");
}

export function accuracyText({ moves, total, bytes, downtimeMs, withinRange, endForetold }: Accuracy): string {
  if (moves === 0) return "no finished move has a prediction yet";
  const share = (value: number | null | undefined): string =>
    value === null || value === undefined ? "–" : `${(value * 100).toFixed(1)} %`;
  const line = (label: string, median: string, p90: string): string =>
    `  ${label.padEnd(18)} ${median.padStart(10)} ${p90.padStart(16)}`;
  return [
    `${countText(moves, "finished move")} with a prediction`,
    line("prediction error", "median", "90th percentile"),
    line("total", share(total?.median), share(total?.p90)),
    line("memory sent", share(bytes?.median), share(bytes?.p90)),
    line("downtime", ms(downtimeMs?.median), ms(downtimeMs?.p90)),
    `  within the predicted range: ${share(withinRange)}; correct about whether the copy finishes: ${share(endForetold)}`,
  ].join("\n");
}

function networkLines({ links, flows }: NetworkReport): readonly string[] {
  const linkLines = links.map(({ from, to, predictedBytes, measuredBytes }) => {
    const predicted = `predicted ${mib(predictedBytes ?? undefined)}`;
    return `  ${`${from} > ${to}`.padEnd(18)} ${mib(measuredBytes ?? undefined).padStart(12)}   ${predicted}`;
  });
  const flowLines = flows.map(({ flow, before, after, roundTripDeltaUs, siteCrossingsBefore, siteCrossingsAfter }) => {
    const slower = roundTripDeltaUs === null ? "" : `, ${(roundTripDeltaUs / 1000).toFixed(1)} ms more per round trip`;
    const crossings = `${siteCrossingsBefore} -> ${siteCrossingsAfter} crossings between sites`;
    return `  ${flow}: ${crossings}${slower}\n    before ${before}\n    after  ${after}`;
  });
  return [
    ...(linkLines.length === 0 ? [] : ["memory sent over each link:", ...linkLines]),
    ...(flowLines.length === 0 ? [] : ["traffic that takes another path:", ...flowLines]),
  ];
}

/** The journal contains no refused moves, and no moves of VMs that were already on the target. */
function wasRecorded(report: MoveReport): boolean {
  return report.outcome !== "refused" && !(report.outcome === "completed" && report.measured === null);
}

/**
 * Reports a VM that runs but may be unreachable, with the command that undoes the move. These lines precede all figures.
 */
function cutOffLines({ reached, evidence }: MoveReport): readonly string[] {
  if (reached === null) return [`  ${pc.cyan("it is unknown")} whether the network reaches the VM there`];
  const finding = reached === false ? evidence.find(({ rule }) => rule === "reached") : undefined;
  if (finding === undefined) return [];
  return [`  ${finding.message}`, ...(finding.fix === undefined ? [] : [`  to undo: ${finding.fix}`])];
}

function headline(report: MoveReport): string {
  const isOff = report.guest === "off";
  const where = isOff
    ? "the VM is off"
    : report.runsOn === null
      ? "it is unknown where the VM runs"
      : `the VM runs on ${report.runsOn}`;
  const name = pc.bold(report.vm);
  switch (report.outcome) {
    case "completed":
      if (report.reached === false)
        return `${name} was moved from ${report.source} to ${report.target} and runs there, but ${pc.red("cannot be reached")}`;
      return report.measured === null
        ? `${name} ${isOff ? "is already" : "already runs"} on ${report.runsOn ?? report.target}; nothing to do`
        : `${name} ${pc.green("moved")} from ${report.source} to ${report.target}`;
    case "refused":
      return `${name} was ${pc.yellow("not moved")}: nothing was changed, ${where}`;
    case "failed":
      return `the move of ${name} to ${report.target} ${pc.red("failed")}; ${report.runsOn === null && !isOff ? "the VM runs on neither host" : where}`;
    case "cancelled":
      return `the move of ${name} was cancelled; ${where}`;
    case "unsettled":
      return `the result of the move of ${name} is ${pc.red("unknown")}: ${where}; ${report.source} and ${report.target} must both answer`;
  }
}
