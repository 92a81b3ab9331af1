/** Tests the release notes in a repository with an earlier release. */
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";

let folder: string;
const git = (...words: readonly string[]) =>
  execFileSync("git", ["-C", folder, "-c", "user.name=a", "-c", "user.email=a@example.org", ...words], {
    encoding: "utf8",
  }).trim();
const commit = (subject: string) => git("commit", "--quiet", "--allow-empty", "-m", subject);
const notes = (version: string) =>
  spawnSync(join(folder, "tools/release/print-notes"), [version], { encoding: "utf8" });

const writeNotes = (newer: string) =>
  writeFileSync(join(folder, "tools/release/notes.md"), `# Notes\n\n${newer}## 0.1.0, 2030-01-01\n\nNothing.\n`);

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "trunkline-notes-"));
  mkdirSync(join(folder, "tools/release"), { recursive: true });
  copyFileSync(join(import.meta.dirname, "print-notes"), join(folder, "tools/release/print-notes"));
  writeNotes("");
  git("init", "--quiet");
  git("add", ".");
  commit("Begin");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

it("prints the section of the version and the changes since the previous release, without tags", () => {
  commit("Move two VMs at once");
  writeNotes("## 0.2.0, 2030-02-01\n\nOpen TCP port 1.\n\n");
  git("add", ".");
  commit("Mend the clock");
  expect(notes("0.2.0").stdout).toBe(`# Trunkline 0.2.0, commit ${git("rev-parse", "HEAD")}

Open TCP port 1.

## Changes since 0.1.0

- Mend the clock
- Move two VMs at once
`);
});

it("prints no changes for the first release", () => {
  expect(notes("0.1.0").stdout).toBe(`# Trunkline 0.1.0, commit ${git("rev-parse", "HEAD")}\n\nNothing.\n`);
});

it("fails if tools/release/notes.md has no section for the version", () => {
  expect(notes("0.3.0")).toMatchObject({
    status: 1,
    stdout: "",
    stderr: expect.stringContaining("no section for 0.3.0"),
  });
});
