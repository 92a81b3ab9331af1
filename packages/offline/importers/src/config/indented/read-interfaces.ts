/** Reads the `interface` blocks of IOS, NX-OS, EOS and AOS-CX, and applies the defaults of the platform. */
import { allVlans, parseVlan, parseVlans, vlanRange } from "@trunkline/fabric";
import type { VlanBits } from "@trunkline/fabric";
import { append } from "@trunkline/model";
import { descriptionOf, interfaceOf, markUnread, prefixedAddress, speedOf, wholeNumber } from "../switch-config.ts";
import type { ConfiguredVlans, InterfaceConfig, SwitchConfig } from "../switch-config.ts";
import type { IndentedPlatform } from "../text/platform.ts";
import type { Line } from "../text/saved-lines.ts";
import { childrenOf, valueIn } from "./blocks.ts";
import type { Block } from "./blocks.ts";
import { readGateways } from "./gateway-lines.ts";
import { interfaceNames, lagName, roleOf, speedByName } from "./interface-names.ts";
import { readSwitchport } from "./switchport.ts";
import type { Switchport } from "./switchport.ts";
import { applyGuardDefaults, readFeature } from "./port-features.ts";
import { portRules, readStated } from "./stated-settings.ts";
import { isHarmlessAtPort, noteUnreadPort } from "./unread-lines.ts";

/** @param trunkGroups the VLANs of each EOS trunk group. */
export function readInterfaces(
  config: SwitchConfig,
  platform: IndentedPlatform,
  blocks: readonly Block[],
  trunkGroups: ReadonlyMap<string, VlanBits>,
): void {
  const profiles = new Map(
    blocks.flatMap(({ text, children }) => {
      const name = /^(?:port-profile(?: type \S+)?|template|interface profile) (\S+)$/.exec(text)?.[1];
      return name === undefined ? [] : [[name, children] as const];
    }),
  );
  const unread = new Map<InterfaceConfig, Line[]>();
  const switchports = new Map<InterfaceConfig, Switchport>();
  for (const { text, number, children } of blocks) {
    if (!text.startsWith("interface ")) continue;
    const names = interfaceNames(platform, text.slice("interface ".length));
    const isUnknown =
      names.every((name) => roleOf(name) === "internal") && !/^interface (?:profile|defaults)/.test(text);
    if (
      isUnknown &&
      children.some((child) => /^(?:switchport (?:mode|trunk|access)|vlan (?:trunk|access))/.test(child.text))
    )
      config.remarks.push({ line: number, message: "has a switched interface whose name is not understood; left out" });
    for (const name of names) {
      const port = interfaceOf(config, name, roleOf(name), number);
      if (port.role === "internal") continue;
      const switchport = switchports.get(port) ?? {};
      switchports.set(port, switchport);
      if (text.includes(" multi-chassis"))
        Object.assign(port, { pairId: name, commandName: `lag ${name.slice(3)} multi-chassis` });
      for (const line of readGateways(platform, port, withProfiles(children, profiles, port, switchport))) {
        readFeature(port, line);
        if (port.role === "lag" || port.role === "svi") readStated(port, portRules, line.text, line.number);
        if (
          !readSetting(platform, port, switchport, line) &&
          !readSwitchport(switchport, line) &&
          !isHarmlessAtPort(line.text)
        )
          append(unread, port, line);
      }
    }
  }
  const defaults = defaultsOf(platform, blocks, switchports);
  for (const [port, switchport] of switchports) finish(port, switchport, defaults, trunkGroups);
  for (const [port, lines] of unread) noteUnreadPort(config, port, lines);
  doubtDefaultPorts(config);
  applyGuardDefaults(config, blocks);
  for (const port of config.interfaces.values()) {
    const group = config.interfaces.get(port.parent ?? "") ?? port;
    if (port.role === "port" && group.role === "internal") port.role = "internal";
    // On EOS, the settings of a port-channel replace those of its members.
    if (platform === "eos" && port.role === "port" && group.vlans.kind !== "routed") port.mtu = group.mtu;
    // Published designs with jumbo frames set no MTU on the vPC peer link, so the default of other ports does not apply.
    if (group.isPeerLink === true && port.mtuLine === undefined) port.mtu = undefined;
  }
}

