/**
 * Migrations between the sites of an EVPN fabric. An external client keeps its session, the fabric updates its routes, and
 * its traffic takes no detour through the other site. Then three faults prevent this update. Each fault is reported with
 * the command that repairs it.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { CheckResult, MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { silentGuestText } from "./testing/faults.fixture.ts";

const name = `evpn${process.pid}`;
const vm = {
  name: "web1",
  address: "10.81.110.51",
  address6: "fd00:10:81:110::51",
  mac: "52:54:00:81:11:51",
} as const;
/** A VM that was never migrated before its test. */
const other = { name: "db1", address: "10.81.120.51", mac: "52:54:00:81:12:51" } as const;
const pings = 100;
/** Maximum number of frames between the sites without a detour, such as ARP requests. */
const noise = 20;
const minutes = 60_000;

describe.runIf(process.getuid?.() === 0)("an EVPN fabric over two sites", () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-evpn-"));
  let lab: Lab;

  beforeAll(async () => {
    await labUp({ name, topology: "two-dc-evpn" });
    lab = openLab(name);
  }, 5 * minutes);
  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  }, minutes);

  const migrate = async (target: string, ...more: readonly string[]): Promise<MoveReport> =>
    await move(vm.name, target, ...more);
  const move = async (mover: string, target: string, ...more: readonly string[]): Promise<MoveReport> => {
    const words = ["migrate", mover, "--to", target, "--json", "--lab", name, "--state", folder, ...more];
    const { json, stderr } = await new RunningCommand(words).ended;
    expect(json, `it said:\n${stderr}`).toBeDefined();
    return json as MoveReport;
  };
  const signsOf = ({ evidence }: MoveReport): readonly CheckResult[] =>
    evidence.filter(({ rule }) => rule.startsWith("evpn-"));
  const summary = (report: MoveReport): readonly string[] =>
    signsOf(report).map(({ rule, severity }) => `${rule} ${severity}`);

  test(
    "updates its routes when a VM moves to the other site and back, without a lost session or a detour",
    { timeout: 5 * minutes },
    async () => {
      for (const target of ["h2", "h1"]) {
        const report = await migrate(target);
        expect(report).toMatchObject({ outcome: "completed", runsOn: target, reached: true });
        expect(report.evidence.find(({ rule }) => rule === "session-answered")).toMatchObject({ severity: "pass" });
        expect(summary(report), `it has:\n${JSON.stringify(signsOf(report), null, 1)}`).toEqual([
          "evpn-new-leaf pass",
          "evpn-old-leaf pass",
          "evpn-sequence pass",
          "evpn-host-route pass",
          "evpn-host-route pass",
        ]);
        for (const to of [vm.address, vm.address6]) {
          const before = await lab.framesBetweenSites();
          const answers = await lab.sendFromClient({ kind: "ping", to, count: pings });
          expect(answers).toEqual({ sent: pings, received: pings, duplicates: 0 });
          expect((await lab.framesBetweenSites()) - before).toBeLessThan(noise);
        }
      }
    },
  );

  const on = async (machine: string, ...command: readonly string[]): Promise<string> => {
    const [file = "", ...argv] = [...lab.machineCommand(machine), ...command];
    return (await promisify(execFile)(file, argv)).stdout;
  };
  const signOf = (report: MoveReport, rule: string): CheckResult | undefined =>
    signsOf(report).find((sign) => sign.rule === rule);
  /** Runs the fix of a report or check on its machines, such as `on leaf2: ping -c 3 …`. */
  const applyFix = async (sign: CheckResult | undefined): Promise<void> => {
    const [, machines = "", command = ""] = /\b(on \w+(?:, then on \w+)*): (.*)$/.exec(sign?.fix ?? "") ?? [];
    expect(machines, `it has:\n${JSON.stringify(sign)}`).not.toBe("");
    for (const machine of machines.split(", then ")) {
      await on(machine.replace("on ", ""), "sh", "-c", command);
      // A person types slowly, so the other switch receives the change before the next command.
      await setTimeout(1_000);
    }
  };
  const routeAtEdge = async (): Promise<string> => await on("edge", "ip", "route", "get", vm.address);
  const reaches = (address: string) => async (): Promise<number> =>
    (await lab.sendFromClient({ kind: "ping", to: address, count: 20 })).received;
  /** Prints the tables on the path to a VM, and its console, which tells a fault of the fabric from a crashed guest. */
  const printPathTo = async ({ name: guest, address, mac }: typeof vm | typeof other): Promise<void> => {
    const tables = `ip route get ${address}; ip neigh show to ${address}; bridge fdb | grep ${mac}; true`;
    for (const machine of ["edge", "leaf1", "leaf2"]) console.info(machine, await on(machine, "sh", "-c", tables));
    console.info(guest, await silentGuestText(lab, guest));
  };

  test(
    "is repaired with the reported command if the new leaf has not learned the VM's address",
    { timeout: 5 * minutes },
    async () => {
      const dropArp = ["ebtables", "-p", "ARP", "-s", vm.mac, "-j", "DROP"];
      const [program = "", ...rule] = dropArp;
      await on("leaf2", program, "-A", "INPUT", ...rule);
      const report = await migrate("h2");
      await on("leaf2", program, "-D", "INPUT", ...rule);
      const sign = signOf(report, "evpn-host-route");
      expect(sign, `it has:\n${JSON.stringify(report.evidence, null, 1)}`).toMatchObject({
        severity: "warn",
        fix: `on leaf2: ping -c 3 ${vm.address}`,
      });
      expect(await routeAtEdge()).not.toContain("via 10.81.255.2");
      await applyFix(sign);
      await expect.poll(routeAtEdge, { timeout: 10_000 }).toContain("via 10.81.255.2");
      expect(await reaches(vm.address)()).toBe(20);
    },
  );

  const nextMove = async (mover: string, target: string): Promise<CheckResult | undefined> =>
    (await move(mover, target, "--dry-run")).checks.find(({ rule }) => rule === "evpn-moves");

  test(
    "is repaired with the reported command if the old leaf binds the VM's address to a port, which a check also detects",
    { timeout: 5 * minutes },
    async () => {
      onTestFailed(async () => await printPathTo(other));
      // Binds the address to this port, like port security.
      await on("leaf1", "bridge", "fdb", "replace", other.mac, "dev", "h1-db", "master", "static", "sticky");
      const fix = `on leaf1: bridge fdb del ${other.mac} dev h1-db master`;
      expect(await nextMove(other.name, "h2")).toMatchObject({ severity: "block", fix });
      const report = await move(other.name, "h2", "--accept", "evpn-moves");
      const sign = signOf(report, "evpn-old-leaf");
      expect(sign, `it has:\n${JSON.stringify(report.evidence, null, 1)}`).toMatchObject({
        severity: "warn",
        subject: "leaf1",
        fix: expect.stringMatching(`^on leaf1: .* && bridge fdb del ${other.mac} dev h1-db master$`),
      });
      // Before a person reacts, the old leaf's ARP entry expires. The VM's answer to the next request stays at the new leaf.
      await on("leaf1", "ip", "neigh", "flush", "to", other.address);
      const neighbourAtNewLeaf = async (): Promise<string> => {
        expect(await reaches(other.address)()).toBe(0);
        return await on("leaf2", "ip", "neigh", "show", "to", other.address);
      };
      await expect.poll(neighbourAtNewLeaf, { timeout: 30_000 }).toMatch(/REACHABLE|STALE/);
      await applyFix(sign);
      await expect.poll(reaches(other.address), { timeout: 30_000 }).toBe(20);
    },
  );

  test(
    "is repaired with the reported command if it froze the VM's address, which a check also detects",
    { timeout: 5 * minutes },
    async () => {
      onTestFailed(async () => await printPathTo(vm));
      const freeze = [
        "address-family l2vpn evpn",
        "dup-addr-detection max-moves 2 time 1800",
        "dup-addr-detection freeze permanent",
      ];
      for (const [leaf, as] of [["leaf1", 65_001] as const, ["leaf2", 65_002] as const]) {
        const lines = ["configure terminal", `router bgp ${as}`, ...freeze];
        await on(leaf, "vtysh", ...lines.flatMap((line) => ["-c", line]));
      }
      let target = (await lab.status()).vms.find(({ name: known }) => known === vm.name)?.host === "h1" ? "h2" : "h1";
      let check = await nextMove(vm.name, target);
      // Migrations of earlier tests count as well.
      for (let moves = 0; check === undefined && moves < 2; moves += 1) {
        await lab.migrateVm(vm.name, target);
        target = target === "h2" ? "h1" : "h2";
        check = await nextMove(vm.name, target);
      }
      expect(check).toMatchObject({ severity: "block", fix: expect.stringMatching(/^wait \d+ s$/) });
      const report = await migrate(target, "--accept", "evpn-moves");
      const sign = signOf(report, "evpn-frozen");
      expect(sign, `it has:\n${JSON.stringify(report.evidence, null, 1)}`).toMatchObject({ severity: "warn" });
      await applyFix(sign);
      await expect.poll(reaches(vm.address), { timeout: 30_000 }).toBe(20);
    },
  );
});
