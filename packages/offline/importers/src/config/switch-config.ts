/**
 * The settings of one switch, independent of its platform. A reader fills them from the lines that it knows and applies
 * the defaults of its platform. No other text of a configuration is kept, so passwords and keys cannot leave the reader.
 */
import { importError, parseAddress } from "@trunkline/fabric";
import type { Platform, SpanningTree, VlanBits } from "@trunkline/fabric";
import { remembered } from "@trunkline/model";
import { limits } from "../limits.ts";
import type { BgpConfig, Doubt, TunnelConfig } from "./tunnel-config.ts";

export interface SwitchConfig {
  /** The fabric has no platform for Dell OS10, because Trunkline writes no commands for it. */
  readonly platform: Platform | "os10";
  readonly file: string;
  /** The host name. Empty if the configuration has none. */
  name: string;
  line: number;
  location?: string;
  readonly vlans: Map<number, VlanConfig>;
  /** VLANs that are defined but turned off, with the command that turns each on. */
  readonly suspendedVlans: Map<
    number,
    { readonly line: number; readonly file?: string; readonly remedy: "state active" | "no shutdown" }
  >;
  /** VTP may keep VLANs outside the configuration. Only a saved table shows them. */
  usesVtp?: boolean;
  /** False if the switch may have VLANs that the configuration does not show. */
  showsAllVlans: boolean;
  readonly interfaces: Map<string, InterfaceConfig>;
  /** False if the device does not forward between its VLANs. */
  isRouting: boolean;
  pair?: PairConfig;
  spanningTree?: SpanningTree;
  vtep?: { address?: string; hasRoutedVni?: boolean };
  tunnel?: TunnelConfig;
  /** Missing on Cumulus, whose sessions are not read. */
  bgp?: BgpConfig;
  readonly unreadLines: UnreadLine[];
  stated?: StatedSettings;
  /** The name comes from the path of the file. */
  isNamedByFile?: boolean;
  version?: SavedVersion;
  anycastMac?: string;
  otvSite?: string;
  otvSiteVlan?: number;
  /** VLANs with dynamic ARP inspection. */
  inspectedVlans?: VlanBits;
  /** VLANs with DHCP snooping in which the switch is neither server nor relay. */
  snooping?: { readonly vlans: VlanBits; readonly line: number };
  qos?: QosConfig;
  readonly routes: { readonly prefix: string; readonly via: string; readonly vrf?: string }[];
  readonly routingProtocols: Set<string>;
  readonly filters: FilterConfig;
  readonly remarks: { readonly line: number; readonly message: string }[];
}

/** The facts that tell two configurations of a switch apart. */
export interface SavedVersion {
  /** Equal for configurations that differ only in comments. */
  readonly digest: string;
  /** The time in the header, as the clock of the switch shows it. */
  readonly time?: { readonly clockMs: number; readonly zone?: string };
  readonly isStartup: boolean;
  /** Set if a log has several states of the switch: the first line of the output that was read. */
  readonly outputs?: { readonly line: number; readonly hasLaterChanges: boolean };
}

/** A line that may affect traffic and is not understood. Its `text` has fixed words, because the line may have a secret. */
export interface UnreadLine extends Doubt {
  /** The interface that the line affects. Default: all. */
  readonly port?: string;
  /** Default: all. */
  readonly vlans?: VlanBits;
}

/** Settings that matter only if another switch has another value. A setting without a line is missing. */
export type StatedSettings = Partial<Record<StatedKey, { readonly value: string; readonly line: number }>>;

export type StatedKey =
  | "treeMode"
  | "treeRegion"
  | "treeRevision"
  | "treeOffVlans"
  | "assurance"
  | "portType"
  | "treeGuard"
  | "domain"
  | "systemMac"
  | "peerGateway"
  | "duplex"
  | "mtu"
  | "version"
  | "authentication"
  | "key"
  | "interval"
  | "mac";

export interface VlanConfig {
  readonly line: number;
  /** Set if the VLAN comes from a saved table. */
  readonly file?: string;
  name?: string;
  vni?: number;
  vniLine?: number;
}

/** One half of a vPC, MLAG, VSX or MC-LAG pair. */
export interface PairConfig {
  /** The value that both switches share, such as the vPC domain. */
  domain?: string;
  ownAddress?: string;
  peerAddress?: string;
  hasPeerGateway?: boolean;
}

/** "internal" ports join the parts of one switch, or mirror traffic. They are not imported. */
export type InterfaceRole = "port" | "lag" | "svi" | "subinterface" | "loopback" | "management" | "otv" | "internal";

export type ConfiguredVlans =
  | { readonly kind: "access"; readonly tag: number; readonly voice?: number }
  /** The trunk carries its native VLAN only if `allowed` contains it. */
  | { readonly kind: "trunk"; readonly allowed: VlanBits; readonly native?: number; readonly isNativeTagged?: boolean }
  | { readonly kind: "routed" }
  | { readonly kind: "unknown"; readonly why: string };

