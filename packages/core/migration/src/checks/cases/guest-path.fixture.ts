import type { NetworkFilter, VmNic } from "@trunkline/model";
import type { BridgeFirewall, FirewallRule } from "../../firewall/rules.ts";
import type { MoveFacts } from "../facts.ts";
import { fabric, networking, nic, noNeeds, vm } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { BridgePath, FrameTest, GuestVlan, HostUplink } from "../network/nic-facts.ts";
import type { CheckCase } from "./check-case.fixture.ts";

type Change = Partial<MoveFacts>;

const { mac } = nic();
const bridged = (uplinks: readonly HostUplink[] = [{ name: "uplink" }]) =>
  networking({ bridges: [{ name: "br0", make: "linux", mtu: 1500, uplinks }] });
const onLinux = (change: Partial<VmNic> = {}): Change => ({
  vm: vm({ nics: [nic({ vlans: [], ...change })] }),
  sourceNetworking: bridged(),
  targetNetworking: bridged(),
});

const tagging = (change: Partial<GuestVlan> = {}): Change => ({
  ...onLinux(),
  guestTraffic: [{ mac, families: [], vlans: known([{ vlan: 10, senders: [mac], arrives: known(true), ...change }]) }],
});
const sized = (bytes: number, test: FrameTest, mtu?: number): Change => ({
  ...onLinux({ mtu }),
  guestTraffic: [{ mac, families: [], vlans: known([]), fullSize: { bytes, ...test } }],
});
const lost = { arrives: known(false), worksOnSource: true };
const untested = { arrives: unknown("no tcpdump") };

const tables = (policy: "accept" | "drop", ...rules: readonly FirewallRule[]): BridgeFirewall => ({
  chains: [{ program: "iptables", family: "ip", table: "filter", name: "FORWARD", hook: "forward", policy, rules }],
  calledBy: { ipv4: ["*"], ipv6: ["*"] },
  seesVlans: false,
  seesVlanDevices: false,
  adoptsConnections: true,
});
const firewall = (...own: Parameters<typeof tables>) => known(tables(...own));
const incomplete = (...rules: readonly FirewallRule[]) =>
  known({ ...tables("drop", ...rules), whyIncomplete: "nft failed" });
const acceptsAll: FirewallRule = { matches: [], action: { kind: "accept" } };
const acceptsPort = (["inPort", "outPort"] as const).map((field): FirewallRule => ({
  matches: [{ field, values: ["vnet0"], isNegated: false, text: "" }],
  action: { kind: "accept" },
}));
const path = (change: Partial<BridgePath>): Change => ({
  ...onLinux(),
  bridgePaths: [{ mac, families: ["ipv4"], ...change }],
});
const dropping = (change: Partial<BridgePath> = {}): Change =>
  path({ targetFirewall: firewall("drop"), sourceFirewall: firewall("accept"), ...change });

function droppingWithNative(native: number, hook = "forward"): Change {
  const uplinks: readonly HostUplink[] = [{ name: "uplink", vlans: { kind: "trunk", trunks: [1, 2], native } }];
  const aware = networking({ bridges: [{ name: "br0", make: "linux", mtu: 1500, defaultVlan: 1, uplinks }] });
  const closed = tables("drop");
  const targetFirewall = known({ ...closed, chains: closed.chains.map((chain) => ({ ...chain, hook })) });
  return { ...dropping({ targetFirewall }), sourceNetworking: aware, targetNetworking: aware };
}

function filtered(change: Partial<NetworkFilter> = {}): Change {
  const filter = { name: "web", rules: "a", includes: [], acceptsConnections: false, dropsConnections: true };
  return {
    vm: vm({
      needs: { ...noNeeds, references: [{ kind: "network-filter", value: "web", place: "filterref", owner: mac }] },
    }),
    sourceFilters: known([filter]),
    equipment: known({ tpmBackends: [], networkFilters: ["web"], usedFilters: [{ ...filter, ...change }] }),
  };
}

const withoutVlan10 = { fabric: fabric({ "sw1/p2": { kind: "trunk", trunks: [20] } }) };

