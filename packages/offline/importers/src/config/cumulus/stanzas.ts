/**
 * Translates the syntaxes of Cumulus Linux to the attributes of /etc/network/interfaces (ifupdown2), which NCLU and NVUE
 * generate on the switch.
 */
import { remembered } from "@trunkline/model";
import { numbered, refuseManyInterfaces } from "../switch-config.ts";
import type { CumulusSyntax } from "../text/platform.ts";
import type { Line } from "../text/saved-lines.ts";

export interface Attribute {
  readonly key: string;
  readonly value: string;
  readonly line: number;
  /** Set for a line of a separate frr.conf. */
  readonly file?: string;
}

export interface Stanza {
  readonly line: number;
  readonly attributes: Attribute[];
}

/** Name of the stanza with the settings of the whole switch. No interface can have this name. */
export const system = " system";

export const all = (stanza: Stanza | undefined, key: string): readonly Attribute[] =>
  stanza?.attributes.filter((attribute) => attribute.key === key) ?? [];
export const last = (stanza: Stanza | undefined, key: string): Attribute | undefined =>
  stanza?.attributes.findLast((attribute) => attribute.key === key);

/** The configuration of FRRouting that was saved beside /etc/network/interfaces. */
export interface RoutingFile {
  readonly name: string;
  readonly lines: readonly Line[];
}

type Add = (name: string, line: number, key?: string, value?: string) => void;

export function stanzasOf(
  syntax: CumulusSyntax,
  file: string,
  lines: readonly Line[],
  routing?: RoutingFile,
): ReadonlyMap<string, Stanza> {
  const stanzas = new Map<string, Stanza>();
  const add: Add = (name, line, key, value = "") => {
    refuseManyInterfaces(stanzas.size, file);
    const stanza = remembered(stanzas, name, () => ({ line, attributes: [] }));
    if (key !== undefined) stanza.attributes.push({ key, value, line });
  };
  if (syntax === "interfaces") {
    readInterfacesFile(lines, add);
    readFrr(routing?.lines ?? lines, (name, line, key, value = "") => {
      add(name, line);
      if (key !== undefined) stanzas.get(name)?.attributes.push({ key, value, line, file: routing?.name });
    });
  } else
    for (const { text, number } of syntax === "nvue-yaml" ? commandsOfYaml(lines) : lines) {
      const [, tool, verb, rest = ""] =
        /^(?:sudo )?(net|nv) (add|del|set|unset) (.*)$/.exec(text.replaceAll(/ +/g, " ")) ?? [];
      if (verb === "del" || verb === "unset") {
        const names = /^(?:interface|bond) (\S+) .*(?:bridge|bond)/.exec(rest)?.[1];
        if (/\b(?:vxlan|evpn|vni)\b/.test(rest)) add(system, number, "evpn-unread");
        const removed = / bridge (?:vids|domain \S+ vlan) ([\d,-]+)$/.exec(rest)?.[1];
        for (const name of expanded(names ?? ""))
          add(name, number, removed === undefined ? "bridge-unread" : "bridge-vids-removed", removed);
        if (names === undefined) noteRemoval(rest, number, add);
      } else if (tool !== undefined) {
        (tool === "net" ? readNclu : readNvue)(rest, number, add);
        apply(evpnRules, [system], rest, number, add);
      }
    }
  if (syntax === "net-add") addDerivedVlans(stanzas, add);
  return stanzas;
}

/** NCLU adds each VLAN with an interface to the bridge. Only the commands that a switch prints list these VLANs. */
function addDerivedVlans(stanzas: ReadonlyMap<string, Stanza>, add: Add): void {
  if ([...stanzas.values()].some((stanza) => last(stanza, "bridge-vlan-aware") && last(stanza, "bridge-vids"))) return;
  for (const [name, { line }] of stanzas) {
    const vlan = /^vlan(\d+)$/.exec(name)?.[1];
    if (vlan === undefined) continue;
    add("bridge", line, "bridge-vlan-aware", "yes");
    add("bridge", line, "bridge-vids", vlan);
  }
}

/** Removals are not translated. One that concerns a port or a bridge must not get lost. */
function noteRemoval(text: string, line: number, add: Add): void {
  const list = /^(?:interface|bond|bridge(?: domain)?) (\S+)(?! (?:alias|description))(?: |$)/.exec(text)?.[1];
  for (const name of expanded(list ?? "")) add(name, line, "unread", "unset");
}

