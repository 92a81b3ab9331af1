export const limits = {
  /** Maximum number of listeners on one signal. More listeners indicate a leak, and Node prints a warning. */
  listenersOfSignal: 1_000,
  /** Number of moves in a support bundle if none are named, and maximum size of its log. */
  supportMoves: 20,
  supportLogLines: 5_000,
  supportLogBytes: 16 * 1024 ** 2,
  /**
   * Maximum `Retry-After` that a command accepts, and maximum number of waits per request. The controller's own limit
   * is per minute.
   */
  retryAfterS: 120,
  retryAfterWaits: 5,
  /**
   * Maximum duration of one step of this wait. Each step restarts the request timeout, so it must be shorter than that.
   */
  retryAfterStepMs: 10_000,
  leaseTimeoutMs: 240_000,
  standbyAskMs: 1_000,
  /** Remaining validity below which the doctor reports a certificate. Renewal should happen earlier. */
  certificateSoonMs: 14 * 86_400_000,
  /** Timeout for one check of the doctor. ssh needs 5 s to give up a connection. */
  doctorQuestionMs: 8_000,
  /** Timeout for the check of a Redfish service: up to seven requests, of which each may take several seconds. */
  doctorRedfishMs: 60_000,
  /** Timeout for the second attempt on a host that runs commands, but whose libvirt was late. */
  doctorBusyHostMs: 30_000,
  /** Additional time for a check to explain its timeout. */
  doctorGraceMs: 500,
  /** Timeout and maximum output of a tool that is asked for its version. */
  toolVersionMs: 5_000,
  toolOutputBytes: 64 * 1024,
  toolMessageLength: 200,
  /** Maximum wait for host connections to close. The end of the process closes the rest. */
  closeMs: 1_000,
  /**
   * Free space for the store. Some thousand moves need some MB. Below the first value the doctor warns, below the
   * second value writes fail soon.
   */
  freeSpaceTightBytes: 1024 ** 3,
  freeSpaceNeededBytes: 64 * 1024 ** 2,
  /** Maximum clock difference at which the logs of two hosts can be compared. */
  clockSkewMs: 1_000,
  /** Maximum time until a background service responds after its start, and until a service has stopped. */
  startMs: 30_000,
  stopMs: 90_000,
  stopAskMs: 100,
  /** systemd-notify waits up to five seconds until systemd has read its message. */
  notifyMs: 10_000,
  trialBytes: 1024 * 1024,
  /**
   * Time after which a comparison for the API starts no further seed, because requests end after a minute. Then the
   * retry delay while another comparison runs.
   */
  trialS: 30,
  trialRetryS: 5,
  /** Timeout for switches that a command reads itself. Slow switches need up to two minutes. */
  switchReadMs: 130_000,
  secretBytes: 4_096,
  /** Maximum wait for VMs of a failed host. A storage lock alone may take three minutes. */
  restartTimeoutMs: 600_000,
  /** Maximum wait of a shell for completions, and number of VMs per request (the controller's maximum). */
  completionMs: 1_000,
  completionPage: 1_000,
} as const;
