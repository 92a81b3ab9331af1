import { describe, expect, it } from "vitest";
import { indexFabric } from "../fabric-index.ts";
import type { SpanningTree } from "../fabric.ts";
import type { FabricSpec } from "../fabric.fixture.ts";
import { buildFabric } from "../fabric.fixture.ts";
import { bridgedPath } from "./bridged-path.ts";
import { segmentReach } from "./segment-reach.ts";
import type { SegmentTopology } from "./segment-topology.ts";
import { segmentTopology } from "./segment-topology.ts";

const topologyOf = (spec: FabricSpec, segment: string): SegmentTopology =>
  segmentTopology(indexFabric(buildFabric(spec)), segment);

const blockedLinks = (topology: SegmentTopology): readonly string[] => topology.blocked.flatMap(({ links }) => links);

function linksOnPath(spec: FabricSpec, segment: string, from: string, to: string): readonly string[] {
  const path = bridgedPath(indexFabric(buildFabric(spec)), segment, from, to);
  return path.kind === "known" ? path.crossings.map(({ link }) => link) : [];
}

/** sw1, sw2, sw3 in a ring, with MAC addresses in this order. */
function ring(trees: Readonly<Record<string, SpanningTree>>, more: FabricSpec = {}): FabricSpec {
  const devices = Object.fromEntries(
    Object.entries(trees).map(([name, tree], place) => [name, { spanningTree: { mac: `0${place}`, ...tree } }]),
  );
  return { segments: { web: 10, db: 20 }, devices, links: ["sw1/a sw2/a", "sw2/b sw3/b", "sw3/c sw1/c"], ...more };
}

const rstp: SpanningTree = { mode: "rstp" };
const [ab, bc, ca] = ["sw1/a--sw2/a", "sw2/b--sw3/b", "sw1/c--sw3/c"];

