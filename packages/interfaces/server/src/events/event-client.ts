/**
 * One client of the event stream. The client first gets missed events from the store, then new events as they happen.
 * The change to new events takes place in one turn of the event loop, when the client has all stored events and the hub
 * has announced no newer event. Therefore no event is lost or sent twice.
 * The backlog of a live client is limited. Above the limit, the connection ends, and the client resumes after the last
 * event that it received.
 */
import { Readable } from "node:stream";
import type { LoggedEvent } from "@trunkline/model";
import type { EventLog } from "@trunkline/ports";
import { httpLimits } from "../limits.ts";
import { eventFrame, readyFrame, resetFrame } from "./frames.ts";
import type { Caller } from "../auth/credentials.ts";

export class EventClient {
  readonly stream: Readable;
  readonly caller: Caller;
  readonly #log: EventLog;
  readonly #newestReceived: () => number;
  #cursor: number;
  #isLive = false;
  #isOver = false;
  #onRoom: (() => void) | undefined;

  constructor(log: EventLog, caller: Caller, newestReceived: () => number, onGone: () => void) {
    this.#log = log;
    this.caller = caller;
    this.#newestReceived = newestReceived;
    this.#cursor = 0;
    this.stream = new Readable({
      read: () => this.#onRoom?.(),
      destroy: (error, done) => {
        this.#isOver = true;
        onGone();
        this.#onRoom?.();
        done(error);
      },
    });
  }

  /** @param after last event that the client received. If undefined, the client gets only new events. */
  async begin(after: number | undefined): Promise<void> {
    const { oldest, newest } = await this.#log.range();
    if (this.#isOver) return;
    const isKept = after === undefined || (after >= oldest - 1 && after <= newest);
    this.#cursor = isKept && after !== undefined ? after : newest;
    this.stream.push(isKept ? readyFrame(this.#cursor) : resetFrame(this.#cursor));
    while (!this.#isOver && !this.#isLive) await this.#replay();
  }

  offer(event: LoggedEvent, frame: Buffer): void {
    if (!this.#isLive || event.sequence <= this.#cursor || !this.#hasRoom()) return;
    this.#cursor = event.sequence;
    this.stream.push(frame);
  }

  /** Sends a message that slow clients may miss. */
  offerTransient(frame: Buffer): void {
    if (this.#isLive && !this.#isOver && this.stream.readableLength < this.stream.readableHighWaterMark)
      this.stream.push(frame);
  }

  heartbeat(frame: Buffer): void {
    if (this.#hasRoom()) this.stream.push(frame);
  }

  end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.stream.push(null);
    this.#onRoom?.();
  }

  async #replay(): Promise<void> {
    const batch = await this.#log.since(this.#cursor, httpLimits.eventBatch);
    if (this.#isOver) return;
    const first = batch[0];
    if (first === undefined) {
      this.#isLive = this.#newestReceived() <= this.#cursor;
      return;
    }
    // Old events may have been removed while a slow client was reading.
    if (first.sequence > this.#cursor + 1) {
      const { oldest, newest } = await this.#log.range();
      if (this.#isOver) return;
      if (oldest > this.#cursor + 1) {
        this.#cursor = newest;
        this.stream.push(resetFrame(newest));
        return;
      }
    }
    for (const event of batch) {
      if (this.#isOver) return;
      this.#cursor = event.sequence;
      this.stream.push(eventFrame(event));
    }
    await this.#room();
  }

  #hasRoom(): boolean {
    if (this.#isOver) return false;
    if (this.stream.readableLength <= httpLimits.eventClientBytes) return true;
    this.stream.destroy();
    return false;
  }

  async #room(): Promise<void> {
    if (this.#isOver || this.stream.readableLength < this.stream.readableHighWaterMark) return;
    await new Promise<void>((resolve) => {
      this.#onRoom = () => {
        this.#onRoom = undefined;
        resolve();
      };
    });
  }
}
