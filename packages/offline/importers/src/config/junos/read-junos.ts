/** Reads a Junos configuration, with or without the enhanced layer-2 software (ELS). */
import { allVlans, bareAddress, macText, parseVlan, parseVlans, vlanRange, vlansIn } from "@trunkline/fabric";
import type { VlanBits } from "@trunkline/fabric";
import { append, defined, remembered } from "@trunkline/model";
import {
  descriptionOf,
  emptyConfig,
  gatewayOf,
  interfaceOf,
  isIpv4,
  markUnread,
  prefixedAddress,
  speedOf,
  vlanOf,
  wholeNumber,
} from "../switch-config.ts";
import type { InterfaceConfig, InterfaceRole, SwitchConfig } from "../switch-config.ts";
import type { Line } from "../text/saved-lines.ts";
import { statementsOf } from "./statements.ts";
import type { Statement } from "./statements.ts";
import { junosBgp } from "./junos-sessions.ts";
import { junosTunnel } from "./junos-tunnel.ts";
import { unreadStatements } from "./unread-statements.ts";

export function readJunos(file: string, lines: readonly Line[]): SwitchConfig {
  const config = emptyConfig("junos", file, lines[0]?.number ?? 1);
  const statements = statementsOf(lines);
  const vlans = readVlans(config, statements);
  const byInterface = new Map<string, Statement[]>();
  for (const {
    words: [keyword, name, ...words],
    line,
  } of statements)
    if (keyword === "interfaces" && name !== undefined) append(byInterface, name, { words, line });
  for (const [name, own] of byInterface) readInterface(config, name, own, vlans);
  for (const statement of statements) readGlobal(config, statement);
  config.bgp = junosBgp(statements);
  config.tunnel = junosTunnel(statements);
  for (const line of unreadStatements(config, statements, vlans.byName)) config.unreadLines.push(line);
  return config;
}

interface VlanTable {
  readonly byName: ReadonlyMap<string, VlanBits>;
  /** The VLANs that name a logical interface, such as `irb.10` or `ge-0/0/1.0`. */
  readonly byUnit: ReadonlyMap<string, VlanBits>;
}

function readVlans(config: SwitchConfig, statements: readonly Statement[]): VlanTable {
  const settings = statements.flatMap(({ words, line }) => {
    const [keyword, name = "", ...rest] = words[0] === "routing-instances" ? words.slice(2) : words;
    return keyword === "vlans" || keyword === "bridge-domains" ? [{ name, words: rest, line }] : [];
  });
  const byName = new Map<string, VlanBits>();
  for (const {
    name,
    words: [keyword = "", value = ""],
    line,
  } of settings) {
    if (!/^vlan-(?:id|id-list|range)$/.test(keyword)) continue;
    const bits = parseVlans(value);
    if (bits === undefined) continue;
    byName.set(name, (byName.get(name) ?? 0n) | bits);
    for (const vlan of vlansIn(bits)) vlanOf(config, vlan, line).name = keyword === "vlan-id" ? name : undefined;
  }
  const byUnit = new Map<string, VlanBits>();
  for (const {
    name,
    words: [keyword = "", value = "", number],
  } of settings) {
    const bits = byName.get(name) ?? 0n;
    if (/^(?:l3-|routing-)?interface$/.test(keyword)) {
      const unit = value.includes(".") ? value : `${value}.0`;
      byUnit.set(unit, (byUnit.get(unit) ?? 0n) | bits);
    } else if (keyword === "vxlan" && value === "vni") {
      const vlan = config.vlans.get(vlansIn(bits)[0] ?? 0);
      if (vlan !== undefined) vlan.vni = wholeNumber(number);
    }
  }
  return { byName, byUnit };
}

function roleOf(name: string): InterfaceRole {
  if (/^(?:fe|ge|mge|xe|xle|et)-\d+\/\d+\/\d+(?::\d+)?$/.test(name)) return "port";
  if (/^(?:ae|reth)\d+$/.test(name)) return "lag";
  if (name === "irb" || name === "vlan") return "svi";
  if (name === "lo0") return "loopback";
  return /^(?:em|me|fxp|vme)\d*$/.test(name) ? "management" : "internal";
}

/** The MTU of a Junos interface includes the Ethernet header. */
const ethernetHeaderBytes = 14;
const speeds: ReadonlyMap<string, number> = new Map([
  ["fe-", 1e8],
  ["ge-", 1e9],
  ["xe-", 1e10],
]);

