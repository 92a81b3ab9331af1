/** Finds the port of one MAC address with a few requests, because a whole MAC table can need hundreds. */
import type { SwitchReading } from "@trunkline/model";
import type { ColumnName } from "./columns.ts";
import { byLast, toNumber } from "./row.ts";
import type { SwitchTables } from "./switch-tables.ts";

export type AskCell = (name: ColumnName, index: string) => Promise<number | undefined>;

export interface MacQuestion {
  readonly mac: string;
  readonly vlan: number;
  readonly reading: SwitchReading;
  readonly source: string | null;
  readonly tables: SwitchTables;
  readonly cell: AskCell;
  /** Reads the first cell whose index starts with the given value. */
  readonly cellBelow: AskCell;
  /** Reads cells of the VLAN's own bridge, on switches with one bridge per VLAN. */
  readonly cellInVlan: () => Promise<AskCell | undefined>;
}

export async function findMac(question: MacQuestion): Promise<string | undefined> {
  const { mac, source } = question;
  const octets = mac
    .split(":")
    .map((octet) => Number.parseInt(octet, 16))
    .join(".");
  const ways: Readonly<Record<string, Find>> = {
    dot1qTpFdbTable: byFilteringDatabase("dot1qTpFdbPort", "dot1qVlanFdbId"),
    ieee8021QBridgeTpFdbTable: byFilteringDatabase("ieee8021QBridgeTpFdbPort", "ieee8021QBridgeVlanFdbId", "1."),
    hwDynFdbTable: byHuaweiTable,
    dot1dTpFdbTable: byPlainTable,
  };
  for (const [table, find] of Object.entries(ways)) {
    const port = source === null || source === table ? await find(question, octets) : undefined;
    if (port !== undefined) return port;
  }
  return undefined;
}

/** If the switch has no bridge port numbers, `number` is an interface index. */
function portNumbered({ ports }: SwitchReading, number: number | undefined): string | undefined {
  const hasOwn = ports.some(({ bridgePort }) => bridgePort !== undefined);
  return number === undefined
    ? undefined
    : ports.find(({ bridgePort, ifIndex }) => (hasOwn ? bridgePort : ifIndex) === number)?.name;
}

type Find = (question: MacQuestion, octets: string) => Promise<string | undefined>;

const byFilteringDatabase =
  (ports: ColumnName, databaseIds: ColumnName, bridge = ""): Find =>
  async ({ vlan, reading, tables, cell }, octets) => {
    // Force10 uses the ifIndex of the VLAN interface, which ends in the VLAN ID.
    const reported = [...byLast(await tables.column(databaseIds), toNumber)];
    const database = reported.find(([index]) => index % vlanNumbers === vlan)?.[1];
    const ofJuniper = reported.length > 0 ? undefined : await juniperDatabase(tables, vlan);
    for (const id of new Set([database ?? ofJuniper ?? vlan, vlan])) {
      const port = portNumbered(reading, await cell(ports, `${bridge}${id}.${octets}`));
      if (port !== undefined) return port;
    }
    return undefined;
  };

const vlanNumbers = 4_096;

async function byHuaweiTable({ vlan, reading, cellBelow }: MacQuestion, octets: string): Promise<string | undefined> {
  const ifIndex = await cellBelow("hwDynFdbPort", `${octets}.${vlan}`);
  return reading.ports.find((port) => port.ifIndex === ifIndex)?.name;
}

async function byPlainTable(
  { vlan, reading, cell, cellInVlan }: MacQuestion,
  octets: string,
): Promise<string | undefined> {
  if (reading.sources.vlans !== "vlanTrunkPortTable")
    return portNumbered(reading, await cell("dot1dTpFdbPort", octets));
  const own = vlan === 1 ? cell : await cellInVlan();
  const bridgePort = await own?.("dot1dTpFdbPort", octets);
  const ifIndex = bridgePort === undefined ? undefined : await own?.("dot1dBasePortIfIndex", String(bridgePort));
  return reading.ports.find((port) => port.ifIndex === ifIndex)?.name;
}

async function juniperDatabase(tables: SwitchTables, vlan: number): Promise<number | undefined> {
  const rowOf = async (name: ColumnName): Promise<number | undefined> =>
    [...byLast(await tables.column(name), toNumber)].find(([, tag]) => tag === vlan)?.[0];
  const row = await rowOf("jnxL2aldVlanTag");
  if (row === undefined) return await rowOf("jnxExVlanTag");
  return byLast(await tables.column("jnxL2aldVlanFdbId"), toNumber).get(row);
}
