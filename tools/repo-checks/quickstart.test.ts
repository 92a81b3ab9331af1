import { cpSync, mkdirSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { makeMachine, type FakeMachine } from "./fake-machine.ts";
import { repositoryRoot } from "./repository.ts";

let machine: FakeMachine;
beforeEach(() => {
  machine = makeMachine();
  const { repository, folder } = machine;
  cpSync(join(repositoryRoot, "quickstart"), join(repository, "quickstart"));
  writeFileSync(join(repository, "package-lock.json"), "{}");
  utimesSync(join(repository, "package-lock.json"), 0, 0);
  mkdirSync(join(repository, "node_modules"));
  writeFileSync(join(repository, "node_modules/.package-lock.json"), "{}");
  writeFileSync(join(repository, "tools/install/demo.list"), "tgt tgtd # why\n");
  writeFileSync(join(repository, "tools/install/packages.list"), "frr vtysh # why\n");
  machine.set("known", "tgt", "frr");
  machine.command("trunkline", `echo "trunkline $* as \${FAKE_UID:-root}" >>"$FAKE/log"; [ ! -e "$FAKE/breaks" ]`);
  symlinkSync(join(folder, "bin/trunkline"), join(repository, "trunkline"));
  symlinkSync(join(repository, "quickstart"), join(folder, "linked"));
});
afterEach(() => machine.remove());

const demos = () => machine.lines("log").filter((line) => line.startsWith("trunkline"));
const nextCommands = (stdout: string) => stdout.split("\n").filter((line) => /^ {2}\S/.test(line));

test("installs, runs the demo, starts a controller and prints the next commands, also from another folder and through a link", () => {
  const { exitCode, stdout, stderr } = machine.run("cd /; $FAKE/linked");
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: "" });
  expect(machine.lines("installed")).toContain("tgt");
  expect(demos()).toEqual(["trunkline lab demo as root", "trunkline serve --lab demo --detach as root"]);
  expect(nextCommands(stdout)).toHaveLength(4);
  expect(stdout).toContain(join(machine.repository, "trunkline"));
});

test("prints short commands in the folder of the repository", () => {
  expect(nextCommands(machine.run(`cd "$root"; ./quickstart`).stdout)[0]).toMatch(/^ {2}\.\/trunkline lab status /);
});

test("--no-demo only installs; --help and an invalid option do nothing", () => {
  expect(machine.run("./linked --help").exitCode).toBe(0);
  expect(machine.run("./linked --demo").exitCode).toBe(2);
  expect(machine.lines("log")).toEqual([]);
  expect(machine.run("./linked --no-demo").exitCode).toBe(0);
  expect(machine.lines("installed")).toContain("tgt");
  expect(demos()).toEqual([]);
});

test("installs the packages of other labs only with --all, and writes the output of apt to a log", () => {
  expect(machine.run("./linked").stdout).not.toContain("Unpacking");
  expect(machine.lines("system/var/log/trunkline-install.log")).toContain("Unpacking");
  expect(machine.lines("installed")).not.toContain("frr");
  machine.run("./linked --all");
  expect(machine.lines("installed")).toContain("frr");
});

test("fails if the demo fails", () => {
  machine.set("breaks");
  const { exitCode, stdout } = machine.run("./linked");
  expect(exitCode).toBe(1);
  expect(nextCommands(stdout)).toEqual([]);
});

test("runs the lab as root and prints commands with sudo; without sudo, prints one line with the solution", () => {
  machine.set("uid", "1000");
  const refused = machine.run("./linked");
  expect(refused.exitCode).toBe(1);
  expect(refused.stderr).toMatch(/^Packages are missing, .*\n$/);
  machine.set("installed", "tgt");
  expect(machine.run("./linked").stderr).toMatch(/^Everything is installed, but the lab needs root: sudo .*\n$/);
  machine.set("sudo");
  const { exitCode, stdout } = machine.run("./linked");
  expect(exitCode).toBe(0);
  expect(demos()).toEqual(["trunkline lab demo as 0", "trunkline serve --lab demo --detach as 0"]);
  expect(nextCommands(stdout)[0]).toMatch(/^ {2}sudo env PATH="\$PATH" \S*trunkline lab status /);
});
