/**
 * The main commands on libvirt hosts, as an administrator types them: add hosts by name, migrate a VM, move its disk,
 * and evacuate its host. virsh and the guests confirm each result. The tests build on each other.
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { livingGuest } from "./testing/faults.fixture.ts";
import { hostsOf, virsh } from "./testing/second-opinion.fixture.ts";

const name = `main${process.pid}`;
const run = promisify(execFile);

describe.runIf(process.getuid?.() === 0)("an administrator of libvirt hosts", () => {
  let lab: Lab;

  beforeAll(async () => {
    await labUp({ name, topology: "linux-hosts" });
    lab = openLab(name);
    await on("adm", "trunkline", "host", "add", "kvm1", "kvm2", "kvm3");
  });

  afterAll(async () => {
    await labDown({ name });
  });

  /** @throws if the exit code is not 0, with the output of the command. */
  async function on(machine: string, ...words: readonly string[]): Promise<string> {
    const [file = "", ...args] = [...lab.machineCommand(machine), ...words];
    try {
      return (await run(file, args)).stdout;
    } catch (cause) {
      throw new Error(`${String(cause)}\n${(cause as { stdout?: string }).stdout ?? ""}`, { cause });
    }
  }

  const trunkline = async (...words: readonly string[]): Promise<unknown> =>
    JSON.parse(await on("adm", "trunkline", ...words, "--json"));

  /** The hosts that have a definition of the VM, whether or not it runs there. */
  async function hostsWith(vm: string): Promise<readonly string[]> {
    const lists = await Promise.all(
      hostsOf(lab).map(async (host) => await virsh(lab, host, "list", "--all", "--name")),
    );
    return hostsOf(lab).filter((_, index) => lists[index]?.split("\n").includes(vm) === true);
  }

  async function expectIntact(vm: string): Promise<void> {
    await livingGuest(lab, vm);
    const status = await lab.guestStatus(vm, { verify: true });
    expect(status).toMatchObject({ memoryErrors: 0, diskVerifyErrors: 0, writeErrors: 0 });
  }

  test("migrates a VM, after a dry run that changes nothing", async () => {
    await trunkline("migrate", "app1", "--to", "kvm2", "--dry-run");
    expect(await hostsWith("app1")).toEqual(["kvm1"]);
    expect(await trunkline("migrate", "app1", "--to", "kvm2")).toMatchObject({ outcome: "completed" });
    expect(await hostsWith("app1")).toEqual(["kvm2"]);
    await expectIntact("app1");
  });

  test("names a migration address, but only one that the host has", async () => {
    const set = async (address: string) => await trunkline("host", "set", "kvm3", "--migration-address", address);
    const dryRun = async () => JSON.stringify(await trunkline("migrate", "app2", "--to", "kvm3", "--dry-run"));
    await expect(set("10.0.20.12")).rejects.toThrow("kvm3 does not have the address");
    await set("192.168.10.13");
    expect(await dryRun()).toContain("192.168.10.13");
    await set("10.0.20.13/24");
    expect(await dryRun()).not.toContain("192.168.10.13");
  });

  test("evacuates a host", async () => {
    expect(await trunkline("host", "maintenance", "enter", "kvm1")).toMatchObject({
      evacuation: { state: "done", vms: [{ name: "app2", state: "moved" }] },
    });
    expect([["kvm2"], ["kvm3"]]).toContainEqual(await hostsWith("app2"));
    await expectIntact("app2");
  });

  test("moves the disk of a running VM to another pool", async () => {
    await on("kvm2", "mkdir", "/srv/fast");
    await virsh(lab, "kvm2", "pool-create-as", "fast", "dir", "--target", "/srv/fast");
    expect(await trunkline("disk", "move", "app1", "vda", "--to", "fast")).toMatchObject({ outcome: "completed" });
    for (const definition of [[], ["--inactive"]])
      expect(await virsh(lab, "kvm2", "domblklist", "app1", ...definition)).toMatch(/vda +\/srv\/fast\//);
    await expectIntact("app1");
  });
});
