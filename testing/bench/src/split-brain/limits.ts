export const limits = {
  /** Time to detect progress. The guest writes 20 records per second. */
  watchMs: 1_000,
  /** Minimum CPU time of a running guest. The threads of a paused guest only run for microseconds. */
  idleNs: 2_000_000n,
  timeoutMs: 300_000,
  pauseMs: 100,
  commandMs: 180_000,
  commandOutputBytes: 4 * 1024 * 1024,
} as const;