export interface InterfaceConfig {
  readonly name: string;
  readonly line: number;
  role: InterfaceRole;
  /** The name in commands, if it differs. */
  commandName?: string;
  description?: string;
  isShutDown?: boolean;
  vlans: ConfiguredVlans;
  /** Missing if the VLANs are the default of the platform. */
  vlansLine?: number;
  /** The port becomes a trunk if its neighbour asks for it (DTP). */
  isNegotiated?: boolean;
  /** The VLANs that the port would have as a trunk, if it has a list or negotiates, but is no trunk by its mode. */
  dormantTrunk?: ConfiguredVlans;
  /** The subinterface sends its frames without a tag. */
  isNative?: boolean;
  /** The port type of spanning tree, if the configuration states one. "edge" has no effect on a trunk. */
  treeRole?: "edge" | "edge-trunk" | "other";
  /** The port asks its neighbour to form a trunk (DTP). */
  isDesirable?: boolean;
  profile?: { readonly name: string; readonly isEnabled: boolean; readonly line: number };
  channelMode?: string;
  stated?: StatedSettings;
  /** The line of each feature that can close the port or drop its frames, or that exempts the port from one. */
  guards?: Partial<Record<PortGuard, number>>;
  /** The number of addresses that port security accepts. Default 1. */
  secureAddresses?: number;
  /** Names of the QoS policies. */
  policies?: readonly { readonly name: string; readonly direction: string }[];
  /** The number of the fabric extender or chassis that the port is an uplink of. */
  extender?: number;
  /** The rate that the interface declares, such as that of a leased line. */
  bandwidthBps?: number;
  /** Spanning tree expects no switch at the port. */
  isEdge?: boolean;
  mtu?: number;
  mtuLine?: number;
  speedBps?: number;
  /** The link group of a port, the port of a subinterface, or the join interface of an overlay. */
  parent?: string;
  /** Identifies a link group on both switches of a pair: the vPC or MLAG number. */
  pairId?: string;
  /** Identifies a link group on all switches of an EVPN Ethernet segment. */
  ethernetSegment?: string;
  isPeerLink?: boolean;
  /** The VLAN of an SVI, or the tag of a subinterface. */
  vlan?: number;
  vrf?: string;
  /** IPv4 addresses with prefix length. The primary address is first. */
  readonly addresses: string[];
  /** The interface routes without an IPv4 address of its own. */
  isUnnumbered?: true;
  readonly gateways: GatewayConfig[];
  /** Names of the access lists for incoming frames. */
  accessLists?: { ip?: string; mac?: string };
  accessListLine?: number;
  /** OTV: the value that all edge devices of an overlay share. */
  overlayId?: string;
}

export type PortGuard =
  | "port-security"
  | "bpdu-guard"
  | "bpdu-filter"
  | "bridge-assurance"
  | "arp-trust"
  | "dhcp-trust";

export interface QosConfig {
  /** The conditions of each class, without the word `match`. */
  readonly classes: Map<string, { readonly needsAll: boolean; readonly conditions: readonly string[] }>;
  readonly policies: Map<string, readonly QosRule[]>;
  /** Policies for all ports of the switch, or for the ports of some VLANs. */
  readonly applied: { readonly name: string; readonly direction: string; readonly vlans?: VlanBits }[];
}

export interface QosRule {
  readonly className: string;
  /** The rate of a policer or shaper. */
  limit?: { readonly bps: number } | { readonly percent: number } | "unknown";
  /** The class has a priority queue or a share of the link. */
  hasShare?: boolean;
}

export interface GatewayConfig {
  readonly kind: "hsrp" | "vrrp" | "glbp" | "anycast";
  readonly line: number;
  readonly group?: number;
  /** May have a prefix length. */
  address?: string;
  secondaries?: readonly { readonly address: string; readonly line: number }[];
  mac?: string;
  priority?: number;
  preempts?: boolean;
  weight?: number;
  helloMs?: number;
  holdMs?: number;
  stated?: StatedSettings;
  isShutDown?: boolean;
}

export interface FilterConfig {
  /** The words of each rule, by kind and name: `ip HELLOS`, `mac VMACS`, `arp VMACS`. */
  readonly lists: Map<string, (readonly string[])[]>;
  readonly maps: Map<string, { readonly lists: readonly string[]; readonly drops: boolean }[]>;
  readonly applied: {
    readonly kind: "map" | "arp";
    readonly name: string;
    readonly vlans: VlanBits;
    readonly line: number;
  }[];
  /** A route map decides which MAC addresses OTV advertises. */
  hasOtvRouteMap?: boolean;
}

