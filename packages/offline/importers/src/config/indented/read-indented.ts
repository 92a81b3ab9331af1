/** Reads a configuration of Cisco IOS, Cisco NX-OS, Arista EOS, Aruba AOS-CX or Dell OS10. */
import { bareAddress, macText, parseVlan, parseVlans, vlanRange, vlansIn } from "@trunkline/fabric";
import type { VlanBits } from "@trunkline/fabric";
import { append, grouped } from "@trunkline/model";
import { descriptionOf, emptyConfig, isIpv4, prefixedAddress, vlanOf, wholeNumber } from "../switch-config.ts";
import type { InterfaceConfig, SwitchConfig } from "../switch-config.ts";
import type { IndentedPlatform } from "../text/platform.ts";
import type { Line } from "../text/saved-lines.ts";
import { blocksOf } from "./blocks.ts";
import type { Block } from "./blocks.ts";
import { interfaceNames } from "./interface-names.ts";
import { readInterfaces } from "./read-interfaces.ts";
import { spanningTreeOf } from "./spanning-tree.ts";
import { fromOs10 } from "./os10.ts";
import { qosOf } from "./qos-lines.ts";

export function readIndented(platform: IndentedPlatform, file: string, lines: readonly Line[]): SwitchConfig {
  const config = emptyConfig(platform, file, lines[0]?.number ?? 1);
  const written = blocksOf(lines);
  const blocks =
    platform === "os10"
      ? fromOs10(
          written,
          lines.some(({ text }) => text.startsWith("! Version 10")),
        )
      : written;
  if (platform !== "aos-cx") config.qos = qosOf(blocks);
  readInterfaces(config, platform, blocks, readVlans(config, blocks));
  const find = (text: string | undefined): InterfaceConfig | undefined =>
    config.interfaces.get(interfaceNames(platform, text ?? "")[0] ?? "");
  for (const block of blocks) {
    readGlobal(config, block);
    readPair(config, block, find);
    readFilters(config, block);
  }
  for (const block of vxlanBlocks(blocks)) readVxlan(config, block, find);
  const has = (pattern: RegExp): boolean => blocks.some(({ text }) => pattern.test(text));
  const isSwitch = [...config.interfaces.values()].some(({ vlans }) => vlans.kind !== "routed");
  if (platform === "ios") {
    // In typed commands, a switch that leaves VTP keeps the VLANs that it has learned, and an access port creates its VLAN.
    const isLocal = has(/^vtp mode (?:transparent|off)/) && !has(/^vtp mode (?:server|client)$/);
    // VTP servers and clients keep VLANs up to 1005 in vlan.dat, and server is the default mode.
    const showsVlans =
      !has(/^vtp (?:mode|domain) /) && [...config.vlans.keys()].some((vlan) => vlan > 1 && vlan <= 1005);
    if (!isLocal && !showsVlans && !readVlanTable(config, lines)) {
      config.showsAllVlans = false;
      if (isSwitch)
        config.remarks.push({
          line: config.line,
          message: "may get its VLANs by VTP, so it is unknown which VLANs it defines",
        });
    }
    if (has(/^conf\w* t/))
      for (const { vlans, line } of config.interfaces.values())
        if (vlans.kind === "access" && !config.suspendedVlans.has(vlans.tag) && !has(/^no vlan /))
          vlanOf(config, vlans.tag, line);
    if (has(/^Current configuration : /) && !has(/^end$/))
      config.remarks.push({
        line: lines.at(-1)?.number ?? 1,
        message: 'has no last line "end": the file may be cut off',
      });
  }
  if (platform === "eos" || (platform === "ios" && isSwitch))
    config.isRouting = has(/^ip routing/) || has(/^switch virtual domain/) || config.routingProtocols.size > 0;
  vlanOf(config, 1, config.line);
  const used = [...config.interfaces.values()].flatMap(({ role, vlan }) => (role === "svi" ? (vlan ?? []) : []));
  if (isSwitch) config.spanningTree = spanningTreeOf(platform, blocks, [...new Set([...config.vlans.keys(), ...used])]);
  return config;
}

