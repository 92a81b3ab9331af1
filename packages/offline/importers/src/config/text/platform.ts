/** Recognises the syntax of a configuration by its content. Files of Oxidized and RANCID often have no extension. */
import type { Line } from "./saved-lines.ts";

export type IndentedPlatform = "ios" | "nx-os" | "eos" | "aos-cx" | "os10";
export type CumulusSyntax = "nv-set" | "net-add" | "interfaces" | "nvue-yaml";

export type Syntax =
  | { readonly kind: "indented"; readonly platform: IndentedPlatform }
  | { readonly kind: "junos" }
  | { readonly kind: "cumulus"; readonly syntax: CumulusSyntax }
  | { readonly kind: "unsupported"; readonly system: string };

export function syntaxOf(lines: readonly Line[]): Syntax | undefined {
  const text = lines.map((line) => line.text).join("\n");
  const system = unsupported.find(([, pattern]) => pattern.test(text))?.[0];
  // A backup of Cumulus Linux can contain its frr.conf.
  if (system !== undefined && (system !== "FRRouting" || !cumulus.some(([, pattern]) => pattern.test(text))))
    return { kind: "unsupported", system };
  if (os10.test(text)) return { kind: "indented", platform: "os10" };
  const syntax = cumulus.find(([, pattern]) => pattern.test(text))?.[0];
  if (syntax !== undefined) return { kind: "cumulus", syntax };
  if (junos.test(text)) return { kind: "junos" };
  if (!/^(?:(?:hostname|switchname) \S+$|interface [a-z-]* ?\d|vlan \d[\d,-]*$)/im.test(text)) return undefined;
  const scores = markers.map(([platform, ...levels]) => ({
    platform,
    // A header outweighs all commands, and a command outweighs the names of the interfaces.
    score: levels.reduce((sum, patterns) => sum * 100 + patterns.filter((pattern) => pattern.test(text)).length, 0),
  }));
  const [best] = scores.toSorted((left, right) => right.score - left.score);
  // Many makes name their interfaces as Cisco does, so these names count only beside Cisco's way to write a port.
  const least = /^(?:no )?switchport(?: mode| access| trunk|$)|^ip address /m.test(text) ? 1 : 100;
  const hasHeader = best !== undefined && best.score >= 100 ** 2;
  if (best !== undefined && best.score >= least && (hasHeader || !foreignLines.test(text)))
    return { kind: "indented", platform: best.platform };
  return /^hostname /m.test(text) && /^(?:interface|vlan) /m.test(text)
    ? { kind: "unsupported", system: "an unknown system" }
    : undefined;
}

const os10 =
  /^(?:vlt-domain \d|vlt-port-channel \d|! Version 10\.\d|interface ethernet ?\d+\/\d+\/\d+(?::\d)?\n(?:.*\n){0,8}flowcontrol receive|interface mgmt ?1\/1\/1)/m;

/** Ways to assign VLANs or to name ports that no supported platform has. */
const foreignLines =
  /^(?:(?:un)?tagged |vlan (?:participation|pvid|tagging|members) |switchport (?:general|hybrid|pvid|native vlan|allowed vlan|mode (?:general|hybrid)|trunk (?:vlan-allowed|native-vlan|allowed vlan only))|port-name |interface (?:ten-gigabitEthernet |aux$|[eg]pon ?\d|T?GigaEthernet|TFGigabit|AggregatePort|eth-\d|port\d+\.\d|ve \d)|config-file-header|(?:no )?spanning-tree enable$|trusted vlan |controller-ip )/m;

