/**
 * Stores the event log. Sequence numbers have no gaps and are never reused, because writes are sequential and the
 * newest event is never removed. Listeners receive events in order, after they are on disk.
 */
import type { ClusterEvent, LoggedEvent } from "@trunkline/model";
import { TrunklineError } from "@trunkline/model";
import type { EventLog } from "@trunkline/ports";
import { sql } from "kysely";
import { all, first, run } from "./access.ts";
import type { Access, Steps } from "./access.ts";
import { sqlOf } from "./tables.ts";
import { storeLimits } from "../limits.ts";

const limits = {
  prunedEvents: 32,
  eventsAtOnce: 250,
} as const;

type Listener = (event: LoggedEvent) => void;

export type Log = (event: ClusterEvent, at: string) => Steps<LoggedEvent>;

export class SqlEventLog implements EventLog {
  readonly #access: Access;
  readonly #keptEvents: number;
  readonly #listeners = new Set<Listener>();
  readonly #undelivered: LoggedEvent[] = [];
  #isDelivering = false;

  constructor(access: Access, keptEvents: number) {
    this.#access = access;
    this.#keptEvents = keptEvents;
  }

  async append(event: ClusterEvent): Promise<LoggedEvent> {
    const at = this.#access.clock.timestamp();
    return await this.write((log) => log(event, at));
  }

  async appendAll(events: readonly ClusterEvent[]): Promise<void> {
    const at = this.#access.clock.timestamp();
    for (let from = 0; from < events.length; from += limits.eventsAtOnce) {
      const logged: LoggedEvent[] = [];
      const some = events.slice(from, from + limits.eventsAtOnce);
      await this.#access.write(
        () => this.#insertAll(some, at, logged),
        () => {
          this.deliver(logged);
        },
      );
    }
  }

  async write<Result>(work: (log: Log) => Steps<Result>): Promise<Result> {
    let logged: LoggedEvent[] = [];
    const begin = (): Steps<Result> => {
      logged = [];
      return work((event, at) => this.#insert(event, at, logged));
    };
    return await this.#access.write(begin, () => {
      this.deliver(logged);
    });
  }

  async since(sequence: number, limit: number): Promise<readonly LoggedEvent[]> {
    const rows = await this.#access.all(
      sqlOf
        .selectFrom("event")
        .selectAll()
        .where("sequence", ">", sequence)
        .orderBy("sequence")
        .limit(Math.min(limit, storeLimits.eventRows)),
    );
    return rows.map(({ sequence, at, event }) => ({ sequence, at, event: JSON.parse(event) as ClusterEvent }));
  }

  async range(): Promise<{ readonly oldest: number; readonly newest: number }> {
    const [[oldest], [newest]] = [await this.#access.all(edge("asc")), await this.#access.all(edge("desc"))];
    return { oldest: oldest?.sequence ?? 0, newest: newest?.sequence ?? 0 };
  }

  onAppend(listener: Listener): () => void {
    // A new function each time, so that the same listener can be added twice.
    const own: Listener = (event) => {
      listener(event);
    };
    this.#listeners.add(own);
    return () => {
      this.#listeners.delete(own);
    };
  }

  forgetListeners(): void {
    this.#listeners.clear();
    this.#undelivered.length = 0;
  }

  deliver(events: readonly LoggedEvent[]): void {
    this.#undelivered.push(...events);
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    try {
      for (let event = this.#undelivered.shift(); event !== undefined; event = this.#undelivered.shift())
        for (const listener of this.#listeners) notifyOne(listener, event);
    } finally {
      this.#isDelivering = false;
    }
  }

  *#insert(event: ClusterEvent, at: string, logged: LoggedEvent[]): Steps<LoggedEvent> {
    const sequence = sql<number>`(select coalesce(max(sequence), 0) + 1 from event)`;
    const row = yield* first(
      sqlOf
        .insertInto("event")
        .values({ sequence, at, event: JSON.stringify(event) })
        .returning("sequence"),
    );
    if (row === undefined) throw new TrunklineError("store.failed", "the event got no number");
    yield* this.#prune(row.sequence);
    const one = { sequence: row.sequence, at, event };
    logged.push(one);
    return one;
  }

  *#insertAll(events: readonly ClusterEvent[], at: string, logged: LoggedEvent[]): Steps<void> {
    const [last] = yield* all(edge("desc"));
    const first = (last?.sequence ?? 0) + 1;
    const rows = events.map((event, index) => ({ sequence: first + index, at, event }));
    yield* run(sqlOf.insertInto("event").values(rows.map((row) => ({ ...row, event: JSON.stringify(row.event) }))));
    yield* this.#prune(first + events.length - 1, events.length);
    // Replaces the events of a failed attempt, so that none is delivered twice.
    logged.splice(0, logged.length, ...rows);
  }

  /** Removes only a few old events per write, so that no write is slow after the limit was reduced. */
  *#prune(newest: number, written = 1): Steps<void> {
    const last = newest - this.#keptEvents;
    if (last < 1) return;
    const [oldest] = yield* all(edge("asc"));
    if (oldest === undefined || oldest.sequence > last) return;
    const end = Math.min(last, oldest.sequence + written * limits.prunedEvents - 1);
    yield* run(sqlOf.deleteFrom("event").where("sequence", "<=", end));
  }
}

const edge = (direction: "asc" | "desc") =>
  sqlOf.selectFrom("event").select("sequence").orderBy("sequence", direction).limit(1);

/**
 * Reports errors of a listener as warnings, because the event is already stored and other listeners must receive it.
 */
function notifyOne(listener: Listener, event: LoggedEvent): void {
  try {
    listener(event);
  } catch (error) {
    process.emitWarning(error instanceof Error ? error : String(error));
  }
}
