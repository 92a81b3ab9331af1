import type { SwitchStatus } from "@trunkline/model";

export interface SwitchRow extends Omit<SwitchStatus, "answer" | "loads"> {
  readonly device: string | null;
  readonly ports: number | null;
  /** Null means unknown, not zero. */
  readonly vlans: number | null;
  readonly macs: number | null;
  readonly neighbours: number | null;
}

export function switchRow({ answer, loads: _loads, ...rest }: SwitchStatus): SwitchRow {
  const { device, sources, ports, vlans, macs, neighbours } = answer?.reading ?? {};
  return {
    ...rest,
    device: device === undefined ? null : (device.vendorGuess ?? device.sysObjectId),
    ports: ports?.length ?? null,
    vlans: (sources?.vlans ?? null) === null ? null : (vlans?.length ?? null),
    macs: (sources?.macs ?? null) === null ? null : (macs?.length ?? null),
    neighbours: neighbours?.length ?? null,
  };
}
