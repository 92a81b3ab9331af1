/** Evaluates the access lists that keep the frames of gateways within a site. */
import { hasVlan, macText, parseAddress, parsePrefix, prefixContains, virtualMac } from "@trunkline/fabric";
import type { Gateway, LinkFilters, Tri } from "@trunkline/fabric";
import { isIpv4 } from "../switch-config.ts";
import type { FilterConfig, InterfaceConfig } from "../switch-config.ts";

export interface FilterEnd {
  readonly filters: FilterConfig;
  readonly port: InterfaceConfig;
}

const parts = ["hello", "virtualMac", "gatewayArp"] as const;
type Part = (typeof parts)[number];

/** @param gateways the gateways whose VLAN the link carries. */
export function linkFilters(
  ends: readonly FilterEnd[],
  gateways: readonly { readonly gateway: Gateway; readonly vlan: number }[],
): LinkFilters | undefined {
  const filtered = gateways.flatMap(({ gateway, vlan }) => {
    const drops = parts.map((part) => {
      // A VLAN filter drops frames in both directions, a port's list only the incoming ones.
      const ofPorts = agreed(ends.map((end) => portDrops(end, gateway, part)));
      const all = [
        ofPorts,
        ...ends.flatMap((end) =>
          part === "virtualMac" && end.port.role === "otv" && end.filters.hasOtvRouteMap === true
            ? ["unknown" as const]
            : [],
        ),
        ...ends.map((end) => (end.port.role === "otv" ? vlanDrops(end.filters, gateway, vlan, part) : "no")),
      ];
      return all.includes("yes") ? "yes" : agreed(all);
    });
    return drops.every((drop) => drop === "no") ? [] : [{ name: gateway.name, drops }];
  });
  if (filtered.length === 0) return undefined;
  const [hello, mac, gatewayArp] = parts.map((_, at) => agreed(filtered.map(({ drops }) => drops[at] ?? "no")));
  return { hello, virtualMac: mac, gatewayArp, gateways: filtered.map(({ name }) => name) };
}

const agreed = (verdicts: readonly Tri[]): Tri => (new Set(verdicts).size === 1 ? (verdicts[0] ?? "no") : "unknown");

function portDrops({ filters, port }: FilterEnd, gateway: Gateway, part: Part): Tri {
  const kind = part === "hello" ? "ip" : "mac";
  const name = port.accessLists?.[kind];
  if (name === undefined || part === "gatewayArp") return "no";
  return { permit: "no", deny: "yes", unknown: "unknown" }[verdictOf(filters, `${kind} ${name}`, gateway)] as Tri;
}

function vlanDrops(filters: FilterConfig, gateway: Gateway, vlan: number, part: Part): Tri {
  const kind = part === "gatewayArp" ? "arp" : "map";
  const name = filters.applied.findLast((filter) => filter.kind === kind && hasVlan(filter.vlans, vlan))?.name;
  if (name === undefined) return "no";
  if (kind === "arp")
    return { permit: "no", deny: "yes", unknown: "unknown" }[verdictOf(filters, `arp ${name}`, gateway)] as Tri;
  const entries = filters.maps.get(name);
  const prefix = part === "hello" ? "ip " : "mac ";
  for (const { lists, drops } of entries ?? []) {
    const verdicts = lists.filter((list) => list.startsWith(prefix)).map((list) => verdictOf(filters, list, gateway));
    if (lists.length === 0 || verdicts.includes("permit")) return drops ? "yes" : "no";
    if (verdicts.includes("unknown")) return "unknown";
  }
  if (entries === undefined) return "unknown";
  // A map drops the frames that match no entry, if it has an entry for their type.
  return entries.some(({ lists }) => lists.some((list) => list.startsWith(prefix))) ? "yes" : "no";
}

function verdictOf({ lists }: FilterConfig, list: string, gateway: Gateway): "permit" | "deny" | "unknown" {
  const rules = lists.get(list);
  if (rules === undefined) return "unknown";
  for (const [action, ...words] of rules) {
    const rule = words.filter((word) => word !== "log");
    const match = list.startsWith("ip ")
      ? matchesHello(rule, gateway)
      : matchesMac(list.startsWith("arp ") ? arpSender(rule) : rule, gateway);
    if (match === "unknown") return "unknown";
    if (match === "yes") return action === "permit" ? "permit" : "deny";
  }
  return "deny";
}

/** Rules have the form `PROTOCOL any [eq PORT] DESTINATION [eq PORT]`. The sources of the hellos are in gateway-frames.ts. */
function matchesHello([protocol = "", ...words]: readonly string[], { kind, mac = "" }: Gateway): Tri {
  const isVersion2 = mac.startsWith("00:00:0c:9f:f");
  const [group, port] =
    kind === "vrrp"
      ? ["224.0.0.18"]
      : kind === "glbp"
        ? ["224.0.0.102", "3222"]
        : [isVersion2 ? "224.0.0.102" : "224.0.0.2", "1985"];
  if (!["ip", ...(kind === "vrrp" ? ["112", "vrrp"] : ["udp", "17"])].includes(protocol))
    return /^(?:\d+|tcp|udp|icmp|igmp|ospf|eigrp|pim|gre|esp|ahp|vrrp)$/.test(protocol) ? "no" : "unknown";
  const [, sourcePort, destination = "", destinationPort] =
    /^any(?: eq (\d+))? (any|host \S+|\S+\/\d+|\S+ 0\.0\.0\.0)(?: eq (\d+))?$/.exec(words.join(" ")) ?? [];
  const [prefix, address] = [
    parsePrefix(
      destination === "any"
        ? "0.0.0.0/0"
        : (destination.split(" ").find((word) => word.includes("/") || isIpv4(word)) ?? ""),
    ),
    parseAddress(group),
  ];
  if (prefix === undefined || address === undefined) return "unknown";
  return prefixContains(prefix, address) &&
    [sourcePort, destinationPort].every((one) => one === undefined || one === port)
    ? "yes"
    : "no";
}

/** In an ARP list the mask marks the bits that count. Returns the rule in the form of a MAC list. */
function arpSender(words: readonly string[]): readonly string[] {
  const [, sender] = /^(?:request |response )?ip any mac (.*)$/.exec(words.join(" ")) ?? [];
  const [first = "", mask] = sender?.split(" ") ?? [];
  if (first === "any" || first === "host") return [...(sender?.split(" ") ?? []), "any"];
  const bits = macBits(mask);
  return bits === undefined ? [] : [first, (bits ^ 0xffff_ffff_ffffn).toString(16).padStart(12, "0"), "any"];
}

/** Rules have the form `SOURCE any`, where a mask marks the bits that are ignored. */
function matchesMac(words: readonly string[], gateway: Gateway): Tri {
  const [first, second, third, ...rest] = words;
  if (first === "any") return second === "any" && third === undefined ? "yes" : "unknown";
  const [wanted, ignored, actual] = [
    macBits(first === "host" ? second : first),
    first === "host" ? 0n : macBits(second),
    macBits(virtualMac(gateway)),
  ];
  if (wanted === undefined || ignored === undefined || actual === undefined) return "unknown";
  if ((wanted | ignored) !== (actual | ignored)) return "no";
  return third === "any" && rest.length === 0 ? "yes" : "unknown";
}

function macBits(text = ""): bigint | undefined {
  const mac = macText(text);
  return mac === undefined ? undefined : BigInt(`0x${mac.replaceAll(":", "")}`);
}
