import { z } from "zod";
import { pendingUpdatesSchema, updateOptionFields, updatePlanSchema, updateRunSchema } from "@trunkline/model/records";
import { limits } from "../limits.ts";
import { hostRef, plainText } from "../names.ts";
import { operationsOf } from "../operation.ts";
import { wholeNumber } from "../paging.ts";

const params = z.strictObject({ id: plainText(limits.idChars) });

export const updateOperations = operationsOf({
  "updates.create": {
    method: "POST",
    path: "/api/v1/updates",
    role: "operator",
    acts: "once-by-key",
    summary:
      "Updates hosts one after the other. Each is emptied, updated, rebooted if needed, checked, and gets its VMs back. Returns 202 and the run, or 200 and the plan with `dryRun`.",
    body: z.strictObject({
      hosts: z
        .array(hostRef)
        .max(limits.updatedHosts)
        .default([])
        .describe("In the order of their update. Default: all hosts that answer."),
      ...updateOptionFields,
      dryRun: z.boolean().default(false).describe("Returns the plan. Only refreshes package lists."),
    }),
    answers: { 200: updatePlanSchema, 202: updateRunSchema },
    errors: ["host.unknown", "update.refused", "update.running", "service.unavailable"],
  },
  "updates.list": {
    method: "GET",
    path: "/api/v1/updates",
    role: "viewer",
    acts: "no",
    summary: "Lists the newest update runs.",
    query: z.strictObject({ limit: wholeNumber(1, limits.pageItems).default(limits.pageItemsUsual) }),
    answers: { 200: z.object({ items: z.array(updateRunSchema) }) },
    errors: [],
  },
  "updates.pending": {
    method: "GET",
    path: "/api/v1/pending-updates",
    role: "viewer",
    acts: "no",
    summary: "Returns the result of the last check for updates on each host. Queries no host.",
    answers: { 200: pendingUpdatesSchema },
    errors: [],
  },
  "updates.show": {
    method: "GET",
    path: "/api/v1/updates/:id",
    role: "viewer",
    acts: "no",
    summary: "Returns an update run with the phase of each host.",
    params,
    answers: { 200: updateRunSchema },
    errors: ["update.unknown"],
  },
  "updates.continue": {
    method: "POST",
    path: "/api/v1/updates/:id/continue",
    role: "operator",
    acts: "once-by-key",
    summary:
      "Continues a paused or stopped run. A failed host is checked again, but its updates are not installed again.",
    params,
    answers: { 200: updateRunSchema },
    errors: ["update.unknown", "update.over"],
  },
  "updates.stop": {
    method: "POST",
    path: "/api/v1/updates/:id/stop",
    role: "operator",
    acts: "once-by-key",
    summary: "Ends a run. A host whose installation has begun is finished first. Otherwise its VMs return at once.",
    params,
    answers: { 200: updateRunSchema },
    errors: ["update.unknown", "update.over"],
  },
});
