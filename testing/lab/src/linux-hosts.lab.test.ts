/** Tests hosts with Linux bridges and ordinary VM definitions. One lab serves the whole file. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { labDown, labStatus, labUp, listLabs, openLab } from "./index.ts";
import type { Lab } from "./index.ts";
import { run, runUnchecked } from "./process/run.ts";
import { waitFor } from "./process/wait.ts";
import { expectNothingLeft } from "./traces.fixture.ts";
import { foreignSenders } from "./world/data-centre.ts";

const root = mkdtempSync(join(tmpdir(), "tl-linux-"));
const name = `l${process.pid}`;

describe.runIf(process.getuid?.() === 0)("the topology linux-hosts", () => {
  let lab: Lab;
  const on = async (machine: string, ...command: readonly string[]) =>
    (await run([...lab.machineCommand(machine), ...command])).trim();

  beforeAll(async () => {
    await labUp({ name, topology: "linux-hosts", root });
    lab = openLab(name, { root });
  });

  afterAll(async () => {
    await labDown({ name, root });
    rmSync(root, { recursive: true, force: true });
  });

  test("shows its machines and two running VMs", async () => {
    const status = await labStatus(name, { root });
    expect(status.hosts.map((host) => [host.name, host.state])).toEqual([
      ["kvm1", "up"],
      ["kvm2", "up"],
      ["kvm3", "up"],
    ]);
    expect(status.switches).toEqual([{ name: "sw", state: "up" }]);
    expect(status.clients).toEqual([{ name: "adm", address: "192.168.30.9", ssh: true }]);
    expect(status.vms.map((vm) => [vm.name, vm.host, vm.state])).toEqual([
      ["app1", "kvm1", "running"],
      ["app2", "kvm1", "running"],
    ]);
  });

  test.each(["root@kvm1", "root@kvm2.example.org", "admin@kvm3"])(
    "adm logs in as %s without a password, and can use libvirt",
    async (login) => {
      const ssh = (...command: readonly string[]) => on("adm", "ssh", "-o", "BatchMode=yes", login, ...command);
      const [user = "", host = ""] = login.split("@");
      expect(await ssh("id", "-un")).toBe(user);
      expect(await ssh("hostname")).toBe(host.split(".")[0]);
      expect(await ssh("virsh", "-c", "qemu:///system", "hostname")).toContain(host.split(".")[0]);
    },
  );

  test("VMs have persistent definitions, autostart and disks in the shared folder", async () => {
    expect(await on("kvm1", "virsh", "list", "--name", "--persistent", "--autostart")).toBe("app1");
    expect(await on("kvm1", "virsh", "domblklist", "app1")).toContain("/srv/vms/app1.qcow2");
    await on("kvm2", "touch", "/srv/vms/seen");
    expect(await on("kvm3", "ls", "/srv/vms")).toContain("seen");
  });

  test("the network of the VMs carries broadcasts, and an invented source address is noted", async () => {
    const heard = await on("kvm3", "timeout", "60", "tcpdump", "-i", "eno3", "-nc", "1", "arp src host 192.168.30.9");
    expect(heard).toContain("ARP");
    const folder = join(root, name);
    expect(foreignSenders(folder)).toEqual([]);
    const frame = 'bytes.fromhex("ffffffffffff" "020000000099" "88b5") + bytes(46)';
    const send = `from socket import *; s = socket(AF_PACKET, SOCK_RAW); s.bind(("br-vm", 0)); s.send(${frame})`;
    await on("kvm3", "python3", "-c", send);
    await expect.poll(() => foreignSenders(folder)).toEqual(["kvm3: 02:00:00:00:00:99 on eno3"]);
    writeFileSync(join(folder, "kvm3/senders.log"), "ready\n");
  });

  test("file changes affect only one host", async () => {
    const program = await on("kvm3", "which", "qemu-img");
    await on("kvm3", "rm", program);
    expect((await runUnchecked([...lab.machineCommand("kvm3"), "which", "qemu-img"])).exitCode).not.toBe(0);
    expect(await on("kvm2", "which", "qemu-img")).toBe(program);
    expect((await run(["which", "qemu-img"])).trim()).toBe(program);
  });

  test("a VM answers adm after a migration, and only while the switch port carries its VLAN", async () => {
    const echo = async () => {
      const netcat = ["timeout", "3", "busybox", "nc", "-w", "1", "192.168.30.61", "7"];
      return (await runUnchecked([...lab.machineCommand("adm"), ...netcat], { input: "hello\n" })).stdout;
    };
    expect(await echo()).toBe("hello\n");
    await lab.migrateVm("app1", "kvm2");
    expect(await echo()).toBe("hello\n");
    expect((await labStatus(name, { root })).vms[0]).toMatchObject({ name: "app1", host: "kvm2", state: "running" });

    await lab.setPortVlans("sw", "kvm2-vm", []);
    expect(await echo()).toBe("");
    await lab.setPortVlans("sw", "kvm2-vm", undefined);
    expect(await waitFor(async () => (await echo()) || undefined, { timeoutMs: 10_000 })).toBe("hello\n");
    expect(await lab.guestStatus("app1", { verify: true })).toMatchObject({ diskVerifyErrors: 0, memoryErrors: 0 });
  });

  test("adm has the trunkline command, but not the machine's labs and files", async () => {
    expect(JSON.parse(await on("adm", "trunkline", "lab", "list", "--json"))).toEqual({ labs: [] });
    expect(await on("adm", "sh", "-c", "ls -A /root; ls -A /root/.cache")).toBe(".cache\n.ssh\ntrunkline");
  });

  test("is gone after down", async () => {
    await expectNothingLeft(root, name);
    expect(listLabs(root)).toEqual([]);
  });
});
