/** Results must not depend on the order of the document or on earlier calls. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { indexFabric } from "../fabric-index.ts";
import type { Fabric, LinkFilters, Tri } from "../fabric.ts";
import { gatewayBarriers } from "../gateway/barriers.ts";
import { electGateway } from "../gateway/election.ts";
import { flowImpact } from "./flow-impact.ts";
import type { Design } from "./two-sites.fixture.ts";
import { twoSites } from "./two-sites.fixture.ts";
import type { PlannedMove, Path } from "../traffic-path.ts";

const tri = fc.constantFrom<Tri>("yes", "no", "unknown");
const filters = fc.record<LinkFilters>({ hello: tri, virtualMac: tri, gatewayArp: tri });
const design: fc.Arbitrary<Design> = fc.record(
  {
    kind: fc.constantFrom("hsrp", "vrrp", "glbp", "anycast", "mlag", "central", "proxy"),
    filters,
    hostRoutes: fc.record({
      mode: fc.constantFrom("prefix", "lisp-extended", "lisp-across", "route-injection", "vmto"),
      ingress: fc.subarray([{ site: "dc1" }, { site: "dc2", metric: 10 }]),
    }),
    syncsState: tri,
  },
  { requiredKeys: [] },
);
const moves: fc.Arbitrary<readonly PlannedMove[]> = fc
  .record({
    web: fc.constantFrom("h1", "h2", "h3", "h4"),
    db: fc.constantFrom("h1", "h2", "h3", "h4"),
  })
  .map(({ web, db }) => [
    { endpoint: "web", target: web },
    { endpoint: "db", target: db },
  ]);

/** Changes the order of all lists whose order has no meaning. */
function shuffled(fabric: Fabric, turn: number): Fabric {
  const mixed = <Thing>(things: readonly Thing[]): readonly Thing[] => {
    const start = things.length === 0 ? 0 : turn % things.length;
    const turned = [...things.slice(start), ...things.slice(0, start)];
    return turn % 2 === 0 ? turned : turned.toReversed();
  };
  return {
    sites: mixed(fabric.sites),
    segments: mixed(fabric.segments),
    devices: mixed(fabric.devices).map((device) => ({
      ...device,
      ports: mixed(device.ports),
      interfaces: mixed(device.interfaces ?? []),
    })),
    // The ends of a link can be swapped because its values are the same in both directions.
    links: mixed(fabric.links).map((link) => (turn % 3 === 0 ? { ...link, a: link.b, b: link.a } : link)),
    gateways: mixed(fabric.gateways).map((gateway) => ({ ...gateway, members: mixed(gateway.members) })),
    hostRoutes: mixed(fabric.hostRoutes),
    services: mixed(fabric.services),
    endpoints: mixed(fabric.endpoints),
    flows: mixed(fabric.flows),
    clusters: mixed(fabric.clusters),
  };
}

function answers(fabric: Fabric, planned: readonly PlannedMove[]): unknown {
  const index = indexFabric(fabric);
  const impacts = fabric.flows.map((flow) => flowImpact(index, flow, planned));
  return {
    elections: index.fabric.gateways
      .map(({ name }) => name)
      .toSorted()
      .map((name) => {
        const gateway = index.gateway(name);
        return gateway && electGateway(index, gateway);
      }),
    barriers: fabric.gateways.map((gateway) => gatewayBarriers(index, gateway)).toSorted(byJson),
    impacts: impacts.toSorted((left, right) => (left.flow < right.flow ? -1 : 1)),
  };
}

const byJson = (left: unknown, right: unknown): number => (JSON.stringify(left) < JSON.stringify(right) ? -1 : 1);

describe("elections, paths and impacts", () => {
  it("do not depend on the order of the document", async () => {
    await fc.assert(
      fc.property(design, moves, fc.nat(1000), (settings, planned, turn) => {
        const fabric = twoSites(settings);
        const same = shuffled(fabric, turn);
        // Barriers list their ends in the order of the link, so they are only compared if links are not swapped.
        const compared =
          turn % 3 === 0 ? (value: unknown) => (value as { impacts: unknown }).impacts : (value: unknown) => value;
        expect(compared(answers(same, planned))).toEqual(compared(answers(fabric, planned)));
      }),
      { numRuns: 40 },
    );
  });

  it("do not depend on earlier calls", async () => {
    await fc.assert(
      fc.property(design, moves, moves, (settings, first, second) => {
        const fabric = twoSites(settings);
        const used = indexFabric(fabric);
        for (const flow of fabric.flows.toReversed()) flowImpact(used, flow, first);
        const fresh = indexFabric(fabric);
        for (const flow of fabric.flows)
          expect(flowImpact(used, flow, second)).toEqual(flowImpact(fresh, flow, second));
      }),
      { numRuns: 30 },
    );
  });

  it("contain connected paths, whose probabilities add up to 1", async () => {
    await fc.assert(
      fc.property(design, moves, (settings, planned) => {
        const index = indexFabric(twoSites(settings));
        const paths = index.fabric.flows
          .map((flow) => flowImpact(index, flow, planned))
          .flatMap(({ before, after }) => [before.forward, before.reverse, after.forward, after.reverse]);
        expect(paths.flatMap(flawsOf)).toEqual([]);
      }),
      { numRuns: 40 },
    );
  });
});

/** Each leg must start at a waypoint, where the previous leg ended. Paths of this fixture never split over links. */
function flawsOf(path: Path): readonly string[] {
  if (path.kind === "unknown") return [];
  if (path.kind === "open") {
    const sum = path.paths.reduce((total, { probability }) => total + probability, 0);
    const flaws = Math.abs(sum - 1) < 1e-9 ? [] : [`probabilities add up to ${sum}`];
    return [...flaws, ...path.paths.flatMap((branch) => flawsOf(branch.path))];
  }
  const passed = new Set(path.waypoints.map(({ device }) => device));
  const start = path.waypoints[0]?.device;
  const [end, last] = [path.legs.at(-1)?.to ?? start, path.waypoints.at(-1)?.device];
  return [
    ...path.legs.filter(({ from }) => !passed.has(from)).map(({ from }) => `${from} is no waypoint`),
    ...path.legs.flatMap(({ crossings }) =>
      crossings.filter(({ share }) => share !== 1).map(({ link }) => `${link} is split`),
    ),
    ...(path.kind === "known" && end !== last ? [`it ends at ${end}, not at ${last}`] : []),
    ...gapsOf(path.legs, start),
  ];
}

function gapsOf(legs: Extract<Path, { kind: "known" }>["legs"], start: string | undefined): readonly string[] {
  const gaps: string[] = [];
  let position = start;
  for (const leg of legs) {
    if (leg.from !== position) gaps.push(`${leg.from} follows ${position}`);
    let inLeg = leg.from;
    for (const crossing of leg.crossings) {
      if (crossing.from !== inLeg) gaps.push(`${crossing.link} does not follow ${inLeg}`);
      inLeg = crossing.to;
    }
    if (inLeg !== leg.to) gaps.push(`the leg to ${leg.to} ends at ${inLeg}`);
    position = leg.to;
  }
  return gaps;
}
