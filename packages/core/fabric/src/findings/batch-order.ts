/**
 * Rule batch-order: predicts the interconnect load between the first and the last move of a batch. Tiers with much
 * traffic between them use the interconnect while only one of them has moved. The path of a flow depends on the places
 * of its two ends, so a flow has at most four states and each needs only one path search. The search for a better order
 * is greedy: each step takes the move that keeps the fullest interconnect least full. The result may not be optimal and
 * is proposed only if it is better.
 */
import type { FabricIndex, Placement } from "../fabric-index.ts";
import type { Flow } from "../fabric.ts";
import { limits } from "../limits.ts";
import { flowLoads, flowsOfEndpoints } from "../load/flow-loads.ts";
import { linkTable } from "../load/link-table.ts";
import type { LinkDirection } from "../load/link-table.ts";
import { pathsOf } from "../load/paths.ts";
import type { PlannedMove, Path } from "../traffic-path.ts";
import type { Finding } from "./finding.ts";
import type { MoveSituation } from "./situation.ts";
import { listText, rateText } from "../words.ts";

export interface BatchStep {
  readonly endpoint?: string;
  readonly link: string;
  readonly from: string;
  readonly bps: number;
  readonly capacityBps: number;
}

interface Interconnect {
  readonly at: number;
  readonly direction: LinkDirection;
  readonly capacityBps: number;
  readonly baseBps: number;
}

export function batchOrder(index: FabricIndex, { planned, policy }: MoveSituation): readonly Finding[] {
  if (planned.length < 2) return [];
  const loads = batchLoads(index, planned);
  if (loads === undefined) return [];
  const steps = loads.stepsOf(planned);
  const [first, last] = [steps[0], steps.at(-1)];
  const peak = fullest(steps);
  if (first === undefined || last === undefined || peak === undefined) return [];
  const at = steps.indexOf(peak);
  // The order of moves cannot change the load before the first or after the last move.
  const isBetween = ratio(peak) > ratio(first) && ratio(peak) > ratio(last);
  if (!isBetween || ratio(peak) < policy.utilisationRatio) return [];
  const better = loads.betterOrder();
  const betterPeak = better === undefined ? undefined : fullest(loads.stepsOf(better));
  const isBetter = better !== undefined && betterPeak !== undefined && ratio(betterPeak) < ratio(peak);
  const advice = isBetter
    ? `migrate in the order ${better.map(({ endpoint }) => endpoint).join(", ")}`
    : "no better order was found: migrate them at the same time, or when there is less traffic";
  return [
    {
      rule: "batch-order",
      severity: "warn",
      certainty: loads.isCertain ? "yes" : "unknown",
      subjects: [peak.link, peak.from, ...planned.map(({ endpoint }) => endpoint)],
      message: `after migration ${at} of ${planned.length} (${peak.endpoint ?? ""}), ${peak.link} from ${peak.from} would carry ${rateText(peak.bps)} (capacity ${rateText(peak.capacityBps)})${isBetter ? `; the order ${listText(better.map(({ endpoint }) => endpoint))} keeps it at ${rateText(betterPeak.bps)}` : ""}`,
      figures: [
        { name: "highest load between sites", before: ratio(first), after: ratio(peak), unit: "ratio" },
        ...(isBetter
          ? [
              {
                name: "highest load in the better order",
                before: ratio(peak),
                after: ratio(betterPeak),
                unit: "ratio" as const,
              },
            ]
          : []),
      ],
      evidence: steps.map(
        (step, number) =>
          `${number === 0 ? "before the first migration" : `after migration ${number}${step.endpoint === undefined ? "" : ` (${step.endpoint})`}`}: ${rateText(step.bps)} on ${step.link} from ${step.from}`,
      ),
      advice,
    },
  ];
}

const ratio = ({ bps, capacityBps }: BatchStep): number => bps / capacityBps;

const fullest = (steps: readonly BatchStep[]): BatchStep | undefined =>
  steps.reduce<BatchStep | undefined>(
    (worst, step) => (worst === undefined || ratio(step) > ratio(worst) ? step : worst),
    undefined,
  );

interface BatchLoads {
  readonly stepsOf: (order: readonly PlannedMove[]) => readonly BatchStep[];
  readonly betterOrder: () => readonly PlannedMove[] | undefined;
  readonly isCertain: boolean;
}

