/**
 * Calculates the tracks of many flows. A path search per flow would be too slow for a hundred thousand flows, but most
 * flows are similar. Each group of similar flows needs one search between two representative hosts. The result is then
 * applied to the links of each flow's own hosts.
 */
import type { Flow } from "../fabric.ts";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex, Placement } from "../fabric-index.ts";
import { equivalentFlow } from "./equivalent-flows.ts";
import type { EquivalentFlow } from "./equivalent-flows.ts";
import { equivalentHost } from "./equivalent-hosts.ts";
import { holeFor, trackOf, withEndsSwapped } from "./flow-track.ts";
import type { FlowTrack, Track } from "./flow-track.ts";
import { linkTable } from "./link-table.ts";
import type { Paths } from "./paths.ts";

export type TrackFinder = (flow: Flow) => FlowTrack;

export function singleTracks(index: FabricIndex, paths: Paths, placement: Placement | undefined): TrackFinder {
  const table = linkTable(index);
  return (flow) => {
    const { forward, reverse } = paths.flowPaths(flow, placement);
    return { forward: trackOf(table, forward), reverse: trackOf(table, reverse) };
  };
}

export function sharedTracks(index: FabricIndex, paths: Paths, placement: Placement | undefined): TrackFinder {
  const alone = singleTracks(index, paths, placement);
  const patterns = index.remember(patternTables, "", () => new Map<string | number, Pattern>());
  return (flow) => {
    const flowClass = equivalentFlow(index, flow, placement);
    if (flowClass === undefined) return alone(flow);
    let pattern = patterns.get(flowClass.key);
    if (pattern === undefined) {
      const back = flowClass.mirrored === undefined ? undefined : patterns.get(flowClass.mirrored);
      pattern = back === undefined ? patternOf(index, paths, flow, flowClass) : mirrored(back);
      patterns.set(flowClass.key, pattern);
    }
    return pattern === "lost" ? alone(flow) : laid(pattern, flowClass);
  };
}

/** Track of a group of similar flows, with placeholders for the links of the end hosts. */
type Pattern = "lost" | FlowTrack;

const patternTables = memoTable<Map<string | number, Pattern>>("ways of flows that are alike");

function patternOf(index: FabricIndex, paths: Paths, flow: Flow, { from, to }: EquivalentFlow): Pattern {
  const isOneHost = from.device === to.device;
  const isOneGroup = from.host.group === to.host.group;
  const source = from.host.first;
  const target = isOneGroup && !isOneHost ? to.host.second : to.host.first;
  // Always uses the same representatives, because their results are cached.
  const [first = flow.from] = from.models;
  const toModel = to.models.find((name) => name !== first) ?? flow.to;
  // A VM that has moved away still represents the VMs of its old host, but it cannot be both ends.
  const fromModel = first === toModel ? flow.from : first;
  // Without moves, existing sessions take the same path as new ones.
  const model: Flow = { ...flow, from: fromModel, to: toModel, state: "new" };
  const placement = new Map([
    [fromModel, source],
    [toModel, target],
  ]);
  const { forward, reverse } = singleTracks(index, paths, placement)(model);
  if (forward.lost !== undefined || reverse.lost !== undefined) return "lost";
  const holes = new Map<number, number>();
  const open = (device: string, end: 0 | 1): void => {
    for (const [n, direction] of (equivalentHost(index, device)?.own ?? []).entries())
      holes.set(direction, holeFor(end, n));
  };
  open(target, 1);
  open(source, 0);
  const opened = (track: Track): Track => ({ ...track, places: track.places.map((at) => holes.get(at) ?? at) });
  return { forward: opened(forward), reverse: opened(reverse) };
}

const mirrored = (pattern: Pattern): Pattern =>
  pattern === "lost"
    ? pattern
    : { forward: withEndsSwapped(pattern.reverse), reverse: withEndsSwapped(pattern.forward) };

function laid({ forward, reverse }: FlowTrack, { from, to }: EquivalentFlow): FlowTrack {
  const own = [from.host.own, to.host.own] as const;
  return { forward: laidOn(forward, own), reverse: laidOn(reverse, own) };
}

const laidOn = ({ places, shares, isUnsure }: Track, own: readonly [Int32Array, Int32Array]): Track => ({
  places,
  shares,
  own,
  isUnsure,
});
