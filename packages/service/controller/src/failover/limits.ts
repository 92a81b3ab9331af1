export const failoverLimits = {
  /** Time between checks of a failed host without waiting VMs, and maximum age of a cached reason to hold a VM. */
  failureCooldownMs: 10_000,
  powerAsksAtOnce: 16,
  /** Usual time from the order to cut the power until the power control has reported "off" twice. */
  powerProofMs: 10_000,
} as const;
