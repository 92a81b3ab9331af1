/** The real scripts with the simulated package managers of lab hosts, which are found before those of this machine. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, expect, it } from "vitest";
import { hostName, packageManagers } from "@trunkline/model";
import type { PackageManager } from "@trunkline/model";
import type { HostSoftware } from "@trunkline/ports";
import { commandShell } from "../system/command-shell.ts";
import { shellSoftware } from "./shell-software.ts";

const script = fileURLToPath(new URL("../../../lab/host/software.sh", import.meta.url));
const simulated = ["apt-get", "dpkg", "dnf", "zypper", "apk", "uname", "reboot", "systemctl"];
const tools = ["sh", "cat", "sleep", "touch", "mv", "rm", "mkdir", "printf", "ls", "tail", "sort", "grep", "sed"];
const moreTools = ["setsid", "env", "readlink", "basename"];
const never = new AbortController().signal;
const files = { waiting: "qemu 7.2.15 10.0.2\nlibvirt 9.0.0 11.3.0\n", kernel: "41", running: "41", seconds: "0" };

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-software-"));
  mkdirSync(join(folder, "bin"));
  mkdirSync(join(folder, "boot"));
  for (const name of simulated) symlinkSync(script, join(folder, "bin", name));
  for (const name of [...tools, ...moreTools]) symlinkSync(join("/usr/bin", name), join(folder, "bin", name));
  for (const [name, answer] of Object.entries({ id: "echo 0", sudo: "exit 9", "systemd-run": "exit 9" }))
    writeFileSync(join(folder, "bin", name), `#!/bin/sh\n${answer}\n`, { mode: 0o755 });
  for (const [name, text] of Object.entries(files)) put(name, text);
});
afterEach(() => rmSync(folder, { recursive: true }));

const put = (name: string, text: string): void => writeFileSync(join(folder, name), text);

/** The scripts of the product append folders of this machine to the PATH, where the simulated programs come first. */
function host(manager: PackageManager): HostSoftware {
  const places = [`LAB_SOFTWARE=${folder}`, `LAB_RUN=${folder}`, `LAB_BOOT=${folder}/boot`, `PATH=${folder}/bin`];
  const shell = commandShell("h1", ["/usr/bin/env", "-i", ...places]);
  return shellSoftware({ name: hostName("h1"), software: manager }, shell, join(folder, "runs"));
}

async function installed(software: HostSoftware) {
  await software.begin("r1", await software.bootId(never), never);
  for (;;) {
    const progress = await software.progress("r1", never);
    if (progress.kind !== "running") return progress;
  }
}

it.each(packageManagers)("%s: lists, installs and then needs a reboot", async (manager) => {
  const software = host(manager);
  const { updates, problems } = await software.waiting(never);
  expect(updates.map(({ name, to }) => `${name} ${to}`)).toEqual(["qemu 10.0.2", "libvirt 11.3.0"]);
  expect(problems).toEqual([]);
  expect(await installed(software)).toEqual({ kind: "succeeded" });
  expect((await software.waiting(never)).updates).toEqual([]);
  expect(readFileSync(join(folder, "kernel"), "utf8").trim()).toBe("42");
  await software.reboot(await software.bootId(never), never);
  expect(readFileSync(join(folder, "log"), "utf8")).toMatch(/^install .*\nreboot .*\n$/);
  expect(readFileSync(join(folder, "reboot-order"), "utf8")).toBe("");
});

it.each([
  ["apt", "E: Sub-process /usr/bin/dpkg returned an error code (1)"],
  ["dnf", "Error: Transaction failed"],
  ["zypper", "Installation of qemu has failed"],
  ["apk", "ERROR: 1 error"],
] as const)("%s: a failed installation is reported with its last messages", async (manager, end) => {
  put("fault", "fails");
  expect(await installed(host(manager))).toMatchObject({ kind: "failed", why: expect.stringContaining(end) });
});

it("apt: an installation that finds the lock taken fails with this message", async () => {
  put("fault", "locked");
  expect(await installed(host("apt"))).toMatchObject({ kind: "failed", why: expect.stringContaining("get lock") });
});

it.each(packageManagers)("%s: a lock of another package manager is reported", async (manager) => {
  put("fault", "locked");
  await expect(host(manager).waiting(never)).rejects.toThrow(/lock/i);
});

it("apt: half installed packages and removed packages are reported", async () => {
  put("unpacked", "");
  put("waiting", "libvirt-daemon 9.0.0 -\nnew - 1.0\n");
  const { updates, removes, problems } = await host("apt").waiting(never);
  expect([updates, removes]).toEqual([[{ name: "new", from: null, to: "1.0" }], ["libvirt-daemon"]]);
  expect(problems).toEqual([expect.stringContaining("half installed")]);
});
