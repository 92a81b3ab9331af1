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
import { operationIds, operations, versionHeader } from "@trunkline/api";
import type { Operation, OperationId } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import type { Snapshot, VmObservation } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { actionEventOf } from "./action-event.ts";
import { auditEntryOf } from "./audit-trail.ts";
import type { ActionNote } from "./audit-trail.ts";
import { authenticator } from "./auth/caller.ts";
import type { Identity } from "./auth/caller.ts";
import { refusalFor } from "./auth/rights.ts";
import type { Call, Handlers, HandlerContext } from "./call.ts";
import { EventHub } from "./events/event-hub.ts";
import { Consoles } from "./consoles.ts";
import { compactAnswers } from "./compact-answers.ts";
import { closeGracefully } from "./graceful-close.ts";
import { accountHandlers } from "./handlers/accounts.ts";
import { alarmHandlers } from "./handlers/alarms.ts";
import { clusterHandlers } from "./handlers/cluster.ts";
import { diskMoveHandlers } from "./handlers/disk-moves.ts";
import { fabricHandlers, switchHandlers } from "./handlers/fabric.ts";
import { failoverHandlers } from "./handlers/failover.ts";
import { bulkHandlers } from "./handlers/bulk.ts";
import { balanceHandlers, batchHandlers, moveHandlers } from "./handlers/moves.ts";
import { powerHandlers } from "./handlers/power.ts";
import { poolHandlers, ruleHandlers } from "./handlers/rules.ts";
import { scenarioHandlers } from "./handlers/scenarios.ts";
import { searchHandlers } from "./handlers/search.ts";
import { serviceHandlers } from "./handlers/service.ts";
import { setupHandlers } from "./handlers/setup.ts";
import { drillHandlers } from "./handlers/drills.ts";
import { storageHandlers } from "./handlers/storage.ts";
import { taskHandlers } from "./handlers/tasks.ts";
import { updateHandlers } from "./handlers/updates.ts";
import { vmHandlers } from "./handlers/vms.ts";
import { Idempotency, sendAgain } from "./idempotency.ts";
import type { Begun, Effect } from "./idempotency.ts";
import { httpLimits } from "./limits.ts";
import { madePlaceOf } from "./made-place.ts";
import { documentOptions, routeSchemaOf } from "./openapi.ts";
import { RefusedReads } from "./refused-reads.ts";
import { resolveNames } from "./resolve-names.ts";
import { addPages } from "./pages.ts";
import { refusalOf, sendProblem, stamp } from "./problems.ts";
import type { Refusal } from "./problems.ts";
import { rateGuard } from "./rate-guard.ts";
import { serverFactory } from "./server-factory.ts";
import { passOn } from "./leader/pass-on.ts";
import { acceptSockets } from "./sockets.ts";
import type { SocketAnswer, Sockets } from "./sockets.ts";
import { unknownPath } from "./unknown-path.ts";
import { refuseUndeclaredInput, validatorCompiler } from "./validator.ts";
import type { ServerOptions } from "./server-options.ts";
import { managerHandlers } from "./handlers/managers.ts";
import { storyHandlers } from "./handlers/stories.ts";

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
  app.setValidatorCompiler(validatorCompiler).setSerializerCompiler(serializerCompiler);
  app.removeContentTypeParser("text/plain");
  await app.register(cookie);
  await app.register(rateLimit, { global: false });
  await app.register(swagger, documentOptions);

  const hub = new EventHub({
    log: store.events,
    clock,
    maxClients: limits.eventClients,
    onFailure: (error) => {
      logger.warn({ err: error }, "could not send events to a client");
    },
    subscribeProgress: options.subscribeProgress,
  });
  const vms = (): readonly VmObservation[] => options.plane.cluster.snapshot().vms;
  const consoles = new Consoles({ vms: options.plane.vms, known: vms, audit: store.audit, clock, logger });
  closeGracefully(app, hub, consoles);
  const sockets = acceptSockets(app);
  const context: HandlerContext = {
    ...options,
    hub,
    consoles,
    isSecure: options.tls !== undefined,
    document: () => app.swagger() as { readonly openapi: string },
  };
  const handlers: Handlers = {
    ...serviceHandlers(context),
    ...taskHandlers(context),
    ...searchHandlers(context),
    ...clusterHandlers(context),
    ...failoverHandlers(context),
    ...updateHandlers(context),
    ...vmHandlers(context),
    ...alarmHandlers(context),
    ...fabricHandlers(context),
    ...switchHandlers(context),
    ...setupHandlers(context),
    ...managerHandlers(context),
    ...moveHandlers(context),
    ...diskMoveHandlers(context),
    ...batchHandlers(context),
    ...bulkHandlers(context),
    ...balanceHandlers(context),
    ...powerHandlers(context),
    ...ruleHandlers(context),
    ...poolHandlers(context),
    ...storageHandlers(context),
    ...drillHandlers(context),
    ...scenarioHandlers(context),
    ...storyHandlers(context),
    ...accountHandlers(context),
  };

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
      // Requests over the rate limit are not logged: they could fill the disk.
      if (status !== 429 && note?.isDryRun !== true) {
        const reason = isExplained(status) ? refusal?.error.message : undefined;
        const audited = { request, caller, action: id, status, address, reason, note };
        await store.audit.append(auditEntryOf(audited, vms(), clock));
        // The first request has its own entry, also if it still runs.
        const isRepeated =
          reply.getHeader("idempotency-replayed") !== undefined || refusal?.error.code === "request.in-doubt";
        const event = isRepeated ? undefined : actionEventOf({ ...audited, tookMs: reply.elapsedTime }, vms());
        if (event !== undefined) await store.events.append(event);
      }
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

  const snapshot = (): Snapshot => options.plane.cluster.snapshot();
  const missingVms = async (): Promise<readonly VmObservation[]> => await options.plane.failover.missingVms();
  const routing = { bodyBytes: limits.bodyBytes, stateOf, snapshot, missingVms, sockets };
  for (const id of operationIds) addRoute(app, id, handlers[id], { ...routing, clock });
  await app.ready();
  return app;
}

