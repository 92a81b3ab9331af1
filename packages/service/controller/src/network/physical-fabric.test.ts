/** Data of physical switches becomes ports and links of the fabric. Faults between two switches are found. */
import { checkFabric, checkMoves, emptyFabric, indexFabric, renderChange, vlanReach } from "@trunkline/fabric";
import type { FabricEnd, Link } from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import type { SwitchReading, SwitchStatus } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { fabricNow } from "./fabric-now.ts";
import { emptyReading } from "./read-fabric.ts";
import { foundLinks, physicalDevice } from "./physical-fabric.ts";

type Neighbour = SwitchReading["neighbours"][number];

interface SwitchData extends Partial<SwitchReading> {
  readonly chassis?: string;
  readonly farPorts?: readonly (readonly string[])[];
  readonly portLabels?: Readonly<Record<string, readonly string[]>>;
}

function status(name: string, { chassis = "", farPorts, portLabels = {}, ...data }: SwitchData): SwitchStatus {
  const reading: SwitchReading = {
    device: { sysObjectId: "1.3.6.1.4.1.30065.1", vendorGuess: "Arista" },
    sources: { vlans: "dot1qVlanCurrentTable", macs: null },
    ports: [],
    vlans: [],
    macs: [],
    neighbours: [],
    counters: [],
    ...data,
  };
  const neighbourPorts = farPorts ?? reading.neighbours.map(({ port }) => [port]);
  const answer = {
    name,
    chassis: [chassis],
    reading,
    portLabels,
    heard: neighbourPorts.map((ports) => ({ ports, isSwitch: null })),
    remarks: [],
  };
  const access = { name, address: name, port: 161, login: "SNMP v2c", why: null, fix: null, loads: [] };
  return { ...access, state: "answers", readAt: "2026-03-01T12:00:00.000Z", answer };
}

const port = (ifIndex: number, name: string, more: object = {}): SwitchReading["ports"][number] => ({
  ifIndex,
  name,
  ...more,
});
const lldpNeighbour = (localPort: string, chassis: string, far: string, system = ""): Neighbour => ({
  protocol: "lldp",
  localPort,
  chassis,
  port: far,
  system,
});

describe("ports of a physical switch", () => {
  it("carry the VLANs in the lists of the switch; members of a LAG carry its VLANs, and the LAG is not listed as a port", () => {
    const { ports, platform, vlanNames } = physicalDevice(
      status("leaf1", {
        ports: [
          port(1, "Et1"),
          port(2, "Et2", { lag: "Po1" }),
          port(3, "Po1"),
          port(4, "Et4", { admin: "down", pvid: 10 }),
          port(5, "Et5"),
        ],
        vlans: [
          { id: 10, name: "users", tagged: ["Po1"], untagged: ["Et1"], idle: ["Et4"] },
          { id: 20, name: "VLAN0020", tagged: ["Po1"], untagged: [] },
          { id: 1, name: "default", tagged: [], untagged: ["Po1"] },
        ],
      }),
    );
    expect(ports.map(({ name, vlans, lag, isEnabled }) => [name, vlans, lag, isEnabled])).toEqual([
      ["Et1", { kind: "access", tag: 10 }, undefined, undefined],
      ["Et2", { kind: "trunk", trunks: [10, 20], native: 1 }, "Po1", undefined],
      ["Et4", { kind: "access", tag: 10 }, undefined, false],
      ["Et5", expect.objectContaining({ kind: "unknown" }), undefined, undefined],
    ]);
    expect(platform).toBe("eos");
    expect([...vlanNames]).toEqual([[10, "users"]]);
  });

  it.each<readonly [string, Partial<SwitchReading>]>([
    ["the switch returned no VLAN table", { sources: { vlans: null, macs: null } }],
    ["a list of ports could not be parsed", { vlans: [{ id: 1, name: "", tagged: null, untagged: null }] }],
    ["the port has a special mode", { ports: [port(1, "Et1", { vlansUnread: true })] }],
  ])("have unknown VLANs if %s", (_, data) => {
    const { ports } = physicalDevice(status("leaf1", { ports: [port(1, "Et1")], ...data }));
    expect(ports.map(({ vlans }) => vlans.kind)).toEqual(["unknown"]);
  });

  it.each([
    ["1.3.6.1.4.1.2636.1", "Juniper", 1_514, 1_500],
    ["1.3.6.1.4.1.2636.1", "Juniper", 9_192, 9_178],
    ["1.3.6.1.4.1.9.12.3.1.3.1084", "Cisco", 1_500, undefined],
    ["1.3.6.1.4.1.9.12.3.1.3.1084", "Cisco", 9_216, 9_216],
    ["1.3.6.1.4.1.9.1.516", "Cisco", 1_500, 1_500],
  ])("of %s %s with an MTU of %i accept packets of %s bytes", (sysObjectId, vendorGuess, mtu, packet) => {
    const data = { device: { sysObjectId, vendorGuess }, ports: [port(1, "p", { mtu })] };
    expect(physicalDevice(status("sw", data)).ports[0]?.mtu).toBe(packet);
  });
});

