export const libvirtLimits = {
  /** Timeout for Begin, Prepare, Finish and Confirm. Prepare starts QEMU, which took up to 5 s in tests. */
  phaseCallMs: 60_000,
} as const;
