export const sharedLimits = {
  /**
   * Timeout of a hypervisor request. A host that probes its emulators needed 5 s. A dead host must still be noticed
   * soon.
   */
  questionMs: 15_000,
  /** Timeout for adding a host: login and first requests. */
  identifyMs: 60_000,
  /** Timeout of a host survey. The host then counts as unreachable. */
  surveyMs: 5_000,
  /** Requests that start within this time share a timeout. */
  deadlineMomentMs: 100,
  /** Concurrent host requests. Simultaneous answers can only be processed one after the other. */
  hostsAskedAtOnce: 64,
  /** Timeout for reading the state of a VM from a host. */
  hostAnswerMs: 5_000,
  /** Time after its period in which a measurement of the dirty rate must end. Large VMs need many seconds. */
  dirtyRateLateMs: 45_000,
  /** Timeout of a command on a host, such as qemu-img info. */
  shellMs: 10_000,
  /**
   * Maximum output of a command on a host. The longest output is the list of a host's network devices: about 16 MiB
   * with a bridge and a port for each of 4,094 VLANs.
   */
  hostOutputBytes: 32 * 1024 * 1024,
  /** Maximum output of other programs, such as ipmitool. */
  shellOutputBytes: 1024 * 1024,
  /**
   * Defaults of the configuration: interval between balance checks, time for which a load is observed, and migrations
   * per plan.
   */
  balanceIntervalMs: 60_000,
  balanceWatchMs: 300_000,
  balanceMoves: 10,
  /** Size of the file with the client secret of an OpenID provider. */
  secretFileBytes: 64 * 1024,
  alarmSendMs: 15_000,
  journalRows: 1_000,
  /** Events in the store, about 60 MB. Each new event removes the excess. */
  storedEvents: 200_000,
  /** Interval at which controllers report how many hosts they reach. */
  reachReportMs: 5_000,
} as const;
