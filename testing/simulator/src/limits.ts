export const limits = {
  /** Timers that one `run` may fire before it counts as an endless loop. */
  clockSteps: 20_000_000,
  /** Turns of the event loop that are scheduled together. Real input and output is handled after them. */
  turnsAtOnce: 32,
  timers: 1_000_000,
  /** One day. Node.js fires timers of more than 24.8 days at once. */
  timerMs: 86_400_000,
  /** Recorded violations and lines of history. A run that breaks a rule usually breaks it often. */
  violations: 100,
  historyLines: 64,
  /** `max_client_requests` in libvirtd.conf. */
  requestsPerConnection: 5,
  devicesVisited: 10_000,
} as const;

/** In milliseconds unless the name says otherwise. Measured with libvirt 9.0 and QEMU 7.2 (docs/contributors/state-machine.md). */
export const pace = {
  /** Delay of the second copy of a repeated request. */
  repeatMs: 2_000,
  /** One-way latency between the controller and a daemon. Each message takes between 50 % and 150 % of it. */
  latencyMs: 0.4,
  questionMs: 1,
  beginMs: 20,
  prepareMs: 350,
  /** From Finish to the guest's first instruction, and from there to the answer. */
  finishMs: 15,
  finishAnswerMs: 25,
  confirmMs: 90,
  destroyMs: 60,
  /** libvirt refuses a call that has waited this long for the job of its VM (`VIR_JOB_WAIT_TIME`). */
  jobWaitMs: 30_000,
  guestShutdownMs: 4_000,
  abortMs: 250,
  clearIncomingMs: 250,
  /** Time until QEMU notices that the other end has closed the data channel. */
  channelClosedMs: 100,
  /** Measured timeout of libvirt's keepalive between two daemons, which is set to five times 5 s. */
  keepaliveMs: 28_900,
  /** Linux closes a TCP connection without acknowledgements after this time: tcp_retries2 = 15 (ip-sysctl). */
  channelTimeoutMs: 924_600,
  /** Time until a monitor that hangs in the last pass answers after the link is back: the next retransmission. */
  monitorFreedMs: 10_000,
  /** Time to stop a guest, send its device state and start it again, without the last pages. */
  deviceStateMs: 40,
  /** QEMU announces a guest at once, and again after steps of 50, 150 and 250 ms (announce-* parameters). */
  announceMs: [0, 50, 200, 450],
  wireMs: 0.1,
  echoMs: 5,
  diskBps: 2e9,
  /** From the switch of a disk in QEMU until libvirt has stored the new definition. */
  switchStoredMs: 140,
  /** sanlock with its usual `io_timeout` of 10 s: renewals, the state FAIL, and DEAD after the watchdog has fired. */
  leaseRenewMs: 20_000,
  leaseFailsMs: 80_000,
  leaseDeadMs: 140_000,
  watchdogMs: 50_000,
  /** Time until the kernel writes a renamed file's folder to disk without a request. */
  folderSyncMs: 5_000,
  /** Connection timeout for a host that is off. */
  connectMs: 5_000,
  /** Answer time of management controllers, and the timeout if one does not answer. */
  powerMs: 50,
  powerDeadlineMs: 10_000,
  /** Times for an orderly shutdown, for cutting the power, and for booting until libvirt answers. */
  shutDownMs: 15_000,
  cutMs: 1_000,
  bootMs: 90_000,
  /** From the end of its guests until a host that shuts down is off. */
  afterGuestsMs: 10_000,
  installMs: 60_000,
  upBeforeMs: 30 * 86_400_000,
  /** Timeouts of calls, the same as in the libvirt adapter. */
  questionDeadlineMs: 15_000,
  phaseDeadlineMs: 60_000,
  observeDeadlineMs: 5_000,
  maxDowntimeMs: 300,
} as const;
