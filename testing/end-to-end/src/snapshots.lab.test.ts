/**
 * Snapshots and incremental backups of migrated VMs on real hosts. Snapshots can be reverted after a migration, and after
 * one that failed, was cancelled, or lost its controller. Incremental backups continue with the same data as a full one.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Backups } from "./testing/backups.fixture.ts";
import { RunningCommand } from "./testing/command.fixture.ts";
import { livingGuest } from "./testing/faults.fixture.ts";
import { labBuildMs, linuxHosts, releaseLab } from "./testing/release-lab.fixture.ts";
import { placesOf, virsh } from "./testing/second-opinion.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `sn${process.pid}`;
const slow = ["--rate", "20M"];
const copyIsUnderWay = /round [1-9]/;

describe.skipIf(!isRoot)("a migrated VM", () => {
  const state = mkdtempSync(join(tmpdir(), "tl-snapshots-"));
  let lab: Lab;

  beforeAll(async () => {
    lab = await releaseLab({ name, topology: linuxHosts, folder: state });
    for (const each of ["clean", "patched"]) await virsh(lab, "kvm1", "snapshot-create-as", "app1", each);
    await virsh(lab, "kvm1", "snapshot-create-as", "app1", "tested");
    // Continues from "patched", so that the snapshots form a tree and the newest one is not the current one.
    await virsh(lab, "kvm1", "snapshot-revert", "app1", "patched");
    await livingGuest(lab, "app1");
  }, labBuildMs);

  afterAll(async () => {
    await labDown({ name });
    rmSync(state, { recursive: true });
  });

  const migrate = (vm: string, to: string, ...args: readonly string[]) =>
    new RunningCommand(["migrate", vm, "--to", to, "--json", "--verbose", "--lab", name, "--state", state, ...args]);

  async function snapshotsOn(host: string): Promise<readonly string[]> {
    const names = (await virsh(lab, host, "snapshot-list", "app1", "--name", "--topological")).split("\n");
    const texts = names.map(
      async (each) => await virsh(lab, host, "snapshot-dumpxml", "app1", each, "--security-info"),
    );
    return [await virsh(lab, host, "snapshot-current", "app1", "--name"), ...(await Promise.all(texts))];
  }

  /** Migrates the VM with an accident, then expects its snapshots on this host, and reverts to one of them. */
  async function expectSnapshotsAfter(
    migrateBadly: (places: { source: string; target: string }) => Promise<"source" | "target">,
  ): Promise<void> {
    const places = await placesOf(lab, "app1");
    const before = await snapshotsOn(places.source);
    expect(before).toHaveLength(4);
    const host = places[await migrateBadly(places)];
    expect(await snapshotsOn(host)).toEqual(before);
    await livingGuest(lab, "app1");
    const written = (await lab.guestStatus("app1"))?.recordsWritten ?? 0;
    await virsh(lab, host, "snapshot-revert", "app1", "patched");
    const reverted = await lab.guestStatus("app1", { verify: true });
    expect(reverted).toMatchObject({ memoryErrors: 0, diskVerifyErrors: 0, writeErrors: 0 });
    expect(reverted?.recordsWritten).toBeLessThan(written);
    await livingGuest(lab, "app1");
  }

  test("can be reverted to its snapshots", async () => {
    await expectSnapshotsAfter(async ({ target }) => {
      const { json } = await migrate("app1", target).ended;
      const report = json as MoveReport;
      expect(report).toMatchObject({ outcome: "completed", runsOn: target });
      expect(report.evidence.filter(({ rule }) => rule === "snapshots")).toMatchObject([{ severity: "pass" }]);
      return "target";
    });
  });

  test("can be reverted after a cancelled migration", async () => {
    await expectSnapshotsAfter(async ({ source, target }) => {
      const command = migrate("app1", target, ...slow);
      await command.says(copyIsUnderWay);
      expect(await virsh(lab, source, "snapshot-list", "app1", "--name")).toBe("");
      command.signal("SIGINT");
      expect((await command.ended).json).toMatchObject({ outcome: "cancelled", runsOn: source });
      return "source";
    });
  });

  test("can be reverted after a failed migration", async () => {
    await expectSnapshotsAfter(async ({ source, target }) => {
      const command = migrate("app1", target, ...slow);
      await command.says(copyIsUnderWay);
      for (const pid of await lab.qemuPids(target, "app1")) process.kill(pid, "SIGKILL");
      expect((await command.ended).json).toMatchObject({ outcome: "failed", runsOn: source });
      return "source";
    });
  });

  test("can be reverted after the controller was killed and the next one has migrated the VM", async () => {
    await expectSnapshotsAfter(async ({ source, target }) => {
      const command = migrate("app1", target, ...slow);
      await command.says(copyIsUnderWay);
      await command.killed();
      expect(await virsh(lab, source, "snapshot-list", "app1", "--name")).toBe("");
      expect((await migrate("app1", target).ended).json).toMatchObject({ outcome: "completed", runsOn: target });
      return "target";
    });
  });

  test("has incremental backups from before and after the migration that equal a full backup", async () => {
    const backups = new Backups(lab, "app2", "/srv/vms", state);
    for (const _ of ["full", "incremental"]) {
      await backups.add("kvm1");
      await livingGuest(lab, "app2");
    }
    expect((await migrate("app2", "kvm2").ended).json).toMatchObject({ outcome: "completed", runsOn: "kvm2" });
    await livingGuest(lab, "app2");
    await virsh(lab, "kvm2", "suspend", "app2");
    await backups.add("kvm2");
    expect(await backups.equalsFull("kvm2")).toEqual([false, false, true]);
    await virsh(lab, "kvm2", "resume", "app2");
  });

  test("keeps an external snapshot whose files both hosts have", async () => {
    const { source, target } = await placesOf(lab, "app2");
    const files = ["--memspec", "/srv/vms/outside.memory", "--diskspec", "vda,file=/srv/vms/outside.qcow2"];
    await virsh(lab, source, "snapshot-create-as", "app2", "outside", ...files);
    const described = async (host: string) => await virsh(lab, host, "snapshot-dumpxml", "app2", "outside");
    const before = await described(source);
    expect((await migrate("app2", target).ended).json).toMatchObject({ outcome: "completed", runsOn: target });
    expect(await described(target)).toBe(before);
    await livingGuest(lab, "app2");
  });
});
