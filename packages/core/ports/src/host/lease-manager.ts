/**
 * sanlock on one host. The lockspace `trunkline` has one lease for each host.
 *
 * Duty: all methods reject with `host.failed` if the host reports an error. In particular, a broken connection never
 * looks like a host without a lease.
 */

export interface Watchdog {
  readonly identity: string;
  /** NaN if the driver does not report it. */
  readonly timeoutS: number;
}

/** The identity of Linux's software watchdog. */
export const softdog = "Software Watchdog";

/** The record that `LeaseInstaller.tryWatchdog` leaves on the host. */
export interface WatchdogTrial {
  readonly watchdogs: readonly Watchdog[];
  readonly outcome: "running" | "reset" | "failed";
  /** Last time after the end of wdmd at which the host wrote to its disk. */
  readonly aliveS: number;
}

export interface LeaseSettings {
  /** The host's place in the lockspace, from 1. */
  readonly number: number;
  readonly path: string;
  /** Timeout of one access to the storage. The lease is renewed twice as rarely. */
  readonly ioTimeoutS: number;
}

export interface HeldLease extends LeaseSettings {
  readonly generation: number;
  /** The end of the lease resets the host only if it is marked as used. */
  readonly isUsed: boolean;
  readonly renewedAgoS: number;
}

/** The lease of any host, as this host has read it from the storage. */
export interface StoredLease {
  readonly number: number;
  readonly state: "LIVE" | "FAIL" | "DEAD" | "FREE" | "UNKNOWN";
  readonly generation: number;
  readonly owner: string;
  readonly renewedAgoS: number;
  /** Time from the last renewal that this host noticed until its last successful read of the storage. */
  readonly unchangedS: number;
}

export interface LeaseStatus {
  /** The host's name in the lockspace. Empty if sanlock does not run. */
  readonly owner: string;
  readonly usesWatchdog: boolean;
  /** Time from the last keepalive until the reset, as sanlock assumes it. */
  readonly watchdogFireS: number;
  readonly held: HeldLease | undefined;
  /** Undefined if the host was not prepared. */
  readonly configured: LeaseSettings | undefined;
  /** True if `take` was called since the host's boot. */
  readonly isWanted: boolean;
  readonly startsAtBoot: boolean;
  readonly acceptsReset: boolean;
  /** Only active devices. */
  readonly watchdogs: readonly Watchdog[];
  /** The software watchdog has the option soft_noboot. */
  readonly isSoftResetDisabled: boolean;
  readonly trial: WatchdogTrial | undefined;
  /** Durations of the reads and writes of recent renewals. */
  readonly accessesMs: readonly number[];
  /** Outdated while this host cannot renew its own lease: healthy hosts then appear as DEAD. */
  readonly stored: readonly StoredLease[];
}

export interface LeaseManager {
  /** A host without sanlock has a lease that is neither held nor configured. */
  status(signal: AbortSignal): Promise<LeaseStatus>;
  /** Lets a host that has booted take its lease. */
  take(signal: AbortSignal): Promise<void>;
  /** Afterwards, a lease that ends does not reset the host. */
  release(signal: AbortSignal): Promise<void>;
  /** Afterwards, a lease that ends resets the host. */
  use(signal: AbortSignal): Promise<void>;
  /** Takes a lost lease again. Joining takes 20 s or longer, so it continues in the background. */
  rejoin(settings: LeaseSettings, signal: AbortSignal): Promise<void>;
  /** Asks another host through the storage to reset itself. It obeys only while its lease has this generation. */
  requestReset(lease: Pick<HeldLease, "number" | "generation">, signal: AbortSignal): Promise<void>;
}
