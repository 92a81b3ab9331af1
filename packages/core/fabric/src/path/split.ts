/**
 * Combines paths over which routers or hashes distribute traffic. If all paths arrive after the same number of hops,
 * the result is one path whose crossings have shares. Otherwise the paths remain alternatives.
 */
import type { KnownPath, WayPart } from "./compose.ts";
import { alternatives, scaled, smallest, sum } from "./compose.ts";
import type { Known, Leg, Path, Waypoint } from "../traffic-path.ts";

export function split(parts: readonly WayPart[], why: string): Path {
  const [first] = parts;
  if (parts.length === 1 && first !== undefined) return first.path;
  const known: KnownPart[] = [];
  for (const { probability, path } of parts) if (path.kind === "known") known.push({ probability, path });
  const hops = new Set(known.map(({ path }) => hopsOf(path)));
  if (known.length < parts.length || hops.size > 1) return alternatives(parts, why);
  let latencyUs: Known<number> = { known: true, value: 0 };
  let mtu: number | undefined;
  const uncertainties = new Set<string>();
  for (const { probability, path } of known) {
    latencyUs = sum(latencyUs, scaled(path.latencyUs, probability));
    mtu = smallest(mtu, path.mtu);
    for (const uncertainty of path.doubts ?? []) uncertainties.add(uncertainty);
  }
  return {
    kind: "known",
    waypoints: waypointsOf(known),
    legs: legsOf(known),
    latencyUs,
    mtu,
    ...(uncertainties.size === 0 ? {} : { doubts: [...uncertainties].toSorted() }),
  };
}

export function splitEqually(paths: readonly Path[], why: string): Path {
  return split(
    paths.map((path) => ({ probability: 1 / paths.length, path })),
    why,
  );
}

interface KnownPart {
  readonly probability: number;
  readonly path: KnownPath;
}

/** Number of hops. The probabilities of the waypoints at each hop add up to 1. */
const hopsOf = ({ waypoints }: KnownPath): number =>
  Math.round(waypoints.reduce((sum, { probability = 1 }) => sum + probability, 0));

function waypointsOf(parts: readonly KnownPart[]): readonly Waypoint[] {
  const merged: { readonly waypoint: Waypoint; probability: number }[] = [];
  const layers = parts.map(({ path }) => layersOf(path.waypoints, ({ probability = 1 }) => probability));
  for (let hop = 0; layers.some((layer) => hop < layer.length); hop += 1)
    for (const [number, layer] of layers.entries())
      for (const waypoint of layer[hop] ?? []) {
        const probability = (parts[number]?.probability ?? 0) * (waypoint.probability ?? 1);
        const known = merged.find((one) => isSameWaypoint(one.waypoint, waypoint));
        if (known === undefined) merged.push({ waypoint, probability });
        else known.probability += probability;
      }
  return merged.map(({ waypoint, probability }) => {
    if (!isWhole(probability)) return { ...waypoint, probability };
    const { probability: _, ...certain } = waypoint;
    return waypoint.probability === undefined ? waypoint : certain;
  });
}

/** Groups a list into layers. A new layer begins whenever the sum of the parts reaches the next whole number. */
export function layersOf<Part>(list: readonly Part[], partOf: (part: Part) => number): readonly (readonly Part[])[] {
  const layers: Part[][] = [];
  let sum = 0;
  for (const part of list) {
    const layer = Math.floor(sum + rounding);
    for (let next = layers.length; next <= layer; next += 1) layers.push([]);
    layers[layer]?.push(part);
    sum += partOf(part);
  }
  return layers;
}

const isSameWaypoint = (left: Waypoint, right: Waypoint): boolean =>
  left === right || (left.device === right.device && left.role === right.role && left.name === right.name);

interface LegPart {
  readonly leg: Leg;
  readonly probability: number;
}

function legsOf(parts: readonly KnownPart[]): readonly Leg[] {
  const merged: LegPart[][] = [];
  const layers = parts.map(({ path }) => layersOf(path.legs, shareOf));
  for (let hop = 0; layers.some((layer) => hop < layer.length); hop += 1)
    for (const [number, layer] of layers.entries())
      for (const leg of layer[hop] ?? []) {
        const probability = parts[number]?.probability ?? 0;
        const known = merged.find(([one]) => one !== undefined && isSameLeg(one.leg, leg));
        if (known === undefined) merged.push([{ leg, probability }]);
        else known.push({ leg, probability });
      }
  return merged.flatMap((legs) => mergedLeg(legs));
}

function shareOf({ from, crossings }: Leg): number {
  // A leg within a device has no crossings. Its share is 1 because only links split traffic.
  if (crossings.length === 0) return 1;
  return crossings.reduce((sum, crossing) => sum + (crossing.from === from ? crossing.share : 0), 0);
}

const isSameLeg = (left: Leg, right: Leg): boolean =>
  left === right || (left.segment === right.segment && left.from === right.from && left.to === right.to);

function mergedLeg(parts: readonly LegPart[]): readonly Leg[] {
  const [first] = parts;
  if (first === undefined) return [];
  const total = parts.reduce((part, { probability }) => part + probability, 0);
  if (isWhole(total) && parts.every(({ leg }) => leg === first.leg)) return [first.leg];
  const crossings = first.leg.crossings.map((crossing, at) => {
    const share = parts.reduce((part, { leg, probability }) => part + probability * (leg.crossings[at]?.share ?? 0), 0);
    return { ...crossing, share: isWhole(share) ? 1 : share };
  });
  return [{ ...first.leg, crossings }];
}

/** Tolerance because thirds and sixths do not add up to exactly 1. */
const rounding = 1e-9;
const isWhole = (share: number): boolean => Math.abs(share - 1) < rounding;
