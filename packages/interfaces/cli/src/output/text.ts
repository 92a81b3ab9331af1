/** Texts of checks, predictions and reports of migrations. */
import {
  commandLine,
  countText,
  encryptionText,
  isBlocked,
  transportText,
  unknownChecksText,
  unknownsText,
} from "@trunkline/model";
import type {
  Accuracy,
  CheaperTime,
  CheckOutcome,
  CheckResult,
  MoveReport,
  NetworkReport,
  Prediction,
  Range,
  Severity,
  Unknown,
} from "@trunkline/model";
import { duration, factLines, percent, roughly, size } from "./units.ts";
import { networkFactLines, networkWarningLines } from "./traffic-text.ts";
import { colours } from "./colours.ts";
import type { Lines } from "./lines.ts";

const marks: Readonly<Record<Severity, string>> = {
  pass: colours.green("pass   "),
  warn: colours.yellow("warn   "),
  block: colours.red("BLOCK  "),
  unknown: colours.cyan("unknown"),
};

/** Phases of migrations and disk moves, in the words of the web pages. */
const phaseTexts: Readonly<Record<string, string>> = {
  switching: "switching over",
  announcing: "verifying",
  proving: "verifying",
  cleaning: "cleaning up",
  reconciling: "recovering",
};

export const phaseText = (phase: string): string => phaseTexts[phase] ?? phase;

export function predictionLines(predicted: Prediction, verbose: boolean): readonly string[] {
  const { totalMs, downtimeMs, bytes, converges, ranges, basis } = predicted;
  const basisLines = verbose ? factLines([["Based on", basis]]) : [];
  if (!converges)
    return ["  predicted: the copy would never finish: the guest changes memory faster than it is sent", ...basisLines];
  const spread = ranges === undefined ? "" : ` (${duration(ranges.totalMs.low)} to ${duration(ranges.totalMs.high)})`;
  if (!verbose) return [`  predicted: ${duration(totalMs)} in total${spread}, ${duration(downtimeMs)} of downtime`];
  const text = (value: number, range: Range | undefined, format: (value: number) => string): string =>
    `${format(value)} predicted${range === undefined ? "" : `, from ${format(range.low)} to ${format(range.high)}`}`;
  return [
    ...factLines([
      ["Duration", text(totalMs, ranges?.totalMs, duration)],
      ["Downtime", text(downtimeMs, ranges?.downtimeMs, duration)],
      ["Memory sent", text(bytes, ranges?.bytes, size)],
    ]),
    ...basisLines,
  ];
}

export function cheaperLine({ at, totalMs }: CheaperTime): string {
  const time = new Date(at).toTimeString().slice(0, "00:00".length);
  return `  at ${time} the VM is usually quiet, and the migration would take about ${roughly(totalMs)}`;
}

type Finding = CheckOutcome & { readonly rule: string };

const usualRuleWidth = 17;

export const findingLines = (finding: Finding): readonly string[] => alignedLines(finding, usualRuleWidth);

function alignedLines({ severity, rule, message, fix }: Finding, ruleWidth: number): readonly string[] {
  const line = `  ${marks[severity]}  ${rule.padEnd(ruleWidth)}  ${message}`;
  return fix === undefined || severity === "pass" ? [line] : [line, `${" ".repeat(11)}fix: ${fix}`];
}

/** A warning needs no action, and its fix may be long and have side effects. */
export const withoutFix = (check: CheckResult): CheckResult =>
  check.severity === "warn" ? { ...check, fix: undefined } : check;

/** Lists blocking checks first, unless all checks are listed. */
export function checkLines(checks: readonly CheckResult[], all: boolean): Lines {
  const of = (severity: Severity): readonly CheckResult[] => checks.filter((check) => check.severity === severity);
  const shown = all ? checks : [...of("block"), ...of("warn").map(withoutFix), ...of("unknown")];
  const ruleWidth = Math.max(usualRuleWidth, ...shown.map(({ rule }) => rule.length));
  const lines = withoutEchoes(shown).flatMap((check) => alignedLines(check, ruleWidth));
  const unknowns = isBlocked(checks) ? "" : unknownChecksText(checks);
  const summary = `  ${of("pass").length} of ${checks.length} checks pass${unknowns === "" ? "" : `; ${unknowns}`}`;
  const more = of("warn").some(({ fix }) => fix !== undefined) ? ["  --verbose shows how to avoid the warnings"] : [];
  const limited = new Set(
    checks.flatMap(({ subject, restsOn }) => (restsOn === undefined ? [] : [`  ${subject}: ${restsOn}`])),
  );
  return [...lines, ...(all ? [] : [summary, ...limited, ...more])];
}

