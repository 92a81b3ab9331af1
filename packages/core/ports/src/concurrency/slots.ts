/**
 * Limits the number of concurrent tasks. Other tasks wait in a queue. The function returned by `take` releases the slot
 * and can be called repeatedly. `takeBack` releases slots that are held too long, but their tasks continue.
 */
export class Slots {
  readonly #waiting = new Set<() => void>();
  /** Start time of each held slot, the oldest first. */
  readonly #held = new Map<object, number>();
  #free: number;

  constructor(count: number) {
    this.#free = count;
  }

  async take(nowMs: () => number, signal: AbortSignal): Promise<() => void> {
    signal.throwIfAborted();
    if (this.#free > 0) this.#free -= 1;
    else await this.#turn(signal);
    const place = {};
    this.#held.set(place, nowMs());
    return () => this.#giveBack(place);
  }

  takeBack(beforeMs: number): void {
    for (const [place, sinceMs] of this.#held) {
      if (sinceMs >= beforeMs) return;
      this.#giveBack(place);
    }
  }

  async #turn(signal: AbortSignal): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      const onTurn = (): void => {
        signal.removeEventListener("abort", onAbort);
        resolve();
      };
      const onAbort = (): void => {
        this.#waiting.delete(onTurn);
        reject(signal.reason instanceof Error ? signal.reason : new Error("it was given up"));
      };
      this.#waiting.add(onTurn);
      signal.addEventListener("abort", onAbort, { once: true });
    });
  }

  #giveBack(place: object): void {
    if (!this.#held.delete(place)) return;
    const [next] = this.#waiting;
    if (next === undefined) {
      this.#free += 1;
      return;
    }
    this.#waiting.delete(next);
    next();
  }
}
