/**
 * A lock of the database server (RFC 7047 sections 4.1.8 to 4.1.10). One connection can hold it, and it ends with the
 * connection. The notification "locked" grants a lock that was requested earlier, and "stolen" revokes it.
 */
import type { OvsdbError } from "../errors.ts";

export interface OvsdbLock {
  readonly name: string;
  isHeld(): boolean;
  /** Rejects when the connection ends, the lock is released, or the caller aborts. */
  waitUntilHeld(signal?: AbortSignal): Promise<void>;
  /** Resolves when another connection steals the lock. Rejects like `waitUntilHeld`. */
  waitUntilLost(signal?: AbortSignal): Promise<void>;
  unlock(): Promise<void>;
}

interface Waiter {
  readonly wanted: boolean;
  readonly settle: (error?: OvsdbError) => void;
}

export class LockState {
  readonly #waiters = new Set<Waiter>();
  #isHeld = false;
  #end: OvsdbError | undefined;

  isHeld(): boolean {
    return this.#isHeld;
  }

  change(isHeld: boolean): void {
    this.#isHeld = isHeld;
    for (const waiter of this.#waiters) if (waiter.wanted === isHeld) waiter.settle();
  }

  end(reason: OvsdbError): void {
    this.#end = reason;
    this.#isHeld = false;
    for (const waiter of this.#waiters) waiter.settle(reason);
  }

  async wait(wanted: boolean, signal: AbortSignal | undefined, aborted: () => OvsdbError): Promise<void> {
    if (this.#end !== undefined) throw this.#end;
    if (signal?.aborted === true) throw aborted();
    if (this.#isHeld === wanted) return;
    await new Promise<void>((resolve, reject) => {
      const onAbort = (): void => waiter.settle(aborted());
      const waiter: Waiter = {
        wanted,
        settle: (error) => {
          this.#waiters.delete(waiter);
          signal?.removeEventListener("abort", onAbort);
          if (error === undefined) resolve();
          else reject(error);
        },
      };
      this.#waiters.add(waiter);
      signal?.addEventListener("abort", onAbort, { once: true });
    });
  }
}
