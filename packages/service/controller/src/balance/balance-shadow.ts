/** Logs how a second threshold would change the balance, without moving VMs. */
import { planDifference } from "@trunkline/scheduler";
import type { BalanceThreshold, Recommendation } from "@trunkline/model";
import type { ServiceLog } from "@trunkline/ports";

export class BalanceShadow {
  readonly threshold: BalanceThreshold;
  readonly #log: ServiceLog;
  #lastLogged = "";

  constructor(threshold: BalanceThreshold, log: ServiceLog) {
    this.threshold = threshold;
    this.#log = log;
  }

  /** @param made actual migrations; empty with manual balancing. */
  compare(made: readonly Recommendation[], wouldMake: readonly Recommendation[]): void {
    const { missing, added } = planDifference(made, wouldMake);
    const lines = [
      ...added.map(
        ({ name, source, target, reason }) => `would also migrate ${name} from ${source} to ${target}: ${reason}`,
      ),
      ...missing.map(({ name, source, target }) => `would not migrate ${name} from ${source} to ${target}`),
    ];
    // Reasons are not compared, because their values change constantly.
    const moves = [...added, ...missing].map(({ vm, target }) => `${vm} ${target}`);
    const text = moves.toSorted().join("\n");
    if (text === this.#lastLogged) return;
    this.#lastLogged = text;
    for (const line of lines.length === 0 ? ["would start the same migrations"] : lines)
      this.#log.info(`threshold ${this.threshold} (comparison only) ${line}`);
  }
}
