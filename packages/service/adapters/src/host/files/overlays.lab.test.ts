import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { HostShell } from "../../shell/host-shell.ts";
import { overlaysIn } from "./overlays.ts";

const { signal } = new AbortController();
const nobody = 65_534;

const shellOf = (uid: number): HostShell => ({
  run: async ([program = "", ...words]: readonly string[]) => {
    if (program === "sudo") return { status: 1, stdout: "", stderr: "sudo: a password is required" };
    const { status, stdout, stderr } = spawnSync(program, words, { uid, gid: uid, encoding: "utf8" });
    return { status: status ?? 1, stdout, stderr };
  },
});

it("finds the overlays that qemu-img creates, and lists files that it may not read", async () => {
  const folder = mkdtempSync(join(tmpdir(), "tl overlays-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const create = (name: string, backing?: string) =>
    execFileSync("qemu-img", [
      "create",
      "-f",
      "qcow2",
      ...(backing === undefined ? [] : ["-u", "-F", "qcow2", "-b", backing]),
      join(folder, name),
      "1M",
    ]);
  const base = join(folder, "db.qcow2");
  create("db.qcow2");
  symlinkSync(base, join(folder, "latest"));
  writeFileSync(join(folder, "empty"), "");
  create("db.nightly", base);
  create("-a $(name)\nä", "latest");
  create(".hidden", "rbd:vms/db");
  create("orphan", "/missing");
  const backingsFor = async (uid: number) => {
    const found = await overlaysIn(shellOf(uid), folder, signal);
    return found.known
      ? Object.fromEntries(found.value.map(({ path, backing }) => [path.slice(folder.length + 1), backing]))
      : found.why;
  };
  const all = { "db.nightly": base, "-a $(name)\nä": base, ".hidden": "rbd:vms/db" };
  expect(await backingsFor(0)).toStrictEqual(all);
  expect(await backingsFor(nobody)).toContain("Permission denied");
  chmodSync(folder, 0o755);
  chmodSync(join(folder, "db.nightly"), 0o600);
  expect(await backingsFor(nobody)).toStrictEqual({ ...all, "db.nightly": undefined });
});