/** Expands `swp1-3,7,bond1`, `swp1s0-3` and `glob swp1-4`. A number without a name continues the previous name. */
export function expanded(list: string): readonly string[] {
  let stem = "";
  return list
    .split(/[ ,]+/, 512)
    .filter((part) => part !== "" && part !== "glob")
    .flatMap((part) => {
      const [, name = "", first, last = first] = /^(swp\d+s|[a-z_]*)\[?(\d+)(?:-(?:swp)?(\d+))?\]?$/i.exec(part) ?? [];
      if (first === undefined || (name !== "" && first === last)) {
        stem = name;
        return [part];
      }
      if (name !== "") stem = name;
      return numbered(stem, Number(first), Number(last));
    });
}

function readInterfacesFile(lines: readonly Line[], add: Add): void {
  let name: string | undefined;
  let isNameNext = false;
  for (const { text, number } of lines) {
    if (text === "") continue;
    const [key = "", ...words] = text.split(/ +/);
    // Backups put the files one after another, with /etc/hostname first.
    if (words.length === 0 && /^[a-z][\w.-]*$/i.test(key) && (isNameNext || number === lines[0]?.number))
      add(system, number, "hostname", key);
    isNameNext = /^#.*\bhostname\b/i.test(text) || (isNameNext && text.startsWith("#"));
    if (key === "iface") {
      name = words[0];
      if (name !== undefined) add(name, number);
    } else if (key === "hostname") add(system, number, key, words[0]);
    else if (key === "router") {
      add(system, number, "protocol", words[0]);
      name = undefined;
    } else if (text.startsWith("ip route ")) add(system, number, "route", words.slice(1).join(" "));
    else if (/^(?:auto|frr|interface|source)$/.test(key)) name = undefined;
    else if (name !== undefined && !key.startsWith("#")) add(name, number, key.replaceAll("_", "-"), words.join(" "));
  }
}

/** Puts the lines of FRRouting into the words of NCLU. */
function readFrr(lines: readonly Line[], add: Add): void {
  let [scope, isInVrf] = ["", false];
  for (const { text, number } of lines) {
    if (text.startsWith("router ")) isInVrf = text.includes(" vrf ");
    if (/^(?:router|vrf|address-family|exit-address-family)\b/.test(text))
      scope = text.startsWith("vrf ") ? text : text.endsWith(" evpn") && !isInVrf ? "bgp evpn" : "";
    if (scope.startsWith("bgp") && /^(?:vni \d+$|exit-vni|neighbor |advertise-all)/.test(text))
      scope = text.startsWith("vni") ? `bgp evpn ${text}` : "bgp evpn";
    apply(evpnRules, [system], `${scope} ${text}`.replace(/^ router bgp/, "bgp autonomous-system"), number, add);
  }
}

const evpnRules: Rules = [
  [/^(?:vrf default )?(?:router )?bgp autonomous-system (\S+)$/, "asn"],
  [/^bgp (?:l2vpn )?evpn advertise-all-vni|^evpn (?:enable on|state enabled)/, "evpn"],
  [
    /^bgp (?:l2vpn )?evpn neighbor \S+ activate|^vrf default router bgp (?:neighbor|peer-group) .* l2vpn-evpn (?:enable on|state enabled)/,
    "evpn-neighbour",
  ],
  [/^(?:bgp (?:l2vpn )?)?evpn vni (\d+ route-target .*)/, "vni-target"],
  [
    /^bgp (?:l2vpn )?evpn (?:neighbor \S+ route-map|autort|flooding disable)|l2vpn-evpn policy \S+ route-map|^nve vxlan (?:port (?!4789)|(?:flooding )?(?:enable off|state disabled))/,
    "evpn-unread",
  ],
  [/^vrf \S+ (?:evpn )?vni (\d+)/, "routed-vni"],
  [/^bridge domain \S+ vlan \d+ vni (\d+ flooding (?:head|multicast).*)/, "vni-flooding"],
  [/^nve vxlan flooding (.*)/, "flooding"],
];

/** The first matching rule gives the attribute. Its first group is the value. */
type Rules = readonly (readonly [RegExp, string])[];

function apply(rules: Rules, names: readonly string[], text: string, line: number, add: Add): void {
  const [pattern, key] = rules.find(([candidate]) => candidate.test(text)) ?? [];
  for (const name of names) add(name, line, key, pattern?.exec(text)?.[1]);
}

