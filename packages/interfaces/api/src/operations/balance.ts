import { balancePlanSchema } from "@trunkline/model/records";
import { balanceQuery } from "../balance.ts";
import { operationsOf } from "../operation.ts";

export const balanceOperations = operationsOf({
  "balance.show": {
    method: "GET",
    path: "/api/v1/balance",
    role: "viewer",
    acts: "no",
    asksHosts: true,
    summary: "Recommends migrations that balance the load, with the benefit of each. Starts no migration.",
    query: balanceQuery,
    answers: { 200: balancePlanSchema },
    errors: ["host.unreachable", "host.failed", "service.unavailable"],
  },
});
