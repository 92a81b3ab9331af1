/** Cases for the VM's VLANs. */
import type { Fabric, HostRoutePolicy, Port } from "@trunkline/fabric";
import type { MoveFacts } from "../facts.ts";
import { fabric, nic, vm } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { CheckCase } from "./check-case.fixture.ts";
import type { ReturnFrame, VlanProof } from "../network/nic-facts.ts";

export const vlanCases = (): readonly CheckCase[] => [
  ["vlan-trunked", "on every port", {}, "pass"],
  ["vlan-trunked", "missing on the port of the switch", { fabric: fabric({ "sw1/p2": trunk20 }) }, "block"],
  ["vlan-trunked", "missing on the host's uplink", { fabric: fabric({ "h2/uplink": trunk20 }) }, "block"],
  ["vlan-trunked", "missing on a port outside the path", { fabric: fabric({ "h1/migration": trunk20 }) }, "pass"],
  [
    "vlan-trunked",
    "missing on the ports of both hosts: the migration changes nothing",
    { fabric: fabric({ "sw1/p1": trunk20, "sw1/p2": trunk20 }) },
    "warn",
  ],
  ["vlan-trunked", "only in the other site, to which LISP routes", { fabric: inTwoSites("lisp-across") }, "unknown"],
  ["vlan-trunked", "only in the other site, without a route to it", { fabric: inTwoSites("prefix") }, "block"],
  ["vlan-trunked", "a port cannot be read", { fabric: fabric({ "sw1/p2": unread }) }, "unknown"],
  ["vlan-trunked", "the VLANs of a port were assumed", { fabric: withKnowledge("assumed", "h2", "uplink") }, "unknown"],
  ["vlan-trunked", "the target is not described", { target: "h3" }, "unknown"],
  ["vlan-trunked", "the target has no links", { fabric: { ...fabric(), links: [] } }, "unknown"],
  ["vlan-trunked", "no other member in the VLAN", { vm: vm({ nics: [nic({ vlans: [99] })] }) }, "unknown"],
  ["vlan-trunked", "the VM does not count as its own peer", { fabric: fabric({ "sw1/client": trunk20 }) }, "unknown"],
  ["vlan-trunked", "untagged", { vm: vm({ nics: [nic({ vlans: [] })] }) }, "silent"],
  ["vlan-trunked", "missing according to the switch, but packets arrive", heardAgainst("sw1/p2"), "warn"],
  [
    "vlan-trunked",
    "missing on a port that was read, although packets arrive",
    { ...heardAgainst("sw1/p2"), fabric: withKnowledge("observed", "sw1", "p2", fabric({ "sw1/p2": trunk20 })) },
    "block",
  ],
  ["vlan-trunked", "missing on the target's uplink, where packets still arrive", heardAgainst("h2/uplink"), "block"],
  ["vlan-trunked", "a port cannot be read, and packets arrive", heardAgainst("sw1/p2", unread), "silent"],
  ["vlan-trunked", "on every port, and packets do not arrive", tried(unheard()), "warn"],
  ["vlan-heard", "not tested", {}, "silent"],
  ["vlan-heard", "a broadcast arrived", tried({ isHeard: known(true) }), "pass"],
  ["vlan-heard", "a broadcast arrived, and nothing gets back", tried(returning(lost("eth0"))), "block"],
  [
    "vlan-heard",
    "one active member of the bond loses frames",
    tried(returning(arrived("eth0"), lost("eth1"))),
    "block",
  ],
  [
    "vlan-heard",
    "the standby member of the bond loses frames",
    tried(returning(arrived("eth0"), { ...lost("eth1"), isStandby: true })),
    "warn",
  ],
  ["vlan-heard", "only one direction could be tested", onUnreadPort(returning(untried("eth0"))), "unknown"],
  ["vlan-heard", "one direction, and the switches confirm every port", tried(returning(untried("eth0"))), "pass"],
  [
    "vlan-heard",
    "one of two VLANs was heard",
    onUnreadPort({ isHeard: known(true), untested: ["VLAN 20"] }),
    "unknown",
  ],
  [
    "vlan-heard",
    "the target's bridge is not readable",
    onUnreadPort({ isHeard: known(true), whyUnread: "" }),
    "unknown",
  ],
  ["vlan-heard", "a broadcast arrived, but the target's bridge drops it", heardAgainst("h2/uplink"), "silent"],
  ["vlan-heard", "no broadcast arrived, although it left the source", tried(unheard()), "block"],
  [
    "vlan-heard",
    "no broadcast arrived, between sites that LISP connects",
    { ...tried(unheard()), fabric: inTwoSites("lisp-across") },
    "silent",
  ],
  ["vlan-heard", "the broadcast arrived in another VLAN", tried({ ...unheard(), strayVlan: 40 }), "block"],
  ["vlan-heard", "the VM sends nothing", onUnreadPort(unheard({ hasLeft: known(false) })), "unknown"],
  [
    "vlan-heard",
    "the VM sends nothing, and the switches confirm every port",
    tried(unheard({ hasLeft: known(false) })),
    "silent",
  ],
  ["vlan-heard", "the source is not readable", onUnreadPort(unheard({ hasLeft: unknown("no shell") })), "unknown"],
  ["vlan-heard", "only the target receives frames of others", tried(hearing(false, true)), "warn"],
  ["vlan-heard", "neither host receives frames of others", tried(hearing(false, false)), "block"],
  ["vlan-heard", "only the source receives frames of others", tried(hearing(true, false)), "block"],
  [
    "vlan-heard",
    "listening failed",
    { ...tried({ isHeard: silence }), fabric: fabric({ "sw1/p2": unread }) },
    "unknown",
  ],
  ["vlan-heard", "listening failed, and the switches confirm every port", tried({ isHeard: silence }), "silent"],
];