function readInterface(config: SwitchConfig, name: string, statements: readonly Statement[], table: VlanTable): void {
  const role = roleOf(name);
  if (role === "internal") return;
  const isPort = role === "port" || role === "lag";
  const port = interfaceOf(config, name, isPort ? role : "internal", statements[0]?.line ?? config.line);
  Object.assign(port, { mtu: 1500, speedBps: speeds.get(name.slice(0, 3)) });
  const units = new Map<string, Statement[]>();
  for (const { words, line } of statements) {
    const [keyword, first = "", ...rest] = words;
    const text = words.join(" ");
    if (keyword === "unit" && first !== "") append(units, first, { words: rest, line });
    else if (keyword === "description") port.description = descriptionOf(first);
    else if (keyword === "disable") port.isShutDown = true;
    else if (keyword === "speed") port.speedBps = speedOf(first);
    else if (keyword === "mtu") Object.assign(port, { mtu: Number(first) - ethernetHeaderBytes, mtuLine: line });
    else if (keyword === "esi" && /^[\da-f:]{20,}$/i.test(first)) port.ethernetSegment = first;
    else if (text.startsWith("aggregated-ether-options lacp system-id "))
      port.stated = { systemMac: { value: macText(rest[1] ?? "") ?? "invalid", line } };
    else {
      port.parent = /^\w+-options (?:802\.3ad|redundant-parent) ((?:ae|reth)\d+)$/.exec(text)?.[1] ?? port.parent;
      port.pairId = /^aggregated-ether-options mc-ae mc-ae-id (\d+)$/.exec(text)?.[1] ?? port.pairId;
    }
  }
  for (const [unit, own] of units) {
    const isTagged = own.some(({ words }) => words[0] === "vlan-id" || words[0] === "vlan-tags");
    const isRouted = own.some(({ words }) => words[0] === "family" && words[1] === "inet");
    if (isPort && !isRouted) continue;
    const logical =
      isPort && !isTagged
        ? port
        : interfaceOf(config, `${name}.${unit}`, isPort ? "subinterface" : role, own[0]?.line ?? port.line);
    if (logical.role === "subinterface") logical.parent = name;
    if (role === "svi") logical.vlan = vlansIn(table.byUnit.get(logical.name) ?? 0n)[0];
    readUnit(logical, own);
  }
  if (isPort) readSwitching(config, port, statements, units, table);
}

function readUnit(unit: InterfaceConfig, statements: readonly Statement[]): void {
  let mac: string | undefined;
  for (const { words, line } of statements) {
    const [keyword, first = "", second, written, setting, value, groupSetting, groupValue] = words;
    if (keyword === "vlan-id") unit.vlan = parseVlan(first);
    else if (keyword === "vlan-tags" && first === "outer") unit.vlan = parseVlan(second?.replace(/^0x8100\./, ""));
    else if (keyword === "disable") unit.isShutDown = true;
    else if (keyword === "description") unit.description ??= descriptionOf(first);
    else if (first === "inet" && second === "mtu")
      unit.stated = { ...unit.stated, mtu: { value: String(Number(written)), line } };
    else if (keyword === "mac") unit.stated = { ...unit.stated, mac: { value: macText(first) ?? "invalid", line } };
    else if (keyword === "virtual-gateway-v4-mac") mac = macText(first);
    const address =
      keyword === "family" && second === "address" ? prefixedAddress(written, "255.255.255.255") : undefined;
    if (address === undefined) continue;
    if (!unit.addresses.includes(address)) unit.addresses.push(address);
    if (setting === "virtual-gateway-address" && isIpv4(value))
      unit.gateways.push({ kind: "anycast", line, address: value });
    const group = setting === "vrrp-group" ? wholeNumber(value) : undefined;
    if (group === undefined) continue;
    const gateway = gatewayOf(unit, "vrrp", group, line);
    if (groupSetting === "virtual-address" && isIpv4(groupValue)) gateway.address ??= groupValue;
    else if (groupSetting === "priority") gateway.priority = wholeNumber(groupValue);
    else if (groupSetting === "advertise-interval")
      gateway.stated = { interval: { value: String(Number(groupValue)), line } };
    else if (groupSetting === "no-preempt") gateway.preempts = false;
  }
  for (const gateway of unit.gateways) if (gateway.kind === "anycast") gateway.mac = mac;
}

