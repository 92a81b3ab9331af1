import type { FastifySchemaCompiler } from "fastify";
import type { z } from "zod";
import { validationMessages } from "./validation-messages.ts";

export class SchemaMismatch extends Error {
  override readonly name = "SchemaMismatch";
  readonly issues: readonly z.core.$ZodIssue[];
  readonly validationContext?: string;

  constructor(issues: readonly z.core.$ZodIssue[]) {
    super("a request does not match its schema");
    this.issues = issues;
  }
}

export const validatorCompiler: FastifySchemaCompiler<z.ZodType> =
  ({ schema }) =>
  (data: unknown) => {
    // Fastify passes null for a missing body.
    const { data: value, error } = schema.safeParse(data ?? undefined, { error: validationMessages });
    return error === undefined ? { value } : { error: new SchemaMismatch(error.issues) };
  };
