import { firstWith, isOutrun, outrunPeriodMs } from "@trunkline/migration";
import { isOlder } from "@trunkline/model";
import type { DiskMoveRequest } from "@trunkline/model";
import type { DiskCopyProgress, World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";

/** Detects a guest that writes almost as fast as its disk is copied. */
export class DiskWriteWatch {
  readonly #world: World;
  readonly #request: Pick<DiskMoveRequest, "host" | "plan">;
  #begunMs: number | undefined;
  #period: { readonly start: DiskCopyProgress; readonly untilMs: number } | undefined;

  constructor(world: World, request: Pick<DiskMoveRequest, "host" | "plan">) {
    this.#world = world;
    this.#request = request;
  }

  /** @returns true if the copy should begin again with synchronous writes. */
  async observe(progress: DiskCopyProgress | undefined, signal: AbortSignal): Promise<boolean> {
    // QEMU knows the total only after it has begun to copy.
    if (progress === undefined || progress.copiedBytes === 0 || progress.isReady) return false;
    const nowMs = this.#world.clock.nowMs();
    const ended = this.#period;
    if (ended !== undefined && nowMs < ended.untilMs) return false;
    this.#begunMs ??= nowMs;
    this.#period = { start: progress, untilMs: nowMs + outrunPeriodMs(nowMs - this.#begunMs) };
    if (ended === undefined) return false;
    const period = {
      copiedBytes: progress.copiedBytes - ended.start.copiedBytes,
      rewrittenBytes: progress.totalBytes - ended.start.totalBytes,
      remainingBytes: progress.totalBytes - progress.copiedBytes,
      allocatedBytes: this.#request.plan.allocatedBytes,
    };
    if (!isOutrun(period)) return false;
    const host = await tryRead(this.#world.hypervisor(this.#request.host).facts(signal));
    return host.known && !isOlder(host.value.libvirtVersion, firstWith.synchronousWrites);
  }
}
