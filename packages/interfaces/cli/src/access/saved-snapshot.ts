/** Reads the snapshot of `--from FILE`. The reader is loaded on demand, because most commands ask a controller. */
import type { Snapshot } from "@trunkline/model";

export async function savedSnapshot(path: string): Promise<Snapshot> {
  return (await import("./read-snapshot.ts")).readSnapshot(path);
}
