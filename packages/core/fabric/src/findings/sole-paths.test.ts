/** A link is a sole path if the segment is split without it. Tests compare this with removing each link. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { buildFabric } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import type { Fabric } from "../fabric.ts";
import { segmentReach } from "../layer-two/segment-reach.ts";
import { linkId } from "../migration-path.ts";
import { drawnNetwork } from "./drawn-networks.fixture.ts";
import { memberDevices } from "../layer-two/members.ts";
import { soleLinksOf, solePaths } from "./sole-paths.ts";

/** Lists for each link the pairs of member devices that are disconnected if the link fails. */
function disconnectedPairs(fabric: Fabric, segment: string): ReadonlyMap<string, readonly string[]> {
  const index = indexFabric(fabric);
  const devices = [...memberDevices(index, segment)].sort();
  const pairs = devices.flatMap((from) => devices.filter((to) => from < to).map((to) => [from, to] as const));
  const reachedIn = (of: Fabric): readonly string[] => {
    const changedIndex = indexFabric(of);
    return pairs
      .filter(([from, to]) => segmentReach(changedIndex, segment, from, to).kind === "reached")
      .map(([from, to]) => `${from} ${to}`);
  };
  const all = reachedIn(fabric);
  return new Map(
    fabric.links.map((link, number) => {
      const without = reachedIn({
        ...fabric,
        links: fabric.links.map((each, at) => (at === number ? { ...each, isUp: false } : each)),
      });
      return [linkId(link), all.filter((pair) => !without.includes(pair))];
    }),
  );
}

test("solePaths returns exactly the links whose failure disconnects members of the segment", async () => {
  await fc.assert(
    fc.property(drawnNetwork, (fabric) => {
      const index = indexFabric(fabric);
      for (const { name } of fabric.segments) {
        const pairsByLink = disconnectedPairs(fabric, name);
        const paths = solePaths(index, name);
        const members = memberDevices(index, name);
        const reported = [...paths]
          .filter(([, devices]) => devices.some((device) => members.has(device)))
          .map(([link]) => link);
        const expected = [...pairsByLink].filter(([, pairs]) => pairs.length > 0).map(([link]) => link);
        expect(reported.toSorted()).toEqual(expected.toSorted());
      }
    }),
    { numRuns: 100 },
  );
});

const triangle = buildFabric({
  segments: { web: 10 },
  devices: Object.fromEntries(["sw1", "sw2", "sw3"].map((name) => [name, { spanningTree: { mode: "rstp" as const } }])),
  links: ["sw1/p2 sw2/p1", "sw2/p3 sw3/p2", "sw3/p1 sw1/p3", "h1/up0 sw1/h1", "h2/up0 sw2/h2", "h2/up1 sw3/h2"],
  endpoints: { vm1: "h1 web 10.0.0.1", vm2: "h2 web 10.0.0.2" },
});

test("solePaths returns the uplink of a host with one uplink, but no link that a blocked link can replace", () => {
  const index = indexFabric(triangle);
  expect([...solePaths(index, "web")]).toEqual([["h1/up0--sw1/h1", ["h1"]]]);
  expect(soleLinksOf(index, "web", "h1")).toEqual(["h1/up0--sw1/h1"]);
  expect(soleLinksOf(index, "web", "h2")).toEqual([]);
});

test("solePaths does not treat a host with two uplinks as a path between switches", () => {
  const index = indexFabric(
    buildFabric({
      segments: { web: 10 },
      links: ["leaf1/up spine1/p1", "leaf2/up spine1/p2", "h1/up0 leaf1/h1", "h2/up0 leaf1/h2", "h2/up1 leaf2/h2"],
      gateways: { gw: { segment: "web", kind: "static", address: "10.0.0.254", members: ["spine1"] } },
      endpoints: { vm1: "h1 web 10.0.0.1", vm2: "h2 web 10.0.0.2" },
    }),
  );
  expect(solePaths(index, "web").get("leaf1/up--spine1/p1")).toEqual(["h1", "leaf1"]);
});

test("soleLinksOf returns the uplink of a rack without endpoints", () => {
  const index = indexFabric(
    buildFabric({
      segments: { web: 10 },
      links: ["leaf1/up sw1/p1", "leaf9/up sw1/p9", "h1/up0 leaf1/h1", "h9/up0 leaf9/h9"],
      endpoints: { vm1: "h1 web 10.0.0.1" },
      gateways: { gw: { segment: "web", kind: "static", address: "10.0.0.254", members: ["sw1"] } },
    }),
  );
  expect(soleLinksOf(index, "web", "h9")).toEqual(["h9/up0--leaf9/h9", "leaf9/up--sw1/p9"]);
});

test("solePaths does not return the links of an aggregation group", () => {
  const index = indexFabric(
    buildFabric({
      segments: { web: 10 },
      ports: {
        "sw1/a": { lag: "po1" },
        "sw1/b": { lag: "po1" },
        "sw2/a": { lag: "po1" },
        "sw2/b": { lag: "po1" },
      },
      links: ["sw1/a sw2/a", "sw1/b sw2/b", "h1/up0 sw1/h1", "h2/up0 sw2/h2"],
      endpoints: { vm1: "h1 web 10.0.0.1", vm2: "h2 web 10.0.0.2" },
    }),
  );
  expect([...solePaths(index, "web").keys()].sort()).toEqual(["h1/up0--sw1/h1", "h2/up0--sw2/h2"]);
});
