import { expect, it } from "vitest";
import { flowLanes } from "./flow-lanes.ts";

const sites: Readonly<Record<string, string>> = { h1: "dc1", sw1: "dc1", gw1: "dc1", h2: "dc2", sw2: "dc2" };
const siteOf = (device: string): string | undefined => sites[device];

it("a flow whose gateway is in the other site crosses the lanes", () => {
  const before = flowLanes("h1 > sw1 > gw1", siteOf);
  expect(before?.lanes).toEqual(["dc1"]);
  const after = flowLanes("h2 > sw2 > sw1 > gw1; back gw1 > sw2 > h2", siteOf, before?.lanes);
  expect(after?.lanes).toEqual(["dc1", "dc2"]);
  expect(after?.stops.map(({ lane }) => lane)).toEqual([1, 1, 0, 0, 1, 1]);
});

it("equal outbound and return paths are drawn once", () => {
  expect(flowLanes("h2 > sw2 > sw1; back sw1 > sw2 > h2", siteOf)?.stops).toHaveLength(3);
});

it("incomplete paths are not drawn", () => {
  expect(flowLanes("h1 > nobody", siteOf)).toBeUndefined();
  expect(flowLanes("unknown: nobody knows the gateway", siteOf)).toBeUndefined();
});
