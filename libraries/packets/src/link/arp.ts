/**
 * ARP (RFC 826), RARP (RFC 903), and the announcements after a VM moves: the RARP request of QEMU and ESXi, and
 * gratuitous ARP (RFC 5227, section 3; RFC 5944, section 4.6).
 */
import type { PacketError } from "../errors.ts";
import { ByteWriter } from "../wire/byte-writer.ts";
import { decoding } from "../wire/cursor.ts";
import { encodeEthernet, vlanTag } from "./ethernet.ts";

export type ArpOperation = "request" | "reply" | "reverse-request" | "reverse-reply" | "other";

export interface Arp {
  readonly kind: "arp";
  readonly operation: ArpOperation;
  readonly senderMac: string;
  readonly senderAddress: string;
  readonly targetMac: string;
  readonly targetAddress: string;
  /** True if sender and target address are equal. A probe (sender 0.0.0.0) is not gratuitous. */
  readonly isGratuitous: boolean;
}

const operations: Readonly<Record<number, ArpOperation>> = {
  1: "request",
  2: "reply",
  3: "reverse-request",
  4: "reverse-reply",
};
const ethernet = 1;
const ipv4EtherType = 0x0800;
const arpEtherType = 0x0806;
const rarpEtherType = 0x8035;
const broadcast = "ff:ff:ff:ff:ff:ff";
const zeroMac = "00:00:00:00:00:00";
const noAddress = "0.0.0.0";

export function decodeArp(bytes: Uint8Array): Arp | PacketError {
  return decoding(bytes, "arp", (cursor) => {
    const unsupported = (field: string, value: number, back: number): PacketError =>
      cursor.wrong(field, `${value} is not that of Ethernet and IPv4.`, back, "packets.unsupported");
    const hardware = cursor.u16("hardware");
    if (hardware !== ethernet) throw unsupported("hardware", hardware, 2);
    const protocol = cursor.u16("protocol");
    if (protocol !== ipv4EtherType) throw unsupported("protocol", protocol, 2);
    const macLength = cursor.u8("hardware length");
    if (macLength !== 6) throw unsupported("hardware length", macLength, 1);
    const addressLength = cursor.u8("protocol length");
    if (addressLength !== 4) throw unsupported("protocol length", addressLength, 1);
    const operation = operations[cursor.u16("operation")] ?? "other";
    const senderMac = cursor.mac("sender hardware");
    const senderAddress = cursor.ipv4("sender protocol");
    const targetMac = cursor.mac("target hardware");
    const targetAddress = cursor.ipv4("target protocol");
    const isGratuitous =
      (operation === "request" || operation === "reply") &&
      senderAddress === targetAddress &&
      senderAddress !== noAddress;
    return { kind: "arp", operation, senderMac, senderAddress, targetMac, targetAddress, isGratuitous };
  });
}

export interface AnnouncementSettings {
  readonly mac: string;
  readonly vlan?: number;
}

/**
 * The RARP frame that QEMU sends after a migration (net/announce.c). It updates the MAC tables of switches, but not ARP
 * caches.
 */
export function encodeRarpAnnouncement(settings: AnnouncementSettings): Uint8Array {
  const sender = { mac: settings.mac, address: noAddress };
  return announcement(rarpEtherType, arpBody(3, sender, sender), settings);
}

export interface GratuitousArpSettings extends AnnouncementSettings {
  readonly address: string;
  /** RFC 5227 uses requests. Some old ARP caches accept only replies. */
  readonly form?: "request" | "reply";
}

export function encodeGratuitousArp(settings: GratuitousArpSettings): Uint8Array {
  const { mac, address, form = "request" } = settings;
  const targetMac = form === "request" ? zeroMac : broadcast;
  const body = arpBody(form === "request" ? 1 : 2, { mac, address }, { mac: targetMac, address });
  return announcement(arpEtherType, body, settings);
}

export interface ArpReplySettings {
  readonly source: string;
  readonly sender: Party;
  readonly target: Party;
  readonly vlan?: number;
}

/** `source` and `sender.mac` may differ, for example if a router answers for a virtual address. */
export function encodeArpReply({ source, sender, target, vlan }: ArpReplySettings): Uint8Array {
  const tags = vlan === undefined ? [] : [vlanTag(vlan)];
  const content = { kind: "ether-type", etherType: arpEtherType } as const;
  return encodeEthernet({ target: target.mac, source, tags, content }, arpBody(2, sender, target));
}

interface Party {
  readonly mac: string;
  readonly address: string;
}

function arpBody(operation: number, sender: Party, target: Party): Uint8Array {
  return new ByteWriter("arp")
    .u16(ethernet, "hardware")
    .u16(ipv4EtherType, "protocol")
    .u8(6, "hardware length")
    .u8(4, "protocol length")
    .u16(operation, "operation")
    .mac(sender.mac, "sender hardware")
    .ipv4(sender.address, "sender protocol")
    .mac(target.mac, "target hardware")
    .ipv4(target.address, "target protocol")
    .finish();
}

function announcement(etherType: number, body: Uint8Array, settings: AnnouncementSettings): Uint8Array {
  const tags = settings.vlan === undefined ? [] : [vlanTag(settings.vlan)];
  const content = { kind: "ether-type", etherType } as const;
  return encodeEthernet({ target: broadcast, source: settings.mac, tags, content }, body);
}
