/** Tests how deviations of real devices are read, on switches with three to eight ports. */
import { describe, expect, it } from "vitest";
import type { SwitchReading } from "@trunkline/model";
import { columns } from "./columns.ts";
import type { ColumnName } from "./columns.ts";
import { recordedSwitch, wholeReading } from "./recorded.fixture.ts";

type Cells = Readonly<Record<string, number | string | Buffer>>;
type Tables = Readonly<Partial<Record<ColumnName, Cells>>>;

const hex = (digits: string): Buffer => Buffer.from(digits, "hex");

const lines = (tables: Tables): string =>
  Object.entries(tables)
    .flatMap(([name, cells]) =>
      Object.entries(cells).map(([index, value]) => {
        const oid = `${columns[name as ColumnName]}.${index}`;
        if (typeof value === "number") return `${oid}|2|${value}`;
        return typeof value === "string" ? `${oid}|4|${value}` : `${oid}|4x|${value.toString("hex")}`;
      }),
    )
    .join("\n");

/** Ports p1 to pN with ifIndex 11 to 10 + N, all up and in VLAN 1. */
function ports(count: number): Tables {
  const each = (cell: (port: number) => number | string, from = 10): Cells =>
    Object.fromEntries(Array.from({ length: count }, (_, at) => [String(from + at + 1), cell(at + 1)]));
  return {
    ifType: each(() => 6),
    ifName: each((port) => `p${port}`),
    ifOperStatus: each(() => 1),
    dot1dBasePortIfIndex: each((port) => 10 + port, 0),
  };
}

const enterprise = (number: number): string => `1.3.6.1.4.1.${number}.1`;
const read = async (
  tables: Tables,
  vendor = 99_999,
  others: Readonly<Record<number, Tables>> = {},
  sysDescr?: string,
): Promise<SwitchReading> => {
  const bridges = Object.fromEntries(Object.entries(others).map(([vlan, one]) => [vlan, lines(one)]));
  return await wholeReading(recordedSwitch(lines(tables), bridges), enterprise(vendor), sysDescr);
};
const vlanSummary = ({ vlans }: SwitchReading): readonly string[] =>
  vlans.map(
    ({ id, tagged, untagged, idle }) =>
      `${id}: ${tagged?.join(" ") ?? "unknown"} | ${untagged?.join(" ") ?? "unknown"}${idle === undefined ? "" : ` | ${idle.join(" ")}`}`,
  );

describe("port lists of VLANs", () => {
  const lists = (egress: Buffer | string, untagged: Buffer | string, count = 4): Tables => ({
    ...ports(count),
    dot1qVlanStaticEgressPorts: { "7": egress },
    dot1qVlanStaticUntaggedPorts: { "7": untagged },
  });

  it.each<readonly [string, Buffer | string, Buffer | string]>([
    ["as octets with the first port first", hex("d0"), hex("10")],
    ["as octets with zeros after the last port", hex("d000000000"), hex("1000")],
    ["as octets in reverse order with port 1 last", hex("0000000b"), hex("00000008")],
    ["as hexadecimal text", "d0000000", "10000000"],
  ])("are read %s", async (_, egress, untagged) => {
    expect(vlanSummary(await read(lists(egress, untagged)))).toEqual(["7: p1 p2 | p4"]);
  });

  it("are read as port numbers on Junos, even if the text could also be octets", async () => {
    // As octets, "15" would be 0x31 0x35: ports 3, 4, 8, 11, 12, 14 and 16.
    expect(vlanSummary(await read(lists("1,15", "15", 16), 2636))).toEqual(["7: p1 | p15"]);
  });

  it("are unknown, not empty, if they contain ports that do not exist", async () => {
    expect(vlanSummary(await read(lists(hex("ffff"), hex("ffff"))))).toEqual(["7: unknown | unknown"]);
  });

  it("are unknown if the bridge ports have no interfaces", async () => {
    const bridge = { "1": 0, "2": 0, "3": 0, "4": 0 };
    expect(vlanSummary(await read({ ...lists(hex("d0"), hex("10")), dot1dBasePortIfIndex: bridge }))).toEqual([
      "7: unknown | unknown",
    ]);
  });
});

