import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { makeMachine, type FakeMachine } from "./fake-machine.ts";

let machine: FakeMachine;
beforeEach(() => {
  machine = makeMachine();
});
afterEach(() => machine.remove());

/** Replaces the package list with a short one. */
function needs(...lines: readonly string[]): void {
  writeFileSync(join(machine.repository, "tools/install/packages.list"), lines.map((line) => `${line}\n`).join(""));
}

const install = (environment?: Readonly<Record<string, string>>) =>
  machine.run("install_distribution_packages", environment);
const installs = () => machine.lines("log").filter((line) => line.startsWith("apt-get install"));
const updates = () => machine.lines("log").filter((line) => line.startsWith("apt-get update"));

interface NpmCase {
  readonly what: string;
  readonly ours: Date;
  readonly installed: Date | undefined;
  readonly environment: Record<string, string>;
  readonly runs: number;
}

describe("the list of packages", () => {
  test("every line contains a package, a command and a reason", () => {
    const list = readFileSync(join(machine.repository, "tools/install/packages.list"), "utf8").split("\n");
    const entries = list.filter((line) => line !== "" && !line.startsWith("#"));
    expect(entries.length).toBeGreaterThan(0);
    for (const entry of entries) expect(entry).toMatch(/^[a-z0-9][a-z0-9.+,-]+ +[a-z0-9_.-]+ +# \S.*$/);
  });
});

describe("packages of the distribution", () => {
  beforeEach(() => {
    needs("# comment", "", "qemu-system-x86 qemu # why", "tgt tgtd # why");
    machine.set("known", "qemu-system-x86", "tgt");
  });

  test("does nothing and prints nothing if everything is installed", () => {
    machine.set("installed", "qemu-system-x86", "tgt");
    expect(install()).toEqual({ exitCode: 0, stdout: "", stderr: "" });
    expect(machine.lines("log")).toEqual([]);
  });

  test("lists and installs only missing packages, without recommended packages or questions", () => {
    machine.set("installed", "tgt");
    const { exitCode, stdout } = install();
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(
      /^Installing packages without starting their services: qemu-system-x86\n.*install\.log\.\n$/,
    );
    expect(installs()).toHaveLength(1);
    expect(installs()[0]).toMatch(/ --no-install-recommends .*DPkg::Lock::Timeout=\d+ .* qemu-system-x86$/);
    expect(installs()[0]).not.toContain("tgt");
    expect(machine.lines("log")).toContain("frontend noninteractive");
    expect(updates()).toEqual([]);
    expect(install().stdout).toBe("");
    expect(installs()).toHaveLength(1);
  });

  test("prevents services from starting during the installation, and removes this policy afterwards", () => {
    expect(install().exitCode).toBe(0);
    expect(machine.lines("log")).toContain("policy 101");
    expect(existsSync(machine.policy)).toBe(false);
  });

  test("repeats a failed installation once with updated lists, then prints the solution and removes the policy", () => {
    machine.set("fails");
    const { exitCode, stderr } = install();
    expect(exitCode).toBe(1);
    expect(stderr).toContain("apt-get install failed. Fix the errors above, then run this command again.");
    expect(installs()).toHaveLength(2);
    expect(updates()).toHaveLength(1);
    expect(existsSync(machine.policy)).toBe(false);
  });

  test("removes the policy after a terminated installation", () => {
    machine.set("terminates");
    expect(install().exitCode).toBe(1);
    expect(machine.lines("log")).toContain("policy 101");
    expect(existsSync(machine.policy)).toBe(false);
  });

  test("keeps an existing policy of the system", () => {
    const policy = "#!/bin/sh\nexit 104\n";
    writeFileSync(machine.policy, policy);
    chmodSync(machine.policy, 0o755);
    expect(install().exitCode).toBe(0);
    expect(machine.lines("log")).toContain("policy 104");
    expect(readFileSync(machine.policy, "utf8")).toBe(policy);
  });

  test("replaces the policy of an earlier installation that was killed", () => {
    writeFileSync(
      machine.policy,
      "#!/bin/sh\n# Placed by Trunkline's tools/install/apt-as-root while it runs.\nexit 7\n",
    );
    expect(install().exitCode).toBe(0);
    expect(machine.lines("log")).toContain("policy 101");
    expect(existsSync(machine.policy)).toBe(false);
  });

  test("disables services that the packages enabled, but not those that were enabled before", () => {
    machine.set("enabled", "tgt.service");
    machine.set("newly-enabled", "libvirtd.service", "frr.service");
    expect(install().exitCode).toBe(0);
    expect(machine.lines("log").filter((line) => line.startsWith("systemctl"))).toEqual([
      "systemctl disable libvirtd.service",
      "systemctl disable frr.service",
    ]);
  });

  test("updates the package lists if they are missing or do not contain a package", () => {
    rmSync(join(machine.folder, "system/var/lib/apt/lists/mirror_Packages"));
    expect(install().exitCode).toBe(0);
    expect(updates()).toHaveLength(1);
    needs("swtpm swtpm # why");
    machine.set("after-update", "swtpm");
    expect(install().exitCode).toBe(0);
    expect(updates()).toHaveLength(2);
    expect(installs()).toHaveLength(2);
  });

  test("installs nothing if a package is unknown after the update", () => {
    needs("qemu-system-x86 qemu # why", "hsrpd hsrpd # why");
    const { exitCode, stderr } = install();
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/^apt has no package for: hsrpd\. /);
    expect(installs()).toEqual([]);
  });

  test("installs the first known alternative, unless another one is installed", () => {
    needs("linux-image-cloud-amd64,linux-image-virtual,linux-image-generic - # why");
    machine.set("known", "linux-image-generic", "linux-image-virtual");
    expect(install().exitCode).toBe(0);
    expect(installs()[0]).toMatch(/ linux-image-virtual$/);
    machine.set("installed", "linux-image-generic");
    expect(install().stdout).toBe("");
    expect(installs()).toHaveLength(1);
  });

  test("uses sudo without password if it is not root", () => {
    machine.set("uid", "1000");
    machine.set("sudo");
    expect(install().exitCode).toBe(0);
    expect(installs()).toHaveLength(1);
  });

  test("prints one line with the solution and does nothing without root and sudo", () => {
    machine.set("uid", "1000");
    const { exitCode, stderr } = install();
    expect(exitCode).toBe(3);
    expect(stderr).toMatch(/^Packages are missing, .* sudo \S*\/install\/apt-as-root qemu-system-x86 tgt\n$/);
    expect(machine.lines("log")).toEqual([]);
  });

  test("lists the missing commands on other distributions", () => {
    machine.command("apt-get", undefined);
    machine.command("dpkg-query", undefined);
    machine.command("tgtd", "exit 0");
    const { exitCode, stderr } = install();
    expect(exitCode).toBe(3);
    expect(stderr).toMatch(/equivalents of: qemu-system-x86\n$/);
    machine.command("qemu", "exit 0");
    expect(install()).toEqual({ exitCode: 0, stdout: "", stderr: "" });
  });

  test("the lab prints why it cannot run", () => {
    machine.command("tgtd", "exit 0");
    expect(machine.run("lab_obstacle").stdout).toBe("these commands are missing: qemu");
    machine.command("qemu", "exit 0");
    expect(machine.run("lab_obstacle").stdout).toBe("");
    machine.set("uid", "1000");
    expect(machine.run("lab_obstacle").stdout).toMatch(/^it needs root: .*sudo /);
  });
});

