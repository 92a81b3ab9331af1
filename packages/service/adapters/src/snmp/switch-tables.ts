/**
 * SNMP tables of one switch.
 *
 * Implementations return rows sorted by index and without duplicates. Missing, hidden and unreadable columns are empty.
 */
import type { ColumnName } from "./columns.ts";
import type { MacColumnName, MacRows } from "./mac-rows.ts";
import type { Row } from "./row.ts";
import type { SwitchVlan, PhysicalPort } from "@trunkline/model";

export interface VlanTable {
  readonly source: string;
  readonly vlans: readonly SwitchVlan[];
  /** VLAN of untagged frames for each port, or a mark that the port's VLANs are unknown. */
  readonly ports: ReadonlyMap<number, Pick<PhysicalPort, "pvid" | "vlansUnread">>;
  /** Maps row numbers to VLAN IDs, if they differ. */
  readonly idOf?: VlanNumbers;
  /** Numbers of rows that have ports, but whose VLAN ID is unknown. */
  readonly unnumberedRows?: readonly number[];
}

export type VlanNumbers = (index: number) => number | undefined;

export interface SwitchTables {
  column(name: ColumnName): Promise<readonly Row[]>;
  macs(name: MacColumnName): Promise<MacRows>;
  readonly unread: ReadonlySet<ColumnName>;
  /** Tables of one VLAN's bridge on Cisco IOS. Undefined if the switch does not reply for this VLAN. */
  inVlan(vlan: number): Promise<SwitchTables | undefined>;
}
