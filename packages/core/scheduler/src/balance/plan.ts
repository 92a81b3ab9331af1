/**
 * Plans load balancing: the few moves that help most, the gain of each, and why there are no more. Pure: the caller
 * runs checks and predictions on the hosts. A search returns questions about planned moves without a check result. The
 * caller answers them and searches again, until there are none and the plan is complete.
 */
import { otherManager, otherManagerText } from "@trunkline/migration";
import { holdsMemory } from "@trunkline/model";
import type {
  BalancePlan,
  BalanceThreshold,
  HostName,
  Recommendation,
  Snapshot,
  VmId,
  VmObservation,
  Rule,
  RuleOutcome,
} from "@trunkline/model";
import type { KnownVerdicts } from "../evacuation/known-verdicts.ts";
import type { PlacementQuestion } from "../placement/place-vms.ts";
import { limits } from "../limits.ts";
import { withQuarantineRules, isOfQuarantine } from "../rules/quarantine.ts";
import type { Placement } from "../search/placement.ts";
import type { Step } from "../search/sequence.ts";
import { sumOf } from "../sum-of.ts";
import { clusterOf } from "./cluster.ts";
import type { BalanceCluster, ClusterInput } from "./cluster.ts";
import { columnsOf } from "./columns.ts";
import { hostPressures, hostsWithoutImprovement, networkTermOf, reasonText, scoresOf, termsOf } from "./explain.ts";
import { KnownConstraints } from "./move-constraints.ts";
import { moveCost } from "./move-cost.ts";
import { PressureTable } from "./pressure-table.ts";
import { minGainByThreshold, nextRound, thresholds } from "./rounds.ts";
import type { Round } from "./rounds.ts";
import { withGroups } from "./vm-groups.ts";
import { ruleText } from "../rules/rule-text.ts";
import { withLinkEffects } from "../placement/traffic-costs.ts";

export interface BalanceInput extends ClusterInput {
  readonly threshold: BalanceThreshold;
  readonly maxMoves?: number;
  /** Results of checks and predictions. A move without a result was not checked yet. */
  readonly verdicts: Pick<KnownVerdicts, "of" | "all">;
  /** No time is left for further checks, so moves without a result are forbidden. */
  readonly onlyChecked?: boolean;
  /**
   * Hosts that each VM left recently. The VM returns there only for a rule, so that it does not move back and forth.
   */
  readonly leftHosts?: ReadonlyMap<VmId, readonly HostName[]>;
  /** True if no VM can move between the two hosts. Absent: unknown, so each move is checked. */
  readonly isApart?: (source: HostName, target: HostName) => boolean;
  readonly horizonMs?: number;
  /** Hosts whose load in the snapshot is a forecast. */
  readonly rising?: ReadonlySet<HostName>;
}

export interface BalanceSearch {
  /** Planned moves without a check result; empty: the plan is complete. */
  readonly questions: readonly PlacementQuestion[];
  /** Recommends only moves whose check results were known when the search began. */
  readonly plan: () => BalancePlan;
  /** Repeats the search with the check results that are known now. */
  readonly again: () => BalanceSearch;
}

/**
 * Searches for moves that reach the minimum gain of the requested threshold. Other thresholds are searched when the
 * plan is requested.
 */
export function balanceSearch(input: BalanceInput): BalanceSearch {
  const snapshot = withQuarantineRules(input.snapshot);
  return searchIn(withGroups(clusterOf({ ...input, snapshot }), input.resting), input);
}

function searchIn(cluster: BalanceCluster, input: BalanceInput, lastRound?: Round): BalanceSearch {
  const { verdicts, leftHosts, isApart, onlyChecked, horizonMs = limits.gainDurationMs } = input;
  const constraints = new KnownConstraints(cluster, {
    moves: verdicts.all(),
    leftHosts,
    isApart,
    horizonMs,
    onlyChecked,
  });
  const newTable = (): PressureTable => new PressureTable(cluster, constraints);
  const round = nextRound(newTable, input, lastRound);
  const { steps } = round;
  const questionsByStep = steps.map((step) => questionsOf(cluster, step, input));
  const questions = questionsByStep.flat();
  // Moves after an unchecked one may need the room that it makes.
  const settled =
    questions.length === 0
      ? steps
      : steps.slice(
          0,
          questionsByStep.findIndex(({ length }) => length > 0),
        );
  const makePlan = (): BalancePlan => {
    const [before, after] = [newTable(), newTable()];
    const moves = recommendationsOf(cluster, settled, { table: after, constraints }, input);
    return {
      threshold: input.threshold,
      score: scoresOf(cluster, before, after),
      terms: termsOf(cluster, before, after),
      ...networkTermOf(cluster, before, after),
      hosts: hostPressures(cluster, before, after),
      moves: withLinkEffects(input.snapshot, moves),
      rules: ruleOutcomes(cluster, moves, { before, after }, onlyChecked === true),
      // The reasons for held hosts would call an unchecked migration blocked.
      held:
        onlyChecked === true
          ? []
          : hostsWithoutImprovement(cluster, after, minGainByThreshold[input.threshold], input.threshold),
      ...leftAlone(input.snapshot),
      movesByThreshold: movesByThreshold(cluster, round),
    };
  };
  // Cached, because making the plan changes the cluster's rule book.
  let plan: BalancePlan | undefined;
  return {
    questions,
    plan: () => (plan ??= makePlan()),
    again: () => (plan === undefined ? searchIn(cluster, input, round) : balanceSearch(input)),
  };
}

