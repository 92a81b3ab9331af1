/**
 * Describes a configuration field: accepted values, default and meaning. The JSON Schema is the only source for
 * messages, the reference page and editors.
 */
import { writtenSchema } from "@trunkline/fabric";
import type { z } from "zod";
import { configSchema } from "./config-schema.ts";
import { expectedBy } from "./explain-issue.ts";

export interface ConfigField {
  /** Keys joined by dots. */
  readonly path: string;
  readonly takes: string;
  readonly isList: boolean;
  readonly usual: string | null;
  readonly meaning: string;
  readonly keys: readonly string[];
  readonly choices?: readonly (string | number)[];
  readonly minimum?: number;
  readonly maximum?: number;
}

export function configFields(): readonly ConfigField[] {
  return fieldsBelow(writtenSchema(configSchema), []);
}

type Node = z.core.JSONSchema.BaseSchema;

function fieldsBelow(node: Node, path: readonly string[]): readonly ConfigField[] {
  const children = Object.entries(node.properties ?? {}).flatMap(([key, child]) =>
    typeof child === "boolean" ? [] : fieldsBelow(child, [...path, key]),
  );
  const field = {
    path: path.join("."),
    takes: expectedBy(node, path.at(-1)),
    isList: node.type === "array",
    usual: node.default === undefined || node.type === "object" ? null : JSON.stringify(node.default),
    meaning: node.description ?? "",
    keys: Object.keys(node.properties ?? {}),
    minimum: node.minimum,
    maximum: node.maximum,
    ...(node.enum === undefined ? {} : { choices: node.enum as readonly (string | number)[] }),
  };
  return [field, ...children];
}
