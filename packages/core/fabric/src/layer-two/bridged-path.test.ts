import { describe, expect, it } from "vitest";
import { indexFabric } from "../fabric-index.ts";
import type { Device } from "../fabric.ts";
import type { FabricSpec } from "../fabric.fixture.ts";
import { buildFabric } from "../fabric.fixture.ts";
import type { BridgedPath } from "./bridged-path.ts";
import { bridgedPath } from "./bridged-path.ts";

const findPath = (spec: FabricSpec, segment: string, from: string, to: string): BridgedPath =>
  bridgedPath(indexFabric(buildFabric(spec)), segment, from, to);

/** Lists the links of a path, with the share of the traffic if it is not 1. */
function linksOf(path: BridgedPath): string | readonly string[] {
  if (path.kind !== "known") return path.kind === "unknown" ? `unknown: ${path.why}` : `no-reach: ${path.reach.kind}`;
  return path.crossings.map(({ link, share }) => (share === 1 ? link : `${link} ${share}`));
}

describe("path through a chain of switches", () => {
  const chain: FabricSpec = {
    segments: { web: 10, db: 20 },
    ports: { "h1/up0": "trunk 10,20", "sw1/p1": "trunk 10,20", "sw2/p1": "access 10", "h2/up0": "access 10" },
    links: ["h1/up0 sw1/p1", "sw1/p9 sw2/p9", "sw2/p1 h2/up0"],
  };

  it("carries a segment tagged and untagged", () => {
    expect(findPath(chain, "web", "h1", "h2")).toEqual({
      kind: "known",
      crossings: [
        { link: "h1/up0--sw1/p1", from: "h1", to: "sw1", vlan: 10, share: 1, isBetweenSites: false },
        { link: "sw1/p9--sw2/p9", from: "sw1", to: "sw2", vlan: 10, share: 1, isBetweenSites: false },
        { link: "h2/up0--sw2/p1", from: "sw2", to: "h2", vlan: 10, share: 1, isBetweenSites: false },
      ],
      latencyUs: { known: true, value: 15 },
      certainty: "yes",
      doubts: [],
      assumed: [],
    });
    expect(findPath(chain, "web", "h1", "h1")).toMatchObject({
      crossings: [],
      latencyUs: { value: 0 },
      certainty: "yes",
    });
  });

  it("does not exist for a segment that is missing on a port", () => {
    expect(linksOf(findPath(chain, "db", "h1", "h2"))).toBe("no-reach: missing");
    expect(linksOf(findPath(chain, "db", "h1", "sw2"))).toEqual(["h1/up0--sw1/p1", "sw1/p9--sw2/p9"]);
  });

  it("has the smallest MTU of its links, and the sum of their latencies in its direction", () => {
    const spec: FabricSpec = {
      segments: { web: 10 },
      ports: { "h1/up0": { mtu: 9000 }, "sw1/p1": { mtu: 9216 }, "sw2/p9": { mtu: 1600 } },
      links: [
        ["h1/up0 sw1/p1", { latencyUs: 1 }],
        [
          "sw1/p9 sw2/p9",
          { kind: "dci", latencyUs: 4000, latencyBackUs: 4100, dci: { technology: "otv", overheadBytes: 42 } },
        ],
      ],
    };
    expect(findPath(spec, "web", "h1", "sw2")).toMatchObject({ mtu: 1558, latencyUs: { known: true, value: 4001 } });
    expect(findPath(spec, "web", "sw2", "h1")).toMatchObject({ mtu: 1558, latencyUs: { known: true, value: 4101 } });
    const silent = { ...spec, links: ["h1/up0 sw1/p1", ["sw1/p9 sw2/p9", { latencyUs: undefined }]] } as FabricSpec;
    expect(findPath(silent, "web", "h1", "sw2")).toMatchObject({ latencyUs: { known: false } });
  });

  it("does not use links that are down or disabled ports", () => {
    const spec = { segments: { web: 10 }, links: [["h1/up0 sw1/p1", { isUp: false }]] } satisfies FabricSpec;
    expect(linksOf(findPath(spec, "web", "h1", "sw1"))).toBe("no-reach: disconnected");
    const off: FabricSpec = { ...chain, ports: { ...chain.ports, "sw2/p9": { isEnabled: false } } };
    expect(linksOf(findPath(off, "web", "h1", "h2"))).toBe("no-reach: disconnected");
  });

  it("is unknown if a port was not read", () => {
    const spec: FabricSpec = { ...chain, ports: { ...chain.ports, "sw2/p9": "unknown" } };
    expect(linksOf(findPath(spec, "web", "h1", "h2"))).toBe("unknown: the VLANs of sw2/p9 are unknown");
  });

  it("leads through a host only if the host runs spanning tree", () => {
    const spec: FabricSpec = { segments: { web: 10 }, links: ["h1/up0 h2/up0", "h2/up1 h3/up0"] };
    expect(linksOf(findPath(spec, "web", "h1", "h2"))).toEqual(["h1/up0--h2/up0"]);
    expect(linksOf(findPath(spec, "web", "h1", "h3"))).toBe("no-reach: disconnected");
    const bridging: FabricSpec = { ...spec, devices: { h2: { kind: "host", spanningTree: { mode: "rstp" } } } };
    expect(linksOf(findPath(bridging, "web", "h1", "h3"))).toEqual(["h1/up0--h2/up0", "h2/up1--h3/up0"]);
  });

  it("does not exist for missing devices and segments", () => {
    expect(findPath(chain, "web", "h1", "nowhere")).toMatchObject({
      reach: { why: "the fabric has no device nowhere" },
    });
    expect(findPath(chain, "voice", "h1", "h2")).toMatchObject({ reach: { why: "the fabric has no segment voice" } });
  });
});

