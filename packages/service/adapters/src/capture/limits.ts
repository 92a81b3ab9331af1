export const captureLimits = {
  /**
   * Maximum number of packets read from one capture. 30 s of a busy uplink contain a few hundred hellos and
   * announcements.
   */
  capturePackets: 100_000,
} as const;
