import { jobOperation, numberParam, remoteErrorCode } from "@trunkline/libvirt";
import type { CallOptions, Connection, Dom } from "@trunkline/libvirt";
import type { JobKind } from "@trunkline/model";
import { remoteCodeOf } from "./errors.ts";
import { jobOf } from "./domain-state.ts";

export async function askJob(connection: Connection, dom: Dom, options: CallOptions): Promise<JobKind> {
  try {
    const { type, params } = await connection.call("domainGetJobStats", { dom, flags: 0 }, options);
    return jobOf(type, numberParam(params, "operation"));
  } catch (error) {
    const code = remoteCodeOf(error);
    if (code === remoteErrorCode.operationUnsupported) return "migration-in";
    if (code === remoteErrorCode.operationInvalid) return "none";
    throw error;
  }
}

const jobNames: ReadonlyMap<number | undefined, string> = new Map([
  [jobOperation.backup, "backup"],
  [jobOperation.snapshot, "snapshot"],
  [jobOperation.snapshotRevert, "return to a snapshot"],
  [jobOperation.snapshotDelete, "deletion of a snapshot"],
  [jobOperation.save, "saving of its memory"],
  [jobOperation.dump, "memory dump"],
]);

/** Never rejects, because the name only improves a message. */
export async function askJobName(connection: Connection, dom: Dom, options: CallOptions): Promise<string | undefined> {
  const stats = await connection.call("domainGetJobStats", { dom, flags: 0 }, options).catch(() => undefined);
  return jobNames.get(numberParam(stats?.params ?? [], "operation"));
}
