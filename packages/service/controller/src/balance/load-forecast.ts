/** Reads the stored loads of yesterday and last week, and adds the expected rise of each VM to a snapshot. */
import type { PastLoad, Snapshot, VmId } from "@trunkline/model";
import type { LoadHistory } from "@trunkline/ports";
import { withExpectedLoads } from "@trunkline/scheduler";
import type { ExpectedLoads } from "@trunkline/scheduler";

/** Interval between reads of the stored loads, which are averages of 15 minutes. */
const readIntervalMs = 900_000;

export class LoadForecast {
  readonly #stored: LoadHistory;
  readonly #onFailure: (error: unknown) => void;
  #readAtMs = 0;
  #past: ReadonlyMap<VmId, PastLoad> = new Map();

  constructor(stored: LoadHistory, onFailure: (error: unknown) => void) {
    this.#stored = stored;
    this.#onFailure = onFailure;
  }

  /** @param aheadMs 0: no forecast. */
  async expected(snapshot: Snapshot, aheadMs: number): Promise<ExpectedLoads> {
    if (aheadMs === 0) return { snapshot, rising: new Set() };
    const nowMs = Date.parse(snapshot.takenAt);
    if (nowMs - this.#readAtMs >= readIntervalMs) {
      this.#readAtMs = nowMs;
      try {
        this.#past = await this.#stored.lastTime(nowMs, aheadMs);
      } catch (error) {
        this.#past = new Map();
        this.#onFailure(error);
      }
    }
    return withExpectedLoads(snapshot, this.#past);
  }
}
