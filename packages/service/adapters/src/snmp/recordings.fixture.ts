/** Recordings of real switches and the expected results. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

const folder = join(process.env["TRUNKLINE_SHARED"] ?? "", "data/snmp");
const ending = ".snmprec.xz";

export const recordings: readonly string[] = existsSync(folder)
  ? readdirSync(folder).flatMap((name) => (name.endsWith(ending) ? [name.slice(0, -ending.length)] : []))
  : [];

export const whySkipped = "TRUNKLINE_SHARED has no data/snmp";
if (recordings.length === 0) process.stderr.write(`recorded switches: skipped, ${whySkipped}\n`);

const largestBytes = 64 * 1024 * 1024;

export const recordingOf = (name: string): string =>
  execFileSync("xz", ["-dc", join(folder, `${name}${ending}`)], { encoding: "latin1", maxBuffer: largestBytes });

export const expectedOf = (name: string): unknown =>
  JSON.parse(readFileSync(join(folder, `${name}.expected.json`), "utf8"));
