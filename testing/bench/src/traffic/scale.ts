/** Processor time of one plan of the automation, for the cluster of `drs-scale` with and without 100 flows per host. */
import { readConfig } from "@trunkline/config";
import type { Snapshot } from "@trunkline/model";
import { withFabric } from "@trunkline/scheduler";
import { SeededRandom } from "@trunkline/simulator";
import { syntheticSnapshot } from "../drs-scale/synthetic-snapshot.ts";
import { quantile } from "../paired.ts";
import { settledPlan } from "../settled-plan.ts";
import { applicationTalks, sampledFabric, withBackground } from "./applications.ts";

export interface PlanTimes {
  readonly plainS: number;
  readonly withFlowsS: number;
  /** The first plan after new samples, which also builds the flows and finds their routes. */
  readonly afterSamplesS: number;
}

export function planTimes(hosts: number, runs: number): PlanTimes {
  const random = new SeededRandom(1);
  const vms = 20 * hosts;
  const plain = syntheticSnapshot({ hosts, vms, rules: Math.round(0.3 * hosts) }, random);
  const fabric = sampledFabric(plain, withBackground(applicationTalks(vms, random), vms, 100 * hosts, random), 20);
  const { threshold, maxMoves } = readConfig().balance;
  const timed = (snapshotOf: () => Snapshot): number => {
    const before = process.cpuUsage();
    settledPlan({ snapshot: snapshotOf(), threshold, maxMoves, arrivals: [], resting: new Map() });
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1e6;
  };
  // The first run includes the compilation by V8.
  const [, ...all] = Array.from({ length: runs + 1 }, (): PlanTimes => {
    const sampled = { ...fabric };
    const afterSamplesS = timed(() => withFabric(plain, sampled));
    return { afterSamplesS, withFlowsS: timed(() => withFabric(plain, sampled)), plainS: timed(() => ({ ...plain })) };
  });
  const median = (figure: keyof PlanTimes): number =>
    quantile(
      all.map((one) => one[figure]),
      0.5,
    );
  return { plainS: median("plainS"), withFlowsS: median("withFlowsS"), afterSamplesS: median("afterSamplesS") };
}
