export const limits = {
  /**
   * Maximum number of queries to both hosts before a broken move stays unsettled: half a minute with the pause below.
   */
  reconcileAttempts: 60,
  /** Pause between two queries. libvirt cleans up after a dead client within 250 ms. */
  reconcilePauseMs: 500,
  /** Maximum number of queries while another client drives the migration: one day. */
  adoptAttempts: 172_800,
  /**
   * Number of queries before Trunkline removes an incoming copy that libvirt left behind (docs/contributors/state-machine.md, row
   * 30: 250 ms).
   */
  reconcileMaxPolls: 6,
  /** Number of queries before a post-copy without its control channel is recovered: ten seconds. */
  postCopyMaxPolls: 20,
  /**
   * Maximum number of recoveries. If the target's QEMU hangs, each one lasts until the call's timeout, and more of
   * them do not help.
   */
  postCopyRecoveries: 2,
  /**
   * Round-trip time from which two hosts count as distant. Storage that two sites share may take this long to answer
   * (VMware vSphere Metro Storage Cluster: 10 ms). A local network takes less than 1 ms.
   */
  farMs: 10,
  /** Maximum number of connections that are chosen automatically. QEMU has a thread for each of them on both hosts. */
  connections: 8,
  predictedRounds: 10_000,
  /**
   * A copy is cancelled after sending its memory this many times at one throttle, but not before `endlessMs`: a small guest that is
   * throttled step by step can take that long.
   */
  endlessCopies: 10,
  endlessMs: 300_000,
  /**
   * A copy is cancelled after this time without progress. Spanning tree takes up to 50 s to open another path (IEEE
   * 802.1D, maximum age and two forward delays), and TCP may take as long again, because it doubles its retry
   * intervals. The progress of a disk is reported in steps of 16 MiB (QEMU 7.2), which take 16 s each at the lowest
   * rate.
   */
  stalledMs: 120_000,
  /** Maximum number of points in the stored curve of a copy: a few kilobytes. */
  curvePoints: 64,
  /** Interval between queries for the progress of a disk copy, and while its host does not answer. */
  diskPollMs: 1_000,
  diskSilentMs: 15_000,
  diskSwitchAttempts: 3,
  diskStoreAttempts: 10,
} as const;
