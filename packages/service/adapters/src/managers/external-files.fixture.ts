/** Recordings of Proxmox VE and vCenter. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";

const folder = process.env["TRUNKLINE_SHARED"] ?? "";

export const proxmoxScenarios = join(folder, "prototype/managers/proxmox/recordings.tar.xz");
export const publicRecording = (name: string): string => join(folder, "data/managers", name);

export const hasRecordings = existsSync(proxmoxScenarios) && existsSync(publicRecording("README.md"));
if (!hasRecordings)
  process.stderr.write("recorded managers: skipped, TRUNKLINE_SHARED has no data/managers or no scenarios\n");

export const outputOf = (command: string, ...words: readonly string[]): string =>
  execFileSync(command, words, { encoding: "utf8", maxBuffer: 64 * 1024 * 1024 });