describe("path in a ring", () => {
  const ring = (mode: "rstp" | "off" | undefined): FabricSpec => ({
    segments: { web: 10 },
    devices: Object.fromEntries(
      ["sw1", "sw2", "sw3"].map((name, place) => [
        name,
        mode === undefined
          ? {}
          : { spanningTree: { mode, priority: name === "sw1" ? 4096 : 32_768, mac: `00:00:00:00:00:0${place}` } },
      ]),
    ),
    links: ["sw1/a sw2/a", "sw2/b sw3/b", "sw3/c sw1/c", "h2/up0 sw2/h", "h3/up0 sw3/h"],
  });

  it("avoids the link that spanning tree blocks opposite to the root", () => {
    const path = findPath(ring("rstp"), "web", "h2", "h3");
    expect(linksOf(path)).toEqual(["h2/up0--sw2/h", "sw1/a--sw2/a", "sw1/c--sw3/c", "h3/up0--sw3/h"]);
    expect(path).toMatchObject({ certainty: "yes" });
  });

  it("is the shortest one, with a doubt, if spanning tree is off or unknown", () => {
    for (const mode of ["off", undefined] as const) {
      const path = findPath(ring(mode), "web", "h2", "h3");
      expect(linksOf(path)).toEqual(["h2/up0--sw2/h", "sw2/b--sw3/b", "h3/up0--sw3/h"]);
      expect(path).toMatchObject({ certainty: "unknown", doubts: [expect.stringContaining("form a loop")] });
    }
  });
});

describe("path over an aggregation group", () => {
  const lag: FabricSpec = {
    segments: { web: 10 },
    ports: { "sw1/a": { lag: "po1" }, "sw1/b": { lag: "po1" }, "sw2/a": { lag: "po7" }, "sw2/b": { lag: "po7" } },
    links: ["sw1/a sw2/a", "sw1/b sw2/b"],
  };

  it("uses all members equally", () => {
    const path = findPath(lag, "web", "sw1", "sw2");
    expect(linksOf(path)).toEqual(["sw1/a--sw2/a 0.5", "sw1/b--sw2/b 0.5"]);
    expect(path).toMatchObject({ certainty: "yes", latencyUs: { value: 5 } });
  });

  it("has a gap if one member does not carry the VLAN", () => {
    const spec: FabricSpec = {
      ...lag,
      ports: { ...lag.ports, "sw2/b": { lag: "po7", vlans: { kind: "access", tag: 20 } } },
    };
    expect(findPath(spec, "web", "sw1", "sw2")).toMatchObject({
      reach: { kind: "missing", gaps: [{ kind: "port", port: { device: "sw2", port: "b" }, vlan: 10 }] },
    });
  });
});

