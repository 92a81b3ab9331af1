/** Runs a periodic task for each host that answers, with limited parallelism. */
import type { HostName, HostObservation, Snapshot } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";

export interface HostRoundsOptions {
  readonly clock: Clock;
  readonly everyMs: number;
  readonly atOnce: number;
  /** After a rejection, the task runs again in the next round. */
  readonly ask: (host: HostObservation, signal: AbortSignal) => Promise<void>;
}

export class HostRounds {
  readonly #options: HostRoundsOptions;
  readonly #askedMs = new Map<HostName, number>();
  #asking = 0;

  constructor(options: HostRoundsOptions) {
    this.#options = options;
  }

  observe({ hosts }: Snapshot, signal: AbortSignal): void {
    const { clock, everyMs, atOnce } = this.#options;
    const nowMs = clock.nowMs();
    for (const host of hosts) {
      if (this.#asking >= atOnce) return;
      if (host.reach.kind !== "up" || nowMs - (this.#askedMs.get(host.name) ?? -Infinity) < everyMs) continue;
      this.#askedMs.set(host.name, nowMs);
      void this.#ask(host, signal);
    }
  }

  /** Runs the task for this host at the first `observe` after this time. */
  repeatFor(host: HostName, afterMs = 0): void {
    const { clock, everyMs } = this.#options;
    if (afterMs === 0) this.#askedMs.delete(host);
    else this.#askedMs.set(host, clock.nowMs() + afterMs - everyMs);
  }

  async #ask(host: HostObservation, signal: AbortSignal): Promise<void> {
    this.#asking += 1;
    try {
      await this.#options.ask(host, signal);
    } catch {
      this.#askedMs.delete(host.name);
    } finally {
      this.#asking -= 1;
    }
  }
}
