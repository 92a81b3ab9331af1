/** Plans the balance from a snapshot without querying hosts. Hosts may still reject moves for other reasons. */
import { KnownVerdicts, balanceSearch } from "@trunkline/scheduler";
import type { BalanceInput } from "@trunkline/scheduler";
import type { BalancePlan, BalanceThreshold, Snapshot } from "@trunkline/model";
import { verdictWithout } from "./evacuation-of-snapshot.ts";

export function balanceOfSnapshot(
  snapshot: Snapshot,
  threshold: BalanceThreshold,
  maxMoves: number | undefined,
): BalancePlan {
  const verdicts = new KnownVerdicts();
  const input: BalanceInput = {
    snapshot,
    threshold,
    maxMoves,
    arrivals: [],
    resting: new Map(),
    verdicts,
  };
  // Answer the questions of the search and repeat it, until the search needs no more checks.
  let search = balanceSearch(input);
  for (; search.questions.length > 0; search = search.again())
    for (const { vm, target } of search.questions) verdicts.add(vm.id, target, verdictWithout(snapshot, vm, target));
  return search.plan();
}
