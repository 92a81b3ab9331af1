/**
 * Faults during the update of a libvirt host with one VM. The root folder of both hosts is a layer over that of this
 * machine, so the tests also show that updates in the lab leave the machine alone.
 */
import { deepStrictEqual } from "node:assert";
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { hostName } from "@trunkline/model";
import type { UpdatePhase, UpdateRun } from "@trunkline/model";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { RunningCommand } from "./testing/command.fixture.ts";
import { livingGuest, until } from "./testing/faults.fixture.ts";
import { virsh } from "./testing/second-opinion.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";

const name = `upf${process.pid}`;
const folder = mkdtempSync(join(tmpdir(), "tl-update-faults-"));
const [state, config] = [join(folder, "state"), join(folder, "trunkline.yaml")];
const hosts = ["kvm1", "kvm2"];
const linuxHosts = fileURLToPath(new URL("../../../lab/topologies/linux-hosts.yaml", import.meta.url));
const testMs = 900_000;
const programs = ["apt", "apt-get", "dpkg", "dnf", "zypper", "apk", "reboot", "shutdown", "systemctl", "systemd-run"];
const spare = `<domain type="qemu"><name>spare</name><memory unit="MiB">32</memory><vcpu>1</vcpu>
  <os><type arch="x86_64" machine="pc">hvm</type></os>
  <devices><emulator>/usr/bin/qemu-system-x86_64</emulator><memballoon model="none"/></devices></domain>`;

/** Two hosts of `linux-hosts` with management controllers, and one VM. */
function twoHosts(): string {
  const all = parse(readFileSync(linuxHosts, "utf8")) as Record<"hosts" | "links" | "vms", readonly object[]>;
  const file = join(folder, "two-hosts.yaml");
  const topology = {
    ...all,
    hosts: all.hosts.slice(0, 2).map((host) => ({ ...host, bmc: true })),
    links: all.links.filter((link) => !JSON.stringify(link).includes("kvm3")),
    vms: all.vms.slice(0, 1),
  };
  writeFileSync(file, JSON.stringify(topology));
  return file;
}

/** What an installation or a reboot would change on this machine, and the programs that the lab replaces. */
const ownMachine = () => ({
  bootId: readFileSync("/proc/sys/kernel/random/boot_id", "utf8"),
  kernels: readdirSync("/boot"),
  programs: ["/usr/bin/apt-get", "/usr/bin/dpkg", "/usr/bin/uname"].map((file) =>
    createHash("sha256").update(readFileSync(file)).digest("hex"),
  ),
});

