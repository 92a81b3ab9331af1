import { z } from "zod";
import { bulkPlanSchema, bulkTaskSchema } from "@trunkline/model/records";
import { bulkListQuery, bulkListSchema, bulkBodySchema } from "../bulk.ts";
import { limits } from "../limits.ts";
import { plainText } from "../names.ts";
import { operationsOf } from "../operation.ts";

const bulkParams = z.strictObject({ id: plainText(limits.idChars) });

export const bulkOperations = operationsOf({
  "bulk.create": {
    method: "POST",
    path: "/api/v1/bulk-tasks",
    role: "operator",
    acts: "once-by-key",
    summary:
      "Migrates many VMs or changes their power state, a few at a time. Returns 202 and the running task, or 200 and the plan with `dryRun`.",
    body: bulkBodySchema,
    bodyBytes: limits.bulkBytes,
    answers: { 200: bulkPlanSchema, 202: bulkTaskSchema },
    errors: ["vm.unknown", "vm.ambiguous", "host.unknown", "service.unavailable"],
  },
  "bulk.list": {
    method: "GET",
    path: "/api/v1/bulk-tasks",
    role: "viewer",
    acts: "no",
    summary: "Lists the newest tasks on many VMs.",
    query: bulkListQuery,
    answers: { 200: bulkListSchema },
    errors: [],
  },
  "bulk.show": {
    method: "GET",
    path: "/api/v1/bulk-tasks/:id",
    role: "viewer",
    acts: "no",
    summary: "Returns a task on many VMs with its progress.",
    params: bulkParams,
    answers: { 200: bulkTaskSchema },
    errors: ["bulk.unknown"],
  },
  "bulk.cancel": {
    method: "POST",
    path: "/api/v1/bulk-tasks/:id/cancel",
    role: "operator",
    acts: "once-by-key",
    summary: "Cancels a task on many VMs: no further VM begins, and queued migrations are cancelled.",
    params: bulkParams,
    answers: { 200: bulkTaskSchema },
    errors: ["bulk.unknown", "bulk.over"],
  },
});
