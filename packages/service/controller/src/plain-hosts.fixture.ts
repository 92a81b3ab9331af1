import type { HostSpec } from "@trunkline/simulator";

/** Hosts of 8 GiB with a migration network. */
export const plainHosts = (names: readonly string[]): readonly HostSpec[] =>
  names.map((name, at) => ({
    name,
    memoryMiB: 8_192,
    cpuThreads: 8,
    migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
  }));
