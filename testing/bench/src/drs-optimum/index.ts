/**
 * Compares the plans of the balancer with the best possible placement, on clusters that are small enough for an exact
 * solution.
 */
import type { BalancePlan } from "@trunkline/model";
import { SeededRandom } from "@trunkline/simulator";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { indexOfHost, indexOfVm, snapshotOf } from "../cluster-snapshot.ts";
import { settledPlan } from "../settled-plan.ts";
import { tableOf } from "../table.ts";
import { optimumOf } from "./optimum.ts";
import { bestReachable } from "./reachable.ts";
import { smallCluster, tightnesses } from "./small-cluster.ts";
import type { SmallCluster, Tightness } from "./small-cluster.ts";

export const description = "balancing plans compared with the exact optimum of small clusters (HiGHS)";

interface Row {
  readonly name: string;
  readonly tightness: Tightness;
  readonly hosts: number;
  readonly vms: number;
  readonly before: number;
  readonly ours: number;
  readonly moves: number;
  /** Score after repeated planning, until no more moves are recommended. */
  readonly again: number;
  readonly optimum: number;
  /**
   * Score of the best placement that live migrations can reach. `null` if it was not calculated, because the plan is
   * close to the optimum or there are too many placements.
   */
  readonly reachable: number | null;
  readonly bound: number;
  readonly columns: number;
}

const clusters = { full: 80, quick: 16 } as const;

export async function run({ quick, log, signal, args }: BenchOptions): Promise<BenchResult> {
  const rows: Row[] = [];
  const random = new SeededRandom(Number(args["seed"] ?? 1));
  for (let number = 0; number < clusters[quick ? "quick" : "full"]; number += 1) {
    signal.throwIfAborted();
    const tightness = tightnesses[number % tightnesses.length] ?? "cpu";
    const row = await rowOf(smallCluster(`${tightness} ${number}`, tightness, random), tightness);
    log(`${row.name}: ${row.ours.toFixed(2)} of ${row.optimum.toFixed(2)}`);
    rows.push(row);
  }
  const sorted = (gapOf: (row: Row) => number): readonly number[] =>
    rows.map(gapOf).toSorted((one, other) => one - other);
  const [gaps, reachableGaps] = [sorted(gapOf), sorted(reachableGapOf)];
  return {
    figures: { rows },
    bars: [
      atMost("gap to the optimum, median", quantile(gaps, 0.5), "%", 1),
      atMost("gap to the optimum, worst", gaps.at(-1) ?? Number.NaN, "%", 5),
      atMost("gap to what live moves can reach, worst", reachableGaps.at(-1) ?? Number.NaN, "%", 5),
    ],
    table: [
      tableOf([
        header,
        ...tightnesses.map((each) =>
          summaryOf(
            each,
            rows.filter(({ tightness }) => tightness === each),
          ),
        ),
      ]),
      "",
      "the five farthest from it",
      tableOf([
        details,
        ...rows
          .toSorted((one, other) => gapOf(other) - gapOf(one))
          .slice(0, 5)
          .map(detailOf),
      ]),
    ].join("\n"),
  };
}

async function rowOf(cluster: SmallCluster, tightness: Tightness): Promise<Row> {
  const { score, columns } = await optimumOf(cluster);
  const plan = planned(cluster.hosts, cluster.vms);
  const isNear = score - plan.score.after <= (score * nearPercent) / 100;
  let [last, vms] = [plan, cluster.vms];
  while (last.moves.length > 0) {
    vms = moved(vms, last);
    last = planned(cluster.hosts, vms);
  }
  return {
    name: cluster.name,
    tightness,
    hosts: cluster.hosts.length,
    vms: vms.length,
    before: plan.score.before,
    ours: plan.score.after,
    moves: plan.moves.length,
    again: last.score.after,
    optimum: score,
    reachable: isNear ? null : (bestReachable(cluster, mostPlacements)?.score ?? null),
    bound: plan.score.bound,
    columns,
  };
}

const planned = (hosts: SmallCluster["hosts"], vms: SmallCluster["vms"]): BalancePlan =>
  settledPlan({ snapshot: snapshotOf(hosts, vms, takenMs), threshold: 5, arrivals: [], resting: new Map() }).plan;

const takenMs = Date.UTC(2026, 0, 1);

function moved(vms: SmallCluster["vms"], { moves }: BalancePlan): SmallCluster["vms"] {
  const targets = new Map(moves.map(({ vm, target }) => [indexOfVm(vm), indexOfHost(target)]));
  return vms.map((vm, index) => ({ ...vm, host: targets.get(index) ?? vm.host }));
}

const gapOf = ({ ours, optimum }: Row): number => (100 * (optimum - ours)) / optimum;

const reachableGapOf = (row: Row): number => gapOf({ ...row, optimum: row.reachable ?? row.optimum });

/** Within this distance from the optimum, the reachable score is not calculated. */
const nearPercent = 1;
const mostPlacements = 60_000;

const quantile = (sorted: readonly number[], part: number): number =>
  sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * part))] ?? Number.NaN;

const header = [
  "scarce",
  "clusters",
  "before",
  "ours",
  "optimum",
  "median gap %",
  "worst gap %",
  "planned again %",
  "bound above",
];

function summaryOf(tightness: Tightness, rows: readonly Row[]): readonly string[] {
  const mean = (value: (row: Row) => number): number =>
    rows.reduce((total, row) => total + value(row), 0) / rows.length;
  const gaps = rows.map(gapOf).toSorted((one, other) => one - other);
  const means = [mean(({ before }) => before), mean(({ ours }) => ours), mean(({ optimum }) => optimum)];
  const again = Math.max(...rows.map((row) => gapOf({ ...row, ours: row.again })));
  const figures = [
    quantile(gaps, 0.5),
    gaps.at(-1) ?? Number.NaN,
    again,
    mean(({ bound, optimum }) => bound - optimum),
  ];
  return [tightness, String(rows.length), ...[...means, ...figures].map((value) => value.toFixed(2))];
}

const details = [
  "cluster",
  "hosts",
  "VMs",
  "before",
  "moves",
  "ours",
  "optimum",
  "reachable",
  "gap %",
  "to reachable %",
];

const detailOf = (row: Row): readonly string[] => [
  row.name,
  ...[row.hosts, row.vms].map(String),
  row.before.toFixed(2),
  String(row.moves),
  row.ours.toFixed(2),
  row.optimum.toFixed(2),
  row.reachable === null ? "–" : row.reachable.toFixed(2),
  gapOf(row).toFixed(2),
  reachableGapOf(row).toFixed(2),
];
