import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { KnownPath } from "./compose.ts";
import { andThen, at, inRow } from "./compose.ts";
import { split, splitEqually } from "./split.ts";
import type { Path } from "../traffic-path.ts";

/** Creates the path `a b c` with a link of 10 µs between neighbours. */
function chain(text: string, mtu?: number): KnownPath {
  const devices = text.split(" ");
  return {
    kind: "known",
    waypoints: devices.slice(1).map((device) => ({ device, role: "router" })),
    legs: devices.slice(1).map((to, place) => {
      const from = devices[place] ?? "";
      const crossing = { link: `${from}--${to}`, from, to, vlan: 1, share: 1, isBetweenSites: false };
      return { segment: "t", from, to, crossings: [crossing] };
    }),
    latencyUs: { known: true, value: 10 * (devices.length - 1) },
    mtu,
  };
}

const broken: Path = {
  kind: "broken",
  waypoints: [],
  legs: [],
  why: { kind: "no-route", device: "x", message: "x has no route" },
};

const shares = (path: Path): Readonly<Record<string, number>> =>
  path.kind === "known"
    ? Object.fromEntries(path.legs.flatMap(({ crossings }) => crossings.map(({ link, share }) => [link, share])))
    : {};

describe("split traffic", () => {
  it("over a single path returns this path", () => {
    const path = chain("a b");
    expect(splitEqually([path], "")).toBe(path);
  });

  it("is divided over the links that only one path has", () => {
    const path = splitEqually([chain("a s1 b c"), chain("a s2 b c")], "");
    expect(shares(path)).toEqual({ "a--s1": 0.5, "a--s2": 0.5, "s1--b": 0.5, "s2--b": 0.5, "b--c": 1 });
    expect(path.kind === "known" ? path.waypoints : []).toEqual([
      { device: "s1", role: "router", probability: 0.5 },
      { device: "s2", role: "router", probability: 0.5 },
      { device: "b", role: "router" },
      { device: "c", role: "router" },
    ]);
  });

  it("can be split again, which multiplies the shares", () => {
    const inner = splitEqually([chain("s1 t1 b"), chain("s1 t2 b")], "");
    const left = inRow([chain("a s1"), inner]);
    const right = chain("a s2 t3 b");
    expect(shares(splitEqually([left, right], ""))).toEqual({
      "a--s1": 0.5,
      "a--s2": 0.5,
      "s1--t1": 0.25,
      "s1--t2": 0.25,
      "s2--t3": 0.5,
      "t1--b": 0.25,
      "t2--b": 0.25,
      "t3--b": 0.5,
    });
  });

  it("has a share of exactly 1 where thirds or sixths join again", () => {
    for (const count of [3, 6, 7, 49]) {
      const paths = Array.from({ length: count }, (_, number) => chain(`a s${number} b c`));
      const path = splitEqually(paths, "");
      expect(shares(path)["b--c"]).toBe(1);
      expect(path.kind === "known" ? path.waypoints.at(-1) : path).toEqual({ device: "c", role: "router" });
    }
  });

  it("has the mean latency and the smallest MTU", () => {
    const slow: KnownPath = { ...chain("a s2 b", 1500), latencyUs: { known: true, value: 50 } };
    expect(
      split(
        [
          { probability: 0.75, path: chain("a s1 b", 9000) },
          { probability: 0.25, path: slow },
        ],
        "",
      ),
    ).toMatchObject({
      latencyUs: { known: true, value: 27.5 },
      mtu: 1500,
    });
  });

  it("results in alternatives if the paths have different lengths or one path is broken", () => {
    expect(splitEqually([chain("a b"), chain("a c b")], "uneven")).toMatchObject({ kind: "open", why: "uneven" });
    const path = andThen(at({ device: "a", role: "endpoint" }), () =>
      splitEqually([chain("a b"), broken], "half of it"),
    );
    expect(path.kind === "open" ? path.paths.map((branch) => [branch.probability, branch.path.kind]) : path).toEqual([
      [0.5, "known"],
      [0.5, "broken"],
    ]);
    // Each alternative starts with the common part before the split.
    expect(
      path.kind === "open"
        ? path.paths.map((branch) => (branch.path.kind === "broken" ? branch.path.waypoints : []))
        : [],
    ).toEqual([[], [{ device: "a", role: "endpoint" }]]);
  });

  it("keeps a total share of 1 over any number of splits", async () => {
    const stages = fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 1, maxLength: 4 });
    await fc.assert(
      fc.property(stages, (widths) => {
        let path: Path = at({ device: "a0", role: "endpoint" });
        for (const [stage, width] of widths.entries()) {
          const paths = Array.from({ length: width }, (_, number) =>
            chain(`a${stage} m${stage}-${number} a${stage + 1}`),
          );
          path = andThen(path, () => splitEqually(paths, ""));
        }
        for (const [stage] of widths.entries()) {
          const sum = Object.entries(shares(path))
            .filter(([link]) => link.startsWith(`a${stage}--`))
            .reduce((total, [, share]) => total + share, 0);
          expect(sum).toBeCloseTo(1, 9);
        }
        expect(path).toMatchObject({ kind: "known", latencyUs: { value: 20 * widths.length } });
      }),
    );
  });
});