/** RANCID saves the output of `show vlan` as comments. Returns false if there is no such table. */
function readVlanTable(config: SwitchConfig, lines: readonly Line[]): boolean {
  const rows = lines.flatMap(({ text, number }) => {
    const [, id, name] = /^! ?VLAN: (\d+) +(\S.{0,127}?) +active\b/.exec(text) ?? [];
    const vlan = parseVlan(id);
    return vlan === undefined ? [] : [{ vlan, name, number }];
  });
  if (rows[0]?.vlan !== 1) return false;
  for (const { vlan, name, number } of rows.slice(1)) vlanOf(config, vlan, number).name ??= name;
  config.usesVtp = true;
  return true;
}

/** Returns the VLANs of each trunk group. */
function readVlans(config: SwitchConfig, blocks: readonly Block[]): ReadonlyMap<string, VlanBits> {
  const trunkGroups = new Map<string, VlanBits>();
  for (const { text, number, children } of blocks) {
    const [, no, list] = /^(no )?vlan (\d.*)$/.exec(text) ?? [];
    if (list === undefined) continue;
    // A terminal can wrap a long list, also in the middle of a number.
    const bits = children.some((child) => /^[\d,-]+$/.test(child.text)) ? undefined : parseVlans(list);
    if (bits === undefined) {
      config.showsAllVlans = false;
      config.remarks.push({
        line: number,
        message: "has a list of VLANs that is not understood, so it is unknown which VLANs it defines",
      });
      continue;
    }
    const vlans = vlansIn(bits);
    const off = children.find((child) => /^(?:shutdown|state suspend)$/.test(child.text));
    for (const vlan of vlans) {
      const { suspendedVlans } = config;
      if (off !== undefined)
        suspendedVlans.set(vlan, {
          line: off.number,
          remedy: off.text === "shutdown" ? "no shutdown" : "state active",
        });
      else if (children.some((child) => child.text === suspendedVlans.get(vlan)?.remedy)) suspendedVlans.delete(vlan);
      if (no !== undefined || suspendedVlans.has(vlan)) config.vlans.delete(vlan);
      else vlanOf(config, vlan, number);
    }
    const only = vlans.length === 1 ? config.vlans.get(vlans[0] ?? 0) : undefined;
    for (const child of children) {
      const [, keyword, value = ""] = /^(name|vn-segment|trunk group) (.*)$/.exec(child.text) ?? [];
      if (keyword === "trunk group") trunkGroups.set(value, (trunkGroups.get(value) ?? 0n) | bits);
      else if (keyword === "name" && only !== undefined) only.name = value.replaceAll('"', "");
      else if (keyword === "vn-segment" && only !== undefined) only.vni = wholeNumber(value);
    }
  }
  return trunkGroups;
}

function readGlobal(config: SwitchConfig, { text, number, children }: Block): void {
  const [, keyword, value = ""] =
    /^(hostname|switchname|snmp-server (?:system-)?location|router|ip route|vrf context|otv site-identifier|otv site-vlan|ip arp inspection vlan|switch virtual domain|ip virtual-router mac-address|fabric forwarding anycast-gateway-mac) (.*)$/.exec(
      text,
    ) ?? [];
  switch (keyword) {
    case undefined:
      return;
    case "hostname":
    case "switchname":
      if (!value.includes(" ")) Object.assign(config, { name: value.replaceAll('"', ""), line: number });
      return;
    case "router": {
      const protocol = /^(?:bgp|ospf|isis|eigrp|rip)/.exec(value)?.[0];
      if (protocol !== undefined) config.routingProtocols.add(protocol);
      return;
    }
    case "ip route":
      readRoute(config, value, undefined);
      return;
    case "vrf context":
      for (const child of children) {
        if (child.text.startsWith("ip route ")) readRoute(config, child.text.slice("ip route ".length), value);
        if (child.text.startsWith("vni ")) config.vtep = { ...config.vtep, hasRoutedVni: true };
      }
      return;
    case "otv site-identifier":
      config.otvSite = value
        .replaceAll(".", "")
        .replace(/^(?:0x)?0*(?=.)/, "")
        .toLowerCase();
      return;
    case "otv site-vlan":
      config.otvSiteVlan = parseVlan(value);
      return;
    case "ip arp inspection vlan":
      config.inspectedVlans = (config.inspectedVlans ?? 0n) | (parseVlans(value) ?? 0n);
      return;
    case "switch virtual domain":
      config.remarks.push({ line: number, message: "is a VSS: both chassis are imported as one switch" });
      return;
    default:
      if (keyword.endsWith("location")) config.location = descriptionOf(value);
      else config.anycastMac = macText(value);
  }
}

