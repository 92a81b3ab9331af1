/**
 * Recordings of real switches and the expected results, from a folder beside the repository or from TRUNKLINE_SWITCHES.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const defaultFolder = fileURLToPath(new URL("../../../../../../shared/data/snmp", import.meta.url));
const folder = process.env["TRUNKLINE_SWITCHES"] ?? defaultFolder;
const ending = ".snmprec.xz";

export const recordings: readonly string[] = existsSync(folder)
  ? readdirSync(folder).flatMap((name) => (name.endsWith(ending) ? [name.slice(0, -ending.length)] : []))
  : [];

export const whySkipped = "TRUNKLINE_SWITCHES names no folder with recordings, and none lies beside the repository";
if (recordings.length === 0) process.stderr.write(`recorded switches: skipped, ${whySkipped}\n`);

const largestBytes = 64 * 1024 * 1024;

export const recordingOf = (name: string): string =>
  execFileSync("xz", ["-dc", join(folder, `${name}${ending}`)], { encoding: "latin1", maxBuffer: largestBytes });

export const expectedOf = (name: string): unknown =>
  JSON.parse(readFileSync(join(folder, `${name}.expected.json`), "utf8"));
