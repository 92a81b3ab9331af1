/** Constants of include/libvirt/libvirt-domain.h. */

/** virDomainState. */
export const domainState = {
  noState: 0,
  running: 1,
  blocked: 2,
  paused: 3,
  shutdown: 4,
  shutoff: 5,
  crashed: 6,
  pmsuspended: 7,
} as const;

/** virDomainRunningReason. */
export const runningReason = {
  unknown: 0,
  booted: 1,
  migrated: 2,
  restored: 3,
  fromSnapshot: 4,
  unpaused: 5,
  migrationCanceled: 6,
  saveCanceled: 7,
  wakeup: 8,
  crashed: 9,
  postCopy: 10,
  postCopyFailed: 11,
} as const;

/** virDomainPausedReason. */
export const pausedReason = {
  unknown: 0,
  user: 1,
  migration: 2,
  save: 3,
  dump: 4,
  ioError: 5,
  watchdog: 6,
  fromSnapshot: 7,
  shuttingDown: 8,
  snapshot: 9,
  crashed: 10,
  startingUp: 11,
  postCopy: 12,
  postCopyFailed: 13,
  apiError: 14,
} as const;

/** virDomainShutoffReason. */
export const shutoffReason = {
  unknown: 0,
  shutdown: 1,
  destroyed: 2,
  crashed: 3,
  migrated: 4,
  saved: 5,
  failed: 6,
  fromSnapshot: 7,
  daemon: 8,
} as const;

export const controlState = { ok: 0, job: 1, occupied: 2, error: 3 } as const;

/** virDomainCreateFlags. */
export const createFlags = { paused: 1, autodestroy: 2, bypassCache: 4, forceBoot: 8, validate: 16 } as const;

/** virDomainDefineFlags. */
export const defineFlags = { validate: 1 } as const;

/** virDomainDestroyFlagsValues. */
export const destroyFlags = { graceful: 1, removeLogs: 2 } as const;

/** virDomainCheckpointCreateFlags. */
export const checkpointFlags = {
  /** Restores the metadata of a checkpoint whose bitmaps already exist in the disks. */
  redefine: 1,
  /** With `redefine`: fails if a disk does not contain the bitmap of the checkpoint. */
  redefineValidate: 4,
} as const;

/** virDomainSnapshotCreateFlags. */
export const snapshotFlags = {
  /** Restores the metadata of a snapshot whose data already exist. */
  redefine: 1,
  /** With `redefine`: makes this the snapshot that the VM continues. */
  current: 2,
} as const;

/** virDomainSnapshotDeleteFlags and virDomainCheckpointDeleteFlags. */
export const descriptionDeleteFlags = { children: 1, metadataOnly: 2 } as const;

/** virDomainBlockCopyFlags. */
export const blockCopyFlags = {
  /** Copies only the top image. The new image keeps the backing images. */
  shallow: 1,
  /** Writes into an existing image. Without this flag, libvirt refuses files that are not empty. */
  reuseExternal: 2,
  /** Required if the domain has a stored definition. */
  transientJob: 4,
  synchronousWrites: 8,
} as const;

/** Names of typed parameters of `domainBlockCopy` (VIR_DOMAIN_BLOCK_COPY_...). */
export const blockCopyParam = {
  /** ullong, bytes/s */
  bandwidth: "bandwidth",
  /** ullong, bytes */
  bufferSize: "buf-size",
} as const;

/** virDomainBlockJobAbortFlags. */
export const blockJobAbortFlags = { async: 1, pivot: 2 } as const;

/** Makes `domainGetBlockJobInfo` and `domainBlockJobSetSpeed` use bytes/s instead of MiB/s. */
export const blockJobRateFlags = { bytes: 1 } as const;

/** virDomainBlockJobType. */
export const blockJobType = { unknown: 0, pull: 1, copy: 2, commit: 3, activeCommit: 4, backup: 5 } as const;

/** virDomainUndefineFlagsValues. */
export const undefineFlags = {
  managedSave: 1,
  snapshotsMetadata: 2,
  nvram: 4,
  keepNvram: 8,
  checkpointsMetadata: 16,
  tpm: 32,
  keepTpm: 64,
} as const;

/** virDomainXMLFlags. */
export const xmlFlags = { secure: 1, inactive: 2, updateCpu: 4, migratable: 8 } as const;

/** virDomainModificationImpact: whether a change applies to the running or the stored domain. */
export const impact = { current: 0, live: 1, config: 2 } as const;

export const listDomainsFlags = {
  active: 1,
  inactive: 2,
  persistent: 4,
  transient: 8,
  running: 16,
  paused: 32,
  shutoff: 64,
  otherState: 128,
  managedSave: 256,
  noManagedSave: 512,
  autostart: 1024,
  noAutostart: 2048,
  hasSnapshot: 4096,
  noSnapshot: 8192,
  hasCheckpoint: 16384,
  noCheckpoint: 32768,
} as const;

/** virDomainStatsTypes. 0 returns all groups, which is slow. */
export const statsGroups = {
  state: 1,
  cpuTotal: 2,
  balloon: 4,
  vcpu: 8,
  interface: 16,
  block: 32,
  perf: 64,
  ioThread: 128,
  memory: 256,
  dirtyRate: 512,
  vm: 1024,
} as const;

/**
 * virConnectGetAllDomainStatsFlags, in addition to `listDomainsFlags`. Without `noWait`, one domain with a blocked
 * monitor delays the statistics of the whole host. Write `(a | statsFlags.enforceStats) >>> 0`, because JavaScript's
 * bitwise operators return a negative number for the highest bit.
 */
export const statsFlags = { noWait: 0x2000_0000, backing: 0x4000_0000, enforceStats: 0x8000_0000 } as const;

/** virDomainMemoryStatTags. */
export const memoryStatTag = {
  swapIn: 0,
  swapOut: 1,
  majorFault: 2,
  minorFault: 3,
  unused: 4,
  available: 5,
  actualBalloon: 6,
  rss: 7,
  usable: 8,
  lastUpdate: 9,
  diskCaches: 10,
  hugetlbAllocations: 11,
  hugetlbFailures: 12,
} as const;
