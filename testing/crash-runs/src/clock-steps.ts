/** Steps the time of day of the controllers in both directions, as NTP or an administrator does. */
import type { SeededRandom, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { RunLog } from "./run-log.ts";

const limits = {
  /** Share of the runs that have steps. */
  steppedRuns: 0.5,
  /** Longest time between two steps. Most waits of a failover then contain one. */
  pauseMs: 120_000,
  /** Steps have between one second and this length, evenly spread over the orders of magnitude. */
  longestStepMs: 86_400_000,
} as const;

export interface SteppedStage {
  readonly clock: VirtualClock;
  readonly cluster: SimulatedCluster;
  readonly run: RunLog;
  /** A sequence of its own, so that the rest of the run stays the same. */
  readonly random: SeededRandom;
}

export async function stepClockUntil(endsMs: number, { clock, cluster, run, random }: SteppedStage): Promise<void> {
  if (random.next() >= limits.steppedRuns) return;
  for (;;) {
    await clock.sleep(random.next() * limits.pauseMs, new AbortController().signal);
    if (clock.nowMs() >= endsMs) return;
    const lengthMs = Math.round(1_000 * (limits.longestStepMs / 1_000) ** random.next());
    const isBack = random.next() < 0.5;
    run.event(isBack ? "clock back" : "clock forward", `${lengthMs} ms`);
    cluster.stepClock(isBack ? -lengthMs : lengthMs);
  }
}
