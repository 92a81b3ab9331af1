import { z } from "zod";
import type { Operation } from "@trunkline/api";
import type { ApiRequest } from "./api-request.ts";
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

/** Returns a part of a request as its schema reads it. */
export function validate(
  schema: z.ZodType,
  data: unknown,
  part?: string,
): { readonly value: unknown } | { readonly error: SchemaMismatch } {
  // Fastify passes null for a missing body.
  const { data: value, error } = schema.safeParse(data ?? undefined, { error: validationMessages });
  return error === undefined ? { value } : { error: new SchemaMismatch(error.issues, part) };
}

const noFields = z.strictObject({}).nullish();

/**
 * Refuses a body or query for which the operation has no schema. Otherwise an action would ignore a field such as
 * `dryRun`, and take effect. An empty object counts as no body.
 */
export function refuseUndeclaredInput(operation: Operation, request: ApiRequest): void {
  for (const part of ["body", "query"] as const) {
    if (operation[part] !== undefined) continue;
    const result = validate(noFields, request[part], part);
    if ("error" in result) throw result.error;
  }
}
