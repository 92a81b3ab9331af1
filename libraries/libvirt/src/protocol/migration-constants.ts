/** Constants of migrations (include/libvirt/libvirt-domain.h). */

/** virDomainMigrateFlags. */
export const migrateFlags = {
  live: 1,
  peerToPeer: 2,
  tunnelled: 4,
  persistDest: 8,
  undefineSource: 16,
  paused: 32,
  nonSharedDisk: 64,
  nonSharedInc: 128,
  changeProtection: 256,
  unsafe: 512,
  offline: 1024,
  compressed: 2048,
  abortOnError: 4096,
  autoConverge: 8192,
  rdmaPinAll: 16384,
  postCopy: 32768,
  tls: 65536,
  parallel: 131_072,
  nonSharedSynchronousWrites: 262_144,
  postCopyResume: 524_288,
  zeroCopy: 1_048_576,
} as const;

/**
 * Names of typed migration parameters (VIR_MIGRATE_PARAM_...). Rates in MiB/s and the cache size are `ullong`, other
 * numbers `int`. `migrateDisks` and `compression` can be repeated.
 */
export const migrateParam = {
  /** string */
  migrateUri: "migrate_uri",
  /** string */
  destinationName: "destination_name",
  /** string */
  destinationXml: "destination_xml",
  /** string */
  persistentXml: "persistent_xml",
  /** ullong, MiB/s */
  bandwidth: "bandwidth",
  /** ullong, MiB/s */
  bandwidthPostCopy: "bandwidth.postcopy",
  /** string */
  graphicsUri: "graphics_uri",
  /** string */
  listenAddress: "listen_address",
  /** string, repeatable */
  migrateDisks: "migrate_disks",
  /** int */
  disksPort: "disks_port",
  /** string */
  disksUri: "disks_uri",
  /** string, repeatable */
  compression: "compression",
  /** int */
  compressionMtLevel: "compression.mt.level",
  /** int */
  compressionMtThreads: "compression.mt.threads",
  /** int */
  compressionMtDecompressionThreads: "compression.mt.dthreads",
  /** ullong, bytes */
  compressionXbzrleCache: "compression.xbzrle.cache",
  /** int, percent */
  autoConvergeInitial: "auto_converge.initial",
  /** int, percent */
  autoConvergeIncrement: "auto_converge.increment",
  /** int */
  parallelConnections: "parallel.connections",
  /** string */
  tlsDestination: "tls.destination",
} as const;

/** virDomainMigrateMaxSpeedFlags of `domainMigrateSetMaxSpeed`. */
export const maxSpeedFlags = { postCopy: 1 } as const;

/** virDomainAbortJobFlagsValues of `domainAbortJobFlags`. */
export const abortJobFlags = { postCopy: 1 } as const;

/** virDomainJobType. A running migration is `unbounded`. */
export const jobType = { none: 0, bounded: 1, unbounded: 2, completed: 3, failed: 4, cancelled: 5 } as const;

/** virDomainJobOperation. */
export const jobOperation = {
  unknown: 0,
  start: 1,
  save: 2,
  restore: 3,
  migrationIn: 4,
  migrationOut: 5,
  snapshot: 6,
  snapshotRevert: 7,
  dump: 8,
  backup: 9,
  snapshotDelete: 10,
} as const;

/** virDomainGetJobStatsFlags of `domainGetJobStats`. */
export const jobStatsFlags = { completed: 1, keepCompleted: 2 } as const;

/** virDomainDirtyRateStatus. */
export const dirtyRateStatus = { unstarted: 0, measuring: 1, measured: 2 } as const;
