import { checkFabric, indexFabric, renderChange } from "@trunkline/fabric";
import { describe, expect, test } from "vitest";
import { imported, linkTexts, nexus } from "./configs.fixture.ts";
import { openTrunksCsv } from "./tables/csv-tables.ts";

const trunk = "switchport mode trunk";
const two = (near = "", far = ""): Record<string, string> => ({
  agg1: nexus("agg1", { "Ethernet1/1": `description ${near}; ${trunk}` }),
  agg2: nexus("agg2", { "Ethernet1/2": `description ${far}; ${trunk}` }),
});
const link = "agg1/Ethernet1/1 agg2/Ethernet1/2";

describe("cables", () => {
  test.each([
    ["to agg2 Eth1/2", "agg1:e1/1", "description"],
    ["Ethernet1/2.AGG2", "", "description assumed"],
    ["P2P_agg2.example.org_Ethernet1/2", "uplink to-agg1", "description"],
    ["agg2", "agg1", "description assumed"],
  ])("the descriptions %j and %j give a link", (near, far, how) => {
    expect(linkTexts(imported(two(near, far)).fabric)).toEqual([`${link} ${how}`]);
  });

  test.each([
    ["agg2", ""],
    ["esx-agg2 Eth1/2", ""],
    ["agg2-server1", "agg1"],
    ["agg2 Eth1/3", ""],
  ])("the descriptions %j and %j leave both trunks open", (near, far) => {
    const { fabric, openTrunks } = imported(two(near, far));
    expect(fabric.devices.map(({ ports }) => ports[0]?.hasUnknownCable)).toEqual([true, true]);
    expect(openTrunks).toHaveLength(2);
  });

  test.each([
    [
      "cdp",
      "-".repeat(40) +
        "\nDevice ID:agg2.example.org(FDO1)\nSystem Name: agg2\nInterface: Ethernet1/1, Port ID (outgoing port): Ethernet1/2",
    ],
    [
      "cdp",
      "Device-ID   Local Intrfce  Hldtme Capability  Platform  Port ID\nagg2.example.org(FDO1)\n       Eth1/1   133   R S s   N9K-C9396PX   Eth1/2",
    ],
    [
      "lldp",
      "Chassis id: 0200.0000.0001\nPort id: 502\nLocal Port id: Eth1/1\nPort Description: Ethernet1/2\nSystem Name: agg2",
    ],
    [
      "lldp",
      'Interface Ethernet1/9 detected 1 LLDP neighbors:\nPort ID : "x"\nLink Aggregation Status: Capable\nPort ID : 0\nInterface Ethernet1/1 detected 1 LLDP neighbors:\nPort ID : "Ethernet1/2"\n- System Name: "agg2"',
    ],
    ["lldp", "Device ID   Local Intf   Hold-time  Capability  Port ID\nagg2   Eth1/1   120   BR   Ethernet1/2"],
  ])("a %s table gives a link, with a prompt or by the name of its file (%#)", (source, table) => {
    const files = { "log.txt": `agg1# show ${source} nei\n${table}\nagg1#`, "agg1-neighbors.txt": table };
    for (const [name, text] of Object.entries(files))
      expect(linkTexts(imported({ ...two(), [name]: text }).fabric)).toEqual([`${link} ${source}`]);
  });

  test("a neighbour table overrules a description, and reports hosts and their MAC addresses", () => {
    const tables = `agg1# show lldp neighbors detail
Chassis id: vmnic2
Port id: 0200.0000.0001
Local Port id: Eth1/1
Port Description: port 5 on dvSwitch, vmnic2
System Name: esx1
agg1# show mac address-table
   VLAN     MAC Address      Type      age     Secure NTFY Ports
*   10     0200.0000.00aa   dynamic  0         F      F    Eth1/1`;
    const { fabric, portHints } = imported({ ...two("agg2 Eth1/2"), tables });
    expect(fabric.links).toEqual([]);
    expect(portHints).toMatchObject([
      { port: "Ethernet1/1", neighbour: { device: "esx1", port: "vmnic2" }, macs: ["02:00:00:00:00:aa"] },
    ]);
  });

  test("the CSV of the open trunks gives the link after it is filled in", () => {
    const csv = openTrunksCsv(imported(two("=1+1, x")).openTrunks);
    expect(csv).toBe(
      `device,port,neighbour,neighbour port,description\nagg1,Ethernet1/1,,,"'=1+1, x"\nagg2,Ethernet1/2,,,\n`,
    );
    const filled = csv.replace("1/1,,", "1/1,agg2,Eth1/2");
    for (const text of [
      filled,
      `\uFEFF${filled.replaceAll(",", ";").replaceAll("\n", "\r\n")}`,
      "agg1,Eth1/1,agg2,Eth1/2",
    ])
      expect(linkTexts(imported({ ...two(), "cables.csv": text }).fabric)).toEqual([`${link} csv`]);
  });

  test.each([
    ["rack 1;=1+1", `"rack 1;'=1+1"`],
    ["rack 1 = a", "rack 1 = a"],
  ])("the description %j stays text in the CSV", (description, cell) => {
    expect(openTrunksCsv(imported(two(description)).openTrunks)).toContain(`agg1,Ethernet1/1,,,${cell}\n`);
  });

  test("the two addresses of a /31 give a link, unless a third switch has one of them", () => {
    const router = (name: string, address: string): string =>
      nexus(name, { "Ethernet1/1": `no switchport; ip address 10.0.0.${address}/31` });
    const files = { a: router("a", "0"), b: router("b", "1") };
    expect(linkTexts(imported(files).fabric)).toEqual(["a/Ethernet1/1 b/Ethernet1/1 address"]);
    expect(imported({ ...files, c: router("c", "1") }).fabric.links).toEqual([]);
  });
});

