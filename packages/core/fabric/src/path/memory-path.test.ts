import { describe, expect, it } from "vitest";
import { buildFabric } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import type { FabricSpec } from "../fabric.fixture.ts";
import { memoryPath } from "./memory-path.ts";
import type { Path } from "../traffic-path.ts";

/** Two racks. The migration interface of h1 is in segment `left`, that of h2 in `right`. s1 routes between segments. */
const racks = (left: string, right: string, parts: Partial<FabricSpec> = {}): FabricSpec => ({
  segments: {
    mig1: { vlan: 101, subnets: ["10.21.0.0/24"] },
    mig2: { vlan: 102, subnets: ["10.22.0.0/24"] },
  },
  devices: {
    h1: { migration: { segment: left, address: "10.21.0.1" } },
    h2: { migration: { segment: right, address: right === left ? "10.21.0.2" : "10.22.0.2" } },
  },
  links: ["h1/up s1/p1", "s1/x s2/x", "h2/up s2/p1", "h3/up s2/p3"],
  gateways: {
    gw1: { segment: "mig1", kind: "static", address: "10.21.0.254", members: ["s1"] },
    gw2: { segment: "mig2", kind: "static", address: "10.22.0.254", members: ["s1"] },
  },
  ...parts,
});

const between = (spec: FabricSpec, source = "h1", target = "h2"): Path =>
  memoryPath(indexFabric(buildFabric(spec)), source, target);

const links = (path: Path): readonly string[] | string =>
  path.kind === "known" ? path.legs.flatMap(({ crossings }) => crossings.map(({ link }) => link)) : path.kind;

describe("path of a VM's memory during a migration", () => {
  it("is bridged within one segment", () => {
    const path = between(racks("mig1", "mig1"));
    expect(links(path)).toEqual(["h1/up--s1/p1", "s1/x--s2/x", "h2/up--s2/p1"]);
    expect(path.kind === "known" ? path.waypoints.map(({ device, role }) => `${device} ${role}`) : []).toEqual([
      "h1 endpoint",
      "h2 endpoint",
    ]);
  });

  it("is routed between two segments by the gateway of the source", () => {
    const path = between(racks("mig1", "mig2"));
    expect(links(path)).toEqual(["h1/up--s1/p1", "s1/x--s2/x", "h2/up--s2/p1"]);
    expect(path.kind === "known" ? path.waypoints[1] : path).toEqual({ device: "s1", role: "gateway", name: "gw1" });
    expect(links(between(racks("mig1", "mig2"), "h2", "h1"))).toEqual(["h2/up--s2/p1", "s1/x--s2/x", "h1/up--s1/p1"]);
  });

  it("is broken if a port lacks the VLAN", () => {
    expect(between(racks("mig1", "mig1", { ports: { "s2/p1": "trunk 102" } }))).toMatchObject({
      kind: "broken",
      why: { kind: "no-reach", message: "mig1 does not connect h1 and h2: VLAN 101 is missing on s2/p1" },
    });
  });

  it("is unknown for a host without a migration interface, and from a host to itself", () => {
    expect(between(racks("mig1", "mig1"), "h1", "h3")).toEqual({
      kind: "unknown",
      why: "h3 has no known interface in the migration network",
    });
    expect(between(racks("mig1", "mig1"), "h3", "h1").kind).toBe("unknown");
    expect(between(racks("mig1", "mig1"), "h1", "h1").kind).toBe("unknown");
  });
});
