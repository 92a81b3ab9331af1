/**
 * Adds refused read requests to the audit log. Repeated refusals are logged once a minute for each operation, so that
 * they cannot fill the disk.
 */
import type { Operation, OperationId } from "@trunkline/api";
import type { Clock } from "@trunkline/ports";
import { httpLimits } from "./limits.ts";

export interface RefusedRead {
  readonly id: OperationId;
  readonly operation: Operation;
  readonly status: number;
  readonly by: string;
  readonly isUnknown: boolean;
}

export class RefusedReads {
  readonly #clock: Clock;
  readonly #seenMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  isNew({ id, operation, status, by, isUnknown }: RefusedRead): boolean {
    if (operation.acts !== "no" || (status !== 401 && status !== 403)) return false;
    // Browsers send this request to find out whether the user is logged in, so its refusal is normal.
    if (id === "accounts.me" && isUnknown) return false;
    const nowMs = this.#clock.nowMs();
    const key = `${status} ${id} ${by}`;
    const seenMs = this.#seenMs.get(key);
    if (seenMs !== undefined && nowMs - seenMs < httpLimits.refusedAgainMs) return false;
    if (this.#seenMs.size >= httpLimits.refusedReads) this.#seenMs.clear();
    this.#seenMs.set(key, nowMs);
    return true;
  }
}
