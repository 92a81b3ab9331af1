/**
 * Writes events of hosts and VMs to the event log in batches, because thousands of hosts can answer within a second.
 */
import { messageOf } from "@trunkline/model";
import type { ClusterEvent } from "@trunkline/model";
import type { Clock, EventLog, ServiceLog } from "@trunkline/ports";
import { Signal } from "../concurrency/signal.ts";

const limits = {
  newsPauseMs: 50,
} as const;

export interface ClusterNewsOptions {
  readonly clock: Clock;
  readonly events: EventLog | undefined;
  readonly log: ServiceLog;
}

interface Batch {
  readonly events: ClusterEvent[];
  readonly told: Promise<void>;
}

export class ClusterNews {
  /** Events that were written, or could not be written. */
  readonly told = new Signal<readonly ClusterEvent[]>();
  readonly #options: ClusterNewsOptions;
  #open: Batch | undefined;
  #last: Promise<void> = Promise.resolve();
  #writtenMs = -Infinity;
  readonly #over = new AbortController();

  constructor(options: ClusterNewsOptions) {
    this.#options = options;
  }

  /** Resolves after the events were written, or the write has failed, and after `told`. */
  async add(events: readonly ClusterEvent[]): Promise<void> {
    this.#open ??= this.#begin();
    this.#open.events.push(...events);
    await this.#open.told;
  }

  async end(): Promise<void> {
    this.#over.abort();
    await this.#last;
  }

  #begin(): Batch {
    const events: ClusterEvent[] = [];
    const told = this.#last.then(async () => await this.#write(events));
    this.#last = told;
    return { events, told };
  }

  async #write(gathered: ClusterEvent[]): Promise<void> {
    const { clock, events, log } = this.#options;
    const restMs = this.#writtenMs + limits.newsPauseMs - clock.nowMs();
    if (restMs > 0) await clock.sleep(restMs, this.#over.signal).catch(() => undefined);
    this.#open = undefined;
    try {
      await events?.appendAll(gathered);
    } catch (error) {
      log.warn(`could not store events: ${messageOf(error)}`);
    }
    this.#writtenMs = clock.nowMs();
    this.told.emit(gathered);
  }
}
