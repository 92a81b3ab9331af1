/** Two VMs in two VLANs leave a host one after the other. While the first is copied, the target loses the VLAN of the second. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { labDown, labUp, openLab } from "@trunkline/lab";

const name = `lost${process.pid}`;

function on(machine: string, script: string): string {
  const [program = "", ...words] = openLab(name).machineCommand(machine);
  return execFileSync(program, [...words, "sh", "-ec", script], { encoding: "utf8" }).trim();
}

const cableOf = (device: string): string =>
  `  - { a: { device: ${device}, port: eno4, access: db }, b: { device: sw, port: ${device}-db, access: db } }\n`;

const topology = (): string =>
  readFileSync(new URL("../../lab/topologies/linux-hosts.yaml", import.meta.url), "utf8")
    .replace("vlans:\n", "$&  db: { id: 31, subnet: 192.168.31.0/24 }\n")
    .replaceAll("br-vm: vms", "$&, br-db: db")
    .replace("interfaces: [", "$&{ segment: db, address: 192.168.31.9 }, ")
    .replace("links:\n", `$&${["kvm1", "kvm2", "kvm3", "adm"].map(cableOf).join("")}`)
    .replace(/vms(\s+address:) 192.168.30.62/, "db$1 192.168.31.62")
    .replaceAll("memoryMiB: 256", "memoryMiB: 128\n    patrol: { bufferMiB: 1, rateMiBps: 1 }");

describe.runIf(process.getuid?.() === 0)("a VLAN that is removed during an evacuation", () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-lost-"));

  beforeAll(async () => {
    writeFileSync(join(folder, "lab.yaml"), topology());
    await labUp({ name, topology: join(folder, "lab.yaml") });
    await openLab(name).limitLink("kvm1", "eno2", 100e6);
  });

  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test("stops the next VM, which leaves after the repair", async () => {
    on(
      "adm",
      "trunkline host add kvm1 kvm2; trunkline host set kvm1 --concurrent 1; trunkline serve --port 0 --detach",
    );
    on("adm", "trunkline host maintenance enter kvm1 >/root/out 2>&1 &");
    const arrived = (): string => on("kvm2", "virsh list --all --name");
    await expect.poll(arrived, { timeout: 120_000 }).not.toBe("");
    const first = arrived();
    const [next, port] = first === "app1" ? ["app2", "kvm2-db"] : ["app1", "kvm2-vm"];
    on("sw", `ebtables -A FORWARD -o ${port} -j DROP; ebtables -A FORWARD -i ${port} -j DROP`);
    const moves = (): string => on("adm", "trunkline migration list --json");
    await expect.poll(moves, { timeout: 180_000, interval: 3_000 }).toMatch(/blocks? the migration: [^"]*vlan/);
    expect([on("kvm1", "virsh list --state-running --name"), arrived()]).toEqual([next, first]);
    on("sw", "ebtables -F");
    await expect.poll(() => on("kvm1", "virsh list --name"), { timeout: 400_000, interval: 3_000 }).toBe("");
  });
});
