import { z } from "zod";
import { limits } from "./limits.ts";
import { plainText } from "./names.ts";
import { wholeNumber } from "./paging.ts";

export const scenarioName = plainText(limits.nameChars);

export const faultLevels = ["none", "some", "many"] as const;
export type FaultLevel = (typeof faultLevels)[number];
const faults = z.enum(faultLevels);

/** Lower values are better for all measures. The order is that of the output. */
export const measureNames = [
  "unmetThreadMinutes",
  "busiestHostRatio",
  "moves",
  "movedBack",
  "copiedMiB",
  "energyKWh",
] as const;

/** Format: NAME=VALUE, separated by commas. The comparison validates the names. */
const policy = z
  .string()
  .max(limits.policyChars)
  .regex(/^[\w=.,-]*$/, "NAME=VALUE pairs, separated by commas")
  .default("")
  .describe(
    "Changes to the configuration of the scenario, such as `threshold=5,power=automatic`. Default: no changes.",
  );

export const comparisonQuery = z.strictObject({
  a: policy,
  b: policy,
  seed: wholeNumber(0, 999_999_999)
    .default(1)
    .describe("First seed. Seed 1 runs the scenario unchanged. Other seeds vary the demand."),
  seeds: wholeNumber(1, limits.comparedSeeds).default(5).describe("Number of runs for each policy."),
  faults: faults.default("none").describe("Number of random host failures. They depend on the seed."),
});

export const scenarioListSchema = z.object({
  items: z.array(z.object({ name: z.string(), about: z.string().describe("Purpose of the scenario.") })),
});

const side = z.enum(["a", "b"]);

export const comparisonSchema = z
  .object({
    scenario: z.string(),
    about: z.string(),
    policies: z.object({ a: z.string(), b: z.string() }),
    seed: z.int(),
    seeds: z.int().describe("Number of completed runs. Can be lower than requested if the time limit was reached."),
    faults,
    measures: z.array(
      z.object({
        name: z.enum(measureNames),
        a: z.number().describe("Mean of all runs."),
        b: z.number(),
        difference: z
          .object({ mean: z.number(), low: z.number().nullable(), high: z.number().nullable() })
          .describe("Difference B - A, and the limits of its 95 % confidence interval. null: only one run."),
        better: side.nullable().describe("null: the interval contains 0, so there is no significant difference."),
      }),
    ),
    violations: z.array(
      z.object({
        seed: z.int(),
        policy: side,
        message: z.string(),
        replay: z.string().describe("Command that repeats this run."),
      }),
    ),
  })
  .meta({ id: "PolicyComparison" });

export type PolicyComparison = z.output<typeof comparisonSchema>;
