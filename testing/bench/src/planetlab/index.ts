/** Plays a day of the PlanetLab traces under CloudSim's rules, with its best policies and with Trunkline's planners. */
import { setImmediate as turn } from "node:timers/promises";
import { TrunklineError } from "@trunkline/model";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { tableOf } from "../table.ts";
import { cloudSimThresholds, decideLikeCloudSim } from "./cloudsim-policy.ts";
import { DataCenter, ruleSets } from "./data-center.ts";
import type { Metrics } from "./data-center.ts";
import { ourPolicy } from "./our-policy.ts";
import { readTraces, stepsPerDay } from "./traces.ts";

export const description =
  "a day of PlanetLab VMs (--data): energy, shortage and migrations, compared with CloudSim's policies";

interface Row extends Metrics {
  readonly policy: string;
}

export async function run({ quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  const rules = ruleSets.find((name) => name === (args["rules"] ?? "stock"));
  if (rules === undefined) throw new TrunklineError("usage.invalid", `--rules must be ${ruleSets.join(" or ")}`);
  const traces = await readTraces(args["data"], signal);
  const steps = quick ? quickSteps : stepsPerDay;
  const play = async (policy: string, policyFor: (center: DataCenter) => () => void): Promise<Row> => {
    log(`playing ${policy}`);
    const center = new DataCenter(traces, rules);
    const decide = policyFor(center);
    for (let step = 0; step < steps; step += 1) {
      center.beginStep();
      decide();
      center.endStep();
      await turn(undefined, { signal });
    }
    return { policy, ...center.metrics() };
  };
  const peers: Row[] = [];
  for (const [name, threshold] of Object.entries(cloudSimThresholds))
    peers.push(await play(name, (center) => () => decideLikeCloudSim(center, threshold)));
  const ours = await play("Trunkline", ourPolicy);
  const best = peers.reduce((one, other) => (other.esv < one.esv ? other : one));
  const heads = ["policy", "kWh", "active hosts", "migrations", "SLATAH %", "PDM %", "ESV"];
  return {
    figures: { rules, vms: traces.length, steps, rows: [...peers, ours] },
    bars: [
      atMost(`ESV, ours/${best.policy}`, ours.esv / best.esv, "", 0.5),
      atMost(`migrations, ours/${best.policy}`, ours.migrations / best.migrations, "", 0.1),
    ],
    table: [`${traces.length} VMs, rules: ${rules}`, "", tableOf([heads, ...[...peers, ours].map(cellsOf)])].join("\n"),
  };
}

const cellsOf = (row: Row): readonly string[] => [
  row.policy,
  row.kwh.toFixed(1),
  row.activeHosts.toFixed(1),
  String(row.migrations),
  (100 * row.shortRatio).toFixed(2),
  (100 * row.degradedRatio).toFixed(4),
  row.esv.toPrecision(3),
];

const quickSteps = 24;
