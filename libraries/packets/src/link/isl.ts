/**
 * ISL, Cisco's VLAN encapsulation before 802.1Q (Cisco document 17056). It wraps a whole frame in another frame to a
 * special group address. ISL is obsolete, but DTP can still negotiate it. An ordinary SNAP decoder would read the VLAN
 * number as a protocol ID.
 */
import type { PacketError } from "../errors.ts";
import type { Carried } from "../wire/carried.ts";
import { decoding } from "../wire/cursor.ts";

export interface IslHeader {
  readonly kind: "isl";
  readonly source: string;
  readonly vlan: number;
  /** True if the inner frame is spanning tree, CDP or VTP. */
  readonly isControl: boolean;
}

const firstBytes: ReadonlySet<number | undefined> = new Set([1, 3]);
const otherBytes = [0, 0x0c, 0, 0];
const groupBytes = 5;
const ethernetType = 0;
/** Header bytes between the length field and the inner frame, which the length includes. */
const countedHeaderBytes = 12;

export function isIsl(frame: Uint8Array): boolean {
  return firstBytes.has(frame[0]) && otherBytes.every((byte, place) => frame[place + 1] === byte);
}

export function decodeIsl(frame: Uint8Array): Carried<IslHeader> | PacketError {
  return decoding(frame, "isl", (cursor) => {
    cursor.skip(groupBytes, "target");
    const type = cursor.u8("type") >> 4;
    if (type !== ethernetType) throw cursor.wrong("type", `${type} is not 0, Ethernet.`, 1, "packets.unsupported");
    const source = cursor.mac("source");
    const length = cursor.u16("length");
    if (length < countedHeaderBytes) throw cursor.wrong("length", `${length} bytes do not hold the header.`, 2);
    cursor.skip(6, "SNAP header");
    const bits = cursor.u16("VLAN");
    cursor.skip(4, "index");
    const payload = cursor.bytes(Math.min(length - countedHeaderBytes, cursor.remaining), "payload");
    return { header: { kind: "isl", source, vlan: bits >> 1, isControl: (bits & 1) === 1 }, payload };
  });
}
