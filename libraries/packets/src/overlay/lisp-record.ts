/**
 * LISP mappings from an endpoint (host or subnet) to its locators (RFC 9301, section 5.4; nested addresses: RFC 8060).
 */
import { MAX_ADDRESS_DEPTH } from "../limits.ts";
import type { Cursor } from "../wire/cursor.ts";
import { hexOf } from "../wire/text.ts";

export type LispAddress =
  | { readonly kind: "none" }
  | { readonly kind: "ipv4"; readonly address: string }
  | { readonly kind: "ipv6"; readonly address: string }
  | { readonly kind: "mac"; readonly address: string }
  /** An address with the ID of its virtual network (RFC 8060, section 4.1). */
  | { readonly kind: "instance"; readonly instanceId: number; readonly inner: LispAddress }
  | { readonly kind: "canonical"; readonly type: number; readonly hex: string };

export interface LispLocator {
  readonly address: LispAddress;
  readonly priority: number;
  readonly weight: number;
  readonly isLocal: boolean;
  readonly isProbed: boolean;
  readonly isReachable: boolean;
}

export interface LispRecord {
  readonly ttlMinutes: number;
  readonly endpoint: LispAddress;
  readonly maskBits: number;
  /**
   * What to do with packets to an endpoint without locators: 0 no action, 1 forward natively, 2 send a map-request, 3
   * drop.
   */
  readonly action: number;
  readonly isAuthoritative: boolean;
  readonly mapVersion: number;
  /** An empty list withdraws the mapping or is a negative reply. */
  readonly locators: readonly LispLocator[];
}

export const noFamily = 0;
export const ipv4Family = 1;
export const ipv6Family = 2;
export const macFamily = 16389;
export const canonicalFamily = 16387;
export const instanceType = 2;

export function readRecord(cursor: Cursor): LispRecord {
  const ttlMinutes = cursor.u32("record TTL");
  const locatorCount = cursor.u8("locator count");
  const maskBits = cursor.u8("mask length");
  const flags = cursor.u8("record flags");
  cursor.skip(1, "reserved");
  const mapVersion = cursor.u16("map version") & 0xfff;
  const endpoint = readLispAddress(cursor, "endpoint");
  const locators = Array.from({ length: locatorCount }, () => readLocator(cursor));
  return {
    ttlMinutes,
    endpoint,
    maskBits,
    action: flags >> 5,
    isAuthoritative: (flags & 0x10) !== 0,
    mapVersion,
    locators,
  };
}

export function readLispAddress(cursor: Cursor, field: string, depth = 0): LispAddress {
  const family = cursor.u16(`${field} family`);
  switch (family) {
    case noFamily:
      return { kind: "none" };
    case ipv4Family:
      return { kind: "ipv4", address: cursor.ipv4(field) };
    case ipv6Family:
      return { kind: "ipv6", address: cursor.ipv6(field) };
    case macFamily:
      return { kind: "mac", address: cursor.mac(field) };
    case canonicalFamily:
      return readCanonical(cursor, field, depth);
    default:
      throw cursor.wrong(`${field} family`, `${family} is not supported.`, 2, "packets.unsupported");
  }
}

function readCanonical(cursor: Cursor, field: string, depth: number): LispAddress {
  if (depth === MAX_ADDRESS_DEPTH)
    throw cursor.wrong(field, `addresses are nested deeper than ${depth} levels.`, 0, "packets.overload");
  cursor.skip(2, `${field} flags`);
  const type = cursor.u8(`${field} type`);
  cursor.skip(1, `${field} reserved`);
  const part = cursor.part(cursor.u16(`${field} length`), field);
  if (type !== instanceType) return { kind: "canonical", type, hex: hexOf(part.rest()) };
  const instanceId = part.u32(`${field} instance`);
  return { kind: "instance", instanceId, inner: readLispAddress(part, field, depth + 1) };
}

function readLocator(cursor: Cursor): LispLocator {
  const priority = cursor.u8("locator priority");
  const weight = cursor.u8("locator weight");
  cursor.skip(2, "multicast priority and weight");
  const flags = cursor.u16("locator flags");
  return {
    address: readLispAddress(cursor, "locator"),
    priority,
    weight,
    isLocal: (flags & 4) !== 0,
    isProbed: (flags & 2) !== 0,
    isReachable: (flags & 1) !== 0,
  };
}
