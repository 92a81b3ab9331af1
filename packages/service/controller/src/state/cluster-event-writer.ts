/**
 * Writes events of hosts and VMs to the event log in batches, because thousands of hosts can answer within a second.
 */
import { messageOf } from "@trunkline/model";
import type { ClusterEvent } from "@trunkline/model";
import type { Clock, EventLog, ServiceLog } from "@trunkline/ports";
import { Signal } from "../concurrency/signal.ts";

const limits = {
  /** Minimum time between two writes. Events in between are written together. */
  eventBatchPauseMs: 50,
} as const;

export interface ClusterEventWriterOptions {
  readonly clock: Clock;
  readonly events: EventLog | undefined;
  readonly log: ServiceLog;
}

interface Batch {
  readonly events: ClusterEvent[];
  readonly written: Promise<void>;
}

export class ClusterEventWriter {
  /** Events that were written, or could not be written. */
  readonly written = new Signal<readonly ClusterEvent[]>();
  readonly #options: ClusterEventWriterOptions;
  #open: Batch | undefined;
  #last: Promise<void> = Promise.resolve();
  #writtenMs = -Infinity;
  readonly #abortController = new AbortController();

  constructor(options: ClusterEventWriterOptions) {
    this.#options = options;
  }

  /** Resolves after the events were written, or the write has failed, and after `written`. */
  async add(events: readonly ClusterEvent[]): Promise<void> {
    this.#open ??= this.#begin();
    this.#open.events.push(...events);
    await this.#open.written;
  }

  async end(): Promise<void> {
    this.#abortController.abort();
    await this.#last;
  }

  #begin(): Batch {
    const events: ClusterEvent[] = [];
    const written = this.#last.then(async () => await this.#write(events));
    this.#last = written;
    return { events, written };
  }

  async #write(gathered: ClusterEvent[]): Promise<void> {
    const { clock, events, log } = this.#options;
    const restMs = this.#writtenMs + limits.eventBatchPauseMs - clock.nowMs();
    if (restMs > 0) await clock.sleep(restMs, this.#abortController.signal).catch(() => undefined);
    this.#open = undefined;
    try {
      await events?.appendAll(gathered);
    } catch (error) {
      log.warn(`could not store events: ${messageOf(error)}`);
    }
    this.#writtenMs = clock.nowMs();
    this.written.emit(gathered);
  }
}