/** A Catalyst without any trunk can serve the VLAN of an SVI only if one of its unconfigured ports negotiates a trunk. */
function doubtDefaultPorts({ interfaces }: SwitchConfig): void {
  const all = [...interfaces.values()].filter(({ isShutDown }) => isShutDown !== true);
  if (all.some(({ vlans }) => vlans.kind === "trunk")) return;
  const served = new Set(all.map(({ vlans }) => (vlans.kind === "access" ? vlans.tag : undefined)));
  if (!all.some(({ role, vlan, addresses }) => role === "svi" && addresses.length > 0 && !served.has(vlan))) return;
  for (const port of all) if (port.isNegotiated === true && port.vlansLine === undefined) port.vlans = negotiated;
}

const negotiated = { kind: "unknown", why: "it negotiates with its neighbour whether it is a trunk (DTP)" } as const;

/** Puts the lines of an inherited profile before the interface's own lines, which take precedence. */
function withProfiles(
  lines: readonly Line[],
  profiles: ReadonlyMap<string, readonly Line[]>,
  port: InterfaceConfig,
  switchport: Switchport,
): readonly Line[] {
  const nameIn = (text: string): string | undefined =>
    /^(?:inherit port-profile|source template|profile) (\S+)$/.exec(text)?.[1];
  const inherited = lines.flatMap(({ text, number }) => {
    const name = nameIn(text);
    const profile = name === undefined ? [] : profiles.get(name);
    if (profile === undefined || profile.some((line) => nameIn(line.text) !== undefined))
      switchport.unread ??= { subject: "an inherited profile", line: number };
    if (name === undefined || profile === undefined) return [];
    const isEnabled = !text.startsWith("inherit ") || profile.some((line) => line.text === "state enabled");
    port.profile = { name, isEnabled, line: number };
    return (isEnabled ? profile : []).map((line) => ({ ...line, text: line.text.replace(/^command /, "") }));
  });
  return [...inherited, ...lines.filter(({ text }) => nameIn(text) === undefined)];
}

/** Returns false for lines that it does not read. */
function readSetting(platform: IndentedPlatform, port: InterfaceConfig, switchport: Switchport, line: Line): boolean {
  const { text, number } = line;
  const [keyword = "", first, second, third, ...rest] = text.split(" ");
  if (keyword === "description") port.description = descriptionOf(text.slice(keyword.length + 1));
  else if (/^(?:no )?shut(?:down)?$/.test(text)) port.isShutDown = keyword !== "no";
  else if (keyword === "mtu") Object.assign(port, { mtu: wholeNumber(first), mtuLine: number });
  else if (keyword === "speed") port.speedBps = speedOf(first === "forced" ? second : first);
  else if (keyword === "channel-group" || keyword === "lag") port.parent = lagName(platform, first ?? "");
  else if (text === "vpc peer-link") port.isPeerLink = true;
  else if (/^(?:vpc|mlag)(?: \d+)?$/.test(text)) port.pairId = first ?? /\d+$/.exec(port.name)?.[0];
  else if (keyword === "identifier" && first !== "auto") port.ethernetSegment = first;
  else if (keyword === "vrf" || text.startsWith("ip vrf forwarding ")) port.vrf = third ?? second ?? first;
  else if (text === "no ip address") switchport.isSwitched ??= platform === "ios" ? false : undefined;
  else if (text.startsWith("ip address ")) {
    const address = prefixedAddress(second, third);
    const isSecondary = third === "secondary" || rest.includes("secondary");
    if (address !== undefined) port.addresses.splice(isSecondary ? port.addresses.length : 0, 0, address);
    switchport.isSwitched ??= false;
  } else if (port.role === "subinterface" && keyword === "encapsulation") {
    port.isNative = text.endsWith(" native");
    port.vlan = parseVlan(/^encapsulation dot1q (?:vlan )?(\d+)(?: native)?$/i.exec(text)?.[1]);
  } else if (
    /^spanning-tree (?:portfast(?! (?:network|disable|auto))|port[ -]type (?:admin-)?edge|bpdu-?guard(?! disable))/.test(
      text,
    )
  )
    port.isEdge = true;
  else if (
    /^(?:switch virtual link|stackwise-virtual|dual-active fast-hello|switchport (?:mode (?:fex-fabric|monitor|tap|tool)|monitor))/.test(
      text,
    )
  )
    port.role = "internal";
  else if (/^(?:ip|mac) (?:port )?access-group \S+(?: in)?$|^apply access-list (?:ip|mac) \S+ in$/.test(text)) {
    const kind = keyword === "apply" ? second : keyword;
    port.accessListLine = number;
    port.accessLists = {
      ...port.accessLists,
      [kind === "ip" ? "ip" : "mac"]: first === "access-group" ? second : third,
    };
  } else if (keyword === "otv") readOtv(port, switchport, line);
  else return false;
  return true;
}

