export const limits = {
  /** Concurrent migrations to and from one host. Same defaults as oVirt (vdsm, config.py.in). */
  movesIn: 2,
  movesOut: 2,
  /**
   * Migrations at a time on a link with a configured rate but no configured number of migrations. oVirt's "Auto" also
   * divides by two.
   */
  linkMoves: 2,
  /** Disks that are copied at a time on one host, and in one storage pool. */
  hostCopies: 2,
  poolCopies: 1,
  /**
   * Migrations of one VM that an evacuation tries, and how often it accepts a VM that comes back, before it needs an
   * administrator.
   */
  attemptsPerVm: 3,
  guestShutdownMs: 300_000,
  /** Time that an evacuation waits for a backup or a waking host before it counts as stuck. */
  obstacleMs: 900_000,
  /** Time after maintenance in which the VMs can be moved back together. Later, load balancing has adapted to their new hosts. */
  returnMs: 86_400_000,
  /**
   * Moves evaluated while ordering a batch: for direct moves, for all detours together, and for each detour. The search
   * blocks the controller: 200 VMs on full hosts take one to two seconds.
   */
  orderEvaluations: 500_000,
  detourEvaluations: 1_000_000,
  evaluationsPerDetour: 50_000,
  namedVms: 20,
  /** An estimate for many VMs tries this many hosts for each VM, in the order of their free capacity. */
  bulkTargetsTried: 30,
  /**
   * Moves evaluated while planning a better balance. Far more than 1,000 badly balanced hosts with 20,000 VMs need
   * (`bench drs-scale`).
   */
  balanceEvaluations: 200_000_000,
  /** Moves evaluated to explain why busy hosts keep their VMs. This blocks the controller for about 0.25 s. */
  explanationEvaluations: 2_000_000,
  /** Moves evaluated in one search for pairs of moves. Clusters with more VMs × hosts skip this search. */
  pairEvaluations: 30_000,
  /** Evaluated moves for bringing VMs to their peers in groups: about a hundred applications. */
  gatherEvaluations: 300_000,
  /**
   * Random perturbations, only for clusters with at most this many VMs × hosts. The other two values limit their number
   * per round and their evaluated moves.
   */
  perturbedClusterSize: 400,
  perturbations: 100,
  perturbationEvaluations: 1_000_000,
  /** Plans with more moves are continued after their checks, and not searched again from the beginning. */
  restartedPlanMoves: 50,
  /** Default for how long the gain of a move lasts. */
  gainDurationMs: 300_000,
  /** Placements tried before rules count as satisfiable. Contradictions usually appear after a few. */
  ruleSearchSteps: 10_000,
  forecastSteps: 288,
  /** Forecast horizon for putting a host to sleep: one night. */
  powerHorizonMs: 43_200_000,
  /**
   * Share of steps in which demand may exceed the one for which hosts stay awake. Rarer peaks use the room above
   * `highRatio` and the reserve for rises, so they need no third reserve.
   */
  excessDemandShare: 0.1,
  /** A host stays on if it would be needed again within this time. */
  shortestSleepMs: 1_800_000,
  /** Time for which the risk of a standby is judged. Later errors of the forecast do no harm, because the host is woken in time. */
  sleepRiskMs: 3_600_000,
  powerActions: 1_000,
  /** Number of VMs times the standbys for which one plan tests the restarts. Later plans test the others. */
  testedRestarts: 100_000,
  previewedVms: 10,
  vmsPerWokenHost: 200,
  sleepRecordMs: 86_400_000,
  /** Time for an orderly shutdown. After that the next power control is tried. */
  shutdownMs: 600_000,
  /** A host whose power state cannot be read counts as asleep after this silence. */
  assumedOffMs: 120_000,
  /** Time after libvirt answers until switches and links must be up. After that the wake-up counts as failed. */
  networkRecoveryMs: 300_000,
  /** A VM network counts as lost after this time without a link, and as repaired after this time with one. */
  networkLossMs: 15_000,
  networkReturnMs: 300_000,
  /** Silent hosts are only watched for this time. vSphere HA uses the same heartbeat timeout. */
  hostSilenceMs: 15_000,
  /**
   * Longer than a restart of libvirt, a reboot of a switch and spanning tree (30 s). oVirt and Proxmox wait as long
   * before fencing.
   */
  fenceAfterMs: 60_000,
  /** Minimum time between the two "off" readings that prove a host is off. */
  offConfirmationMs: 5_000,
  /** Time that a server may need to boot. Its power is not cut during this time. */
  bootMs: 600_000,
  /**
   * Timeout for cutting the power, after which the next power control is tried. Management controllers take 5 to 20 s.
   */
  powerCutMs: 30_000,
  /**
   * Start attempts per host, hosts to try, and the pause after each failed attempt. After that an administrator must
   * act.
   */
  startsPerHost: 2,
  /** Hosts on which a restart may fail before it is given up. */
  startHosts: 2,
  /** Attempts to start a crashed VM on its own host. */
  startsAfterCrash: 3,
  startPausesMs: [10_000, 30_000, 120_000],
  /** A start that fails after this time is slow. A repeated request waits at most as long in libvirt (QEMU_JOB_WAIT_TIME). */
  slowStartMs: 30_000,
  /**
   * Retry interval and timeout for a disk lock of the failed host. NFS holds such a lock for 92 s, sanlock for 141 s.
   */
  lockRetryMs: 5_000,
  lockTimeoutMs: 180_000,
  /**
   * A guest hangs when its agent is silent and the VM idle for these times. `guestResets` is the maximum number of
   * resets within `guestResetsMs`.
   */
  guestSilentMs: 30_000,
  guestIdleMs: 120_000,
  guestResets: 3,
  guestResetsMs: 3_600_000,
  /** VMs that one host boots at a time, because booting guests need CPU and disk. */
  startsAtOnce: 2,
  namesInReason: 8,
} as const;

/** Unit of libvirt's bandwidth parameter: 1 MiB/s (virDomainMigrate*, VIR_MIGRATE_PARAM_BANDWIDTH). */
export const rateStepBps = 8 * 1024 * 1024;
