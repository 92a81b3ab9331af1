/**
 * Tells a lost store from a first start. An empty store would turn automatic failover off without a message, although
 * failover has taken libvirt's autostart from the VMs.
 */
import { existsSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { writeOwn } from "@trunkline/config";
import { TrunklineError, commandLine } from "@trunkline/model";
import { inspectStore } from "@trunkline/store";

const useFile = (folder: string): string => join(folder, "store-in-use");

export const firstTokenFile = (folder: string): string => join(folder, "first-admin-token");

/** Controllers before version 0.5.0 left only the token. */
const tracesIn = (folder: string): readonly string[] =>
  [useFile(folder), firstTokenFile(folder)].filter((file) => existsSync(file));

export function noteStoreInUse(folder: string): void {
  if (existsSync(useFile(folder))) return;
  writeOwn(
    useFile(folder),
    "A controller has used this folder. Trunkline refuses to start here with an empty store.\n",
  );
}

export function forgetStoreInUse(folder: string): void {
  for (const file of tracesIn(folder)) rmSync(file);
}

/** @throws store.failed if a controller has used the folder, but the store file is missing or empty. */
export function refuseLostStore(path: string): void {
  const traces = tracesIn(dirname(path));
  const isMissing = !existsSync(path);
  if (traces.length === 0 || !(isMissing || inspectStore(path).isEmpty)) return;
  throw new TrunklineError(
    "store.failed",
    `the store ${path} is ${isMissing ? "missing" : "empty"}, although a controller has used this folder`,
    {
      hint: `Restore a backup with: trunkline store restore FILE. To begin again without settings, users and history, run: ${commandLine(["rm", ...traces])}`,
    },
  );
}
