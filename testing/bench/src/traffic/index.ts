/**
 * Measures how exact sampled flows and predicted loads are, and how much traffic placement keeps off the core.
 * `--part NAME` runs one part. `bridge` and `lab` need root.
 */
import { readConfig } from "@trunkline/config";
import { rateText, ratioText, TrunklineError } from "@trunkline/model";
import { atLeast, atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { sum } from "../drs-optimum/small-cluster.ts";
import { tableOf } from "../table.ts";
import { onBridge } from "./bridge.ts";
import { inLab } from "./lab-run.ts";
import type { Compared } from "./lab-run.ts";
import { leastBetweenRacksBps } from "./optimum.ts";
import { balanced, scatteredEstate } from "./placement.ts";
import { planTimes } from "./scale.ts";

export const description = "accuracy of sampled flows and predicted link loads, and the traffic that placement saves";

const parts = { placement, scale, bridge, lab };

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { part } = options.args;
  const chosen = Object.entries(parts).filter(([name]) =>
    part === undefined ? !options.quick || name !== "lab" : name === part,
  );
  if (chosen.length === 0) throw new TrunklineError("usage.invalid", `--part takes ${Object.keys(parts).join(", ")}`);
  const results: (readonly [string, BenchResult])[] = [];
  for (const [name, measure] of chosen) results.push([name, await measure(options)]);
  return {
    figures: Object.fromEntries(results.map(([name, { figures }]) => [name, figures])),
    bars: results.flatMap(([, { bars }]) => bars),
    table: results.map(([, { table }]) => table).join("\n\n"),
  };
}

/** The seeds 1 to 3 were used for tuning. */
const firstSeed = 101;

async function placement({ quick }: BenchOptions): Promise<BenchResult> {
  const { threshold } = readConfig().balance;
  const rows = [];
  for (let seed = firstSeed; seed < firstSeed + (quick ? 2 : 10); seed += 1) {
    const estate = scatteredEstate(seed, 4);
    const [plain, ours] = [balanced(estate, false, threshold), balanced(estate, true, threshold)];
    rows.push({ seed, plain, ours, optimumBps: await leastBetweenRacksBps(estate) });
  }
  const savedBps = sum(rows, ({ plain, ours }) => plain.betweenRacksBps - ours.betweenRacksBps);
  const savedRatio = savedBps / sum(rows, ({ plain }) => plain.betweenRacksBps);
  const ofOptimumRatio = savedBps / sum(rows, ({ plain, optimumBps }) => plain.betweenRacksBps - optimumBps);
  return {
    figures: { rows, savedRatio, ofOptimumRatio },
    bars: [
      atLeast("less traffic between switches than without flows", 100 * savedRatio, "%", 70),
      atMost(
        "more unmet CPU demand",
        Math.max(...rows.map(({ plain, ours }) => ours.unmetThreads - plain.unmetThreads)),
        "threads",
        0,
      ),
      atMost(
        "migrations while the traffic is steady",
        sum(rows, ({ ours }) => ours.laterMigrations),
        "",
        0,
      ),
    ],
    table: tableOf([
      ["seed", "without flows", "with flows", "optimum", "saved", "migrations"],
      ...rows.map(({ seed, plain, ours, optimumBps }) => [
        String(seed),
        ...[plain.betweenRacksBps, ours.betweenRacksBps, Math.round(optimumBps)].map(rateText),
        ratioText(1 - ours.betweenRacksBps / plain.betweenRacksBps),
        String(ours.migrations),
      ]),
    ]),
  };
}

async function scale({ quick }: BenchOptions): Promise<BenchResult> {
  const hosts = quick ? 100 : 1_000;
  const times = planTimes(hosts, 5);
  const { plainS, withFlowsS, afterSamplesS } = times;
  return {
    figures: { hosts, ...times },
    bars: quick
      ? []
      : [atMost("plan of 1,000 hosts with 100,000 flows, by the time without flows", withFlowsS / plainS, "times", 2)],
    table: tableOf([
      ["hosts", "cpu s without flows", "with flows", "first after new samples"],
      [String(hosts), ...[plainS, withFlowsS, afterSamplesS].map((seconds) => seconds.toFixed(2))],
    ]),
  };
}

async function bridge(options: BenchOptions): Promise<BenchResult> {
  const figures = await onBridge(options);
  const { errors, speed, plainBps } = figures;
  return {
    figures: { ...figures },
    bars: [
      ...errors.map(({ rate, errorRatio }) =>
        atMost(`error of a flow of ${rate}`, 100 * Math.abs(errorRatio), "%", 15),
      ),
      atLeast("speed of a bridge while sampling", speed.median, "times", 0.97),
    ],
    table: `the bridge forwards ${rateText(plainBps)}; while sampling, ${speed.min.toFixed(2)} to ${speed.max.toFixed(2)} times as much`,
  };
}

async function lab(options: BenchOptions): Promise<BenchResult> {
  const figures = await inLab(options);
  const { flowBps, changeBps, batchMs } = figures;
  const errorOf = ({ ours, real }: Compared): number => 100 * Math.abs(ours / real - 1);
  return {
    figures: { ...figures },
    bars: [
      atMost("error of a routed flow between guests", errorOf(flowBps), "%", 15),
      atMost("error of the predicted change of a link's load", errorOf(changeBps), "%", 20),
      atMost("error of the predicted duration of a batch", errorOf(batchMs), "%", 20),
    ],
    table: tableOf([
      ["in the lab", "Trunkline", "real"],
      ["flow", rateText(flowBps.ours), rateText(flowBps.real)],
      ["change between the switches", rateText(changeBps.ours), rateText(changeBps.real)],
      ["batch", `${batchMs.ours} ms`, `${batchMs.real} ms`],
    ]),
  };
}
