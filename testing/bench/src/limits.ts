export const limits = {
  listenersOfSignal: 1_000,
  versionMs: 5_000,
  /** Timeout of a command. A migration takes seconds, on a busy machine up to a minute. */
  commandMs: 120_000,
  /** The service first resolves unfinished migrations, possibly with unreachable hosts. */
  serviceReadyMs: 180_000,
  /** hbal needs minutes per move for a large cluster. */
  hbalMs: 3_600_000,
  commandOutputBytes: 4 * 1024 * 1024,
  excerptChars: 4_000,
  echoMs: 30_000,
  captureStartMs: 10_000,
  /** More than an hour of an echo session with 200 messages per second. */
  capturePackets: 2_000_000,
  loadMs: 300_000,
  argument: 10_000,
  packets: 1_000_000_000,
} as const;
