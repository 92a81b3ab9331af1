/**
 * Context of a batch of moves for all rules: places, neighbours and flows of the VMs. Moves with unknown endpoints or
 * targets are listed separately. If an endpoint has several moves, the last counts. Moves to the current host are
 * ignored.
 */
import type { FabricIndex, Placement } from "../fabric-index.ts";
import type { Endpoint, Flow } from "../fabric.ts";
import { memberDevices } from "../layer-two/members.ts";
import { areJoined } from "../layer-two/segment-parts.ts";
import { flowsOfEndpoints } from "../load/flow-loads.ts";
import { flowImpact } from "../path/flow-impact.ts";
import type { FlowImpact, PlannedMove } from "../traffic-path.ts";
import { policyOf } from "./policy.ts";
import type { FindingOptions, FindingPolicy } from "./policy.ts";

export interface JudgedMove {
  readonly endpoint: Endpoint;
  readonly source: string;
  readonly target: string;
}

export interface MoveSituation {
  readonly moves: readonly JudgedMove[];
  readonly planned: readonly PlannedMove[];
  readonly unknown: readonly PlannedMove[];
  readonly placement: Placement;
  readonly policy: FindingPolicy;
  readonly flowsOf: (endpoint: string) => readonly Flow[];
  readonly impactOf: (flow: Flow) => FlowImpact;
}

export function situationOf(index: FabricIndex, moves: readonly PlannedMove[], options: FindingOptions): MoveSituation {
  const last = new Map(moves.map((move) => [move.endpoint, move]));
  const isKnown = ({ endpoint, target }: PlannedMove): boolean =>
    index.endpoint(endpoint) !== undefined && index.device(target) !== undefined;
  const planned = moves.filter(
    (move) =>
      last.get(move.endpoint) === move && isKnown(move) && index.endpoint(move.endpoint)?.device !== move.target,
  );
  const judged = planned.flatMap(({ endpoint: name, target }): readonly JudgedMove[] => {
    const endpoint = index.endpoint(name);
    return endpoint === undefined ? [] : [{ endpoint, source: endpoint.device, target }];
  });
  const impacts = new Map<string, FlowImpact>();
  const placement = new Map(planned.map(({ endpoint, target }) => [endpoint, target]));
  const { failedHost } = options;
  const isRunning = (endpoint: string): boolean =>
    failedHost === undefined || placement.has(endpoint) || index.endpoint(endpoint)?.device !== failedHost;
  return {
    moves: judged.toSorted((left, right) => (left.endpoint.name < right.endpoint.name ? -1 : 1)),
    planned,
    unknown: moves.filter((move) => last.get(move.endpoint) === move && !isKnown(move)),
    placement,
    policy: policyOf(options),
    flowsOf: (endpoint) =>
      flowsOfEndpoints(index, [endpoint]).filter(({ from, to }) => isRunning(from) && isRunning(to)),
    impactOf: (flow) => {
      const known = impacts.get(flow.name);
      if (known !== undefined) return known;
      const impact = flowImpact(index, flow, planned);
      impacts.set(flow.name, impact);
      return impact;
    },
  };
}

/**
 * Returns the devices that the endpoint must still reach in the segment: its gateways, and the future hosts of its
 * communication partners. If no partners are known, returns all devices with members.
 */
export function peersInSegment(
  index: FabricIndex,
  situation: MoveSituation,
  move: JudgedMove,
  segment: string,
): readonly string[] {
  const members = index.gatewaysIn(segment).flatMap((gateway) => gateway.members.map(({ device }) => device));
  const gateways = members.some((device) => areJoined(index, segment, move.target, device)) ? [] : members;
  const spoken = situation.flowsOf(move.endpoint.name).flatMap(({ from, to }) => {
    const other = index.endpoint(from === move.endpoint.name ? to : from);
    if (other === undefined || !other.nics.some((nic) => nic.segment === segment)) return [];
    return [situation.placement.get(other.name) ?? other.device];
  });
  const known = [...members, ...spoken];
  const all = known.length > 0 ? [...gateways, ...spoken] : [...memberDevices(index, segment)];
  return [...new Set(all)].filter((device) => device !== move.target).sort();
}
