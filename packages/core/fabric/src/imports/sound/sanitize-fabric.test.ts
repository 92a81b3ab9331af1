import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { arbitraryFabric } from "../../document/arbitrary-fabric.fixture.ts";
import { emptyFabric } from "../../fabric.ts";
import type { Device, Fabric, Gateway, Port, Segment } from "../../fabric.ts";
import { throughDocument } from "../golden.fixture.ts";
import { noteList, sortedFabric } from "../import-result.ts";
import { sanitizeFabric } from "./sanitize-fabric.ts";

function cleaned(parts: Partial<Fabric>): { readonly fabric: Fabric; readonly notes: readonly string[] } {
  const notes = noteList();
  const fabric = sortedFabric(sanitizeFabric({ ...emptyFabric, ...parts }, notes));
  expect(throughDocument(fabric)).toEqual(fabric);
  return { fabric, notes: notes.sorted().map(({ path, message }) => `${path}: ${message}`) };
}

const device = (name: string, ports: readonly (string | Port)[] = [], facts: Partial<Device> = {}): Device => ({
  name,
  kind: "switch",
  ports: ports.map((port) =>
    typeof port === "string" ? { name: port, vlans: { kind: "trunk", trunks: [10] } } : port,
  ),
  ...facts,
});
const link = (a: string, b: string): Fabric["links"][number] => {
  const end = (text: string): { device: string; port: string } => {
    const [on = "", port = ""] = text.split(" ");
    return { device: on, port };
  };
  return { a: end(a), b: end(b) };
};
const grouped = (name: string, lag: string, trunks: readonly number[] = [10]): Port => ({
  name,
  vlans: { kind: "trunk", trunks },
  lag,
});
const segment = (name: string, vlan: number, facts: Partial<Segment> = {}): Segment => ({
  name,
  vlan,
  subnets: [],
  ...facts,
});

describe("sanitizeFabric", () => {
  it("does not change a valid fabric", async () => {
    await fc.assert(
      fc.property(arbitraryFabric, (fabric) => {
        const notes = noteList();
        expect(sortedFabric(sanitizeFabric(fabric, notes))).toEqual(sortedFabric(fabric));
        expect(notes.sorted()).toEqual([]);
      }),
      { numRuns: 50 },
    );
  });
});

describe("sanitizeFabric: names", () => {
  it("replaces names that are invalid in documents, everywhere", () => {
    const { fabric, notes } = cleaned({
      sites: [{ name: "DC/1" }],
      segments: [segment("120", 120, { sites: ["DC/1"], vrf: "a/b" }), segment(" web\n tier ", 121)],
      devices: [
        device("rack/leaf", ["Eth1/1", { ...grouped("Eth1/2", "po/1") }], {
          site: "DC/1",
          interfaces: [{ segment: "120", address: "10.0.0.2/24" }],
        }),
        device("h1", ["up0"], { kind: "host" }),
      ],
      links: [link("rack/leaf Eth1/1", "h1 up0")],
      gateways: [
        { name: "g/1", segment: "120", kind: "vrrp", address: "10.0.0.1", members: [{ device: "rack/leaf" }] },
      ],
      endpoints: [
        {
          name: "vm/1",
          kind: "vm",
          device: "h1",
          nics: [
            { segment: " web\n tier ", addresses: [] },
            { segment: "120", addresses: [], gateway: "g/1" },
          ],
        },
      ],
      clusters: [{ name: "c/1", hosts: ["h1"] }],
    });
    expect(fabric.segments.map(({ name, sites, vrf }) => [name, sites, vrf])).toEqual([
      ["vlan-120", ["DC-1"], "a-b"],
      ["web tier", undefined, undefined],
    ]);
    expect(
      fabric.devices.map(({ name, site, ports }) => [
        name,
        site,
        ...ports.map((port) => `${port.name} ${port.lag ?? ""}`),
      ]),
    ).toEqual([
      ["h1", undefined, "up0 "],
      ["rack-leaf", "DC-1", "Eth1/1 ", "Eth1/2 po-1"],
    ]);
    expect(fabric.gateways[0]).toMatchObject({ name: "g-1", segment: "vlan-120", members: [{ device: "rack-leaf" }] });
    expect(fabric.endpoints[0]?.nics.map((nic) => [nic.segment, nic.gateway])).toEqual([
      ["web tier", undefined],
      ["vlan-120", "g-1"],
    ]);
    expect(notes).toContain(
      "segment 120: is imported as vlan-120: a name must be printable, without a slash, and not a VLAN number",
    );
  });

  it("adds a number to a name that would be equal to another one", () => {
    const { fabric } = cleaned({ devices: [device("a/b"), device("a-b")] });
    expect(fabric.devices.map(({ name }) => name)).toEqual(["a-b", "a-b-2"]);
  });
});

