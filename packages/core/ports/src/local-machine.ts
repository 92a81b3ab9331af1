import type { HostName } from "@trunkline/model";

/** `later`: the hook asks to be run again. */
export type HookResult = { readonly kind: "passed" } | { readonly kind: "later" | "refused"; readonly why: string };

/** The machine that runs the controller. All methods reject if a program cannot be started or takes too long. */
export interface LocalMachine {
  /** True if the service starts when the machine boots. */
  isServiceEnabled(name: string, signal: AbortSignal): Promise<boolean>;
  /** Runs a command from the administrator's configuration for a host. */
  runHook(command: readonly string[], host: HostName, signal: AbortSignal): Promise<HookResult>;
}
