/** Cases for the networks that the VM's NICs are connected to. */
import type { VirtualNetwork, VmNic } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { networking, nic, vm } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { HostBridge } from "../network/nic-facts.ts";
import type { CheckCase } from "./check-case.fixture.ts";

export const nicAttachmentCases = (): readonly CheckCase[] => [
  ...bridgeCases(),
  ...mtuCases(),
  ...networkCases(),
  ...deviceCases(),
];

const bridgeCases = (): readonly CheckCase[] => [
  ["bridge-present", "present", {}, "pass"],
  [
    "bridge-present",
    "another name",
    { targetNetworking: networking({ bridges: [switched({ name: "br1" })] }) },
    "block",
  ],
  ["bridge-present", "not readable", { targetNetworking: unread({ openvswitch: "connection refused" }) }, "unknown"],
  ["bridge-present", "a Linux bridge beside Open vSwitch", onLinux(linux(), switched()), "pass"],
  [
    "bridge-present",
    "a Linux bridge, and Open vSwitch cannot be read",
    withUnread({ openvswitch: "no OVSDB" }),
    "pass",
  ],
  ["bridge-present", "no such Linux bridge, though Open vSwitch has others", onLinux(switched()), "block"],
  ["bridge-present", "the same name, but an Open vSwitch bridge", onLinux(switched({ name: "br-lan" })), "block"],
  ["bridge-present", "Linux bridges could not be listed", withUnread({ linux: "no shell" }, []), "unknown"],
  ["bridge-present", "user-mode network", nicOf({ kind: "user" }), "warn"],
  ["bridge-present", "a socket of another program", nicOf({ kind: "vhostuser" }), "unknown"],
  ["bridge-present", "no NIC", { vm: vm({ nics: [] }) }, "silent"],
  ["same-network", "the same VLAN tag", onLinux(linux()), "pass"],
  ["same-network", "another VLAN tag", onLinux(linux({ uplinks: [{ name: "eno1.40", vlan: 40 }] })), "warn"],
  [
    "same-network",
    "the network card has another name",
    onLinux(linux({ uplinks: [{ name: "enp3s0.30", vlan: 30 }] })),
    "pass",
  ],
  ["same-network", "no uplink", onLinux(linux({ uplinks: [] })), "block"],
  ["same-network", "the uplink is unknown", onLinux({ name: "br-lan", make: "linux" }), "silent"],
];

const mtuCases = (): readonly CheckCase[] => [
  ["bridge-mtu", "the same", {}, "pass"],
  ["bridge-mtu", "one byte smaller", { targetNetworking: networking({ bridges: [switched({ mtu: 1499 })] }) }, "block"],
  ["bridge-mtu", "larger", { targetNetworking: networking({ bridges: [switched({ mtu: 9000 })] }) }, "pass"],
  [
    "bridge-mtu",
    "the source's bridge decides",
    { vm: vm({ nics: [withoutMtu()] }), sourceNetworking: networking({ bridges: [switched({ mtu: 9000 })] }) },
    "block",
  ],
  [
    "bridge-mtu",
    "unknown on the target",
    { targetNetworking: networking({ bridges: [{ name: "br0", make: "openvswitch" }] }) },
    "unknown",
  ],
  [
    "bridge-mtu",
    "the uplink has a smaller MTU",
    onLinux(linux({ uplinks: [{ name: "eno1.30", vlan: 30, mtu: 1400 }] })),
    "block",
  ],
];

