import { expect, test } from "vitest";
import type { VirtualNetwork, VmNic } from "@trunkline/model";
import { facts, networking, nic, vm } from "../facts.fixture.ts";
import { known } from "../known.ts";
import { nicsAttachable } from "./nic-attachment.ts";

type Network = Partial<VirtualNetwork>;

function blocks(own: Partial<VmNic>, source: Network, target: Network): readonly string[] {
  const hostWith = (network: Network) =>
    networking({
      networks: known([{ name: "lan", isActive: true, forward: "bridge", bridge: "br0", ...network }]),
      devices: known([{ name: "eno1" }, { name: "eno2" }]),
    });
  const nics = [nic({ network: "lan", ...own })];
  return nicsAttachable(
    facts({ vm: vm({ nics }), sourceNetworking: hostWith(source), targetNetworking: hostWith(target) }),
  )
    .filter(({ severity }) => severity === "block")
    .map(({ rule }) => rule);
}

const group = (isDefault: boolean, ...vlans: readonly number[]): Network => ({
  portGroups: [{ name: "web", isDefault, vlans }],
});
const running = { vlans: [10], inheritsVlans: true };

test.each<[string, Partial<VmNic>, Network, Network]>([
  ["another default port group", running, group(true, 10), group(true, 30)],
  ["no default port group", running, group(true, 10), group(false, 10)],
  ["another VLAN of the named port group", { ...running, portGroup: "web" }, group(false, 10), group(false, 30)],
  ["another VLAN of the network", running, { vlans: [10] }, { vlans: [30] }],
  ["a VLAN for an untagged NIC", { ...running, vlans: [] }, {}, { vlans: [30] }],
  ["another VLAN for a stopped VM", { vlans: [] }, group(true, 10), group(true, 30)],
])("%s on the target blocks, and an equal network does not", (_, own, source, target) => {
  expect([blocks(own, source, target), blocks(own, source, source)]).toEqual([["same-network"], []]);
});

test("a network that was changed on both hosts after the VM's start blocks", () => {
  expect(blocks(running, group(true, 30), group(true, 30))).toEqual(["same-network"]);
});

test("the VLAN of the NIC's own definition applies on every host", () => {
  expect(blocks({ vlans: [10], inheritsVlans: false, portGroup: "web" }, group(true, 10), group(true, 30))).toEqual([]);
});

test("every card of a macvtap network must exist on the target", () => {
  const on = (...devices: readonly string[]): Network => ({ forward: "macvtap", bridge: undefined, devices });
  const own = { kind: "direct", device: "eno1", vlans: [] };
  expect([blocks(own, on("eno1"), on("eno2", "eno9")), blocks(own, on("eno1"), on("eno2"))]).toEqual([
    ["nic-device"],
    [],
  ]);
});
