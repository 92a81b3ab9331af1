/**
 * Gives frames that reach the source while the guest is paused to its copy on the target, which receives them when it
 * resumes. Clients then need not wait for their retransmission timer (docs/contributors/client-outage.md).
 *
 * Duties of an implementation:
 * 1. No method rejects. The migration is also correct without a hand-over.
 * 2. `prepare` does not affect traffic. It is called when the target's QEMU has started.
 * 3. There are no loops, and no MAC table learns from the frames.
 * 4. The hand-over ends after a limited time, even if this process has died.
 * 5. `remove` removes all changes. It can be called at any time and repeatedly.
 */
export interface FrameHandover {
  /** True if frames are lost unless `sendToBoth` has resolved before the pause. */
  readonly needsHold: boolean;
  /** Returns why the hosts cannot hand frames over. */
  lack(): Promise<string | undefined>;
  prepare(signal: AbortSignal): Promise<void>;
  /** The guest may be paused within a second. */
  expectPause(): void;
  /** The source is paused or, with `needsHold`, about to pause. The waiting copy buffers the frames. */
  sendToBoth(signal: AbortSignal): Promise<void>;
  sendToTarget(): void;
  sendToSource(): void;
  /** @returns a text if the hosts could not hand frames over. */
  remove(): Promise<HandoverFigures | string>;
}

export interface HandoverFigures {
  readonly engaged: boolean;
  readonly frames: number | undefined;
  readonly problem: string | undefined;
}
