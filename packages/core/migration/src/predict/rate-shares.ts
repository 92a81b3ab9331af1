/**
 * Models how QEMU keeps a rate limit: in each tenth of a second, it sends the allowed amount as fast as the link
 * takes it, and then waits for the next tenth (migration_rate_limit, migration/migration.c).
 */
export class RateShares {
  readonly #bytes: number;
  readonly #linkBytesPerMs: number;
  /**
   * Used part of the current interval. Undefined before the first round: the exact size of the memory is not known,
   * so this round can end within an interval.
   */
  #used: number | undefined;

  constructor(bytesPerMs: number, linkBytesPerMs: number) {
    this.#bytes = bytesPerMs * shareMs;
    this.#linkBytesPerMs = Math.max(linkBytesPerMs, bytesPerMs);
  }

  /**
   * Sends dirty memory until `restBytes` or less are left. QEMU checks this only at the end of an interval. Sends
   * everything if it fits into one interval.
   */
  send(dirtyBytes: number, restBytes: number): Sent {
    if (this.#used === undefined) {
      this.#used = 0;
      const bytes = dirtyBytes - Math.max(restBytes - this.#bytes / 2, 0);
      return { bytes, ms: (bytes / this.#bytes) * shareMs };
    }
    const begunMs = this.#used / this.#linkBytesPerMs;
    const shares = Math.max(1, Math.ceil((dirtyBytes - restBytes + this.#used) / this.#bytes));
    const room = shares * this.#bytes - this.#used;
    const isAll = room > dirtyBytes;
    this.#used = isAll ? this.#bytes - (room - dirtyBytes) : 0;
    const endedMs = isAll ? (shares - 1) * shareMs + this.#used / this.#linkBytesPerMs : shares * shareMs;
    return { bytes: isAll ? dirtyBytes : room, ms: endedMs - begunMs };
  }
}

interface Sent {
  readonly bytes: number;
  readonly ms: number;
}

/** QEMU's XFER_LIMIT_RATIO. */
export const shareMs = 100;
