/** Reads the lines of an interface that decide its VLANs. */
import { allVlans, parseVlan, parseVlans } from "@trunkline/fabric";
import type { VlanBits } from "@trunkline/fabric";
import type { Line } from "../text/saved-lines.ts";

export interface Switchport {
  /** Set by `switchport`, `routing` and their `no` forms. */
  isSwitched?: boolean;
  /** A "phone" port of EOS carries its native VLAN and its voice VLAN. */
  mode?: "access" | "trunk" | "dynamic" | "phone";
  access?: number;
  voice?: number;
  native?: number;
  isNativeTagged?: boolean;
  allowed?: VlanBits;
  trunkGroups?: readonly string[];
  /** The first line of the trunk's list, or else the first line about VLANs. */
  line?: number;
  unread?: { readonly subject: string; readonly line: number };
}

/** Returns false if the line is not about VLANs. */
export function readSwitchport(port: Switchport, { text, number }: Line): boolean {
  if (/^(?:no )?(?:switchport|routing)$/.test(text)) {
    port.isSwitched = text === "switchport" || text === "no routing";
    return true;
  }
  if (!aboutVlans.test(text) || harmless.test(text)) return false;
  const hadList = port.allowed !== undefined;
  if (!apply(port, text)) {
    const subject = subjects.find(([pattern]) => pattern.test(text))?.[1] ?? "a line about VLANs";
    port.unread ??= { subject, line: number };
  }
  if (port.line === undefined || (!hadList && port.allowed !== undefined)) port.line = number;
  return true;
}

const aboutVlans =
  /^(?:no |default )?(?:sw\w* |service instance|xconnect|bridge-(?:domain|group)|encapsulation|macro apply|[\d,-]+$)|vlan|dot1q/i;

/** Lines that match `aboutVlans` and do not change the VLANs of a port. 802.1X can assign others to single clients. */
const harmless =
  /^(?:no )?(?:switchport (?:nonegotiate|port-security|block|protected|host|autostate|priority|mac|source-interface|trunk (?:encapsulation (?:dot1q|negotiate)|pruning)|dot1q ethertype 0x8100|tap |tool |phone trunk|voice detect|device-tracking|isolated)|spanning-tree|dot1x |authentication event |hardware |ip |ipv6 |lldp|cdp|mls |qos |ptp|vsx-sync|loop-protect|service-policy|storm-control|apply |ntp|sflow|logging|snmp|vtp|mvrp|auto qos|macro description|!)|^no switchport (?:monitor|dot1q|phone|vlan|backup|pvlan|private-vlan|trunk private-vlan)|^no (?:encapsulation|l2-?protocol)/;

const subjects: readonly (readonly [RegExp, string])[] = [
  [/private-vlan|pvlan/, "a private VLAN"],
  [/translat|mapping/, "a VLAN translation"],
  [/dot1q-tunnel/, "an 802.1Q tunnel"],
  [/service instance|xconnect|bridge-/, "a layer-2 service"],
  [/fabricpath/, "a FabricPath mode"],
  [/backup/, "a backup link"],
  [/trunk allowed/, "a list of allowed VLANs"],
];

function apply(port: Switchport, text: string): boolean {
  const [, negation, setting, value = ""] =
    /^(no |default )?(?:switchport (mode|access vlan|voice vlan|phone vlan|trunk native vlan|trunk allowed vlan|trunk group)|vlan (?=access|trunk))(?: ?(.*))?$/.exec(
      text,
    ) ?? [];
  const isNegated = negation !== undefined;
  switch (setting) {
    case "mode": {
      const mode = /^(?:access$|trunk$|dynamic\b)|(?<=^trunk )phone$/.exec(value)?.[0] as Switchport["mode"];
      port.mode = isNegated ? undefined : mode;
      return isNegated || mode !== undefined;
    }
    case "access vlan":
      port.access = isNegated ? undefined : parseVlan(value);
      return isNegated || port.access !== undefined;
    case "voice vlan":
    case "phone vlan":
      port.voice = isNegated ? undefined : parseVlan(value);
      return isNegated || port.voice !== undefined || /^(?:none|untagged|dot1p)$/.test(value);
    case "trunk native vlan":
      if (value === "tag") port.isNativeTagged = !isNegated;
      else port.native = isNegated ? undefined : parseVlan(value);
      return isNegated || value === "tag" || port.native !== undefined;
    case "trunk allowed vlan":
      port.allowed = isNegated ? allVlans : allowedAfter(port.allowed ?? allVlans, value);
      return port.allowed !== undefined && (!isNegated || value === "");
    case "trunk group": {
      const groups = port.trunkGroups ?? [];
      port.trunkGroups = isNegated ? groups.filter((group) => value !== "" && group !== value) : [...groups, value];
      return true;
    }
    default:
      return applyAosCx(port, value, isNegated);
  }
}

function allowedAfter(before: VlanBits, value: string): VlanBits | undefined {
  if (value === "all") return allVlans;
  if (value === "none") return 0n;
  const [, verb, list = ""] = /^(?:(add|remove|except) )?(.*)$/.exec(value) ?? [];
  // A list that ends with a comma was wrapped or cut off.
  const bits = list.endsWith(",") ? undefined : parseVlans(list);
  if (bits === undefined || verb === undefined) return bits;
  return verb === "add" ? before | bits : (verb === "remove" ? before : allVlans) & ~bits;
}

/** On AOS-CX each list adds to the trunk, and the kind of line sets the mode. */
function applyAosCx(port: Switchport, text: string, isNegated: boolean): boolean {
  const [, setting, value = "", tag] = /^(access|trunk native|trunk allowed) (\S+)( tag)?$/.exec(text) ?? [];
  const [vlan, list] = [parseVlan(value), value === "all" ? allVlans : parseVlans(value)];
  if (setting === "trunk allowed" && list !== undefined) {
    port.allowed = isNegated ? (port.allowed ?? allVlans) & ~list : (port.allowed ?? 0n) | list;
    port.mode = "trunk";
    return true;
  }
  if (vlan === undefined || isNegated) return false;
  if (setting === "access") Object.assign(port, { mode: "access", access: vlan });
  else Object.assign(port, { mode: "trunk", native: vlan, isNativeTagged: tag !== undefined });
  return true;
}
