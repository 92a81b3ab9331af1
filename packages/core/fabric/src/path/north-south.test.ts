/**
 * Traffic of an external client after a migration to another data centre, for common designs of stretched networks. The
 * tests check how often the traffic crosses the interconnect, and in which data centre it enters and leaves.
 */
import { describe, expect, it } from "vitest";
import { indexFabric } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { flowImpact } from "./flow-impact.ts";
import { flowPath } from "./flow-path.ts";
import type { Design } from "./two-sites.fixture.ts";
import { dciUs, isolated, twoSites } from "./two-sites.fixture.ts";
import type { FlowImpact, FlowPath, Path } from "../traffic-path.ts";

const toDc2 = [{ endpoint: "web", target: "h3" }];

function impactOf(design: Design, name: string): { readonly index: FabricIndex; readonly impact: FlowImpact } {
  const index = indexFabric(twoSites(design));
  const flow = index.flow(name);
  if (flow === undefined) throw new Error(`the fixture has no flow ${name}`);
  return { index, impact: flowImpact(index, flow, toDc2) };
}

/** Returns for example `in 1@dc1 out 0@dc2`: crossings, and the site of the border router, for each direction. */
function summary(index: FabricIndex, path: FlowPath): string {
  const site = (flowPath: Path, isEntry: boolean): string => {
    if (flowPath.kind !== "known") return flowPath.kind === "broken" ? flowPath.why.kind : flowPath.kind;
    // The client is external, so the device next to it is the border router.
    const devices = flowPath.waypoints.map(({ device }) => device);
    return index.siteOf((isEntry ? devices[1] : devices.at(-2)) ?? "") ?? "nowhere";
  };
  const { forward, reverse } = path.siteCrossings;
  return `in ${forward}@${site(path.forward, true)} out ${reverse}@${site(path.reverse, false)}`;
}

const injectedRoutes = { mode: "route-injection", ingress: [{ site: "dc1" }] } as const;

