/** Reads HSRP, VRRP, GLBP and anycast gateways from the lines of an interface. IPv6 groups are skipped. */
import { bareAddress, macText } from "@trunkline/fabric";
import { gatewayOf, isIpv4, wholeNumber } from "../switch-config.ts";
import type { GatewayConfig, InterfaceConfig } from "../switch-config.ts";
import type { IndentedPlatform } from "../text/platform.ts";
import type { Line } from "../text/saved-lines.ts";
import { gatewayRules, readStated } from "./stated-settings.ts";

/** Returns the lines that are not about gateways. */
export function readGateways(
  platform: IndentedPlatform,
  port: InterfaceConfig,
  lines: readonly Line[],
): readonly Line[] {
  let open: { readonly gateway: GatewayConfig; readonly indent: number } | undefined;
  const others = lines.filter((line) => {
    const { text, number, indent } = line;
    const [, no = "", protocol, group = "0", setting = ""] =
      /^(no )?(standby|hsrp|vrrp|vrrpv3|glbp)(?: (\d+))?(?: (.*))?$/.exec(text) ?? [];
    if (protocol !== undefined) {
      const kind = protocol === "glbp" ? "glbp" : protocol.startsWith("vrrp") ? "vrrp" : "hsrp";
      const gateway: GatewayConfig = /^(?:address-family )?ipv6/.test(setting)
        ? { kind, line: number }
        : gatewayOf(port, kind, Number(group), number);
      if (protocol === "vrrpv3" || (platform === "ios" && setting === "address-family ipv4"))
        readStated(gateway, gatewayRules, "version 3", number);
      open = /^(?:(?:address-family )?ipv[46])?$/.test(setting) ? { gateway, indent: indent ?? 0 } : undefined;
      if (open === undefined) applySetting(platform, gateway, `${no}${setting}`, number);
      return false;
    }
    if (open !== undefined && (groupSetting.test(text) || ((indent ?? 0) > open.indent && open.indent > 0))) {
      applySetting(platform, open.gateway, text, number);
      return false;
    }
    if (indent !== undefined) open = undefined;
    return !readAnycast(port, line);
  });
  const mac = lines
    .map(({ text }) => /^active-gateway ip .*?mac (\S+)/.exec(text)?.[1])
    .find((text) => text !== undefined);
  const version2 = lines.find(({ text }) => /^(?:standby|hsrp) version 2$/.test(text));
  for (const gateway of port.gateways) {
    if (gateway.kind === "anycast" && mac !== undefined) gateway.mac ??= macText(mac);
    if (gateway.kind !== "hsrp" || version2 === undefined) continue;
    readStated(gateway, gatewayRules, "version 2", version2.number);
    gateway.mac ??= macText(`00000c9ff${(gateway.group ?? 0).toString(16).padStart(3, "0")}`);
  }
  return others;
}

const groupSetting = /^(?:no )?(?:ip \d|address |priority |preempt|timers |weighting |authentication )/;

function applySetting(platform: IndentedPlatform, gateway: GatewayConfig, text: string, line: number): void {
  readStated(gateway, gatewayRules, text, line);
  const [keyword, first, ...rest] = text.split(" ");
  switch (keyword) {
    case "ip":
    case "ipv4":
    case "address":
      if (first === undefined || !isIpv4(bareAddress(first))) return;
      if (rest.includes("secondary"))
        gateway.secondaries = [...(gateway.secondaries ?? []), { address: bareAddress(first), line }];
      else gateway.address = first;
      return;
    case "priority":
    case "priority-level":
      gateway.priority = wholeNumber(first);
      return;
    case "preempt":
      gateway.preempts = true;
      return;
    case "weighting":
      gateway.weight = wholeNumber(first) ?? gateway.weight;
      return;
    case "mac-address":
      gateway.mac = macText(first ?? "");
      return;
    case "shutdown":
    case "disabled":
      gateway.isShutDown = true;
      return;
    case "no":
      if (first === "preempt" && rest.length === 0) gateway.preempts = false;
      return;
    case "timers": {
      const [, helloUnit, hello, holdUnit, hold] = /^timers (msec )?(\d+) (msec )?(\d+)$/.exec(text) ?? [];
      if (hello === undefined || platform === "aos-cx") return;
      gateway.helloMs = Number(hello) * (helloUnit === undefined ? 1000 : 1);
      gateway.holdMs = Number(hold) * (holdUnit === undefined ? 1000 : 1);
      return;
    }
    default:
  }
}

function readAnycast(port: InterfaceConfig, { text, number }: Line): boolean {
  const [, address] = /^(?:ip virtual-router address|ip address virtual|active-gateway ip) (\d\S+)/.exec(text) ?? [];
  if (address !== undefined && isIpv4(bareAddress(address)))
    port.gateways.push({ kind: "anycast", line: number, address });
  // NX-OS makes the address of the SVI the gateway.
  else if (text === "fabric forwarding mode anycast-gateway") port.gateways.push({ kind: "anycast", line: number });
  else return false;
  return true;
}