describe("sanitizeFabric: segments", () => {
  it("merges segments with the same VLAN number in a site, and updates references", () => {
    const { fabric, notes } = cleaned({
      sites: [{ name: "east" }, { name: "west" }],
      segments: [
        segment("a", 10, { sites: ["east"] }),
        segment("b", 10, { sites: ["east"] }),
        segment("c", 10, { sites: ["west"] }),
      ],
      devices: [device("r1", [], { interfaces: [{ segment: "b", address: "10.0.0.2/24" }] })],
    });
    expect(fabric.segments.map(({ name }) => name)).toEqual(["a", "c"]);
    expect(fabric.devices[0]?.interfaces).toEqual([{ segment: "a", address: "10.0.0.2/24" }]);
    expect(notes).toEqual(["segment b: has VLAN 10, which a uses in the same site; both are imported as one segment"]);
  });

  it("merges a segment of one site into a segment of all sites with the same VLAN number", () => {
    const { fabric } = cleaned({
      sites: [{ name: "east" }, { name: "west" }],
      segments: [segment("a", 10, { sites: ["east"] }), segment("b", 10)],
    });
    expect(fabric.segments).toEqual([segment("a", 10)]);
  });

  it("removes overlapping subnets, and keeps the smaller one or the first of equal ones", () => {
    const { fabric, notes } = cleaned({
      segments: [
        segment("a", 10, { subnets: ["10.0.0.0/8"] }),
        segment("b", 20, { subnets: ["10.1.0.0/24", "nonsense"], vni: 5 }),
        segment("c", 30, { subnets: ["10.1.0.0/24", "10.2.0.7/24"], vni: 5 }),
        segment("d", 40, { subnets: ["10.1.0.0/24"], vrf: "other" }),
      ],
    });
    expect(fabric.segments.map(({ name, subnets, vni }) => [name, ...subnets, vni])).toEqual([
      ["a", undefined],
      ["b", "10.1.0.0/24", 5],
      ["c", "10.2.0.0/24", undefined],
      ["d", "10.1.0.0/24", undefined],
    ]);
    expect(notes.length).toBe(4);
  });
});

describe("sanitizeFabric: addresses", () => {
  const web = segment("web", 10, { subnets: ["10.0.0.0/24"] });
  const gateway: Gateway = {
    name: "g",
    segment: "web",
    kind: "hsrp",
    address: "10.0.0.1",
    members: [{ device: "r1", address: "10.0.0.2" }],
  };

  it("adds the subnet of an interface to its segment if the subnet is missing", () => {
    const { fabric } = cleaned({
      segments: [web],
      devices: [device("r1", [], { interfaces: [{ segment: "web", address: "10.0.1.2/24" }] })],
    });
    expect(fabric.segments[0]?.subnets).toEqual(["10.0.0.0/24", "10.0.1.0/24"]);
  });

  it("removes an interface whose subnet belongs to another segment", () => {
    const { fabric, notes } = cleaned({
      segments: [web, segment("db", 20, { subnets: ["10.0.1.0/24"] })],
      devices: [device("r1", [], { interfaces: [{ segment: "web", address: "10.0.1.2/24" }] })],
    });
    expect(fabric.devices[0]?.interfaces).toBeUndefined();
    expect(notes).toEqual(["r1: has 10.0.1.2/24 in web, but the subnet belongs to db; left out"]);
  });

  it("removes addresses of members and NICs outside the subnets of their segment, and keeps such a gateway", () => {
    const { fabric, notes } = cleaned({
      segments: [web],
      devices: [
        device("r1", [], { interfaces: [{ segment: "web", address: "10.0.0.9/24" }] }),
        device("h1", [], { kind: "host" }),
      ],
      gateways: [
        { ...gateway, group: 9999, helloMs: 1e9 },
        { ...gateway, name: "far", address: "192.0.2.1" },
        { ...gateway, name: "nobody", members: [] },
      ],
      endpoints: [
        {
          name: "vm1",
          kind: "vm",
          device: "h1",
          nics: [{ segment: "web", addresses: ["10.0.0.7", "192.0.2.7"], gateway: "far" }],
        },
      ],
    });
    expect(fabric.gateways).toEqual([
      expect.objectContaining({ name: "far", address: "192.0.2.1" }),
      { name: "g", segment: "web", kind: "hsrp", address: "10.0.0.1", members: [{ device: "r1" }] },
    ]);
    expect(fabric.endpoints[0]?.nics).toEqual([{ segment: "web", addresses: ["10.0.0.7"], gateway: "far" }]);
    expect(notes).toEqual([
      "endpoint vm1: has 192.0.2.7, which is in no subnet of web; left out",
      "gateway far: has r1 with 10.0.0.2, which is not its address in web; left out",
      "gateway g: has r1 with 10.0.0.2, which is not its address in web; left out",
      "gateway nobody: has no known member; left out",
    ]);
  });

  it("removes repeated members of a gateway", () => {
    const { fabric } = cleaned({
      segments: [web],
      devices: [device("r1")],
      gateways: [{ ...gateway, members: [{ device: "r1", priority: 300 }, { device: "r1" }] }],
    });
    expect(fabric.gateways[0]?.members).toEqual([{ device: "r1" }]);
  });
});

