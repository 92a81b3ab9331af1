import { setTimeout as sleep } from "node:timers/promises";
import type { Connection, ProcedureResult } from "@trunkline/libvirt";
import { messageOf } from "@trunkline/model";

const limits = { attempts: 40, pauseMs: 250 } as const;

/** Retries for ten seconds, because libvirt refuses a refresh while a volume is being created in the pool. */
export async function refreshPool(
  connection: Connection,
  pool: ProcedureResult<"storagePoolLookupByTargetPath">["pool"],
  signal: AbortSignal,
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await connection.call("storagePoolRefresh", { pool, flags: 0 }, { signal });
      return;
    } catch (error) {
      if (attempt === limits.attempts || !messageOf(error).includes("has asynchronous jobs running")) throw error;
      await sleep(limits.pauseMs, undefined, { signal });
    }
  }
}
