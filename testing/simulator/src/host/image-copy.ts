import type { ImageCopyOrder, ImageCopyState } from "@trunkline/ports";
import { pace } from "../limits.ts";
import type { SharedState } from "./shared-state.ts";
import type { HostSpec } from "./spec.ts";
import { poolNameOf } from "./storage.ts";
import type { DiskImage } from "./storage.ts";

type Writing = Extract<ImageCopyOrder, { role: "copy" | "send" }>;

/** One host's part in the copy of a stopped VM's image: a background job that keeps VMs from opening the images. */
export class ImageCopy {
  readonly order: ImageCopyOrder;
  readonly #shared: SharedState;
  readonly #spec: HostSpec;
  readonly #begunMs: number;
  readonly #locked: DiskImage[] = [];
  #durationMs = Infinity;
  #state: ImageCopyState = { kind: "running", ratio: 0 };
  #stopTimer: () => void = () => undefined;
  #stopLease: () => void = () => undefined;

  /** @param peers the jobs of the host at the order's address, if this is the address of a host. */
  constructor(shared: SharedState, spec: HostSpec, order: ImageCopyOrder, peers: readonly ImageCopy[]) {
    this.order = order;
    this.#shared = shared;
    this.#spec = spec;
    this.#begunMs = shared.timers.nowMs();
    this.#renewLease();
    if (order.role === "receive") {
      const { from, to } = order.ports;
      let port = from;
      while (peers.some((peer) => peer.port === port)) port += from < to ? 1 : -1;
      this.#state = { kind: "running", ratio: 0, port };
      return;
    }
    const old = shared.storage.find(spec, order.from.path);
    if (old === undefined) this.end("the image is missing");
    else if (shared.disks.isOpen(old)) this.end(`Is another process using the image [${order.from.path}]?`);
    else {
      this.#lock(old);
      if (order.role === "hold") this.#state = { kind: "ready" };
      else if (order.role === "copy") this.#write(old, order, this);
      else {
        const receiver = peers.find((peer) => peer.port === order.port);
        if (receiver === undefined) this.end("Failed to connect socket: Connection refused");
        else this.#write(old, order, receiver);
      }
    }
  }

  get port(): number | undefined {
    return this.#state.kind === "running" ? this.#state.port : undefined;
  }

  /** A question renews the lease. */
  ask(): ImageCopyState {
    if (this.#state.kind === "none") return this.#state;
    this.#renewLease();
    if (this.#state.kind === "ready") return this.#state;
    return { ...this.#state, ratio: Math.min(1, (this.#shared.timers.nowMs() - this.#begunMs) / this.#durationMs) };
  }

  end(error?: string): void {
    this.#stopTimer();
    this.#stopLease();
    for (const image of this.#locked.splice(0)) this.#shared.disks.locked.delete(image);
    this.#state = { kind: "none", error };
  }

  /** @param writer the job of the host that has the new image. */
  #write(old: DiskImage, { method, rateBps = Infinity }: Writing, writer: ImageCopy): void {
    const { storage, disks, timers } = this.#shared;
    const path = "to" in writer.order ? writer.order.to.path : "";
    const image = storage.find(writer.#spec, path);
    if (image === undefined) return this.end("the image is missing");
    if (image.holds !== "") disks.loses(image, path);
    const { holds, writtenMs, heldBytes, snapshots } = old;
    this.#durationMs = Math.max(1, (heldBytes * 8_000) / Math.min(pace.diskBps, rateBps));
    this.#stopTimer = timers.after(this.#durationMs, () => {
      if (writer.#state.kind !== "running") this.end("Connection reset by peer");
      else if (heldBytes > storage.room(writer.#spec, poolNameOf(path)).availableBytes)
        this.end("No space left on device");
      else {
        Object.assign(image, { holds, writtenMs, heldBytes }, method === "file" ? { snapshots } : {});
        writer.#lock(image);
        this.#state = writer.#state = { kind: "ready" };
      }
    });
  }

  #renewLease(): void {
    const { leaseMs } = this.order;
    this.#stopLease();
    if (leaseMs !== undefined)
      this.#stopLease = this.#shared.timers.after(leaseMs, () => this.end("nobody has asked for the copy"));
  }

  #lock(image: DiskImage): void {
    this.#locked.push(image);
    this.#shared.disks.locked.add(image);
  }
}
