/**
 * Simulates one week with daily and weekly load, with and without sudden spikes, in a cluster that puts unused hosts to
 * sleep. Compares energy and unmet demand with a cluster that is always on, and energy with the theoretical minimum.
 */
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { runInChild } from "../child-task.ts";
import { numberOf } from "../number-of.ts";
import { tableOf } from "../table.ts";
import { decideThousand } from "./thousand.ts";
import type { Order, WeekResult } from "./week.ts";

export const description =
  "a simulated week with sleeping hosts: energy and unmet demand, compared with always on and the theoretical minimum";

const program = new URL("./week.ts", import.meta.url);

interface Week {
  readonly name: string;
  readonly ours: WeekResult;
  readonly alwaysOn: WeekResult;
}

export async function run({ quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  const size = {
    hosts: numberOf(args, "hosts") ?? (quick ? 8 : 16),
    days: numberOf(args, "days") ?? (quick ? 1 : 7),
    seed: numberOf(args, "seed") ?? 1,
  };
  const simulate = async (order: Omit<Order, keyof typeof size>): Promise<WeekResult> => {
    const week = await runInChild<WeekResult>(program, { ...size, ...order }, "the week", signal);
    log(
      `${order.hasSpikes ? "with spikes" : "steady"}, ${order.sleeps ? "asleep" : "always on"}: ${week.kwh.toFixed(1)} kWh`,
    );
    return week;
  };
  const weeks = await Promise.all(
    [false, true].map(async (hasSpikes): Promise<Week> => {
      const ours = await simulate({ hasSpikes, sleeps: true });
      return {
        name: hasSpikes ? "with spikes" : "steady",
        ours,
        alwaysOn: await simulate({ hasSpikes, sleeps: false }),
      };
    }),
  );
  const thousand = decideThousand();
  return {
    figures: { ...size, weeks, thousand },
    bars: [
      atMost("1,000 hosts decided: processor time, at worst", thousand.mostS, "s", 2),
      ...weeks.flatMap(({ name, ours, alwaysOn }) => [
        atMost(`${name}: energy, ours/hindsight`, ours.kwh / ours.leastKwh, "", 1.05),
        atMost(
          `${name}: unmet demand beyond always on`,
          ours.unmetPercent - alwaysOn.unmetPercent,
          "% of demand",
          0.01,
        ),
      ]),
    ],
    table: [
      `${size.hosts} hosts, ${size.days} day(s)`,
      "",
      tableOf([heads, ...weeks.map(cellsOf)]),
      "",
      `1,000 hosts, 20,000 VMs, 300 rules: ${thousand.asleepHosts} put to sleep, decided in ${thousand.leastS.toFixed(2)} to ${thousand.mostS.toFixed(2)} s of processor time`,
    ].join("\n"),
  };
}

const heads = [
  "week",
  "kWh",
  "always on",
  "hindsight",
  "no reserve",
  "ours/hindsight",
  "unmet %",
  "always on %",
  "awake",
  "wakes/host",
  "most",
  "moves/day",
  "ms/plan",
];

const cellsOf = ({ name, ours, alwaysOn }: Week): readonly string[] => [
  name,
  ours.kwh.toFixed(1),
  alwaysOn.kwh.toFixed(1),
  ours.leastKwh.toFixed(1),
  ours.leastWithoutReserveKwh.toFixed(1),
  (ours.kwh / ours.leastKwh).toFixed(3),
  ours.unmetPercent.toFixed(4),
  alwaysOn.unmetPercent.toFixed(4),
  ours.awakeHosts.toFixed(1),
  ours.wakesPerHost.toFixed(1),
  String(ours.mostWakes),
  ours.movesPerDay.toFixed(0),
  ours.planMs.toFixed(1),
];
