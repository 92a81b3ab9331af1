/**
 * LISP control messages (RFC 9301, section 5; also RFC 6830). When a VM moves, its new router sends a map-register for
 * the /32 address, and the map-server sends a map-notify to the old routers.
 */
import type { PacketError } from "../errors.ts";
import { decoding } from "../wire/cursor.ts";
import type { Cursor } from "../wire/cursor.ts";
import { hexOf } from "../wire/text.ts";
import { readLispAddress, readRecord } from "./lisp-record.ts";
import type { LispAddress, LispRecord } from "./lisp-record.ts";

export interface LispEndpoint {
  readonly endpoint: LispAddress;
  readonly maskBits: number;
}

export interface LispRegistration {
  readonly kind: "lisp";
  readonly message: "map-register" | "map-notify" | "map-notify-ack";
  readonly nonce: bigint;
  readonly keyId: number;
  /** Digest algorithm: 0 none, 1 HMAC-SHA-1-96, 2 HMAC-SHA-256-128 (IANA, LISP parameters). */
  readonly algorithm: number;
  readonly records: readonly LispRecord[];
  readonly wantsNotify: boolean;
  readonly isProxyReply: boolean;
  /** The sending router. Read if the message contains the trailer, regardless of the flag. */
  readonly router: { readonly routerId: string; readonly siteId: string } | undefined;
  readonly notes: readonly string[];
}

export interface LispRequest {
  readonly kind: "lisp";
  readonly message: "map-request";
  readonly nonce: bigint;
  readonly isProbe: boolean;
  /** True if the message asks the receiver to send a new map-request, because a mapping has changed (section 6.1). */
  readonly isSolicit: boolean;
  /** True if this request answers a solicit message. */
  readonly isSolicited: boolean;
  readonly sourceEndpoint: LispAddress;
  readonly routerAddresses: readonly LispAddress[];
  readonly asked: readonly LispEndpoint[];
}

export interface LispReply {
  readonly kind: "lisp";
  readonly message: "map-reply" | "map-referral";
  readonly nonce: bigint;
  readonly isProbe: boolean;
  readonly records: readonly LispRecord[];
}

/**
 * An encapsulated control message. `payload` starts with the IP header, or with authentication data if `hasSecurity` is
 * set.
 */
export interface LispEncapsulated {
  readonly kind: "lisp";
  readonly message: "encapsulated";
  readonly hasSecurity: boolean;
  readonly payload: Uint8Array;
}

export interface LispInfo {
  readonly kind: "lisp";
  readonly message: "info";
  readonly isReply: boolean;
  readonly nonce: bigint;
}

export type Lisp = LispRegistration | LispRequest | LispReply | LispEncapsulated | LispInfo;

const trailerBytes = 24;

export function decodeLisp(bytes: Uint8Array): Lisp | PacketError {
  return decoding(bytes, "lisp", (cursor) => {
    const word = cursor.u32("type");
    const type = word >>> 28;
    switch (type) {
      case 1:
        return readRequest(cursor, word);
      case 2:
        return readReply(cursor, word, "map-reply");
      case 3:
        return readRegistration(cursor, word, "map-register");
      case 4:
        return readRegistration(cursor, word, "map-notify");
      case 5:
        return readRegistration(cursor, word, "map-notify-ack");
      case 6:
        return readReply(cursor, word, "map-referral");
      case 7:
        return { kind: "lisp", message: "info", isReply: (word & 0x0800_0000) !== 0, nonce: cursor.u64("nonce") };
      case 8:
        return encapsulated(word, cursor.rest());
      default:
        throw cursor.wrong("type", `${type} is not a supported message type.`, 4, "packets.unsupported");
    }
  });
}

function encapsulated(word: number, payload: Uint8Array): LispEncapsulated {
  return { kind: "lisp", message: "encapsulated", hasSecurity: (word & 0x0800_0000) !== 0, payload };
}

function readRegistration(cursor: Cursor, word: number, message: LispRegistration["message"]): LispRegistration {
  const isRegister = message === "map-register";
  const nonce = cursor.u64("nonce");
  const keyId = cursor.u8("key");
  const algorithm = cursor.u8("algorithm");
  cursor.skip(cursor.u16("authentication length"), "authentication");
  const records = readRecords(cursor, word & 0xff);
  const notes: string[] = [];
  const isAnnounced = (word & (isRegister ? 0x0200_0000 : 0x0800_0000)) !== 0;
  const hasTrailer = cursor.remaining >= trailerBytes;
  if (isAnnounced !== hasTrailer)
    notes.push(
      hasTrailer
        ? "The message has a trailer, but its flag is not set."
        : "The trailer flag is set, but the message has no trailer.",
    );
  const router = hasTrailer
    ? { routerId: hexOf(cursor.bytes(16, "xTR-ID")), siteId: hexOf(cursor.bytes(8, "site-ID")) }
    : undefined;
  if (cursor.remaining > 0) notes.push(`${cursor.remaining} bytes after the message were ignored.`);
  return {
    kind: "lisp",
    message,
    nonce,
    keyId,
    algorithm,
    records,
    wantsNotify: isRegister && (word & 0x100) !== 0,
    isProxyReply: isRegister && (word & 0x0800_0000) !== 0,
    router,
    notes,
  };
}

function readReply(cursor: Cursor, word: number, message: LispReply["message"]): LispReply {
  const nonce = cursor.u64("nonce");
  const isProbe = message === "map-reply" && (word & 0x0800_0000) !== 0;
  return { kind: "lisp", message, nonce, isProbe, records: readRecords(cursor, word & 0xff) };
}

function readRequest(cursor: Cursor, word: number): LispRequest {
  const nonce = cursor.u64("nonce");
  const sourceEndpoint = readLispAddress(cursor, "source endpoint");
  // The field contains the count minus one (section 5.2).
  const routerCount = ((word >> 8) & 0x1f) + 1;
  const routerAddresses = Array.from({ length: routerCount }, () => readLispAddress(cursor, "router"));
  const asked = Array.from({ length: word & 0xff }, () => {
    cursor.skip(1, "reserved");
    const maskBits = cursor.u8("mask length");
    return { endpoint: readLispAddress(cursor, "endpoint"), maskBits };
  });
  return {
    kind: "lisp",
    message: "map-request",
    nonce,
    isProbe: (word & 0x0200_0000) !== 0,
    isSolicit: (word & 0x0100_0000) !== 0,
    isSolicited: (word & 0x0040_0000) !== 0,
    sourceEndpoint,
    routerAddresses,
    asked,
  };
}

function readRecords(cursor: Cursor, count: number): readonly LispRecord[] {
  return Array.from({ length: count }, () => readRecord(cursor));
}
