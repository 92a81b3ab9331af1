/**
 * Follows events across lost connections. Each new connection resumes after the last received event. The caller
 * receives every event once and in order, or a `reset` if the service has deleted missed events.
 *
 * Throws on permanent errors, and after a limited number of failed attempts.
 */
import { TrunklineError, assert } from "@trunkline/model";
import type { ErrorCode, LoggedEvent } from "@trunkline/model";
import type { ProgressMessage } from "../events.ts";
import { limits } from "../limits.ts";
import { readMessages } from "./event-reader.ts";
import type { RawMessage } from "./event-reader.ts";
import { unreachable } from "./silence.ts";
import type { Transport, TransportAnswer } from "./transport.ts";
import type { OperationId } from "../operations/table.ts";

export interface AnswerReader {
  /** @throws the error from the service, or `service.unreachable` if the answer is not from Trunkline. */
  readonly read: (transport: Transport, id: OperationId, answer: TransportAnswer, text: string) => Promise<unknown>;
  readonly messages: (answer: TransportAnswer) => Promise<MessageReader>;
}

export type StreamMessage =
  /** The stream has started. Data that is read after this message misses no later event. */
  | { readonly kind: "ready"; readonly sequence: number }
  | { readonly kind: "event"; readonly event: LoggedEvent }
  /** Missed events are no longer stored, so the caller must reload all data. */
  | { readonly kind: "reset"; readonly sequence: number }
  | ({ readonly kind: "progress" } & ProgressMessage);

export interface FollowOptions {
  readonly signal: AbortSignal;
  /** Sequence number of the last received event. Default: start with new events. */
  readonly lastEventId?: number;
  /** Called after each lost connection, before the next attempt. */
  readonly onLost?: (why: TrunklineError) => void;
}

/** @returns undefined for message types that this version does not know. */
export type MessageReader = (raw: RawMessage) => StreamMessage | undefined;

export interface FollowInput extends FollowOptions {
  readonly transport: Transport;
  readonly reader: AnswerReader;
  readonly headers: Readonly<Record<string, string>>;
}

export async function* followEvents(input: FollowInput): AsyncGenerator<StreamMessage, void, void> {
  const { signal, onLost } = input;
  let last = input.lastEventId;
  let attempts = 0;
  while (!signal.aborted) {
    try {
      for await (const message of oneConnection(input, last)) {
        attempts = 0;
        if (message.kind === "event") last = message.event.sequence;
        else if (message.kind !== "progress") last = message.sequence;
        yield message;
      }
      throw new TrunklineError("service.unreachable", `${input.transport.name} ended the event stream`);
    } catch (error) {
      if (signal.aborted) return;
      const why = error instanceof TrunklineError ? error : unreachable(input.transport, error);
      attempts += 1;
      if (!temporaryErrors.has(why.code) || attempts >= limits.reconnectAttempts) throw why;
      onLost?.(why);
      await pause(attempts, signal);
    }
  }
}

/** Errors that can disappear without user action. */
export const temporaryErrors: ReadonlySet<ErrorCode> = new Set([
  "service.unreachable",
  "service.unavailable",
  "request.too-many",
]);

async function* oneConnection(
  { transport, reader, headers, signal }: FollowInput,
  last: number | undefined,
): AsyncGenerator<StreamMessage, void, void> {
  const connection = new AbortController();
  const either = AbortSignal.any([signal, connection.signal]);
  const watch = (): ReturnType<typeof setTimeout> =>
    setTimeout(() => {
      connection.abort(new TrunklineError("service.unreachable", `${transport.name} stopped answering`));
    }, limits.streamSilenceMs);
  let watchdog = watch();
  // If the consumer stops reading, this generator stays suspended. Only the abort signal then clears the timer.
  either.addEventListener("abort", () => clearTimeout(watchdog), { once: true });
  try {
    const answer = await transport.send({
      method: "GET",
      path: "/api/v1/events",
      headers: {
        ...headers,
        accept: "text/event-stream",
        ...(last === undefined ? {} : { "last-event-id": String(last) }),
      },
      signal: either,
    });
    if (answer.status !== 200 || answer.header("content-type")?.startsWith("text/event-stream") !== true) {
      await reader.read(transport, "events.follow", answer, await answer.text());
      throw new TrunklineError("service.unreachable", `${transport.name} did not answer with an event stream`);
    }
    const messageOf = await reader.messages(answer);
    const received = async function* (): AsyncGenerator<Uint8Array, void, void> {
      for await (const chunk of answer.chunks()) {
        clearTimeout(watchdog);
        if (!either.aborted) watchdog = watch();
        yield chunk;
      }
    };
    for await (const raw of readMessages(received())) {
      const message = messageOf(raw);
      if (message !== undefined) yield message;
    }
  } catch (error) {
    throw connection.signal.aborted && !signal.aborted ? connection.signal.reason : error;
  } finally {
    connection.abort();
  }
}

/**
 * Exponential delay, reduced by a random part of up to 50 %, so that clients do not reconnect to a restarted service at
 * the same time.
 */
async function pause(attempt: number, signal: AbortSignal): Promise<void> {
  assert(attempt >= 1, "the first attempt waits for nothing");
  const fullMs = Math.min(limits.reconnectLastMs, limits.reconnectFirstMs * 2 ** (attempt - 1));
  const ms = fullMs * (1 - Math.random() / 2);
  await new Promise<void>((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", done);
      resolve();
    };
    const timer = setTimeout(done, ms);
    signal.addEventListener("abort", done, { once: true });
  });
}
