/**
 * Calculates VLAN changes of a port.
 *
 * Rules of ovs-vswitchd.conf.db(5):
 * - An empty `trunks` list means all VLANs. Adding a VLAN to it would remove all others, and removing the last VLAN of
 * a list would allow all VLANs.
 * - An access port ignores `trunks`.
 * - A native-tagged or native-untagged port always carries its native VLAN.
 */
import { OvsdbError } from "../errors.ts";
import { MAX_VLAN, MIN_VLAN } from "../limits.ts";
import type { PortRow, VlanMode } from "../rows/tables.ts";

/** Without `trunks`, or with an empty list, the port carries all VLANs. */
export interface PortVlans {
  readonly tag?: number;
  readonly trunks?: readonly number[];
  /** Default: "native-untagged" if both `tag` and `trunks` are set, otherwise decided by Open vSwitch. */
  readonly vlanMode?: VlanMode;
}

export type TrunkChange =
  | { readonly kind: "unchanged" }
  | { readonly kind: "replace"; readonly trunks: readonly number[] };

type PortState = Pick<PortRow, "name" | "vlanMode" | "tag" | "trunks">;

export function trunksWith(port: PortState, vlan: number): TrunkChange {
  requireVlan(vlan);
  requireTrunk(port, `VLAN ${vlan} cannot be added to its trunk`);
  if (port.trunks.length === 0 || port.trunks.includes(vlan) || isNative(port, vlan)) return { kind: "unchanged" };
  return { kind: "replace", trunks: [...port.trunks, vlan].sort((a, b) => a - b) };
}

export function trunksWithout(port: PortState, vlan: number): TrunkChange {
  requireVlan(vlan);
  requireTrunk(port, `VLAN ${vlan} cannot be removed from its trunk`);
  if (port.trunks.length === 0) throw refusal(port, `carries all VLANs, so VLAN ${vlan} alone cannot be removed`);
  if (isNative(port, vlan)) throw refusal(port, `has VLAN ${vlan} as its native VLAN, which it always carries`);
  if (!port.trunks.includes(vlan)) return { kind: "unchanged" };
  const trunks = port.trunks.filter((carried) => carried !== vlan);
  if (trunks.length === 0) {
    throw refusal(
      port,
      `carries only VLAN ${vlan}, and an empty list would allow all VLANs`,
      "Leave one VLAN on the trunk, or set its trunks to [0] for untagged frames only.",
    );
  }
  return { kind: "replace", trunks };
}

export function columnsFor(vlans: PortVlans): {
  readonly tag?: number;
  readonly trunks: readonly number[];
  readonly vlanMode?: VlanMode;
} {
  const trunks = [...new Set(vlans.trunks)].sort((a, b) => a - b);
  if (vlans.tag !== undefined) requireVlan(vlans.tag, 0);
  for (const vlan of trunks) requireVlan(vlan, 0);
  const vlanMode = vlans.vlanMode ?? (vlans.tag !== undefined && trunks.length > 0 ? "native-untagged" : undefined);
  return {
    trunks,
    tag: vlans.tag,
    vlanMode,
  };
}

function requireVlan(vlan: number, lowest = MIN_VLAN): void {
  if (Number.isInteger(vlan) && vlan >= lowest && vlan <= MAX_VLAN) return;
  throw new OvsdbError("ovsdb.refused", `${vlan} is not a VLAN.`, {
    hint: `A VLAN is a whole number from ${lowest} to ${MAX_VLAN}.`,
    details: { vlan },
  });
}

function requireTrunk(port: PortState, what: string): void {
  const mode = port.vlanMode ?? (port.tag === undefined ? "trunk" : "access");
  if (mode === "access")
    throw refusal(port, `is an access port${port.tag === undefined ? "" : ` of VLAN ${port.tag}`}, so ${what}`);
  if (mode === "dot1q-tunnel") throw refusal(port, `is a tunnel port, so ${what}`);
}

function isNative(port: PortState, vlan: number): boolean {
  return (port.vlanMode === "native-tagged" || port.vlanMode === "native-untagged") && port.tag === vlan;
}

function refusal(port: PortState, what: string, hint?: string): OvsdbError {
  return new OvsdbError("ovsdb.refused", `Port ${port.name} ${what}.`, {
    details: { port: port.name },
    hint,
  });
}
