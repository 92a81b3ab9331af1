/**
 * VRRP version 2 (RFC 3768, section 5) and 3 (RFC 9568, section 5). In RFC 9568, the checksum for IPv4 covers only the
 * message (5.2.8). Some implementations of RFC 5798, such as keepalived, include a pseudo-header. The decoder accepts
 * both.
 */
import type { PacketError } from "../errors.ts";
import { ByteWriter, withChecksum } from "../wire/byte-writer.ts";
import { checksumOf, onesSum, pseudoHeaderSum } from "../wire/checksum.ts";
import type { ChecksumVerdict, IpCarrier } from "../wire/checksum.ts";
import { decoding } from "../wire/cursor.ts";

/** `valid-without-pseudo-header` is never returned. Such a checksum is `valid`, with `checksumCovers` set. */
export type VrrpChecksum = Exclude<ChecksumVerdict, "absent"> | "valid-without-pseudo-header";

interface VrrpCommon {
  readonly kind: "vrrp";
  readonly family: 4 | 6;
  readonly group: number;
  /** Priority in the election. 255: the sender owns the addresses. 0: the sender resigns. */
  readonly priority: number;
  readonly intervalMs: number;
  readonly addresses: readonly string[];
  readonly checksum: VrrpChecksum;
}

export type Vrrp =
  | (VrrpCommon & {
      readonly version: 2;
      readonly authenticationType: number;
      readonly authenticationText: string | undefined;
    })
  | (VrrpCommon & {
      readonly version: 3;
      /** Set if the checksum of an IPv4 message covers only the message, as RFC 9568 requires. */
      readonly checksumCovers?: "message";
    });

export const vrrpProtocol = 112;
const advertisement = 1;
const simpleText = 1;
const authenticationBytes = 8;

/** `carrier` describes the IP packet. Default: IPv4, checksum not verified. */
export function decodeVrrp(bytes: Uint8Array, carrier?: IpCarrier): Vrrp | PacketError {
  return decoding(bytes, "vrrp", (cursor) => {
    const first = cursor.u8("version");
    const version = first >> 4;
    if (version !== 2 && version !== 3) throw cursor.wrong("version", `${version} is neither 2 nor 3.`, 1);
    if ((first & 15) !== advertisement) throw cursor.wrong("type", `${first & 15} is not an advertisement.`, 1);
    const family = carrier?.family ?? 4;
    if (version === 2 && family === 6) throw cursor.wrong("version", "2 does not support IPv6.", 1);
    const group = cursor.u8("virtual router");
    const priority = cursor.u8("priority");
    const count = cursor.u8("address count");
    const authenticationType = version === 2 ? cursor.u8("authentication type") : 0;
    const intervalMs = version === 2 ? cursor.u8("interval") * 1000 : (cursor.u16("interval") & 0xfff) * 10;
    cursor.skip(2, "checksum");
    const addresses = Array.from({ length: count }, () =>
      family === 4 ? cursor.ipv4("address") : cursor.ipv6("address"),
    );
    const common = { kind: "vrrp", family, group, priority, intervalMs, addresses } as const;
    if (version === 3) return { ...common, version, ...verdict(bytes, carrier) };
    const authentication = cursor.text(authenticationBytes, "authentication");
    const authenticationText = authenticationType === simpleText ? authentication : undefined;
    const checksum = onesSum(bytes) === 0xffff ? "valid" : "invalid";
    return { ...common, version, authenticationType, authenticationText, checksum };
  });
}

export interface VrrpV2Settings {
  readonly group: number;
  readonly priority: number;
  /** Advertisement interval in milliseconds: a multiple of 1000, at most 255 000. */
  readonly intervalMs: number;
  readonly addresses: readonly string[];
  /** At most eight bytes, sent as plain text (RFC 2338, section 10.2). Default: no authentication. */
  readonly authentication?: string;
}

export function encodeVrrpV2(settings: VrrpV2Settings): Uint8Array {
  const { addresses, authentication } = settings;
  const writer = new ByteWriter("vrrp")
    .u8(2 * 16 + advertisement, "version")
    .u8(settings.group, "virtual router")
    .u8(settings.priority, "priority")
    .u8(addresses.length, "address count")
    .u8(authentication === undefined ? 0 : simpleText, "authentication type")
    .u8(settings.intervalMs / 1000, "interval")
    .u16(0, "checksum");
  for (const address of addresses) writer.ipv4(address, "address");
  const message = writer.text(authentication ?? "", authenticationBytes, "authentication").finish();
  return withChecksum(message, 6, checksumOf(message));
}

export interface VrrpV3Settings {
  readonly group: number;
  readonly priority: number;
  /** Advertisement interval in milliseconds: a multiple of 10, at most 40 950. */
  readonly intervalMs: number;
  /** For IPv6, the first address must be link-local (RFC 9568, section 5.2.9). */
  readonly addresses: readonly string[];
  readonly carrier: IpCarrier;
}

/**
 * Returns the payload of an IP packet with protocol 112 and hop limit 255 to 224.0.0.18 or ff02::12. The checksum
 * includes the pseudo-header for IPv4 too, because keepalived, tcpdump and Wireshark expect it.
 */
export function encodeVrrpV3(settings: VrrpV3Settings): Uint8Array {
  const { carrier, addresses } = settings;
  const centiseconds = settings.intervalMs / 10;
  const writer = new ByteWriter("vrrp")
    .u8(3 * 16 + advertisement, "version")
    .u8(settings.group, "virtual router")
    .u8(settings.priority, "priority")
    .u8(addresses.length, "address count")
    .u16(centiseconds > 0xfff ? -1 : centiseconds, "interval")
    .u16(0, "checksum");
  for (const address of addresses) {
    if (carrier.family === 4) writer.ipv4(address, "address");
    else writer.ipv6(address, "address");
  }
  const message = writer.finish();
  return withChecksum(message, 6, checksumOf(message, pseudoHeaderSum(carrier, vrrpProtocol, message.length)));
}

function verdict(
  bytes: Uint8Array,
  carrier: IpCarrier | undefined,
): { readonly checksum: VrrpChecksum; readonly checksumCovers?: "message" } {
  if (carrier === undefined) return { checksum: "unverified" };
  if (carrier.family === 4 && onesSum(bytes) === 0xffff) return { checksum: "valid", checksumCovers: "message" };
  const isValid = onesSum(bytes, pseudoHeaderSum(carrier, vrrpProtocol, bytes.length)) === 0xffff;
  return { checksum: isValid ? "valid" : "invalid" };
}
