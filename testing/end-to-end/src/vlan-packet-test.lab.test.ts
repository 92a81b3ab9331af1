/**
 * Removes and adds the VM's VLAN on the switch port of the target in random order, with Open vSwitch and with Linux bridges.
 * Every dry run must report the current state. If the VLAN is removed during a long copy, the VM must stay. After a short
 * one, the report must contain that the VM is unreachable.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { Session } from "./testing/session.fixture.ts";

/** Number of dry runs with and without the VLAN. `TRUNKLINE_TRIES=20` is a long test. */
const tries = Number(process.env["TRUNKLINE_TRIES"] ?? 3);
const triesMs = 60_000 + 2 * tries * 60_000;

interface Make {
  readonly make: string;
  readonly topology: string;
  readonly vm: string;
  readonly target: string;
  /** The switch port of the target. */
  readonly port: readonly [device: string, port: string];
  /** Other VLANs on this port. */
  readonly others: readonly string[];
}

const makes: readonly Make[] = [
  {
    make: "Open vSwitch",
    topology: "two-hosts",
    vm: "vm1",
    target: "h2",
    port: ["sw1", "p-h2"],
    others: ["management", "migration", "storage"],
  },
  { make: "Linux bridges", topology: "linux-hosts", vm: "app1", target: "kvm2", port: ["sw", "kvm2-vm"], others: [] },
];

describe.runIf(process.getuid?.() === 0).each(makes)("with $make", ({ topology, vm, target, port, others }) => {
  const name = `vlan${process.pid}`;
  const folder = mkdtempSync(join(tmpdir(), "tl-vlan-"));
  let lab: Lab;

  beforeAll(async () => {
    await labUp({ name, topology });
    lab = openLab(name);
  });

  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  const carry = async (isCarried: boolean): Promise<void> =>
    await lab.setPortVlans(...port, isCarried ? undefined : others);

  const migrate = (...args: readonly string[]): RunningCommand =>
    new RunningCommand(["migrate", vm, "--to", target, ...args, "--json", "--lab", name, "--state", folder]);

  test(
    "each dry run reports whether the switch port of the target carries the VM's VLAN",
    async () => {
      const turns = Array.from({ length: 2 * tries }, (_, at) => ({ isCarried: at % 2 === 0, order: Math.random() }));
      const results: string[] = [];
      for (const { isCarried } of turns.toSorted((left, right) => left.order - right.order)) {
        await carry(isCarried);
        const { exitCode, json } = await migrate("--dry-run").ended;
        const { outcome, checks } = json as { readonly outcome: string; readonly checks: MoveReport["checks"] };
        const severity = checks.find(({ rule }) => rule === "vlan-heard")?.severity;
        results.push(`${isCarried ? "carried" : "off"}: ${outcome}, ${exitCode}, ${severity}`);
      }
      const expected = turns.map(({ isCarried }) => (isCarried ? "carried: ready, 0, pass" : "off: refused, 1, block"));
      expect(results.toSorted()).toEqual(expected.toSorted());
    },
    triesMs,
  );

  test("a VM stays and keeps its session if its VLAN is removed halfway through a copy of a minute", async () => {
    await carry(true);
    const { predicted } = (await migrate("--dry-run").ended).json as MoveReport;
    const session = new Session(lab, vm);
    try {
      await session.echoed();
      // At this rate, the copy ends after one round, which has about two fifths of the predicted bytes.
      const rate = Math.ceil(((predicted?.bytes ?? 0) * 8) / 150e6);
      const move = migrate("--rate", `${rate}M`, "--mode", "precopy", "--transport", "plain", "--max-downtime", "30s");
      await move.says(/copying/);
      await pause(30_000);
      await carry(false);
      const { json, stderr } = await move.ended;
      expect(json, `it said:\n${stderr}`).toMatchObject({
        outcome: "cancelled",
        failure: { code: "move.network-lost" },
      });
      await session.echoed();
    } finally {
      session.close();
    }
  });

  test("a migration reports the VM as unreachable if its VLAN is removed during a short copy", async () => {
    await carry(true);
    // Slow enough that the VLAN is removed before the switch-over.
    const move = migrate("--rate", "300M");
    await move.says(/copying/);
    await carry(false);
    const { exitCode, json, stderr } = await move.ended;
    expect([exitCode, json], `it said:\n${stderr}`).toEqual([
      1,
      expect.objectContaining({ outcome: "completed", runsOn: target, reached: false }),
    ]);
    const finding = (json as MoveReport).evidence.find(({ rule }) => rule === "reached");
    expect(finding).toMatchObject({ severity: "warn", fix: expect.stringContaining(`trunkline migrate ${vm} --to `) });
  });
});
