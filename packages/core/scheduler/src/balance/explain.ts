/**
 * Explains a balance plan: the score and its parts, the load of each host, the reason for each move, and why there are
 * no more. Pure.
 */
import { countText } from "@trunkline/model";
import type {
  BalancePlan,
  BalanceTerm,
  BalanceThreshold,
  HeldMove,
  HostName,
  HostPressure,
  Pressure,
} from "@trunkline/model";
import { limits } from "../limits.ts";
import { VmsByHost } from "../search/vms-by-host.ts";
import type { BalanceCluster } from "./cluster.ts";
import { add, columnsOf } from "./columns.ts";
import { boundOf, lossOf, pointsLost } from "./points-lost.ts";
import type { PressureTable } from "./pressure-table.ts";

export function scoresOf(
  { vmCount, cpuRatio, memoryDemandRatio, minDemandWeight }: BalanceCluster,
  before: PressureTable,
  after: PressureTable,
): BalancePlan["score"] {
  const scoreOf = (points: number): number => (vmCount === 0 ? fullScore : scoreWithout(points / vmCount));
  const bound = vmCount === 0 ? fullScore : scoreWithout(boundOf(cpuRatio, memoryDemandRatio, minDemandWeight));
  return { before: scoreOf(before.lostPoints()), after: scoreOf(after.lostPoints()), bound };
}

export function termsOf(
  { vmCount }: BalanceCluster,
  before: PressureTable,
  after: PressureTable,
): BalancePlan["terms"] {
  const lost = (table: PressureTable, name: BalanceTerm): number => {
    let points = 0;
    for (let host = 0; host < table.hostCount; host += 1)
      points += table.weightOf(host) * lossOf(table.cpuRatioOf(host), table.memoryDemandRatioOf(host))[name];
    return points / Math.max(1, vmCount);
  };
  return terms.map((name) => ({ name, before: lost(before, name), after: lost(after, name) }));
}

export function networkTermOf(
  cluster: BalanceCluster,
  before: PressureTable,
  after: PressureTable,
): Pick<BalancePlan, "network"> {
  if (columnsOf(cluster).traffic === undefined) return {};
  const lost = (table: PressureTable): number => table.networkPoints() / Math.max(1, cluster.vmCount);
  return { network: { before: lost(before), after: lost(after) } };
}

export function hostPressures(
  cluster: BalanceCluster,
  before: PressureTable,
  after: PressureTable,
): readonly HostPressure[] {
  const [vmsBefore, vmsAfter] = [vmsByHost(cluster, before), vmsByHost(cluster, after)];
  return cluster.hosts.map(({ name, closed, slowDisks }, host) => ({
    host: name,
    closed,
    ...(slowDisks === null ? {} : { slowDisks }),
    vms: { before: vmsBefore[host] ?? 0, after: vmsAfter[host] ?? 0 },
    before: pressureOf(before, host),
    after: pressureOf(after, host),
  }));
}

function vmsByHost({ hosts, hostIndexes, left }: BalanceCluster, table: PressureTable): Float64Array {
  const counts = new Float64Array(hosts.length);
  for (let vm = 0; vm < table.vmCount; vm += 1) add(counts, table.hostOf(vm), 1);
  for (const { vm } of left) add(counts, hostIndexes.get(vm.host) ?? 0, 1);
  return counts;
}

export function pressureOf(table: PressureTable, host: number): Pressure {
  const cpuRatio = table.cpuRatioOf(host);
  const memoryDemandRatio = table.memoryDemandRatioOf(host);
  return {
    cpuRatio,
    memoryRatio: table.memoryRatioOf(host),
    memoryDemandRatio,
    uplinkRatio: table.uplinkRatioOf(host),
    score: scoreWithout(pointsLost(cpuRatio, memoryDemandRatio)),
  };
}

export function reasonText(
  source: HostName,
  loadBefore: {
    readonly cpuRatio: number;
    readonly memoryRatio: number;
    readonly isForecast: boolean;
    readonly burstRatio: number;
    readonly spreadMemory: boolean;
  },
  target: HostName,
  ratiosAfter: Readonly<Record<"cpu" | "memory", { readonly source: number; readonly target: number }>>,
): string {
  const isMemory =
    (loadBefore.spreadMemory && loadBefore.memoryRatio > loadBefore.cpuRatio) ||
    pointsLost(0, loadBefore.memoryRatio) > pointsLost(loadBefore.cpuRatio, 0);
  const ratios = isMemory ? ratiosAfter.memory : ratiosAfter.cpu;
  const after = `${percent(ratios.source)} on ${source} and ${percent(ratios.target)} on ${target}`;
  if (isMemory) return `memory demand on ${source} is ${percent(loadBefore.memoryRatio)}; afterwards it is ${after}`;
  const bursts =
    loadBefore.cpuRatio < 1 && loadBefore.burstRatio >= minNamedBurst ? ", and its VMs have large bursts" : "";
  return loadBefore.isForecast
    ? `CPU demand on ${source} will soon be ${percent(loadBefore.cpuRatio)}, as at the same time before; with this migration it will be ${after}`
    : `CPU demand on ${source} is ${percent(loadBefore.cpuRatio)}${bursts}; afterwards it is ${after}`;
}

