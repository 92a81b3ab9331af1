/**
 * Prints the progress of a migration or disk move to standard error: a bar on a terminal, otherwise a few plain lines.
 * Verbose output adds each phase and the figures of each copy round.
 */
import { isBlocked, noHandoverRemark } from "@trunkline/model";
import type { CheckResult, Prediction, WaitReason } from "@trunkline/model";
import type { ProgressMessage } from "@trunkline/api";
import { ProgressBar, extrapolatedMs, progressText } from "./progress-bar.ts";
import type { Progress } from "./progress-bar.ts";
import { checkLines, phaseText, predictionLines } from "./text.ts";
import { duration, rate, size } from "./units.ts";

type Transfer = ProgressMessage["progress"];

export interface ProgressOptions {
  readonly verbose: boolean;
  readonly bar?: ProgressBar;
  readonly now?: () => number;
}

export interface MovePrinter {
  /** @param detail appears only in verbose output. */
  begin(title: string, detail?: string): void;
  phase(phase: string, why: string | null): void;
  /** @param predictedMs the corrected duration of the whole migration. */
  progress(transfer: Transfer, predictedMs?: number): void;
  remark(text: string): void;
  waits(reasons: readonly WaitReason[]): void;
  checked(checks: readonly CheckResult[], predicted: Prediction): void;
  end(): void;
}

const limits = {
  /** Minimum interval between verbose lines with figures. */
  verbosePauseMs: 2_000,
  /** A pipe gets a line for each quarter, but not sooner than the first interval and not later than the second. */
  shortestPauseMs: 5_000,
  longestPauseMs: 300_000,
} as const;

/** Phases that mean a risk or a problem. They always get a line. */
const unusualPhases: ReadonlySet<string> = new Set(["post-copy", "reconciling", "unsettled"]);

export function progressPrinter(options: ProgressOptions): MovePrinter {
  const { verbose, bar = new ProgressBar(), now = () => performance.now() } = options;
  const startedMs = now();
  const printedTexts = new Set<string>();
  let printed = { quarter: 0, atMs: verbose ? Number.NEGATIVE_INFINITY : startedMs };
  let shown: Progress = { ratio: 0, remainingMs: undefined, activity: "checking" };
  let prediction: Prediction | undefined;

  const show = (change: Partial<Progress>): void => {
    shown = { ...shown, ...change };
    bar.show(shown);
  };
  // The controller polls both hosts twice a second, and may alternate between a remedy and its error.
  const printOnce = (text: string, prefix = ""): void => {
    if (!printedTexts.has(text)) bar.line(`  ${prefix}${text}`);
    printedTexts.add(text);
  };
  return {
    begin: (title, detail) => {
      bar.line(verbose && detail !== undefined ? [title, `  ${detail}`] : title);
      show({});
    },
    phase: (phase, why) => {
      if (phase === "queued") return;
      const activity = phaseText(phase);
      const text = why === null ? activity : `${activity}: ${why}`;
      if (verbose) printOnce(text, `${((now() - startedMs) / 1_000).toFixed(1).padStart(6)} s  `);
      else if (why !== null || unusualPhases.has(phase) || (phase === "copying" && !bar.isVisible)) printOnce(text);
      show({ activity, remainingMs: undefined, ...(phase === "switching" ? { ratio: 1 } : {}) });
    },
    progress: (transfer, predictedMs) => {
      if (prediction !== undefined && predictedMs !== undefined) {
        const { low = 0, high = Infinity } = prediction.ranges?.totalMs ?? {};
        const isOutside = predictedMs < low || predictedMs > high;
        if (isOutside) bar.line(`  corrected: ${duration(predictedMs)} in total, at the speed of this copy`);
        // Without its ranges, the prediction is not corrected aloud again.
        prediction = { ...prediction, totalMs: predictedMs, ...(isOutside && { ranges: undefined }) };
      }
      const ratio = copiedRatio(transfer);
      show({ ratio, remainingMs: remainingMs(transfer, prediction) });
      const [quarter, pauseMs] = [Math.min(3, Math.floor(ratio * 4)), now() - printed.atMs];
      const isQuarterDue = quarter > printed.quarter && pauseMs >= limits.shortestPauseMs;
      const isDue = verbose
        ? pauseMs >= limits.verbosePauseMs
        : !bar.isVisible && (isQuarterDue || pauseMs >= limits.longestPauseMs);
      if (!isDue) return;
      printed = { ...printed, quarter: Math.max(quarter, printed.quarter), atMs: now() };
      bar.line(verbose ? `            ${transferText(transfer)}` : `  copied ${progressText(shown)}`);
    },
    remark: (text) => {
      if (verbose || !text.startsWith(noHandoverRemark)) printOnce(text);
    },
    waits: (reasons) => {
      if (reasons.length === 0) return;
      printOnce(`waiting: ${reasons.map(({ message }) => message).join("; ")}`);
      show({ activity: "waiting" });
    },
    checked: (checks, predicted) => {
      prediction = predicted;
      // The report of a refused migration contains its checks.
      if (isBlocked(checks)) return;
      bar.line([checkLines(checks, verbose), ...predictionLines(predicted, verbose)]);
    },
    end: () => bar.end(),
  };
}

export function copiedRatio({ memoryTotalBytes, memoryRemainingBytes, disks }: Transfer): number {
  const totalBytes = memoryTotalBytes + (disks?.totalBytes ?? 0);
  return totalBytes === 0 ? 0 : 1 - (memoryRemainingBytes + (disks?.remainingBytes ?? 0)) / totalBytes;
}

/**
 * In the first round, the prediction limits the estimate, because QEMU counts unused memory as remaining although it
 * takes no time. Later rounds end only if the guest changes its memory more slowly than it is sent.
 */
function remainingMs(transfer: Transfer, prediction: Prediction | undefined): number | undefined {
  const { elapsedMs, round, rateBps = 0, dirtyRateBps = 0, memoryRemainingBytes, memoryTotalBytes } = transfer;
  if (round > 1 && memoryTotalBytes > 0)
    return rateBps > dirtyRateBps ? (memoryRemainingBytes * 8_000) / (rateBps - dirtyRateBps) : undefined;
  if (prediction?.converges === false) return undefined;
  const measuredMs = extrapolatedMs(copiedRatio(transfer), elapsedMs);
  const predictedMs = (prediction?.totalMs ?? 0) - elapsedMs;
  if (predictedMs <= 0) return measuredMs;
  // If unused memory came first, the pace so far is far too high.
  const atRateMs = rateBps > 0 ? (memoryRemainingBytes * 8_000) / rateBps : 0;
  return Math.min(predictedMs, Math.max(atRateMs, measuredMs ?? predictedMs));
}

function transferText(transfer: Transfer): string {
  const { memoryRemainingBytes, memoryTotalBytes, round, rateBps, dirtyRateBps = 0, disks } = transfer;
  if (disks !== undefined && (memoryTotalBytes === 0 || (disks.remainingBytes > 0 && round <= 1)))
    return `disks: ${size(disks.remainingBytes)} of ${size(disks.totalBytes)} remain`;
  if (memoryTotalBytes === 0) return "the copy is starting";
  return [
    `round ${round}: ${size(memoryRemainingBytes)} of ${size(memoryTotalBytes)} remain`,
    ...(rateBps === undefined ? [] : [`sent at ${rate(rateBps)}`]),
    ...(dirtyRateBps === 0 ? [] : [`changed at ${rate(dirtyRateBps)}`]),
  ].join(", ");
}
