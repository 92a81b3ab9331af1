import { nextCopyRate } from "@trunkline/migration";
import type { DiskMoveRequest } from "@trunkline/model";
import type { DiskCopyOrder, DiskCopyProgress, DiskFlushes, World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";

interface Reading extends DiskFlushes {
  readonly copiedBytes: number;
  readonly atMs: number;
}

/** Slows a copy down while it delays the flushes of its guest. */
export class DiskCopyPace {
  readonly #world: World;
  readonly #request: Pick<DiskMoveRequest, "host" | "vm" | "disk" | "plan">;
  #askedBps: number | undefined;
  #limitBps: number | undefined;
  #last: Reading | undefined;
  #usualFlushMs: number | undefined;
  #isLimitKnown: boolean;
  #begunMs: number | undefined;
  #first: { readonly remainingBytes: number; readonly atMs: number } | undefined;
  #fullSpeedBps: number | undefined;
  fullSpeedMs: number | undefined;

  /** @param isAdopted another process began the copy, and may have slowed it down. */
  constructor(world: World, request: DiskMoveRequest, isAdopted: boolean) {
    this.#world = world;
    this.#request = request;
    this.#askedBps = request.maxRateBps;
    this.#limitBps = request.maxRateBps;
    this.#isLimitKnown = !isAdopted;
  }

  get order(): Pick<DiskCopyOrder, "rateBps"> {
    return { rateBps: this.#limitBps };
  }

  /** @throws host.unreachable, host.failed. */
  async ask(rateBps: number, isCopying: boolean, signal: AbortSignal): Promise<void> {
    this.#askedBps = rateBps;
    this.#limitBps = rateBps;
    this.#isLimitKnown = true;
    if (isCopying) await this.#set(rateBps, signal);
  }

  /** Call this after each query for the progress. The first call takes the mean since the start of the VM as usual. */
  async observe(progress: DiskCopyProgress | undefined, signal: AbortSignal): Promise<void> {
    const { host, vm, disk } = this.#request;
    const flushes = await tryRead((async () => await this.#world.hypervisor(host).diskFlushes?.(vm, disk, signal))());
    if (!flushes.known || flushes.value === undefined) return;
    const { count, totalMs } = flushes.value;
    const before = this.#last;
    const now = { count, totalMs, copiedBytes: progress?.copiedBytes ?? 0, atMs: this.#world.clock.nowMs() };
    this.#last = now;
    if (before === undefined) this.#usualFlushMs = count === 0 ? undefined : totalMs / count;
    if (progress === undefined || progress.isReady) return;
    this.#measureFullSpeed(progress, now.atMs);
    if (before === undefined || now.atMs <= before.atMs) return;
    const flushed = count - before.count;
    const copiedBps = (8_000 * Math.max(0, now.copiedBytes - before.copiedBytes)) / (now.atMs - before.atMs);
    if (!this.#isLimitKnown) this.#limitBps ??= copiedBps;
    this.#isLimitKnown = true;
    const nextBps = nextCopyRate({
      flushMs: flushed <= 0 ? undefined : (totalMs - before.totalMs) / flushed,
      usualFlushMs: this.#usualFlushMs,
      copiedBps,
      limitBps: this.#limitBps,
      askedBps: this.#askedBps,
      fullSpeedBps: this.#fullSpeedBps,
    });
    if (nextBps === undefined || nextBps === this.#limitBps) return;
    if ((await tryRead(this.#set(nextBps, signal))).known) this.#limitBps = nextBps;
  }

  /**
   * QEMU passes empty parts of the disk quickly. So the first second is measured from where at most the allocated data
   * remain.
   */
  #measureFullSpeed({ copiedBytes, totalBytes }: DiskCopyProgress, atMs: number): void {
    const remainingBytes = totalBytes - copiedBytes;
    const begunMs = (this.#begunMs ??= atMs);
    if (this.#first === undefined) {
      if (remainingBytes <= this.#request.plan.allocatedBytes) this.#first = { remainingBytes, atMs };
      return;
    }
    const doneBytes = this.#first.remainingBytes - remainingBytes;
    if (doneBytes <= 0 || this.fullSpeedMs !== undefined) return;
    const bytesPerMs = doneBytes / (atMs - this.#first.atMs);
    this.#fullSpeedBps = 8_000 * bytesPerMs;
    this.fullSpeedMs = Math.round(this.#first.atMs - begunMs + this.#first.remainingBytes / bytesPerMs);
  }

  async #set(rateBps: number, signal: AbortSignal): Promise<void> {
    const { host, vm, disk } = this.#request;
    await this.#world.hypervisor(host).limitDiskCopy?.(vm, disk, rateBps, signal);
  }
}
