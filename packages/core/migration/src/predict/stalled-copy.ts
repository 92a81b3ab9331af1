/**
 * Detects a copy without progress: the connection to the target is cut, or QEMU hangs there. Nothing else would end
 * it: the target's kernel acknowledges packets even if the program does not read, and the sender waits as long as
 * that (RFC 9293, 3.8.6.1). The guest runs on the source in the meantime, so the connection has time to recover.
 */
import { limits } from "../limits.ts";

export interface CopyAdvance {
  readonly elapsedMs: number;
  /** Memory and disks. */
  readonly sentBytes: number;
}

export class StallWatch {
  #last: CopyAdvance | undefined;

  observe(now: CopyAdvance): boolean {
    if (this.#last === undefined || now.sentBytes !== this.#last.sentBytes) this.#last = now;
    return now.elapsedMs - this.#last.elapsedMs > limits.stalledMs;
  }
}
