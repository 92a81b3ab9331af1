/** The files that the tests in this folder check: those tracked by git, and new files that are not ignored. */
import { execFileSync } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";

export type SourceFile = {
  readonly path: string;
  readonly text: string;
};

export const repositoryRoot = join(import.meta.dirname, "../..");

const LISTING_BYTES_MAX = 16 * 1024 * 1024;

export function listFiles(): readonly string[] {
  // Git rejects a clone that belongs to another user (in containers, or with sudo). Listing its files is safe.
  const options = ["-c", `safe.directory=${repositoryRoot}`];
  const listing = execFileSync("git", [...options, "ls-files", "-z", "--cached", "--others", "--exclude-standard"], {
    cwd: repositoryRoot,
    encoding: "utf8",
    maxBuffer: LISTING_BYTES_MAX,
  });
  const paths = new Set(listing.split("\0").filter((path) => path !== ""));
  return [...paths].filter(isFile).toSorted();
}

export function readFiles(select: (path: string) => boolean): readonly SourceFile[] {
  return listFiles()
    .filter(select)
    .map((path) => ({ path, text: readFileSync(join(repositoryRoot, path), "utf8") }));
}

export function isTypeScript(path: string): boolean {
  return /\.[cm]?tsx?$/.test(path);
}

export function isTest(path: string): boolean {
  return /\.test\.tsx?$/.test(path);
}

export function isTestCode(path: string): boolean {
  return isTest(path) || /\.fixture\.tsx?$/.test(path);
}

function isFile(path: string): boolean {
  return statSync(join(repositoryRoot, path), { throwIfNoEntry: false })?.isFile() === true;
}
