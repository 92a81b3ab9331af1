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
  if (tracesIn(dirname(path)).length === 0) return;
  const isMissing = !existsSync(path);
  if (isMissing || inspectStore(path).isEmpty)
    refuseLoss(
      dirname(path),
      `the store ${path} is ${isMissing ? "missing" : "empty"}`,
      "trunkline store restore FILE",
    );
}

/** @throws store.failed if a controller has used the folder. */
export function refuseEmptyDatabase(folder: string): void {
  refuseLoss(folder, "the database is empty", "pg_restore or psql");
}

function refuseLoss(folder: string, what: string, restore: string): void {
  const traces = tracesIn(folder);
  if (traces.length === 0) return;
  throw new TrunklineError("store.failed", `${what}, although a controller has used this folder`, {
    hint: `Restore a backup with: ${restore}. To begin again without settings, users and history, run: ${commandLine(["rm", ...traces])}`,
  });
}
