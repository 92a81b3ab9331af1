/**
 * Finds the path of a flow. Each direction is computed from its own sender.
 *
 * A pinned flow is a session that started with the endpoints at their documented locations. A placement gives their
 * current locations. The session keeps the stateful services that its first packet passed. For a new flow, these are
 * the services of the current forward path, so a reverse path through other services also loses the session.
 */
import type { FabricIndex, Placement } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Flow } from "../fabric.ts";
import { direction } from "./direction.ts";
import { asymmetryOf, siteCrossingsOf } from "./figures.ts";
import type { FlowEnds, Situation } from "./flow-ends.ts";
import { flowEnds } from "./flow-ends.ts";
import { sessionBoxes, throughKnownBoxes } from "./inline-services.ts";
import type { Owners, Stage } from "./services.ts";
import { ownersOn, stagesOf } from "./services.ts";
import type { FlowPath, Path } from "../traffic-path.ts";

interface Session {
  readonly owners: Owners;
  readonly forward: Path;
}

const sessions = memoTable<Session>("sessions of pinned flows");
const noOwners: Owners = new Map();

export function flowPath(index: FabricIndex, flow: Flow, placement?: Placement): FlowPath {
  return flowPathIn(index, flow, placement === undefined ? {} : { placement });
}

export function flowPathIn(index: FabricIndex, flow: Flow, situation: Situation): FlowPath {
  const { forward, reverse } = flowPaths(index, flow, situation);
  return {
    flow: flow.name,
    forward,
    reverse,
    isAsymmetric: asymmetryOf(forward, reverse),
    siteCrossings: { forward: siteCrossingsOf(forward), reverse: siteCrossingsOf(reverse) },
  };
}

export function flowPaths(index: FabricIndex, flow: Flow, situation: Situation): Pick<FlowPath, "forward" | "reverse"> {
  const ends = flowEnds(index, flow, situation);
  const stages = stagesOf(index, flow);
  if (ends.kind === "unknown") return { forward: ends, reverse: ends };
  if ("why" in stages) {
    const unknown: Path = { kind: "unknown", ...stages };
    return { forward: unknown, reverse: unknown };
  }
  const isMoved = situation.placement !== undefined;
  const pinned = flow.state === "pinned" && isMoved ? pinnedSession(index, flow, stages) : undefined;
  const forward = direction(index, ends.from, ends.to, stages, pinned?.owners ?? noOwners);
  const session = pinned ?? { owners: ownersOn(forward, stages), forward };
  const reverse = direction(index, ends.to, ends.from, stages.toReversed(), session.owners);
  const boxes = sessionBoxes(index, session.forward, stages);
  return {
    forward: throughKnownBoxes(index, forward, boxes),
    reverse: throughKnownBoxes(index, reverse, boxes),
  };
}

function pinnedSession(index: FabricIndex, flow: Flow, stages: readonly Stage[]): Session {
  return index.remember(sessions, flow.name, () => {
    const ends: FlowEnds = flowEnds(index, flow, {});
    const forward: Path = ends.kind === "unknown" ? ends : direction(index, ends.from, ends.to, stages, noOwners);
    return { owners: ownersOn(forward, stages), forward };
  });
}