describe("Node and git", () => {
  test.each(["v20.20.2", "v25.9.0", "v9.9.9"])("Node %s is too old", (version) => {
    machine.command("node", `echo ${version}`);
    const { exitCode, stderr } = machine.run("require_node_and_git");
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(new RegExp(`^Node.js ${version} is too old: install Node 26 or newer .*\\n$`));
  });

  test.each(["v26.0.0", "v27.0.0", "v100.1.2"])("Node %s is supported", (version) => {
    machine.command("node", `echo ${version}`);
    expect(machine.run("require_node_and_git")).toEqual({ exitCode: 0, stdout: "", stderr: "" });
  });

  test.each(["node", "npm", "git"])("without %s, it prints what to install", (command) => {
    machine.command(command, undefined);
    const { exitCode, stderr } = machine.run("require_node_and_git");
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/ is missing.*: install .*\n$/);
  });
});

describe("node_modules", () => {
  const earlier = new Date("2024-01-01T00:00:00Z");
  const later = new Date("2024-01-02T00:00:00Z");

  function lockfiles(ours: Date, installed: Date | undefined): void {
    const paths = {
      ours: join(machine.repository, "package-lock.json"),
      modules: join(machine.repository, "node_modules"),
    };
    writeFileSync(paths.ours, "{}");
    utimesSync(paths.ours, ours, ours);
    if (installed === undefined) return;
    mkdirSync(paths.modules, { recursive: true });
    writeFileSync(join(paths.modules, ".package-lock.json"), "{}");
    utimesSync(join(paths.modules, ".package-lock.json"), installed, installed);
  }

  test.each<NpmCase>([
    { what: "there are none", ours: earlier, installed: undefined, environment: {}, runs: 1 },
    { what: "the lockfile is newer", ours: later, installed: earlier, environment: {}, runs: 1 },
    { what: "they are up to date", ours: earlier, installed: later, environment: {}, runs: 0 },
    {
      what: "they are up to date, but this is CI",
      ours: earlier,
      installed: later,
      environment: { CI: "true" },
      runs: 1,
    },
  ])("npm ci runs $runs times when $what", ({ ours, installed, environment, runs }) => {
    lockfiles(ours, installed);
    expect(machine.run("install_node_modules", environment).exitCode).toBe(0);
    expect(machine.lines("log").filter((line) => line.startsWith("npm ci"))).toHaveLength(runs);
  });

  test("prints the solution if npm ci fails", () => {
    lockfiles(earlier, undefined);
    machine.command("npm", "exit 1");
    const { exitCode, stderr } = machine.run("install_node_modules");
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/^npm ci failed: .* then run this command again\.\n$/);
  });
});
