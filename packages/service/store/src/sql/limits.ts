export const sqlLimits = {
  /** Maximum rows per query. SQLite accepts at most 32,766 values. */
  rowsAtOnce: 500,
} as const;
