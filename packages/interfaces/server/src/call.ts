/** Input and output of request handlers, derived from the table of operations. */
import type { Readable } from "node:stream";
import type { OperationId, Operations, ReadInputOf, ReplyOf } from "@trunkline/api";
import type { AlarmMail, ConfigValue, LiveConfig } from "@trunkline/config";
import type { ControlPlane } from "@trunkline/controller";
import type { ClaimRules, Clock, LoginProvider, Random, Store } from "@trunkline/ports";
import type { FastifyReply } from "fastify";
import type { ActionNote } from "./audit-trail.ts";
import type { Caller } from "./auth/credentials.ts";
import type { Consoles } from "./consoles.ts";
import type { EventHub } from "./events/event-hub.ts";
import type { HttpLimits } from "./limits.ts";
import type { PolicyTrials } from "./policy-trials.ts";
import type { SocketAnswer } from "./sockets.ts";
import type { Stories } from "./stories.ts";

export interface ProviderAccess {
  readonly provider: LoginProvider;
  readonly rules: ClaimRules;
}

export interface Call<Id extends OperationId> {
  readonly params: ReadInputOf<Id, "params">;
  readonly query: ReadInputOf<Id, "query">;
  readonly body: ReadInputOf<Id, "body">;
  readonly caller: Operations[Id]["role"] extends "none" ? Caller | null : Caller;
  readonly signal: AbortSignal;
  readonly lastEventId: string | undefined;
  readonly requestId: string;
  readonly setHeaders: (headers: Readonly<Record<string, string>>) => void;
  /** Undefined without HTTP, where nobody keeps cookies. */
  readonly reply: FastifyReply | undefined;
  /** Adds details to the audit log and to the list of tasks. Later details replace earlier ones. */
  readonly note: (note: ActionNote) => void;
}

type StreamReply = { readonly status: 200; readonly body: Readable };

type AnswerBy<Id extends OperationId> = Operations[Id] extends { readonly format: "events" }
  ? StreamReply
  : Operations[Id] extends { readonly format: "socket" }
    ? SocketAnswer
    : ReplyOf<Id>;

export type Handler<Id extends OperationId> = (call: Call<Id>) => Promise<AnswerBy<Id>>;

export type HandlersOf<Prefix extends string> = {
  readonly [Id in Extract<OperationId, `${Prefix}.${string}`>]: Handler<Id>;
};

export type Handlers = { readonly [Id in OperationId]: Handler<Id> };

export interface Readiness {
  readonly isReady: boolean;
  readonly why: string;
}

export interface About {
  readonly version: string;
  readonly isSimulated: boolean;
  readonly leads?: boolean;
  readonly leader?: string | null;
}

export interface HandlerContext {
  readonly plane: ControlPlane;
  readonly store: Pick<Store, "accounts" | "audit" | "answers" | "events" | "loads"> & {
    readonly journal: Pick<Store["journal"], "summaries" | "findMove">;
  };
  readonly clock: Clock;
  readonly random: Random;
  readonly limits: HttpLimits;
  readonly hub: EventHub;
  readonly consoles: Consoles;
  readonly isSecure: boolean;
  /** Without a provider, users log in only by name and password. */
  readonly login?: ProviderAccess;
  readonly about: About;
  readonly configuration?: readonly ConfigValue[];
  /** Replaces `configuration` if some settings can change while the controller runs. */
  readonly settings?: Pick<
    LiveConfig,
    | "list"
    | "change"
    | "isMailFixed"
    | "storedMail"
    | "changeMail"
    | "isWebhookFixed"
    | "storedWebhook"
    | "changeWebhook"
  >;
  readonly mailInFile?: Omit<AlarmMail, "password"> & { readonly passwordFile?: string };
  readonly trials?: PolicyTrials;
  readonly stories?: Stories;
  readonly readiness: () => Readiness;
  /** Only a web server has these two. */
  readonly metrics?: { readonly contentType: string; text(now: { readonly eventClients: number }): Promise<string> };
  readonly document?: () => { readonly openapi: string };
}
