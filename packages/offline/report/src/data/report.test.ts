import type { Fabric } from "@trunkline/fabric";
import { buildFabric } from "@trunkline/fabric/testing";
import { expect, test } from "vitest";
import { fabricReport } from "./report.ts";

const sources = { files: [], notes: [], places: new Map(), rows: new Map() };

/** One spine, and one host with one VM on each leaf. The uplink of the first leaf lacks the VLAN. */
function star(leaves: number): Fabric {
  const numbers = Array.from({ length: leaves }, (_, at) => at + 1);
  const links = numbers.flatMap((n) => [`h${n}/up leaf${n}/down`, `leaf${n}/up spine/p${n}`]);
  const ports = Object.fromEntries(links.flatMap((link) => link.split(" ")).map((port) => [port, "trunk 10"]));
  const fabric = buildFabric({
    segments: { web: 10 },
    ports: { ...ports, "leaf1/up": "trunk 20" },
    links,
    endpoints: Object.fromEntries(numbers.map((n) => [`vm${n}`, `h${n} web`])),
  });
  return { ...fabric, clusters: [{ name: "all", hosts: numbers.map((n) => `h${n}`) }] };
}

test("findings with the same fix are one problem, which the picture and the matrix refer to", () => {
  const { problems, topology, clusters } = fabricReport(star(3), sources);
  expect(problems[0]).toMatchObject({ number: 1, rule: "vlan-path", related: [{ rule: "trunk-symmetry" }] });
  const marked = topology.edges.filter((edge) => edge.problems.includes(1));
  expect(marked.map(({ a, b }) => [a, b].flatMap((at) => topology.nodes[at]?.devices))).toEqual([["spine", "leaf1"]]);
  expect(clusters[0]?.rows[0]?.cells).toMatchObject([{ state: "cut", problem: 1 }, { state: "ok" }, { state: "ok" }]);
  expect(clusters[0]?.cutOff).toMatchObject([{ vms: ["vm1", "vm2", "vm3"], hosts: ["h1"], cutOffNow: ["vm1"] }]);
});

test("devices that are alike share a node and a column in a large network, but the faulty one stays apart", () => {
  const fabric = star(40);
  const { topology, clusters } = fabricReport(fabric, sources);
  expect(topology.nodes.map(({ kind, devices }) => [kind, devices.length])).toEqual([
    ["device", 1],
    ["device", 1],
    ["group", 39],
    ["hosts", 1],
    ["hosts", 39],
  ]);
  expect(clusters[0]?.columns.map(({ length }) => length)).toEqual([1, 39]);
});
