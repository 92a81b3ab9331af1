/**
 * The real scripts run with fakes of all programs that could change this machine in front of the PATH. Each run first
 * checks that the shell finds the fakes.
 */
import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { InventoryHost, PackageManager } from "@trunkline/model";
import type { HostSoftware } from "@trunkline/ports";
import { sectionsOf } from "../shell/sections.ts";
import { commandShell } from "../system/command-shell.ts";
import { shellSoftware } from "./shell-software.ts";
import { systemIn, updatesIn } from "./update-answers.ts";
import { updateCommand } from "./update-scripts.ts";

const dangerous = ["apt-get", "dpkg", "dnf", "zypper", "apk", "sudo", "systemctl", "systemd-run", "reboot"];
const never = new AbortController().signal;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-updates-"));
  // Any call that a test does not expect fails, also of sudo.
  for (const name of dangerous) program(name, "exit 9");
  program("id", "echo 0");
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

function program(name: string, script: string): void {
  writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`);
  chmodSync(join(folder, name), 0o755);
}

function fakePath(): string {
  const path = `${folder}:${process.env["PATH"]}`;
  const command = ["-c", 'command -v "$@"; exit 0', "sh"];
  for (const name of dangerous) {
    const found = execFileSync("sh", [...command, name], { env: { PATH: path }, encoding: "utf8" }).trim();
    if (found !== join(folder, name)) throw new Error(`${name} would be ${found}`);
  }
  return path;
}

/** The host is this machine with the fakes, and the folder of installations is in the test's folder. */
function software(manager: InventoryHost["software"] = "apt"): HostSoftware {
  const shell = commandShell("h1", ["env", `PATH=${fakePath()}`]);
  return shellSoftware({ name: hostName("h1"), software: manager }, shell, join(folder, "runs"));
}

async function ended(host: HostSoftware, run: string) {
  for (;;) {
    const progress = await host.progress(run, never);
    if (progress.kind !== "running") return progress;
  }
}

const calls = (): readonly string[] => readFileSync(join(folder, "calls"), "utf8").trim().split("\n");

function read(manager: PackageManager) {
  const [file = "", ...words] = updateCommand(manager, folder);
  const env = { PATH: fakePath() };
  const stdout = execFileSync(file, words, { env, encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
  return updatesIn({ status: 0, stdout, stderr: "" });
}

it("apt: shows updates, new and removed packages, and half installed ones", () => {
  program("dpkg", 'echo "The following packages are only half configured"');
  program(
    "apt-get",
    `case "$*" in *update) ;; "-s dist-upgrade") cat <<END
Remv old-tool [1.0]
Inst libc6 [2.36-9+deb12u4] (2.36-9+deb12u7 Debian:12.5/stable [amd64])
Inst linux-image-6.1.0-42 (6.1.90-1 Debian:12.5/stable [amd64])
Conf libc6 (2.36-9+deb12u7 Debian:12.5/stable [amd64])
END
;; *) exit 9 ;; esac`,
  );
  expect(read("apt")).toMatchObject({
    updates: [
      { name: "libc6", from: "2.36-9+deb12u4", to: "2.36-9+deb12u7" },
      { name: "linux-image-6.1.0-42", from: null, to: "6.1.90-1" },
    ],
    removes: ["old-tool"],
    problems: [expect.stringContaining("half installed")],
  });
});

it("dnf5: finds half installed and excluded packages, and a failed check is no success", () => {
  const dnf5 = (check: string): void =>
    program(
      "dnf",
      `case "$*" in
*--duplicates) ${check} ;;
*--disableexcludes*) exit 2 ;;
*disable_excludes*) echo Upgrades; echo "demo.noarch 3-1 r"; exit 100 ;;
esac`,
    );
  dnf5("true");
  expect(read("dnf")).toMatchObject({ problems: [], keptBack: ["demo"] });
  dnf5(`echo demo-0:1-1.noarch; echo ' duplicate with "demo-0:2-1.noarch"'; exit 1`);
  expect(read("dnf")).toMatchObject({ problems: [expect.stringContaining("half installed (demo-0:1-1.noarch)")] });
  dnf5("exit 1");
  expect(() => read("dnf")).toThrow("Command failed");
});

it("dnf: exit code 100 means that updates wait; a missing plugin is no reason to reboot", () => {
  program(
    "dnf",
    `case "$*" in
