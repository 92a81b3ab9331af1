/**
 * Updates the software of one host.
 *
 * Duties of an implementation:
 * 1. `waiting` refreshes the package lists and changes nothing else.
 * 2. `begin` and `reboot` act only if the host is still in the boot `bootId`. The host checks this itself, so a late or
 *    repeated order has no effect after a reboot.
 * 3. `begin` starts at most one installation for each run, however often it is called. The installation continues
 *    without the connection and without the controller.
 * 4. `begin` installs nothing if the updates would remove other packages than `consent.removes`.
 * 5. Reject with `host.unreachable` or `host.failed`. An order may then have arrived.
 */
import type { HostHealth, HostObstacles, HostUpdates, InstallProgress } from "@trunkline/model";

export type HostSystem = Pick<
  HostHealth,
  | "clockOffsetMs"
  | "clockErrorMs"
  | "mounts"
  | "microcode"
  | "cpuFeatures"
  | "failedUnits"
  | "hasKvm"
  | "addresses"
  | "speedsMbps"
>;

/** What an operator has agreed to for one installation. */
export interface InstallConsent {
  /** undefined: the run was stored without this list, so any package may be removed. */
  readonly removes?: readonly string[] | undefined;
  readonly acceptsLicenses?: boolean | undefined;
}

export interface HostSoftware {
  waiting(signal: AbortSignal): Promise<Omit<HostUpdates, "host" | "checkedAt">>;
  /** Downloads the waiting updates, and installs nothing. */
  download(signal: AbortSignal): Promise<void>;
  system(signal: AbortSignal): Promise<HostSystem>;
  /** @param run consists of letters, digits and dashes. */
  begin(run: string, bootId: string, signal: AbortSignal, consent?: InstallConsent): Promise<void>;
  progress(run: string, signal: AbortSignal): Promise<InstallProgress>;
  /** Returns the reasons to reboot. Empty: none. */
  rebootReasons(signal: AbortSignal): Promise<readonly string[]>;
  obstacles(signal: AbortSignal): Promise<HostObstacles>;
  bootId(signal: AbortSignal): Promise<string>;
  /** Resolves when the host has accepted the order. */
  reboot(bootId: string, signal: AbortSignal): Promise<void>;
}
