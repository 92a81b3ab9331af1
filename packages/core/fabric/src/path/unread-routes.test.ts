/** A missing path is broken if everything is described, and otherwise unknown. */
import { describe, expect, it } from "vitest";
import { buildFabric } from "../fabric.fixture.ts";
import type { FabricSpec } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import { segmentReach } from "../layer-two/segment-reach.ts";
import { flowPath } from "./flow-path.ts";

function resultOf(spec: FabricSpec): string {
  const index = indexFabric(buildFabric(spec));
  const flow = index.flow("f");
  if (flow === undefined) throw new Error("the test has a flow f");
  const { forward } = flowPath(index, flow);
  if (forward.kind === "broken") return `broken: ${forward.why.message}`;
  return forward.kind === "unknown" ? `unknown: ${forward.why}` : forward.kind;
}

const cable = { hasUnknownCable: true } as const;

describe("path within a segment", () => {
  const apart: FabricSpec = {
    segments: { web: 10 },
    links: ["h1/up sw1/h1", "h2/up sw2/h2"],
    endpoints: { vm1: "h1 web", vm2: "h2 web" },
    flows: { f: "vm1 vm2 1" },
  };

  it("is unknown between two switches with unknown cables", () => {
    expect(resultOf({ ...apart, ports: { "sw1/x": cable, "sw2/x": cable } })).toBe(
      "unknown: the cables of sw1/x and sw2/x lead to an undescribed device",
    );
  });

  it.each<readonly [string, NonNullable<FabricSpec["ports"]>]>([
    ["only one side has unknown cables", { "sw1/x": cable, "sw1/y": cable }],
    [
      "a port does not carry the VLAN",
      { "sw1/x": { ...cable, vlans: { kind: "trunk", trunks: [20] } }, "sw2/x": cable },
    ],
    ["a port is disabled", { "sw1/x": { ...cable, isEnabled: false }, "sw2/x": cable }],
  ])("is broken if %s", (_, ports) => {
    expect(resultOf({ ...apart, ports })).toMatch(/^broken: web does not connect h1 and h2/);
  });

  it("is broken if the ports have described links, even if their cables are marked as unknown", () => {
    const spec = { ...apart, links: [...(apart.links ?? []), "sw1/x r1/a", "sw2/x r2/a"] };
    expect(resultOf({ ...spec, ports: { "sw1/x": cable, "sw2/x": cable } })).toMatch(/^broken/);
  });

  it("is unknown if a link lacks the VLAN, but unknown cables may carry the VLAN", () => {
    const index = (ports: NonNullable<FabricSpec["ports"]>) =>
      indexFabric(
        buildFabric({
          ...apart,
          links: [...(apart.links ?? []), "sw1/p sw2/p"],
          ports: { "sw1/p": "trunk 20", ...ports },
        }),
      );
    expect(segmentReach(index({}), "web", "h1", "h2").kind).toBe("missing");
    expect(segmentReach(index({ "sw1/x": cable, "sw2/x": cable }), "web", "h1", "h2")).toMatchObject({
      kind: "unknown",
      unread: [
        { device: "sw1", port: "x" },
        { device: "sw2", port: "x" },
      ],
    });
  });
});

describe("path between segments", () => {
  const segments = { web: { vlan: 10, subnets: ["10.1.0.0/24"] }, db: { vlan: 20, subnets: ["10.2.0.0/24"] } };
  const routers: FabricSpec = {
    segments,
    links: ["h1/up r1/h", "h2/up r2/h", "r1/x r2/x"],
    devices: {
      r1: { interfaces: [{ segment: "web", address: "10.1.0.1/24" }] },
      r2: { interfaces: [{ segment: "db", address: "10.2.0.1/24" }] },
    },
    endpoints: { vm1: "h1 web 10.1.0.5", vm2: "h2 db 10.2.0.5" },
    flows: { f: "vm1 vm2 1" },
  };

  it("is unknown if the description of the router is incomplete", () => {
    expect(resultOf(routers)).toBe("broken: r1 has no route to db");
    const r1 = { interfaces: [{ segment: "web", address: "10.1.0.1/24" }], unread: "a tunnel" };
    expect(resultOf({ ...routers, devices: { ...routers.devices, r1 } })).toBe(
      "unknown: r1 has no route to db, but the description of r1 is incomplete: a tunnel",
    );
  });

  it("is unknown between two routers with unknown cables", () => {
    const spec = { ...routers, links: ["h1/up r1/h", "h2/up r2/h"] };
    expect(resultOf({ ...spec, ports: { "r1/wan": cable } })).toMatch(/^broken/);
    expect(resultOf({ ...spec, ports: { "r1/wan": cable, "r2/wan": cable } })).toMatch(
      /^unknown: .*r1\/wan and r2\/wan/,
    );
  });

  it("is unknown if a gateway may be behind an unknown cable", () => {
    const spec: FabricSpec = { ...routers, links: ["h1/up sw1/h", "h2/up r2/h"], devices: {} };
    expect(resultOf(spec)).toBe("broken: web has no gateway and no router");
    expect(resultOf({ ...spec, ports: { "sw1/x": cable } })).toBe(
      "unknown: web has no gateway and no router, but the cable of sw1/x leads to an undescribed device",
    );
  });

  it("is unknown if the next hop of a static route may be an undescribed address", () => {
    const r1 = {
      interfaces: [{ segment: "web", address: "10.1.0.1/24" }],
      routes: [{ prefix: "10.2.0.0/24", via: "10.1.0.9" }],
    };
    const spec: FabricSpec = { ...routers, devices: { ...routers.devices, r1 } };
    expect(resultOf(spec)).toBe("broken: r1 uses the next hop 10.1.0.9, an address that no described device has");
    const r2 = { interfaces: [{ segment: "db", address: "10.2.0.1/24" }], unread: "some addresses" };
    expect(resultOf({ ...spec, devices: { r1, r2 } })).toMatch(/^unknown: r1 uses the next hop 10.1.0.9/);
  });
});