/** Systems that resemble a supported one, but give the same lines another meaning. */
const unsupported: readonly (readonly [string, RegExp])[] = [
  [
    "Cisco IOS XR",
    /^(?:!! IOS XR|!RANCID-CONTENT-TYPE: (?:cisco-xr|ios-xr)|interface (?:MgmtEth|Bundle-Ether)\d|ipv4 address \d\S+ 255\.)/m,
  ],
  ["Cisco ASA", /^(?:ASA Version \d|nameif \S+$)/m],
  ["Dell OS9", /^(?:vlt domain \d|interface ManagementEthernet )/m],
  ["Ruckus or Brocade", /^(?:ver V?\d+\.\d+\.\d|vlan \d+ (?:name .* )?by port$)/m],
  ["MikroTik RouterOS", /^\/(?:interface (?:bridge|ethernet|vlan)|system identity)\b/m],
  ["SONiC", /^"DEVICE_METADATA": ?\{/m],
  ["FRRouting", /^frr (?:version|defaults) /m],
  [
    "NVIDIA Onyx",
    /^(?:protocol mlag$|interface mlag-port-channel \d|interface ethernet \d+\/\d+ (?:switchport|speed|mtu|description) )/m,
  ],
  ["Comware or Huawei VRP", /^(?:sysname \S+$|port link-(?:type|mode) )/m],
  ["ArubaOS-Switch", /^; \S+ Configuration Editor/m],
  ["VyOS", /^(?:set interfaces ethernet eth\d|ethernet eth\d+ \{)/m],
];

const cumulus: readonly (readonly [CumulusSyntax, RegExp])[] = [
  ["nv-set", /^(?:sudo )?nv set (?:interface|bridge|system) /m],
  ["net-add", /^(?:sudo )?net add (?:interface|bond|bridge|hostname|vlan|loopback) /m],
  ["interfaces", /^iface swp\d|^# ports\.conf|^(?:bond-slaves|bridge-ports) .*swp\d/m],
  ["nvue-yaml", /^- set:$/m],
];

const junos =
  /^(?:set (?:groups \S+ )?(?:system host-name|interfaces (?:[a-z]{2,3}-\d|(?:ae|lo|em|fxp)\d|irb|interface-range)|vlans \S+ vlan-id)|(?:replace: )?(?:interfaces|vlans) \{|host-name \S+;)/m;

type Patterns = readonly RegExp[];

/** For each platform: headers, commands that only this platform has, and names of interfaces. */
const markers: readonly (readonly [IndentedPlatform, Patterns, Patterns, Patterns])[] = [
  [
    "ios",
    [/^!RANCID-CONTENT-TYPE: (?:cisco|ios)$/m, /^! ?Cisco IOS /m, /^Current configuration : \d+ bytes/m],
    [
      /^version 1[2-7]\.\d+$/m,
      /^(?:boot-start-marker|service timestamps|spanning-tree extend system-id|line con 0|switch virtual domain)/m,
      /^interface (?:range )?(?:Fast|\w*Gig)\w* ?\d/m,
      /^ip address \S+ 255\./m,
      /^(?:standby \d* ?ip|glbp \d+ ip|switchport trunk encapsulation|switchport nonegotiate)/m,
    ],
    [/^interface (?:Ethernet0\/|Port-channel|(?:range )?(?:Gi|Te|Fa)\d|Serial)/m],
  ],
  [
    "nx-os",
    [
      /^!RANCID-CONTENT-TYPE: (?:cisco-nx|ios-nx|nexus)/m,
      /^! ?Cisco Nexus Operating System/m,
      /^boot (?:nxos|kickstart) /m,
    ],
    [
      /^version \d+\.\d+\(\d/m,
      /^feature (?:lacp|vpc|interface-vlan|hsrp|otv|lldp|bgp|ospf|nv overlay|telnet|vrrp|glbp)/m,
      /^(?:vdc \S+ id|vrf context|vrf member|switchname) /m,
      /^(?:vpc (?:domain|peer-link|\d)|hsrp \d|spanning-tree port type|(?:no )?system default switchport)/m,
      /^interface (?:mgmt0|nve1|port-channel\d)/m,
    ],
    [/^interface Eth(?:ernet)? ?[1-9]\d*\/\d/im, /^!Command: show /m],
  ],
  [
    "eos",
    [/^!RANCID-CONTENT-TYPE: arista/m, /^! device: .*EOS/m, /^! ?boot system \S+\.swi/m],
    [
      /^(?:no aaa root|transceiver qsfp default-mode|service routing protocols model|vlan internal order)/m,
      /^(?:mlag configuration|mlag \d|(?:switchport )?trunk group |spanning-tree mode mstp)/m,
      /^(?:vrf instance |management api |ip virtual-router |ip address virtual )/m,
      /^interface (?:Management\d|Vxlan1|Port-Channel\d)/m,
    ],
    [/^interface Ethernet\d+$/m],
  ],
  [
    "aos-cx",
    [/^! ?(?:Version )?(?:ArubaOS-CX|AOS-CX)/m],
    [
      /^vlan (?:trunk (?:native|allowed)|access) /m,
      /^(?:vsx|no routing|interface mgmt)$/m,
      /^interface lag \d/m,
      /^interface \d+\/\d+\/\d/m,
    ],
    [],
  ],
];
