/** Carries out the operations of the API and records them, for the web server and for a command without a controller. */
import { operations } from "@trunkline/api";
import type { OperationId } from "@trunkline/api";
import type { VmObservation } from "@trunkline/model";
import { actionEventOf } from "./action-event.ts";
import type { ApiRequest } from "./api-request.ts";
import { auditEntryOf } from "./audit-trail.ts";
import type { AuditedRequest } from "./audit-trail.ts";
import type { Caller } from "./auth/credentials.ts";
import type { Call, HandlerContext, Handlers } from "./call.ts";
import { Consoles } from "./consoles.ts";
import { EventHub } from "./events/event-hub.ts";
import { accountHandlers } from "./handlers/accounts.ts";
import { alarmHandlers } from "./handlers/alarms.ts";
import { bulkHandlers } from "./handlers/bulk.ts";
import { clusterHandlers } from "./handlers/cluster.ts";
import { diskMoveHandlers } from "./handlers/disk-moves.ts";
import { drillHandlers } from "./handlers/drills.ts";
import { fabricHandlers, switchHandlers } from "./handlers/fabric.ts";
import { failoverHandlers } from "./handlers/failover.ts";
import { managerHandlers } from "./handlers/managers.ts";
import { balanceHandlers, batchHandlers, moveHandlers } from "./handlers/moves.ts";
import { powerHandlers } from "./handlers/power.ts";
import { poolHandlers, ruleHandlers } from "./handlers/rules.ts";
import { scenarioHandlers } from "./handlers/scenarios.ts";
import { searchHandlers } from "./handlers/search.ts";
import { serviceHandlers } from "./handlers/service.ts";
import { setupHandlers } from "./handlers/setup.ts";
import { storageHandlers } from "./handlers/storage.ts";
import { storyHandlers } from "./handlers/stories.ts";
import { taskHandlers } from "./handlers/tasks.ts";
import { updateHandlers } from "./handlers/updates.ts";
import { vmHandlers } from "./handlers/vms.ts";
import { httpLimits } from "./limits.ts";
import type { Refusal } from "./problems.ts";
import { resolveNames } from "./resolve-names.ts";
import type { DispatcherOptions } from "./server-options.ts";
import type { SocketAnswer } from "./sockets.ts";
import { auditedValues } from "./audited-values.ts";
import type { RequestFields } from "./audited-values.ts";
import { changesOf } from "./changed-values.ts";

type Answer = { readonly status: number | string; readonly body: unknown } | SocketAnswer;

interface AnsweredAction extends Omit<AuditedRequest, "reason"> {
  readonly refusal?: Refusal | undefined;
  readonly tookMs: number;
  /** The answer was stored for an earlier request with the same idempotency key. */
  readonly isReplayed?: boolean;
}

export class Dispatcher {
  readonly hub: EventHub;
  readonly consoles: Consoles;
  readonly #options: DispatcherOptions;
  readonly #handlers: Handlers;

  constructor(options: DispatcherOptions, web?: Pick<HandlerContext, "isSecure" | "document">) {
    const { clock, limits, logger, plane, store, subscribeProgress } = options;
    this.#options = options;
    this.hub = new EventHub({
      log: store.events,
      clock,
      maxClients: limits.eventClients,
      onFailure: (error) => {
        logger.warn({ err: error }, "could not send events to a client");
      },
      subscribeProgress,
    });
    this.consoles = new Consoles({ vms: plane.vms, known: () => this.#vms, audit: store.audit, clock, logger });
    this.#handlers = handlersOf({ ...options, isSecure: false, ...web, hub: this.hub, consoles: this.consoles });
  }

  /** @param request validated. Its parameters get the resolved names, which the audit log needs because names can be reused. */
  async perform(
    id: OperationId,
    request: ApiRequest,
    call: Pick<Call<OperationId>, "signal" | "setHeaders" | "reply" | "note"> & { readonly caller: Caller | null },
  ): Promise<Answer> {
    const { plane, clock } = this.#options;
    const missing = id === "vms.power" || id === "vms.start-plan" ? await plane.failover.missingVms() : [];
    const resolved = resolveNames(operations[id].path, request, () => plane.cluster.snapshot(), missing);
    request.params = resolved.params;
    const lastEventId = request.headers["last-event-id"];
    const handler = this.#handlers[id] as (call: unknown) => Promise<Answer>;
    const fields: RequestFields = { ...(resolved.body as object), ...(resolved.params as object) };
    // The handler reports an unknown object.
    const values = async () => await Promise.try(() => auditedValues[id]?.(plane, fields)).catch(() => undefined);
    const before = id in auditedValues ? await values() : undefined;
    const answer = await handler({
      ...call,
      ...resolved,
      requestId: request.id,
      signal: AbortSignal.any([call.signal, clock.deadline(answerMsOf(id))]),
      lastEventId: typeof lastEventId === "string" ? lastEventId : undefined,
    });
    if (before !== undefined) call.note({ changes: changesOf(before, (await values()) ?? before) });
    return answer;
  }

  /** Adds an action to the audit log and to the list of tasks. @throws store.failed */
  async record({ refusal, tookMs, isReplayed = false, ...action }: AnsweredAction): Promise<void> {
    const { store, clock } = this.#options;
    // Requests over the rate limit are not logged: they could fill the disk.
    if (action.status === 429 || action.note?.isDryRun === true) return;
    const audited = { ...action, reason: isExplained(action.status) ? refusal?.error.message : undefined };
    await store.audit.append(auditEntryOf(audited, this.#vms, clock));
    // The first request has its own entry, also if it still runs.
    if (isReplayed || refusal?.error.code === "request.in-doubt") return;
    const event = actionEventOf({ ...audited, tookMs }, this.#vms);
    if (event !== undefined) await store.events.append(event);
  }

  get #vms(): readonly VmObservation[] {
    return this.#options.plane.cluster.snapshot().vms;
  }
}

const handlersOf = (context: HandlerContext): Handlers => ({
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
});

/** Messages about invalid requests can quote secrets from the request, so they are not stored. */
const isExplained = (status: number): boolean => [401, 403, 409].includes(status) || status >= 500;

const checkingOperations: ReadonlySet<OperationId> = new Set<OperationId>([
  "moves.create",
  "batches.create",
  "maintenance.change",
  "maintenance.enter",
  "fabric.test",
  "rules.add",
  "compatibility.show",
  "compatibility.baseline",
  "managers.add",
  "managers.ssh",
  "managers.record",
]);

const answerMsOf = (operation: OperationId): number =>
  checkingOperations.has(operation) ? httpLimits.checksAnswerMs : httpLimits.answerMs;
