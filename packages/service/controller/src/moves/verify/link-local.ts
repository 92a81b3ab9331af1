/**
 * Returns the link-local address that Linux derives from a MAC address by default: modified EUI-64 (RFC 4291, appendix A). Guests may use other addresses, so
 * a missing answer proves nothing.
 */
export function linkLocalOf(mac: string): string {
  const [first = 0, ...rest] = mac.split(":").map((byte) => Number.parseInt(byte, 16));
  const bytes = [first ^ universalBit, ...rest.slice(0, 2), 0xff, 0xfe, ...rest.slice(2)];
  const groups = [0, 2, 4, 6].map((at) => (((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0)).toString(16));
  return `fe80::${groups.join(":")}`;
}

const universalBit = 0x02;
