/** Errors in the format of RFC 9457 (problem details), with additional fields for code, hint and details. */
import { z } from "zod";
import { TrunklineError, errorTable } from "@trunkline/model";
import type { ErrorCode } from "@trunkline/model";
import { errorDetailsSchema } from "@trunkline/model/records";
import type { RecordOf } from "@trunkline/model/records";

const codes = Object.keys(errorTable) as [ErrorCode, ...ErrorCode[]];

export const problemSchema = z
  .object({
    type: z.string().describe("`urn:trunkline:error:` followed by the code."),
    title: z.string().describe("Meaning of the code. Always the same for one code."),
    status: z.int(),
    detail: z.string().describe("Cause of this error, with the names of the affected objects."),
    instance: z.string().describe("ID of the request, as in the header `x-request-id` and in the log."),
    code: z.enum(codes),
    hint: z.string().describe("What to do next."),
    details: errorDetailsSchema,
  })
  .meta({ id: "Problem" });

export interface Problem extends RecordOf<typeof problemSchema> {}

export const problemType = "application/problem+json";

/**
 * Status 409 means that the state of the cluster prevents the request, for example an unreachable host. The request can
 * be repeated later. Status 5xx is reserved for errors of the service itself.
 */
export const statusOfCode: Readonly<Record<ErrorCode, number>> = {
  "usage.invalid": 400,
  "inventory.missing": 409,
  "inventory.invalid": 400,
  "fabric.missing": 409,
  "fabric.invalid": 409,
  "fabric.import": 400,
  "fabric.unknown": 404,
  "fabric.changed": 409,
  "plan.changed": 409,
  "fabric.not-applied": 409,
  "host.unknown": 404,
  "host.unreachable": 409,
  "host.failed": 409,
  "host.managed": 409,
  "manager.unknown": 404,
  "manager.exists": 409,
  "manager.busy": 409,
  "manager.read-only": 409,
  "manager.unreachable": 409,
  "manager.unrecognised": 409,
  "manager.untrusted": 409,
  "manager.login": 409,
  "manager.rights": 409,
  "manager.failed": 409,
  "host.invalid": 400,
  "host.exists": 409,
  "host.declared": 409,
  "host.busy": 409,
  "host.in-maintenance": 409,
  "host.in-quarantine": 409,
  "host.cuts-off": 409,
  "host.not-awake": 409,
  "host.waking": 409,
  "failover.alive": 409,
  "lease.refused": 409,
  "drill.damaged": 500,
  "drill.refused": 409,
  "drill.unknown": 404,
  "failover.off": 409,
  "power.no-way": 409,
  "power.needed": 409,
  "power.unreachable": 409,
  "switch.silent": 409,
  "power.refused": 409,
  "switch.refused": 409,
  "switch.unknown": 404,
  "switch.exists": 409,
  "switch.faulty": 409,
  "power.untrusted": 409,
  "power.failed": 409,
  "vm.unknown": 404,
  "vm.ambiguous": 409,
  "vm.running": 409,
  "vm.not-running": 409,
  "vm.in-doubt": 409,
  "vm.no-place": 409,
  "vm.busy": 409,
  "vm.transient": 409,
  "vm.runs-trunkline": 409,
  "console.none": 409,
  "move.refused": 409,
  "move.failed": 409,
  "move.cancelled": 409,
  "move.unsettled": 409,
  "move.unknown": 404,
  "move.deadline": 409,
  "move.endless": 409,
  "move.storage-lost": 409,
  "move.network-lost": 409,
  "move.stalled": 409,
  "move.pause-limit": 409,
  "move.too-late": 409,
  "move.not-waiting": 409,
  "disk.unknown": 404,
  "disk.no-place": 409,
  "leftover.unknown": 404,
  "leftover.needed": 409,
  "storage.unknown": 404,
  "alarm.unknown": 404,
  "alarm.not-sent": 409,
  "batch.refused": 409,
  "batch.unknown": 404,
  "batch.over": 409,
  "update.refused": 409,
  "update.running": 409,
  "update.unknown": 404,
  "update.over": 409,
  "bulk.unknown": 404,
  "bulk.over": 409,
  "task.unknown": 404,
  "task.over": 409,
  "task.not-cancellable": 409,
  "pool.unknown": 404,
  "pool.invalid": 409,
  "pool.not-admitted": 409,
  "rule.unknown": 404,
  "rule.exists": 409,
  "rule.invalid": 400,
  "scenario.unknown": 404,
  "story.unknown": 404,
  "story.playing": 409,
  "queue.full": 409,
  "request.invalid": 400,
  "request.unknown-path": 404,
  "request.too-large": 413,
  "request.too-many": 429,
  "request.key-reused": 422,
  "request.in-doubt": 409,
  "auth.missing": 401,
  "auth.invalid": 401,
  "auth.forbidden": 403,
  "auth.cross-site": 403,
  "login.no-provider": 404,
  "login.provider-failed": 503,
  "account.unknown": 404,
  "account.exists": 409,
  "service.unavailable": 503,
  "service.unreachable": 502,
  "service.timeout": 504,
  "snapshot.invalid": 400,
  "plan.import": 400,
  "setting.invalid": 400,
  "setting.fixed": 409,
  "config.invalid": 500,
  "listen.refused": 500,
  "store.locked": 503,
  "store.foreign": 500,
  "store.failed": 503,
  "lab.failed": 500,
  "internal.defect": 500,
};

/** @param status Overrides the default status, for example with 405 or 415. */
export function problemOf(error: TrunklineError, requestId: string, status = statusOfCode[error.code]): Problem {
  return {
    type: `urn:trunkline:error:${error.code}`,
    title: errorTable[error.code].meaning,
    status,
    detail: error.message,
    instance: requestId,
    code: error.code,
    hint: error.hint,
    details: error.details,
  };
}

export function errorOfProblem(body: unknown): TrunklineError | undefined {
  const { data } = problemSchema.safeParse(body);
  if (data === undefined) return undefined;
  return new TrunklineError(data.code, data.detail, { hint: data.hint, details: data.details });
}
