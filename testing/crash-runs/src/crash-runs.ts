import { agreementRun } from "./agreement-run.ts";
import { answersRun } from "./answers-run.ts";
import { crashRun } from "./crash-run.ts";
import { cutOffRun } from "./cut-off-run.ts";
import { diskRun } from "./disk-run.ts";
import type { CrashRun } from "./run-log.ts";
import { failoverRun } from "./failover-run.ts";
import { outsiderRun } from "./outsider-run.ts";
import { powerRun } from "./power-run.ts";
import type { Hit } from "./kill-points.ts";
import { drawCopyScenario } from "./copy-scenario.ts";
import { recoveryRun } from "./recovery-run.ts";
import { taskRun } from "./task-run.ts";
import { updateRun } from "./update-run.ts";
import { managerRun } from "./manager-run.ts";
import { lifeRun } from "./life-run.ts";

const scenarios: Readonly<Record<string, (seed: number) => Promise<CrashRun>>> = {
  "crash-anywhere": crashRun,
  "sleep-anywhere": powerRun,
  "fail-anywhere": failoverRun,
  "recover-anywhere": recoveryRun,
  "outsider-anywhere": outsiderRun,
  "slow-anywhere": async (seed) =>
    seed % 2 === 0 ? await outsiderRun(seed, true) : await failoverRun(seed, { hasLargeVms: true }),
  "live-anywhere": lifeRun,
  "cut-anywhere": cutOffRun,
  "agree-anywhere": agreementRun,
  "disk-anywhere": async (seed) => await diskRun(seed),
  "copy-anywhere": async (seed) => await diskRun(seed, drawCopyScenario(seed)),
  "update-anywhere": async (seed) => await updateRun(seed),
  "manager-anywhere": async (seed) => await managerRun(seed),
  "task-anywhere": async (seed) => await taskRun(seed),
  "ask-anywhere": async (seed) => await answersRun(seed),
};

export const scenarioNames: readonly string[] = Object.keys(scenarios);

export interface CrashRuns {
  /** Contains the run only if a single seed was requested. */
  readonly runs: readonly CrashRun[];
  readonly seeds: number;
  readonly violations: readonly { readonly seed: number; readonly law: string; readonly message: string }[];
  readonly metrics: {
    readonly lives: number;
    readonly moves: number;
    readonly outcomes: Readonly<Record<string, number>>;
    readonly hits: Readonly<Record<Hit, number>>;
  };
}

export async function crashRuns(
  first: number,
  count: number,
  scenario = "crash-anywhere",
  isOver: () => boolean = () => false,
): Promise<CrashRuns> {
  const runOf = scenarios[scenario] ?? crashRun;
  const runs: CrashRun[] = [];
  const violations: { seed: number; law: string; message: string }[] = [];
  const outcomes: Record<string, number> = {};
  const hits: Record<Hit, number> = {};
  let [lives, moves, seeds] = [0, 0, 0];
  for (let seed = first; seed < first + count && (seeds === 0 || !isOver()); seed += 1) {
    seeds += 1;
    const run = await runOf(seed);
    if (count === 1) runs.push(run);
    lives += run.lives;
    moves += run.moves;
    for (const hit of run.hits) hits[hit] = (hits[hit] ?? 0) + 1;
    for (const [outcome, times] of Object.entries(run.outcomes)) outcomes[outcome] = (outcomes[outcome] ?? 0) + times;
    violations.push(...run.violations.map((violation) => ({ seed, ...violation })));
  }
  return { runs, seeds, violations, metrics: { lives, moves, outcomes, hits } };
}
