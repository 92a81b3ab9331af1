/**
 * Migrates a VM together with its local disk while the guest writes. No data is lost, the copy stays sparse, and a
 * cancelled migration leaves no file on the target.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Backups } from "./testing/backups.fixture.ts";
import { RunningCommand } from "./testing/command.fixture.ts";
import { runningCopies, stateOn, until } from "./testing/faults.fixture.ts";
import { labBuildMs, releaseLab } from "./testing/release-lab.fixture.ts";
import { smallGuestXml, virsh } from "./testing/second-opinion.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `sd${process.pid}`;
const vm = "vm1";
const topology = fileURLToPath(new URL("testing/local-disk.yaml", import.meta.url));
const diskPath = `/var/lib/libvirt/images/${vm}.raw`;
const capacityBytes = 256 * 2 ** 20;

describe.skipIf(!isRoot)("a disk that the target does not share", () => {
  const state = mkdtempSync(join(tmpdir(), "tl-storage-"));
  let lab: Lab;

  beforeAll(async () => {
    lab = await releaseLab({ name, topology, folder: state });
  }, labBuildMs);

  afterAll(async () => {
    await labDown({ name });
    rmSync(state, { recursive: true });
  });

  const migrate = (to: string, ...args: readonly string[]) => migrateVm(vm, to, ...args);
  const migrateVm = (which: string, to: string, ...args: readonly string[]) =>
    new RunningCommand(["migrate", which, "--to", to, "--json", "--lab", name, "--state", state, ...args]);
  const reportOf = async (command: RunningCommand): Promise<MoveReport> => (await command.ended).json as MoveReport;
  const checkOf = ({ checks }: MoveReport, rule: string) => checks.filter((check) => check.rule === rule);

  async function expectNothingLost(host: string): Promise<void> {
    expect(await runningCopies(lab, vm)).toEqual([host]);
    const status = await lab.guestStatus(vm, { verify: true });
    expect(status).toMatchObject({ memoryErrors: 0, diskVerifyErrors: 0, writeErrors: 0 });
    const disk = lab.readDiskRecords(vm, host);
    expect(disk).toMatchObject({ corrupt: 0, firstGap: null });
    expect(disk.valid).toBeGreaterThanOrEqual(status?.recordsWritten ?? Number.POSITIVE_INFINITY);
  }

  test("blocks a migration, and the fix contains the option that copies the disk", async () => {
    const report = await reportOf(migrate("h2"));
    expect(report.outcome).toBe("refused");
    expect(checkOf(report, "disk-reachable")).toMatchObject([{ severity: "block" }]);
    expect(checkOf(report, "disk-reachable")[0]?.fix).toContain("--copy-storage full");
  });

  test("is not copied if the target has no storage pool for it", async () => {
    await virsh(lab, "h2", "pool-destroy", "images");
    const report = await reportOf(migrate("h2", "--copy-storage", "full"));
    await virsh(lab, "h2", "pool-start", "images");
    expect(report.outcome).toBe("refused");
    expect(checkOf(report, "disk-copy")).toMatchObject([{ severity: "block" }]);
    expect(lab.localDiskBytes(vm, "h2")).toBeUndefined();
  });

  test("is never copied while a stopped VM also uses it, even if a person accepts the check", async () => {
    const definition = join(state, "clone.xml");
    const disk = `<disk type='file' device='disk'><source file='${diskPath}'/><target dev='vda' bus='virtio'/></disk>`;
    writeFileSync(
      definition,
      `<domain type='qemu'><name>clone</name><memory unit='MiB'>64</memory><os><type arch='x86_64' machine='q35'>hvm</type></os><devices>${disk}</devices></domain>`,
    );
    await virsh(lab, "h1", "define", definition);
    const report = await reportOf(migrate("h2", "--copy-storage", "full", "--accept", "disk-shared"));
    await virsh(lab, "h1", "undefine", "clone");
    expect(report.outcome).toBe("refused");
    expect(checkOf(report, "disk-shared")).toMatchObject([{ severity: "block" }]);
    expect(checkOf(report, "disk-shared")[0]?.message).toContain("clone on h1");
    expect(lab.localDiskBytes(vm, "h2")).toBeUndefined();
  });

  test("is never copied if it is shareable, even if a person accepts the check", async () => {
    const path = "/var/lib/libvirt/images/cluster.raw";
    await virsh(lab, "h1", "vol-create-as", "images", "cluster.raw", "4M", "--format", "raw");
    await virsh(lab, "h1", "attach-disk", vm, path, "vdb", "--mode", "shareable", "--live");
    const report = await reportOf(migrate("h2", "--copy-storage", "full", "--accept", "disk-shared"));
    await virsh(lab, "h1", "detach-disk", vm, "vdb", "--live");
    await until(async () => !(await virsh(lab, "h1", "domblklist", vm)).includes(path));
    expect(report.outcome).toBe("refused");
    expect(checkOf(report, "disk-shared").filter(({ severity }) => severity === "block")).toHaveLength(1);
    expect(await virsh(lab, "h2", "vol-list", "images")).not.toContain("cluster.raw");
  });

  test("leaves no file on the target if the migration is cancelled", async () => {
    const command = migrate("h2", "--copy-storage", "full", "--rate", "9M");
    await until(async () => lab.localDiskBytes(vm, "h2") !== undefined);
    await command.says(/copying/);
    command.signal("SIGINT");
    const report = await reportOf(command);
    expect(report).toMatchObject({ outcome: "cancelled", runsOn: "h1" });
    expect(report.evidence.filter(({ rule }) => rule === "disk-copy")).toMatchObject([{ severity: "pass" }]);
    expect(lab.localDiskBytes(vm, "h2")).toBeUndefined();
    await expectNothingLost("h1");
  });

  test("is copied completely while the guest writes to it, and stays sparse", async () => {
    const written = (await lab.guestStatus(vm))?.recordsWritten ?? Number.NaN;
    const report = await reportOf(migrate("h2", "--copy-storage", "full"));
    expect(report).toMatchObject({ outcome: "completed", runsOn: "h2" });
    expect(checkOf(report, "disk-copy")).toMatchObject([{ severity: "pass" }]);
    expect(await stateOn(lab, "h1", vm)).toBe("none");
    await expectNothingLost("h2");
    expect(lab.readDiskRecords(vm, "h2").valid).toBeGreaterThan(written);
    expect(lab.localDiskBytes(vm, "h2")).toBeLessThan(capacityBytes / 2);
    // The old file stays until a person removes it, and the report mentions this.
    expect(lab.localDiskBytes(vm, "h1")).toBeGreaterThan(0);
    expect(report.evidence.find(({ rule }) => rule === "disk-copy")?.message).toContain("Before you remove this file");
  });

  test("is neither treated as shared nor copied if the target has an old file with the same path that has changed", async () => {
    await virsh(lab, "h1", "vol-resize", diskPath, "1M", "--delta");
    const plain = await reportOf(migrate("h1"));
    expect(plain.outcome).toBe("refused");
    expect(checkOf(plain, "other-disk")[0]?.message).toContain("another file");
    const copying = await reportOf(migrate("h1", "--copy-storage", "full"));
    expect(copying.outcome).toBe("refused");
    expect(checkOf(copying, "disk-copy")[0]?.message).toContain("must not replace it");
    await virsh(lab, "h1", "vol-delete", diskPath);
    const back = await reportOf(migrate("h1", "--copy-storage", "full"));
    expect(back).toMatchObject({ outcome: "completed", runsOn: "h1" });
    await expectNothingLost("h1");
  });

  test("is copied into an existing image if this is requested", async () => {
    expect(lab.localDiskBytes(vm, "h2")).toBeGreaterThan(0);
    const report = await reportOf(migrate("h2", "--copy-storage", "incremental"));
    expect(report).toMatchObject({ outcome: "completed", runsOn: "h2" });
    await expectNothingLost("h2");
  });

  test("stays thin as a qcow2 image, for which libvirt on the target would reserve the whole space", async () => {
    const path = "/var/lib/libvirt/images/thin.qcow2";
    await virsh(lab, "h2", "vol-create-as", "images", "thin.qcow2", "2G", "--format", "qcow2", "--allocation", "0");
    await virsh(lab, "h2", "attach-disk", vm, path, "vdb", "--driver", "qemu", "--subdriver", "qcow2", "--live");
    await virsh(lab, "h1", "vol-delete", diskPath);
    const report = await reportOf(migrate("h1", "--copy-storage", "full"));
    expect(report).toMatchObject({ outcome: "completed", runsOn: "h1" });
    const size = await virsh(lab, "h1", "vol-info", "--bytes", path);
    expect(size).toMatch(/Capacity: +2147483648 bytes/);
    expect(Number(/Allocation: +(\d+)/.exec(size)?.[1])).toBeLessThan(64 * 2 ** 20);
    // Only memory and allocated parts of the disks are sent, not 2 GiB of empty space.
    expect(report.measured?.bytesSent).toBeLessThan(2 ** 30);
    await expectNothingLost("h1");
  });

  test("keeps its checkpoints, so that incremental backups can continue", async () => {
    const path = "/var/lib/libvirt/images/kept.qcow2";
    const definition = join(state, "kept.xml");
    writeFileSync(definition, smallGuestXml(lab, { name: "kept", disk: path }));
    // The format of QEMU 1.1 is the first that has bitmaps.
    const volume = join(state, "volume.xml");
    writeFileSync(
      volume,
      "<volume><name>kept.qcow2</name><capacity unit='MiB'>64</capacity><target><format type='qcow2'/><compat>1.1</compat></target></volume>",
    );
    await virsh(lab, "h1", "vol-create", "images", volume);
    await virsh(lab, "h1", "define", definition);
    await virsh(lab, "h1", "start", "kept");
    const backups = new Backups(lab, "kept", state, state);
    const write = async (host: string, mib: number): Promise<void> => {
      const disk = "/machine/peripheral/virtio-disk0/virtio-backend";
      await virsh(
        lab,
        host,
        "qemu-monitor-command",
        "kept",
        "--hmp",
        `qemu-io -d ${disk} "write -P ${mib} ${mib}M 1M"`,
      );
    };
    for (const mib of [1, 2]) {
      await write("h1", mib);
      await backups.add("h1");
    }

    const report = await reportOf(migrateVm("kept", "h2", "--copy-storage", "full"));
    expect(report).toMatchObject({ outcome: "completed", runsOn: "h2" });
    expect(report.evidence.filter(({ rule }) => rule === "checkpoints")).toMatchObject([{ severity: "pass" }]);
    await write("h2", 3);
    await backups.add("h2");
    expect(await backups.equalsFull("h2")).toEqual([false, false, true]);
    await virsh(lab, "h2", "destroy", "kept");
  });
});
