/** Seeded configurations of a guest, of its target's bridge and of the switch port, and the scripts that set them. */
import { randomOf } from "./move-history.fixture.ts";

const closed = "iptables -P FORWARD DROP";
const nft = (rules: string): string =>
  `nft 'table inet site { chain through { type filter hook forward priority 0; ${rules}; }; }'`;

const openFirewalls = {
  none: "true",
  "closed except for bridges": `${closed}; iptables -A FORWARD -m physdev --physdev-is-bridged -j ACCEPT`,
  "closed, but not called": `${closed}; sysctl -q net.bridge.bridge-nf-call-iptables=0`,
  "nftables that accepts the bridge": nft('policy drop; iifname "br-vm" accept'),
};
const closedFirewalls = {
  closed,
  "closed except for ping": `${closed}; iptables -A FORWARD -p icmp -j ACCEPT`,
  "closed for IPv6": "ip6tables -P FORWARD DROP",
  "nftables with a closed port": nft("tcp dport 7 drop"),
};
const firewalls = new Map(Object.entries({ ...openFirewalls, ...closedFirewalls }));

export interface GuestConfiguration {
  readonly firewall: string;
  readonly spanningTree: "nowhere" | "source" | "target";
  readonly hasTag: boolean;
  readonly portHasVlan: boolean;
  readonly hasSecondMac: boolean;
  readonly mtu: number;
  readonly portMtu: number;
}

/** Returns each fault once, and as many configurations without a fault. All other properties are drawn. */
export function guestConfigurationsOf(seed: number): readonly GuestConfiguration[] {
  const random = randomOf(seed);
  const pick = <Item>(...items: readonly Item[]): Item => items[random(items.length)] as Item;
  const fixed: readonly Partial<GuestConfiguration>[] = [
    ...[...firewalls.keys()].map((firewall) => ({ firewall })),
    { spanningTree: "target" },
    { spanningTree: "source" },
    { hasTag: true, portHasVlan: false },
    { hasTag: false, portHasVlan: false },
    { hasTag: true, hasSecondMac: true },
    { mtu: 9000, portMtu: 1500 },
    { mtu: 1500, portMtu: 1450 },
    { mtu: 9000 },
  ];
  return fixed.map((given) => {
    const { hasTag = pick(true, false), mtu = pick(1500, 9000) } = given;
    return {
      firewall: pick(...Object.keys(openFirewalls)),
      spanningTree: pick("nowhere", "source"),
      hasTag,
      portHasVlan: hasTag || pick(true, false),
      hasSecondMac: pick(true, false),
      mtu,
      portMtu: pick(mtu, 9000),
      ...given,
    };
  });
}

/** The checks that name the faults of a configuration. Only the connections decide whether it loses traffic. */
export const causesOf = (given: GuestConfiguration): readonly string[] => [
  ...(given.firewall in closedFirewalls ? ["bridge-firewall"] : []),
  ...(given.spanningTree === "target" ? ["spanning-tree"] : []),
  ...(given.hasTag && !given.portHasVlan ? ["guest-vlan"] : []),
  ...(given.portMtu < given.mtu ? ["frame-size"] : []),
];

/** Each script also undoes the previous configuration. */
export function hostScript({ mtu, firewall, spanningTree }: GuestConfiguration, role: string): string {
  return `nft flush ruleset; sysctl -q net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1
ip link set br-vm type bridge stp_state 0
for port in $(ls /sys/class/net/br-vm/brif); do ip link set $port mtu ${mtu}; bridge link set dev $port state 3; done
ip link set br-vm mtu ${mtu} type bridge forward_delay 1500 stp_state ${Number(spanningTree === role)}
${role === "target" ? firewalls.get(firewall) : ""}`;
}

/** A physical switch does not fragment packets, as br_netfilter would. */
export const switchScript = ({ portMtu, portHasVlan }: GuestConfiguration, target: string): string =>
  `ebtables -F; sysctl -q net.bridge.bridge-nf-call-iptables=0 net.bridge.bridge-nf-call-ip6tables=0
for port in kvm1-vm kvm2-vm kvm3-vm; do ip link set $port mtu 9000; done; ip link set ${target}-vm mtu ${portMtu}
${portHasVlan ? "" : `for way in -i -o; do ebtables -A FORWARD $way ${target}-vm -p 802_1Q --vlan-id 40 -j DROP; done`}`;

/** The guest's own network, its VLAN, and the network of its second MAC address, by their numbers in addresses. */
const networks = { lan: 30, tagged: 40, veth1: 50 };

/**
 * Puts a bridge with a second MAC address into a guest. Like routers, the guests keep their neighbours for an hour, so
 * that no broadcast repairs the switch's table.
 * @param number the last part of the guest's addresses.
 */
export const guestSetup = (number: number): string =>
  `echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore
for name in accept_dad router_solicitations; do echo 0 >/proc/sys/net/ipv6/conf/default/$name; done
echo 1 >/proc/sys/net/ipv6/conf/default/keep_addr_on_down
brctl addbr lan; ip link set lan address $(cat /sys/class/net/eth0/address); ip link add type veth
ip link add link lan name tagged type vlan id 40
ip address flush dev eth0; brctl addif lan eth0; brctl addif lan veth0; ip link set lan up; ip link set veth0 up
${Object.entries(networks)
  .map(
    ([device, network]) =>
      `ip address add 192.168.${network}.${number}/24 dev ${device}; ip address add fd00:${network}::${number}/64 dev ${device}`,
  )
  .join("\n")}
for file in /proc/sys/net/*/neigh/*/base_reachable_time_ms; do echo 3600000 >$file; done
head -c 60000 /dev/zero >/data/payload
nc -ll -p 7 -e /bin/cat </dev/null >/dev/null 2>&1 &
ping 192.168.30.9 -c 1`;

/** A guest with a VLAN uses it once a second. */
export const guestScript = ({ mtu, hasTag, hasSecondMac }: GuestConfiguration, peer: number): string =>
  `for device in eth0 veth0 veth1 lan tagged; do ip link set $device mtu ${mtu}; done
kill $(cat /data/ping); ip link set tagged ${hasTag ? "up" : "down"}; ip link set veth1 ${hasSecondMac ? "up" : "down"}
for device in lan tagged veth1; do ip neigh flush dev $device; done
ping 192.168.40.${peer} </dev/null >/dev/null 2>&1 & echo $! >/data/ping`;

export const addressesOf = ({ hasTag, hasSecondMac }: GuestConfiguration, number: number): readonly string[] =>
  [networks.lan, ...(hasTag ? [networks.tagged] : []), ...(hasSecondMac ? [networks.veth1] : [])].flatMap((network) => [
    `192.168.${network}.${number}`,
    `fd00:${network}::${number}`,
  ]);
