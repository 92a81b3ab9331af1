/**
 * One command moves ten different VMs away from a host, and another one brings them back. Guests verify their memory and
 * disks. Snapshots, incremental backups, UEFI variables and TPM state work as before.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { fileURLToPath } from "node:url";
import { labDown } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { Batch, Evacuation } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Backups } from "./testing/backups.fixture.ts";
import { RunningCommand } from "./testing/command.fixture.ts";
import { livingGuest, stateOn, until } from "./testing/faults.fixture.ts";
import { releaseLab } from "./testing/release-lab.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";

const isRoot = process.getuid?.() === 0;
const name = `ev${process.pid}`;
const run = promisify(execFile);
const topology = fileURLToPath(new URL("testing/ten-vms.yaml", import.meta.url));
const [home, other] = ["kvm1", "kvm2"];
const localFolder = "/var/lib/libvirt/images";
/** Ten emulated guests start slowly on a busy machine. */
const longMs = 1_200_000;

describe.skipIf(!isRoot)("a host with ten VMs", () => {
  const state = mkdtempSync(join(tmpdir(), "tl-evacuation-"));
  let lab: Lab;
  const backups = new Map<string, Backups>();
  let firmware = "";

  beforeAll(async () => {
    lab = await releaseLab({ name, topology, folder: state });
    for (const host of [home, other]) {
      await onHost(host, "mkdir", "-p", localFolder);
      await virsh(lab, host, "pool-define-as", "images", "dir", "--target", localFolder);
      await virsh(lab, host, "pool-start", "images");
    }
    await onHost(home, "truncate", "-s", "1M", "/srv/vms/tools.iso");
    await onHost(home, "qemu-img", "create", "-q", "-f", "qcow2", `${localFolder}/pair-b.qcow2`, "64M");
    await redefine("tools", (xml) => withDevice(xml, cdOf("/srv/vms/tools.iso")));
    for (const vm of ["local", "off"])
      await redefine(
        vm,
        (xml) => xml.replace(`/srv/vms/${vm}.qcow2`, `${localFolder}/${vm}.qcow2`),
        async () => {
          await onHost(home, "cp", "--sparse=always", `/srv/vms/${vm}.qcow2`, localFolder);
        },
      );
    await redefine("pair", (xml) => withDevice(xml, secondDiskOf(`${localFolder}/pair-b.qcow2`)));
    await redefine("firm", withFirmware);
    for (const each of ["clean", "patched"]) await virsh(lab, home, "snapshot-create-as", "snaps", each);
    // Their disks stay where they are, move to the shared pool, and are copied while the VM is off.
    for (const vm of ["daily", "local", "off"]) {
      await onHost(home, "mkdir", "-p", `/srv/vms/backups/${vm}`);
      backups.set(vm, new Backups(lab, vm, `/srv/vms/backups/${vm}`, state));
      await backups.get(vm)?.add(home);
    }
    await virsh(lab, home, "destroy", "off");
    await virsh(lab, home, "qemu-monitor-command", "pair", "--hmp", pattern("write"));
    for (const vm of running) await until(async () => (await lab.guestStatus(vm)) !== undefined);
    await virsh(lab, home, "suspend", "paused");
    firmware = await firmwareFiles(home);
  }, longMs);

  afterAll(async () => {
    await labDown({ name });
    rmSync(state, { recursive: true });
  });

  async function onHost(host: string, ...words: readonly string[]): Promise<string> {
    const [file = "", ...args] = [...lab.machineCommand(host), ...words];
    return (await run(file, args)).stdout.trim();
  }

  /** Stops the VM, changes its definition, and starts it again. */
  async function redefine(
    vm: string,
    change: (xml: string) => string,
    whileOff: () => Promise<void> = async () => undefined,
  ): Promise<void> {
    const file = join(state, `${vm}.xml`);
    writeFileSync(file, change(await virsh(lab, home, "dumpxml", vm, "--inactive")));
    await virsh(lab, home, "destroy", vm);
    await whileOff();
    await virsh(lab, home, "define", file);
    await virsh(lab, home, "start", vm);
  }

  const maintenance = async (...words: readonly string[]) =>
    await new RunningCommand(
      ["host", "maintenance", ...words, "--json", "--lab", name, "--state", state],
      {},
      [],
      longMs,
    ).ended;

  const reportOf = async (move: string): Promise<unknown> =>
    (await new RunningCommand(["migration", "show", move, "--json", "--lab", name, "--state", state], {}).ended).json;

  const firmwareFiles = async (host: string): Promise<string> => {
    const folder = `/var/lib/libvirt/swtpm/${await virsh(lab, host, "domuuid", "firm")}`;
    return await onHost(host, "md5sum", "/var/lib/libvirt/qemu/nvram/firm_VARS.fd", `${folder}/tpm2/tpm2-00.permall`);
  };

  const vmsOn = async (host: string): Promise<readonly string[]> =>
    (await virsh(lab, host, "list", "--all", "--name"))
      .split("\n")
      .filter((line) => line !== "")
      .toSorted();

  async function expectIntact(host: string): Promise<void> {
    expect(await vmsOn(host)).toEqual(all);
    expect(await stateOn(lab, host, "off")).toMatch(/^shut off/);
    expect(await virsh(lab, host, "domblklist", "off")).toContain(`${localFolder}/off.qcow2`);
    expect(await stateOn(lab, host, "paused")).toMatch(/^paused/);
    for (const vm of running) {
      await livingGuest(lab, vm);
      const status = await lab.guestStatus(vm, { verify: true });
      expect([vm, status]).toMatchObject([vm, { memoryErrors: 0, diskVerifyErrors: 0, writeErrors: 0 }]);
    }
    expect(await virsh(lab, host, "qemu-monitor-command", "pair", "--hmp", pattern("read"))).not.toMatch(/fail/i);
    expect(await firmwareFiles(host)).toBe(firmware);
    expect(await virsh(lab, host, "domblklist", "tools")).toContain("/srv/vms/tools.iso");
    for (const vm of ["daily", "local"]) await backups.get(vm)?.add(host);
  }

  test(
    "is evacuated with one command",
    async () => {
      const { json, exitCode, stderr } = await maintenance("enter", home);
      const { evacuation } = json as { readonly evacuation: Evacuation };
      const result = evacuation.vms.map(({ name: vm, state: at, why }) => `${vm} ${at}: ${why}`);
      const troubled = evacuation.vms.flatMap(({ move, why }) => (move === null || why === null ? [] : [move]));
      const reports = await Promise.all(troubled.map(reportOf));
      expect([result, reports, exitCode === 0 ? "" : stderr]).toEqual([all.map((vm) => `${vm} moved: null`), [], ""]);
      expect(await vmsOn(home)).toEqual([]);
      await expectIntact(other);
    },
    longMs,
  );

  test(
    "gets its VMs back with one command",
    async () => {
      const { json, exitCode, stderr } = await maintenance("exit", home, "--return");
      const { batch } = json as { readonly batch: Batch };
      const result = batch.steps.map(({ name: vm, state: at, why }) => `${vm} ${at}: ${why}`);
      expect([new Set(result), exitCode === 0 ? "" : stderr]).toEqual([
        new Set(all.map((vm) => `${vm} moved: null`)),
        "",
      ]);
      expect(await vmsOn(other)).toEqual([]);
      await expectIntact(home);
    },
    longMs,
  );

  test(
    "has VMs that continue where they were, with working snapshots and backups",
    async () => {
      await virsh(lab, home, "resume", "paused");
      await virsh(lab, home, "start", "off");
      await virsh(lab, home, "snapshot-revert", "snaps", "clean");
      for (const vm of ["paused", "off", "snaps"]) {
        await until(async () => (await lab.guestStatus(vm)) !== undefined);
        const status = await lab.guestStatus(vm, { verify: true });
        expect([vm, status]).toMatchObject([vm, { memoryErrors: 0, diskVerifyErrors: 0, writeErrors: 0 }]);
      }
      for (const [vm, chain] of backups) {
        await virsh(lab, home, "suspend", vm);
        await chain.add(home);
        expect([vm, (await chain.equalsFull(home)).at(-1)]).toEqual([vm, true]);
      }
    },
    longMs,
  );
});

const all = ["daily", "firm", "idle", "local", "off", "pair", "paused", "plain", "snaps", "tools"];
const running = all.filter((vm) => vm !== "off" && vm !== "paused");

const pattern = (action: "read" | "write"): string =>
  `qemu-io -d /machine/peripheral/virtio-disk1/virtio-backend "${action} -P 7 1M 1M"`;

const withDevice = (xml: string, device: string): string => xml.replace("</devices>", `${device}</devices>`);

const cdOf = (path: string): string =>
  `<disk type='file' device='cdrom'><driver name='qemu' type='raw'/><source file='${path}'/><target dev='sda' bus='sata'/><readonly/></disk>`;

const secondDiskOf = (path: string): string =>
  `<disk type='file' device='disk'><driver name='qemu' type='qcow2'/><source file='${path}'/><target dev='vdb' bus='virtio'/></disk>`;

/** The kernel of the guests is not signed for the keys of the firmware. */
const withFirmware = (xml: string): string =>
  withDevice(xml, "<tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>").replace(
    "<os>",
    "<os firmware='efi'><firmware><feature enabled='no' name='secure-boot'/></firmware>",
  );
