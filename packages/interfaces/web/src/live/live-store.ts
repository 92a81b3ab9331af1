/**
 * Event stream of the service: connection state, latest events and migration progress. The API client reconnects by
 * itself. If it gives up, this class starts a new stream.
 *
 * Listeners are notified a few times per second at most.
 */
import type { Client, ProgressMessage } from "@trunkline/api";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { ClusterEvent, LoggedEvent, MoveId } from "@trunkline/model";
import { limits } from "../limits.ts";
import { noteReported } from "../show/now.ts";

export type Connection =
  | { readonly kind: "connecting" }
  | { readonly kind: "live" }
  | { readonly kind: "lost"; readonly since: number; readonly why: string };

export interface LiveState {
  readonly connection: Connection;
  readonly events: readonly LoggedEvent[];
  readonly progress: ReadonlyMap<MoveId, ProgressMessage["progress"]>;
}

export interface LiveHooks {
  /** Called when data may have changed. undefined means that all data may have changed. */
  readonly onChange: (event: ClusterEvent | undefined) => void;
  readonly onRefused: () => void;
}

export class LiveStore {
  #state: LiveState = { connection: { kind: "connecting" }, events: [], progress: new Map() };
  #next: LiveState = this.#state;
  #timer: ReturnType<typeof setTimeout> | undefined;
  readonly #listeners = new Set<() => void>();

  readonly state = (): LiveState => this.#state;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  async run(client: Pick<Client, "followEvents">, hooks: LiveHooks, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const last = this.#next.events[0]?.sequence;
      try {
        const follow = { signal, onLost: (why: TrunklineError) => this.#lose(why.message) };
        const messages = client.followEvents(last === undefined ? follow : { ...follow, lastEventId: last });
        for await (const message of messages) {
          const wasLost = this.#next.connection.kind !== "live";
          if (wasLost) this.#change({ connection: { kind: "live" } });
          switch (message.kind) {
            case "event":
              noteReported(message.event.at);
              this.#add(message.event);
              hooks.onChange(message.event.event);
              break;
            case "progress":
              this.#change({ progress: new Map(this.#next.progress).set(message.move, message.progress) });
              break;
            case "ready":
              if (wasLost) hooks.onChange(undefined);
              break;
            case "reset":
              hooks.onChange(undefined);
          }
        }
      } catch (error) {
        if (error instanceof TrunklineError && error.code.startsWith("auth.")) {
          hooks.onRefused();
          return;
        }
        this.#lose(messageOf(error));
        await rest(signal);
      }
    }
  }

  #lose(why: string): void {
    const { connection } = this.#next;
    const since = connection.kind === "lost" ? connection.since : Date.now();
    this.#change({ connection: { kind: "lost", since, why } });
  }

  #add(event: LoggedEvent): void {
    const events = [event, ...this.#next.events].slice(0, limits.eventsInMemory);
    if (event.event.kind !== "move-reported") {
      this.#change({ events });
      return;
    }
    const progress = new Map(this.#next.progress);
    progress.delete(event.event.move);
    this.#change({ events, progress });
  }

  #change(part: Partial<LiveState>): void {
    this.#next = { ...this.#next, ...part };
    if (this.#timer !== undefined) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#state = this.#next;
      for (const listener of this.#listeners) listener();
    }, limits.liveUpdateMs);
  }
}

async function rest(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return;
  await new Promise<void>((resolve) => {
    const timer = setTimeout(resolve, limits.streamRetryMs);
    signal.addEventListener("abort", () => {
      clearTimeout(timer);
      resolve();
    });
  });
}
