import { expect, it } from "vitest";
import { noHandoverRemark } from "@trunkline/model";
import { noPrediction } from "@trunkline/scheduler";
import { ProgressBar } from "./progress-bar.ts";
import { progressPrinter } from "./progress.ts";

const gibibyte = 2 ** 30;

function printerFor({ isTTY = false, verbose = false }) {
  let [text, nowMs] = ["", 0];
  const bar = new ProgressBar({ isTTY, columns: 60, write: (more) => (text += more) }, "xterm");
  const printer = progressPrinter({ verbose, bar, now: () => nowMs });
  /** Copies 100 GiB in 100 s, up to this second. */
  const copyUntil = (end: number): void => {
    for (let second = 0; second <= end; second += 1) {
      nowMs = second * 1_000;
      const [memorySentBytes, memoryRemainingBytes] = [second * gibibyte, (100 - second) * gibibyte];
      printer.progress({
        elapsedMs: nowMs,
        memoryTotalBytes: 100 * gibibyte,
        memorySentBytes,
        memoryRemainingBytes,
        round: 1,
      });
    }
  };
  return { printer, copyUntil, text: () => text };
}

it("a pipe gets a few plain lines", () => {
  const { printer, copyUntil, text } = printerFor({});
  printer.phase("preparing", null);
  printer.phase("copying", null);
  copyUntil(100);
  for (const phase of ["switching", "announcing", "completed"]) printer.phase(phase, null);
  printer.end();
  expect(text()).toBe("  copying\n  copied 25 %, 75 s left\n  copied 50 %, 50 s left\n  copied 75 %, 25 s left\n");
});

it("a terminal gets one bar with the remaining time, which fits its width and disappears at the end", () => {
  const { printer, copyUntil, text } = printerFor({ isTTY: true });
  printer.phase("copying", null);
  copyUntil(50);
  expect(text()).not.toContain("\n");
  expect(text().split("\r").at(-1)).toBe("  ███████░░░░░░░░  50 %, 50 s left  copying\u001B[K");
  printer.end();
  expect(text().split("\r").at(-1)).toBe("\u001B[K");
});

it("unused memory at the start does not shorten the remaining time", () => {
  const { printer, text } = printerFor({ isTTY: true });
  printer.checked([], { ...noPrediction, totalMs: 70_000, converges: true });
  const memory = { memoryTotalBytes: 100, memoryRemainingBytes: 60, memorySentBytes: 2 };
  printer.progress({ ...memory, elapsedMs: 2_000, round: 1, rateBps: 8 });
  expect(text()).toContain("40 %, 60 s left");
});

it("no remaining time is promised while the guest changes memory faster than it is sent", () => {
  const { printer, text } = printerFor({ isTTY: true });
  const memory = { memoryTotalBytes: 100, memoryRemainingBytes: 20, memorySentBytes: 400 };
  printer.progress({ ...memory, elapsedMs: 9_000, round: 4, rateBps: 10, dirtyRateBps: 20 });
  expect(text()).toContain("80 %");
  expect(text()).not.toContain("left");
});

it("verbose output contains the rounds", () => {
  const { copyUntil, text } = printerFor({ verbose: true });
  copyUntil(2);
  expect(text()).toContain("round 1: 98 GiB of 100 GiB remain\n");
});

it("the progress of an unsettled migration prints each reason once, however often the hosts are queried", () => {
  const { printer, text } = printerFor({});
  for (let times = 0; times < 3; times += 1) printer.phase("reconciling", "the source does not answer");
  printer.phase("reconciling", "the target does not answer");
  expect(text().match(/source does not answer/g)).toHaveLength(1);
  expect(text().match(/target does not answer/g)).toHaveLength(1);
});

it.each([false, true])("hosts that cannot forward frames are mentioned only in verbose output: %s", (verbose) => {
  const { printer, text } = printerFor({ verbose });
  printer.remark(`${noHandoverRemark}: no Open vSwitch`);
  printer.remark("ann cancels the migration");
  expect([text().includes("no Open vSwitch"), text().includes("ann cancels")]).toEqual([verbose, true]);
});
