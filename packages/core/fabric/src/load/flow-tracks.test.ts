import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { buildFabric } from "../fabric.fixture.ts";
import type { FabricSpec } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import type { Flow } from "../fabric.ts";
import { flowPath } from "../path/flow-path.ts";
import { equivalentFlow } from "./equivalent-flows.ts";
import { equivalentHost } from "./equivalent-hosts.ts";
import { directionAt } from "./flow-track.ts";
import type { FlowTrack, Track } from "./flow-track.ts";
import { sharedTracks, singleTracks } from "./flow-tracks.ts";
import { linkTable } from "./link-table.ts";
import { pathsOf } from "./paths.ts";

/** A leaf pair with three hosts, a single leaf with two hosts, a core router above them, and an external device. */
function specOf(settings: {
  readonly ports: Readonly<Record<string, string>>;
  readonly isBonded: boolean;
  readonly gateway: "hsrp" | "anycast" | "mlag";
  readonly hasService: boolean;
}): FabricSpec {
  const lag = (port: string, name: string): readonly [string, { lag: string }] => [port, { lag: name }];
  const bonds = ["h1", "h2", "h3"].flatMap((host) => [
    lag(`${host}/up0`, "bond0"),
    lag(`${host}/up1`, "bond0"),
    lag(`leaf1/${host}`, host),
    lag(`leaf2/${host}`, host),
  ]);
  const pair = [lag("leaf1/core", "core"), lag("leaf2/core", "core"), lag("core/l1", "pair"), lag("core/l2", "pair")];
  const interfaces = [
    { segment: "web", address: "10.1.10.2/24" },
    { segment: "db", address: "10.1.20.2/24" },
    { segment: "out", address: "10.1.99.2/24" },
  ];
  return {
    segments: {
      web: { vlan: 10, subnets: ["10.1.10.0/24"] },
      db: { vlan: 20, subnets: ["10.1.20.0/24"] },
      out: { vlan: 99, subnets: ["10.1.99.0/24"] },
    },
    devices: {
      leaf1: { mlag: "pair" },
      leaf2: { mlag: "pair" },
      core: { kind: "switch", interfaces },
      ext1: { kind: "external", interfaces: [{ segment: "out", address: "10.1.99.1/24" }] },
    },
    ports: {
      ...Object.fromEntries([...(settings.isBonded ? bonds : []), ...pair]),
      ...Object.fromEntries(
        Object.entries(settings.ports).map(([port, vlans]) => {
          const group = settings.isBonded ? bonds.find(([name]) => name === port)?.[1] : undefined;
          const list = vlans.replace("trunk ", "").split(",").map(Number);
          return [port, { vlans: { kind: "trunk", trunks: list }, ...group }];
        }),
      ),
    },
    links: [
      ...["h1", "h2", "h3"].flatMap((host) => [`${host}/up0 leaf1/${host}`, `${host}/up1 leaf2/${host}`]),
      ...["h4", "h5"].map((host) => `${host}/up0 leaf3/${host}`),
      "leaf1/peer leaf2/peer",
      "leaf1/core core/l1",
      "leaf2/core core/l2",
      "leaf3/core core/l3",
      "core/out ext1/in",
    ],
    gateways: {
      web: { segment: "web", kind: settings.gateway, address: "10.1.10.1", members: ["core"] },
      db: { segment: "db", kind: settings.gateway, address: "10.1.20.1", members: ["core"] },
    },
    services: settings.hasService
      ? { lb: { kind: "load-balancer", device: "h4", isStateful: "yes" } }
      : { fw: { kind: "firewall", device: "core", isStateful: "yes" } },
    endpoints: Object.fromEntries([
      ...["h1", "h2", "h3", "h4", "h5"].flatMap((host, place) => [
        [`w${place}`, `${host} web 10.1.10.${10 + place}`],
        [`d${place}`, `${host} db 10.1.20.${10 + place}`],
        [`v${place}`, `${host} web 10.1.10.${20 + place}`],
      ]),
      ["client", "ext1 out 10.1.99.9"],
    ]),
  };
}

const names = ["client", ...["w", "d", "v"].flatMap((tier) => [0, 1, 2, 3, 4].map((place) => `${tier}${place}`))];
const everyFlow: readonly Flow[] = names.flatMap((from) =>
  names.flatMap((to): readonly Flow[] => [
    { name: `${from} ${to}`, from, to, rateBps: 1e6 },
    { name: `${from} ${to} by`, from, to, rateBps: 1e6, via: ["fw"], state: "pinned" },
  ]),
);

const hostPorts = ["h1", "h2", "h3"].flatMap((host) => [
  `${host}/up0`,
  `${host}/up1`,
  `leaf1/${host}`,
  `leaf2/${host}`,
]);
const settingsAny = fc.record({
  ports: fc.dictionary(
    fc.constantFrom(...hostPorts, "h4/up0", "leaf3/h5"),
    fc.constantFrom("trunk 10", "trunk 20", "trunk 10,20"),
    {
      maxKeys: 3,
      noNullPrototype: true,
    },
  ),
  isBonded: fc.boolean(),
  gateway: fc.constantFrom("hsrp", "anycast", "mlag"),
  hasService: fc.boolean(),
});

