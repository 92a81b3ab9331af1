/**
 * Post-copy on real hosts: a guest that writes faster than its memory is sent resumes on the target, and the remaining
 * memory follows. Includes interrupted connections and killed commands.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { expectRunsOnceOn, livingGuest, stateOn, until } from "./testing/faults.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `pc${process.pid}`;
const vm = "vm1";
/** Sends about 7 MiB/s, while the guest writes 16 MiB/s to 64 MiB of memory. */
const slowRate = ["--rate", "60M"];
const load = { bufferMiB: 96, workingSetMiB: 64, rateMiBps: 16 };
const postCopyState = "running (post-copy)";

describe.skipIf(!isRoot)("post-copy", () => {
  const state = mkdtempSync(join(tmpdir(), "tl-postcopy-"));
  let lab: Lab;
  let [source, target] = ["h1", "h2"];

  beforeAll(async () => {
    await labUp({ name, topology: "two-hosts" });
    lab = openLab(name);
    await lab.loadGuest(vm, load);
  });

  afterAll(async () => {
    await labDown({ name });
    rmSync(state, { recursive: true });
  });

  beforeEach(async () => {
    const { vms } = await lab.status();
    [source, target] = vms.find((known) => known.name === vm)?.host === "h2" ? ["h2", "h1"] : ["h1", "h2"];
  });

  const migrate = (...args: readonly string[]) =>
    new RunningCommand([
      "migrate",
      vm,
      "--to",
      target,
      "--json",
      "--lab",
      name,
      "--state",
      state,
      ...slowRate,
      ...args,
    ]);

  async function expectMovedWhole(report: MoveReport | undefined): Promise<void> {
    expect(report).toMatchObject({ outcome: "completed", runsOn: target });
    await expectRunsOnceOn(lab, target, vm);
  }

  test("is used by the mode auto if it is allowed and the copy would not converge", async () => {
    const { json } = await migrate("--allow-postcopy").ended;
    const report = json as MoveReport;
    await expectMovedWhole(report);
    expect(report.checks.find(({ rule }) => rule === "convergence")).toMatchObject({ severity: "warn" });
    expect(report.measured?.phases["post-copy"]).toBeGreaterThan(0);
    expect(report.measured).toMatchObject({ tcpSessionSurvived: true, tcpBytesLost: 0 });
  });

  test("completes a migration that its deadline would cancel, if it is allowed", async () => {
    const { json } = await migrate("--mode", "precopy", "--deadline", "8", "--allow-postcopy").ended;
    const report = json as MoveReport;
    await expectMovedWhole(report);
    expect(report.measured?.phases["post-copy"]).toBeGreaterThan(0);
  });

  test("is resumed over a new connection after an interruption", async () => {
    const command = migrate("--mode", "postcopy");
    await until(async () => (await stateOn(lab, target, vm)) === postCopyState);
    // An emulated guest blocks its QEMU forever if the connection breaks before the page of its stack has arrived
    // (docs/contributors/state-machine.md, case 25). After the guest has worked on the target, this page is there.
    await livingGuest(lab, vm);
    await virsh(lab, source, "domjobabort", vm, "--postcopy");
    const { json, stderr } = await command.ended;
    await expectMovedWhole(json as MoveReport);
    expect(stderr).toContain("recovering");
  });

  test("continues if the command is killed, and the next command reports the result", async () => {
    const command = migrate("--mode", "postcopy");
    await until(async () => (await stateOn(lab, target, vm)) === postCopyState);
    await command.killed();
    const next = await migrate().ended;
    expect(next.stderr).toContain("was interrupted in the phase post-copy");
    await expectMovedWhole(next.json as MoveReport);
  });

  test("cannot be cancelled, and the command prints this", async () => {
    const command = migrate("--mode", "postcopy");
    await until(async () => (await stateOn(lab, target, vm)) === postCopyState);
    command.signal("SIGINT");
    const { json, stderr } = await command.ended;
    expect(stderr).toContain("can no longer be cancelled");
    await expectMovedWhole(json as MoveReport);
  });
});
