/** `trunkline host update` with real apt, systemd and sudo on two containers. The VM vm1 runs on ct1. */
import { readFileSync, readdirSync, readlinkSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { Containers, containerTestMs, longPoll } from "./testing/containers.fixture.ts";

const hosts = new Containers(`upa${process.pid}`);
const name = "site-agent";
const needsReboot = "touch /run/reboot-required";

/** What an installation or a reboot would change on this machine. */
const ownMachine = () => ({
  bootId: readFileSync("/proc/sys/kernel/random/boot_id", "utf8"),
  kernels: readdirSync("/boot"),
  hasPackage: readFileSync("/var/lib/dpkg/status", "utf8").includes(`Package: ${name}\n`),
});

const update = async (...words: readonly string[]) => await hosts.command("host", "update", ...words).ended;
const countOf = (text: string, part: string): number => text.split(part).length - 1;

describe.runIf(process.getuid?.() === 0)("host updates with apt", { timeout: containerTestMs }, () => {
  let machine: ReturnType<typeof ownMachine>;

  beforeAll(async () => {
    machine = ownMachine();
    await hosts.up({ checkMs: 120_000 });
  }, containerTestMs);

  afterAll(async () => {
    await hosts.down();
  }, containerTestMs);

  test("a container has no privileges, disks or writable settings of the machine", async () => {
    for (const kind of ["user", "pid", "mnt", "net", "uts", "ipc", "cgroup"])
      expect(await hosts.lab.on("ct1", `readlink /proc/1/ns/${kind}`)).not.toBe(readlinkSync(`/proc/self/ns/${kind}`));
    expect(await hosts.lab.on("ct1", "find /dev -type b")).toBe("");
    for (const folder of ["/proc/sys", "/sys"])
      expect(await hosts.lab.on("ct1", `findmnt -no OPTIONS ${folder}`)).not.toMatch(/^rw/m);
  });

  test("check names a held package, a missing repository and a sudo that asks for a password", async () => {
    await hosts.lab.on("ct1", `apt-mark hold ${name}`);
    await hosts.lab.on("ct2", "sed 's,/ ./,/gone ./,' /etc/apt/sources.list >/etc/apt/sources.list.d/gone.list");
    const first = await update("check");
    await hosts.lab.on("ct1", `apt-mark unhold ${name}`);
    await hosts.lab.on("ct2", "rm /etc/apt/sources.list.d/gone.list; mv /etc/sudoers.d/admin /root");
    const second = await update("check", "ct2");
    // On a busy machine, a host may not answer within the time that doctor gives it.
    const doctor = await vi.waitUntil(
      async () => /ct2 sudo.*/.exec((await hosts.command("doctor").ended).stdout),
      longPoll,
    );
    await hosts.lab.on("ct2", "mv /root/admin /etc/sudoers.d");
    expect(first.stdout).toContain(`ct1: 1 kept back: ${name}`);
    expect(first.stderr).toMatch(/E: Failed to fetch http:\S+\/gone\S+ 404[^]*package repositories/);
    expect(second.stderr).toMatch(/a password is required[^]*sudo without a password/);
    expect([first.exitCode, second.exitCode]).toEqual([1, 1]);
    expect(first.stderr + second.stderr).not.toContain("libvirt");
    expect(doctor[0]).toContain("admin cannot run commands as root");
  });

  test("waits for a held lock and says so, keeps a changed configuration file, and does not reboot", async () => {
    const bootId = await hosts.bootIdOf("ct1");
    await hosts.lab.on("ct1", `echo mine >/etc/${name}.conf`);
    await hosts.holdLock("ct1");
    const run = hosts.command("host", "update", "run", "ct1");
    await run.says(/ct1: preparing: .*Could not get lock .* held by process \d+ \(apt-get\)/);
    expect((await update("show")).stdout).toMatch(/^ct1 +preparing +1 .*Could not get lock/m);
    expect(await hosts.vmsOn("ct1")).toBe("vm1");
    await hosts.releaseLock("ct1");
    const { exitCode, stdout, stderr } = await run.ended;
    expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/^ct1 +done +1 +no /m)]);
    expect(stderr).not.toContain("rebooting");
    expect(await hosts.lab.on("ct1", `cat /etc/${name}.conf`)).toBe("mine");
    expect([await hosts.versionOn("ct1"), await hosts.bootIdOf("ct1"), await hosts.vmsOn("ct1")]).toEqual([
      "ii 2",
      bootId,
      "vm1",
    ]);
  });

  test("a failed postinst keeps the host empty, also after continue, until it is repaired", async () => {
    const postinst = `${needsReboot}; [ -e /etc/licence ] || { echo "${name}: no licence file" >&2; exit 1; }`;
    await hosts.lab.offer([{ name, version: "3", postinst }]);
    const bootId = await hosts.bootIdOf("ct1");
    const failed = await update("run", "ct1", "ct2");
    const output = failed.stdout + failed.stderr;
    expect([failed.exitCode, output]).toEqual([1, expect.stringContaining(`status 100: ${name}: no licence file`)]);
    expect([countOf(output, "no licence file"), countOf(output, "Reading database")]).toEqual([1, 0]);
    const logFile = /LOG +ct1: (\S+)/.exec(output)?.[1];
    expect(await hosts.lab.on("ct1", `cat ${logFile}`)).toContain("The following packages will be upgraded");

    const unrepaired = await update("continue");
    expect([unrepaired.exitCode, unrepaired.stdout]).toEqual([1, expect.stringContaining(`half installed (${name})`)]);
    expect([await hosts.vmsOn("ct2"), await hosts.versionOn("ct2"), await hosts.bootIdOf("ct1")]).toEqual([
      "vm1",
      "ii 1",
      bootId,
    ]);

    await hosts.lab.on("ct1", "touch /etc/licence; dpkg --configure -a");
    await hosts.lab.offer([]);
    const repaired = await update("continue");
    expect([repaired.exitCode, repaired.stdout]).toEqual([
      0,
      expect.stringMatching(/^ct1 +done +1 +yes .*had failed/m),
    ]);
    expect(await hosts.vmsOn("ct1")).toBe("vm1");
  });

  test("refuses to remove a package that the host needs", async () => {
    await hosts.lab.offer([{ name, version: "4", fields: { Conflicts: "ifenslave" } }]);
    const plan = await vi.waitUntil(async () => {
      const ended = await update("run", "ct1", "--dry-run");
      return !ended.stdout.includes("repeat the dry run") && ended;
    }, longPoll);
    expect([plan.exitCode, plan.stdout]).toEqual([1, expect.stringMatching(/REMOVES +ct1: ifenslave\n +BLOCKED/)]);
    expect(plan.stdout).toContain("during its update, if ct2 fails, 1 of 1 VM cannot restart");
    const run = await update("run", "ct1");
    expect([run.exitCode, run.stdout]).toEqual([1, expect.stringContaining("would remove ifenslave")]);
    expect([await hosts.versionOn("ct1", "ifenslave"), await hosts.vmsOn("ct1")]).toEqual([
      expect.stringMatching(/^ii/),
      "vm1",
    ]);
  });

  test("pauses before it removes another package, and continue confirms the removal", async () => {
    await hosts.lab.offer([{ name, version: "4", fields: { Conflicts: "ethtool" } }]);
    expect((await update("run", "ct1")).stdout).toContain("is paused: ct1: the updates would remove ethtool");
    expect([await hosts.versionOn("ct1"), await hosts.vmsOn("ct1")]).toEqual(["ii 3", "vm1"]);
    expect((await update("continue")).stdout).toMatch(/is completed[^]*REMOVES +ct1: ethtool/);
    expect(await hosts.lab.on("ct1", "command -v ethtool || echo gone")).toBe("gone");
  });

  test("names an inhibitor, reboots when it ends, and fails if the bridge of the VMs is then missing", async () => {
    await hosts.lab.offer([{ name, version: "5", postinst: needsReboot }]);
    const bootId = await hosts.bootIdOf("ct1");
    await hosts.lab.on(
      "ct1",
      `sed -i '/^auto/s/ br-vm//' /etc/network/interfaces
systemd-run --unit backup systemd-inhibit --what=sleep:shutdown --who="nightly backup" --why="Copies 2 disks" sleep infinity`,
    );
    const run = hosts.command("host", "update", "run", "ct1");
    await run.says(/ct1: rebooting: its reboot is blocked by nightly backup \(process \d+ of root: Copies 2 disks\)/);
    expect([(await update("show")).stdout, await hosts.bootIdOf("ct1")]).toEqual([
      expect.stringContaining("nightly backup"),
      bootId,
    ]);
    await hosts.lab.on("ct1", "systemctl --no-block stop backup");
    const { exitCode, stdout } = await run.ended;
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining("the network device br-vm is missing")]);
    expect([await hosts.vmsOn("ct2"), (await hosts.bootIdOf("ct1")) === bootId]).toEqual(["vm1", false]);
  });

  test("has changed nothing on the machine of the lab", () => {
    expect(ownMachine()).toEqual(machine);
  });
});
