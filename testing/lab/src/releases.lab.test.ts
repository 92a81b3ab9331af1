/** Tests hosts with three Debian releases in one lab, and their upgrades. Builds their root folders if necessary. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { labDown, labUp, openLab } from "./index.ts";
import type { Lab } from "./index.ts";
import { run } from "./process/run.ts";

const root = mkdtempSync(join(tmpdir(), "tl-mixed-"));
const name = `m${process.pid}`;
const BUILD_MS = 3_600_000;
const BOOT_MS = 120_000;
const bootId = "/proc/sys/kernel/random/boot_id";

describe.runIf(process.getuid?.() === 0)("the topology linux-hosts-mixed", () => {
  let lab: Lab;

  beforeAll(async () => {
    await labUp({ name, topology: "linux-hosts-mixed", root });
    lab = openLab(name, { root });
  }, BUILD_MS);

  afterAll(async () => {
    await labDown({ name, root });
    rmSync(root, { recursive: true, force: true });
  });

  const onHost = async (host: string, ...words: readonly string[]): Promise<string> =>
    (await run([...lab.machineCommand(host), ...words])).trim();

  test("each host runs the libvirt and QEMU of its release", async () => {
    const versions = await Promise.all(
      ["kvm1", "kvm2", "kvm3"].map(async (host) => {
        const text = await run([...lab.machineCommand(host), "virsh", "version"]);
        return ["libvirt", "QEMU"].map((program) =>
          Number(new RegExp(`^(?:Using library|Running hypervisor): ${program} (\\d+)`, "m").exec(text)?.[1]),
        );
      }),
    );
    const [[libvirt1 = 0, qemu1 = 0] = [], [libvirt2 = 0, qemu2 = 0] = [], [libvirt3 = 0, qemu3 = 0] = []] = versions;
    expect([libvirt1, libvirt2, libvirt3]).toEqual([9, 11, expect.any(Number)]);
    expect([qemu1, qemu2, qemu3]).toEqual([7, 10, expect.any(Number)]);
    expect([libvirt3 > libvirt2, qemu3 >= qemu2]).toEqual([true, true]);
  });

  test("a VM migrates from the oldest to the newest release without damage to memory and disk", async () => {
    for (const host of ["kvm2", "kvm3"]) {
      await lab.migrateVm("app1", host);
      const status = await lab.guestStatus("app1", { verify: true });
      expect(status).toMatchObject({ writeErrors: 0, diskVerifyErrors: 0, memoryErrors: 0 });
    }
    expect((await lab.status()).vms[0]).toMatchObject({ name: "app1", host: "kvm3", state: "running" });
  });

  test("no program on a host can update or reboot the machine", async () => {
    const programs = ["apt", "apt-get", "dpkg", "dnf", "zypper", "apk", "reboot", "shutdown", "systemctl", "init"];
    const ownBoot = readFileSync(bootId, "utf8");
    for (const host of ["kvm1", "kvm2", "kvm3"]) {
      const found = await onHost(
        host,
        "sh",
        "-c",
        'for name; do readlink -f "$(command -v "$name")"; done',
        "sh",
        ...programs,
      );
      expect(found.split("\n")).toEqual(programs.map(() => "/usr/lib/lab-software"));
      expect(await onHost(host, "capsh", "--has-b=cap_sys_admin")).toBe("");
      expect(await onHost(host, "capsh", "--has-b=cap_sys_boot").catch(() => "no")).toBe("no");
      expect(await onHost(host, "cat", bootId)).not.toBe(ownBoot.trim());
    }
  });

  test("a host has the next release after its upgrade and a reboot, in which all of its processes end", async () => {
    const boot = await onHost("kvm1", "cat", bootId);
    const libvirtd = lab.libvirtdPid("kvm1");
    await onHost("kvm1", "apt-get", "-y", "dist-upgrade");
    await onHost("kvm1", "systemctl", "reboot");
    await expect
      .poll(async () => await onHost("kvm1", "virsh", "version").catch(() => ""), { timeout: BOOT_MS, interval: 1_000 })
      .toContain("libvirt 11.");
    expect(await onHost("kvm1", "cat", bootId)).not.toBe(boot);
    expect(lab.libvirtdPid("kvm1")).not.toBe(libvirtd);
    expect(await onHost("kvm1", "virsh", "list", "--name")).toBe("");
    expect(await onHost("adm", "ssh", "kvm1", "uname", "-r")).toBe("6.1.0-42-amd64");
    expect(lab.softwareLog("kvm1")).toEqual(["install", "reboot"]);
  });
});
