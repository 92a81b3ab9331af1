/**
 * Makes hostile packets from valid ones: changes bytes, bits and lengths, removes, repeats or inserts pieces, and
 * truncates the packet. The same seed gives the same packets.
 */
import {
  MAX_CHANGES,
  MAX_LOOP_BYTES,
  MAX_PACKET_BYTES,
  MAX_PIECE_BYTES,
  MAX_LENGTH_FIELD,
  MAX_VLAN_TAGS,
  MIN_ETHER_TYPE,
} from "../limits.ts";
import type { Draw } from "./draw.ts";

/** Sets the lengths in the outer headers to the actual size, so that decoders reach the content. */
const tagTypes: ReadonlySet<number> = new Set([0x8100, 0x88a8]);
const addressBytes = 12;
const ipv4Type = 0x0800;
const ipv6Type = 0x86dd;
const ipv6HeaderBytes = 40;
const udpProtocol = 17;

function setTrueLengths(bytes: Uint8Array): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const has = (end: number): boolean => end <= bytes.length;
  let at = addressBytes;
  for (let tags = 0; tags < MAX_VLAN_TAGS && has(at + 2) && tagTypes.has(view.getUint16(at)); tags++) at += 4;
  if (!has(at + 2)) return;
  const type = view.getUint16(at);
  const inside = at + 2;
  const length = Math.min(bytes.length - inside, 0xffff);
  if (type < MIN_ETHER_TYPE) view.setUint16(at, Math.min(length, MAX_LENGTH_FIELD));
  else if (type === ipv4Type && has(inside + 20)) {
    view.setUint16(inside + 2, length);
    const headerBytes = (view.getUint8(inside) & 15) * 4;
    if (view.getUint8(inside + 9) === udpProtocol) setUdpLength(view, inside + headerBytes);
  } else if (type === ipv6Type && has(inside + ipv6HeaderBytes)) {
    view.setUint16(inside + 4, Math.min(bytes.length - inside - ipv6HeaderBytes, 0xffff));
    if (view.getUint8(inside + 6) === udpProtocol) setUdpLength(view, inside + ipv6HeaderBytes);
  }
}

function setUdpLength(view: DataView, at: number): void {
  if (at + 6 <= view.byteLength) view.setUint16(at + 4, Math.min(view.byteLength - at, 0xffff));
}

const edges = [0, 1, 2, 3, 4, 5, 7, 8, 0x0f, 0x7f, 0x80, 0xf0, 0xfe, 0xff];
const wideEdges = [0, 1, 3, 4, 0xff, 0x100, 0x1ff, 0x7fff, 0x8000, 0xfffe, 0xffff];

/**
 * One in this many packets with repeated content grows to the maximum packet size, the others only to a jumbo frame.
 * Packets of maximum size are slow to decode.
 */
const hugeOneIn = 64;

type Change = (bytes: Uint8Array, at: number, draw: Draw, others: readonly Uint8Array[]) => Uint8Array;

const setByte: Change = (bytes, at, draw) => {
  bytes[at] = draw(256);
  return bytes;
};

const setEdge: Change = (bytes, at, draw) => {
  bytes[at] = edges[draw(edges.length)] ?? 0;
  return bytes;
};

const flipBit: Change = (bytes, at, draw) => {
  bytes[at] = (bytes[at] ?? 0) ^ (1 << draw(8));
  return bytes;
};

const setLength: Change = (bytes, at, draw) => {
  const left = bytes.length - at - 2;
  const value = draw(2) === 0 ? (wideEdges[draw(wideEdges.length)] ?? 0) : Math.max(0, left + draw(3) - 1);
  bytes[at] = value >> 8;
  if (at + 1 < bytes.length) bytes[at + 1] = value;
  return bytes;
};

const takeOut: Change = (bytes, at, draw) => {
  const end = Math.min(bytes.length, at + 1 + draw(MAX_PIECE_BYTES));
  return bytes.copyWithin(at, end).subarray(0, bytes.length - (end - at));
};

const repeat: Change = (bytes, at, draw) => {
  const piece = bytes.subarray(at, at + 1 + draw(MAX_PIECE_BYTES));
  return joined([bytes.subarray(0, at), piece, bytes.subarray(at)]);
};

const loop: Change = (bytes, at, draw) => {
  const piece = bytes.subarray(at, at + 1 + draw(MAX_PIECE_BYTES));
  const room = (draw(hugeOneIn) === 0 ? MAX_PACKET_BYTES : MAX_LOOP_BYTES) - bytes.length;
  const copies = Math.floor(draw(Math.max(1, room)) / piece.length);
  return joined([bytes.subarray(0, at), ...Array.from({ length: copies }, () => piece), bytes.subarray(at)]);
};

const splice: Change = (bytes, at, draw, others) => {
  const other = others[draw(others.length)] ?? bytes;
  return joined([bytes.subarray(0, at), other.subarray(draw(other.length))]);
};

/** Entries that occur several times are chosen more often. */
const changes: readonly Change[] = [
  setByte,
  setByte,
  setByte,
  setByte,
  setEdge,
  setEdge,
  setEdge,
  flipBit,
  flipBit,
  setLength,
  setLength,
  takeOut,
  repeat,
  splice,
];
const loopOneIn = 128;

export function mutate(original: Uint8Array, others: readonly Uint8Array[], draw: Draw): Uint8Array {
  // Copy the packet with a constructor, because `slice` of a Node.js Buffer shares its memory.
  let bytes: Uint8Array = new Uint8Array(original);
  for (let count = draw(MAX_CHANGES); count >= 0 && bytes.length > 0; count--) {
    const change = draw(loopOneIn) === 0 ? loop : (changes[draw(changes.length)] ?? setByte);
    bytes = change(bytes, draw(bytes.length), draw, others).subarray(0, MAX_PACKET_BYTES);
  }
  if (draw(4) === 0) bytes = bytes.subarray(0, draw(bytes.length + 1));
  // Correct the length fields of half of the packets. Decoders would otherwise reject most packets of changed size
  // before they read the content.
  if (draw(2) === 0) setTrueLengths(bytes);
  return bytes;
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}
