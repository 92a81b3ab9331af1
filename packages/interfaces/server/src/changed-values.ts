import { carries } from "@trunkline/fabric";
import type { PortVlans } from "@trunkline/fabric";
import type { ValueChange } from "@trunkline/model";

/** Compares the fields of both objects, and names them by `prefix` and their path. */
export function changesOf(before: object, after: object, prefix = ""): readonly ValueChange[] {
  const [old, current] = [new Map(fieldsOf(before, prefix)), new Map(fieldsOf(after, prefix))];
  return [...new Set([...current.keys(), ...old.keys()])].flatMap((what) => {
    const [was, is] = [textOf(old.get(what)), textOf(current.get(what))];
    return was === is ? [] : [{ what, before: was, after: is }];
  });
}

const fieldsOf = (values: object, prefix: string): readonly (readonly [string, unknown])[] =>
  Object.entries(values).flatMap(([name, value]: [string, unknown]) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? fieldsOf(value, `${prefix}${name}.`)
      : [[`${prefix}${name}`, value] as const],
  );

export const secretChange = (what: string): ValueChange => ({ what, before: null, after: null });

function textOf(value: unknown): string | null {
  if (value === undefined || value === null) return null;
  if (typeof value === "boolean") return value ? "on" : "off";
  if (Array.isArray(value)) return value.length === 0 ? null : value.join(", ");
  return typeof value === "string" ? value : JSON.stringify(value);
}

const vlanIds = Array.from({ length: 4_094 }, (_, index) => index + 1);

/** Lists the VLANs that a port carries only before or only after the change. Neighbouring VLANs share one entry. */
export function vlanChanges(port: string, before: PortVlans, after: PortVlans): readonly ValueChange[] {
  const ranges: { first: number; last: number; was: string; is: string }[] = [];
  for (const vlan of vlanIds) {
    const [was, is] = [carriedText(before, vlan), carriedText(after, vlan)];
    if (was === is) continue;
    const range = ranges.at(-1);
    if (range?.last === vlan - 1 && range.was === was && range.is === is) range.last = vlan;
    else ranges.push({ first: vlan, last: vlan, was, is });
  }
  return ranges.map(({ first, last, was, is }) => {
    const what = `${port}, ${first === last ? `VLAN ${first}` : `VLANs ${first}–${last}`}`;
    return { what, before: was, after: is };
  });
}

const carriedText = (vlans: PortVlans, vlan: number): string =>
  ({ yes: "allowed", no: "not allowed", unknown: "unknown" })[carries(vlans, vlan)];
