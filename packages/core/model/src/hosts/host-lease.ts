import type { HostName } from "../ids.ts";

/**
 * The lease that a host renews on shared storage with sanlock, as the host reported it while it answered. A host that
 * cannot renew its lease is reset by its watchdog, so a dead lease proves that the host was off.
 */
export interface HostLease {
  readonly host: HostName;
  readonly number: number;
  /** Increases each time the host takes its lease, for example after a boot. */
  readonly generation: number;
  readonly owner: string;
  readonly renewS: number;
  /** Time from the last renewal until the watchdog has reset the host. It can be longer than sanlock assumes. */
  readonly deadAfterS: number;
  /** Why a dead lease would not prove that the host is off. null: it would. */
  readonly problem: string | null;
  readonly path?: string;
  /** Other hosts can reset the host through the storage, because sanlk-resetd runs. */
  readonly acceptsReset?: boolean;
  /** Renewals fail at present, so the watchdog will reset the host. */
  readonly isOverdue?: boolean;
  /** Weaknesses that do not invalidate the proof. */
  readonly warnings?: readonly string[];
  /** When `failover prepare --try-watchdog` last reset the host. */
  readonly watchdogTriedAt?: string;
  /**
   * Set before the controller releases the lease because storage has failed, until the lease is in use again. In
   * between, the host runs on without storage, so its dead lease proves nothing.
   */
  readonly releasedAt?: string;
}
