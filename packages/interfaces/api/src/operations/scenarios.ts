import { z } from "zod";
import { operationsOf } from "../operation.ts";
import { comparisonQuery, comparisonSchema, scenarioListSchema, scenarioName } from "../scenarios.ts";

export const scenarioOperations = operationsOf({
  "scenarios.list": {
    method: "GET",
    path: "/api/v1/scenarios",
    role: "viewer",
    acts: "no",
    summary: "Lists the scenarios for comparing policies.",
    answers: { 200: scenarioListSchema },
    errors: [],
  },
  "scenarios.compare": {
    method: "GET",
    path: "/api/v1/scenarios/:name/comparison",
    role: "operator",
    acts: "no",
    summary:
      "Compares two policies in a simulated scenario with the same random seeds. Runs only one comparison at a time. A busy machine may complete fewer seeds than requested.",
    params: z.strictObject({ name: scenarioName }),
    query: comparisonQuery,
    answers: { 200: comparisonSchema },
    errors: ["scenario.unknown", "service.unavailable"],
  },
});
