import { expect, test } from "vitest";
import type { FilterKind, GatewayPlan } from "../topology/lab-plan.ts";
import { planOf } from "../topology/plan-of.fixture.ts";
import { dropRules } from "./filters.ts";

const trunk = { kind: "trunk", vlanIds: [5, 110, 120] } as const;
const rules = (drops: readonly FilterKind[], gateways: readonly GatewayPlan[], only?: readonly string[]) =>
  dropRules({ drops, gateways: only }, gateways, trunk);
const { gateways } = planOf("one-dc-fhrp");

test("matches hellos of VRRP and HSRP in the segments of the link", () => {
  expect(rules(["hello"], gateways)).toEqual(["ip,nw_proto=112,dl_vlan=110", "ip,nw_proto=112,dl_vlan=120"]);
  expect(rules(["hello"], planOf("one-dc-hsrp").gateways, ["db"])).toEqual([
    "udp,nw_dst=224.0.0.102,tp_dst=1985,dl_vlan=120",
  ]);
  expect(rules(["hello"], planOf("one-dc-mlag").gateways)).toEqual([]);
});

test("GLBP: matches multicast and unicast messages, and the virtual MACs of all forwarders", () => {
  expect(rules(["hello", "virtualMac"], planOf("one-dc-glbp").gateways, ["web"])).toEqual([
    "dl_dst=00:07:b4:00:0a:00/ff:ff:ff:ff:ff:00,dl_vlan=110",
    "dl_src=00:07:b4:00:0a:00/ff:ff:ff:ff:ff:00,dl_vlan=110",
    "udp,tp_dst=3222,dl_vlan=110",
  ]);
});

test("matches the virtual MAC as source and target, and the address in ARP requests and replies", () => {
  expect(rules(["virtualMac", "gatewayArp"], gateways, ["web"])).toEqual([
    "arp,arp_spa=10.79.110.1,dl_vlan=110",
    "arp,arp_tpa=10.79.110.1,dl_vlan=110",
    "dl_dst=00:00:5e:00:01:6e,dl_vlan=110",
    "dl_src=00:00:5e:00:01:6e,dl_vlan=110",
  ]);
});

test("IPv6: matches neighbour discovery and the IPv6 virtual MAC", () => {
  expect(rules(["hello", "virtualMac", "gatewayArp"], planOf("one-dc-ipv6").gateways, ["web-ipv6"])).toEqual([
    "dl_dst=00:00:5e:00:02:6e,dl_vlan=110",
    "dl_src=00:00:5e:00:02:6e,dl_vlan=110",
    "icmp6,icmp_type=135,nd_target=fd00:10:79:110::1,dl_vlan=110",
    "icmp6,icmp_type=136,nd_target=fd00:10:79:110::1,dl_vlan=110",
    "ipv6,nw_proto=112,dl_vlan=110",
  ]);
});

test("access ports: matches untagged frames, only for gateways of the port's segment", () => {
  const access = { kind: "access", vlanId: 120 } as const;
  expect(dropRules({ drops: ["virtualMac"] }, gateways, access)).toEqual([
    "dl_dst=00:00:5e:00:01:78",
    "dl_src=00:00:5e:00:01:78",
  ]);
});

test("without filters there are no rules", () => {
  expect(dropRules(undefined, gateways, trunk)).toEqual([]);
  expect(rules(["hello", "virtualMac"], gateways, ["outside"])).toEqual([]);
});
