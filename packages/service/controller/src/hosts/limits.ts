export const hostLimits = {
  loadSamples: 240,
  /** Samples per VM: half an hour, because a cluster can have 20,000 VMs. */
  vmLoadSamples: 120,
} as const;
