/**
 * An operation of the API. The server's routes, OpenAPI document, permissions, audit log and typed client all use the
 * same table.
 */
import type { z } from "zod";
import type { ErrorCode, Role } from "@trunkline/model";
import { statusOfCode } from "./problem.ts";

export interface Operation {
  readonly method: "GET" | "POST" | "PUT" | "DELETE";
  /** Path with `:name` for each parameter. */
  readonly path: string;
  readonly role: Role | "none";
  /**
   * `no`: read-only. `once-by-key`: makes changes, is audited and accepts an idempotency key. `without-key`: the same
   * without a key, because the request or answer contains a secret that must not be stored.
   */
  readonly acts: "no" | "once-by-key" | "without-key";
  /**
   * A read-only operation that must ask a host, a switch or a manager. All others answer from what the controller knows,
   * unless their query has `fresh`.
   */
  readonly asksHosts?: true;
  readonly summary: string;
  readonly params?: z.ZodObject;
  readonly query?: z.ZodObject;
  readonly body?: z.ZodObject;
  /** Maximum size of the body, if it may be larger than that of other requests. */
  readonly bodyBytes?: number;
  readonly answers: Readonly<Partial<Record<200 | 201 | 202 | 204, z.ZodType>>>;
  /** Default: JSON. */
  readonly format?: "text" | "events" | "socket";
  /** Errors specific to this operation. `errorsOf` adds the common errors. */
  readonly errors: readonly ErrorCode[];
}

/** Preserves the schema types of each operation. */
export const operationsOf = <const T extends Readonly<Record<string, Operation>>>(table: T): T => table;

export function errorsOf(operation: Operation): readonly ErrorCode[] {
  const { params, query, body, role, acts, errors } = operation;
  const takesInput = params !== undefined || query !== undefined || body !== undefined;
  return [
    ...(takesInput || acts !== "no" ? (["request.invalid"] as const) : []),
    ...(role === "none" ? [] : (["auth.missing", "auth.invalid", "auth.forbidden"] as const)),
    ...(acts === "no" ? [] : (["auth.cross-site", "store.failed"] as const)),
    ...(query !== undefined && "host" in query.shape ? (["host.unknown"] as const) : []),
    ...errors,
    ...(acts === "once-by-key" ? (["request.key-reused", "request.in-doubt"] as const) : []),
    ...(body === undefined ? [] : (["request.too-large"] as const)),
    // The service returns `service.unavailable` also if an operation takes too long.
    "service.unavailable",
    "request.too-many",
    "internal.defect",
  ];
}

export function errorStatusesOf(operation: Operation): ReadonlyMap<number, readonly ErrorCode[]> {
  const byStatus = new Map<number, ErrorCode[]>();
  for (const code of new Set(errorsOf(operation))) {
    const codes = byStatus.get(statusOfCode[code]);
    if (codes === undefined) byStatus.set(statusOfCode[code], [code]);
    else codes.push(code);
  }
  // Status 415 means that the request body is not JSON.
  if (operation.body !== undefined) byStatus.set(415, ["request.invalid"]);
  return byStatus;
}
