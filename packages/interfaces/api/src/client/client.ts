/** Typed client that validates every answer with the schema of its operation. */
import { operations } from "../operations/table.ts";
import type { OperationId } from "../operations/table.ts";
import { clientOf, requestFor } from "./client-of.ts";
import type { Client, ClientOptions, InputOf } from "./client-of.ts";
import { strictReader } from "./strict-reader.ts";
import type { TransportRequest } from "./transport.ts";

export const createClient = (options: ClientOptions): Client => clientOf(operations, strictReader, options);

export const requestOf = <Id extends OperationId>(
  id: Id,
  input: InputOf<Id>,
): Pick<TransportRequest, "method" | "path" | "body"> => requestFor(operations[id], input);
