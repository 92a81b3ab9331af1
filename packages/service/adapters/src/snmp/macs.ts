import type { LearnedMacs, SwitchVlan, LearnedMac } from "@trunkline/model";
import type { ColumnName } from "./columns.ts";
import type { Interfaces } from "./interfaces.ts";
import type { MacColumnName, MacRows } from "./mac-rows.ts";
import { byLast, toNumber } from "./row.ts";
import type { SwitchTables, VlanTable } from "./switch-tables.ts";
import { isByVlan } from "./vlans-cisco.ts";

/** Stores learned MAC addresses in twelve octets each, because a controller keeps the tables of all switches. */
const unknown = 0xffff;

interface MacSeen {
  /** MAC address as a 48-bit number, first octet highest. */
  readonly mac: number;
  readonly vlan: number | null;
  readonly port: string | null;
}

class CompactMacs implements LearnedMacs {
  readonly length: number;
  readonly #macs: Float64Array;
  readonly #vlans: Uint16Array;
  readonly #ports: Uint16Array;
  readonly #names: readonly string[];

  constructor(seen: Iterable<MacSeen>, most: number) {
    const [macs, vlans, ports] = [new Float64Array(most), new Uint16Array(most), new Uint16Array(most)];
    const vlanAt = (at: number): number => (vlans[at] === unknown ? 0 : (vlans[at] ?? 0));
    const compare = (left: number, right: number): number =>
      vlanAt(left) - vlanAt(right) || (macs[left] ?? 0) - (macs[right] ?? 0);
    const numbers = new Map<string, number>();
    let length = 0;
    let isInOrder = true;
    for (const { mac, vlan, port } of seen) {
      if (port !== null && !numbers.has(port)) numbers.set(port, numbers.size);
      macs[length] = mac;
      vlans[length] = vlan ?? unknown;
      ports[length] = port === null ? unknown : (numbers.get(port) ?? unknown);
      isInOrder &&= length === 0 || compare(length - 1, length) <= 0;
      length += 1;
    }
    this.length = length;
    this.#names = [...numbers.keys()];
    if (isInOrder) {
      [this.#macs, this.#vlans, this.#ports] = [macs.slice(0, length), vlans.slice(0, length), ports.slice(0, length)];
      return;
    }
    const order = Uint32Array.from({ length }, (_, at) => at).sort(compare);
    this.#macs = Float64Array.from(order, (at) => macs[at] ?? 0);
    this.#vlans = Uint16Array.from(order, (at) => vlans[at] ?? unknown);
    this.#ports = Uint16Array.from(order, (at) => ports[at] ?? unknown);
  }

  *[Symbol.iterator](): Generator<LearnedMac> {
    for (let at = 0; at < this.length; at += 1) {
      const vlan = this.#vlans[at] ?? unknown;
      yield {
        mac: textOf(this.#macs[at] ?? 0),
        vlan: vlan === unknown ? null : vlan,
        port: this.#names[this.#ports[at] ?? unknown] ?? null,
      };
    }
  }

  toJSON(): readonly LearnedMac[] {
    return [...this];
  }
}

const textOf = (mac: number): string =>
  mac
    .toString(16)
    .padStart(12, "0")
    .replace(/..(?!$)/g, "$&:");

const limits = {
  /** Number of VLANs without a reply after which reading stops. */
  snmpSilentVlans: 3,
} as const;

export interface MacTable {
  readonly source: string;
  readonly macs: LearnedMacs;
}

/** learned(3) and mgmt(5). Other entries are invalid or belong to the switch itself. */
const shown: ReadonlySet<number> = new Set([3, 5]);

/** @returns undefined if no table has any address, because the addresses may be hidden. */
export async function readMacs(
  tables: SwitchTables,
  interfaces: Interfaces,
  vlans: VlanTable | undefined,
): Promise<MacTable | undefined> {
  return (
    (await readByFilteringDatabase(tables, interfaces, vlans, databases)) ??
    (await readByFilteringDatabase(tables, interfaces, vlans, ieeeDatabases)) ??
    (await readHuaweiMacs(tables, interfaces)) ??
    (await readPlainMacs(tables, interfaces, isByVlan(vlans) ? vlans.vlans : undefined))
  );
}

interface DatabaseColumns {
  readonly source: string;
  readonly ports: MacColumnName;
  readonly statuses: MacColumnName;
  readonly databases: ColumnName;
}

const databases: DatabaseColumns = {
  source: "dot1qTpFdbTable",
  ports: "dot1qTpFdbPort",
  statuses: "dot1qTpFdbStatus",
  databases: "dot1qVlanFdbId",
};
/** The same tables under their later IEEE 802.1 names. */
const ieeeDatabases: DatabaseColumns = {
  source: "ieee8021QBridgeTpFdbTable",
  ports: "ieee8021QBridgeTpFdbPort",
  statuses: "ieee8021QBridgeTpFdbStatus",
  databases: "ieee8021QBridgeVlanFdbId",
};

async function readByFilteringDatabase(
  tables: SwitchTables,
  interfaces: Interfaces,
  vlans: VlanTable | undefined,
  columns: DatabaseColumns,
): Promise<MacTable | undefined> {
  const rows = await tables.macs(columns.ports);
  if (rows.size === 0) return undefined;
  const statuses = await tables.macs(columns.statuses);
  const reported = byLast(await tables.column(columns.databases), toNumber);
  const vlanOf = await vlansOfDatabases(tables, rows.groups(), reported, vlans);
  const seen = behindPorts({ rows, statuses }, interfaces, (database) => vlanOf.get(database) ?? null);
  return { source: columns.source, macs: new CompactMacs(seen, rows.size) };
}

/**
 * Returns the VLAN of each filtering database. If the switch's mapping does not match the databases in use, database
 * numbers are VLAN IDs, as on D-Link. Databases with several VLANs are ambiguous.
 */
async function vlansOfDatabases(
  tables: SwitchTables,
  used: ReadonlySet<number>,
  databaseByVlan: ReadonlyMap<number, number>,
  table: VlanTable | undefined,
): Promise<ReadonlyMap<number, number>> {
  const vlans = new Set(table?.vlans.map(({ id }) => id));
  const idOf = (index: number): number => table?.idOf?.(index) ?? index;
  const reported = invert(new Map([...databaseByVlan].map(([index, database]) => [idOf(index), database])));
  if (
    reported.size > 0 &&
    [...used].every((id) => reported.has(id) || !vlans.has(id)) &&
    [...used].some((id) => reported.has(id))
  )
    return unambiguous(reported);
  const tags = byLast(await tables.column("jnxL2aldVlanTag"), toNumber);
  const databases = byLast(await tables.column("jnxL2aldVlanFdbId"), toNumber);
  const ofJuniper = invert(
    new Map([...databases].flatMap(([row, database]) => (tags.has(row) ? [[tags.get(row) ?? 0, database]] : []))),
  );
  if (ofJuniper.size > 0) return unambiguous(ofJuniper);
  return new Map([...used].filter((id) => vlans.has(idOf(id))).map((id) => [id, idOf(id)]));
}

function invert(databaseByVlan: ReadonlyMap<number, number>): ReadonlyMap<number, readonly number[]> {
  const found = new Map<number, number[]>();
  for (const [vlan, database] of databaseByVlan) found.set(database, [...(found.get(database) ?? []), vlan]);
  return found;
}

const unambiguous = (databases: ReadonlyMap<number, readonly number[]>): ReadonlyMap<number, number> =>
  new Map(
    [...databases].flatMap(([database, [vlan, ...others]]) =>
      vlan === undefined || vlan === 0 || others.length > 0 ? [] : [[database, vlan]],
    ),
  );

async function readHuaweiMacs(tables: SwitchTables, { names }: Interfaces): Promise<MacTable | undefined> {
  const rows = await tables.macs("hwDynFdbPort");
  if (rows.size === 0) return undefined;
  const seen = function* (): Generator<MacSeen> {
    for (const [vlan, mac, ifIndex] of rows.rows()) yield { mac, vlan, port: names.get(ifIndex) ?? null };
  };
  return { source: "hwDynFdbTable", macs: new CompactMacs(seen(), rows.size) };
}

interface PlainTable extends Rows {
  readonly interfaces: Interfaces;
  readonly vlan: number | null;
}

async function readPlainMacs(
  tables: SwitchTables,
  interfaces: Interfaces,
  byVlan: readonly SwitchVlan[] | undefined,
): Promise<MacTable | undefined> {
  const first = await plainTable(tables, interfaces, byVlan === undefined ? null : 1);
  const others = byVlan === undefined ? [] : await tablesByVlan(tables, interfaces, byVlan);
  const found = [first, ...others].filter(({ rows }) => rows.size > 0);
  if (found.length === 0) return undefined;
  const seen = function* (): Generator<MacSeen> {
    for (const table of found) yield* behindPorts(table, table.interfaces, () => table.vlan);
  };
  const most = found.reduce((sum, { rows }) => sum + rows.size, 0);
  return { source: "dot1dTpFdbTable", macs: new CompactMacs(seen(), most) };
}

/**
 * Cisco IOS has a separate bridge for each VLAN and shows VLAN 1 by default. Only VLANs on active ports are read,
 * because other VLANs have no learned addresses.
 */
async function tablesByVlan(
  tables: SwitchTables,
  interfaces: Interfaces,
  vlans: readonly SwitchVlan[],
): Promise<readonly PlainTable[]> {
  const found: PlainTable[] = [];
  const up = new Set(interfaces.ports.filter(({ oper }) => oper === "up").map(({ name }) => name));
  const carried = vlans.filter(
    ({ id, tagged, untagged }) => id !== 1 && [...(tagged ?? []), ...(untagged ?? [])].some((port) => up.has(port)),
  );
  let unanswered = 0;
  for (const { id } of carried) {
    const bridge = await tables.inVlan(id);
    if (bridge === undefined) {
      unanswered += 1;
      // If the first VLAN does not reply, the login has no access to any VLAN's bridge.
      if (unanswered === limits.snmpSilentVlans || found.length === 0) break;
      continue;
    }
    const byBridgePort = byLast(await bridge.column("dot1dBasePortIfIndex"), toNumber);
    found.push(await plainTable(bridge, { ...interfaces, byBridgePort }, id));
  }
  return found;
}

async function plainTable(tables: SwitchTables, interfaces: Interfaces, vlan: PlainTable["vlan"]): Promise<PlainTable> {
  const rows = await tables.macs("dot1dTpFdbPort");
  return { rows, statuses: rows.size === 0 ? rows : await tables.macs("dot1dTpFdbStatus"), interfaces, vlan };
}

interface Rows {
  readonly rows: MacRows;
  readonly statuses: MacRows;
}

/**
 * Joins the columns of ports and statuses of the MAC table. Both columns have the same order, but rows can change
 * between the two readings.
 */
function* behindPorts(
  { rows, statuses }: Rows,
  { byBridgePort, names }: Interfaces,
  vlanOf: (group: number) => number | null,
): Generator<MacSeen> {
  const others = statuses.rows();
  let other = others.next();
  for (const [group, mac, bridgePort] of rows.rows()) {
    while (other.done !== true && (other.value[0] - group || other.value[1] - mac) < 0) other = others.next();
    const isReported = other.done !== true && other.value[0] === group && other.value[1] === mac;
    // Addresses without a port have number 0 (RFC 4188), or -1 on Huawei.
    if (bridgePort <= 0 || (isReported && !shown.has(other.value[2]))) continue;
    yield { mac, vlan: vlanOf(group), port: names.get(byBridgePort.get(bridgePort) ?? 0) ?? null };
  }
}
