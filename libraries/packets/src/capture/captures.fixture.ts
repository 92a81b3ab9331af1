/**
 * Real captures that are not part of this repository because of their licences and size: the folder `tcpdump` from
 * tcpdump's tests, with the expected output of tcpdump, and the folder `synthetic`. Default location:
 * ../shared/data/pcaps, or the folder in TRUNKLINE_CAPTURES. Tests that need captures are skipped if the folder is
 * missing.
 */
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const repository = fileURLToPath(new URL("../../../../", import.meta.url));
const defaultFolder = join(repository, "../shared/data/pcaps");
const configuredFolder = process.env["TRUNKLINE_CAPTURES"];
const folder = configuredFolder ?? defaultFolder;

const isAvailable = existsSync(folder);

export const capturesReason = isAvailable
  ? `from ${configuredFolder === undefined ? "beside the repository" : "TRUNKLINE_CAPTURES"}`
  : `skipped: no folder ../shared/data/pcaps beside the repository, and TRUNKLINE_CAPTURES does not name an existing one`;

/** Prints the reason if the tests have to be skipped. Call this when a test file is loaded. */
export function lacksCaptures(): boolean {
  if (!isAvailable) process.stderr.write(`captures ${capturesReason}\n`);
  return !isAvailable;
}

/** @param file for example `tcpdump/vrrp.pcap` */
export function capturePath(file: string): string {
  return join(folder, file);
}

export function captureBytes(file: string): Uint8Array {
  return readFileSync(capturePath(file));
}

export function captureFiles(): readonly string[] {
  if (!isAvailable) return [];
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => /\.pcap(?:ng)?$/.test(file))
    .toSorted();
}
