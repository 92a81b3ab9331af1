/** Creates a plan after answering all of the balancer's questions, like in the controller. All checks pass. */
import { KnownVerdicts, balanceSearch } from "@trunkline/scheduler";
import type { BalanceInput } from "@trunkline/scheduler";
import type { BalancePlan } from "@trunkline/model";

export interface SettledPlan {
  readonly plan: BalancePlan;
  readonly rounds: number;
}

export function settledPlan(input: Omit<BalanceInput, "verdicts">): SettledPlan {
  const { search, rounds } = settledSearch(input);
  return { plan: search.plan(), rounds };
}

/**
 * Returns only the moves of the settled plan. If the search proposes none, the plan is not built, because its
 * explanations take time.
 */
export function settledMoves(input: Omit<BalanceInput, "verdicts">): BalancePlan["moves"] {
  const { search, rounds } = settledSearch(input);
  return rounds === 1 ? [] : search.plan().moves;
}

function settledSearch(input: Omit<BalanceInput, "verdicts">) {
  const verdicts = new KnownVerdicts();
  let rounds = 1;
  let search = balanceSearch({ ...input, verdicts });
  for (; search.questions.length > 0; search = search.again(), rounds += 1)
    for (const { vm, target } of search.questions) verdicts.add(vm.id, target, passing(vm.memoryMiB));
  return { search, rounds };
}

const passing = (memoryMiB: number) => ({
  checks: [],
  predicted: {
    totalMs: moveSeconds(memoryMiB) * 1_000,
    downtimeMs: 100,
    bytes: memoryMiB * sentRatio * 1_048_576,
    rounds: 3,
    converges: true,
    basis: "made up",
  },
});

export const moveSeconds = (memoryMiB: number): number => (memoryMiB * sentRatio) / mibPerSecond;

export const sentRatio = 1.3;
/** Two migrations share a network of 10 Gbit/s. */
const mibPerSecond = 590;
