/** Turns a better placement into a sequence of moves. Each is allowed after those before it. Pure. */
import type { Placement } from "./placement.ts";
import type { ScoreTable } from "./score-table.ts";
import { sequence } from "./sequence.ts";
import type { Sequence, Step } from "./sequence.ts";

/** @param table the placement before the first step. Contains the placement after the last step afterwards. */
export function inOrder(table: ScoreTable, wanted: Placement): Sequence {
  const scoreBefore = table.score();
  const { steps, stuck } = sequence(table, wanted);
  const kept = steps.slice(0, stuck.length === 0 ? steps.length : bestEnd(steps, scoreBefore));
  for (const { vm, source } of steps.slice(kept.length).toReversed()) table.place(vm, source);
  return { steps: kept, stuck };
}

/** An incomplete plan may do harm, so it ends at its lowest score, and never with a VM on a temporary host. */
function bestEnd(steps: readonly Step[], scoreBefore: number): number {
  const passing = new Set<number>();
  let end = 0;
  let least = scoreBefore;
  for (const [index, { vm, isTemporary, score }] of steps.entries()) {
    if (isTemporary) passing.add(vm);
    else passing.delete(vm);
    if (passing.size === 0 && score < least) [end, least] = [index + 1, score];
  }
  return end;
}
