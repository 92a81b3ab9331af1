/** The files behind a report, and the lines in which they describe devices, ports and gateways. */
import type { ImportNote } from "@trunkline/fabric";
import type { ConfigImport, DevicePlaces, FileUse, Teaming } from "@trunkline/importers";

export interface ReportSources {
  readonly files: readonly InputFile[];
  readonly notes: readonly ImportNote[];
  /** Lines of switch configurations, by device. */
  readonly places: ReadonlyMap<string, DevicePlaces>;
  /** Rows of RVTools sheets, by `HOST`, `HOST/UPLINK`, `HOST/PORT GROUP` or `VM`. */
  readonly rows: ReadonlyMap<string, { readonly file: string; readonly sheet?: string; readonly row: number }>;
  /** NICs and hosts in recordings of managers whose networks are not understood. */
  readonly unknownNetworks?: readonly { readonly name: string; readonly why: string }[];
  /** The trunks with unknown cables, as a CSV to fill in. */
  readonly cableTemplate?: string;
  readonly switches?: Pick<
    ConfigImport,
    "configs" | "portHints" | "areSitesGuessed" | "readAgain" | "importAgain" | "tunnels" | "unreadLines"
  >;
  readonly teaming?: readonly Teaming[];
  /** Commands whose unread lines the user has declared harmless. */
  readonly accepted?: readonly string[];
}

export interface InputFile extends Pick<FileUse, "content" | "version"> {
  readonly name: string;
  readonly kind:
    | "configuration"
    | "neighbours"
    | "mac-table"
    | "vlan-table"
    | "cables"
    | "sites"
    | "rvtools"
    | "manager"
    | "fabric"
    | "unused";
  readonly device?: string;
  /** Reason why the file was not used. */
  readonly why?: string;
}

export interface SourcePlace {
  readonly file: string;
  readonly sheet?: string;
  /** Line of a text file, or row of a sheet. */
  readonly line: number;
}

export const skippedFiles = (files: readonly InputFile[]): readonly InputFile[] =>
  files.filter(({ kind, content }) => kind === "unused" && content !== "replaced");
