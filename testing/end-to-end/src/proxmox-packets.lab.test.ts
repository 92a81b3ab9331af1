/**
 * Complete hosts with the devices of Proxmox VE, behind the stand-in for its API. Trunkline logs in to them, but not to the
 * switch. Guests that really connect judge the matrix. The tests build on each other.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startProxmoxProcess } from "@trunkline/adapters/testing";
import type { ProxmoxProcess } from "@trunkline/adapters/testing";
import type { Alarm, ManagerTest, NetworkMatrix } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CompleteHosts, completeHostsMs, linesOf } from "./testing/complete-hosts.fixture.ts";
import type { Administrator } from "./testing/complete-hosts.fixture.ts";
import * as nodes from "./testing/proxmox-nodes.fixture.ts";

const { layouts, plug, unplug, vlanChange } = nodes;
const web1 = "10.91.110.51";
const waiting = { timeout: 180_000, interval: 2_000 };

const containers = layouts.map(({ bridge, tag, hasFirewall = false }, at) => ({
  vmid: 200 + at,
  name: `ct${200 + at}`,
  node: "kvm1",
  isContainer: true,
  nets: [
    `name=eth0,hwaddr=${nodes.macOf(200 + at)},bridge=${bridge},firewall=${Number(hasFirewall)}${tag === undefined ? "" : `,tag=${tag}`}`,
  ],
}));

const spec = {
  nodes: [1, 2].map((number) => ({
    name: `kvm${number}`,
    ip: `10.91.10.1${number}`,
    interfaces: nodes.interfacesOfNode,
  })),
  vms: [
    { vmid: 100, name: "web1", node: "kvm1", memoryMiB: 32, nets: ["virtio=52:54:00:92:6E:51,bridge=br0,tag=110"] },
    {
      vmid: 101,
      name: "spare",
      node: "kvm1",
      status: "stopped",
      nets: ["virtio=52:54:00:92:6E:59,bridge=br0,tag=110"],
    },
    ...containers,
  ],
  settings: nodes.sdnSettings,
  script: `virsh -c "qemu+ssh://root@$2/system" migrate --live --persistent --undefinesource "$1" "qemu+ssh://root@$3/system" --migrateuri "tcp://$3"`,
};

const all = (state: string): Record<string, string> => Object.fromEntries(layouts.map(({ label }) => [label, state]));

describe.runIf(process.getuid?.() === 0)("Proxmox nodes with an ssh login", { timeout: completeHostsMs }, () => {
  const hosts = new CompleteHosts();
  const folder = mkdtempSync(join(tmpdir(), "tl-proxmox-"));
  const servers: ProxmoxProcess[] = [];
  let admin: Administrator;

  async function add(cluster: object, by: Administrator, user: string): Promise<ManagerTest> {
    const server = await startProxmoxProcess(cluster, hosts.lab.machineCommand("adm"));
    servers.push(server);
    writeFileSync(join(folder, "token"), server.tokens.move, { mode: 0o600 });
    const options = [
      "--token-file",
      join(folder, "token"),
      "--ssh-user",
      user,
      "--allow",
      "migrate",
      "--yes",
      "--json",
    ];
    return (await by.runs("manager", "add", server.url, ...options)).json as ManagerTest;
  }

  beforeAll(async () => {
    await hosts.up("complete-hosts");
    await nodes.makeNodes(hosts.lab);
    await hosts.lab.on("kvm1", layouts.map((layout, at) => plug(layout, 200 + at)).join(""));
    admin = hosts.newAdministrator();
    await add(spec, admin, "root");
  }, completeHostsMs);

  afterAll(async () => {
    for (const server of servers) await server[Symbol.asyncDispose]();
    await hosts.down();
    rmSync(folder, { recursive: true });
  }, completeHostsMs);

  async function matrixOn(host: string, by = admin): Promise<Record<string, string | undefined>> {
    const { matrix } = (await by.tries("network", "check", "--json")).json as { matrix: NetworkMatrix };
    return Object.fromEntries(
      matrix.networks.map(({ label, cells }) => [label, cells.find((cell) => cell.host === host)?.state]),
    );
  }

  /** Starts a guest in each network of kvm2, and lets it ping the guest on kvm1. */
  async function reality(): Promise<Record<string, string>> {
    const pings = layouts.map(
      (layout, at) =>
        `{ ip netns exec ct${300 + at} ping -q -c 1 -i 0.5 -w 8 ${nodes.addressOf(layout, 200)} >/dev/null && echo "${layout.label}"; } &\n`,
    );
    const script = [
      ...layouts.map((layout, at) => plug(layout, 300 + at)),
      ...pings,
      "wait\n",
      ...layouts.map((layout, at) => unplug(layout, 300 + at)),
    ];
    const answered = (await hosts.lab.on("kvm2", script.join(""))).split("\n");
    return Object.fromEntries(layouts.map(({ label }) => [label, answered.includes(label) ? "ok" : "missing"]));
  }

  async function alarms(by = admin): Promise<readonly string[]> {
    const { alarms: found } = (await by.tries("alarm", "list", "--json")).json as { alarms: readonly Alarm[] };
    return found.map(({ kind, title, why }) => `${kind} ${title}: ${why}`);
  }

  const change = async (how: "add" | "del", some: readonly nodes.Layout[]): Promise<unknown> =>
    await hosts.lab.on("sw", some.map((layout) => vlanChange(how, layout, 2)).join(""));

  test("one command shows healthy layouts as ok, also on the node without guests, and changes nothing there", async () => {
    const configuration = async () => await hosts.lab.on("kvm2", "ip -o link; ip -o address; bridge vlan");
    expect(await reality()).toEqual(all("ok"));
    const before = await configuration();
    expect(await matrixOn("kvm2")).toEqual(all("ok"));
    expect(await configuration()).toBe(before);
    expect(before).not.toContain("vmbr1v120");
  });

  test("a controller raises nothing for them", async () => {
    await admin.startController({ network: { measureTraffic: true, sampleIntervalMs: 20_000 } });
    expect(await matrixOn("kvm1")).toEqual(all("ok"));
    await expect.poll(async () => await alarms(), waiting).toEqual([]);
    expect((await admin.tries("network", "check", "--json")).json).toMatchObject({
      verdict: { state: "good" },
      findings: [],
    });
  });

  test("the samples show peers and the gateway, for a VM and a container behind a firewall bridge", async () => {
    const tap = "$(virsh domiflist web1 | awk '$2 == \"bridge\" { print $1 }')";
    await hosts.lab.on("kvm1", `tap=${tap}; ip link set $tap down; ip link set $tap name tap100i0 up`);
    const pid = await hosts.lab.on(
      "kvm1",
      `ip netns exec ct201 ping -q -i 0.1 -s 1200 -c 6000 ${web1} >/dev/null 2>&1 </dev/null & echo $!`,
    );
    try {
      await expect.poll(async () => (await admin.runs("vm", "show", "web1")).stdout, waiting).toContain("ct201");
      expect((await admin.runs("network", "traffic")).stdout).toMatch(
        /52:54:00:91:09:00 +110 [^]*52:54:00:91:09:00 +130 /,
      );
      expect((await admin.runs("migrate", "web1", "--to", "kvm2", "--dry-run")).stdout).toMatch(
        /VLAN 110 arrives: tested with packets[^]*Gateway .*52:54:00:91:09:00/,
      );
    } finally {
      await hosts.lab.on("kvm1", `kill ${pid}`);
    }
  });

  test.each([0, 1])(
    "the matrix agrees with real guests when VLANs leave the switch and return (half %i)",
    async (half) => {
      const removed = layouts.filter((_, at) => at % 2 === half);
      await change("del", removed);
      const expected = { ...all("ok"), ...Object.fromEntries(removed.map(({ label }) => [label, "missing"])) };
      expect(await reality()).toEqual(expected);
      expect(await matrixOn("kvm2")).toEqual(expected);
      await expect
        .poll(async () => (await alarms()).filter((one) => one.startsWith("vm-at-risk")), waiting)
        .toEqual([expect.stringContaining(`ct${200 + half}`)]);
      await change("add", removed);
      expect(await reality()).toEqual(all("ok"));
      expect(await matrixOn("kvm2")).toEqual(all("ok"));
      await expect.poll(async () => await alarms(), waiting).toEqual([]);
    },
  );

  test("an evacuation names what stays, with the commands of Proxmox VE", async () => {
    const { stdout } = await admin.tries("host", "maintenance", "enter", "kvm1", "--dry-run");
    expect(stdout).not.toContain("vlan-path");
    for (const command of ["pct migrate 203 kvm2 --restart", "qm migrate 101 kvm2", "node-maintenance enable kvm1"])
      expect(stdout).toContain(command);
  });

  test("a migration is refused if its VLAN has just gone, and completes after the repair", async () => {
    await change("del", layouts.slice(0, 1));
    expect((await admin.tries("migrate", "web1", "--to", "kvm2", "--json")).json).toMatchObject({ outcome: "refused" });
    const blocks = (await admin.dryRun("web1", "kvm2")).checks.filter(({ severity }) => severity === "block");
    expect(linesOf(blocks)).toMatch(/vlan-heard.*allow VLAN 110 on the LAG that contains port/);
    expect((await admin.tries("host", "maintenance", "enter", "kvm1", "--dry-run")).stdout).not.toContain(
      "pct migrate 200",
    );
    expect((await servers[0]?.ask("state"))?.migrations).toBe(0);
    await change("add", layouts.slice(0, 1));
    const { json } = await admin.runs("migrate", "web1", "--to", "kvm2", "--json");
    expect([json, await hosts.answers(web1)]).toMatchObject([{ outcome: "completed", runsOn: "kvm2" }, true]);
  });

  test("a node that refuses the login, and an address of another machine, are named once", async () => {
    await admin.runs("serve", "--stop");
    const other = hosts.newAdministrator();
    const more = [
      { name: "kvm3", ip: "10.91.10.254", interfaces: nodes.interfacesOfNode },
      { name: "kvm4", ip: "10.91.110.254", interfaces: nodes.interfacesOfNode },
    ];
    await hosts.lab.on(
      "sw",
      `printf 'Match LocalAddress 10.91.110.254\\n  DenyUsers *\\n' >>/etc/ssh/sshd_config; kill -HUP $(cat /run/sshd.pid)`,
    );
    const { manager } = await add({ ...spec, nodes: [...spec.nodes, ...more] }, other, "admin");
    expect(manager.ssh?.nodes.map(({ why }) => why)).toEqual([
      null,
      null,
      expect.stringContaining("leads to sw"),
      expect.stringContaining("cannot log in"),
    ]);
    expect([await matrixOn("kvm2", other), await matrixOn("kvm4", other)]).toEqual([all("ok"), all("unknown")]);
    await other.startController();
    await other.tries("network", "check");
    const named = async () => (await alarms(other)).filter((alarm) => alarm.includes("kvm4"));
    await expect.poll(named, waiting).toEqual([expect.stringContaining("could not log in to kvm4")]);
  });
});
