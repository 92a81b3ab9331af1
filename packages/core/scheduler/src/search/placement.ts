/** The host of every VM in a table. */
import type { ScoreTable } from "./score-table.ts";

export type Placement = Int32Array;

export function placementOf(table: Pick<ScoreTable, "vmCount" | "hostOf">): Placement {
  const placement = new Int32Array(table.vmCount);
  for (let vm = 0; vm < placement.length; vm += 1) placement[vm] = table.hostOf(vm);
  return placement;
}
