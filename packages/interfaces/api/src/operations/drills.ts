import { z } from "zod";
import { drillSchema } from "@trunkline/model/records";
import { hostRef } from "../names.ts";
import { operationsOf } from "../operation.ts";

const limits = { hosts: 1_000, leastMiB: 64, mostMiB: 2_048 } as const;

export const drillOperations = operationsOf({
  "drills.create": {
    method: "POST",
    path: "/api/v1/drills",
    role: "operator",
    acts: "once-by-key",
    summary: "Tests the hosts, and migrates a throw-away VM around them. Returns the plan with `dryRun`.",
    body: z.strictObject({
      hosts: z.array(hostRef).max(limits.hosts).default([]).describe("Default: all libvirt hosts."),
      memoryMiB: z
        .int()
        .min(limits.leastMiB)
        .max(limits.mostMiB)
        .optional()
        .describe("Default: up to 2,048, and at most a quarter of the free memory of each host."),
      dryRun: z.boolean().default(false),
    }),
    answers: { 200: drillSchema, 202: drillSchema },
    errors: ["drill.refused", "host.unknown"],
  },
  "drills.show": {
    method: "GET",
    path: "/api/v1/drills/latest",
    role: "viewer",
    acts: "no",
    summary: "Returns the progress or the result of the last drill. Cancel it like any task.",
    answers: { 200: drillSchema },
    errors: ["drill.unknown"],
  },
});