export const unknownLines = (unknowns: readonly Unknown[] = []): readonly string[] =>
  unknowns.map((unknown) => `  ${marks.unknown}  ${unknownsText([unknown])}`);

/** The first line of a dry run that no check blocks. */
export function readyText({
  vm,
  source,
  target,
  checks,
}: Pick<MoveReport, "vm" | "source" | "target" | "checks">): string {
  if (source === target) return `${vm} already runs on ${target}`;
  const unknowns = unknownChecksText(checks, vm);
  return `${vm} can migrate to ${target}${unknowns === "" ? "" : `, but ${unknowns}`}; nothing was changed`;
}

/** Combines all unknown checks into one line if the target does not respond. */
function withoutEchoes(checks: readonly CheckResult[]): readonly CheckResult[] {
  const silence = checks.find(({ rule, severity }) => rule === "target-reachable" && severity === "block");
  const unasked = checks.filter(({ severity }) => severity === "unknown");
  // Combine the checks only if the target's VMs could not be listed. The rule "target-reachable" also blocks hosts that
  // respond but seem to be the same machine.
  if (silence === undefined || !unasked.some(({ rule }) => rule === "identity-collision")) return checks;
  const message = `${countText(unasked.length, "more check")} could not run, because ${silence.subject} is unreachable`;
  const rest = { rule: silence.rule, severity: "unknown", subject: silence.subject, message } as const;
  return [...checks.filter(({ severity }) => severity !== "unknown"), rest];
}

/** Begins with the result. A refused migration continues with the checks that block it. */
export function reportText(report: MoveReport, verbose = false): Lines {
  const { failure, outcome, checks, network, evidence } = report;
  const isRefused = outcome === "refused" && isBlocked(checks);
  return [
    headline(report),
    ...cutOffLines(report),
    ...(isRefused ? [checkLines(checks, false)] : failure === null ? [] : [`  ${failure.message}`]),
    ...figureLines(report, verbose),
    ...(isRefused || (outcome === "completed" && verbose) ? networkFactLines(report, verbose) : []),
    ...(outcome === "completed" && !verbose ? networkWarningLines(report) : []),
    ...(verbose && network !== undefined ? networkLines(network) : []),
    ...(evidence.length === 0 ? [] : verificationLines(report, verbose)),
    ...(!verbose && wasRecorded(report)
      ? [colours.dim(`  details: ${commandLine`trunkline migration show ${shortId(report.moveId)}`}`)]
      : []),
  ];
}

/** Commands accept the beginning of an ID. */
export const shortId = (id: string): string => id.slice(0, 8);

/** A client's outage is shown without `--verbose` if it exceeds the downtime by this. */
const noticedOutageMs = 500;

function figureLines({ measured, predicted, outcome }: MoveReport, verbose: boolean): readonly string[] {
  if (measured === null || outcome !== "completed") return [];
  const { moveMs, downtimeMs, clientGapMs, bytesSent, rounds, switchLearnedMs } = measured;
  const text = (format: (value: number) => string, value?: number, expected?: number): string | undefined =>
    value === undefined
      ? undefined
      : `${format(value)}${expected === undefined ? "" : ` (predicted ${format(expected)})`}`;
  const { framesHandedOver, packetsLost = 0, savedByCompressionMs } = measured;
  const isOutageLong = (clientGapMs ?? 0) > (downtimeMs ?? 0) + noticedOutageMs;
  const details = [
    [
      "Handed over",
      framesHandedOver ? `${countText(framesHandedOver, "frame")} that arrived during the pause` : undefined,
    ],
    ["Compression", text((ms) => `${ms < 0 ? "cost" : "saved"} about ${duration(Math.abs(ms))}`, savedByCompressionMs)],
    ["Memory sent", text(size, bytesSent, predicted?.bytes)],
    ["Transport", predicted?.transport && transportText(predicted.transport)],
    ["Rounds", text(String, rounds)],
    ["Switches updated", text(duration, switchLearnedMs)],
  ] as const;
  return factLines([
    ["Duration", text(duration, moveMs, predicted?.totalMs)],
    ["Downtime", text(duration, downtimeMs, predicted?.downtimeMs)],
    ["Sent", measured.encryption && encryptionText[measured.encryption]],
    ["Client outage", verbose || isOutageLong ? text(duration, clientGapMs) : undefined],
    ["Lost packets", verbose || packetsLost > 0 ? text(String, measured.packetsLost) : undefined],
    ...(verbose ? details : []),
  ]);
}

