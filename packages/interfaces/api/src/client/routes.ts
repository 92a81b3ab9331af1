/**
 * Path and method of each operation. A release contains this table as plain data (tools/release/program.ts evaluates this
 * file), so a command need not build all schemas for one request.
 */
import type { Operation } from "../operation.ts";
import { operationIds, operations } from "../operations/table.ts";
import type { OperationId } from "../operations/table.ts";
import type { Route } from "./client-of.ts";

export const routes = Object.fromEntries(
  operationIds.map((id) => {
    const { method, path, format }: Operation = operations[id];
    return [id, { method, path, format }];
  }),
) as Readonly<Record<OperationId, Route>>;
