export const factLimits = {
  /** Maximum age of dirty-rate samples, long enough for all targets of one preview. */
  dirtyRateFreshMs: 45_000,
  /** Longest interval between a VM's announcements during the VLAN test, and between reads of a bridge's MAC table. */
  vlanCallMs: 600,
  /** Pause after each queried host: a multiple of its response time, with a maximum. */
  askRests: 9,
  askPauseMaxMs: 1_000,
  folderProofMs: 6 * 3_600_000,
} as const;
