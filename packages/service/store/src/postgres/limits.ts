export const postgresLimits = {
  /** Duration of the lease, by the database's clock. */
  leaseMs: 10_000,
  /** Lifetime of the stored key of an inactive controller. */
  controllerKeyMs: 24 * 3_600_000,
  databaseQueryMs: 5_000,
  databaseRetryMs: 200,
} as const;
