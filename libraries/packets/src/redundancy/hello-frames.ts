import { encodeIpv4 } from "../internet/ipv4.ts";
import { encodeIpv6 } from "../internet/ipv6.ts";
import { encodeUdp, udpProtocol } from "../internet/udp.ts";
import { encodeEthernet, vlanTag } from "../link/ethernet.ts";
import type { IpCarrier } from "../wire/checksum.ts";
import { encodeGlbp } from "./glbp.ts";
import type { GlbpSettings } from "./glbp.ts";
import { encodeHsrpV1, hsrpV2Target } from "./hsrp.ts";
import type { HsrpV1Settings } from "./hsrp.ts";
import { encodeHsrpV2 } from "./hsrp-v2.ts";
import type { HsrpV2Settings } from "./hsrp-v2.ts";
import { virtualMacText } from "./virtual-mac.ts";
import { encodeVrrpV2, encodeVrrpV3, vrrpProtocol } from "./vrrp.ts";
import type { VrrpV2Settings, VrrpV3Settings } from "./vrrp.ts";

export interface Sender {
  readonly address: string;
  /** The router's own MAC address. The frame uses the virtual one where the protocol requires it. */
  readonly mac: string;
  readonly vlan?: number;
}

/** IP precedence 6 (internetwork control), as observed from Cisco routers. */
const controlTypeOfService = 0xc0;
const hsrpV1Target = "224.0.0.2";
const hsrpV6Target = "ff02::66";
const vrrpTarget = { 4: "224.0.0.18", 6: "ff02::12" } as const;
const glbpTarget = "224.0.0.102";
const glbpPort = 3222;
const hsrpPort = 1985;
const hsrpV6Port = 2029;
/** Receivers drop packets with a lower hop limit, because a router forwarded them (RFC 9568, section 5.1.1.3). */
const farthestHops = 255;

/** RFC 2281, section 5.1: TTL 1. Only the active router uses the virtual MAC address. */
export function encodeHsrpV1Frame(sender: Sender, hello: HsrpV1Settings): Uint8Array {
  const virtual = { protocol: "hsrp", version: 1, family: 4, group: hello.group } as const;
  const source = hello.state === "active" ? virtualMacText(virtual) : sender.mac;
  return datagramFrame(sender, { source, target: hsrpV1Target, port: hsrpPort, hops: 1 }, encodeHsrpV1(hello));
}

export function encodeHsrpV2Frame(sender: Sender, hello: HsrpV2Settings): Uint8Array {
  const { family, group, state } = hello.group;
  const virtual = { protocol: "hsrp", version: 2, family, group } as const;
  const source = state === "active" ? virtualMacText(virtual) : sender.mac;
  const receiver = family === 4 ? { target: hsrpV2Target, port: hsrpPort } : { target: hsrpV6Target, port: hsrpV6Port };
  return datagramFrame(sender, { source, ...receiver, hops: farthestHops }, encodeHsrpV2(hello));
}

/** The source is always the virtual MAC address (RFC 3768, section 7.3). */
export function encodeVrrpV2Frame(sender: Sender, advert: VrrpV2Settings): Uint8Array {
  const carrier = { family: 4, source: sender.address, target: vrrpTarget[4] } as const;
  const source = virtualMacText({ protocol: "vrrp", family: 4, group: advert.group });
  const packet = ipPacket(carrier, vrrpProtocol, farthestHops, encodeVrrpV2(advert));
  return groupFrame(sender, source, carrier.target, packet);
}

/** The source is always the virtual MAC address (RFC 9568, section 7.3). */
export function encodeVrrpV3Frame(sender: Sender, advert: Omit<VrrpV3Settings, "carrier">): Uint8Array {
  const family = sender.address.includes(":") ? 6 : 4;
  const carrier = { family, source: sender.address, target: vrrpTarget[family] } as const;
  const source = virtualMacText({ protocol: "vrrp", family, group: advert.group });
  const packet = ipPacket(carrier, vrrpProtocol, farthestHops, encodeVrrpV3({ ...advert, carrier }));
  return groupFrame(sender, source, carrier.target, packet);
}

/**
 * The source is `sender.mac`. For messages of a forwarder, pass its virtual MAC address.
 * @param to the receiver. Default: the multicast group.
 */
export function encodeGlbpFrame(
  sender: Sender,
  message: GlbpSettings,
  to?: { readonly mac: string; readonly address: string },
): Uint8Array {
  const datagram = { source: sender.mac, target: to?.address ?? glbpTarget, port: glbpPort, hops: farthestHops };
  return datagramFrame(sender, { ...datagram, targetMac: to?.mac }, encodeGlbp(message));
}

interface Datagram {
  readonly source: string;
  readonly target: string;
  readonly targetMac?: string;
  readonly port: number;
  readonly hops: number;
}

function datagramFrame(sender: Sender, datagram: Datagram, body: Uint8Array): Uint8Array {
  const family = datagram.target.includes(":") ? 6 : 4;
  const carrier = { family, source: sender.address, target: datagram.target } as const;
  const udp = encodeUdp({ sourcePort: datagram.port, targetPort: datagram.port, carrier }, body);
  const packet = ipPacket(carrier, udpProtocol, datagram.hops, udp);
  return ipFrame(sender, datagram.source, datagram.targetMac ?? groupMac(datagram.target), packet);
}

function ipPacket(carrier: IpCarrier, protocol: number, hops: number, body: Uint8Array): Uint8Array {
  const { family, source, target } = carrier;
  if (family === 6) return encodeIpv6({ source, target, protocol, hopLimit: hops }, body);
  return encodeIpv4({ source, target, protocol, ttl: hops, typeOfService: controlTypeOfService }, body);
}

function groupFrame(sender: Sender, source: string, group: string, packet: Uint8Array): Uint8Array {
  return ipFrame(sender, source, groupMac(group), packet);
}

function ipFrame(sender: Sender, source: string, target: string, packet: Uint8Array): Uint8Array {
  const tags = sender.vlan === undefined ? [] : [vlanTag(sender.vlan)];
  const content = { kind: "ether-type", etherType: sender.address.includes(":") ? 0x86dd : 0x0800 } as const;
  return encodeEthernet({ target, source, tags, content }, packet);
}

/**
 * Derives the multicast MAC address from the last byte of the group address (RFC 1112, section 6.4; RFC 2464, section
 * 7).
 */
function groupMac(group: string): string {
  const isV6 = group.includes(":");
  const last = isV6
    ? group.slice(group.lastIndexOf(":") + 1)
    : Number(group.slice(group.lastIndexOf(".") + 1)).toString(16);
  return `${isV6 ? "33:33:00:00:00" : "01:00:5e:00:00"}:${last.padStart(2, "0")}`;
}
