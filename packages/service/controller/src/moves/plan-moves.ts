/** Plans the moves of a batch or an evacuation with the checks of the hosts that they involve. Changes nothing. */
import { budgetPaths } from "@trunkline/fabric";
import {
  addedBetweenSitesBps,
  batchImpact,
  isLeftToManager,
  isSettledByPackets,
  planLinks,
} from "@trunkline/migration";
import type { ScheduledMove } from "@trunkline/migration";
import { holdsMemory, isBlocked, networkOf, planFacts, unknownsOf } from "@trunkline/model";
import type { BatchPlan, MoveOptions, MoveOrigin } from "@trunkline/model";
import { isQuietVm } from "@trunkline/scheduler";
import type { BatchInput, KnownVerdicts, PlacementQuestion } from "@trunkline/scheduler";
import { clusterOfHost } from "@trunkline/ports";
import { askFabric } from "../network/fabric-view.ts";
import { moveVerdicts } from "./planned-verdict.ts";
import type { VerdictOptions } from "./planned-verdict.ts";
import { withSlots } from "./with-slots.ts";

export type PlanInput = Pick<BatchInput, "snapshot" | "arrivals" | "verdictOf" | "isUnlikely" | "pathOf">;

export interface Planner<Plan> {
  /** Checks that the plan lacks. Called again after each round of answers. */
  readonly questions: (input: PlanInput) => readonly PlacementQuestion[];
  readonly plan: (input: PlanInput) => Plan;
  readonly movesOf: (plan: Plan) => readonly ScheduledMove[];
}

export async function planMoves<Plan extends Pick<BatchPlan, "blocked" | "predictedMs">>(
  context: VerdictOptions & Pick<PlanInput, "arrivals">,
  {
    options,
    origin,
    known,
  }: { readonly options: MoveOptions; readonly origin: MoveOrigin; readonly known?: KnownVerdicts },
  { questions, plan: planOf, movesOf }: Planner<Plan>,
  signal: AbortSignal,
): Promise<Plan & Pick<BatchPlan, "network" | "unknowns" | "links" | "facts">> {
  const { world, snapshot, arrivals } = context;
  const verdicts = moveVerdicts(context, options, origin, known);
  const pathOf = budgetPaths(networkOf(snapshot), world.knowledge.fabric);
  const input: PlanInput = { snapshot, arrivals, pathOf, verdictOf: verdicts.of, isUnlikely: verdicts.isUnlikely };
  await verdicts.answer(() => questions(input), signal);
  const vms = new Map(snapshot.vms.filter(holdsMemory).map((vm) => [vm.id, vm]));
  const possible = [...verdicts.known.all()].flatMap(({ vm: id, target, verdict }) => {
    const vm = vms.get(id);
    return vm === undefined || isBlocked(verdict.checks)
      ? []
      : [{ vm: id, source: vm.host, target, isQuiet: isQuietVm(vm) }];
  });
  const plan = planOf({ ...input, snapshot: withSlots(context, snapshot, possible) });
  const { fabric } = await askFabric(world, snapshot, signal);
  const moves = movesOf(plan);
  const judged = moves.map(({ vm, name, target }) => ({ vm: name, checks: verdicts.of(vm, target)?.checks ?? [] }));
  const isManaged = moves.every(({ target }) => clusterOfHost(world, target) !== undefined);
  const network = batchImpact(fabric, moves).filter(
    (check) =>
      !isManaged || !(isLeftToManager(check) || judged.every(({ checks }) => isSettledByPackets(check, checks))),
  );
  // Nobody reads the plans of the automation.
  const isRead = origin === "operator" || origin === "evacuation";
  const sources = new Map(isRead ? snapshot.vms.filter(holdsMemory).map(({ id, host }) => [id, host]) : []);
  const links = isRead
    ? planLinks(
        fabric,
        moves.map((move) => ({ ...move, source: sources.get(move.vm) })),
      )
    : undefined;
  const facts =
    links &&
    planFacts({
      ...plan,
      network,
      links,
      moves: moves.map((move) => ({ checks: [], ...verdicts.of(move.vm, move.target), ...move })),
      addedBps: addedBetweenSitesBps(fabric, links),
    });
  return { ...plan, network, links, facts, unknowns: unknownsOf(judged) };
}