function batchLoads(index: FabricIndex, moves: readonly PlannedMove[]): BatchLoads | undefined {
  const paths = pathsOf(index);
  const base = flowLoads(index, paths, undefined, undefined);
  const interconnects = linkTable(index).directions.flatMap((direction, at): readonly Interconnect[] => {
    const { capacityBps, link, from } = direction;
    if (capacityBps === undefined || index.linkFrom(link, from)?.isBetweenSites !== true) return [];
    return [{ at, direction, capacityBps, baseBps: base.bps[at] ?? 0 }];
  });
  if (interconnects.length === 0) return undefined;
  const places = new Map(interconnects.map(({ direction: { link, from } }, at) => [`${link}\u0000${from}`, at]));
  const targets: Placement = new Map(moves.map(({ endpoint, target }) => [endpoint, target]));
  const flows = flowsByEndpoint(index, targets);
  const states = new Map<string, readonly number[]>();
  let isCertain = true;

  function loadOf(flow: Flow, moved: ReadonlySet<string>): readonly number[] {
    const placed = [flow.from, flow.to].filter((end) => moved.has(end));
    const key = `${flow.name}\u0000${placed.join("\u0000")}`;
    const known = states.get(key);
    if (known !== undefined) return known;
    const path = paths.flowPaths(flow, new Map(placed.map((end) => [end, targets.get(end) ?? ""])));
    const own = interconnects.map(() => 0);
    for (const [flowPath, bps] of [
      [path.forward, flow.rateBps],
      [path.reverse, flow.reverseRateBps ?? 0],
    ] as const)
      if (bps > 0 && !addPath(own, places, flowPath, bps)) isCertain = false;
    states.set(key, own);
    return own;
  }

  function after(loads: readonly number[], moved: ReadonlySet<string>, endpoint: string): readonly number[] {
    const next = new Set([...moved, endpoint]);
    const sums = [...loads];
    for (const flow of flows.get(endpoint) ?? []) {
      const [was, is] = [loadOf(flow, moved), loadOf(flow, next)];
      sums.forEach((sum, at) => {
        sums[at] = sum - (was[at] ?? 0) + (is[at] ?? 0);
      });
    }
    return sums;
  }

  const start = interconnects.map(({ baseBps }) => baseBps);
  const step = (loads: readonly number[], endpoint?: string): BatchStep => worstOf(interconnects, loads, endpoint);
  return {
    stepsOf: (order) => {
      const steps = [step(start)];
      let loads: readonly number[] = start;
      const moved = new Set<string>();
      for (const { endpoint } of order) {
        loads = after(loads, moved, endpoint);
        moved.add(endpoint);
        steps.push(step(loads, endpoint));
      }
      return steps;
    },
    betterOrder: () => {
      if (moves.length > limits.movesOrdered) return undefined;
      const order: PlannedMove[] = [];
      let left = moves.toSorted((one, other) => (one.endpoint < other.endpoint ? -1 : 1));
      let loads: readonly number[] = start;
      const moved = new Set<string>();
      while (left.length > 0) {
        const options = left.map((move) => {
          const loadsThen = after(loads, moved, move.endpoint);
          return { move, loadsThen, full: ratio(step(loadsThen)) };
        });
        const [best] = options.toSorted((one, other) => one.full - other.full);
        if (best === undefined) break;
        order.push(best.move);
        moved.add(best.move.endpoint);
        loads = best.loadsThen;
        left = left.filter((move) => move !== best.move);
      }
      return order;
    },
    get isCertain() {
      return isCertain;
    },
  };
}

/** @returns false if the path, and therefore the sum, is uncertain. */
function addPath(sums: number[], places: ReadonlyMap<string, number>, flowPath: Path, bps: number): boolean {
  switch (flowPath.kind) {
    case "known":
      for (const { link, from, share, isBetweenSites } of flowPath.legs.flatMap(({ crossings }) => crossings)) {
        const at = isBetweenSites ? places.get(`${link}\u0000${from}`) : undefined;
        if (at !== undefined) sums[at] = (sums[at] ?? 0) + bps * share;
      }
      return (flowPath.doubts ?? []).length === 0;
    case "open":
      for (const branch of flowPath.paths) addPath(sums, places, branch.path, bps * branch.probability);
      return false;
    case "broken":
      return true;
    case "unknown":
      return false;
  }
}

function worstOf(
  interconnects: readonly Interconnect[],
  loads: readonly number[],
  endpoint: string | undefined,
): BatchStep {
  const steps = interconnects.map(({ direction: { link, from }, capacityBps }, at): BatchStep => ({
    link,
    from,
    capacityBps,
    bps: loads[at] ?? 0,
    endpoint,
  }));
  return fullest(steps) ?? { link: "", from: "", bps: 0, capacityBps: 1 };
}

function flowsByEndpoint(index: FabricIndex, moved: Placement): ReadonlyMap<string, readonly Flow[]> {
  return new Map([...moved.keys()].map((endpoint) => [endpoint, flowsOfEndpoints(index, [endpoint])]));
}