describe.runIf(process.getuid?.() === 0)("the update of a host", { timeout: testMs }, () => {
  let lab: Lab;
  let service: RunningService;
  let machine: ReturnType<typeof ownMachine>;
  /** The host that has the VM when the test begins. */
  let host: string;
  let earlierEntries: number;
  let id: string;

  const start = async (): Promise<void> => {
    service = await startService({ state, args: ["--lab", name, "--config", config] });
  };
  const onHost = async (machineName: string, ...words: readonly string[]): Promise<string> => {
    const [file = "", ...rest] = [...lab.machineCommand(machineName), ...words];
    return (await promisify(execFile)(file, rest)).stdout.trim();
  };
  const answers = async (): Promise<boolean> => (await virsh(lab, host, "version").catch(() => "")) !== "";
  const shown = async (): Promise<UpdateRun> =>
    await service.client.call("updates.show", { params: { id } }, service.asked());
  const softwareLog = (): readonly string[] => lab.softwareLog(host).slice(earlierEntries);

  async function begin(installS = 1): Promise<void> {
    lab.offerUpdates(host, ["linux-image-amd64 6.1.1 6.1.2"], installS);
    const run = await service.client.call("updates.create", { body: { hosts: [hostName(host)] } }, service.asked());
    id = "id" in run ? run.id : "";
  }

  async function reaches(phase: UpdatePhase): Promise<void> {
    let run = await shown();
    await until(
      async () => (run = await shown()).hosts[0]?.phase === phase,
      () => `phase ${phase} of ${JSON.stringify(run)}`,
    );
  }

  async function rest(): Promise<UpdateRun> {
    await expect.poll(async () => (await shown()).state, { timeout: testMs, interval: 1_000 }).not.toBe("running");
    return await shown();
  }

  async function command(...words: readonly string[]): Promise<void> {
    const { exitCode, stderr } = await new RunningCommand([...words, "--state", state]).ended;
    if (exitCode !== 0) throw new Error(stderr);
  }

  /** Checks that the host has failed and is closed, and that its VM runs on the other host. @returns the reason. */
  async function failure(): Promise<string | null> {
    const run = await rest();
    expect([run.state, run.hosts[0]?.phase]).toEqual(["stopped", "failed"]);
    expect(await virsh(lab, hosts.find((other) => other !== host) ?? "", "list", "--name")).toBe("app1");
    const { items } = await service.client.call("hosts.list", {}, service.asked());
    expect(items.find((one) => one.name === host)?.holds).toContainEqual(expect.objectContaining({ by: "update" }));
    expect(softwareLog().filter((entry) => entry === "install")).toHaveLength(1);
    return run.why;
  }

  async function takeBack(): Promise<void> {
    lab.breakSoftware(host, undefined);
    rmSync(join(lab.plan.folder, host, "software/unpacked"), { force: true });
    await command("host", "maintenance", "exit", host);
  }

  async function powerCycle(): Promise<void> {
    lab.switchPower(host, "cut");
    await until(async () => lab.hostPower(host) === "off");
    lab.switchPower(host, "on");
    await until(answers);
  }

  beforeAll(async () => {
    machine = ownMachine();
    await labUp({ name, topology: twoHosts() });
    lab = openLab(name);
    // No test may begin while a host can reach a real package manager.
    const resolve = ["sh", "-c", 'for name; do readlink -f "$(command -v "$name")"; done', "sh", ...programs];
    for (const { shell = [] } of lab.inventory().hosts) {
      const [file = "", ...words] = [...shell, ...resolve];
      const { stdout } = await promisify(execFile)(file, words);
      deepStrictEqual(
        stdout.trim().split("\n"),
        programs.map(() => "/usr/lib/lab-software"),
      );
    }
    writeFileSync(config, "updates: { installMs: 80000, bootMs: 80000, checkMs: 90000 }");
    await start();
  }, testMs);

  beforeEach(async () => {
    await livingGuest(lab, "app1");
    host = (await lab.status()).vms[0]?.host ?? "";
    earlierEntries = lab.softwareLog(host).length;
    await until(async () => {
      const { items } = await service.client.call("hosts.list", {}, service.asked());
      return items.every(({ reach, holds = [] }) => reach.kind === "up" && holds.length === 0);
    });
  });

  afterAll(async () => {
    await service.stopped();
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test("installs and reboots once if the controller is killed in each phase", async () => {
    await begin(30);
    for (const phase of ["preparing", "emptying", "installing", "rebooting", "checking", "returning"] as const) {
      await reaches(phase);
      if (phase === "installing") await until(async () => softwareLog().includes("install"));
      if (phase === "rebooting") await until(async () => softwareLog().includes("reboot"));
      await service.killed();
      await start();
    }
    expect(await rest()).toMatchObject({ state: "completed" });
    expect([softwareLog(), await virsh(lab, host, "list", "--name")]).toEqual([["install", "reboot"], "app1"]);
  });

  test.each([
    ["fails", "dpkg returned an error code (1)"],
    ["locked", "Could not get lock"],
    ["hangs", "still running: Unpacking linux-image-amd64"],
  ] as const)("fails with the end of the log if the package manager has the fault %s", async (fault, end) => {
    await begin();
    await reaches("emptying");
    lab.breakSoftware(host, fault);
    expect(await failure()).toContain(end);
    expect(softwareLog()).toEqual(["install"]);
    await takeBack();
  });

  test("fails if the host loses power during the installation", async () => {
    await begin(50);
    await until(async () => softwareLog().includes("install"));
    lab.switchPower(host, "cut");
    await until(async () => lab.hostPower(host) === "off");
    lab.switchPower(host, "on");
    expect(await failure()).toContain("restarted during the installation");
    await takeBack();
  });

  test("pauses instead of rebooting if somebody starts a VM with virsh during the installation", async () => {
    await begin(10);
    await until(async () => softwareLog().includes("install"));
    writeFileSync(join(folder, "spare.xml"), spare);
    await virsh(lab, host, "create", join(folder, "spare.xml"));
    expect(await rest()).toMatchObject({ state: "paused", why: expect.stringContaining("spare") });
    expect([softwareLog(), await virsh(lab, host, "list", "--name")]).toEqual([["install"], "spare"]);
    await virsh(lab, host, "destroy", "spare");
    await command("host", "update", "stop");
    await takeBack();
    await powerCycle();
  });

  test("fails if the reboot does nothing, and keeps the host closed until it has rebooted", async () => {
    lab.breakSoftware(host, "no-reboot");
    await begin();
    expect(await failure()).toContain("has not rebooted");
    await expect(takeBack()).rejects.toThrow("may still do so");
    await powerCycle();
    await takeBack();
  });

  test("fails after one power cycle if the host never boots", async () => {
    lab.breakPower(host, "never-boots");
    await begin();
    expect(await failure()).toContain("has not answered since it was ordered to reboot");
    expect((await shown()).hosts[0]?.powerCycle).toBe("on");
    lab.breakPower(host, undefined);
    await powerCycle();
    await takeBack();
  });

  test("fails if the host returns with its old kernel, a smaller MTU and without a pool", async () => {
    // A pool without a stored definition is gone after the reboot.
    await virsh(lab, host, "pool-create-as", "scratch", "dir", "--target", "/tmp");
    lab.breakSoftware(host, "old-kernel");
    await begin();
    await reaches("checking");
    await onHost(host, "ip", "link", "set", "br-vm", "mtu", "1400");
    const why = await failure();
    for (const loss of ["is installed", "br-vm has an MTU of 1400 instead of 1500", "storage pools missing: scratch"])
      expect(why).toContain(loss);
    await takeBack();
  });

  test("has changed nothing on the machine of the lab", () => {
    expect(hosts.flatMap((one) => lab.softwareLog(one))).toEqual(expect.arrayContaining(["install", "reboot"]));
    expect(ownMachine()).toEqual(machine);
  });
});
