/**
 * HTTP interface of a controller. Routes, roles, the audit log and the OpenAPI document come from the table of
 * operations in `packages/interfaces/api`. Processing of a request:
 * 1. Authentication, rate limit and role, then body and schema, then the idempotency key.
 * 2. The handler of the operation.
 * 3. The answer is stored under its key and the action is added to the audit log. Then the answer is sent.
 */
import cookie from "@fastify/cookie";
import rateLimit from "@fastify/rate-limit";
import swagger from "@fastify/swagger";
import fastify, { LogController } from "fastify";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { serializerCompiler } from "fastify-type-provider-zod";
import type { ZodType } from "zod";
import { operationIds, operations, versionHeader } from "@trunkline/api";
import type { Operation, OperationId } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import type { ActionNote } from "./audit-trail.ts";
import { authenticator } from "./auth/caller.ts";
import type { Identity } from "./auth/caller.ts";
import { refusalFor } from "./auth/rights.ts";
import { compactAnswers } from "./compact-answers.ts";
import { Dispatcher } from "./dispatcher.ts";
import { closeGracefully } from "./graceful-close.ts";
import { Idempotency, sendAgain } from "./idempotency.ts";
import type { Begun, Effect } from "./idempotency.ts";
import { httpLimits } from "./limits.ts";
import { madePlaceOf } from "./made-place.ts";
import { documentOptions, routeSchemaOf } from "./openapi.ts";
import { RefusedReads } from "./refused-reads.ts";
import { addPages } from "./pages.ts";
import { refusalOf, sendProblem, stamp } from "./problems.ts";
import type { Refusal } from "./problems.ts";
import { rateGuard } from "./rate-guard.ts";
import { serverFactory } from "./server-factory.ts";
import { passOn } from "./leader/pass-on.ts";
import { acceptSockets } from "./sockets.ts";
import type { Sockets } from "./sockets.ts";
import { unknownPath } from "./unknown-path.ts";
import { refuseUndeclaredInput, validate } from "./validator.ts";
import type { ServerOptions } from "./server-options.ts";

interface RequestState {
  identity: Identity;
  begun: Begun | null;
  refusal?: Refusal;
  note?: ActionNote;
}

declare module "fastify" {
  interface FastifyContextConfig {
    operation?: OperationId;
  }
}

export async function buildServer(options: ServerOptions): Promise<FastifyInstance> {
  const { clock, random, limits, store, logger } = options;
  const app = fastify({
    loggerInstance: logger,
    logController: new LogController({ disableRequestLogging: true }),
    serverFactory: serverFactory(options.tls, limits.connections, logger),
    genReqId: () => random.uuid(),
    bodyLimit: limits.bodyBytes,
    trustProxy: options.trustedProxies?.length ? [...options.trustedProxies] : false,
    exposeHeadRoutes: false,
    routerOptions: { maxParamLength: httpLimits.paramChars },
    frameworkErrors: (error, request, reply) => {
      sendProblem(request, reply, refusalOf(error));
    },
  });
  app.setValidatorCompiler<ZodType>(
    ({ schema }) =>
      (data: unknown) =>
        validate(schema, data),
  );
  app.setSerializerCompiler(serializerCompiler);
  app.removeContentTypeParser("text/plain");
  await app.register(cookie);
  await app.register(rateLimit, { global: false });
  await app.register(swagger, documentOptions);

  const dispatcher = new Dispatcher(options, {
    isSecure: options.tls !== undefined,
    document: () => app.swagger() as { readonly openapi: string },
  });
  closeGracefully(app, dispatcher.hub, dispatcher.consoles);
  const sockets = acceptSockets(app);

  const states = new WeakMap<FastifyRequest, RequestState>();
  const stateOf = (request: FastifyRequest): RequestState => {
    let state = states.get(request);
    if (state === undefined) {
      const identity = { caller: null, address: request.ip, isPassedOn: false };
      states.set(request, (state = { identity, begun: null }));
    }
    return state;
  };
  const identify = authenticator(store.accounts, clock, options.memoryCredentials ?? [], options.peers);
  const guard = rateGuard(app, limits);
  const refusedReads = new RefusedReads(clock);
  const idempotency = new Idempotency(store.answers, clock, limits.answersHours * 3_600_000);

  app.addHook("onRequest", async (request, reply) => {
    stamp(request, reply);
    const operation = operationOf(request);
    const state = stateOf(request);
    const { caller } = (state.identity = await identify(request));
    if (caller !== null) void reply.header(versionHeader, options.about.version);
    // A wrong token counts towards the rate limit of its address, so that tokens cannot be guessed quickly.
    await guard(request, state.identity, request.routeOptions.config.operation);
    const id = request.routeOptions.config.operation;
    if (operation === undefined || id === undefined) return;
    const refusal = refusalFor(request, state.identity, [id, operation]);
    const { following } = options;
    // Refused requests are forwarded too, because only the leader writes the audit log.
    const known = { identity: state.identity, refusal };
    if (following !== undefined && (await passOn(following, [id, operation], [request, reply], known))) return reply;
    if (refusal !== undefined) throw refusal;
  });

  app.addHook("preHandler", async (request, reply) => {
    const operation = operationOf(request);
    const state = stateOf(request);
    if (operation === undefined || operation.acts === "no") return;
    refuseUndeclaredInput(operation, request);
    if (operation.acts === "without-key") {
      refuseKey(request);
      return;
    }
    const begun = await idempotency.begin(request, state.identity.caller?.actor ?? "");
    if (begun === undefined || begun === null) return;
    if ("key" in begun) {
      state.begun = begun;
      return;
    }
    const place = madePlaceOf(request.routeOptions.config.operation ?? "service.health", begun.status);
    if (place !== undefined) void reply.header("location", place(JSON.parse(begun.body)));
    sendAgain(reply, begun);
    return reply;
  });

  app.addHook("onSend", async (request, reply, payload) => {
    const id = request.routeOptions.config.operation;
    const operation = operationOf(request);
    if (id === undefined || operation === undefined) return;
    const { identity, begun, refusal, note } = stateOf(request);
    const { caller, address } = identity;
    const status = reply.statusCode;
    const isUnknown = refusal?.error.code === "auth.missing";
    const isRefusedRead = refusedReads.isNew({ id, operation, status, by: caller?.id ?? address, isUnknown });
    if (operation.acts === "no" && !isRefusedRead) return;
    try {
      if (begun !== null)
        await idempotency.complete(begun, effectOf(id, status, { refusal, note }), { status, body: textOf(payload) });
      const isReplayed = reply.getHeader("idempotency-replayed") !== undefined;
      const tookMs = reply.elapsedTime;
      await dispatcher.record({ request, caller, action: id, status, address, note, refusal, tookMs, isReplayed });
    } catch (error) {
      // Only log the error: the action is already done or refused, so the client gets the answer unchanged.
      logger.error({ err: error, requestId: request.id }, "could not store the audit entry or the answer of a request");
    }
  });

  compactAnswers(app);

  app.addHook("onResponse", async (request, reply) => {
    const route = request.routeOptions.url;
    const { method } = request;
    const status = reply.statusCode;
    const elapsedMs = reply.elapsedTime;
    const actor = stateOf(request).identity.caller?.actor ?? null;
    logger.debug({ requestId: request.id, method, route, status, elapsedMs, actor }, "answered");
    options.onAnswered?.({ method, route, status, seconds: elapsedMs / 1000 });
  });

  app.setErrorHandler((error, request, reply) => {
    const refusal = (stateOf(request).refusal = refusalOf(error));
    if (refusal.isDefect)
      logger.error({ err: error, requestId: request.id }, "a request failed because of an internal error");
    sendProblem(request, reply, refusal);
  });
  const sendPage = await addPages(app, options.pages);
  app.setNotFoundHandler((request, reply) => {
    if (sendPage(request, reply)) return;
    const { refusal, allowed } = unknownPath(request);
    if (allowed.length > 0) void reply.header("allow", allowed.join(", "));
    sendProblem(request, reply, refusal);
  });

  for (const id of operationIds) addRoute(app, id, { bodyBytes: limits.bodyBytes, stateOf, dispatcher, sockets });
  await app.ready();
  return app;
}

