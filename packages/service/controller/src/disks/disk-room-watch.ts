import { sizeText } from "@trunkline/model";
import type { DiskPlace, HostName, MoveFailure } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { roomAt } from "../facts/disks/place-room.ts";

const limits = {
  pollMs: 5_000,
  /** Ceph updates its figures only every few seconds, and its tools start slowly. */
  cephPollMs: 15_000,
  /** Part of the reserve that other VMs may use up before the copy is cancelled. */
  reserveRatio: 0.5,
} as const;

/** Ends a disk move or migration before a storage pool is full, because the other VMs of the pool would stop. */
export class DiskRoomWatch {
  readonly #world: World;
  readonly #host: HostName;
  readonly #places: readonly DiskPlace[];
  readonly #pollMs: number;
  #polledMs = -Infinity;

  constructor(world: World, host: HostName, places: readonly DiskPlace[]) {
    this.#world = world;
    this.#host = host;
    // A device or thick volume has all its room from the start.
    this.#places = places.filter(({ kind, thinPool }) => kind !== "block" || thinPool !== undefined);
    this.#pollMs = places.some(({ ceph }) => ceph !== undefined) ? limits.cephPollMs : limits.pollMs;
  }

  /** Queries the host every few seconds. Returns undefined if it does not answer. */
  async observe(signal: AbortSignal): Promise<MoveFailure | undefined> {
    const nowMs = this.#world.clock.nowMs();
    if (nowMs - this.#polledMs < this.#pollMs) return undefined;
    this.#polledMs = nowMs;
    for (const place of this.#places) {
      const read = await tryRead(roomAt(this.#world, this.#host, place, signal));
      const room = read.known ? read.value : undefined;
      if (room === undefined || room.freeBytes >= room.reservedBytes * limits.reserveRatio) continue;
      return {
        code: "move.failed",
        message: `the storage pool ${room.pool} on ${this.#host} has only ${sizeText(room.freeBytes)} left, which its other disks need. The VM still uses its old disk`,
      };
    }
    return undefined;
  }

  /** Resolves when a pool is nearly full, or with undefined after an abort. */
  async untilFull(signal: AbortSignal): Promise<MoveFailure | undefined> {
    while (this.#places.length > 0) {
      await this.#world.clock.sleep(this.#pollMs, signal).catch(() => undefined);
      if (signal.aborted) break;
      const failure = await this.observe(signal);
      if (failure !== undefined) return failure;
    }
    return undefined;
  }
}
