import type { DiskImageRef } from "@trunkline/ports";
import { pace } from "../limits.ts";
import type { SharedState } from "./shared-state.ts";
import type { HostSpec } from "./spec.ts";
import { poolNameOf } from "./storage.ts";
import type { DiskImage } from "./storage.ts";
import type { Vm } from "./vm.ts";

export interface LiveDisk {
  ref: DiskImageRef;
  image: DiskImage | undefined;
  copy: DiskCopy | undefined;
  /** Image before a switch that libvirt has not yet written into the stored definition. */
  unrecorded: DiskImageRef | undefined;
}

interface RunningVm {
  readonly vm: Vm;
  readonly disks: ReadonlyMap<string, LiveDisk>;
  readonly host: { readonly shared: Pick<SharedState, "disks"> };
}

/** QEMU writes to the new image from now on. */
export function switchTo({ vm, disks, host }: RunningVm, target: string, to: DiskImageRef, image: DiskImage): void {
  const live = disks.get(target);
  if (live === undefined) return;
  live.copy = undefined;
  live.unrecorded = live.ref;
  host.shared.disks.switches(live, to, image);
  vm.disks = new Map([...vm.disks, [target, to]]);
}

interface CopyPlan {
  readonly shared: SharedState;
  readonly spec: HostSpec;
  readonly from: DiskImage;
  readonly to: DiskImageRef;
  readonly image: DiskImage;
  readonly rateBps: number | undefined;
  /** The guest writes as fast as the copy proceeds, and its writes do not wait for the new image. */
  readonly isOutrun: boolean;
  readonly onChange: (change: "ready" | "failed") => void;
}

/** QEMU's block job. As in reality, a rate limit counts the whole size of the disk, not only its data. */
export class DiskCopy {
  readonly to: DiskImageRef;
  readonly image: DiskImage;
  isReady = false;
  readonly #plan: CopyPlan;
  #rateBps: number | undefined;
  #ratio = 0;
  #sinceMs: number;
  #stopTimer: () => void = () => undefined;

  constructor(plan: CopyPlan) {
    this.#plan = plan;
    this.to = plan.to;
    this.image = plan.image;
    this.#rateBps = plan.rateBps;
    this.#sinceMs = plan.shared.timers.nowMs();
    this.#next();
  }

  progress(): { readonly copiedBytes: number; readonly totalBytes: number } {
    const totalBytes = this.#plan.from.capacityBytes;
    if (this.isReady) return { copiedBytes: totalBytes, totalBytes };
    if (this.#plan.isOutrun && this.#ratio >= 1 - tolerance) {
      const rewrittenBytes = Math.floor(((this.#plan.shared.timers.nowMs() - this.#sinceMs) * pace.diskBps) / 8_000);
      return { copiedBytes: totalBytes - 1 + rewrittenBytes, totalBytes: totalBytes + rewrittenBytes };
    }
    return { copiedBytes: Math.min(totalBytes - 1, Math.floor(totalBytes * this.#ratioNow())), totalBytes };
  }

  limit(rateBps: number): void {
    if (this.#plan.isOutrun && this.#ratio >= 1 - tolerance) return;
    this.#settle();
    this.#rateBps = rateBps;
    if (!this.isReady) this.#next();
  }

  stop(): void {
    this.#stopTimer();
  }

  #next(): void {
    this.#stopTimer();
    const leftMs = Math.min(1 / steps, 1 - this.#ratio) * this.#durationMs();
    this.#stopTimer = this.#plan.shared.timers.after(leftMs, () => {
      this.#settle();
      this.#step();
    });
  }

  #step(): void {
    const { shared, spec, from, image, to } = this.#plan;
    const grownBytes = from.heldBytes * this.#ratio - image.heldBytes;
    if (grownBytes > shared.storage.room(spec, poolNameOf(to.path)).availableBytes) {
      this.#plan.onChange("failed");
      return;
    }
    image.heldBytes += Math.max(0, grownBytes);
    if (this.#ratio < 1 - tolerance) this.#next();
    else if (!this.#plan.isOutrun) {
      this.isReady = true;
      this.#plan.onChange("ready");
    }
  }

  #settle(): void {
    this.#ratio = this.#ratioNow();
    this.#sinceMs = this.#plan.shared.timers.nowMs();
  }

  #ratioNow(): number {
    return Math.min(1, this.#ratio + (this.#plan.shared.timers.nowMs() - this.#sinceMs) / this.#durationMs());
  }

  #durationMs(): number {
    const { from } = this.#plan;
    const limitedS = this.#rateBps === undefined ? 0 : (from.capacityBytes * 8) / this.#rateBps;
    return Math.max(1, 1000 * Math.max((from.heldBytes * 8) / pace.diskBps, limitedS));
  }
}

const steps = 10;
const tolerance = 1e-6;
