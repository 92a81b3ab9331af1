/**
 * A test client of a VM at a certain point in the network.
 *
 * Duties: connect only to the given address, and limit every wait. `stop` always resolves with the figures, even if the
 * session failed. A byte counts as lost if it was sent but not echoed, in order and unchanged, before `stop` ended.
 */
export interface Probe {
  readonly point: string;
  /**
   * Opens a TCP session to an echo service, sends data continuously, and counts announcements of `macs`. Resolves after
   * the first echo.
   */
  watch(target: ProbeTarget, signal: AbortSignal): Promise<ProbeWatch>;
}

export interface ProbeTarget {
  readonly address: string;
  readonly echoPort: number;
  readonly macs: readonly string[];
}

export interface ProbeWatch {
  resetGap(): void;
  /**
   * Sets the request rate. The initial rate is `closely`. Each request costs the guest an answer, which slows its
   * migration.
   */
  setPace(pace: "closely" | "seldom"): void;
  /** Resolves when the VM echoes data that was sent after this call. Rejects after the timeout. */
  nextEcho(timeoutMs: number): Promise<void>;
  figures(): ProbeFigures;
  stop(): Promise<ProbeFigures>;
}

export interface ProbeFigures {
  /** Longest time without an answer, including a gap that has not ended. */
  readonly longestGapMs: number;
  /** Time since the VM's last answer. 0 if all bytes came back. */
  readonly silentMs: number;
  readonly sessionSurvived: boolean;
  readonly bytesSent: number;
  readonly bytesEchoed: number;
  readonly bytesWrong: number;
  /** Numbered datagrams without an answer. Undefined: the VM answers none. */
  readonly packetsLost?: number | undefined;
  /** Reverse-ARP frames, which hosts send for a VM that arrived. */
  readonly announceFrames: number;
  /** Neighbour advertisements that the VM sends for its IPv6 addresses (RFC 4861, 7.2.6). */
  readonly advertisementFrames?: number;
}
