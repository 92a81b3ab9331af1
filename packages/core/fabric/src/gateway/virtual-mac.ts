/**
 * Derives the virtual MAC address of a gateway from protocol and group number. HSRP version 1 (groups 0 to 255): RFC
 * 2281, 5.1. HSRP version 2 and IPv6: packet captures and dissectors, assumed for groups above 255. VRRP: RFC 9568,
 * 7.3. GLBP has no specification, its format comes from dissectors.
 */
import type { Gateway } from "../fabric.ts";

export function virtualMac(gateway: Gateway, forwarder = 1): string | undefined {
  if (gateway.mac !== undefined && gateway.kind !== "glbp") return gateway.mac;
  const { kind, group } = gateway;
  if (group === undefined) return undefined;
  const isIpv6 = gateway.address.includes(":");
  switch (kind) {
    case "hsrp":
      if (isIpv6) return group <= 0xfff ? withNumber(0x000573a00000, group) : undefined;
      if (group <= 0xff) return withNumber(0x00000c07ac00, group);
      return group <= 0xfff ? withNumber(0x00000c9ff000, group) : undefined;
    case "vrrp":
      return group >= 1 && group <= 0xff ? withNumber(isIpv6 ? 0x00005e000200 : 0x00005e000100, group) : undefined;
    case "glbp":
      return group <= 0x3ff ? withNumber(0x0007b4000000, group * 0x100 + forwarder) : undefined;
    case "anycast":
    case "mlag":
    case "central":
    case "proxy":
    case "static":
      return undefined;
  }
}

function withNumber(base: number, number: number): string {
  const digits = (base + number).toString(16).padStart(12, "0");
  return digits.replace(/(..)(?!$)/g, "$1:");
}
