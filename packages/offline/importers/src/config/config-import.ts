/** Input and result of an import of saved switch configurations. */
import type { Device, ImportResult, PortHint } from "@trunkline/fabric";
import type { SwitchConfig, UnreadLine } from "./switch-config.ts";

export interface SavedFile {
  /** The path as messages show it. */
  readonly name: string;
  readonly text: string;
}

export interface FilePlace {
  readonly file: string;
  /** Counts from 1. */
  readonly line: number;
}

export interface ConfigImport extends ImportResult {
  /** By device name. */
  readonly places: ReadonlyMap<string, DevicePlaces>;
  readonly portHints: readonly PortHint[];
  readonly openTrunks: readonly OpenTrunk[];
  readonly files: readonly FileUse[];
  /** The parsed configuration of each switch. It has more settings than the fabric stores. */
  readonly configs: ReadonlyMap<string, SwitchConfig>;
  /** The sites come from SNMP locations, which may as well name two rooms. */
  readonly areSitesGuessed: boolean;
  readonly tunnels: TunnelFaults;
  /** By device name. Includes the doubts about tunnels. */
  readonly unreadLines: ReadonlyMap<string, readonly UnreadLine[]>;
  /** Imports all switches as they are after the commands, which are given by device name. */
  readonly importAgain: (
    commands: ReadonlyMap<string, readonly string[]>,
  ) => Pick<ConfigImport, "fabric" | "tunnels" | "unreadLines">;
  /** Reads one switch alone, as it is after the commands were entered. */
  readonly readAgain: (device: string, commands: readonly string[]) => Device | undefined;
}

export interface DevicePlaces {
  /** The line with the host name. */
  readonly device: FilePlace;
  readonly vlans: ReadonlyMap<number, FilePlace>;
  readonly ports: ReadonlyMap<string, PortPlaces>;
  /** By gateway name. */
  readonly gateways: ReadonlyMap<string, FilePlace>;
}

export interface PortPlaces {
  readonly port: FilePlace;
  /** The VLAN list of the port or of its link group. For a port with unknown VLANs, the line that was not understood. */
  readonly vlans: FilePlace;
  /** The lists of the link group and of the member, if the member repeats it. A repair must change both. */
  readonly repeatedVlans?: readonly FilePlace[];
  readonly mtu?: FilePlace;
}

/** An enabled trunk whose cable is unknown. */
export interface OpenTrunk {
  readonly device: string;
  readonly port: string;
  readonly description?: string;
  readonly place: FilePlace;
}

export interface FileUse {
  readonly name: string;
  readonly kind: "configuration" | "neighbours" | "mac-table" | "vlan-table" | "cables" | "sites" | "unused";
  readonly device?: string;
  /** Names the version that was read, if the input has several of the device. */
  readonly version?: string;
  /** The reason why an unused file was not read. */
  readonly why?: string;
  /** An unused file has an older version of a used one, or nothing that looks like network data. Default: data is missing. */
  readonly content?: "replaced" | "unrelated";
}

export interface TunnelFaults {
  /** The faults that look like mistakes even if no host is known. */
  readonly evident: readonly LeafFault[];
  /** Returns the reasons why a leaf is outside the main island of a segment, including those that may be intended. */
  readonly of: (leaf: string, segment: string) => readonly LeafFault[];
}

export interface LeafFault extends TunnelFault {
  readonly segment: string;
  /** The leaf that the fault separates, and a leaf of the main island. */
  readonly leaf: string;
  readonly model: string | undefined;
  /** False if a design could want the separation. */
  readonly isMistake: boolean;
}

export interface TunnelFault {
  readonly kind: Conflict | "defect" | "unmapped" | "sessions";
  /** Tells the defects of a leaf apart. */
  readonly cause?: string;
  /** The leaf that needs the change. */
  readonly device: string;
  readonly message: string;
  /** The faulty line, then the line of a leaf where the VLAN works. */
  readonly places: readonly FilePlace[];
  /** Not proven yet. */
  readonly commands: readonly string[];
}

export type Conflict = "vni" | "udp-port" | "targets" | "multicast" | "flood-list";
