/** Runs the scripts with programs that fail in other words than GNU's. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { known } from "@trunkline/migration";
import { expect, onTestFinished, test } from "vitest";
import { commandShell } from "../../system/command-shell.ts";
import { shellSystem } from "../system/shell-system.ts";
import { shellFiles } from "./shell-files.ts";
import { shellFirmware } from "./shell-firmware.ts";

const never = new AbortController().signal;

function hostWithFailing(programs: readonly string[], message: string) {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-programs-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of programs)
    writeFileSync(join(folder, name), `#!/bin/sh\necho "${name}: ${message}" >&2; exit 1`, { mode: 0o755 });
  writeFileSync(join(folder, ".an image"), Buffer.alloc(8_192));
  const shell = commandShell("h1", ["env", `PATH=${folder}:${process.env["PATH"] ?? ""}`]);
  return { folder, shell, files: shellFiles(shell) };
}

test.each([
  ["No such file or directory (os error 2)", "none", true],
  ["it is gone", "none", true],
  ["it is gone", "no folder/none", true],
  ["it is gone", ".an image", false],
  ["Stale file handle (os error 116)", "none", false],
])("after the message '%s', '%s' counts as missing: %s", async (message, name, isMissing) => {
  const { folder, shell, files } = hostWithFailing(["stat", "base64"], message);
  const path = join(folder, name);
  const { paths } = await shellSystem(shell).resources({ facts: [], paths: [path], virtiofsds: [] }, never);
  const answers = [
    (await files.identify([path], never))[0]?.place.kind === "absent",
    (await files.inodes([path], never)).known,
    (await files.asQemuUser?.exists(path, never))?.known,
    (await shellFirmware(shell).readUefiVariables(path, never)).kind === "absent",
    paths.get(path)?.known,
  ];
  expect(answers).toEqual(answers.map(() => isMissing));
});

test.runIf(spawnSync("qemu-io", ["--version"]).status === 0).each([
  [["dd"], "IO error: Invalid input", known(true)],
  [["dd", "qemu-io"], "IO error: Invalid input", { known: false }],
  [["dd", "qemu-io"], "Input/output error", known(false)],
])("storage answers only if a read succeeds: %j fail with '%s'", async (programs, message, expected) => {
  const { folder, files } = hostWithFailing(programs, message);
  expect(await files.storageAnswers(join(folder, ".an image"), never, "without error")).toMatchObject(expected);
});
