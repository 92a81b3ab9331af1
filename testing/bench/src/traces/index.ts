import { setImmediate } from "node:timers/promises";
import { TrunklineError } from "@trunkline/model";
import { atMost } from "../bench-result.ts";
import type { Bar, BenchOptions, BenchResult } from "../bench-result.ts";
import { tableOf } from "../table.ts";
import { drawCluster } from "./clusters.ts";
import { replay } from "./replay.ts";
import type { PolicyName, Replayed } from "./replay.ts";
import { readTrace } from "./trace.ts";

export const description =
  "load balancing and standby on a week of the Bitbrains trace (--data FOLDER, --half, --seeds)";

const credit = "Data: Bitbrains IT Services Inc., trace GWA-T-12 of the Grid Workloads Archive.";

export async function run({ quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  const { data, half = "published", seeds = quick ? "1" : "3" } = args;
  if (data === undefined || (half !== "published" && half !== "tuning") || !/^[1-9]$/.test(seeds))
    throw new TrunklineError("usage.invalid", "the benchmark needs a trace, and valid options", {
      hint: "npm run bench traces -- --data FOLDER [--half published|tuning] [--seeds 1..9]",
    });
  const trace = readTrace(data);
  const days = quick ? 1 : 7;
  const rows: (Medians & { readonly hosts: number; readonly policy: PolicyName })[] = [];
  const bars: Bar[] = [];
  for (const hosts of quick ? [8] : [8, 20]) {
    const play = async (policy: PolicyName): Promise<Medians> => {
      const runs: Replayed[] = [];
      for (let seed = 1; seed <= Number(seeds); seed += 1) {
        await setImmediate(undefined, { signal });
        log(`${hosts} hosts, ${policy}, seed ${seed}`);
        runs.push(replay(policy, drawCluster(trace, half, hosts, seed), hosts, days));
      }
      const medians = mediansOf(runs);
      rows.push({ hosts, policy, ...medians });
      return medians;
    };
    await play("none");
    const [greedy, balancing, standby] = [await play("greedy"), await play("balancing"), await play("standby")];
    bars.push(
      atMost(`${hosts} hosts, balancing: unmet demand`, balancing.unmetPercent, "%", 0.001),
      atMost(
        `${hosts} hosts, balancing: migrations against greedy`,
        balancing.movesPerDay / Math.max(1, greedy.movesPerDay),
        "",
        0.1,
      ),
      atMost(`${hosts} hosts, standby: energy against the optimum`, standby.energyRatio, "", 1.12),
      atMost(`${hosts} hosts, standby: unmet demand`, standby.unmetPercent, "%", 0.01),
      atMost(`${hosts} hosts, standby: wake-ups per host`, standby.wakesPerHost, "", 3),
    );
  }
  const table = tableOf([
    ["", "unmet, %", "migrations a day", "kWh", "against the optimum", "wake-ups per host", "of one host"],
    ...rows.map((row) => [
      `${row.hosts} hosts, ${row.policy}`,
      row.unmetPercent.toFixed(4),
      row.movesPerDay.toFixed(1),
      row.kwh.toFixed(0),
      row.energyRatio.toFixed(3),
      row.wakesPerHost.toFixed(1),
      String(row.mostWakes),
    ]),
  ]);
  return { figures: { half, days, rows, credit }, bars, table: `${table}\n${credit}` };
}

type Medians = ReturnType<typeof mediansOf>;

function mediansOf(runs: readonly Replayed[]) {
  const median = (valueOf: (one: Replayed) => number): number =>
    runs.map(valueOf).toSorted((one, other) => one - other)[runs.length >> 1] ?? Number.NaN;
  return {
    unmetPercent: median(({ unmetPercent }) => unmetPercent),
    movesPerDay: median(({ movesPerDay }) => movesPerDay),
    kwh: median(({ kwh }) => kwh),
    energyRatio: median(({ kwh, leastKwh }) => kwh / leastKwh),
    wakesPerHost: median(({ wakes }) => wakes.reduce((sum, count) => sum + count, 0) / wakes.length),
    mostWakes: median(({ wakes }) => Math.max(...wakes)),
  };
}
