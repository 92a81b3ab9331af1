/**
 * Finds the bundles with a port that carries a VLAN, or may carry it. Most trunks in large fabrics carry few VLANs, so
 * this avoids checking all bundles.
 */
import { append, remembered } from "@trunkline/model";
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { pvidOf } from "../ports.ts";
import type { PortVlans } from "../ports.ts";
import type { BundleView } from "./bridges.ts";
import { bridgeTable } from "./bridges.ts";
import type { VlanDomain } from "./vlan-domain.ts";

interface BundlesByVlan {
  /** For each VLAN, the bundles of each list that has it. Many ports share one list. */
  readonly listed: ReadonlyMap<number, readonly ReadonlySet<number>[]>;
  readonly always: ReadonlySet<number>;
  /** One device per site, because VLAN numbers are the same within a site. */
  readonly examples: readonly string[];
}

type Numbers = number | readonly number[];

const tables = memoTable<BundlesByVlan>("bundles by VLAN");

export function bundlesOfVlan(index: FabricIndex, domain: VlanDomain): readonly BundleView[] {
  const { bundles } = bridgeTable(index);
  const { listed, always, examples } = index.remember(tables, "", () => makeTable(index));
  const places = new Set(always);
  for (const vlan of new Set(examples.map((device) => domain.vlanAt(device))))
    for (const ofList of (vlan === undefined ? undefined : listed.get(vlan)) ?? [])
      for (const place of ofList) places.add(place);
  return [...places].toSorted((left, right) => left - right).flatMap((place) => bundles[place] ?? []);
}

function makeTable(index: FabricIndex): BundlesByVlan {
  const byList = new Map<Numbers, Set<number>>();
  const always = new Set<number>();
  for (const [place, { members }] of bridgeTable(index).bundles.entries())
    for (const member of members) {
      const vlans = numbersOn(index, member);
      if (vlans === undefined) always.add(place);
      for (const list of vlans ?? []) remembered(byList, list, () => new Set()).add(place);
    }
  const listed = new Map<number, Set<number>[]>();
  for (const [list, places] of byList)
    for (const vlan of typeof list === "number" ? [list] : list) append(listed, vlan, places);
  const bySite = new Map(index.fabric.devices.map(({ name, site }) => [site, name]));
  return { listed, always, examples: [...bySite.values()] };
}

/** An end that allows all VLANs is limited by the list of the other end, or by the VLANs that a device defines. */
function numbersOn(index: FabricIndex, { near, far, nearPort, farPort }: LinkView): readonly Numbers[] | undefined {
  const ports = [nearPort, farPort].filter((port) => port !== undefined);
  const allowed = ports.flatMap(({ vlans }) => numbersOf(vlans) ?? []);
  const defined = [near, far].map(({ device }) => index.device(device)?.vlans).filter((list) => list !== undefined);
  const lists = allowed.length > 0 ? allowed : defined.sort((left, right) => left.length - right.length).slice(0, 1);
  return lists.length === 0 ? undefined : [...lists, ...ports.flatMap(({ vlans }) => pvidOf(vlans) ?? [])];
}

function numbersOf(vlans: PortVlans): readonly Numbers[] | undefined {
  switch (vlans.kind) {
    case "access":
      return [vlans.tag];
    case "trunk":
      if (vlans.trunks === "all") return undefined;
      return vlans.native === undefined ? [vlans.trunks] : [vlans.trunks, vlans.native];
    case "unknown":
      return undefined;
  }
}
