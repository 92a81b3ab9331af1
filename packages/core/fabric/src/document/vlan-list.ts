/**
 * Parses VLAN lists: numbers, ranges such as 100-199, and segment names. A segment name means its VLAN number in the
 * device's site.
 */
import { z } from "zod";
import { networkVlan } from "../fabric.ts";
import { rangesOf, vlanMax, vlanMin } from "../fix/vlan-sets.ts";
import { notA } from "./issue-text.ts";

export type VlanItem =
  | { readonly kind: "numbers"; readonly first: number; readonly last: number }
  | { readonly kind: "segment"; readonly name: string };

const bounds = `A VLAN is a whole number from ${vlanMin} to ${vlanMax}`;

export const vlanItem = item(false);

export const vlanItems = z.union([z.array(item(true)), item(true).transform((one) => [one])], {
  error: ({ input }) => notA(input, "list of VLANs", `${bounds}; a list is [10, 100-199, web].`),
});

/** The VLAN of a host's network, which may also be untagged or pass all tags. */
export const networkVlanItem = parsedBy(
  (written) => {
    const special = Object.values(networkVlan).find((number) => String(number) === String(written));
    return special === undefined ? parseItem(written, false) : { kind: "numbers", first: special, last: special };
  },
  `${bounds}, or the name of a segment. Write 0 for untagged frames and 4095 for all VLANs.`,
  "VLAN number or segment; 0: untagged; 4095: all VLANs",
);

function item(mayBeRange: boolean) {
  const hint = mayBeRange
    ? `${bounds}; write a range as 100-199, or use the name of a segment.`
    : `${bounds}, or the name of a segment.`;
  const description = mayBeRange ? "VLAN number, range or segment" : "VLAN number or segment";
  return parsedBy((written) => parseItem(written, mayBeRange), hint, description);
}

function parsedBy(parse: (written: number | string) => VlanItem | undefined, hint: string, description: string) {
  return z
    .union([z.number(), z.string()], { error: ({ input }) => notA(input, "VLAN", hint) })
    .transform((written, context): VlanItem => {
      const read = parse(written);
      if (read !== undefined) return read;
      context.addIssue({ code: "custom", message: notA(written, "VLAN", hint) });
      return z.NEVER;
    })
    .meta({ description });
}

export function parseVlanKey(key: string): VlanItem | undefined {
  return parseItem(key, false);
}

function parseItem(written: number | string, mayBeRange: boolean): VlanItem | undefined {
  if (typeof written === "number")
    return isVlan(written) ? { kind: "numbers", first: written, last: written } : undefined;
  const [, first, last] = /^(\d+)(?:\s*-\s*(\d+))?$/.exec(written) ?? [];
  if (first === undefined) return written === "" ? undefined : { kind: "segment", name: written };
  const range = { kind: "numbers", first: Number(first), last: Number(last ?? first) } as const;
  if (last !== undefined && !mayBeRange) return undefined;
  return isVlan(range.first) && isVlan(range.last) && range.first <= range.last ? range : undefined;
}

const isVlan = (value: number): boolean => Number.isInteger(value) && value >= vlanMin && value <= vlanMax;

export function vlanSet(vlans: Iterable<number>): readonly number[] {
  return [...new Set(vlans)].toSorted((one, other) => one - other);
}

/** Writes VLANs as vlanItems reads them, with ranges for three or more consecutive numbers. */
export function contracted(vlans: readonly number[]): readonly (number | string)[] {
  const list = contractions.get(vlans) ?? rangesOf(vlans).map((range) => (range.includes("-") ? range : Number(range)));
  contractions.set(vlans, list);
  return list;
}

/** Thousands of ports can share one list of thousands of VLANs. */
const contractions = new WeakMap<readonly number[], readonly (number | string)[]>();