describe("VLANs", () => {
  it("come from the current table with any time mark; ports that are only configured are idle", async () => {
    const reading = await read({
      ...ports(4),
      dot1qVlanCurrentEgressPorts: { "3612.10": hex("80"), "5.20": hex("20") },
      dot1qVlanCurrentUntaggedPorts: { "3612.10": hex("80"), "5.20": hex("00") },
      dot1qVlanStaticEgressPorts: { "10": hex("c0"), "20": hex("20") },
      dot1qVlanStaticUntaggedPorts: { "10": hex("c0"), "20": hex("00") },
      dot1qVlanStaticName: { "10": "users" },
    });
    expect(reading.sources.vlans).toBe("dot1qVlanCurrentTable");
    expect(vlanSummary(reading)).toEqual(["10:  | p1 | p2", "20: p3 | "]);
    expect(reading.vlans.map(({ name }) => name)).toEqual(["users", ""]);
  });

  it("come from the configuration if the current table has no ports", async () => {
    const reading = await read({
      ...ports(4),
      dot1qVlanCurrentEgressPorts: { "0.1": hex("00"), "0.2": hex("00"), "0.3": hex("00") },
      dot1qVlanCurrentUntaggedPorts: { "0.1": hex("00"), "0.2": hex("00"), "0.3": hex("00") },
      dot1qVlanStaticEgressPorts: { "2": hex("c0") },
      dot1qVlanStaticUntaggedPorts: { "2": hex("40") },
    });
    expect(reading.sources.vlans).toBe("dot1qVlanStaticTable");
    expect(vlanSummary(reading)).toEqual(["2: p1 | p2"]);
  });

  it("are unknown if no table contains any", async () => {
    expect(await read(ports(2))).toMatchObject({ sources: { vlans: null, macs: null }, vlans: [], macs: [] });
  });

  it("of Cisco switches come from trunks and access ports, also if a trunk is down", async () => {
    const enabled = Buffer.alloc(128);
    enabled[0] = 0b0111_0000;
    const reading = await read({
      ...ports(4),
      vtpVlanState: { "1.1": 1, "1.2": 1, "1.3": 2, "1.1100": 1, "1.1002": 1 },
      vtpVlanType: { "1.1": 1, "1.2": 1, "1.3": 1, "1.1100": 1, "1.1002": 2 },
      vtpVlanName: { "1.1": "default" },
      vmVlan: { "11": 2, "12": 1 },
      vlanTrunkPortVlansEnabled: { "12": enabled, "13": enabled, "14": enabled },
      vlanTrunkPortVlansEnabled2k: { "13": Buffer.from([...Array<number>(9).fill(0), 0x08]) },
      vlanTrunkPortNativeVlan: { "12": 1, "13": 1, "14": 2 },
      vlanTrunkPortDynamicState: { "12": 3, "13": 3, "14": 1 },
      vlanTrunkPortDynamicStatus: { "12": 2, "13": 1, "14": 2 },
    });
    expect(vlanSummary(reading)).toEqual(["1: p4 | p2 p3", "2: p3 | p1 p4", "1100: p3 | "]);
    expect(reading.ports.map(({ pvid }) => pvid)).toEqual([2, 1, 1, 2]);
  });

  it("of Huawei's hybrid ports come from separate lists, and are unknown without these", async () => {
    const reading = await read({
      ...ports(4),
      hwL2VlanDescr: { "1": "VLAN 0001", "30": "VLAN 0030" },
      hwL2IfPortIfIndex: { "1": 11, "2": 12, "3": 13, "4": 14 },
      hwL2IfPortType: { "1": 1, "2": 2, "3": 3, "4": 3 },
      hwL2IfPVID: { "1": 1, "2": 30, "3": 1, "4": 30 },
      hwL2IfHybridTaggedVlanListLow: { "4": hex("40000000") },
      hwL2IfHybridUnTaggedVlanListLow: { "4": hex("00000002") },
      hwL2IfTrunkAllowPassVlanListLow: { "1": hex("40000002") },
    });
    expect(vlanSummary(reading)).toEqual(["1: p4 | p1", "30: p1 | p2 p4"]);
    expect(reading.ports.map(({ vlansUnread }) => vlansUnread)).toEqual([undefined, undefined, true, undefined]);
  });
});