function readRoute(config: SwitchConfig, text: string, outerVrf: string | undefined): void {
  const vrf = /(?:^| )vrf (\S+)/.exec(text)?.[1] ?? outerVrf;
  const [first = "", ...rest] = text.replace(/^vrf \S+ /, "").split(" ");
  const prefix = prefixedAddress(first, rest[0]);
  const hops = first.includes("/") ? rest : rest.slice(1);
  const via = /^(?:null0|nullroute|blackhole|reject)$/i.test(hops[0] ?? "")
    ? "discard"
    : (hops.find(isIpv4) ?? "interface");
  if (prefix !== undefined) config.routes.push({ prefix, via, vrf });
}

type FindInterface = (name: string | undefined) => InterfaceConfig | undefined;

const valueIn = (lines: readonly Line[], pattern: RegExp): string | undefined =>
  lines.map(({ text }) => pattern.exec(text)?.[1]).findLast((value) => value !== undefined);

function firstAddress(port: InterfaceConfig | undefined): string | undefined {
  const address = port?.addresses[0];
  return address === undefined ? undefined : bareAddress(address);
}

function readPair(config: SwitchConfig, { text, children }: Block, find: FindInterface): void {
  if (!/^(?:vpc domain \d+|mlag configuration|vsx)$/.test(text) || children.some((child) => child.text === "shutdown"))
    return;
  const peerLink = find(valueIn(children, /^(?:peer-link|inter-switch-link) ([a-z-]* ?\d\S*)$/i));
  if (peerLink !== undefined) peerLink.isPeerLink = true;
  config.pair = {
    domain: /\d+$/.exec(text)?.[0] ?? valueIn(children, text === "vsx" ? /^system-mac (\S+)/ : /^domain-id (\S+)/),
    peerAddress: valueIn(children, /^(?:peer-keepalive destination|keepalive peer|peer-address) (\d\S+)/),
    ownAddress:
      valueIn(children, /keepalive .*source (\S+)/) ?? firstAddress(find(valueIn(children, /^local-interface (.*)$/))),
    hasPeerGateway: text.startsWith("vpc")
      ? children.some((child) => child.text.startsWith("peer-gateway"))
      : undefined,
  };
}

const tunnelHead = /^interface (?:vxlan|nve) ?\d+$/i;

/** Typed commands may enter the tunnel interface again, to add to it. */
function vxlanBlocks(blocks: readonly Block[]): readonly Block[] {
  const tunnels = grouped(
    blocks.filter(({ text }) => tunnelHead.test(text)),
    ({ text }) => /\d+$/.exec(text)?.[0],
  );
  return [
    ...blocks.filter(({ text }) => text.startsWith("vlan configuration ")),
    ...[...tunnels.values()].flatMap((parts) =>
      parts.slice(0, 1).map((first) => ({ ...first, children: parts.flatMap(({ children }) => children) })),
    ),
  ];
}

