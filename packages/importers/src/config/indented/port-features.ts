/** Reads the lines of an interface that do not choose its VLANs, but can still stop or slow its traffic. */
import { wholeNumber } from "../switch-config.ts";
import type { InterfaceConfig, PortGuard } from "../switch-config.ts";
import type { Line } from "../text/saved-lines.ts";
import { servicePolicyIn } from "./qos-lines.ts";

const guards: readonly (readonly [PortGuard, RegExp])[] = [
  ["port-security", /^switchport port-security$/],
  ["bpdu-guard", /^spanning-tree (?:bpduguard enable|bpdu-guard)$/],
  ["bpdu-filter", /^spanning-tree (?:bpdufilter enable|bpdu-filter)$/],
  ["bridge-assurance", /^spanning-tree (?:port type|portfast) network$/],
  ["arp-trust", /^ip arp inspection trust$/],
];

export function readFeature(port: InterfaceConfig, { text, number }: Line): void {
  const isNegated = text.startsWith("no ") || text.endsWith(" disable");
  const positive = isNegated ? text.replace(/^no /, "").replace(/disable$/, "enable") : text;
  const guard = guards.find(([, pattern]) => pattern.test(positive))?.[0];
  if (guard !== undefined) port.guards = { ...port.guards, [guard]: isNegated ? undefined : number };
  const policy = servicePolicyIn(text);
  if (policy !== undefined) port.policies = [...(port.policies ?? []), policy];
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
