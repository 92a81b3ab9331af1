import { expect, it } from "vitest";
import { ProgressBar } from "../output/progress-bar.ts";
import { MigrationListPrinter } from "./migration-list-printer.ts";

function printed(isTTY: boolean): string {
  let [text, nowMs] = ["", 0];
  const bar = new ProgressBar({ isTTY, columns: 100, write: (more) => (text += more) }, "xterm");
  const printer = new MigrationListPrinter({ json: false }, bar, () => nowMs);
  for (const states of [
    ["moving", "waiting"],
    ["moved", "waiting"],
    ["moved", "moving"],
  ]) {
    const vms = states.map((state, at) => ({
      name: `vm${at + 1}`,
      target: "h2",
      state,
      move: null,
      weight: 1 + 2 * at,
    }));
    printer.update(vms, 40_000);
    nowMs += 5_000;
  }
  return text;
}

it("several migrations have one bar on a terminal, weighted by their predicted duration", () => {
  expect(printed(true)).not.toContain("\n");
  expect(printed(true)).toContain("25 %, 30 s left  1 of 2 VMs done, migrating vm2");
});

it("a pipe gets one line for each VM that has ended", () => {
  expect(printed(false)).toBe("  vm1 migrated to h2 (1 of 2)\n");
});
