/** Runs installation steps on a temporary folder. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

const steps = readFileSync(join(import.meta.dirname, "install-steps.sh"), "utf8");
const ofController = [
  "etc/trunkline/trunkline.yaml",
  "etc/trunkline/.password",
  "etc/trunkline/tls/lease",
  "var/lib/trunkline/store",
];

/** @returns the files and folders of Trunkline that a purge leaves. */
function purged(files: readonly string[]): readonly string[] {
  const root = mkdtempSync(join(tmpdir(), "trunkline-purge-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const file of files) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), "");
  }
  const inRoot = steps.replaceAll(/\/(?:etc|var)\//g, (folder) => `.${folder}`);
  execFileSync("sh", ["-e"], { input: `${inRoot}\ndelete_data`, cwd: root });
  return readdirSync(root, { recursive: true, encoding: "utf8" })
    .filter((path) => path.includes("trunkline"))
    .toSorted();
}

it("a purge deletes the store and the configuration, also if they are already missing", () => {
  expect(purged(ofController)).toEqual([]);
  expect(purged([])).toEqual([]);
});

it("a purge keeps the lease of a machine that is also a host", () => {
  const ofHost = ["before-lease/created", "lease", "lease.sh", "watchdog-trial"].map((name) => `etc/trunkline/${name}`);
  expect(purged([...ofController, ...ofHost])).toEqual(["etc/trunkline", "etc/trunkline/before-lease", ...ofHost]);
});
