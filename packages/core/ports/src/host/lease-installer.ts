/**
 * Installs and configures sanlock on one host.
 *
 * Duties of an implementation:
 * 1. Refuse hosts that share the watchdog with another machine, such as containers and lab hosts.
 * 2. Restart neither VMs nor libvirt.
 * 3. Reject with `lease.refused` if the host reports an error.
 */
import type { LeaseFileChange } from "@trunkline/model";
import type { LeaseSettings } from "./lease-manager.ts";

/** Duration of a watchdog's trial: longer than three timeouts. */
export const watchdogTrialS = 200;

export interface LeaseStorage {
  /** `absent`: only the folder exists. The remaining fields then describe the folder. */
  readonly kind: string;
  readonly fileSystem: string;
  /** `empty`, `lease`, `data` or `unreadable`. */
  readonly content: string;
  /** `UID:GID` of the user sanlock. undefined: the user does not exist before sanlock is installed. */
  readonly user: string | undefined;
  readonly owner: string;
  readonly mode: string;
  readonly canSanlockWrite: boolean;
  readonly canRootWrite: boolean;
  /** Only for block devices. */
  readonly bytes: number | undefined;
  /** Booleans of sanlock that are off, while SELinux enforces its policy. */
  readonly forbidden: readonly string[];
}

export interface LeaseSurvey {
  readonly hostname: string;
  /** Installed programs among sanlock, wdmd and sanlk-reset. */
  readonly programs: ReadonlySet<string>;
  /** Contents of the existing configuration files, by their paths. */
  readonly files: ReadonlyMap<string, string>;
  /** Running daemons among sanlock and wdmd. */
  readonly running: ReadonlySet<string>;
  readonly watchdogs: readonly { readonly state: string; readonly module: string; readonly identity: string }[];
  /** The configuration file that makes sanlock run without a watchdog, if there is one. */
  readonly watchdogDisabledBy: string | undefined;
  /** The host's number from an earlier preparation. */
  readonly configuredNumber: number | undefined;
  readonly lockspaces: readonly string[];
  /** Definitions of VMs that use the storage. */
  readonly vms: readonly string[];
  readonly storage: LeaseStorage;
}

export interface LeaseFile {
  readonly file: string;
  readonly text: string;
}

export interface LeaseInstaller {
  /** Changes nothing. @param path the storage of the leases. */
  survey(path: string, signal: AbortSignal): Promise<LeaseSurvey>;
  /** Returns all files that the host needs for these settings. Does not contact the host. */
  filesFor(survey: LeaseSurvey, settings: LeaseSettings): readonly LeaseFile[];
  /** Only sanlock is required. Other packages are left out if the distribution lacks them. */
  install(packages: readonly string[], signal: AbortSignal): Promise<void>;
  /** Keeps the original files for `undo`. */
  write(files: readonly LeaseFile[], signal: AbortSignal): Promise<void>;
  /** Starts the daemons and joins the lockspace. @param createsLeases overwrites the storage with empty leases first. */
  join(settings: Omit<LeaseSettings, "number">, createsLeases: boolean, signal: AbortSignal): Promise<void>;
  /** Gives the lease back and restores the original files. */
  undo(dryRun: boolean, signal: AbortSignal): Promise<readonly LeaseFileChange[]>;
  /**
   * Stops the process that keeps the watchdog from firing, so the host resets itself. Refuses a host that runs VMs.
   * @returns the boot ID from before the trial.
   */
  tryWatchdog(signal: AbortSignal): Promise<string>;
  bootId(signal: AbortSignal): Promise<string>;
}
