import { readFileSync, writeFileSync } from "node:fs";
import { flowPath, indexFabric } from "@trunkline/fabric";
import { throughDocument } from "@trunkline/fabric/testing";
import type { TrunklineError } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { importNetlab } from "./import-netlab.ts";

const golden = (name: string): URL => new URL(`./__golden__/${name}`, import.meta.url);
const input = (): unknown => JSON.parse(readFileSync(golden("two-leaves.input.json"), "utf8"));

const host = (ifname: string, linkindex: number, ipv4: string): object => ({
  role: "host",
  interfaces: [{ ifname, linkindex, ifindex: 1, type: "p2p", ipv4 }],
});

function errorOf(data: unknown): TrunklineError {
  try {
    importNetlab(data);
  } catch (error) {
    return error as TrunklineError;
  }
  throw new Error("the import has succeeded");
}

describe("import from netlab", () => {
  it("returns the fabric and notes of the golden file", () => {
    const result = importNetlab(input());
    if (process.env["UPDATE_GOLDEN"] === "1")
      writeFileSync(golden("two-leaves.fabric.json"), `${JSON.stringify(result, undefined, 2)}\n`);
    expect(result).toEqual(JSON.parse(readFileSync(golden("two-leaves.fabric.json"), "utf8")));
    expect(throughDocument(result.fabric)).toEqual(result.fabric);
  });

  it("does not depend on the order of nodes and links", () => {
    const { nodes, links, ...rest } = input() as { nodes: object; links: unknown[] };
    const turned = {
      ...rest,
      links: links.toReversed(),
      nodes: Object.fromEntries(Object.entries(nodes).toReversed()),
    };
    expect(importNetlab(turned).fabric).toEqual(importNetlab(input()).fabric);
  });

  it("returns the VLAN numbers of a trunk, with the native VLAN separately", () => {
    const { fabric } = importNetlab(input());
    const leaf = fabric.devices.find(({ name }) => name === "leaf1");
    expect(leaf?.ports.find(({ name }) => name === "Ethernet1")).toEqual({
      name: "Ethernet1",
      vlans: { kind: "trunk", trunks: [1001], native: 1000 },
      mtu: 9000,
    });
  });

  it("imports unit 0 of a Junos interface as the port of its link", () => {
    const port = (linkindex: number, unit: string, ipv4: string): object => ({
      ifname: `ge-0/0/${linkindex}.${unit}`,
      ifindex: linkindex,
      linkindex,
      type: "lan",
      ipv4,
    });
    const link = (linkindex: number, node: string, own: string, router: string): object => ({
      linkindex,
      type: "lan",
      interfaces: [
        { node: "edge", ifname: `ge-0/0/${linkindex}`, ifindex: linkindex, ipv4: router },
        { node, ifname: "eth1", ifindex: 1, ipv4: own },
      ],
      prefix: { ipv4: router.replace(/1\/24$/, "0/24") },
    });
    const { fabric, notes } = importNetlab({
      nodes: {
        edge: {
          device: "vjunos-router",
          interfaces: [port(1, "0", "10.0.1.1/24"), port(2, "0", "10.0.2.1/24")],
        },
        pc1: {
          ...host("eth1", 1, "10.0.1.2/24"),
          routing: { static: [{ ipv4: "10.0.0.0/8", nexthop: { ipv4: "10.0.1.1" } }] },
        },
        pc2: { ...host("eth1", 2, "10.0.2.2/24") },
      },
      links: [link(1, "pc1", "10.0.1.2/24", "10.0.1.1/24"), link(2, "pc2", "10.0.2.2/24", "10.0.2.1/24")],
    });
    const edge = fabric.devices.find(({ name }) => name === "edge");
    expect(edge?.ports.map(({ name }) => name)).toEqual(["ge-0/0/1", "ge-0/0/2"]);
    expect(edge?.interfaces?.map(({ segment, address }) => `${segment} ${address}`)).toEqual([
      "edge-pc1 10.0.1.1/24",
      "edge-pc2 10.0.2.1/24",
    ]);
    expect(fabric.gateways.map(({ address, members }) => [address, members[0]?.device])).toEqual([
      ["10.0.1.1", "edge"],
    ]);
    expect(notes.filter(({ message }) => message.includes("no node of segment"))).toEqual([]);
    const index = indexFabric(fabric);
    const { forward } = flowPath(index, { name: "f", from: "pc1", to: "pc2", rateBps: 1 });
    expect(forward.kind === "known" && forward.waypoints.map(({ device }) => device)).toEqual(["pc1", "edge", "pc2"]);
  });

  it("bridges the tagged VLANs of a trunk with a routed native VLAN", () => {
    const node = {
      device: "frr",
      vlans: { red: { id: 10, mode: "bridge" }, blue: { id: 20, mode: "route" } },
      interfaces: [{ ifname: "eth1", ifindex: 1, linkindex: 1, type: "p2p", ipv4: "10.1.0.1/30" }],
    };
    const vlan = { trunk: { red: {}, blue: {} }, native: "blue", mode: "route" };
    const ends = ["s1", "s2"].map((name) => ({ node: name, ifname: "eth1", ifindex: 1, vlan }));
    const { fabric } = importNetlab({
      vlans: { red: { id: 10 }, blue: { id: 20 } },
      nodes: { s1: node, s2: node },
      links: [{ linkindex: 1, type: "p2p", interfaces: ends }],
    });
    expect(fabric.devices[0]?.ports[0]?.vlans).toMatchObject({ kind: "trunk", trunks: [10] });
  });

  it("marks unsupported settings as unread, so that paths that may need them are not reported as broken", () => {
    const node = (more: object): object => ({ device: "eos", interfaces: [], ...more });
    const { fabric } = importNetlab({
      vlans: { red: { id: 10 } },
      nodes: {
        leaking: node({
          vrfs: { a: { import: ["1:1", "1:2"], export: ["1:1"] }, b: { import: ["1:2"], export: ["1:2"] } },
        }),
        statics: node({
          routing: {
            static: [
              { ipv4: "10.9.0.0/16", vrf: "a", nexthop: { ipv4: "10.0.0.9", vrf: "b" } },
              { ipv4: "10.8.0.0/16", nexthop: { ipv4: "10.0.0.9" } },
              { ipv4: "10.7.0.0/16", ipv6: "2001:db8:7::/48", nexthop: { discard: true } },
              { ipv4: "10.6.0.1/32", vrf: "a", nexthop: { discard: true } },
            ],
          },
        }),
        tunnel: node({ interfaces: [{ ifname: "Tunnel0", type: "tunnel", ipv4: "10.1.0.1/30" }] }),
        mpls: node({
          evpn: { transport: "mpls", vlans: ["red"], vrfs: ["a"] },
          vlans: { red: { id: 10, mode: "bridge" } },
        }),
        plain: node({ module: ["ospf"], vrfs: { a: { import: ["1:1"], export: ["1:1"] } } }),
      },
      links: [],
    });
    expect(fabric.devices.find(({ name }) => name === "statics")?.discards).toEqual([
      { prefix: "10.7.0.0/16" },
      { prefix: "2001:db8:7::/48" },
      { prefix: "10.6.0.1/32", vrf: "a" },
    ]);
    expect(fabric.devices.map(({ name, unread }) => [name, unread])).toEqual([
      ["leaking", "routes of other VRFs in a"],
      ["mpls", "EVPN over mpls for a"],
      ["plain", undefined],
      ["statics", "2 static routes"],
      ["tunnel", "tunnels (Tunnel0)"],
    ]);
    expect(fabric.devices.find(({ name }) => name === "mpls")?.ports).toEqual([
      { name: "evpn-mpls", vlans: { kind: "trunk", trunks: [10] }, hasUnknownCable: true },
    ]);
  });

  it.each([
    ["p2p", 1],
    ["tunnel", 0],
  ])("makes a segment for a routed link, unless it is a tunnel: %s", (type, count) => {
    const ends = ["a", "b"].map((node, at) => ({
      node,
      ifname: "e1",
      linkindex: 1,
      type,
      ipv4: `10.9.0.${at + 1}/30`,
    }));
    const { fabric } = importNetlab({
      nodes: Object.fromEntries(ends.map((end) => [end.node, { device: "frr", interfaces: [end] }])),
      links: [{ linkindex: 1, type, prefix: { ipv4: "10.9.0.0/30" }, interfaces: ends }],
    });
    expect(fabric.segments).toHaveLength(count);
  });

  it("marks learned routes as unread if a device also has static routes", () => {
    const { nodes, ...rest } = input() as { nodes: Record<string, { interfaces: { ipv4?: unknown }[] }> };
    const [name, leaf] = Object.entries(nodes).find(([, { interfaces }]) =>
      interfaces.some(({ ipv4 }) => String(ipv4).endsWith("/24")),
    ) ?? ["", { interfaces: [] }];
    const own = leaf.interfaces.map(({ ipv4 }) => String(ipv4)).find((ipv4) => ipv4.endsWith("/24")) ?? "";
    const via = own.replace(/\d+\/24$/, "250");
    const static_ = { module: ["ospf"], routing: { static: [{ ipv4: "10.99.0.0/16", nexthop: { ipv4: via } }] } };
    const { fabric } = importNetlab({ ...rest, nodes: { ...nodes, [name]: { ...leaf, role: "router", ...static_ } } });
    expect(fabric.devices.find((device) => device.name === name)?.unread).toBe("routes that ospf learns");
  });

  it("imports the ports of an MLAG pair to a host as one aggregation group", () => {
    const { fabric } = importNetlab(input());
    const members = fabric.devices.flatMap((device) =>
      device.ports.flatMap(({ name, lag }) => (lag === undefined ? [] : [`${device.name}/${name} ${lag}`])),
    );
    expect(members).toEqual([
      "h1/eth1 bond1",
      "h1/eth2 bond1",
      "leaf1/Ethernet3 port-channel1",
      "leaf2/Ethernet3 port-channel1",
    ]);
    expect(fabric.devices.flatMap(({ name, mlag }) => (mlag === undefined ? [] : [`${name} ${mlag}`]))).toEqual([
      "leaf1 peergroup-1",
      "leaf2 peergroup-1",
    ]);
    expect(fabric.links.flatMap(({ kind }) => kind ?? [])).toEqual(["peer-link"]);
  });

  it("renames an aggregation group of one device that has the same name as a group of its MLAG pair", () => {
    const data = input() as { nodes: Record<string, { interfaces: { ifname: string; lag?: object }[] }> };
    for (const port of data.nodes["leaf1"]?.interfaces ?? [])
      if (port.ifname === "port-channel1") port.lag = { ifindex: 1 };
    const ports = importNetlab(data).fabric.devices.find(({ name }) => name === "leaf1")?.ports;
    expect(ports?.find(({ name }) => name === "Ethernet3")?.lag).toBe("leaf1:port-channel1");
  });

  it("finds the aggregation group of a port by the link index of the group, as in older releases", () => {
    const data = input() as {
      nodes: Record<string, { interfaces: { ifname: string; linkindex?: number; lag?: object }[] }>;
    };
    for (const port of data.nodes["leaf1"]?.interfaces ?? []) {
      if (port.ifname === "port-channel1") Object.assign(port, { linkindex: 3, lag: { ifindex: 17, mlag: true } });
      if (port.ifname === "Ethernet3") port.lag = { _parentindex: 3 };
    }
    const ports = importNetlab(data).fabric.devices.find(({ name }) => name === "leaf1")?.ports;
    expect(ports?.find(({ name }) => name === "Ethernet3")).toMatchObject({ lag: "port-channel1" });
  });

  it("sets the VLANs of ports to unknown if their link has neither VLAN nor address", () => {
    const data = {
      nodes: {
        a: { interfaces: [{ ifname: "e1", linkindex: 1, ifindex: 1 }] },
        b: { interfaces: [{ ifname: "e1", linkindex: 1, ifindex: 1 }] },
      },
      links: [
        {
          linkindex: 1,
          type: "p2p",
          interfaces: [
            { node: "a", ifindex: 1 },
            { node: "b", ifindex: 1 },
          ],
        },
      ],
    };
    const { fabric, notes } = importNetlab(data);
    expect(fabric.devices.map(({ ports }) => ports[0]?.vlans.kind)).toEqual(["unknown", "unknown"]);
    expect(notes.map(({ path }) => path)).toContain("links[0].interfaces[0]");
  });

  it("imports VLANs with the same name and different numbers as different segments", () => {
    const node = (id: number): object => ({
      vlans: { lab: { id } },
      interfaces: [{ ifname: "e1", linkindex: 1, ifindex: 1, vlan: { access: "lab" } }],
    });
    const end = (name: string): object => ({ node: name, ifindex: 1, vlan: { access: "lab" } });
    const { fabric } = importNetlab({
      nodes: { a: node(10), b: node(20) },
      links: [{ linkindex: 1, interfaces: [end("a"), end("b")] }],
    });
    expect(fabric.segments.map(({ name, vlan }) => `${name} ${vlan}`)).toEqual(["lab@a 10", "lab@b 20"]);
  });

  it("uses the node's number for the default VLAN of a bridge if the topology has none", () => {
    const { fabric } = importNetlab({
      vlans: { br_default: {}, blue: null },
      nodes: {
        br: {
          role: "bridge",
          vlans: { br_default: { id: 7, mode: "bridge" } },
          interfaces: [{ ifname: "e1", linkindex: 1, ifindex: 1, vlan: { access: "br_default" } }],
        },
        r: { interfaces: [{ ifname: "e1", linkindex: 1, ifindex: 1, ipv4: "10.0.0.1/24" }] },
      },
      links: [
        {
          linkindex: 1,
          interfaces: [
            { node: "br", ifname: "e1", vlan: { access: "br_default" } },
            { node: "r", ifname: "e1", ipv4: "10.0.0.1/24" },
          ],
        },
      ],
    });
    expect(fabric.devices[0]).toMatchObject({ name: "br", ports: [{ name: "e1", vlans: { kind: "access", tag: 7 } }] });
    expect(fabric.links).toEqual([{ a: { device: "br", port: "e1" }, b: { device: "r", port: "e1" } }]);
    expect(fabric.segments.map(({ name, vlan }) => `${name} ${vlan}`)).toEqual(["br_default 7"]);
  });

  it.each([
    { access_id: 30, mode: "route", name: "web" },
    { access: "web", mode: "route" },
  ])("imports subinterfaces of a trunk as interfaces of a router on a stick: %o", (vlan) => {
    const trunk = { trunk: { web: {}, db: {} } };
    const member = (name: string, ipv4: string): object => ({
      ifname: `e1.${name}`,
      type: "vlan_member",
      parent_ifname: "e1",
      ipv4,
      vlan: name === "web" ? vlan : { ...vlan, name: "db", ...("access" in vlan ? { access: "db" } : {}) },
    });
    const { fabric } = importNetlab({
      vlans: { web: { id: 30, prefix: { ipv4: "10.0.30.0/24" } }, db: { id: 40, prefix: { ipv4: "10.0.40.0/24" } } },
      nodes: {
        sw: { vlans: { web: { id: 30, mode: "bridge" }, db: { id: 40, mode: "irb" } }, interfaces: [] },
        r: {
          vlans: { web: { id: 30, mode: "route" }, db: { id: 40, mode: "route" } },
          interfaces: [
            { ifname: "e1", linkindex: 1, ifindex: 1 },
            member("web", "10.0.30.1/24"),
            member("db", "10.0.40.1/24"),
          ],
        },
      },
      links: [
        {
          linkindex: 1,
          interfaces: [
            { node: "sw", ifname: "e9", vlan: trunk },
            { node: "r", ifname: "e1", vlan: trunk },
          ],
        },
      ],
    });
    const [router, bridge] = fabric.devices;
    expect(router).toMatchObject({ name: "r", kind: "router", ports: [{ isRouted: true }] });
    expect(router?.interfaces?.map(({ segment, address }) => `${segment} ${address}`)).toEqual([
      "db 10.0.40.1/24",
      "web 10.0.30.1/24",
    ]);
    expect(bridge).toMatchObject({ name: "sw", kind: "switch" });
    expect(bridge?.ports[0]).not.toHaveProperty("isRouted");
  });

  it("reads the VLANs of an aggregation group from its subinterfaces", () => {
    const node = {
      vlans: { web: { id: 30, mode: "irb" }, db: { id: 40, mode: "bridge" } },
      interfaces: [
        { ifname: "bond1", type: "lag", lag: { ifindex: 1 } },
        { ifname: "e1", linkindex: 2, ifindex: 1, lag: { _parentindex: 1 } },
        { ifname: "bond1.1", type: "vlan_member", parent_ifname: "bond1", vlan: { access: "web", access_id: 30 } },
        { ifname: "bond1.2", type: "vlan_member", parent_ifname: "bond1", vlan: { access: "db", access_id: 40 } },
      ],
    };
    const ends = ["a", "b"].map((name) => ({ node: name, ifname: "e1" }));
    const { fabric } = importNetlab({
      nodes: { a: node, b: node },
      links: [{ linkindex: 2, lag: { _parentindex: 1 }, interfaces: ends }],
    });
    const port = { name: "e1", lag: "bond1", vlans: { kind: "trunk", trunks: [30, 40] } };
    expect(fabric.devices.map(({ ports }) => ports)).toEqual([[port], [port]]);
  });

  it("imports all links between the switches of an MLAG pair as peer links", () => {
    const lags = [{ mlag: { peergroup: 1 } }, { _peerlink: 1 }, { _peerlink: 1 }];
    const interfaces = lags.map((lag, at) => ({ ifname: `e${at}`, linkindex: at + 1, ifindex: at + 1, lag }));
    const { fabric } = importNetlab({
      nodes: { a: { interfaces }, b: { interfaces } },
      links: lags.map((lag, at) => ({
        linkindex: at + 1,
        lag,
        interfaces: ["a", "b"].map((node) => ({ node, ifname: `e${at}` })),
      })),
    });
    expect(fabric.links.map(({ kind }) => kind)).toEqual(["peer-link", "peer-link", "peer-link"]);
  });

  it("creates a segment in the VRF of the VLAN for each link on which the VLAN is routed", () => {
    const member = (parent: string, ipv4: string): object => ({
      ifname: `${parent}.1`,
      type: "vlan_member",
      parent_ifname: parent,
      ipv4,
      vrf: "x",
      vlan: { access_id: 30, mode: "route", name: "web" },
    });
    const port = (ifname: string, linkindex: number, more: object = {}): object => ({ ifname, linkindex, ...more });
    const router = (...interfaces: readonly object[]): object => ({
      vlans: { web: { id: 30, mode: "route", vrf: "x" } },
      interfaces,
    });
    const trunk = (node: string, ifname: string): object => ({ node, ifname, vlan: { trunk: { web: {} } } });
    const { fabric } = importNetlab({
      vlans: { web: { id: 30, mode: "route" } },
      nodes: {
        r1: router(port("e1", 1), member("e1", "10.0.1.1/30"), port("e2", 3, { ipv4: "10.0.3.1/24", vrf: "x" })),
        r2: router(port("e1", 1), member("e1", "10.0.1.2/30"), port("e2", 2), member("e2", "10.0.2.1/30")),
        r3: router(port("e1", 2), member("e1", "10.0.2.2/30")),
        h: host("e1", 3, "10.0.3.9/24"),
      },
      links: [
        { linkindex: 1, interfaces: [trunk("r1", "e1"), trunk("r2", "e1")] },
        { linkindex: 2, interfaces: [trunk("r2", "e2"), trunk("r3", "e1")] },
        {
          linkindex: 3,
          prefix: { ipv4: "10.0.3.0/24" },
          interfaces: [
            { node: "r1", ifname: "e2", ipv4: "10.0.3.1/24", vlan: { access: "web", mode: "route" } },
            { node: "h", ifname: "e1", ipv4: "10.0.3.9/24" },
          ],
        },
      ],
    });
    expect(fabric.segments.map(({ subnets, vrf }) => [...subnets, vrf])).toEqual([
      ["10.0.3.0/24", "x"],
      ["10.0.1.0/30", "x"],
      ["10.0.2.0/30", "x"],
    ]);
    expect(new Set(fabric.segments.map(({ vlan }) => vlan)).size).toBe(3);
    expect(fabric.devices.flatMap(({ ports }) => ports).filter(({ isRouted }) => isRouted === true)).toHaveLength(5);
  });

  it("assigns an unused VLAN number to each routed link", () => {
    const link = (linkindex: number): object => ({
      linkindex,
      prefix: { ipv4: `10.0.${linkindex}.0/30` },
      interfaces: [
        { node: "a", ifname: `e${linkindex}`, ipv4: `10.0.${linkindex}.1/30` },
        { node: "b", ifname: `e${linkindex}`, ipv4: true },
      ],
    });
    const { fabric } = importNetlab({
      vlans: { top: { id: 4094 } },
      nodes: { a: host("e1", 1, "10.0.1.1/30"), b: { interfaces: [] } },
      links: [link(1), link(2)],
    });
    expect(fabric.segments.map(({ name, vlan }) => `${name} ${vlan}`)).toEqual(["a-b 4093", "a-b-2 4092", "top 4094"]);
  });

  it.each<readonly [string, unknown, string]>([
    ["a topology file that netlab has not transformed", { nodes: ["s1", "s2"], links: ["s1-s2"] }, "nodes"],
    ["nodes that were not transformed", { nodes: { s1: {} } }, "nodes.s1.interfaces"],
    ["links that were not transformed", { nodes: { s1: { interfaces: [] } }, links: [{ s1: null }] }, "links[0]"],
    ["an unknown node", { nodes: {}, links: [{ interfaces: [{ node: "x", ifname: "e" }] }] }, "links[0].interfaces[0]"],
    [
      "an unknown VLAN",
      {
        nodes: { a: { interfaces: [] } },
        links: [{ interfaces: [{ node: "a", ifname: "e", vlan: { access: "no" } }] }],
      },
      "links[0].interfaces[0]",
    ],
    ["an invalid VLAN number", { nodes: {}, vlans: { red: { id: 4095 } } }, "vlans.red.id"],
    ["a list instead of a mapping", { nodes: {}, vlans: [] }, "vlans"],
    ["an invalid delay", { nodes: {}, links: [{ interfaces: [], tc: { delay: "soon" } }] }, "links[0].tc.delay"],
    ["a number instead of a topology", 7, ""],
  ])("rejects %s and names the field", (_what, data, path) => {
    const error = errorOf(data);
    expect(error).toMatchObject({ code: "fabric.import", details: { path } });
    expect(error.message).toContain(path === "" ? "the input" : path);
  });
});
