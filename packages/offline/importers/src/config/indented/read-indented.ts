/** Reads a configuration of Cisco IOS, Cisco NX-OS, Arista EOS, Aruba AOS-CX or Dell OS10. */
import { bareAddress, macText, parseVlan, parseVlans, vlanRange, vlansIn } from "@trunkline/fabric";
import type { VlanBits } from "@trunkline/fabric";
import { append } from "@trunkline/model";
import { descriptionOf, emptyConfig, isIpv4, prefixedAddress, vlanOf, wholeNumber } from "../switch-config.ts";
import type { InterfaceConfig, SwitchConfig } from "../switch-config.ts";
import type { IndentedPlatform } from "../text/platform.ts";
import type { Line } from "../text/saved-lines.ts";
import { blocksOf, lineIn, valueIn } from "./blocks.ts";
import type { Block } from "./blocks.ts";
import { interfaceNames } from "./interface-names.ts";
import { readInterfaces } from "./read-interfaces.ts";
import { spanningTreeOf } from "./spanning-tree.ts";
import { fromOs10 } from "./os10.ts";
import { qosOf } from "./qos-lines.ts";
import { bgpOf } from "./bgp-sessions.ts";
import { readTunnel } from "./read-tunnel.ts";
import { readSwitchStated } from "./stated-settings.ts";
import { noteUnreadBlocks } from "./unread-lines.ts";

export function readIndented(platform: IndentedPlatform, file: string, lines: readonly Line[]): SwitchConfig {
  const config = emptyConfig(platform, file, lines[0]?.number ?? 1);
  const written = blocksOf(lines);
  const blocks =
    platform === "os10"
      ? fromOs10(
          file,
          written,
          lines.some(({ text }) => text.startsWith("! Version 10")),
        )
      : written;
  if (platform !== "aos-cx") config.qos = qosOf(blocks);
  for (const block of blocks) readFilters(config, block);
  readInterfaces(config, platform, blocks, readVlans(config, blocks));
  const find = (text: string | undefined): InterfaceConfig | undefined =>
    config.interfaces.get(interfaceNames(platform, text ?? "")[0] ?? "");
  for (const block of blocks) {
    readGlobal(config, block);
    readPair(config, block, find);
  }
  config.bgp = platform === "os10" ? undefined : bgpOf(platform, blocks);
  if (platform === "ios" || platform === "nx-os") config.snooping = snoopingIn(blocks);
  readSwitchStated(config, blocks);
  noteUnreadBlocks(config, blocks);
  const has = (pattern: RegExp): boolean => blocks.some(({ text }) => pattern.test(text));
  const isSwitch = [...config.interfaces.values()].some(({ vlans }) => vlans.kind !== "routed");
  if (platform === "ios") {
    // In typed commands, a switch that leaves VTP keeps the VLANs that it has learned, and an access port creates its VLAN.
    const isLocal = has(/^vtp mode (?:transparent|off)/) && !has(/^vtp mode (?:server|client)$/);
    // VTP servers and clients keep VLANs up to 1005 in vlan.dat, and server is the default mode.
    const showsVlans =
      !has(/^vtp (?:mode|domain) /) && [...config.vlans.keys()].some((vlan) => vlan > 1 && vlan <= 1005);
    if (!isLocal && !showsVlans) {
      config.showsAllVlans = false;
      config.usesVtp = isSwitch;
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
  // Some Catalysts route by default, and then show no line for it. Only a router can be part of a gateway.
  if (platform === "ios" && !has(/^no ip routing$/))
    config.isRouting ||= [...config.interfaces.values()].some(({ gateways }) => gateways.length > 0);
  readTunnel(config, platform, blocks);
  vlanOf(config, 1, config.line);
  const used = [...config.interfaces.values()].flatMap(({ role, vlan }) => (role === "svi" ? (vlan ?? []) : []));
  if (isSwitch) config.spanningTree = spanningTreeOf(platform, blocks, [...new Set([...config.vlans.keys(), ...used])]);
  return config;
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

function snoopingIn(blocks: readonly Block[]): SwitchConfig["snooping"] {
  const state = lineIn(blocks, /^(?:no )?ip dhcp snooping$/);
  if (state?.text !== "ip dhcp snooping" || lineIn(blocks, /^ip dhcp pool /) !== undefined) return undefined;
  let vlans = 0n;
  let relayed = 0n;
  for (const { text, children } of blocks) {
    const [, no, list = ""] = /^(no )?ip dhcp snooping vlan (.*)$/.exec(text) ?? [];
    const bits = parseVlans(list) ?? 0n;
    vlans = no === undefined ? vlans | bits : vlans & ~bits;
    if (lineIn(children, /^ip (?:helper-address|dhcp relay address) /) !== undefined)
      relayed |= parseVlans(/^interface vlan ?(\d+)$/i.exec(text)?.[1] ?? "") ?? 0n;
  }
  return { vlans: vlans & ~relayed, line: state.number };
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

function readFilters({ filters }: SwitchConfig, { text, children, number: line }: Block): void {
  if (text.startsWith("otv-isis ") && children.some((child) => child.text.startsWith("redistribute filter ")))
    filters.hasOtvRouteMap = true;
  const ruleOf = (rule: string): readonly (readonly string[])[] => {
    const words = rule.replace(/^(?:seq )?\d+ /, "").split(" ");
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