describe("spanning tree of a segment", () => {
  it("blocks one link of a ring, and reports its port and the root", () => {
    const topology = topologyOf(ring({ sw1: rstp, sw2: rstp, sw3: rstp }), "web");
    expect(topology).toMatchObject({ roots: ["sw1"], certainty: "yes", loops: [], joins: [] });
    expect(topology.components).toEqual([["sw1", "sw2", "sw3"]]);
    expect(topology.blocked).toEqual([
      {
        links: [bc],
        at: { device: "sw3", port: "b" },
        reason: "spanning-tree",
        root: "sw1",
        message: "sw2/b--sw3/b is blocked for web at sw3/b by the spanning tree with root sw1",
      },
    ]);
    expect(topology.edges.map(({ links }) => links)).toEqual([[ab], [ca]]);
  });

  it("is separate for each VLAN with rpvst, with the priorities of the VLAN", () => {
    const spec = ring({
      sw1: { mode: "rpvst", priorityByVlan: { 10: 4096 } },
      sw2: { mode: "rpvst" },
      sw3: { mode: "rpvst", priorityByVlan: { 20: 4096 } },
    });
    expect([topologyOf(spec, "web").roots, blockedLinks(topologyOf(spec, "web"))]).toEqual([["sw1"], [bc]]);
    expect([topologyOf(spec, "db").roots, blockedLinks(topologyOf(spec, "db"))]).toEqual([["sw3"], [ab]]);
    expect(linksOnPath(spec, "web", "sw2", "sw3")).toEqual([ab, ca]);
    expect(linksOnPath(spec, "db", "sw2", "sw3")).toEqual([bc]);
  });

  it("uses only links with the VLAN for rpvst, and all links for rstp", () => {
    const withoutWeb: FabricSpec = { ports: { "sw1/c": "trunk 20" } };
    const perVlan = ring({ sw1: { mode: "rpvst" }, sw2: { mode: "rpvst" }, sw3: { mode: "rpvst" } }, withoutWeb);
    expect(blockedLinks(topologyOf(perVlan, "web"))).toEqual([]);
    expect(linksOnPath(perVlan, "web", "sw1", "sw3")).toEqual([ab, bc]);
    const common = ring({ sw1: rstp, sw2: rstp, sw3: rstp }, withoutWeb);
    expect(blockedLinks(topologyOf(common, "web"))).toEqual([bc]);
    expect(topologyOf(common, "web").components).toEqual([["sw1", "sw2"], ["sw3"]]);
    expect(segmentReach(indexFabric(buildFabric(common)), "web", "sw1", "sw3")).toMatchObject({
      kind: "missing",
      gaps: [{ kind: "port", port: { device: "sw1", port: "c" }, vlan: 10 }],
    });
  });

  it("is separate for each instance with mst, regardless of the VLANs on the links", () => {
    const instances = [
      { id: 1, vlans: [10] },
      { id: 2, vlans: [20] },
    ];
    const mst = (id: number): SpanningTree => ({
      mode: "mst",
      instances: instances.map((one) => (one.id === id ? { ...one, priority: 4096 } : one)),
    });
    const spec = ring({ sw1: mst(1), sw2: mst(0), sw3: mst(2) }, { ports: { "sw1/c": "trunk 20" } });
    expect([topologyOf(spec, "web").roots, blockedLinks(topologyOf(spec, "web"))]).toEqual([["sw1"], [bc]]);
    expect(topologyOf(spec, "web").components).toEqual([["sw1", "sw2"], ["sw3"]]);
    expect([topologyOf(spec, "db").roots, blockedLinks(topologyOf(spec, "db"))]).toEqual([["sw3"], [ab]]);
    const torn = ring({ sw1: mst(1), sw2: { mode: "mst" }, sw3: mst(1) });
    expect(topologyOf(torn, "web")).toMatchObject({
      certainty: "unknown",
      doubts: ["web is in different MST instances: 0, 1"],
    });
  });

  it("adds up the capacity of the links of an aggregation group", () => {
    const ports = { "sw2/b": { lag: "x" }, "sw2/b2": { lag: "x" }, "sw3/b": { lag: "x" }, "sw3/b2": { lag: "x" } };
    const spec: FabricSpec = {
      ...ring({ sw1: rstp, sw2: rstp, sw3: rstp }),
      ports,
      links: [
        ["sw1/a sw2/a", { capacityBps: 10e9 }],
        ["sw2/b sw3/b", { capacityBps: 10e9 }],
        ["sw2/b2 sw3/b2", { capacityBps: 10e9 }],
        ["sw3/c sw1/c", { capacityBps: 4e9 }],
      ],
    };
    // Path costs: 2,000 + 1,000 through sw2, and 5,000 for the direct link.
    expect(blockedLinks(topologyOf(spec, "web"))).toEqual([ca]);
  });

  it("is uncertain in rings with unknown MAC addresses or speeds, but not in chains", () => {
    const nameless = { mode: "rstp", mac: undefined } as unknown as SpanningTree;
    const unknown = topologyOf(ring({ sw1: rstp, sw2: nameless, sw3: rstp }), "web");
    expect(unknown).toMatchObject({ certainty: "unknown", roots: ["sw1"] });
    const speedless = ring({ sw1: rstp, sw2: rstp, sw3: rstp }, {
      links: ["sw1/a sw2/a", "sw2/b sw3/b", ["sw3/c sw1/c", { capacityBps: undefined }]],
    } as unknown as FabricSpec);
    expect(topologyOf(speedless, "web").doubts).toEqual([
      "the speed of sw1/c--sw3/c, which determines its path cost, is unknown",
    ]);
    const chain = ring({ sw1: nameless, sw2: nameless, sw3: nameless }, { links: ["sw1/a sw2/a", "sw2/b sw3/b"] });
    expect(topologyOf(chain, "web")).toMatchObject({ certainty: "yes", doubts: [] });
  });

  it("makes reachability unknown for a VLAN that is missing on a link of an uncertain ring", () => {
    const nameless = { mode: "rstp", mac: undefined } as unknown as SpanningTree;
    const trees = { sw1: nameless, sw2: nameless, sw3: nameless };
    const index = indexFabric(buildFabric(ring(trees, { ports: { "sw2/b": "trunk 20" } })));
    // If sw3 is the root, spanning tree blocks another link.
    expect(segmentReach(index, "web", "sw1", "sw2")).toMatchObject({
      kind: "unknown",
      unread: [],
      why: expect.stringContaining("the same priority"),
    });
    expect(bridgedPath(index, "web", "sw1", "sw2").kind).toBe("unknown");
    expect(segmentReach(index, "db", "sw1", "sw2").kind).toBe("reached");
    expect(bridgedPath(index, "db", "sw1", "sw2")).toMatchObject({ kind: "known", certainty: "unknown" });
  });

  it("is uncertain if the modes of the bridges differ", () => {
    const spec = ring({ sw1: rstp, sw2: { mode: "rpvst" }, sw3: rstp });
    expect(topologyOf(spec, "web").doubts).toEqual([
      "connected bridges use different spanning tree modes: rpvst, rstp",
    ]);
  });
});

