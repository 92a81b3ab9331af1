/** Lints the shell scripts that the product runs on hosts. */
import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { readFiles, repositoryRoot } from "./repository.ts";

it("ShellCheck finds nothing in the scripts for hosts", ({ skip }) => {
  skip(spawnSync("shellcheck", ["--version"]).status !== 0, "needs shellcheck");
  const scripts = readFiles((path) => /^packages\/.*\.sh$/.test(path)).map(({ path }) => path);
  const { status, stdout } = spawnSync("shellcheck", scripts, { cwd: repositoryRoot, encoding: "utf8" });
  expect([scripts.length > 0, stdout, status]).toEqual([true, "", 0]);
});
