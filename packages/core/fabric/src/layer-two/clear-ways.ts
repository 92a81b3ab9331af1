/**
 * Answers the usual question about the reach of a VLAN without a search: does a path without any gap or doubt exist?
 * The answer uses the moves of the search itself (reach-map.ts), so "yes" always means that the search finds such a
 * path. The switches are divided into parts once for each VLAN, instead of being searched for each host.
 */
import { assert, remembered } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { limits } from "../limits.ts";
import { bridgeTable } from "./bridges.ts";
import { databaseGaps, movesFrom, placeAt } from "./reach-map.ts";
import type { ReachMove, ReachPlace } from "./reach-map.ts";
import type { VlanDomain } from "./vlan-domain.ts";

interface ClearParts {
  /** The key of the first place of each part, by the key of a place. */
  readonly byPlace: Map<string, string>;
  readonly byGoal: Map<string, ReadonlySet<string>>;
}

const tables = memoTable<ClearParts>("parts of VLANs without gaps and doubts");
const assumptions = memoTable<boolean>("whether the VLANs of a port are assumed");

/**
 * False means that only the search can answer.
 * @param firstLink the link by which the path must leave `from`. Default: any link but an idle standby uplink.
 */
export function isWayClear(
  index: FabricIndex,
  domain: VlanDomain,
  from: string,
  to: string,
  firstLink?: string,
): boolean {
  // The search does not avoid assumed ports, and must name those on its path.
  if (hasAssumedPorts(index)) return false;
  const { byPlace, byGoal } = index.remember(tables, domain, () => ({ byPlace: new Map(), byGoal: new Map() }));
  const partsNextTo = (device: string, link?: string): readonly string[] =>
    clearMovesAt(index, domain, device, link).map((move) => partOf(index, byPlace, move.to));
  const goals = remembered(byGoal, to, () => {
    const own = placeOf(index, domain, to);
    const isTransit = own?.bridge?.isForwarding === true && own.bridge.devices.length === 1;
    return new Set(isTransit ? [partOf(index, byPlace, own)] : partsNextTo(to));
  });
  return partsNextTo(from, firstLink).some((part) => goals.has(part));
}

const hasAssumedPorts = (index: FabricIndex): boolean =>
  index.remember(assumptions, "", () =>
    index.fabric.devices.some(({ ports }) => ports.some(({ knowledge }) => knowledge === "assumed")),
  );

const isClear = ({ gaps, unread, doubts }: ReachMove): boolean => gaps.length + unread.length + doubts.length === 0;

/** Undefined if the device does not have the VLAN. */
function placeOf(index: FabricIndex, domain: VlanDomain, device: string): ReachPlace | undefined {
  const bridge = bridgeTable(index).bridgeOf(device);
  if (bridge === undefined || domain.vlanAt(device) === undefined) return undefined;
  const place = placeAt(domain, bridge, [device]);
  return databaseGaps(index, place).length === 0 ? place : undefined;
}

function clearMovesAt(index: FabricIndex, domain: VlanDomain, device: string, link?: string): readonly ReachMove[] {
  const place = placeOf(index, domain, device);
  return (place === undefined ? [] : movesFrom(index, place, [device], link)).filter(isClear);
}

function partOf(index: FabricIndex, byPlace: ClearParts["byPlace"], start: ReachPlace): string {
  const known = byPlace.get(start.key);
  if (known !== undefined) return known;
  byPlace.set(start.key, start.key);
  const places = [start];
  for (const place of places) {
    assert(places.length <= limits.devicesVisited, "a part of a VLAN has a bounded number of places");
    for (const move of movesFrom(index, place, []))
      if (isClear(move) && !byPlace.has(move.to.key)) {
        byPlace.set(move.to.key, start.key);
        places.push(move.to);
      }
  }
  return start.key;
}
