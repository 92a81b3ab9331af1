/**
 * Tables of the switches in an EVPN fabric. A switch knows only its own view: the leaf of a VM lists its address as
 * local, all other switches send its frames into a tunnel. A check therefore needs the tables of several switches.
 */

export interface EvpnTable {
  readonly device: string;
  /** Platform of the command line. Absent for Linux with FRR. */
  readonly platform?: "eos" | "nx-os" | "junos";
  /** Addresses of the tunnel endpoints of this switch, as other switches report them. */
  readonly vteps: readonly string[];
  readonly macs: readonly EvpnMac[];
  readonly addresses: readonly EvpnAddress[];
  /** Limit of duplicate detection. Null if disabled, absent if unknown. */
  readonly detection?: DuplicateDetection | null;
}

export type EvpnPlace =
  | { readonly kind: "local"; readonly port: string }
  | {
      readonly kind: "remote";
      /** Address of the remote tunnel endpoint, or the identifier of an Ethernet segment. */
      readonly vtep: string;
      /** Tunnel endpoints of all leaves of the VM's Ethernet segment. Empty if the switch does not report them. */
      readonly segmentVteps?: readonly string[];
    };

export const tunnelEndsOf = ({
  vtep,
  segmentVteps = [vtep],
}: Extract<EvpnPlace, { readonly kind: "remote" }>): readonly string[] => segmentVteps;

export interface EvpnMac {
  readonly mac: string;
  readonly vni: number;
  readonly place: EvpnPlace;
  /** Sequence number of the address (RFC 7432, 7.7). 0 if it has never moved, absent if not reported. */
  readonly sequence?: number;
  /** Moves counted by duplicate detection, and seconds since the first. Absent if there are none. */
  readonly recent?: { readonly moves: number; readonly firstAgoS: number };
  readonly isDuplicate: boolean;
  /** True if the switch reports that it ignores this duplicate. If absent, the `detection` settings decide. */
  readonly isIgnored?: boolean;
  /** True for a static entry: the whole fabric ignores moves of the address (RFC 7432, 15.2). */
  readonly isFixed?: boolean;
}

export interface EvpnAddress {
  readonly address: string;
  readonly mac: string;
  readonly vni: number;
  readonly place: "local" | "remote";
}

export interface DuplicateDetection {
  readonly moves: number;
  readonly withinS: number;
  /**
   * Seconds for which a duplicate is ignored. "for-good" means until an administrator clears it, 0 means that it is
   * only reported.
   */
  readonly freezeS: number | "for-good";
}

export interface EvpnRoute {
  readonly device: string;
  readonly address: string;
  /** Next hops (VTEPs). Empty if only the subnet has a route, or if the VM is local. */
  readonly vteps: readonly string[];
}

export interface EvpnView {
  readonly tables: readonly EvpnTable[];
  readonly routes: readonly EvpnRoute[];
}

export const localIn = ({ tables }: EvpnView, mac: string): readonly string[] =>
  tables.flatMap(({ device, macs }) =>
    macs.some((one) => one.mac === mac && one.place.kind === "local") ? [device] : [],
  );

export const addressesIn = ({ tables }: EvpnView, mac: string): readonly string[] => [
  ...new Set(tables.flatMap(({ addresses }) => addresses.flatMap((one) => (one.mac === mac ? one.address : [])))),
];

export const isIgnored = ({ detection }: EvpnTable, mac: EvpnMac): boolean =>
  mac.isDuplicate && (mac.isIgnored ?? (detection !== undefined && detection !== null && detection.freezeS !== 0));

export const isAtLimit = (detection: DuplicateDetection, recent: EvpnMac["recent"]): boolean =>
  (recent?.moves ?? 0) + 1 >= detection.moves;

export const isNextIgnored = ({ detection, macs }: EvpnTable, mac: string): boolean =>
  detection !== undefined &&
  detection !== null &&
  detection.freezeS !== 0 &&
  macs.some((one) => one.mac === mac && !one.isDuplicate && isAtLimit(detection, one.recent));

export function sequenceIn({ tables }: EvpnView, mac: string): number | undefined {
  const found = tables.flatMap(({ macs }) => macs.flatMap((one) => (one.mac === mac ? (one.sequence ?? []) : [])));
  return found.length === 0 ? undefined : Math.max(...found);
}
