/** Checks whether one host is set up as Trunkline needs it. Changes nothing. */
import type { Known } from "@trunkline/migration";

export type PingAccess = { readonly kind: "allowed" | "missing" } | { readonly kind: "denied"; readonly why: string };

export type RootAccess =
  | { readonly kind: "root" }
  | { readonly kind: "granted"; readonly user: string }
  | { readonly kind: "denied"; readonly user: string; readonly why: string };

export interface MissingPrograms {
  readonly names: readonly string[];
  /** Absent if the package manager is unknown. */
  readonly installCommand?: string | undefined;
}

export interface HostDiagnostics {
  /** Looks for the programs that the checks of networks and disks run. */
  missingPrograms(signal: AbortSignal): Promise<Known<MissingPrograms>>;
  hasAddress(address: string, signal: AbortSignal): Promise<Known<boolean>>;
  /** Returns the proven difference to the clock of this machine. The duration of the query does not count. */
  clockSkewMs(signal: AbortSignal): Promise<Known<number>>;
  pingAccess(signal: AbortSignal): Promise<Known<PingAccess>>;
  /** Returns whether the login user is root, or may act as root without a password. */
  rootAccess(signal: AbortSignal): Promise<Known<RootAccess>>;
}
