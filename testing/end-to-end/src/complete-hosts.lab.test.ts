/**
 * Migrations between complete hosts, by a user with sudo and without an inventory or a fabric document. web1 has the tag
 * 110 on a VLAN-aware bridge above an LACP bond. The tests build on each other.
 */
import type { SprawlReport } from "@trunkline/fabric";
import type { CheckResult, MoveReport } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { CompleteHosts, completeHostsMs, linesOf } from "./testing/complete-hosts.fixture.ts";
import type { Administrator } from "./testing/complete-hosts.fixture.ts";

const web1 = "10.91.110.51";
const restartLibvirt = `pid=$(cat /run/libvirtd.pid); kill $pid; while kill -0 $pid 2>/dev/null; do sleep 0.2; done
libvirtd --daemon; virsh list`;

describe.runIf(process.getuid?.() === 0)("complete hosts", { timeout: completeHostsMs }, () => {
  const hosts = new CompleteHosts();
  let admin: Administrator;

  beforeAll(async () => {
    await hosts.up("complete-hosts");
    admin = hosts.newAdministrator();
    await admin.addHosts();
    await admin.addSwitch();
    if (!(await hosts.answers(web1))) throw new Error("web1 does not answer");
  }, completeHostsMs);

  afterAll(async () => {
    await hosts.down();
    await hosts.removeVmsAndPools();
  }, completeHostsMs);

  /** Changes a machine until the end of the test. */
  async function change(machine: "sw" | "kvm1" | "kvm2", script: string, undo: string): Promise<void> {
    await hosts.lab.on(machine, script);
    onTestFinished(async () => void (await hosts.lab.on(machine, undo)), completeHostsMs);
  }

  async function blocksOf(vm: string, target = "kvm2"): Promise<readonly CheckResult[]> {
    return (await admin.dryRun(vm, target)).checks.filter(({ severity }) => severity === "block");
  }

  const fixesOf = (checks: readonly CheckResult[]): string => checks.map(({ fix }) => fix).join("\n");

  const placesOf = async (vm: string): Promise<readonly string[]> => {
    const lists = await Promise.all(
      hosts.lab.topology.hosts.map(
        async (host) => [host, await hosts.lab.on(host, "virsh list --all --name")] as const,
      ),
    );
    return lists.flatMap(([host, names]) => (names.split("\n").includes(vm) ? [host] : []));
  };

  test("the fabric has the VMs and the VLANs of the hosts", async () => {
    // Without a document, the fabric has no gateway between the two VLANs.
    expect((await admin.runs("fabric", "path", "web1", "db1")).stdout).toMatch(
      /unknown: vlan-110[^]*unknown: vlan-120/,
    );
    await admin.runs("fabric", "check", "--move", "web1=kvm2");
    await change("kvm2", "bridge vlan del vid 110 dev bond0", "bridge vlan add vid 110 dev bond0");
    const { exitCode, stdout } = await admin.tries("fabric", "check", "--move", "web1=kvm2");
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining("bond0")]);
  });

  test("fabric sprawl offers no VLAN for removal that hosts or VMs use", async () => {
    const { json } = await admin.runs("fabric", "sprawl", "--json");
    const { ports } = json as SprawlReport;
    const usedOn = (name: string) => ports.find(({ end }) => end.device === "sw" && end.port === name)?.inUse;
    expect(["swp10", "swp20", "swp12"].map((name) => usedOn(name))).toEqual([
      [10, 20, 30, 110],
      expect.arrayContaining([10, 20, 30]),
      [120],
    ]);
  });

  test("a bridge without the VLAN blocks, although tcpdump sees the frames, and the fix names its uplink", async () => {
    await change("kvm2", "bridge vlan del vid 110 dev bond0", "bridge vlan add vid 110 dev bond0");
    await change("kvm2", "ip tuntap add other mode tap; ip link set other master br0 up", "ip link delete other");
    const fixes = fixesOf(await blocksOf("web1"));
    expect(fixes).toMatch(/kvm2.*bridge vlan add dev bond0 vid 110/);
    expect(fixes).not.toMatch(/swp|lag2/);
  });

  test("a switch without the VLAN blocks, and the fix names its LAG", async () => {
    await change("sw", "bridge vlan del vid 110 dev lag2", "bridge vlan add vid 110 dev lag2");
    const fixes = fixesOf(await blocksOf("web1"));
    expect(fixes).toContain("lag2");
    expect(fixes).not.toMatch(/swp2|bond0/);
  });

  test("the switch is asked for the VLAN of a sub-interface", async () => {
    await change("sw", "bridge vlan del vid 120 dev swp22", "bridge vlan add vid 120 dev swp22");
    const blocks = await blocksOf("db1");
    expect(linesOf(blocks.filter(({ rule }) => rule !== "vlan-heard"))).toMatch(/swp22.*120|120.*swp22/);
  });

  test("a target without AppArmor blocks", async () => {
    const disable = `echo 'security_driver = "none"' >>/etc/libvirt/qemu.conf`;
    await change("kvm2", `${disable}; ${restartLibvirt}`, `sed -i '$d' /etc/libvirt/qemu.conf; ${restartLibvirt}`);
    expect((await blocksOf("web1")).map(({ rule }) => rule)).toEqual(["security-driver"]);
  });

  test("files are compared in a folder that only QEMU may enter", async () => {
    await change("sw", "chmod 770 /srv/export", "chmod 755 /srv/export");
    // NFS clients cache permissions for up to a minute.
    for (const host of hosts.lab.topology.hosts)
      await hosts.lab.on(host, "while stat /srv/vms/web1.qcow2 >/dev/null 2>&1; do sleep 1; done");
    const { checks } = await admin.dryRun("web1", "kvm2");
    const ofFiles = checks.filter(({ message }) => message.includes("/srv/vms/"));
    expect(linesOf(ofFiles)).toMatch(/^pass disk-reachable: .*\npass host-file: .*$/);
  });

  test("a VM with a tagged VLAN moves, and answers on its new host", async () => {
    const { json } = await admin.runs("migrate", "web1", "--to", "kvm2", "--json");
    expect(json).toMatchObject({ outcome: "completed", runsOn: "kvm2" });
    expect([await placesOf("web1"), await hosts.answers(web1)]).toEqual([["kvm2"], true]);
  });

  test("the relay encrypts memory and a local disk while AppArmor confines QEMU, and the clocks differ by a day", async () => {
    await change("kvm2", "date -s '-1 day'", "date -s '+1 day'");
    const image = "/var/lib/libvirt/images/local.raw";
    for (const host of hosts.lab.topology.hosts)
      await hosts.lab.on(host, "virsh pool-create-as local dir --target /var/lib/libvirt/images");
    await hosts.lab.on(
      "kvm1",
      `seq 2000000 >${image}; truncate -s 32M ${image}; virsh "attach-disk db1 ${image} vdz --config; destroy db1; start db1"`,
    );
    expect(await hosts.answers("10.91.120.52")).toBe(true);
    const { json } = await admin.runs("migrate", "db1", "--to", "kvm2", "--copy-storage", "full", "--json");
    const { outcome, evidence, measured } = json as MoveReport;
    expect([outcome, measured?.encryption, evidence.filter(({ rule }) => rule === "transport")]).toEqual([
      "completed",
      "relay",
      [],
    ]);
    expect(await hosts.lab.on("kvm2", `cksum ${image}`)).toBe(await hosts.lab.on("kvm1", `cksum ${image}`));
    for (const host of hosts.lab.topology.hosts)
      expect(await hosts.lab.on(host, "stat -c %a /run/libvirt/relay")).toContain("3733");
    expect(await hosts.lab.on("kvm2", "virsh dominfo db1")).toMatch(/apparmor[^]*enforcing/);
  });

  test("a native VLAN on the switch blocks, and a VM that moves anyway is not called reachable", async () => {
    await change("sw", "bridge vlan add vid 110 dev lag1 pvid untagged", "bridge vlan add vid 110 dev lag1");
    const rules = new Set((await blocksOf("web1", "kvm1")).map(({ rule }) => rule));
    expect(rules.size).toBeGreaterThan(0);
    const accepted = [...rules].flatMap((rule) => ["--accept", rule]);
    const { json } = await admin.tries("migrate", "web1", "--to", "kvm1", "--json", ...accepted);
    expect(json).toEqual(expect.objectContaining({ runsOn: "kvm1" }));
    expect([await placesOf("web1"), await hosts.answers(web1, false)]).toEqual([["kvm1"], false]);
    expect((json as MoveReport).reached).not.toBe(true);
  });
});