const ncluRules: Rules = [
  [/^(?:bridge )?ports (.*)/, "bridge-ports"],
  [/^(?:bridge )?(?:vids|trunk vlans) (.*)/, "bridge-vids"],
  [/^(?:bridge )?pvid (.*)/, "bridge-pvid"],
  [/^bridge access (.*)/, "bridge-access"],
  [/^bridge trunk$/, "bridge-domain"],
  [/^bridge allow-untagged (.*)/, "bridge-allow-untagged"],
  [/^bridge .*(?:vlan|vid)/, "bridge-unread"],
  [/^vlan-protocol (.*)/, "bridge-vlan-protocol"],
  [/^bond slaves (.*)/, "bond-slaves"],
  [/^clag id (.*)/, "clag-id"],
  [/^clag sys-mac (.*)/, "clagd-sys-mac"],
  [/^clag vxlan-anycast-ip (.*)/, "clagd-vxlan-anycast-ip"],
  [/^evpn mh es-id (.*)/, "es-id"],
  [/^evpn mh es-sys-mac (.*)/, "es-sys-mac"],
  [/^ip address (.*)/, "address"],
  [/^ip address-virtual (.*)/, "address-virtual"],
  [/^vxlan id (.*)/, "vxlan-id"],
  [/^vxlan local-tunnelip (.*)/, "vxlan-local-tunnelip"],
  [/^vxlan remoteip (.*)/, "vxlan-remoteip"],
  [/^vxlan mcastgrp (.*)/, "vxlan-mcastgrp"],
  [/^vxrd-src-ip /, "vxrd-src-ip"],
  [/^link down$/, "link-down"],
  [/^link speed (.*)/, "link-speed"],
  [/^stp treeprio (.*)/, "mstpctl-treeprio"],
  [/^stp (?:portadminedge|bpduguard)/, "mstpctl-portadminedge"],
  [/^alias (.*)/, "alias"],
  [/^mtu (.*)/, "mtu"],
  [/^vrf (.*)/, "vrf"],
  [/^vrrp (.*)/, "vrrp"],
  [
    /^(?!$|(?:stp|bond|clag|link|evpn|ip|ipv6|ospf6?|pim|igmp|ptp|lldp|breakout|storm-control|hwaddress|vlan-aware|vlan-id|vlan-raw-device|mcsnoop|ageing|bridge (?:learning|arp-nd-suppress))\b)(.*)/,
    "unread",
  ],
];

function readNclu(text: string, line: number, add: Add): void {
  const [, kind, list = "", rest = ""] =
    /^(interface|bond|vlan|vxlan|bridge|loopback) (\S+)(?: (.*))?$/.exec(text) ?? [];
  const [, mac, peerPorts] = /^clag peer sys-mac (\S+) interface (\S+)/.exec(text) ?? [];
  const [, bond, ports, id] = /^clag port bond (\S+) interface (\S+) clag-id (\d+)/.exec(text) ?? [];
  if (kind !== undefined) {
    const names = expanded(list).map((name) => (kind === "vlan" ? `vlan${name}` : name));
    apply(ncluRules, names, rest, line, add);
    if (kind === "bridge") add(list, line, "bridge-vlan-aware", "yes");
    // NCLU adds a port with VLAN settings to the bridge.
    else if (/^bridge (?:access|vids|pvid|trunk)/.test(rest))
      for (const name of names) add(name, line, "bridge-domain");
  } else if (peerPorts !== undefined) {
    add("peerlink", line, "bond-slaves", peerPorts);
    add("peerlink", line, "bridge-domain");
    add("peerlink.4094", line, "clagd-sys-mac", mac);
  } else if (bond !== undefined) {
    add(bond, line, "bond-slaves", ports);
    add(bond, line, "clag-id", id);
  } else apply(ncluSystemRules, [system], text, line, add);
}

const ncluSystemRules: Rules = [
  [/^hostname (\S+)/, "hostname"],
  [/^(bgp|ospf) /, "protocol"],
  [/^routing route (.*)/, "route"],
  [/^snmp-server system-location (.*)/, "location"],
];

