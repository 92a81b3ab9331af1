/** Reads the lines of an interface that do not choose its VLANs, but can still stop or slow its traffic. */
import { wholeNumber } from "../switch-config.ts";
import type { InterfaceConfig, PortGuard, SwitchConfig } from "../switch-config.ts";
import type { Line } from "../text/saved-lines.ts";
import { servicePolicyIn } from "./qos-lines.ts";

const guards: readonly (readonly [PortGuard, RegExp])[] = [
  ["port-security", /^switchport port-security$/],
  ["bpdu-guard", /^spanning-tree (?:bpduguard enable|bpdu-guard)$/],
  ["bpdu-filter", /^spanning-tree (?:bpdufilter enable|bpdu-filter)$/],
  ["bridge-assurance", /^spanning-tree (?:port type|portfast) network$/],
  ["arp-trust", /^ip arp inspection trust$/],
  ["dhcp-trust", /^ip dhcp snooping trust$/],
];

export function readFeature(port: InterfaceConfig, { text, number }: Line): void {
  const isNegated = text.startsWith("no ") || text.endsWith(" disable");
  const positive = isNegated ? text.replace(/^no /, "").replace(/disable$/, "enable") : text;
  const guard = guards.find(([, pattern]) => pattern.test(positive))?.[0];
  if (guard !== undefined) port.guards = { ...port.guards, [guard]: isNegated ? undefined : number };
  const type = /^spanning-tree (?:port type|portfast)(?: (.*))?$/.exec(text);
  if (type !== null)
    port.treeRole = text.endsWith(" trunk") ? "edge-trunk" : (type[1] ?? "edge") === "edge" ? "edge" : "other";
  const policy = servicePolicyIn(text);
  if (policy !== undefined) port.policies = [...(port.policies ?? []), policy];
  if (/^(?:ip (?:address )?unnumbered|ipv6 (?:enable|address|link-local)|ip forward$)/.test(text))
    port.isUnnumbered = true;
  if (text === "switchport mode dynamic desirable") port.isDesirable = true;
  const [, keyword, value, mode = "on"] =
    /^(channel-group|fex associate|bandwidth|switchport port-security maximum) (\d+)(?: force)?(?: mode (\w+).*| chassis-serial .*)?$/.exec(
      text,
    ) ?? [];
  if (keyword === "channel-group") port.channelMode = mode;
  else if (keyword === "fex associate") port.extender = wholeNumber(value);
  else if (keyword === "bandwidth") port.bandwidthBps = Number(value) * 1000 || undefined;
  else if (keyword !== undefined) port.secureAddresses = wholeNumber(value);
}

/** Applies the global lines that turn a guard on or off for all ports of a type. A port's own line takes precedence. */
export function applyGuardDefaults({ interfaces }: SwitchConfig, topLevel: readonly Line[]): void {
  const lineOf = (pattern: RegExp): number | undefined => topLevel.find(({ text }) => pattern.test(text))?.number;
  const network = lineOf(/^spanning-tree (?:port type|portfast) network default$/);
  const guard = lineOf(/^spanning-tree (?:port type edge|portfast(?: edge)?) bpduguard default$/);
  const isAssuranceOff = lineOf(/^no spanning-tree bridge assurance$/) !== undefined;
  // The ports of a fabric extender are always edge ports.
  const ofExtenders = new Set(
    [...interfaces.values()]
      .filter(({ name }) => /^Ethernet\d{3}\//.test(name))
      .map(({ name, parent }) => parent ?? name),
  );
  for (const port of interfaces.values()) {
    const { name, parent, treeRole, vlans } = port;
    if (isAssuranceOff) port.guards = { ...port.guards, "bridge-assurance": undefined };
    if (parent !== undefined || vlans.kind === "routed") continue;
    if (network !== undefined && treeRole === undefined && !ofExtenders.has(name))
      port.guards = { "bridge-assurance": network, ...port.guards };
    if (guard !== undefined && (treeRole === "edge-trunk" || (treeRole === "edge" && vlans.kind === "access")))
      port.guards = { "bpdu-guard": guard, ...port.guards };
  }
}
