/**
 * Forwards frames that reach the source while the guest is paused to its copy on the target, which receives them when
 * it resumes. Clients then need not wait for their retransmission timer (docs/contributors/client-outage.md).
 *
 * Duties of an implementation:
 * 1. `prepare` does not affect traffic.
 * 2. `sendToBoth` and `sendToTarget` send one message on an open connection, because each millisecond of delay can lose
 *    frames.
 * 3. There are no loops, and no MAC table learns from the tunnel: only explicit flows send frames into or out of the
 *    tunnel.
 * 4. The flows expire after a limited time, even if this process has died.
 * 5. `remove` removes all changes. It can be called at any time and repeatedly.
 *
 * The migration is also correct without this function, but clients then wait longer.
 */
export interface FrameHandover {
  prepare(signal: AbortSignal): Promise<void>;
  /**
   * Sends frames to both copies when the source is paused or about to pause. The waiting copy buffers them. Resolves
   * when the switch has installed the flows, and never rejects. Another call renews the flows. Does nothing without a
   * tunnel.
   */
  sendToBoth(signal: AbortSignal): Promise<void>;
  sendToTarget(): void;
  sendToSource(): void;
  remove(): Promise<HandoverFigures>;
}

export interface HandoverFigures {
  readonly engaged: boolean;
  readonly frames: number | undefined;
  readonly problem: string | undefined;
}
