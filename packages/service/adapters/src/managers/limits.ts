export const managerLimits = {
  /** Time for one request. A node of Proxmox VE needs 30 s to report that another node is silent. */
  requestMs: 15_000,
  /** Time to cancel a task: Proxmox VE waits up to 5 s for it to end before it answers. */
  cancelMs: 30_000,
  /** Time for one page of vCenter's inventory. */
  pageMs: 60_000,
  /** Size of one answer. Proxmox VE lists 5,000 VMs in 2 MiB. */
  answerBytes: 32 * 1024 * 1024,
  /** Size of one page of vCenter's inventory. VMware's simulator ignores the page size, and sends all VMs at once. */
  pageBytes: 256 * 1024 * 1024,
  /** Concurrent requests of one reading. */
  parallelRequests: 8,
  /** Interval at which the configured address is tried again while another node answers. A try can take 5 s. */
  firstAddressMs: 300_000,
  /** Age at which the configuration of an unchanged Proxmox VM is read again. */
  configAgeMs: 60_000,
  /** Unchanged Proxmox VMs whose configuration is read in one cycle. */
  configsPerCycle: 250,
  /** Lines of a task's log in one request. A migration writes one line per second. */
  logLines: 5_000,
  /** Tasks whose position in the log is kept. */
  followedTasks: 1_000,
  /** Earlier migrations of a VM that are compared with the present ones. */
  markedTasks: 10,
  /** Objects in one page of vCenter's inventory. The devices of a VM have about 10 KiB. */
  pageObjects: 100,
  /** Pages of one reading. vCenter 8 supports 45,000 VMs. */
  pages: 10_000,
  /** Age at which the neighbours of an ESXi host are read again. CDP announces every 60 s. */
  neighbourAgeMs: 60_000,
  /** Age at which the ports and the health check of a distributed switch are read again. */
  switchAgeMs: 60_000,
  /** Age at which the loads of vCenter's hosts and VMs are read again. ESXi measures every 20 s. */
  loadAgeMs: 20_000,
  logoutMs: 3_000,
  /** Pause after a refused password. By default, vCenter locks an account after five failures in three minutes. */
  loginPauseMs: 60_000,
  /** Time for vCenter's check of a migration, and the interval at which its task is polled. */
  checkMs: 30_000,
  checkPollMs: 250,
} as const;
