export const limits = {
  /** Maximum length of host names, as in the inventory. */
  hostNameChars: 64,
  /** VM names. libvirt has no limit, but file names on the host have one (NAME_MAX of Linux). */
  nameChars: 255,
  uriChars: 1_024,
  /** A URL with the parameters of an OpenID provider. */
  addressChars: 8_192,
  /** Maximum length of migration IDs, and of opaque values such as cursors. */
  idChars: 64,
  cursorChars: 4_096,
  /** Alarm IDs, which contain names of devices and VLANs. */
  alarmIdChars: 4_096,
  /** Mail addresses: 64 characters, @ and 255 characters (RFC 5321). */
  mailChars: 320,
  mailRecipients: 100,
  /** Maximum length of a reason that a user enters. */
  reasonChars: 500,
  commandWords: 32,
  /** Time to listen for LLDP. Devices send it every 30 s by default. */
  listenMsMax: 60_000,
  trunkVlans: 4_095,
  /** Ports in one change of the fabric. Each port is read again after the change. */
  portChanges: 100,
  foundUsual: 20,
  /** Items on one page: maximum and default. */
  pageItems: 1_000,
  pageItemsUsual: 100,
  /**
   * NIST SP 800-63B requires a minimum of at least 8 characters and a maximum of at least 64. The upper limit bounds
   * the hashing time.
   */
  passwordCharsMin: 12,
  passwordCharsMax: 256,
  tokenDaysMax: 3_650,
  /** Highest priority of a migration. The lowest is the negative value. */
  priority: 100,
  /**
   * VMs in one batch. Each VM is checked before the start, and the search for the best order takes longer with more
   * VMs.
   */
  batchMoves: 200,
  /** VMs in one request for an action on many VMs. The body limit has room for their UUIDs. */
  bulkVms: 100_000,
  bulkBytes: 5 * 1024 * 1024,
  bulkTasks: 100,
  /** Longest uptime in a filter: 100 years. */
  uptimeSMax: 3_153_600_000,
  retriedVms: 1_000,
  /** Maximum number of VMs and of hosts in one rule. */
  ruleVms: 1_000,
  ruleHosts: 2_000,
  updatedHosts: 2_000,
  /** Runs per policy in one comparison. A run takes up to a second, and the answer at most a minute. */
  comparedSeeds: 20,
  /** Maximum length of a policy's text, with all names and values. */
  policyChars: 300,
  /** Rate limit of a migration: 1 Tbit/s, which is faster than any existing link. */
  rateBpsMax: 1_000_000_000_000,
  /** Time limit of a migration: one week. */
  deadlineMsMax: 604_800_000,
  /** Accepted checks of one migration. The limit is higher than the number of all checks. */
  acceptedRules: 100,
  /** Networks or storage places that one request renames. */
  renames: 64,
  /** TCP connections of one migration. libvirt has no limit, and QEMU uses two threads per connection. */
  connectionsMax: 32,
  downtimeMsMax: 600_000,
  keyChars: 255,
  /** Part of an unknown answer that an error message quotes. */
  excerptChars: 200,
  /** Delay between connection attempts. Doubles from the first to the last value. */
  reconnectFirstMs: 250,
  reconnectLastMs: 10_000,
  /** Failed attempts before following events throws an error: about five minutes. */
  reconnectAttempts: 36,
  /** Three heartbeats of the service. A connection without data for longer is dead. */
  streamSilenceMs: 45_000,
  /** One event of the stream. The longest events are evacuations with a row per VM, and batches. */
  streamEventChars: 4 * 1024 * 1024,
  /** Errors listed for an invalid snapshot file. */
  snapshotProblems: 20,
} as const;
