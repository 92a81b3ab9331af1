/** Joins the sheets of an RVTools export, for planning and for the fabric document. Pure. */
import { remembered } from "@trunkline/model";
import type { PowerState } from "@trunkline/model";
import { countedOnce } from "../counted-once.ts";
import type { Notes } from "../notes.ts";
import type { Sheet } from "../tables/sheet.ts";
import { rowsIn } from "../tables/table.ts";
import type { RowOf } from "../tables/table.ts";
import { EsxHosts } from "./hosts.ts";
import type { EsxCluster, EsxHost } from "./hosts.ts";
import { locationOf } from "./location.ts";
import { PortGroups } from "./port-groups.ts";
import { networkColumns, vHost, vInfo, vNetwork, vNic } from "./sheets.ts";
import type { VmRow } from "./sheets.ts";
import { VmDetails } from "./vm-details.ts";

export interface RvtoolsExport {
  readonly clusters: readonly EsxCluster[];
  readonly hosts: EsxHosts;
  /** Without templates, placeholders and the agents of vSphere. */
  readonly vms: readonly EsxVm[];
  readonly details: VmDetails;
  readonly portGroups: PortGroups;
}

export interface EsxVm {
  readonly name: string;
  readonly row: VmRow;
  readonly host: EsxHost;
  readonly power: PowerState;
  readonly adapters: readonly VmAdapter[];
}

export interface VmAdapter {
  readonly network: string;
  /** Empty: unknown. */
  readonly switch: string;
  /** Absent: only vInfo names the network. */
  readonly row?: RowOf<typeof vNetwork>;
}

export function readExport(sheets: readonly Sheet[], notes: Notes): RvtoolsExport {
  const hostRows = rowsIn(sheets, vHost);
  const hosts = new EsxHosts(hostRows, notes);
  if (hostRows.length === 0) for (const row of rowsIn(sheets, vNic)) hosts.hostOf(row);
  const rows = distinctVms(rowsIn(sheets, vInfo), notes);
  const details = new VmDetails(rows, notes);
  const adapters = details.of(rowsIn(sheets, vNetwork));
  const omitted = { templates: 0, placeholders: 0, agents: 0 };
  const vmOf = (row: VmRow): EsxVm | undefined => {
    const name = row.text("name");
    if (row.flag("template") === true) omitted.templates += 1;
    else if (row.flag("placeholder") === true) omitted.placeholders += 1;
    else if (/^vCLS(?:-[\da-f-]{8,}| \(\d+\)|-\d+)?$/.test(name)) omitted.agents += 1;
    else if (name === "") throw row.wrong("name", "the name of the VM is missing");
    else
      return { name, row, power: powerOf(row), host: hosts.hostOf(row), adapters: adaptersOf(row, adapters.get(row)) };
    return undefined;
  };
  const vms = rows.flatMap((row) => notes.attempt("VM", row.text("name"), () => vmOf(row)) ?? []);
  notes.addCount(omitted.templates, "template", "left out");
  notes.addCount(omitted.placeholders, "placeholder", "of Site Recovery Manager left out");
  notes.addCount(omitted.agents, "vCLS VM", "left out, because only vSphere needs them");
  return { clusters: hosts.clusters(notes), hosts, vms, details, portGroups: new PortGroups(sheets, hosts, notes) };
}

/** Clones may share a UUID, and VMs in different folders a name, so equal keys within one sheet are numbered. */
function distinctVms(rows: readonly VmRow[], notes: Notes): readonly VmRow[] {
  const hasUuids = rows.every((row) => row.has("uuid"));
  let [sheet, counts] = [rows[0]?.sheet, new Map<string, Map<string | VmRow, number>>()];
  const keyOf = (row: VmRow): string => {
    if (row.sheet !== sheet) [sheet, counts] = [row.sheet, new Map<string, Map<string | VmRow, number>>()];
    const { serverId, server, datacenter, cluster } = locationOf(row);
    const uuid = hasUuids ? row.text("uuid").toLowerCase() : "";
    const key = JSON.stringify([
      serverId || server,
      ...(uuid === "" ? [datacenter, cluster, row.text("name")] : [uuid]),
    ]);
    const numbers = remembered(counts, key, () => new Map<string | VmRow, number>());
    return `${key}${remembered(numbers, uuid === "" ? row : row.text("name"), () => numbers.size)}`;
  };
  return countedOnce(rows, keyOf, "VM", notes);
}

function adaptersOf(vm: VmRow, rows: readonly RowOf<typeof vNetwork>[] = []): readonly VmAdapter[] {
  const listed = rows.map((row) => ({ network: row.text("network"), switch: row.text("switch"), row }));
  const adapters = listed.some(({ network }) => network !== "")
    ? listed
    : networkColumns.map((column) => ({ network: vm.text(column), switch: "" }));
  // RVTools writes "none" for an adapter without a network.
  return adapters.filter(({ network }) => network !== "" && network !== "none");
}

function powerOf(row: VmRow): PowerState {
  switch (row.text("power").toLowerCase().replaceAll(/\s/g, "")) {
    case "poweredon":
      return "running";
    // Suspended VMs keep their memory on disk.
    case "poweredoff":
    case "suspended":
      return "shutoff";
    default:
      throw row.wrong("power", `"${row.text("power")}" is none of poweredOn, poweredOff and suspended`);
  }
}
