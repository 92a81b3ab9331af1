/**
 * Answers the requests of a client in this process without a web server, with the same rights, validation and audit log.
 * No answer can be lost on this way, so idempotency keys are not stored.
 */
import { parse } from "node:querystring";
import { Readable, addAbortSignal } from "node:stream";
import { text } from "node:stream/consumers";
import { z } from "zod";
import { operationIds, operations, problemOf, problemType } from "@trunkline/api";
import type { Operation, OperationId, Transport, TransportAnswer, TransportRequest } from "@trunkline/api";
import { assert } from "@trunkline/model";
import type { ActionNote } from "./audit-trail.ts";
import type { Caller } from "./auth/credentials.ts";
import { refusalFor } from "./auth/rights.ts";
import type { ApiRequest } from "./api-request.ts";
import { Dispatcher } from "./dispatcher.ts";
import { refusalOf } from "./problems.ts";
import type { Refusal } from "./problems.ts";
import type { DispatcherOptions } from "./server-options.ts";
import { isAt } from "./unknown-path.ts";
import { refuseUndeclaredInput, validate } from "./validator.ts";

interface DirectTransport extends Transport {
  /** Ends the event streams. */
  close(): void;
}

interface Outcome {
  readonly status: number;
  readonly body: Readable;
  readonly refusal?: Refusal;
}

export function directTransport(options: DispatcherOptions, caller: Caller): DirectTransport {
  const { clock, random, logger } = options;
  const dispatcher = new Dispatcher(options);
  const identity = { caller, address: "127.0.0.1", isPassedOn: false };

  const send = async (sent: TransportRequest): Promise<TransportAnswer> => {
    const { signal } = sent;
    signal.throwIfAborted();
    const startedMs = clock.nowMs();
    const [id, request] = requestOf(sent, random.uuid());
    const operation: Operation = operations[id];
    const headers: Record<string, string> = { "content-type": "application/json" };
    let note: ActionNote = {};
    const perform = async (): Promise<Outcome> => {
      const refusal = refusalFor(request, identity, [id, operation]);
      if (refusal !== undefined) throw refusal;
      validateInput(operation, request);
      const answer = await dispatcher.perform(id, request, {
        caller,
        signal,
        setHeaders: (more) => Object.assign(headers, more),
        reply: undefined,
        note: (more) => (note = { ...note, ...more }),
      });
      assert(!("serve" in answer), "only a web server is asked for a console");
      const status = Number(answer.status);
      return { status, body: bodyOf(operation, status, answer.body) };
    };
    const { status, body, refusal } = await perform().catch((error: unknown): Outcome => {
      const refused = refusalOf(error);
      if (refused.isDefect) logger.error({ err: error }, "a request failed because of an internal error");
      const problem = problemOf(refused.error, request.id, refused.status);
      headers["content-type"] = problemType;
      return { status: problem.status, body: streamOf(JSON.stringify(problem)), refusal: refused };
    });
    if (operation.acts !== "no")
      await dispatcher
        .record({ ...identity, request, action: id, status, note, refusal, tookMs: clock.nowMs() - startedMs })
        .catch((error: unknown) => logger.error({ err: error }, "could not store the audit entry of a request"));
    signal.throwIfAborted();
    return {
      status,
      header: (name) => headers[name],
      text: async () => await text(body),
      chunks: () => addAbortSignal(signal, body) as AsyncIterable<Uint8Array>,
    };
  };
  return { name: "the embedded service", send, close: () => dispatcher.hub.close() };
}

/** As in the web server, a fixed word of a path takes precedence over a parameter. */
function requestOf({ method, path, headers, body }: TransportRequest, id: string): [OperationId, ApiRequest] {
  const [place = "", search = ""] = path.split("?");
  const parameterCount = (one: OperationId): number => operations[one].path.split(":").length;
  const words = place.split("/");
  // The schema refuses an empty parameter.
  const filled = words.map((word, at) => (at > 0 && word === "" ? "-" : word)).join("/");
  const [operation] = operationIds
    .filter((one) => operations[one].method === method && isAt(operations[one].path, filled))
    .toSorted((a, b) => parameterCount(a) - parameterCount(b));
  assert(operation !== undefined, "a client in this process knows only the operations of the table");
  const params = operations[operation].path
    .split("/")
    .flatMap((word, at) => (word.startsWith(":") ? [[word.slice(1), decodeURIComponent(words[at] ?? "")]] : []));
  const input = {
    params: Object.fromEntries(params),
    query: parse(search),
    body: body && (JSON.parse(body) as unknown),
  };
  return [operation, { id, headers, protocol: "http", ...input }];
}

function validateInput(operation: Operation, request: ApiRequest): void {
  for (const part of ["params", "body", "query"] as const) {
    const schema = operation[part];
    if (schema === undefined) continue;
    const result = validate(schema, request[part], part);
    if ("error" in result) throw result.error;
    request[part] = result.value;
  }
  if (operation.acts !== "no") refuseUndeclaredInput(operation, request);
}

/** The schema removes the fields that are not part of the API. */
function bodyOf({ answers }: Operation, status: number, body: unknown): Readable {
  if (body instanceof Readable) return body;
  const schema = answers[status as keyof typeof answers];
  return streamOf(body === null || schema === undefined ? "" : JSON.stringify(z.encode(schema, body)));
}

const streamOf = (content: string): Readable => Readable.from([Buffer.from(content)]);