function leftAlone({ vms, inventory }: Snapshot): Pick<BalancePlan, "leftAlone"> {
  const counts = new Map<string, number>();
  for (const vm of vms) {
    const manager = holdsMemory(vm) ? otherManager(vm, inventory) : undefined;
    if (manager !== undefined) counts.set(manager, (counts.get(manager) ?? 0) + 1);
  }
  if (counts.size === 0) return {};
  return { leftAlone: [...counts].map(([manager, count]) => ({ vms: count, why: otherManagerText(manager) })) };
}

function questionsOf(
  cluster: BalanceCluster,
  { vm, target }: Step,
  { verdicts }: BalanceInput,
): readonly PlacementQuestion[] {
  const host = cluster.hosts[target]?.name;
  if (host === undefined) return [];
  return membersOf(cluster, vm)
    .filter(({ id }) => verdicts.of(id, host) === undefined)
    .map((moved) => ({ vm: moved, target: host }));
}

function membersOf({ vms }: BalanceCluster, vm: number): readonly VmObservation[] {
  const found = vms[vm];
  return found === undefined ? [] : [found.vm, ...found.others];
}

const sizeOf = ({ vms }: BalanceCluster, vm: number): number => 1 + (vms[vm]?.others.length ?? 0);

function movedCount(cluster: BalanceCluster, placement: Placement): number {
  const { places } = columnsOf(cluster);
  let count = 0;
  for (let vm = 0; vm < placement.length; vm += 1) if (placement[vm] !== places[vm]) count += sizeOf(cluster, vm);
  return count;
}

function movesByThreshold(cluster: BalanceCluster, { lower, steps, higher }: Round): readonly number[] {
  const counts = (placements: readonly Placement[]): readonly number[] =>
    placements.map((placement) => movedCount(cluster, placement));
  const own = sumOf(steps, ({ vm }) => sizeOf(cluster, vm));
  // The lower thresholds of a long plan were searched before its checks.
  return [...counts(lower).map((count) => Math.min(count, own)), own, ...counts(higher())];
}

/**
 * @param steps moves with known check results.
 * @param table the cluster before the first step. Contains the recommended moves afterwards.
 */
function recommendationsOf(
  cluster: BalanceCluster,
  steps: readonly Step[],
  { table, constraints }: { readonly table: PressureTable; readonly constraints: KnownConstraints },
  { verdicts, horizonMs, threshold, maxMoves, rising }: BalanceInput,
): readonly Recommendation[] {
  const { hosts } = cluster;
  const moves: Recommendation[] = [];
  for (const { vm, source, target, isTemporary } of steps) {
    const [from, to] = [hosts[source], hosts[target]];
    if (from === undefined || to === undefined) break;
    const members = membersOf(cluster, vm).flatMap((moved) => {
      const verdict = verdicts.of(moved.id, to.name);
      return verdict === undefined ? [] : [{ moved, verdict }];
    });
    if (members.length < sizeOf(cluster, vm) || moves.length + members.length > (maxMoves ?? Infinity)) break;
    const [scoreBefore, pressureBefore] = [table.score(), table.pressure()];
    const mends = table.mendedBy(vm, target).flatMap((rule) => cluster.rules[rule] ?? []);
    const loadBefore = {
      cpuRatio: table.cpuRatioOf(source),
      memoryRatio: table.memoryDemandRatioOf(source),
      burstRatio: table.burstRatioOf(source),
    };
    const trafficGain = table.trafficPointsAt(vm, source) - table.trafficPointsAt(vm, target);
    const detour = table.detourOf(vm, source, target);
    table.place(vm, target);
    const load = reasonText(
      from.name,
      { ...loadBefore, spreadMemory: cluster.spreadMemory, isForecast: rising?.has(from.name) === true },
      to.name,
      {
        cpu: { source: table.cpuRatioOf(source), target: table.cpuRatioOf(target) },
        memory: { source: table.memoryDemandRatioOf(source), target: table.memoryDemandRatioOf(target) },
      },
    );
    const isForTraffic = detour !== undefined && 2 * trafficGain > pressureBefore - table.pressure();
    const pressure = isForTraffic
      ? `on ${from.name}, it exchanges ${detour}; the path from ${to.name} is shorter`
      : load;
    const why = mends.length === 0 ? pressure : `${fixText(mends)}; ${pressure}`;
    const reason = isTemporary ? `temporary, until its final target has room; ${pressure}` : why;
    const level = levelOf(scoreBefore - table.score(), threshold);
    const gain = (pressureBefore - table.pressure()) / members.length;
    for (const { moved, verdict } of members) {
      const others = members.filter((other) => other.moved !== moved).map((other) => other.moved.name);
      moves.push({
        vm: moved.id,
        name: moved.name,
        source: from.name,
        target: to.name,
        isTemporary,
        gain,
        cost:
          moveCost(verdict, horizonMs ?? limits.gainDurationMs) + constraints.targetCostOf(vm, target) / members.length,
        mends: mends.map(({ name }) => name),
        level,
        predicted: verdict.predicted,
        reason: others.length === 0 ? reason : `together with ${others.join(", ")}: ${reason}`,
      });
    }
  }
  return moves;
}