function verificationLines({ evidence, reached }: MoveReport, verbose: boolean): readonly Lines[] {
  if (verbose) return ["verification:", checkLines(evidence, true)];
  const passed = evidence.filter(({ severity }) => severity === "pass").length;
  // The lines below the headline already say whether the VM is reached.
  const others = evidence.filter(
    ({ severity, rule }) => severity !== "pass" && !(rule === "reached" && (reached === false || reached === null)),
  );
  return [
    ...factLines([["Verification", `${passed} of ${evidence.length} checks pass`]]),
    ...others.flatMap(findingLines),
  ];
}

export function accuracyText({ moves, total, bytes, downtimeMs, withinRange, endForetold }: Accuracy): Lines {
  if (moves === 0) return "no finished migration has a prediction yet";
  const share = (value: number | null | undefined): string =>
    value === null || value === undefined ? "–" : `${(value * 100).toFixed(1)} %`;
  const line = (label: string, median: string, p90: string): string =>
    `  ${label.padEnd(18)} ${median.padStart(10)} ${p90.padStart(16)}`;
  return [
    `${countText(moves, "finished migration")} with a prediction`,
    line("prediction error", "median", "90th percentile"),
    line("total", share(total?.median), share(total?.p90)),
    line("memory sent", share(bytes?.median), share(bytes?.p90)),
    line("downtime", duration(downtimeMs?.median), duration(downtimeMs?.p90)),
    `  within the predicted range: ${percent(withinRange)}`,
    `  correct about whether the copy finishes: ${percent(endForetold)}`,
  ];
}

function networkLines({ links, flows }: NetworkReport): readonly Lines[] {
  const linkLines = links.map(({ from, to, predictedBytes, measuredBytes }) => {
    const predicted = `predicted ${size(predictedBytes)}`;
    return `  ${`${from} > ${to}`.padEnd(18)} ${size(measuredBytes).padStart(12)}   ${predicted}`;
  });
  const flowLines = flows.map(({ flow, before, after, roundTripDeltaUs, siteCrossingsBefore, siteCrossingsAfter }) => {
    const slower = roundTripDeltaUs === null ? "" : `, ${(roundTripDeltaUs / 1000).toFixed(1)} ms more per round trip`;
    const crossings = `${siteCrossingsBefore} -> ${siteCrossingsAfter} crossings between sites`;
    return [`  ${flow}: ${crossings}${slower}`, `    before ${before}`, `    after  ${after}`];
  });
  return [
    ...(linkLines.length === 0 ? [] : ["memory sent over each link:", ...linkLines]),
    ...(flowLines.length === 0 ? [] : ["traffic that takes another path:", ...flowLines]),
  ];
}

/** The journal contains no refused migrations, and none of VMs that were already on the target. */
function wasRecorded(report: MoveReport): boolean {
  return report.outcome !== "refused" && !(report.outcome === "completed" && report.measured === null);
}

/**
 * Reports a VM that runs but may be unreachable, with the command that undoes the migration. These lines precede all figures.
 */
function cutOffLines({ reached, evidence }: MoveReport): readonly string[] {
  const finding = evidence.find(({ rule }) => rule === "reached");
  if (reached === null) {
    const unknown = `  ${colours.cyan("it is unknown")} whether the network reaches the VM there`;
    return [[unknown, ...(finding === undefined ? [] : [finding.message])].join(": ")];
  }
  if (reached !== false || finding === undefined) return [];
  return [`  ${finding.message}`, ...(finding.fix === undefined ? [] : [`  to undo: ${finding.fix}`])];
}

function headline(report: MoveReport): string {
  const isOff = report.guest === "off";
  const where = isOff
    ? "the VM is off"
    : report.runsOn === null
      ? "it is unknown where the VM runs"
      : `the VM runs on ${report.runsOn}`;
  const name = colours.bold(report.vm);
  switch (report.outcome) {
    case "completed":
      if (report.reached === false)
        return `${name} was migrated from ${report.source} to ${report.target} and runs there, but ${colours.red("cannot be reached")}`;
      return report.measured === null
        ? `${name} ${isOff ? "is already" : "already runs"} on ${report.runsOn ?? report.target}; nothing to do`
        : `${name} ${colours.green("migrated")} from ${report.source} to ${report.target}`;
    case "refused":
      // A refusal without a host has its reason below, for example that the VM is off.
      return `${name} was ${colours.yellow("not migrated")}: nothing was changed${isOff || report.runsOn !== null ? `, ${where}` : ""}`;
    case "failed":
      return `the migration of ${name} to ${report.target} ${colours.red("failed")}; ${report.runsOn === null && !isOff ? "the VM runs on neither host" : where}`;
    case "cancelled":
      return `the migration of ${name} was cancelled; ${where}`;
    case "unsettled":
      return `the result of the migration of ${name} is ${colours.red("unknown")}: ${where}; ${report.source} and ${report.target} must both answer`;
  }
}
