import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { emptyFabric } from "../fabric.ts";
import type { Device, Fabric, Link, Port } from "../fabric.ts";
import { mergeFabrics } from "./merge-fabrics.ts";

const withPort = (port: Omit<Port, "name">): Fabric => ({
  ...emptyFabric,
  devices: [{ name: "sw1", kind: "switch", ports: [{ name: "p1", ...port }] }],
});
const portOf = (base: Fabric, overlay: Fabric): Port | undefined =>
  mergeFabrics(base, overlay).fabric.devices[0]?.ports[0];
const access = (tag: number): Port["vlans"] => ({ kind: "access", tag });
const unread: Port["vlans"] = { kind: "unknown", why: "not read" };

const withLink = (link: Omit<Link, "a" | "b">, isTurned = false): Fabric => {
  const [a, b] = [
    { device: "h1", port: "up0" },
    { device: "sw1", port: "p1" },
  ];
  return { ...emptyFabric, links: [isTurned ? { ...link, a: b, b: a } : { ...link, a, b }] };
};

describe("mergeFabrics", () => {
  it("keeps parts that only one fabric has", () => {
    const device = (name: string): Device => ({ name, kind: "host", ports: [] });
    const { fabric, notes } = mergeFabrics(
      { ...emptyFabric, devices: [device("h2")], sites: [{ name: "east" }] },
      { ...emptyFabric, devices: [device("h1")], clusters: [{ name: "all", hosts: ["h1", "h2"] }] },
    );
    expect(fabric.devices.map(({ name }) => name)).toEqual(["h1", "h2"]);
    expect(fabric.clusters).toEqual([{ name: "all", hosts: ["h1", "h2"] }]);
    expect(notes).toEqual([]);
  });

  it("matches names like fabric diff, with domains, abbreviations and units", () => {
    const port = (name: string): Port => ({ name, vlans: access(10) });
    const base: Fabric = {
      ...emptyFabric,
      segments: [{ name: "web", vlan: 10, subnets: [] }],
      devices: [
        { name: "tor3", kind: "switch", ports: [port("Gi0/1"), port("ge-0/0/2")] },
        { name: "h1", kind: "host", ports: [port("eno1")] },
      ],
      links: [{ a: { device: "h1", port: "eno1" }, b: { device: "tor3", port: "Gi0/1" } }],
      endpoints: [
        {
          name: "web01",
          kind: "vm",
          device: "h1",
          nics: [{ segment: "web", mac: "52:54:00:00:00:01", addresses: [] }],
        },
        { name: "db01", kind: "vm", device: "h1", nics: [] },
      ],
    };
    const overlay: Fabric = {
      ...emptyFabric,
      segments: [{ name: "web", vlan: 10, subnets: [] }],
      devices: [
        {
          name: "tor3.rack.example",
          kind: "switch",
          ports: [port("GigabitEthernet0/1"), port("ge-0/0/2.0")],
        },
        { name: "H1", kind: "host", ports: [port("eno1")] },
      ],
      links: [{ a: { device: "H1", port: "eno1" }, b: { device: "tor3.rack.example", port: "GigabitEthernet0/1" } }],
      endpoints: [
        { name: "shop", kind: "vm", device: "H1", nics: [{ segment: "web", mac: "52:54:00:00:00:01", addresses: [] }] },
        { name: "db01.example", kind: "vm", device: "H1", nics: [] },
      ],
    };
    expect(mergeFabrics(base, overlay).fabric).toEqual(mergeFabrics(base, base).fabric);
  });

  it("does not merge ambiguous names, devices of different sites, or VMs with different MAC addresses", () => {
    const device = (name: string, site?: string): Device => ({
      name,
      kind: "host",
      ports: [],
      site,
    });
    const vm = (name: string, mac: string): Fabric["endpoints"][number] => ({
      name,
      kind: "vm",
      device: "h1",
      nics: [{ segment: "web", mac, addresses: [] }],
    });
    const common = { ...emptyFabric, sites: [{ name: "dc1" }, { name: "dc2" }] };
    const segments = [{ name: "web", vlan: 10, subnets: [] }];
    const { fabric } = mergeFabrics(
      { ...common, segments, devices: [device("h1"), device("h2", "dc1")], endpoints: [vm("a", "52:54:00:00:00:01")] },
      {
        ...common,
        segments,
        devices: [device("h1.x"), device("h1.y"), device("h2.x", "dc2")],
        endpoints: [{ ...vm("a.x", "52:54:00:00:00:02"), device: "h1.x" }],
      },
    );
    expect(fabric.devices.map(({ name }) => name)).toEqual(["h1", "h1.x", "h1.y", "h2", "h2.x"]);
    expect(fabric.endpoints.map(({ name }) => name)).toEqual(["a", "a.x"]);
  });

  it("keeps the cables and addresses that only one fabric has", () => {
    const router = (more: Partial<Device>): Device => ({ name: "r1", kind: "router", ports: [], ...more });
    const port: Port = { name: "p1", vlans: access(10) };
    const base: Fabric = {
      ...emptyFabric,
      segments: [{ name: "web", vlan: 10, subnets: [] }],
      devices: [router({ unread: "addresses", ports: [{ ...port, hasUnknownCable: true }] })],
    };
    const h1: Device = { name: "h1", kind: "host", ports: [port] };
    const linked: Fabric = {
      ...emptyFabric,
      devices: [router({ ports: [port], unread: "a tunnel" }), h1],
      links: [{ a: { device: "h1", port: "p1" }, b: { device: "r1", port: "p1" } }],
    };
    const merged = mergeFabrics(base, linked).fabric.devices.find(({ name }) => name === "r1");
    expect(merged).toEqual(router({ unread: "addresses, a tunnel", ports: [port] }));
    const interfaces = [{ segment: "web", address: "10.0.0.1/24" }];
    const addressed: Fabric = { ...base, devices: [router({ interfaces })] };
    for (const [one, other] of [
      [base, addressed],
      [addressed, base],
    ] as const) {
      const [device] = mergeFabrics(one, other).fabric.devices;
      expect(device?.unread).toBeUndefined();
      expect(device?.ports[0]?.hasUnknownCable).toBe(true);
    }
  });

  it("prefers each field of the overlay, and adds notes about replaced values", () => {
    const base = withPort({ vlans: access(10), mtu: 1500 });
    const overlay = withPort({ vlans: access(20), lag: "bond0" });
    expect(portOf(base, overlay)).toEqual({ name: "p1", vlans: access(20), mtu: 1500, lag: "bond0" });
    expect(mergeFabrics(base, overlay).notes).toEqual([
      {
        path: "devices.sw1.ports.p1.vlans",
        message: '{"kind":"access","tag":10} is replaced by {"kind":"access","tag":20}',
      },
    ]);
  });

  it.each<readonly [string, Omit<Port, "name">, Omit<Port, "name">, Omit<Port, "name">]>([
    ["an unknown value does not replace a known one", { vlans: access(10) }, { vlans: unread }, { vlans: access(10) }],
    [
      "an observed value replaces an unknown one",
      { vlans: unread },
      { vlans: access(10), knowledge: "observed" },
      { vlans: access(10), knowledge: "observed" },
    ],
    [
      "an assumption replaces an unknown value",
      { vlans: unread },
      { vlans: access(10), knowledge: "assumed" },
      { vlans: access(10), knowledge: "assumed" },
    ],
    [
      "an assumption does not replace a configured value",
      { vlans: access(10) },
      { vlans: access(20), knowledge: "assumed" },
      { vlans: access(10) },
    ],
    [
      "a configured value replaces an assumption",
      { vlans: access(10), knowledge: "assumed" },
      { vlans: access(20) },
      { vlans: access(20) },
    ],
    [
      "an unknown value does not replace the source of a known one",
      { vlans: access(10), knowledge: "observed" },
      { vlans: unread, mtu: 9000 },
      { vlans: access(10), mtu: 9000, knowledge: "observed" },
    ],
  ])("merges ports: %s", (_what, base, overlay, expected) => {
    expect(portOf(withPort(base), withPort(overlay))).toEqual({ name: "p1", ...expected });
  });

  it("treats the text unknown as missing only in fields with the values yes, no and unknown", () => {
    const device = (announces: "yes" | "unknown", site: string): Fabric => ({
      ...emptyFabric,
      devices: [{ name: "h1", kind: "host", ports: [], announces, site }],
    });
    expect(mergeFabrics(device("yes", "east"), device("unknown", "unknown")).fabric.devices[0]).toMatchObject({
      announces: "yes",
      site: "unknown",
    });
    expect(mergeFabrics(device("unknown", "east"), device("yes", "east")).fabric.devices[0]?.announces).toBe("yes");
  });

  it("matches links with swapped ends, and swaps their capacities", () => {
    const base = withLink({ capacityBps: 10, filters: { hello: "yes" } });
    const same = mergeFabrics(base, withLink({ latencyUs: 5, filters: { virtualMac: "no" } }, true)).fabric.links;
    expect(same).toEqual([
      {
        a: { device: "h1", port: "up0" },
        b: { device: "sw1", port: "p1" },
        capacityBps: 10,
        latencyUs: 5,
        filters: { hello: "yes", virtualMac: "no" },
      },
    ]);
    const turned = mergeFabrics(base, withLink({ capacityBps: 1, capacityBackBps: 2 }, true)).fabric.links[0];
    expect(turned).toMatchObject({ capacityBps: 2, capacityBackBps: 1 });
    expect(
      mergeFabrics(base, withLink({ capacityBackBps: 3 }, true)).notes.map(({ message }) => message),
    ).toContainEqual(expect.stringContaining("one direction only"));
  });

  it("merges members of gateways and NICs of endpoints individually", () => {
    const gateway = { name: "g", segment: "web", kind: "hsrp" as const, address: "10.0.0.1" };
    const vm = { name: "web01", kind: "vm" as const, device: "h1" };
    const { fabric } = mergeFabrics(
      {
        ...emptyFabric,
        gateways: [{ ...gateway, members: [{ device: "r1", priority: 110 }, { device: "r2" }] }],
        endpoints: [
          {
            ...vm,
            nics: [
              { segment: "web", mac: "52:54:00:00:00:01", addresses: [] },
              { segment: "db", addresses: [] },
            ],
          },
        ],
      },
      {
        ...emptyFabric,
        gateways: [{ ...gateway, members: [{ device: "r2", isIncumbent: true }] }],
        endpoints: [
          {
            ...vm,
            nics: [
              { segment: "web", addresses: ["10.0.0.9"] },
              { segment: "db", mac: "52:54:00:00:00:02", addresses: [] },
              { segment: "new", addresses: [] },
            ],
          },
        ],
      },
    );
    expect(fabric.gateways[0]?.members).toEqual([
      { device: "r1", priority: 110 },
      { device: "r2", isIncumbent: true },
    ]);
    expect(fabric.endpoints[0]?.nics).toEqual([
      { segment: "web", mac: "52:54:00:00:00:01", addresses: ["10.0.0.9"] },
      { segment: "db", mac: "52:54:00:00:00:02", addresses: [] },
      { segment: "new", addresses: [] },
    ]);
  });

  it("merges segments with the same VLAN number, and keeps the name in the base", () => {
    const observed = {
      ...emptyFabric,
      segments: [{ name: "vlan-120", vlan: 120, subnets: [] }],
      gateways: [
        { name: "seen", segment: "vlan-120", kind: "hsrp" as const, address: "10.0.0.1", members: [{ device: "sw1" }] },
      ],
    };
    const base = { ...withPort({ vlans: access(120) }), segments: [{ name: "web", vlan: 120, subnets: [] }] };
    const { fabric, notes } = mergeFabrics(base, observed);
    expect(fabric.segments.map(({ name }) => name)).toEqual(["web"]);
    expect(fabric.gateways[0]?.segment).toBe("web");
    expect(notes).toEqual([
      {
        path: "segment vlan-120",
        message: "has VLAN 120, which web uses in the same site; both are imported as one segment",
      },
    ]);
  });

  it("replaces a link of the base if the overlay has another link at the same port", () => {
    const device = (name: string): Device => ({ name, kind: "switch", ports: [{ name: "p1", vlans: access(10) }] });
    const link = (to: string): Link => ({ a: { device: "h1", port: "p1" }, b: { device: to, port: "p1" } });
    const devices = ["h1", "sw1", "sw2"].map(device);
    const { fabric, notes } = mergeFabrics(
      { ...emptyFabric, devices, links: [link("sw1")] },
      { ...emptyFabric, links: [link("sw2")] },
    );
    expect(fabric.links).toEqual([link("sw2")]);
    expect(notes).toEqual([
      { path: "links.h1/p1--sw1/p1", message: "is replaced by h1/p1--sw2/p1, which uses the same port" },
    ]);
  });

  it("returns the same fabric after merging with an empty fabric or with itself", async () => {
    const anyPort = fc.record({
      name: fc.constantFrom("p1", "p2", "p3"),
      vlans: fc.oneof(fc.constant(unread), fc.integer({ min: 1, max: 5 }).map(access)),
    });
    const anyDevice = fc.record({
      name: fc.constantFrom("a", "b", "c"),
      kind: fc.constant("switch" as const),
      ports: fc.uniqueArray(anyPort, { selector: ({ name }) => name }),
    });
    await fc.assert(
      fc.property(fc.uniqueArray(anyDevice, { selector: ({ name }) => name }), (devices) => {
        const fabric = mergeFabrics({ ...emptyFabric, devices }, emptyFabric).fabric;
        expect(mergeFabrics(emptyFabric, { ...emptyFabric, devices }).fabric).toEqual(fabric);
        expect(mergeFabrics(fabric, fabric)).toEqual({ fabric, notes: [] });
      }),
    );
  });
});
