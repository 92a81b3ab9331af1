import { jobOperation, numberParam, remoteErrorCode } from "@trunkline/libvirt";
import type { CallOptions, Connection, Dom } from "@trunkline/libvirt";
import type { JobKind } from "@trunkline/model";
import { systemClock } from "../system/system-clock.ts";
import { remoteCodeOf } from "./errors.ts";
import { jobOf, reasonOf } from "./domain-state.ts";

const limits = {
  /** Time after which a question about a job may be waiting for the start of its VM. */
  jobAnswerMs: 1_000,
} as const;

/**
 * Also answers for a VM that is starting, whose start is a job of the kind `other`. libvirt would answer only after the
 * start, unless the VM is arriving (qemuDomainGetJobStatsInternal).
 */
export async function askJobOfAny(connection: Connection, dom: Dom, signal: AbortSignal): Promise<JobKind> {
  const done = new AbortController();
  const until = AbortSignal.any([signal, done.signal]);
  const job = askJob(connection, dom, { signal: until });
  const ofStart = async (): Promise<JobKind> => {
    await systemClock.sleep(limits.jobAnswerMs, done.signal);
    return (await isStartingUp(connection, dom, until)) ? "other" : await job;
  };
  try {
    return await Promise.race([job, ofStart()]);
  } finally {
    done.abort();
  }
}

export async function isStartingUp(connection: Connection, dom: Dom, signal: AbortSignal): Promise<boolean> {
  const { state, reason } = await connection.call("domainGetState", { dom, flags: 0 }, { signal });
  return reasonOf(state, reason) === "starting-up";
}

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