const networkCases = (): readonly CheckCase[] => [
  ["network-present", "present and active", inNetwork(lan(), lan()), "pass"],
  ["network-present", "missing", inNetwork(lan()), "block"],
  ["network-present", "not active", inNetwork(lan(), lan({ isActive: false })), "block"],
  [
    "network-present",
    "libvirt did not list networks",
    { ...inNetwork(lan()), targetNetworking: networking({ networks: unknown("no network driver") }) },
    "unknown",
  ],
  ["network-present", "its port group is missing", inNetwork(lan(), lan({ portGroups: [] })), "block"],
  ["bridge-present", "the bridge of the network is missing", inNetwork(lan(), lan({ bridge: "br7" })), "block"],
  ["same-network", "bridged on the source, NAT on the target", inNetwork(lan(), nat), "block"],
  ["same-network", "a port group with another VLAN", inNetwork(lan(), lan({ portGroups: [group(20)] })), "block"],
  [
    "same-network",
    "routed on both hosts, with and without firewall rules",
    inNetwork({ ...nat, forward: "route" }, { ...nat, forward: "open" }),
    "silent",
  ],
  ["same-network", "routed on the source, NAT on the target", inNetwork({ ...nat, forward: "open" }, nat), "block"],
  ["host-bound-network", "NAT", inNetwork(nat, nat), "warn"],
  ["host-bound-network", "routed", inNetwork({ ...nat, forward: "route" }, { ...nat, forward: "route" }), "warn"],
  [
    "host-bound-network",
    "isolated",
    inNetwork({ ...nat, forward: "isolated" }, { ...nat, forward: "isolated" }),
    "warn",
  ],
  ["host-bound-network", "bridged", inNetwork(lan(), lan()), "silent"],
];

const deviceCases = (): readonly CheckCase[] => [
  ["nic-device", "macvtap on a card of the same name", nicOf({ kind: "direct", device: "eno1" }), "pass"],
  ["nic-device", "macvtap on a card with another name", nicOf({ kind: "direct", device: "enp3s0" }), "block"],
  [
    "nic-device",
    "devices could not be listed",
    { ...nicOf({ kind: "direct", device: "eno1" }), targetNetworking: networking({ devices: unknown("no shell") }) },
    "unknown",
  ],
  ["nic-device", "only SR-IOV", nicOf({ kind: "hostdev" }), "block"],
  ["nic-device", "SR-IOV with a failover partner", nicOf({ kind: "hostdev", hasFailover: true }), "unknown"],
];

function switched(change: Partial<HostBridge> = {}): HostBridge {
  return { name: "br0", make: "openvswitch", mtu: 1500, ...change };
}

function linux(change: Partial<HostBridge> = {}): HostBridge {
  return { name: "br-lan", make: "linux", mtu: 1500, uplinks: [{ name: "eno1.30", vlan: 30, mtu: 1500 }], ...change };
}

/** The VM uses a Linux bridge. `bridges` are the bridges of the target. */
function onLinux(...bridges: readonly HostBridge[]): Partial<MoveFacts> {
  return {
    ...nicOf({ kind: "bridge", bridge: "br-lan", mtu: 1500 }),
    sourceNetworking: networking({ bridges: [linux()] }),
    targetNetworking: networking({ bridges }),
  };
}

function unread(makes: MoveFacts["targetNetworking"]["unread"]): MoveFacts["targetNetworking"] {
  return networking({ bridges: [], unread: makes });
}

function withUnread(
  makes: MoveFacts["targetNetworking"]["unread"],
  bridges: readonly HostBridge[] = [linux()],
): Partial<MoveFacts> {
  return { ...onLinux(), targetNetworking: networking({ bridges, unread: makes }) };
}

function nicOf(change: Partial<VmNic>): Partial<MoveFacts> {
  return { vm: vm({ nics: [{ mac: "52:54:00:00:00:01", vlans: [], isTrunk: false, kind: "bridge", ...change }] }) };
}

function withoutMtu(): VmNic {
  const { mtu: _mtu, ...rest } = nic();
  return rest;
}

function group(vlan: number): NonNullable<VirtualNetwork["portGroups"]>[number] {
  return { name: "web", isDefault: false, vlans: [vlan] };
}

function lan(change: Partial<VirtualNetwork> = {}): VirtualNetwork {
  return { name: "lan", isActive: true, forward: "bridge", bridge: "br0", portGroups: [group(10)], ...change };
}

const nat: VirtualNetwork = {
  name: "lan",
  isActive: true,
  forward: "nat",
  bridge: "virbr0",
  portGroups: [group(10)],
  addresses: ["192.168.122.1/24"],
};

function inNetwork(source: VirtualNetwork, target?: VirtualNetwork): Partial<MoveFacts> {
  const card = { kind: "bridge", network: "lan", portGroup: "web", bridge: source.bridge ?? "br0" };
  return {
    ...nicOf(card),
    sourceNetworking: networking({ networks: known([source]) }),
    targetNetworking: networking({ networks: known(target === undefined ? [] : [target]) }),
  };
}
