/** Migrations take disks to another real host. qemu-img and virsh confirm each result. */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { LeftoverStatus, MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { until } from "./testing/faults.fixture.ts";
import { labBuildMs, linuxHosts, releaseLab } from "./testing/release-lab.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";

const name = `dc${process.pid}`;
const [source, target] = ["kvm1", "kvm2"];
const folder = "/var/lib/libvirt/images/own";
const run = promisify(execFile);
const stopped = ["--copy-storage", "full", "--allow-offline"];
/** A copy of 32 MiB then takes half a minute, unless the test ends it. */
const slowly = ["--rate", "8M"];

describe.runIf(process.getuid?.() === 0)("a disk that a migration copies", { timeout: 300_000 }, () => {
  const state = mkdtempSync(join(tmpdir(), "tl-copies-"));
  let lab: Lab;

  async function sh(host: string, script: string): Promise<string> {
    const [file, ...args] = [...lab.machineCommand(host), "sh", "-ec", script];
    return (await run(file, args)).stdout.trim();
  }

  beforeAll(async () => {
    lab = await releaseLab({ name, topology: linuxHosts, folder: state });
    for (const vm of ["app1", "app2"]) await virsh(lab, source, "destroy", vm);
    for (const host of [source, target])
      await sh(host, `mkdir -p ${folder}; virsh pool-create-as own dir --target ${folder}`);
    await sh(
      target,
      "mkdir /small; mount -t tmpfs -o size=64M small /small; virsh pool-create-as small dir --target /small",
    );
  }, labBuildMs);

  afterAll(async () => {
    await labDown({ name });
    rmSync(state, { recursive: true });
  });

  /** Defines a VM on the source. The ending of each path is its format. */
  async function define(vm: string, create: string, ...paths: readonly string[]): Promise<void> {
    const disks = paths.map(
      (path, at) =>
        `<disk type="file"><driver type="${path.split(".").at(-1) ?? ""}"/><source file="${path}"/><target dev="vd${"ab".charAt(at)}"/></disk>`,
    );
    const xml = `<domain type="qemu"><name>${vm}</name><memory unit="MiB">32</memory><features><acpi/></features><os><type>hvm</type></os><devices>${disks.join("")}</devices></domain>`;
    await sh(source, `${create}; echo '${xml}' | virsh define /dev/stdin`);
  }

  const trunkline = (...args: readonly string[]): RunningCommand =>
    new RunningCommand([...args, "--json", "--lab", name, "--state", state]);
  const migrate = (vm: string, to: string, ...args: readonly string[]): RunningCommand =>
    trunkline("migrate", vm, "--to", to, ...args);
  const reportOf = async (command: RunningCommand): Promise<MoveReport> => (await command.ended).json as MoveReport;
  const problemsOf = ({ checks }: MoveReport): string =>
    checks
      .flatMap(({ severity, rule, message }) => (severity === "pass" ? [] : `${severity} ${rule}: ${message}`))
      .join("\n");
  const image = (path: string): string =>
    `qemu-img create -q -f qcow2 ${path} 64M; qemu-io -c "write -q -P 7 1M 2M" ${path}`;
  const noise = (path: string, size: string): string => `head -c ${size} /dev/urandom >${path}`;
  const checksum = async (host: string, path: string): Promise<string> => await sh(host, `cksum <${path}`);
  const hasData = async (path: string): Promise<boolean> =>
    Number(await sh(target, `du -m ${path} 2>/dev/null | cut -f 1`)) > 1;

  async function expectMove(vm: string, to: string, ...args: readonly string[]): Promise<MoveReport> {
    const report = await reportOf(migrate(vm, to, ...args));
    const problems = problemsOf(report);
    expect([report.outcome, report.failure, problems]).toEqual(["completed", null, problems]);
    return report;
  }

  test("of a stopped VM goes from host to host without its holes, also encrypted and from outside the pools", async () => {
    const path = "/var/lib/libvirt/images/outside/sparse.raw";
    await define(
      "sparse",
      `mkdir -p ${path}; rmdir ${path}; ${noise(path, "8M")}; truncate -s 100G ${path}; echo end >>${path}`,
      path,
    );
    const { predicted } = await expectMove(
      "sparse",
      target,
      "--storage",
      "own",
      "--allow-offline",
      "--tls",
      "required",
    );
    expect(predicted?.basis).not.toContain("through Trunkline");
    const ends = (file: string): string => `stat -c %s ${file}; head -c 9M ${file} | cksum; tail -c 1M ${file} | cksum`;
    expect(await sh(target, ends(`${folder}/sparse.raw`))).toBe(await sh(source, ends(path)));
    expect(Number(await sh(target, `du -m ${folder}/sparse.raw | cut -f 1`))).toBeLessThan(12);
    await virsh(lab, target, "start", "--paused", "sparse");
    await virsh(lab, target, "destroy", "sparse");
  });

  test("keeps its VM from starting, and a write past the locks makes the move fail", async () => {
    const [first, second] = [`${folder}/busy.qcow2`, `${folder}/busy.raw`];
    await define("busy", `${image(first)}; ${noise(second, "32M")}`, first, second);
    const command = migrate("busy", target, ...stopped, ...slowly, "--tls", "required");
    await until(async () => await hasData(second));
    await expect(virsh(lab, source, "start", "busy")).rejects.toThrow(/lock/);
    await expect(sh(source, `qemu-io -c "write 0 1M" ${first}`)).rejects.toThrow(/lock/);
    expect(await sh(target, "ps -o args -C qemu-nbd")).toContain("--tls-creds");
    await sh(source, `echo more >>${first}`);
    const { outcome, failure } = await reportOf(command);
    expect([outcome, failure?.message]).toEqual(["failed", expect.stringContaining(`has changed ${first}`)]);
    expect(await sh(target, `ls ${folder}; virsh list --all --name`)).not.toContain("busy");
    await expectMove("busy", target, ...stopped);
    expect(await checksum(target, first)).toBe(await checksum(source, first));
  });

  test("replaces the file that its VM has left, unless this file has changed", async () => {
    const path = `${folder}/back.qcow2`;
    await define("back", image(path), path);
    await expectMove("back", target, ...stopped);
    await sh(target, `qemu-io -c "write -q -P 9 1M 1M" ${path}`);
    await expectMove("back", source, ...stopped);
    await sh(source, `qemu-io -c "read -q -P 9 1M 1M" ${path}`);
    await sh(target, `qemu-io -c "write -q 40M 1M" ${path}`);
    expect(problemsOf(await reportOf(migrate("back", target, ...stopped)))).toMatch(/block disk-copy: .* was changed/);
    const { leftovers } = (await trunkline("disk", "leftovers").ended).json as { leftovers: readonly LeftoverStatus[] };
    expect(leftovers.filter((file) => file.path === path)).toMatchObject([{ host: target, why: [expect.any(String)] }]);
  });

  test("passes through Trunkline if the target lacks qemu-nbd, and then needs a pool on the source", async () => {
    const [inside, outside] = [`${folder}/detour.qcow2`, "/var/lib/libvirt/images/outside/no-pool.qcow2"];
    await define("detour", image(inside), inside);
    await define("no-pool", `mkdir -p /var/lib/libvirt/images/outside; ${image(outside)}`, outside);
    await sh(target, "touch /tmp/none; mount --bind /tmp/none /usr/bin/qemu-nbd");
    try {
      const refused = await reportOf(migrate("no-pool", target, "--storage", "own", "--allow-offline"));
      expect(problemsOf(refused)).toMatch(/block disk-copy: .*lacks the program qemu-nbd.*no active storage pool/);
      const { predicted } = await expectMove("detour", target, ...stopped);
      expect(predicted?.basis).toContain("pass through Trunkline");
      expect(await checksum(target, inside)).toBe(await checksum(source, inside));
    } finally {
      await sh(target, "umount /usr/bin/qemu-nbd");
    }
  });

  test("passes through Trunkline if a firewall rejects the connection, which no check can see", async () => {
    const path = `${folder}/rejected.qcow2`;
    await define("rejected", image(path), path);
    const chain = "add chain inet closed input { type filter hook input priority 0; }";
    await sh(target, `nft 'add table inet closed; ${chain}; add rule inet closed input tcp dport 49152-49215 reject'`);
    try {
      const { stderr, json } = await migrate("rejected", target, ...stopped).ended;
      expect([json, stderr]).toMatchObject([{ outcome: "completed" }, expect.stringContaining("through Trunkline")]);
      expect(await checksum(target, path)).toBe(await checksum(source, path));
    } finally {
      await sh(target, "nft delete table inet closed");
    }
  });

  test("counts with the uncompressed data of its template, and loses its backing file on the way", async () => {
    const [template, path] = [`${folder}/cloud.qcow2`, `${folder}/clone.qcow2`];
    const create = `qemu-img create -q -f qcow2 ${template} 128M; qemu-io -t unsafe -c "write -q -c -P 7 0 62M" ${template}
      qemu-img create -q -f qcow2 -F qcow2 -b ${template} ${path}`;
    await define("clone", create, path);
    await virsh(lab, source, "start", "clone");
    const refused = await reportOf(migrate("clone", target, "--storage", "small"));
    expect(problemsOf(refused)).toMatch(/block disk-copy: .*needs 62 MiB.*less a reserve/);
    await virsh(lab, source, "snapshot-create-as", "clone", "backup", "--disk-only", "--no-metadata");
    await expectMove("clone", target, "--copy-storage", "full");
    await sh(
      target,
      `virsh 'destroy clone; start clone; destroy clone'; qemu-io -c "read -q -P 7 0 62M" ${folder}/clone.backup`,
    );
  });

  test.each([
    ["running", "virsh start"],
    ["stopped", "virsh domstate"],
  ])("of a %s VM is given up when another program fills the pool", async (vm, prepare) => {
    const path = `${folder}/${vm}.raw`;
    await define(vm, noise(path, "32M"), path);
    await sh(source, `${prepare} ${vm}`);
    const command = migrate(
      vm,
      target,
      "--storage",
      "small",
      "--allow-offline",
      "--rate",
      "1M",
      "--transport",
      "plain",
    );
    await until(async () => (await sh(target, "ls /small")).includes(vm));
    // The copy keeps its own room, so only the watch can end it.
    await sh(
      target,
      `until [ $(stat -c %s /small/${vm}.raw) -gt 0 ] && [ $(du -k /small/${vm}.raw | cut -f 1) -gt 64 ]; do sleep 0.1; done
      fallocate -l 32M /small/${vm}.raw; fallocate -l 31M /small/backup`,
    );
    const { outcome, failure } = await reportOf(command);
    expect([outcome, failure?.message]).toEqual(["cancelled", expect.stringContaining("small on kvm2 has only")]);
    expect(await sh(target, "rm /small/backup; ls /small")).toBe("");
  });

  test("ends failover with a warning if it leaves shared storage, and can return there", async () => {
    const path = "/srv/vms/ha.qcow2";
    await define("ha", image(path), path);
    await virsh(lab, source, "start", "ha");
    const away = await expectMove("ha", target, "--storage", "own");
    expect(problemsOf(away)).toContain("warn disk-failover: failover ends for ha");
    expect(problemsOf(await expectMove("ha", source, "--storage", "/srv/vms"))).not.toContain("disk-failover");
    expect(await virsh(lab, source, "domblklist", "ha")).toContain(path);
  });
});
