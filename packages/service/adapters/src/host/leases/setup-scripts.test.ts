/**
 * The real scripts change a folder instead of a host. Fakes of all programs that could change this machine are in front
 * of the PATH, and each run first checks that the shell finds them.
 */
import type { LeaseSurvey } from "@trunkline/ports";
import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { installCommand, joinCommand, leaseFiles, surveyCommand, undoCommand, writeCommand } from "./setup-scripts.ts";
import { planLease } from "../../../../controller/src/failover/lease-setup/plan-lease.ts";
import { leaseFilesFor } from "./lease-files.ts";
import { leaseSurveyIn } from "./lease-survey.ts";

const dangerous = "sanlock sanlk-reset systemctl modprobe sudo pidof apt-get dnf zypper chown systemd-run".split(" ");

let folder: string;
let root: string;
const leases = (): string => join(folder, "leases");
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-lease-"));
  root = join(folder, "root");
  for (const name of dangerous) program(name, `echo "${name} $*" >>${folder}/calls; exit 1`);
  program("id", "echo 0");
  program("uname", "echo kvm1");
  program("readlink", "echo same");
  program("findmnt", "echo nfs4");
  program("getent", "echo sanlock:x:179:179");
  program("setpriv", 'shift 5; exec "$@"');
  program("systemctl", `echo "systemctl $*" >>${folder}/calls; [ "$2" != is-active ]`);
  file("etc/os-release", "ID=debian\n");
  file("etc/default/sanlock", '# options\nsanlock_opts="-w 0"\n');
  file("sys/class/watchdog/watchdog0/state", "inactive\n");
  file("sys/class/watchdog/watchdog0/identity", "iTCO_wdt\n");
  mkdirSync(join(root, "run/systemd/system"), { recursive: true });
  mkdirSync(join(root, "etc/systemd/system"), { recursive: true });
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

function program(name: string, script: string): void {
  mkdirSync(join(folder, "bin"), { recursive: true });
  writeFileSync(join(folder, "bin", name), `#!/bin/sh\n${script}\n`);
  chmodSync(join(folder, "bin", name), 0o755);
}

