/**
 * Returns the JSON schema for editors (docs/fabric.schema.json). References between entries are checked only by
 * parsing.
 */
import { z } from "zod";
import { documentSchema } from "./schema.ts";

export function fabricJsonSchema(): string {
  const { $schema, ...rest } = z.toJSONSchema(documentSchema, { io: "input" });
  return `${JSON.stringify({ $schema, title: "Fabric of Trunkline", ...rest }, null, 2)}\n`;
}
