import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { throughDocument } from "../imports/golden.fixture.ts";
import { emptyFabric } from "../fabric.ts";
import type { Fabric } from "../fabric.ts";
import { mergeFabrics } from "../imports/merge-fabrics.ts";
import { diffFabric } from "./diff-fabric.ts";
import { fabricOf } from "./fabric-of.ts";
import type { Observation } from "./observation.ts";
import { at, hello, macSeen, neighborSeen, noonMs, portSeen, smallNetwork } from "./small-network.fixture.ts";

const observations: readonly Observation[] = [
  portSeen("h1 up0", {
    vlans: { kind: "trunk", trunks: [120, 130], native: 10 },
    mtu: 9000,
    deviceKind: "host",
    bridge: "br0",
    ovsdb: "unix:/run/h1.sock",
  }),
  portSeen("h2 up0", { vlans: { kind: "trunk", trunks: "all" }, deviceKind: "host" }),
  neighborSeen("h1 up0", "leaf1.example.net Ethernet1", {
    roles: ["bridge", "router"],
    untaggedVlan: 10,
    vlanNames: [
      { vlan: 120, name: "web" },
      { vlan: 130, name: "data" },
    ],
    addresses: ["10.1.120.2"],
  }),
  neighborSeen("h1 up0", "leaf1.example.net Ethernet1", { protocol: "cdp", mtu: 9000 }),
  neighborSeen("h2 up0", "leaf2 Eth1"),
  hello("10.1.120.2"),
  hello("10.1.120.3", { state: "standby" }),
  hello("10.1.120.3", { where: at("h2 up0"), state: "standby" }),
  macSeen("h1 vnet0", "52:54:00:00:00:01", 120),
];