describe("sharedTracks", () => {
  it("returns the same tracks as a separate calculation for each flow", async () => {
    await fc.assert(
      fc.property(settingsAny, (settings) => {
        const index = indexFabric(buildFabric(specOf(settings)));
        const paths = pathsOf(index);
        const [shared, single] = [sharedTracks(index, paths, undefined), singleTracks(index, paths, undefined)];
        const different = everyFlow.filter((flow) => loadsText(shared(flow)) !== loadsText(single(flow)));
        expect(different).toEqual([]);
      }),
      { numRuns: 15 },
    );
  });

  it("uses the placement of endpoints that are on another host", () => {
    const index = indexFabric(buildFabric(specOf({ ports: {}, isBonded: true, gateway: "hsrp", hasService: false })));
    const placement = new Map([["w0", "h5"]]);
    const paths = pathsOf(index);
    const [shared, single] = [sharedTracks(index, paths, placement), singleTracks(index, paths, placement)];
    expect(everyFlow.filter((flow) => loadsText(shared(flow)) !== loadsText(single(flow)))).toEqual([]);
  });
});

describe("flows that share tracks", () => {
  it("all have the same kind of path, or the same reason for a broken path", async () => {
    await fc.assert(
      fc.property(settingsAny, (settings) => {
        const index = indexFabric(buildFabric(specOf(settings)));
        const fates = new Map<string | number, string>();
        const different = everyFlow.filter((flow) => {
          const key = equivalentFlow(index, flow)?.key;
          const { forward, reverse } = flowPath(index, flow);
          const fate = [forward, reverse].map((path) => (path.kind === "broken" ? path.why.kind : path.kind)).join(" ");
          if (key === undefined) return false;
          const first = fates.get(key) ?? fate;
          fates.set(key, first);
          return first !== fate;
        });
        expect(different).toEqual([]);
      }),
      { numRuns: 8 },
    );
  });
});

describe("hosts in the same group of equivalentHost", () => {
  const group = (settings: Parameters<typeof specOf>[0], host: string): number | undefined =>
    equivalentHost(indexFabric(buildFabric(specOf(settings))), host)?.group;
  const plain = { ports: {}, isBonded: true, gateway: "hsrp", hasService: false } as const;

  it("are connected to the same switches in the same way, regardless of the names of their aggregation groups", () => {
    const index = indexFabric(buildFabric(specOf(plain)));
    const groups = ["h1", "h2", "h3", "h4", "h5"].map((host) => equivalentHost(index, host)?.group);
    expect(new Set(groups.slice(0, 3)).size).toBe(1);
    expect(groups[3]).toBe(groups[4]);
    expect(groups[0]).not.toBe(groups[3]);
    const { directions } = linkTable(index);
    const own = [...(equivalentHost(index, "h2")?.own ?? [])].map(
      (at) => `${directions[at]?.from}>${directions[at]?.to}`,
    );
    expect(own).toEqual(["h2>leaf1", "leaf1>h2", "h2>leaf2", "leaf2>h2"]);
  });

  it("carry the same VLANs and run no service", () => {
    const odd = { ...plain, ports: { "leaf1/h2": "trunk 10" } };
    expect(group(odd, "h2")).not.toBe(group(odd, "h1"));
    expect(group(odd, "h3")).toBe(group(odd, "h1"));
    expect(group({ ...plain, hasService: true }, "h4")).not.toBe(group({ ...plain, hasService: true }, "h5"));
    expect(equivalentHost(indexFabric(buildFabric(specOf(plain))), "h9")).toBeUndefined();
  });
});

const loadsText = ({ forward, reverse }: FlowTrack): string => JSON.stringify([loadsOf(forward), loadsOf(reverse)]);

/** Adds up the shares of each link direction, and sorts them by direction. */
function loadsOf(track: Track): unknown {
  const sums = new Map<number, number>();
  for (const [place, share] of track.shares.entries()) {
    const at = directionAt(track, place);
    sums.set(at, (sums.get(at) ?? 0) + share);
  }
  return [[...sums].toSorted(([left], [right]) => left - right), track.isUnsure, track.lost];
}

it("a flow within one host loads the links once its receiver has moved away", () => {
  const index = indexFabric(buildFabric(specOf({ ports: {}, isBonded: true, gateway: "hsrp", hasService: false })));
  // The first flow makes w0 the representative of the VMs on its host.
  sharedTracks(index, pathsOf(index), undefined)({ name: "first", from: "w0", to: "d0", rateBps: 1e6 });
  const [shared, single] = [sharedTracks, singleTracks].map((tracks) => {
    const { forward } = tracks(
      index,
      pathsOf(index),
      new Map([["w0", "h4"]]),
    )({ name: "local", from: "v0", to: "w0", rateBps: 1e6 });
    return [...forward.shares.keys()].map((place) => directionAt(forward, place));
  });
  expect(single).not.toEqual([]);
  expect(shared).toEqual(single);
});
