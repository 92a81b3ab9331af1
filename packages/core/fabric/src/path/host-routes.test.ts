/** Paths with host routes after a migration, and how long a VM is unreachable until the network has found it. */
import { describe, expect, it } from "vitest";
import { buildFabric } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import type { Device, Fabric, HostRoutePolicy, Interconnect } from "../fabric.ts";
import { flowImpact } from "./flow-impact.ts";
import { flowPathIn } from "./flow-path.ts";
import { isolated, twoSites } from "./two-sites.fixture.ts";
import type { FlowImpact, Path } from "../traffic-path.ts";

const devices = (path: Path): string =>
  path.kind === "known" || path.kind === "broken" ? path.waypoints.map(({ device }) => device).join(" ") : path.kind;

const injectedRoutes = { mode: "route-injection", ingress: [{ site: "dc1" }], convergeMs: 800 } as const;

function impactOf(fabric: Fabric, flow: string, target = "h3"): FlowImpact {
  const index = indexFabric(fabric);
  const found = index.flow(flow);
  if (found === undefined) throw new Error(`no flow ${flow}`);
  return flowImpact(index, found, [{ endpoint: "web", target }]);
}

const changed = (fabric: Fabric, name: string, parts: Partial<Device>): Fabric => ({
  ...fabric,
  devices: fabric.devices.map((device) => (device.name === name ? { ...device, ...parts } : device)),
});

const overDci = (fabric: Fabric, dci: Interconnect): Fabric => ({
  ...fabric,
  links: fabric.links.map((link) => (link.kind === "dci" ? { ...link, dci } : link)),
});

describe("host routes", () => {
  it("are not used by a router in the VM's segment, which bridges to the other site", () => {
    const fabric = twoSites({ filters: isolated, hostRoutes: injectedRoutes });
    const { before, after } = impactOf(fabric, "east-west");
    expect(devices(before.reverse)).toBe("h2 a h1");
    // The database's gateway in dc1 is also in the web segment, which extends to dc2.
    expect(devices(after.reverse)).toBe("h2 a h3");
    expect(after.siteCrossings).toEqual({ forward: 1, reverse: 1 });
  });

  it("are not necessary without a transit segment, because the stretched subnet leads to the VM", () => {
    const fabric = twoSites({ filters: isolated, hostRoutes: injectedRoutes });
    const segments = fabric.segments.map((segment) => (segment.name === "core" ? { ...segment, sites: [] } : segment));
    expect(devices(impactOf({ ...fabric, segments }, "east-west").after.reverse)).toBe("h2 a h3");
  });

  it("are replaced by the prefix route if the site has no router in the segment", () => {
    const fabric = twoSites({ filters: isolated, hostRoutes: injectedRoutes });
    const gateways = fabric.gateways.map((gateway) => ({
      ...gateway,
      members: gateway.members.filter(({ device }) => device === "a"),
    }));
    expect(devices(impactOf({ ...fabric, gateways }, "north-south").after.forward)).toBe("ext1 a h3");
  });

  it("cause a detour, not an outage, while they are outdated in a stretched segment", () => {
    const fabric = twoSites({ filters: isolated, hostRoutes: injectedRoutes });
    const index = indexFabric(fabric);
    const flow = index.flow("north-south");
    if (flow === undefined) throw new Error("no flow");
    const placement = new Map([["web", "h3"]]);
    const late = flowPathIn(index, flow, { placement, routedPlacement: new Map() });
    expect(devices(late.forward)).toBe("ext1 a h3");
    expect(late.siteCrossings.forward).toBe(1);
    expect(impactOf(fabric, "north-south").blackHole).toEqual({ kind: "none" });
  });

  it("for a whole prefix lead to the site with the lowest metric, not to the nearest one", () => {
    const ingress: HostRoutePolicy["ingress"] = [
      { site: "dc1", metric: 20 },
      { site: "dc2", metric: 10 },
    ];
    const { before } = impactOf(twoSites({ hostRoutes: { ingress } }), "north-south");
    expect(devices(before.forward)).toBe("ext1 b h1");
  });
});

