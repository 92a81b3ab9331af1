import { describe, expect, it } from "vitest";
import type { FabricSpec } from "../fabric.fixture.ts";
import { buildFabric } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import { flowPath } from "./flow-path.ts";
import type { Path } from "../traffic-path.ts";

/** Two routers with one host each, and a switch between them. The addresses between the routers are not described. */
const spec: FabricSpec = {
  segments: { left: { vlan: 10, subnets: ["10.1.0.0/24"] }, right: { vlan: 20, subnets: ["10.2.0.0/24"] } },
  links: ["h1/up r1/h", "h2/up r2/h", "r1/x sw/a", "sw/b r2/x"],
  ports: { "r1/x": "access 30", "sw/a": "access 30", "sw/b": "access 30", "r2/x": "access 30" },
  gateways: {
    left: { segment: "left", kind: "static", address: "10.1.0.1", members: ["r1"] },
    right: { segment: "right", kind: "static", address: "10.2.0.1", members: ["r2"] },
  },
  endpoints: { a: "h1 left 10.1.0.5", b: "h2 right 10.2.0.5" },
};

const pathIn = (more: FabricSpec): Path =>
  flowPath(indexFabric(buildFabric({ ...spec, ...more })), { name: "f", from: "a", to: "b", rateBps: 0 }).forward;

describe("a router without a described route", () => {
  it("has no route if all ports on the path were read", () => {
    expect(pathIn({})).toMatchObject({ kind: "broken", why: { message: "r1 has no route to right" } });
  });

  it.each(["r1/x", "sw/a", "sw/b", "r2/x"])("may have a route over the unread port %s", (port) => {
    expect(pathIn({ ports: { ...spec.ports, [port]: "unknown" } })).toEqual({
      kind: "unknown",
      why: `r1 has no known route to right, and the VLANs of ${port} are unknown`,
    });
  });

  it("has no route over an unread port that is disabled or leads elsewhere", () => {
    const unread = { vlans: { kind: "unknown", why: "not read" } } as const;
    expect(pathIn({ ports: { ...spec.ports, "r1/x": { ...unread, isEnabled: false } } }).kind).toBe("broken");
    expect(
      pathIn({ links: [...(spec.links ?? []), "r1/y h3/up"], ports: { ...spec.ports, "r1/y": unread } }).kind,
    ).toBe("broken");
  });

  it("has no route to another VRF over an unread port, but may have one if there is a firewall behind this port", () => {
    const segments = {
      left: { vlan: 10, subnets: ["10.1.0.0/24"], vrf: "red" },
      right: { vlan: 20, subnets: ["10.2.0.0/24"], vrf: "blue" },
    };
    const ports = { ...spec.ports, "r1/x": "unknown" };
    expect(pathIn({ segments, ports }).kind).toBe("broken");
    expect(pathIn({ segments, ports, links: [...(spec.links ?? []), "sw/c fw1/x"] }).kind).toBe("unknown");
  });
});

describe("a segment without a described router", () => {
  it("may have a router behind an unread port", () => {
    const alone = { gateways: {}, endpoints: spec.endpoints ?? {} };
    expect(pathIn(alone)).toMatchObject({ kind: "broken", why: { kind: "no-gateway" } });
    expect(pathIn({ ...alone, ports: { ...spec.ports, "r1/h": "unknown" } })).toEqual({
      kind: "unknown",
      why: "no router of left is described, and the VLANs of r1/h are unknown",
    });
  });
});
