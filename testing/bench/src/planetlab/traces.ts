/** Reads a day of github.com/beloglazov/planetlab-workload-traces: a file for each VM, with its CPU use in percent. */
import { mkdtempSync, readFileSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { TrunklineError } from "@trunkline/model";
import { runCommand } from "../command.ts";

/** CPU use of one VM from 0 to 1, every five minutes. */
export type Trace = readonly number[];

export const stepsPerDay = 288;

const hint = "Name a day of github.com/beloglazov/planetlab-workload-traces with --data, as a folder or .tar.gz.";

/** @returns the traces in the order of their file names. */
export async function readTraces(path: string | undefined, signal: AbortSignal): Promise<readonly Trace[]> {
  const found = path === undefined ? undefined : statSync(path, { throwIfNoEntry: false });
  if (path === undefined || found === undefined)
    throw new TrunklineError("usage.invalid", `${path ?? "--data"} is missing`, { hint });
  if (found.isDirectory()) return tracesIn(path);
  const folder = mkdtempSync(join(tmpdir(), "trunkline-planetlab-"));
  try {
    await runCommand(["tar", "-xzf", path, "-C", folder], signal);
    return tracesIn(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function tracesIn(folder: string): readonly Trace[] {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .map((name) => join(folder, name))
    .filter((file) => !basename(file).startsWith(".") && statSync(file).isFile())
    .sort();
  if (files.length === 0) throw new TrunklineError("usage.invalid", "--data contains no traces", { hint });
  return files.map((file) => {
    const percents = readFileSync(file, "utf8").trim().split(/\s+/).map(Number);
    if (percents.length === stepsPerDay && percents.every((value) => value >= 0 && value <= 100))
      return percents.map((value) => value / 100);
    const message = `${basename(file)} does not contain ${stepsPerDay} numbers from 0 to 100`;
    throw new TrunklineError("usage.invalid", message, { hint });
  });
}