describe("pairs", () => {
  const half = (name: string, own: number, peer: number, channel: number, vlans = "10,20"): string =>
    nexus(
      name,
      {
        "port-channel1": `${trunk}; vpc peer-link`,
        "Ethernet1/49": "channel-group 1 mode active",
        [`port-channel${channel}`]: `${trunk}; switchport trunk allowed vlan ${vlans}; vpc 7`,
        "Ethernet1/1": `channel-group ${channel} mode active`,
      },
      `vpc domain 1\n  peer-keepalive destination 10.9.0.${peer} source 10.9.0.${own}`,
    );

  test("pairs with the same domain number are told apart by their keepalive addresses", () => {
    const { devices } = imported({
      a: half("a", 1, 3, 7),
      b: half("b", 2, 4, 7),
      c: half("c", 3, 1, 7),
      d: half("d", 4, 2, 7),
    }).fabric;
    expect(devices.map(({ mlag }) => mlag)).toEqual(["a+c", "b+d", "a+c", "b+d"]);
    expect(imported({ a: half("a", 1, 3, 7), b: half("b", 2, 4, 7) }).fabric.links).toEqual([]);
  });

  test("a VLAN on one half of a vPC is a finding, and its fix names the port-channel of that switch", () => {
    const { fabric, places } = imported({ a: half("a", 1, 2, 11), b: half("b", 2, 1, 12, "10") });
    const fixes = checkFabric(indexFabric(fabric)).flatMap(({ rule, fix = [] }) => (rule === "lag-members" ? fix : []));
    expect(fixes.flatMap((change) => renderChange(fabric, change))).toEqual([
      "! on b",
      "interface port-channel12",
      " switchport trunk allowed vlan add 20",
    ]);
    expect(places.get("b")?.ports.get("Ethernet1/1")).toEqual({
      port: { file: "b", line: 15 },
      vlans: { file: "b", line: 13 },
    });
  });
});

