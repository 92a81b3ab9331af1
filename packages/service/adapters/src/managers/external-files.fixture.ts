/** Recordings of Proxmox VE and vCenter, from a folder beside the repository or from TRUNKLINE_SHARED. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const folder = process.env["TRUNKLINE_SHARED"] ?? fileURLToPath(new URL("../../../../../../shared", import.meta.url));

export const proxmoxScenarios = join(folder, "prototype/managers/proxmox/recordings.tar.xz");
export const publicRecording = (name: string): string => join(folder, "data/managers", name);

export const hasRecordings = existsSync(proxmoxScenarios) && existsSync(publicRecording("README.md"));
if (!hasRecordings)
  process.stderr.write("recorded managers: skipped, because no folder with recordings lies beside the repository\n");

export const outputOf = (command: string, ...words: readonly string[]): string =>
  execFileSync(command, words, { encoding: "utf8", maxBuffer: 64 * 1024 * 1024 });
