/**
 * Migrations between sites without a common tenant VLAN. LISP routes packets to the current site of the VM. An external
 * client and a client in the VM's segment can still reach the VM.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";

const name = `lisp${process.pid}`;
const vm = { name: "web1", address: "10.82.110.51" } as const;
const pings = 100;
/** Maximum number of frames between the sites without a detour, such as messages of the map-server and ARP requests. */
const noise = 20;
const minutes = 60_000;

describe.runIf(process.getuid?.() === 0)("LISP between two sites", () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-lisp-"));
  let lab: Lab;

  beforeAll(async () => {
    await labUp({ name, topology: "two-dc-lisp" });
    lab = openLab(name);
  }, 5 * minutes);
  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  }, minutes);

  test(
    "routes packets to a VM that moves to the other site and back, without a lost session or a detour",
    { timeout: 5 * minutes },
    async () => {
      for (const target of ["h2", "h1"]) {
        const words = ["migrate", vm.name, "--to", target, "--json", "--lab", name, "--state", folder];
        const { json, stderr } = await new RunningCommand(words).ended;
        expect(json, `it said:\n${stderr}`).toBeDefined();
        const report = json as MoveReport;
        expect(report).toMatchObject({ outcome: "completed", runsOn: target, reached: true });
        expect(report.evidence.find(({ rule }) => rule === "session-answered")).toMatchObject({ severity: "pass" });
        const before = await lab.framesBetweenSites();
        const answers = await lab.sendFromClient({ kind: "ping", to: vm.address, count: pings });
        expect(answers).toEqual({ sent: pings, received: pings, duplicates: 0 });
        expect((await lab.framesBetweenSites()) - before).toBeLessThan(noise);
        const inside = await lab.sendFromClient({ kind: "ping", to: vm.address, count: pings }, "webclient");
        expect(inside).toEqual({ sent: pings, received: pings, duplicates: 0 });
      }
    },
  );
});
