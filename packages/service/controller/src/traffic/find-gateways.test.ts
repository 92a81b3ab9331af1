import { emptyFabric, indexFabric } from "@trunkline/fabric";
import type { RouterHello, SampledFlow } from "@trunkline/ports";
import { expect, it } from "vitest";
import { attachedDevices, gatewaysIn, routerChanges } from "./find-gateways.ts";
import { ownAddresses, peersInSample, routersOf } from "./identify-peers.ts";

const [nic, neighbour, gateway, other] = [
  "52:54:00:00:00:01",
  "52:54:00:00:00:02",
  "00:00:5e:00:01:01",
  "02:00:00:00:00:09",
];
const directory = {
  vmWithMac: (mac: string) => ({ [nic]: "web", [neighbour]: "cache" })[mac],
  vmWithAddress: (address: string) => ({ "10.0.2.2": "db" })[address],
  isOfVm: (mac: string) => mac === nic || mac === neighbour,
  isRouter: () => false,
};
const sent = (peerMac: string, peerAddress: string): SampledFlow => ({
  isSent: true,
  peerMac,
  ownAddress: "10.0.1.1",
  peerAddress,
  wasRouted: false,
  bps: 1e6,
});
const answer = (peerMac: string, peerAddress: string, wasRouted: boolean): SampledFlow => ({
  ...sent(peerMac, peerAddress),
  isSent: false,
  wasRouted,
});
const peers = (...flows: SampledFlow[]) =>
  peersInSample(nic, flows, directory).map(({ kind, name, nextHop }) => [kind, name, nextHop]);
const hello = (mac: string, source: string): RouterHello => ({
  protocol: "vrrp",
  group: 1,
  source,
  addresses: ["10.0.1.254"],
  mac,
  isVirtual: true,
});

it("finds VMs by MAC address or behind a router, and takes a VM that routes for the peer", () => {
  expect(peers(sent(gateway, "10.0.2.2"), answer(other, "10.0.2.2", true))).toEqual([["vm", "db", gateway]]);
  expect(peers(sent(neighbour, "10.0.2.2"))).toEqual([["vm", "cache", undefined]]);
  expect(ownAddresses([{ ...sent(other, "10.0.2.2"), wasRouted: true }])).toEqual([]);
});

it("distinguishes a gateway from a server in the segment", () => {
  expect(peers(sent(other, "10.0.9.9"), answer(other, "10.0.9.9", true))).toEqual([["routed", "10.0.9.9", other]]);
  expect(peers(sent(other, "10.0.1.9"), answer(other, "10.0.1.9", false))).toEqual([["neighbour", "10.0.1.9", other]]);
  expect(routersOf([sent("01:00:5e:00:00:fb", "224.0.0.251")], directory)).toEqual([]);
});

it("sums up many small clients", () => {
  const flows = Array.from({ length: 250 }, (_, at) => sent(gateway, `198.51.100.${at}`));
  expect(peersInSample(nic, flows, directory)).toMatchObject([{ kind: "routed", name: "", sentBps: 250e6 }]);
});

it("ignores the hellos of a group to which no routed frame goes, and notices another active router", () => {
  const found = (source: string) =>
    gatewaysIn([
      {
        vlan: 10,
        routers: [{ mac: gateway, family: 4 }],
        hellos: [hello(gateway, source), hello("00:00:5e:00:01:02", "10.0.1.7")],
      },
    ]).map((one) => ({ ...one, devices: [] }));
  expect(found("10.0.1.2")).toMatchObject([{ mac: gateway, address: "10.0.1.254", routers: ["10.0.1.2"] }]);
  expect(routerChanges(found("10.0.1.2"), found("10.0.1.2"))).toEqual([]);
  expect(routerChanges(found("10.0.1.2"), found("10.0.1.3"))).toHaveLength(1);
});

it("follows MAC tables to an edge port or to a switch without an entry, and finds no place if they contradict", () => {
  const [a, b] = [
    { device: "sw1", port: "isl" },
    { device: "sw2", port: "isl" },
  ];
  const index = indexFabric({ ...emptyFabric, links: [{ a, b }] });
  expect(attachedDevices(index, [a, { device: "sw2", port: "router" }])).toEqual(["sw2"]);
  expect(attachedDevices(index, [b])).toEqual(["sw1"]);
  expect(attachedDevices(index, [a, b])).toEqual([]);
});
