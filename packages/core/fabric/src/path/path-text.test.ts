import { describe, expect, it } from "vitest";
import { buildFabric } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import { flowPath } from "./flow-path.ts";
import type { Design } from "./two-sites.fixture.ts";
import { twoSites } from "./two-sites.fixture.ts";
import { hopLines } from "./path-text.ts";

function textOf(design: Design, web: string, name = "east-west"): readonly string[] {
  const index = indexFabric(twoSites(design));
  const flow = index.flow(name);
  if (flow === undefined) throw new Error(`no flow ${name}`);
  return hopLines(flowPath(index, flow, new Map([["web", web]])).forward);
}

describe("hopLines", () => {
  it("returns a line for each device and for each leg between devices", () => {
    expect(textOf({}, "h3")).toEqual([
      "h3 (endpoint web)",
      "  web to a: h3 > b (b/h3--h3/up, VLAN 10), b > a (a/dci--b/dci, VLAN 10, between sites)",
      "a (gateway gw-web)",
      "  db to h2: a > h2 (a/h2--h2/up, VLAN 20)",
      "h2 (endpoint db)",
    ]);
  });

  it("keeps the order of a path through a firewall and back to the same router", () => {
    expect(textOf({}, "h1", "walled").map((line) => line.split(":")[0])).toEqual([
      "ext1 (endpoint client)",
      "  out1 to a",
      "a (router)",
      "  stub1 to fw1",
      "fw1 (service wall1)",
      "  stub1 to a",
      "a (router)",
      "  web to h1",
      "h1 (endpoint web)",
    ]);
  });

  it("keeps the order of a split path between two endpoints of one host", () => {
    const [members, lag] = [["a1", "a2"], { lag: "po1" }];
    const index = indexFabric(
      buildFabric({
        segments: { web: { vlan: 10, subnets: ["10.1.0.0/24"] }, db: { vlan: 20, subnets: ["10.2.0.0/24"] } },
        devices: { a1: { mlag: "pair" }, a2: { mlag: "pair" } },
        links: ["h1/e0 a1/h", "h1/e1 a2/h", "a1/p a2/p"],
        ports: { "h1/e0": lag, "h1/e1": lag, "a1/h": lag, "a2/h": lag },
        gateways: {
          web: { segment: "web", kind: "hsrp", address: "10.1.0.1", members },
          db: { segment: "db", kind: "hsrp", address: "10.2.0.1", members },
        },
        endpoints: { x: "h1 web 10.1.0.5", y: "h1 db 10.2.0.5" },
      }),
    );
    const { forward } = flowPath(index, { name: "f", from: "x", to: "y", rateBps: 0 });
    expect(hopLines(forward).map((line) => line.split(":")[0])).toEqual([
      "h1 (endpoint x)",
      "  web to a1",
      "  web to a2",
      "a1 (gateway web), probability 0.5",
      "  db to h1",
      "a2 (gateway web), probability 0.5",
      "  db to h1",
      "h1 (endpoint y)",
    ]);
  });

  it("lists alternative paths with their probabilities", () => {
    const lines = textOf({ filters: { hello: "yes", virtualMac: "no", gatewayArp: "no" } }, "h3");
    expect(lines[0]).toBe(
      "one of 2 paths: a and b are both active for gw-web, and switches send frames to whichever sent a packet last",
    );
    expect(lines.filter((line) => line.startsWith("with probability"))).toEqual([
      "with probability 0.5:",
      "with probability 0.5:",
    ]);
    expect(lines.some((line) => line.startsWith("  a (gateway gw-web)"))).toBe(true);
  });

  it("ends a broken path with the reason", () => {
    const lines = textOf({ filters: { hello: "no", virtualMac: "yes", gatewayArp: "no" } }, "h3");
    expect(lines).toEqual([
      "h3 (endpoint web)",
      "✗ h3 does not learn the virtual MAC address of gw-web (active: a): frames to it are flooded, and dropped on a/dci--b/dci",
    ]);
  });

  it("returns the reason for an unknown path", () => {
    expect(hopLines({ kind: "unknown", why: "not read" })).toEqual(["unknown: not read"]);
  });
});