describe("MAC addresses", () => {
  const vlans: Tables = {
    ...ports(2),
    dot1qVlanStaticEgressPorts: { "10": hex("c0"), "20": hex("c0") },
    dot1qVlanStaticUntaggedPorts: { "10": hex("00"), "20": hex("00") },
  };
  const macSummary = ({ macs }: SwitchReading): readonly string[] =>
    [...macs].map(({ mac, vlan, port }) => `${mac} ${vlan} ${port}`);
  const [one, two] = ["2.0.0.0.0.1", "2.0.0.0.0.2"];

  it("are read if they were learned or configured", async () => {
    const reading = await read({
      ...vlans,
      dot1qTpFdbPort: { [`10.${one}`]: 1, [`10.${two}`]: 0, [`20.${one}`]: 2, [`20.${two}`]: 9 },
      dot1qTpFdbStatus: { [`10.${one}`]: 4, [`10.${two}`]: 3, [`20.${one}`]: 5, [`20.${two}`]: 3 },
    });
    expect(macSummary(reading)).toEqual(["02:00:00:00:00:01 20 p2", "02:00:00:00:00:02 20 null"]);
  });

  it.each<readonly [string, Cells, number, string]>([
    ["from the table of databases", { "0.10": 1, "0.20": 2 }, 2, "20"],
    ["from its own number if the table has other databases", { "0.10": 90, "0.20": 91 }, 20, "20"],
    ["unknown if several VLANs share the database", { "0.10": 1, "0.20": 1 }, 1, "null"],
    ["unknown if no table contains the database", {}, 65_536, "null"],
  ])("get their VLAN from the filtering database: %s", async (_, databases, database, vlan) => {
    const reading = await read({
      ...vlans,
      dot1qVlanFdbId: databases,
      dot1qTpFdbPort: { [`${database}.${one}`]: 1 },
      dot1qTpFdbStatus: { [`${database}.${one}`]: 3 },
    });
    expect(macSummary(reading)).toEqual([`02:00:00:00:00:01 ${vlan} p1`]);
  });

  it("of Cisco IOS are read separately in each VLAN that a port carries", async () => {
    const table = (mac: string, port: number): Tables => ({
      dot1dBasePortIfIndex: { [String(port)]: 12 },
      dot1dTpFdbPort: { [mac]: port },
      dot1dTpFdbStatus: { [mac]: 3 },
    });
    const cisco: Tables = {
      ...ports(2),
      vtpVlanState: { "1.1": 1, "1.10": 1, "1.20": 1 },
      vtpVlanType: { "1.1": 1, "1.10": 1, "1.20": 1 },
      vmVlan: { "11": 1, "12": 10 },
      dot1dTpFdbPort: { [one]: 1 },
      dot1dTpFdbStatus: { [one]: 3 },
    };
    const reading = await read(cisco, 9, { 10: table(two, 55), 20: table("2.0.0.0.0.3", 1) });
    expect(macSummary(reading)).toEqual(["02:00:00:00:00:01 1 p1", "02:00:00:00:00:02 10 p2"]);
    expect(reading.sources.macs).toBe("dot1dTpFdbTable");
  });
});

