import type { Crossing, FlowPath, Path } from "@trunkline/fabric";
import { describe, expect, it } from "vitest";
import { compare, directionKey, expectationOf } from "./expectation.ts";
import type { Frames } from "./expectation.ts";

const flowPath = (...crossings: readonly (readonly [string, string])[]): Path => ({
  kind: "known",
  waypoints: [],
  legs: [
    {
      segment: "web",
      from: "a",
      to: "b",
      crossings: crossings.map(([from, to]): Crossing => ({
        link: "l",
        from,
        to,
        vlan: 10,
        share: 1,
        isBetweenSites: false,
      })),
    },
  ],
  latencyUs: { known: false, why: "" },
});
const path = (forward: Path, reverse: Path): FlowPath => ({
  flow: "f",
  forward,
  reverse,
  isAsymmetric: "no",
  siteCrossings: { forward: 0, reverse: 0 },
});
const frames = (forwardCount: number, reverseCount: number): Frames =>
  new Map([
    [directionKey("l", "a", "b", 10), forwardCount],
    [directionKey("l", "b", "a", 10), reverseCount],
  ]);

describe("expected counters", () => {
  it("count one frame per packet and direction, and two if a packet crosses a link twice", () => {
    const trombone = path(flowPath(["a", "b"], ["b", "a"]), flowPath(["a", "b"], ["b", "a"]));
    expect(expectationOf(trombone, 100)).toEqual({ kind: "arrives", alternatives: [frames(200, 200)] });
  });

  it("contain all combinations if both directions have alternatives", () => {
    const open: Path = {
      kind: "open",
      why: "two actives",
      paths: [0.5, 0.5].map((probability) => ({ probability, path: flowPath(["a", "b"]) })),
    };
    const expectation = expectationOf(path(open, open), 10);
    expect(expectation).toMatchObject({ kind: "arrives" });
    expect("alternatives" in expectation ? expectation.alternatives : []).toHaveLength(4);
  });

  it("are missing for an unknown path, and report a loss for a broken one", () => {
    expect(expectationOf(path({ kind: "unknown", why: "no idea" }, flowPath()), 10)).toEqual({
      kind: "none",
      why: "no idea",
    });
    const broken: Path = {
      kind: "broken",
      waypoints: [],
      legs: [],
      why: { kind: "no-gateway", gateway: "g", message: "nobody" },
    };
    expect(expectationOf(path(broken, flowPath()), 10)).toEqual({ kind: "lost", why: "nobody" });
  });
});

describe("the comparison", () => {
  it("accepts differences up to the tolerance", () => {
    expect(compare([frames(100, 100)], frames(104, 96), 100, 0.05)).toMatchObject({ agrees: true });
    expect(compare([frames(100, 100)], frames(106, 100), 100, 0.05)).toMatchObject({
      agrees: false,
      differing: ["l a>b VLAN 10: 100 predicted, 106 seen"],
    });
  });

  it("reports frames on an unexpected link", () => {
    const more = new Map([...frames(100, 0), [directionKey("m", "c", "d", 10), 50] as const]);
    expect(compare([frames(100, 0)], more, 100, 0.05).agrees).toBe(false);
  });

  it("accepts a mixture of two alternatives, but no other values", () => {
    const open = [frames(100, 0), frames(0, 100)];
    expect(compare(open, frames(30, 70), 100, 0.05).agrees).toBe(true);
    expect(compare(open, frames(100, 100), 100, 0.05).agrees).toBe(false);
    expect(compare(open, frames(0, 0), 100, 0.05).agrees).toBe(false);
  });
});
