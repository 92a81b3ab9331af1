/**
 * Real captures that are not part of this repository because of their licences and size: the folder `tcpdump` from
 * tcpdump's tests, with the expected output of tcpdump, and the folder `synthetic`.
 */
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

const folder = join(process.env["TRUNKLINE_SHARED"] ?? "", "data/pcaps");

const isAvailable = existsSync(folder);

export const capturesReason = isAvailable ? "from TRUNKLINE_SHARED" : "skipped: TRUNKLINE_SHARED has no data/pcaps";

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