export function emptyConfig(platform: SwitchConfig["platform"], file: string, line: number): SwitchConfig {
  return {
    platform,
    file,
    name: "",
    line,
    vlans: new Map(),
    suspendedVlans: new Map(),
    showsAllVlans: true,
    interfaces: new Map(),
    isRouting: true,
    routes: [],
    routingProtocols: new Set(),
    filters: { lists: new Map(), maps: new Map(), applied: [] },
    remarks: [],
    unreadLines: [],
  };
}

/** Returns the interface, and adds it if it is new. */
export function interfaceOf(config: SwitchConfig, name: string, role: InterfaceRole, line: number): InterfaceConfig {
  refuseManyInterfaces(config.interfaces.size, config.file);
  return remembered(config.interfaces, name, () => ({
    name,
    line,
    role,
    vlans: { kind: "routed" },
    addresses: [],
    gateways: [],
  }));
}

export function refuseManyInterfaces(count: number, file: string): void {
  if (count > limits.configInterfaces)
    throw importError(file, `has more than ${limits.configInterfaces} interfaces`, "Check its interface ranges.");
}

export const vlanOf = (config: SwitchConfig, vlan: number, line: number): VlanConfig =>
  remembered(config.vlans, vlan, () => ({ line }));

export function gatewayOf(
  { gateways }: InterfaceConfig,
  kind: GatewayConfig["kind"],
  group: number,
  line: number,
): GatewayConfig {
  const known = gateways.find((gateway) => gateway.kind === kind && gateway.group === group);
  if (known !== undefined) return known;
  const added = { kind, group, line };
  gateways.push(added);
  return added;
}

/** @param subject fixed words that describe the line. The line itself may contain a secret. */
export function markUnread(port: InterfaceConfig, subject: string, line: number): void {
  if (port.vlans.kind === "unknown") return;
  port.vlans = { kind: "unknown", why: `its configuration has ${subject} that Trunkline does not understand` };
  port.vlansLine = line;
}

export const unreadIn = (place: string, line: number, written: string): Doubt => ({
  text: `has a line ${place} that Trunkline does not understand`,
  command: commandOf(written),
  line,
});

/** Words after which every platform expects another keyword, and never a name or a secret. */
const prefixWords =
  /^(?:no|default|ip|ipv[46]|mac|switchport|apply|vxlan|route-target|family|ethernet-switching|(?:forwarding|switch|ether)-options|dot1x|aaa|port-access|l2-?protocol|evpn|nve)$/;

/** Returns the keywords with which a line begins. */
function commandOf(written: string): string {
  const words = written.split(" ", 5);
  const end = words.findIndex((word) => !prefixWords.test(word));
  const keywords = words.slice(0, end < 0 ? undefined : end + 1).filter((word) => /^[a-z][a-z\d-]{1,31}$/.test(word));
  return keywords.join(" ") || "other";
}

/** Descriptions are printed, so everything from a word that announces a secret is removed. */
export function descriptionOf(text: string): string | undefined {
  const [harmless = ""] = text
    .slice(0, descriptionCharacters)
    .replace(/^"(.*)"$/, "$1")
    .split(/(?<![a-z])(?:pass(?:word|wd|phrase)?|pwd?|secret|community|psk|token|key|login|credentials?)(?![a-z])/i);
  return harmless.trim() === "" ? undefined : harmless.trim();
}

/** Cisco and Arista allow at most 254 characters. */
const descriptionCharacters = 256;

export const isIpv4 = (text: string | undefined): text is string =>
  text !== undefined && parseAddress(text)?.version === 4;

/** Reads `10.0.0.1/24` or `10.0.0.1 255.255.255.0`. Returns undefined for IPv6 and other texts. */
export function prefixedAddress(text = "", mask?: string): string | undefined {
  const [address, length] = text.split("/");
  if (!isIpv4(address)) return undefined;
  if (length !== undefined) return /^\d\d?$/.test(length) && Number(length) <= 32 ? text : undefined;
  if (!isIpv4(mask)) return undefined;
  const bits = mask
    .split(".")
    .map((octet) => Number(octet).toString(2).padStart(8, "0"))
    .join("");
  return /^1*0*$/.test(bits) ? `${address}/${bits.replaceAll("0", "").length}` : undefined;
}

export const wholeNumber = (text: string | undefined): number | undefined =>
  text !== undefined && /^\d{1,9}$/.test(text) ? Number(text) : undefined;

/** Reads `10000` (Mbit/s), `100m`, `25G` and `40gfull`. */
export function speedOf(text = ""): number | undefined {
  const [, amount, unit] = /^(\d+(?:\.\d+)?)(g?)/i.exec(text) ?? [];
  return amount === undefined || Number(amount) === 0 ? undefined : Number(amount) * (unit === "" ? 1e6 : 1e9);
}

/** Returns `prefix` with each number from `first` to `last`, or nothing for a range that no switch has. */
export function numbered(prefix: string, first: number, last: number): readonly string[] {
  const length = last - first + 1;
  return length > 4096 ? [] : Array.from({ length }, (_, at) => `${prefix}${first + at}`);
}
