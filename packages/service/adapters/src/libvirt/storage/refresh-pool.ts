import type { Connection, ProcedureResult } from "@trunkline/libvirt";
import { messageOf } from "@trunkline/model";
import { systemClock } from "../../system/system-clock.ts";

const limits = {
  /** Ends the wait of a caller without a deadline after ten minutes. */
  attempts: 2_400,
  pauseMs: 250,
} as const;

/** Retries until the caller's deadline, because libvirt refuses a refresh while it creates a volume in the pool. */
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
      // The error of the aborted timer would be reported as an unreachable host.
      await systemClock.sleep(limits.pauseMs, signal).catch(() => {
        throw error;
      });
    }
  }
}
