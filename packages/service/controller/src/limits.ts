export const controllerLimits = {
  /** Maximum number of common networks that are tried between two hosts. */
  sharedNetworks: 4,
  /** Maximum number of places that observe a VM. Also limits its NICs and parallel queries. */
  vantagePoints: 4,
  /**
   * Maximum number of listeners on an abort signal. Node warns above ten, but a plan runs a dozen queries for each
   * migration and one for every switch.
   */
  concurrentQuestions: 10_000,
  /** Interval for planning standby, and the averaging period of its loads. */
  powerWatchMs: 60_000,
  /**
   * Maximum number of hosts that are evacuated for standby in parallel, because migrations share their links with other
   * traffic.
   */
  emptiedAtOnce: 4,
  /** Minimum time between two balancing migrations of a VM, so that its load on the new host is measured first. */
  balanceCooldownMs: 600_000,
  /** For this many such times, balancing does not return a VM to a host that it has left. */
  balanceReturnRests: 6,
  definitionRoundMs: 60_000,
} as const;
