import { expect, it } from "vitest";
import { buildFabric } from "../fabric.fixture.ts";
import { indexFabric } from "../fabric-index.ts";
import { vlanReport } from "./vlan-ports.ts";

/** The segment web is VLAN 10 in site a and VLAN 110 in site b. */
const index = indexFabric(
  buildFabric({
    segments: { web: { vlan: 10, vlanBySite: { b: 110 } }, other: { vlan: 10, sites: ["b"] } },
    devices: {
      sw1: { site: "a" },
      sw2: { site: "a", vlans: [20] },
      sw3: { site: "b" },
      h1: { kind: "host", site: "a" },
    },
    links: ["h1/e0 sw1/h", "sw1/x sw2/x", "sw1/y sw3/y", ["sw1/z sw3/z", { isUp: false }]],
    ports: {
      "h1/e0": { vlans: { kind: "trunk", trunks: [10] }, knowledge: "assumed" },
      "sw1/h": "trunk 10,20",
      "sw1/x": "trunk 10",
      "sw2/x": "trunk 10",
      "sw1/y": "trunk 20 native 10",
      "sw3/y": "trunk 110",
      "sw1/z": "unknown",
      "sw3/z": "access 110",
      "sw1/free": "access 10",
      "sw1/none": "trunk 20",
    },
  }),
);

it("the VLAN report lists every port that carries a segment, with its mode and the source of this information", () => {
  const { segments, ports } = vlanReport(index, "web");
  expect(segments).toEqual(["web"]);
  expect(
    ports.map(({ device, port, vlan, mode, knowledge }) => `${device}/${port} ${vlan} ${mode} ${knowledge}`),
  ).toEqual([
    "h1/e0 10 tagged assumed",
    "sw1/h 10 tagged config",
    "sw1/x 10 tagged config",
    "sw1/y 10 native config",
    "sw1/z 10 unknown unread",
    "sw1/free 10 untagged config",
    "sw3/y 110 tagged config",
    "sw3/z 110 untagged config",
  ]);
});

it("the VLAN report lists the links that the segment does not pass, with the reason", () => {
  expect(vlanReport(index, "web").stops).toEqual([
    { link: "sw1/x--sw2/x", why: "the VLAN is not in the VLAN database of sw2" },
    { link: "sw1/y--sw3/y", why: "sw3/y does not carry VLAN 110 untagged, but sw1/y does" },
    { link: "sw1/z--sw3/z", why: "the link is down" },
  ]);
});

it("the VLAN report for a number contains the segments with this number in all sites", () => {
  expect(vlanReport(index, 10).segments.toSorted()).toEqual(["other", "web"]);
  expect(vlanReport(index, 999)).toEqual({ segments: [], ports: [expect.objectContaining({ port: "z" })], stops: [] });
});
