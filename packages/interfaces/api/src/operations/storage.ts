import { z } from "zod";
import { diskUseListSchema, storagePlanSchema, storagePoolListSchema } from "@trunkline/model/records";
import { operationsOf } from "../operation.ts";
import { diskListQuery, leftoverListSchema, leftoverParams, storageDrainBody } from "../storage.ts";
import { freshQuery } from "../paging.ts";

export const storageOperations = operationsOf({
  "storage.pools": {
    method: "GET",
    path: "/api/v1/storage/pools",
    role: "viewer",
    acts: "no",
    summary: "Lists the storage pools of all hosts with their free space, the fullest first.",
    query: freshQuery,
    answers: { 200: storagePoolListSchema },
    errors: [],
  },
  "storage.disks": {
    method: "GET",
    path: "/api/v1/storage/disks",
    role: "viewer",
    acts: "no",
    summary: "Lists the disks of all VMs with their storage pool and other VMs that use the same image.",
    query: diskListQuery,
    answers: { 200: diskUseListSchema },
    errors: ["vm.unknown", "vm.ambiguous"],
  },
  "storage.balance": {
    method: "GET",
    path: "/api/v1/storage/balance",
    role: "viewer",
    acts: "no",
    asksHosts: true,
    summary: "Returns disk moves that keep storage pools from filling up. Reads the hosts.",
    answers: { 200: storagePlanSchema },
    errors: [],
  },
  "storage.apply-balance": {
    method: "POST",
    path: "/api/v1/storage/balance",
    role: "operator",
    acts: "once-by-key",
    summary: "Requests the disk moves that keep storage pools from filling up.",
    answers: { 202: storagePlanSchema },
    errors: [],
  },
  "storage.drain": {
    method: "POST",
    path: "/api/v1/storage/drain",
    role: "operator",
    acts: "once-by-key",
    summary: "Moves all disks out of a storage pool. Returns the plan with `dryRun`.",
    body: storageDrainBody,
    answers: { 200: storagePlanSchema, 202: storagePlanSchema },
    errors: ["host.unknown", "storage.unknown"],
  },
  "storage.leftovers": {
    method: "GET",
    path: "/api/v1/storage/leftovers",
    role: "viewer",
    acts: "no",
    asksHosts: true,
    summary: "Lists files that moves left behind, and reasons to keep them. Reads the hosts.",
    answers: { 200: leftoverListSchema },
    errors: [],
  },
  "storage.remove-leftover": {
    method: "DELETE",
    path: "/api/v1/storage/leftovers/:id",
    role: "operator",
    acts: "once-by-key",
    summary: "Deletes a file that a move left behind, if all hosts confirm that nothing uses it.",
    params: leftoverParams,
    answers: { 204: z.null() },
    errors: ["leftover.unknown", "leftover.needed", "host.unreachable", "host.failed"],
  },
});
