/** Converts errors of requests into problems with a code and a hint. Problems contain no internal details. */
import type { FastifyReply, FastifyRequest } from "fastify";
import { problemOf, problemType } from "@trunkline/api";
import type { Problem } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import { httpLimits } from "./limits.ts";
import { SchemaMismatch } from "./validator.ts";

export interface Refusal {
  readonly error: TrunklineError;
  readonly status?: number;
  /** The error is not caused by the caller, and the operator should know about it. */
  readonly isDefect: boolean;
  /** The request was aborted and may have taken effect. */
  readonly isUnsettled?: true;
}

export function sendProblem(request: FastifyRequest, reply: FastifyReply, { error, status }: Refusal): void {
  const problem = problemOf(error, request.id, status);
  stamp(request, reply);
  if (problem.status === 401) void reply.header("www-authenticate", "Bearer");
  const { retryAfterS } = error.details;
  if (typeof retryAfterS === "number") void reply.header("retry-after", String(retryAfterS));
  void reply.code(problem.status).type(problemType).send(asBytes(problem));
}

/** Adds the headers of every answer. Answers contain cluster data and must not be cached. */
export function stamp(request: FastifyRequest, reply: FastifyReply): void {
  void reply.headers({
    "x-request-id": request.id,
    "cache-control": "no-store",
    "x-content-type-options": "nosniff",
    "referrer-policy": "no-referrer",
  });
}

/** Returns bytes, because Fastify adds a charset to JSON text, which RFC 9457 does not define. */
const asBytes = (problem: Problem): Buffer => Buffer.from(JSON.stringify(problem));

export function refusalOf(thrown: unknown): Refusal {
  if (thrown instanceof TrunklineError) {
    const isDefect = thrown.code === "internal.defect";
    return { error: thrown, isDefect, ...(isDefect || thrown.code === "store.failed" ? { isUnsettled: true } : {}) };
  }
  if (thrown instanceof SchemaMismatch) return { error: invalidFields(thrown), isDefect: false };
  if (isTimeout(thrown))
    return {
      error: new TrunklineError("service.unavailable", "the request exceeded the time limit", {
        cause: thrown,
      }),
      isDefect: false,
      isUnsettled: true,
    };
  return ofFastify(thrown) ?? { error: defect(thrown), isDefect: true, isUnsettled: true };
}

const isTimeout = (thrown: unknown): boolean =>
  thrown instanceof Error && (thrown.name === "TimeoutError" || thrown.name === "AbortError");

function invalidFields({ issues, validationContext = "request" }: SchemaMismatch): TrunklineError {
  const fields = issues.slice(0, httpLimits.problemFields).map(({ path, message }) => {
    const part = validationContext === "querystring" ? "query" : validationContext;
    const place = [part, ...path.map(String)].join(".");
    return `${place}: ${message}`.slice(0, httpLimits.problemFieldChars);
  });
  return new TrunklineError("request.invalid", `invalid request: ${fields.join("; ")}`, {
    details: { fields },
  });
}

function ofFastify(thrown: unknown): Refusal | undefined {
  if (!(thrown instanceof Error) || !("statusCode" in thrown) || typeof thrown.statusCode !== "number")
    return undefined;
  const status = thrown.statusCode;
  const invalid = (message: string): TrunklineError =>
    new TrunklineError("request.invalid", message, { cause: thrown });
  if (status === 413)
    return {
      error: new TrunklineError("request.too-large", "the request body is too large"),
      isDefect: false,
    };
  if (status === 415)
    return {
      error: new TrunklineError("request.invalid", "the content type of the request body is not supported", {
        hint: "Send application/json.",
      }),
      status,
      isDefect: false,
    };
  if (status === 503)
    return { error: new TrunklineError("service.unavailable", "the service is stopping"), isDefect: false };
  if (status < 400 || status >= 500) return undefined;
  return { error: invalid(`the request could not be read: ${thrown.message}`), isDefect: false };
}

function defect(cause: unknown): TrunklineError {
  return new TrunklineError("internal.defect", "the request failed because of an internal error of Trunkline", {
    hint: "The log contains the cause under the request's ID. Please report both.",
    cause,
  });
}