describe("OTV", () => {
  const edge = (site: number, ...filters: readonly string[]): string =>
    nexus(
      `edge${site}`,
      {
        Overlay1: "otv control-group 239.1.1.1; otv extend-vlan 10, 20",
        Vlan10: `no shutdown; ip address 10.0.10.${site + 1}/24; hsrp 1;   ip 10.0.10.1`,
      },
      `otv site-identifier 0x${site}`,
      ...filters,
    );
  const isolation = (rule: string): string => `ip access-list HELLOS
  10 ${rule}
mac access-list VMACS
  10 permit 0000.0c07.ac00 0000.0000.00ff any
vlan access-map LOCAL 10
  match ip address HELLOS
  match mac address VMACS
  action drop
vlan access-map LOCAL 20
  action forward
vlan filter LOCAL vlan-list 10`;

  test("an overlay is a link between two sites", () => {
    const { sites, links } = imported({ a: edge(1), b: edge(2) }).fabric;
    expect(sites).toHaveLength(2);
    expect(links).toMatchObject([{ kind: "dci", dci: { technology: "otv" }, source: "overlay" }]);
    expect(links[0]?.filters).toBeUndefined();
  });

  test.each([
    ["permit udp any 224.0.0.2/32 eq 1985", "yes"],
    ["permit udp any 224.0.0.102/32 eq 1985", "no"],
    ["permit udp addrgroup ROUTERS any", "unknown"],
  ])("with %j the hellos are filtered: %s", (rule, hello) => {
    const { links } = imported({ a: edge(1, isolation(rule)), b: edge(2, isolation(rule)) }).fabric;
    expect(links[0]?.filters).toMatchObject({ hello, virtualMac: "yes", gatewayArp: "no" });
  });

  test("an overlay within one site gives a valid document", () => {
    expect(
      imported({ a: edge(1), b: edge(2), "sites.csv": "device,site\nedge1,x\nedge2,x" }).fabric.links,
    ).toHaveLength(1);
  });

  test("three sites meet at a switch that stands for the overlay", () => {
    expect(imported({ a: edge(1), b: edge(2), c: edge(3) }).fabric.links.map(({ b }) => b.device)).toEqual(
      Array(3).fill("otv-overlay-1"),
    );
  });
});

test("sites come from the locations or a CSV, and have a segment each if their subnets differ", () => {
  const core = (name: string, location: string, subnet: number): string =>
    nexus(name, { Vlan10: `no shutdown; ip address 10.${subnet}.10.1/24` }, `snmp-server location ${location}`);
  const files = { a: core("a", "North, room 2", 1), b: core("b", "South Rack 7", 2) };
  expect(
    imported(files)
      .fabric.segments.filter(({ vlan }) => vlan === 10)
      .map(({ sites }) => sites),
  ).toEqual([["North"], ["South"]]);
  expect(imported({ ...files, "sites.csv": "device,site\na,x\nb,x\n" }).fabric.sites).toEqual([{ name: "x" }]);
  expect(imported({ a: core("a", "Rack 1", 1), b: core("b", "Rack 2", 1) }).fabric.sites).toEqual([]);
});

test("no secret reaches the result, also not from a line that is not understood", () => {
  const text = nexus(
    "sw1",
    {
      "Ethernet1/1": `${trunk}; description modem, password: hunter2`,
      "Ethernet1/2": "switchport vlan key hunter2",
      Vlan10: "no shutdown; ip address 10.0.10.2/24; hsrp 1;   authentication text hunter2;   ip 10.0.10.1",
    },
    "username admin password 0 hunter2",
    "snmp-server community hunter2",
    "vlan 30,hunter2",
  );
  expect(JSON.stringify(imported({ sw1: text, "notes.txt": "hunter2,a,b,c" }))).not.toContain("hunter2");
});

test("each file that is not used is named with the reason", () => {
  const { files, notes } = imported({
    "2025/sw1": nexus("sw1", {}),
    "2026/sw1": nexus("sw1", {}),
    "router.db": "sw1:cisco:up",
  });
  expect(files.map(({ kind }) => kind)).toEqual(["unused", "configuration", "unused"]);
  expect(notes.map(({ path }) => path)).toEqual(["2025/sw1", "router.db"]);
});

test("too many interfaces are refused", () => {
  const ranges = Object.fromEntries([1, 2, 3, 4, 5, 6].map((slot) => [`Ethernet${slot}/1-4000`, trunk]));
  expect(() => imported({ sw1: nexus("sw1", ranges) })).toThrow("more than 20000 interfaces");
});