function file(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

function run([name = "", ...words]: readonly string[]) {
  const env = { PATH: `${folder}/bin:${process.env["PATH"]}` };
  const lookUp = ["-c", 'for fake; do command -v "$fake"; done', "sh", ...dangerous];
  const found = execFileSync("sh", lookUp, { env, encoding: "utf8" }).split("\n");
  for (const [at, fake] of dangerous.entries())
    if (found[at] !== join(folder, "bin", fake)) throw new Error(`${fake} would be ${found[at]}`);
  return spawnSync(name, words, { env, encoding: "utf8" });
}

const survey = (): LeaseSurvey => {
  const found = leaseSurveyIn(run(surveyCommand(root, leases())).stdout);
  if (found === undefined) throw new Error("the survey is incomplete");
  return found;
};
const settings = () => ({ number: 3, path: leases(), ioTimeoutS: 10 });
const plan = (found: LeaseSurvey, others: readonly string[] = []) =>
  planLease(found, { ...settings(), others }, leaseFilesFor(found, settings()));
const tree = (): string => execFileSync("grep", ["-r", "", root], { encoding: "utf8" });

it("writes the files of a host once, and restores every file", () => {
  const before = tree();
  const { files, obstacles } = plan(survey());
  expect(obstacles).toEqual([]);
  expect(run(writeCommand(root, files)).status).toBe(0);
  expect(readFileSync(join(root, leaseFiles.options), "utf8")).toBe('# options\nsanlock_opts=""\n');
  expect(readFileSync(join(root, leaseFiles.names), "utf8")).toBe("our_host_name = kvm1\n");
  expect(readFileSync(join(root, leaseFiles.lease), "utf8")).toContain(`LOCKSPACE=trunkline:3:${leases()}:0`);
  expect(readFileSync(join(root, leaseFiles.watchdogWait), "utf8")).toContain("until [ -e /dev/watchdog ]");
  expect(plan(survey()).files).toEqual([]);

  const changed = tree();
  expect(run(undoCommand(root, true)).stdout).toContain(leaseFiles.unit);
  expect(tree()).toBe(changed);
  expect(run(undoCommand(root, false)).status).toBe(0);
  expect(tree().split("\n").toSorted()).toEqual(before.split("\n").toSorted());
  expect(existsSync(join(root, "etc/trunkline"))).toBe(false);
  expect(existsSync(dirname(join(root, leaseFiles.watchdogWait)))).toBe(false);
});

it("restarts neither VMs nor libvirt", () => {
  program("sanlock", `echo "sanlock $*" >>${folder}/calls`);
  program("chown", "exit 0");
  program("dd", "exit 0");
  run(writeCommand(root, plan(survey()).files));
  expect(run(joinCommand(root, leases(), "10", true)).status).toBe(0);
  const calls = readFileSync(join(folder, "calls"), "utf8");
  expect(calls).toContain(`sanlock client init -s trunkline:0:${leases()}:0 -o 10 -Z 512 -A 1M`);
  expect(calls).toContain("systemctl restart trunkline-lease");
  expect(calls).not.toMatch(/libvirt|virt/);
});

it.each([
  ["data of somebody else", "x", [], "contains other data"],
  ["no leases, although other hosts have some", "\0", ["kvm2"], "not the storage that kvm2 use"],
])("refuses storage with %s", (_, content, others, why) => {
  writeFileSync(leases(), content.repeat(4_096));
  expect(plan(survey(), others).obstacles).toEqual([expect.stringContaining(why)]);
});

it("refuses local storage, and a watchdog of another program", () => {
  program("findmnt", "echo ext4");
  file("sys/class/watchdog/watchdog0/state", "active\n");
  expect(plan(survey()).obstacles).toEqual([
    expect.stringContaining("other hosts do not share"),
    expect.stringContaining("another program uses the watchdog"),
  ]);
});

it("changes nothing on a lab host, which shares the watchdog of this machine", () => {
  program("readlink", "case $1 in /proc/1/*) echo machine ;; *) echo host ;; esac");
  const before = tree();
  const commands = [
    surveyCommand(root, leases()),
    writeCommand(root, [{ file: leaseFiles.lease, text: "" }]),
    joinCommand(root, leases(), "10", true),
    undoCommand(root, false),
  ];
  for (const command of commands) {
    const { status, stderr } = run(command);
    expect([status, stderr]).toEqual([3, expect.stringContaining("lab host")]);
  }
  expect(tree()).toBe(before);
  expect(existsSync(join(folder, "calls"))).toBe(false);
});

it("loads the present watchdog driver by name before wdmd starts", () => {
  program("readlink", "case $1 in */module) echo ../../module/iTCO_wdt ;; *) echo same ;; esac");
  const texts = new Map(plan(survey()).files.map(({ file: name, text }) => [name, text]));
  expect(texts.get(leaseFiles.modules)).toBe("iTCO_wdt\n");
  expect(texts.get(leaseFiles.watchdogWait)).toContain(`modprobe -a <${leaseFiles.modules}`);
});

it.each([
  ["ID=rocky\nID_LIKE=rhel", "dnf"],
  ["ID=opensuse-leap", "zypper"],
  ["ID=debian", "apt-get"],
])("tries to install sanlk-reset, but needs only sanlock: %j", (release, manager) => {
  file("etc/os-release", `${release}\n`);
  const install = installCommand(root, ["sanlock", "sanlk-reset"]);
  program(manager, `echo "$*" >>${folder}/calls; case "$*" in *sanlk-reset*) exit 1 ;; esac`);
  expect(run(install).status).toBe(0);
  expect(readFileSync(join(folder, "calls"), "utf8")).toMatch(/install sanlock\n.*install sanlk-reset\n/);
  program(manager, "exit 1");
  expect(run(install).status).toBe(1);
});

it("loads the driver of the hardware before the package can start wdmd with softdog", () => {
  rmSync(join(root, "sys/class/watchdog/watchdog0"), { recursive: true });
  program("modprobe", `[ "$1" != sp5100_tco ] || mkdir ${root}/sys/class/watchdog/watchdog0`);
  program("apt-get", `[ -e ${root}/sys/class/watchdog/watchdog0 ]`);
  expect(run(installCommand(root, ["sanlock"])).status).toBe(0);
});

it("stops promising sanlk-reset when a prepared host could not get it", () => {
  const without = () => plan({ ...survey(), programs: new Set(["sanlock"]) });
  expect(without().packages).toEqual(["sanlk-reset"]);
  run(writeCommand(root, without().files));
  expect(without()).toMatchObject({
    packages: [],
    warnings: [expect.stringContaining("sanlk-reset is not installed")],
  });
});

it("still has work if all files are written but the leases are missing", () => {
  run(writeCommand(root, plan(survey()).files));
  expect(plan(survey())).toMatchObject({ files: [], createsLeases: true });
});

it.each([
  ["nfs4", "sanlock_use_nfs"],
  ["fuse.glusterfs", "sanlock_use_fusefs"],
])("names the boolean of SELinux that forbids leases on %s", (fileSystem, name) => {
  program("findmnt", `echo ${fileSystem}`);
  const obstacles = (enforce: string, value: string): readonly string[] => {
    file("sys/fs/selinux/enforce", enforce);
    file(`sys/fs/selinux/booleans/${name}`, value);
    return plan(survey()).obstacles;
  };
  expect(obstacles("1", "0 0")).toEqual([expect.stringContaining(`setsebool -P ${name} on`)]);
  expect([obstacles("1", "1 1"), obstacles("0", "0 0")]).toEqual([[], []]);
});

it("does not take storage that it cannot read for empty", () => {
  writeFileSync(leases(), "data");
  program("dd", "exit 1");
  expect(plan(survey())).toMatchObject({
    createsLeases: false,
    obstacles: [expect.stringContaining("cannot be read")],
  });
});

it.each([
  [{ canSanlockWrite: false, canRootWrite: false }, "root_squash"],
  [{ canSanlockWrite: false, owner: "65534:65534" }, "root_squash"],
  [{ canSanlockWrite: false, kind: "file" }, "needs the owner 179:179"],
  [{ kind: "block", bytes: 2 ** 19 }, "smaller than 1 MiB"],
])("refuses storage with %j", (change, why) => {
  const found = survey();
  expect(plan({ ...found, storage: { ...found.storage, ...change } }).obstacles).toEqual([
    expect.stringContaining(why),
  ]);
});

it.each([
  ["/usr/bin/qemu-system-x86_64 -name guest=web1,debug-threads=on -S", true],
  ["/usr/bin/kvm -name guest=web1,debug-threads=on -S", true],
  ["/usr/libexec/qemu-kvm -enable-kvm -name guest=web1,debug-threads=on -S", true],
  ["/usr/bin/qemu-system-x86_64 -S -no-user-config -nodefaults -machine none,accel=kvm:tcg", false],
])("with the process %j, a stopping host keeps its lease: %s", (command, isKept) => {
  const script = leaseFilesFor(survey(), settings()).find(({ file: path }) => path === leaseFiles.script)?.text ?? "";
  program("pgrep", `echo '${command}' | grep -E -e "$2"`);
  writeFileSync(join(folder, "calls"), "");
  run(["sh", "-c", script.replace(leaseFiles.lease, "/dev/null"), "lease", "stop"]);
  expect(readFileSync(join(folder, "calls"), "utf8").includes("rem_lockspace")).toBe(!isKept);
});