"needs-restarting -r") echo "No such command: needs-restarting"; exit 1 ;;
"-q --refresh check-update") printf '\\nkernel.x86_64    5.14.0-503.el9    baseos\\n'; exit 100 ;;
esac`,
  );
  const updates = read("dnf");
  expect(updates).toMatchObject({ updates: [{ name: "kernel", from: null, to: "5.14.0-503.el9" }] });
  expect(JSON.stringify(updates)).not.toContain("the distribution asks for it");
});

it("zypper: reads the table of updates, and exit code 102 as a reason to reboot", () => {
  program(
    "zypper",
    `case "$*" in
needs-rebooting) exit 102 ;;
"-n list-updates") cat <<END
S | Repository | Name | Current Version | Available Version | Arch
--+------------+------+-----------------+-------------------+-------
v | updates    | qemu | 8.2.4-1         | 8.2.6-1           | x86_64
END
esac`,
  );
  expect(read("zypper")).toMatchObject({
    updates: [{ name: "qemu", from: "8.2.4-1", to: "8.2.6-1" }],
    reboot: expect.arrayContaining(["the distribution asks for it"]),
  });
});

it("apk: reads versions with dashes in the name", () => {
  program("apk", `[ "$1" = version ] && printf 'Installed: Available:\\nqemu-img-9.1.2-r0 < 9.1.3-r1\\n'; exit 0`);
  expect(read("apk")).toMatchObject({ updates: [{ name: "qemu-img", from: "9.1.2-r0", to: "9.1.3-r1" }] });
});

it("a failed refresh is an error, not an empty list", () => {
  program("dpkg", "exit 0");
  program("apt-get", `case "$*" in *update) exit 100 ;; esac`);
  expect(read("apt")).toBe("the answer of the host is incomplete");
});

it.each([
  ["/usr/lib/libc.so.6", true],
  ["/usr/lib/ld-2.28.so", true],
  ["/usr/lib64/libz.so;65a1b2c3", true],
  ["/tmp/.org.example.soK3fa", false],
  ["/run/app.socket/buffer", false],
])("only a deleted library needs a reboot: %s", (path, isLibrary) => {
  writeFileSync(join(folder, "maps"), `7f00-7f10 r-xp 00000000 fe:00 12 ${path} (deleted)\n`);
  writeFileSync(join(folder, "comm"), "daemon\n");
  program("grep", `case $3 in /proc/*/maps) set -- "$1" "$2" ${folder}/maps ;; esac; exec /bin/grep "$@"`);
  for (const name of ["dpkg", "apt-get"]) program(name, "exit 0");
  expect(JSON.stringify(read("apt")).includes("replaced libraries are in use by daemon")).toBe(isLibrary);
});

it("names VMs that run on a replaced QEMU, also with a separator in their name", () => {
  const vms = "/usr/bin/qemu-system-x86_64 (deleted)|7.2.15|a|b\n/usr/bin/qemu-system-x86_64|7.2.22|new\n";
  const stdout = `== manager\napt\n== updates\nok\n== kernels\n6.1\n/boot/vmlinuz-6.2\n== vms\n${vms}== end\n`;
  expect(updatesIn({ status: 0, stdout, stderr: "" })).toMatchObject({
    onOldQemu: [{ name: "a|b", version: "7.2.15" }],
    reboot: ["kernel 6.1 runs, 6.2 is installed"],
  });
});

it.each([
  ["apt", "apt-get", "dist-upgrade"],
  ["dnf", "dnf", "-y upgrade"],
  ["zypper", "zypper", "patch --with-update"],
  ["apk", "apk", "--wait 600 upgrade"],
] as const)("%s: several orders of one run install once", async (manager, name, end) => {
  program("systemd-run", 'while [ "$1" != sh ]; do shift; done; "$@" &');
  program(name, `echo "$*" >>${folder}/calls`);
  const host = software(manager);
  expect(await host.progress("r1", never)).toEqual({ kind: "unknown" });
  const bootId = await host.bootId(never);
  await Promise.all([1, 2, 3].map(async () => await host.begin("r1", bootId, never)));
  expect(await ended(host, "r1")).toEqual({ kind: "succeeded" });
  await host.begin("r1", bootId, never);
  expect(calls()).toEqual([expect.stringContaining(end)]);
});

it("zypper runs again after it has updated itself, and a due reboot is no failure", async () => {
  program("systemd-run", 'while [ "$1" != sh ]; do shift; done; "$@" &');
  program("zypper", `echo again >>${folder}/calls; [ "$(grep -c again ${folder}/calls)" = 1 ] && exit 103; exit 102`);
  const host = software("zypper");
  await host.begin("r1", await host.bootId(never), never);
  expect(await ended(host, "r1")).toEqual({ kind: "succeeded" });
  expect(calls()).toHaveLength(2);
});

it("a failed installation ends with its last messages", async () => {
  program("systemd-run", 'while [ "$1" != sh ]; do shift; done; "$@" &');
  program("apt-get", 'echo "E: Sub-process /usr/bin/dpkg returned an error code (1)"; exit 100');
  const host = software();
  await host.begin("r1", await host.bootId(never), never);
  expect(await ended(host, "r1")).toEqual({
    kind: "failed",
    why: "the package manager ended with status 100: E: Sub-process /usr/bin/dpkg returned an error code (1)",
    logFile: join(folder, "runs/update-r1/log"),
  });
});

it("apk: a failed installation and a lock are reported", async () => {
  program("systemd-run", 'while [ "$1" != sh ]; do shift; done; "$@" &');
  program("apk", 'echo "ERROR: Unable to lock database: Resource temporarily unavailable" >&2; exit 99');
  const host = software("apk");
  await expect(host.waiting(never)).rejects.toMatchObject({ hint: expect.stringContaining("other package manager") });
  await host.begin("r1", await host.bootId(never), never);
  expect(await ended(host, "r1")).toMatchObject({ why: expect.stringContaining("status 99: ERROR: Unable to lock") });
});

it("sudo that asks for a password is named in the hint", async () => {
  program("id", "echo 1000");
  program("sudo", 'echo "sudo: a password is required" >&2; exit 1');
  await expect(software().waiting(never)).rejects.toMatchObject({
    message: "could not read the updates of h1: sudo: a password is required",
    hint: expect.stringContaining("sudo without a password"),
  });
});

it("the offset of a clock does not depend on the duration of the script", () => {
  const parts = sectionsOf("== clock\n100.1\n== last clock\n105.9\n");
  expect(systemIn(parts, 100_000, 106_000)).toMatchObject({ clockOffsetMs: 0, clockErrorMs: 100 });
  expect(systemIn(parts, 96_000, 106_000)).toMatchObject({ clockOffsetMs: 2_000, clockErrorMs: 2_100 });
});

it("orders for an earlier boot have no effect", async () => {
  for (const name of ["systemctl", "reboot", "apt-get"]) program(name, `echo ${name} >>${folder}/calls`);
  const host = software();
  await expect(host.begin("r1", "earlier", never)).rejects.toThrow("the host has restarted since the order");
  expect(await host.progress("r1", never)).toEqual({ kind: "unknown" });
  await host.reboot("earlier", never);
  await host.reboot(await host.bootId(never), never);
  expect(calls()).toEqual([expect.stringMatching(/^(systemctl|reboot)$/)]);
});

it("a command of the inventory is always due, gets its arguments as text, and then needs a reboot", async () => {
  program("systemd-run", 'while [ "$1" != sh ]; do shift; done; "$@" &');
  program("new-image", `printf '%s\\n' "$@" >>${folder}/calls`);
  const words = ["it's", "$(id) ;;", "*"];
  const host = software({ run: ["new-image", ...words] });
  const reason = "the update command has run since the last boot";
  expect(await host.waiting(never)).toMatchObject({ manager: "command", updates: [{ to: "unknown" }] });
  expect(await host.rebootReasons(never)).not.toContain(reason);
  await host.begin("r1", await host.bootId(never), never);
  expect([await ended(host, "r1"), calls()]).toEqual([{ kind: "succeeded" }, words]);
  expect(await host.rebootReasons(never)).toContain(reason);
});

it("reads the static addresses of a host", async () => {
  program("systemctl", "exit 0");
  program(
    "ip",
    `echo "4: br0    inet 10.0.20.11/24 brd 10.0.20.255 scope global br0"; echo "4: br0    inet6 fd00::b/64 scope global"`,
  );
  expect((await software().system(never)).addresses).toEqual(["10.0.20.11/24", "fd00::b/64"]);
});

it("a host that the inventory excludes gets no command", async () => {
  const host = software("none");
  for (const ask of [host.waiting(never), host.begin("r1", "b1", never), host.reboot("b1", never)])
    await expect(ask).rejects.toThrow("software: none");
});