describe("cables", () => {
  const links = (
    statuses: readonly SwitchStatus[],
    others: Readonly<Record<string, readonly string[]>> = {},
  ): readonly string[] =>
    foundLinks(statuses, new Map([...statuses.map(({ name }) => [name, []] as const), ...Object.entries(others)])).map(
      ({ a, b }) => `${a.device}/${a.port} ${b.device}/${b.port}`,
    );
  const spine = status("spine1", {
    chassis: "02:00:00:00:00:0a",
    ports: [port(7, "Ethernet1/7"), port(631, "xe-0/0/1")],
    portLabels: {
      "Ethernet1/7": ["uplink", "02:00:00:00:07:0a"],
      "xe-0/0/1": ["uplink", "to leaf1", "02:00:00:00:06:31"],
    },
  });

  it.each<readonly [string, Neighbour, readonly string[], readonly string[]]>([
    [
      "the chassis, and the port's short name",
      lldpNeighbour("Et1", "02:00:00:00:00:0a", "Eth1/7", "Switch"),
      ["Eth1/7"],
      ["leaf1/Et1 spine1/Ethernet1/7"],
    ],
    [
      "the chassis, and the number of the interface",
      lldpNeighbour("Et1", "02:00:00:00:00:0a", "631"),
      ["631", "to leaf1"],
      ["leaf1/Et1 spine1/xe-0/0/1"],
    ],
    [
      "the chassis as Cisco writes it, and the address of the port",
      lldpNeighbour("Et1", "0200.0000.000a", "0200.0000.070a"),
      ["0200.0000.070a"],
      ["leaf1/Et1 spine1/Ethernet1/7"],
    ],
    [
      "the chassis, and the alias of the port",
      lldpNeighbour("Et1", "02:00:00:00:00:0a", "to leaf1"),
      ["to leaf1"],
      ["leaf1/Et1 spine1/xe-0/0/1"],
    ],
    ["no alias that two ports share", lldpNeighbour("Et1", "02:00:00:00:00:0a", "uplink"), ["uplink"], []],
    [
      "the name of a host, and the description of its port",
      lldpNeighbour("Et1", "52:54:00:00:00:01", "52:54:00:00:00:02", "h1.example.org"),
      ["52:54:00:00:00:02", "up0"],
      ["leaf1/Et1 h1/up0"],
    ],
    ["nothing if the neighbour is unknown", lldpNeighbour("Et1", "52:54:00:00:00:01", "eth0", "printer"), ["eth0"], []],
  ])("are found by %s", (_, neighbour, farPorts, found) => {
    const leaf = status("leaf1", {
      ports: [port(1, "Et1"), port(9, "Et9")],
      neighbours: [neighbour],
      farPorts: [farPorts],
    });
    expect(links([leaf, spine], { h1: ["up0"] })).toEqual(found);
  });

  it("are listed once if both ends report them, and not at all if a port reports two devices", () => {
    const both = [
      status("leaf1", {
        chassis: "02:00:00:00:00:01",
        ports: [port(1, "Et1"), port(2, "Et2")],
        neighbours: [
          lldpNeighbour("Et1", "02:00:00:00:00:02", "Et1"),
          lldpNeighbour("Et2", "x", "a", "h1"),
          lldpNeighbour("Et2", "y", "b", "h2"),
        ],
      }),
      status("leaf2", {
        chassis: "02:00:00:00:00:02",
        ports: [port(1, "Et1")],
        neighbours: [lldpNeighbour("Et1", "02:00:00:00:00:01", "Et1")],
      }),
    ];
    expect(links(both, { h1: [], h2: [] })).toEqual(["leaf1/Et1 leaf2/Et1"]);
  });
});

