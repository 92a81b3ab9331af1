/**
 * Prints the progress of a move to standard error: as one redrawn line on a terminal, otherwise as plain lines. Copy
 * rounds are included, because a percentage alone jumps back at the start of each round.
 */
import type { CheckResult, MoveReport, Prediction, WaitReason } from "@trunkline/model";
import type { ProgressMessage } from "@trunkline/api";
import { checkLines, mbit, mib, predictedLine, reportText } from "./text.ts";

export interface ProgressOptions {
  readonly stream: NodeJS.WritableStream & { readonly isTTY?: boolean };
  readonly showAllChecks: boolean;
  readonly now: () => number;
}

export interface MovePrinter {
  phase(phase: string, why: string | null): void;
  progress(progress: ProgressMessage["progress"]): void;
  remark(text: string): void;
  waits(reasons: readonly WaitReason[]): void;
  settled(report: MoveReport): void;
  checked(vm: CheckedVm, checks: readonly CheckResult[], predicted: Prediction): void;
  end(): void;
}

export interface CheckedVm {
  readonly vmName: string;
  readonly source: string;
  readonly memoryMiB: number;
}

/** Minimum interval between plain lines, to keep logs short. */
const plainPauseMs = 2_000;

export function progressPrinter({ stream, showAllChecks, now }: ProgressOptions): MovePrinter {
  let isLineOpen = false;
  let lastPlainAt = Number.NEGATIVE_INFINITY;
  let shown = "queued";
  const startedAt = now();

  const clear = (): void => {
    if (isLineOpen) stream.write("\r\u001B[2K");
    isLineOpen = false;
  };
  const line = (text: string): void => {
    clear();
    stream.write(`${text}\n`);
  };
  return {
    phase: (next, why) => {
      const text = why === null ? next : `${next}: ${why}`;
      // The controller polls both hosts twice a second. Print only changes.
      if (text === shown) return;
      shown = text;
      line(`  ${`${((now() - startedAt) / 1000).toFixed(1)} s`.padStart(8)}  ${text}`);
    },
    progress: (progress) => {
      if (!stream.isTTY && now() - lastPlainAt < plainPauseMs) return;
      lastPlainAt = now();
      const text = `            ${progressText(progress)}`;
      if (!stream.isTTY) {
        stream.write(`${text}\n`);
        return;
      }
      clear();
      stream.write(text);
      isLineOpen = true;
    },
    remark: (text) => {
      line(`            ${text}`);
    },
    waits: (reasons) => {
      const text = `waiting: ${reasons.map((reason) => reason.message).join("; ")}`;
      if (reasons.length === 0 || text === shown) return;
      shown = text;
      line(`            ${text}`);
    },
    settled: (report) => {
      line(`finished an interrupted move: ${reportText(report)}`);
    },
    checked: (vm, checks, predicted) => {
      line(`${vm.vmName} on ${vm.source}: ${vm.memoryMiB} MiB`);
      line(checkLines(checks, showAllChecks));
      line(predictedLine(predicted));
    },
    end: clear,
  };
}

function progressText(progress: ProgressMessage["progress"]): string {
  const { memoryRemainingBytes, memoryTotalBytes, round, rateBps, dirtyRateBps } = progress;
  const dirty = dirtyRateBps === undefined || dirtyRateBps === 0 ? "" : `, changed at ${mbit(dirtyRateBps)}`;
  const { disks } = progress;
  if (disks !== undefined && (memoryTotalBytes === 0 || (disks.remainingBytes > 0 && round <= 1)))
    return `disks: ${mib(disks.remainingBytes)} of ${mib(disks.totalBytes)} remain`;
  return `round ${round}: ${mib(memoryRemainingBytes)} of ${mib(memoryTotalBytes)} remain, sent at ${mbit(rateBps)}${dirty}`;
}