/** Hosts whose VMs still lose a notable number of points, worst first, with the reason. */
export function hostsWithoutImprovement(
  cluster: BalanceCluster,
  table: PressureTable,
  minGain: number,
  threshold: BalanceThreshold,
): readonly HeldMove[] {
  const byHost = new VmsByHost(table);
  let evaluations = 0;
  const worstTraffic = (host: number): number =>
    Math.max(0, ...[...byHost.of(host)].map((vm) => table.trafficPointsAt(vm, host)));
  const held = cluster.hosts
    .map(({ name }, host) => ({ name, host, lost: fullScore - pressureOf(table, host).score + worstTraffic(host) }))
    .filter(({ lost, host }) => lost >= minExplainedLoss && table.weightOf(host) > 0)
    .toSorted((one, other) => other.lost - one.lost)
    .map(({ name, host }) => {
      const movable = [...byHost.of(host)].filter((vm) => !isHeldBack(cluster, vm));
      evaluations += movable.length * table.hostCount;
      if (evaluations > limits.explanationEvaluations)
        return { host: name, move: null, why: "it was not analysed, because too many other hosts are busier" };
      return explainHost(cluster, table, { name, host, movable }, minGain, threshold);
    });
  return [...held, ...unevenHost(cluster, table).filter(({ host }) => !held.some((other) => other.host === host))];
}

/** Says why the fullest host keeps its VMs beside a much emptier one, although they lose nothing. */
function unevenHost({ hosts, spreadMemory }: BalanceCluster, table: PressureTable): readonly HeldMove[] {
  const open = hosts
    .flatMap(({ name, closed }, host) => (closed === null ? [{ name, ratio: table.memoryRatioOf(host) }] : []))
    .toSorted((one, other) => other.ratio - one.ratio);
  const [fullest, emptiest] = [open[0], open.at(-1)];
  if (fullest === undefined || emptiest === undefined || fullest.ratio - emptiest.ratio < minExplainedSpread) return [];
  const why = spreadMemory
    ? "no migration would even out the memory in use enough"
    : "its VMs have what they need. To spread memory evenly, set balance.spreadMemory";
  return [
    {
      host: fullest.name,
      move: null,
      why: `its memory is ${percent(fullest.ratio)} taken, and that of ${emptiest.name} ${percent(emptiest.ratio)}, but ${why}`,
    },
  ];
}

/** Counts the other hosts by what keeps the smallest VM away. */
function obstaclesText({ vms, hosts }: BalanceCluster, table: PressureTable, movable: readonly number[]): string {
  const [vm = 0] = movable.toSorted((one, other) => (vms[one]?.memoryMiB ?? 0) - (vms[other]?.memoryMiB ?? 0));
  const others = [...hosts.keys()].filter((host) => host !== table.hostOf(vm));
  const byObstacle = Map.groupBy(others, (host) => table.obstacle(vm, host) ?? "too busy");
  const counts = [...byObstacle].map(
    ([obstacle, { length }]) => `${countText(length, "host is", "hosts are")} ${obstacle}`,
  );
  const hasUnused =
    byObstacle.get("short of memory")?.some((host) => table.freeMiBOf(host) >= (vms[vm]?.memoryMiB ?? 0)) === true;
  const setting = hasUnused ? ". Their VMs do not use all of it; to allow more, raise balance.memoryOvercommit" : "";
  return counts.length === 0 ? "" : `: ${counts.join(", ")}${setting}`;
}

function explainHost(
  cluster: BalanceCluster,
  table: PressureTable,
  { name, host, movable }: { readonly name: HostName; readonly host: number; readonly movable: readonly number[] },
  minGain: number,
  threshold: BalanceThreshold,
): HeldMove {
  if (movable.length === 0) return { host: name, move: null, why: nothingMovable(cluster, name) };
  let best: { vm: number; target: number; score: number } | undefined;
  for (const vm of movable)
    for (let target = 0; target < table.hostCount; target += 1) {
      if (target === host) continue;
      const score = table.scoreAfter(vm, target, best?.score);
      if (score < (best?.score ?? Infinity)) best = { vm, target, score };
    }
  const [vm, target] = [cluster.vms[best?.vm ?? -1]?.vm, cluster.hosts[best?.target ?? -1]?.name];
  if (best === undefined || vm === undefined || target === undefined)
    return {
      host: name,
      move: null,
      why: `no other host can take any of the ${countText(movable.length, "VM")} that could leave it${obstaclesText(cluster, table, movable)}`,
    };
  const gain = table.score() - best.score;
  if (gain <= 0)
    return { host: name, move: null, why: "no migration helps: each would cost other hosts as much as it gains" };
  const move = { vm: vm.id, name: vm.name, target, gain };
  const what = `migrating ${vm.name} to ${target} would help`;
  if (threshold === 1) return { host: name, move, why: `${what}, but threshold 1 migrates VMs only for rules` };
  if (gain < minGain) return { host: name, move, why: `${what}, but too little for threshold ${threshold}` };
  return { host: name, move, why: `${what}, but the plan already has the maximum number of migrations` };
}

const isHeldBack = ({ vms }: BalanceCluster, vm: number): boolean => (vms[vm]?.resting ?? null) !== null;

function nothingMovable({ left, vms }: BalanceCluster, name: HostName): string {
  const resting = vms.flatMap(({ vm, resting: why }) => (why === null ? [] : [{ vm, why }]));
  const [first, ...others] = [...left, ...resting].filter(({ vm }) => vm.host === name);
  if (first === undefined) return "it runs no VM; its load comes from the host itself";
  const more = others.length === 0 ? "" : `, and ${others.length} more`;
  return `none of its VMs can be migrated now: ${first.vm.name}, because ${first.why}${more}`;
}

const percent = (ratio: number): string => `${Math.round(ratio * 100)} %`;

const fullScore = 100;
const scoreWithout = (points: number): number => Math.max(0, fullScore - points);
const terms = ["contention", "headroom"] as const satisfies readonly BalanceTerm[];
const minNamedBurst = 0.1;
const minExplainedLoss = 5;
const minExplainedSpread = 0.3;