describe("loops of a segment", () => {
  const off: SpanningTree = { mode: "off" };

  it("are certain if spanning tree is off on all bridges", () => {
    const [loop, ...others] = topologyOf(ring({ sw1: off, sw2: off, sw3: off }), "web").loops;
    expect(others).toEqual([]);
    expect(loop).toMatchObject({ links: [ab, ca, bc], devices: ["sw1", "sw2", "sw3"], certainty: "yes" });
  });

  it("are possible if spanning tree settings are unknown, or if a bridge without spanning tree may forward BPDUs", () => {
    const silent = ring({}, { links: ["sw1/a sw2/a", "sw2/b sw1/b"] });
    expect(topologyOf(silent, "web").loops).toMatchObject([
      { certainty: "unknown", message: expect.stringContaining("the spanning tree settings of sw1 are unknown") },
    ]);
    expect(topologyOf(ring({ sw1: rstp, sw2: off, sw3: rstp }), "web").loops).toMatchObject([
      { certainty: "unknown", message: expect.stringContaining("sw2 may forward the BPDUs of sw1") },
    ]);
  });

  it("do not exist if a link of the ring lacks the VLAN", () => {
    const spec = ring({ sw1: off, sw2: off, sw3: off }, { ports: { "sw1/a": "trunk 20" } });
    expect(topologyOf(spec, "web").loops).toEqual([]);
    expect(topologyOf(spec, "db").loops).toHaveLength(1);
  });
});

describe("spanning tree over an interconnect between sites", () => {
  /** Two sites with two switches each. Each switch has a link to the other site. */
  const sites = (dci: "dark-fibre" | "otv", bpdus?: "yes" | "no" | "unknown"): FabricSpec => ({
    segments: { web: 10 },
    devices: Object.fromEntries(
      ["a1", "b1", "a2", "b2"].map((name, place) => [
        name,
        { site: name.startsWith("a") ? "dc1" : "dc2", spanningTree: { mode: "rstp", mac: `0${place}` } },
      ]),
    ),
    links: [
      "a1/x a2/x",
      "b1/x b2/x",
      ...["1", "2"].map((n): [string, object] => [
        `a${n}/dci b${n}/dci`,
        { kind: "dci", dci: { technology: dci, carriesBpdus: bpdus } },
      ]),
    ],
  });

  it("is common to both sites if the interconnect carries BPDUs", () => {
    expect(topologyOf(sites("dark-fibre"), "web")).toMatchObject({
      roots: ["a1"],
      blocked: [{ links: ["a2/dci--b2/dci"] }],
      loops: [],
      certainty: "yes",
    });
  });

  it("is separate in each site if the interconnect drops BPDUs, so that two interconnects form a loop", () => {
    expect(topologyOf(sites("dark-fibre", "no"), "web")).toMatchObject({
      roots: ["a1", "b1"],
      blocked: [],
      loops: [{ certainty: "yes", devices: ["a1", "a2", "b1", "b2"] }],
      certainty: "unknown",
    });
    expect(topologyOf(sites("otv"), "web")).toMatchObject({
      roots: ["a1", "b1"],
      loops: [{ certainty: "unknown", message: expect.stringContaining("overlay protocol of a1/dci--b1/dci") }],
    });
  });

  it("is uncertain if it is unknown whether the interconnect carries BPDUs", () => {
    expect(topologyOf(sites("dark-fibre", "unknown"), "web")).toMatchObject({
      roots: ["a1"],
      loops: [],
      certainty: "unknown",
    });
  });

  it("marks the interconnect as a link between sites in paths", () => {
    const path = bridgedPath(indexFabric(buildFabric(sites("dark-fibre"))), "web", "a2", "b2");
    expect(
      path.kind === "known" ? path.crossings.map(({ link, isBetweenSites }) => [link, isBetweenSites]) : [],
    ).toEqual([
      ["a1/x--a2/x", false],
      ["a1/dci--b1/dci", true],
      ["b1/x--b2/x", false],
    ]);
  });
});

