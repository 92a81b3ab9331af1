/**
 * Checks on random fabrics that paths, reachability and topology of a segment agree. The fabrics have different modes
 * of spanning tree, aggregation groups, MLAG pairs, native VLANs, overlays and unread ports.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { FabricIndex } from "../fabric-index.ts";
import { indexFabric } from "../fabric-index.ts";
import type { Fabric, SpanningTree } from "../fabric.ts";
import type { FabricSpec } from "../fabric.fixture.ts";
import { buildFabric, portVlans } from "../fabric.fixture.ts";
import type { Crossing } from "../traffic-path.ts";
import { bridgedPath } from "./bridged-path.ts";
import { segmentReach } from "./segment-reach.ts";
import { segmentTopology } from "./segment-topology.ts";

/** Spines s1 and s2, leaves l1 to l3, and hosts: h1 on l1 and l2, h2 on l2, h3 on l3. l1 and l2 can be an MLAG pair. */
const links = [
  "l1/s1 s1/l1",
  "l2/s1 s1/l2",
  "l3/s1 s1/l3",
  "l1/s2 s2/l1",
  "l3/s2 s2/l3",
  "l3/s2b s2/l3b",
  "l1/peer l2/peer",
  "h1/up0 l1/h1",
  "h1/up1 l2/h1",
  "h2/up0 l2/h2",
  "h3/up0 l3/h3",
];
const switches = ["l1", "l2", "l3", "s1", "s2"];
const devices = [...switches, "h1", "h2", "h3"];
const ports = links.flatMap((link) => link.split(" "));

const setting = fc.oneof(
  { weight: 12, arbitrary: fc.constant("trunk 10,20") },
  { weight: 1, arbitrary: fc.constantFrom("trunk 20", "trunk 10,20 native 10", "trunk 10,20 native 20", "unknown") },
);
const mode = fc.constantFrom<SpanningTree["mode"] | undefined>(
  "rstp",
  "rstp",
  "rpvst",
  "rpvst",
  "mst",
  "off",
  undefined,
);

const fabrics = fc.record({
  settings: fc.array(setting, { minLength: ports.length, maxLength: ports.length }),
  modes: fc.oneof(
    mode.map((one) => switches.map(() => one)),
    fc.array(mode, { minLength: 5, maxLength: 5 }),
  ),
  macs: fc.array(fc.option(fc.nat(9)), { minLength: 5, maxLength: 5 }),
  isMlag: fc.boolean(),
  isGroup: fc.boolean(),
  hasOverlay: fc.boolean(),
  isUp: fc.array(
    fc.integer({ min: 0, max: 9 }).map((drawn) => drawn > 0),
    { minLength: 11, maxLength: 11 },
  ),
});
type Drawn = typeof fabrics extends fc.Arbitrary<infer Value> ? Value : never;

const grouped = [
  "h1/up0",
  "h1/up1",
  "l1/h1",
  "l2/h1",
  "l1/s1",
  "l2/s1",
  "s1/l1",
  "s1/l2",
  "l3/s2",
  "l3/s2b",
  "s2/l3",
  "s2/l3b",
];

function build(drawn: Drawn): Fabric {
  const spec: FabricSpec = {
    segments: { web: { vlan: 10, ...(drawn.hasOverlay ? { vni: 10_010 } : {}) }, db: 20 },
    devices: Object.fromEntries(
      switches.map((name, at) => {
        const mac = drawn.macs[at];
        const chosen = drawn.modes[at];
        const tree =
          chosen === undefined
            ? {}
            : { mode: chosen, ...(mac === null || mac === undefined ? {} : { mac: `0${mac}` }) };
        return [
          name,
          {
            ...(chosen === undefined ? {} : { spanningTree: tree as SpanningTree }),
            ...(drawn.isMlag && (name === "l1" || name === "l2") ? { mlag: "pair" } : {}),
            ...(drawn.hasOverlay && name.startsWith("l")
              ? { vtep: { address: name === "l3" ? "10.0.0.3" : "10.0.0.1" } }
              : {}),
          },
        ];
      }),
    ),
    ports: Object.fromEntries(
      ports.map((port, at) => [
        port,
        {
          vlans: portVlans(drawn.settings[at] ?? "trunk all"),
          ...(drawn.isGroup && grouped.includes(port) ? { lag: lagOf(port) } : {}),
        },
      ]),
    ),
    links: links.map((link, at) => [link, { isUp: drawn.isUp[at] !== false }]),
  };
  return buildFabric(spec);
}

/** The ports of s1 to l1 and l2 have the same group, which is only effective if l1 and l2 are an MLAG pair. */
const lagOf = (port: string): string => (port.startsWith("h1") || port.endsWith("h1") ? "po1" : "po2");

const pairs = devices.flatMap((from) => devices.filter((to) => to !== from).map((to) => [from, to] as const));

