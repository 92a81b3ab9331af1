/** Compares dry runs with virsh for KVM guests. They stay paused, because guests do not boot under every nested KVM. */
import { realWorld } from "@trunkline/adapters";
import { hostName } from "@trunkline/model";
import type { CpuBaseline, MoveReport } from "@trunkline/model";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { completeHostsMs, linesOf } from "./testing/complete-hosts.fixture.ts";
import { KvmHosts } from "./testing/kvm-hosts.fixture.ts";

const cores = "<topology sockets='1' cores='2' threads='1'/>";
/** Intel's processors lack svm, and the emulated ones lack cx16. */
const named = "<model>qemu64</model><feature policy='disable' name='svm'/><feature policy='disable' name='cx16'/>";
const cpus = [
  "<cpu mode='host-model'/>",
  `<cpu mode='host-model'>${cores}</cpu>`,
  `<cpu mode='host-passthrough'>${cores}</cpu>`,
  "<cpu mode='host-passthrough' migratable='off'/>",
  "<cpu mode='maximum'/>",
  `<cpu>${named}</cpu>`,
  `<cpu>${named}${cores}</cpu>`,
];

const releases = ["bookworm", "trixie"];

describe.runIf(process.getuid?.() === 0).each(releases)("KVM guests on %s", { timeout: completeHostsMs }, (release) => {
  const hosts = new KvmHosts();

  function start(cpu: string, memoryMiB = 32): void {
    const input = `<domain type='kvm'><name>guest</name><memory unit='MiB'>${memoryMiB}</memory><vcpu>2</vcpu>${cpu}
<os><type arch='x86_64' machine='q35'>hvm</type></os><features><acpi/><apic/></features></domain>`;
    const { status, stderr } = hosts.on("kvm1", "cat >/run/guest.xml; virsh create /run/guest.xml --paused", input);
    if (status !== 0) throw new Error(stderr);
  }

  const stop = (): void => {
    for (const host of hosts.names) hosts.on(host, "virsh destroy guest");
  };

  const migrate = async (...more: readonly string[]): Promise<MoveReport> =>
    (await hosts.json("migrate", "guest", "--to", "kvm2", ...more)) as MoveReport;

  beforeAll(async () => await hosts.up(release), completeHostsMs);
  beforeEach(async () => await hosts.forget());
  afterEach(stop);
  afterAll(async () => await hosts.down());

  test.for(cpus)("the dry run agrees with virsh for %s", async (cpu) => {
    start(cpu);
    const { checks } = await migrate("--dry-run");
    const virsh = hosts.on(
      "adm",
      "virsh -c qemu+ssh://root@kvm1/system migrate --live guest qemu+ssh://root@kvm2/system",
    );
    const blocks = checks.filter(({ severity }) => severity === "block").map(({ rule }) => rule);
    // A defect of some libvirt releases, of which the dry run warns.
    const hasDefect = virsh.stderr.includes("cmp_legacy");
    expect(blocks, `details: ${linesOf(checks)}\n${virsh.stderr}`).toEqual(
      virsh.status === 0 || hasDefect ? [] : ["not-migratable"],
    );
    expect(checks.map(({ rule }) => rule)).toEqual(expect.arrayContaining(hasDefect ? ["cpu-threads"] : []));
    expect(checks.find(({ rule }) => rule === "cpu-compatible")).toMatchObject({ severity: "pass" });
  });

  test("a guest with the common model starts and migrates", async () => {
    const baseline = (await hosts.json("host", "baseline")) as CpuBaseline;
    expect(baseline).toMatchObject({
      groups: [{ extraFeatures: [] }],
      common: { model: expect.any(String) },
      unchecked: [],
    });
    const [printed = ""] = /<cpu .*<\/cpu>/s.exec((await hosts.runs("host", "baseline")).stdout) ?? [];
    expect(printed).toBe(baseline.common?.xml);
    start(printed);
    expect(await migrate()).toMatchObject({ outcome: "completed" });
  });

  test("the common model lacks the features that another host lacks", async () => {
    const world = realWorld(hosts.inventory());
    const [host, { signal }] = [world.hypervisor(hostName("kvm1")), new AbortController()];
    const guests = { arch: "x86_64", accelerator: "kvm", emulator: "" };
    try {
      const own = await host.processor?.(guests, signal);
      expect(own?.features).toEqual(expect.arrayContaining(["sse2", "pse36"]));
      const older = { model: "older", features: own?.features.filter((feature) => feature !== "pse36") ?? [] };
      start((await host.commonCpu?.(guests, [older], signal))?.xml ?? "");
    } finally {
      await world.close();
    }
    const has = (feature: string): string =>
      hosts
        .on("kvm1", `virsh qemu-monitor-command guest --hmp 'qom-get /machine/unattached/device[0] ${feature}'`)
        .stdout.trim();
    expect(["sse2", "pse36"].map(has)).toEqual(["true", "false"]);
  });

  test("an untouched guest of 64 GiB teaches the next prediction no rate", async () => {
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
