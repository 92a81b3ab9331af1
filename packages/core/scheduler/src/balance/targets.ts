/**
 * Lists possible targets of a VM with their gain, and explains its current place. Uses the rules and the score of load
 * balancing. Pure.
 */
import { doubtsOf, unknownsOf } from "@trunkline/model";
import type { CheckResult, HostName, VmId, VmTarget, VmTargets } from "@trunkline/model";
import type { VerdictOf } from "../placement/place-vms.ts";
import { byCost } from "../placement/ranking.ts";
import { ruleText } from "../rules/rule-text.ts";
import { clusterOf } from "./cluster.ts";
import type { BalanceCluster, ClusterInput } from "./cluster.ts";
import { pressureOf } from "./explain.ts";
import { targetCostsOf } from "./move-cost.ts";
import { noConstraints, PressureTable } from "./pressure-table.ts";
import { withGroups } from "./vm-groups.ts";

/**
 * Lists the possible targets of a VM, or returns undefined if no such VM is running.
 * @param verdictOf absent for a saved snapshot, whose hosts cannot be checked.
 */
export function targetsOf(input: ClusterInput, id: VmId, verdictOf?: VerdictOf): VmTargets | undefined {
  const cluster = withGroups(clusterOf(input), input.resting);
  const index = cluster.vms.findIndex(({ vm, others }) => [vm, ...others].some((one) => one.id === id));
  const { vm: first, others = [] } = cluster.vms[index] ?? {};
  const vm = [first, ...others, ...cluster.left.map((one) => one.vm)].find((one) => one?.id === id);
  if (vm === undefined) return undefined;
  // This VM was requested by name, so it may move even if it was moved recently.
  const vms = cluster.vms.map((each, at) => (at === index ? { ...each, resting: null } : each));
  const table = new PressureTable(
    { ...cluster, vms },
    { ...noConstraints, targetCostOf: targetCostsOf(cluster) ?? noConstraints.targetCostOf },
  );
  const host = cluster.hosts.findIndex(({ name }) => name === vm.host);
  const checksOn = (target: HostName): readonly CheckResult[] => verdictOf?.(id, target)?.checks ?? [];
  const targets = index < 0 ? [] : withChecks(ranked(cluster, table, index), checksOn);
  const unknowns = unknownsOf(
    targets.flatMap((one) => (one.obstacle === null ? { vm: vm.name, checks: checksOn(one.host) } : [])),
  );
  const companions = [first, ...others].flatMap((one) => (one === undefined || one.id === id ? [] : [one.name]));
  const groupText = companions.length === 0 ? [] : [`${companions.join(", ")} must migrate together with it`];
  const detour = index < 0 ? undefined : table.detourOf(index, host);
  const reasons = [
    ...(detour === undefined ? [] : [`it exchanges ${detour}`]),
    ...obstaclesOf(cluster, id),
    ...rulesOf(cluster, id),
    ...groupText,
    ...bestOf(targets),
  ];
  return { vm: id, name: vm.name, host: vm.host, here: pressureOf(table, host), why: reasons, targets, unknowns };
}

function ranked({ hosts }: BalanceCluster, table: PressureTable, vm: number): readonly VmTarget[] {
  const source = table.hostOf(vm);
  const before = table.score();
  const others = hosts.flatMap(({ name: host, closed }, at) =>
    at === source ? [] : { host, at, closed, obstacle: table.obstacle(vm, at) },
  );
  const open = others.filter(({ obstacle }) => obstacle === undefined);
  return [
    ...byCost(open, ({ at }) => table.placementCost(vm, at)).map(({ host, at }) => {
      table.place(vm, at);
      const target = { host, gain: before - table.score(), after: pressureOf(table, at), obstacle: null };
      table.place(vm, source);
      return target;
    }),
    ...others.flatMap(({ host, closed, obstacle }) =>
      obstacle === undefined ? [] : { host, gain: null, after: null, obstacle: closed ?? obstacleText(obstacle) },
    ),
  ];
}

/** Puts proven hosts first, as the choice of a target does, and blocked hosts last. */
function withChecks(
  targets: readonly VmTarget[],
  checksOn: (host: HostName) => readonly CheckResult[],
): readonly VmTarget[] {
  const rankOf = ({ host, obstacle }: VmTarget): number =>
    obstacle === null ? doubtsOf(checksOn(host)).length : Number.MAX_SAFE_INTEGER;
  return targets
    .map((target) => {
      const block = checksOn(target.host).find(({ severity }) => severity === "block");
      return block === undefined ? target : { host: target.host, gain: null, after: null, obstacle: block.message };
    })
    .toSorted((one, other) => rankOf(one) - rankOf(other));
}

function obstaclesOf({ vms, left }: BalanceCluster, id: VmId): readonly string[] {
  const why = left.find(({ vm }) => vm.id === id)?.why ?? vms.find(({ vm }) => vm.id === id)?.resting ?? undefined;
  return why === undefined ? [] : [`load balancing does not migrate it: ${why}`];
}

function rulesOf({ ruleIndex }: BalanceCluster, id: VmId): readonly string[] {
  return ruleIndex
    .statuses()
    .filter(({ rule }) => rule.isEnabled && rule.vms.some((vm) => vm.id === id))
    .map(({ rule, state }) => `rule ${rule.name}, ${state}: ${ruleText(rule)}`);
}

function bestOf(targets: readonly VmTarget[]): readonly string[] {
  const [best] = targets;
  if (best === undefined) return [];
  if (best.gain === null) return ["no other host can take it"];
  if (best.gain <= 0) return ["no other host would improve the score"];
  return [`${best.host} would be the best host`];
}

const obstacleText = (obstacle: string): string => `it is ${obstacle}`;
