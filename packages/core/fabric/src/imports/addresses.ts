import { compareAddresses, parseAddress, parsePrefix, prefixContains } from "../address/ip.ts";
import type { IpAddress } from "../address/ip.ts";
import { vlanMax, vlanMin } from "../fix/vlan-sets.ts";

export function bareAddress(address: string): string {
  return address.split("/", 1)[0] ?? address;
}

/** Returns `10.1.10.0/24` for `10.1.10.2/24`, and undefined for texts without a valid prefix. */
export function networkOf(address: string): string | undefined {
  const prefix = parsePrefix(address);
  return prefix === undefined || !address.includes("/") ? undefined : `${written(prefix.network)}/${prefix.length}`;
}

export function isInSubnet(address: string, subnet: string): boolean {
  const [prefix, parsed] = [parsePrefix(subnet), parseAddress(bareAddress(address))];
  return prefix !== undefined && parsed !== undefined && prefixContains(prefix, parsed);
}

export function isSameAddress(left: string, right: string): boolean {
  const [a, b] = [parseAddress(bareAddress(left)), parseAddress(bareAddress(right))];
  return a === undefined || b === undefined ? left === right : compareAddresses(a, b) === 0;
}

export function addressOrder(left: string, right: string): number {
  const [a, b] = [parseAddress(bareAddress(left)), parseAddress(bareAddress(right))];
  if (a !== undefined && b !== undefined) return compareAddresses(a, b);
  return Number(a !== undefined) - Number(b !== undefined);
}

/** Normalises MAC addresses such as `0200.cafe.00ff` to `02:00:ca:fe:00:ff`. Returns undefined for other texts. */
export function macText(text: string): string | undefined {
  const digits = text.replaceAll(/[.:-]/g, "").toLowerCase();
  return /^[0-9a-f]{12}$/.test(digits) ? digits.replaceAll(/(..)(?=.)/g, "$1:") : undefined;
}

export function isVlan(vlan: number): boolean {
  return Number.isInteger(vlan) && vlan >= vlanMin && vlan <= vlanMax;
}

/** Network addresses end in zeros, so shortening the last run of zero groups is enough for RFC 5952. */
function written({ version, words }: IpAddress): string {
  if (version === 4) return words.flatMap((word) => [word >> 8, word & 0xff]).join(".");
  const text = words.map((word) => word.toString(16)).join(":");
  return text.replace(/(?::0){2,}$/, "::").replace(/^0::$/, "::");
}
