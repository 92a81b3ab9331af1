export type InstallProgress =
  /** No installation of this run was started since the host booted. */
  | { readonly kind: "unknown" }
  /** `log` is the end of the package manager's output. `lock` is its message about a lock that it waits for. */
  | { readonly kind: "running"; readonly log?: string; readonly lock?: string }
  | { readonly kind: "succeeded" }
  /** `logFile` is the path of the complete output on the host. */
  | { readonly kind: "failed"; readonly why: string; readonly logFile?: string };

/** What forbids a host to reboot. */
export interface HostObstacles {
  /** Damage of the installed packages, each with its repair. A host with such damage takes no VMs either. */
  readonly problems: readonly string[];
  /** Programs that block a reboot. */
  readonly inhibitors: readonly string[];
}
