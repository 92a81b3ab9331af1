/**
 * Time source. `nowMs` never runs backwards. `sleep` rejects with the signal's reason when aborted. `deadline` does not
 * keep the process alive.
 */
export interface Clock {
  /** Milliseconds on a monotonic scale, with fractions. */
  nowMs(): number;
  /** Wall-clock time, ISO 8601 in UTC. */
  timestamp(): string;
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  deadline(ms: number): AbortSignal;
}
