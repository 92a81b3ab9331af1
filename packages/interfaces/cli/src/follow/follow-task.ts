/**
 * The one loop in which commands wait for long-running work. Each command supplies its request, its printer and what
 * Ctrl-C does. The event stream is opened before the request, so that no event is missed.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { temporaryErrors } from "@trunkline/api";
import type { Client, StreamMessage } from "@trunkline/api";
import { TrunklineError, messageOf } from "@trunkline/model";
import { note } from "../output/print.ts";

const limits = {
  /** Time for which polls may fail, because the controller restarts or another one takes over. */
  unreachableMs: 30_000,
} as const;

export interface FollowedTask<State> {
  /** Sends the request, or reads work that is already running. */
  readonly begin: () => Promise<State>;
  readonly read: (known: State) => Promise<State>;
  readonly isOver: (state: State) => boolean;
  /** false returns after `begin`, unless the user has interrupted the command. Default: true. */
  readonly waits?: boolean;
  /** Prints a message of the event stream. Returns a newer state, or `read` to ask for it. Absent: only polls. */
  readonly onMessage?: (message: StreamMessage, known: State) => State | "read" | undefined;
  /** Delay until the state is read without an event. undefined: only events cause a read. */
  readonly pollMs?: (known: State) => number | undefined;
  /** True if a restart of the controller ends the work, so that a failed poll must not be repeated. */
  readonly failsAtOnce?: boolean;
  /** When the signal aborts, the controller is asked to cancel the work. The loop still waits for its end. */
  readonly cancel?: { readonly signal: AbortSignal; readonly request: (begun: State) => Promise<unknown> };
  /** Prints lost connections and refused cancellations. Default: on standard error. */
  readonly remark?: (text: string) => void;
}

export async function followTask<State>(client: Client, task: FollowedTask<State>): Promise<State> {
  const { begin, read, isOver, waits = true, onMessage, pollMs, cancel, remark = note } = task;
  const ended = new AbortController();
  const { signal } = ended;
  const stream = onMessage && client.followEvents({ signal, onLost: (why) => remark(why.message) });
  try {
    // The first message confirms that the stream is open.
    await stream?.next();
    const begun = await begin();
    if (isOver(begun) || (!waits && cancel?.signal.aborted !== true)) return begun;
    const onCancel = (): void => void cancel?.request(begun).catch((error: unknown) => remark(messageOf(error)));
    cancel?.signal.addEventListener("abort", onCancel, { once: true, signal });
    if (cancel?.signal.aborted === true) onCancel();

    let state: State = begun;
    let answeredMs = performance.now();
    let message = stream?.next();
    let poll: Promise<"poll"> | undefined;
    while (!isOver(state)) {
      poll ??= timer(pollMs?.(state), signal);
      const next = await Promise.race([message, poll].filter((due) => due !== undefined));
      if (next === "poll") {
        poll = undefined;
        try {
          state = await read(state);
          answeredMs = performance.now();
        } catch (error) {
          // An event stream reconnects by itself, and reports when it gives up.
          const isWithinTimeout = stream !== undefined || performance.now() - answeredMs < limits.unreachableMs;
          if (!isTemporary(error) || !isWithinTimeout || task.failsAtOnce === true) throw error;
        }
        continue;
      }
      if (next.done === true) throw new TrunklineError("service.unreachable", "the event stream ended before the task");
      // After a reset, events are missing, so the work may have ended.
      const change: State | "read" | undefined = next.value.kind === "reset" ? "read" : onMessage?.(next.value, state);
      state = change === "read" ? await read(state) : (change ?? state);
      if (!isOver(state)) message = stream?.next();
    }
    return state;
  } finally {
    ended.abort();
  }
}

const timer = (delayMs: number | undefined, signal: AbortSignal): Promise<"poll"> | undefined =>
  delayMs === undefined ? undefined : sleep(delayMs, "poll" as const, { signal }).catch(() => "poll" as const);

const isTemporary = (error: unknown): boolean => error instanceof TrunklineError && temporaryErrors.has(error.code);