const nvueRules: Rules = [
  [/^bridge domain \S+ access (.*)/, "bridge-access"],
  [/^bridge domain \S+ vlan (\S+)$/, "bridge-vids"],
  [/^bridge domain \S+ untagged (.*)/, "bridge-pvid"],
  [/^bridge domain \S+ stp (?:admin-edge|bpdu-guard) (?:on|enabled)/, "mstpctl-portadminedge"],
  [/^bridge domain \S+ vlan /, "bridge-unread"],
  [/^bond member (.*)/, "bond-slaves"],
  [/^bond mlag id (.*)/, "clag-id"],
  [/^evpn multihoming segment local-id (.*)/, "es-id"],
  [/^evpn multihoming segment mac-address (.*)/, "es-sys-mac"],
  [/^ip(?:v4)? address (.*)/, "address"],
  [/^ip(?:v4)? vrr address (.*)/, "address-virtual"],
  [/^ip(?:v4)? vrr mac-address (.*)/, "address-virtual"],
  [/^ip(?:v4)? vrrp virtual-router (.*)/, "vrrp"],
  [/^(?:ip )?vrf (.*)/, "vrf"],
  [/^link mtu (.*)/, "mtu"],
  [/^link speed (.*)/, "link-speed"],
  [/^link state down/, "link-down"],
  [/^description (.*)/, "alias"],
  [/^vlan (\d+)$/, "vlan-id"],
  [
    /^(?!$|(?:type|bond|link|evpn|ip|ipv[46]|router|ptp|lldp|qos|storm-control|telemetry|sflow|base-interface)\b|bridge domain \S+(?:$| stp| learning))(.*)/,
    "unread",
  ],
];

const nvueBridgeRules: Rules = [
  [/^vlan (\S+)/, "bridge-vids"],
  [/^untagged (.*)/, "bridge-pvid"],
  [/^stp priority (.*)/, "mstpctl-treeprio"],
  [/^(vlan-vni-offset) (?!0$)/, "unread"],
  [/^encap (.*)/, "bridge-vlan-protocol"],
];

const nvueSystemRules: Rules = [
  [/^system hostname (\S+)/, "hostname"],
  [/^(?:vrf \S+ )?router (bgp|ospf) /, "protocol"],
  [/^nve vxlan source address (.*)/, "vxlan-local-tunnelip"],
  [/^nve vxlan mlag shared-address (.*)/, "clagd-vxlan-anycast-ip"],
  [/^(?:service|system) snmp-server system-location (.*)/, "location"],
];

function readNvue(text: string, line: number, add: Add): void {
  const [, kind, list = "", rest = ""] = /^(interface|bridge domain) (\S+)(?: (.*))?$/.exec(text) ?? [];
  const [, vrf, prefix, via] = /^vrf (\S+) router static (\S+) via (\S+)/.exec(text) ?? [];
  if (kind === "interface") {
    const names = expanded(list);
    apply(nvueRules, names, rest.replace(/^description '(.*)'$/, "description $1"), line, add);
    const domain = /^bridge domain (\S+)/.exec(rest)?.[1];
    if (domain !== undefined) for (const name of names) add(name, line, "bridge-domain", domain);
  } else if (kind !== undefined) {
    add(list, line, "bridge-vlan-aware", "yes");
    apply(nvueBridgeRules, [list], rest, line, add);
    const [, vlan, vni] = /^vlan (\S+) vni (\d+|auto)/.exec(rest) ?? [];
    if (vni !== undefined) add(list, line, "bridge-vlan-vni-map", `${vlan}=${vni}`);
  } else if (text.startsWith("mlag ")) {
    // NVUE adds the peer link to the bridge.
    add("peerlink", line, "bridge-domain");
    add("peerlink.4094", line, "clagd-sys-mac", /^mlag mac-address (\S+)/.exec(text)?.[1]);
  } else if (via !== undefined) add(system, line, "route", `${prefix} ${via}${vrf === "default" ? "" : ` vrf ${vrf}`}`);
  else apply(nvueSystemRules, [system], text, line, add);
}

/** Converts the YAML of `nv config show` to commands: the path to each value is its `nv set` command. */
function commandsOfYaml(lines: readonly Line[]): readonly Line[] {
  const parents: { readonly indent: number; readonly key: string }[] = [];
  return lines.flatMap(({ text, number, indent = 0 }) => {
    const [, key, value] = /^(?:- )?'?(\S+?)'?:(?: +(.*))?$/.exec(text) ?? [];
    if (key === undefined) return [];
    while ((parents.at(-1)?.indent ?? -1) >= indent) parents.pop();
    if (parents.length < 16) parents.push({ indent, key });
    if (value === undefined) return [];
    const words = [
      ...parents.map((parent) => parent.key),
      ...(value === "{}" ? [] : [value.replace(/^'(.*)'$/, "$1")]),
    ];
    return [{ number, indent: 0, text: `nv ${words.join(" ")}` }];
  });
}