const trunk20 = { kind: "trunk", trunks: [20] } as const;
const unread = { kind: "unknown", why: "no OVSDB" } as const;
const silence = unknown("tcpdump is not permitted");

function tried(proof: Omit<VlanProof, "mac" | "bridge">): Partial<MoveFacts> {
  return { vlanProofs: [{ mac: "52:54:00:00:00:01", bridge: "br0", vlan: 10, uplink: "uplink", ...proof }] };
}

const onUnreadPort = (proof: Omit<VlanProof, "mac" | "bridge">): Partial<MoveFacts> => ({
  ...tried(proof),
  fabric: fabric({ "sw1/p2": unread }),
});

const returning = (...returns: readonly ReturnFrame[]) => ({ isHeard: known(true), returns });
const arrived = (device: string): ReturnFrame => ({ device, isStandby: false, hasArrived: known(true) });
const lost = (device: string): ReturnFrame => ({ ...arrived(device), hasArrived: known(false) });
const untried = (device: string): ReturnFrame => ({ ...arrived(device), hasArrived: silence });

function unheard(change: Partial<VlanProof> = {}): Omit<VlanProof, "mac" | "bridge"> {
  return { isHeard: known(false), hasLeft: known(true), ...change };
}

function hearing(source: boolean, target: boolean): Omit<VlanProof, "mac" | "bridge"> {
  return unheard({ hearsOthers: { source: known(source), target: known(target) } });
}

function heardAgainst(port: string, vlans: typeof trunk20 | typeof unread = trunk20): Partial<MoveFacts> {
  return { ...tried({ isHeard: known(true) }), fabric: fabric({ [port]: vlans }) };
}

/** VLAN 10 does not leave the site of h1. */
function inTwoSites(mode: HostRoutePolicy["mode"]): Fabric {
  const { devices, ...rest } = fabric({ "sw1/p2": trunk20 });
  return {
    ...rest,
    sites: [{ name: "dc1" }, { name: "dc2" }],
    segments: [{ name: "web", vlan: 10, subnets: [] }],
    devices: devices.map((device) => ({ ...device, site: device.name === "h2" ? "dc2" : "dc1" })),
    hostRoutes: [{ segment: "web", mode, ingress: [] }],
  };
}

function withKnowledge(
  knowledge: Port["knowledge"],
  host: string,
  name: string,
  { devices, ...rest } = fabric(),
): Fabric {
  return {
    ...rest,
    devices: devices.map((device) => ({
      ...device,
      ports: device.ports.map((port) => (device.name === host && port.name === name ? { ...port, knowledge } : port)),
    })),
  };
}
