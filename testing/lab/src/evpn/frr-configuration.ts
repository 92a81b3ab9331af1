/**
 * FRR configuration of a leaf or border router (docs.frrouting.org, "EVPN"). Every cable has an external BGP session,
 * and each router has its own AS number (RFC 7938, 5.2).
 */
import { ROUTING_VNI } from "../topology/compile-evpn.ts";
import type { SegmentPlan, SpeakerPlan } from "../topology/lab-plan.ts";

const KEEPALIVE_S = 3;

export function frrConfiguration(
  speaker: SpeakerPlan,
  tenants: readonly SegmentPlan[],
  folder: string,
): Readonly<Record<"zebra" | "bgpd", string>> {
  const common = (daemon: string): readonly string[] => [
    `hostname ${speaker.node.name}`,
    "log timestamp precision 3",
    `log file ${folder}/${daemon}.log`,
  ];
  return {
    // Without a routing VNI, FRR does not exchange routes to single VMs.
    zebra: [...common("zebra"), `vni ${ROUTING_VNI}`, ""].join("\n"),
    bgpd: [...common("bgpd"), ...bgp(speaker, tenants), ""].join("\n"),
  };
}

function bgp(
  { as, loopback, neighbours, prefixes, prefixes6 }: SpeakerPlan,
  tenants: readonly SegmentPlan[],
): readonly string[] {
  const each = (line: (address: string) => string): readonly string[] => neighbours.map(({ address }) => line(address));
  const tenants6 = tenants.flatMap(({ subnet6 }) => subnet6 ?? []);
  const hasIpv6 = prefixes6.length > 0;
  return [
    // Keep host routes of tenants out of the underlay: they would cause routing loops during each migration.
    ...tenants.map(({ subnet }, index) => `ip prefix-list underlay seq ${index + 1} deny ${subnet} ge 32`),
    `ip prefix-list underlay seq ${tenants.length + 1} permit 0.0.0.0/0 le 32`,
    ...tenants6.map((subnet, index) => `ipv6 prefix-list underlay seq ${index + 1} deny ${subnet} ge 128`),
    ...(hasIpv6 ? [`ipv6 prefix-list underlay seq ${tenants6.length + 1} permit ::/0 le 128`] : []),
    `router bgp ${as}`,
    ` bgp router-id ${loopback}`,
    " no bgp ebgp-requires-policy",
    " bgp bestpath as-path multipath-relax",
    ...neighbours.flatMap((neighbour) => [
      ` neighbor ${neighbour.address} remote-as ${neighbour.as}`,
      ` neighbor ${neighbour.address} timers ${KEEPALIVE_S} ${3 * KEEPALIVE_S}`,
      ` neighbor ${neighbour.address} timers connect 1`,
      ` neighbor ${neighbour.address} advertisement-interval 0`,
    ]),
    " address-family ipv4 unicast",
    `  network ${loopback}/32`,
    ...prefixes.map((prefix) => `  network ${prefix}`),
    ...each((address) => `  neighbor ${address} prefix-list underlay out`),
    " exit-address-family",
    ...(hasIpv6
      ? [
          " address-family ipv6 unicast",
          ...prefixes6.map((prefix) => `  network ${prefix}`),
          ...each((address) => `  neighbor ${address} activate`),
          ...each((address) => `  neighbor ${address} prefix-list underlay out`),
          " exit-address-family",
        ]
      : []),
    " address-family l2vpn evpn",
    ...each((address) => `  neighbor ${address} activate`),
    "  advertise-all-vni",
    " exit-address-family",
  ];
}
