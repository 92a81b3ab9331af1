import type { FirmwareFiles } from "@trunkline/ports";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { commandShell } from "../../system/command-shell.ts";
import { shellFirmware } from "./shell-firmware.ts";

const never = new AbortController().signal;
let folder: string;
let firmware: FirmwareFiles;

const program = (name: string, text: string): void => {
  const path = join(folder, "bin", name);
  writeFileSync(path, `#!/bin/sh\n${text}\n`);
  chmodSync(path, 0o755);
};

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-uefi-"));
  for (const name of ["bin", "nvram"]) mkdirSync(join(folder, name));
  // Like in BusyBox, these programs have no long options.
  for (const name of ["base64", "mv", "gzip"])
    program(
      name,
      `case " $*" in *" --"*) echo "${name}: unrecognized option" >&2; exit 1;; esac\nexec /bin/${name} "$@"`,
    );
  firmware = shellFirmware(commandShell("h1", ["env", `PATH=${join(folder, "bin")}:${process.env["PATH"] ?? ""}`]));
});

afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

test("UEFI variables are copied to another host unchanged, and existing files are kept under another name", async () => {
  const [from, to] = [join(folder, "nvram", "web1_VARS.fd"), join(folder, "nvram", "copy of web1_VARS.fd")];
  const bytes = Buffer.alloc(540_672, 0xff);
  bytes.write("BootOrder", 100);
  writeFileSync(from, bytes);
  const read = await firmware.readUefiVariables(from, never);
  if (read.kind !== "read") throw new Error(read.why);
  for (const before of ["first", "second"]) {
    writeFileSync(to, before);
    expect(await firmware.writeUefiVariables({ path: to, base64: read.base64 }, never)).toBeNull();
    expect(readFileSync(to).equals(bytes)).toBe(true);
  }
  expect(readFileSync(`${to}.~1~`, "utf8")).toBe("first");
  expect(readFileSync(`${to}.~2~`, "utf8")).toBe("second");
  expect(readdirSync(join(folder, "nvram"))).toHaveLength(4);
});

test("UEFI variables are read as root if the user of the shell has no permission", async () => {
  const path = join(folder, "nvram", "web1_VARS.fd");
  writeFileSync(path, "variables");
  program(
    "base64",
    `[ -n "$AS_ROOT" ] || { echo "base64: $3: Permission denied" >&2; exit 1; }\nexec /bin/base64 "$@"`,
  );
  const denied = `base64: ${path}: Permission denied`;
  program("sudo", "echo sudo: a password is required >&2\nexit 1");
  expect(await firmware.readUefiVariables(path, never)).toEqual({ kind: "failed", why: denied });
  program("sudo", '[ "$1" = -n ] && shift\nAS_ROOT=1 exec "$@"');
  const read = await firmware.readUefiVariables(path, never);
  expect(read).toEqual({ kind: "read", base64: Buffer.from("variables").toString("base64") });
});

test("reading or writing UEFI variables returns the reason if it fails", async () => {
  const path = join(folder, "nowhere", "web1_VARS.fd");
  expect(await firmware.readUefiVariables(path, never)).toEqual({
    kind: "absent",
    why: expect.stringContaining("No such file or directory"),
  });
  const why = await firmware.writeUefiVariables({ path, base64: "QUJD" }, never);
  expect(why).toMatch(/cannot create|No such file or directory/);
});

/** A host whose /var/lib/libvirt is in the folder of the test. */
function hostIn(name: string): FirmwareFiles {
  const shell = commandShell(name, ["env"]);
  const moved = (word: string): string => word.replace(/^\/var\/lib\/libvirt/, join(folder, name));
  return shellFirmware({ ...shell, run: async (command, options) => await shell.run(command.map(moved), options) });
}

const vm = "00000000-0000-4000-8000-000000000001";
const tpm = `/var/lib/libvirt/swtpm/${vm}`;

test("a missing folder does not prove that a VM has no TPM state", async () => {
  expect(await hostIn("h1").readTpmState(tpm, never)).toMatchObject({ kind: "failed" });
});

test("the first TPM state of a host arrives in a folder that swtpm's user may enter", async () => {
  mkdirSync(join(folder, "h1/swtpm", vm), { recursive: true });
  writeFileSync(join(folder, "h1/swtpm", vm, "state"), "keys", { mode: 0o600 });
  const read = await hostIn("h1").readTpmState(tpm, never);
  if (read.kind !== "read") throw new Error(read.why);
  expect(await hostIn("h2").writeTpmState(tpm, read.base64, never)).toBeNull();
  const [parent, state] = [join(folder, "h2/swtpm"), join(folder, "h2/swtpm", vm, "state")];
  expect(readFileSync(state, "utf8")).toBe("keys");
  expect([parent, state].map((path) => statSync(path).mode & 0o777)).toEqual([0o711, 0o600]);
});

test("the checksum of a TPM's folder follows its state, and a folder with only a lock has none", async () => {
  const path = join(folder, "tpm");
  const checksum = async (): Promise<string | null | undefined> => {
    const sums = await firmware.checksums([path], never);
    return sums.known ? sums.value.get(path) : undefined;
  };
  mkdirSync(join(path, "tpm2"), { recursive: true });
  writeFileSync(join(path, "tpm2/.lock"), "");
  expect(await checksum()).toBeNull();
  writeFileSync(join(path, "tpm2/tpm2-00.permall"), "keys");
  const first = await checksum();
  writeFileSync(join(path, "tpm2/tpm2-00.permall"), "KEYS");
  expect([first, await checksum()]).toEqual([expect.any(String), expect.not.stringMatching(first ?? "")]);
  program("sha256sum", 'echo "sha256sum: Input/output error" >&2; exit 1');
  expect(await checksum()).toBeUndefined();
});
