import type { SwitchAnswer, SwitchVlan, PhysicalPortCounters, PortFaults } from "@trunkline/model";
import { readInterfaces, ascending } from "./interfaces.ts";
import type { Interfaces } from "./interfaces.ts";
import { readNeighbours } from "./neighbours.ts";
import type { SwitchTables, VlanTable } from "./switch-tables.ts";
import { makerOf, vendorOf } from "./vendors.ts";
import type { Maker } from "./vendors.ts";
import { bitsOf } from "./port-lists.ts";
import { byLast, toBytes, toNumber, toText } from "./row.ts";
import type { Row } from "./row.ts";
import { readBridgeVlans } from "./vlans-bridge.ts";
import { readCiscoVlans } from "./vlans-cisco.ts";
import { readHuaweiVlans } from "./vlans-huawei.ts";
import type { ColumnName } from "./columns.ts";

interface Width {
  readonly received: readonly ColumnName[];
  readonly sent: readonly ColumnName[];
  readonly receivedBytes: ColumnName;
  readonly sentBytes: ColumnName;
}

const wide: Width = {
  receivedBytes: "ifHCInOctets",
  received: ["ifHCInUcastPkts", "ifHCInMulticastPkts", "ifHCInBroadcastPkts"],
  sentBytes: "ifHCOutOctets",
  sent: ["ifHCOutUcastPkts", "ifHCOutMulticastPkts", "ifHCOutBroadcastPkts"],
};
const narrow: Width = {
  receivedBytes: "ifInOctets",
  received: ["ifInUcastPkts", "ifInNUcastPkts"],
  sentBytes: "ifOutOctets",
  sent: ["ifOutUcastPkts", "ifOutNUcastPkts"],
};

async function readCounters(tables: SwitchTables, { ports }: Interfaces): Promise<readonly PhysicalPortCounters[]> {
  const read = async (
    width: Width,
  ): Promise<(ifIndex: number, isNarrow: boolean) => Omit<PhysicalPortCounters, "port"> | undefined> => {
    const columns = new Map<ColumnName, ReadonlyMap<number, number>>();
    for (const name of [width.receivedBytes, ...width.received, width.sentBytes, ...width.sent])
      columns.set(name, byLast(await tables.column(name), toNumber));
    const sum = (names: readonly ColumnName[], ifIndex: number): number =>
      names.reduce((total, name) => total + (columns.get(name)?.get(ifIndex) ?? 0), 0);
    return (ifIndex, isNarrow) =>
      columns.get(width.receivedBytes)?.has(ifIndex) !== true
        ? undefined
        : {
            receivedBytes: sum([width.receivedBytes], ifIndex),
            receivedFrames: sum(width.received, ifIndex),
            sentBytes: sum([width.sentBytes], ifIndex),
            sentFrames: sum(width.sent, ifIndex),
            ...(isNarrow && { bits: 32 as const }),
          };
  };
  const ofWide = await read(wide);
  const isWhole = ports.every(({ ifIndex }) => ofWide(ifIndex, false) !== undefined);
  const ofNarrow = isWhole ? undefined : await read(narrow);
  return ports.flatMap(({ ifIndex, name }) => {
    const counted = ofWide(ifIndex, false) ?? ofNarrow?.(ifIndex, true);
    return counted === undefined ? [] : [{ port: name, ...counted }];
  });
}

async function readFaults(tables: SwitchTables, { ports }: Interfaces): Promise<Readonly<Record<string, PortFaults>>> {
  const column = async (name: ColumnName): Promise<ReadonlyMap<number, number>> =>
    byLast(await tables.column(name), toNumber);
  const [received, sent, drops] = [
    await column("ifInErrors"),
    await column("ifOutErrors"),
    await column("ifOutDiscards"),
  ];
  return Object.fromEntries(
    ports.flatMap(({ ifIndex, name }) => {
      const errors = received.get(ifIndex);
      if (errors === undefined) return [];
      return [[name, { errors: errors + (sent.get(ifIndex) ?? 0), drops: drops.get(ifIndex) ?? 0 }]];
    }),
  );
}

/**
 * Reads VLANs from EXTREME-VLAN-MIB, for Extreme switches without Q-BRIDGE-MIB port lists. Each list covers one slot.
 * The ifIndex of a port is the slot number and three digits, or only the port number on old switches without slots.
 */