/** Messages about invalid requests can quote secrets from the request, so they are not stored. */
const isExplained = (status: number): boolean => [401, 403, 409].includes(status) || status >= 500;

function effectOf(id: OperationId, status: number, { refusal, note }: Pick<RequestState, "refusal" | "note">): Effect {
  if (refusal?.isUnsettled === true) return "unknown";
  // The host may have acted before its answer was lost, and a second reset or reboot would interrupt the guest again.
  if (id === "vms.power" && refusal?.error.code === "host.unreachable") return "unknown";
  return status >= 400 || note?.isDryRun === true ? "unchanged" : "changed";
}

const textOf = (payload: unknown): string =>
  typeof payload === "string" || Buffer.isBuffer(payload) ? payload.toString() : "";

type LooseHandler = (
  call: Call<OperationId>,
) => Promise<{ readonly status: number | string; readonly body: unknown } | SocketAnswer>;

function operationOf(request: FastifyRequest): Operation | undefined {
  const id = request.routeOptions.config.operation;
  return id === undefined ? undefined : operations[id];
}

interface RouteContext {
  readonly bodyBytes: number;
  readonly clock: Clock;
  readonly stateOf: (request: FastifyRequest) => RequestState;
  readonly snapshot: () => Snapshot;
  readonly missingVms: () => Promise<readonly VmObservation[]>;
  readonly sockets: Sockets;
}

function addRoute(
  app: FastifyInstance,
  id: OperationId,
  handler: LooseHandler,
  { bodyBytes, clock, stateOf, snapshot, missingVms, sockets }: RouteContext,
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
      const lastEventId = request.headers["last-event-id"];
      if (operation.format === "socket") sockets.refuseOthers(request.raw);
      // Answer HEAD requests without opening the event stream, which would not end.
      if (operation.format === "events" && request.method === "HEAD")
        return await reply.type("text/event-stream").send();
      const missing = id === "vms.power" || id === "vms.start-plan" ? await missingVms() : [];
      const resolved = resolveNames(operation.path, request, snapshot, missing);
      // The audit log needs the resolved names, because names can be reused.
      request.params = resolved.params;
      const answer = await handler({
        ...resolved,
        caller: stateOf(request).identity.caller,
        signal: AbortSignal.any([gone.signal, clock.deadline(answerMsOf(id))]),
        lastEventId: typeof lastEventId === "string" ? lastEventId : undefined,
        reply,
        note: (note: ActionNote) => {
          const state = stateOf(request);
          state.note = { ...state.note, ...note };
        },
      } as unknown as Call<OperationId>);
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

const checkingOperations: ReadonlySet<OperationId> = new Set<OperationId>([
  "moves.create",
  "batches.create",
  "maintenance.change",
  "fabric.test",
  "rules.add",
  "compatibility.show",
  "compatibility.baseline",
  "managers.add",
  "managers.record",
]);

const answerMsOf = (operation: OperationId): number =>
  checkingOperations.has(operation) ? httpLimits.checksAnswerMs : httpLimits.answerMs;