describe("path through an MLAG pair", () => {
  /** h1 is connected to both leaves by an aggregation group, h2 only to leaf2. sp1 is the spine. */
  const pair: FabricSpec = {
    segments: { web: 10 },
    devices: { leaf1: { mlag: "pair" }, leaf2: { mlag: "pair" } },
    ports: {
      "h1/up0": { lag: "bond0" },
      "h1/up1": { lag: "bond0" },
      "leaf1/h1": { lag: "po1" },
      "leaf2/h1": { lag: "po1" },
      "leaf1/up": { lag: "po9" },
      "leaf2/up": { lag: "po9" },
      "sp1/d1": { lag: "po1" },
      "sp1/d2": { lag: "po1" },
    },
    links: [
      "h1/up0 leaf1/h1",
      "h1/up1 leaf2/h1",
      "h2/up0 leaf2/h2",
      "leaf1/up sp1/d1",
      "leaf2/up sp1/d2",
      ["leaf1/peer leaf2/peer", { kind: "peer-link" }],
    ],
  };

  it("continues from the member that receives a frame", () => {
    const path = findPath(pair, "web", "h1", "sp1");
    expect(linksOf(path)).toEqual([
      "h1/up0--leaf1/h1 0.5",
      "h1/up1--leaf2/h1 0.5",
      "leaf1/up--sp1/d1 0.5",
      "leaf2/up--sp1/d2 0.5",
    ]);
    expect(path).toMatchObject({ certainty: "yes", latencyUs: { known: true, value: 10 } });
    expect(linksOf(findPath(pair, "web", "leaf1", "h1"))).toEqual(["h1/up0--leaf1/h1"]);
  });

  it("uses the peer link only for a host that is connected to one member", () => {
    expect(linksOf(findPath(pair, "web", "h1", "h2"))).toEqual([
      "h1/up0--leaf1/h1 0.5",
      "h1/up1--leaf2/h1 0.5",
      "leaf1/peer--leaf2/peer 0.5",
      "h2/up0--leaf2/h2",
    ]);
    expect(linksOf(findPath(pair, "web", "h2", "h1"))).toEqual(["h2/up0--leaf2/h2", "h1/up1--leaf2/h1"]);
    expect(linksOf(findPath(pair, "web", "leaf1", "leaf2"))).toEqual(["leaf1/peer--leaf2/peer"]);
  });

  it("does not reach a host that is connected to one member if the peer link lacks the VLAN", () => {
    const spec: FabricSpec = { ...pair, ports: { ...pair.ports, "leaf1/peer": "trunk 20" } };
    expect(findPath(spec, "web", "h1", "h2")).toMatchObject({
      reach: { kind: "missing", gaps: [{ kind: "port", port: { device: "leaf1", port: "peer" }, vlan: 10 }] },
    });
    expect(findPath(spec, "web", "h1", "sp1")).toMatchObject({ kind: "known" });
  });

  it("is unknown to a host that is connected to one member if no peer link is described", () => {
    const links = pair.links?.filter((link) => typeof link === "string") ?? [];
    expect(findPath({ ...pair, links }, "web", "h1", "h2")).toMatchObject({
      kind: "unknown",
      why: "it is unknown how leaf1 and leaf2 are connected: no peer link is described",
    });
    expect(findPath({ ...pair, links }, "web", "h1", "sp1")).toMatchObject({ kind: "known" });
  });

  it("is not blocked by spanning tree, because the pair is one bridge", () => {
    const devices = Object.fromEntries(
      ["leaf1", "leaf2", "sp1"].map((name) => [
        name,
        { spanningTree: { mode: "rstp" as const }, ...(name === "sp1" ? {} : { mlag: "pair" }) },
      ]),
    );
    expect(linksOf(findPath({ ...pair, devices }, "web", "sp1", "h1"))).toHaveLength(4);
  });

  it("is uncertain if the uplinks of a host are not an aggregation group", () => {
    const ports = { ...pair.ports, "h1/up0": "trunk all", "h1/up1": "trunk all" };
    const path = findPath({ ...pair, devices: {}, ports }, "web", "h1", "h2");
    expect(path).toMatchObject({ kind: "known", certainty: "unknown" });
    expect(linksOf(path)).toEqual([
      "h1/up0--leaf1/h1 0.5",
      "h1/up1--leaf2/h1 0.5",
      "leaf1/peer--leaf2/peer 0.5",
      "h2/up0--leaf2/h2",
    ]);
  });
});

describe("path costs of spanning tree", () => {
  /** A ring in which the direct link between a and c is ten times slower than the links to b. */
  const pathIn = (settings: Partial<Omit<Device, "ports">>, method?: "short" | "long") => {
    const device = (priority: number, mac: string): Partial<Omit<Device, "ports">> => ({
      ...settings,
      spanningTree: { mode: "rpvst", priority, mac, ...(method && { costMethod: method }) },
    });
    const index = indexFabric(
      buildFabric({
        segments: { lan: 10 },
        devices: { a: device(4096, "00:01"), b: device(32_768, "00:02"), c: device(32_768, "00:03") },
        links: ["h1/e0 a/h", "h3/e0 c/h", "a/b b/a", "b/c c/b", ["a/c c/a", { capacityBps: 1e9 }]],
      }),
    );
    const path = bridgedPath(index, "lan", "h1", "h3");
    return path.kind === "known" ? { over: path.crossings.map(({ to }) => to).join(" "), doubts: path.doubts } : path;
  };

  it.each([
    ["short", "a c h3"],
    ["long", "a b c h3"],
  ] as const)("use the cost method %s if it is described", (method, over) => {
    expect(pathIn({}, method)).toEqual({ over, doubts: [] });
  });

  it.each([
    ["ios", "a c h3"],
    ["linux-bridge", "a c h3"],
    ["eos", "a b c h3"],
  ] as const)("use the default cost method of %s, with a doubt", (platform, over) => {
    expect(pathIn({ platform })).toEqual({ over, doubts: [expect.stringContaining("add spanningTree.costMethod")] });
  });
});