/** A move that helps only together with the next one has no gain of its own. */
const levelOf = (gain: number, planned: BalanceThreshold): BalanceThreshold =>
  thresholds.find((level) => gain >= minGainByThreshold[level]) ?? planned;

/**
 * Explains rules in a balance plan: which rules a move fixes, which are broken, and why a broken rule is not fixed.
 * Pure.
 */
function fixText(rules: readonly Rule[]): string {
  return rules
    .map((rule) =>
      isOfQuarantine(rule)
        ? `${rule.quarantine.host} is in quarantine: ${rule.quarantine.reason}`
        : `rule ${rule.name}: ${ruleText(rule)}`,
    )
    .join("; ");
}

interface Tables {
  readonly before: PressureTable;
  readonly after: PressureTable;
}

/** Places the moved VMs in the cluster's rule book, and leaves them there. */
function ruleOutcomes(
  cluster: BalanceCluster,
  moves: readonly Recommendation[],
  { before, after }: Tables,
  isIncomplete: boolean,
): readonly RuleOutcome[] {
  const { ruleIndex } = cluster;
  for (const { vm, target } of moves) ruleIndex.place(vm, target);
  const numbers = new Map(cluster.rules.map((rule, index) => [rule.name, index]));
  return ruleIndex.statuses().flatMap(({ rule, state, why }): RuleOutcome[] => {
    const number = numbers.get(rule.name);
    const breaches = {
      before: number === undefined ? 0 : before.breaches(number),
      after: number === undefined ? 0 : after.breaches(number),
    };
    if (state !== "suspended" && breaches.before === 0 && breaches.after === 0) return [];
    const obstacles = (broken: number): readonly string[] =>
      isIncomplete ? ["further migrations are not checked yet"] : whyBroken(broken, cluster, after);
    const stands = number === undefined || breaches.after === 0 ? [] : obstacles(number);
    return [{ name: rule.name, level: rule.level, state, breaches, why: [...why, ...stands] }];
  });
}

/** Obstacles to fixing the rule with one more move, a sentence for each VM. */
function whyBroken(rule: number, cluster: BalanceCluster, table: PressureTable): readonly string[] {
  const ids = new Set(cluster.rules[rule]?.vms.map(({ id }) => id));
  const sentences: string[] = [];
  for (const { vm, why } of cluster.left) if (ids.has(vm.id)) sentences.push(`${vm.name} is not migrated: ${why}`);
  for (const index of (cluster.counted[rule]?.vms ?? []).toSorted((one, other) => one - other)) {
    const vm = cluster.vms[index]?.vm;
    if (vm === undefined || !ids.has(vm.id)) continue;
    const counts = new Map<string, number>();
    for (let host = 0; host < table.hostCount; host += 1) {
      if (host === table.hostOf(index) || table.moreBreaches(rule, index, host) >= 0) continue;
      const obstacle = table.obstacle(index, host) ?? "free";
      counts.set(obstacle, (counts.get(obstacle) ?? 0) + 1);
    }
    if (counts.size === 0) continue;
    const found = [...counts].map(([obstacle, count]) => `${count} ${obstacle}`).join(", ");
    sentences.push(`hosts where ${vm.name} would fix it: ${found}`);
  }
  return sentences;
}
