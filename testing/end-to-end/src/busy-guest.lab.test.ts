/** A guest that is idle during the checks, and writes faster than its memory is sent after the copy has begun. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { expectRunsOnceOn } from "./testing/faults.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `bg${process.pid}`;
const vm = "vm1";
const buffer = { bufferMiB: 32, workingSetMiB: 16 };

describe.skipIf(!isRoot)("a guest that becomes busy during its migration", () => {
  const state = mkdtempSync(join(tmpdir(), "tl-busy-"));

  beforeAll(async () => {
    await labUp({ name, topology: "two-hosts" });
  });

  afterAll(async () => {
    await labDown({ name });
    rmSync(state, { recursive: true });
  });

  test("is slowed down until the migration completes", async () => {
    const lab = openLab(name);
    await lab.loadGuest(vm, { ...buffer, rateMiBps: 0 });
    // 7 MiB/s for memory: the first round takes some fifteen seconds.
    const words = ["migrate", vm, "--to", "h2", "--json", "--lab", name, "--state", state, "--rate", "60M"];
    const command = new RunningCommand(words);
    await command.says(/copying/);
    await lab.loadGuest(vm, { ...buffer, rateMiBps: 24 });
    const report = (await command.ended).json as MoveReport;
    expect(report).toMatchObject({ outcome: "completed", runsOn: "h2", predicted: { verdict: "converges" } });
    expect(report.checks.find(({ rule }) => rule === "convergence")).toMatchObject({ severity: "pass" });
    // Several rounds pass before the guest is slow enough.
    expect(report.measured?.rounds).toBeGreaterThan(5);
    await expectRunsOnceOn(lab, "h2", vm);
  });
});