export const guestPathCases = (): readonly CheckCase[] => [
  ["guest-vlan", "test frames arrive", tagging(), "pass"],
  ["guest-vlan", "test frames are lost", tagging(lost), "block"],
  ["guest-vlan", "the source may lack the VLAN too", tagging({ arrives: known(false) }), "warn"],
  ["guest-vlan", "the target's bridge filters VLANs", tagging({ droppedAt: "port" }), "block"],
  ["guest-vlan", "a VLAN device takes the frames", tagging({ droppedAt: "uplink" }), "block"],
  ["guest-vlan", "a hook script adds the VLAN", tagging({ droppedAt: "hook" }), "warn"],
  ["guest-vlan", "untested, and the switch port lacks the VLAN", { ...tagging(untested), ...withoutVlan10 }, "block"],
  ["frame-size", "standard frames arrive", sized(1500, { arrives: known(true) }), "silent"],
  ["frame-size", "jumbo frames arrive", sized(9000, { arrives: known(true) }), "pass"],
  ["frame-size", "jumbo frames are untested", sized(9000, untested), "unknown"],
  ["frame-size", "frames of the NIC's MTU are lost", sized(9000, lost, 9000), "block"],
  ["frame-size", "frames of the bridge's MTU are lost", sized(9000, lost), "warn"],
  ["bridge-firewall", "only the target drops", dropping(), "block"],
  ["bridge-firewall", "the source's rules are unknown", dropping({ sourceFirewall: unknown("no sudo") }), "block"],
  ["bridge-firewall", "the source has failed", dropping({ sourceFirewall: undefined }), "warn"],
  ["bridge-firewall", "the guest has only IPv6", dropping({ families: ["ipv6"] }), "warn"],
  ["bridge-firewall", "a hook opens the port", dropping({ sourceFirewall: firewall("drop", ...acceptsPort) }), "warn"],
  [
    "bridge-firewall",
    "the target opens the port of another VM",
    dropping({ targetFirewall: firewall("drop", ...acceptsPort) }),
    "block",
  ],
  ["bridge-firewall", "the VLAN is native on a VLAN-aware bridge", droppingWithNative(1), "block"],
  ["bridge-firewall", "the VLAN is tagged on a VLAN-aware bridge", droppingWithNative(2), "silent"],
  ["bridge-firewall", "frames are dropped before they get their tag", droppingWithNative(2, "prerouting"), "block"],
  ["bridge-firewall", "both hosts drop", dropping({ sourceFirewall: firewall("drop") }), "silent"],
  ["bridge-firewall", "the target's rules are unknown", path({ targetFirewall: unknown("no sudo") }), "unknown"],
  [
    "bridge-firewall",
    "a rule accepts everything",
    dropping({ targetFirewall: firewall("drop", acceptsAll) }),
    "silent",
  ],
  [
    "bridge-firewall",
    "one table accepts, another is unread",
    dropping({ targetFirewall: incomplete(acceptsAll) }),
    "unknown",
  ],
  ["bridge-firewall", "one table drops, another is unread", dropping({ targetFirewall: incomplete() }), "block"],
  ["spanning-tree", "on", path({ portDelayMs: 30_000 }), "warn"],
  ["spanning-tree", "off", path({}), "silent"],
  ["network-filter", "the same rules", filtered(), "pass"],
  ["network-filter", "other rules", filtered({ rules: "b" }), "warn"],
  ["network-filter", "an included filter is missing", filtered({ includes: ["base"] }), "block"],
  ["connection-tracking", "a filter accepts some connections", filtered({ acceptsConnections: true }), "warn"],
  ["connection-tracking", "a filter only drops", filtered(), "silent"],
  ["same-network", "no uplink, link up", { ...onLinux(), targetNetworking: bridged([]) }, "block"],
  ["same-network", "no uplink, link down", { ...onLinux({ isLinkDown: true }), targetNetworking: bridged([]) }, "warn"],
  ["bridge-present", "no bridge, link down", onLinux({ isLinkDown: true, bridge: "br9" }), "block"],
  ["vlan-trunked", "no VLAN, link down", { vm: vm({ nics: [nic({ isLinkDown: true })] }), ...withoutVlan10 }, "silent"],
];
