import { describe, expect, it } from "vitest";
import type { FabricSpec } from "../fabric.fixture.ts";
import { buildFabric } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import { failureEffects } from "./failure-effects.ts";

/** h1 is connected to sw1, h3 to sw2, and h2 to both. The router is connected to sw1, the file server to sw2. */
const spec: FabricSpec = {
  segments: { web: { vlan: 10, subnets: ["10.1.0.0/24"] }, san: 20, mig: 30 },
  devices: {
    h1: { kind: "host", migration: { segment: "mig", address: "10.3.0.1" } },
    h2: { kind: "host", migration: { segment: "mig", address: "10.3.0.2" } },
    h3: { kind: "host", migration: { segment: "mig", address: "10.3.0.3" } },
  },
  links: ["h1/a sw1/1", "h2/a sw1/2", "h2/b sw2/2", "h3/a sw2/3", "sw1/x sw2/x", "r1/a sw1/9", "nas/a sw2/9"],
  ports: { "r1/a": "trunk 10", "nas/a": "trunk 20" },
  gateways: { web: { segment: "web", kind: "static", address: "10.1.0.1", members: ["r1"] } },
  endpoints: {
    vm1: "h1 web 10.1.0.11",
    vm2: "h2 web 10.1.0.12",
    vm3: "h3 web 10.1.0.13",
    disk1: "h1 san",
    filer: "nas san",
  },
  flows: { f: { from: "disk1", to: "filer", rateBps: 1e6, trafficClass: "storage" } },
};

const effectsOf = (device: string, port?: string, more: FabricSpec = {}): readonly string[] =>
  failureEffects(indexFabric(buildFabric({ ...spec, ...more })), { device, ...(port !== undefined && { port }) }).map(
    ({ severity, certainty, message }) => `${severity}${certainty === "yes" ? "" : "?"} ${message}`,
  );

describe("predicted effects of a failure", () => {
  it("include VMs, storage traffic and migration connections that need the failed switch", () => {
    expect(effectsOf("sw1")).toEqual([
      "block 1 endpoint of san on h1 would be cut off from nas: disk1",
      "block 1 endpoint of web on h1 would be cut off from h2: vm1",
      "block 2 endpoints of web on h2 and h3 would be cut off from r1: vm2 and vm3",
      "block storage traffic would stop: disk1 -> filer",
      "warn h1 would lose the connection to h2 in the migration network (segment mig)",
    ]);
  });

  it("are empty for a link if spanning tree can open another path", () => {
    const links = [...(spec.links ?? []), "sw1/y sw2/y"];
    expect(effectsOf("sw1", "x", { links })).toEqual([]);
    expect(effectsOf("sw1", "x", { links, ports: { ...spec.ports, "sw2/y": { isBlocked: true } } })).toEqual([]);
    expect(effectsOf("sw1", "x")).toContain("block 1 endpoint of web on h3 would be cut off from r1: vm3");
  });

  it("include the lost gateway of the only router, as a possibility if the router's port was not read", () => {
    const lost = "3 endpoints would lose gateway web (10.1.0.1): vm1, vm2 and vm3";
    expect(effectsOf("r1")).toEqual([`block ${lost}`]);
    expect(effectsOf("r1", undefined, { ports: { "r1/a": "unknown" } })).toEqual([`warn? ${lost}`]);
  });

  it("include the lost gateway of each address family that a NIC may use", () => {
    const more: FabricSpec = {
      segments: { ...spec.segments, web: { vlan: 10, subnets: ["10.1.0.0/24", "2001:db8::/64"] } },
      gateways: { ...spec.gateways, web6: { segment: "web", kind: "static", address: "2001:db8::1", members: ["r1"] } },
      endpoints: { ...spec.endpoints, vm2: "h2 web 2001:db8::12", vm3: "h3 web" },
    };
    expect(effectsOf("r1", undefined, more)).toEqual([
      "block 2 endpoints would lose gateway web (10.1.0.1): vm1 and vm3",
      "block 2 endpoints would lose gateway web6 (2001:db8::1): vm2 and vm3",
    ]);
  });

  it("include lost routes and gateways if a switch of an EVPN fabric fails", () => {
    const leaf = (segment: string, address: string, vtep: string): object => ({
      kind: "switch",
      interfaces: [{ segment, address }],
      vtep: { address: vtep, irb: "symmetric" },
    });
    const fabric: FabricSpec = {
      segments: {
        east: { vlan: 11, vrf: "shop", subnets: ["10.1.0.0/24"] },
        west: { vlan: 12, vrf: "shop", subnets: ["10.2.0.0/24"] },
      },
      devices: { leaf1: leaf("east", "10.1.0.1/24", "10.9.0.1"), leaf2: leaf("west", "10.2.0.1/24", "10.9.0.2") },
      links: ["h1/a leaf1/1", "h2/a leaf2/1", "leaf1/up sp1/1", "leaf2/up sp1/2"],
      endpoints: { vm1: "h1 east 10.1.0.5", vm2: "h2 west 10.2.0.5" },
    };
    const without = (device: string): readonly string[] =>
      failureEffects(indexFabric(buildFabric(fabric)), { device }).map(({ kind, message }) => `${kind}: ${message}`);
    expect(without("sp1")).toEqual(["route-lost: 1 endpoint would lose its route to vm1 in east: vm2"]);
    expect(without("leaf2")).toEqual(["gateway-lost: 1 endpoint would lose the router of west: vm2"]);
    const withUnrouted = {
      ...fabric,
      segments: { ...fabric.segments, lab: 13 },
      endpoints: { ...fabric.endpoints, aaa: "h1 lab" },
    };
    expect(effectsOf("sp1", undefined, { ...withUnrouted, ports: {}, gateways: {}, flows: {} })).toEqual([
      "block 1 endpoint would lose its route to vm1 in east: vm2",
    ]);
  });

  it("include only the VMs of a failed host", () => {
    expect(effectsOf("h3")).toEqual(["block 1 endpoint on h3 stops: vm3"]);
  });
});
