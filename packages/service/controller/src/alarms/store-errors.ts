/** Notices each error of the store in real work, also if the caller only logs the error and tries again. */
import { TrunklineError } from "@trunkline/model";
import { storeWith } from "@trunkline/ports";
import type { Clock, Store } from "@trunkline/ports";
import { Signal } from "../concurrency/signal.ts";
import type { StoreProblem } from "./find-alarms.ts";

const limits = {
  /** Time after the last error in which the problem lasts. Exceeds the default hold time, so that the alarm is sent. */
  errorMs: 90_000,
} as const;

export class StoreErrors {
  /** Emits when a problem begins. */
  readonly began = new Signal<void>();
  readonly #clock: Clock;
  readonly #machine: string;
  #last: { readonly problem: StoreProblem; readonly untilMs: number } | undefined;

  constructor(clock: Clock, machine: string) {
    this.#clock = clock;
    this.#machine = machine;
  }

  get problem(): StoreProblem | undefined {
    return this.#last !== undefined && this.#clock.nowMs() < this.#last.untilMs ? this.#last.problem : undefined;
  }

  /** Returns the same store, whose errors are noticed. A failed backup is no error of the store. */
  watched(store: Store): Store {
    const watched = Object.entries(storeWith(store, {})).flatMap(([name, part]: [string, unknown]) =>
      typeof part === "object" && part !== null ? [[name, this.#watchedPart(part)]] : [],
    );
    return storeWith(store, Object.fromEntries(watched) as Partial<Store>);
  }

  #watchedPart(part: object): object {
    return new Proxy(part, {
      get: (_, name) => {
        const member: unknown = Reflect.get(part, name);
        if (typeof member !== "function") return member;
        return (...words: unknown[]): unknown => {
          const result: unknown = Reflect.apply(member, part, words);
          if (result instanceof Promise) result.catch((error: unknown) => this.#note(error));
          return result;
        };
      },
    });
  }

  #note(error: unknown): void {
    const fault = faultOf(error);
    if (fault === undefined || this.#last?.untilMs === Infinity) return;
    const before = this.problem;
    this.#last = {
      problem: { machine: this.#machine, why: fault.why, since: before?.since ?? this.#clock.timestamp() },
      // Damage stays, even if no work needs the damaged record for a while.
      untilMs: fault.isDamage ? Infinity : this.#clock.nowMs() + limits.errorMs,
    };
    if (before === undefined) this.began.emit();
  }
}

/** Returns undefined for a refused request, such as an unknown ID. */
function faultOf(error: unknown): { readonly why: string; readonly isDamage: boolean } | undefined {
  // The database does not check the JSON text of records. The error would quote the text, which may contain a secret.
  if (error instanceof SyntaxError) return damage("a record is unreadable");
  if (!(error instanceof TrunklineError) || error.code !== "store.failed") return undefined;
  return error.details["isDamaged"] === true ? damage(error.message) : { why: error.message, isDamage: false };
}

const damage = (what: string) => ({
  why: `the store is damaged (${what}). Stop the controller, and restore a backup with: trunkline store restore FILE`,
  isDamage: true,
});
