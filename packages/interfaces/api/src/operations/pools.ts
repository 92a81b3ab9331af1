import { z } from "zod";
import { poolStatusSchema } from "@trunkline/model/records";
import { operationsOf } from "../operation.ts";
import { poolBody, poolListSchema, poolParams, poolVmParams, poolVmsBody } from "../pools.ts";

export const poolOperations = operationsOf({
  "pools.list": {
    method: "GET",
    path: "/api/v1/pools",
    role: "viewer",
    acts: "no",
    summary: "Lists all resource pools with their reservations, demand and entitlement.",
    answers: { 200: poolListSchema },
    errors: ["service.unavailable"],
  },
  "pools.set": {
    method: "PUT",
    path: "/api/v1/pools/:name",
    role: "operator",
    acts: "once-by-key",
    summary: "Adds or changes a pool. All of the request is saved, or nothing.",
    params: poolParams,
    body: poolBody,
    answers: { 200: poolStatusSchema },
    errors: [
      "pool.unknown",
      "pool.exists",
      "pool.invalid",
      "pool.not-admitted",
      "vm.unknown",
      "vm.ambiguous",
      "service.unavailable",
    ],
  },
  "pools.remove": {
    method: "DELETE",
    path: "/api/v1/pools/:name",
    role: "operator",
    acts: "once-by-key",
    summary: "Removes a pool. Its VMs then belong to no pool.",
    params: poolParams,
    answers: { 204: z.null() },
    errors: ["pool.unknown", "pool.invalid"],
  },
  "pools.assign": {
    method: "PUT",
    path: "/api/v1/pools/:name/vms",
    role: "operator",
    acts: "once-by-key",
    summary:
      "Assigns VMs to a pool. Each VM gets the given shares, reservation and limit, and leaves its previous pool.",
    params: poolParams,
    body: poolVmsBody,
    answers: { 200: poolStatusSchema },
    errors: ["pool.unknown", "pool.invalid", "pool.not-admitted", "vm.unknown", "vm.ambiguous", "service.unavailable"],
  },
  "pools.release": {
    method: "DELETE",
    path: "/api/v1/pools/:name/vms/:vm",
    role: "operator",
    acts: "once-by-key",
    summary: "Removes a VM from a pool.",
    params: poolVmParams,
    answers: { 200: poolStatusSchema },
    errors: ["pool.unknown", "vm.unknown", "service.unavailable"],
  },
});
