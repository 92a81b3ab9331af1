/**
 * Detects a copy that never ends, because the guest dirties memory as fast as it is sent and is not throttled enough.
 * QEMU would continue forever. Xen limits its pre-copy to three times the memory (DEF_MAX_FACTOR in xc_domain_save.c)
 * and then pauses the guest. Trunkline cancels the copy, at a higher limit: copies have ended after more than four
 * times their memory.
 */
import { limits } from "../limits.ts";

interface CopyProgress {
  readonly elapsedMs: number;
  readonly memorySentBytes: number;
  readonly throttle?: number | undefined;
}

/** Watches running copies and predicted ones. The count starts again with each step of the throttle, which ends at 99 %. */
export class EndlessWatch {
  #step = { throttle: 0, sentBytes: 0 };

  /** @param firstRoundBytes memory that is not empty; undefined during the first round. */
  observe({ elapsedMs, memorySentBytes, throttle = 0 }: CopyProgress, firstRoundBytes: number | undefined): boolean {
    if (throttle > this.#step.throttle) this.#step = { throttle, sentBytes: memorySentBytes };
    return (
      firstRoundBytes !== undefined &&
      elapsedMs > limits.endlessMs &&
      memorySentBytes - this.#step.sentBytes > firstRoundBytes * limits.endlessCopies
    );
  }
}