describe("LISP across subnets", () => {
  /** The web subnet exists only in dc1. In dc2, a migrated VM gets the segment with the same network label. */
  const across = (convergeMs?: number): Fabric => {
    const fabric = twoSites();
    const policy: HostRoutePolicy = {
      segment: "web",
      mode: "lisp-across",
      ingress: [{ site: "dc1" }],
      convergeMs,
    };
    const labelled = (vlan: number): Partial<Device> => ({ networks: [{ name: "servers", vlan }] });
    const local = fabric.gateways.find(({ name }) => name === "gw-web");
    if (local === undefined) throw new Error("the fixture has a gateway");
    const [a, b] = local.members;
    if (a === undefined || b === undefined) throw new Error("the gateway has two members");
    const moved = {
      ...fabric,
      segments: [
        ...fabric.segments.map((segment) => (segment.name === "web" ? { ...segment, sites: ["dc1"] } : segment)),
        { name: "web2", vlan: 30, subnets: ["10.1.30.0/24"], sites: ["dc2"] },
      ],
      gateways: [
        ...fabric.gateways.filter(({ name }) => name !== "gw-web"),
        { ...local, kind: "static" as const, members: [a] },
        { ...local, name: "gw-web2", segment: "web2", kind: "static" as const, address: "10.1.30.1", members: [b] },
      ],
      hostRoutes: [policy],
      endpoints: fabric.endpoints.map((endpoint) => ({
        ...endpoint,
        nics: endpoint.nics.map((nic) => ({ ...nic, network: "servers" })),
      })),
    };
    return changed(changed(moved, "h1", labelled(10)), "h3", labelled(30));
  };

  it("delivers packets in the segment of the new site, whose gateway answers for the VM's address", () => {
    const { before, after } = impactOf(across(), "north-south");
    expect(devices(before.forward)).toBe("ext1 a h1");
    expect([devices(after.forward), devices(after.reverse)]).toEqual(["ext1 b h3", "h3 b ext1"]);
    expect(after.forward.kind === "known" ? after.forward.legs.map(({ segment }) => segment) : []).toEqual([
      "out2",
      "web2",
    ]);
  });

  it("loses packets until the routes lead to the new site", () => {
    expect(impactOf(across(1500), "north-south").blackHole).toEqual({
      kind: "until",
      ms: 1500,
      why: "host routes for web lead to its old site until the network has learned the address in the new one",
    });
    expect(impactOf(across(), "north-south").blackHole).toMatchObject({ ms: undefined });
  });

  it("routes between two VMs of a subnet that are in different segments after the migration", () => {
    const fabric = across();
    const peer = {
      name: "peer",
      kind: "vm",
      device: "h2",
      nics: [{ segment: "web", addresses: ["10.1.10.51"] }],
    } as const;
    const flows = [{ name: "within", from: "peer", to: "web", rateBps: 1 }];
    const { before, after } = impactOf({ ...fabric, endpoints: [...fabric.endpoints, peer], flows }, "within");
    expect(devices(before.forward)).toBe("h2 h1");
    expect(devices(after.forward)).toBe("h2 a b h3");
  });
});

describe("LISP with a subnet in two sites without a common VLAN", () => {
  const hostRoutes = [{ segment: "web", mode: "lisp-across", ingress: [{ site: "dc1" }, { site: "dc2" }] }] as const;
  const fabric = (policies: readonly HostRoutePolicy[] = hostRoutes): Fabric =>
    buildFabric({
      segments: { web: { vlan: 10, subnets: ["10.1.10.0/24"] }, up1: 201, up2: 202, between: 203, out: 200 },
      devices: {
        h1: { site: "dc1" },
        l1: {
          site: "dc1",
          interfaces: [
            { segment: "up1", address: "10.2.1.2/24" },
            { segment: "between", address: "10.2.3.1/24" },
          ],
        },
        h2: { site: "dc2" },
        l2: {
          site: "dc2",
          interfaces: [
            { segment: "up2", address: "10.2.2.2/24" },
            { segment: "between", address: "10.2.3.2/24" },
          ],
        },
        r1: {
          interfaces: [
            { segment: "up1", address: "10.2.1.1/24" },
            { segment: "up2", address: "10.2.2.1/24" },
            { segment: "out", address: "10.2.0.1/24" },
          ],
        },
      },
      ports: Object.fromEntries(
        Object.entries({
          "l1/r": 201,
          "r1/l1": 201,
          "l2/r": 202,
          "r1/l2": 202,
          "l1/l2": 203,
          "l2/l1": 203,
          "l1/h": 10,
          "h1/up": 10,
          "h2/up": 10,
          "ext1/in": 200,
          "l2/h": 10,
          "r1/out": 200,
        }).map(([end, vlan]) => [end, `access ${vlan}`]),
      ),
      links: ["h1/up l1/h", "h2/up l2/h", "l1/r r1/l1", "l2/r r1/l2", "l1/l2 l2/l1", "r1/out ext1/in"],
      gateways: { gw: { segment: "web", kind: "anycast", address: "10.1.10.1", members: ["l1", "l2"] } },
      hostRoutes: policies,
      endpoints: { web: "h1 web 10.1.10.5", peer: "h1 web 10.1.10.6", client: "ext1 out 10.2.0.9" },
      flows: { outside: "client web 1", within: "peer web 1" },
    });
  const moved = (flow: string, target: string, policies?: readonly HostRoutePolicy[]): FlowImpact =>
    impactOf(fabric(policies), flow, target);

  it("leads external clients to the site of the VM", () => {
    const { before, after } = moved("outside", "h2");
    expect([devices(before.forward), devices(before.reverse)]).toEqual(["ext1 r1 l1 h1", "h1 l1 r1 ext1"]);
    expect([devices(after.forward), devices(after.reverse)]).toEqual(["ext1 r1 l2 h2", "h2 l2 r1 ext1"]);
    expect(after.siteCrossings).toEqual({ forward: 0, reverse: 0 });
  });

  it("routes between VMs in different sites, and bridges between VMs in one site", () => {
    const { before, after } = moved("within", "h2");
    expect(devices(before.forward)).toBe("h1 h1");
    expect([devices(after.forward), devices(after.reverse)]).toEqual(["h1 l1 l2 h2", "h2 l2 l1 h1"]);
  });

  it("is necessary to connect VMs in different sites", () => {
    const [{ ingress, segment }] = hostRoutes;
    expect(moved("within", "h2", [{ segment, ingress, mode: "prefix" }]).after.forward.kind).toBe("broken");
  });
});

