/**
 * Calculates the next hops from all bridges to a destination. One search per VLAN and destination serves all flows to
 * this destination. Spanning tree leaves only one path. In an open loop, the path with the fewest bundles is used, or
 * the first by name if several are equal. The steps carry the uncertainty of this choice.
 */
import { assert, remembered } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { limits } from "../limits.ts";
import type { Bridge } from "./bridges.ts";
import type { Step } from "./layer.ts";
import { layerOf, stepBack } from "./layer.ts";
import type { OverlayMember } from "./overlay.ts";
import { overlayTable } from "./overlay.ts";
import type { VlanDomain } from "./vlan-domain.ts";

export type Hop =
  | { readonly kind: "bundle"; readonly step: Step }
  | { readonly kind: "overlay"; readonly domain: VlanDomain; readonly from: OverlayMember; readonly to: OverlayMember };

export interface Place {
  readonly domain: VlanDomain;
  readonly bridge: Bridge;
}

interface NextHops {
  /** Undefined at the destination and at places without a path to it. */
  readonly from: (place: Place) => Hop | undefined;
}

const tables = memoTable<Map<Bridge, NextHops>>("next hops");

function nextHopsTo(index: FabricIndex, destination: Place): NextHops {
  const known = index.remember(tables, destination.domain, () => new Map());
  return remembered(known, destination.bridge, () => search(index, destination));
}

export function hopsTo(index: FabricIndex, start: Place, destination: Place): readonly Hop[] | undefined {
  const table = nextHopsTo(index, destination);
  const hops: Hop[] = [];
  let at = start;
  while (at.bridge !== destination.bridge || at.domain !== destination.domain) {
    const hop = table.from(at);
    if (hop === undefined) return undefined;
    hops.push(hop);
    assert(hops.length <= limits.devicesVisited, "a way passes a bounded number of devices");
    at =
      hop.kind === "bundle"
        ? { domain: hop.step.domain, bridge: hop.step.view.far }
        : { domain: hop.domain, bridge: hop.to.bridge };
  }
  return hops;
}

interface Arrival {
  readonly place: Place;
  readonly hop: Hop | undefined;
}

function search(index: FabricIndex, destination: Place): NextHops {
  const found = new Map<VlanDomain, Map<Bridge, Hop | undefined>>();
  const entered = new Set<string>();
  let now: Arrival[] = [{ place: destination, hop: undefined }];
  let soon: Arrival[] = [];
  // The overlay counts as two bundles, so a direct link between two VTEPs takes precedence.
  let later: Arrival[] = [];
  for (let depth = 0; now.length + soon.length + later.length > 0; depth += 1) {
    assert(depth <= limits.devicesVisited, "a search for ways visits a bounded number of devices");
    for (const { place, hop } of now) {
      const known = remembered(found, place.domain, () => new Map());
      if (known.has(place.bridge)) continue;
      known.set(place.bridge, hop);
      soon.push(...bundleArrivals(index, place));
      later.push(...overlayArrivals(index, place, entered));
    }
    [now, soon, later] = [soon, later, []];
  }
  return { from: ({ domain, bridge }) => found.get(domain)?.get(bridge) };
}

function bundleArrivals(index: FabricIndex, place: Place): readonly Arrival[] {
  return layerOf(index, place.domain)
    .stepsOf(place.bridge)
    .filter(({ carries }) => carries === "yes")
    .map((step) => ({
      place: { domain: step.domain, bridge: step.view.far },
      hop: { kind: "bundle", step: stepBack(step, place.domain) },
    }));
}

function overlayArrivals(index: FabricIndex, { domain, bridge }: Place, entered: Set<string>): readonly Arrival[] {
  return overlayTable(index, domain)
    .membershipsOf(bridge)
    .flatMap(({ overlay, member }) => {
      const name = `${domain.key}\n${overlay.name}`;
      if (entered.has(name)) return [];
      entered.add(name);
      return overlay.members
        .filter((other) => other.bridge !== bridge)
        .map((other) => ({
          place: { domain, bridge: other.bridge },
          hop: { kind: "overlay" as const, domain, from: other, to: member },
        }));
    });
}
