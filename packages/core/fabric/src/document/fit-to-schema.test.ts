import { describe, expect, it } from "vitest";
import { parseDocument } from "yaml";
import { z } from "zod";
import { fitToSchema } from "./fit-to-schema.ts";

const schema = z.strictObject({
  name: z.string(),
  port: z.int().optional(),
  ratio: z.number().optional(),
  isOn: z.boolean().optional(),
  level: z.enum(["low", "high"]).optional(),
  threshold: z.literal([1, 2]).optional(),
  tags: z.array(z.string()).optional(),
  rate: z.union([z.string(), z.number()]).optional(),
  power: z
    .discriminatedUnion("method", [
      z.strictObject({ method: z.literal("ipmi"), port: z.int() }),
      z.strictObject({ method: z.literal("command"), port: z.string() }),
    ])
    .optional(),
  rest: z.record(z.string(), z.int()).nullish(),
});

function fitted(text: string): unknown {
  const document = parseDocument(text);
  fitToSchema(document, z.toJSONSchema(schema, { io: "input" }));
  return document.toJS();
}

describe("fitToSchema", () => {
  it.each([
    ["quoted numbers", "port: '8440'\nratio: ' 0.5'\nthreshold: '2'", { port: 8440, ratio: 0.5, threshold: 2 }],
    ["numbers with digit separators", "port: 60_000", { port: 60_000 }],
    ["keywords in upper case", "level: HIGH", { level: "high" }],
    ["keys in upper case", "Port: 1\nISON: true", { port: 1, isOn: true }],
    ["booleans of YAML 1.1", "isOn: Yes", { isOn: true }],
    ["keys without a value", "name:\nport:\ntags:\nrest:", { name: null, rest: null }],
    [
      "numbers and booleans to text with their original spelling",
      "name: 007\ntags: [1.10, true]",
      { name: "007", tags: ["1.10", "true"] },
    ],
    [
      "fields of the IPMI variant of a mapping",
      "power: { Method: IPMI, port: '623' }",
      { power: { method: "ipmi", port: 623 } },
    ],
    [
      "fields of the command variant of a mapping",
      "power: { method: command, port: 623 }",
      { power: { method: "command", port: "623" } },
    ],
    ["values of arbitrary keys", "rest: { Anna: '1' }", { rest: { Anna: 1 } }],
  ])("converts %s", (_, text, expected) => expect(fitted(text)).toEqual(expected));

  it.each([
    ["a number with an ambiguous comma", "ratio: '1,500'", { ratio: "1,500" }],
    ["text where text is allowed", "rate: '10'\nname: HIGH", { rate: "10", name: "HIGH" }],
    ["a key that exists in both spellings", "port: 1\nPort: 2", { port: 1, Port: 2 }],
    ["an unknown keyword", "level: middle", { level: "middle" }],
  ])("does not convert %s", (_, text, expected) => expect(fitted(text)).toEqual(expected));
});
