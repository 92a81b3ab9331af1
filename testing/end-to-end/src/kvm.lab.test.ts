/**
 * Guests under real KVM with vhost-net, in hosts whose processors are emulated. kvm2 has a newer processor than kvm1.
 * web1 checks its memory and its disk all the time. The tests build on each other.
 */
import { addressOf } from "@trunkline/lab";
import type { CompleteVm, GuestStatus } from "@trunkline/lab";
import type { CheckResult, CpuBaseline, Drill, MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { CompleteHosts, completeHostsMs, linesOf } from "./testing/complete-hosts.fixture.ts";
import type { Administrator } from "./testing/complete-hosts.fixture.ts";

type Host = "kvm1" | "kvm2";

const nic = { bridge: "br0", vlan: 110, isTagged: true } as const;
const web1: CompleteVm = { name: "web1", number: 51, nics: [nic] };
const firewall: CompleteVm = {
  name: "fw1",
  number: 54,
  queues: 2,
  nics: [{ bridge: "br-trunk", vlan: 130, isTagged: false, isTaggedByGuest: true }],
};
const largeFrames = { sw: "lag1 lag2", kvm1: "bond0 br0 br0.10 br0.20", kvm2: "bond0 br0 br0.10 br0.20" };
const migrations = 20;
const slowly = { timeout: 900_000, interval: 2_000 };

describe.runIf(process.getuid?.() === 0)("KVM guests", { timeout: completeHostsMs }, () => {
  const hosts = new CompleteHosts();
  let admin: Administrator;
  let home: Host = "kvm1";
  let migrated = 0;
  let before: GuestStatus | undefined;

  beforeAll(async () => {
    await hosts.up("complete-kvm");
    // Each frame is expensive for an emulated machine.
    for (const [machine, devices] of Object.entries(largeFrames))
      await hosts.lab.on(machine as Host | "sw", `for device in ${devices}; do ip link set $device mtu 9000; done`);
    admin = hosts.newAdministrator();
    await admin.addHosts();
  }, completeHostsMs);

  afterAll(async () => await hosts.down(), completeHostsMs);

  async function awaitGuest(vm: CompleteVm): Promise<void> {
    await expect.poll(async () => await hosts.lab.askGuest(vm, "status", 10), slowly).toBeDefined();
  }

  /** Lets web1 read all its pages and records again. It must have run and written since the last call. */
  async function expectIntact(): Promise<void> {
    const now = await hosts.lab.askGuest(web1, "verify", 300);
    expect(now).toMatchObject({ memoryErrors: 0, diskVerifyErrors: 0, writeErrors: 0 });
    for (const figure of ["uptimeMs", "recordsWritten", "memoryPagesChecked"] as const)
      expect(now?.[figure], `the guest's ${figure}`).toBeGreaterThan(before?.[figure] ?? 0);
    before = now;
  }

  async function migrate(...options: readonly string[]): Promise<MoveReport> {
    const target = home === "kvm1" ? "kvm2" : "kvm1";
    const report = (await admin.runs("migrate", "web1", "--to", target, "--json", ...options)).json as MoveReport;
    expect(report).toMatchObject({ outcome: "completed", runsOn: target });
    [home, migrated] = [target, migrated + 1];
    return report;
  }

  /** Lists the numbered pings without an answer, at a rate that the guest can answer. The slowest one marks the pause. */
  async function lostPings(work: () => Promise<MoveReport>): Promise<readonly string[]> {
    await hosts.lab.on(
      "adm",
      `ping -i 0.1 ${addressOf(web1, nic)} >/run/pings 2>&1 </dev/null & echo $! >/run/ping.pid`,
    );
    const { measured } = await work();
    expect(measured?.framesHandedOver).toBeGreaterThan(0);
    const answers = await hosts.lab.on("adm", "sleep 3; kill $(cat /run/ping.pid); cat /run/pings");
    const replies = [...answers.matchAll(/bytes from .* icmp_seq=(\d+) .* time=([\d.]+)/g)];
    const numbers = new Set(replies.map(([, number]) => Number(number)));
    const slowest = replies.reduce((one, other) => (Number(other[2]) > Number(one[2]) ? other : one));
    const [first, last] = [Math.min(...numbers), Math.max(...numbers)];
    return Array.from({ length: last - first }, (_, at) => first + at)
      .filter((number) => !numbers.has(number))
      .map((number) => `migration ${migrated}: ping ${number} of ${last}; ping ${slowest[1]} took ${slowest[2]} ms`);
  }

  const vhostThreadsOn = async (host: Host): Promise<number> =>
    Number(await hosts.lab.on(host, "ps -eLo comm | grep -c '^vhost-'"));

  const blocksOf = async (vm: string, target: Host): Promise<readonly CheckResult[]> =>
    (await admin.dryRun(vm, target)).checks.filter(({ severity }) => severity === "block");

  test("the guest runs under KVM, with vhost-net", async () => {
    await awaitGuest(web1);
    expect(await hosts.lab.on("kvm1", "virsh qemu-monitor-command web1 --hmp 'info kvm'")).toContain("enabled");
    expect(await vhostThreadsOn("kvm1")).toBe(1);
    await expectIntact();
  });

  test("a busy guest migrates", async () => {
    await hosts.lab.askGuest(web1, "load 8 8 8", 300);
    expect((await migrate()).measured?.rounds).toBeGreaterThan(1);
    await hosts.lab.askGuest(web1, "load 4 4 1", 300);
    await expectIntact();
  });

  test.each(["zstd", "relay"])("the transport %s compresses its memory", async (transport) => {
    const { predicted, evidence } = await migrate("--transport", transport);
    expect([predicted?.transport?.kind, evidence.filter(({ rule }) => rule === "transport")]).toEqual([transport, []]);
    await expectIntact();
  });

  test("it migrates by post-copy", async () => {
    const source = home;
    await migrate("--mode", "postcopy", "--rate", "50M");
    expect(await hosts.lab.on(source, "tail -n 40 /var/log/libvirt/qemu/web1.log")).toContain("reason=migrated");
    await expectIntact();
  });

  test("its disk moves to a local pool and back", async () => {
    const pools = { local: "/var/lib/libvirt/images", nfs: "/srv/vms" };
    for (const [pool, folder] of Object.entries(pools)) {
      await hosts.lab.on(home, `virsh pool-create-as ${pool} dir --target ${folder}`);
      await admin.runs("disk", "move", "web1", "vda", "--to", pool);
      expect(await hosts.lab.on(home, "virsh domblklist web1")).toContain(folder);
      await expectIntact();
    }
  });

  describe("with different processors", () => {
    async function startOn(host: Host, cpu: string): Promise<void> {
      const xml = `<domain type='kvm'><name>cpu</name><memory unit='MiB'>32</memory>${cpu}
<os><type arch='x86_64' machine='q35'>hvm</type></os><features><acpi/><apic/></features></domain>`;
      await hosts.lab.on(host, `cat >/run/cpu.xml <<END\n${xml}\nEND\nvirsh create /run/cpu.xml --paused`);
      onTestFinished(async () => {
        for (const each of hosts.lab.topology.hosts) await hosts.lab.on(each, "virsh destroy cpu || true");
      }, completeHostsMs);
    }

    const virshMigrates = async (from: Host, to: Host): Promise<boolean> => {
      const uris = `-c qemu+ssh://root@${from}/system migrate --live cpu qemu+ssh://root@${to}/system`;
      return (await hosts.lab.on("adm", `virsh ${uris} >&2 && echo done || true`)) === "done";
    };

    test.each([
      ["host-model", "kvm1", "kvm2", true],
      ["host-model", "kvm2", "kvm1", false],
      ["host-passthrough", "kvm2", "kvm1", undefined],
    ] as const)("%s from %s to %s is blocked if the guest would lose a feature", async (mode, from, to, isAccepted) => {
      await startOn(from, `<cpu mode='${mode}'/>`);
      const blocks = await blocksOf("cpu", to);
      expect(
        blocks.map(({ rule }) => rule),
        `details: ${linesOf(blocks)}`,
      ).toEqual(from === "kvm1" ? [] : ["cpu-compatible"]);
      const hasMigrated = await virshMigrates(from, to);
      expect(hasMigrated).toBe(isAccepted ?? hasMigrated);
      // libvirt may accept host-passthrough, and the guest then lacks the feature.
      const popcnt = "virsh qemu-monitor-command cpu --hmp 'qom-get /machine/unattached/device[0] popcnt'";
      expect(await hosts.lab.on(hasMigrated ? to : from, popcnt)).toBe(String(!hasMigrated));
    });

    test("the drill names the older host, and passes once the guest has the common model", async () => {
      const drill = async (cpu: string): Promise<Drill> => {
        await startOn("kvm2", cpu);
        await hosts.lab.on("kvm2", "virsh resume cpu");
        const { json } = await admin.tries("drill", "--memory", "64", "--json");
        await hosts.lab.on("kvm2", "virsh destroy cpu");
        return json as Drill;
      };
      const { guest, hosts: rows } = await drill("<cpu mode='host-model'/>");
      expect(guest?.accelerator).toBe("kvm");
      expect(rows.map(({ findings }) => findings)).toMatchObject([
        [{ rule: "cpu-compatible", fix: expect.stringContaining("host baseline") }],
        [],
      ]);
      const { common } = (await admin.runs("host", "baseline", "--json")).json as CpuBaseline;
      expect(await drill(common?.xml ?? "")).toMatchObject({ state: "passed" });
    });

    test("a guest with the common model migrates from the newer host", async () => {
      const { groups, common } = (await admin.runs("host", "baseline", "--json")).json as CpuBaseline;
      expect(groups.flatMap(({ extraFeatures }) => extraFeatures)).toContain("popcnt");
      await startOn("kvm2", common?.xml ?? "");
      expect(linesOf(await blocksOf("cpu", "kvm1"))).toBe("");
      expect(await virshMigrates("kvm2", "kvm1")).toBe(true);
    });
  });

  test(`the guest loses no packet, and finds no wrong page or record after ${migrations} migrations`, async () => {
    await admin.startController();
    const lost: string[] = [];
    for (let left = migrations - migrated; left > 0; left -= 1) lost.push(...(await lostPings(migrate)));
    expect(lost).toEqual([]);
    expect(await hosts.lab.on(home, "virsh list --name")).toBe("web1");
    await expectIntact();
  });

  test("a VLAN that the guest tags itself blocks while the switch lacks it", async () => {
    for (const host of hosts.lab.topology.hosts)
      await hosts.lab.on(host, "ip link add br-trunk up type bridge; ip link set eth2 master br-trunk");
    await hosts.lab.on("sw", "bridge vlan add vid 130 dev swp12");
    await hosts.lab.startVm(firewall, "kvm1");
    await awaitGuest(firewall);
    expect(linesOf(await blocksOf("fw1", "kvm2"))).toContain("130");
    await hosts.lab.on("sw", "bridge vlan add vid 130 dev swp22");
    await expect.poll(async () => linesOf(await blocksOf("fw1", "kvm2")), slowly).toBe("");
  });

  test("an evacuation takes both guests along, one of them with two queues", async () => {
    if (home === "kvm2") await migrate();
    await admin.runs("host", "maintenance", "enter", "kvm1");
    home = "kvm2";
    expect(await hosts.lab.on("kvm1", "virsh list --all --name")).toBe("");
    await awaitGuest(firewall);
    expect(await vhostThreadsOn("kvm2")).toBe(3);
    await expectIntact();
    await admin.runs("host", "maintenance", "exit", "kvm1");
    await hosts.lab.on("kvm2", "virsh 'destroy fw1; undefine fw1'");
  });

  test("the switch has seen only the addresses of cards and guests", async () => {
    const learned = await hosts.lab.on("sw", "bridge fdb show br br0 dynamic | cut -d' ' -f1 | sort -u");
    const cards = await Promise.all(
      (["adm", "kvm1", "kvm2"] as const).map(async (machine) => await hosts.lab.on(machine, "ip link")),
    );
    const foreign = learned.split("\n").filter((mac) => !mac.startsWith("52:54:00:92") && !cards.join().includes(mac));
    expect(foreign).toEqual([]);
  });

  test("a failover starts the guest on the other host, with every record that it had flushed", async () => {
    const { recordsWritten = Infinity } = (await hosts.lab.askGuest(web1, "status", 60)) ?? {};
    await hosts.lab.cutPower("kvm2");
    await expect
      .poll(async () => (await admin.tries("host", "confirm-off", "kvm2", "--yes", "--no-wait")).exitCode, slowly)
      .toBe(0);
    await awaitGuest(web1);
    expect(await hosts.lab.on("kvm1", "virsh list --name")).toBe("web1");
    const after = await hosts.lab.askGuest(web1, "verify", 300);
    expect(after).toMatchObject({ diskVerifyErrors: 0 });
    expect(after?.recordsWritten).toBeGreaterThanOrEqual(recordsWritten);
  });
});
