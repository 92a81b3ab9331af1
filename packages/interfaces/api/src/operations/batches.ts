import { z } from "zod";
import { batchPlanSchema, batchSchema } from "@trunkline/model/records";
import { batchListQuery, batchListSchema, batchBodySchema } from "../batches.ts";
import { batchRef } from "../names.ts";
import { operationsOf } from "../operation.ts";

const batchParams = z.strictObject({ id: batchRef });

export const batchOperations = operationsOf({
  "batches.create": {
    method: "POST",
    path: "/api/v1/batches",
    role: "operator",
    acts: "once-by-key",
    summary: "Migrates several VMs. Returns 202 and the running batch, or 200 and the plan with `dryRun`.",
    body: batchBodySchema,
    answers: { 200: batchPlanSchema, 202: batchSchema },
    errors: [
      "vm.unknown",
      "vm.ambiguous",
      "usage.invalid",
      "host.unknown",
      "host.unreachable",
      "host.failed",
      "batch.refused",
      "host.waking",
      "service.unavailable",
    ],
  },
  "batches.list": {
    method: "GET",
    path: "/api/v1/batches",
    role: "viewer",
    acts: "no",
    summary: "Lists the newest batches.",
    query: batchListQuery,
    answers: { 200: batchListSchema },
    errors: [],
  },
  "batches.show": {
    method: "GET",
    path: "/api/v1/batches/:id",
    role: "viewer",
    acts: "no",
    summary: "Returns a batch and the state of each of its migrations.",
    params: batchParams,
    answers: { 200: batchSchema },
    errors: ["batch.unknown"],
  },
  "batches.cancel": {
    method: "POST",
    path: "/api/v1/batches/:id/cancel",
    role: "operator",
    acts: "once-by-key",
    summary:
      "Cancels a batch: no further migrations start, and running migrations are cancelled if this is still possible.",
    params: batchParams,
    answers: { 200: batchSchema },
    errors: ["batch.unknown", "batch.over"],
  },
});
