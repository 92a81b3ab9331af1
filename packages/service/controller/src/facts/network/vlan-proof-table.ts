/** Watches a Linux bridge's MAC table on hosts that do not permit captures. */
import { known, unknown, whyUnknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { Clock, LearnedAddress, NetworkReader } from "@trunkline/ports";
import { factLimits } from "../limits.ts";

/** @returns the first matching address seen since the call; undefined after the timeout. */
export async function awaitLearned(
  reader: NetworkReader,
  { bridge, seconds, fits }: { bridge: string; seconds: number; fits: (entry: LearnedAddress) => boolean },
  clock: Clock,
  signal: AbortSignal,
): Promise<Known<LearnedAddress | undefined>> {
  const startedMs = clock.nowMs();
  for (;;) {
    try {
      const learned = await reader.macTable(bridge, signal);
      if (!learned.known) return learned;
      const passedS = (clock.nowMs() - startedMs) / 1000;
      // Ages are rounded down to whole seconds.
      const found = learned.value.find((entry) => entry.ageS + 1 <= passedS && fits(entry));
      if (found !== undefined || passedS >= seconds) return known(found);
      await clock.sleep(factLimits.vlanCallMs, signal);
    } catch (error) {
      return unknown(whyUnknown(error));
    }
  }
}
