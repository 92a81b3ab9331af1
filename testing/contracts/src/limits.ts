export const limits = {
  /** Number of polls for an expected state, and the pause between them: 30 seconds in total, for a busy machine. */
  contractPolls: 300,
  contractPauseMs: 100,
  /** Copy rate that is so slow that the copy of a small guest is still running when the suite checks it. */
  contractSlowRateBps: 40_000_000,
  /** Copy rates: the first one makes a copy last minutes, the second one is effectively unlimited. */
  contractCrawlRateBps: 8_400_000,
  contractFastRateBps: 10_000_000_000,
} as const;
