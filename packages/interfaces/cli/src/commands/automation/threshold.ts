import { TrunklineError } from "@trunkline/model";
import type { BalanceThreshold } from "@trunkline/model";

export function thresholdOf(text: string): BalanceThreshold {
  const level = ([1, 2, 3, 4, 5] as const).find((known) => String(known) === text);
  if (level !== undefined) return level;
  throw new TrunklineError("usage.invalid", `--threshold ${text} is not a level from 1 to 5`);
}
