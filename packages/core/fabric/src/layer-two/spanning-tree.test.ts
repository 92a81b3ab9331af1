import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { TreeBridge, TreeLink } from "./spanning-tree.ts";
import { pathCost, spanningTree } from "./spanning-tree.ts";

const bridge = (name: string, priority = 32_768, mac: string | undefined = name): TreeBridge => ({
  name,
  priority,
  mac,
});

const link = (id: string, a: TreeBridge, b: TreeBridge, cost = 2000): TreeLink => ({ id, a, b, cost });

describe("path cost", () => {
  it.each([
    [10e6, 2_000_000],
    [100e6, 200_000],
    [1e9, 20_000],
    [10e9, 2000],
    [40e9, 500],
    [100e9, 200],
    [1e12, 20],
    [10e12, 2],
    [1e15, 1],
    [1, 200_000_000],
  ])("of %d bit/s is %d (IEEE 802.1D-2004, table 17-3)", (speed, cost) => {
    expect(pathCost(speed)).toBe(cost);
  });

  it.each([
    [10e6, 100],
    [100e6, 19],
    [200e6, 12],
    [1e9, 4],
    [2e9, 3],
    [10e9, 2],
    [20e9, 1],
    [100e9, 1],
  ])("of %d bit/s is %d with the short method", (speed, cost) => {
    expect(pathCost(speed, "short")).toBe(cost);
  });
});

describe("spanning tree", () => {
  const [a, b, c] = [bridge("a", 4096), bridge("b"), bridge("c")];
  const ring = [link("ab", a, b), link("bc", b, c), link("ca", c, a)];

  it("blocks the link of a ring opposite to the root, at the bridge with the higher ID", () => {
    const outcome = spanningTree([c, b, a], ring);
    expect(outcome?.root).toBe(a);
    expect([...(outcome?.blocked ?? [])]).toEqual([["bc", c]]);
    expect(outcome?.doubts).toEqual([]);
  });

  it("blocks a slow link if a detour has a lower cost", () => {
    const slow = [link("ab", a, b, 20_000), ring[1], ring[2]].filter((one) => one !== undefined);
    expect([...(spanningTree([a, b, c], slow)?.blocked.keys() ?? [])]).toEqual(["ab"]);
  });

  it("uses the cost of the port towards the root, which can differ from the cost at the other end", () => {
    const around = [link("ab", a, b, 2000), { ...link("bc", b, c, 20_000), costAtB: 2000 }];
    const closed = (direct: TreeLink) => [...(spanningTree([a, b, c], [...around, direct])?.blocked.keys() ?? [])];
    expect(closed(link("ac", a, c, 20_000))).toEqual(["ac"]);
    expect(closed({ ...link("ac", a, c, 20_000), costAtB: 4 })).toEqual(["bc"]);
  });

  it("selects the bridge with the lowest MAC address among equal priorities, and is uncertain if addresses are unknown", () => {
    const [first, second] = [bridge("x", 32_768, "000002"), bridge("y", 32_768, "000001")];
    expect(spanningTree([first, second], [link("xy", first, second)])).toMatchObject({ root: second, doubts: [] });
    const [third, fourth] = [
      { name: "x", priority: 8192 },
      { name: "y", priority: 8192 },
    ];
    expect(spanningTree([fourth, third], [link("xy", third, fourth)])).toMatchObject({
      root: third,
      doubts: [expect.stringContaining("x and y have the same priority")],
    });
    const lower = { name: "y", priority: 4096 };
    expect(spanningTree([lower, third], [link("xy", third, lower)])).toMatchObject({ root: lower, doubts: [] });
  });

  it("is uncertain about equal paths through neighbours with unknown addresses, and about parallel links", () => {
    const [d, e, f] = [bridge("d", 0), { name: "e", priority: 32_768 }, { name: "f", priority: 32_768 }];
    const diamond = [link("de", d, e), link("df", d, f), link("eg", e, b), link("fg", f, b)];
    expect(spanningTree([d, e, f, b], diamond)?.doubts).toEqual([
      "b has equal paths to the root through e and f, and the MAC addresses that decide in this case are unknown",
    ]);
    expect(spanningTree([a, b], [link("1", a, b), link("2", a, b)])).toMatchObject({
      blocked: new Map([["2", b]]),
      doubts: ["1 and 2 have the same cost for b, and the port numbers that decide in this case are unknown"],
    });
  });

  it("keeps the shortest paths to the root, for any order of the input", async () => {
    const costs = fc.constantFrom(500, 2000, 20_000);
    const names = ["a", "b", "c", "d", "e", "f"];
    const graphs = fc.record({
      priorities: fc.array(fc.constantFrom(4096, 32_768), { minLength: 6, maxLength: 6 }),
      known: fc.array(fc.boolean(), { minLength: 6, maxLength: 6 }),
      extra: fc.array(fc.tuple(fc.nat(5), fc.nat(5), costs), { maxLength: 8 }),
      chain: fc.array(costs, { minLength: 5, maxLength: 5 }),
      order: fc.array(fc.nat(), { minLength: 13, maxLength: 13 }),
    });
    await fc.assert(
      fc.property(graphs, ({ priorities, known, extra, chain, order }) => {
        const bridges = names.map((name, at): TreeBridge => ({
          name,
          priority: priorities[at] ?? 0,
          ...(known[at] === true ? { mac: `m${9 - at}` } : {}),
        }));
        const at = (place: number): TreeBridge => bridges[place] ?? bridge("none");
        const links = [
          ...chain.map((cost, place) => link(`chain ${place}`, at(place), at(place + 1), cost)),
          ...extra.filter(([x, y]) => x !== y).map(([x, y, cost], place) => link(`extra ${place}`, at(x), at(y), cost)),
        ];
        const outcome = spanningTree(bridges, links);
        if (outcome === undefined) throw new Error("there are bridges");
        expect(outcome.root.priority).toBe(Math.min(...priorities));
        const open = links.filter(({ id }) => !outcome.blocked.has(id));
        expect(open).toHaveLength(bridges.length - 1);
        const [byTree, byAll] = [open, links].map((some) => distances(outcome.root, some));
        expect(byTree).toEqual(byAll);
        const shuffle = <Thing>(things: readonly Thing[]): readonly Thing[] =>
          things
            .map((thing, place) => ({ thing, key: order[place] ?? 0 }))
            .toSorted((left, right) => left.key - right.key)
            .map(({ thing }) => thing);
        const turned = shuffle(links).map((one, place) => (place % 2 === 0 ? { ...one, a: one.b, b: one.a } : one));
        const again = spanningTree(shuffle(bridges), turned);
        expect(again?.doubts).toEqual(outcome.doubts);
        expect(new Map(again?.blocked)).toEqual(new Map(outcome.blocked));
      }),
      { numRuns: 500 },
    );
  });
});

/** Bellman-Ford: the cost from the root, by bridge. */
function distances(root: TreeBridge, links: readonly TreeLink[]): Record<string, number> {
  const found: Record<string, number> = { [root.name]: 0 };
  for (let round = 0; round < 10; round += 1)
    for (const { a, b, cost } of links)
      for (const [x, y] of [
        [a.name, b.name],
        [b.name, a.name],
      ] as const)
        found[y] = Math.min(found[y] ?? Number.POSITIVE_INFINITY, (found[x] ?? Number.POSITIVE_INFINITY) + cost);
  return found;
}
