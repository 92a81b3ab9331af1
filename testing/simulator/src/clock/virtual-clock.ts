/**
 * Virtual time: `run` lets all pending code run, then jumps to the next timer.
 *
 * INVARIANTS
 * - Timers fire in order of time, and equal ones in the order in which they were set. So the same calls give the same
 *   order on any machine.
 * - Between two timers, every promise that can settle has settled. This does not include real input and output: tests
 *   that use it pass a `turn` that waits for it.
 */
import { assert } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import { limits } from "../limits.ts";
import type { Timers } from "./timers.ts";

export const defaultEpoch = "2026-01-01T00:00:00.000Z";

export interface VirtualClockOptions {
  readonly epoch?: string;
  /** Waits until all pending promise callbacks have run. Default: one turn of the event loop. */
  readonly turn?: () => Promise<void>;
}

interface Timer {
  readonly atMs: number;
  readonly order: number;
  run: (() => void) | undefined;
}

export class VirtualClock implements Clock, Timers {
  #epochMs: number;
  readonly #turn: () => Promise<void>;
  readonly #heap: Timer[] = [];
  #nowMs = 0;
  #order = 0;
  #stamp = { ms: -1, text: "" };
  /** One error for each duration. Nearly every deadline expires unnoticed, and a stack trace takes long to record. */
  readonly #timeouts = new Map<number, Error>();

  constructor({ epoch = defaultEpoch, turn = eventLoopTurns() }: VirtualClockOptions = {}) {
    this.#epochMs = Date.parse(epoch);
    this.#turn = turn;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  timestamp(): string {
    const ms = Math.floor(this.#nowMs);
    if (ms !== this.#stamp.ms) this.#stamp = { ms, text: new Date(this.#epochMs + ms).toISOString() };
    return this.#stamp.text;
  }

  /** Moves the time of day forward, as after a suspend. Timers and `nowMs` do not notice it. */
  skip(ms: number): void {
    this.#epochMs += ms;
    this.#stamp = { ms: -1, text: "" };
  }

  async sleep(ms: number, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    await new Promise<void>((resolve, reject) => {
      const onAbort = (): void => {
        cancel();
        reject(signal.reason as Error);
      };
      const cancel = this.after(ms, () => {
        signal.removeEventListener("abort", onAbort);
        resolve();
      });
      signal.addEventListener("abort", onAbort, { once: true });
    });
  }

  deadline(ms: number): AbortSignal {
    const controller = new AbortController();
    this.after(ms, () => {
      const error = this.#timeouts.get(ms) ?? timeoutError(ms);
      if (Number.isInteger(ms)) this.#timeouts.set(ms, error);
      controller.abort(error);
    });
    return controller.signal;
  }

  after(ms: number, run: () => void): () => void {
    assert(this.#heap.length < limits.timers, "a bounded number of timers waits");
    this.#order += 1;
    const timer: Timer = { atMs: this.#nowMs + Math.max(0, ms), order: this.#order, run };
    push(this.#heap, timer);
    return () => {
      timer.run = undefined;
    };
  }

  /** Lets time pass until `work` has settled. @throws if no timer is left that could settle it. */
  async run<T>(work: Promise<T>): Promise<T> {
    let isOver = false;
    const onEnd = (): void => {
      isOver = true;
    };
    work.then(onEnd, onEnd);
    await this.#advance(
      () => isOver,
      () => {
        throw new Error(`the work cannot end: no timer is left after ${this.#nowMs} ms`);
      },
    );
    return await work;
  }

  async pass(ms: number): Promise<void> {
    const untilMs = this.#nowMs + ms;
    await this.#advance(
      () => {
        const next = this.#next();
        return next === undefined || next.atMs > untilMs;
      },
      () => undefined,
    );
    this.#nowMs = untilMs;
  }

  async #advance(isOver: () => boolean, whenIdle: () => void): Promise<void> {
    for (let steps = 0; ; steps += 1) {
      assert(steps < limits.clockSteps, "a run of virtual time ends");
      await this.#turn();
      if (isOver()) return;
      const timer = this.#next();
      if (timer === undefined) {
        whenIdle();
        return;
      }
      pop(this.#heap);
      this.#nowMs = timer.atMs;
      timer.run?.();
    }
  }

  #next(): Timer | undefined {
    let first = this.#heap[0];
    while (first !== undefined && first.run === undefined) {
      pop(this.#heap);
      first = this.#heap[0];
    }
    return first;
  }
}

/**
 * Turns of the event loop. Several are scheduled together, because Node.js then checks for input and output only once,
 * and still settles promises after each. This saves an eighth of the time of a run.
 */
function eventLoopTurns(): () => Promise<void> {
  let left = 0;
  let waiting: (() => void) | undefined;
  const pass = (): void => {
    left -= 1;
    const resolve = waiting;
    waiting = undefined;
    resolve?.();
  };
  return async () => {
    await new Promise<void>((resolve) => {
      waiting = resolve;
      if (left > 0) return;
      left = limits.turnsAtOnce;
      for (let turn = 0; turn < left; turn += 1) setImmediate(pass);
    });
  };
}

/**
 * The error has the same name as that of `AbortSignal.timeout`, so that callers can handle both clocks in the same way.
 */
const timeoutError = (ms: number): Error =>
  Object.assign(new Error(`the time limit of ${ms} ms has expired`), { name: "TimeoutError" });

const isBefore = (left: Timer, right: Timer): boolean =>
  left.atMs < right.atMs || (left.atMs === right.atMs && left.order < right.order);

function push(heap: Timer[], timer: Timer): void {
  let at = heap.length;
  heap.push(timer);
  while (at > 0) {
    const above = (at - 1) >> 1;
    const parent = heap[above];
    if (parent === undefined || !isBefore(timer, parent)) break;
    heap[at] = parent;
    at = above;
  }
  heap[at] = timer;
}

function pop(heap: Timer[]): void {
  const last = heap.pop();
  if (last === undefined || heap.length === 0) return;
  let at = 0;
  for (;;) {
    const left = heap[at * 2 + 1];
    const right = heap[at * 2 + 2];
    if (left === undefined) break;
    const isRight = right !== undefined && isBefore(right, left);
    const child = isRight ? right : left;
    if (!isBefore(child, last)) break;
    heap[at] = child;
    at = at * 2 + (isRight ? 2 : 1);
  }
  heap[at] = last;
}
