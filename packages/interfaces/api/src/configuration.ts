import { z } from "zod";

const value = z.union([z.string(), z.number(), z.boolean(), z.array(z.string())]);

const field = z.object({
  path: z.string().describe("Keys of the configuration file, joined by dots."),
  value: value.nullable().describe("Current value. null: not set, and there is no default."),
  usual: value.nullable().describe("Default value."),
  meaning: z.string(),
  choices: z
    .array(z.union([z.string(), z.number()]))
    .optional()
    .describe("Allowed values. Absent: any value of the type."),
  minimum: z.number().optional().describe("Smallest allowed number."),
  maximum: z.number().optional().describe("Largest allowed number."),
  from: z
    .enum(["file", "stored", "default"])
    .optional()
    .describe("Source of the value. `stored`: changed through the API."),
  isChangeable: z.boolean().optional().describe("The setting can be changed while the controller runs."),
});

export const configurationSchema = z.object({ items: z.array(field) });
export const settingSchema = field;

const change = z.strictObject({
  path: z
    .string()
    .min(1)
    .max(200)
    .describe("Path of the setting, with dots between the keys, such as `balance.automation`."),
  value: value.nullable().describe("null: restores the default."),
});

export const settingBody = change.extend({
  others: z.array(change).max(200).default([]).describe("Further settings. All are saved together, or none."),
});