function readSwitching(
  config: SwitchConfig,
  port: InterfaceConfig,
  statements: readonly Statement[],
  units: ReadonlyMap<string, readonly Statement[]>,
  table: VlanTable,
): void {
  const vlansNamed = (text = ""): VlanBits | undefined =>
    text === "all"
      ? allVlans
      : (table.byName.get(text) ?? parseVlans(text) ?? (text === "default" ? vlanRange(1) : undefined));
  let native = parseVlan(statements.findLast(({ words }) => words[0] === "native-vlan-id")?.words[1]);
  let [allowed, isSwitched, isTrunk] = [0n, false, false];
  let listLine: number | undefined;
  for (const [unit, own] of units) {
    const bound = table.byUnit.get(`${port.name}.${unit}`);
    const tag = own.find(({ words }) => /^vlan-(?:id|id-list|tags)$/.test(words[0] ?? ""));
    if (bound !== undefined) {
      [allowed, isSwitched] = [allowed | bound, true];
      listLine ??= own[0]?.line;
      if (tag !== undefined) isTrunk = true;
      if (tag !== undefined && parseVlans(tag.words[1] ?? "") !== bound)
        markUnread(port, "a VLAN translation", tag.line);
    }
    for (const { words, line } of own) {
      const [keyword = "", family = "", setting = "", first, second] = words;
      if (
        /^(?:in|out)put-vlan-map$/.test(keyword) ||
        (keyword === "encapsulation" && bound === undefined && /^(?:vlan|ethernet)-/.test(family))
      )
        markUnread(port, "a layer-2 service", line);
      if (keyword !== "family" || (family !== "ethernet-switching" && family !== "bridge")) continue;
      isSwitched = true;
      if (setting === "interface-mode" || setting === "port-mode") {
        isTrunk = first !== "access";
        if (first !== "access" && first !== "trunk") markUnread(port, "a port mode", line);
      } else if (
        (setting === "vlan" && first === "members") ||
        /^(?:vlan-id|vlan-id-list|native-vlan-id)$/.test(setting)
      ) {
        const bits = vlansNamed(setting === "vlan" ? second : first);
        if (bits === undefined) markUnread(port, "a VLAN name", line);
        allowed |= bits ?? 0n;
        // Without ELS, the native VLAN is not among the members.
        if (setting === "native-vlan-id") native = vlansIn(bits ?? 0n)[0];
        else listLine ??= line;
      } else if (setting.includes("vlan") && words.length > (setting === "vlan" ? 3 : 2))
        markUnread(port, "a line about VLANs", line);
    }
  }
  if (!isSwitched || port.vlans.kind === "unknown") return;
  port.vlansLine = listLine;
  if (isTrunk) port.vlans = { kind: "trunk", allowed, native };
  else {
    const [tag = 1, ...others] = vlansIn(allowed);
    if (allowed === 0n) remembered(config.vlans, 1, () => ({ line: port.line }));
    port.vlans = { kind: "access", tag };
    if (others.length > 0) markUnread(port, "several VLANs without a trunk mode, a combination", listLine ?? port.line);
  }
}

function readGlobal(config: SwitchConfig, { words, line }: Statement): void {
  if (words[0] === "interfaces" || words[0] === "policy-options" || words[0] === "firewall") return;
  const vrf = words[0] === "routing-instances" ? words[1] : undefined;
  const text = words.slice(vrf === undefined ? 0 : 2).join(" ");
  const value = (pattern: RegExp): string | undefined => pattern.exec(text)?.[1];
  const name = value(/^system host-name (\S+)$/);
  if (name !== undefined) Object.assign(config, { name, line });
  config.location = descriptionOf(value(/^snmp location (.*)$/) ?? "") ?? config.location;
  const unit = value(/^interface (\S+)$/);
  const member = config.interfaces.get(unit ?? "") ?? config.interfaces.get(unit?.replace(/\.0$/, "") ?? "");
  if (member?.vlans.kind === "routed") member.vrf = vrf;
  const protocol = value(/^protocols (bgp|ospf|isis|rip) /);
  if (protocol !== undefined) config.routingProtocols.add(protocol);
  const source = config.interfaces.get(value(/^(?:switch-options )?vtep-source-interface (\S+)/) ?? "")?.addresses[0];
  if (source !== undefined) config.vtep = { ...config.vtep, address: bareAddress(source) };
  if (text.startsWith("protocols evpn ip-prefix-routes vni ")) config.vtep = { ...config.vtep, hasRoutedVni: true };
  const [, written, hop] =
    /^routing-options static route (\S+) (?:(?:qualified-)?next-hop (\S+)|discard|reject)$/.exec(text) ?? [];
  const prefix = prefixedAddress(written);
  if (prefix !== undefined)
    config.routes.push({ prefix, via: hop === undefined ? "discard" : isIpv4(hop) ? hop : "interface", vrf });
  const pair = defined({
    ownAddress: value(/^protocols iccp local-ip-addr (\S+)/),
    peerAddress: value(/^protocols iccp peer (\S+)/),
  });
  if (Object.keys(pair).length > 0) config.pair = { ...config.pair, ...pair };
  const peerLink = config.interfaces.get(value(/^multi-chassis multi-chassis-protection \S+ interface (\S+)/) ?? "");
  if (peerLink !== undefined) peerLink.isPeerLink = true;
  const [, tree, priority, unitK] =
    /^protocols (rstp|mstp|vstp|stp)\b(?: bridge-priority (\d+)(k)?$)?/.exec(text) ?? [];
  if (tree === undefined) return;
  const mode =
    text.endsWith(`${tree} disable`) || config.spanningTree?.mode === "off"
      ? "off"
      : tree === "mstp"
        ? "mst"
        : tree === "vstp"
          ? "rpvst"
          : "rstp";
  const number = Number(priority) * (unitK === undefined ? 1 : 1024);
  config.spanningTree = defined({ mode, priority: number <= 65_535 ? number : config.spanningTree?.priority } as const);
}
