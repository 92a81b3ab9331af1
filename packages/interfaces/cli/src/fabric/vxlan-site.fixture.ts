/** A healthy VXLAN fabric as files: the leaves l1 to l3 of one platform, a spine, and a host with VLAN 10 and 20 on each leaf. */
import type { FabricReport } from "@trunkline/report";
import { blocks, reportOf } from "./small-site.fixture.ts";
import type { Edit } from "./small-site.fixture.ts";

const numbers = ["1", "2", "3"];
const trunk = "description e# vmnic0; switchport mode trunk";
const neighbour = "neighbor 10.9.9.9 remote-as 65000; neighbor 10.9.9.9 send-community extended";
const prefixed = (prefix: string, ...lines: readonly string[]): readonly string[] =>
  lines.map((line) => `${prefix} ${line}`);

/** `#` is the number of the leaf. A text with `@` is repeated for each VLAN. */
const leaves = {
  eos: [
    "!RANCID-CONTENT-TYPE: arista",
    "hostname l#",
    "vlan @",
    `interface Ethernet1; ${trunk}`,
    "interface Ethernet9; no switchport; mtu 9000; ip address 10.1.#.1/31",
    "interface Loopback1; ip address 10.2.0.#/32",
    "interface Vxlan1; vxlan source-interface Loopback1",
    " vxlan vlan @ vni 50@",
    `router bgp 65000; router-id 10.2.0.#; ${neighbour}; address-family evpn;  neighbor 10.9.9.9 activate`,
    " vlan @;  rd 10.2.0.#:@;  route-target both 1:@;  redistribute learned",
  ],
  "nx-os": [
    "!RANCID-CONTENT-TYPE: cisco-nx",
    "hostname l#",
    "vlan @; vn-segment 50@",
    `interface Ethernet1/1; ${trunk}`,
    "interface Ethernet1/9; no switchport; mtu 9000; ip address 10.1.#.1/31",
    "interface loopback1; ip address 10.2.0.#/32",
    "interface nve1; no shutdown; host-reachability protocol bgp; source-interface loopback1",
    " member vni 50@;  ingress-replication protocol bgp",
    "router bgp 65000; template peer S;  remote-as 65000;  address-family l2vpn evpn;   send-community both; neighbor 10.9.9.9;  inherit peer S",
    "evpn",
    " vni 50@ l2;  rd auto;  route-target both auto",
  ],
  ios: [
    "version 17.9",
    "system mtu 9000",
    "hostname l#",
    "l2vpn evpn instance @ vlan-based; encapsulation vxlan; replication-type ingress",
    "vlan configuration @; member evpn-instance @ vni 50@",
    `interface GigabitEthernet1/1; ${trunk}`,
    "interface GigabitEthernet1/9; no switchport; ip address 10.1.#.1 255.255.255.254",
    "interface Loopback1; ip address 10.2.0.# 255.255.255.255",
    "interface nve1; host-reachability protocol bgp; source-interface Loopback1",
    " member vni 50@ ingress-replication",
    `router bgp 65000; ${neighbour}; address-family l2vpn evpn;  neighbor 10.9.9.9 activate`,
  ],
  "aos-cx": [
    "!Version ArubaOS-CX",
    "hostname l#",
    "vlan @",
    "interface 1/1/1; description e# vmnic0; no routing; vlan trunk allowed all",
    "interface 1/1/9; mtu 9000; ip address 10.1.#.1/31",
    "interface vxlan 1; source ip 10.2.0.#; no shutdown",
    " vni 50@;  vlan @",
    "evpn",
    " vlan @;  rd auto;  route-target export auto;  route-target import auto",
    `router bgp 65000; ${neighbour}; address-family l2vpn evpn;  neighbor 10.9.9.9 activate`,
  ],
  junos: prefixed(
    "set",
    "system host-name l#",
    'interfaces xe-0/0/1 description "e# vmnic0"',
    ...prefixed("interfaces xe-0/0/1 unit 0 family ethernet-switching", "interface-mode trunk", "vlan members v@"),
    "interfaces xe-0/0/9 unit 0 family inet address 10.1.#.1/31",
    "interfaces xe-0/0/9 mtu 9014",
    "interfaces lo0 unit 0 family inet address 10.2.0.#/32",
    "vlans v@ vlan-id @",
    "vlans v@ vxlan vni 50@",
    ...prefixed(
      "switch-options",
      "vtep-source-interface lo0.0",
      "route-distinguisher 10.2.0.#:1",
      "vrf-target target:1:1",
      "vrf-target auto",
    ),
    "routing-options autonomous-system 65000",
    ...prefixed(
      "protocols",
      "bgp group s neighbor 10.9.9.9",
      "bgp group s family evpn signaling",
      "evpn encapsulation vxlan",
      "evpn extended-vni-list 50@",
    ),
  ),
  nclu: prefixed(
    "net add",
    "hostname l#",
    "interface swp1 alias e# vmnic0",
    "interface swp9 ip address 10.1.#.1/31",
    "interface swp9 mtu 9000",
    "loopback lo ip address 10.2.0.#/32",
    "bridge bridge ports swp1",
    "bridge bridge vids @",
    ...prefixed("vxlan vni50@", "vxlan id 50@", "bridge access @", "vxlan local-tunnelip 10.2.0.#"),
    "bgp autonomous-system 6500#",
    "bgp l2vpn evpn neighbor swp9 activate",
    "bgp l2vpn evpn advertise-all-vni",
  ),
  nvue: prefixed(
    "nv set",
    "system hostname l#",
    "interface swp1 description 'e# vmnic0'",
    "interface swp1 bridge domain br_default",
    "interface swp9 ip address 10.1.#.1/31",
    "interface lo ip address 10.2.0.#/32",
    "bridge domain br_default vlan @ vni 50@",
    "nve vxlan source address 10.2.0.#",
    "evpn enable on",
    "router bgp autonomous-system 6500#",
    "vrf default router bgp neighbor swp9 address-family l2vpn-evpn enable on",
  ),
  ifupdown: [
    "iface lo; address 10.2.0.#/32; vxlan-local-tunnelip 10.2.0.#",
    "iface swp1; alias e# vmnic0",
    "iface swp9; mtu 9000; address 10.1.#.1/31",
    "iface vni@; vxlan-id 50@; bridge-access @",
    "iface bridge; bridge-vlan-aware yes; bridge-ports swp1 vni10 vni20; bridge-vids 10 20",
    "frr version 8",
    "router bgp 6500#; address-family l2vpn evpn;  neighbor swp9 activate;  advertise-all-vni",
  ],
} as const;

