import { dirname } from "node:path";
import { reservedBytes } from "@trunkline/migration";
import type { DiskMoveRequest, MoveFailure, NetworkBacking } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { usableRoomFor } from "../facts/disks/usable-room.ts";

const limits = {
  pollMs: 5_000,
  /** Ceph updates its figures only every few seconds, and its tools start slowly. */
  cephPollMs: 15_000,
  /** Part of the reserve that other VMs may use up before the copy is cancelled. */
  reserveRatio: 0.5,
} as const;

/** Ends a copy before its storage pool is full, because the other VMs of the pool would stop. */
export class DiskRoomWatch {
  readonly #world: World;
  readonly #request: Pick<DiskMoveRequest, "host" | "plan">;
  #polledMs = -Infinity;
  #reservedBytes: number | undefined;

  constructor(world: World, request: Pick<DiskMoveRequest, "host" | "plan">) {
    this.#world = world;
    this.#request = request;
  }

  /** Queries the host every few seconds. Returns undefined if it does not answer. */
  async observe(signal: AbortSignal): Promise<MoveFailure | undefined> {
    const { host, plan } = this.#request;
    const nowMs = this.#world.clock.nowMs();
    const { kind, ceph } = plan.to;
    const pollMs = ceph === undefined ? limits.pollMs : limits.cephPollMs;
    if (kind === "block" || nowMs - this.#polledMs < pollMs) return undefined;
    this.#polledMs = nowMs;
    if (ceph !== undefined) return await this.#observeCeph(ceph, signal);
    const hypervisor = this.#world.hypervisor(host);
    if (this.#reservedBytes === undefined) {
      const pools = await tryRead((async () => await hypervisor.storagePools?.(signal, "none"))());
      const pool = pools.known ? pools.value?.find(({ name }) => name === plan.to.pool) : undefined;
      if (pool === undefined) return undefined;
      this.#reservedBytes = reservedBytes(pool.capacityBytes) * limits.reserveRatio;
    }
    const room = await tryRead(usableRoomFor(this.#world, host, plan.to.path, signal));
    if (!room.known || room.value === undefined || room.value.availableBytes >= this.#reservedBytes) return undefined;
    return nearlyFull(room.value.pool, room.value.availableBytes);
  }

  async #observeCeph(image: NetworkBacking, signal: AbortSignal): Promise<MoveFailure | undefined> {
    const { host, plan } = this.#request;
    const spaces = await this.#world.files(host)?.cephPoolSpaces(image, signal);
    const space = spaces?.known === true ? spaces.value.get(dirname(image.name)) : undefined;
    if (space === undefined) return undefined;
    const { usedBytes, freeBytes } = space;
    const isFull = freeBytes < reservedBytes(usedBytes + freeBytes) * limits.reserveRatio;
    return isFull ? nearlyFull(plan.to.pool ?? plan.to.path, freeBytes) : undefined;
  }
}

const nearlyFull = (pool: string, freeBytes: number): MoveFailure => ({
  code: "move.failed",
  message: `the storage pool ${pool} has only ${(freeBytes / 2 ** 30).toFixed(1)} GiB left, which its other disks need. The VM still uses its old disk`,
});