function effectOf(id: OperationId, status: number, { refusal, note }: Pick<RequestState, "refusal" | "note">): Effect {
  if (refusal?.isUnsettled === true) return "unknown";
  // The host may have acted before its answer was lost, and a second reset or reboot would interrupt the guest again.
  if (id === "vms.power" && refusal?.error.code === "host.unreachable") return "unknown";
  return status >= 400 || note?.isDryRun === true ? "unchanged" : "changed";
}

const textOf = (payload: unknown): string =>
  typeof payload === "string" || Buffer.isBuffer(payload) ? payload.toString() : "";

function operationOf(request: FastifyRequest): Operation | undefined {
  const id = request.routeOptions.config.operation;
  return id === undefined ? undefined : operations[id];
}

interface RouteContext {
  readonly bodyBytes: number;
  readonly stateOf: (request: FastifyRequest) => RequestState;
  readonly dispatcher: Dispatcher;
  readonly sockets: Sockets;
}

function addRoute(
  app: FastifyInstance,
  id: OperationId,
  { bodyBytes, stateOf, dispatcher, sockets }: RouteContext,
): void {
  const operation: Operation = operations[id];
  app.route({
    method: operation.method,
    url: operation.path,
    schema: routeSchemaOf(id, operation),
    exposeHeadRoute: operation.method === "GET",
    bodyLimit: Math.max(bodyBytes, operation.bodyBytes ?? 0),
    config: { operation: id },
    handler: async (request: FastifyRequest, reply: FastifyReply) => {
      const gone = new AbortController();
      reply.raw.once("close", () => {
        gone.abort(new DOMException("the client closed the connection", "AbortError"));
      });
      if (operation.format === "socket") sockets.refuseOthers(request.raw);
      // Answer HEAD requests without opening the event stream, which would not end.
      if (operation.format === "events" && request.method === "HEAD")
        return await reply.type("text/event-stream").send();
      const answer = await dispatcher.perform(id, request, {
        caller: stateOf(request).identity.caller,
        signal: gone.signal,
        setHeaders: (headers) => void reply.headers(headers),
        reply,
        note: (note) => {
          const state = stateOf(request);
          state.note = { ...state.note, ...note };
        },
      });
      if ("serve" in answer) {
        void reply.hijack();
        sockets.changeOver(request.raw, answer);
        return reply;
      }
      const { status, body } = answer;
      void reply.code(Number(status));
      const place = madePlaceOf(id, status);
      if (place !== undefined) void reply.header("location", place(body));
      if (operation.format === "text")
        void reply.header("content-type", reply.getHeader("content-type") ?? "text/plain");
      // Sent explicitly, because Fastify expects a handler without a return value to send the answer itself.
      return await (body === null ? reply.send() : reply.send(body));
    },
  });
}

function refuseKey(request: FastifyRequest): void {
  if (request.headers["idempotency-key"] === undefined) return;
  throw new TrunklineError(
    "request.invalid",
    "this operation does not accept an idempotency key, because its answer contains a secret that is not stored",
    {
      hint: "Omit the header Idempotency-Key.",
    },
  );
}
