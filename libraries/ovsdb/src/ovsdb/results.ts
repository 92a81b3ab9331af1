/**
 * Results of a transaction (RFC 7047 section 4.1.3). The reply to a rejected transaction contains the results before
 * the rejected operation, an error, and nulls. If the commit failed, the error is an additional last element. Both
 * cases throw `ovsdb.remote`.
 */
import { OvsdbError } from "../errors.ts";
import { isJsonArray, isJsonObject, memberOf } from "../json/value.ts";
import type { JsonObject, JsonValue } from "../json/value.ts";
import type { Row } from "./notation.ts";
import type { Operation } from "./operations.ts";

export interface OperationResult {
  readonly uuid?: string;
  readonly count?: number;
  readonly rows?: readonly Row[];
}

export function readResults(
  reply: JsonValue,
  database: string,
  operations: readonly Operation[],
): readonly OperationResult[] {
  if (!isJsonArray(reply)) throw invalid(database, "its reply is not an array");
  for (const [index, element] of reply.entries()) {
    if (isJsonObject(element) && typeof memberOf(element, "error") === "string")
      throw refusal(database, operations, index, element);
  }
  return operations.map((operation, index) => {
    const element = reply[index];
    if (!isJsonObject(element)) throw invalid(database, `operation ${index} (${operation.op}) has no result`);
    return readResult(database, element);
  });
}

export function rowsOf(results: readonly OperationResult[], index: number): readonly Row[] {
  return results[index]?.rows ?? [];
}

/** True if a `waitForRows` operation with timeout 0 found different rows. */
export function isGuardFailure(error: unknown): boolean {
  return error instanceof OvsdbError && error.code === "ovsdb.remote" && error.details["error"] === "timed out";
}

function readResult(database: string, element: JsonObject): OperationResult {
  const uuid = memberOf(element, "uuid");
  const count = memberOf(element, "count");
  const rows = memberOf(element, "rows");
  const uuidText = isJsonArray(uuid) ? uuid[1] : undefined;
  if (uuid !== undefined && typeof uuidText !== "string")
    throw invalid(database, "the uuid of a new row is not a uuid");
  if (count !== undefined && typeof count !== "number") throw invalid(database, "a count is not a number");
  return {
    ...(typeof uuidText === "string" ? { uuid: uuidText } : {}),
    ...(typeof count === "number" ? { count } : {}),
    ...(rows === undefined ? {} : { rows: readRows(database, rows) }),
  };
}

function readRows(database: string, rows: JsonValue): readonly Row[] {
  if (!isJsonArray(rows)) throw invalid(database, "the rows of a select are not an array");
  return rows.map((row) => {
    if (!isJsonObject(row)) throw invalid(database, "a row of a select is not an object");
    return row;
  });
}

function refusal(database: string, operations: readonly Operation[], index: number, element: JsonObject): OvsdbError {
  const operation = operations[index];
  const error = memberOf(element, "error");
  const details = memberOf(element, "details");
  const table = operation !== undefined && "table" in operation ? ` ${operation.table}` : "";
  const where = operation === undefined ? "at its commit" : `at operation ${index} (${operation.op}${table})`;
  const errorName = typeof error === "string" ? error : "error";
  const explanation = typeof details === "string" ? `: ${details}` : "";
  return new OvsdbError(
    "ovsdb.remote",
    `Database ${database} refused the transaction ${where}: ${errorName}${explanation}.`,
    {
      hint: "Nothing was changed. See the database's message for the reason.",
      details: { database, operation: index, error: errorName },
    },
  );
}

function invalid(database: string, what: string): OvsdbError {
  return new OvsdbError("ovsdb.protocol", `Database ${database} sent an invalid reply to a transaction: ${what}.`);
}
