/** Counts how often traffic between two stretched subnets crosses the interconnect. */
import { describe, expect, it } from "vitest";
import { buildFabric } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import { flowImpact } from "./flow-impact.ts";
import { flowPath } from "./flow-path.ts";
import { dciUs, isolated, twoSites } from "./two-sites.fixture.ts";
import type { FlowPath, Path } from "../traffic-path.ts";

function between(design: Parameters<typeof twoSites>[0], web: string, db: string): FlowPath {
  const index = indexFabric(twoSites(design));
  const flow = index.flow("east-west");
  if (flow === undefined) throw new Error("the fixture has an east-west flow");
  return flowPath(
    index,
    flow,
    new Map([
      ["web", web],
      ["db", db],
    ]),
  );
}

const via = (flowPath: Path): string =>
  flowPath.kind === "known"
    ? flowPath.waypoints
        .slice(1, -1)
        .map(({ device }) => device)
        .join(" ")
    : flowPath.kind;

describe("traffic between VMs in two stretched subnets", () => {
  it.each([
    ["does not cross the interconnect with both VMs in dc1", "h1", "h2", 0, 0],
    ["crosses the interconnect once with the second VM in dc2", "h1", "h4", 1, 1],
    ["crosses the interconnect once with the first VM in dc2", "h3", "h2", 1, 1],
    ["crosses the interconnect twice with both VMs in dc2", "h3", "h4", 2, 2],
  ])("with one active gateway in dc1: %s", (_, web, db, forward, reverse) => {
    const path = between({}, web, db);
    expect(path.siteCrossings).toEqual({ forward, reverse });
    expect([via(path.forward), via(path.reverse)]).toEqual(["a", "a"]);
    expect(path.isAsymmetric).toBe("no");
  });

  it.each([
    ["does not cross the interconnect with both VMs in dc1", "h1", "h2", 0, 0, "a", "a", "no"],
    ["is asymmetric with the second VM in dc2", "h1", "h4", 1, 1, "a", "b", "yes"],
    ["is asymmetric with the first VM in dc2", "h3", "h2", 1, 1, "b", "a", "yes"],
    ["does not cross the interconnect with both VMs in dc2", "h3", "h4", 0, 0, "b", "b", "no"],
  ])("with a gateway in each site: %s", (_, web, db, forward, reverse, gateway, gatewayBack, isAsymmetric) => {
    for (const design of [{ filters: isolated }, { kind: "anycast" }, { kind: "proxy" }] as const) {
      const path = between(design, web, db);
      expect(path.siteCrossings).toEqual({ forward, reverse });
      expect([via(path.forward), via(path.reverse)]).toEqual([gateway, gatewayBack]);
      expect(path.isAsymmetric).toBe(isAsymmetric);
    }
  });

  it("gets the latency and load of two crossings if both VMs move to dc2 and the gateway stays in dc1", () => {
    const index = indexFabric(twoSites());
    const flow = index.flow("east-west");
    if (flow === undefined) throw new Error("the fixture has an east-west flow");
    const moves = [
      { endpoint: "web", target: "h3" },
      { endpoint: "db", target: "h4" },
    ];
    const impact = flowImpact(index, flow, moves);
    const [before, after] = [impact.before.forward, impact.after.forward];
    if (before.kind !== "known" || after.kind !== "known" || !before.latencyUs.known || !after.latencyUs.known)
      throw new Error("the paths must be known");
    // Each direction of the flow crosses the interconnect twice, with 4.1 ms and 410 Mbit/s per crossing.
    expect(after.latencyUs.value - before.latencyUs.value).toBe(2 * dciUs);
    expect(impact.interconnectDeltaBps).toEqual({ forward: 820e6, reverse: 820e6 });
    const over = after.legs.flatMap(({ crossings }) => crossings).filter(({ isBetweenSites }) => isBetweenSites);
    expect(over.map(({ from, to, share }) => `${from}>${to} ${share}`)).toEqual(["b>a 1", "a>b 1"]);
    // The return traffic takes the same path, so the round trip takes 16.4 ms longer.
    expect(impact.roundTripDeltaUs).toEqual({ known: true, value: 4 * dciUs });
  });
});

