/** Decides which VLANs the VXLAN tunnel endpoints extend, and for which of them the other end is unknown. */
import { disjointSets } from "@trunkline/fabric";
import type { Device, Segment } from "@trunkline/fabric";
import { defined, grouped } from "@trunkline/model";
import type { SwitchConfig } from "../switch-config.ts";
import type { Cabling } from "./cabling.ts";
import type { Switch } from "./switches.ts";

export interface Overlay {
  /** True if the known links connect all tunnel endpoints. */
  readonly isJoined: boolean;
  readonly segmentsByVni: ReadonlyMap<number | undefined, readonly Segment[]>;
  readonly extendedVlans: ReadonlySet<number>;
}

export function overlayOf(switches: readonly Switch[], segments: readonly Segment[], cabling: Cabling): Overlay {
  const sets = disjointSets<string>();
  for (const { a, b } of cabling.cables) sets.join(a.owner.name, b.owner.name);
  const vteps = switches.filter(({ config }) => config.vtep !== undefined);
  const extended = segments.filter(({ vni }) => vni !== undefined);
  return {
    isJoined:
      new Set(vteps.map(({ name }) => sets.find(name))).size <= 1 &&
      vteps.every(({ config }) => config.vtep?.address !== undefined),
    segmentsByVni: grouped(extended, ({ vni }) => vni),
    extendedVlans: new Set(extended.map(({ vlan }) => vlan)),
  };
}

/** A document has one VLAN number for each VNI. The VLANs of other mappings are uncertain. */
export function vtepOf(
  { vtep, vlans }: SwitchConfig,
  overlay: Overlay,
): { readonly vtep: Device["vtep"]; readonly uncertainVlans: readonly number[] } {
  if (vtep === undefined) return { vtep, uncertainVlans: [] };
  const mappings = [...vlans]
    .toSorted(([left], [right]) => left - right)
    .map(([vlan, { vni }]) => ({ vlan, vni, segments: overlay.segmentsByVni.get(vni) ?? [] }));
  const exact = mappings
    .filter(({ vlan, segments }) => segments.some((segment) => segment.vlan === vlan))
    .map(({ vlan }) => vlan);
  const isComplete = exact.length === mappings.filter(({ vlan }) => overlay.extendedVlans.has(vlan)).length;
  const uncertain = mappings.filter(
    ({ vlan, vni, segments }) =>
      vni !== undefined && !(overlay.isJoined && segments.length === 1 && segments[0]?.vlan === vlan),
  );
  return {
    vtep:
      vtep.address === undefined
        ? undefined
        : defined({
            address: vtep.address,
            irb: vtep.hasRoutedVni === true ? "symmetric" : undefined,
            vlans: isComplete ? undefined : exact,
          } as const),
    uncertainVlans: uncertain.map(({ vlan }) => vlan),
  };
}
