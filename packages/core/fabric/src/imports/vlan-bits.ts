/** Sets of VLANs as bits, because trunks with thousands of VLANs are common and a network has thousands of trunks. */
import { remembered } from "@trunkline/model";
import { vlanMax, vlanMin } from "../fix/vlan-sets.ts";
import { isVlan } from "./addresses.ts";

export type VlanBits = bigint;

export const vlanRange = (first: number, last = first): VlanBits =>
  ((1n << BigInt(last - first + 1)) - 1n) << BigInt(first);

export const allVlans = vlanRange(vlanMin, vlanMax);

export const hasVlan = (bits: VlanBits, vlan: number): boolean => (bits & vlanRange(vlan)) !== 0n;

export function parseVlan(text: string | undefined): number | undefined {
  return text !== undefined && /^\d+$/.test(text) && isVlan(Number(text)) ? Number(text) : undefined;
}

/** Reads `10,20-29 40`. Returns undefined if any part is not a VLAN or a range. */
export function parseVlans(text: string): VlanBits | undefined {
  const parts = text
    .replaceAll(/ ?- ?/g, "-")
    .split(/[ ,]+/)
    .filter((part) => part !== "");
  let bits = 0n;
  for (const part of parts) {
    const [from, to = from, ...rest] = part.split("-");
    const [first, last] = [parseVlan(from), parseVlan(to)];
    if (first === undefined || last === undefined || first > last || rest.length > 0) return undefined;
    bits |= vlanRange(first, last);
  }
  return parts.length === 0 ? undefined : bits;
}

export function vlansIn(bits: VlanBits): readonly number[] {
  const digits = bits.toString(2);
  const vlans: number[] = [];
  for (let at = digits.indexOf("1"); at >= 0; at = digits.indexOf("1", at + 1)) vlans.push(digits.length - 1 - at);
  return vlans.toReversed();
}

export function bitsOf(vlans: Iterable<number>): VlanBits {
  let bits = 0n;
  for (const vlan of vlans) bits |= vlanRange(vlan);
  return bits;
}

/** Returns a `vlansIn` that gives equal sets the same list. */
export function sharedVlanLists(): (bits: VlanBits) => readonly number[] {
  const lists = new Map<string, readonly number[]>();
  return (bits) => remembered(lists, bits.toString(32), () => vlansIn(bits));
}