describe("VLAN numbers in two sites", () => {
  const twoSites = (technology: "dark-fibre" | "vpls" | "vxlan"): FabricSpec => ({
    segments: {
      web: { vlan: 120, sites: ["dc1"] },
      voice: { vlan: 120, sites: ["dc2"] },
      db: { vlan: 20, vlanBySite: { dc2: 220 }, vni: 10_020 },
    },
    devices: {
      a1: { site: "dc1" },
      b1: { site: "dc2" },
      h1: { kind: "host", site: "dc1" },
      h2: { kind: "host", site: "dc2" },
    },
    links: ["h1/up0 a1/h1", ["a1/dci b1/dci", { kind: "dci", dci: { technology } }], "b1/h2 h2/up0"],
  });

  it("can mean different segments, which a trunk between the sites joins", () => {
    const index = indexFabric(buildFabric(twoSites("dark-fibre")));
    expect(segmentReach(index, "web", "h1", "h2")).toEqual({
      kind: "disconnected",
      why: "web does not exist in dc2, the site of h2",
    });
    expect(segmentTopology(index, "web")).toMatchObject({
      components: [["a1", "h1"]],
      joins: [
        {
          link: "a1/dci--b1/dci",
          cause: "number-reused",
          here: { end: { device: "a1", port: "dci" }, vlan: 120 },
          there: { end: { device: "b1", port: "dci" }, vlan: 120, segment: "voice" },
          isBlocked: false,
        },
      ],
    });
    const apart = { ...twoSites("dark-fibre"), ports: { "b1/dci": "trunk 20,220" } };
    expect(topologyOf(apart, "web").joins).toEqual([]);
  });

  it("are translated by VPLS and VXLAN, but not by a dark fibre", () => {
    const mapped = bridgedPath(indexFabric(buildFabric(twoSites("vpls"))), "db", "h1", "h2");
    expect(mapped.kind === "known" ? mapped.crossings.map(({ vlan }) => vlan) : []).toEqual([20, 20, 220]);
    const kept = indexFabric(buildFabric(twoSites("dark-fibre")));
    expect(segmentReach(kept, "db", "h1", "h2").kind).toBe("disconnected");
    expect(topologyOf(twoSites("vxlan"), "db").components).toEqual([["a1", "b1", "h1", "h2"]]);
  });
});

