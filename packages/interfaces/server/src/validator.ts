import type { FastifyRequest, FastifySchemaCompiler } from "fastify";
import { z } from "zod";
import type { Operation } from "@trunkline/api";
import { validationMessages } from "./validation-messages.ts";

export class SchemaMismatch extends Error {
  override readonly name = "SchemaMismatch";
  readonly issues: readonly z.core.$ZodIssue[];
  /** The part of the request. Fastify sets it for the schemas of a route. */
  readonly validationContext: string | undefined;

  constructor(issues: readonly z.core.$ZodIssue[], validationContext?: string) {
    super("a request does not match its schema");
    this.issues = issues;
    this.validationContext = validationContext;
  }
}

export const validatorCompiler: FastifySchemaCompiler<z.ZodType> =
  ({ schema }) =>
  (data: unknown) => {
    // Fastify passes null for a missing body.
    const { data: value, error } = schema.safeParse(data ?? undefined, { error: validationMessages });
    return error === undefined ? { value } : { error: new SchemaMismatch(error.issues) };
  };

const noFields = z.strictObject({}).nullish();

/**
 * Refuses a body or query for which the operation has no schema. Otherwise an action would ignore a field such as
 * `dryRun`, and take effect. An empty object counts as no body.
 */
export function refuseUndeclaredInput(operation: Operation, request: FastifyRequest): void {
  for (const part of ["body", "query"] as const) {
    if (operation[part] !== undefined) continue;
    const { error } = noFields.safeParse(request[part], { error: validationMessages });
    if (error !== undefined) throw new SchemaMismatch(error.issues, part);
  }
}