function readVxlan(config: SwitchConfig, { text, children }: Block, find: FindInterface): void {
  const setVni = (vlan: number | undefined, vni: number | undefined): void => {
    const known = config.vlans.get(vlan ?? 0);
    if (known !== undefined) known.vni = vni;
  };
  // IOS XE maps a VLAN under `vlan configuration`.
  if (text.startsWith("vlan configuration "))
    setVni(parseVlan(text.split(" ")[2]), wholeNumber(valueIn(children, /^member .*vni (\d+)/)));
  const isShutDown = children.findLast((child) => /^(?:no )?shut(?:down)?$/.test(child.text))?.text.startsWith("shut");
  if (!tunnelHead.test(text) || isShutDown === true) return;
  const source = find(valueIn(children, /^(?:vxlan )?source-interface (.*)$/));
  // The switches of a vPC share the secondary address of the loopback.
  const shared = config.platform === "nx-os" ? source?.addresses[1] : undefined;
  const address =
    valueIn(children, /^source ip (\S+)$/) ?? (shared === undefined ? firstAddress(source) : bareAddress(shared));
  const hasRoutedVni = children.some((child) =>
    /^(?:vxlan vrf \S+ vni|vrf \S+$|member vni \d+ (?:associate-)?vrf)/.test(child.text),
  );
  config.vtep = {
    address: isIpv4(address) ? address : undefined,
    hasRoutedVni: hasRoutedVni || config.vtep?.hasRoutedVni,
  };
  if (config.platform === "nx-os") {
    // A `vn-segment` is extended only if the NVE interface has it as a member.
    const members = new Set(children.flatMap((child) => numbersIn(/^member vni (\S+)/.exec(child.text)?.[1] ?? "")));
    for (const vlan of config.vlans.values()) if (!members.has(vlan.vni ?? 0)) vlan.vni = undefined;
  }
  let vni: number | undefined;
  for (const child of children) {
    const [, vlans, vnis = ""] = /^vxlan vlan (?:add )?(\S+) vni (\S+)$/.exec(child.text) ?? [];
    const numbers = numbersIn(vnis);
    for (const [at, vlan] of numbersIn(vlans ?? "").entries()) setVni(vlan, numbers[at]);
    vni = wholeNumber(/^vni (\d+)$/.exec(child.text)?.[1]) ?? vni;
    setVni(parseVlan(/^vlan (\d+)$/.exec(child.text)?.[1]), vni);
  }
}

/** Expands `10,20-22` in the written order. */
const numbersIn = (list: string): readonly number[] =>
  list.split(",", 4094).flatMap((part) => {
    const [first, last = first] = part.split("-").map(wholeNumber);
    if (first === undefined || last === undefined) return [];
    return Array.from({ length: Math.min(last - first + 1, 4094) }, (_, at) => first + at);
  });

function readFilters({ filters }: SwitchConfig, { text, children, number: line }: Block): void {
  if (text.startsWith("otv-isis ") && children.some((child) => child.text.startsWith("redistribute filter ")))
    filters.hasOtvRouteMap = true;
  const ruleOf = (rule: string): readonly (readonly string[])[] => {
    const words = rule.replace(/^\d+ /, "").split(" ");
    return words[0] === "permit" || words[0] === "deny" ? [words] : [];
  };
  const [, kind, name] =
    /^(ip|mac|arp) access-list (?:extended )?(\S+)$/.exec(text) ?? /^access-list (ip|mac) (\S+)$/.exec(text) ?? [];
  if (name !== undefined)
    filters.lists.set(
      `${kind} ${name}`,
      children.flatMap((child) => ruleOf(child.text)),
    );
  const [, number, rule = ""] = /^access-list (\d+) (.*)$/.exec(text) ?? [];
  for (const words of ruleOf(rule)) append(filters.lists, `ip ${number}`, words);
  const map = /^vlan access-map (\S+)/.exec(text)?.[1];
  if (map !== undefined)
    append(filters.maps, map, {
      lists: children.flatMap((child) => {
        const [, listKind, names] = /^match (ip|mac) address (.*)$/.exec(child.text) ?? [];
        return names?.split(" ").map((list) => `${listKind} ${list}`) ?? [];
      }),
      drops: children.some((child) => child.text.startsWith("action drop")),
    });
  const [, command, filter, list = ""] =
    /^(vlan|ip arp inspection) filter (\S+) vlan(?:-list)? (.*?)(?: static)?$/.exec(text) ?? [];
  if (filter !== undefined)
    filters.applied.push({
      kind: command === "vlan" ? "map" : "arp",
      name: filter,
      line,
      vlans: parseVlans(list) ?? vlanRange(1, 4094),
    });
}