describe("different native VLANs on a link", () => {
  const mismatch = (tree: SpanningTree): FabricSpec => ({
    segments: { web: 10, db: 20 },
    devices: { sw1: { spanningTree: tree }, sw2: { spanningTree: tree } },
    ports: { "sw1/p": "trunk 10,20,30 native 10", "sw2/p": "trunk 10,20,30 native 20" },
    links: ["sw1/p sw2/p", "h1/up0 sw1/h", "h2/up0 sw2/h"],
  });

  it("join two VLANs and disconnect both", () => {
    const topology = topologyOf(mismatch({ mode: "rstp" }), "web");
    expect(topology.components).toEqual([
      ["h1", "sw1"],
      ["h2", "sw2"],
    ]);
    expect(topology.joins).toEqual([
      {
        link: "sw1/p--sw2/p",
        cause: "native-mismatch",
        here: { end: { device: "sw1", port: "p" }, vlan: 10 },
        there: { end: { device: "sw2", port: "p" }, vlan: 20, segment: "db" },
        isBlocked: false,
      },
    ]);
    const index = indexFabric(buildFabric(mismatch({ mode: "rstp" })));
    expect(segmentReach(index, "web", "h1", "h2")).toMatchObject({
      kind: "missing",
      gaps: [{ kind: "native", port: { device: "sw2", port: "p" }, vlan: 10 }],
      repair: [{ kind: "set-native", port: { device: "sw2", port: "p" }, vlan: 10, before: { native: 20 } }],
    });
  });

  it("are detected by rapid PVST+, which blocks the link for them", () => {
    expect(topologyOf(mismatch({ mode: "rpvst" }), "web")).toMatchObject({
      joins: [{ isBlocked: true }],
      blocked: [{ reason: "native-mismatch", links: ["sw1/p--sw2/p"] }],
    });
  });

  it("lead frames through another VLAN and back if two links have the same mistake", () => {
    const spec: FabricSpec = {
      ...mismatch({ mode: "rstp" }),
      ports: {
        "sw1/p": "trunk 10,20 native 10",
        "sw2/p": "trunk 10,20 native 20",
        "sw2/q": "trunk 10,20 native 20",
        "sw3/q": "trunk 10,20 native 10",
      },
      links: ["sw1/p sw2/p", "sw2/q sw3/q", "h1/up0 sw1/h", "h3/up0 sw3/h"],
    };
    const index = indexFabric(buildFabric(spec));
    const path = bridgedPath(index, "web", "h1", "h3");
    expect(path.kind === "known" ? path.crossings.map(({ link, vlan }) => `${link} ${vlan}`) : path).toEqual([
      "h1/up0--sw1/h 10",
      "sw1/p--sw2/p 10",
      "sw2/q--sw3/q 20",
      "h3/up0--sw3/h 10",
    ]);
    expect(segmentReach(index, "web", "h1", "h3").kind).toBe("reached");
  });

  it("lose frames if only one end tags them", () => {
    const spec: FabricSpec = {
      segments: { web: 10 },
      ports: { "sw1/p": "trunk 10", "sw2/p": "trunk 10 native 10" },
      links: ["sw1/p sw2/p"],
    };
    const index = indexFabric(buildFabric(spec));
    expect(segmentReach(index, "web", "sw1", "sw2")).toMatchObject({
      kind: "missing",
      gaps: [{ kind: "native", port: { device: "sw1", port: "p" }, vlan: 10 }],
    });
    expect(segmentTopology(index, "web").joins).toEqual([]);
  });
});

describe("connected components of a segment", () => {
  it("contain devices with an interface, gateway or endpoint in the segment, and are not joined by unread ports", () => {
    const spec: FabricSpec = {
      segments: { web: 10 },
      devices: { r1: { kind: "router", interfaces: [{ segment: "web", address: "10.1.10.1/24" }] } },
      ports: { "sw2/up": "unknown" },
      links: ["h1/up0 sw1/h1", "sw1/x sw2/up", "sw2/h2 h2/up0"],
      endpoints: { vm9: "h9 web" },
      gateways: { gw: { segment: "web", kind: "static", address: "10.1.10.1", members: ["r1", "r2"] } },
    };
    const withAll = { ...spec, devices: { ...spec.devices, h9: "host" as const, r2: "router" as const } };
    const topology = topologyOf(withAll, "web");
    expect(topology.components).toEqual([["h1", "sw1"], ["h2", "sw2"], ["h9"], ["r1"], ["r2"]]);
    expect(topology.edges.find(({ links }) => links[0] === "sw1/x--sw2/up")?.carries).toBe("unknown");
  });

  it("are not joined by a host with two uplinks", () => {
    const spec: FabricSpec = { segments: { web: 10 }, links: ["h1/up0 sw1/h1", "h1/up1 sw2/h1"] };
    expect(topologyOf(spec, "web").components).toEqual([["h1", "sw1"], ["sw2"]]);
  });

  it("contain an MLAG pair and its peer link", () => {
    const spec: FabricSpec = {
      segments: { web: 10 },
      devices: { leaf1: { mlag: "pair" }, leaf2: { mlag: "pair" } },
      links: [["leaf1/p leaf2/p", { kind: "peer-link" }]],
    };
    expect(topologyOf(spec, "web")).toMatchObject({
      components: [["leaf1", "leaf2"]],
      edges: [{ kind: "peer-link", a: ["leaf1"], b: ["leaf2"] }],
    });
  });
});