describe("sanitizeFabric: links and ports", () => {
  it("removes two links at the same port, and links from a device to itself", () => {
    const { fabric, notes } = cleaned({
      devices: [device("a", ["1", "2", "3"]), device("b", ["1"]), device("c", ["1"])],
      links: [link("a 1", "b 1"), link("a 1", "c 1"), link("a 2", "a 3")],
    });
    expect(fabric.links).toEqual([]);
    expect(notes).toEqual([
      "a/1: has 2 neighbours, so an unknown device must be in between; no link was added",
      "a/2: is connected to its own device; left out",
    ]);
  });

  it("removes invalid VLAN numbers and MTUs", () => {
    const ports: readonly Port[] = [
      { name: "1", vlans: { kind: "access", tag: 0 }, mtu: 1 },
      { name: "2", vlans: { kind: "trunk", trunks: [0, 4095, 20, 10, 20], native: 4095 }, mtu: 9000 },
    ];
    expect(cleaned({ devices: [device("a", ports)] }).fabric.devices[0]?.ports).toEqual([
      { name: "1", vlans: { kind: "unknown", why: "an access port of VLAN 0, which is not a valid number" } },
      { name: "2", vlans: { kind: "trunk", trunks: [10, 20] }, mtu: 9000 },
    ]);
  });

  it("removes the kind of a link if it is impossible between the devices", () => {
    const { fabric } = cleaned({
      sites: [{ name: "east" }],
      devices: [device("a", ["1", "2"], { site: "east" }), device("b", ["1", "2"], { site: "east" })],
      links: [
        { ...link("a 1", "b 1"), kind: "dci" },
        { ...link("a 2", "b 2"), kind: "peer-link" },
      ],
    });
    expect(fabric.links.map(({ kind }) => kind)).toEqual([undefined, undefined]);
  });
});

describe("sanitizeFabric: aggregation groups", () => {
  const host = (lag: string): Device => device("h1", [grouped("up0", lag), grouped("up1", lag)], { kind: "host" });

  it("marks two switches as an MLAG pair if an aggregation group of a host is connected to both", () => {
    const { fabric, notes } = cleaned({
      devices: [host("bond0"), device("leaf1", [grouped("1", "po1")]), device("leaf2", [grouped("1", "po1")])],
      links: [link("h1 up0", "leaf1 1"), link("h1 up1", "leaf2 1")],
    });
    expect(fabric.devices.map(({ name, mlag }) => `${name} ${mlag ?? ""}`)).toEqual([
      "h1 ",
      "leaf1 leaf1+leaf2",
      "leaf2 leaf1+leaf2",
    ]);
    expect(notes).toEqual(["group bond0 of h1: is connected to leaf1 and leaf2, which are imported as an MLAG pair"]);
  });

  it("renames groups with the same name in an MLAG pair if their neighbours differ", () => {
    const leaf = (name: string): Device => device(name, [grouped("1", "po1")], { mlag: "pair" });
    const { fabric } = cleaned({
      devices: [leaf("leaf1"), leaf("leaf2"), device("h1", ["up0"]), device("h2", ["up0"])],
      links: [link("h1 up0", "leaf1 1"), link("h2 up0", "leaf2 1")],
    });
    expect(fabric.devices.flatMap(({ ports }) => ports.flatMap(({ lag }) => lag ?? []))).toEqual([
      "leaf1:po1",
      "leaf2:po1",
    ]);
  });

  it("removes a group that is connected to several hosts", () => {
    const { fabric, notes } = cleaned({
      devices: [
        device("leaf1", [grouped("1", "po1"), grouped("2", "po1")]),
        device("h1", ["up0"], { kind: "host" }),
        device("h2", ["up0"], { kind: "host" }),
      ],
      links: [link("h1 up0", "leaf1 1"), link("h2 up0", "leaf1 2")],
    });
    expect(fabric.devices.flatMap(({ ports }) => ports.flatMap(({ lag }) => lag ?? []))).toEqual([]);
    expect(notes).toEqual([
      "group po1 of leaf1: is connected to several devices that are not an MLAG pair; its ports are imported separately",
    ]);
  });

  it("keeps different VLANs on the ports of a group, for rule lag-members", () => {
    const { fabric } = cleaned({ devices: [device("a", [grouped("1", "po1", [10]), grouped("2", "po1", [20])])] });
    expect(fabric.devices[0]?.ports.map(({ vlans }) => vlans.kind)).toEqual(["trunk", "trunk"]);
  });

  it("removes an MLAG domain with only one device", () => {
    expect(cleaned({ devices: [device("a", [], { mlag: "stack" })] }).fabric.devices[0]?.mlag).toBeUndefined();
  });
});

