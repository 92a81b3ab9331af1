/** Lints the scripts that the product runs on hosts, and checks the types of those in Python. */
import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { readFiles, repositoryRoot } from "./repository.ts";

it("ShellCheck finds nothing in the scripts for hosts", ({ skip }) => {
  skip(spawnSync("shellcheck", ["--version"]).status !== 0, "needs shellcheck");
  const scripts = readFiles((path) => /^packages\/.*\.sh$/.test(path)).map(({ path }) => path);
  const { status, stdout } = spawnSync("shellcheck", scripts, { cwd: repositoryRoot, encoding: "utf8" });
  expect([scripts.length > 0, stdout, status]).toEqual([true, "", 0]);
});

it.for([["pyflakes3"], ["mypy", "--strict", "--no-error-summary", "--cache-dir=/dev/null"]] as const)(
  "%s finds nothing in the programs for hosts",
  { timeout: 600_000 },
  ([tool, ...options], { skip }) => {
    skip(spawnSync(tool, ["--version"]).status !== 0, `needs ${tool}`);
    const programs = readFiles((path) => /\/host-programs\/.*\.py$/.test(path)).map(({ path }) => path);
    const { status, stdout } = spawnSync(tool, [...options, ...programs], { cwd: repositoryRoot, encoding: "utf8" });
    expect([programs.length > 0, stdout, status]).toEqual([true, "", 0]);
  },
);
