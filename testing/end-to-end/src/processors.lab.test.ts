/** Compares dry runs with virsh for KVM guests. They stay paused, because guests do not boot under every nested KVM. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realWorld } from "@trunkline/adapters";
import { labDown, openLab } from "@trunkline/lab";
import { hostName } from "@trunkline/model";
import type { CpuBaseline, MoveReport } from "@trunkline/model";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { RunningCommand } from "./testing/command.fixture.ts";
import { linesOf } from "./testing/complete-hosts.fixture.ts";
import { labBuildMs, linuxHosts, releaseLab } from "./testing/release-lab.fixture.ts";

const hasKvm = existsSync("/dev/kvm");
if (!hasKvm) process.stdout.write("The tests of processors are skipped, because this machine has no /dev/kvm.\n");

const cores = "<topology sockets='1' cores='2' threads='1'/>";
const named = "<model>qemu64</model><feature policy='disable' name='svm'/>";
const cpus = [
  "<cpu mode='host-model'/>",
  `<cpu mode='host-model'>${cores}</cpu>`,
  `<cpu mode='host-passthrough'>${cores}</cpu>`,
  "<cpu mode='host-passthrough' migratable='off'/>",
  "<cpu mode='maximum'/>",
  `<cpu>${named}</cpu>`,
  `<cpu>${named}${cores}</cpu>`,
];

describe.runIf(process.getuid?.() === 0 && hasKvm).each(["bookworm", "trixie"])("KVM guests on %s", (release) => {
  const name = `cpus${process.pid}`;
  const folder = mkdtempSync(join(tmpdir(), "tl-cpus-"));
  let state = "";

  function commandOn(machine: string, script: string): [string, string[]] {
    const [program = "", ...words] = openLab(name).machineCommand(machine);
    return [program, [...words, "sh", "-ec", script]];
  }

  function start(cpu: string, memoryMiB = 32): void {
    const input = `<domain type='kvm'><name>guest</name><memory unit='MiB'>${memoryMiB}</memory><vcpu>2</vcpu>${cpu}
<os><type arch='x86_64' machine='q35'>hvm</type></os><features><acpi/><apic/></features></domain>`;
    execFileSync(...commandOn("kvm1", "cat >/run/guest.xml; virsh create /run/guest.xml --paused"), { input });
  }

  const stop = (): void => {
    for (const host of ["kvm1", "kvm2"]) spawnSync(...commandOn(host, "virsh destroy guest"));
  };

  const json = async (...words: readonly string[]): Promise<unknown> =>
    (await new RunningCommand([...words, "--json", "--lab", name, "--state", state], {}, [], labBuildMs).ended).json;
  const migrate = async (...more: readonly string[]): Promise<MoveReport> =>
    (await json("migrate", "guest", "--to", "kvm2", ...more)) as MoveReport;

  beforeAll(async () => {
    const topology = join(folder, "empty.yaml");
    writeFileSync(topology, JSON.stringify({ ...(parse(readFileSync(linuxHosts, "utf8")) as object), vms: [] }));
    await releaseLab({ name, topology, folder, hosts: { release } });
    // The lab's wrapper for emulated guests changes their memory size.
    for (const host of ["kvm1", "kvm2"]) spawnSync(...commandOn(host, "umount /usr/bin/qemu-system-x86_64"));
  }, labBuildMs);
  beforeEach(() => {
    state = mkdtempSync(join(folder, "state-"));
  });
  afterEach(stop);
  afterAll(async () => {
    await labDown({ name });
    rmSync(folder, { recursive: true, force: true });
  });

  test.for(cpus)("the dry run agrees with virsh for %s", async (cpu) => {
    start(cpu);
    const { checks } = await migrate("--dry-run");
    const virsh = spawnSync(
      ...commandOn("adm", "virsh -c qemu+ssh://kvm1/system migrate --live guest qemu+ssh://kvm2/system"),
    );
    const blocks = checks.filter(({ severity }) => severity === "block").map(({ rule }) => rule);
    expect(blocks, `details: ${linesOf(checks)}\n${String(virsh.stderr)}`).toEqual(
      virsh.status === 0 ? [] : ["not-migratable"],
    );
    expect(checks.find(({ rule }) => rule === "cpu-compatible")).toMatchObject({ severity: "pass" });
  });

  test("a guest with the common model starts and migrates", async () => {
    const baseline = (await json("host", "baseline")) as CpuBaseline;
    expect(baseline).toMatchObject({
      groups: [{ extraFeatures: [] }],
      common: { model: expect.any(String) },
      unchecked: [],
    });
    start(baseline.common?.xml ?? "");
    expect(await migrate()).toMatchObject({ outcome: "completed" });
  });

  test("the common model lacks the features that another host lacks", async () => {
    const world = realWorld(openLab(name).inventory());
    const [host, { signal }] = [world.hypervisor(hostName("kvm1")), new AbortController()];
    const guests = { arch: "x86_64", accelerator: "kvm", emulator: "" };
    try {
      const own = await host.processor?.(guests, signal);
      expect(own?.features).toEqual(expect.arrayContaining(["sse2", "cx16"]));
      const older = { model: "older", features: own?.features.filter((feature) => feature !== "cx16") ?? [] };
      start((await host.commonCpu?.(guests, [older], signal))?.xml ?? "");
    } finally {
      await world.close();
    }
    const has = (feature: string): string =>
      String(
        execFileSync(
          ...commandOn(
            "kvm1",
            `virsh qemu-monitor-command guest --hmp 'qom-get /machine/unattached/device[0] ${feature}'`,
          ),
        ),
      ).trim();
    expect(["sse2", "cx16"].map(has)).toEqual(["true", "false"]);
  });

  test("an untouched guest of 64 GiB teaches the next prediction no rate", { timeout: labBuildMs }, async () => {
    // Linux refuses a single mapping that is larger than the machine's memory.
    const cells = Array.from(
      { length: 16 },
      (_, id) => `<cell id='${id}' ${id === 0 ? "cpus='0-1'" : ""} memory='4' unit='GiB'/>`,
    );
    start(`<cpu mode='host-model'><numa>${cells.join("")}</numa></cpu>`, 65_536);
    expect(await migrate("--accept", "memory-fits")).toMatchObject({ outcome: "completed" });
    stop();
    start("");
    expect((await migrate("--dry-run")).predicted?.basis).not.toContain("Mbit/s, as in earlier migrations");
  });
});
