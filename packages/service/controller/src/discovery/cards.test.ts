import { expect, it } from "vitest";
import { cardsBelow, cardsOf } from "./cards.ts";
import { device, networkOf } from "../../../adapters/src/host/network/host-network.fixture.ts";

it("network cards are found below VLANs, bonds and bridges", () => {
  const network = networkOf([
    device("lo", { address: "00:00:00:00:00:00" }),
    device("eno1", { master: "bond0" }),
    device("eno2", { master: "bond0" }),
    device("eno3", { flags: ["NO-CARRIER", "UP"] }),
    device("bond0", { kind: "bond", master: "br0" }),
    device("vnet0", { kind: "tun", master: "br0" }),
    device("br0", { kind: "bridge" }),
    device("br0.20", { kind: "vlan", link: "br0" }),
    device("enp0s20f0u14u3"),
  ]);
  expect(cardsOf(network)).toEqual(["eno1", "eno2"]);
  expect(cardsBelow(network, "br0.20")).toEqual(["eno1", "eno2"]);
  expect(cardsBelow(network, "vnet0")).toEqual([]);
});

it("the network card below an Open vSwitch device is known only if there is exactly one", () => {
  const one = [device("eno1", { master: "ovs-system" }), device("vnet0", { kind: "tun", master: "ovs-system" })];
  const inner = device("mgmt0", { kind: "openvswitch" });
  expect(cardsBelow(networkOf([...one, inner]), "mgmt0")).toEqual(["eno1"]);
  expect(cardsBelow(networkOf([...one, device("eno2", { master: "ovs-system" }), inner]), "mgmt0")).toEqual([]);
});
