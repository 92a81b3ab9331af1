export type InstallProgress =
  /** No installation of this run was started since the host booted. */
  | { readonly kind: "unknown" }
  /** `log` is the end of the package manager's output. */
  | { readonly kind: "running"; readonly log?: string }
  | { readonly kind: "succeeded" }
  | { readonly kind: "failed"; readonly why: string };
