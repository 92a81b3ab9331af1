/**
 * Compares every field that both this package and tshark decode. A field that only one of them reports is a
 * disagreement, unless that one stopped early at an invalid packet.
 */
import type { Frame } from "../frame/decode-frame.ts";
import type { Layer, LayerKind } from "../frame/layer.ts";
import { cdpFields, dtpFields, lldpFields, udldFields, vtpFields } from "./discovery-fields.fixture.ts";
import { differences } from "./differences.fixture.ts";
import type { Field } from "./field.fixture.ts";
import {
  arpFields,
  bpduFields,
  ethernetFields,
  icmpFields,
  ipv4Fields,
  ipv6Fields,
  islFields,
  lacpFields,
  linuxCookedFields,
  tcpFields,
  udpFields,
} from "./link-fields.fixture.ts";
import type { TsharkPacket } from "./tshark.fixture.ts";
import {
  bfdFields,
  glbpFields,
  hsrpFields,
  lispFields,
  ospfFields,
  vrrpFields,
  vxlanFields,
} from "./upper-fields.fixture.ts";

export interface Agreement {
  /** Number of equal values per field. */
  readonly compared: ReadonlyMap<string, number>;
  /** Number of values that each known difference explains. */
  readonly explained: ReadonlyMap<string, number>;
  readonly disagreements: readonly string[];
}

export interface Pair {
  /** Name of the packet in error messages. */
  readonly origin: string;
  readonly frame: Frame;
  readonly packet: TsharkPacket;
}

type Values = ReadonlyMap<string, readonly (string | number | boolean)[]>;

export function agreementOf(pairs: readonly Pair[]): Agreement {
  const compared = new Map<string, number>();
  const explained = new Map<string, number>();
  const disagreements: string[] = [];
  const ours = pairs.map(({ frame }) => valuesOf(frame));
  // If this package reports a field for any packet, it must report it for every packet where tshark shows it.
  const known = new Set(ours.flatMap((values) => [...values.keys()]));
  for (const [index, pair] of pairs.entries()) {
    for (const name of known) {
      const own = ours[index]?.get(name) ?? [];
      const shown = (pair.packet.values.get(name) ?? []).filter((text) => !isEmptyValue(name, text));
      const theirs = shown.map((text, place) => normal(text, own[place] ?? own[0]));
      const why = explanationOf(name, own, theirs, pair.frame);
      if (isSame(own, theirs, pair, name)) add(compared, name, Math.min(own.length, theirs.length));
      else if (why !== undefined) add(explained, why, 1);
      else disagreements.push(`${pair.origin}: ${name} is [${own.join(", ")}], by tshark [${shown.join(", ")}]`);
    }
    const stack = stackDisagreement(pair);
    if (stack !== undefined) disagreements.push(stack);
  }
  return { compared, explained, disagreements };
}

/**
 * For packets with changed bytes: compares only fields that both report equally often. Ignores packets that either of
 * them considers invalid, and fields that tshark formats differently.
 */
export function sharedAgreementOf(pairs: readonly Pair[]): Agreement {
  const compared = new Map<string, number>();
  const explained = new Map<string, number>();
  const disagreements: string[] = [];
  for (const { origin, frame, packet } of pairs) {
    const isBroken =
      packet.isMalformed || frame.layers.some((layer) => layer.kind === "lldp" && layer.discarded.length > 0);
    if (isBroken) continue;
    for (const [name, own] of valuesOf(frame)) {
      const shown = packet.values.get(name) ?? [];
      if (own.length !== shown.length || incomparableFields.has(name) || [...own, ...shown].some(isUnprintable))
        continue;
      const theirs = shown.map((text, place) => normal(text, own[place]));
      const why = explanationOf(name, own, theirs, frame);
      if (own.every((value, place) => Object.is(value, theirs[place]))) add(compared, name, own.length);
      else if (why !== undefined) add(explained, why, 1);
      else disagreements.push(`${origin}: ${name} is [${own.join(", ")}], by tshark [${shown.join(", ")}]`);
    }
  }
  return { compared, explained, disagreements };
}

/**
 * Fields that cannot be compared in invalid packets. This package drops unknown version numbers, unnamed bits, and the
 * text next to an HSRP digest. It reads the VTP domain up to its length; tshark reads the whole field.
 */
const incomparableFields: ReadonlySet<string> = new Set([
  "stp.version",
  "lldp.tlv.system_cap",
  "lldp.tlv.enable_system_cap",
  "vtp.md",
  "hsrp.auth_data",
]);

/** tshark escapes these characters with a backslash, so the output is ambiguous. */
function isUnprintable(value: string | number | boolean): boolean {
  return typeof value === "string" && !/^[\x20-\x5b\x5d-\x7e\n]*$/.test(value);
}

function explanationOf(
  name: string,
  own: readonly unknown[],
  theirs: readonly unknown[],
  frame: Frame,
): string | undefined {
  return differences.find(({ fields, applies }) => fields.test(name) && applies(own, theirs, frame))?.why;
}