export type LeafKind = keyof typeof leaves;

const filled = (texts: readonly string[], number: string): string =>
  blocks(
    ...texts.flatMap((text) => (text.includes("@") ? ["10", "20"].map((vlan) => text.replaceAll("@", vlan)) : text)),
  ).replaceAll("#", number);

const forAll = (head: string, text: string): string =>
  blocks(head) + numbers.map((number) => filled([text], number)).join("");

export const vxlanReport = async (kind: LeafKind, ...edits: readonly Edit[]): Promise<FabricReport> =>
  await reportOf(
    new Map([
      ...numbers.map((number) => [`l${number}`, filled(leaves[kind], number)] as const),
      ["spine", forAll("hostname spine", "interface Ethernet#; no switchport; mtu 9000; ip address 10.1.#.0/31")],
      ["vInfo.csv", forAll("VM,Powerstate,CPUs,Memory,Host,Cluster", "vm#,poweredOn,1,4096,e#,all")],
      ["vNetwork.csv", forAll("VM,Adapter,Network,Switch,Host", "vm#,Vmxnet3,net@,s,e#")],
      ["vNIC.csv", forAll("Host,Network Device,Speed,Switch", "e#,vmnic0,10000,s")],
      ["vPort.csv", forAll("Host,Port Group,Switch,VLAN", "e#,net@,s,@")],
    ]),
    ...edits,
  );

export const onLeaves =
  (editOf: (leaf: string) => Edit): Edit =>
  (files) => {
    for (const number of numbers) editOf(`l${number}`)(files);
  };
