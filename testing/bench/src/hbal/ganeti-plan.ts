/** Plans with Ganeti's score and constraints, and Trunkline's search. */
import { improveByGain, inOrder } from "@trunkline/scheduler";
import type { Step } from "@trunkline/scheduler";
import type { GanetiCluster } from "./cluster-file.ts";
import { GanetiTable } from "./ganeti-table.ts";

export interface GanetiPlan {
  readonly steps: readonly Step[];
  readonly stuck: readonly number[];
  readonly scoreBefore: number;
  readonly scoreAfter: number;
}

export function planFor(cluster: GanetiCluster, minGain: number, maxMoves = Infinity): GanetiPlan {
  const table = new GanetiTable(cluster);
  const scoreBefore = table.score();
  const [wanted] = improveByGain(new GanetiTable(cluster), { minGains: [minGain], surely: 0, maxMoves });
  const ordered = wanted === undefined ? { steps: [], stuck: [] } : inOrder(table, wanted);
  return { ...ordered, scoreBefore, scoreAfter: table.score() };
}
