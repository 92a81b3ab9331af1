import { TrunklineError, commandLine } from "@trunkline/model";
import { comparePolicies, comparisonText, policyText, readScenario } from "@trunkline/scenarios";
import type { ComparisonSpec, Variation } from "@trunkline/scenarios";
import type { GlobalOptions } from "../../context.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";

/**
 * @param policies one policy is compared with the scenario's configuration, two policies with each other.
 * @param withinMs time after which no further seed starts.
 */
export async function compare(
  folder: string,
  policies: readonly string[],
  { withinMs, ...runs }: Omit<ComparisonSpec, "policies"> & { readonly withinMs: number },
  options: GlobalOptions,
): Promise<void> {
  const [first = "", second, ...rest] = policies;
  if (rest.length > 0)
    throw new TrunklineError(
      "usage.invalid",
      `a comparison needs two policies, but the command has ${policies.length}`,
      {
        hint: "Use --compare once or twice.",
      },
    );
  const pair = second === undefined ? { a: "", b: first } : { a: first, b: second };
  const comparison = await comparePolicies(
    readScenario(folder),
    { policies: pair, ...runs },
    {
      onRun: progress(),
      isOver: () => performance.now() > withinMs,
    },
  );
  const violations = comparison.violations.map((violation) => ({
    ...violation,
    replay: replayOf(folder, pair[violation.policy], { ...runs, seed: violation.seed }),
  }));
  if (options.json === true) printJson({ ...comparison, violations });
  else {
    note(comparison.about);
    printText(comparisonText(comparison).split("\n"));
    if (comparison.seeds < runs.seeds)
      note(`the time limit was reached after ${comparison.seeds} of ${runs.seeds} seeds`);
    for (const { seed, policy, message, replay } of violations) {
      note(`seed ${seed}, ${policy.toUpperCase()} (${policyText(pair[policy])}): ${message}`);
      note(`  replay: ${replay}`);
    }
  }
  process.exitCode = violations.length === 0 ? exitCode.success : exitCode.failed;
}

const replayOf = (folder: string, policy: string, { seed, faults }: Variation): string =>
  commandLine`trunkline simulate ${folder} ${{ "--policy": policy || undefined }} --seed ${seed} --faults ${faults}`;

function progress(): (done: number, ofAll: number) => void {
  let reportedAt = performance.now();
  return (done, ofAll) => {
    if (performance.now() - reportedAt < progressMs || done === ofAll) return;
    reportedAt = performance.now();
    note(`${done} of ${ofAll} runs`);
  };
}

const progressMs = 3_000;