it("different tagging of a VLAN on two switches, and a named VLAN on only one of them, are found without a fabric document", () => {
  const statuses = [
    status("core", {
      chassis: "02:00:00:00:00:01",
      ports: [port(19, "Ethernet1/19")],
      vlans: [
        { id: 1, name: "default", tagged: [], untagged: ["Ethernet1/19"] },
        { id: 50, name: "web", tagged: ["Ethernet1/19"], untagged: [] },
        { id: 72, name: "vMotion", tagged: ["Ethernet1/19"], untagged: [] },
      ],
      neighbours: [lldpNeighbour("Ethernet1/19", "02:00:00:00:00:02", "17")],
    }),
    status("blade", {
      chassis: "02:00:00:00:00:02",
      ports: [port(17, "17")],
      vlans: [
        { id: 1, name: "DEFAULT_VLAN", tagged: ["17"], untagged: [] },
        { id: 50, name: "VLAN50", tagged: ["17"], untagged: [] },
      ],
    }),
  ];
  const physical = new Map(statuses.map((one) => [one.name, physicalDevice(one)]));
  const devices = [...physical.values()];
  const found = foundLinks(statuses, new Map(devices.map(({ name }) => [name, []])));
  const fabric = fabricNow({
    document: undefined,
    inventory: { hosts: [], switches: [], links: [], probes: [], services: [] },
    reading: { ...emptyReading, devices, found, physical },
    placements: new Map(),
  });
  const findings = checkFabric(indexFabric(fabric)).filter(({ rule }) => rule === "trunk-symmetry");
  expect(findings.map(({ severity, message }) => `${severity}: ${message}`)).toEqual([
    "warn: VLAN 1 is untagged on core/Ethernet1/19 but tagged on blade/17: its frames are lost",
    "info: VLAN 72 (72 vMotion) only on core/Ethernet1/19",
  ]);
});

it.each([
  ["1.3.6.1.4.1.30065.1", "Arista", " switchport trunk allowed vlan add 20"],
  ["1.3.6.1.4.1.2636.1", "Juniper", "set interfaces p2 unit 0 family ethernet-switching vlan members 20"],
  ["1.3.6.1.4.1.2011.1", "Huawei", "leaf1/p2: allow VLAN 20"],
])(
  "a VLAN that is missing on a port of a switch %s %s blocks a migration, with the repair for this switch",
  (sysObjectId, vendorGuess, line) => {
    const leaf = status("leaf1", {
      device: { sysObjectId, vendorGuess },
      ports: [port(1, "p1"), port(2, "p2")],
      vlans: [
        { id: 10, name: "", tagged: ["p1", "p2"], untagged: [] },
        { id: 20, name: "", tagged: ["p1"], untagged: [] },
      ],
      neighbours: [lldpNeighbour("p1", "x", "up0", "h1"), lldpNeighbour("p2", "y", "up0", "h2")],
    });
    const trunk = { kind: "trunk", trunks: "all" } as const;
    const hosts = ["h1", "h2"].map((name) => ({ name, ovsdb: "unix:db", ports: [{ name: "up0", vlans: trunk }] }));
    const [physical, names] = [physicalDevice(leaf), hosts.map(({ name }) => [name, ["up0"]] as const)];
    const found = foundLinks([leaf], new Map(names));
    const endpoint = { name: "db1", kind: "vm", device: "h1", nics: [{ segment: "db", addresses: [] }] } as const;
    const fabric = fabricNow({
      document: { ...emptyFabric, segments: [{ name: "db", vlan: 20, subnets: [] }], endpoints: [endpoint] },
      inventory: {
        hosts: hosts.map(({ name }) => ({ name: hostName(name), uri: "test:///" })),
        switches: [],
        links: [],
        probes: [],
        services: [],
      },
      reading: { ...emptyReading, devices: [...hosts, physical], found, physical: new Map([["leaf1", physical]]) },
      placements: new Map(),
    });
    const blocking = checkMoves(indexFabric(fabric), [{ endpoint: "db1", target: "h2" }]).filter(
      ({ severity }) => severity === "block",
    );
    expect(blocking.map(({ message }) => message)).toEqual([expect.stringContaining("VLAN 20 missing on leaf1/p2")]);
    expect(blocking.flatMap(({ fix = [] }) => fix.flatMap((change) => renderChange(fabric, change)))).toContain(line);
  },
);

