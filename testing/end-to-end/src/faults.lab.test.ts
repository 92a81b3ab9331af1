/**
 * Kills or stops the participants of migrations on real hosts. After each fault the VM runs exactly once, no record is
 * lost, and the next command reports the real state and settles the migration. The rows are those of
 * docs/contributors/state-machine.md.
 *
 * To kill the command between two calls, a test stops the command (SIGSTOP) as soon as libvirt reports that the guest was
 * suspended or resumed. Running calls then complete, and the test kills the command.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import type { JournalMove } from "@trunkline/ports";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import type { Ended } from "./testing/command.fixture.ts";
import {
  expectRunsOnceOn,
  hasSentAll,
  letCopyEnd,
  runningCopies,
  setTrap,
  stateOn,
  until,
  clientProcesses,
} from "./testing/faults.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `f${process.pid}`;
const vm = "vm1";
/**
 * Slower than the guest writes, so the fault occurs before the copy ends. The automatic mode refuses this rate on fast
 * processors, where the guest is so idle that throttling hardly slows it down.
 */
const slowRate = ["--rate", "20M", "--mode", "precopy"];
/** Output of virsh for VIR_DOMAIN_PAUSED_MIGRATION. */
const pausedForTheSwitch = "paused (migrating)";
const copyIsUnderWay = /round [1-9]/;
/** A compressed copy would outrun the guest, and then end although its switch-over is held back. */
const heldCopy = ["--rate", "100M", "--mode", "precopy", "--max-downtime", "2s", "--transport", "plain"];
const switchOverIsHeld = /round (?:[4-9]|\d\d)/;

