export const snmpLimits = {
  snmpAttempts: 3,
  /** Timeout for requests that find the cause of a silent switch. */
  snmpProbeMs: 2_000,
  /** Rows per request for small values, which fit into one packet. */
  snmpRows: 25,
  /** Maximum rows of a column. More rows mean a faulty agent. */
  snmpTableRows: 20_000,
  /** Number of successive replies without a new row after which reading stops, because the agent repeats itself. */
  snmpStaleAnswers: 3,
} as const;
