export const storeLimits = {
  eventRows: 10_000,
  auditRows: 1_001,
  /** Maximum number of entries that one write adds to the hash chain. */
  auditChained: 200,
  /**
   * A controller that cannot renew its lease stops this long before the lease ends, because calls to hosts may still be
   * running.
   */
  leaseMarginMs: 3_000,
  /** Interval at which standby controllers check the lease. */
  leasePollMs: 500,
} as const;
