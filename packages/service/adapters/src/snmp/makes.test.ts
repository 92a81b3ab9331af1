/**
 * Switches whose vendors use their own names, numbers or lists. Each is a small example, based on the vendor's MIB and
 * on public information about its agent, with the expected result.
 */
import { describe, expect, it } from "vitest";
import type { SwitchReading } from "@trunkline/model";
import { columns } from "./columns.ts";
import type { ColumnName } from "./columns.ts";
import { unnumberedVlans } from "./hidden.ts";
import { readTables } from "./read-tables.ts";
import { recordedSwitch, wholeReading } from "./recorded.fixture.ts";

type Cells = Readonly<Record<string, number | string | Buffer>>;
type Tables = Readonly<Partial<Record<ColumnName, Cells>>>;

const hex = (digits: string): Buffer => Buffer.from(digits, "hex");

const text = (tables: Tables): string =>
  Object.entries(tables)
    .flatMap(([name, cells]) =>
      Object.entries(cells).map(([index, value]) => {
        const oid = `${columns[name as ColumnName]}.${index}`;
        if (typeof value === "number") return `${oid}|2|${value}`;
        return typeof value === "string" ? `${oid}|4|${value}` : `${oid}|4x|${value.toString("hex")}`;
      }),
    )
    .join("\n");

/** Names and types of interfaces by ifIndex. */
const interfaces = (names: Readonly<Record<number, string>>, types: Readonly<Record<number, number>> = {}): Tables => ({
  ifType: Object.fromEntries(Object.keys(names).map((index) => [index, types[Number(index)] ?? 6])),
  ifName: Object.fromEntries(Object.entries(names)),
});

/** Summarizes a reading: VLANs with their ports, then MAC addresses, then members of LAGs. */
function summary({ vlans, macs, ports, sources }: SwitchReading): readonly string[] {
  return [
    `${sources.vlans} ${sources.macs}`,
    ...vlans.map(
      ({ id, name, tagged, untagged }) => `${id} ${name}: ${tagged?.join(" ") ?? "?"} | ${untagged?.join(" ") ?? "?"}`,
    ),
    ...[...macs].map(({ mac, vlan, port }) => `${mac} ${vlan} ${port}`),
    ...ports.flatMap(({ name, lag }) => (lag === undefined ? [] : [`${name} in ${lag}`])),
  ];
}

const learned = (index: string, port: number): Pick<Tables, "dot1qTpFdbPort" | "dot1qTpFdbStatus"> => ({
  dot1qTpFdbPort: { [`${index}.2.0.0.0.0.1`]: port },
  dot1qTpFdbStatus: { [`${index}.2.0.0.0.0.1`]: 3 },
});

interface Vendor {
  readonly enterprise: number;
  readonly sysDescr?: string;
  readonly tables: Tables;
  readonly expected: readonly string[];
}