describe("a target that does not announce migrated VMs", () => {
  const silent = (announces: "no" | "unknown" | "yes"): Fabric => changed(twoSites(), "h3", { announces });

  it("makes a VM unreachable until switches forget the old port, if unknown unicast is flooded", () => {
    expect(impactOf(silent("no"), "north-south").blackHole).toEqual({
      kind: "until",
      ms: 300_000,
      why: "h3 does not send reverse ARP for web: web is unreachable until it sends a packet or the switches forget its old port",
    });
    expect(impactOf(silent("yes"), "north-south").blackHole).toEqual({ kind: "none" });
    expect(impactOf(twoSites(), "north-south").blackHole).toEqual({ kind: "none" });
  });

  it("makes a VM unreachable until the VM sends a packet, if the interconnect does not flood unknown unicast", () => {
    const hole = {
      kind: "until",
      why: "h3 does not send reverse ARP for web, and a/dci--b/dci does not flood unknown unicast: web is unreachable until it sends a packet",
    };
    expect(impactOf(overDci(silent("no"), { technology: "otv" }), "north-south").blackHole).toEqual(hole);
    const vpls = { technology: "vpls", floodsUnknownUnicast: "no" } as const;
    expect(impactOf(overDci(silent("no"), vpls), "north-south").blackHole).toEqual(hole);
    const flooding = { technology: "otv", floodsUnknownUnicast: "yes" } as const;
    expect(impactOf(overDci(silent("no"), flooding), "north-south").blackHole).toMatchObject({ ms: 300_000 });
  });

  it("has the same effect within a site, regardless of the interconnect", () => {
    const fabric = changed(overDci(twoSites(), { technology: "otv" }), "h2", { announces: "no" });
    expect(impactOf(fabric, "north-south", "h2").blackHole).toMatchObject({ ms: 300_000 });
  });

  it("is assumed if it is unknown whether the target sends announcements", () => {
    expect(impactOf(silent("unknown"), "north-south").blackHole).toMatchObject({
      kind: "until",
      why: "it is unknown whether h3 sends reverse ARP for web: web is unreachable until it sends a packet or the switches forget its old port",
    });
  });

  it("also affects replies to a VM, but not a VM that stays on its host", () => {
    const fabric = silent("no");
    expect(impactOf(fabric, "east-west").blackHole.kind).toBe("until");
    expect(impactOf(fabric, "east-west", "h1").blackHole).toEqual({ kind: "none" });
  });
});

describe("an unknown value", () => {
  it("makes only results unknown that depend on it", () => {
    const fabric = twoSites();
    const links = fabric.links.map((link) => {
      const { latencyUs: _, ...rest } = link;
      return link.kind === "dci" ? rest : link;
    });
    const impact = impactOf({ ...fabric, links }, "north-south");
    expect(impact.roundTripDeltaUs).toEqual({ known: false, why: "the latency of a/dci--b/dci is unknown" });
    expect(impact.interconnectDeltaBps).toEqual({ forward: 410e6, reverse: 410e6 });
  });

  it("is returned as the path of a flow with a missing endpoint", () => {
    const index = indexFabric(buildFabric({ flows: { f: "nobody nothing 1" } }));
    const [flow] = index.fabric.flows;
    if (flow === undefined) throw new Error("no flow");
    expect(flowImpact(index, flow, []).before.forward).toEqual({
      kind: "unknown",
      why: "the fabric has no endpoint nobody",
    });
  });
});
