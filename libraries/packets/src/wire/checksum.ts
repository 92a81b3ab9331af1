/** Internet checksum (RFC 1071). */
import { ipv4Bytes, ipv6Bytes } from "./ip-address.ts";

/** `unverified` if bytes or IP addresses are missing. */
export type ChecksumVerdict = "valid" | "invalid" | "absent" | "unverified";

export interface IpCarrier {
  readonly family: 4 | 6;
  readonly source: string;
  readonly target: string;
}

/**
 * The sum of all 16-bit words with carries added, not inverted. It is 0xffff if the message contains a correct
 * checksum.
 */
export function onesSum(bytes: Uint8Array, start = 0): number {
  let sum = start;
  for (let at = 0; at + 1 < bytes.length; at += 2) sum += ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0);
  if (bytes.length % 2 === 1) sum += (bytes[bytes.length - 1] ?? 0) << 8;
  while (sum > 0xffff) sum = (sum & 0xffff) + Math.floor(sum / 0x1_0000);
  return sum;
}

/** The checksum field in `bytes` must be 0. */
export function checksumOf(bytes: Uint8Array, start = 0): number {
  return ~onesSum(bytes, start) & 0xffff;
}

/** The sum of addresses, protocol and length (RFC 768; RFC 8200, section 8.1). */
export function pseudoHeaderSum(carrier: IpCarrier, protocol: number, length: number): number {
  const parse = carrier.family === 4 ? ipv4Bytes : ipv6Bytes;
  const nothing = new Uint8Array(0);
  const addresses = onesSum(parse(carrier.source) ?? nothing, onesSum(parse(carrier.target) ?? nothing));
  return addresses + protocol + (length & 0xffff) + (length >>> 16);
}