const vendors: Readonly<Record<string, Vendor>> = {
  "Junos before ELS has internal VLAN numbers, and lists ports as text": {
    enterprise: 2636,
    tables: {
      ...interfaces({ 510: "ge-0/0/1", 511: "ge-0/0/2" }),
      dot1dBasePortIfIndex: { 513: 510, 514: 511 },
      jnxExVlanTag: { 17: 156, 31: 0 },
      dot1qVlanStaticName: { 17: "VL156", 31: "default" },
      dot1qVlanStaticEgressPorts: { 17: "513,514", 31: "" },
      dot1qVlanStaticUntaggedPorts: { 17: "514", 31: "" },
      ...learned("17", 513),
    },
    expected: [
      "dot1qVlanStaticTable dot1qTpFdbTable",
      "156 VL156: ge-0/0/1 | ge-0/0/2",
      "02:00:00:00:00:01 156 ge-0/0/1",
    ],
  },
  "Junos on routers omits the interfaces of some bridge ports: only the VLANs of these ports are unknown": {
    enterprise: 2636,
    tables: {
      ...interfaces({ 566: "ge-1/0/1", 567: "ge-1/0/2" }),
      dot1dBasePortIfIndex: { 42: 566, 59: 0 },
      dot1qVlanStaticName: { 5: "guests", 28: "servers" },
      dot1qVlanStaticEgressPorts: { 5: "42", 28: "42,59" },
      dot1qVlanStaticUntaggedPorts: { 5: "", 28: "" },
    },
    expected: ["dot1qVlanStaticTable null", "5 guests: ge-1/0/1 | ", "28 servers: ? | ?"],
  },
  "ZTE lists ports as hexadecimal text, and its table of current VLANs is empty": {
    enterprise: 3902,
    tables: {
      ...interfaces({ 1: "1/1", 2: "2/1" }),
      dot1dBasePortIfIndex: { 1: 1, 2: 2 },
      dot1qVlanCurrentEgressPorts: { 201: "0000", 202: "0000" },
      dot1qVlanCurrentUntaggedPorts: { 201: "0000", 202: "0000" },
      dot1qVlanStaticName: { 201: "users", 202: "phones" },
      dot1qVlanStaticEgressPorts: { 201: "c000", 202: "4000" },
      dot1qVlanStaticUntaggedPorts: { 201: "8000", 202: "0000" },
      ...learned("201", 1),
    },
    expected: [
      "dot1qVlanStaticTable dot1qTpFdbTable",
      "201 users: 2/1 | 1/1",
      "202 phones: 2/1 | ",
      "02:00:00:00:00:01 201 1/1",
    ],
  },
  "Huawei and Ruijie list ports that do not exist: these are ignored": {
    enterprise: 2011,
    tables: {
      ...interfaces({ 6: "GE1/0/1", 7: "GE1/0/2", 8: "GE1/0/3" }),
      dot1dBasePortIfIndex: { 1: 6, 2: 7, 3: 8 },
      dot1qPvid: { 1: 1, 2: 1, 3: 84 },
      dot1qVlanCurrentEgressPorts: { "0.1": hex("c0000000"), "0.84": hex("ffffffff") },
      dot1qVlanCurrentUntaggedPorts: { "0.1": hex("ffffffff"), "0.84": hex("20000000") },
    },
    expected: ["dot1qVlanCurrentTable null", "1 :  | GE1/0/1 GE1/0/2", "84 : GE1/0/1 GE1/0/2 | GE1/0/3"],
  },
  "port lists that match almost no port of the switch are ignored": {
    enterprise: 1991,
    tables: {
      ...interfaces({ 1: "1/1/1", 2: "1/1/2" }),
      dot1dBasePortIfIndex: { 1: 1, 2: 2 },
      dot1qPvid: { 1: 1, 2: 1 },
      dot1qVlanCurrentEgressPorts: { "0.1": hex("0000000100180042") },
      dot1qVlanCurrentUntaggedPorts: { "0.1": "" },
    },
    expected: ["dot1qVlanCurrentTable null", "1 : ? | ?"],
  },
  "Dell Force10 uses the interface of a VLAN in place of its number": {
    enterprise: 6027,
    tables: {
      ...interfaces({ 2097156: "TenGigabitEthernet 0/0", 1107787786: "Vlan 10" }, { 1107787786: 135 }),
      dot1dBasePortIfIndex: { 1: 2097156 },
      dot1qVlanFdbId: { "0.1107787786": 1107787786 },
      dot1qVlanStaticName: { 1107787786: "users" },
      dot1qVlanStaticEgressPorts: { 1107787786: hex("80") },
      dot1qVlanStaticUntaggedPorts: { 1107787786: hex("00") },
      ...learned("1107787786", 1),
    },
    expected: [
      "dot1qVlanStaticTable dot1qTpFdbTable",
      "10 users: TenGigabitEthernet 0/0 | ",
      "02:00:00:00:00:01 10 TenGigabitEthernet 0/0",
    ],
  },
  "ArubaOS-CX uses the tables of IEEE 802.1, and lists the members of a LAG by name": {
    enterprise: 47196,
    tables: {
      ...interfaces({ 1: "1/1/1", 2: "1/1/2", 3: "1/1/3", 769: "lag1" }, { 769: 161 }),
      dot1dBasePortIfIndex: { 1: 1, 2: 2, 3: 3, 769: 769 },
      dot3adAggPortListPorts: { 769: "1/1/1,1/1/2" },
      ieee8021QBridgeVlanStaticName: { "1.20": "web" },
      ieee8021QBridgeVlanStaticEgressPorts: { "1.20": hex("e0") },
      ieee8021QBridgeVlanStaticUntaggedPorts: { "1.20": hex("20") },
      ieee8021QBridgePvid: { "1.3": 20 },
      ieee8021QBridgeTpFdbPort: { "1.20.2.0.0.0.0.1": 3 },
      ieee8021QBridgeTpFdbStatus: { "1.20.2.0.0.0.0.1": 3 },
    },
    expected: [
      "ieee8021QBridgeVlanStaticTable ieee8021QBridgeTpFdbTable",
      "20 web: 1/1/1 1/1/2 | 1/1/3",
      "02:00:00:00:00:01 20 1/1/3",
      "1/1/1 in lag1",
      "1/1/2 in lag1",
    ],
  },
  "Extreme lists ports by slot, and uses interface numbers as bridge ports": {
    enterprise: 1916,
    tables: {
      ...interfaces({ 1001: "1:1", 1002: "1:2", 2001: "2:1" }),
      extremeVlanIfVlanId: { 1000004: 30 },
      extremeVlanIfDescr: { 1000004: "voice" },
      extremeVlanOpaqueTaggedPorts: { "1000004.1": hex("40"), "1000004.2": hex("80") },
      extremeVlanOpaqueUntaggedPorts: { "1000004.1": hex("80"), "1000004.2": hex("00") },
      dot1dTpFdbPort: { "2.0.0.0.0.1": 2001 },
      dot1dTpFdbStatus: { "2.0.0.0.0.1": 3 },
    },
    expected: ["extremeVlanOpaqueTable dot1dTpFdbTable", "30 voice: 1:2 2:1 | 1:1", "02:00:00:00:00:01 null 2:1"],
  },
  "SONiC has wrong port lists, so its VLANs are unknown; its MAC table contains interfaces in place of bridge ports": {
    enterprise: 8072,
    sysDescr: "SONiC Software Version: SONiC.4.4.1 - HwSku: DellEMC-S5248f - Distribution: Debian 11",
    tables: {
      ...interfaces({ 1: "Ethernet0", 5: "Ethernet4" }),
      dot1dBasePortIfIndex: { 0: 1, 1: 5 },
      dot1qVlanStaticEgressPorts: { 10: "c0 00" },
      dot1qVlanStaticUntaggedPorts: { 10: "c0 00" },
      ...learned("10", 5),
    },
    expected: ["null dot1qTpFdbTable", "02:00:00:00:00:01 null Ethernet4"],
  },
  "MikroTik reports no VLANs, so they are unknown": {
    enterprise: 14988,
    tables: {
      ...interfaces({ 1: "ether1", 2: "ether2", 8: "bridge1" }, { 8: 209 }),
      dot1dBasePortIfIndex: { 1: 1, 2: 2 },
      dot1dTpFdbPort: { "2.0.0.0.0.1": 2 },
      dot1dTpFdbStatus: { "2.0.0.0.0.1": 3 },
    },
    expected: ["null dot1dTpFdbTable", "02:00:00:00:00:01 null ether2"],
  },
  "Ubiquiti's EdgeSwitch names LAGs with slot 3, and its bridge ports include the CPU and LAGs": {
    enterprise: 4413,
    tables: {
      ...interfaces({ 1: "0/1", 2: "0/2", 53: "5/1", 54: "3/1" }, { 53: 1, 54: 161 }),
      dot1dBasePortIfIndex: { 1: 1, 2: 2, 53: 53, 54: 54 },
      dot3adAggPortAttachedAggID: { 1: 54, 2: 0 },
      dot1qVlanCurrentEgressPorts: { "0.1": hex("40000000000004"), "0.40": hex("00000000000004") },
      dot1qVlanCurrentUntaggedPorts: { "0.1": hex("40000000000004"), "0.40": hex("00000000000000") },
      dot1qVlanStaticName: { 1: "default", 40: "vMotion" },
    },
    expected: ["dot1qVlanCurrentTable null", "1 default:  | 0/2 3/1", "40 vMotion: 3/1 | ", "0/1 in 3/1"],
  },
};

describe("reading the tables of a vendor's switch", () => {
  it.each(Object.entries(vendors))("%s", async (_, { enterprise, sysDescr, tables, expected }) => {
    const reading = await wholeReading(recordedSwitch(text(tables)), `1.3.6.1.4.1.${enterprise}.1`, sysDescr);
    expect(summary(reading)).toEqual(expected);
  });
});

it.each([
  ["some", { 1: hex("40"), 4106: hex("80") }],
  ["all", { 4106: hex("80") }],
])("reports it if %s VLAN rows are numbered with an offset, and makes their ports unknown", async (_, lists) => {
  const tables = {
    ...interfaces({ 1: "e1", 2: "e2" }),
    dot1dBasePortIfIndex: { 1: 1, 2: 2 },
    dot1qVlanStaticEgressPorts: lists,
  };
  const { reading, vlans } = await readTables(recordedSwitch(text(tables)), "1.3.6.1.4.1.99999.1");
  expect(reading.ports.map(({ vlansUnread }) => vlansUnread)).toEqual([true, undefined]);
  expect(unnumberedVlans(vlans)[0]?.message).toContain("row 4106");
});
