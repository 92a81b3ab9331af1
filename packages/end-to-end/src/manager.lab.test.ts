/**
 * The stand-in for Proxmox VE describes two complete hosts, and Trunkline reads their real switch. A second
 * administrator moves the VM with libvirt, so that a missing VLAN really loses packets.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startProxmoxProcess } from "@trunkline/adapters/testing";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { CompleteHosts, completeHostsMs, linesOf } from "./testing/complete-hosts.fixture.ts";

const web1 = "10.91.110.51";
const interfaces = [
  ...["eth0", "eth1"].map((iface) => ({ iface, type: "eth", active: 1 })),
  { iface: "bond0", type: "bond", active: 1, slaves: "eth0 eth1", bond_mode: "802.3ad" },
  { iface: "br0", type: "bridge", active: 1, bridge_ports: "bond0", bridge_vlan_aware: 1, bridge_vids: "10 20 30 110" },
];

describe.runIf(process.getuid?.() === 0)("a manager on complete hosts", { timeout: completeHostsMs }, () => {
  const hosts = new CompleteHosts();
  beforeAll(async () => await hosts.up("complete-hosts"), completeHostsMs);
  afterAll(async () => await hosts.down(), completeHostsMs);

  test("a missing VLAN blocks a migration, and the same migration by another user raises an alarm", async () => {
    expect(await hosts.answers(web1)).toBe(true);
    const mac = await hosts.lab.on("kvm1", "virsh domiflist web1 | grep -Eo '([0-9a-f]{2}:){5}[0-9a-f]{2}'");
    const cluster = {
      nodes: ["kvm1", "kvm2"].map((name) => ({ name, interfaces })),
      vms: [{ vmid: 100, name: "web1", node: "kvm1", nets: [`virtio=${mac},bridge=br0,tag=110`] }],
    };
    await using pve = await startProxmoxProcess(cluster, hosts.lab.machineCommand("adm"));
    const folder = mkdtempSync(join(tmpdir(), "tl-manager-"));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    writeFileSync(join(folder, "token"), pve.tokens.move);
    const admin = hosts.newAdministrator();
    await admin.addSwitch();
    const login = ["--token-file", join(folder, "token"), "--fingerprint", pve.fingerprint];
    await admin.runs("manager", "add", pve.url, ...login, "--allow", "migrate");
    expect(linesOf((await admin.dryRun("web1", "kvm2")).checks)).toMatch(/^pass vlan-trunked/m);

    await hosts.lab.on("sw", "bridge vlan del vid 110 dev lag2");
    onTestFinished(async () => void (await hosts.lab.on("sw", "bridge vlan add vid 110 dev lag2")), completeHostsMs);
    await admin.startController();
    onTestFinished(async () => void (await admin.tries("serve", "--stop")), completeHostsMs);
    const alarms = async (): Promise<string> => (await admin.tries("alarm", "list", "--json")).stdout;
    const blocked = await admin.tries("migrate", "web1", "--to", "kvm2");
    expect([blocked.exitCode, blocked.stdout + blocked.stderr]).toEqual([1, expect.stringContaining("lag2")]);
    expect(await pve.ask("state")).toEqual({ nodes: { web1: "kvm1" }, migrations: 0 });
    await expect.poll(alarms, { timeout: completeHostsMs }).toContain("web1 would be cut off on kvm2");

    const other = hosts.newAdministrator();
    await other.addHosts();
    const blocks = (await other.dryRun("web1", "kvm2")).checks.filter(({ severity }) => severity === "block");
    await other.tries("migrate", "web1", "--to", "kvm2", ...blocks.flatMap(({ rule }) => ["--accept", rule]));
    await pve.ask("migrate 100 kvm2");
    expect([await hosts.lab.on("kvm2", "virsh list --name"), await hosts.answers(web1, false)]).toEqual([
      "web1",
      false,
    ]);
    await expect.poll(alarms, { timeout: completeHostsMs }).toContain("web1 is cut off from its network on kvm2");
  });
});