const portsOfSlot = 1_000;

async function readExtremeVlans(tables: SwitchTables, interfaces: Interfaces): Promise<VlanTable | undefined> {
  const numbers = byLast(await tables.column("extremeVlanIfVlanId"), toNumber);
  if (numbers.size === 0) return undefined;
  const descriptions = byLast(await tables.column("extremeVlanIfDescr"), toText);
  const first = interfaces.isPort(1) ? 0 : portsOfSlot;
  const portsOf = (rows: readonly Row[]): ReadonlyMap<number, readonly number[]> => {
    const ports = new Map<number, number[]>();
    for (const { index, value } of rows) {
      const [vlan = 0, slot = 0] = index;
      const own = bitsOf(toBytes(value) ?? new Uint8Array(), slot * first + 1).filter(interfaces.isPort);
      ports.set(vlan, [...(ports.get(vlan) ?? []), ...own]);
    }
    return ports;
  };
  const tagged = portsOf(await tables.column("extremeVlanOpaqueTaggedPorts"));
  const untagged = portsOf(await tables.column("extremeVlanOpaqueUntaggedPorts"));
  if (tagged.size === 0 && untagged.size === 0) return undefined;
  const named = (ports: readonly number[] = []): readonly string[] =>
    ports.toSorted(ascending).flatMap((port) => interfaces.names.get(port) ?? []);
  const vlans = [...numbers].toSorted(([, left], [, right]) => left - right);
  return {
    source: "extremeVlanOpaqueTable",
    vlans: vlans.map(([row, id]): SwitchVlan => ({
      id,
      name: descriptions.get(row) ?? "",
      tagged: named(tagged.get(row)),
      untagged: named(untagged.get(row)),
    })),
    ports: new Map(vlans.flatMap(([row, id]) => (untagged.get(row) ?? []).map((port) => [port, { pvid: id }]))),
  };
}

/** @returns undefined if no table has any VLAN, because the VLANs may be hidden. */
async function readVlans(tables: SwitchTables, interfaces: Interfaces, maker: Maker): Promise<VlanTable | undefined> {
  // SONiC's port lists are wrong or missing.
  if (maker.isSonic) return undefined;
  const bridge = await readBridgeVlans(tables, interfaces, maker);
  if (bridge !== undefined && bridge.vlans.length > 0) return bridge;
  return (
    (await readCiscoVlans(tables, interfaces)) ??
    (await readHuaweiVlans(tables, interfaces)) ??
    (await readExtremeVlans(tables, interfaces)) ??
    bridge
  );
}

export interface TablesRead extends Required<Pick<SwitchAnswer, "reading" | "heard" | "portLabels" | "portFaults">> {
  readonly interfaces: Interfaces;
  readonly vlans: VlanTable | undefined;
}

export async function readTables(tables: SwitchTables, sysObjectId: string, sysDescr?: string): Promise<TablesRead> {
  const maker = makerOf(sysObjectId, sysDescr);
  const interfaces = await readInterfaces(tables, maker);
  const vlans = await readVlans(tables, interfaces, maker);
  const found = await readNeighbours(tables, interfaces);
  return {
    reading: {
      device: { sysObjectId, vendorGuess: vendorOf(sysObjectId) },
      sources: { vlans: vlans?.source ?? null, macs: null },
      ports: interfaces.ports.map((port) => Object.assign({}, port, vlans?.ports.get(port.ifIndex))),
      vlans: vlans?.vlans ?? [],
      macs: [],
      neighbours: found.map(({ neighbour }) => neighbour),
      counters: await readCounters(tables, interfaces),
    },
    heard: found.map(({ heard }) => heard),
    portLabels: labelsOf(interfaces),
    portFaults: await readFaults(tables, interfaces),
    interfaces,
    vlans,
  };
}

function labelsOf({ ports, labels, addresses }: Interfaces): TablesRead["portLabels"] {
  return Object.fromEntries(
    ports.map(({ ifIndex, name }) => {
      const others = new Set([...(labels.get(ifIndex) ?? []), addresses.get(ifIndex) ?? ""]);
      return [name, [...others].filter((label) => label !== "" && label !== name)];
    }),
  );
}
