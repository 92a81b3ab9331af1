import type { VmObservation } from "./records/vm.ts";

/** Labels and values of what a manager reports about a VM, for commands and pages. */
export function managedFacts({ managed }: Pick<VmObservation, "managed">): readonly (readonly [string, string])[] {
  if (managed === undefined) return [];
  const { key, nics, haState, lock } = managed;
  return [
    ["VMID", key],
    ...(haState === undefined ? [] : [["HA state", haState] as const]),
    ...(lock === undefined ? [] : [["Lock", lock] as const]),
    ...nics.map(
      ({ name, network, tag, isConnected }) =>
        [
          name,
          `${network || "unknown network"}${tag === undefined ? "" : `, VLAN ${tag}`}${isConnected ? "" : ", disconnected"}`,
        ] as const,
    ),
  ];
}
