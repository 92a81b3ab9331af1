/** Input and result of an import of saved switch configurations. */
import type { ImportResult, PortHint } from "@trunkline/fabric";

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
  readonly kind: "configuration" | "neighbours" | "mac-table" | "cables" | "sites" | "unused";
  readonly device?: string;
  /** The reason why an unused file was not read. */
  readonly why?: string;
}