describe.skipIf(!isRoot)("a migration with a fault", () => {
  const state = mkdtempSync(join(tmpdir(), "tl-faults-"));
  let lab: Lab;
  let [source, target] = ["h1", "h2"];

  beforeAll(async () => {
    await labUp({ name, topology: "two-hosts" });
    lab = openLab(name);
  });

  afterAll(async () => {
    await labDown({ name });
    rmSync(state, { recursive: true });
  });

  beforeEach(async () => {
    for (const { node } of lab.plan.hosts) await lab.startLibvirtd(node.name);
    const { vms } = await lab.status();
    [source, target] = vms.find((known) => known.name === vm)?.host === "h2" ? ["h2", "h1"] : ["h1", "h2"];
  });

  const trunkline = (...args: readonly string[]) =>
    new RunningCommand([...args, "--json", "--lab", name, "--state", state]);
  const migrate = (...args: readonly string[]) => trunkline("migrate", vm, "--to", target, "--verbose", ...args);

  async function newestMove(): Promise<JournalMove> {
    const { json } = await trunkline("move", "list").ended;
    const [newest] = (json as { moves: readonly JournalMove[] }).moves;
    if (newest === undefined) throw new Error("the journal is empty");
    return newest;
  }

  async function shown({ request }: JournalMove): Promise<JournalMove> {
    return (await trunkline("move", "show", request.id).ended).json as JournalMove;
  }

  /** Runs the next command, which reports the result of the interrupted migration and migrates the VM. */
  async function moveAfter(broken: JournalMove): Promise<void> {
    const next = await migrate().ended;
    expect(next.stderr).toContain(`the migration ${broken.request.id} of ${vm} was interrupted`);
    expect(next).toMatchObject({ exitCode: 0, json: { outcome: "completed", source, runsOn: target } });
    await expectRunsOnceOn(lab, target, vm);
  }

  /** Runs the next command if the VM is already on the target. The command only reports this. */
  async function expectAlreadyOnTarget(broken: JournalMove): Promise<void> {
    const next = await migrate().ended;
    expect(next.stderr).toContain(`the migration ${broken.request.id} of ${vm} was interrupted`);
    expect(next).toMatchObject({ exitCode: 0, json: { outcome: "completed", source: target, runsOn: target } });
    expect(await shown(broken)).toMatchObject({ state: { phase: "completed" }, report: { runsOn: target } });
    await expectRunsOnceOn(lab, target, vm);
  }

  async function killedAfterPerform(before?: () => Promise<void>): Promise<JournalMove> {
    const held: { command?: RunningCommand } = {};
    const trap = await setTrap(lab, source, "suspended", () => held.command?.signal("SIGSTOP"));
    // The limit gives the test time before the guard acts.
    held.command = migrate("--max-downtime", "20s");
    await trap.sprung;
    await until(async () => await hasSentAll(lab, source, vm));
    await before?.();
    await held.command.killed();
    await trap.disarm();
    await until(async () => (await stateOn(lab, target, vm)) === "none");
    return await newestMove();
  }

  async function withoutStorageOnTarget(work: () => Promise<void>): Promise<void> {
    const database = lab.plan.bridges.find(({ node }) => node.name === "sw1")?.databaseSocket;
    const allow = (vlans: string): void =>
      void execFileSync("ovs-vsctl", [`--db=unix:${database}`, "set", "port", `p-${target}`, `trunks=${vlans}`]);
    allow("5,10,20");
    try {
      await work();
    } finally {
      allow("5,10,20,30");
    }
  }

  const reportIn = ({ json }: Ended): MoveReport => json as MoveReport;

  const kill = (pid: number | undefined): void => {
    if (pid !== undefined) process.kill(pid, "SIGKILL");
  };

  test("is refused while another one runs, and an interrupt cancels the running one", async () => {
    const running = migrate(...slowRate);
    await running.says(copyIsUnderWay);
    const second = await migrate().ended;
    expect(second).toMatchObject({ exitCode: 1, json: { error: { code: "store.locked" } } });
    expect((second.json as { error: { message: string } }).error.message).toContain(`process ${running.pid} `);
    running.signal("SIGINT");
    const ended = await running.ended;
    expect(ended).toMatchObject({ exitCode: 1, json: { outcome: "cancelled", runsOn: source } });
    expect(await newestMove()).toMatchObject({ state: { phase: "cancelled" } });
    await expectRunsOnceOn(lab, source, vm);
  });

  test("row 30: the command is killed during the copy", async () => {
    const command = migrate(...slowRate);
    await command.says(copyIsUnderWay);
    await command.killed();
    await until(async () => (await stateOn(lab, target, vm)) === "none");
    const broken = await newestMove();
    await moveAfter(broken);
    expect(await shown(broken)).toMatchObject({ state: { phase: "failed" }, report: { runsOn: source } });
    expect(await clientProcesses(lab)).toEqual([]);
  });

  test("row 31: the command is killed after Perform, and the guard resumes the guest", async () => {
    const broken = await killedAfterPerform();
    await until(async () => (await stateOn(lab, source, vm)).startsWith("running"));
    await moveAfter(broken);
    expect(await shown(broken)).toMatchObject({ state: { phase: "failed", runsOn: "source" } });
  });

  test("row 31: if the guard is killed too, each command names the paused guest", async () => {
    const broken = await killedAfterPerform(async () => (await lab.programPids(source, vm, "guard")).forEach(kill));
    expect(await stateOn(lab, source, vm)).toBe(pausedForTheSwitch);
    for (const words of [["status"], ["vm", "list"]])
      expect((await trunkline(...words).ended).stderr).toMatch(
        new RegExp(`${vm} is paused on ${source} .*trunkline migrate ${vm} --to ${target}`),
      );
    await moveAfter(broken);
    expect(await shown(broken)).toMatchObject({ state: { phase: "failed", runsOn: "source" } });
  });

  test("row 32: the command is killed after Finish, before Confirm", async () => {
    const held: { command?: RunningCommand } = {};
    const trap = await setTrap(lab, target, "resumed", () => held.command?.signal("SIGSTOP"));
    held.command = migrate();
    await trap.sprung;
    await until(async () => (await stateOn(lab, target, vm)) === "running (migrated)");
    await held.command.killed();
    await trap.disarm();
    await until(async () => (await stateOn(lab, source, vm)) === pausedForTheSwitch);
    expect(await runningCopies(lab, vm)).toEqual([target]);
    await expectAlreadyOnTarget(await newestMove());
  });

  test("row 2: the target's QEMU is killed during the copy", async () => {
    const command = migrate(...slowRate);
    await command.says(copyIsUnderWay);
    (await lab.qemuPids(target, vm)).forEach(kill);
    const ended = await command.ended;
    expect(ended).toMatchObject({ exitCode: 1, json: { outcome: "failed", runsOn: source } });
    await expectRunsOnceOn(lab, source, vm);
  });

  test("the target's QEMU hangs during the copy, which is cancelled after two minutes", async () => {
    const command = migrate(...slowRate);
    await command.says(copyIsUnderWay);
    for (const pid of await lab.qemuPids(target, vm)) process.kill(pid, "SIGSTOP");
    const ended = await command.ended;
    expect(ended.stderr).toContain(`${target} receives no more data`);
    console.info(reportIn(ended).measured?.phases);
    const failure = { code: "move.stalled" };
    expect(ended).toMatchObject({ exitCode: 1, json: { outcome: "cancelled", runsOn: source, failure } });
    await expectRunsOnceOn(lab, source, vm);
  });

  test("the target's QEMU hangs during the last pass, and the guest continues on the source", async () => {
    // With this limit, the last pass has more data than the buffers of the connection hold.
    const command = migrate("--rate", "100M", "--mode", "precopy", "--max-downtime", "5s");
    await command.says(copyIsUnderWay);
    const pids = await lab.qemuPids(target, vm);
    const trap = await setTrap(lab, source, "suspended", () => pids.forEach((pid) => process.kill(pid, "SIGSTOP")));
    const ended = await command.ended;
    await trap.disarm();
    console.info(reportIn(ended).measured?.phases);
    expect(ended.json).toMatchObject({ outcome: "failed", runsOn: source, failure: { code: "move.pause-limit" } });
    await expectRunsOnceOn(lab, source, vm);
  });

  test.each(["for good", "for a while"])("the target loses its storage %s during the copy", async (howLong) => {
    const command = migrate(...heldCopy);
    await command.says(copyIsUnderWay);
    await withoutStorageOnTarget(async () => {
      await (howLong === "for good" ? command.ended : command.says(switchOverIsHeld));
      expect(await stateOn(lab, source, vm)).toMatch(/^running/);
    });
    const { outcome, failure } = reportIn(await command.ended);
    expect(failure?.code ?? outcome).toBe(howLong === "for good" ? "move.storage-lost" : "completed");
    await expectRunsOnceOn(lab, howLong === "for good" ? source : target, vm);
  });

  test("the copy ends while the target has no storage, and the guest continues on the source", async () => {
    const onPause = vi.fn<() => void>();
    const trap = await setTrap(lab, source, "suspended", onPause);
    const command = migrate(...heldCopy);
    await command.says(copyIsUnderWay);
    await withoutStorageOnTarget(async () => {
      await command.says(switchOverIsHeld);
      await letCopyEnd(lab, source, vm);
      await command.ended;
    });
    await trap.disarm();
    const { runsOn, failure } = reportIn(await command.ended);
    expect(onPause).toHaveBeenCalled();
    // The guard acts first if no test of the storage has failed yet.
    expect(["move.storage-lost", "move.pause-limit"]).toContain(failure?.code);
    expect(runsOn).toBe(source);
    await expectRunsOnceOn(lab, source, vm);
  });

  test("row 4: the target's libvirtd is killed during the copy", async () => {
    const command = migrate(...slowRate);
    await command.says(copyIsUnderWay);
    await lab.killLibvirtd(target);
    const ended = await command.ended;
    expect(ended).toMatchObject({ exitCode: 1, json: { outcome: "failed", runsOn: source } });
    const whileSilent = await migrate().ended;
    expect(whileSilent).toMatchObject({ exitCode: 1, json: { outcome: "refused", runsOn: source } });
    expect(reportIn(whileSilent).checks.filter(({ severity }) => severity === "block")).not.toEqual([]);
    expect(await runningCopies(lab, vm)).toEqual([source]);
    await lab.startLibvirtd(target);
    await expectRunsOnceOn(lab, source, vm);
  });

  test("row 3: the source's libvirtd is killed during the copy, and starts again", async () => {
    const command = migrate(...slowRate);
    await command.says(copyIsUnderWay);
    await lab.killLibvirtd(source);
    await command.says(/the source does not answer/);
    expect(await runningCopies(lab, vm)).toEqual([source]);
    await lab.startLibvirtd(source);
    const ended = await command.ended;
    expect(ended).toMatchObject({ exitCode: 1, json: { outcome: "failed", runsOn: source } });
    await expectRunsOnceOn(lab, source, vm);
  });

  test("row 33: the target's libvirtd is killed when the guest resumes, and does not start again", async () => {
    const trap = await setTrap(lab, target, "resumed", () => kill(lab.libvirtdPid(target)));
    const ended = await migrate().ended;
    await trap.disarm();
    expect(ended).toMatchObject({ exitCode: 1, json: { outcome: "unsettled", runsOn: null } });
    expect(reportIn(ended).failure?.message).toMatch(/the target does not answer/);
    const broken = await newestMove();
    // If Finish had answered before the kill, the source has no copy.
    const left = await stateOn(lab, source, vm);
    expect([pausedForTheSwitch, "none"]).toContain(left);
    // The next command cannot determine the state either, and changes nothing.
    const again = await migrate().ended;
    expect(again).toMatchObject({ exitCode: 1, json: { error: { code: "move.unsettled" } } });
    expect(await stateOn(lab, source, vm)).toBe(left);
    expect(await stateOn(lab, target, vm)).toBe("silent");
    expect(await runningCopies(lab, vm)).toEqual([target]);
    await lab.startLibvirtd(target);
    await expectAlreadyOnTarget(broken);
    // Two commands wait for a silent host until their timeouts.
  }, 300_000);

  test("row 33: the target's libvirtd is killed when the guest resumes, and starts again while the command waits", async () => {
    const trap = await setTrap(lab, target, "resumed", () => kill(lab.libvirtdPid(target)));
    const command = migrate();
    await command.says(/the target does not answer/);
    await trap.disarm();
    await lab.startLibvirtd(target);
    const ended = await command.ended;
    expect(ended).toMatchObject({ exitCode: 0, json: { outcome: "completed", runsOn: target } });
    await expectRunsOnceOn(lab, target, vm);
  });
});