/** This package returns the same empty list if the TLV is missing and if it names no capability. */
const capabilityFields: ReadonlySet<string> = new Set(["lldp.tlv.system_cap", "lldp.tlv.enable_system_cap"]);

function isEmptyValue(name: string, shown: string): boolean {
  return capabilityFields.has(name) && Number(shown) === 0;
}

function add(counts: Map<string, number>, name: string, count: number): void {
  if (count > 0) counts.set(name, (counts.get(name) ?? 0) + count);
}

function valuesOf(frame: Frame): Values {
  const values = new Map<string, (string | number | boolean)[]>();
  for (const [name, value] of frame.layers.flatMap(fieldsOf)) {
    if (value === undefined) continue;
    const list = values.get(name);
    if (list === undefined) values.set(name, [value]);
    else list.push(value);
  }
  return values;
}

/** Converts tshark's text to the type of the value that it is compared with. */
function normal(shown: string, like: string | number | boolean | undefined): string | number | boolean {
  if (typeof like === "number") return Number(shown);
  if (typeof like === "boolean") return shown === "True" || Number(shown) !== 0;
  return shown;
}

function isSame(own: readonly unknown[], theirs: readonly unknown[], pair: Pair, name: string): boolean {
  const { frame, packet } = pair;
  const both = Math.min(own.length, theirs.length);
  const isPrefix = own.slice(0, both).every((value, place) => Object.is(value, theirs[place]));
  if (own.length === theirs.length) return isPrefix;
  // Either side may stop at an invalid field, but the values before it must be equal.
  if (own.length > theirs.length) return isPrefix && packet.isMalformed;
  return isPrefix && frame.problem !== undefined && isOf(name, frame.problem.protocol);
}

/** Prefixes of tshark's field names, per protocol. */
const prefixes: Readonly<Record<string, string>> = {
  ethernet: "eth|vlan|llc",
  ipv4: "ip",
  stp: "stp|mstp",
  hsrp: "hsrp|hsrp2",
  "ospf-hello": "ospf",
};

function isOf(name: string, protocol: string): boolean {
  return (prefixes[protocol] ?? protocol).split("|").some((prefix) => name.startsWith(`${prefix}.`));
}

/** tshark's dissector names. */
const kinds: Readonly<Record<string, LayerKind>> = {
  eth: "ethernet",
  sll: "linux-cooked",
  isl: "isl",
  arp: "arp",
  lacp: "lacp",
  stp: "stp",
  lldp: "lldp",
  cdp: "cdp",
  vtp: "vtp",
  dtp: "dtp",
  udld: "udld",
  ip: "ipv4",
  ipv6: "ipv6",
  udp: "udp",
  tcp: "tcp",
  icmp: "icmp",
  icmpv6: "icmp",
  hsrp: "hsrp",
  vrrp: "vrrp",
  glbp: "glbp",
  lisp: "lisp",
  vxlan: "vxlan",
  bfd: "bfd",
  ospf: "ospf-hello",
};

function stackDisagreement({ origin, frame, packet }: Pair): string | undefined {
  const own = frame.layers.map(({ kind }) => kind);
  const theirs = packet.protocols.flatMap((name) => kinds[name] ?? []);
  const isSameStack = own.length === theirs.length && own.every((kind, place) => kind === theirs[place]);
  // tshark may name layers that this package could not decode.
  const isCutShort = frame.problem !== undefined && own.every((kind, place) => kind === theirs[place]);
  if (isSameStack || isCutShort) return undefined;
  return `${origin}: layers are ${own.join(" ")}, by tshark ${theirs.join(" ")}`;
}

function fieldsOf(layer: Layer): readonly Field[] {
  switch (layer.kind) {
    case "ethernet":
      return ethernetFields(layer);
    case "linux-cooked":
      return linuxCookedFields(layer);
    case "isl":
      return islFields(layer);
    case "arp":
      return arpFields(layer);
    case "lacp":
      return lacpFields(layer);
    case "stp":
      return bpduFields(layer);
    case "lldp":
      return lldpFields(layer);
    case "cdp":
      return cdpFields(layer);
    case "vtp":
      return vtpFields(layer);
    case "dtp":
      return dtpFields(layer);
    case "udld":
      return udldFields(layer);
    case "ipv4":
      return ipv4Fields(layer);
    case "ipv6":
      return ipv6Fields(layer);
    case "udp":
      return udpFields(layer);
    case "tcp":
      return tcpFields(layer);
    case "icmp":
      return icmpFields(layer);
    case "hsrp":
      return hsrpFields(layer);
    case "vrrp":
      return vrrpFields(layer);
    case "glbp":
      return glbpFields(layer);
    case "lisp":
      return lispFields(layer);
    case "vxlan":
      return vxlanFields(layer);
    case "bfd":
      return bfdFields(layer);
    case "ospf-hello":
      return ospfFields(layer);
  }
}
