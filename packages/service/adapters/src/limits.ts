export const adapterLimits = {
  /** Timeout for connecting to a host, after the ssh login. */
  connectMs: 5_000,
  /**
   * Timeouts for the ssh server's first reply and for the whole login. Logins often take over 5 s because of DNS and
   * directory lookups; sshd's `LoginGraceTime` is 120 s.
   */
  sshConnectS: 10,
  sshLoginMs: 40_000,
  /** Maximum size of a fabric document or a snapshot, enough for the largest cluster. */
  documentBytes: 256 * 1024 * 1024,
  /** Timeout for a query to a management controller. With Redfish, each request has this time. */
  powerQuestionMs: 20_000,
  /** Timeout for a power command, including the queries before it. */
  powerOrderMs: 30_000,
  /**
   * Only every tenth reading includes the MAC table, the largest part of a switch's data. Single addresses are looked
   * up directly.
   */
  macReadingEvery: 10,
} as const;