function readOtv(port: InterfaceConfig, switchport: Switchport, { text, number }: Line): void {
  const [, verb, list] = /^otv extend-vlan (?:(add|remove) )?(.*)$/.exec(text) ?? [];
  const bits = list === undefined ? 0n : parseVlans(list);
  if (bits === undefined || text.startsWith("otv vlan mapping"))
    switchport.unread ??= { subject: "a line about extended VLANs", line: number };
  else if (list !== undefined) {
    switchport.allowed = verb === "remove" ? (switchport.allowed ?? 0n) & ~bits : (switchport.allowed ?? 0n) | bits;
    switchport.line ??= number;
  }
  if (text.startsWith("otv join-interface "))
    port.parent = interfaceNames("nx-os", text.slice("otv join-interface ".length))[0];
  port.overlayId = /^otv control-group (\S+)$/.exec(text)?.[1] ?? port.overlayId;
}

interface Defaults {
  readonly platform: IndentedPlatform;
  readonly isRouted: boolean;
  readonly isShutDown: (port: InterfaceConfig) => boolean;
  readonly isNativeTagged: boolean;
  readonly switchedMtu: number | undefined;
  readonly routedMtu: number | undefined;
}

/** A running configuration shows only what differs from the defaults, so its lines reveal defaults that depend on the model. */
function defaultsOf(
  platform: IndentedPlatform,
  blocks: readonly Block[],
  switchports: ReadonlyMap<InterfaceConfig, Switchport>,
): Defaults {
  const has = (pattern: RegExp): boolean => blocks.some(({ text }) => pattern.test(text));
  const ports = [...switchports].filter(([{ role }]) => role === "port");
  const isEnabledByHand = ports.some(([{ isShutDown }]) => isShutDown === false);
  const common = { platform, isNativeTagged: has(/^vlan dot1q tag native/i), isShutDown: () => false, routedMtu: 1500 };
  switch (platform) {
    case "ios": {
      const isSwitch =
        has(/^(?:vlan \d|vtp |spanning-tree mode|switch )/) ||
        ports.some(([, { line, isSwitched }]) => line !== undefined || isSwitched === true);
      // Many Catalysts keep the system MTU outside the configuration.
      const mtus = blocks.flatMap(({ text }) => wholeNumber(/^system mtu (?:jumbo )?(\d+)$/.exec(text)?.[1]) ?? []);
      const switchedMtu = mtus.length === 0 ? undefined : Math.max(...mtus);
      // A Catalyst applies the system MTU to routed ports too.
      const routedMtu =
        isSwitch || has(/^interface nve/i) ? wholeNumber(valueIn(blocks, /^system mtu (?:routing )?(\d+)$/)) : 1500;
      return { ...common, isRouted: !isSwitch, switchedMtu, routedMtu };
    }
    case "nx-os": {
      const isRouted =
        has(/^no system default switchport$/) ||
        (!has(/^system default switchport$/) && ports.some(([, { isSwitched }]) => isSwitched === true));
      const areSwitchedShut = has(/^system default switchport shutdown$/);
      return {
        ...common,
        isRouted,
        isShutDown: ({ role, vlans }) =>
          role === "svi" || (role === "port" && (vlans.kind === "routed" ? isEnabledByHand : areSwitchedShut)),
        // Some models take the MTU from a QoS policy.
        switchedMtu: has(/^policy-map type network-qos/) ? undefined : 1500,
      };
    }
    case "eos":
      // `mtu` applies only to routed traffic. Switched ports accept the largest frames of the hardware.
      return {
        ...common,
        isRouted: has(/^switchport default mode routed$/),
        switchedMtu: 9214,
        routedMtu: wholeNumber(valueIn(childrenOf(blocks, /^interface defaults$/), /^mtu (\d+)$/)) ?? 1500,
      };
    case "os10":
      // The default MTU depends on the release.
      return { ...common, isRouted: false, switchedMtu: undefined, routedMtu: undefined };
    case "aos-cx":
      return {
        ...common,
        isRouted: true,
        isShutDown: ({ role }) => role === "port" && isEnabledByHand,
        switchedMtu: 1500,
      };
  }
}

