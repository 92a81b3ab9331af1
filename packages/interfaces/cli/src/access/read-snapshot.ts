import { parse } from "yaml";
import { parseSnapshot } from "@trunkline/api";
import { readTextFile } from "@trunkline/config";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { Snapshot } from "@trunkline/model";
import { adapterLimits } from "@trunkline/adapters";

export function readSnapshot(path: string): Snapshot {
  try {
    const text = readTextFile(path, "snapshot.invalid", adapterLimits.documentBytes);
    return parseSnapshot(path.endsWith(".json") ? JSON.parse(text) : parse(text));
  } catch (cause) {
    if (cause instanceof TrunklineError) throw cause;
    throw new TrunklineError("snapshot.invalid", `${path} could not be read: ${messageOf(cause)}`, { cause });
  }
}