describe("neighbours", () => {
  const neighbour: Tables = {
    lldpRemChassisIdSubtype: { "77.5.1": 4 },
    lldpRemChassisId: { "77.5.1": hex("020000000009") },
    lldpRemPortIdSubtype: { "77.5.1": 5 },
    lldpRemPortId: { "77.5.1": "eth0" },
    lldpRemSysName: { "77.5.1": "kvm1" },
  };
  const found = { protocol: "lldp", chassis: "02:00:00:00:00:09", port: "eth0", system: "kvm1" };

  it.each<readonly [string, Tables, string | null]>([
    ["the name of the local port", { lldpLocPortIdSubtype: { "5": 5 }, lldpLocPortId: { "5": "p2" } }, "p2"],
    [
      "the description of the local port",
      { lldpLocPortIdSubtype: { "5": 7 }, lldpLocPortId: { "5": "501" }, lldpLocPortDesc: { "5": "p3" } },
      "p3",
    ],
    [
      "the MAC address of the local port",
      {
        lldpLocPortIdSubtype: { "5": 3 },
        lldpLocPortId: { "5": hex("0200000000aa") },
        ifPhysAddress: { "12": hex("0200000000aa") },
      },
      "p2",
    ],
    [
      "the bridge port if two ports have the same MAC address",
      {
        lldpLocPortIdSubtype: { "5": 3 },
        lldpLocPortId: { "5": hex("0200000000aa") },
        ifPhysAddress: { "12": hex("0200000000aa"), "13": hex("0200000000aa") },
      },
      "p5",
    ],
    ["the bridge port if there is no table of local ports", {}, "p5"],
  ])("are assigned to a port by %s", async (_, local, localPort) => {
    const reading = await read({ ...ports(5), ...neighbour, ...local });
    expect(reading.neighbours).toEqual([{ ...found, localPort }]);
  });

  it("of a logical unit belong to its physical port, as on Junos", async () => {
    const reading = await read({
      ifType: { "518": 6, "520": 53 },
      ifName: { "518": "ge-0/0/0", "520": "ge-0/0/0.0" },
      lldpRemChassisId: { "52.520.1": "core-1" },
      lldpLocPortId: { "520": "520" },
    });
    expect(reading.neighbours).toMatchObject([{ localPort: "ge-0/0/0", chassis: "core-1" }]);
  });

  it("found by CDP may have a MAC address as name", async () => {
    const reading = await read({
      ...ports(2),
      cdpCacheDeviceId: { "12.1": hex("e839357fa477"), "11.4": "core-1(SSI1234)" },
      cdpCacheDevicePort: { "12.1": hex("e839357fa477"), "11.4": "Ethernet1/1" },
      cdpCacheSysName: { "11.4": "core-1" },
    });
    expect(reading.neighbours.map(({ localPort, chassis, system }) => [localPort, chassis, system])).toEqual([
      ["p1", "core-1(SSI1234)", "core-1"],
      ["p2", "e8:39:35:7f:a4:77", "e8:39:35:7f:a4:77"],
    ]);
  });
});

describe("ports of a switch", () => {
  it("are Ethernet interfaces and LAGs, but not VLAN interfaces of the same type", async () => {
    const reading = await read({
      ifType: { "1": 53, "2": 53, "3": 6, "4": 161, "5": 136, "6": 117 },
      ifName: { "1": "Vl10", "2": "Po1", "3": "Gi1", "4": "ae0", "5": "irb", "6": "Gi2" },
      dot3adAggPortAttachedAggID: { "3": 2, "4": 4, "6": 99 },
      ifStackStatus: { "1.6": 1, "4.6": 1, "0.3": 1 },
    });
    expect(reading.ports.map(({ name, lag }) => [name, lag])).toEqual([
      ["Po1", undefined],
      ["Gi1", "Po1"],
      ["ae0", undefined],
      ["Gi2", "ae0"],
    ]);
  });

  it("are named by their description if their names are missing or not unique", async () => {
    const reading = await read({
      ifType: { "1": 6, "2": 6, "3": 6, "4": 6 },
      ifName: { "1": "port", "2": "port", "3": "", "4": "mgmt" },
      ifDescr: { "1": "Slot 1", "2": "Slot 2", "3": "Slot 3", "4": "Management" },
    });
    expect(reading.ports.map(({ name }) => name)).toEqual(["Slot 1", "Slot 2", "Slot 3", "mgmt"]);
  });

  it("have 32-bit counters if there are no 64-bit ones", async () => {
    const reading = await read({
      ...ports(2),
      ifHCInOctets: { "11": 5_000_000_000 },
      ifHCInUcastPkts: { "11": 3 },
      ifHCInMulticastPkts: { "11": 4 },
      ifInOctets: { "11": 1, "12": 9 },
      ifInUcastPkts: { "12": 2 },
    });
    expect(reading.counters).toEqual([
      { port: "p1", receivedBytes: 5_000_000_000, receivedFrames: 7, sentBytes: 0, sentFrames: 0 },
      { port: "p2", receivedBytes: 9, receivedFrames: 2, sentBytes: 0, sentFrames: 0, bits: 32 },
    ]);
  });
});
