/** Moves disks of stopped VMs on a real host. qemu-img and virsh confirm each result. */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { DiskMoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { until } from "./testing/faults.fixture.ts";
import { labBuildMs, linuxHosts, releaseLab } from "./testing/release-lab.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";

const name = `sd${process.pid}`;
const host = "kvm1";
const run = promisify(execFile);
const secret = "c0ffee00-0000-4000-8000-000000000002";
const luks = `<encryption format="luks"><secret type="passphrase" uuid="${secret}"/></encryption>`;

describe.runIf(process.getuid?.() === 0)("the disk of a stopped VM", { timeout: 300_000 }, () => {
  const state = mkdtempSync(join(tmpdir(), "tl-stopped-"));
  let lab: Lab;
  let device = "";

  async function sh(script: string, ...words: readonly string[]): Promise<string> {
    const [file = "", ...args] = [...lab.machineCommand(host), "sh", "-ec", script, "sh", ...words];
    return (await run(file, args)).stdout.trim();
  }

  beforeAll(async () => {
    lab = await releaseLab({ name, topology: linuxHosts, folder: state });
    for (const vm of ["app1", "app2"]) await virsh(lab, host, "destroy", vm);
    await sh("for pool in old new; do mkdir /srv/$pool; virsh pool-create-as $pool dir --target /srv/$pool; done");
    device = await sh("tr '\\0' x </dev/zero | head -c 12M >/srv/device; losetup --find --show /srv/device");
  }, labBuildMs);

  afterAll(async () => {
    if (device !== "") await sh('losetup --detach "$1"', device).catch(() => undefined);
    await labDown({ name });
    rmSync(state, { recursive: true });
  });

  /** Defines a VM with the disk /srv/old/NAME.FORMAT, which `create` makes under the name `$1`. */
  async function define(vm: string, format: string, create: string, source = ""): Promise<string> {
    const path = `/srv/old/${vm}.${format}`;
    await sh(create, path);
    const disk = `<disk type="file"><driver type="${format}"/><source file="${path}">${source}</source><target dev="vda"/></disk>`;
    const xml = `<domain type="qemu"><name>${vm}</name><memory unit="MiB">32</memory><features><acpi/></features><os><type>hvm</type></os><devices>${disk}</devices></domain>`;
    await sh('echo "$1" | virsh define /dev/stdin', xml);
    return path;
  }

  const trunkline = (...args: readonly string[]): RunningCommand =>
    new RunningCommand([...args, "--json", "--lab", name, "--state", state]);
  const move = (vm: string, to: string, ...args: readonly string[]): RunningCommand =>
    trunkline("disk", "move", vm, "vda", "--to", to, ...args);
  const reportOf = async (command: RunningCommand): Promise<DiskMoveReport> =>
    (await command.ended).json as DiskMoveReport;
  const blocksOf = async (vm: string, to: string, ...args: readonly string[]): Promise<readonly string[]> =>
    (await reportOf(move(vm, to, "--dry-run", ...args))).checks.flatMap(({ severity, rule, message }) =>
      severity === "block" ? [`${rule}: ${message}`] : [],
    );

  async function expectMove(vm: string, to: string, path: string, ...args: readonly string[]): Promise<void> {
    expect(await reportOf(move(vm, to, ...args))).toMatchObject({ outcome: "completed", failure: null, uses: path });
  }

  async function expectStart(vm: string, path: string): Promise<void> {
    await virsh(lab, host, "start", "--paused", vm);
    expect((await virsh(lab, host, "domblklist", vm)).split(/\s+/)).toContain(path);
    await virsh(lab, host, "destroy", vm);
  }

  const withData = (size: string, options = ""): string =>
    `qemu-img create -q -f qcow2 ${options} "$1" ${size}; qemu-io -c "write -P 7 1M 4M" "$1"`;

  test("keeps its snapshots and checkpoints, stays thin, and the guest never runs", async () => {
    const parts = 'qemu-img snapshot -c before "$1"; qemu-img bitmap --add "$1" backup';
    const old = await define("thin", "qcow2", `${withData("2G", "-o preallocation=metadata")}; ${parts}`);
    const moved = "/srv/new/thin.qcow2";
    expect(await blocksOf("thin", "new", "--format", "raw")).toEqual([
      expect.stringMatching(/^disk-snapshots: .*before/),
    ]);
    await expectMove("thin", "new", moved);
    expect(await sh('qemu-img info "$1"', moved)).toMatch(/before[^]*name: backup/);
    expect(Number(await sh('du -k "$1" | cut -f1', moved))).toBeLessThan(8_192);
    expect(await sh("ls /var/log/libvirt/qemu")).not.toContain("thin");
    await sh('qemu-img compare "$1" "$2"', old, moved);
    await expectStart("thin", moved);
  });

  test("keeps its encryption, and its old image can be deleted", async () => {
    const xml = `<secret><uuid>${secret}</uuid></secret>`;
    await sh(
      'echo "$1" | virsh secret-define /dev/stdin; printf lab | virsh secret-set-value "$2" --file /dev/stdin --plain',
      xml,
      secret,
    );
    const options =
      "--object secret,id=key,data=lab -o encrypt.format=luks,encrypt.key-secret=key,encrypt.iter-time=10";
    const old = await define("locked", "qcow2", `qemu-img create -q -f qcow2 ${options} "$1" 8M`, luks);
    expect(await blocksOf("locked", device)).toEqual([expect.stringMatching(/^disk-encrypted: /)]);
    const { outcome, moveId } = await reportOf(move("locked", "new"));
    expect(outcome).toBe("completed");
    await trunkline("disk", "leftovers", "--remove", moveId).ended;
    await sh('test ! -e "$1"', old);
    await expectStart("locked", "/srv/new/locked.qcow2");
  });

  test("of an odd size is merged with its template, on its way to a larger device and back", async () => {
    const template =
      'qemu-img create -q -f raw /srv/template 8389120; qemu-io -f raw -c "write -P 9 6M 1M" /srv/template';
    const old = await define("clone", "qcow2", `${template}; ${withData("", "-F raw -b /srv/template")}`);
    await expectMove("clone", device, device);
    await expectStart("clone", device);
    const moved = "/srv/new/clone-vda.qcow2";
    await expectMove("clone", "new", moved, "--format", "qcow2");
    await sh('qemu-img compare "$1" "$2"', old, moved);
    const info = await sh('qemu-img info "$1"', moved);
    expect([info.includes("(8389120 bytes)"), info.includes("backing")]).toEqual([true, false]);
    await expectStart("clone", moved);
  });

  test("is blocked by saved memory", async () => {
    await define("saved", "qcow2", withData("8M"));
    await sh("virsh start --paused saved; virsh managedsave saved");
    expect(await blocksOf("saved", "new")).toEqual([expect.stringMatching(/^disk-place: .*saved memory/)]);
  });

  /** Moves the raw disk of a new VM. `remove` tries to delete the old image, and returns whether it is gone. */
  async function leftoverOf(vm: string): Promise<{ readonly old: string; readonly remove: () => Promise<boolean> }> {
    const old = await define(vm, "raw", 'truncate -s 8M "$1"');
    const { moveId } = await reportOf(move(vm, "new"));
    const remove = async (): Promise<boolean> => {
      await trunkline("disk", "leftovers", "--remove", moveId).ended;
      return (await sh('test -e "$1" || echo gone', old)) === "gone";
    };
    return { old, remove };
  }

  test("leaves an old image that stays while it is the data file of another VM", async () => {
    const { old, remove } = await leftoverOf("data");
    // `create` would change the old image, which is another reason to keep it.
    const create = withData("8M", "-o data_file=/srv/scratch,data_file_raw=on");
    await define("header", "qcow2", `${create}; qemu-img amend -o data_file=${old} "$1"`);
    expect(await remove()).toBe(false);
    await sh("virsh undefine header; rm /srv/old/header.qcow2");
    expect(await remove()).toBe(true);
  });

  test("leaves an old image that stays while only the saved memory of another VM names it", async () => {
    const { old, remove } = await leftoverOf("plugged");
    await define("sleeper", "qcow2", withData("8M"));
    await sh('virsh start --paused sleeper; virsh attach-disk --live sleeper "$1" vdb; virsh managedsave sleeper', old);
    expect(await remove()).toBe(false);
    await sh("virsh managedsave-remove sleeper");
    expect(await remove()).toBe(true);
  });

  const copies = async (): Promise<string> =>
    await sh("cd /run/trunkline-image-copies; ls */progress; ls */ready */end || true");
  const count = async (file: string): Promise<number> => (await copies()).split(file).length - 1;

  async function beginSlowly(vm: string, rate: string): Promise<RunningCommand> {
    const before = await count("progress");
    const command = move(vm, "new", "--rate", rate);
    await until(async () => (await count("progress")) > before);
    return command;
  }

  test("cannot be opened by virsh start until the next command has finished the move of a killed one", async () => {
    const old = await define("racer", "raw", 'head -c 16M /dev/urandom >"$1"');
    const ready = await count("ready");
    await (await beginSlowly("racer", "24M")).killed();
    await expect(virsh(lab, host, "start", "racer")).rejects.toThrow(/lock/);
    await until(async () => (await count("ready")) > ready);
    await expect(virsh(lab, host, "start", "racer")).rejects.toThrow(/lock/);
    await trunkline("vm", "autostart", "racer", "off").ended;
    await sh('cmp "$1" /srv/new/racer.raw', old);
    await expectStart("racer", "/srv/new/racer.raw");
  });

  test("stays where it is if a program ignores the lock and writes to it", async () => {
    const old = await define("changed", "raw", 'head -c 16M /dev/urandom >"$1"');
    const command = await beginSlowly("changed", "24M");
    await sh('echo new | dd of="$1" conv=notrunc status=none', old);
    expect((await reportOf(command)).failure?.message).toContain("another program has changed");
    expect(await sh("ls /srv/new")).not.toContain("changed");
    await expectStart("changed", old);
  });

  test("stays where it is after its deadline", async () => {
    const old = await define("late", "raw", 'head -c 16M /dev/urandom >"$1"');
    const report = await reportOf(move("late", "new", "--rate", "1M", "--deadline", "2"));
    expect(report).toMatchObject({ uses: old, failure: { code: "move.deadline" } });
    expect(await sh("ls /srv/new")).not.toContain("late");
    await expectStart("late", old);
  });
});