/** Rounds, and converts -0 to 0. */
const rounded = (value: number): number => Math.round(value * 1e9) / 1e9 + 0;

/** Returns the outgoing minus the incoming traffic of a device. */
function surplus(crossings: readonly Crossing[], device: string): number {
  const sum = (end: "from" | "to"): number =>
    crossings.filter((crossing) => crossing[end] === device).reduce((total, { share }) => total + share, 0);
  return rounded(sum("from") - sum("to"));
}

/** Number of random fabrics. Each one has 56 paths. */
const runs = 30;

/** Checks every pair of devices in random fabrics. */
async function inEveryFabric(
  check: (index: FabricIndex, from: string, to: string) => void,
  drawing = fabrics,
): Promise<void> {
  await fc.assert(
    fc.property(drawing, (drawn) => {
      const index = indexFabric(build(drawn));
      for (const [from, to] of pairs) check(index, from, to);
    }),
    { numRuns: runs },
  );
}

describe("in random fabrics", () => {
  it("paths of every kind are frequent, so that the other tests are meaningful", async () => {
    // Measures the generator, whose shares vary by chance with the seed.
    const paths = (await fc.sample(fabrics, { numRuns: runs, seed: 1 })).flatMap((drawn) => {
      const index = indexFabric(build(drawn));
      return pairs.map(([from, to]) => bridgedPath(index, "web", from, to));
    });
    const share = (kind: string): number => paths.filter((path) => path.kind === kind).length / paths.length;
    expect(share("known")).toBeGreaterThan(0.3);
    expect(share("no-reach")).toBeGreaterThan(0.1);
    expect(share("unknown")).toBeGreaterThan(0.05);
  });

  it("a known path starts and ends at the requested devices, and loses no traffic", async () => {
    await inEveryFabric((index, from, to) => {
      const path = bridgedPath(index, "web", from, to);
      if (path.kind !== "known") return;
      for (const device of devices)
        expect(surplus(path.crossings, device)).toBe(device === from ? 1 : device === to ? -1 : 0);
      for (const { link } of path.crossings) expect(index.link(link)?.isUp).toBe(true);
    });
  });

  it("a segment reaches a device if the paths in both directions are known, and is the same in both directions", async () => {
    await inEveryFabric((index, from, to) => {
      const paths = [bridgedPath(index, "web", from, to), bridgedPath(index, "web", to, from)];
      const reach = segmentReach(index, "web", from, to);
      expect(paths.some(({ kind }) => kind !== "known") || reach.kind === "reached").toBe(true);
      expect(segmentReach(index, "web", to, from).kind).toBe(reach.kind);
    });
  });

  it("devices in one broadcast domain have a known path", async () => {
    const check = (index: FabricIndex, from: string, to: string): void => {
      const { components } = segmentTopology(index, "web");
      const areTogether = components.some((devicesOf) => devicesOf.includes(from) && devicesOf.includes(to));
      expect(!areTogether || bridgedPath(index, "web", from, to).kind === "known").toBe(true);
    };
    // Without MLAG, because a pair without a peer link is one bridge, but cannot reach all hosts of the other member.
    await expect(
      inEveryFabric(
        check,
        fabrics.map((drawn) => ({ ...drawn, isMlag: false })),
      ),
    ).resolves.toBeUndefined();
  });

  it("results do not depend on the order of the document", async () => {
    const orders = fc.shuffledSubarray(links, { minLength: links.length });
    await fc.assert(
      fc.property(fabrics, orders, (drawn, order) => {
        const fabric = build(drawn);
        const turned: Fabric = {
          ...fabric,
          segments: fabric.segments.toReversed(),
          devices: fabric.devices.toReversed().map((device) => ({ ...device, ports: device.ports.toReversed() })),
          links: order
            .flatMap((text) =>
              fabric.links.filter(({ a, b }) => text === `${a.device}/${a.port} ${b.device}/${b.port}`),
            )
            .map((link, at) => (at % 2 === 0 ? link : { ...link, a: link.b, b: link.a })),
        };
        const [index, other] = [indexFabric(fabric), indexFabric(turned)];
        for (const [from, to] of pairs) {
          expect(bridgedPath(other, "web", from, to)).toEqual(bridgedPath(index, "web", from, to));
          expect(segmentReach(other, "web", from, to)).toEqual(segmentReach(index, "web", from, to));
        }
        const { components, blocked, loops, roots, doubts } = segmentTopology(index, "web");
        expect(segmentTopology(other, "web")).toMatchObject({ components, blocked, roots, doubts });
        expect(segmentTopology(other, "web").loops.map(({ links: ring }) => ring)).toEqual(
          loops.map(({ links: ring }) => ring),
        );
      }),
      { numRuns: runs },
    );
  });
});
