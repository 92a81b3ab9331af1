/**
 * Client based on a table of routes and an `AnswerReader`. It contains no schemas: the reader validates answers if
 * necessary. Errors from the service are thrown as the original error. A missing answer, or an answer from another
 * program, throws `service.unreachable`.
 */
import type { z } from "zod";
import type { Operation } from "../operation.ts";
import type { OperationId, Operations } from "../operations/table.ts";
import type { InputPart, SchemaOf } from "../operations/typing.ts";
import type { Settled } from "../shaped.ts";
import { followEvents } from "./follow-events.ts";
import type { FollowOptions, StreamMessage, AnswerReader } from "./follow-events.ts";
import { unreachable } from "./silence.ts";
import type { Transport, TransportAnswer, TransportRequest } from "./transport.ts";

/** Callers pass query values with their parsed types, although they are sent as text. Undefined values are omitted. */
type QueryOf<S extends z.ZodType> = {
  readonly [K in keyof z.input<S>]?: K extends keyof z.output<S> ? z.output<S>[K] | undefined : never;
};

type InputFor<Id extends OperationId, Key extends InputPart> = [SchemaOf<Id, Key>] extends [never]
  ? unknown
  : Key extends "query"
    ? { readonly query?: QueryOf<SchemaOf<Id, Key>> }
    : { readonly [K in Key]: Settled<z.input<SchemaOf<Id, Key>>> };

export type InputOf<Id extends OperationId> = InputFor<Id, "params"> & InputFor<Id, "query"> & InputFor<Id, "body">;

export type AnswerOf<Id extends OperationId> = Settled<
  {
    [S in keyof Operations[Id]["answers"]]: Operations[Id]["answers"][S] extends z.ZodType
      ? z.output<Operations[Id]["answers"][S]>
      : never;
  }[keyof Operations[Id]["answers"]]
>;

export interface CallOptions {
  readonly signal: AbortSignal;
  /** Repeated requests with the same key get the same answer and have no further effect. */
  readonly idempotencyKey?: string;
}

export interface Client {
  readonly call: <Id extends Exclude<OperationId, "events.follow" | "vms.console">>(
    id: Id,
    input: InputOf<Id>,
    options: CallOptions,
  ) => Promise<AnswerOf<Id>>;
  readonly followEvents: (options: FollowOptions) => AsyncGenerator<StreamMessage, void, void>;
}

export interface ClientOptions {
  readonly transport: Transport;
  readonly token?: string;
}

export type Route = Pick<Operation, "method" | "path" | "format">;

interface LooseInput {
  readonly params?: Readonly<Record<string, string>>;
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly body?: unknown;
}

export function clientOf(
  routes: Readonly<Record<OperationId, Route>>,
  reader: AnswerReader,
  { transport, token }: ClientOptions,
): Client {
  const authorization: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return {
    call: async (id, input, { signal, idempotencyKey }) => {
      const route = routes[id];
      const { method, path, body } = requestFor(route, input);
      const request = {
        method,
        path,
        headers: {
          ...authorization,
          accept: route.format === "text" ? "text/plain" : "application/json",
          ...(body === undefined ? {} : { "content-type": "application/json" }),
          ...(idempotencyKey === undefined ? {} : { "idempotency-key": idempotencyKey }),
        },
        ...(body === undefined ? {} : { body }),
        signal,
      };
      const isRepeatable = route.method === "GET" || idempotencyKey !== undefined;
      const { answer, text } = await answered(transport, request, isRepeatable);
      return (await reader.read(transport, id, answer, text)) as AnswerOf<typeof id>;
    },
    followEvents: (options) => followEvents({ transport, reader, headers: authorization, ...options }),
  };
}

export function requestFor<Id extends OperationId>(
  { method, path }: Route,
  input: InputOf<Id>,
): Pick<TransportRequest, "method" | "path" | "body"> {
  const loose = input as LooseInput;
  const body = loose.body === undefined ? {} : { body: JSON.stringify(loose.body) };
  return { method, path: addressOf(path, loose), ...body };
}

function addressOf(path: string, { params = {}, query = {} }: LooseInput): string {
  const place = path.replace(/:(\w+)/g, (_, name: string) => encodeURIComponent(params[name] ?? ""));
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) if (value !== undefined) search.set(name, String(value));
  return search.size === 0 ? place : `${place}?${search.toString()}`;
}

/**
 * The service can close an idle connection just as the next request is sent. Requests that are safe to repeat are then
 * sent once more on a new connection.
 */
async function answered(
  transport: Transport,
  request: TransportRequest,
  isRepeatable: boolean,
): Promise<{ readonly answer: TransportAnswer; readonly text: string }> {
  try {
    const answer = await transport.send(request);
    return { answer, text: await answer.text() };
  } catch (cause) {
    if (request.signal.aborted) throw cause;
    if (isRepeatable) return await answered(transport, request, false);
    throw unreachable(transport, cause);
  }
}