describe("traffic between VMs in one data centre", () => {
  /** Two layer-3 switches with hosts. All links carry both VLANs. */
  const pair = (kind: "vrrp" | "mlag" | "anycast", mlag?: string) =>
    indexFabric(
      buildFabric({
        segments: {
          web: { vlan: 10, subnets: ["10.1.10.0/24"] },
          db: { vlan: 20, subnets: ["10.1.20.0/24"] },
        },
        devices: mlag === undefined ? {} : { s1: { mlag }, s2: { mlag } },
        links: [
          ["s1/isl s2/isl", { kind: mlag === undefined ? "wire" : "peer-link" }],
          "h1/up s1/p1",
          "h2/up s2/p1",
          "h3/up s2/p2",
          "h4/up1 s1/p4",
          "h4/up2 s2/p4",
        ],
        ports:
          mlag === undefined
            ? {}
            : {
                "h4/up1": { lag: "bond" },
                "h4/up2": { lag: "bond" },
                "s1/p4": { lag: "po4" },
                "s2/p4": { lag: "po4" },
              },
        gateways: Object.fromEntries(
          (
            [
              ["web", 10],
              ["db", 20],
            ] as const
          ).map(([segment, group]) => [
            `gw-${segment}`,
            {
              segment,
              kind,
              group,
              address: `10.1.${group}.1`,
              members: [
                { device: "s1", priority: 110 },
                { device: "s2", priority: 100 },
              ],
            },
          ]),
        ),
        endpoints: {
          web2: "h2 web 10.1.10.52",
          db3: "h3 db 10.1.20.53",
          db1: "h1 db 10.1.20.51",
          web4: "h4 web 10.1.10.54",
        },
        flows: { wrong: "web2 db3 10", mixed: "web2 db1 10", bonded: "web4 db3 10" },
      }),
    );

  function overInterSwitch(index: ReturnType<typeof pair>, name: string): readonly number[] {
    const flow = index.flow(name);
    if (flow === undefined) throw new Error(`no flow ${name}`);
    const path = flowPath(index, flow);
    return [path.forward, path.reverse].map((flowPath) =>
      flowPath.kind === "known"
        ? flowPath.legs
            .flatMap(({ crossings }) => crossings)
            .filter(({ link }) => link === "s1/isl--s2/isl")
            .reduce((sum, { share }) => sum + share, 0)
        : Number.NaN,
    );
  }

  it("crosses the link between the switches twice if both VMs are behind the standby router", () => {
    expect(overInterSwitch(pair("vrrp"), "wrong")).toEqual([2, 2]);
  });

  it("crosses the link between the switches once if one VM is behind the standby router", () => {
    expect(overInterSwitch(pair("vrrp"), "mixed")).toEqual([1, 1]);
  });

  it("does not cross the link between the switches if both switches are gateways", () => {
    expect(overInterSwitch(pair("mlag", "pair"), "wrong")).toEqual([0, 0]);
    expect(overInterSwitch(pair("anycast"), "wrong")).toEqual([0, 0]);
  });

  it("is split between the switches of an MLAG pair for a host with uplinks to both, and each switch routes its part", () => {
    const index = pair("mlag", "pair");
    const flow = index.flow("bonded");
    if (flow === undefined) throw new Error("no flow bonded");
    const { forward } = flowPath(index, flow);
    if (forward.kind !== "known") throw new Error("the path must be known");
    expect(forward.waypoints).toEqual([
      { device: "h4", role: "endpoint", name: "web4" },
      { device: "s1", role: "gateway", name: "gw-web", probability: 0.5 },
      { device: "s2", role: "gateway", name: "gw-web", probability: 0.5 },
      { device: "h3", role: "endpoint", name: "db3" },
    ]);
    // Only the half that s1 receives crosses to s2.
    expect(overInterSwitch(index, "bonded")[0]).toBe(0.5);
  });
});