function finish(
  port: InterfaceConfig,
  switchport: Switchport,
  defaults: Defaults,
  trunkGroups: ReadonlyMap<string, VlanBits>,
): void {
  const { platform } = defaults;
  if (/^(?:mgmt|management|Mgmt-(?:vrf|intf)|mgmtVrf)$/i.test(port.vrf ?? "") && port.role === "port")
    port.role = "management";
  if (port.role === "svi") port.vlan = parseVlan(port.name.slice("Vlan".length));
  if (port.role === "subinterface") port.parent = port.name.replace(/\.\d+$/, "");
  for (const gateway of port.gateways) if (gateway.kind === "anycast") gateway.address ??= port.addresses[0];
  if (port.role === "port" || port.role === "lag" || port.role === "otv") {
    port.vlans =
      port.role === "otv"
        ? { kind: "trunk", allowed: switchport.allowed ?? 0n }
        : vlansOf(switchport, defaults, trunkGroups);
    port.vlansLine = switchport.line;
    if (
      switchport.mode !== "trunk" &&
      switchport.unread === undefined &&
      (switchport.allowed !== undefined || switchport.mode === "dynamic")
    )
      port.dormantTrunk = vlansOf({ ...switchport, mode: "trunk" }, defaults, trunkGroups);
    port.isNegotiated = platform === "ios" && port.vlans.kind === "access" && switchport.mode !== "access";
    if (switchport.unread !== undefined) markUnread(port, switchport.unread.subject, switchport.unread.line);
    if (port.vlans.kind === "routed") port.mtu ??= defaults.routedMtu;
    else if (port.role !== "otv")
      port.mtu = platform === "eos" ? defaults.switchedMtu : (port.mtu ?? defaults.switchedMtu);
    port.speedBps ??= speedByName(port.name);
  }
  port.isShutDown ??= defaults.isShutDown(port);
}

function vlansOf(port: Switchport, defaults: Defaults, trunkGroups: ReadonlyMap<string, VlanBits>): ConfiguredVlans {
  const isSwitched = port.isSwitched ?? (port.line !== undefined || !defaults.isRouted);
  // Older IOS writes `no ip address` on switched ports too.
  if (!isSwitched && !(defaults.platform === "ios" && port.line !== undefined)) return { kind: "routed" };
  if (port.mode === "phone") return { kind: "access", tag: port.native ?? 1, voice: port.voice };
  if (port.mode !== "trunk") {
    const hasTrunkSettings = port.allowed !== undefined || port.native !== undefined;
    if (defaults.platform === "ios" && (port.mode === "dynamic" || (port.mode === undefined && hasTrunkSettings)))
      return negotiated;
    return { kind: "access", tag: port.access ?? 1, voice: port.voice };
  }
  // A VLAN in a trunk group passes only the trunks of that group.
  let [grouped, own] = [0n, 0n];
  for (const [name, vlans] of trunkGroups) {
    grouped |= vlans;
    if (port.trunkGroups?.includes(name) === true) own |= vlans;
  }
  const native = port.native ?? 1;
  const allowed = port.allowed ?? (defaults.platform === "aos-cx" ? vlanRange(native) : allVlans);
  return {
    kind: "trunk",
    allowed: allowed & ~(grouped & ~own),
    native,
    isNativeTagged: port.isNativeTagged ?? defaults.isNativeTagged,
  };
}
