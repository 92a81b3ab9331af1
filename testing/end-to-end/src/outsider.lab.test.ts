/** Other programs start, copy and kill VMs beside a controller with automatic failover. Each fault has a healthy twin. */
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { until } from "./testing/faults.fixture.ts";
import { Site, hosts } from "./testing/site.fixture.ts";

const caseMs = 600_000;
/** The audit runs every second, so a wrong alarm would show within this time. */
const quietMs = 6_000;

describe.skipIf(process.getuid?.() !== 0)("a controller beside other programs", { timeout: caseMs }, () => {
  let site: Site;
  const defined: (readonly [host: string, vm: string])[] = [];

  beforeAll(async () => {
    site = await Site.up(`out${process.pid}`);
    await site.install();
    await site.repair();
    // Like iSCSI or LVM, an NBD export has no lock against a second writer.
    await site.sh(
      "adm",
      "truncate -s 16M /root/lun; qemu-nbd --fork -t -e 16 -f raw -b 192.168.10.9 -x lun /root/lun </dev/null >/dev/null 2>&1",
    );
  }, caseMs);

  afterEach(async () => {
    for (const [host, vm] of defined.splice(0))
      await site.sh(host, 'virsh destroy "$1" || true; virsh undefine "$1" || true', vm);
  });

  afterAll(async () => {
    await site.down();
  });

  const lun = (more = ""): string =>
    `<disk type='network' device='disk'><driver name='qemu' type='raw' cache='none'/><source protocol='nbd' name='lun'><host name='192.168.10.9' port='10809'/></source><target dev='vdb' bus='virtio'/>${more}</disk>`;

  async function define(host: string, name: string, disks: string): Promise<void> {
    const xml = `<domain type='qemu'><name>${name}</name><memory unit='MiB'>32</memory><os><type arch='x86_64' machine='pc'>hvm</type></os><features><acpi/></features><devices>${disks}</devices></domain>`;
    await site.sh(host, 'echo "$1" | virsh -q define /dev/stdin', xml);
    defined.push([host, name]);
  }

  const findings = async (): Promise<readonly string[]> =>
    (await site.alarms())
      .filter(({ kind }) => /^(?:vm-(?:runs|ran|crashed|down|missing|not)|disk-two|host-silent)/.test(kind))
      .map(({ severity, kind, vms = [] }) => [severity, kind, ...vms.toSorted()].join(" "))
      .toSorted();

  async function untilFound(...expected: readonly string[]): Promise<void> {
    let found: readonly string[] = [];
    await until(
      async () => (found = await findings()).join() === expected.toSorted().join(),
      () => found.join(),
    );
  }

  async function expectQuiet(): Promise<void> {
    await sleep(quietMs);
    expect(await findings()).toEqual([]);
  }

  test("a migration by virsh raises nothing, and a start of the definition that it left does", async () => {
    await define("kvm2", "san", lun());
    defined.push(["kvm3", "san"]);
    await site.virsh("kvm2", "start", "san");
    await site.virsh(
      "kvm2",
      "migrate",
      "--live",
      "--persistent",
      "san",
      "qemu+ssh://root@kvm3/system",
      "tcp://10.0.20.13",
    );
    await expectQuiet();
    await site.virsh("kvm2", "start", "san");
    await untilFound("critical vm-runs-twice san");
    expect(await site.trunkline("failover", "status")).toMatchObject({
      verdict: { state: "bad", summary: "more than one copy of san runs" },
    });
    await site.virsh("kvm2", "destroy", "san");
    await untilFound();
  });

  test("Trunkline refuses to start a second writer, and reports one that gets its disk while it runs", async () => {
    await define("kvm2", "owner", lun());
    await define("kvm3", "twin", lun());
    await define("kvm1", "late", "");
    await site.virsh("kvm2", "start", "owner");
    await site.virsh("kvm1", "start", "late");
    expect(await site.trunkline("vm", "start", "twin")).toMatchObject({
      error: { code: "vm.no-place", message: expect.stringContaining("in use by owner on kvm2") },
    });
    await expectQuiet();
    await site.sh("kvm1", 'echo "$1" | virsh attach-device late /dev/stdin --live', lun());
    await untilFound("critical disk-two-writers late owner");
  });

  test("a start finds the file of a running VM under another path", async () => {
    const file = (path: string, more = ""): string =>
      `<disk type='file' device='disk'><driver name='qemu' type='raw' cache='none'/><source file='${path}'/><target dev='vda' bus='virtio'/>${more}</disk>`;
    await site.sh("kvm1", "cd /srv/vms; truncate -s 16M plain.raw; chmod 666 plain.raw; ln -s plain.raw link.raw");
    await define("kvm1", "plain", file("/srv/vms/plain.raw"));
    await define("kvm2", "linked", file("/srv/vms/link.raw"));
    await site.virsh("kvm1", "start", "plain");
    expect(await site.trunkline("vm", "start", "linked", "--dry-run")).toMatchObject({
      error: { message: expect.stringContaining("in use by plain on kvm1") },
    });
  });

  test("a shareable disk and a common base image raise nothing", async () => {
    await site.sh(
      "kvm1",
      "cd /srv/vms; qemu-img create -q -f qcow2 base.qcow2 16M; for vm in one two; do qemu-img create -q -f qcow2 -F qcow2 -b base.qcow2 $vm.qcow2; done",
    );
    for (const [host, vm] of [
      ["kvm2", "one"],
      ["kvm3", "two"],
    ] as const) {
      const own = `<disk type='file' device='disk'><driver name='qemu' type='qcow2' cache='none'/><source file='/srv/vms/${vm}.qcow2'/><target dev='vda' bus='virtio'/></disk>`;
      await define(host, vm, own + lun("<shareable/>"));
      expect(await site.trunkline("vm", "start", vm, "--on", host)).toMatchObject({ result: { power: "running" } });
    }
    await expectQuiet();
  });

  test.each(["SIGKILL", "SIGTERM"] as const)("a VM restarts after %s, and keeps its data", async (signal) => {
    const host = await site.hostOf("db");
    await site.survive(["db"], async () => {
      for (const pid of await site.lab.qemuPids(host, "db")) process.kill(pid, signal);
      await untilFound("critical vm-crashed db");
    });
    await untilFound("warning vm-crashed db");
    await site.trunkline("failover", "cancel", "db");
    expect([await site.hostOf("db"), await findings()]).toEqual([host, []]);
  });

  test("saved guests raise nothing, until their host goes down too; then they wait for that host", async () => {
    const host = await site.hostOf("job");
    const guests = (await site.virsh(host, "list", "--name")).split("\n").filter((name) => name !== "");
    await site.survive(guests, async () => {
      for (const vm of guests) await site.virsh(host, "managedsave", vm);
      await expectQuiet();
      await site.cutPower([host]);
      await site.untilStatus((status) => status.vms.filter(({ phase }) => phase === "held").length === guests.length);
      expect(await findings()).toContain(`critical host-silent ${guests.toSorted().join(" ")}`);
      expect(await site.trunkline("vm", "start", "job")).toMatchObject({ error: { code: "vm.no-place" } });
      await site.powerOn([host]);
    });
    expect(await site.hostOf("job")).toBe(host);
    await untilFound();
  });

  test("the VMs of a reinstalled host stay known, and start from their stored definitions", async () => {
    await site.repair();
    const host = await site.hostOf("job");
    const guests = (await site.virsh(host, "list", "--name")).split("\n").filter((name) => name !== "");
    await site.survive(guests, async () => {
      await site.killController();
      await site.cutPower([host]);
      const folder = join(site.lab.plan.folder, host, "etc/qemu");
      for (const file of readdirSync(folder)) if (file.endsWith(".xml")) rmSync(join(folder, file));
      await site.powerOn(hosts);
      await site.startController();
      await untilFound(...guests.map((vm) => `critical vm-not-restarted ${vm}`));
      for (const vm of guests)
        expect(await site.trunkline("vm", "start", vm, "--on", host)).toMatchObject({ result: { power: "running" } });
    });
    await untilFound();
  });
});
