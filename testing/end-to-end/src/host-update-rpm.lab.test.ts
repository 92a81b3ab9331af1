/** The commands for dnf and zypper, run as a user with sudo against Debian's builds of these programs, in containers. */
import { readFileSync } from "node:fs";
import { realWorld } from "@trunkline/adapters";
import { labDown } from "@trunkline/lab";
import type { ContainerLab } from "@trunkline/lab";
import { hostName } from "@trunkline/model";
import type { InstallProgress } from "@trunkline/model";
import type { HostSoftware, InstallConsent } from "@trunkline/ports";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { containerTestMs, containersUp, longPoll } from "./testing/containers.fixture.ts";

const name = `upr${process.pid}`;
const never = new AbortController().signal;
const functions = readFileSync(new URL("testing/rpm-repository.sh", import.meta.url), "utf8");

describe.runIf(process.getuid?.() === 0)("host updates with rpm", { timeout: containerTestMs }, () => {
  let lab: ContainerLab;
  let runs = 0;

  beforeAll(async () => {
    lab = await containersUp(name, "container-rpm");
  }, containerTestMs);

  afterAll(async () => {
    await labDown({ name });
  }, containerTestMs);

  /** @param script fills the host and its repository (testing/rpm-repository.sh). */
  async function prepared(host: string, script: string): Promise<HostSoftware> {
    await lab.on(host, `${functions}\nstart_over\n${script}\npublish`);
    const shell = [...lab.machineCommand(host), "runuser", "-u", "admin", "--"];
    const hosts = [{ name: hostName(host), uri: `qemu+ssh://admin@${host}/system`, shell }];
    const world = realWorld({ hosts, switches: [], links: [], probes: [], services: [] });
    onTestFinished(async () => await world.close());
    return world.software(hostName(host));
  }

  async function installation(software: HostSoftware, consent?: InstallConsent): Promise<InstallProgress> {
    runs += 1;
    await software.download(never);
    // Like the controller, the test repeats short commands that a busy host does not answer in time.
    return await vi.waitFor(async () => {
      await software.begin(`r${runs}`, await software.bootId(never), never, consent);
      const progress = await software.progress(`r${runs}`, never);
      expect(progress.kind).not.toBe("running");
      return progress;
    }, longPoll);
  }

  const packagesOn = async (host: string): Promise<string> =>
    await lab.on(host, "rpm -qa | sed s/.noarch// | sort | xargs");

  describe.each([
    ["dnf", "dnf1", "echo excludepkgs=held >>/etc/yum.repos.d/lab.repo"],
    ["zypper", "suse1", "zypper -n addlock held"],
  ])("%s", (manager, host, hold) => {
    test("lists updates, removals and held packages, and installs the updates", async () => {
      const software = await prepared(
        host,
        `for name in tool old held; do installed $name 1-1; done
package tool 2-1 'Obsoletes: old < 2'; package held 2-1; ${hold}`,
      );
      expect(await software.waiting(never)).toMatchObject({
        manager,
        updates: [{ name: "tool", to: "2-1" }],
        removes: ["old"],
        keptBack: ["held"],
        problems: [],
      });
      expect(await installation(software)).toEqual({ kind: "succeeded" });
      expect(await packagesOn(host)).toBe("held-1-1 tool-2-1");
      expect(await software.waiting(never)).toMatchObject({ updates: [], removes: [], reboot: [] });
    });

    test("a failed scriptlet fails the installation, also of a patch that needs a reboot", async () => {
      const script =
        "installed tool 1-1; package tool 2-1 '' 'echo no key file >&2; exit 1'; patch tool 2-1 reboot_suggested";
      const software = await prepared(host, script);
      await software.waiting(never);
      const why = expect.stringMatching(/no key file.*scriptlet failed/);
      expect(await installation(software)).toMatchObject({ kind: "failed", why });
    });

    test("a missing repository is an error that names it", async () => {
      const software = await prepared(
        host,
        "sed -i 's,/srv/repo,/srv/gone\\nskip_if_unavailable=0,' /etc/*/repos.d/lab.repo /etc/yum.repos.d/lab.repo",
      );
      await expect(software.waiting(never)).rejects.toMatchObject({
        message: expect.stringMatching(manager === "dnf" ? /download metadata for repo 'lab'/ : /\/srv\/gone/),
        hint: expect.stringContaining("repositories"),
      });
    });
  });

  test("dnf: the newest kernel of EL8 is the one that rpm puts last", async () => {
    const [older, newer] = ["4.18.0-553.el8_10", "4.18.0-553.22.1.el8_10"];
    const kernel = (release: string): string => `kernel ${release} '' '' /boot/vmlinuz-${release}.x86_64`;
    const software = await prepared("dnf1", `installed ${kernel(older)}; package ${kernel(newer)}`);
    expect((await software.waiting(never)).updates).toMatchObject([{ name: "kernel", to: newer }]);
    expect(await installation(software)).toEqual({ kind: "succeeded" });
    expect(await packagesOn("dnf1")).toBe(`kernel-${newer} kernel-${older}`);
    const [first] = await software.rebootReasons(never);
    expect(first).toMatch(`, ${newer}.x86_64 is installed`);
    expect((await software.obstacles(never)).problems).toEqual([]);
  });

  test("dnf: two versions of a package, as after an interrupted transaction, are a problem", async () => {
    const software = await prepared("dnf1", "installed tool 1-1; installed tool 2-1");
    expect((await software.obstacles(never)).problems).toEqual([expect.stringMatching(/half installed \(tool-/)]);
  });

  test("zypper: downloads and installs a patch for itself (103), and then one that needs a reboot (102)", async () => {
    const software = await prepared(
      "suse1",
      `installed stack 1-1; installed core 1-1; package stack 2-1; package core 2-1
patch stack 2-1 restart_suggested; patch core 2-1 reboot_suggested`,
    );
    expect((await software.waiting(never)).updates).toHaveLength(2);
    const download =
      "zypper -n --non-interactive-include-reboot-patches patch --with-update --download-only >&2 || echo $?";
    expect(await lab.on("suse1", download)).toBe("103");
    expect(await installation(software)).toEqual({ kind: "succeeded" });
    expect(await packagesOn("suse1")).toBe("core-2-1 stack-2-1");
    expect(await software.rebootReasons(never)).toEqual(["the distribution asks for it"]);
  });

  test("zypper: names a package with a license, and installs it only with consent", async () => {
    const software = await prepared("suse1", "installed driver 1-1; package driver 2-1; license driver 2-1");
    expect((await software.waiting(never)).licenses).toEqual(["driver"]);
    expect(await installation(software)).toMatchObject({ why: expect.stringMatching(/status 4: .*license/) });
    expect(await packagesOn("suse1")).toBe("driver-1-1");
    expect(await installation(software, { acceptsLicenses: true })).toEqual({ kind: "succeeded" });
    expect(await packagesOn("suse1")).toBe("driver-2-1");
  });
});