/** Selects from few values, so that conflicts are frequent. */
const some = <T>(...values: readonly T[]): fc.Arbitrary<T> => fc.constantFrom(...values);
const anyPort: fc.Arbitrary<Port> = fc.record(
  {
    name: some("1", "2/1", " 3"),
    vlans: fc.oneof(
      fc.record({ kind: some("access" as const), tag: some(0, 10, 20) }),
      fc.record({ kind: some("trunk" as const), trunks: fc.array(some(0, 10, 20, 4095)), native: some(10, 4095) }),
    ),
    lag: some("po1", "po/1"),
    mtu: some(1, 1500),
  },
  { requiredKeys: ["name", "vlans"] },
);
const unique = <T extends { readonly name: string }>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> =>
  fc.uniqueArray(item, { selector: ({ name }) => name, maxLength: 4 });
const segmentNames = ["10", "a/b", "web"] as const;
const deviceNames = ["d/1", "d2", "d3"] as const;
const anySegment = fc.record(
  {
    name: some(...segmentNames),
    vlan: some(10, 20),
    sites: fc.constant(["east"]),
    vni: some(7),
    vrf: some("x", "y/z"),
    subnets: fc.array(some("10.0.0.0/8", "10.1.0.0/24", "10.1.0.0/25", "x"), { maxLength: 2 }),
  },
  { requiredKeys: ["name", "vlan", "subnets"] },
);
const anyDevice = fc.record(
  {
    name: some(...deviceNames),
    kind: some("host" as const, "switch" as const),
    ports: unique(anyPort),
    site: some("east"),
    mlag: some("m/1", "m2"),
    interfaces: fc.array(
      fc.record({ segment: some(...segmentNames), address: some("10.1.0.1/24", "192.0.2.1/24", "bad") }),
      { maxLength: 2 },
    ),
  },
  { requiredKeys: ["name", "kind", "ports"] },
);
const anyMember = fc.record(
  { device: some(...deviceNames), address: some("10.1.0.1", "10.1.0.2", "192.0.2.9"), priority: some(100, 999) },
  { requiredKeys: ["device"] },
);
const anyGateway = fc.record(
  {
    name: some("g", "g/2"),
    segment: some(...segmentNames),
    kind: some("hsrp" as const, "static" as const, "anycast" as const),
    address: some("10.1.0.254", "192.0.2.254"),
    group: some(1, 5000),
    members: fc.array(anyMember, { maxLength: 3 }),
    intendedActive: some(...deviceNames),
  },
  { requiredKeys: ["name", "segment", "kind", "address", "members"] },
);

describe("sanitizeFabric: random data", () => {
  it("returns a fabric that can be written as a document", async () => {
    const parts = fc.record({
      segments: unique(anySegment),
      devices: unique(anyDevice),
      gateways: unique(anyGateway),
      cables: fc.array(fc.tuple(fc.nat(20), fc.nat(20), some(undefined, "dci" as const, "peer-link" as const)), {
        maxLength: 4,
      }),
    });
    await fc.assert(
      fc.property(parts, ({ segments, devices, gateways, cables }) => {
        const ends = devices.flatMap(({ name, ports }) => ports.map((port) => ({ device: name, port: port.name })));
        const links = cables.flatMap(([a, b, kind]) => {
          const [first, second] = [ends[a % ends.length], ends[b % ends.length]];
          return first === undefined || second === undefined ? [] : [{ a: first, b: second, kind }];
        });
        const names = {
          segments: new Set<string>(segments.map(({ name }) => name)),
          devices: new Set<string>(devices.map(({ name }) => name)),
        };
        // Imports create only valid references. All other values may be invalid.
        const { fabric } = cleaned({
          sites: [{ name: "east" }],
          segments,
          devices: devices.map((one) => ({
            ...one,
            interfaces: (one.interfaces ?? []).filter((known) => names.segments.has(known.segment)),
          })),
          links,
          gateways: gateways
            .filter((gateway) => names.segments.has(gateway.segment))
            .map((gateway) => ({
              ...gateway,
              members: gateway.members.filter((member) => names.devices.has(member.device)),
            })),
        });
        expect(fabric.devices).toHaveLength(devices.length);
      }),
      { numRuns: 100 },
    );
  });
});
