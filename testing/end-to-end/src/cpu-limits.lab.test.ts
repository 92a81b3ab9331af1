/** The CPU limit of a resource pool on complete hosts, measured in their kernels. The tests build on each other. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { PoolStatus } from "@trunkline/model";
import { CompleteHosts, completeHostsMs, linesOf } from "./testing/complete-hosts.fixture.ts";
import type { Administrator } from "./testing/complete-hosts.fixture.ts";

type Host = "kvm1" | "kvm2";

const limitThreads = 0.1;
/** Linux lets a thread overrun its quota by up to a timer tick. */
const tolerance = 1.2;
const patience = { timeout: 600_000, interval: 2_000 };

/** The guest is a boot sector with an endless loop: `jmp $`. The file server does not trust root. */
const defineBusyVm = `{ printf '\\353\\376'; head -c 508 /dev/zero; printf '\\125\\252'; } >/tmp/busy.img
truncate -s 1M /tmp/busy.img
setpriv --reuid libvirt-qemu --regid libvirt-qemu --clear-groups sh -c 'umask 077; cat >/srv/vms/busy.img' </tmp/busy.img
cat >/tmp/busy.xml <<END
<domain type="qemu"><name>busy</name><memory unit="MiB">16</memory><os><type arch="x86_64" machine="pc">hvm</type></os>
<devices><disk type="file" device="disk"><driver name="qemu" type="raw" cache="none"/><source file="/srv/vms/busy.img"/>
<target dev="vda" bus="virtio"/></disk><controller type="usb" model="none"/></devices></domain>
END
virsh "define /tmp/busy.xml; start busy"`;

/**
 * Prints the uptime and the idle time of the host in seconds, and the processor time of the vCPU in nanoseconds, twice.
 * Other threads may end while grep reads.
 */
const readTimes = `task=$(grep -sl '^CPU 0' /proc/$(cat /run/libvirt/qemu/busy.pid)/task/*/comm) || [ -n "$task" ]
for turn in 1 2; do read times </proc/uptime; read ns rest <\${task%comm}schedstat; echo $times $ns; [ $turn = 2 ] || sleep 20; done`;

describe.runIf(process.getuid?.() === 0)("CPU limits on complete hosts", { timeout: completeHostsMs }, () => {
  const hosts = new CompleteHosts();
  let admin: Administrator;

  beforeAll(async () => {
    await hosts.up("complete-hosts");
    // The other guests would take the processor of the host.
    await hosts.lab.on("kvm1", `for vm in $(virsh list --name); do virsh destroy $vm; done\n${defineBusyVm}`);
    admin = hosts.newAdministrator();
    await admin.addHosts();
    await admin.startController();
    await admin.runs("pool", "set", "small", "--cpu-limit", String(limitThreads), "--cpu-shares", "low");
    await admin.runs("pool", "assign", "small", "busy");
  }, completeHostsMs);

  afterAll(async () => {
    await hosts.down();
    await hosts.removeVmsAndPools();
  }, completeHostsMs);

  async function measure(host: Host, when: string): Promise<{ threads: number; idleThreads: number }> {
    const times = (await hosts.lab.on(host, readTimes)).split(/\s+/).map(Number);
    const [fromS = NaN, fromIdleS = NaN, fromNs = NaN, toS = NaN, toIdleS = NaN, toNs = NaN] = times;
    const threads = (toNs - fromNs) / 1e9 / (toS - fromS);
    const idleThreads = (toIdleS - fromIdleS) / (toS - fromS);
    process.stdout.write(`${when}: ${threads.toFixed(3)} threads on ${host}, ${idleThreads.toFixed(3)} idle\n`);
    return { threads, idleThreads };
  }

  async function expectLimited(host: Host, when: string): Promise<void> {
    const { threads } = await measure(host, when);
    expect(threads).toBeLessThan(limitThreads * tolerance);
    expect(threads).toBeGreaterThan(limitThreads / 2);
  }

  /** The host has one thread, and the controller's calls can take most of it. Without a limit, the guest takes the rest. */
  async function expectUnlimited(host: Host, when: string): Promise<void> {
    const { threads, idleThreads } = await measure(host, when);
    expect(threads).toBeGreaterThan(limitThreads * tolerance);
    expect(idleThreads).toBeLessThan(0.01);
  }

  const scheduling = async (host: Host): Promise<string> =>
    (await hosts.lab.on(host, "virsh schedinfo busy | grep -E 'cpu_shares|vcpu_quota'")).replaceAll(/\s+/g, " ");
  const limited = "cpu_shares : 200 vcpu_quota : 10000";
  /** Without a quota, libvirt prints -1 or its greatest value. */
  const unlimited = /^cpu_shares : 100 vcpu_quota : (?:-1|17592186044415)$/;

  const states = async (): Promise<readonly string[] | undefined> => {
    const { pools } = (await admin.runs("pool", "list", "--json")).json as { pools: readonly PoolStatus[] };
    return pools[0]?.cpuControls?.map(({ state, why }) => why ?? state);
  };

  test("without the setting, the limit changes nothing on the host", async () => {
    await expectUnlimited("kvm1", "setting off");
    expect(await scheduling("kvm1")).toMatch(unlimited);
    expect(await states()).toBeUndefined();
  });

  test("with the setting, the limit holds, and the definition stays unchanged", async () => {
    await admin.runs("setting", "set", "pools.enforceCpu", "true");
    await expect.poll(states, patience).toEqual(["applied"]);
    expect(await scheduling("kvm1")).toBe(limited);
    await expectLimited("kvm1", "before the migration");
    expect(await hosts.lab.on("kvm1", "virsh dumpxml --inactive busy")).not.toMatch(/cputune|trunkline/);
  });

  test("the limit holds after a migration", async () => {
    expect(linesOf((await admin.dryRun("busy", "kvm2")).checks)).not.toMatch(/cputune|metadata/);
    await admin.runs("migrate", "busy", "--to", "kvm2");
    expect(await scheduling("kvm2")).toBe(limited);
    await expectLimited("kvm2", "after the migration");
    expect(await hosts.lab.on("kvm2", "virsh dumpxml --inactive busy")).not.toMatch(/cputune|trunkline/);
  });

  test("the limit holds after a restart without Trunkline", async () => {
    await hosts.lab.on("kvm2", 'virsh "destroy busy; start busy"');
    await expect.poll(async () => await scheduling("kvm2"), patience).toBe(limited);
    await expectLimited("kvm2", "after a restart");
  });

  test("without the setting, the VM gets its former values back", async () => {
    await admin.runs("setting", "set", "pools.enforceCpu", "false");
    await expect
      .poll(async () => await hosts.lab.on("kvm2", "virsh dumpxml busy"), patience)
      .not.toContain("trunkline");
    expect(await scheduling("kvm2")).toMatch(unlimited);
    await expectUnlimited("kvm2", "setting off again");
  });
});
