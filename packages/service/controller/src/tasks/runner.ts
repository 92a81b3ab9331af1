/**
 * Runs the steps of long-running work: observe and decide, store, act. Batches, bulk tasks, evacuations, standby,
 * updates and storage drains supply only their decision and their actions.
 *
 * INVARIANTS
 * - A new state is stored before its actions run.
 * - A decision is dropped if its state has changed meanwhile, such as by a cancellation. The step then repeats.
 * - Steps of the same key never run in parallel.
 */
import { messageOf } from "@trunkline/model";
import type { Clock, ServiceLog } from "@trunkline/ports";
import { Reconciler } from "../concurrency/reconciler.ts";
import type { AfterStep } from "../concurrency/reconciler.ts";

export interface Decision<State> {
  /** Is stored if it differs from the state that was decided on. */
  readonly next: State;
  /** Runs after `next` is stored. */
  readonly act: () => AfterStep | Promise<AfterStep>;
}

export interface TaskSteps<Key, State> {
  readonly clock: Clock;
  readonly log: ServiceLog;
  /** Names the work in the log, such as "the batch 17". */
  readonly subject: (key: Key) => string;
  /** Delay after a step has thrown. Absent: the next `wake` retries. */
  readonly retryMs?: number;
  /** Returns the stored state, as the same object until it changes. undefined: no step is due. */
  readonly current: (key: Key) => State | undefined;
  readonly decide: (state: State, signal: AbortSignal) => Promise<Decision<State>>;
  /** Stores the state with its task, and makes it the current one. */
  readonly save: (state: State) => Promise<void>;
}

export class TaskRunner<Key, State> {
  readonly #steps: TaskSteps<Key, State>;
  readonly #loop: Reconciler<Key>;
  #lastChange: Promise<unknown> = Promise.resolve();

  constructor(steps: TaskSteps<Key, State>) {
    const { clock, log, subject, retryMs } = steps;
    this.#steps = steps;
    this.#loop = new Reconciler({
      clock,
      step: async (key, signal) => await this.#step(key, signal),
      onFailure: (key, error) => {
        log.warn(`could not continue ${subject(key)}: ${messageOf(error)}`);
        return retryMs === undefined ? "rest" : { waitMs: retryMs };
      },
    });
  }

  /** Requests a step, because something that the decision depends on has changed. */
  wake(key: Key): void {
    void this.#loop.reconcile(key);
  }

  /** Like `wake`, but resolves when no step is due. Never rejects. */
  async settle(key: Key): Promise<void> {
    await this.#loop.reconcile(key);
  }

  /** Runs a change of the state, such as a cancellation, while no step stores its decision. */
  async change<Result>(change: () => Promise<Result>): Promise<Result> {
    const turn = this.#lastChange.then(change);
    this.#lastChange = turn.catch(() => undefined);
    return await turn;
  }

  /** Stores `next` unless the current state is no longer `before`. @returns false if the decision is outdated. */
  async replace(key: Key, before: State, next: State): Promise<boolean> {
    const { current, save } = this.#steps;
    return await this.change(async () => {
      if (current(key) !== before) return false;
      if (next !== before && JSON.stringify(next) !== JSON.stringify(before)) await save(next);
      return true;
    });
  }

  /** Resolves when the running steps have ended. The next controller continues from the stored states. */
  async stop(): Promise<void> {
    await this.#loop.stop();
  }

  async #step(key: Key, signal: AbortSignal): Promise<AfterStep> {
    const before = this.#steps.current(key);
    if (before === undefined) return "rest";
    const { next, act } = await this.#steps.decide(before, signal);
    return (await this.replace(key, before, next)) ? await act() : "again";
  }
}