it("a link from several sources has the fields of all, and documents take precedence over discovered data", () => {
  const end = (device: string, name: string): FabricEnd => ({ device, port: name });
  const [a, b] = [end("h1", "up0"), end("leaf1", "Et1")];
  const declared = { a: b, b: a, moveBudget: { moves: 2 } };
  const linksWith = (link: object, found: readonly Link[]): readonly Link[] =>
    fabricNow({
      document: { ...emptyFabric, links: [{ a, b, ...link }] },
      inventory: { hosts: [], switches: [], links: [declared], probes: [], services: [] },
      reading: { ...emptyReading, found },
      placements: new Map(),
    }).links;
  const discovered = { a: b, b: a, capacityBps: 10e9 };
  const joined = { a, b, moveBudget: { moves: 2 }, origin: "document" };
  expect(linksWith({ latencyUs: 5 }, [discovered])).toEqual([{ ...joined, latencyUs: 5, capacityBps: 10e9 }]);
  expect(linksWith({ capacityBps: 1e9 }, [discovered])).toEqual([{ ...joined, capacityBps: 1e9 }]);
  // A port has one cable. If the document and a switch disagree about it, the document takes precedence.
  expect(linksWith({}, [{ a, b: end("leaf9", "Et1") }])).toEqual([joined]);
  const elsewhere = { a: end("h2", "up0"), b: end("leaf1", "Et2") };
  expect(linksWith({}, [elsewhere])).toEqual([joined, { ...elsewhere, origin: "observed" }]);
});

it("a port that spanning tree blocks is on no path, and is named if there is no other path", () => {
  const switchWith = (name: string, chassis: string, far: string, stp: "blocking" | "forwarding"): SwitchStatus =>
    status(name, {
      chassis,
      ports: [port(1, "Et1", { oper: "up", stp })],
      vlans: [{ id: 10, name: "", tagged: ["Et1"], untagged: [] }],
      neighbours: [lldpNeighbour("Et1", far, "Et1")],
    });
  const reachWith = (stp: "blocking" | "forwarding"): string => {
    const statuses = [switchWith("leaf1", "x", "y", "forwarding"), switchWith("leaf2", "y", "x", stp)];
    const physical = new Map(statuses.map((one) => [one.name, physicalDevice(one)]));
    const reading = {
      ...emptyReading,
      devices: [...physical.values()],
      physical,
      found: foundLinks(statuses, new Map()),
    };
    const inventory = { hosts: [], switches: [], links: [], probes: [], services: [] };
    const fabric = fabricNow({ document: undefined, inventory, reading, placements: new Map() });
    const reach = vlanReach(indexFabric(fabric), 10, "leaf1", "leaf2");
    return reach.kind === "disconnected" ? reach.why : reach.kind;
  };
  expect(reachWith("forwarding")).toBe("reached");
  expect(reachWith("blocking")).toContain("spanning tree blocks leaf2/Et1");
});

it("the migration network has the VLAN name of the switches, and the document adds what a switch does not report about a port", () => {
  const router = status("edge", {
    sources: { vlans: null, macs: null },
    ports: [port(1, "eth1", { mtu: 9_000 }), port(2, "eth2")],
  });
  const leaf = status("leaf1", { vlans: [{ id: 20, name: "vMotion", tagged: [], untagged: [] }] });
  const physical = new Map([router, leaf].map((one) => [one.name, physicalDevice(one)]));
  const described = { name: "eth1", vlans: { kind: "access", tag: 201 }, isRouted: true } as const;
  const fabric = fabricNow({
    document: { ...emptyFabric, devices: [{ name: "edge", kind: "router", ports: [described] }] },
    inventory: {
      hosts: [{ name: hostName("h1"), uri: "test:///", migration: { address: "10.0.20.1", vlan: 20 } }],
      switches: [],
      links: [],
      probes: [],
      services: [],
    },
    reading: { ...emptyReading, devices: [...physical.values()], physical },
    placements: new Map(),
  });
  expect(fabric.segments).toEqual([{ name: "vMotion", vlan: 20, subnets: [] }]);
  expect(fabric.devices.find(({ name }) => name === "h1")?.migration?.segment).toBe("vMotion");
  expect(fabric.devices.find(({ name }) => name === "edge")?.ports).toEqual([
    { ...described, mtu: 9_000, knowledge: "observed" },
    { name: "eth2", vlans: { kind: "unknown", why: "the switch does not report its VLANs" }, knowledge: "observed" },
  ]);
});
