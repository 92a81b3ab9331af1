import { reservedBytes } from "@trunkline/migration";
import type { DiskMoveRequest, MoveFailure } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { usableRoomFor } from "../facts/usable-room.ts";

const limits = {
  pollMs: 5_000,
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
    if (plan.to.kind !== "file" || nowMs - this.#polledMs < limits.pollMs) return undefined;
    this.#polledMs = nowMs;
    const hypervisor = this.#world.hypervisor(host);
    if (this.#reservedBytes === undefined) {
      const pools = await tryRead((async () => await hypervisor.storagePools?.(signal, "none"))());
      const pool = pools.known ? pools.value?.find(({ name }) => name === plan.to.pool) : undefined;
      if (pool === undefined) return undefined;
      this.#reservedBytes = reservedBytes(pool.capacityBytes) * limits.reserveRatio;
    }
    const room = await tryRead(usableRoomFor(this.#world, host, plan.to.path, signal));
    if (!room.known || room.value === undefined || room.value.availableBytes >= this.#reservedBytes) return undefined;
    const free = (room.value.availableBytes / 2 ** 30).toFixed(1);
    const message = `the storage pool ${room.value.pool} has only ${free} GiB left, which its other disks need. The VM still uses its old disk`;
    return { code: "move.failed", message };
  }
}
