/**
 * Computes the effect of migrations on a flow: path before and after, change of round-trip time and interconnect load,
 * loss of the session, and duration of a black hole.
 */
import type { FabricIndex, Placement } from "../fabric-index.ts";
import { memoTable, placementOf } from "../fabric-index.ts";
import type { Flow } from "../fabric.ts";
import { blackHoleOf } from "./black-hole.ts";
import { sum } from "./compose.ts";
import { latencyOf } from "./figures.ts";
import { flowPath } from "./flow-path.ts";
import type { Break, FlowImpact, FlowPath, Known, PlannedMove, Path } from "../traffic-path.ts";

interface LatestImpacts {
  moves: string;
  readonly byFlow: Map<Flow, FlowImpact>;
}

const latestImpacts = memoTable<LatestImpacts>("impacts of the moves that were asked about last");

/** Caches the impacts of the latest set of migrations, because checks and their output request the same impacts. */
export function flowImpact(index: FabricIndex, flow: Flow, moves: readonly PlannedMove[]): FlowImpact {
  const latest = index.remember(latestImpacts, "", () => ({ moves: "", byFlow: new Map<Flow, FlowImpact>() }));
  const name = moves.map(({ endpoint, target }) => `${endpoint}\u0000${target}`).join("\u0000");
  if (latest.moves !== name) {
    latest.moves = name;
    latest.byFlow.clear();
  }
  const known = latest.byFlow.get(flow) ?? makeImpact(index, flow, moves);
  latest.byFlow.set(flow, known);
  return known;
}

function makeImpact(index: FabricIndex, flow: Flow, moves: readonly PlannedMove[]): FlowImpact {
  const placement: Placement = placementOf(moves);
  const before = flowPath(index, flow);
  const after = flowPath(index, flow, placement);
  const stateLost = flow.state === "pinned" ? stateLostBy(before, after) : undefined;
  return {
    flow: flow.name,
    before,
    after,
    roundTripDeltaUs: difference(roundTripUs(after), roundTripUs(before)),
    interconnectDeltaBps: {
      forward: flow.rateBps * (after.siteCrossings.forward - before.siteCrossings.forward),
      // An unknown rate counts as 0, so the result covers only known traffic.
      reverse: (flow.reverseRateBps ?? 0) * (after.siteCrossings.reverse - before.siteCrossings.reverse),
    },
    stateLost,
    blackHole: blackHoleOf(index, flow, placement, after),
  };
}

export function roundTripUs(path: FlowPath): Known<number> {
  return sum(latencyOf(path.forward), latencyOf(path.reverse));
}

function difference(after: Known<number>, before: Known<number>): Known<number> {
  return sum(after, before.known ? { known: true, value: -before.value } : before);
}

function stateLostBy(before: FlowPath, after: FlowPath): Break | undefined {
  const lostBefore = new Set([before.forward, before.reverse].flatMap(lossesOf).map(({ service }) => service));
  return [after.forward, after.reverse].flatMap(lossesOf).find(({ service }) => !lostBefore.has(service));
}

type StateLost = Extract<Break, { kind: "state-lost" }>;

function lossesOf(flowPath: Path): readonly StateLost[] {
  if (flowPath.kind === "open") return flowPath.paths.flatMap((branch) => lossesOf(branch.path));
  return flowPath.kind === "broken" && flowPath.why.kind === "state-lost" ? [flowPath.why] : [];
}
