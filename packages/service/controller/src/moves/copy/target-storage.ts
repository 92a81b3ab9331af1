/**
 * Tests during a copy whether the target still reads the VM's shared disks. Its QEMU does not touch them before the
 * switch-over, so the migration would complete, and the guest would then wait for its disk.
 */
import type { DiskBacking, MoveRequest, VmDisk } from "@trunkline/model";
import type { HostFiles, World } from "@trunkline/ports";
import { storageAnswers, storageOf } from "../../facts/disks/stalled-storage.ts";

const limits = {
  pauseMs: 1_000,
  /** A test that takes longer delays the switch-over until it has a result. */
  lateMs: 1_000,
  /** A busy host needs seconds for each test. So this multiple of its usual duration is added to `lateMs`. */
  usualTimes: 2,
  /** Duration of an outage after which the migration is cancelled. Spanning tree may block a port for 50 s. */
  outageMs: 60_000,
} as const;

/** Watches something that the guest needs on the target. */
export interface TargetWatch {
  /** The switch-over must wait. */
  readonly isInDoubt: boolean;
  /** Waits for the result of a test that is under way. */
  isLost(): Promise<boolean>;
  /** @param isCopying false once the guest is paused for the last pass. */
  watch(onOutage: () => void, signal: AbortSignal, isCopying: () => boolean): Promise<void>;
}

export class TargetStorage implements TargetWatch {
  readonly #world: Pick<World, "files" | "clock">;
  readonly #target: MoveRequest["target"];
  /** One image of each storage. */
  readonly #images: readonly DiskBacking[];
  readonly #lostSinceMs = new Map<DiskBacking, number>();
  /** Durations of the last two tests, or 0 without success. The shorter one is the usual one, so that one stall excuses no second one. */
  #lastMs: readonly number[] = [];
  #test: { readonly beganMs: number; readonly done: Promise<unknown> } | undefined;

  constructor(world: Pick<World, "files" | "clock">, { target, plan }: MoveRequest, disks: readonly VmDisk[]) {
    this.#world = world;
    this.#target = target;
    // QEMU itself notices an error of a disk that it copies.
    const images = disks
      .filter((disk) => plan?.disks?.some((copy) => copy.target === disk.target) !== true)
      .flatMap(({ backing, backingChain = [] }) => [backing, ...backingChain])
      .filter((image) => storageOf(image) !== undefined);
    this.#images = [...new Map(images.map((image) => [storageOf(image), image])).values()];
  }

  get isInDoubt(): boolean {
    const usualMs = this.#lastMs.length === 0 ? 0 : Math.min(...this.#lastMs);
    const runsMs = this.#world.clock.nowMs() - (this.#test?.beganMs ?? Infinity);
    return this.#lostSinceMs.size > 0 || runsMs > limits.lateMs + limits.usualTimes * usualMs;
  }

  async isLost(): Promise<boolean> {
    if (this.#lostSinceMs.size === 0 && this.isInDoubt) await this.#test?.done;
    return this.#lostSinceMs.size > 0;
  }

  async watch(onOutage: () => void, signal: AbortSignal): Promise<void> {
    const { clock } = this.#world;
    const files = this.#world.files(this.#target);
    if (files === undefined || this.#images.length === 0) return;
    for (;;) {
      await clock.sleep(limits.pauseMs, signal).catch(() => undefined);
      if (signal.aborted) return;
      const done = Promise.all(this.#images.map(async (image) => await this.#read(files, image, signal)));
      const beganMs = clock.nowMs();
      this.#test = { beganMs, done };
      const hasPassed = (await done).every(Boolean);
      this.#lastMs = [...this.#lastMs, hasPassed ? clock.nowMs() - beganMs : 0].slice(-2);
      this.#test = undefined;
      if (clock.nowMs() - Math.min(...this.#lostSinceMs.values()) >= limits.outageMs) onOutage();
    }
  }

  /** A test without a result leaves the last result in force. @returns true if the storage has answered. */
  async #read(files: HostFiles, image: DiskBacking, signal: AbortSignal): Promise<boolean> {
    const beganMs = this.#world.clock.nowMs();
    const answers = await storageAnswers(files, image, signal, "without error");
    if (!answers.known) return false;
    if (answers.value) this.#lostSinceMs.delete(image);
    else if (!this.#lostSinceMs.has(image)) this.#lostSinceMs.set(image, beganMs);
    return answers.value;
  }
}