describe("traffic of a client near dc1 after a migration from dc1 to dc2", () => {
  it.each([
    ["A: one gateway for both sites, prefix advertised by dc1", {}, "in 1@dc1 out 1@dc1", 2, "no"],
    ["B: a gateway in each site, prefix advertised by dc1", { filters: isolated }, "in 1@dc1 out 0@dc2", 1, "yes"],
    [
      "C: a gateway in each site, prefix advertised by both sites",
      { filters: isolated, hostRoutes: { ingress: [{ site: "dc1" }, { site: "dc2" }] } },
      "in 1@dc1 out 0@dc2",
      1,
      "yes",
    ],
    [
      "D: a gateway in each site, injected host routes",
      { filters: isolated, hostRoutes: injectedRoutes },
      "in 0@dc2 out 0@dc2",
      0,
      "no",
    ],
    [
      "D: a gateway in each site, LISP with an extended subnet",
      { filters: isolated, hostRoutes: { mode: "lisp-extended" } },
      "in 0@dc2 out 0@dc2",
      0,
      "no",
    ],
    [
      "D: anycast gateways, EVPN host routes",
      { kind: "anycast", hostRoutes: { mode: "vmto" } },
      "in 0@dc2 out 0@dc2",
      0,
      "no",
    ],
    [
      "E: one gateway for both sites, injected host routes",
      { hostRoutes: injectedRoutes },
      "in 0@dc2 out 1@dc1",
      1,
      "yes",
    ],
  ] as const)("%s", (_, design, after, crossingsMore, isAsymmetric) => {
    const { index, impact } = impactOf(design, "north-south");
    expect(summary(index, impact.before)).toBe("in 0@dc1 out 0@dc1");
    expect(summary(index, impact.after)).toBe(after);
    expect(impact.before.isAsymmetric).toBe("no");
    expect(impact.after.isAsymmetric).toBe(isAsymmetric);
    const { forward, reverse } = impact.after.siteCrossings;
    expect(forward + reverse).toBe(crossingsMore);
    expect(impact.interconnectDeltaBps).toEqual({ forward: forward * 410e6, reverse: reverse * 410e6 });
  });

  it("A: costs two crossings of the interconnect per round trip", () => {
    expect(impactOf({}, "north-south").impact.roundTripDeltaUs).toEqual({ known: true, value: 2 * dciUs });
  });

  it("C: does not cross the interconnect for a client near dc2", () => {
    const fabric = twoSites({ filters: isolated, hostRoutes: { ingress: [{ site: "dc1" }, { site: "dc2" }] } });
    const links = fabric.links.map((link) =>
      link.a.device === "ext1" ? { ...link, latencyUs: link.a.port === "dc2" ? 1000 : 20_000 } : link,
    );
    const index = indexFabric({ ...fabric, links });
    const flow = index.flow("north-south");
    const path = flow === undefined ? undefined : flowPath(index, flow, new Map([["web", "h3"]]));
    expect(path === undefined ? "" : summary(index, path)).toBe("in 0@dc2 out 0@dc2");
  });

  it("F: returns to the firewall of dc1 for an existing session if the firewalls share sessions", () => {
    const { index, impact } = impactOf({ filters: isolated, hostRoutes: injectedRoutes, syncsState: "yes" }, "pinned");
    expect(summary(index, impact.before)).toBe("in 0@dc1 out 0@dc1");
    expect(summary(index, impact.after)).toBe("in 2@dc2 out 1@dc1");
    expect(impact.stateLost).toBeUndefined();
    const { forward } = impact.after;
    expect(forward.kind === "known" ? forward.waypoints.map(({ device }) => device) : forward).toEqual([
      "ext1",
      "b",
      "fw2",
      "b",
      "a",
      "fw1",
      "a",
      "h3",
    ]);
  });

  it("F: is dropped for an existing session if the firewalls do not share sessions", () => {
    const { index, impact } = impactOf({ filters: isolated, hostRoutes: injectedRoutes }, "pinned");
    expect(summary(index, impact.before)).toBe("in 0@dc1 out 0@dc1");
    expect(impact.stateLost).toEqual({
      kind: "state-lost",
      service: "wall2",
      message: "wall2 drops the packets: the session began with wall1, and sessions are not shared",
    });
    expect(impact.after.forward.kind).toBe("broken");
    expect(impact.after.reverse.kind).toBe("broken");
    expect(impact.roundTripDeltaUs.known).toBe(false);
  });

  it("F: is unknown for an existing session if it is unknown whether the firewalls share sessions", () => {
    const { impact } = impactOf({ filters: isolated, hostRoutes: injectedRoutes, syncsState: "unknown" }, "pinned");
    expect(impact.after.forward).toEqual({
      kind: "unknown",
      why: "it is unknown whether wall2 shares its sessions with wall1",
    });
    expect(impact.stateLost).toBeUndefined();
  });

  it("G: crosses the interconnect in both directions if the only firewall is in dc1", () => {
    const { index, impact } = impactOf({ filters: isolated }, "walled");
    expect(summary(index, impact.before)).toBe("in 0@dc1 out 0@dc1");
    expect(summary(index, impact.after)).toBe("in 1@dc1 out 1@dc1");
  });

  it("passes the firewall of the site that it enters for a new session", () => {
    const index = indexFabric(twoSites({ filters: isolated, hostRoutes: injectedRoutes }));
    const pinned = index.flow("pinned");
    if (pinned === undefined) throw new Error("the fixture has a pinned flow");
    const path = flowPath(index, { ...pinned, name: "fresh", state: "new" }, new Map([["web", "h3"]]));
    expect(summary(index, path)).toBe("in 0@dc2 out 0@dc2");
    expect(path.isAsymmetric).toBe("no");
  });

  it("is dropped on the return path of a new session if the directions pass firewalls that do not share sessions", () => {
    const index = indexFabric(twoSites({ filters: isolated }));
    const pinned = index.flow("pinned");
    if (pinned === undefined) throw new Error("the fixture has a pinned flow");
    const path = flowPath(index, { ...pinned, name: "fresh", state: "new" }, new Map([["web", "h3"]]));
    expect(path.forward.kind).toBe("known");
    expect(path.reverse).toMatchObject({ kind: "broken", why: { kind: "state-lost", service: "wall2" } });
  });
});