describe("fabric from observations", () => {
  const { fabric, notes } = fabricOf(observations);

  it("contains devices, ports, links, segments and gateways, and notes about unknown parts", () => {
    expect(throughDocument(fabric)).toEqual(fabric);
    expect(fabric.devices).toEqual([
      {
        name: "h1",
        kind: "host",
        bridge: "br0",
        ovsdb: "unix:/run/h1.sock",
        platform: "open-vswitch",
        ports: [
          { name: "up0", vlans: { kind: "trunk", trunks: [120, 130], native: 10 }, mtu: 9000, knowledge: "observed" },
          { name: "vnet0", vlans: { kind: "unknown", why: "its VLANs were not read" } },
        ],
      },
      {
        name: "h2",
        kind: "host",
        ports: [{ name: "up0", vlans: { kind: "trunk", trunks: "all" }, knowledge: "observed" }],
      },
      {
        name: "leaf1.example.net",
        kind: "switch",
        ports: [
          {
            name: "Ethernet1",
            vlans: { kind: "unknown", why: "LLDP reports at least VLAN 120,130, untagged VLAN 10" },
            mtu: 9000,
          },
        ],
      },
      {
        name: "leaf2",
        kind: "switch",
        ports: [{ name: "Eth1", vlans: { kind: "unknown", why: "it does not report its VLANs" } }],
      },
      { name: "router-10.1.120.3", kind: "router", ports: [] },
    ]);
    expect(fabric.segments).toEqual([
      { name: "data", vlan: 130, subnets: [] },
      { name: "vlan-10", vlan: 10, subnets: [] },
      { name: "web", vlan: 120, subnets: [] },
    ]);
    expect(fabric.gateways).toEqual([
      {
        name: "web-10.1.120.1",
        segment: "web",
        kind: "hsrp",
        address: "10.1.120.1",
        group: 10,
        helloMs: 3000,
        holdMs: 10000,
        members: [
          { device: "leaf1.example.net", address: "10.1.120.2", priority: 110, isIncumbent: true },
          { device: "router-10.1.120.3", address: "10.1.120.3", priority: 100 },
        ],
      },
    ]);
    expect(fabric.links.map(({ a, b }) => `${a.device}/${a.port} ${b.device}/${b.port}`)).toEqual([
      "h1/up0 leaf1.example.net/Ethernet1",
      "h2/up0 leaf2/Eth1",
    ]);
    expect(notes).toEqual([
      {
        path: "",
        message: "1 MAC addresses were found, but not the names of their machines: add the machines to the document",
      },
      {
        path: "router-10.1.120.3",
        message: "was found at h1/up0, h2/up0; its name and its links are unknown",
      },
    ]);
  });

  it("matches its observations", () => {
    expect(diffFabric(fabric, observations)).toEqual([]);
  });

  it("does not depend on the order of observations", async () => {
    await fc.assert(
      fc.property(fc.shuffledSubarray([...observations], { minLength: observations.length }), (shuffled) => {
        expect(fabricOf(shuffled)).toEqual({ fabric, notes });
      }),
      { numRuns: 30 },
    );
  });

  it("contains one link if both ends report each other", () => {
    const both = fabricOf([neighborSeen("a e1", "b e2"), neighborSeen("b e2", "a e1")]).fabric;
    expect(both.links).toEqual([{ a: at("a e1"), b: at("b e2") }]);
  });

  it("contains one link if LLDP and CDP use different names for the neighbour's port", () => {
    const observed = [neighborSeen("a e1", "b 1/0/2"), neighborSeen("a e1", "b TwoGig1-0-2", { protocol: "cdp" })];
    expect(fabricOf(observed).fabric.links).toEqual([{ a: at("a e1"), b: at("b 1/0/2") }]);
  });

  it("contains no link for a port with several neighbours", () => {
    const result = fabricOf([neighborSeen("a e1", "b e1"), neighborSeen("a e1", "c e1")]);
    expect(result.fabric.links).toEqual([]);
    expect(result.fabric.devices.map(({ name }) => name)).toEqual(["a", "b", "c"]);
    expect(result.notes.map(({ path }) => path)).toEqual(["a/e1"]);
  });

  it("supplies values that are unknown in a document", () => {
    const read = fabricOf([portSeen("leaf2 Eth1", { vlans: { kind: "trunk", trunks: [120] } })]).fabric;
    const leaf = mergeFabrics(smallNetwork, read).fabric.devices.find(({ name }) => name === "leaf2");
    expect(leaf?.ports[0]).toEqual({ name: "Eth1", vlans: { kind: "trunk", trunks: [120] }, knowledge: "observed" });
  });

  it("omits gateways in an unknown VLAN and neighbours without a name, with notes", () => {
    const { vlan: _tag, ...untagged } = hello("10.1.120.2");
    const result = fabricOf([untagged, neighborSeen("h1 up0", " ", { names: [], ports: [] })]);
    expect(result.fabric.gateways).toEqual([]);
    expect(result.fabric.links).toEqual([]);
    expect(result.notes.map(({ path }) => path)).toEqual(["h1/up0", "h1/up0"]);
  });

  it("names a segment by its VLAN number if the reported names conflict", () => {
    const observed = (vlan: number, name: string, atMs = noonMs): Observation =>
      neighborSeen("h1 up0", `${name}-switch e1`, { vlanNames: [{ vlan, name }], atMs });
    const result = fabricOf([observed(10, "a"), observed(10, "b"), observed(20, "c"), observed(30, "c")]);
    expect(result.fabric.segments.map(({ name }) => name)).toEqual(["vlan-10", "vlan-20", "vlan-30"]);
  });

  it.each([
    ["access 10", { kind: "access", tag: 10 }],
    ["trunk with native 10", { kind: "trunk", trunks: [20], native: 10 }],
  ] as const)("assigns an untagged hello to the VLAN of its port in the document: %s", (_what, vlans) => {
    const { vlan: _tag, ...untagged } = hello("10.0.0.2", { where: at("sw1 Gi0/1"), addresses: ["10.0.0.1"] });
    const document: Fabric = {
      ...emptyFabric,
      segments: [{ name: "users", vlan: 10, subnets: ["10.0.0.0/24"] }],
      devices: [{ name: "sw1", kind: "switch", ports: [{ name: "Gi0/1", vlans }] }],
    };
    const into = fabricOf([untagged], document);
    expect(into.fabric.gateways).toMatchObject([{ segment: "users", address: "10.0.0.1" }]);
    expect(mergeFabrics(document, into.fabric).fabric.segments).toEqual(document.segments);
    expect(fabricOf([untagged]).fabric.gateways).toEqual([]);
  });
});
