/**
 * Complete hosts behind the stand-in for Proxmox VE, which migrates their VM with libvirt. Trunkline knows the hosts
 * only through the stand-in, and their cables only from the switch. The tests build on each other.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startProxmoxProcess } from "@trunkline/adapters/testing";
import type { ProxmoxProcess } from "@trunkline/adapters/testing";
import type { Alarm } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CompleteHosts, completeHostsMs, linesOf } from "./testing/complete-hosts.fixture.ts";
import type { Administrator } from "./testing/complete-hosts.fixture.ts";

const web1 = "10.91.110.51";
const waiting = { timeout: 600_000, interval: 2_000 };

/** The first bond and bridge of a complete host, as Proxmox VE would list them. */
const nodeOf = (number: number) => ({
  name: `kvm${number}`,
  interfaces: [
    ...[0, 1].map((card) => ({ iface: `eth${card}`, type: "eth", altnames: [`enx525400910${number}0${card}`] })),
    { iface: "bond0", type: "bond", slaves: "eth0 eth1", bond_mode: "802.3ad" },
    { iface: "br0", type: "bridge", bridge_ports: "bond0", bridge_vlan_aware: 1, bridge_vids: "10 20 30 110" },
  ].map((entry) => ({ ...entry, active: 1 })),
});

const spec = {
  nodes: [nodeOf(1), nodeOf(2)],
  vms: [
    { vmid: 100, name: "web1", node: "kvm1", memoryMiB: 32, nets: ["virtio=52:54:00:92:6E:51,bridge=br0,tag=110"] },
  ],
  script: `virsh -c "qemu+ssh://root@$2/system" migrate --live --persistent --undefinesource "$1" "qemu+ssh://root@$3/system" --migrateuri "tcp://$3"`,
};

describe.runIf(process.getuid?.() === 0)("complete hosts behind Proxmox VE", { timeout: completeHostsMs }, () => {
  const hosts = new CompleteHosts();
  const folder = mkdtempSync(join(tmpdir(), "tl-proxmox-"));
  let admin: Administrator;
  let proxmox: ProxmoxProcess | undefined;

  beforeAll(async () => {
    await hosts.up("complete-hosts");
    if (!(await hosts.answers(web1))) throw new Error("web1 does not answer");
    await hosts.lab.on("sw", "bridge vlan del vid 110 dev lag2");
    proxmox = await startProxmoxProcess(spec, hosts.lab.machineCommand("adm"));
    writeFileSync(join(folder, "token"), proxmox.tokens.move, { mode: 0o600 });
    admin = hosts.newAdministrator();
    await admin.runs(
      "manager",
      "add",
      proxmox.url,
      "--token-file",
      join(folder, "token"),
      "--allow",
      "migrate",
      "--yes",
    );
    await admin.addSwitch();
    await admin.startController();
  }, completeHostsMs);

  afterAll(async () => {
    await proxmox?.[Symbol.asyncDispose]();
    await hosts.down();
    rmSync(folder, { recursive: true });
  }, completeHostsMs);

  async function alarmsOf(kind: Alarm["kind"]): Promise<readonly string[]> {
    const { alarms } = (await admin.tries("alarm", "list", "--json")).json as { alarms: readonly Alarm[] };
    return alarms.filter((alarm) => alarm.kind === kind).map(({ title, why }) => `${title}: ${why}`);
  }

  const runsOn = async (host: "kvm1" | "kvm2"): Promise<boolean> =>
    (await hosts.lab.on(host, "virsh list --name")).split("\n").includes("web1");

  test("a migration to a host whose switch port lacks the VLAN is blocked, and never reaches Proxmox VE", async () => {
    await expect.poll(async () => (await alarmsOf("vm-at-risk")).join("\n"), waiting).toContain("kvm2");
    const blocks = (await admin.dryRun("web1", "kvm2")).checks.filter(({ severity }) => severity === "block");
    expect(linesOf(blocks)).toMatch(/lag2.*VLAN 110/);
    expect((await admin.tries("migrate", "web1", "--to", "kvm2", "--json")).json).toMatchObject({ outcome: "refused" });
    expect([(await proxmox?.ask("state"))?.migrations, await runsOn("kvm1"), await hosts.answers(web1)]).toEqual([
      0,
      true,
      true,
    ]);
    expect(await alarmsOf("vm-cut-off")).toEqual([]);
  });

  test("the same migration by somebody else loses every ping, and raises the alarm", async () => {
    expect(await proxmox?.ask("migrate 100 kvm2")).toMatchObject({ nodes: { web1: "kvm2" } });
    expect([await runsOn("kvm2"), await hosts.answers(web1, false)]).toEqual([true, false]);
    await expect.poll(async () => (await alarmsOf("vm-cut-off")).join("\n"), waiting).toMatch(/web1[^]*lag2/);
  });

  test("a checked migration brings the VM back, and ends the alarm", async () => {
    const { json } = await admin.runs("migrate", "web1", "--to", "kvm1", "--json");
    expect(json).toMatchObject({ outcome: "completed", runsOn: "kvm1" });
    expect([await runsOn("kvm1"), await hosts.answers(web1)]).toEqual([true, true]);
    await expect.poll(async () => await alarmsOf("vm-cut-off"), waiting).toEqual([]);
  });

  test("with the VLAN on the switch port, the first migration is allowed", async () => {
    await hosts.lab.on("sw", "bridge vlan add vid 110 dev lag2");
    const verdicts = async () =>
      (await admin.dryRun("web1", "kvm2")).checks
        .filter(({ rule }) => rule === "vlan-trunked")
        .map(({ severity }) => severity);
    await expect.poll(verdicts, waiting).toEqual(["pass"]);
  });
});
