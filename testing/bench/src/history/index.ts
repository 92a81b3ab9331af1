/**
 * Measures what metrics and stored migrations cost with 50 simulated hosts and 1,500 VMs (or `--hosts N`). Two
 * controllers, one with 10,000 stored migrations (or `--moves N`), idle in turns in one process.
 */
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { numberOf } from "../number-of.ts";
import { alternate, ratios, spreadOf } from "../paired.ts";
import type { Pair } from "../paired.ts";
import { tableOf } from "../table.ts";
import { vmsPerHost } from "../views/cluster.ts";
import { copiesOf, oneMigration, startController } from "./controller.ts";
import { scrapeTimes } from "./scrape-time.ts";

export const description = "50 simulated hosts: the time of a scrape, and the idle cost of 10,000 stored migrations";

/** Includes the regular readings of every five minutes. */
const turnMs = 300_000;

export async function run({ quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  const hosts = numberOf(args, "hosts") ?? (quick ? 5 : 50);
  const moves = numberOf(args, "moves") ?? (quick ? 1_000 : 10_000);
  const turns = numberOf(args, "pairs") ?? (quick ? 3 : 9);
  const first = async () => {
    await using controller = await startController(hosts, signal);
    return { move: await oneMigration(controller), ...(await scrapeTimes(controller, turns, signal)) };
  };
  log("scrapes");
  const { move, pairs: scrapes, series } = await first();
  log(`idle with none and with ${moves} migrations`);
  await using empty = await startController(hosts, signal);
  await using full = await startController(hosts, signal, copiesOf(move, moves, hosts * vmsPerHost));
  const idle = await alternate(
    turns,
    async () => await empty.pass(turnMs),
    async () => await full.pass(turnMs),
  );
  const ratioOf = (pairs: readonly Pair<number>[]) => ratios(pairs, (ms) => ms);
  const rowOf = (title: string, pairs: readonly Pair<number>[]): readonly string[] => {
    const { min, median, max } = ratioOf(pairs);
    const medians = (["a", "b"] as const).map((side) => spreadOf(pairs.map((pair) => pair[side])).median.toFixed(0));
    return [title, ...medians, `${median.toFixed(2)} (${min.toFixed(2)} to ${max.toFixed(2)})`];
  };
  const recordBytes = JSON.stringify([move.request, move.report]).length;
  return {
    figures: { hosts, moves, series, recordBytes, scrapes, idle },
    bars: [
      atMost("time of a scrape, against vm list --json", ratioOf(scrapes).median, "times", 1),
      atMost(`idle processor time with ${moves} migrations, against none`, ratioOf(idle).median, "times", 1.1),
    ],
    table: tableOf([
      ["", "A, ms", "B, ms", "B / A"],
      rowOf(`A: vm list --json, B: a scrape of ${series} series`, scrapes),
      rowOf(`CPU in 5 idle minutes, with the simulator. A: no migration, B: ${moves} of ${recordBytes} bytes`, idle),
    ]),
  };
}
