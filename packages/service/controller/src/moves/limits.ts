export const moveLimits = {
  /** Timeout for a progress query. The source may hang while it sends the last pass; the move continues. */
  progressDeadlineMs: 2_000,
  /** Interval for adjusting rates on shared links. Each adjustment closes more than half of the gap, so other traffic gets its bandwidth within two seconds. */
  ratePollMs: 400,
  /** Timeout for reading link counters before a move and before its report. */
  meterMs: 3_000,
  /** Timeout for reading or restoring all snapshots of a VM. Each takes 0.1 s. */
  descriptionsMs: 60_000,
} as const;
