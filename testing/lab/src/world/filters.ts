/**
 * Link filters as OpenFlow rules that drop frames at the receiving port. Both ends have the rules, so they work in both
 * directions. Dropped frames have crossed the cable and appear in its counters.
 *
 * The rules have their own cookie, so that they can be replaced together.
 */
import { dirname, join } from "node:path";
import type { LabContext } from "../context.ts";
import { virtualMacText } from "@trunkline/packets";
import { MULTICAST } from "../hsrp/messages.ts";
import { run } from "../process/run.ts";
import type { BridgePlan, CableEnd, CablePlan, FilterKind, FilterPlan, GatewayPlan } from "../topology/lab-plan.ts";
import { BRIDGE } from "./open-vswitch.ts";

/** "tlfilter" in ASCII. */
const COOKIE = "0x746c66696c746572";
const PRIORITY = 1000;

export function managementSocket(bridge: BridgePlan): string {
  return join(dirname(bridge.controlSocket), `${BRIDGE}.mgmt`);
}

export async function ensureFilters(context: LabContext, cable: CablePlan): Promise<void> {
  if (context.plan.gateways.length > 0) await setFilters(context, cable, cable.filters);
}

export async function setFilters(
  context: LabContext,
  cable: CablePlan,
  filters: FilterPlan | undefined,
): Promise<void> {
  for (const end of [cable.a, cable.b]) {
    const bridge = context.plan.bridges.find((candidate) => candidate.node.name === end.node.name);
    if (bridge === undefined) continue;
    await setRules(bridge, end, dropRules(filters, context.plan.gateways, end.vlans), context.signal);
  }
}

async function setRules(
  bridge: BridgePlan,
  end: CableEnd,
  rules: readonly string[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const port = `in_port=${end.port}`;
  const lines = [
    `delete cookie=${COOKIE}/-1,${port}`,
    ...rules.map((rule) => `add cookie=${COOKIE},priority=${PRIORITY},${port},${rule},actions=drop`),
  ];
  const command = ["ovs-ofctl", "-O", "OpenFlow14", "--bundle", "add-flows", `unix:${managementSocket(bridge)}`, "-"];
  await run(command, { input: `${lines.join("\n")}\n`, signal });
}

/** Neighbour solicitation and advertisement, the IPv6 equivalent of ARP (RFC 4861, 4.3 and 4.4). */
const [neighbourSolicitation, neighbourAdvertisement] = [135, 136];

export function dropRules(
  filters: FilterPlan | undefined,
  gateways: readonly GatewayPlan[],
  vlans: CableEnd["vlans"],
): readonly string[] {
  if (filters === undefined || vlans === undefined) return [];
  const affected = gateways.filter(({ name, segment }) => {
    const isCarried =
      vlans.kind === "access" ? vlans.vlanId === segment.vlanId : vlans.vlanIds.includes(segment.vlanId);
    return isCarried && (filters.gateways?.includes(name) ?? true);
  });
  const rules = filters.drops.flatMap((kind) =>
    affected.flatMap((gateway) => {
      const tag = vlans.kind === "access" ? "" : `,dl_vlan=${gateway.segment.vlanId}`;
      return matchesOf(kind, gateway).map((match) => `${match}${tag}`);
    }),
  );
  return [...new Set(rules)].toSorted();
}

function matchesOf(kind: FilterKind, gateway: GatewayPlan): readonly string[] {
  switch (kind) {
    case "hello":
      return helloMatches(gateway);
    case "virtualMac":
      return macMatches(gateway).flatMap((mac) => [`dl_src=${mac}`, `dl_dst=${mac}`]);
    case "gatewayArp":
      return gateway.address.includes(":")
        ? [neighbourSolicitation, neighbourAdvertisement].map(
            (type) => `icmp6,icmp_type=${type},nd_target=${gateway.address}`,
          )
        : [`arp,arp_spa=${gateway.address}`, `arp,arp_tpa=${gateway.address}`];
  }
}

function macMatches(gateway: GatewayPlan): readonly string[] {
  if (gateway.kind === "static") return [];
  if (gateway.kind !== "glbp") return [gateway.mac];
  return [`${virtualMacText({ protocol: "glbp", group: gateway.group, forwarder: 0 })}/ff:ff:ff:ff:ff:00`];
}

/** Matches hellos of all groups in the segment, because OpenFlow cannot match the group number. */
function helloMatches(gateway: GatewayPlan): readonly string[] {
  switch (gateway.kind) {
    case "vrrp":
      // IP protocol 112 (RFC 9568, 5.1.1.4).
      return [gateway.address.includes(":") ? "ipv6,nw_proto=112" : "ip,nw_proto=112"];
    case "hsrp":
      return [`udp,nw_dst=${MULTICAST[gateway.version].routers},tp_dst=1985`];
    case "glbp":
      return ["udp,tp_dst=3222"];
    case "mlag":
    case "anycast":
    case "static":
      return [];
  }
}
