/**
 * Limits how many tasks start in one turn of the event loop. The others start in later turns, in request order.
 *
 * Without this limit, replies from thousands of hosts could be processed in one turn and delay all other work.
 */
export class EventLoopShare {
  readonly #perTurn: number;
  readonly #waiting = new Set<() => void>();
  #left: number;

  constructor(perTurn: number) {
    this.#perTurn = perTurn;
    this.#left = perTurn;
  }

  async begin(): Promise<void> {
    if (this.#left === this.#perTurn) setImmediate(() => this.#nextTurn());
    if (this.#left > 0) {
      this.#left -= 1;
      return;
    }
    await new Promise<void>((resolve) => {
      this.#waiting.add(resolve);
    });
  }

  #nextTurn(): void {
    this.#left = this.#perTurn;
    if (this.#waiting.size === 0) return;
    for (const resolve of this.#waiting) {
      if (this.#left === 0) break;
      this.#left -= 1;
      this.#waiting.delete(resolve);
      resolve();
    }
    setImmediate(() => this.#nextTurn());
  }
}
