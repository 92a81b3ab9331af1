/** Checks again whether a planned move of load balancing helps, because loads, rules and quarantines change. Pure. */
import type { BalanceThreshold } from "@trunkline/model";
import type { Arrival } from "../evacuation/arrival.ts";
import { withQuarantineRules } from "../rules/quarantine.ts";
import { clusterOf } from "./cluster.ts";
import type { ClusterInput } from "./cluster.ts";
import { PressureTable, noConstraints } from "./pressure-table.ts";
import { minGainByThreshold } from "./rounds.ts";

type Planned = Pick<Arrival, "vm" | "target">;

/** Share of the threshold's gain that must be left. The load varies, also because of the earlier migrations. */
const leftShare = 0.25;

/** @param later the other moves of the plan that have not begun. A move may help only together with them. */
export function isStillUseful(
  input: ClusterInput,
  threshold: BalanceThreshold,
  move: Planned,
  later: readonly Planned[],
): boolean {
  const { snapshot, arrivals } = input;
  const source = snapshot.vms.find(({ id, power }) => id === move.vm && power === "running")?.host;
  // Running migrations count as done. A VM without a reading counts as busy only on the source, so it ends no move.
  const vms = snapshot.vms
    .filter(({ id, power }) => power === "running" || !arrivals.some(({ vm }) => vm === id))
    .map((vm) => (vm.cpuUsedRatio === null && vm.host !== source ? { ...vm, cpuUsedRatio: 0 } : vm));
  const cluster = clusterOf({ ...input, arrivals: [], snapshot: withQuarantineRules({ ...snapshot, vms }) });
  const indexOf = ({ vm }: Planned): number => cluster.vmIndexes.get(vm) ?? Infinity;
  const scoreAfter = (moves: readonly Planned[]): number => {
    const table = new PressureTable(cluster, noConstraints);
    for (const one of [...arrivals, ...moves]) {
      const target = cluster.hostIndexes.get(one.target);
      if (indexOf(one) < table.vmCount && target !== undefined) table.place(indexOf(one), target);
    }
    return table.score();
  };
  const makesRoom = later.some(({ target }) => target === source);
  const alone = scoreAfter([]) - scoreAfter([move]);
  const together = scoreAfter(makesRoom ? [] : later) - scoreAfter([move, ...later]);
  return Math.max(alone, together) >= leftShare * Math.min(minGainByThreshold[threshold], minGainByThreshold[3]);
}
