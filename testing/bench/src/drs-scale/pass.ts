/**
 * Plans a cluster in a separate process, to measure CPU time and memory. Started by `index.ts`. The first run includes
 * compilation by V8, which still goes on in the second one. The median of the later runs represents a controller that has
 * been running for a while.
 */
import { SeededRandom } from "@trunkline/simulator";
import { serveOneTask } from "../child-task.ts";
import { quantile } from "../paired.ts";
import { settledPlan } from "../settled-plan.ts";
import { syntheticSnapshot } from "./synthetic-snapshot.ts";
import type { Size } from "./synthetic-snapshot.ts";

export interface Order extends Size {
  /** Default: no limit. */
  readonly maxMoves?: number;
}

export interface PassResult {
  readonly cpuS: number;
  readonly wallS: number;
  readonly firstCpuS: number;
  readonly memoryMiB: number;
  readonly moves: number;
  readonly rounds: number;
  readonly mended: number;
  readonly brokenAfter: number;
  readonly scoreBefore: number;
  readonly scoreAfter: number;
  readonly bound: number;
}

serveOneTask(pass);

function pass({ maxMoves, ...size }: Order): PassResult {
  const snapshot = syntheticSnapshot(size, new SeededRandom(seed));
  const timed = () => {
    const [began, before] = [performance.now(), process.cpuUsage()];
    const settled = settledPlan({
      snapshot,
      threshold: 3,
      maxMoves,
      arrivals: [],
      resting: new Map(),
    });
    const { user, system } = process.cpuUsage(before);
    return { ...settled, cpuS: (user + system) / 1_000_000, wallS: (performance.now() - began) / 1_000 };
  };
  const { plan, rounds, cpuS: firstCpuS } = timed();
  const later = Array.from({ length: laterRuns }, () => {
    const { cpuS, wallS } = timed();
    return { cpuS, wallS };
  });
  const medianOf = (figure: "cpuS" | "wallS"): number =>
    quantile(
      later.map((run) => run[figure]),
      0.5,
    );
  const breaches = (when: "before" | "after"): number =>
    plan.rules.reduce((sum, rule) => sum + (rule.level === "must" ? rule.breaches[when] : 0), 0);
  return {
    cpuS: medianOf("cpuS"),
    wallS: medianOf("wallS"),
    firstCpuS,
    memoryMiB: process.resourceUsage().maxRSS / 1_024,
    moves: plan.moves.length,
    rounds,
    mended: breaches("before") - breaches("after"),
    brokenAfter: breaches("after"),
    scoreBefore: plan.score.before,
    scoreAfter: plan.score.after,
    bound: plan.score.bound,
  };
}

const seed = 1;
const laterRuns = 3;
