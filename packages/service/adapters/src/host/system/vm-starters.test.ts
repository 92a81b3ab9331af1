/** The real scripts read a folder instead of a host. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { HostShell } from "../../shell/host-shell.ts";
import { vmStartersOf } from "./vm-starters.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "trunkline-starters-"));
  for (const name of ["sudo", "setpriv", "virtqemud", "libvirtd"]) program(name, "exit 127");
});
afterEach(() => {
  rmSync(root, { recursive: true });
});

function file(path: string, text = "", mode = 0o644): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text, { mode });
}
const program = (name: string, script: string): void => file(`bin/${name}`, `#!/bin/sh\n${script}\n`, 0o755);

function systemd(unitFile: string, active: string): void {
  file("run/systemd/system/unit");
  program("systemctl", `echo ActiveState=${active}; echo UnitFileState=${unitFile}`);
}

const shell: HostShell = {
  run: async ([name = "", ...words]) => {
    const env = { PATH: `${root}/bin:${process.env["PATH"]}` };
    const { status, stdout, stderr } = spawnSync(name, words, { env, encoding: "utf8" });
    return { status: status ?? 1, stdout, stderr };
  },
};

const starters = async () => await vmStartersOf(shell, new AbortController().signal, root);
async function names(): Promise<readonly string[] | "unknown"> {
  const found = await starters();
  return found.known ? found.value.map(({ name }) => name) : "unknown";
}

const guests = ["libvirt-guests"];
const debianScript = "/usr/lib/libvirt/libvirt-guests.sh";
const withOwnDefaults = (): void =>
  file(
    "usr/libexec/libvirt-guests.sh",
    'initconfdir="/etc/sysconfig"\nON_BOOT="start"\n. "$initconfdir"/libvirt-guests\n',
  );

it.skipIf(!existsSync(debianScript)).each([
  ["#ON_BOOT=start", []],
  ["ON_BOOT=start", guests],
  ["  export ON_BOOT='start' # as before", guests],
  ['ON_BOOT=start\nON_BOOT="ignore"', []],
  ["ON_BOOT=$WANTED", "unknown"],
])("with Debian's script, the configuration %j gives %j", async (text, expected) => {
  systemd("enabled", "active");
  file(debianScript, readFileSync(debianScript, "utf8"));
  file("etc/default/libvirt-guests", `${text}\n`);
  file("etc/sysconfig/libvirt-guests", "ON_BOOT=start\n");
  expect(await names()).toEqual(expected);
});

it("with libvirt's own defaults, libvirt-guests starts VMs until the fix is applied", async () => {
  systemd("enabled", "active");
  withOwnDefaults();
  expect(await starters()).toMatchObject({
    value: [
      { name: "libvirt-guests", fix: expect.stringMatching(/ON_BOOT=ignore .* \/etc\/sysconfig\/libvirt-guests$/) },
    ],
  });
  file("etc/sysconfig/libvirt-guests", "ON_BOOT=ignore\n");
  expect(await names()).toEqual([]);
});

it.each([
  ["enabled", "failed", guests],
  ["disabled", "active", guests],
  ["disabled", "inactive", []],
  ["masked", "inactive", []],
])("a unit that is %s and %s gives %j", async (unitFile, active, expected) => {
  systemd(unitFile, active);
  withOwnDefaults();
  expect(await names()).toEqual(expected);
});

it.each([
  ["etc/rc2.d/S02libvirt-guests", guests],
  ["var/lock/libvirt-guests", guests],
  ["var/lib/libvirt/libvirt-guests", guests],
  ["etc/rc2.d/K01libvirt-guests", []],
])("without systemd, the file %s gives %j", async (path, expected) => {
  withOwnDefaults();
  file(path);
  expect(await names()).toEqual(expected);
});

it("a service whose state or script cannot be read is unknown", async () => {
  systemd("enabled", "active");
  expect(await names()).toBe("unknown");
  withOwnDefaults();
  program("systemctl", "echo Failed to connect to bus >&2; exit 1");
  expect(await starters()).toMatchObject({ known: false, why: "Failed to connect to bus" });
});

it.each([
  ['auto_shutdown_try_save = "persistent"', ["auto_shutdown_restore"]],
  ['auto_shutdown_try_save = "none"\nauto_shutdown_poweroff="all"', ["auto_shutdown_restore"]],
  ['auto_shutdown_try_shutdown = "all"\nauto_shutdown_restore = 0', []],
  ['#auto_shutdown_try_save = "persistent"\nauto_shutdown_restore = 1', []],
])("qemu.conf with %j gives %j", async (text, expected) => {
  file("etc/libvirt/qemu.conf", `${text}\n`);
  expect(await names()).toEqual(expected);
});

it.each([
  ["9.0.0", []],
  ["11.3.0", "unknown"],
])("an unreadable qemu.conf of libvirt %s gives %j", async (release, expected) => {
  file("etc/libvirt/qemu.conf");
  program("grep", "echo grep: qemu.conf: Permission denied >&2; exit 2");
  program("libvirtd", `echo "libvirtd (libvirt) ${release}"`);
  expect(await names()).toEqual(expected);
});

it("without an init link, a started libvirt-guests was run by hand", async () => {
  withOwnDefaults();
  file("var/lock/libvirt-guests");
  expect(await starters()).toMatchObject({ value: [{ isByHand: true }] });
  file("etc/rc2.d/S02libvirt-guests");
  expect(await starters()).toEqual({ known: true, value: [{ name: "libvirt-guests", fix: expect.any(String) }] });
});
