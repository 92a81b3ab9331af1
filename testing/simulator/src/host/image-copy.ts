import type { ImageCopyOrder, ImageCopyState } from "@trunkline/ports";
import { pace } from "../limits.ts";
import type { SharedState } from "./shared-state.ts";
import type { HostSpec } from "./spec.ts";
import { poolNameOf } from "./storage.ts";
import type { DiskImage } from "./storage.ts";

/** The background job that copies the image of a stopped VM, and keeps VMs from opening both images. */
export class ImageCopy {
  readonly #shared: SharedState;
  readonly #begunMs: number;
  readonly #locked: DiskImage[] = [];
  #durationMs = 1;
  #state: ImageCopyState = { kind: "running", ratio: 0 };
  #stopTimer: () => void = () => undefined;

  constructor(shared: SharedState, spec: HostSpec, { from, to, method, rateBps = Infinity }: ImageCopyOrder) {
    const { storage, disks, timers } = shared;
    this.#shared = shared;
    this.#begunMs = timers.nowMs();
    const [old, image] = [from, to].map(({ path }) => storage.find(spec, path));
    if (old === undefined || image === undefined) this.end("the image is missing");
    else if (disks.isOpen(old)) this.end(`Is another process using the image [${from.path}]?`);
    else {
      this.#lock(old);
      if (image.holds !== "") disks.loses(image, to.path);
      const { holds, writtenMs, heldBytes, snapshots } = old;
      this.#durationMs = Math.max(1, (heldBytes * 8_000) / Math.min(pace.diskBps, rateBps));
      this.#stopTimer = timers.after(this.#durationMs, () => {
        if (heldBytes > storage.room(spec, poolNameOf(to.path)).availableBytes) this.end("No space left on device");
        else {
          Object.assign(image, { holds, writtenMs, heldBytes }, method === "file" ? { snapshots } : {});
          this.#lock(image);
          this.#state = { kind: "ready" };
        }
      });
    }
  }

  get state(): ImageCopyState {
    if (this.#state.kind !== "running") return this.#state;
    return { kind: "running", ratio: Math.min(1, (this.#shared.timers.nowMs() - this.#begunMs) / this.#durationMs) };
  }

  end(error?: string): void {
    this.#stopTimer();
    for (const image of this.#locked.splice(0)) this.#shared.disks.locked.delete(image);
    this.#state = { kind: "none", error };
  }

  #lock(image: DiskImage): void {
    this.#locked.push(image);
    this.#shared.disks.locked.add(image);
  }
}
