import { known, unknown } from "@trunkline/migration";
import { nic } from "@trunkline/migration/testing";
import { hostName } from "@trunkline/model";
import type { HostLink } from "@trunkline/ports";
import { describe, expect, it } from "vitest";
import { bridgesOf } from "../../network/host-bridges.ts";
import { portSender } from "./frame-senders.ts";
import { endOf } from "./vlan-proof-place.ts";

const host = hostName("h1");
const [first, second] = ["0c:00:00:00:00:01", "0c:00:00:00:00:02"];
const device = { mtu: 1500, isUp: true, isVlanAware: false };

/** Returns the source address at each of two uplinks. The bridge has the address of the first. */
function addresses(bridge: Partial<HostLink>, card: Partial<HostLink> = {}): readonly (string | undefined)[] {
  const master = bridge.kind === "bridge" ? "br0" : "ovs-system";
  const links = known([
    { ...device, name: "br0", mac: first, ...bridge },
    { ...device, name: "eth0", mac: first, master, ...card },
    { ...device, name: "eth1", mac: second, master },
  ]);
  const ports = ["eth0", "eth1"].map((name) => ({ name, vlans: { kind: "trunk", trunks: "all" } as const }));
  const switched = known(bridge.kind === "bridge" ? [] : [{ name: "br0", ports }]);
  const found = bridgesOf(host, switched, links, []);
  const end = endOf(nic({ vlans: [] }), host, { ...found, links, networks: unknown("none"), devices: known([]) });
  return (end?.place.uplinks ?? []).flatMap((uplink) => {
    const mac = end && portSender(end, uplink).mac;
    return [mac?.known === true ? mac.value : undefined];
  });
}

describe("each of several uplinks", () => {
  it.each<[string, Partial<HostLink>]>([
    ["a Linux bridge", { kind: "bridge" }],
    ["an Open vSwitch bridge whose own device is down", { kind: "openvswitch", isUp: false }],
    ["an Open vSwitch bridge with another address", { kind: "openvswitch", mac: "0c:00:00:00:00:09" }],
  ])("of %s sends from its own address", (_name, bridge) => {
    expect(addresses(bridge)).toEqual([first, second]);
  });

  it.each<[string, Partial<HostLink>, Partial<HostLink>]>([
    ["spanning tree blocks it, and the bridge uses its address", { kind: "bridge" }, { isBlocked: true }],
    ["Open vSwitch may use its address on the other uplink", { kind: "openvswitch" }, {}],
    ["its address is unknown", { kind: "bridge" }, { mac: undefined }],
  ])("stays silent if %s", (_name, bridge, card) => {
    expect(addresses(bridge, card)).toEqual([undefined, second]);
  });
});
