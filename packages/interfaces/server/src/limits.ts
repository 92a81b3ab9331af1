/** Fixed limits of the HTTP interface. The configuration contains the others. */
export const httpLimits = {
  /** Maximum time to receive a whole request, and its headers. Limits how long slow senders hold a connection. */
  requestMs: 30_000,
  /** Time in which checks of recommendations begin. The last ones may take 24 s, and a request must end within a minute. */
  balanceChecksMs: 25_000,
  headersMs: 10_000,
  connectionsCheckMs: 5_000,
  /** Timeout of idle connections. Above the usual minute of proxies, so that the proxy closes the connection first. */
  keepAliveMs: 72_000,
  /** Maximum time for running requests when the service stops. */
  closeGraceMs: 10_000,
  headerBytes: 16 * 1024,
  paramChars: 1_024,
  /** Maximum time to answer a request. Previews query hosts. */
  answerMs: 60_000,
  /** The same for requests that run the checks of migrations, whose packet tests wait for busy hosts. */
  checksAnswerMs: 240_000,
  /** Minimum size of compressed answers. Smaller answers fit into a few packets. */
  compressedBytes: 4_096,
  problemFields: 20,
  problemFieldChars: 200,
  subjectChars: 200,
  keyChars: 255,
  /**
   * Interval in which repeated refusals of a read request are logged once, and maximum number of remembered refusals.
   */
  refusedAgainMs: 60_000,
  refusedReads: 10_000,
  secretBytes: 32,
  secretChars: 512,
  /**
   * scrypt (RFC 7914) with the cost from OWASP's Password Storage Cheat Sheet for 32 MiB of memory: N = 2^15, r = 8, p
   * = 3. One hash takes a quarter of a second.
   */
  scryptCost: 32_768,
  scryptBlockSize: 8,
  scryptParallel: 3,
  scryptMemoryBytes: 64 * 1024 * 1024,
  scryptSaltBytes: 16,
  scryptHashBytes: 32,
  /** Maximum number of parallel password hashes. libuv has four threads, which file access also needs. */
  hashesAtOnce: 2,
  accounts: 10_000,
  forgetAnswersMs: 3_600_000,
  /**
   * Maximum unsent data for one client of the event stream, in addition to system buffers. Above the limit, the client
   * is disconnected.
   */
  eventClientBytes: 256 * 1024,
  eventBatch: 500,
  /**
   * Interval of comments in the event stream. They keep proxies from closing an idle stream and reveal lost clients.
   */
  heartbeatMs: 15_000,
  /** Delay before a disconnected or rejected client should try again. */
  eventRetryS: 5,
  /** Maximum number of open consoles. Each console has its own connection to a host. */
  consoles: 100,
  /** Maximum unsent data for a browser: some pictures of a large screen. */
  consoleUnsentBytes: 64 * 1024 * 1024,
  /** Maximum size of a message from a browser, such as pasted text. */
  socketMessageBytes: 1024 * 1024,
  rateWindowMs: 60_000,
  /** Maximum age of a forwarded request. Allows for small clock differences. */
  callerSignatureMs: 60_000,
  tlsFileBytes: 1024 * 1024,
} as const;

export interface HttpLimits {
  readonly bodyBytes: number;
  readonly requestsPerMinute: number;
  readonly loginsPerMinute: number;
  readonly connections: number;
  readonly eventClients: number;
  readonly loginHours: number;
  readonly answersHours: number;
}
